# SPDX-License-Identifier: Apache-2.0
"""What cleanup removes from the files of a graph, and what it must keep."""

import pathlib
import tarfile
import unittest

from graph_case import SCHEMA, edge, node
from tiers import extended, sized
from truncation_case import TruncationCase, secret

COMPAT = pathlib.Path(__file__).resolve().parents[2] / "compat"
KEY, MAIL, CITY, OLD, KEPT = map(secret, range(5))
INDEXED = SCHEMA.replace("city: String?", "city: String? @index")


class Removal(TruncationCase):
    def expect_removal(self, *texts, options="--keep 1"):
        self.assertEqual(set(self.holders(*texts)), set(texts))
        self.put("main", node("last"))  # a retained deletion would keep its key
        before = self.export()
        self.clean(options)
        self.assertEqual(self.holders(*texts), {})
        self.verify()
        self.drop_state()
        self.assertEqual(self.export(), before)

    def test_deleted_and_overwritten_values(self):
        cases = [["optimize --checkpoint"], [], ["cleanup --keep 1 --yes"]]
        for steps in sized(cases[:1], cases):
            with self.subTest(steps):
                self.create(INDEXED, [node(KEY, email=MAIL, city=CITY), node("b", email=OLD),
                                      edge(KEY, "b"), *(node(f"n{i}") for i in range(20))])
                for name in ("lineage", "changes", "audit"):
                    self.braid(f"projection enable {name}")
                for step in steps:
                    self.braid(step)
                self.put("main", node("b", email=KEPT))
                self.delete("main", KEY)
                self.expect_removal(KEY, MAIL, CITY, OLD)
                self.assertTrue(any("archive/" in name for name in self.holders(KEPT)[KEPT]))
                self.put("main", node("c", email=MAIL))
                self.braid("mutate -e", f'insert Person {{ name: "d", email: "{KEPT}" }}', status=1)

    @extended
    def test_first_key_of_a_bulk_load(self):
        self.create(rows=[node(f"!{KEY}"), *(node(f"n{i}") for i in range(9000))])
        self.assertTrue(list(self.graph.glob("objects/fragments/*")))
        self.clean()
        self.delete("main", f"!{KEY}")
        self.expect_removal(KEY)

    @extended
    def test_a_flush_after_the_horizon_does_not_keep_a_deleted_row(self):
        self.create(rows=[node(KEY, city=CITY), *(node(f"n{i}") for i in range(20))])
        self.braid("optimize")
        self.delete("main", KEY)
        kept = []
        for age in range(4):
            kept.append(self.put("main", node("n1", age=age)))
            if age:
                self.braid("optimize")
        self.braid("branch create side")
        self.put("side", node("s"))
        self.braid("optimize")
        self.expect_removal(KEY, CITY, options="--keep 5")
        for age, commit in enumerate(kept):
            self.assertEqual(self.values("age", f"--at {commit}"), {"n1": age})

    @extended
    def test_a_tag_and_a_branch_keep_data_until_they_are_deleted(self):
        self.create(rows=[node(KEY)], branches=["side"])
        self.braid("tag create v1")
        self.put("side", node("s", email=MAIL))
        self.delete("main", KEY)
        self.clean()
        self.assertEqual(list(self.people("--at v1")), [KEY])
        self.braid("tag delete v1")
        self.braid("branch delete side --yes")
        self.expect_removal(KEY, MAIL)

    def test_dropped_types_and_properties(self):
        self.create(SCHEMA + "node Pet {\n name: String @key\n}",
                    [node(KEY, "Pet"), node("a", city=CITY)])
        self.braid("optimize")
        self.apply(SCHEMA.replace("city: String?", ""), "--yes")
        self.expect_removal(KEY, CITY)

    @extended
    def test_domain_entries(self):
        self.create()
        self.kv("put", KEY, MAIL)
        self.kv("put", "k", OLD)
        self.braid(f"broker publish {CITY} --queue q")
        digest = self.json("blob put -", data=secret("blob"))["digest"]
        self.clean()
        self.kv("put", "k", KEPT)
        self.kv("delete", KEY)
        self.braid("broker purge --queue q --yes")
        self.braid(f"blob unref {digest}")
        self.expect_removal(KEY, MAIL, OLD, CITY, secret("blob"))
        self.assertEqual(self.entries(), {"k": KEPT})

    @extended
    def test_a_consumer_keeps_the_effects_that_it_has_not_acknowledged(self):
        self.create()
        self.braid("outbox rewind --consumer c --domain kv --to latest --skip")
        self.kv("put", KEY, "v")
        self.kv("delete", KEY)
        self.clean()
        batch = self.json("outbox claim --consumer c --domain kv --changes --lease 1h")
        self.assertEqual(str(batch).count(KEY), 2)
        self.braid(f"outbox ack --consumer c --epoch {batch['epoch']}")
        self.expect_removal(KEY)
        self.refused("history_reclaimed", "outbox claim --consumer d --domain kv --changes")
        self.assertEqual(len(self.json("outbox claim --consumer d --domain kv")["events"]), 2)


