# SPDX-License-Identifier: Apache-2.0
"""The storage clients with failing networks, unsafe servers and wrong settings."""

import base64
import hashlib
import random
import ssl
import subprocess
import time
import unittest

from proxies import Proxy, S3Handler, TcpHandler, s3_error
from services import Minio, Postgres
from store_client import LAST, MIB, StoreCase
from tiers import extended

IMPATIENT = {"create": False, "BRAID_STORAGE_TIMEOUT_MS": "300"}
NO_KEYS = {"AWS_ACCESS_KEY_ID": "", "AWS_SECRET_ACCESS_KEY": ""}


class S3Faults(StoreCase):
    @classmethod
    def setUpClass(cls):
        cls.service = cls.enterClassContext(Minio())

    def setUp(self):
        self.proxy = self.enterContext(Proxy(self.service, S3Handler))

    def tearDown(self):
        self.assertEqual(self.proxy.faults, [])

    def proxied(self, **options):
        return self.connect(AWS_ENDPOINT_URL_S3=f"http://127.0.0.1:{self.proxy.port}/", **options)

    def test_transient_errors_are_retried_on_one_connection(self):
        store = self.proxied(create=False)
        self.proxy.inject("PUT", s3_error(409, "ConditionalRequestConflict"),
                          s3_error(503, "SlowDown"), (502, b"<html>"), (200, b"Welcome"))
        self.assertEqual(store("append", "1.0", bytes(2 * MIB)), ["true"])
        self.assertEqual(store("count", "s3.put"), ["5"])
        self.assertEqual(len({peer for peer, _ in self.proxy.seen}), 1)
        self.assertNotIn("expect", self.proxy.seen[0][1])

    def test_transient_codes_are_retried_whatever_the_status(self):
        store = self.proxied(create=False)
        for code in ["RequestThrottled", "KMS.ThrottlingException", "TooManyRequestsException",
                     "BandwidthLimitExceeded", "PriorRequestNotComplete", "InternalError",
                     "RequestTimeoutException", "RequestExpired"]:
            self.proxy.inject("PUT", s3_error(400, code))
            self.assertEqual(store("create", code, "x"), ["true"])

    def test_role_is_assumed_with_a_valid_signature(self):
        config = self.service.directory / "aws-role"
        config.write_text("[default]\nrole_arn = arn:aws:iam::1:role/a\n"
                          "credential_source = Environment")
        self.assertEqual(self.proxied(AWS_CONFIG_FILE=config).keys(), [])
        self.assertTrue(all(headers["x-amz-security-token"] for _, headers in self.proxy.seen))

    def test_attempts_are_limited(self):
        self.proxy.inject("GET", *[s3_error(503, "SlowDown")] * 2)
        self.fails("unavailable", self.proxied(create=False, AWS_MAX_ATTEMPTS="2"), "get", "a")

    def test_lost_reply_reads_as_taken(self):
        self.proxy.inject("PUT", "lose reply")
        store = self.proxied()
        self.proxy.inject("PUT", "lose reply")
        self.assertEqual(store("append", "1.0", "x") + store("entry", "1.0"), ["false", "x"])

    def test_refusal_after_a_lost_reply_is_not_a_definite_failure(self):
        for is_reused in [False, True]:
            store = self.proxied(create=False)
            if is_reused:
                store("get", "a")
            refusals = [s3_error(403, "AccessDenied")] * (1 + is_reused)
            self.proxy.inject("PUT", "lose reply", *refusals)
            self.fails("unavailable", store, "append", "1.0", "x")

    def test_silent_or_stopped_server_is_unavailable(self):
        self.proxy.service = None  # no request is forwarded
        self.proxy.take_fault = lambda _: "silence"
        store = self.proxied(**IMPATIENT)
        for call in [("append", "1.0", "x"), ("last", LAST), ("get", "a")]:
            self.fails("unavailable", store, *call)
        self.service.kill()
        self.addCleanup(self.service.start)
        self.fails("unavailable", self.connect(**IMPATIENT), "size", "a")

    def test_silent_request_is_repeated_on_a_new_connection(self):
        store = self.proxied(BRAID_STORAGE_TIMEOUT_MS="3600000", REPEAT_SILENT_REQUESTS="1")
        store.parallel([("put", f"k{i}", "content") for i in range(8)])  # leaves idle connections
        for fault, call, result in [("silence", ("append", "1.0", "x"), ["true"]),
                                    ("silence", ("list", "", "k6", 1), ["k7", "7"]),
                                    ("stall reply", ("get", "k0"), ["content"])]:
            self.proxy.inject("HTTP", fault)
            self.assertEqual(store(*call), result)
            *earlier, last = [peer for peer, _ in self.proxy.seen]
            self.assertNotIn(last, earlier)

    @extended
    def test_slow_store_gets_the_whole_timeout(self):
        store = self.proxied(create=False, REPEAT_SILENT_REQUESTS="1")
        self.proxy.inject("PUT", "silence", "silence", 2.5, 2.5)
        store("put", "a", "x")  # two attempts are given up
        store("put", "b", "x")
        self.assertEqual(store("count", "s3.put"), ["4"])

    def test_uploads_and_batch_deletes_have_checksums(self):
        store, data = self.proxied(create=False), random.Random(1).randbytes(17 * MIB)
        self.proxy.inject("PUT", s3_error(400, "BadDigest"))
        store("append", "1.0", "x")
        store("put", "a", data)
        store("remove_all", "a", "b")
        sums = [headers["content-md5"] for _, headers in self.proxy.seen]
        for body in [b"x", data[:8 * MIB], data[8 * MIB:16 * MIB], data[16 * MIB:]]:
            self.assertIn(base64.b64encode(hashlib.md5(body).digest()).decode(), sums)
        self.assertIsNotNone(sums[-1])

    def test_checksums_are_sha256_without_md5(self):
        store, data = self.proxied(create=False, WITHOUT_MD5="1"), random.randbytes(17 * MIB)
        store("put", "a", data)
        self.assertTrue(self.service.read(self.name, "a") == data)
        begin, *parts, _ = [headers for _, headers in self.proxy.seen]
        self.assertEqual(begin["x-amz-checksum-algorithm"], "SHA256")
        digests = [hashlib.sha256(data[at * MIB:][:8 * MIB]).digest() for at in (0, 8, 16)]
        self.assertCountEqual([base64.b64decode(part["x-amz-checksum-sha256"]) for part in parts],
                              digests)
        store("put", "b", "")
        store("remove_all", "a", "b")
        self.assertEqual(store.keys(), [])

    @extended
    def test_log_is_truncated_in_batches(self):
        store = self.connect(self.service.url(f"{self.name}/a&<b"))
        store.parallel([("append", f"{i}.0", "x") for i in range(1, 1101)])
        deletes = store("count", "s3.delete")
        store("truncate", "1100.0", "7.0")
        self.assertEqual(store("read", "0.0", "1100.0")[::2], ["7.0", "1100.0"])
        self.assertEqual(store("count", "s3.delete"), deletes)
        self.assertLess(int(store("count", "s3.delete_batch")[0]), 10)  # two, and any retries

    def test_keys_that_a_batch_leaves_are_deleted_singly(self):
        store = self.proxied(create=False)
        store.parallel([("put", key, "x") for key in "abc"])
        left = 200, (f"<DeleteResult><Error><Key>{self.name}/b</Key><Code>InternalError</Code>"
                     "</Error></DeleteResult>").encode()
        self.proxy.inject("?delete", left, left)
        self.proxy.inject("DELETE", s3_error(403, "AccessDenied", "legal hold"))
        self.fails("permission(?s:.*)legal hold", store, "remove_all", "a", "b")
        store("remove_all", "a", "b")
        self.assertEqual(store.keys(), ["a", "c"])

    def test_store_without_batch_deletes(self):
        for refusal in [s3_error(501, "NotImplemented"), (405, b""), s3_error(400, "Invalid")]:
            store = self.proxied(create=False)
            self.proxy.inject("?delete", refusal)
            for _ in range(2):
                store.parallel([("put", key, "x") for key in "abc"])
                store("remove_all", "a", "b")
                self.assertEqual(store.keys(), ["c"])
            self.assertEqual(store("count", "s3.delete_batch"), ["1"])

    def test_errors_keep_the_message_of_the_server(self):
        store = self.proxied(create=False, AWS_MAX_ATTEMPTS="1")
        for code, status, name in [
                ("bad_request", 400, "InvalidRequest"), ("bad_request", 307, "TemporaryRedirect"),
                ("permission", 403, "AccessDenied"), ("unavailable", 400, "ThrottlingException"),
                ("resource_limit", 413, "Other"), ("no_space", 507, "XMinioStorageFull")]:
            self.proxy.inject("PUT", s3_error(status, name, "the reason for testkey"))
            self.fails(rf"{code}(?s:.*)the reason for \*\*\*", store, "put", "a", "x")
        self.proxy.inject("?uploads", s3_error(200, "InternalError", "the reason"))
        self.fails("unavailable(?s:.*)the reason", store, "put", "a", bytes(17 * MIB))

    def test_versioning_is_reported(self):
        store = self.proxied(create=False)
        self.assertEqual(store("versioning"), ["off"])
        state = b"<VersioningConfiguration><Status>%b</Status></VersioningConfiguration>"
        self.proxy.inject("?versioning", (200, state % b"Enabled"), (200, state % b"Suspended"),
                          s3_error(403, "AccessDenied"), (200, b"<ListBucketResult/>"))
        self.assertEqual([store("versioning")[0] for _ in range(4)],
                         ["on", "on", "unknown", "unknown"])

    def test_cut_download_is_resumed_or_restarted(self):
        store, data = self.proxied(), random.randbytes(400_000)
        store("put", "a", data)
        self.proxy.inject("GET", "cut reply", "cut reply")
        self.assertTrue(store.download("a") == data)
        self.assertEqual(self.proxy.seen[-1][1]["range"], "bytes=300000-")
        self.proxy.inject("GET", "cut reply", s3_error(412, "PreconditionFailed"), (200, b"other"))
        self.assertEqual(store.download("a"), b"other")

    def test_listing_continues_after_a_broken_or_empty_page(self):
        page = b"<ListBucketResult>%b</ListBucketResult>"
        entry = b"<Contents><Key>%b/%%b</Key><Size>1</Size></Contents>" % self.name.encode()
        self.proxy.inject("list-type", (200, b"<ListBucketResult>"), (200, page % (
            b"<IsTruncated>true</IsTruncated><NextContinuationToken>t+</NextContinuationToken>")))
        self.proxy.inject("token=t%2B", (200, page % (entry % b"b" + entry % b"a" + entry % b"c/")))
        self.assertEqual(self.proxied().keys(), ["a", "b"])

    def test_multipart_upload_is_aborted_or_completed(self):
        store, data = self.proxied(), random.randbytes(17 * MIB)
        self.proxy.inject("partNumber=2", s3_error(403, "AccessDenied"))
        self.fails("permission", store, "put", "a", data)
        uploads = self.service.checked("GET", query={"uploads": "", "prefix": f"{self.name}/a"})
        self.assertNotIn(b"<Upload>", uploads)
        self.assertEqual(store.keys(), [])
        self.proxy.inject("partNumber=3", "lose reply")
        self.proxy.inject("?uploadId", s3_error(200, "InternalError"), "lose reply")
        store("put", "a", data)
        self.assertTrue(self.service.read(self.name, "a") == data)

    def test_store_without_conditional_writes_is_refused(self):
        for faults in [["ignore condition"] * 2, [s3_error(501, "NotImplemented")]]:
            self.proxy.inject("PUT", *faults)
            self.fails("unsupported.*conditional", self.proxied)
            self.assertEqual(self.service.keys(self.name), [])

    def test_missing_bucket_is_not_an_absent_key(self):
        store = self.connect("s3://missing/g", create=False)
        for call in [("get", "a"), ("size", "a"), ("remove", "a"), ("put", "a", ""),
                     ("contains", "0.0"), ("last", LAST)]:
            self.fails("bad_request.*bucket does not exist", store, *call)
        self.proxy.inject("GET", (404, b"Not found"))
        self.fails("bad_request(?s:.*)Not found", self.proxied(create=False), "get", "a")

    def test_wrong_settings_are_named(self):
        for name in ["AWS_SECRET_ACCESS_KEY", "AWS_ACCESS_KEY_ID", "AWS_SESSION_TOKEN"]:
            error = self.fails(f"permission.*{name}", self.connect, **{name: "hunter2"})
            self.assertNotIn("hunter2", error)
        for name in ["AWS_REGION", "AWS_MAX_ATTEMPTS", "AWS_PROFILE", "BRAID_STORAGE_TIMEOUT_MS"]:
            self.fails(f"bad_request.*{name}", self.connect, **{name: "wrong"})
        self.fails("permission.*instance metadata", self.connect, **NO_KEYS)
        self.proxy.inject("PUT", *[s3_error(403, "RequestTimeTooSkewed")] * 3)
        self.fails("permission.*clock", self.proxied)
        self.proxied()  # one such refusal is retried
        for url in ["s3://", "s3:///g", "s3://braid/a/../b", "s3://k:hunter2@braid/g", "gs://b/g"]:
            self.assertNotIn("hunter2", self.fails("bad_request", self.connect, url, create=False))

    def test_profile_is_read_again_when_its_keys_expire(self):
        keys, config = self.service.directory / "aws-keys", self.service.directory / "aws-config"
        text = "\ufeff[p] # x\r\naws_access_key_id = testkey\r\nAWS_SECRET_ACCESS_KEY={}\r\n"
        keys.write_text(text.format("old") + "aws_session_token = a/b==\r\n")
        config.write_text("[profile p]\nregion=us-east-1\ns3 =\n  region = x\n[default]\nregion=x")
        store = self.proxied(create=False, AWS_PROFILE="p", AWS_SHARED_CREDENTIALS_FILE=keys,
                             AWS_CONFIG_FILE=config, AWS_REGION="", **NO_KEYS)
        keys.write_text(text.format("testsecret"))
        self.proxy.inject("PUT", s3_error(400, "ExpiredToken"))
        self.assertEqual(store("create", "a", "x"), ["true"])
        self.assertEqual([h["x-amz-security-token"] for _, h in self.proxy.seen], ["a/b==", None])

    def test_certificate_is_trusted_only_with_the_bundle(self):
        key, certificate = self.service.directory / "key", self.service.directory / "certificate"
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj", "/CN=t",
                        "-addext", "subjectAltName=IP:127.0.0.1", "-keyout", key,
                        "-out", certificate], check=True, capture_output=True)
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(certificate, key)
        proxy = Proxy(self.service, S3Handler)
        proxy.socket = context.wrap_socket(proxy.socket, server_side=True)
        url = f"https://127.0.0.1:{self.enterContext(proxy).port}"
        self.fails("bad_request.*AWS_CA_BUNDLE", self.connect, AWS_ENDPOINT_URL=url)
        self.assertEqual(self.connect(AWS_ENDPOINT_URL=url, AWS_CA_BUNDLE=certificate).keys(), [])


