# SPDX-License-Identifier: Apache-2.0
"""The contracts of ObjectStore and LogStore, in a directory, MinIO and PostgreSQL."""

import random
import tempfile
import types
import unittest

from services import Minio, Postgres
from store_client import LAST, MIB, StoreCase


class Contract:
    listed_count = 2500

    def test_absent_data_reads_as_empty(self):
        store = self.connect(create=False)
        for call in [("get", "a"), ("size", "a"), ("remove", "a"), ("list", "", "", 9),
                     ("last", LAST), ("entry", "0.0"), ("read", "0.0", LAST), ("truncate", "9.0")]:
            self.assertEqual(store(*call), [], call)
        self.assertIsNone(store.download("a"))

    def test_objects_of_any_size_are_replaced_whole(self):
        store = self.connect()
        for size in [0, 1, 17 * MIB + 3, MIB, MIB + 1, 0]:
            data = random.randbytes(size)
            store("put", "a/b", data)
            self.assertTrue(store.raw("get", "a/b") == [data], size)
            self.assertTrue(store.download("a/b") == data, size)
            self.assertEqual(store("size", "a/b"), [str(size)])
            self.assertEqual(store("create", "a/b", data + b"x"), ["false"])
            self.assertEqual(store("list", "", "", 9), ["a/b", str(size)])
        store("remove", "a/b")
        self.assertEqual(store.keys(), [])

    def test_invalid_keys_are_refused(self):
        store = self.connect()
        for key in ["", "../a", "/a", "a//b", "a/", "a b"]:
            self.fails("bad_request", store, "put", key, "x")

    def test_graphs_with_similar_names_are_separate(self):
        names = ["g", "g2", "g é+&%20<日本>?#='"]
        stores = [self.connect(self.service.url(name)) for name in names]
        for i, store in enumerate(stores):
            store("put", f"k{i}", "x")
            self.assertEqual(store.keys(), [f"k{i}"])
            store("append", f"{i}.0", "x")
        self.assertEqual([store("last", "9.0") for store in stores], [["0.0"], ["1.0"], ["2.0"]])

    def test_listing_is_complete_and_in_byte_order(self):
        store = self.connect()
        many = sorted(f"m/{i}" for i in range(self.listed_count))
        few = ["B", "a-1", "a.1", "a/b", "a/c/d", "a0", "a_", "m0"]
        store.parallel(("put", key, "") for key in many + few)
        self.assertEqual(store.keys(), sorted(many + few))
        self.assertEqual(store.keys("m/", many[6], 1001), many[7:1008])
        for after in ["", "A", "a", "a/", "a/bb", "a/c", *few, "z"]:
            for prefix in ["", "a/"]:
                expected = sorted(k for k in many + few if k > after and k.startswith(prefix))
                self.assertEqual(store.keys(prefix, after, 2), expected[:2], (prefix, after))

    def test_one_of_racing_writers_wins(self):
        stores = [self.connect() for _ in range(6)]
        for turn in range(15):
            for write, read in [("append", "entry"), ("create", "get")]:
                for i, store in enumerate(stores):
                    store.send(write, f"{turn}.0", i)
                winners = [str(i) for i, store in enumerate(stores) if store.receive() == [b"true"]]
                self.assertEqual(len(winners), 1)
                self.assertEqual(stores[0](read, f"{turn}.0"), winners)

    def test_log_lookups_see_each_write_and_removal_at_once(self):
        writer, reader = self.connect(), self.connect()
        slots = [f"{position}.{step}" for position in [0, 1, 255, 256, 65536, 2**24, 2**63 - 1]
                 for step in [0, 1, 255, 256, 65536, 2**32 - 1]]
        taken = [slot for i, slot in enumerate(slots) if i % 5 not in (0, 3)]
        for slot in taken:
            self.assertEqual(writer("append", slot, slot), ["true"])
            self.assertEqual(reader("last", LAST), [slot])
        for _ in range(2):
            for i, slot in enumerate(slots):
                self.assertEqual(reader("last", slot),
                                 [s for s in slots[:i + 1] if s in taken][-1:])
                self.assertEqual(reader("contains", slot), [str(slot in taken).lower()])
                window = slots[i:i + 9]
                self.assertEqual(reader("read", slot, window[-1]),
                                 [word for s in window if s in taken for word in (s, s)])
            writer("truncate", taken[12], taken[0], taken[5])
            taken = [taken[0], taken[5], *taken[12:]]

    def test_log_read_stops_after_16_mib(self):
        store = self.connect()
        for position, size in enumerate([9 * MIB, 8 * MIB, 1]):
            store("append", f"{position}.0", bytes(size))
        self.assertEqual(store("read", "0.0", LAST)[::2], ["0.0", "1.0"])

    def test_writes_survive_a_crash_of_the_server(self):
        store = self.connect()
        store.parallel([("put", "a", "object"), ("append", "1.0", "entry")])
        self.service.restart()
        self.assertEqual(store("last", LAST), ["1.0"])
        self.assertEqual(store("get", "a") + store("entry", "1.0"), ["object", "entry"])


class InDirectory(Contract, StoreCase):
    test_writes_survive_a_crash_of_the_server = None
    listed_count = 100  # a directory has no pages, and each write syncs three times

    @classmethod
    def setUpClass(cls):
        root = cls.enterClassContext(tempfile.TemporaryDirectory())
        cls.service = types.SimpleNamespace(env={}, url=lambda name: f"{root}/parent/{name}/")


class InS3(Contract, StoreCase):
    @classmethod
    def setUpClass(cls):
        cls.service = cls.enterClassContext(Minio())

    def test_keys_are_as_documented_and_a_lookup_is_one_request(self):
        store = self.connect()
        store.parallel([("append", "258.0", "a"), ("append", "258.1", "b")])
        self.assertEqual(self.service.keys(self.name),
                         ["log/ffffffffff/ff/fe/fd.s/ffff/ff/fe", "log/ffffffffff/ff/fe/fd.z"])
        self.assertEqual(self.service.log_entries(self.name), [b"a", b"b"])
        self.assertEqual(store("last", "70000.0") + store("count", "s3.list"), ["258.1", "1"])
        self.service.write(self.name, "log/.DS_Store", b"")
        self.assertEqual(store("last", LAST), ["258.1"])


class InPostgres(Contract, StoreCase):
    @classmethod
    def setUpClass(cls):
        cls.service = cls.enterClassContext(Postgres())

    def test_clock_is_the_servers(self):
        now = "SELECT floor(extract(epoch FROM now()) * 1000)"
        times = [*self.service.sql(now), *self.connect()("clock"), *self.service.sql(now)]
        self.assertEqual(sorted(times, key=int), times)
        self.assertEqual(len(times), 3)

    def test_long_log_is_truncated_in_batches(self):
        store = self.connect()
        self.service.sql("INSERT INTO braid_log SELECT :'g', n, 0, n::text::bytea "
                         "FROM generate_series(1, 5000) n", g=self.name)
        store("truncate", "5000.0")
        self.assertEqual(self.service.log_entries(self.name), [b"5000"])


if __name__ == "__main__":
    unittest.main()
