# SPDX-License-Identifier: Apache-2.0
"""A bucket on loopback that refuses unencrypted writes, and whose ETags are no digests."""

import http.server
import pathlib
import re
import secrets
import signal
import sys
import threading
import unittest
import urllib.parse

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "server/routes"))
from server_case import ServerCase
from store_client import MIB, Client

SSE = "x-amz-server-side-encryption"
KEY = "arn:aws:kms:eu-west-1:111122223333:key/1234abcd"


def refusal(status, code):
    return status, f"<Error><Code>{code}</Code></Error>".encode(), {}


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version, disable_nagle_algorithm = "HTTP/1.1", True

    def log_message(self, *_):
        pass

    def reply(self):
        body = self.rfile.read(int(self.headers.get("content-length", 0)))
        url = urllib.parse.urlsplit(self.path)
        key = urllib.parse.unquote(url.path).split("/", 2)[-1]
        query = dict(urllib.parse.parse_qsl(url.query, keep_blank_values=True))
        with self.server.lock:
            status, content, headers = self.check(query) or self.answer(key, query, body)
        self.send_response(status)
        for name, value in (headers | {"Content-Length": len(content)}).items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(content)

    do_GET = do_PUT = do_POST = do_DELETE = reply  # noqa: N815 (http.server's names)

    def check(self, query):
        authorization = self.headers["authorization"]
        self.server.access_key = re.search("Credential=([^/]*)", authorization)[1]
        sent = {name: value for name, value in self.headers.items() if name.startswith(SSE)}
        if not (self.command == "PUT" and "uploadId" not in query) and "uploads" not in query:
            return refusal(400, "InvalidArgument") if sent else None
        signed = re.search("SignedHeaders=([^,]*)", authorization)[1].split(";")
        is_allowed = sent == self.server.required and set(sent) <= set(signed)
        return None if is_allowed else refusal(403, "AccessDenied")

    def answer(self, key, query, body):
        objects, parts = self.server.objects, self.server.parts
        etag = f'"{secrets.token_hex(16)}"'
        if "list-type" in query:
            keys = [name for name in sorted(objects)
                    if name.startswith(query["prefix"]) and name > query.get("start-after", "")]
            page = keys[:int(query["max-keys"])]
            rows = "".join(f"<Contents><Key>{name}</Key><Size>{len(objects[name][0])}</Size>"
                           f"<ETag>{objects[name][1]}</ETag></Contents>" for name in page)
            more = f"<IsTruncated>{str(page != keys).lower()}</IsTruncated>"
            return 200, f"<ListBucketResult>{more}{rows}</ListBucketResult>".encode(), {}
        if "uploads" in query:
            root = "InitiateMultipartUploadResult"
            return 200, f"<{root}><UploadId>u</UploadId></{root}>".encode(), {}
        if "partNumber" in query:
            parts.setdefault(key, {})[int(query["partNumber"])] = body
            return 200, b"", {"ETag": etag}
        if "uploadId" in query:
            objects[key] = b"".join(part for _, part in sorted(parts[key].items())), etag
            return 200, b"<CompleteMultipartUploadResult></CompleteMultipartUploadResult>", {}
        if "delete" in query:
            for name in re.findall("<Key>(.*?)</Key>", body.decode()):
                objects.pop(name, None)
            return 200, b"<DeleteResult></DeleteResult>", {}
        if self.command == "DELETE":
            objects.pop(key, None)
            return 204, b"", {}
        if self.command == "PUT":
            if "if-none-match" in self.headers and key in objects:
                return refusal(412, "PreconditionFailed")
            objects[key] = body, etag
            return 200, b"", {"ETag": etag}
        if key not in objects:
            return refusal(404, "NoSuchKey")
        return 200, objects[key][0], {"ETag": objects[key][1]}


class EncryptedBucket(ServerCase):
    def setUp(self):
        super().setUp()
        self.bucket = self.enterContext(http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler))
        self.bucket.lock, self.bucket.objects, self.bucket.parts = threading.Lock(), {}, {}
        self.bucket.required = {SSE: "AES256"}
        threading.Thread(target=self.bucket.serve_forever, args=[0.05], daemon=True).start()
        self.addCleanup(self.bucket.shutdown)
        self.environment = {name: value for name, value in self.environment.items()
                            if not name.startswith(("AWS_", "BRAID_S3_"))}
        self.environment |= {"AWS_ENDPOINT_URL": f"http://127.0.0.1:{self.bucket.server_port}",
                             "AWS_CONFIG_FILE": str(self.folder / "none"),
                             "AWS_SHARED_CREDENTIALS_FILE": self.write_keys("first"),
                             "BRAID_CACHE_DIR": str(self.folder / "cache")}
        self.graph = "s3://bucket/g"

    def write_keys(self, name):
        return self.write_file(
            "keys", f"[default]\naws_access_key_id = {name}\naws_secret_access_key = dummy\n")

    def test_a_refused_write_names_the_setting(self):
        error = self.refused("permission", "init --schemaless")
        self.assertIn("BRAID_S3_ENCRYPTION", str(error))

    def test_invalid_settings_are_refused_before_a_request(self):
        for method, key, bucket_key in (("aes", "", ""), ("AES256", KEY, ""), ("", "a b", ""),
                                        ("aws:kms", "", "maybe")):
            self.environment |= {"BRAID_S3_ENCRYPTION": method, "BRAID_S3_KMS_KEY_ID": key,
                                 "BRAID_S3_BUCKET_KEY": bucket_key}
            self.refused("bad_request", "init --schemaless")
        self.assertFalse(hasattr(self.bucket, "access_key"))

    def test_kms_covers_the_log_the_files_and_backups(self):
        self.environment |= {"BRAID_S3_KMS_KEY_ID": KEY, "BRAID_S3_BUCKET_KEY": "true"}
        self.bucket.required = {SSE: "aws:kms", f"{SSE}-aws-kms-key-id": KEY,
                                f"{SSE}-bucket-key-enabled": "true"}
        self.braid("init --schemaless")
        self.braid("mutate -e", "CREATE (:P {k: 7})")
        self.braid("optimize")
        self.braid("cleanup --keep 1 --yes")
        self.braid("backup s3://bucket/copy")
        self.environment["BRAID_CACHE_DIR"] = str(self.folder / "empty")
        self.braid("verify")
        self.assertEqual(self.braid("query --format csv -e", "MATCH (p) RETURN p.k").split(),
                         ["p.k", "7"])
        self.assertTrue(any(key.startswith("copy/") for key in self.bucket.objects))

    def test_an_upload_in_parts_has_the_headers_only_at_its_start(self):
        client = Client(self.environment | {"BRAID_S3_ENCRYPTION": "AES256"})
        self.addCleanup(client.close)
        client("connect", self.graph, True)
        client("put", "large", bytes(17 * MIB))
        self.assertEqual(sorted(self.bucket.parts["g/large"]), [1, 2, 3])
        self.assertEqual(len(self.bucket.objects["g/large"][0]), 17 * MIB)

    def test_a_reload_takes_the_new_keys(self):
        self.environment["BRAID_S3_ENCRYPTION"] = "AES256"
        self.braid("init --schemaless")
        self.serve()
        self.write_keys("second")
        self.server.process.send_signal(signal.SIGHUP)
        self.wait_until(lambda: any(one.get("event") == "reloaded" for one in self.server.events()))
        self.wait_until(lambda: self.bucket.access_key == "second")


if __name__ == "__main__":
    unittest.main()
