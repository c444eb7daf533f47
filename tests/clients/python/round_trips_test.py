# SPDX-License-Identifier: Apache-2.0
"""Values that are read through JSON or a frame and written back, and maps in SET."""

import datetime as dt
import importlib.util
import json
import subprocess
import unittest

import braid
from python_case import BRAID, TIMEOUT, FolderCase

HAS_FRAMES = all(importlib.util.find_spec(name) for name in ("pandas", "polars", "pyarrow"))
VALUES = {
    "whole": "3.0", "count": "3", "large": "9007199254740993", "text": "'2026-02-05'",
    "nan": "0.0 / 0.0", "infinite": "-1.0 / 0.0", "day": "date('2026-02-05')",
    "utc": "datetime('2026-02-05T10:00Z')", "local": "localdatetime('2026-02-05T00:00')",
    "zoned": "datetime('2026-02-05T10:00:00.123456789+01:00[Europe/Oslo]')",
    "time": "time('10:15+01:00')", "clock": "localtime('10:15')", "hours": "duration('PT36H')",
    "months": "duration('P1M')", "place": "point({x: 1, y: 2})", "data": "$data",
    "days": "[date('2026-01-01'), date('2026-01-02')]",
    "mixed": "[1, 2.0, 'x', null, [date('2026-01-01')]]",
    "nested": "{at: date('2026-01-01'), sizes: [1.0, 2.5], inner: {n: 4.0}}"}
ORDER = "CREATE (:Order {id: 1, " + ", ".join(f"{k}: {v}" for k, v in VALUES.items()) + "})"
COLUMNS = "MATCH (o:Order) RETURN o.id AS id, " + ", ".join(f"o.{k} AS {k}" for k in VALUES)
WRITE_ROWS = "UNWIND $rows AS row MATCH (o:Order {id: row.id}) SET o += row"


def as_javascript(value):
    """What a client sends back that has one type of number, if it reads large integers as text."""
    if isinstance(value, dict):
        return {name: as_javascript(member) for name, member in value.items()}
    if isinstance(value, list):
        return list(map(as_javascript, value))
    return int(value) if isinstance(value, float) and value.is_integer() else value


class OrderCase(FolderCase):
    def setUp(self):
        super().setUp()
        self.graph = self.enterContext(braid.connect(self.path))
        self.graph.execute(ORDER, {"data": b"\x00\xff"})

    def tool(self, name, **arguments):
        call = {"jsonrpc": "2.0", "id": 1, "method": "tools/call",
                "params": {"name": name, "arguments": arguments}}
        done = subprocess.run([BRAID, "mcp", self.path], input=json.dumps(call) + "\n", text=True,
                              check=True, capture_output=True, timeout=TIMEOUT)
        return json.loads(done.stdout)["result"]["structuredContent"]

    def read(self, what="properties(o)"):
        text = self.cli("query", "g", "--format", "jsonl", "--json-safe-integers", "-e",
                        f"MATCH (o:Order {{id: 1}}) RETURN {what} AS v")
        return json.loads(text)["v"]

    def write(self, text, **params):
        """With parameters in plain JSON."""
        return self.graph.command("mutate", query=text, params=params)

    def set(self, change, **params):
        return self.write("MATCH (o:Order {id: 1}) SET " + change, **params)

    def stored(self, name, number=1):
        return repr(self.graph.query(f"MATCH (o:Order {{id: {number}}}) RETURN o.{name}").scalar())

    def assert_unchanged(self):
        self.assertEqual(len(self.graph.log()), 1)