class PostgresFaults(StoreCase):
    @classmethod
    def setUpClass(cls):
        cls.service = cls.enterClassContext(Postgres(settings={"synchronous_commit": "off"}))

    def setUp(self):
        self.proxy = self.enterContext(Proxy(self.service, TcpHandler))
        self.url = self.service.url(self.name)
        self.proxy_url = self.url.replace(str(self.service.port), str(self.proxy.port))

    def in_new_schema(self):
        self.service.sql(f"CREATE SCHEMA {self.name}")
        return f"{self.url}&options=-csearch_path%3D{self.name}"

    def test_racing_processes_create_the_tables(self):
        url, drivers = self.in_new_schema(), [self.driver() for _ in range(8)]
        for driver in drivers:
            driver.send("connect", url, True)
        self.assertEqual([driver.receive() for driver in drivers], [[]] * 8)

    def test_commits_are_synchronous(self):
        store = self.connect(self.in_new_schema())
        self.service.sql(f"ALTER TABLE {self.name}.braid_log "
                         "ADD mode text DEFAULT current_setting('synchronous_commit')")
        store("append", "1.0", "x")
        self.assertEqual(self.service.sql(f"SELECT mode FROM {self.name}.braid_log"), ["on"])

    def test_unsafe_servers_are_refused(self):
        with Postgres(settings={"fsync": "off"}) as server:
            self.fails("unsupported.*fsync.*BRAID_POSTGRES_ALLOW_FSYNC_OFF=1", self.connect,
                       server.url("g"))
            self.assertEqual(
                self.connect(server.url("g"), BRAID_POSTGRES_ALLOW_FSYNC_OFF="1").keys(), [])
            server.stop()
            server.settings.clear()
            (server.data / "standby.signal").touch()
            server.start()
            self.fails("unsupported.*standby", self.connect(server.url("g"), False), "last", LAST)
            both = self.url.replace("@", f"@127.0.0.1:{server.port},")
            self.assertEqual(self.connect(both + "&target_session_attrs=primary").keys(), [])
            server.stop()
            self.fails("unavailable", self.connect(server.url("g"), **IMPATIENT), "last", LAST)

    def test_append_is_one_round_trip_and_a_lost_reply_reads_as_taken(self):
        store = self.connect(self.proxy_url)
        store("append", "1.0", "x")
        self.proxy.seen.clear()
        store("append", "2.0", "x")
        self.assertEqual(len(self.proxy.seen), 1)
        self.proxy.inject(b"marked", "lose reply")
        self.assertEqual(store("append", "3.0", "marked"), ["false"])
        self.assertEqual(store("entry", "3.0"), ["marked"])

    def test_silent_server_is_unavailable(self):
        for text in [b"braid_log", b"postgres"]:  # in a statement, and while connecting
            self.proxy.inject(text, "silence")
            self.fails("unavailable", self.connect(self.proxy_url, **IMPATIENT), "last", LAST)

    def test_append_passes_blocked_transfers_in_a_bounded_pool(self):
        store = self.connect(BRAID_POSTGRES_CONNECTIONS="3")
        with subprocess.Popen([self.service.bin / "psql", "-XqAt", self.service.database_url],
                              stdin=subprocess.PIPE, stdout=subprocess.PIPE, bufsize=0) as blocker:
            blocker.stdin.write(b"BEGIN; LOCK braid_chunks; SELECT 1;\n")
            blocker.stdout.readline()
            store.send("parallel", *(w for i in range(4) for w in ("put", i, bytes(MIB + 1))),
                       *(w for i in range(50) for w in ("append", f"{i}.0", "x")))
            deadline = time.monotonic() + 50
            while len(self.service.log_entries(self.name)) < 50:
                self.assertLess(time.monotonic(), deadline)
                time.sleep(0.1)
        store.receive()
        self.assertEqual(store.keys(), list("0123"))
        self.assertEqual(store("count", "postgresql.connect"), ["2"])

    def test_missing_chunk_is_corrupt(self):
        store = self.connect(self.in_new_schema())
        store("put", "a", bytes(MIB + 1))
        self.service.sql(f"DELETE FROM {self.name}.braid_chunks WHERE chunk = 1")
        self.fails("corrupt", store, "get", "a")

    def test_documented_privileges_suffice(self):
        self.connect()
        tables, url = "braid_log, braid_objects, braid_chunks", self.url + "&user=app"
        self.service.sql(f"CREATE USER app; GRANT SELECT ON {tables} TO app")
        self.fails("permission", self.connect, url)
        self.service.sql(f"GRANT INSERT, UPDATE, DELETE ON {tables} TO app")
        self.connect(url).parallel([("put", "a", "x"), ("put", "a", "x"), ("truncate", "9.0", "")])
        self.assertEqual(self.service.read(self.name, "a"), b"x")

    def test_errors_hide_the_password(self):
        secret = self.url.replace("@", ":hunter2@")
        for url in [secret.split("?")[0], secret + "&graph=b", secret + "&colour=red",
                    secret + "&sslmode=x", secret.replace("/postgres?", "/absent?"),
                    secret.replace("@", "%zz@"), self.url + "&password=hunter2&x"]:
            self.assertNotIn("hunter2", self.fails("bad_request", self.connect, url))
        for url in ["postgres://u:a@b/c@h:1/d?graph=g",
                    "postgres://u@h:1/d?p%61ssword=a@b&graph=g"]:
            self.assertEqual(self.driver()("printable", url), ["postgres://u@h:1/d?graph=g"])


if __name__ == "__main__":
    unittest.main()
