# SPDX-License-Identifier: Apache-2.0
"""Reads beyond the memory limit return what Python computes, in the same order."""

import collections
import json
import resource
import signal
import subprocess
import unittest

from graph_case import GraphCase, lines_of

QUERY = "query --lang cypher --memory 2M"
COUNT = 20_000
PAD = "x" * 100
# Each row has a number, and a long key that some other rows share.
ROWS = ("UNWIND range(0, 199) AS a UNWIND range(0, 99) AS b WITH a * 100 + b AS i "
        f"WITH i, toString(i * 7919 % 15013) + '{PAD}' AS k ")
KEYS = [f"{i * 7919 % 15013}{PAD}" for i in range(COUNT)]
SORT = ROWS + "RETURN i ORDER BY k"
PRODUCT = "UNWIND range(1, 10000) AS a UNWIND range(1, 10000) AS b UNWIND range(1, 1000) AS c "


def grouped(keys):
    groups = collections.defaultdict(list)
    for i, key in enumerate(keys):
        groups[key].append(i)
    return groups


def float_sum(numbers):
    total = 0.0
    for i in numbers:
        total += 1.0 / (i + 1)
    return total


class Spill(GraphCase):
    def setUp(self):
        super().setUp()
        self.temporary = self.folder / "temporary"
        self.temporary.mkdir()
        self.environment["TMPDIR"] = str(self.temporary)
        self.create("node N {\n  i: I64 @key\n  k: I64?\n}\nedge E: N -> N\n", rows=())

    def check(self, text, expected, command=QUERY):
        failed = self.start(f"{command} --temp-space 0 --format jsonl -e", text)
        self.assertIn(b"memory limit", failed.stderr)
        rows = lines_of(self.output(f"{command} --format jsonl -e", text))
        self.assertEqual(len(rows), len(expected))
        for row, wanted in zip(rows, expected, strict=True):
            self.assertEqual(tuple(row.values()), wanted)
        self.assertEqual(list(self.temporary.iterdir()), [])

    def test_sort_is_stable(self):
        self.check(SORT, [(i,) for i in sorted(range(COUNT), key=KEYS.__getitem__)])

    def test_descending_sort_with_nulls_and_a_limit(self):
        order = sorted(range(COUNT), key=lambda i: KEYS[i] if i % 9 else "z", reverse=True)
        self.check(ROWS + "RETURN i ORDER BY CASE WHEN i % 9 > 0 THEN k END DESC "
                   "SKIP 5 LIMIT 15000", [(i,) for i in order[5:15005]])

    def test_distinct(self):
        self.check(ROWS + "RETURN DISTINCT k", [(key,) for key in grouped(KEYS)])

    def test_many_groups(self):
        self.check(ROWS + "RETURN k, count(*), sum(1.0 / (i + 1)), max(i)",
                   [(key, len(rows), float_sum(rows), rows[-1])
                    for key, rows in grouped(KEYS).items()])

    def test_lists_with_a_frequent_key(self):
        groups = grouped(key if i % 5 else None for i, key in enumerate(KEYS))
        self.check(ROWS + "RETURN CASE WHEN i % 5 > 0 THEN k END, collect(i), "
                   "collect(DISTINCT i % 3), sum(1.0 / (i + 1))",
                   [(key, rows, list(grouped(i % 3 for i in rows)), float_sum(rows))
                    for key, rows in groups.items()])

    def test_distinct_values_of_few_groups(self):
        self.check(ROWS + "RETURN count(DISTINCT k), count(*), sum(DISTINCT 1.0 / (i + 1))",
                   [(len(set(KEYS)), COUNT, float_sum(range(COUNT)))])
        self.check(ROWS + "RETURN i % 2, count(DISTINCT k)",
                   [(rest, len(set(KEYS[rest::2]))) for rest in (0, 1)])

    def test_a_branch_spills_after_rows_were_returned(self):
        self.check(f"RETURN 0 AS n UNION ALL {ROWS} RETURN count(DISTINCT k) AS n",
                   [(0,), (len(set(KEYS)),)])

    def test_join_with_nulls_and_a_frequent_key(self):
        keys = [None if i % 11 == 0 else 7 if i % 3 == 0 else i * 31 % 25_000
                for i in range(COUNT)]
        self.load([{"type": "N", "data": {"i": i, "k": k}} for i, k in enumerate(keys)])
        condition = f"toString(a.i) + '{PAD}' = toString(b.k) + '{PAD}'"
        text = f"MATCH (a:N), (b:N) WHERE {condition} RETURN a.i, b.i"
        in_memory = self.query(text, "--lang cypher")
        self.assertCountEqual(in_memory,
                              [(k, i) for i, k in enumerate(keys) if k is not None and k < COUNT])
        self.check(text, in_memory)

    def test_values_keep_their_types(self):
        self.braid("mutate --lang cypher -e", "CREATE (:N {i: 1})-[:E]->(:N {i: 2})")
        values = ("[null, true, -1, -0.5, 'é', '', [1, []], {a: {b: null}}, n, e, p, "
                  "date('2020-02-29'), localtime('01:02:03.000000004'), time('01:02+03:00'), "
                  "localdatetime('2020-01-01T01:02'), datetime('2020-01-01T01:02Z'), "
                  "datetime('2020-06-01T01:02[Europe/Paris]'), duration('P1M2DT3.5S')]")
        text = (f"MATCH p = (n)-[e]->() WITH {values} AS vs UNWIND range(1, 1000) AS a "
                f"UNWIND vs AS v RETURN v ORDER BY toString(a) + '{PAD}' SKIP 17982")
        self.check(text, self.query(f"MATCH p = (n)-[e]->() UNWIND {values} AS v RETURN v",
                                    "--lang cypher"))

    def test_profile(self):
        self.assertRegex(self.braid(f"{QUERY} --profile --format csv -e", SORT),
                         rf"{COUNT} rows in \d+ batches, \d{{7}} bytes spilled")

    def test_limit_on_temporary_files(self):
        error = self.refused("resource_limit", f"{QUERY} --temp-space 1M -e", SORT)
        self.assertIn("query_temporary_bytes", json.dumps(error))

    def test_a_hopeless_query_is_refused_by_its_forecast(self):
        for ending in ("RETURN a ORDER BY c", "RETURN a, b, c, count(*)",
                       "WITH DISTINCT a, b, c RETURN count(*)"):
            error = self.refused("resource_limit", f"{QUERY} -e", PRODUCT + ending)
            self.assertIn("query_temporary_bytes", json.dumps(error))

    def test_time_limit(self):
        self.refused("deadline_exceeded", f"{QUERY} --temp-space 100000G --timeout 0.5 -e",
                     PRODUCT + "RETURN a ORDER BY c")

    def test_full_disk(self):
        def limit_files():
            signal.signal(signal.SIGXFSZ, signal.SIG_IGN)
            resource.setrlimit(resource.RLIMIT_FSIZE, (1 << 20, 1 << 20))

        done = subprocess.run(self.command_line(f"{QUERY} --json -e", SORT), env=self.environment,
                              capture_output=True, preexec_fn=limit_files, check=False,
                              timeout=self.timeout)
        self.assertIn(b"no_space", done.stderr)
        self.assertIn(b"TMPDIR", done.stderr)


if __name__ == "__main__":
    unittest.main()
