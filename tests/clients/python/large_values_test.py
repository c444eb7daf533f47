# SPDX-License-Identifier: Apache-2.0
"""A large value is stored once, reads as any other value, and leaves the disk with its last row."""

import base64
import hashlib
import json
import random
import shutil
import struct
import subprocess
import sys
import time
import unittest

import braid
from python_case import TIMEOUT, FolderCase
from tiers import sized

DIMENSIONS = 300
SCHEMA = f"""
node Doc {{
  key: I64 @key
  rank: I64?
  text: String?
  vector: Vector({DIMENSIONS})?
  tags: [String]?
}}"""
ROWS = "MATCH (d:Doc) RETURN d.key, d.rank, d.text, d.vector, d.tags ORDER BY d.key"
# An update of more rows is stored in data files, and not in the log.
BULK_ROWS = 9000


def text(name):
    """Text that does not compress, so that a search of the files finds it."""
    return base64.b32encode(hashlib.shake_128(str(name).encode()).digest(800)).decode()


def vector(name):
    return [byte / 64 + 1 for byte in hashlib.shake_128(str(name).encode()).digest(DIMENSIONS)]


def doc(key):
    return {"key": key, "rank": 0, "text": text(key), "vector": vector(key), "tags": None}


class Case(FolderCase):
    schema = None

    def setUp(self):
        super().setUp()
        self.graph = braid.init(self.path, self.schema) if self.schema else braid.connect(self.path)

    def tearDown(self):
        self.graph.close()

    def create(self, docs, graph=None):
        (graph or self.graph).execute("UNWIND $docs AS doc CREATE (d:Doc) SET d = doc",
                                      {"docs": docs})

    def rows(self, graph=None):
        return [dict(zip(doc(0), row, strict=True)) for row in (graph or self.graph).query(ROWS)]

    def files(self):
        return [path for path in self.path.rglob("*") if path.is_file()]

    def value_files(self):
        return sorted((self.path / "objects/blobs").glob("*/*"))

    def copies(self, value):
        part = value[400:440].encode() if isinstance(value, str) else struct.pack("8f", *value[:8])
        return sum(path.read_bytes().count(part) for path in self.files())

    def clean(self, keep=1):
        self.graph.command("optimize")
        self.graph.command("cleanup", keep=keep, yes=True)

    def reopen(self):
        self.graph.close()
        shutil.rmtree(self.path / "state")
        self.graph = braid.open(self.path)

    def verify(self):
        self.assertEqual(self.graph.command("verify")["findings"], [])


