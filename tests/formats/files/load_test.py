# SPDX-License-Identifier: Apache-2.0
"""`braid load`: input files and options, retries, bad rows, --dry-run, --rejects and replace."""

import gzip
import hashlib
import json
import subprocess
import unittest

from graph_case import BRAID, GraphCase, edge, lines_of, node

PLAIN = """
node Person { name: String @key  age: I32?  note: String?  seen: DateTime? }
node Pet { name: String @key  age: I32? }
edge Knows: Person -> Person { since: I32? }
"""
STRICT = """
node Person {
  name: String @key  age: I32  email: String? @unique
  @range(age, 0..150)
  @check(name, "^[a-z]+$")
}
edge Knows: Person -> Person @card(0..1) { since: I32? }
"""
PEOPLE = ("name,age,email\nann,30,a@x\nbob,old,\nann,31,\nzed,1,\ncat,,\ndan,200,\nEVE,5,\n"
          "fay,6,a@x\ngus,7,z@x\nhal,8,\n")
KNOWS = "from,to\nann,hal\nhal,dan\nann,zed\nhal,nobody\nhal,zed\n"
BOTH = "load --data p.csv --type Person --data k.csv --type Knows"


def jsonl(*rows):
    return "".join((row if isinstance(row, str) else json.dumps(row)) + "\n" for row in rows)


def bad_lines(error):
    return [int(row["details"]["line"]) for row in error["bad_rows"]]


class LoadCase(GraphCase):
    def write(self, name, text):
        (self.folder / name).parent.mkdir(exist_ok=True)
        (self.folder / name).write_text(text)

    def read(self, name):
        return (self.folder / name).read_text()

    def create_strict(self):
        self.create(STRICT, [node("zed", age=9, email="z@x")])
        self.write("p.csv", PEOPLE)
        self.write("k.csv", KNOWS)

    def rejected(self, options, *rows):
        self.braid(f"load --data - --rejects bad.jsonl {options}", data=jsonl(*rows))
        return lines_of(self.read("bad.jsonl")) if (self.folder / "bad.jsonl").exists() else []


