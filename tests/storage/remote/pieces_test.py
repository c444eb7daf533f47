# SPDX-License-Identifier: Apache-2.0
"""A table is stored in pieces. Cleanup, erasure and backups move only those that change."""

import base64
import json
import pathlib
import random
import sys
import unittest

from proxies import MeteredS3Handler, Proxy
from services import Minio, Postgres

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "clients/cli"))
from graph_case import BRAID, GraphCase, edge, node
from tiers import extended

SCHEMA = """
node Doc { name: String @key  body: String?
  a: String?  b: String?  c: String?  d: String?  e: String? }
edge Cites: Doc -> Doc { body: String?
  a: String?  b: String?  c: String?  d: String?  e: String? }
"""
PIECE_BYTES_MAX = 3_000_000
FRAGMENTS = "objects/fragments/"


def name_of(number):
    return f"d{number:05}"


def body_of(number, size=1000):
    """Text that does not compress, so that a search finds it in a packed file."""
    return base64.b64encode(random.Random(number).randbytes(size // 4 * 3)).decode()


def wide(body):
    """Properties of 6 KB, each of which is too short for a value file."""
    return {"body": body} | {name: body_of(body + name) for name in "abcde"}


def flipped(data):
    middle = len(data) // 2
    return data[:middle] + bytes([data[middle] ^ 4]) + data[middle + 1:]


class PiecesCase(GraphCase):
    def files(self, prefix=""):
        paths = {str(path.relative_to(self.graph)): path for path in self.graph.rglob("*")}
        return {key: path.read_bytes() for key, path in paths.items()
                if key.startswith(prefix) and path.is_file()}

    def write(self, key, data):
        (self.graph / key).write_bytes(data)

    def pieces(self):
        """The keys of the data files that are too large to come from a small flush."""
        files = self.files(FRAGMENTS)
        self.assertLessEqual(max(map(len, files.values())), PIECE_BYTES_MAX)
        return {key for key, data in files.items() if len(data) > 100_000}

    def holders(self, body):
        parts = [body[at:at + 24].encode() for at in range(0, 240, 24)]
        return {key for key, data in self.files().items() if any(part in data for part in parts)}

    def fill(self, count=1600, size=1000, schema=SCHEMA):
        """About 10 MB."""
        self.bodies = {name_of(i): body_of(i, size) for i in range(count)}
        rows = [node(name, "Doc", **(wide(body) if size == 1000 else {"body": body}))
                for name, body in self.bodies.items()]
        if schema:
            self.create(schema, rows)
        else:
            self.graph_count += 1
            self.graph = self.folder / "schemaless"
            self.braid("init --schemaless")
            self.load(rows)
        self.assertIn(len(self.pieces()), range(4, 7) if schema else range(6, 9))

    def cypher(self, text, branch="main"):
        self.braid(f"mutate --lang cypher --branch {branch} -e", text)

    def change(self, number, branch="main"):
        """Returns the value that it has overwritten."""
        self.cypher(f"MATCH (d:Doc {{name: '{name_of(number)}'}}) SET d.body = 'new'", branch)
        old, self.bodies[name_of(number)] = self.bodies[name_of(number)], "new"
        return old

    def remove(self, number):
        self.cypher(f"MATCH (d:Doc {{name: '{name_of(number)}'}}) DETACH DELETE d")
        return self.bodies.pop(name_of(number))

    def clean(self):
        # The key of a deleted row stays as long as the deleting commit does.
        self.cypher("MERGE (d:Doc {name: 'last'}) SET d.body = toString(rand())")
        self.braid("cleanup --keep 1 --yes")

    def check_rows(self, bodies, options=""):
        rows = self.query("MATCH (d:Doc) WHERE d.name <> 'last' RETURN d.name, d.body",
                          f"--lang cypher {options}")
        self.assertEqual(len(rows), len(bodies))
        self.assertTrue(dict(rows) == bodies)

    def check_replaces(self, values, action):
        """The action replaces only the pieces with these values, and the values are gone."""
        before = self.pieces()
        holders = [self.holders(value) & before for value in values]
        self.assertEqual([len(keys) for keys in holders], [1] * len(values))
        action()
        touched = set().union(*holders)
        after = self.pieces()
        self.assertEqual((before - after, len(after)), (touched, len(before)))
        self.assertEqual([self.holders(value) for value in values], [set()] * len(values))

    def check_two_rounds(self):
        last = len(self.bodies) - 1
        self.check_replaces([self.change(3), self.remove(last)], self.clean)
        self.braid("optimize")
        self.check_replaces([self.change(4), self.remove(last // 2)], self.clean)
        self.check_rows(self.bodies)
        self.verify()


class OnEveryBackEnd:
    def test_cleanup_replaces_only_pieces_with_dead_rows(self):
        self.fill()
        self.check_two_rounds()

    @extended
    def test_erasure_replaces_only_the_piece_of_the_row(self):
        self.fill()
        for number in (700, 0):
            name = name_of(number)
            self.check_replaces([self.bodies.pop(name)],
                                lambda name=name: self.braid(f"erase --node Doc {name} --yes"))
            self.clean()
        self.check_rows(self.bodies)
        self.verify()

    @extended
    def test_damaged_replacement_keeps_the_pieces_that_it_was_made_from(self):
        self.fill()
        self.change(3)
        self.clean()
        before = self.pieces()
        self.braid("optimize --all")
        key = min(self.pieces() - before)
        good = self.files(key)[key]
        self.write(key, flipped(good))
        self.environment["BRAID_CACHE_DIR"] = str(self.folder / "other")
        self.refused("corrupt", "cleanup --keep 1 --yes")
        self.assertLessEqual(before, self.pieces())
        self.write(key, good)
        self.braid("cleanup --keep 1 --yes")
        self.assertFalse(before & self.pieces())
        self.check_rows(self.bodies)


class DirectoryTest(OnEveryBackEnd, PiecesCase):
    location = None

    @extended
    def test_load_of_many_rows(self):
        self.fill(count=16_000, size=600)
        self.check_two_rounds()

    @extended
    def test_schemaless_graph(self):
        self.fill(schema=None)
        self.check_two_rounds()

    @extended
    def test_edges(self):
        bodies = {f"e{i:05}": body_of(i) for i in range(1600)}
        self.create(SCHEMA, [*(node(name_of(i), "Doc") for i in range(1601)),
                             *(edge(name_of(i), name_of(i + 1), "Cites", id=name, **wide(body))
                               for i, (name, body) in enumerate(bodies.items()))])
        self.cypher("MATCH (:Doc {name: 'd00005'})-[c]->() DELETE c")
        self.check_replaces([bodies.pop("e00005")], self.clean)
        self.check_replaces([bodies.pop("e01599")],
                            lambda: self.braid("erase --node Doc d01600 --yes"))
        rows = self.query("MATCH (a:Doc)-[c]->() RETURN a.name, c.body", "--lang cypher")
        self.assertTrue(sorted(rows) == [("d" + name[1:], body) for name, body in bodies.items()])
        self.verify()

    @extended
    def test_tag_and_branch_keep_their_pieces_until_they_are_deleted(self):
        self.fill()
        loaded, first = self.pieces(), dict(self.bodies)
        self.braid("tag create first")
        dead = [self.change(3)]
        self.braid("branch create side")
        side = dict(self.bodies) | {name_of(1500): "side"}
        self.cypher("MATCH (d:Doc {name: 'd01500'}) SET d.body = 'side'", "side")
        dead.append(self.remove(800))
        self.clean()
        self.assertLessEqual(loaded, self.pieces())
        self.assertLessEqual(len(self.pieces() - loaded), 3)
        for bodies, options in [(first, "--at first"), (side, "--branch side"), (self.bodies, "")]:
            self.check_rows(bodies, options)
        self.verify()
        self.braid("tag delete first")
        self.braid("branch delete side --yes")
        self.clean()
        self.assertEqual((len(self.pieces()), len(self.pieces() - loaded)), (len(loaded), 2))
        self.assertEqual([self.holders(value) for value in dead], [set(), set()])
        self.check_rows(self.bodies)
        self.verify()

    @extended
    def test_merge_and_compaction_write_pieces(self):
        self.fill()
        self.braid("branch create side")
        self.cypher("MATCH (d:Doc) SET d.body = d.body + '!'", "side")
        for number in range(0, 1600, 200):  # so that the merge cannot adopt the files
            self.cypher(f"MATCH (d:Doc {{name: '{name_of(number)}'}}) SET d.a = 'new'")
        self.merge("side")
        self.assertGreaterEqual(len(self.pieces()), 12)
        self.braid("branch delete side --yes")
        self.expire()
        pieces = self.pieces()
        self.assertIn(len(pieces), (4, 5))
        self.expire()
        self.assertEqual(self.pieces(), pieces)
        self.check_rows({name: body + "!" for name, body in self.bodies.items()})
        self.verify()

    def fill_oversized(self):
        """Rows that compress mislead the writer about the next ones, so a file gets 5 MB.

        Returns the names of those rows.
        """
        self.bodies = {name_of(i): body_of(i) for i in range(820)}
        plain = {f"c{i}": f"{i:x<1000}" for i in range(440)}
        self.create(SCHEMA, [
            *(node(name, "Doc", **dict.fromkeys(wide(body), body)) for name, body in plain.items()),
            *(node(name, "Doc", **wide(body)) for name, body in self.bodies.items())])
        self.assertGreater(max(map(len, self.files(FRAGMENTS).values())), 4_500_000)
        return list(plain)

    @extended
    def test_cleanup_splits_a_large_file_that_later_versions_read_too(self):
        self.fill_oversized()
        self.cypher("MATCH (d:Doc) WHERE d.name < 'd' DELETE d")
        dead = self.change(501)
        kept = dict(self.bodies)
        self.remove(10)
        self.remove(800)
        self.braid("optimize")
        self.braid("cleanup --keep 3 --yes")
        self.assertEqual((len(self.pieces()), self.holders(dead)), (2, set()))
        self.check_rows(kept, "--at main~2")
        self.check_rows(self.bodies)
        self.verify()

    @extended
    def test_erasure_splits_a_large_file_that_a_commit_names(self):
        misleading = "".join(f" --node Doc {name}" for name in self.fill_oversized())
        loaded = dict(self.bodies)
        self.remove(10)
        self.remove(800)
        self.braid("optimize")
        self.braid(f"erase {misleading} --node Doc d00500 --yes")
        del self.bodies["d00500"]
        self.assertEqual((len(self.pieces()), self.holders(loaded.pop("d00500"))), (2, set()))
        self.check_rows(loaded, "--at main~2")
        self.check_rows(self.bodies)
        self.verify()

    def backup(self):
        return self.json("backup", "backups")

    def test_backup_copies_only_new_pieces_and_notices_a_changed_object(self):
        self.fill()
        self.backup()
        self.change(3)
        self.clean()
        self.assertLess(self.backup()["bytes_copied"], PIECE_BYTES_MAX)
        self.assertEqual(self.backup()["bytes_copied"], 0)
        piece = self.files(FRAGMENTS)[min(self.pieces())]
        [path] = (path for path in self.folder.glob("backups/data/*/*")
                  if path.read_bytes() == piece)
        path.write_bytes(flipped(piece))
        self.assertEqual(self.backup()["bytes_copied"], len(piece))
        self.graph = self.folder / "restored"
        self.assertEqual(self.run_program([BRAID, "restore", "backups", self.graph]).returncode, 0)
        self.check_rows(self.bodies)


class SharedCase(PiecesCase):
    def setUp(self):
        super().setUp()
        self.environment |= self.service.env | {"BRAID_STORAGE_TIMEOUT_MS": "60000",
                                                "BRAID_CACHE_DIR": str(self.folder / "cache")}
        self.location = self.service.url("g")

    @property
    def name(self):
        return f"g{self.folder.name}-{self.graph_count}"

    def files(self, prefix=""):
        return {key: self.service.read(self.name, key)
                for key in self.service.keys(self.name) if key.startswith(prefix)}


class S3Test(OnEveryBackEnd, SharedCase):
    @classmethod
    def setUpClass(cls):
        cls.service = cls.enterClassContext(Minio())

    def write(self, key, data):
        self.service.write(self.name, key, data)

    def use_proxy(self):
        proxy = self.enterContext(Proxy(self.service, MeteredS3Handler))
        self.environment["AWS_ENDPOINT_URL"] = proxy.env["AWS_ENDPOINT_URL"]
        return proxy

    def measure(self, proxy, command, *more):
        """Runs the command on a machine with an empty cache."""
        self.environment["BRAID_CACHE_DIR"] = str(self.folder / f"cache-{random.random()}")
        with proxy.meter.measure() as traffic:
            self.braid(command, *more)
        return traffic

    @extended
    def test_new_machine_moves_only_the_touched_piece(self):
        self.fill()
        proxy = self.use_proxy()
        for number in (3, 800, 4):
            self.change(number)
            traffic = self.measure(proxy, "cleanup --keep 1 --yes")
            self.assertLess(max(traffic.up, traffic.down), PIECE_BYTES_MAX, traffic.trace())
        traffic = self.measure(proxy, f"erase --node Doc {name_of(1000)} --yes")
        self.assertLess(max(traffic.up, traffic.down), PIECE_BYTES_MAX, traffic.trace())

    @extended
    def test_backup_without_a_change_reads_no_piece(self):
        self.fill()
        proxy, name = self.use_proxy(), f"backups{self.folder.name}"
        backups = self.service.url(name)
        self.braid("backup", backups)
        for _ in range(2):
            traffic = self.measure(proxy, "backup", backups)
            self.assertLess(traffic.up + traffic.down, 100_000, traffic.trace())
        objects = {key: self.service.read(name, key) for key in self.service.keys(name)}
        key = max(objects, key=lambda key: len(objects[key]))
        self.service.write(name, key, flipped(objects[key]))
        self.assertEqual(self.json("backup", backups)["bytes_copied"], len(objects[key]))

    def kill_at_second_piece(self, proxy, command):
        uploads = []

        def alter(request, reply):
            if request.method == "PUT" and FRAGMENTS in request.target and request.up > 100_000:
                uploads.append(request)
                if len(uploads) == 2:
                    process.kill()
            return reply

        proxy.alter = alter
        process = self.spawn(command)
        self.assertEqual(process.wait(), -9)
        proxy.alter = lambda _, reply: reply

    @extended
    def test_kill_between_the_pieces_of_a_load_and_of_a_cleanup(self):
        self.environment["BRAID_LEASE_MS"] = "2000"
        self.create(SCHEMA, [])
        proxy = self.use_proxy()
        self.bodies = {name_of(i): body_of(i) for i in range(1600)}
        (self.folder / "rows.jsonl").write_text("".join(
            json.dumps(node(name, "Doc", **wide(body))) + "\n"
            for name, body in self.bodies.items()))
        load = f"load --data {self.folder}/rows.jsonl"
        self.kill_at_second_piece(proxy, load)
        self.check_rows({})
        self.braid(load)
        dead = [self.change(3), self.change(800), self.change(1599)]
        self.kill_at_second_piece(proxy, "cleanup --keep 1 --yes")
        self.check_rows(self.bodies)
        self.clean()
        self.assertEqual(len(self.pieces()), 4)
        self.assertEqual([self.holders(value) for value in dead], [set()] * 3)
        self.check_rows(self.bodies)
        self.verify()


@extended
class PostgresTest(OnEveryBackEnd, SharedCase):
    @classmethod
    def setUpClass(cls):
        cls.service = cls.enterClassContext(Postgres())

    def write(self, key, data):
        """Only the byte in the middle, which is the one that flipped() changes."""
        size = int(self.service.sql("SELECT max(octet_length(bytes)) FROM braid_chunks")[0])
        number = len(data) // 2 // size
        self.service.sql(
            f"UPDATE braid_chunks SET bytes = set_byte(bytes, {len(data) // 2 % size}, "
            f"{data[len(data) // 2]}) WHERE chunk = {number} AND id = "
            "(SELECT id FROM braid_objects WHERE graph = :'g' AND key = :'k')", g=self.name, k=key)


if __name__ == "__main__":
    unittest.main()
