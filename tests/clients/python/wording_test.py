# SPDX-License-Identifier: Apache-2.0
"""Errors and warnings name Python's arguments, and keep the user's text."""

import re
import unittest

import braid
from braid._braid import MARKER
from braid._wording import in_python, plain
from python_case import SCHEMA, TESTS, FolderCase, Held, LocalCase, Served
from tiers import extended

LITERAL = r'"(?:[^"\\\n]|\\.)*"'
COMMAND_LINE = re.compile(r"(?<![\w-])--[a-z]|braid [a-z]")
# These belong to a server, to another program, or to a command that needs the graph to be closed.
ELSEWHERE = re.compile(r"<@(serve|repair|work run|transaction (run|recover))|<\w+\.|iconv|"
                       r"<(accept_clock|up_to|rows_of|objects|cluster)\b|<(@|@backups )?\{")


def marked(text):
    return re.sub("[<|>]", MARKER + r"\g<0>", text)


def engine_messages():
    for path in sorted((TESTS.parent / "src").rglob("*.[ch]*")):
        if not path.stem.endswith("_test") and "server" not in path.parts[-4:]:
            for pieces in re.findall(rf"((?:{LITERAL}\s*)+)_refs", path.read_text()):
                yield "".join(piece[1:-1] for piece in re.findall(LITERAL, pieces))


class TextTest(unittest.TestCase):
    def test_every_reference_of_the_engine_names_a_field_or_an_operation(self):
        messages = [text for text in engine_messages() if not ELSEWHERE.search(text)]
        self.assertGreater(len(messages), 250)
        self.assertEqual([], [text for text in messages
                              if COMMAND_LINE.search(in_python(marked(text)))])

    def test_values_become_literals(self):
        for text, expected in {
            "pass <header> or <no_header>": "pass header=True or header=False",
            "use <decimal_mark .> or <decimal_mark ,>": 'use decimal_mark="." or decimal_mark=","',
            "pass <skip_lines 2>, or <quotes no>": "pass skip_lines=2, or quotes=False",
            "use <mode append> or <= merge>": 'use mode="append" or "merge"',
            "<id_column @row> makes nodes": 'id_column="@row" makes nodes',
            "use <rename 'a --b=c'>": 'use rename={"a --b": "c"}',
            "use <skip_column 'it's \"a\"\n'>": r'''use skip_column="it's \"a\"\n"''',
            "use <skip_column 'NAME'> or <= 'it's'>": '''use skip_column="NAME" or "it's"''',
            "name it with <null> if it is missing": "name it with null= if it is missing",
            'use "<@load <rejects FILE>>"': "use load(skip_bad_rows=True)",
            "run `<@optimize>` first": 'run command("optimize") first',
            'run "<@repair <into>>"': 'run "braid repair --into"',
        }.items():
            self.assertEqual(in_python(marked(text)), expected)

    def test_text_of_the_user_stays(self):
        own = 'use --type <type>, or run "braid verify": '
        self.assertEqual(in_python(own + marked("<type>")), own + "type=")
        self.assertEqual(plain(own + marked("<type>")), own + "--type")


