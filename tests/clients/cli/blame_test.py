# SPDX-License-Identifier: Apache-2.0
"""`braid blame` and the Cypher procedures history.*."""

import json
import shutil
import unittest

from graph_case import SCHEMA, GraphCase, edge, lines_of, node
from tiers import extended

BULK_ROWS = 4200  # more than a log record takes
BOB = "MATCH (p {name: 'Bob'}) "
CHANGES = BOB + ("CALL history.changes(p) YIELD kind, property, before, after, commit, complete "
                 "RETURN kind, property, before, after, commit, complete")


class BlameCase(GraphCase):
    def blame(self, options="--node Person Bob"):
        return {row["property"]: row for row in self.json(f"blame {options}")["rows"]}

    def origins(self, options="--node Person Bob"):
        return {name: row["complete"] and row["commit"]
                for name, row in self.blame(options).items()}

    def schemaless(self):
        self.graph = self.folder / "free"
        self.braid("init --schemaless")


class Blame(BlameCase):
    def test_a_merged_value_names_its_author(self):
        first = self.create(branches=["side"])
        written = self.json("mutate --branch side --as agent --purpose birthday -e",
                            BOB + "SET p.age = 41")["commit"]
        time = self.log("--branch side")[0]["committed"]
        moved = self.mutate("side", BOB + "SET p.city = 'Oslo'")
        merge = self.merge("side --delete-branch --as reviewer")["commit"]
        self.braid("cleanup --keep 2 --yes")
        self.assertEqual(self.blame()["age"], {
            "property": "age", "value": 41, "commit": written, "actor": "agent", "time": time,
            "purpose": "birthday", "merged_by": "reviewer", "merge_commit": merge,
            "finders": [{"actor": "agent", "purpose": "birthday", "commit": written}],
            "complete": True})
        self.assertEqual(self.origins(), {"age": written, "city": moved, "name": first})
        self.assertEqual(self.origins("--node Person Bob --at main~1"),
                         {"age": first, "name": first})
        self.braid("erase --actor-name agent --yes")
        self.braid("erase --node Person Alice --yes")
        self.assertIsNone(self.blame()["age"]["actor"])
        self.assertEqual(self.origins(), {"age": written, "city": moved, "name": first})
        self.refused("not_found", f"blame --node Person Alice --at {first}")
        self.assertNotIn(("Alice",), self.query("CALL history.diff(null, 'HEAD~') YIELD id"))
        self.expire()
        self.assertEqual(self.origins(), {"age": written, "city": moved, "name": first})
        self.assertEqual(self.query(CHANGES)[0], (None, "age", None, 41, merge, False))

    def test_the_author_is_named_after_the_source_has_expired(self):
        for options in ("--delete-branch", ""):
            self.create(branches=["side"])
            written = self.json("mutate --branch side --as agent -e",
                                BOB + "SET p.age = 41")["commit"]
            self.mutate("side", "MATCH ()-[k:Knows]->() SET k.since = 1")
            merge = self.merge(f"side {options} --as reviewer")["commit"]
            self.put("main", node("Dan"))
            self.expire()
            age = self.blame()["age"]
            self.assertEqual([age[key] for key in ("commit", "actor", "merged_by", "merge_commit")],
                             [written, "agent", "reviewer", merge])
        self.braid("erase --actor-name agent --yes")
        self.assertIsNone(self.blame()["age"]["actor"])

    def test_each_of_several_authors_is_named_after_expiry(self):
        for is_typed in True, False:
            self.create(rows=[]) if is_typed else self.schemaless()
            expected = {}
            for turn in range(2):
                self.mutate("main", f"CREATE (:Person {{name: 'A{turn}', email: 'a{turn}'}}), "
                                    f"(:Person {{name: 'B{turn}', email: 'b{turn}'}})")
                self.braid("branch create side")
                for actor, name, change in (("ann", "A", "age = 1"), ("ben", "B", "age = 2"),
                                            ("cy", "A", "city = 'Oslo'"), ("di", "B", "age = 3")):
                    commit = self.json(f"mutate --branch side --as {actor} -e", "MATCH (p:Person "
                                       f"{{name: '{name}{turn}'}}) SET p.{change}")["commit"]
                    expected[f"{name}{turn}", change.split()[0]] = commit, actor, "reviewer", True
                self.merge("side --delete-branch --as reviewer")
                self.mutate("main", f"CREATE (:Person {{name: 'C{turn}'}})")
                self.expire()
                found = {row[:2]: row[2:] for row in self.query(
                    "MATCH (p:Person) WHERE p.age > 0 CALL history.blame(p) "
                    "YIELD property, commit, actor, merged_by, complete "
                    "RETURN p.name, property, commit, actor, merged_by, complete")}
                self.assertEqual({cell: found.pop(cell) for cell in expected}, expected)
                self.assertEqual({rest[2:] for rest in found.values()}, {(None, True)})
            self.verify()

    def test_a_merged_value_keeps_its_author_through_later_writes(self):
        for is_typed in True, False:
            self.create(rows=[]) if is_typed else self.schemaless()
            first = self.mutate("main", "CREATE (:Person {name: 'Bob'})")
            self.braid("branch create side")
            aged = self.mutate("side", BOB + "SET p.age = 41")
            merge = self.merge("side --delete-branch --as reviewer")["commit"]
            for turn in range(2):
                self.mutate("main", BOB + f"SET p.city = 'Oslo{turn}'")
                moved = self.mutate("main", BOB + f"SET p.city = 'Rome{turn}'")
                self.braid(f"branch create fork{turn}")
                mailed = self.mutate(f"fork{turn}", BOB + f"SET p.email = 'bob{turn}'")
                self.mutate(f"fork{turn}", "CREATE (:Person {name: 'Zed'})")
                self.expire()
                expected = {"name": (first, None, True), "age": (aged, merge, True),
                            "city": (moved, None, True)}
                for branch, more in ("main", {}), (f"fork{turn}", {"email": (mailed, None, True)}):
                    self.assertEqual({row[0]: row[1:] for row in self.query(
                        BOB + "CALL history.blame(p) YIELD property, commit, merge_commit, "
                        "complete WHERE property <> '@label' "
                        "RETURN property, commit, merge_commit, complete",
                        f"--branch {branch}")}, expected | more)
                self.braid(f"branch delete fork{turn} --yes")
            self.verify()

    def test_authors_outlast_an_expiry_before_the_merge(self):
        self.create(branches=["side"])
        aged = self.mutate("side", BOB + "SET p.age = 41")
        moved = self.mutate("side", BOB + "SET p.city = 'Oslo'")
        self.put("side", node("Dan"))
        self.expire()
        self.merge("side --delete-branch")
        for _ in range(2):
            origins = self.origins()
            self.assertEqual((origins["age"], origins["city"]), (aged, moved))
            self.expire()

    def test_the_author_outlasts_the_erasure_of_a_row_of_the_same_commit(self):
        first = self.create(branches=["side"])
        aged = self.mutate("side", BOB + "MATCH (p)-[k:Knows]->() SET p.age = 41, k.since = 1")
        self.merge("side --delete-branch")
        moved = self.mutate("main", BOB + "MATCH (p)-[k:Knows]->() SET p.city = 'O', k.since = 2")
        self.braid("erase --edge Knows bc --yes")
        self.expire()
        self.assertEqual(self.origins(), {"age": aged, "city": moved, "name": first})

    def test_the_author_outlasts_a_conversion(self):
        self.schemaless()
        first = self.mutate("main", "CREATE (:Person {name: 'Bob'})")
        [(bob,)] = self.query(BOB + "RETURN elementId(p)")
        self.braid("branch create side")
        aged = self.mutate("side", BOB + "SET p.age = 41")
        self.merge("side --delete-branch")
        self.apply("node Person {\nname: String\nage: I32\n}", "--convert")
        for _ in range(2):
            self.expire()
            self.assertEqual(self.origins(f"--node Person {bob}"), {"name": first, "age": aged})

    def test_stored_origins_outlast_schema_changes_erasure_and_a_rebuild(self):
        first = self.create(branches=["side"])
        aged = self.mutate("side", BOB + "SET p.age = 41")
        dated = self.mutate("side", "MATCH ()-[k:Knows]->() SET k.since = 1")
        self.merge("side --delete-branch")
        self.expire()
        self.apply(SCHEMA.replace("age: I32?", 'years: I64? @rename_from("age")'))
        self.braid("erase --node Person Alice --yes")
        for _ in range(2):
            self.assertEqual(self.origins(), {"years": aged, "name": first})
            self.assertEqual(self.origins("--edge Knows bc"),
                             {"@from": first, "@to": first, "since": dated})
            self.expire()
            if not self.location:
                shutil.rmtree(self.graph / "state")
        self.verify()

    def test_renames_and_wider_types_change_no_value(self):
        first = self.create(branches=["side"])
        aged = self.mutate("side", BOB + "SET p.age = 41")
        self.apply(SCHEMA.replace("Person", "Human")
                   .replace("node Human", 'node Human @rename_from("Person")')
                   .replace("age: I32?", 'years: I64? @rename_from("age")'))
        moved = self.mutate("main", BOB + "SET p.city = 'Oslo'")
        merge = self.merge("side")["commit"]
        self.assertEqual(self.origins("--node Human Bob"),
                         {"years": aged, "city": moved, "name": first})
        self.assertEqual(self.query(CHANGES), [
            ("updated", "years", 40, 41, merge, True),
            ("updated", "city", None, "Oslo", moved, True),
            ("inserted", "name", None, "Bob", first, True),
            ("inserted", "years", None, 40, first, True)])
        self.assertEqual(self.query("CALL history.diff('HEAD~3', null, {kinds: 'updated'})")[0],
                         ("updated", "Human", "Bob", False, "years", 40, 41))

    def test_only_a_table_cuts_long_values(self):
        self.create(rows=[node("Bob", city="é" * 41)])
        self.assertIn(f" {'é' * 40}… ", self.braid("blame --node Person Bob"))
        self.assertEqual(self.blame()["city"]["value"], "é" * 41)

    def test_a_row_is_named_by_its_id_or_its_key(self):
        first = self.create("node Day { name: Date @key }", [node("1970-01-03", "Day")])
        for name in "2", "1970-01-03":
            self.assertEqual(self.origins(f"--node Day {name}"), {"name": first})
        self.refused("not_found", "blame --node Day never")

    def test_a_restored_property_is_new(self):
        first = self.create()
        self.apply(SCHEMA.replace("age: I32?", ""), "--yes")
        self.assertEqual(self.query("CALL history.diff('HEAD~') YIELD kind, property, after"),
                         [("schema", "age", None)])
        restored = self.json("revert HEAD")["commit"]
        self.assertEqual(self.origins(), {"age": restored, "name": first})

    def test_a_type_that_both_branches_added_is_followed(self):
        self.create(branches=["side"])
        for branch in "main", "side":
            self.apply(SCHEMA + "node Pet { name: String @key }", f"--branch {branch}")
        added = self.put("side", node("Rex", "Pet"))
        self.merge("side")
        self.assertEqual(self.origins("--node Pet Rex"), {"name": added})

    @extended
    def test_bulk_loads_are_followed_into_an_empty_branch(self):
        self.create(rows=[], branches=["side"])
        names = [f"n{i}" for i in range(BULK_ROWS)]
        first = self.load([*map(node, names), edge("n0", "n1", id="e")], "side")
        second = self.put("side", *(node(name, age=1) for name in names))
        merge = self.merge("side --delete-branch")["commit"]
        for command in "optimize --all", "cleanup --keep 1 --yes", "verify":
            self.assertCountEqual(
                self.query("MATCH (p:Person) CALL history.blame(p) YIELD property, commit, "
                           "merge_commit RETURN property, commit, merge_commit, count(*)"),
                [("name", first, merge, BULK_ROWS), ("age", second, merge, BULK_ROWS)])
            self.assertEqual(self.origins("--edge Knows e"), {"@from": first, "@to": first})
            self.braid(command)

    @extended
    def test_a_merge_too_large_to_trace_names_only_a_sole_author(self):
        for rows, width, second, expected in ((100_001, 1, "ann", ("ann", False)),
                                              (5_000, 101, "ben", (None, False)),
                                              (5_000, 100, "ben", ("ann", True))):
            names = [f"p{i}" for i in range(width - 1)]
            self.create("node Person {\nname: String @key\n"
                        + "".join(f"{name}: I32\n" for name in names) + "}", [], branches=["side"])
            values = "".join(f", {name}: 1" for name in names)
            for actor, first, last in ("ann", 1, rows - 1), (second, rows, rows):
                self.braid(f"mutate --branch side --as {actor} -e", f"UNWIND range({first}, {last})"
                           f" AS i CREATE (:Person {{name: 'n' + toString(i){values}}})")
            self.merge("side --delete-branch --as reviewer")
            self.mutate("main", f"CREATE (:Person {{name: 'last'{values}}})")
            for _ in range(2):
                self.expire()
                self.assertEqual({(row["actor"], row["complete"], row["merged_by"])
                                  for row in self.blame("--node Person n1").values()},
                                 {(*expected, "reviewer")})

    def test_each_label_has_an_origin_and_values_survive_a_conversion(self):
        self.schemaless()
        first = self.mutate("main", "CREATE (p:Person {name: 'Bob', age: 40})-[:R]->(p)")
        [(bob, loop)] = self.query("MATCH (p)-[r]->() RETURN elementId(p), elementId(r)")
        second = self.mutate("main", BOB + "SET p:Staff, p.size = 1.8")
        self.assertEqual(self.query(BOB + "CALL history.blame(p) YIELD property, value, commit "
                                    "WHERE property = '@label' RETURN value, commit"),
                         [("Person", first), ("Staff", second)])
        self.assertEqual(self.blame(f"--edge R {loop}")["@type"]["value"], "R")
        self.assertIn(second, self.braid("blame --node", "", bob))
        third = self.mutate("main", BOB + "REMOVE p:Staff")
        self.assertEqual(self.query(CHANGES)[0], ("updated", "@label", "Staff", None, third, True))
        self.apply("node Person {\nname: String\nage: I32\nsize: F32\n}\nedge R: Person -> Person",
                   "--convert")
        self.assertEqual(self.origins(f"--node Person {bob}"),
                         {"name": first, "age": first, "size": second})


