# SPDX-License-Identifier: Apache-2.0
"""Edge types that join interfaces or several pairs of node types."""

import json
import unittest

from graph_case import GraphCase, edge, node, summary
from tiers import extended

NODES = """
interface Message { name: String @key }
node Person { name: String @key }
node Post implements Message {}
node Comment implements Message {}
"""
VIDEO = "node Video implements Message {}\n"
ROWS = [node("ann"), node("p", "Post"), node("c", "Comment"),
        node("both", "Post"), node("both", "Comment")]
TO_POST, TO_COMMENT = ("Post", "p"), ("Comment", "c")


def schema(pairs="Person -> Message", body="stars: I32?", name="Likes"):
    return f"{NODES}edge {name}: {pairs} {{ {body} }}\n"


def likes(target, to_type=None, **data):
    row = edge("ann", target, "Likes", **{"id": target, **data})
    return row | ({"to_type": to_type} if to_type else {})


class PairsCase(GraphCase):
    def fill(self, text=None, targets="pc"):
        self.create(text or schema(), [*map(likes, targets), *ROWS], ["side"])

    def targets(self, options=""):
        return [(row.get("to_type"), row["to"]) for row in self.export(options) if "edge" in row]

    def refused_rows(self, code, *rows):
        return self.refused(code, "load --data -", data="\n".join(map(json.dumps, rows)))

    def conflicts(self):
        return summary(json.loads(self.start("branch merge side --json").stdout))


class Rows(PairsCase):
    def test_endpoint_types_are_found_in_the_load_and_in_the_graph(self):
        self.fill(targets="p")
        self.braid("load --data - --branch new --from main", data=json.dumps(likes("c")))
        self.expire()
        self.assertEqual(self.targets("--branch new --type Likes"), [TO_COMMENT, TO_POST])
        self.assertIn(b"PostComment",  # the column @to_type
                      self.output("export --branch new --type Likes --format arrow"))
        self.verify()

    def test_an_ambiguous_id_needs_its_type_which_export_writes(self):
        self.fill(targets="")
        error = self.refused_rows("type_error", likes("p"), likes("both"))
        self.assertIn("to_type", json.dumps(error))
        self.assertEqual(int(error["details"]["line"]), 2)
        self.refused_rows("constraint_violation", likes("missing"))
        self.refused_rows("constraint_violation", likes("p", "Comment"))
        self.refused_rows("type_error", likes("ann", "Person"))
        self.refused_rows("type_error", likes("p") | {"edge": "Likes__Person__Post"})
        self.load([likes("both", "Post"), likes("both", "Comment")])
        self.create(schema(), self.export())
        self.assertEqual(self.targets(), [("Comment", "both"), ("Post", "both")])
        self.mutate("main", 'delete Post where name = "both"')
        self.assertEqual(self.targets(), [("Comment", "both")])

    def test_a_load_that_spills_to_files_resolves_every_edge(self):
        self.create(schema(body="text: String"), [])
        rows = [edge("ann", "pc"[i % 2], "Likes", text="x" * 800) for i in range(17_000)] + ROWS
        self.braid("load --data - --memory 64M", data="\n".join(map(json.dumps, rows)))
        self.assertEqual(self.targets(), [TO_COMMENT] * 8_500 + [TO_POST] * 8_500)

    def test_both_languages_insert_into_all_pairs(self):
        self.fill(targets="")
        self.mutate("main", 'insert Likes { from: "ann", to: "c" }')
        self.refused("type_error", "mutate -e", 'insert Likes { from: "ann", to: "both" }')
        self.braid("mutate --lang cypher -e",
                   "MATCH (a:Person), (b:Post {name: 'both'}) CREATE (a)-[:Likes]->(b)")
        self.assertEqual(self.targets(), [TO_COMMENT, ("Post", "both")])
        self.assertEqual(self.query("MATCH ()-[e]->(:Message) RETURN type(e), count(*)",
                                    "--lang cypher"), [("Likes", 2)])

    def test_overwrite_replaces_all_pairs(self):
        self.fill()
        self.load([likes("c")], mode="overwrite")
        self.assertEqual(self.targets(), [TO_COMMENT])

    def test_history_shows_the_declared_name_once(self):
        self.fill()
        self.put("main", likes("p", stars=1), likes("c", stars=2))
        self.assertEqual(self.log()[0]["changes"],
                         [{"edge": "Likes", "inserted": 0, "updated": 2, "deleted": 0}])
        for command in ("diff side main --type Likes", "show HEAD", "log --edge Likes c"):
            self.assertIn("~ Likes c Person ann -> Comment c stars: null -> 2", self.braid(command))