class Storage(Case):
    def test_updates_flushes_merges_and_reverts_store_no_value_again(self):
        self.create([doc(key) for key in range(20)])
        self.graph.execute("MATCH (d:Doc) SET d.rank = 1")
        self.assertEqual((self.copies(text(7)), self.copies(vector(7))), (1, 1))
        self.graph.command("optimize")
        stored = self.value_files()
        self.graph.create_branch("side").execute("MATCH (d:Doc) SET d.rank = 2")
        self.graph.execute("MATCH (d:Doc {key: 7}) SET d.tags = ['seven'], d.vector = $same",
                           {"same": vector(7)})
        self.graph.merge("side")
        self.graph.revert(self.graph.execute("MATCH (d:Doc) SET d.rank = 3").receipt.commit)
        self.graph.command("optimize", all=True)
        self.assertEqual(self.value_files(), stored)
        self.assertLessEqual(self.copies(text(7)), 2)  # the first record, and the value file
        self.assertEqual(self.rows()[7], doc(7) | {"rank": 2, "tags": ["seven"]})
        self.verify()

    def test_a_unique_constraint_on_a_large_value_holds_after_a_replay(self):
        self.create([doc(key) for key in range(3)])
        self.graph.command("optimize")
        self.graph.execute("CREATE CONSTRAINT FOR (d:Doc) REQUIRE d.text IS UNIQUE")
        self.graph.execute("MATCH (d:Doc) SET d.rank = 1")
        self.reopen()
        self.fails(braid.ConstraintViolationError, self.create, [doc(1) | {"key": 9}])
        self.verify()

    def test_a_bulk_update_shares_the_value_files(self):
        self.create([doc(key) if key % 100 == 0 else {"key": key} for key in range(BULK_ROWS)])
        stored = self.value_files()
        self.assertTrue(stored)
        self.graph.execute("MATCH (d:Doc) SET d.rank = 5")
        self.assertEqual(self.value_files(), stored)
        self.clean()
        self.assertEqual(self.value_files(), stored)
        self.reopen()
        self.assertEqual(self.rows()[200], doc(200) | {"rank": 5})
        self.verify()

    def test_work_on_other_properties_needs_no_value_file(self):
        self.create([doc(key) for key in range(20)])
        self.clean()
        first = self.graph.log(1)[0].id
        self.graph.close()
        (self.path / "objects/blobs").rename(self.folder / "away")
        self.graph = braid.open(self.path)
        side = self.graph.create_branch("side")
        side.execute("MATCH (d:Doc) WHERE d.key >= 10 SET d.rank = 2")
        with self.graph.transaction() as transaction:
            for _ in range(2):
                transaction.execute("MATCH (d:Doc) WHERE d.key < 10 SET d.rank = d.rank + 1")
        self.graph.merge("side")
        self.graph.revert(self.graph.execute("MATCH (d:Doc) SET d.rank = 9").receipt.commit)
        self.assertEqual(self.graph.query("SELECT sum(rank) FROM Doc", lang="sql").scalar(), 40)
        self.assertIn("20", self.cli("diff", self.path, first, "main", "--stat"))
        self.assertEqual(self.fails(braid.Error, self.rows).code, "corrupt")
        self.graph.close()
        (self.folder / "away").rename(self.path / "objects/blobs")
        self.graph = braid.open(self.path)
        self.assertEqual(self.rows(), [doc(key) | {"rank": 2} for key in range(20)])
        self.verify()

    def test_is_null_tells_large_values_from_missing_ones(self):
        self.create([doc(key) | ({"text": None, "vector": None} if key % 500 == 7 else {})
                     for key in range(1500)])
        self.clean()
        self.graph.execute("MATCH (d:Doc {key: 3}) SET d.text = null, d.vector = null")
        self.graph.execute("MATCH (d:Doc {key: 4}) SET d.rank = 1")
        for name in ("text", "vector"):
            found = self.graph.query(f"MATCH (d:Doc) WHERE d.{name} IS NULL RETURN d.key")
            self.assertEqual(sorted(row[0] for row in found), [3, 7, 507, 1007])

    def test_a_damaged_value_file_is_an_error_that_names_it(self):
        self.create([doc(key) for key in range(20)])
        self.clean()
        self.graph.close()
        for path in self.value_files():
            content = bytearray(path.read_bytes())
            content[len(content) // 2] ^= 1
            path.write_bytes(content)
        self.graph = braid.open(self.path)
        error = self.fails(braid.Error, self.rows)
        self.assertEqual(error.code, "corrupt")
        self.assertIn("blobs", error.details["file"])
        self.fails(subprocess.CalledProcessError, self.cli, "verify", self.path)

    def test_cleanup_removes_deleted_and_replaced_values(self):
        self.create([doc(key) for key in range(20)])
        self.graph.command("optimize")
        self.graph.execute("MATCH (d:Doc) SET d.rank = 1")
        self.graph.execute("MATCH (d:Doc {key: 3}) DELETE d")
        self.graph.command("optimize")
        self.graph.execute("MATCH (d:Doc {key: 4}) SET d.text = 'short'")
        self.clean()
        self.assertEqual([self.copies(each) for each in (text(3), vector(3), text(4), vector(4))],
                         [0, 0, 0, 1])
        self.assertEqual(self.rows()[4], doc(5) | {"rank": 1})
        self.verify()

    def test_an_erasure_removes_the_values_of_its_row_and_keeps_all_versions_of_others(self):
        self.create([doc(key) for key in range(20)])
        self.graph.command("optimize")
        first = self.graph.execute("MATCH (d:Doc) SET d.rank = 1").receipt.commit
        side = self.graph.create_branch("side")
        self.graph.command("optimize")
        side.execute("MATCH (d:Doc) SET d.rank = 2")
        row = self.graph.query("MATCH (d:Doc {key: 3}) RETURN d").scalar().id
        self.graph.close()
        self.cli("erase", self.path, "--node", "Doc", row, "--yes")
        self.assertEqual((self.copies(text(3)), self.copies(vector(3))), (0, 0))
        self.graph = braid.open(self.path)
        others = [doc(key) for key in range(20) if key != 3]
        self.assertEqual(self.rows(self.graph.at(first)), [row | {"rank": 1} for row in others])
        self.assertEqual(self.rows(self.graph.on("side")), [row | {"rank": 2} for row in others])
        self.verify()

    def test_a_backup_holds_the_values_of_each_version(self):
        self.create([doc(key) for key in range(20)])
        self.clean()
        self.graph.execute("MATCH (d:Doc) SET d.rank = 1")
        self.cli("backup", self.path, "backup")
        self.cli("restore", "backup", "restored")
        with braid.open(self.folder / "restored") as restored:
            self.assertEqual(self.rows(restored), [doc(key) | {"rank": 1} for key in range(20)])
        self.cli("verify", "restored")

    def test_a_row_rule_reads_a_kept_value_and_hides_the_others(self):
        self.create([doc(key) for key in range(4)])
        self.graph.command("optimize")
        self.graph.execute("MATCH (d:Doc) WHERE d.key < 2 SET d.rank = 1")
        self.graph.close()
        token = self.cli("identity", "add-token", "ids", "--actor", "ada").strip()
        rule = f"row.text ENDS WITH '{text(1)[-9:]}' OR row.text ENDS WITH '{text(2)[-9:]}'"
        (self.folder / "policy.yaml").write_text(json.dumps({
            "version": 1,
            "rules": [{"id": "all", "allow": {"actors": "*", "actions": ["read", "change"]}}],
            "row_rules": [{"actors": "*", "type": "Doc", "where": rule}]}))
        url = self.serve(self.path, "--identities", "ids", "--policy", "policy.yaml").url
        self.graph = braid.open(url + "/graphs/g", token=token)
        done = self.graph.execute("MATCH (d:Doc) SET d.rank = 5")
        self.assertEqual(done.receipt.nodes_updated, 2)
        self.assertEqual(self.rows(), [doc(key) | {"rank": 5} for key in (1, 2)])

    def test_each_reader_finds_the_values_that_an_update_has_kept(self):
        self.create([doc(key) | {"text": f"{text(key)} word{key}"} for key in range(20)])
        for _ in ("in the log", "in a value file", "in a shared value file"):
            commit = self.graph.execute("MATCH (d:Doc) SET d.rank = d.rank + 1").receipt.commit
            for _ in ("before a flush", "after it"):
                self.check_readers(commit)
                self.graph.command("optimize")

    def check_readers(self, commit):
        wanted = f"{text(7)} word7"
        for query in ("MATCH (d:Doc {text: $text}) RETURN d.key",
                      "MATCH (d:Doc) WHERE d.vector = $vector RETURN d.key",
                      "MATCH (d:Doc) WHERE properties(d).text = $text RETURN d.key",
                      "MATCH (d:Doc) WHERE d.text ENDS WITH ' word7' RETURN d.key",
                      "MATCH (d:Doc) RETURN d.key "
                      "ORDER BY vector.similarity.cosine(d.vector, $vector) DESC LIMIT 1"):
            found = self.graph.query(query, {name: value for name, value in
                                             (("text", wanted), ("vector", vector(7)))
                                             if "$" + name in query})
            self.assertEqual(found.column(), [7], query)
        found = self.graph.query("SELECT text FROM Doc WHERE key = 7", lang="sql")
        self.assertEqual(found.column(), [wanted])
        self.assertIn(wanted, self.cli("export", self.path))
        self.assertIn(wanted, self.cli("show", self.path, commit, "--json"))
        change = next(each for each in self.graph.diff(commit + "~1") if each.after["key"] == 7)
        self.assertEqual((change.changed, change.before["text"], change.after["vector"]),
                         (["rank"], wanted, vector(7)))


class Model(Case):
    """Runs random programs on the graph and on dictionaries."""

    def change(self, chance, graph, rows):
        key, name = chance.randrange(12), chance.random()
        if key not in rows:
            self.create([doc(key)], graph)
            rows[key] = doc(key)
        elif name < 0.1:
            graph.execute("MATCH (d:Doc {key: $key}) DELETE d", {"key": key})
            del rows[key]
        elif name < 0.4:
            graph.execute("MATCH (d:Doc) SET d.rank = d.rank + 1")
            rows.update({key: row | {"rank": row["rank"] + 1} for key, row in rows.items()})
        else:
            values = chance.choice([
                {"text": text(name)}, {"text": "short"}, {"text": None}, {"vector": vector(name)},
                {"vector": None}, {"tags": [text(name), "x"]}, {"rank": 9}, {"text": text(key)}])
            query = "MATCH (d:Doc {key: $key}) SET d += $values"
            if name < 0.6:
                with graph.transaction() as transaction:
                    for each in (values, {"rank": 1}):
                        transaction.execute(query, {"key": key, "values": each})
                values |= {"rank": 1}
            else:
                graph.execute(query, {"key": key, "values": values})
            rows[key] = rows[key] | values

    def run_program(self, chance):
        rows, tags = {}, {}
        for step in range(sized(60, 400)):
            action = chance.random()
            if action < 0.7 or not rows:
                self.change(chance, self.graph, rows)
            elif action < 0.78:
                side = self.graph.create_branch(f"side{step}")
                for _ in range(3):
                    self.change(chance, side, rows)
                if chance.random() < 0.5:
                    self.graph.command("optimize")
                self.graph.merge(f"side{step}")
                self.graph.delete_branch(f"side{step}")
            elif action < 0.82:
                self.cli("tag", "create", self.path, f"tag{step}")
                tags[f"tag{step}"] = dict(rows)
            elif action < 0.9:
                self.graph.command("optimize", all=chance.random() < 0.3)
            elif action < 0.97:
                self.graph.command("cleanup", keep=chance.randint(1, 4), yes=True)
            else:
                self.reopen()
            self.assertEqual(self.rows(), [rows[key] for key in sorted(rows)], step)
        for tag, kept in tags.items():
            self.assertEqual(self.rows(self.graph.at(tag)), [kept[key] for key in sorted(kept)])
        self.verify()

    def test_a_random_program_gives_the_rows_of_its_model(self):
        self.run_program(random.Random(1))

    def test_a_second_random_program_gives_the_rows_of_its_model(self):
        self.run_program(random.Random(2))


WRITER = """
import braid, sys
graph = braid.open(sys.argv[1])
while True:
    graph.execute("MATCH (d:Doc) SET d.rank = d.rank + 1")
    graph.execute("MATCH (d:Doc {key: 0}) SET d.text = reverse(d.text)")
    print(flush=True)
    graph.command("optimize")
    graph.execute("MATCH (d:Doc) SET d.rank = d.rank + 1")
    graph.command("cleanup", keep=2, yes=True)
"""


class Kills(Case):
    def test_no_value_is_lost_when_a_flush_or_a_cleanup_is_killed(self):
        self.create([doc(key) for key in range(40)])
        chance = random.Random(3)
        for _ in range(sized(6, 150)):
            self.graph.close()
            writer = self.spawn(sys.executable, "-c", WRITER, self.path)
            self.assertEqual(writer.stdout.readline(), b"\n")
            time.sleep(chance.random() / 4)
            writer.kill()
            writer.wait(TIMEOUT)
            self.graph = braid.open(self.path)
            rows = self.rows()
            self.assertIn(rows[0]["text"], (text(0), text(0)[::-1]))
            rank = {"rank": rows[0]["rank"]}
            self.assertEqual(rows[1:], [doc(key) | rank for key in range(1, 40)])
            self.verify()


class TypedStorage(Storage):
    schema = SCHEMA


class TypedModel(Model):
    schema = SCHEMA


class TypedKills(Kills):
    schema = SCHEMA


if __name__ == "__main__":
    unittest.main()
