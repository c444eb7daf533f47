# SPDX-License-Identifier: Apache-2.0
"""The writer of a graph in S3: its check of the store, its renewals, and versioned buckets."""

import contextlib
import itertools
import pathlib
import sys
import unittest

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "server/routes"))
sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "storage/remote"))
from proxies import OrderedS3Handler, Proxy, S3Handler, s3_error
from server_case import ServerCase
from services import Minio
from tiers import extended


def insert(name):
    return f'CREATE (:Person {{name: "{name}"}})'


class BucketCase(ServerCase):
    handler = S3Handler

    @classmethod
    def setUpClass(cls):
        cls.minio = cls.enterClassContext(Minio())

    def setUp(self):
        super().setUp()
        self.proxy = self.enterContext(Proxy(self.minio, self.handler))
        self.proxy.handle_error = lambda *_: None  # a renewal abandons a slow attempt
        self.environment |= self.minio.env | {
            "AWS_ENDPOINT_URL": f"http://127.0.0.1:{self.proxy.port}",
            "BRAID_CACHE_DIR": str(self.folder / "cache"), "BRAID_STORAGE_TIMEOUT_MS": "60000"}
        self.location = self.minio.url("g")
        self.name = f"g{self.folder.name}-1"
        self.create(rows=[])

    @contextlib.contextmanager
    def machine(self, name):
        self.environment["BRAID_CACHE_DIR"] = str(self.folder / name)
        yield
        self.environment["BRAID_CACHE_DIR"] = str(self.folder / "cache")

    def serve_graph(self, lease_ms):
        self.environment["BRAID_LEASE_MS"] = str(lease_ms)
        return self.serve(graphs=[f"g={self.graph}"])

    def write(self, name):
        body = {"lang": "cypher", "query": insert(name)}
        return self.request("POST", "/graphs/g/mutate", body, {"Idempotency-Key": name}).status

    def renewals(self):
        """Of the only lease. Its object begins with their number."""
        keys = [key for key in self.minio.keys(self.name) if key.startswith("lease/")]
        return int(self.minio.read(self.name, keys[0]).split()[0]) if keys else 0

    def events(self, name):
        return [event for event in self.server.events() if event.get("event") == name]


class Writer(BucketCase):
    def test_store_without_conditional_writes_is_refused_before_the_log_is_touched(self):
        self.braid("mutate --lang cypher -e", insert("a"))
        entries = self.minio.log_entries(self.name)
        for faults in [["ignore condition"] * 2, [s3_error(501, "NotImplemented")]]:
            self.proxy.inject("PUT", *faults)
            error = self.refused("unsupported", "mutate --lang cypher -e", insert("b"))
            self.assertIn("If-None-Match", error["message"])
        self.assertEqual(self.minio.log_entries(self.name), entries)
        self.assertEqual(list(self.people()), ["a"])

    def test_silent_renewal_is_repeated_before_the_timeout(self):
        self.environment["BRAID_STORAGE_TIMEOUT_MS"] = "3600000"
        self.serve_graph(300)
        self.proxy.inject(f"PUT /braid/{self.name}/lease/", *["silence"] * 3)
        self.wait_until(lambda: not self.proxy.faults)
        count = self.renewals()
        self.wait_until(lambda: self.renewals() > count)

    def test_repeated_append_after_a_lost_entry_is_withdrawn(self):
        self.serve_graph(600_000)
        self.assertEqual([self.write("old"), self.write("lost")], [200, 200])
        newest = next(key for key in self.minio.keys(self.name) if key.startswith("log/"))

        def fail_over(request):
            if not request.startswith(f"PUT /braid/{self.name}/log/"):
                return None
            del self.proxy.take_fault
            self.minio.remove(self.name, newest)
            return s3_error(503, "ServiceUnavailable")

        self.proxy.take_fault = fail_over
        self.assertEqual(self.write("later"), 503)
        self.server.stop()
        with self.machine("other"):
            self.assertEqual(list(self.people()), ["old"])

    def leave_gap(self):
        """The entry at position 2 vanishes behind a later one, just as a renewal asks for it."""
        self.serve_graph(600)
        self.assertEqual(self.write("old"), 200)
        newest = next(key for key in self.minio.keys(self.name) if key.startswith("log/"))
        entry = self.minio.read(self.name, newest)
        count = self.renewals()
        self.wait_until(lambda: self.renewals() > count + 1)  # a whole renewal has seen the entry

        def lose(request):
            if request == f"GET /braid/{self.name}/{newest} HTTP/1.1 bytes=0-0":
                self.minio.remove(self.name, newest)
            return Proxy.take_fault(self.proxy, request)

        self.proxy.take_fault = lose
        self.write("later")
        self.wait_until(lambda: self.events("demoted"))
        self.server.stop()
        del self.proxy.take_fault
        return newest, entry

    def check_gap_is_refused(self):
        entries = self.minio.log_entries(self.name)
        error = self.refused("corrupt", "mutate --wait 100 --lang cypher -e", insert("next"))
        self.assertEqual(int(error["details"]["position"]), 2)
        self.assertEqual(self.minio.log_entries(self.name), entries)

    def test_no_writer_goes_on_after_a_gap_that_one_has_seen(self):
        key, entry = self.leave_gap()
        self.check_gap_is_refused()
        with self.machine("other"):
            self.minio.write(self.name, key, entry)
            self.assertEqual(sorted(self.people()), ["later", "old"])  # fills its cache
            self.minio.remove(self.name, key)
            self.check_gap_is_refused()
        self.minio.write(self.name, key, entry)
        self.braid("mutate --lang cypher -e", insert("next"))
        self.verify()

    @extended
    def test_writer_does_not_go_on_after_a_gap_that_the_store_refuses_to_note(self):
        self.proxy.inject(f"PUT /braid/{self.name}/lease/{2:020}.lost",
                          *[s3_error(403, "AccessDenied")] * 100)
        self.leave_gap()
        self.assertEqual([key for key in self.minio.keys(self.name) if key.endswith(".lost")], [])
        self.check_gap_is_refused()

    def test_scheme_in_capitals_is_not_a_directory(self):
        self.graph = self.graph.replace("s3://", "S3://")
        self.braid("mutate --lang cypher -e", insert("a"))
        self.graph = self.graph.replace("S3://", "s3://")
        self.assertEqual(list(self.people()), ["a"])