class Constraints(PairsCase):
    def test_cardinality_counts_all_pairs(self):
        self.fill(schema("Person -> Message @card(1..1)"), "c")
        self.refused_rows("constraint_violation", likes("p"))
        self.refused_rows("constraint_violation", node("bob"))
        self.refused("constraint_violation", "mutate -e", 'delete Comment where name = "c"')
        self.refused("constraint_violation", "schema apply --schema - --yes",
                     data=schema("Person -> Post @card(1..1)"))
        self.apply(schema("Person -> Message @card(1..1)") + VIDEO)
        self.fill()
        self.refused("constraint_violation", "schema apply --schema -",
                     data=schema("Person -> Message @card(0..1)"))

    def test_cardinality_counts_all_pairs_in_a_merge(self):
        self.fill(schema("Person -> Message @card(0..1)"), "")
        self.put("main", likes("p"))
        self.put("side", likes("c"))
        self.assertEqual(self.conflicts(), [("cardinality_violation", "ann", None, 0, 1, 1)])
        self.merge("side --strategy theirs")
        self.assertEqual(self.targets(), [TO_COMMENT])

    def test_invalid_declarations_are_refused(self):
        self.fill(schema(body="@unique(src, dst)"))
        self.refused_rows("constraint_violation", likes("c", id="again"))
        many = "".join(f"node N{i} implements Message {{}}\n" for i in range(31))
        for code, text in [("unsupported", schema(body="n: I32? @unique")),
                           ("unsupported", schema(body="@key(@src)")),
                           ("type_error", schema("Person -> Post, Person -> Post")),
                           ("type_error", schema("Person -> Empty") + "interface Empty {}"),
                           ("parse_error", schema("Person -> Post,")),
                           ("resource_limit", schema("Message -> Message") + many)]:
            self.refused(code, "schema apply --schema -", data=text)


class SchemaChanges(PairsCase):
    def test_widening_and_renaming_keep_the_edges(self):
        self.create(schema("Person -> Comment"), [likes("c"), *ROWS])
        self.apply(schema("Person -> Post, Person -> Comment"))
        self.load([likes("p")])
        self.apply(VIDEO + schema('Person -> Message @rename_from("Likes")', name="Loves")
                   .replace("node Post", 'node Story @rename_from("Post")'))
        self.assertEqual(self.targets("--type Loves"), [TO_COMMENT, ("Story", "p")])
        self.assertEqual(self.braid("show HEAD").count("Likes => Loves"), 1)
        self.verify()

    def test_dropping_a_pair_with_edges_needs_consent_and_can_be_reverted(self):
        self.fill()
        self.refused("confirmation_required", "schema apply --schema -",
                     data=schema("Person -> Comment"))
        self.apply(schema("Person -> Comment"), "--yes")
        self.assertEqual(self.targets(), [(None, "c")])
        self.braid("revert HEAD")
        self.assertEqual(self.targets(), [TO_COMMENT, TO_POST])
        self.verify()

    @extended
    def test_a_new_implementor_merges_with_changed_and_new_edge_types(self):
        for first, second in (("main", "side"), ("side", "main")):
            self.fill()
            self.apply(VIDEO + schema(), f"--branch {first}")
            self.put(first, node("v", "Video"), likes("v", stars=5))
            self.apply(schema('Person -> Message @rename_from("Likes")', "n: Bool? stars: I64?",
                              "Loves") + "edge Flags: Person -> Message", f"--branch {second}")
            self.merge("side")
            self.assertIn("edge Loves: Person -> Message @", self.json("schema show")["schema"])
            self.put("main", edge("ann", "v", "Flags"), edge("ann", "v", "Loves", id="v", n=True))
            self.assertEqual([row["data"] for row in self.export("--type Loves")],
                             [{"id": "c"}, {"id": "p"}, {"id": "v", "n": True, "stars": 5}])
            self.verify()

    def test_pairs_that_both_sides_add_are_combined(self):
        self.fill(schema("Person -> Post"), "p")
        self.apply(schema("Person -> Post, Person -> Comment"))
        self.apply(schema("Person -> Person, Person -> Comment, Person -> Post"), "--branch side")
        self.put("main", likes("both", "Comment"))
        self.put("side", likes("ann"), likes("c"))
        self.merge("side")
        self.assertEqual(self.targets(),
                         [("Comment", "both"), TO_COMMENT, ("Person", "ann"), TO_POST])
        self.verify()

    @extended
    def test_a_drop_conflicts_once_and_is_undone_for_all_pairs(self):
        for dropped in (NODES, schema(body="")):
            self.create(schema(), [*ROWS, likes("p", stars=1)], ["side"])
            self.apply(dropped, "--yes")
            self.put("side", likes("c", stars=2))
            self.assertEqual([one[0] for one in self.conflicts()], ["schema_conflict"])
            self.merge("side --strategy theirs")
            self.assertEqual(self.export(), self.export("--branch side"))
            self.verify()

    def test_changes_without_a_common_declaration_are_refused(self):
        self.fill(schema("Person -> Post"), "")
        self.apply(schema("Person -> Post", "stars: I32? @unique"))
        self.apply(schema(), "--branch side")
        self.refused("schema_conflict", "branch merge side")


if __name__ == "__main__":
    unittest.main()
