# SPDX-License-Identifier: Apache-2.0
"""Values that enter and leave SQL. Cypher reads what SQL has stored."""

import datetime as dt
import math
import unittest
import zoneinfo
from typing import Any

import braid
from sql_case import SqlCase

SCHEMA = """node T { n: I64 @key, t: DateTime? @index, ts: [DateTime]?, s: String?, j: Json?,
                     f: F64?, u: U64?, b: Blob?, v: Vector(2)? }"""
PLUS_TWO = dt.timezone(dt.timedelta(hours=2))
OSLO = zoneinfo.ZoneInfo("Europe/Oslo")


def utc(*parts: Any) -> dt.datetime:
    return dt.datetime(*parts).replace(tzinfo=dt.UTC)


def nested(depth: int) -> Any:
    return {"a": [nested(depth - 2)]} if depth > 0 else 1


NOON = utc(2024, 6, 1, 12, 30)
DOCUMENTS = [{"a": [1, "x", True, None], "b": [1, 2.5], "c": [{"x": 1}, {"y": 2}]}, [[1], ["a"]],
             [[1], 2], {"a": 1, "A": 2}, {"": 1}, [{}, {"a": 1}], [2**53 + 1, 0.5], {}, [],
             [2**64 - 1, -2**63], nested(100)]
FINDING_THE_FIRST_ROW = [
    "SELECT n FROM (SELECT n, t AS seen FROM T) WHERE seen = $t",
    "SELECT n FROM T AS x(n, seen) WHERE seen = $s::TIMESTAMP",
    "WITH a AS MATERIALIZED (SELECT n, t AS seen FROM T) SELECT n FROM a WHERE seen = $t",
    "WITH a AS (SELECT n FROM T WHERE t = $t) SELECT n FROM a JOIN a AS b USING (n)",
    "WITH p AS (SELECT $t AS wanted) SELECT n FROM T JOIN p ON t = wanted",
    "SELECT n FROM T JOIN (VALUES ($t), (NULL)) v(t) USING (t)",
    "SELECT n FROM T, (SELECT unnest($rows) AS r) WHERE t = r.t",
    "SELECT n FROM T, unnest($l) AS v(wanted) WHERE t = wanted",
    "SELECT n FROM T WHERE t = (SELECT $t)",
    "SELECT n FROM T WHERE n = 1 AND t = $t::TIMESTAMPTZ",
    "SELECT n FROM T WHERE n = 1 AND t >= $s AND $s IN (SELECT t FROM T)",
    "WITH RECURSIVE r(n, x) AS (SELECT n, t FROM T UNION FROM r) SELECT n FROM r WHERE x = $t",
    "SELECT n FROM T, LATERAL (SELECT t AS seen) WHERE seen = $t",
    "SELECT n FROM T WHERE t IN (SELECT unnest($l))",
    "SELECT n FROM T WHERE t = ANY($l)",
    "SELECT n FROM T WHERE t IN $l",
    "SELECT n FROM T WHERE list_contains(ts, $t)",
    "SELECT n FROM T WHERE ts = $l",
    "SELECT n FROM T WHERE list_filter(ts, x -> x = $t) != []",
    "SELECT n FROM T WHERE (n, t) = (1, $t)",
    "SELECT n FROM T WHERE EXISTS (SELECT 1 FROM range(2) WHERE t = $t AND range = n)",
    "SELECT n FROM T WHERE coalesce(t, now()) = $t",
    "SELECT n FROM T WHERE t + INTERVAL 1 HOUR = $t + INTERVAL 1 HOUR",
    "SELECT n FROM T WHERE CASE t WHEN $t THEN true END",
    "SELECT n FROM T GROUP BY n HAVING max(t) = $t",
    "SELECT n FROM T QUALIFY max(t) OVER (PARTITION BY n) = $t",
    "SELECT n FROM (SELECT n, t FROM T UNION ALL SELECT 3, NULL) WHERE t = $t",
    "SELECT count(*) FROM (SELECT t FROM T INTERSECT SELECT $t)"]