class VersionedBucket(BucketCase):
    handler = OrderedS3Handler  # an abandoned renewal would add a version after the last deletion

    def setUp(self):
        self.minio.set_versioning("Enabled")
        super().setUp()

    def versions(self):
        return [key for folder in ("lease/", "probe/", "readers/")
                for key in self.minio.versions(self.name, folder)]

    @extended
    def test_renewals_leave_few_versions_and_a_backlog_is_deleted(self):
        for _ in range(120):
            self.minio.write(self.name, f"lease/{1:020}", b"1")
        self.minio.remove(self.name, f"lease/{1:020}")
        self.serve_graph(150)
        self.wait_until(lambda: self.renewals() > 30)
        self.wait_until(lambda: len(self.versions()) <= 6)
        self.server.stop()
        self.assertEqual(self.versions(), ["probe/writer"])

    def test_commands_leave_no_versions_or_delete_markers(self):
        for name in "ab":
            self.braid("mutate --lang cypher -e", insert(name))
            self.people()
        self.assertEqual(self.versions(), ["probe/writer"])
        self.minio.set_versioning("Suspended")  # MinIO's replies no longer tell of delete markers
        self.people()
        self.braid("cleanup --keep 1 --yes")
        self.assertEqual(self.minio.versions(self.name, "readers/"), [])

    @extended
    def test_versions_of_a_killed_writer_and_its_reader_are_deleted(self):
        renewals = itertools.count()

        def keep_alive(request):
            """However late the writer renews, the reader does not see its lease expire."""
            is_lease = request.startswith(f"GET /braid/{self.name}/lease/")
            return (200, b"%d" % next(renewals)) if is_lease else None

        self.proxy.take_fault = keep_alive
        writer = self.serve_graph(600)
        self.serve_graph(600)
        self.wait_until(lambda: self.write("a") == 200)
        writer.kill()
        del self.proxy.take_fault
        self.wait_until(lambda: self.events("promoted"))
        self.server.stop()
        self.assertEqual(self.versions(), ["probe/writer"])

    def test_refused_deletion_is_reported_and_keeps_the_lease(self):
        self.proxy.inject("versionId=", *[s3_error(403, "AccessDenied")] * 100)
        self.serve_graph(150)
        [warning] = self.wait_until(lambda: self.events("storage_warning"))
        self.assertIn("s3:DeleteObjectVersion", warning["message"])
        self.assertEqual(self.write("a"), 200)


if __name__ == "__main__":
    unittest.main()