class CallTest(LocalCase):
    def test_the_advice_of_a_load_can_be_followed(self):
        path = self.folder / "my --type file.csv"
        path.write_text("name,--header\nCy,1\n")
        error = self.fails(braid.InvalidError, self.graph.load, path, "Person")
        self.assertIn('skip_column="--header"', error.details["remedy"])
        self.assertNotRegex(str(error), "header=True|type=")
        self.assertIn("--skip-column", error.response["details"]["remedy"])
        self.assertEqual(self.graph.load(path, "Person", skip_column="--header").nodes_inserted, 1)

    def test_a_refused_value_is_shown(self):
        graph = self.enterContext(braid.init(":memory:", "node P { role: enum(a, b), n: I32? }"))
        for name, text in ("p.csv", "role\npilot\n"), ("p.jsonl", '{"role": "pilot"}\n'):
            (self.folder / name).write_text(text)
            error = self.fails(braid.Error, graph.load, self.folder / name, "P")
            self.assertIn('found "pilot"', str(error))
        for row, shown in ({"role": "pilot"}, '"pilot"'), ({"role": "a", "n": 1.5}, "1.5"):
            error = self.fails(braid.Error, graph.execute, "CREATE (p:P) SET p = $row",
                               {"row": row})
            self.assertEqual(error.details["value"], shown)

    def test_a_wrong_argument_is_named(self):
        run, search = self.graph.execute, self.graph.search
        for kind, text, call in (
                (TypeError, "^timeout must", lambda: run("RETURN 1", timeout="x")),
                (braid.InvalidError, "^timeout must", lambda: run("RETURN 1", timeout=-1)),
                (ValueError, "^vector must", lambda: search("Person", vector=["a"])),
                (TypeError, "^vector must", lambda: search("Person", vector=[None])),
                (braid.TypeCheckError, "the class object",
                 lambda: run("RETURN $a", {"a": object()}))):
            with self.subTest(text), self.assertRaisesRegex(kind, text):
                call()

    def test_a_new_name_may_have_an_equals_sign(self):
        for value in 1, b"x":  # only the second is renamed in Python
            with braid.init(":memory:") as graph:
                graph.load([{"a": value}], "N", rename={"a": "b=c"}, infer=False)
                self.assertEqual(graph.query("MATCH (n) RETURN n.`b=c`").column(), [value])

    def test_a_warning_names_the_argument_and_the_caller(self):
        path = self.folder / "my --type file.csv"
        path.write_text("n,day\n1,01.02.2020\n")
        with self.assertWarnsRegex(braid.LoadWarning, 'date_order="dmy"') as caught:
            self.graph.load(path, "Item")
        self.assertEqual(caught.filename, __file__)
        self.assertNotIn("type=", str(caught.warning))

    def test_a_skipped_row_names_the_argument(self):
        path = self.folder / "items.csv"
        path.write_text("n,big\n1,1\n2,missing\n3,N/A\n")
        with self.assertWarns(braid.LoadWarning):
            rows = self.graph.load(path, "Item", skip_bad_rows=True, null="-").bad_rows
        self.assertIn("null=", rows[-1]["remedy"])

    def test_methods_and_commands_have_their_own_names(self):
        error = self.fails(braid.Error, self.graph.apply_schema, SCHEMA.replace("age: I32?,", ""))
        self.assertIn("allow_drop=True", str(error))
        error = self.fails(braid.InvalidError, self.graph.command, "kv cas", key="a", new="b")
        self.assertIn("expect_absent=True", str(error))

    def test_a_statement_fails_with_its_own_text(self):
        text = 'use --type, or run "braid verify"'
        for statement in ("SELECT error($1)", "CALL apoc.util.validate(true, $1, []) RETURN 1"):
            self.assertIn(text, str(self.fails(braid.Error, self.graph.execute, statement, [text])))


class InferenceTest(FolderCase):
    def test_a_guess_names_the_arguments_that_change_it(self):
        path = self.folder / "facts.csv"
        path.write_text("subject,predicate,object\na,likes,b\nb,knows,c\nc,likes,a\n")
        with self.assertWarns(braid.LoadWarning) as caught, braid.connect() as graph:
            graph.load(path)
        text = " ".join(str(each.message) for each in caught.warnings)
        self.assertIn("type=", text)
        self.assertNotIn("--", text)

    def test_a_second_load_says_how_to_update_the_rows(self):
        first, second = self.folder / "towns.csv", self.folder / "towns final.csv"
        first.write_text("id,name\nt1,Ely\nt2,Rye\n")
        second.write_text("id,name,size\nt1,Ely,2\nt2,Rye,1\n")
        with braid.connect() as graph:
            graph.load(first)
            self.assertIn('mode="merge"', str(self.fails(braid.Error, graph.load, first)))
            with self.assertWarnsRegex(braid.LoadWarning, 'type="Town"'):
                graph.load(second, mode="merge")


class ServedCallTest(Served, CallTest):
    pass


@extended
class HeldCallTest(Held, CallTest):
    pass


if __name__ == "__main__":
    unittest.main()
