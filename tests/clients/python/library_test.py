# SPDX-License-Identifier: Apache-2.0
"""APOC's functions and their relatives in Cypher, against stated results and against Python."""

import collections
import datetime as dt
import random
import re
import unittest

import braid
from python_case import FolderCase

RESULTS = {
    "vector('[1, 2.9, -128]', 3, INT8)": [1, 2, -128],
    "vector([16777217, 0.1], 2, FLOAT32)": [16777216.0, 0.10000000149011612],
    "[vector_norm([3, -4], EUCLIDEAN), vector_norm([3, -4], MANHATTAN)]": [5.0, 7.0],
    "[vector_distance([1, 0], [0, 2], COSINE), vector_distance([1, 2], [1, 3], DOT)]": [1.0, -7.0],
    "[vector_distance([1, 2], [1, 4], HAMMING), vector_dimension_count([7])]": [1.0, 1],
    "coll.distinct([1, null, 1.0, null])": [1, None],
    "[coll.flatten([[1, [2]]]), apoc.coll.flatten([[1, [2]]], true)]": [[1, [2]], [1, 2]],
    "[coll.insert([1], 1, null), coll.remove([1, 2], 0)]": [[1, None], [2]],
    "[coll.sort([2, null, 'a']), coll.indexOf([3], 4), cardinality({a: 1})]":
        [["a", 2, None], -1, 1],
    "[apoc.coll.set([1], 1, 2), apoc.coll.remove([1, 2, 3], 1, 9)]": [[1], [1]],
    "[apoc.coll.insertAll([1, 4], 1, [2, 3]), apoc.coll.max([1, null])]": [[1, 2, 3, 4], 1],
    "[apoc.coll.pairs([1, 2]), apoc.coll.pairsMin([1, 2])]": [[[1, 2], [2, None]], [[1, 2]]],
    "[apoc.coll.avg([1, 2]), apoc.coll.sum([]), apoc.coll.sumLongs([1.9, 2])]": [1.5, None, 3],
    "apoc.coll.sortMaps([{a: 1}, {}, {a: 2}], 'a')": [{"a": 2}, {"a": 1}, {}],
    "[apoc.coll.union(null, [1]), apoc.coll.contains(null, 1)]": [[1], False],
    "apoc.map.clean({a: 1, b: null, c: '', d: 4}, ['a'], [''])": {"d": 4},
    "apoc.map.merge({a: 1, b: 1}, apoc.map.fromPairs([['b', 2], [3]]))":
        {"3": None, "a": 1, "b": 2},
    "apoc.map.removeKeys(apoc.map.fromLists(['a', 'b'], [1, 2]), ['a'])": {"b": 2},
    "[apoc.map.submap({a: 1}, ['b'], [2]), apoc.map.values({a: 1}, ['b', 'a'])]": [{"b": 2}, [1]],
    "apoc.meta.cypher.types({a: [1.0], b: datetime(), c: [1, '']})":
        {"a": "LIST OF FLOAT", "b": "DATE_TIME", "c": "LIST OF ANY"},
    "apoc.convert.fromJsonMap(apoc.convert.toJson({a: [1, 1.0, 'é', null]}))":
        {"a": [1, 1.0, "é", None]},
    "[string.indexOf('é😀b', 'b'), string.join(['a', null, 'b'], '-')]": [2, "a-b"],
    "[replace('aaa', 'a', 'b', 2), replace('aé', '', '-', 9)]": ["bba", "-a-é-"],
    "[apoc.text.split(',a,,', ','), apoc.text.split('a,b,c', ',', 2)]": [["", "a"], ["a", "b,c"]],
    "apoc.text.regexGroups('ab a', 'a(b)?')": [["ab", "b"], ["a", None]],
    "[apoc.text.distance('flawé', 'lawn'), collect_list(1)]": [2, [1]],
    "format(date('2023-12-31'), \"YYYY-ww QQQ G ''ppM[ HH] 'o''k'\")": "2024-01 Q4 AD '12 o'k",
    "format(datetime('2024-07-01T00:05[Asia/Kolkata]'), 'k h X xxx O VV')":
        "24 12 +0530 +05:30 GMT+5:30 Asia/Kolkata",
    "format(duration('P14M9DT61M1.5S'), 'y M w d mm:ss.SS')": "1 2 1 2 61:01.50",
    "toString(duration('2:03.5', 'm:ss.S'))": "PT2M3.5S",
    "date('1 March 24', 'd MMMM yy')": dt.date(2024, 3, 1),
    "apoc.date.convertFormat('2024-07-01T10:00:00.120+02:00[Europe/Oslo]', 'iso_zoned_date_time',"
    " 'iso_offset_date_time')": "2024-07-01T10:00:00.12+02:00",
    "apoc.date.convertFormat('2024-07-01T10:00Z', 'iso_zoned_date_time', 'iso_offset_date_time')":
        "2024-07-01T10:00:00Z",
    "[apoc.date.toISO8601(-1), apoc.date.add(1, 'h', 1, 'days'), apoc.date.field(0, 'w')]":
        ["1969-12-31T23:59:59.999Z", 25, 4],
    "apoc.date.parse('1970-1-2', 'h', 'yyyy-MM-dd', 'Asia/Tokyo')": 15,
    "[apoc.coll.set([1], 0.0, 2.5), apoc.coll.insert([1], 1.0, 2.0)]": [[2.5], [1, 2.0]],
    "apoc.coll.remove(apoc.coll.insertAll([1, 4], 1.0, [2, 3]), 0.0, 2.0)": [3, 4],
    "apoc.coll.partition(apoc.text.split('a,b,c', ',', 2.0), 1.0)": [["a"], ["b,c"]],
    "[apoc.date.format(61.9, 's'), apoc.date.toISO8601(1.0), apoc.date.field(0.0, 'year')]":
        ["1970-01-01 00:01:01", "1970-01-01T00:00:00.001Z", 1970],
    "[apoc.date.add(1.0, 'h', -1.0, 'd'), apoc.date.convert(2.0, 'h', 'm')]": [-23, 120],
    "apoc.map.removeKeys({x: 1, a: {x: 1}, b: [{x: 1}, {x: 1, y: 2}, 3], c: [{x: 1}]}, ['x'],"
    " {recursive: true})": {"b": [{"y": 2}, 3]},
    "apoc.convert.toJson([{p: point({x: 1, y: 2})}, datetime('2024-07-01T10:00Z')])":
        '[{"p":{"crs":"cartesian","x":1.0,"y":2.0,"z":null}},"2024-07-01T10:00Z"]',
    "[apoc.convert.fromJsonMap(''), apoc.convert.fromJsonMap(null),"
    " apoc.convert.fromJsonList('[1]', null, null)]": [None, None, [1]],
    "[p IN ['mm:ss.SSS', 'iso_date_time', 'hour'] |"
    " apoc.temporal.format(duration('P14M9DT61M1.05S'), p)]":
        ["01:01.050", "0001-02-09T01:01:01.05", "01"],
    "[p IN ['iso_instant', 'rfc_1123_date_time', 'basic_ordinal_date', 't_time_no_millis'] |"
    " apoc.temporal.format(datetime('2024-02-01T10:00:00.5+02:00'), p)]":
        ["2024-02-01T08:00:00.500Z", "Thu, 1 Feb 2024 10:00:00 +0200", "2024032", "T10:00:00+0200"],
    "apoc.date.convertFormat('2024-02-01T08:00:00Z', 'iso_instant', 'rfc_1123_date_time')":
        "Thu, 1 Feb 2024 08:00:00 GMT",
    "apoc.date.convertFormat('1 Feb 2024 08:30 GMT', 'rfc_1123_date_time', 'date_hour')":
        "2024-02-01T08",
    "[z IN ['Europe/Oslo', 'Asia/Kathmandu'] | apoc.date.format(19900, 'd', 'HH z', z)]":
        ["02 CEST", "05 GMT+05:45"],
}
INVALID = ["apoc.date.format(1e30)", "apoc.coll.remove([1], 0.0 / 0.0)",
           "apoc.convert.fromJsonMap('{}', '$.a', [])",
           "apoc.temporal.format(duration('P1D'), 'E')",
           "vector([128], 1, INT8)", "vector([1], 2, FLOAT)", "vector([null], 1, FLOAT)",
           "vector_distance([1], [1, 2], DOT)", "coll.remove([], 0)", "apoc.coll.sum(['1'])",
           "apoc.coll.partition([1], 0)", "apoc.map.get({}, 'a')", "apoc.convert.fromJsonMap('[')",
           "string.regexReplace('a', 'a', '$1')", "string.regexReplace('a\\n', 'a$', '')",
           r"apoc.text.replace('aab', '\\Ga', '-')",
           "apoc.text.regexGroups(apoc.text.join([i IN range(1, 200000) | 'aaaaa'], ''), "
           "reduce(p = '', i IN range(1, 99) | p + '(.*)'))",
           "format(date(), 'HH')", "format(date(), 'b')", "date('2023-02-29', 'yyyy-MM-dd')",
           "date('10', 'HH')", "apoc.date.format(0, 'year')", "date(date(), 'y')"]
