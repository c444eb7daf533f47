# SPDX-License-Identifier: Apache-2.0
"""Made two archives in this folder, once, from tests/compat:

    python3 -m v4.make_blobs LAST_PROGRAM_OF_FORMAT_3 FIRST_PROGRAM_OF_FORMAT_4

blobs_before.tar.gz has a large Blob property inside a fragment. blobs.tar.gz has it in chunks, and
also a blob with two references and a deleted one. tests/compat/blob_test.py reads them.
"""
import base64
import hashlib
import json
import sys

from v4.make import make

PROPERTY = b"property" * 140_000
BLOB = b"blob" * 270_000
DIGEST = hashlib.sha256(BLOB).hexdigest()
ROW = {"type": "Doc",
       "data": {"slug": "a", "body": "base64:" + base64.b64encode(PROPERTY).decode()}}
ROWS = [("init g --schema - --as compat", "node Doc { slug: String @key  body: Blob }"),
        ("load g --data - --as compat", json.dumps(ROW))]
BLOBS = [("blob put g - --as compat --key first", BLOB.decode()),
         (f"blob ref g {DIGEST} --as compat", ""),
         ("blob put g - --as compat", "gone"),
         (f"blob unref g {hashlib.sha256(b'gone').hexdigest()} --as compat", "")]

if __name__ == "__main__":
    make(sys.argv[1], "blobs_before.tar.gz", ROWS)
    make(sys.argv[2], "blobs.tar.gz", ROWS + BLOBS)
