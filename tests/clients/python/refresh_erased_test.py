# SPDX-License-Identifier: Apache-2.0
"""A refresh keeps the keys of erased rows out, although the files still have them."""

import unittest

import braid
from refresh_case import OWNS, RefreshCase, Typed, accepting

SECRET = "id,name\n1,Alder\n2,Zebrawood\n3,Cedar\n"
CHANGED = "id,name\n1,Ash\n2,Zebrawood plc\n3,Cedar\n4,Damson\n"
SHARES = "1,2,10\n2,3,20\n1,3,30\n"


class Erased(RefreshCase):
    def erase(self):
        return self.graph.command("erase", node=["Firm", "2"], yes=True)

    def assert_is_out(self, graph=None):
        self.assertEqual([row[:2] for row in self.rows(graph=graph)],
                         [(1, "Ash"), (3, "Cedar"), (4, "Damson")])
        self.assertFalse([path for path in self.path.rglob("*")
                          if path.is_file() and b"Zebrawood" in path.read_bytes()])

    def test_a_loaded_row_stays_out_and_is_counted(self):
        self.load(SECRET)
        self.erase()
        self.refresh(SECRET)
        self.assertEqual(self.ids(), [1, 3])
        self.assertTrue(self.has_warning("1 of the rows stay out"))
        self.refresh(CHANGED)
        self.assert_is_out()

    def test_a_refreshed_row_stays_out_after_a_cleanup_and_on_a_branch(self):
        self.refresh(SECRET)
        self.erase()
        self.expire()
        draft = self.graph.create_branch("draft")
        self.refresh(CHANGED, graph=draft)
        self.assert_is_out(draft)

    def test_a_row_stays_out_of_a_restored_backup(self):
        self.refresh(SECRET)
        self.erase()
        self.cli("backup", self.path, "backup")
        self.cli("restore", "backup", "restored")
        with braid.connect(self.folder / "restored") as restored:
            self.refresh(CHANGED, graph=restored)
            self.assert_is_out(restored)

    def test_a_row_that_a_statement_has_created_stays_out(self):
        self.load("id,name\n1,Alder\n", infer=True)
        self.graph.execute("CREATE (:Firm {id: 2, name: 'Zebrawood'})")
        self.erase()
        self.refresh(CHANGED)
        self.assert_is_out()

    def test_edges_stay_out_until_their_node_is_created_again(self):
        self.load(SECRET)
        self.owns(SHARES, mode="append")
        self.erase()
        self.owns(SHARES + "3,1,40\n")
        self.graph.refresh()
        self.assertEqual([row[2] for row in self.rows(OWNS)], [30, 40])
        self.load("id,name\n2,Zebrawood\n", "back.csv", mode="merge")
        self.graph.refresh()
        self.assertEqual([row[2] for row in self.rows(OWNS)], [10, 30, 20, 40])

    def test_a_key_that_a_statement_has_created_again_follows_the_file(self):
        self.load(SECRET, infer=True)
        self.erase()
        self.graph.execute("CREATE (:Firm {id: 2, name: 'Zebrawood'})")
        self.graph.refresh()
        self.refresh(CHANGED)
        self.assertEqual([row[1] for row in self.rows()],
                         ["Ash", "Zebrawood plc", "Cedar", "Damson"])

    def erase_note(self, text):
        query = f"MATCH (n:Note {{text: '{text}'}}) RETURN elementId(n) LIMIT 1"
        [(found,)] = self.rows(query)
        self.graph.command("erase", node=["Note", found.removeprefix("Note:")], yes=True)

    def test_a_row_without_a_key_stays_out_and_its_twin_stays_in(self):
        notes = "text\nZebrawood\ntwin\ntwin\nOak\nAsh\nElm\n"
        self.load(notes, "notes.csv", "Note", infer=False)
        self.graph.execute("MATCH (n:Note {text: 'Zebrawood'}) SET n.text = 'Corrected'")
        self.erase_note("Corrected")
        self.erase_note("twin")
        for _ in range(2):
            self.refresh(notes + "Yew\n", "notes.csv", "Note")
            self.assertEqual(self.rows("MATCH (n:Note) RETURN n.text ORDER BY n.text"),
                             [("Ash",), ("Elm",), ("Oak",), ("Yew",), ("twin",)])

    def test_an_edge_without_a_key_stays_out(self):
        self.load(SECRET)
        self.owns(SHARES, mode="append")
        [(found,)] = self.rows("MATCH ()-[o:Owns {share: 20}]->() RETURN elementId(o)")
        self.graph.command("erase", edge=["Owns", found.removeprefix("Owns:")], yes=True)
        self.owns(SHARES + "3,1,40\n")
        self.assertEqual([row[2] for row in self.rows(OWNS)], [10, 30, 40])

    def test_a_bad_row_after_an_erased_one_is_reported_with_its_own_text(self):
        self.load(SECRET)
        self.erase()
        receipt = self.refresh(CHANGED + "4,Double\n", skip_bad_rows=True)
        self.assertEqual((receipt.nodes_inserted, receipt.nodes_updated), (0, 1))
        self.assertEqual([row["text"].strip() for row in receipt.bad_rows],
                         [CHANGED.splitlines()[-1], "4,Double"])

    def test_no_hash_remains_of_a_row_whose_type_has_no_source(self):
        self.load(SECRET)
        self.graph.command("source drop", name="firms")
        self.erase()
        self.refresh(CHANGED, source="again", strategy="theirs")
        self.assertEqual(self.ids(), [1, 2, 3, 4])