class Inputs(LoadCase):
    def setUp(self):
        super().setUp()
        self.create(PLAIN, [])
        self.write("a.csv", "name,age\nann,1\n")
        self.write("b.csv", "name,age\nbob,2\n")

    def test_options_apply_to_the_file_before_them_or_to_all(self):
        self.write("c.csv", "rex#-#x\n")
        self.braid("load --type Person --null - --memory 500MB --data a.csv b.csv --data=c.csv "
                   "--type=Pet --delimiter # --no-header --columns who,age,junk "
                   "--rename who=name --skip-column junk")
        self.assertEqual(self.values("age"), {"ann": 1, "bob": 2})
        self.assertEqual(self.people(kind="Pet"), {"rex": {}})

    def test_options_before_each_file_are_refused(self):
        for words in ("--type Person --data a.csv --type Pet --data b.csv",
                      "--header --data a.csv --no-header --data b.csv",
                      "--data a.csv --type Person --type Pet --data b.csv"):
            self.refused("usage", f"load {words}")

    def test_graph_may_follow_the_files_or_come_from_the_environment(self):
        for variable, words in (("", "a.csv b.csv g1"), ("other", "a.csv g1 --data b.csv"),
                                ("g1", "a.csv b.csv"), ("", "a.csv b.csv --graph g1")):
            self.environment["BRAID_GRAPH"] = variable
            done = self.run_program(
                [BRAID, *f"load --json --dry-run --type Pet --data {words}".split()])
            self.assertEqual(json.loads(done.stdout)["nodes_inserted"], 2, words)

    def test_pattern_directory_and_list_are_the_same_request(self):
        self.write("d/Person.csv", "age,name\n1,ann\n")
        self.write("d/Person_2.csv", "2,bob\n")
        self.write("d/Person_10.csv", "3,cat\n")
        self.write("d/README.md", "not data")
        self.braid("load --key k --data d/Person_10.csv d/Person_2.csv d/Person.csv")
        self.assertEqual(self.values("age"), {"ann": 1, "bob": 2, "cat": 3})
        for words in ("d", "d/", "*/P*.csv", f"{self.folder}/d/*.csv"):
            self.assertTrue(self.json("load --key k --data", words)["replayed"], words)
        self.refused("not_found", "load --data d/*.tsv")

    def test_options_and_file_names_are_part_of_the_request(self):
        text = self.read("a.csv")
        for name in ("Person.csv", "Pet.csv", "Person/part-0.csv", "Pet/part-0.csv"):
            self.write(name, text)
        (self.folder / "Person.csv.gz").write_bytes(gzip.compress(text.encode()))
        self.braid("load --key k --data Person.csv")
        self.assertTrue(self.json("load --key k --data Person.csv.gz")["replayed"])
        for words in ("Pet.csv", "Person.csv --skip-column age", "Person.csv --rejects bad.csv"):
            self.refused("idempotency_conflict", f"load --key k --data {words}")
        self.braid("load --key parts --data Pet/part-0.csv")
        self.refused("idempotency_conflict", "load --key parts --data Person/part-0.csv")

    def test_request_digest_without_options_is_that_of_earlier_releases(self):
        text = jsonl(node("ann"))
        self.braid("load --key k --data -", data=text)
        digest = hashlib.sha256(b"load\n\0" + hashlib.sha256(text.encode()).digest()).digest()
        self.assertTrue(any(digest in path.read_bytes() for path in self.graph.glob("log/*.seg")))

    def test_warning_is_given_once_with_its_first_line(self):
        rows = jsonl(*(node(f"p{i}", note="n" * 9000,
                            seen="2024-03-05T12:00:00.0001Z" if i >= 40 else None)
                       for i in range(100)))
        [warning] = lines_of(self.start("load --data - --dry-run --json", data=rows).stderr)
        self.assertEqual((warning["line"], warning["column"]), (41, "seen"))
        self.assertEqual(self.start("load --data - --truncate-times", data=rows).stderr, b"")
        self.assertEqual(set(self.values("seen").values()), {"2024-03-05T12:00:00.000Z"})


class BadRows(LoadCase):
    def test_every_kind_is_reported_and_nothing_is_written(self):
        self.create_strict()
        for option in ("", "--dry-run"):
            details = [row["details"]
                       for row in self.refused("type_error", f"{BOTH} {option}")["bad_rows"]]
            self.assertEqual(
                [" ".join(row.get(name, "-").strip('"')
                          for name in ("file", "line", "field", "value")) for row in details],
                ["p.csv 3 age old", "p.csv 4 name ann", "p.csv 5 name zed", "p.csv 6 age ",
                 "p.csv 7 age 200", "p.csv 8 name EVE", "p.csv 9 email a@x", "p.csv 10 email z@x",
                 "k.csv 3 to dan", "k.csv 4 from ann", "k.csv 5 to nobody"])
        self.assertIn(b"p.csv:7: column age, value 200: ", self.start(BOTH).stderr)
        self.assertEqual(list(self.people()), ["zed"])

    def test_report_ends_after_twenty_rows(self):
        self.create()
        for code, row in (("key_conflict", node("Bob")), ("type_error", node("x", age="y"))):
            error = self.refused(code, "load --data -", data=jsonl(*[row] * 30))
            self.assertEqual(bad_lines(error), list(range(1, 21)))

    def test_reading_resumes_after_malformed_json(self):
        self.create(rows=[])
        whole = json.dumps(node("x"))
        bad = [whole[:-1], "text", whole[:-4], whole[:-1], whole[1:], '{"type":"Person",',
               json.dumps(node("x", age="y"), indent=1), json.dumps(node("x"), indent=1)[:-2]]
        text = jsonl(*(row for i, line in enumerate(bad) for row in (node(f"p{i}"), line)))
        self.assertEqual(bad_lines(self.refused("parse_error", "load --data -", data=text))[:6],
                         [2, 4, 6, 8, 10, 12])
        self.braid("load --data - --rejects bad.jsonl", data=text)
        self.assertEqual(self.read("bad.jsonl"), jsonl(*bad))
        self.assertEqual(list(self.people()), [f"p{i}" for i in range(len(bad))])

    def test_dry_run_leaves_no_rows_branch_or_key(self):
        first = self.create()
        receipt = self.json("load --data - --dry-run --key k --branch new --from main",
                            data=jsonl(node("x"), edge("x", "Bob")))
        self.assertEqual([receipt[name] for name in ("commit", "nodes_inserted", "edges_inserted")],
                         [None, 1, 1])
        self.assertEqual((self.branches(), self.commits()), (["main"], [first]))
        self.assertFalse(self.json("load --data - --key k", data=jsonl(node("y")))["replayed"])