class Times(SqlCase):
    def setUp(self) -> None:
        self.create(SCHEMA)

    def test_a_parameter_keeps_its_instant(self) -> None:
        forms = [NOON, NOON.astimezone(PLUS_TWO), NOON.astimezone(OSLO), NOON.replace(tzinfo=None),
                 "2024-06-01T14:30:00+02:00", "2024-06-01T14:30+02:00[Europe/Oslo]",
                 "2024-06-01 07:00:00-05:30", "2024-06-01T12:30Z"]
        for n, form in enumerate(forms):
            with self.subTest(form):
                self.write("INSERT INTO T (n, t, ts) VALUES ($n, $t, $ts)", n=n, t=form, ts=[form])
                self.assertEqual(self.cypher(f"MATCH (x:T {{n: {n}}}) RETURN x.t, x.ts"),
                                 [(NOON, [NOON])])
                self.assertEqual(self.rows("SELECT count(*) FROM T WHERE t = $t", t=form),
                                 [(n + 1,)])

    def test_a_repeated_local_time_keeps_its_offset(self) -> None:
        first = dt.datetime(2024, 10, 27, 2, 30, tzinfo=OSLO)
        self.assertEqual(self.rows("SELECT $m.times", m={"times": [first, first.replace(fold=1)]}),
                         [([utc(2024, 10, 27, 0, 30), utc(2024, 10, 27, 1, 30)],)])

    def test_a_string_column_gets_the_whole_text(self) -> None:
        self.write("INSERT INTO T (n, s) VALUES (1, $t)", t=NOON.astimezone(OSLO))
        self.assertEqual(self.rows("SELECT s FROM T"), [("2024-06-01T14:30+02:00[Europe/Oslo]",)])

    def test_a_stored_time_is_cut_to_milliseconds(self) -> None:
        self.write("INSERT INTO T (n) VALUES (1)")
        before_1970 = utc(1969, 12, 31, 23, 59, 59, 999000)
        for given, stored in [
                (utc(9999, 12, 31, 23, 59, 59, 999999), utc(9999, 12, 31, 23, 59, 59, 999000)),
                (utc(1, 1, 1), utc(1, 1, 1)), (utc(1969, 12, 31, 23, 59, 59, 999999), before_1970),
                (braid.Temporal("datetime", "1969-12-31T23:59:59.999999999Z"), before_1970)]:
            self.write("UPDATE T SET t = $t", t=given)
            self.assertEqual(self.cypher("MATCH (x:T) RETURN x.t"), [(stored,)])

    def test_the_parameter_that_stored_a_time_finds_it(self) -> None:
        precise = NOON.replace(microsecond=123987)
        self.write("INSERT INTO T (n, t) VALUES (1, $t), (2, '9999-01-01')", t=precise)
        self.write("CREATE TABLE other (t VARCHAR)")
        for form in (precise, precise.astimezone(OSLO), precise.isoformat(),
                     braid.Temporal("datetime", "2024-06-01T12:30:00.123987654Z")):
            for test in ("t = $t", "$t <= T.t AND n = 1", "t IN ($t, NULL)", "t BETWEEN $t AND $t"):
                self.assertEqual(self.rows(f"SELECT n FROM T WHERE {test}", t=form), [(1,)], test)
        self.assertEqual(self.rows("SELECT t = $t, t < $t, microsecond($t) FROM T WHERE n = 1",
                                   t=precise), [(True, False, 123987)])
        self.assertEqual(self.rows(f"SELECT n FROM T WHERE t = '{precise}'"), [(1,)])
        self.write("DELETE FROM T WHERE t = $t", t=precise)
        self.assertEqual(self.rows("SELECT n FROM T"), [(2,)])

    def test_a_stored_time_is_found_wherever_it_is_compared(self) -> None:
        for precise in (NOON.replace(microsecond=123987), utc(1969, 12, 31, 23, 59, 59, 999999)):
            self.write("INSERT OR REPLACE INTO T (n, t, ts) VALUES (1, $t, [$t]), (2, $u, [$u])",
                       t=precise, u=precise + dt.timedelta(milliseconds=1))
            for text in FINDING_THE_FIRST_ROW:
                with self.subTest(text):
                    self.assertEqual(self.rows(text, t=precise, s=precise.isoformat(), l=[precise],
                                               rows=[{"t": precise}]), [(1,)])
            self.graph.command("optimize")

    def test_a_cut_parameter_uses_the_index(self) -> None:
        self.write("INSERT INTO T (n, t) SELECT range, $t + to_seconds(range) FROM range(100)",
                   t=NOON)
        self.graph.command("optimize")
        self.assertIn("Access: index", str(self.rows("EXPLAIN ANALYZE SELECT n FROM T WHERE t = $t",
                                                     t=NOON.replace(microsecond=1))))

    def test_a_user_table_is_compared_with_all_digits(self) -> None:
        precise = NOON.replace(microsecond=123987)
        self.write("INSERT INTO T (n, t) VALUES (1, $t)", t=precise)
        self.write("CREATE TABLE u (k INT, t TIMESTAMP)")
        self.write("INSERT INTO u VALUES (1, $t), (2, '2024-06-01 12:30:00.123')", t=precise)
        self.assertEqual(self.rows("SELECT n, k FROM T, u WHERE T.t = $t AND u.t = $t", t=precise),
                         [(1, 1)])

    def test_sql_and_gq_take_a_parameter_as_the_same_bound(self) -> None:
        given = {"t": NOON.replace(microsecond=123987)}
        self.write("INSERT INTO T (n, t) VALUES (1, $t)", **given)
        for test, count in {"=": 1, ">=": 1, "<=": 1, "<": 0, ">": 0}.items():
            for language, text in {
                    "sql": f"SELECT n FROM T WHERE t {test} $t",
                    "gq": f"query q($t: DateTime) {{ match {{ $x: T\n $x.t {test} $t }}"
                          " return { $x.n } }"}.items():
                self.assertEqual(len(list(self.graph.query(text, given, language))), count, text)
        self.assertEqual(self.graph.query("MATCH (x:T {t: $t}) RETURN x.n", given).scalar(), 1)

    def test_a_date_gets_the_day_in_the_zone_of_the_parameter(self) -> None:
        self.create("node D { n: I64 @key, d: Date }")
        night = dt.datetime(2024, 6, 1, 0, 30, tzinfo=PLUS_TWO)
        for form in (night, night.astimezone(OSLO), night.isoformat(), night.replace(tzinfo=None)):
            for text in ("INSERT OR REPLACE INTO D VALUES (1, $t)", "UPDATE D SET d = $t",
                         "INSERT OR REPLACE INTO D SELECT 1, $t"):
                self.write(text, t=form)
                self.assertEqual(self.rows("SELECT d FROM D WHERE d = $t::DATE", t=form),
                                 [(dt.date(2024, 6, 1),)], text)

    def test_a_time_or_duration_can_be_used_as_its_text(self) -> None:
        for value, text in [(dt.timedelta(hours=1), "PT1H"),
                            (NOON.astimezone(OSLO), "2024-06-01T14:30+02:00[Europe/Oslo]")]:
            self.write("INSERT OR REPLACE INTO T (n, s) VALUES (1, $p), (2, 'other')", p=value)
            self.assertEqual(self.rows("SELECT n FROM T WHERE s = $p", p=value), [(1,)])
            self.assertEqual(self.rows("SELECT lower($p)", p=value), [(text.lower(),)])
            self.fails("type_error", "UPDATE T SET f = $p", p=value)

    def test_at_time_zone_gives_the_local_time_of_an_instant(self) -> None:
        for form in (NOON, NOON.astimezone(PLUS_TWO)):
            self.assertEqual(self.rows("SELECT ($t AT TIME ZONE 'Europe/Oslo')::VARCHAR", t=form),
                             [("2024-06-01 14:30:00",)])

    def test_timestamptz_mixes_with_a_date_time(self) -> None:
        self.write("""INSERT INTO T (n, t) VALUES
                      (1, TIMESTAMPTZ '2024-06-01 14:30:00 Europe/Oslo'),
                      (2, now()), (3, NULL), (4, 'infinity')""")
        instant = "TIMESTAMPTZ '2024-06-01 14:30:00+02'"
        for _ in range(2):
            for condition, keys in {
                    "t < now() - INTERVAL 1 DAY": [1], "t <= now()": [1, 2], f"t = {instant}": [1],
                    f"t IN ({instant}, now() + INTERVAL 1 DAY)": [1],
                    f"t BETWEEN {instant} + INTERVAL 1 MICROSECOND AND now()": [2],
                    f"t < {instant} + INTERVAL 1 MICROSECOND": [1],
                    "t = TIMESTAMP '2024-06-01 12:30:00.0004'": [],
                    "coalesce(t, now()) >= now()": [3, 4],
                    "date_diff('day', t, now()) > 1": [1], "t = 'infinity'": [4]}.items():
                self.assertEqual(self.rows(f"SELECT n FROM T WHERE {condition} ORDER BY n"),
                                 [(n,) for n in keys], condition)
            self.graph.command("optimize")
        self.assertIn("Access: index",
                      str(self.rows(f"EXPLAIN ANALYZE SELECT n FROM T WHERE t = {instant}")))

    def test_a_date_time_beyond_timestamp_is_read_and_written(self) -> None:
        far = [braid.Temporal("datetime", text) for text in (
            "-292275055-05-16T16:47:04.192Z", "+300000-01-01T00:00:00.001Z",
            "+292278994-08-17T07:12:55.807Z")]
        for n, time in enumerate(far):
            self.write("INSERT INTO T (n, t, ts) VALUES ($n, $t, [$t])", n=n, t=time)
        for _ in range(2):
            for rows in (self.rows("SELECT t, ts FROM T ORDER BY n"),
                         self.cypher("MATCH (x:T) RETURN x.t, x.ts ORDER BY x.n")):
                self.assertEqual(rows, [(time, [time]) for time in far])
            self.fails("type_error", "SELECT n FROM T WHERE coalesce(t, now()) < now()")
            self.graph.command("optimize")

    def test_times_of_day_and_durations_get_their_types(self) -> None:
        for value, sql_type, text in [
                (dt.time(1, 2), "TIME", "01:02:00"),
                (dt.time(1, 2, 3, 4, PLUS_TWO), "TIME WITH TIME ZONE", "01:02:03.000004+02"),
                (braid.Temporal("localtime", "01:02:03.000000004"), "TIME_NS",
                 "01:02:03.000000004"),
                (dt.timedelta(microseconds=-1), "INTERVAL", "-00:00:00.000001"),
                (braid.Temporal("duration", "P1M2DT3S"), "INTERVAL", "1 month 2 days 00:00:03"),
                (dt.date(1, 1, 1), "DATE", "0001-01-01")]:
            self.assertEqual(self.rows("SELECT typeof($p), $p::TEXT", p=value), [(sql_type, text)])
        self.assertEqual(self.rows("SELECT $t - $d", t=NOON, d=dt.timedelta(hours=36)),
                         [(utc(2024, 5, 31, 0, 30),)])

    def test_a_parameter_that_no_type_holds_is_refused(self) -> None:
        for kind, text in [("duration", "PT0.000000001S"), ("duration", "P999999999Y"),
                           ("time", "01:02+18:00"), ("date", "+999999999-01-01"),
                           ("datetime", "9999-01-01T00:00:00.000000001Z")]:
            self.fails("type_error", "SELECT $p", p=[braid.Temporal(kind, text)])

    def test_a_user_table_is_found_by_its_timestamp_key(self) -> None:
        self.write("CREATE TABLE u (t TIMESTAMP PRIMARY KEY, m TIMESTAMP_MS)")
        exact = utc(2024, 6, 1, 12, 30, 0, 1).astimezone(OSLO)
        self.write("INSERT INTO u VALUES ($t, '2024-06-01 14:30:00+02')", t=exact)
        self.assertEqual(self.rows("SELECT t::TEXT, m FROM u WHERE t = $t AND m = $m", t=exact,
                                   m=NOON), [("2024-06-01 12:30:00.000001", NOON)])

    def test_an_edge_names_its_ends_by_their_keys(self) -> None:
        self.create("node Day { k: Date @key } node Visit { k: DateTime @key }"
                    "edge Has: Day -> Visit")
        self.write("INSERT INTO Day VALUES ('2024-06-01')")
        self.write("INSERT INTO Visit VALUES ($t)", t=NOON)
        self.write("""INSERT INTO Has VALUES ('2024-06-01', '2024-06-01T12:30:00Z'), ($d, $t),
                      (DATE '2024-06-01', TIMESTAMPTZ '2024-06-01 14:30:00+02')""",
                   d=NOON.date(), t=NOON.astimezone(OSLO))
        self.write("INSERT INTO Has SELECT Day.k, Visit.k FROM Day, Visit")
        self.write("INSERT INTO Has SELECT Day.id, Visit.id FROM Day, Visit")
        self.assertEqual(self.cypher("MATCH (:Day)-[:Has]->(:Visit) RETURN count(*)"), [(5,)])