class TypedErased(Typed, Erased):
    pass


class Defaults(RefreshCase):
    schema = 'node Note { text: String, state: String = "open" }'

    def test_a_row_without_a_key_that_took_a_default_stays_out(self):
        notes = "text\nZebrawood\nOak\nAsh\nElm\n"
        self.load(notes, "notes.csv", "Note")
        [(found,)] = self.rows("MATCH (n:Note {text: 'Zebrawood'}) RETURN id(n)")
        self.graph.command("erase", node=["Note", found], yes=True)
        self.refresh(notes + "Yew\n", "notes.csv", "Note")
        self.assertEqual(self.rows("MATCH (n:Note) RETURN n.text ORDER BY n.text"),
                         [("Ash",), ("Elm",), ("Oak",), ("Yew",)])


class Labels(RefreshCase):
    def test_a_row_that_was_erased_before_a_conversion_stays_out(self):
        self.load(SECRET, infer=True)
        self.load("id,title\n7,Oak\n", "woods.csv", "Wood", infer=True)
        self.owns(SHARES, mode="append")
        self.graph.command("erase", node=["Firm", "2"], yes=True)
        self.graph.apply_schema(self.graph.propose_schema(), convert=True)
        self.file("firms.csv", SECRET + "4,Damson\n")
        self.file("woods.csv", "id,title\n7,Oak\n2,Yew\n")
        for _ in range(2):
            accepting(self.graph.refresh)
            self.assertEqual(self.rows("MATCH (f:Firm) RETURN f.id ORDER BY f.id"),
                             [(1,), (3,), (4,)])
            self.assertEqual(self.rows("MATCH (w:Wood) RETURN w.id ORDER BY w.id"), [(2,), (7,)])
            self.assertEqual(self.rows("MATCH ()-[o:Owns]->() RETURN o.share"), [(30,)])

    def test_the_same_key_under_another_label_is_loaded(self):
        self.load(SECRET)
        self.load("id,title\n7,Oak\n", "woods.csv", "Wood")
        self.graph.command("erase", node=["Firm", "2"], yes=True)
        self.file("woods.csv", "id,title\n7,Oak\n2,Yew\n")
        self.graph.refresh()
        self.assertEqual(self.ids(), [1, 3])
        self.assertEqual(self.rows("MATCH (w:Wood) RETURN w.id ORDER BY w.id"), [(2,), (7,)])

    def test_an_edge_list_does_not_create_the_node_again(self):
        self.graph.load(self.file("knows.csv", "source,target\nann,bob\nbob,cat\ncat,ann\n"))
        self.graph.command("erase", node=["*", "bob"], yes=True)
        self.graph.refresh()
        counts = "MATCH (n) OPTIONAL MATCH (n)-[r]->() RETURN count(n), count(r)"
        self.assertEqual(self.rows(counts), [(2, 1)])


if __name__ == "__main__":
    unittest.main()
