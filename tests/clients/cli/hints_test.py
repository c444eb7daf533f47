# SPDX-License-Identifier: Apache-2.0
"""A hint can be pasted into a shell, and an error shows a value as it was written."""

import csv
import json
import re
import shlex
import unittest

from graph_case import GraphCase

NAMES = ("Owner's version", "two words", "$HOME `id` $(id) !a", 'a "b"; c & d', "*", "~", "-x",
         "--header", "a,b", "[a,b]", "a=b", "a=", "a:b", "back\\slash\\", "<a|b>", "#a", "NAME",
         "年 é", "long " * 30 + "name", "two\nlines", "tab\t'\\\u200e1")
WORD = r"(?:\$'(?:[^'\\]|\\.)*'|'[^']*'|\\')+"


class Hints(GraphCase):
    def write_table(self, *rows):
        with open(self.folder / "t.csv", "w", newline="", encoding="utf-8") as file:
            csv.writer(file, quoting=csv.QUOTE_NONNUMERIC).writerows(rows)

    def create_schemaless(self):
        self.graph_count += 1
        self.graph = self.folder / f"g{self.graph_count}"
        self.braid("init --schemaless")

    def hint(self, command, option):
        """The option and its value, as the command prints them."""
        said = self.start(command).stderr.decode()
        found = re.search(f"{option} {WORD}", said)
        self.assertIsNotNone(found, said)
        return found[0]

    def paste(self, command, hint):
        done = self.run_program(["bash", "-c", '"$@" ' + hint, "-", *self.command_line(command)])
        self.assertEqual(done.returncode, 0, (hint, done.stderr))
        self.assertNotIn(b"does not have", done.stderr)

    def stored(self):
        return [row[0] for row in self.query("MATCH (n:Item) RETURN properties(n) ORDER BY n.id")]

    def test_a_type_for_loaded_rows_needs_a_mode(self):
        load = "load --data t.csv --type Item --header --infer"
        for key, mode in (("id", "merge"), ("shelf", "refresh")):
            with self.subTest(mode):
                shelves = ["a", "b"] if key == "id" else ["a", "a"]
                self.write_table([key, "price"], *([each, "1 500"] for each in shelves))
                self.create_schemaless()
                self.assertNotIn(b"--mode", self.start(load + " --dry-run").stderr)
                said = self.start(load).stderr.decode()
                self.assertRegex(said, f"--rename 'price=price:double'.* --mode {mode}")
                self.paste(load, f"--rename 'price=price:double' --mode {mode} --yes")
                self.assertEqual(self.stored(), [{key: each, "price": 1500} for each in shelves])

    def test_rename_keeps_the_name(self):
        load = "load --data t.csv --type Item --header"
        for name in NAMES:
            with self.subTest(name):
                self.write_table(["id", name])
                with open(self.folder / "t.csv", "a", encoding="utf-8") as file:
                    file.write("a,1 500\nb,2 500\n")
                self.create_schemaless()
                self.paste(load, self.hint(load + " --dry-run", "--rename"))
                self.assertEqual(self.stored(),
                                 [{"id": "a", name: 1500}, {"id": "b", name: 2500}])

    def test_a_repeated_column_gets_a_name_of_its_own(self):
        (self.folder / "t.csv").write_text("id,n,n\na,1,2\n")
        for load in ("load --data t.csv --type Item", "load --data t.csv --type Item --infer"):
            with self.subTest(load):
                self.create_schemaless()
                self.paste(load, self.hint(load, "--rename"))
                self.assertEqual(self.stored(), [{"id": "a", "n": 1, "n_3": 2}])

    def test_json_rows_selects_the_array(self):
        load = "load --data t.json --type Item"
        for name in NAMES:
            with self.subTest(name):
                (self.folder / "t.json").write_text(
                    json.dumps({name: [{"id": "a"}], "\uffee": [{"id": "b"}]}))  # it sorts last
                self.create_schemaless()
                self.paste(load, self.hint(load + " --dry-run", "--json-rows"))
                self.assertEqual(self.stored(), [{"id": "a"}])

    def test_skip_column_is_one_word_and_drops_the_column(self):
        self.create("node Item { code: String @key }", rows=None)
        load = "load --data t.csv --type Item --header --mode merge"
        for name in NAMES:
            with self.subTest(name):
                self.write_table(["code", name], ["a", "x"])
                hint = self.hint(load, "--skip-column")
                if name.isprintable():  # shlex does not know $'...'
                    self.assertEqual(shlex.split(hint), ["--skip-column", name])
                self.paste(load, hint)

    def test_a_hint_in_cypher_has_backquotes(self):
        self.create_schemaless()
        error = self.start("query -e", "WITH 1 AS `first name` RETURN `first nme`").stderr
        self.assertIn(b"did you mean `first name`?", error)


class CitedValues(GraphCase):
    def test_letters_stay_and_control_characters_are_escaped(self):
        self.create()
        for expression in ("date($v)", "datetime({year: 2020, timezone: $v})",
                           "apoc.convert.fromJsonMap($v)"):
            for value, shown in (("2020年3月1日", "'2020年3月1日'"), ("é\x1b\n", r"'é\u001b\n'"),
                                 ("年" * 100, "'" + "年" * 79 + "…'")):
                with self.subTest(expression=expression, value=value):
                    done = self.start("query --json -e", "RETURN " + expression,
                                      "--params", json.dumps({"v": value}))
                    self.assertIn(shown, json.loads(done.stderr)["message"])


if __name__ == "__main__":
    unittest.main()