class Answers(TruncationCase):
    @extended
    def test_audit_data_and_retries_stay_and_rows_are_reclaimed(self):
        first = self.create()
        request = ("mutate --key once -e", 'insert Person { name: "Dan" }')
        self.braid(*request)
        self.kv("put", "k", "v")
        self.put("main", node("Alice", age=31))
        put = self.commits("--domain kv")[0]
        questions = [("log",), ("log --domain kv",), ("audit --up-to 5",), request,
                     ("projection audit",),
                     *((f"show {commit} --proof --up-to 5",) for commit in (first, put))]
        before = [self.json(*question) for question in questions]
        self.clean()
        self.drop_state()
        self.assertEqual([self.json(*question) for question in questions], before)
        for command in (f"show {first}", f"show {put}", "export --up-to 3", f"export --at {first}",
                        f"diff {first} main", f"revert {first}"):
            self.refused("history_reclaimed", command)
        self.assertIn("Alice", self.braid("show HEAD"))
        self.assertIn(b"cleanup", self.start("projection lineage --node Person Bob").stderr)

    def test_a_schemaless_log_keeps_its_labels(self):
        self.graph = self.folder / "g"
        self.braid("init --schemaless")
        for label in ("Cat", "Dog"):
            self.braid("mutate --lang cypher -e", f"CREATE (:{label})")
        before = self.log()
        self.clean()
        self.assertEqual(self.log(), before)

    def test_a_repeated_cleanup_writes_nothing(self):
        self.create()
        self.clean()
        before = self.json("audit")
        self.clean()
        self.assertEqual(self.json("audit"), before)

    def test_verify_names_each_damaged_file(self):
        self.create()
        self.clean()
        files = list((self.graph / "archive").iterdir())
        self.assertEqual(sorted(path.suffix for path in files), [".image", ".keys", ".records"])
        for path in files:
            whole = path.read_bytes()
            for damaged in (None, whole[:-1], whole[:20] + bytes([whole[20] ^ 1]) + whole[21:]):
                path.unlink()
                if damaged:
                    path.write_bytes(damaged)
                done = self.start("verify --json")
                self.assertGreater(done.returncode, 0)
                self.assertIn(path.name.encode(), done.stdout + done.stderr)
                path.write_bytes(whole)
        self.verify()

    @extended
    def test_graphs_of_earlier_formats(self):
        stores = sorted(COMPAT.glob("v[1-4]/*/graph.tar.gz"))
        self.assertGreater(len(stores), 5)
        for number, store in enumerate(stores):
            with self.subTest(store), tarfile.open(store) as packed:
                packed.extractall(self.folder / str(number))
                self.graph = next((self.folder / str(number)).rglob("FORMAT")).parent
                self.braid("cleanup --accept-clock")
                before = self.contents()
                self.clean("--keep 1 --accept-clock")
                self.verify()
                self.drop_state()
                self.assertEqual(self.contents(), before)

    def contents(self):
        return [self.kv("scan"), self.commits(),
                *(self.export(f"--branch {name}") for name in self.branches())]


if __name__ == "__main__":
    unittest.main()
