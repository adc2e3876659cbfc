package io.vaultdr.rehearsal.aws;

import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.awscore.client.builder.AwsSyncClientBuilder;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.kms.KmsClient;
import software.amazon.awssdk.services.route53.Route53Client;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.secretsmanager.SecretsManagerClient;
import software.amazon.awssdk.services.sfn.SfnClient;
import software.amazon.awssdk.services.sns.SnsClient;
import software.amazon.awssdk.services.ssm.SsmClient;

import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** SDK clients for an endpoint of this machine. They are shared: don't close them. */
public final class SdkClients implements AutoCloseable {
    private final URI endpoint;
    private final String accessKeyId;
    private final Map<String, Object> made = new ConcurrentHashMap<>();
    private final SdkHttpClient http = UrlConnectionHttpClient.builder()
            .connectionTimeout(Duration.ofSeconds(2))
            .socketTimeout(Duration.ofSeconds(30))
            .build();

    /** Clients that call {@code endpoint} and sign with the name {@code accessKeyId}. */
    SdkClients(URI endpoint, String accessKeyId) {
        this.endpoint = endpoint;
        this.accessKeyId = accessKeyId;
    }

    /** Points a client's builder at this endpoint and {@code region}. */
    public <B extends AwsClientBuilder<B, ?> & AwsSyncClientBuilder<B, ?>> B at(B builder, String region) {
        return builder.region(Region.of(region))
                .endpointOverride(endpoint)
                .credentialsProvider(
                        StaticCredentialsProvider.create(AwsBasicCredentials.create(accessKeyId, "unchecked")))
                .httpClient(http);
    }

    public S3Client s3(String region) {
        return client(S3Client.class, S3Client.builder(), region);
    }

    public SecretsManagerClient secrets(String region) {
        return client(SecretsManagerClient.class, SecretsManagerClient.builder(), region);
    }

    public SsmClient ssm(String region) {
        return client(SsmClient.class, SsmClient.builder(), region);
    }

    public KmsClient kms(String region) {
        return client(KmsClient.class, KmsClient.builder(), region);
    }

    public SnsClient sns(String region) {
        return client(SnsClient.class, SnsClient.builder(), region);
    }

    public SfnClient states(String region) {
        return client(SfnClient.class, SfnClient.builder(), region);
    }

    public DynamoDbClient dynamoDb(String region) {
        return client(DynamoDbClient.class, DynamoDbClient.builder(), region);
    }

    public Route53Client route53() {
        return client(Route53Client.class, Route53Client.builder(), Region.AWS_GLOBAL.id());
    }

    private <C, B extends AwsClientBuilder<B, C> & AwsSyncClientBuilder<B, C>> C client(Class<C> type, B builder,
            String region) {
        return type.cast(made.computeIfAbsent(type.getName() + " " + region, _ -> at(builder, region).build()));
    }

    @Override
    public void close() {
        http.close();
    }
}