class Procedures(BlameCase):
    def test_log_starts_at_the_commit_of_the_statement(self):
        first = self.create(branches=["side"])
        side, main = self.put("side", node("s")), self.put("main", node("m"))
        merge = self.merge("side")["commit"]
        for arguments, options, expected in (
                ("", "", [merge, main, first]), ("", "--branch side", [side, first]),
                ("'HEAD~'", f"--at {main}", [first]), ("'HEAD^2'", "", [side, first]),
                (f"'{main}'", f"--at {first}", [main, first]),
                ("null, {allParents: true, since: 'main~'}", "", [merge, side]),
                ("'side', {since: 'main'}", "", [])):
            self.assertEqual(self.query(f"CALL history.log({arguments}) YIELD commit", options),
                             [(commit,) for commit in expected], arguments)
        self.assertEqual(self.query("CALL history.log() YIELD parents, branch, time "
                                    "RETURN parents, branch, time.year > 2000 LIMIT 1"),
                         [([main, side], "main", True)])

    def test_diff_lists_properties_and_endpoints(self):
        self.create(branches=["side"])
        self.delete("side", "Carol")
        self.mutate("main", BOB + "SET p.age = null")
        deleted = [("deleted", "Person", "Carol", False, "name", "Carol", None),
                   ("deleted", "Knows", "bc", True, "@from", "Bob", None),
                   ("deleted", "Knows", "bc", True, "@to", "Carol", None),
                   ("deleted", "Knows", "bc", True, "since", 2000, None)]
        for options, expected in (
                ("", [("updated", "Person", "Bob", False, "age", None, 40), *deleted]),
                ("mergeBase: true", deleted), ("kinds: ['deleted']", deleted),
                ("types: ['Knows']", deleted[1:]), ("kinds: ['schema']", [])):
            self.assertEqual(self.query(f"CALL history.diff('main', 'side', {{{options}}})"),
                             expected, options)

    def test_diff_lists_labels_and_bare_nodes(self):
        self.schemaless()
        self.assertEqual(self.query("CALL history.log()"), [])
        self.mutate("main", "CREATE (:A)")
        self.mutate("main", "MATCH (n:A) REMOVE n:A SET n:B CREATE ()")
        self.assertCountEqual(
            self.query("CALL history.diff('HEAD~') YIELD kind, property, before, after"),
            [("updated", "@label", "A", None), ("updated", "@label", None, "B"),
             ("inserted", None, None, None)])

    def test_bad_arguments_and_writes_are_refused(self):
        self.create()
        self.assertEqual(self.query("CALL history.blame(null)"), [])
        for code, call in (("type_error", "blame('Bob')"), ("type_error", "log('')"),
                           ("not_found", "log('HEAD~1')"), ("not_found", "diff('absent')"),
                           ("unsupported", "log(null, {depth: 1})"),
                           ("type_error", "diff(null, null, {kinds: ['gone']})")):
            self.refused(code, "query -e", f"CALL history.{call}")
        self.refused("unsupported", "mutate -e",
                     BOB + "CALL history.blame(p) YIELD actor SET p.city = actor")
        self.refused("bad_request", "blame --edge Person Bob")
        self.assertIn(b"--node TYPE ID", self.start("blame").stderr)


