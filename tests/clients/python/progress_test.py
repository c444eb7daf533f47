# SPDX-License-Identifier: Apache-2.0
"""The line of progress in Python, in this process and through the graph's sockets."""

import contextlib
import http.server
import io
import itertools
import os
import random
import re
import sys
import threading
import types
import unittest
import unittest.mock

import braid
from braid import _progress
from python_case import TESTS, FolderCase, Held, Served, wait_until

sys.path.append(str(TESTS / "storage/embedding"))
from endpoint_case import Handler  # isort: skip

SCHEMA = """
node Doc { name: String @key  text: String?  v: Vector(4)? @embed("text") }
node Page { name: String @key  text: String @fulltext  v: Vector(8) @index }
"""
DOCS = [{"name": f"d{i}", "text": f"text {i}"} for i in range(30)]


class Terminal(io.StringIO):
    def isatty(self):
        return True


class Base(FolderCase):
    def create(self):
        return braid.init(self.path, SCHEMA)

    def setUp(self):
        super().setUp()
        endpoint = self.enterContext(http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler))
        endpoint.requests, endpoint.script, endpoint.case = [], [], self
        threading.Thread(target=endpoint.serve_forever, args=[0.01], daemon=True).start()
        self.addCleanup(endpoint.shutdown)
        self.answer = lambda _: None
        self.enterContext(unittest.mock.patch.dict(
            os.environ, TERM="xterm", BRAID_PROGRESS="1", no_proxy="127.0.0.1",
            BRAID_EMBED_URL=f"http://127.0.0.1:{endpoint.server_port}/v1",
            BRAID_EMBED_BATCH_SIZE="1"))
        self.enterContext(unittest.mock.patch.object(_progress, "DELAY_SECONDS", 0))
        self.graph = self.enterContext(self.create())
        self.terminal = self.enterContext(contextlib.redirect_stderr(Terminal()))

    def answer_when(self, is_shown):
        """The endpoint answers no third request until the caller has seen the first answers."""
        seen = []

        def answer(request):
            seen.append(request)
            if len(seen) > 2:
                wait_until(is_shown)

        self.answer = answer

    def received_lines(self):
        """Collects every line, of which the display shows only ten a second."""
        lines, take = [], _progress.Meter.take_line

        def take_line(meter, line):
            take(meter, line)
            lines.append(meter.line())

        self.enterContext(unittest.mock.patch.object(_progress.Meter, "take_line", take_line))
        return lines


class InProcess(Base):
    VECTORS = r"computing vectors \[[= ]{20}\] [12] of 30 rows"

    def check_shown_and_removed(self, work):
        self.answer_when(lambda: re.search(self.VECTORS, self.terminal.getvalue()))
        result = work()
        self.assertRegex(self.terminal.getvalue(), self.VECTORS)
        self.assertTrue(self.terminal.getvalue().endswith("\r\x1b[K"))
        return result

    def test_a_load_shows_its_embeddings_while_it_runs(self):
        receipt = self.check_shown_and_removed(lambda: self.graph.load(DOCS, "Doc"))
        self.assertEqual(receipt.nodes_inserted, 30)

    def test_embed_shows_its_total_and_keeps_its_options_and_result(self):
        draft = self.graph.create_branch("draft")
        with unittest.mock.patch.dict(os.environ, BRAID_PROGRESS="0"):
            draft.load([{**doc, "v": [1, 2, 3, 4]} for doc in DOCS], "Doc", given_vectors=True)
        result = self.check_shown_and_removed(lambda: self.graph.command(
            "embed", branch="draft", all=True, type=["Doc"], rows_per_commit=20))
        self.assertEqual(result, {"nodes_updated": 30, "commits": 2, "commit": draft.log()[0].id})

    def test_results_and_errors_do_not_depend_on_it(self):
        def outcome(name, fields):
            try:
                return self.graph.command(name, **fields)
            except braid.Error as error:
                return type(error), error.message, error.details

        for case in (("optimize", {"all": False}), ("projection advance", {"name": "text"}),
                     ("projection rebuild", {"name": "none"}), ("projection enable", {}),
                     ("embed", {"branch": "none"}), ("embed", {"rows_per_commit": "1"}),
                     ("embed", {"rows_per_commit": 0}), ("embed", {"other": 1})):
            with unittest.mock.patch.dict(os.environ, BRAID_PROGRESS="0"):
                silent = outcome(*case)
            self.assertEqual(outcome(*case), silent)

    def test_a_file_is_read_with_its_size(self):
        path, lines = self.folder / "docs.csv", self.received_lines()
        path.write_text("name\n" + "".join(f"{i:0127}\n" for i in range(16_384)))
        self.graph.load(path, "Doc")
        self.assertRegex("\n".join(lines), r"reading \[[= ]{20}\] \d+ of 2048 KiB")

    def test_an_index_build_has_a_total(self):
        generator, lines = random.Random(1), self.received_lines()
        words = [f"w{generator.random()}" for _ in range(1000)]
        unseen = {"text": "text", "vector": "vectors"}
        # The engine samples the work, so the rows grow until a build lasts long enough.
        for old, rows in itertools.pairwise([0, 2500, 10_000, 40_000, 160_000]):
            self.graph.load([{"name": str(i), "text": " ".join(generator.choices(words, k=40)),
                              "v": [generator.random() for _ in range(8)]}
                             for i in range(old, rows)], "Page")
            self.graph.command("optimize", all=True)
            for name, stage in list(unseen.items()):
                lines.clear()
                self.graph.command("projection rebuild", name=name)
                if re.search(rf"indexing {stage} \[=* *\] [1-9]\d* of {rows} rows",
                             "\n".join(lines)):
                    del unseen[name]
            if not unseen:
                break
        self.assertEqual(unseen, {})


