# SPDX-License-Identifier: Apache-2.0
"""Peak memory, file modes and disk use."""

import json
import os
import stat
import sys
import unittest

from graph_case import GraphCase, node
from tiers import extended

LISTS = "node P {\n name: String @key\n l: [I64]?\n j: Json?\n s: String?\n}"
# A small process starts the command, because a child inherits the peak of its parent.
MEASURE = """
import resource, subprocess, sys
subprocess.run(sys.argv[1:], stdout=subprocess.DEVNULL)
print(resource.getrusage(resource.RUSAGE_CHILDREN).ru_maxrss >> 10)
"""


def zeros(count):
    return "[" + "0," * (count - 1) + "0]"


def record(name, field, value):
    return f'{{"type":"P","data":{{"name":"{name}","{field}":{value}}}}}\n'


class Memory(GraphCase):
    def measure(self, command, *more):
        done = self.run_program(
            [sys.executable, "-c", MEASURE, *self.command_line(command, *more, "--json")])
        return int(done.stdout), json.loads(done.stderr or "{}")

    def within_limit(self, command, *more):
        """Returns the error, if there is one. The program's own size does not count."""
        idle, _ = self.measure("log")
        peak, error = self.measure(command, *more, "--memory", "64M")
        self.assertLess(peak - idle, 96, command)
        return error

    @extended
    def test_a_row_with_a_huge_list_is_refused_before_it_is_built(self):
        self.create(LISTS, ())
        huge = zeros(2_000_000)
        for name, text in (("list.jsonl", record("a", "l", huge)),
                           ("json.jsonl", record("a", "j", huge)),
                           ("cut.jsonl", record("a", "l", huge)[:-9]),
                           ("P.json", f'[{{"name":"a","l":{huge}}}]'),
                           ("P.csv", f'name,l\na,"{huge}"\n')):
            with self.subTest(name):
                (self.folder / name).write_text(text)
                self.assertEqual(self.within_limit(f"load --data {name}")["code"], "resource_limit")

    @extended
    def test_many_long_lists_and_a_string_of_commas_load(self):
        self.create(LISTS, ())
        rows = [record(i, "l", zeros(50_000)) for i in range(50)]
        rows.append(record("text", "s", json.dumps('"' + "," * 600_000)))
        (self.folder / "rows.jsonl").write_text("".join(rows))
        self.assertEqual(self.within_limit("load --data rows.jsonl"), {})
        self.assertEqual(self.query("match { $p: P } return { count($p) }"), [(51,)])

    @extended
    def test_a_query_does_not_decode_a_list_that_cannot_fit(self):
        self.create(LISTS, ())
        for field in "lj":
            self.braid("load --data -", data=record(field, field, zeros(1_500_000)))
            error = self.within_limit("query --lang cypher -e", f"MATCH (p:P) RETURN p.{field}")
            self.assertEqual(error["code"], "resource_limit")

    @extended
    def test_a_read_compiles_no_pattern_and_a_write_still_checks_it(self):
        peaks = []
        for letters in ("a-zé", r"\\p{L}\\p{N}"):
            checks = "".join(f's{n}: String? @check("^[{letters}]{{1,25{n}}}$")\n' for n in "01234")
            self.create(f"node P {{\n name: String @key\n{checks}}}", [node("a", "P", s1="é")])
            peaks.append(self.measure("export")[0])
        self.assertLess(peaks[1] - peaks[0], 8)  # each compiled pattern takes megabytes
        self.refused("constraint_violation", "mutate -e", 'insert P { name: "b", s2: "!" }')


class Files(GraphCase):
    def test_modes_follow_the_umask(self):
        self.addCleanup(os.umask, os.umask(0))
        for mask in (0o077, 0o002):
            os.umask(mask)
            self.create()
            self.braid("blob put -", data="x" * 1_500_000)
            self.expire()
            self.braid("optimize --checkpoint")
            for path in (self.graph, *self.graph.rglob("*")):
                self.assertEqual(stat.S_IMODE(path.stat().st_mode),
                                 (0o777 if path.is_dir() else 0o666) & ~mask, path)

    def test_null_vectors_take_no_space_and_a_small_graph_has_no_reserve(self):
        self.create("node P {\n name: String @key\n v: Vector(768)?\n}",
                    [node(str(i), "P") for i in range(1000)])
        self.expire()
        files = (self.graph / "objects").rglob("*")
        self.assertLess(sum(path.stat().st_size for path in files), 1000 * 768 * 4 / 10)
        self.assertFalse((self.graph / "RESERVE").exists())


if __name__ == "__main__":
    unittest.main()
