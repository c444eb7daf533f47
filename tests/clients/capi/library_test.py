# SPDX-License-Identifier: Apache-2.0
"""Uses libbraid_c from C programs and from pyarrow, and checks what it exports."""

import os
import pathlib
import re
import subprocess
import sys
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[3]
sys.path.append(str(ROOT / "tests/clients/cli"))
import data_tools  # noqa: E402

LIBRARY = pathlib.Path(os.environ["BRAID_C_LIBRARY"])
ARROW_READER = f"""
import ctypes as c, datetime, pyarrow
lib = c.CDLL({str(LIBRARY)!r})
graph, result, stream = c.c_void_p(), c.c_void_p(), (c.c_void_p * 5)()
text = b"UNWIND range(0, 69999) AS n RETURN n, toString(n), [n, null], date('2020-01-02')"
assert not lib.braid_init(b":memory:", None, None, c.byref(graph))
assert not lib.braid_query(graph, text, None, None, c.byref(result))
assert not lib.braid_result_arrow(result, stream)
lib.braid_result_free(result)
assert not lib.braid_close(graph)
table = pyarrow.RecordBatchReader._import_from_c(c.addressof(stream)).read_all()
table.validate(full=True)
assert list(zip(*table.to_pydict().values())) == [
    (n, str(n), [n, None], datetime.date(2020, 1, 2)) for n in range(70000)]
print(*table.schema.types, sep=", ")
"""


class LibraryTest(unittest.TestCase):
    def setUp(self):
        self.folder = self.enterContext(tempfile.TemporaryDirectory())

    def output(self, *words, **options):
        return subprocess.check_output(words, cwd=self.folder, text=True, timeout=300, **options)

    def compile_and_run(self, source):
        self.output(os.environ["CC"], "-std=c99", "-Wall", "-Wextra", "-Wpedantic", "-Werror",
                    "-xc", "-", f"-I{ROOT}/include", f"-L{LIBRARY.parent}", "-lbraid_c",
                    f"-Wl,-rpath,{LIBRARY.parent}", input=source)
        return self.output("./a.out")

    def test_the_c_test_passes(self):
        self.output(os.environ["BRAID_C_TEST"])

    def test_the_example_runs(self):
        printed = self.compile_and_run((ROOT / "examples/quickstart.c").read_text())
        self.assertEqual(re.findall(r"\d+", printed), ["0", "77"])

    def test_the_program_in_the_manual_runs(self):
        page = (ROOT / "docs/user/interfaces/c-api.md").read_text()
        [source] = re.findall(r"```c\n(.*?)```", page, re.S)
        self.assertEqual(self.compile_and_run(source), "Ada\n")

    def test_exactly_the_declared_functions_are_exported(self):
        declared = re.findall(r"\b(braid_\w+)\(", (ROOT / "include/braid/braid_c.h").read_text())
        exported = self.output("nm", "-D", "--defined-only", "--format=just-symbols", LIBRARY)
        self.assertEqual(set(exported.split()), set(declared))

    @data_tools.required
    def test_pyarrow_reads_a_stream_after_the_graph_is_closed(self):
        self.assertEqual(data_tools.run(ARROW_READER, self.folder),
                         "int64, string, list<item: int64>, date32[day]\n")


if __name__ == "__main__":
    unittest.main()