PATTERNS = {"yyyyMMddHHmmssZ": "%Y%m%d%H%M%S%z", "yyyy DDD HH.mm.ss XX": "%Y %j %H.%M.%S %z",
            "EEE, dd MMMM yyyy 'at' hh:mm:ss a Z": "%a, %d %B %Y at %I:%M:%S %p %z"}


class Library(FolderCase):
    def setUp(self):
        self.graph = self.enterContext(braid.init(":memory:"))
        self.rng = random.Random(1)

    def check(self, expression, expected, **parameters):
        found = self.graph.query("RETURN " + expression, parameters)[0][0]
        self.assertEqual(repr(found), repr(expected), (expression, parameters))

    def test_stated_results(self):
        for expression, expected in RESULTS.items():
            with self.subTest(expression):
                self.check(expression, expected)

    def test_invalid_arguments(self):
        for expression in INVALID:
            with self.subTest(expression):
                self.fails(braid.TypeCheckError, self.graph.query, "RETURN " + expression)

    def test_a_missing_routine_is_named(self):
        for name in ["apoc.text.camelCase", "gds.fastRP.stream"]:
            for keyword in ["CALL", "RETURN"]:
                error = self.fails(braid.UnsupportedError, self.graph.query, f"{keyword} {name}()")
                self.assertIn(f"`{name}`", str(error))

    def test_json_integers_beyond_64_bits_are_floats(self):
        text = f'{{"n": 1, "n": [{2**64}, {-2**64}]}}'
        self.check("apoc.convert.fromJsonMap($t).n", [2.0**64, -2.0**64], t=text)
        self.check("apoc.convert.fromJsonList($t, '$.n')", [2.0**64, -2.0**64], t=text)
        self.check("vector($t, 1, FLOAT)", [2.0**64], t=f"[{2**64}]")

    def test_json_paths(self):
        text = '{"z": [{"n": [1]}, {"n": [2]}, {}], "a.b": {"y": 3, "n": 4}}'
        call = "apoc.convert.fromJsonList($t, $p, $o)"
        for path, options, expected in [
            ("$.z[0].n", None, [1]), ("z[-2]['n']", None, [2]), ("$.z[3].n", None, None),
            ("$['a.b'].*", None, [3, 4]), ("$.z[*].n", None, [[1], [2], None]),
            ("$..n", None, [None, [1], [2], None, 4]), (".n", [], [[1], [2], 4]),
            ("$.z[0].n", ["ALWAYS_RETURN_LIST"], [[1]]), ("$.q.r", ["SUPPRESS_EXCEPTIONS"], None),
        ]:
            self.check(call, expected, t=text, p=path, o=options)
        for path in ["$.", "$z", "$...z", "$[", "$['z", "$['z'", "$.z[0:1]", "$.z[?(@.n)]"]:
            self.fails(braid.UnsupportedError, self.graph.query, "RETURN " + call,
                       {"t": text, "p": path, "o": None})

    def test_lists_agree_with_python(self):
        for size in [*range(1, 30), 5000]:
            a, b = (self.rng.choices(range(size // 2 + 2), k=size) for _ in "ab")
            both, left, right = list(dict.fromkeys(a + b)), set(a), set(b)
            counts = collections.Counter(a)
            for call, expected in {
                "sort($a)": sorted(a), "toSet($a)": list(counts), "union($a, $b)": both,
                "intersection($a, $b)": [x for x in counts if x in right],
                "disjunction($a, $b)": [x for x in both if (x in left) != (x in right)],
                "subtract($a, $b)": [x for x in counts if x not in right],
                "removeAll($a, $b)": [x for x in a if x not in right],
                "containsAll($a, $b)": right <= left,
                "isEqualCollection($a, $b)": sorted(a) == sorted(b),
                "frequencies($a)": [{"count": n, "item": x} for x, n in counts.items()],
                "partition($a, 3)": [a[i:i + 3] for i in range(0, size, 3)],
            }.items():
                self.check("apoc.coll." + call, expected, a=a, b=b)

    def test_replacements_agree_with_python(self):
        for pattern in ["(a+)b", "(é*)", "^(.)", "(?:a|(b))$", "(a|ab)+?é"] * 20:
            text = "".join(self.rng.choices("abé", k=self.rng.randrange(8)))
            self.check("string.regexReplace($t, $p, '<$1>')", re.sub(pattern, r"<\1>", text),
                       t=text, p=pattern)

    def test_patterns_agree_with_strftime(self):
        for java, posix in list(PATTERNS.items()) * 50:
            seconds = self.rng.randrange(-10**10, 10**10)
            zone = dt.timezone(dt.timedelta(minutes=self.rng.randrange(-705, 720, 30)))
            moment = dt.datetime.fromtimestamp(seconds, zone)
            text = moment.strftime(posix)
            self.check("[format($m, $p), apoc.date.format($s, 's', $p, $m.offset),"
                       " datetime($t, $p) = $m, apoc.date.parse($t, 's', $p)]",
                       [text, text, True, seconds], m=moment, p=java, s=seconds, t=text)


if __name__ == "__main__":
    unittest.main()
