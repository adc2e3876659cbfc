"""Starts moto's server, as what AWS promises and moto alone doesn't keep.

Conditional writes of S3: moto looks whether the object is there and then writes, and another thread
may write in between. Two claims of one thing then both succeed. One at a time here.

DynamoDB's transactions: before each, moto copies every item of the tables it touches, in case it has
to put them back. With the evidence of a rehearsal in the table that takes some tenths of a second, in
which moto answers nobody, and a step makes several of them. A Put replaces an item and never changes
one, so the copy may share them.

KMS signs a digest (MessageType DIGEST) as it is; moto hashes it once more, so that no signature
fits what was signed. Nothing here signs anything but SHA-256 digests.

KMS finds the key of a ciphertext by what it holds; moto keeps 36 characters of the key's id there, and
those of its multi-Region keys have 40, so that nothing is ever decrypted by one.

For each request moto lists the directories of all its services. Here it does so once.

Step Functions: where MOTO_PORT says who answers the Lambda tasks, executions run. moto alone only lets
them run after a call of its own API.
"""

import gc
import os
import sys
import threading

import moto.backends
import moto.core.config
import moto.server
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.asymmetric.utils import Prehashed
from cryptography.hazmat.primitives.hashes import SHA256
from moto.dynamodb.models.dynamo_type import Item
from moto.kms import utils as kms

SERVICES = list(moto.backends.list_of_moto_modules())
moto.backends.list_of_moto_modules = lambda: SERVICES
Item.__deepcopy__ = lambda item, memo: item
kms.ECDSAPrivateKey.sign = lambda key, digest, algorithm: key.private_key.sign(
    digest, ec.ECDSA(Prehashed(SHA256()))
)
kms.CIPHERTEXT_HEADER_FORMAT = f">40s{kms.IV_LEN}s{kms.TAG_LEN}s"
kms.HEADER_LEN = 40 + kms.IV_LEN + kms.TAG_LEN
read = kms._deserialize_ciphertext_blob


def whole(ciphertext_blob):
    ciphertext = read(ciphertext_blob)
    return ciphertext._replace(key_id=ciphertext.key_id.rstrip("\0"))


kms._deserialize_ciphertext_blob = whole


class Application(moto.server.DomainDispatcherApplication):
    one_at_a_time = threading.Lock()

    def __call__(self, environ, start_response):
        # No others: whoever holds a lock still shares the interpreter with all that want none.
        if environ["REQUEST_METHOD"] == "GET" or "HTTP_IF_NONE_MATCH" not in environ:
            return super().__call__(environ, start_response)
        with self.one_at_a_time:
            return super().__call__(environ, start_response)


moto.server.DomainDispatcherApplication = Application

if "MOTO_PORT" in os.environ:
    moto.core.config.default_user_config["stepfunctions"]["execute_state_machine"] = True

if __name__ == "__main__":
    # Most of moto's objects stay for good, and Python would search them for garbage again and again.
    gc.set_threshold(50_000)
    sys.exit(moto.server.main())