class ThroughJson(OrderCase):
    def test_a_whole_float_is_printed_with_its_fraction(self):
        query = "MATCH (o:Order) RETURN o.whole AS v"
        self.assertEqual(self.cli("query", "g", "--format", "jsonl", "-e", query), '{"v":3.0}\n')
        self.assertIn('[{"v":3.0}]', self.cli("query", "g", "--json", "-e", query))
        self.assertIs(type(self.tool("query", query=query)["rows"][0]["v"]), float)

    def test_properties_that_are_written_back_change_nothing(self):
        given = as_javascript(self.read())
        for change in ("o += $p", "o = $p", "o.day = $p.day, o.nested = $p['nested']",
                       "o[$name] = $p.whole", "o += {day: coalesce($p.day, o.day)}",
                       "o += apoc.map.removeKey($p, 'id')"):
            self.set(change, p=given, name="whole")
        self.write(WRITE_ROWS, rows=[given, given])
        self.write("UNWIND $rows AS row CALL (row) { MERGE (o:Order {id: row.id}) "
                   "ON MATCH SET o = row } IN TRANSACTIONS", rows=[given])
        self.write("MATCH (o:Order) FOREACH (row IN $rows | SET o += row)", rows=[given])
        self.assert_unchanged()

    def test_mcp_and_the_command_line_keep_types(self):
        given = {"p": as_javascript(self.read())}
        self.assertNotIn("error", self.tool("mutate", query="MATCH (o) SET o = $p", params=given))
        self.cli("mutate", "g", "-e", "MATCH (o) SET o = $p", "--params", json.dumps(given))
        self.assert_unchanged()

    def test_a_whole_node_stands_for_its_properties(self):
        self.set("o = $node", node=self.read("o"))
        self.assert_unchanged()

    def test_an_edited_value_keeps_its_type(self):
        self.set("o += $p", p={"day": "2026-03-01", "whole": 4, "utc": "2026-03-01", "data": "AAE=",
                               "days": ["2026-01-02", "2026-01-03", "2026-01-04"],
                               "nested": {"at": "2026-03-02", "new": "2026-03-03"}})
        days = [dt.date(2026, 1, day) for day in (2, 3, 4)]
        for name, value in {"day": dt.date(2026, 3, 1), "whole": 4.0, "days": days, "data": b"\0\1",
                            "utc": dt.datetime(2026, 3, 1, tzinfo=dt.UTC),
                            "nested": {"at": dt.date(2026, 3, 2), "new": "2026-03-03"}}.items():
            self.assertEqual(self.stored(name), repr(value))

    def test_a_value_that_is_almost_of_the_stored_type_is_refused(self):
        for name, value in [("day", "2026-02-30"), ("day", "05/02/2026"), ("zoned", "2026-03-01"),
                            ("day", "2026-02-05T10:00"), ("large", 9007199254740992)]:
            error = self.fails(braid.TypeCheckError, self.set, f"o.{name} = $v", v=value)
            self.assertEqual(error.details["field"], name)
        self.assert_unchanged()

    def test_a_statement_can_state_another_type(self):
        self.set("o.whole = 3, o.day = toString($day), o.count = toFloat($n), o.utc = $word, "
                 "o += {clock: toString(o.clock), time: $time}",
                 day="2026-02-05", n=3, word="unknown", time="11:00Z")
        self.assertEqual([self.stored(name) for name in ("whole", "day", "count", "utc", "clock")],
                         ["3", "'2026-02-05'", "3.0", "'unknown'", "'10:15:00'"])
        self.assertEqual(self.stored("time"), repr(dt.time(11, tzinfo=dt.UTC)))

    def test_parameters_with_types_are_stored_as_they_are(self):
        self.graph.execute("MATCH (o) SET o += $p", {"p": {"whole": 3, "day": "2026-02-05"}})
        self.assertEqual((self.stored("whole"), self.stored("day")), ("3", "'2026-02-05'"))

    def test_a_copy_takes_the_types_of_its_label(self):
        given = as_javascript(self.read())
        self.write("CREATE (:Order $p)", p=given | {"id": 2})
        self.write("MERGE (o:Order {id: $p.id}) SET o += $p", p=given | {"id": 3})
        for name in VALUES.keys() - {"data", "mixed"}:
            self.assertEqual([self.stored(name, 2), self.stored(name, 3)], [self.stored(name)] * 2)

    def test_merge_refuses_to_create_the_text_of_a_date(self):
        self.fails(braid.TypeCheckError, self.write, "MERGE (:Order {day: $d})", d="2026-02-05")
        self.assert_unchanged()

    def test_extended_json_states_the_type_of_a_new_property(self):
        self.set("o.due = $v", v={"$date": "2026-04-01"})
        self.assertEqual(self.stored("due"), repr(dt.date(2026, 4, 1)))

    def test_a_merging_load_keeps_types_and_a_replacing_one_does_not(self):
        record = {"id": self.read("o")["@id"], "type": "Order", "data": as_javascript(self.read())}
        record["data"]["large"] = 9007199254740993
        self.graph.load(json.dumps(record).encode(), mode="merge", infer=False)
        self.assert_unchanged()
        self.graph.load(json.dumps(record).encode(), mode="replace", infer=False)
        self.assertEqual(self.stored("day"), "'2026-02-05'")

    def test_a_typed_graph_takes_what_it_has_printed(self):
        with braid.init(":memory:", "node T { id: I64 @key, day: Date?, at: DateTime?, b: Blob?, "
                                    "x: F64?, days: [Date]? }") as graph:
            given = {"id": 1, "day": "2026-02-05", "at": "2026-02-05T10:00:00.000Z", "b": "AP8=",
                     "x": "Infinity", "days": ["2026-02-06"]}
            graph.command("mutate", query="CREATE (:T $p)", params={"p": given})
            self.assertEqual(graph.query("MATCH (t:T) RETURN t").scalar().properties, {
                "id": 1, "day": dt.date(2026, 2, 5), "b": b"\0\xff", "x": float("inf"),
                "at": dt.datetime(2026, 2, 5, 10, tzinfo=dt.UTC), "days": [dt.date(2026, 2, 6)]})

    def test_a_retry_through_another_interface_is_replayed(self):
        text = "MATCH (o) SET o.count = o.count + $n"
        self.graph.mutate(text, {"n": 1}, key="once")
        self.assertTrue(self.graph.command("mutate", query=text, params={"n": 1},
                                           idempotency_key="once")["replayed"])


