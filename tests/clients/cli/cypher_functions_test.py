# SPDX-License-Identifier: Apache-2.0
"""Cypher functions against stated results, and against Python's standard library."""

import datetime
import decimal
import json
import random
import statistics
import unittest
import uuid
import zoneinfo

from graph_case import GraphCase, lines_of

RESULTS = {
    "[-7 / 2, -7 % 2, 2 ^ 3, -9223372036854775808 % -1, 1 / 0.0]": [-3, -1, 8, 0, "Infinity"],
    "['a' + 1 + 2.0, 0 + [1] + [[2]], [1] + null]": ["a12.0", [0, 1, [2]], None],
    "[round(-1.5), round(0.49999999999999994), round(1.005, 2), sign(-0.1)]": [-1, 0, 1.01, -1],
    "[substring('aé😀b', 1, 2), left('éa', 1), right('aé', 9), reverse('a😀')]":
        ["é😀", "é", "aé", "😀a"],
    "[trim('\u3000a\t'), ltrim('ééaé', 'é'), rtrim('  '), toLower('ΣΟΦΟΣ')]":
        ["a", "aé", "", "σοφος"],
    "[replace('aaa', 'aa', 'b'), replace('aé', '', '-'), replace('a', 'a', '')]":
        ["ba", "-a-é-", ""],
    "[split(',a,', ','), split('aé', ''), split('', ','), split('a,b c', [',', ' '])]":
        [["", "a", ""], ["a", "é"], [""], ["a", "b", "c"]],
    "['Ab' =~ '(?i)a.', 'ab' =~ 'a', isEmpty({}), nullIf(1, 1.0), nullIf(1, null)]":
        [True, False, True, None, 1],
    "[range(5, 0, -2), range(1, 0, 2), tail([]), [1, 2, 3][-2..9]]": [[5, 3, 1], [], [], [2, 3]],
    "toIntegerList([' +7 ', '9007199254740993.5', '1e3', '-9223372036854775809', 'Nan', []])":
        [7, 9007199254740993, 1000, None, None, None],
    "toStringList([1.0, 1e20, -1.5e-7, {}])": ["1.0", "1.0E20", "-1.5E-7", None],
    "date('2024-Q1-31') + duration('P1M')": "2024-02-29",
    "date.truncate('week', date('2021-001'), {dayOfWeek: 2})": "2020-12-29",
    "localdatetime('20240721 10,5')": "2024-07-21T10:30",
    "datetime('2024-03-30T12[Europe/Paris]') + duration('P1D')":
        "2024-03-31T12:00+02:00[Europe/Paris]",
    "datetime('2024-03-31T02:30[Europe/Paris]').hour": 3,
    "datetime('2024-10-27T02:30[Europe/Paris]') + duration('PT1H')":
        "2024-10-27T02:30+01:00[Europe/Paris]",
    "datetime('+999999999-07-01[Europe/Paris]').offset": "+02:00",
    "[duration('-P1DT-1.5H'), duration('P1M') / 2, duration('P10MT10S') * 0.3]":
        ["P-1DT1H30M", "P15DT5H14M33S", "P3MT3S"],
    "duration.between(date('2024-01-31'), localdatetime('2024-03-01T06'))": "P1M1DT6H",
    "[duration('P1D') = duration('PT24H'), duration('P1D') < duration('P2D')]": [False, None],
    "[time('10:00+01:00') < time('09:30Z'), date('2024') < datetime('2025')]": [True, None],
}

ERRORS = {
    "IntegerOverflow": ["9223372036854775807 + 1", "-9223372036854775808 / -1",
                        "abs(-9223372036854775808)", "toInteger(1e19)"],
    "DivisionByZero": ["1 % 0", "duration('P1D') / 0"],
    "NumberOutOfRange": ["left('a', -1)", "date('2023-02-29')", "date('2021-W53')",
                         "time('10:00+18:01')", "date('+999999999-12-31') + duration('P1D')",
                         "duration('P2D') * 9223372036854775807", "duration({days: 0.0 / 0.0})",
                         "duration('PT9999999H').nanoseconds"],
    "InvalidArgumentValue": ["date('21/07/2024')", "duration('P')", "duration('P1D1Y')",
                             "date({year: 1, day: 2})", "date({year: 1, month: 1, week: 1})",
                             "date({yaer: 1})", "date(localtime())", "'a' =~ '('",
                             "datetime('2024-07-01T00:00+05:00[Europe/Paris]')"],
}


