package io.vaultdr.aws;

import io.vaultdr.drill.Signer;

import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.services.kms.KmsClient;
import software.amazon.awssdk.services.kms.model.GetPublicKeyResponse;
import software.amazon.awssdk.services.kms.model.MessageType;
import software.amazon.awssdk.services.kms.model.SigningAlgorithmSpec;

/**
 * Signs with an asymmetric KMS key, ECC_NIST_P256.
 *
 * @param arn the ARN of the key or of its alias
 * @see <a href="https://docs.aws.amazon.com/kms/latest/APIReference/API_Sign.html">Sign</a>
 */
public record KmsSigner(KmsClient kms, String arn) implements Signer {
    @Override
    public String key() {
        // An alias may point to another key later.
        return described().keyId();
    }

    @Override
    public byte[] sign(byte[] sha256) {
        return AwsCalls.read("sign with " + arn,
                () -> kms.sign(request -> request.keyId(arn)
                        .message(SdkBytes.fromByteArray(sha256))
                        .messageType(MessageType.DIGEST)
                        .signingAlgorithm(SigningAlgorithmSpec.ECDSA_SHA_256)).signature().asByteArray());
    }

    @Override
    public byte[] publicKey() {
        return described().publicKey().asByteArray();
    }

    private GetPublicKeyResponse described() {
        return AwsCalls.read("get the public key of " + arn, () -> kms.getPublicKey(request -> request.keyId(arn)));
    }
}