class ThroughPython(OrderCase):
    def test_rows_that_are_written_back_change_nothing(self):
        self.graph.execute(WRITE_ROWS, {"rows": self.graph.query(COLUMNS).to_dicts()})
        self.assert_unchanged()


@unittest.skipUnless(HAS_FRAMES, "needs pandas, Polars and pyarrow")
class ThroughFrames(OrderCase):
    def setUp(self):
        super().setUp()
        # Missing values, and columns of mixed types.
        self.graph.execute("CREATE (:Order {id: 2, whole: 2, text: 7, months: date('2026-01-01')})")

    def assert_unchanged(self):
        self.assertEqual(len(self.graph.log()), 2)

    def test_frames_that_are_written_back_change_nothing(self):
        rows = self.graph.query(COLUMNS)
        floats = rows.df().astype({"count": float, "large": float})
        for frame in (rows.df(), floats, rows.pl(), rows.arrow(), rows.df()[:1].to_dict("records")):
            self.graph.execute(WRITE_ROWS, {"rows": frame})
            with self.graph.transaction() as transaction:
                transaction.execute(WRITE_ROWS, {"rows": frame})
            self.assert_unchanged()

    def test_a_frame_keeps_its_types_on_a_server(self):
        self.graph.close()
        self.graph = braid.open(self.serve(self.path).url)
        self.graph.execute(WRITE_ROWS, {"rows": self.graph.query(COLUMNS).df()})
        self.assert_unchanged()

    def test_a_date_that_pandas_has_moved_is_a_date(self):
        frame = self.graph.query("MATCH (o:Order {id: 1}) RETURN o.id AS id, o.day AS day").df()
        frame["day"] += dt.timedelta(days=1)
        self.graph.execute(WRITE_ROWS, {"rows": frame})
        self.graph.execute("UNWIND $rows AS row CREATE (:Order {id: 3, day: row.day})",
                           {"rows": frame})
        self.assertEqual({self.stored("day"), self.stored("day", 3)}, {repr(dt.date(2026, 2, 6))})

    def test_a_frame_that_is_merged_by_a_load_keeps_its_dates(self):
        self.graph.load({"Visit": [{"id": 7, "day": dt.date(2026, 2, 5)}]})
        rows = self.graph.query("MATCH (v:Visit) RETURN v.id AS id, v.day AS day")
        self.assertIsNone(self.graph.load(rows.df(), "Visit", mode="merge").commit)


class Documents(FolderCase):
    ADDRESS = {"city": "Ayr", "lines": ["1 Mill Lane", None, 2, [{"at": dt.date(2026, 1, 1)}]]}

    def setUp(self):
        super().setUp()
        self.graph = self.enterContext(braid.connect(self.path))

    def address(self, graph=None):
        return (graph or self.graph).query("MATCH (f:Firm) RETURN f.address").column()

    def test_a_map_survives_a_merge_a_flush_an_export_and_a_revert(self):
        self.graph.execute("CREATE (:Firm {address: {city: 'Bath'}})")
        draft = self.graph.create_branch("draft")
        draft.execute("MATCH (f:Firm) SET f.address = $a", {"a": self.ADDRESS})
        [change] = self.graph.changes("draft")
        self.assertEqual(change.after["address"], self.ADDRESS)
        self.graph.execute("MATCH (f:Firm) SET f.name = 'Alder'")
        merged = self.graph.merge("draft").commit
        self.graph.command("optimize")
        self.assertEqual(self.address(), [self.ADDRESS])
        with braid.connect() as copy:
            copy.load(self.graph.export(self.folder / "all.jsonl"))
            self.assertEqual(self.address(copy), [self.ADDRESS])
        self.graph.revert(merged)
        self.assertEqual(self.address(), [{"city": "Bath"}])

    def test_merge_finds_the_map_that_it_has_created(self):
        self.graph.create_branch("other")
        for _ in range(2):
            self.graph.execute("MERGE (:Firm {address: {city: 'Ayr', codes: [[1], 'a']}})")
            self.graph.command("optimize")
        self.assertEqual(self.address(), [{"city": "Ayr", "codes": [[1], "a"]}])

    def test_a_value_nests_as_deep_as_in_a_load(self):
        value = 1
        for _ in range(127):
            value = {"a": value}
        self.graph.execute("CREATE (:Firm {address: $v})", {"v": value})
        for text in ("CREATE (:Firm {address: [$v]})", "MATCH (f) SET f.address = [$v]"):
            self.fails(braid.ExhaustedError, self.graph.execute, text, {"v": value})
        self.assertEqual(self.address(), [value])

    def test_a_node_inside_a_map_is_refused(self):
        self.fails(braid.TypeCheckError, self.graph.execute, "CREATE (f:Firm) SET f.a = {own: [f]}")


if __name__ == "__main__":
    unittest.main()
