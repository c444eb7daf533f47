# SPDX-License-Identifier: Apache-2.0
"""Packed fragments, stored topologies and the load of new tables, compared with Python lists."""

import collections
import json
import shutil
import unittest

from graph_case import GraphCase
from tiers import extended

SCHEMA = """
node Item { k: I64 @key  size: I32? @range(0..1000)  colour: String?  note: String? }
node Tag { name: String @key }
edge Link: Item -> Item { weight: I64? }
edge Tagged: Item -> Tag
"""
COUNT = 8400
LINKS = "MATCH (a:Item)-[e:Link]->(b:Item) RETURN a.k, b.k, e.weight"


def key(i):
    return (i % 7 << 40) + i


def item(i, **changes):
    return {"type": "Item", "data": {"k": key(i), "size": i % 1000, "colour": "rgb"[i % 3],
                                     "note": f"note {i} of the inventory"} | changes}


def link(source, target, weight):
    return {"edge": "Link", "from": str(source), "to": str(target), "data": {"weight": weight}}


def text_of(rows):
    return "".join(json.dumps(row) + "\n" for row in rows)


class CypherCase(GraphCase):
    def query(self, text, options=""):
        return super().query(text, f"--lang cypher {options}")


class Packed(CypherCase):
    def setUp(self):
        super().setUp()
        # The first item is a hub with loops and parallel edges.
        self.links = [(key(0 if i % 5 == 0 else i), key(i * i % COUNT), i) for i in range(COUNT)]
        self.create(SCHEMA, [*map(item, range(COUNT)), *(link(*each) for each in self.links)])

    def files(self, suffix):
        return sorted(self.graph.glob(f"objects/*/*/*.{suffix}"))

    def check_links(self, options=""):
        self.assertEqual(sorted(self.query(LINKS, options)), sorted(self.links))
        for side, arrow in enumerate(("-[e:Link]->", "<-[e:Link]-")):
            found = self.query(f"MATCH (:Item {{k: 0}}){arrow}() RETURN e.weight", options)
            self.assertEqual(sorted(found), [(each[2],) for each in self.links if each[side] == 0])

    def test_damaged_or_missing_indexes_change_no_result(self):
        self.check_links()
        for suffix in ("csr", "adj"):
            (file,) = self.files(suffix)
            whole = file.read_bytes()
            for kept in (50, 1700):
                file.write_bytes(whole[:kept] + bytes(byte ^ 4 for byte in whole[kept:]))
                self.check_links()
            done = self.start("verify")
            self.assertIn(file.name.encode(), done.stdout + done.stderr)
            self.braid("optimize")
            if suffix == "csr":
                self.verify()
        shutil.rmtree(self.graph / "objects/index")
        self.check_links()
        self.braid("optimize")
        self.assertEqual(len(self.files("csr")), 1)

    @extended
    def test_topologies_follow_changes_and_branches(self):
        self.braid("branch create old")
        before = self.links
        self.braid("mutate --lang cypher -e", f"MATCH (a:Item {{k: {key(1)}}}) DETACH DELETE a")
        self.load([item(0, k=-5), link(-5, 0, COUNT)])
        self.links = [each for each in before if key(1) not in each[:2]] + [(-5, 0, COUNT)]
        self.check_links()
        self.braid("optimize")
        self.assertEqual(len(self.files("csr")), 2)
        self.check_links()
        self.links = before
        self.check_links("--branch old")
        self.braid("branch delete old --yes")
        self.expire()
        self.assertEqual(len(self.files("csr")), 1)
        self.verify()

    @extended
    def test_a_small_fragment_replaces_rows_of_a_widened_one(self):
        self.apply(SCHEMA.replace("size: I32", "size: I64"))
        self.put("main", *(item(i, size=1000, note="x" * 100_000) for i in range(60)))
        self.assertEqual(len(self.files("arrow")), 3)
        self.assertEqual(self.query("MATCH (a:Item) RETURN count(*), sum(a.size)"),
                         [(COUNT, 60_000 + sum(i % 1000 for i in range(60, COUNT)))])
        self.check_links()

    def test_damage_fails_only_the_queries_that_read_the_column(self):
        for file in self.files("arrow"):
            file.chmod(0o600)
            file.write_bytes(file.read_bytes().replace(b"inventory", b"inventorx", 1))
        self.refused("corrupt", "query --lang cypher -e", "MATCH (a:Item) RETURN max(a.note)")
        self.assertEqual(sorted(self.query("MATCH (a:Item) RETURN a.colour, count(*)")),
                         [(colour, COUNT // 3) for colour in "bgr"])


class LoadInPieces(CypherCase):
    def test_new_tables_get_all_rows_or_none(self):
        count = 17_000
        rows = [item(i, note=f"{i:500}") for i in range(count)]  # too large for one piece
        rows += [{"type": "Tag", "data": {"name": f"{i}th"}} for i in range(50)]
        tags = [f"{i * i % 50}th" for i in range(COUNT)]
        rows += [{"edge": "Tagged", "from": str(key(i)), "to": tag} for i, tag in enumerate(tags)]
        self.create(SCHEMA, [])
        load = "load --data - --memory 64M"
        for code, bad in (("key_conflict", item(count - 1)), ("key_conflict", item(0)),
                          ("constraint_violation", item(count, size=1001)),
                          ("constraint_violation", link(0, -1, 0))):
            self.refused(code, load, data=text_of([*rows, bad]))
        self.assertEqual(self.json(load, data=text_of(rows))["nodes_inserted"], count + 50)
        self.assertEqual(dict(self.query("MATCH ()-[:Tagged]->(t) RETURN t.name, count(*)")),
                         collections.Counter(tags))
        found = self.query("MATCH (a:Item) RETURN a.k, a.size, a.colour, a.note")
        self.assertEqual(sorted(found), sorted(tuple(row["data"].values()) for row in rows[:count]))
        self.verify()


if __name__ == "__main__":
    unittest.main()