class Containers(SqlCase):
    def test_a_json_property_gets_the_exact_parameter(self) -> None:
        self.create(SCHEMA)
        for n, document in enumerate(DOCUMENTS):
            for text in ("INSERT INTO T (n, j) VALUES ($n, $j)",
                         "INSERT OR REPLACE INTO T (n, j) SELECT $n, $j",
                         "UPDATE T SET j = coalesce($j, j) WHERE n = $n",
                         "UPDATE T SET j = (SELECT $j::JSON) WHERE n = $n"):
                self.write(text, n=n, j=document)
                self.assertEqual(repr(self.cypher(f"MATCH (x:T {{n: {n}}}) RETURN x.j")),
                                 repr([({"A": 2, "a": 1} if n == 3 else document,)]), text)
        for value in (math.nan, b"x"):
            self.fails("type_error", "UPDATE T SET j = $j", j={"a": [value]})

    def test_a_mixed_parameter_comes_back_unchanged(self) -> None:
        self.create()
        for value in ([1, "a"], [True, 2], [[1], ["a"]], [[1], 2], {"b": 1, "B": 2}, {"": 1}, {},
                      [2**53 + 1, 0.5], [2**64 - 1, -1], [None], [], nested(100),
                      [{"k": "a", "v": 1}, {"k": "b", "v": "x"}], {"b": b"\0\xff", "f": -math.inf}):
            self.assertEqual(repr(self.rows("SELECT $p", p=value)), repr([(value,)]))

    def test_a_list_of_maps_has_the_members_of_all(self) -> None:
        self.create(SCHEMA)
        self.write("INSERT INTO T (n, s, f) SELECT r.n, r.s, r.f FROM (SELECT unnest($rows) AS r)",
                   rows=[{"n": 1, "s": "a", "f": 1}, {"f": 0.5, "n": 2}, {"n": 3}])
        self.assertEqual(self.cypher("MATCH (x:T) RETURN x.n, x.s, x.f ORDER BY x.n"),
                         [(1, "a", 1.0), (2, None, 0.5), (3, None, None)])

    def test_a_string_column_refuses_nan_and_values_without_a_common_type(self) -> None:
        self.create("node T { n: I64 @key, s: String?, l: [String]? }")
        self.fails("type_error", "INSERT INTO T (n, s) VALUES (1, $s)", s=math.nan)
        self.fails("type_error", "INSERT INTO T (n, l) VALUES (1, $l)", l=["a", math.nan])
        for texts in (["a", math.nan], ["a", [1]], [math.nan]):
            self.fails("type_error", "INSERT INTO T (n, s) SELECT unnest($rows, max_depth := 2)",
                       rows=[{"n": n, "s": text} for n, text in enumerate(texts)])
        self.assertEqual(self.rows("FROM T"), [])

    def test_a_string_column_takes_numbers_beside_strings(self) -> None:
        self.create("node T { n: I64 @key, s: String?, l: [String]? }")
        self.write("INSERT INTO T VALUES (0, $s, $l)", s={}, l=["a", 1])
        self.write("INSERT INTO T (n, s) SELECT unnest($rows, max_depth := 2)",
                   rows=[{"n": 1, "s": "a"}, {"n": 2, "s": 1}])
        self.assertEqual(self.cypher("MATCH (x:T) RETURN x.s, x.l ORDER BY x.n"),
                         [("{}", ["a", "1"]), ("a", None), ("1", None)])

    def test_nan_and_infinities_stay_numbers_beside_numbers(self) -> None:
        self.create()
        for value in (math.nan, math.inf, -math.inf):
            for text in ("SELECT $p UNION ALL SELECT 1", "VALUES ($p), (1.0)"):
                self.assertEqual(repr(self.rows(text, p=value)), repr([(value,), (1.0,)]))

    def test_schemaless_properties_keep_their_types(self) -> None:
        self.create()
        values = {"blob": b"\xff", "day": NOON.date(), "days": [NOON.date()], "float": math.inf,
                  "local": NOON.replace(tzinfo=None), "time": dt.time(1, 2, tzinfo=PLUS_TWO),
                  "tiny": braid.Temporal("duration", "PT0.000000001S"), "utc": NOON,
                  "zoned": NOON.astimezone(OSLO)}
        members = ", ".join(f"'{name}': ${name}" for name in values)
        self.write("INSERT INTO nodes (properties) VALUES ($all)", all=values)
        [(shown,)] = self.rows("SELECT properties FROM nodes")
        self.write("INSERT INTO nodes (properties) VALUES ($all)", all=shown)
        self.write(f"INSERT INTO nodes (properties) VALUES ({{{members}}})", **values)
        self.write("INSERT INTO nodes (labels) VALUES (['Patched'])")
        self.write("UPDATE nodes SET properties = json_merge_patch(properties, $all)"
                   " WHERE 'Patched' IN labels", all=values)
        self.assertEqual(repr(self.cypher("MATCH (x) RETURN properties(x)")), repr([(values,)] * 4))

    def test_json_inside_a_result_is_parsed(self) -> None:
        self.create()
        self.assertEqual(self.rows("""SELECT ['{"a": 1}'::JSON], {'x': '[1]'::JSON},
                                      MAP {'k': '"s"'::JSON}"""),
                         [([{"a": 1}], {"x": [1]}, {"k": "s"})])

    def test_a_json_integer_beyond_64_bits_is_a_float(self) -> None:
        self.create()
        self.assertEqual(repr(self.rows(f"SELECT '[{2**64}]'::JSON")), repr([([2.0**64],)]))

    def test_a_cast_parameter_does_not_name_its_column(self) -> None:
        self.create()
        names = [self.graph.query("SELECT $p::JSON", {"p": p}, "sql").columns for p in (1, [1])]
        self.assertEqual(names[0], names[1])

    def test_numbers_blobs_and_vectors(self) -> None:
        self.create(SCHEMA)
        given = {"f": math.nan, "u": 2**64 - 1, "b": b"\0\\x\xff", "v": [0.5, -1.0]}
        self.write("INSERT INTO T (n, f, u, b, v) VALUES ($n, $f, $u, $b, $v)", n=-2**63, **given)
        for _ in range(2):
            for rows in (self.cypher("MATCH (x:T) RETURN x.n, x.f, x.u, x.b, x.v"),
                         self.rows("SELECT n, f, u, b, v FROM T")):
                self.assertEqual(repr(rows), repr([(-2**63, *given.values())]))
            self.graph.command("optimize")
        self.fails("type_error", "UPDATE T SET u = $u", u=-1)

    def test_parameters_that_differ_in_case_are_refused(self) -> None:
        self.create()
        self.fails("bad_request", "SELECT $p, $P", p=1, P=2)
        self.assertEqual(self.rows("SELECT $p", p=1, P=2), [(1,)])


if __name__ == "__main__":
    unittest.main()
