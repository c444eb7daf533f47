# SPDX-License-Identifier: Apache-2.0
"""The parts of tools/write_reference, on small inputs. docs.reference runs it on the product."""

import ast
import contextlib
import io
import pathlib
import runpy
import sys
import tempfile
import unittest

TOOLS = pathlib.Path(__file__).resolve().parents[2] / "tools"
sys.path.insert(0, str(TOOLS))
from reference import commands, docstrings, markdown, metrics  # noqa: E402
from reference.fields import Field, Schemas, Tables  # noqa: E402

HELP = """Give a commit a name
Usage: braid tag create [OPTIONS] [GRAPH]

Options:
  -h,--help                   Print this help and exit
  --data FILE ... REQUIRED    Data files
  --max-transaction-size SIZE The memory of one
  --mode MODE:{a,b} Needs: --data Excludes: --to --at
                              How to load

Result:
  The tag.
  commit  object or null    The tagged commit.
    id    string            Its id.
  name    optional string   The name.

Example:
  braid tag create shop.braid v1
"""


class Markdown(unittest.TestCase):
    def test_plain_text_cannot_become_markup(self):
        self.assertEqual(markdown.escape("a *b* _c_ d_e <f> [g] $h$ `<i>*` --j-k"),
                         r"a \*b\* \_c\_ d_e &lt;f> \[g\] &#36;h&#36; `<i>*` `--j-k`")

    def test_a_table_escapes_pipes_and_omits_empty_columns(self):
        self.assertEqual(markdown.table(["A", "B"], [["`x|y`", ""]]), "| A |\n|---|\n| `x\\|y` |")

    def test_two_headings_cannot_have_one_anchor(self):
        page = markdown.Page("Title", "a test")
        page.heading(2, "a.b")
        self.assertRaises(markdown.SourceError, page.heading, 2, "aB")


class Commands(unittest.TestCase):
    def test_options_keep_their_values_and_relations(self):
        command = commands.parse("braid tag create", HELP)
        self.assertEqual(command.options, (
            Field("--data", "`FILE` …", "Data files", True),
            Field("--max-transaction-size", "`SIZE`", "The memory of one"),
            Field("--mode", "`a`, `b`", "How to load. Needs `--data`. Excludes `--at`, `--to`")))
        self.assertEqual(command.example, "braid tag create shop.braid v1")

    def test_indented_members_belong_to_the_member_above(self):
        command = commands.parse("braid tag create", HELP)
        self.assertEqual((command.result, command.members), ("The tag.", (
            Field("commit", "object or null", "The tagged commit.",
                  members=(Field("id", "string", "Its id."),)),
            Field("name", "optional string", "The name."))))


class Sharing(unittest.TestCase):
    def written(self, lists):
        page, tables = markdown.Page("T", "a test"), Tables("Shared", ["N", "T", "D"], lists)
        tables.write_shared(page, "")
        for number, fields in enumerate(lists):
            tables.write(page, f"entry {number}", fields)
        return page.text()

    def test_a_frequent_field_is_described_once_and_its_variant_in_place(self):
        text = self.written([(Field("key", "", "Usual"),)] * 8 + [(Field("key", "", "Other"),)])
        self.assertEqual((text.count("Usual"), text.count("Other")), (1, 1))
        self.assertEqual(text.count("[Shared](#shared): `key`."), 8)

    def test_a_repeated_shape_links_to_its_first_use(self):
        inner = tuple(Field(name, "string", "") for name in "abcd")
        text = self.written([(Field(name, "object", "", members=inner),) for name in "xy"])
        self.assertIn("`x.d`", text)
        self.assertNotIn("`y.d`", text)
        self.assertIn("those of `x` in [`entry 0`](#entry-0)", text)

    def test_members_are_found_through_references_arrays_and_null(self):
        schemas = Schemas({"row": {"type": "object", "properties": {"id": {"type": "string"}},
                                   "required": ["id"]}})
        rows = {"anyOf": [{"type": "array", "items": {"$ref": "#/row"}}, {"type": "null"}]}
        self.assertEqual(schemas.field("rows", rows, False), Field(
            "rows", "array of object or null", "", members=(Field("id", "string", "", True),)))


class Metrics(unittest.TestCase):
    def test_the_source_gives_types_labels_and_texts(self):
        source = '''add("up", "First " "part", a ? 1U : 0U, label);
                    gauge("runs_total",
                          "Runs", count(), fmt::format(R"({{graph={},task="{}"}})", g, t));'''
        self.assertEqual(metrics.declared(source), {
            "braid_up": ("gauge", ["graph"], "First part"),
            "braid_runs_total": ("counter", ["graph", "task"], "Runs")})

    def test_a_call_of_another_form_is_refused(self):
        self.assertRaises(markdown.SourceError, metrics.declared,
                          'add("a", "A", 1); add("b", kHelp, 2);')


class Docstrings(unittest.TestCase):
    def test_a_function_gives_its_signature_and_its_entries(self):
        [node] = ast.parse('''def f(self, a, /, b='x', *, c=WAIT, **rest) -> "Graph":
            """Does it.

            Args:
                a, b: One
                    and two.
            """''').body
        self.assertEqual(docstrings.signature("f", node, {"WAIT": 10}),
                         'f(a, /, b="x", *, c=10, **rest) -> Graph')
        [(names, text)] = docstrings.docstring(node).entries("Args")
        self.assertEqual((names, markdown.escape(text)), (["a", "b"], "One and two."))


class Staleness(unittest.TestCase):
    def test_a_check_reports_a_stale_page_and_only_a_run_rewrites_it(self):
        update = runpy.run_path(str(TOOLS / "write_reference"))["update"]
        page = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())) / "page.md"
        page.write_text("old\n")
        with contextlib.redirect_stdout(io.StringIO()) as output:
            self.assertFalse(update(page, "new\n", True))
            self.assertEqual(page.read_text(), "old\n")
            self.assertTrue(update(page, "new\n", False))
            self.assertTrue(update(page, "new\n", True))
        self.assertIn("-old\n+new", output.getvalue())


if __name__ == "__main__":
    unittest.main()
