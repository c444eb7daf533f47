# SPDX-License-Identifier: Apache-2.0
"""Loads compute @embed vectors."""

import unittest

from endpoint_case import SCHEMA, EndpointCase, doc, jsonl, vector_of
from tiers import extended


def chunk(text):
    return {"type": "Chunk", "data": {"text": text}}


class Loads(EndpointCase):
    def test_each_mode_sends_only_changed_texts(self):
        for mode in ("merge", "replace", "overwrite"):
            self.create(SCHEMA, [doc("a", "x"), doc("b", "x"), doc("c", "x")])
            self.load([doc("a", "x"), doc("b", "y"), doc("c", None), doc("d", "")], mode=mode)
            self.assertEqual(self.sent(), ["x", "y"])
            self.assert_embedded(a="x", b="y", c=None, d=None)

    def test_csv_fills_empty_cells_and_keeps_given_vectors(self):
        (self.folder / "Doc.csv").write_text('name,text,v\na,x,\nb,y,"[1,2,3,4]"\n')
        (self.folder / "Chunk.csv").write_text("text\nz\n")
        self.json("load --data Doc.csv --data Chunk.csv --given-vectors")
        self.assertEqual(self.sent(), ["x", "z"])
        self.assertCountEqual([row["data"]["v"] for row in self.export()],
                              [vector_of("x"), [1, 2, 3, 4], vector_of("z", 3)])

    def test_arrow_file_without_the_column(self):
        self.create("node Chunk { text: String }", [chunk("x")])
        (self.folder / "Chunk.arrow").write_bytes(self.output("export --type Chunk --format arrow"))
        self.create(SCHEMA, rows=())
        self.json("load --data Chunk.arrow")
        self.assertEqual([row["data"]["v"] for row in self.export()], [vector_of("x", 3)])

    def test_dry_run_invalid_load_and_replay_send_nothing(self):
        rows = jsonl(chunk("x"))
        self.assertEqual(self.json("load --data - --dry-run", data=rows)["nodes_inserted"], 1)
        done = self.start("load --data -", data=rows + jsonl(chunk("")))
        self.assertIn(b"not empty", done.stderr)
        self.assertEqual((self.sent(), self.export()), ([], []))
        for replayed in (False, True):
            self.assertEqual(self.json("load --data - --key k", data=rows)["replayed"], replayed)
        self.assertEqual(self.sent(), ["x"])

    def test_skipped_rows_are_not_sent(self):
        self.start("load --data - --rejects bad.jsonl",
                   data=jsonl(doc("a", "x"), doc("a", "duplicate"), chunk(""), chunk("y")))
        self.assertEqual((self.sent(), len(self.export())), (["x", "y"], 2))

    def test_failure_of_a_later_batch_leaves_no_row_or_branch(self):
        self.configure(batch_size=1)
        self.script += [None, (404, {})]
        self.refused("bad_request", "load --data - --branch side --from main",
                     data=jsonl(chunk("x"), chunk("y")))
        self.assertEqual((self.export(), self.branches()), ([], ["main"]))

    def test_without_an_endpoint_the_error_names_the_remedy(self):
        self.configure(url="")
        done = self.start("load --data -", data=jsonl(chunk("x"), chunk("y")))
        self.assertIn(b"BRAID_EMBED_URL", done.stderr)

    @extended
    def test_vectors_that_exceed_the_memory_for_rows(self):
        self.create(SCHEMA.replace("Vector(4)", "Vector(2048)") + "edge Next: Doc -> Doc", rows=())
        rows = [doc(str(i), str(i % 7)) for i in range(9000)]
        edge = {"edge": "Next", "from": "0", "to": "1799"}
        receipt = self.json("load --data - --memory 64M", data=jsonl(edge, *rows[:1800]))
        self.assertEqual((receipt["nodes_inserted"], receipt["edges_inserted"]), (1800, 1))
        self.assertEqual(self.sent(), list("0123456"))
        self.assertCountEqual(
            self.query("MATCH (d:Doc) WHERE d.name ENDS WITH '99' RETURN d.name, d.v",
                       "--lang cypher"),
            [(str(i), vector_of(str(i % 7), 2048)) for i in range(99, 1800, 100)])
        self.json("load --data - --memory 64M --mode overwrite --yes", data=jsonl(*rows))
        self.assertCountEqual(
            self.query("MATCH (d:Doc) WHERE d.name ENDS WITH '999' RETURN d.name, d.v",
                       "--lang cypher"),
            [(str(i), vector_of(str(i % 7), 2048)) for i in range(999, 9000, 1000)])


if __name__ == "__main__":
    unittest.main()