class Functions(GraphCase):
    def setUp(self):
        super().setUp()
        self.create("schemaless", rows=())
        self.random = random.Random(1)

    def over(self, values, expression):
        result = self.json("query --params-file - -e", f"UNWIND $xs AS x RETURN {expression} AS y",
                           data=json.dumps({"xs": values}))
        return [row["y"] for row in result["rows"]]

    def check_each(self, values, expression, expected):
        for value, result in zip(values, self.over(values, expression), strict=True):
            self.assertEqual(result, expected(value), value)

    def test_results(self):
        script = ";".join(f"RETURN {expression} AS y" for expression in RESULTS)
        rows = lines_of(self.output("query --format jsonl -e", script))
        for (expression, expected), row in zip(RESULTS.items(), rows, strict=True):
            with self.subTest(expression):
                self.assertEqual(row["y"], expected)

    def test_errors(self):
        for reason, expressions in ERRORS.items():
            for expression in expressions:
                with self.subTest(expression):
                    error = self.refused("type_error", "query -e", f"RETURN {expression}")
                    self.assertEqual(error["details"]["reason"], reason)

    def test_zone_name_is_not_a_path(self):
        for zone in "Asia/../Europe/Paris", "./Europe/Paris", "Europe", "Europe//Paris", "":
            self.refused("type_error", "query -e", f"RETURN datetime({{timezone: '{zone}'}})")

    def test_huge_values_are_refused(self):
        for expression in ("range(-9223372036854775808, 9223372036854775807)",
                           "reduce(s = 'aa', i IN range(1, 9) | replace(s, 'a', s))",
                           "reduce(s = 'a', i IN range(1, 99) | s + s)"):
            self.refused("resource_limit", "query --memory 16M -e", f"RETURN {expression}")

    def test_case_mapping(self):
        letters = [c for c in map(chr, range(0x2000)) if c.upper() != c.lower()]
        self.check_each(letters, "[toUpper(x), toLower(x)]", lambda c: [c.upper(), c.lower()])

    def test_rounding(self):
        cases = [(self.random.randint(-999, 999) / 200, self.random.randint(-1, 3), mode)
                 for mode in ("UP", "DOWN", "CEILING", "FLOOR", "HALF_UP", "HALF_DOWN", "HALF_EVEN")
                 for _ in range(100)]
        self.check_each(cases, "round(x[0], x[1], x[2])", lambda x: float(
            decimal.Decimal(str(x[0])).quantize(decimal.Decimal(f"1e{-x[1]}"), "ROUND_" + x[2])))

    def test_calendar_and_zones(self):
        def expected(case):
            t = datetime.datetime.fromtimestamp(case[0], zoneinfo.ZoneInfo(case[1]))
            return [[t.date().isoformat(), *t.isocalendar(), t.hour, t.minute, True]]

        cases = [(self.random.randint(-span, span), zone)
                 for zone in ("America/New_York", "Australia/Lord_Howe", "Asia/Kathmandu")
                 for span in [2 * 10**9, 6 * 10**10] * 100]
        self.check_each(cases, "[t IN [datetime({epochSeconds: x[0], timezone: x[1]})] | [date(t), "
                        "t.weekYear, t.week, t.weekDay, t.hour, t.minute, "
                        "datetime(toString(t)) = t]]", expected)

    def test_aggregates(self):
        values = [self.random.uniform(-9, 9) for _ in range(100)]
        [results] = self.over(values, "[avg(x), stDev(x), stDevP(x), percentileCont(x, 0.5), "
                                      "percentileDisc(x, 0.5)]")
        references = (statistics.mean, statistics.stdev, statistics.pstdev, statistics.median,
                      statistics.median_low)
        for result, reference in zip(results, references, strict=True):
            self.assertAlmostEqual(result, reference(values))
        self.assertEqual(self.over([2**63 - 1, 5, -6], "sum(x)"), [2**63 - 2])
        self.assertEqual(self.over(["P1D", "PT2H"], "avg(duration(x))"), ["PT13H"])

    def test_random_uuids_differ_between_rows_and_statements(self):
        texts = self.over([0] * 50, "randomUUID()") + self.over([0] * 50, "randomUUID()")
        self.assertEqual([uuid.UUID(text).version for text in set(texts)], [4] * 100)


class Warnings(GraphCase):
    def test_comparison_that_never_matches_is_refused_with_its_position(self):
        self.create("node P { k: I64 @key }", rows=())
        for command, text in ("query", "RETURN p"), ("mutate", "DELETE p"):
            for key, is_refused in ("'1'", True), ("1", False):
                done = self.start(f"{command} --lang cypher -e", f"MATCH (p:P {{k: {key}}}) {text}")
                self.assertEqual(done.returncode != 0, is_refused, done.stderr)
                self.assertEqual(b"-e:1:16" in done.stderr, is_refused, done.stderr)


if __name__ == "__main__":
    unittest.main()