class ThroughServer(Served, InProcess):
    def create(self):
        super().create().close()
        return braid.open(self.path)


class ThroughHolder(Held, InProcess):
    pass


class Display(Base):
    def test_rows_in_memory_give_the_total(self):
        meter = _progress.Meter(400)
        meter.take_line(b"reading 100 rows")
        self.assertRegex(meter.line(), r"^reading \[={5} {15}\] 100 of 400 rows")
        meter.take_line(b"reading 401 rows\x1b\n")
        self.assertEqual(meter.line(), "reading 401 rows")
        lines = self.received_lines()
        self.graph.load([{"name": str(i)} for i in range(5000)], "Doc")
        self.assertRegex("\n".join(lines), r"reading \[[= ]{20}\] \d+ of 5000 rows")

    def test_frames_may_arrive_in_any_pieces(self):
        frames = b"o\0\0\0\3\2{}" + b"p\0\0\0\4\3one" + b"m\0\0\0\2\1p" + b"p\0\0\0\4\3two"
        lines = self.received_lines()
        for size in range(1, len(frames) + 1):
            take = _progress.Meter(0).response_reader()
            for at in range(0, len(frames), size):
                take(frames[at:at + size])
        self.assertEqual(lines, ["one", "two"] * len(frames))

    def test_a_notebook_gets_one_display_that_is_emptied(self):
        shown = []

        def display(bundle, **options):
            self.assertEqual((shown, options), ([], {"raw": True, "display_id": True}))
            shown.append(bundle["text/plain"])
            return types.SimpleNamespace(update=lambda new, raw: shown.append(new["text/plain"]))

        shell = types.SimpleNamespace(kernel=object())
        self.enterContext(unittest.mock.patch.dict(sys.modules, {
            "IPython": types.SimpleNamespace(get_ipython=lambda: shell),
            "IPython.display": types.SimpleNamespace(display=display)}))
        self.answer_when(lambda: any("of 30 rows" in line for line in shown))
        self.graph.load(DOCS, "Doc")
        self.assertEqual((shown[-1], self.terminal.getvalue()), ("", ""))

    def test_a_short_call_is_silent(self):
        lines = self.received_lines()
        with unittest.mock.patch.object(_progress, "DELAY_SECONDS", 3600):
            self.graph.load(DOCS, "Doc")
        self.assertEqual((bool(lines), self.terminal.getvalue()), (True, ""))

    def test_a_pipe_a_dumb_terminal_and_the_variable_turn_it_off(self):
        lines = self.received_lines()
        for setting in (contextlib.redirect_stderr(io.StringIO()), contextlib.redirect_stderr(None),
                        unittest.mock.patch.dict(os.environ, TERM="dumb"),
                        unittest.mock.patch.dict(os.environ, BRAID_PROGRESS="0")):
            with setting:
                self.graph.load(DOCS, "Doc", mode="merge")
        self.assertEqual((lines, self.terminal.getvalue()), ([], ""))


if __name__ == "__main__":
    unittest.main()