class Rejects(LoadCase):
    def test_saved_rows_survive_a_retry_and_load_after_a_fix(self):
        self.create_strict()
        warning = json.loads(self.start(f"{BOTH} --rejects bad.csv --key k --json").stderr)
        self.assertEqual((warning["rows_rejected"], warning["reject_files"]),
                         (11, ["bad.csv", "bad.2.csv"]))
        self.assertEqual(self.values("age"), {"ann": 30, "hal": 8, "zed": 9})
        self.assertEqual(self.edges(), [("ann", "hal"), ("hal", "zed")])
        self.assertTrue(self.json(f"{BOTH} --rejects bad.csv --key k")["replayed"])
        self.assertCountEqual(self.read("bad.csv").split(),
                              set(PEOPLE.split()) - {"ann,30,a@x", "hal,8,"})
        self.assertEqual(self.read("bad.2.csv"), "from,to\nhal,dan\nann,zed\nhal,nobody\n")
        self.assertIn("bad.2.csv:4: from k.csv:5: column to", self.read("bad.csv.errors"))
        self.write("bad.csv", self.read("bad.csv").replace("old", "70"))
        self.braid("load --data bad.csv --type Person --rejects /dev/null")
        self.assertEqual(self.values("age")["bob"], 70)
        self.verify()

    def test_input_is_never_overwritten(self):
        self.create_strict()
        (self.folder / "link.csv").symlink_to("p.csv")
        self.write("bad.2.csv", KNOWS)
        self.refused("bad_request", f"{BOTH} --rejects link.csv")
        self.refused("bad_request", BOTH.replace("k.csv", "bad.2.csv") + " --rejects bad.csv")
        with (self.folder / "p.csv").open() as source:
            done = subprocess.run(self.command_line("load --data - --type Person --rejects p.csv"),
                                  stdin=source, cwd=self.folder, capture_output=True, check=False,
                                  timeout=self.timeout)
        self.assertIn(b"bad_request", done.stderr)
        self.assertEqual((self.read("p.csv"), self.read("bad.2.csv")), (PEOPLE, KNOWS))
        self.assertEqual(list(self.people()), ["zed"])

    def test_overwrite_is_refused_and_a_cardinality_minimum_fails_the_load(self):
        self.create(STRICT.replace("0..1)", "1..1)"), [])
        self.refused("usage", "load --data - --rejects bad --mode overwrite --yes")
        self.refused("constraint_violation", "load --data - --rejects bad",
                     data=jsonl(node("ann", age=1)))

    def test_unique_value_is_free_only_if_its_holder_gives_it_up(self):
        self.create(rows=[node(name, email=name) for name in "abcdefg"])
        bad = [node("c", email="d"), node("d", email="e"), node("f", email="g")]
        self.assertCountEqual(self.rejected("--mode merge", node("a", email="b"), *bad,
                                            node("b", email="a"), node("g", age=1)), bad)
        self.assertEqual("".join(self.values("email").values()), "bacdefg")
        self.assertEqual(self.rejected("", node("h")), [])

    def test_load_that_spills(self):
        self.create(PLAIN, [])
        rows = [f"p{i},{'n' * 800}\n" for i in range(17000)]
        self.write("Person.csv", "name,note\n" + "".join(rows) + rows[5])
        self.write("Knows.csv", "from,to\np1,nobody\np1,p16999\n")
        command = "load --data Knows.csv Person.csv --memory 64MiB --rejects bad.csv"
        self.assertEqual(self.json(f"{command} --dry-run")["nodes_inserted"], 17000)
        self.assertEqual([path for path in self.graph.glob("objects/**/*") if path.is_file()], [])
        self.assertEqual(self.json(command)["nodes_inserted"], 17000)
        self.assertEqual(self.read("bad.csv"), "name,note\n" + rows[5])
        self.assertEqual(self.edges("--type Knows"), [("p1", "p16999")])