class LabelsAndKeys(BlameCase):
    """The customers have the ids 1 to 3, and the products with these keys have a prefix."""

    def setUp(self):
        super().setUp()
        self.schemaless()
        self.braid("load --infer --type Customer --data -", data="id,name\n1,Ann\n2,Bob\n3,Cy\n")
        self.loaded = self.json("load --infer --type Product --data -",
                                data="id,name\n1,Bolt\n2,Nut\n")["commit"]

    def run_checked(self, command, *more):
        done = self.start(command, *more, "--json")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertEqual([line for line in lines_of(done.stderr) if "warning" in line], [])
        return json.loads(done.stdout)

    def name_of(self, options, *more):
        rows = self.run_checked(f"blame {options}", *more)["rows"]
        return next(row["value"] for row in rows if row["property"] == "name")

    def logged_ids(self, options):
        rows = self.run_checked(f"log {options}")["rows"]
        return [row["row"]["id"] for row in rows]

    def test_the_planned_key_comes_before_the_id(self):
        self.assertEqual(self.name_of("--node Product 1"), "Bolt")
        self.assertEqual(self.name_of("--node Product ~Product:1"), "Bolt")
        self.assertEqual(self.name_of("--node Customer 1"), "Ann")
        self.assertEqual(self.name_of("--node * 1"), "Ann")
        self.assertEqual(self.logged_ids("--node Product 1"), ["~Product:1"])
        [write] = self.run_checked("projection lineage --node Product 1")["rows"]
        self.assertEqual(write["commit"], self.loaded)
        self.refused("not_found", "blame --node Product 4")

    def test_an_id_of_another_label_is_not_found(self):
        for command in ("blame --node Product 3", "blame --node Product 1 --at HEAD~1",
                        "projection lineage --node Product 3", "log --node Product 3"):
            error = self.refused("not_found", command)
            self.assertIn("has the label Customer", error["message"])
            self.assertIn("--node '*'", error["details"]["remedy"])
        self.mutate("main", "MATCH (c:Customer {id: 3}) DELETE c")
        self.refused("not_found", "log --node Product 3")
        self.assertEqual(self.logged_ids("--node * 3"), ["3", "3"])

    def test_a_created_row_is_found_on_its_branch_and_after_its_deletion(self):
        self.braid("branch create side")
        self.put("side", {"labels": ["Product", "Sale"], "id": "x",
                          "data": {"id": 3, "name": "Pin"}})
        self.assertEqual(self.name_of("--node Product 3 --branch side"), "Pin")
        self.assertEqual(self.name_of("--node Product:Sale x --branch side"), "Pin")
        self.mutate("side", "MATCH (p:Product) DELETE p")
        self.assertEqual(self.name_of("--node Product 3 --at side~1"), "Pin")
        self.assertEqual(self.logged_ids("--node Product 3 --branch side"), ["x", "x"])
        self.assertEqual(self.logged_ids("--node Product 1 --branch side"), ["~Product:1"] * 2)
        self.refused("not_found", "log --node Product 3")

    def test_constraints_give_keys_to_nodes_and_edges(self):
        for rule in ("(s:Shop) REQUIRE s.code IS UNIQUE", "(s:Shop) REQUIRE s.rank IS UNIQUE",
                     "(s:Stock) REQUIRE (s.shop, s.day) IS NODE KEY",
                     "()-[s:SELLS]-() REQUIRE s.n IS UNIQUE"):
            self.mutate("main", "CREATE CONSTRAINT FOR " + rule)
        self.mutate("main", "CREATE (:Shop {name: 'A', code: 1, rank: 7})"
                            "-[:SELLS {name: 'E', n: 5}]->"
                            "(:Stock {name: 'S', shop: 'a', day: date('2020-01-31')}), "
                            "(:Shop {name: 'B', code: '007'}), (:Shop {name: 'C', code: 7.0})")
        self.put("main", edge("1", "2", "KNOWS", name="K") | {"id": "5"})
        self.assertEqual(self.name_of("--node Shop 1"), "A")
        self.assertEqual(self.name_of("--node Shop 007"), "B")
        self.refused("bad_request", "blame --node Shop 7")
        for key in ('["a", "2020-01-31"]', '{"day": "2020-01-31", "shop": "a"}'):
            self.assertEqual(self.name_of("--node Stock", key), "S")
        self.assertEqual(self.name_of("--edge SELLS 5"), "E")
        self.refused("not_found", "blame --edge BUYS 5")
        self.braid("erase --edge SELLS 5 --yes")
        self.assertEqual(self.name_of("--edge KNOWS 5"), "K")

    def test_discards_joins_and_comments_take_the_same_names(self):
        self.braid("branch create side")
        self.mutate("side", "MATCH (n) SET n.name = toUpper(n.name)")
        self.mutate("side", "MATCH (p:Product {id: 2}) DELETE p")
        for branch in ("main", "side"):
            self.put(branch, {"type": "Product", "id": branch, "data": {"id": 8, "name": "Peg"}})
        self.braid("request open side --title Names")
        self.run_checked("request comment 1 deleted --node Product 2")
        self.refused("not_found", "request comment 1 other --node Product 3")
        self.run_checked("request comment 1 other --node * 3")
        self.assertEqual([each["row"]["id"] for each in self.json("request show 1")["comments"]],
                         ["~Product:2", "3"])
        self.run_checked("branch discard side --node Product 1 --node Product 2")
        self.refused("not_found", "branch discard side --node Product 3")
        self.refused("not_found", "branch join side --node Product 8 3")
        self.run_checked("branch discard side --node * 3")
        self.run_checked("branch join side --node Product 8 8")
        self.assertEqual({row["id"]: row["data"]["name"] for row in self.export("--branch side")},
                         {"1": "ANN", "2": "BOB", "3": "Cy", "~Product:1": "Bolt",
                          "~Product:2": "Nut", "main": "Peg"})


if __name__ == "__main__":
    unittest.main()