class Replace(LoadCase):
    def neighbours(self, name, arrow="-[:Knows]->"):
        text = f"MATCH (:Person {{name: '{name}'}}){arrow}(n) RETURN n.name ORDER BY n.name"
        return [found for (found,) in self.query(text, "--lang cypher")]

    def assert_moved(self):
        self.assertEqual([self.neighbours("Bob"), self.neighbours("Alice"),
                          self.neighbours("Carol", "<-[:Knows]-")], [[], ["Bob"], []])
        self.verify()

    def test_whole_row_is_replaced_and_an_edge_moves(self):
        self.create()
        rows = [node("Bob", city="Rome"), edge("Alice", "Bob", id="bc")]
        self.refused("key_conflict", "load --data - --mode merge", data=jsonl(*rows))
        self.load(rows, mode="replace")
        self.assertEqual(self.people()["Bob"], {"city": "Rome"})
        self.assert_moved()
        self.assertIsNone(self.load(rows, mode="replace"))
        self.braid("revert HEAD")
        self.assertEqual(self.neighbours("Bob"), ["Carol"])

    def test_move_of_a_flushed_edge_is_diffed_and_merged(self):
        self.create()
        self.braid("optimize --all")
        self.braid("branch create side")
        self.load([edge("Alice", "Bob", id="bc", since=2000)], "side", "replace")
        self.assertIn("Alice", self.braid("diff main side"))
        self.put("main", node("Dan"))
        self.merge("side")
        self.assert_moved()
        self.delete("main", "Carol")
        self.assertEqual(self.edges(), [("Alice", "Bob")])

    def test_move_in_a_bulk_write(self):
        for count in (4200, 17000):  # built at once, and in pieces
            self.create(PLAIN)
            self.write("Pet.csv", "name,age\n" + "".join(f"p{i},1\n" for i in range(count)))
            self.braid("load --mode replace --memory 64M --data - Pet.csv",
                       data=jsonl(edge("Alice", "Bob", id="bc")))
            self.assert_moved()
        self.expire()
        self.assert_moved()

    def test_move_counts_for_the_cardinality_of_both_sources(self):
        rows = [row for name in "abcd" for row in (node(name, age=1), edge(name, name, id=name))]
        move = edge("d", "c", id="c")
        for limits in ("1..)", "0..1)"):
            self.create(STRICT.replace("0..1)", limits), rows)
            self.refused("constraint_violation", "load --data - --mode replace", data=jsonl(move))
        bad = [edge("c", "a", id="new"), move]
        self.assertCountEqual(self.rejected("--mode replace", edge("b", "a", id="a"), *bad,
                                            edge("a", "b", id="b")), bad)
        self.assertEqual(self.edges(), [("a", "b"), ("b", "a"), ("c", "c"), ("d", "d")])

    def test_edge_moves_to_a_node_of_another_type(self):
        self.create(PLAIN.replace("-> Person", "-> Person, Person -> Pet"))
        self.load([node("Rex", "Pet"), edge("Bob", "Rex", id="bc")], mode="replace")
        self.assertEqual(self.neighbours("Bob"), ["Rex"])
        self.verify()


if __name__ == "__main__":
    unittest.main()
