# SPDX-License-Identifier: Apache-2.0
"""The type in which a statement stores a value: that of its loaded column, or of all other rows."""
# ruff: noqa: E402, I001

import contextlib
import datetime as dt
import itertools
import json
import subprocess
import sys
import unittest
import warnings

import braid
from python_case import BRAID, TESTS, TIMEOUT, FolderCase
import data_tools

data_tools.restart()
sys.path.append(str(TESTS / "server/bolt"))

import pandas as pd
from matrix_routes import CGraph
from raw_client import Client

MAY = dt.date(2026, 5, 1)
OSLO = dt.timezone(dt.timedelta(hours=2))
# For each column: its cell in the first file, a value that is written, and what is stored.
COLUMNS = {
    "day": ("2026-01-31", "2026-05-01", MAY),
    "spelled": ("2026-01-31", "31.01.2026", dt.date(2026, 1, 31)),
    "at": ("2026-01-31T10:00:00Z", "2026-05-01T10:00:00+02:00",
           dt.datetime(2026, 5, 1, 10, tzinfo=OSLO)),
    "fine": ("2026-01-31T10:00:00Z", "2026-05-01T10:00:00.123456",
             dt.datetime(2026, 5, 1, 10, 0, 0, 123456, tzinfo=dt.UTC)),
    "count": ("7", "12", 12),
    "half": ("7", "2.5", 2.5),
    "word": ("7", "many", "many"),
    "price": ("1.5", "4", 4.0),
    "fee": ("$1.50", "$2.25", 2.25),
    "name": ("Ann", "2026-05-01", "2026-05-01"),
    "days": ('"[""2026-01-31""]"', ["2026-05-01"], [MAY]),
    "whole": ("7", 3.0, 3),
    "real": ("1.5", 3, 3.0),
}
GIVEN = {name: case[1] for name, case in COLUMNS.items()}
STORED = {name: repr(case[2]) for name, case in COLUMNS.items()}
ENTRIES = ", ".join(f"{name}: p.{name}" for name in COLUMNS)
ROW = "{id: k, " + ENTRIES + "}"
NEW = "CREATE (n:Order {id: k}) WITH * "
ENDS = "MATCH (a:Order {id: 1}) WITH * "
# Each writes the map `p` to the order, or the edge, whose id is the text `k`.
WAYS = {
    "CREATE": f"CREATE (:Order {ROW})",
    "dynamic label": f"CREATE (:$('Order') {ROW})",
    "MERGE": f"MERGE (:Order {ROW}) MERGE (:Order {ROW})",
    "MERGE of rows": f"UNWIND [1, 2, 3] AS i MERGE (:Order {ROW})",
    "dynamic MERGE": f"UNWIND [1, 2] AS i MERGE (:$('Order') {ROW})",
    "computed labels": f"WITH *, ['Order', 'New'] AS l MERGE (:$(l) {ROW}) MERGE (:$(l) {ROW})",
    "ON CREATE": "MERGE (n:Order {id: k}) ON CREATE SET n += p",
    "SET": NEW + "SET " + ", ".join(f"n.{name} = p.{name}" for name in COLUMNS),
    "SET =": NEW + "SET n = p {.*, id: k}",
    "dynamic property": NEW + "FOREACH (name IN keys(p) | SET n[name] = p[name])",
    "label in SET": "CREATE (n {id: k}) SET n += p, n:Order",
    "later label": f"CREATE (n:Draft {ROW}) SET n:Order REMOVE n:Draft",
    "copy": f"CREATE (d:Draft {ROW}) CREATE (n:Order) SET n = d DELETE d",
    "create.node": f"CALL apoc.create.node(['Order'], {ROW}) YIELD node FINISH",
    "setProperties": NEW + "CALL apoc.create.setProperties(n, keys(p), [x IN keys(p) | p[x]]) "
                           "YIELD node FINISH",
    "addLabels": f"CREATE (n {ROW}) WITH n CALL apoc.create.addLabels(n, ['Order']) YIELD node "
                 "FINISH",
    "merge.node": f"UNWIND [1, 2] AS i CALL apoc.merge.node(['Order'], {ROW}) YIELD node FINISH",
    "mergeNodes": NEW + f"CREATE (d:Draft {{{ENTRIES}}}) WITH n, d "
                        "CALL apoc.refactor.mergeNodes([n, d]) YIELD node REMOVE node:Draft",
    "doIt": f"CALL apoc.cypher.doIt('MERGE (:Order {ROW}) MERGE (:Order {ROW})', {{k: k, p: p}}) "
            "YIELD value FINISH",
    "edge": ENDS + f"CREATE (a)-[:Follows {{k: k, {ENTRIES}}}]->(a)",
    "edge MERGE": ENDS + f"UNWIND [1, 2] AS i MERGE (a)-[:Follows {{k: k, {ENTRIES}}}]->(a)",
}


def literal(value):
    if isinstance(value, dict):
        return "{" + ", ".join(f"{name}: {literal(each)}" for name, each in value.items()) + "}"
    return json.dumps(value)


class OrdersCase(FolderCase):
    def setUp(self):
        super().setUp()
        self.enterContext(warnings.catch_warnings(action="ignore", category=braid.LoadWarning))
        self.graph = self.enterContext(braid.connect(self.path))
        names, cells = ",".join(COLUMNS), ",".join(case[0] for case in COLUMNS.values())
        self.load("Order", f"id,{names}\n1,{cells}\n2,{cells}\n")
        self.load("Follows", f"from,to,{names}\n1,2,{cells}\n", from_type="Order", to_type="Order")

    def load(self, label, text, suffix=".csv", **options):
        path = self.folder / (label + suffix)
        path.write_text(text)
        self.graph.load(path, label, **{"infer": True} | options)

    def set(self, change, **params):
        self.graph.execute("MATCH (o:Order {id: 1}) SET " + change, params)

    def stored(self, name, pattern="(o:Order {id: 1})"):
        return list(map(repr, self.graph.query(f"MATCH {pattern} RETURN o.{name}").column()))


class EveryWay(OrdersCase):
    def setUp(self):
        super().setUp()
        self.numbers = itertools.count(10)
        self.written = {}

    def statements(self, interface, source="$p"):
        for way, text in WAYS.items():
            self.written[number := next(self.numbers)] = interface, way
            yield f"WITH '{number}' AS k, {source} AS p {text}"

    def write(self, interface, call):
        for text in self.statements(interface):
            with self.subTest(text):
                call(text, {"p": GIVEN})

    def assert_one_result(self):
        rows = self.graph.query(
            "MATCH (n:Order) WHERE n.id > 2 RETURN n.id AS k, properties(n) AS p UNION ALL "
            "MATCH ()-[e:Follows]->() WHERE e.k IS NOT NULL RETURN toInteger(e.k) AS k, "
            "properties(e) AS p")
        self.assertEqual(sorted(self.written[k] for k, _ in rows), sorted(self.written.values()))
        for number, properties in rows:
            self.assertEqual({name: repr(properties[name]) for name in COLUMNS}, STORED,
                             self.written[number])

    def test_a_program_stores_the_type_of_the_column(self):
        self.write("Python", self.graph.execute)
        for text in self.statements("literal", literal(GIVEN)):
            self.graph.execute(text)
        for text in self.statements("frame", "$rows[0]"):
            self.graph.execute(text, {"rows": pd.DataFrame([GIVEN])})
        self.graph.close()
        with contextlib.closing(CGraph(self.path)) as graph:
            self.write("C", graph.mutate)
        self.graph = self.enterContext(braid.open(self.path))
        self.assert_one_result()

    def test_a_client_stores_the_type_of_the_column(self):
        self.graph.close()
        self.write("command", lambda text, params: self.cli(
            "mutate", "g", "-e", text, "--params", json.dumps(params)))
        calls = [{"jsonrpc": "2.0", "id": number, "method": "tools/call",
                  "params": {"name": "mutate",
                             "arguments": {"query": text, "params": {"p": GIVEN}}}}
                 for number, text in enumerate(self.statements("MCP"))]
        subprocess.run([BRAID, "mcp", self.path], text=True, check=True, capture_output=True,
                       input="".join(json.dumps(call) + "\n" for call in calls), timeout=TIMEOUT)
        server = self.serve(self.path, "--bolt", "127.0.0.1:0")
        self.write("HTTP", lambda text, params: server.request(
            "POST", "/graphs/g/mutate", {"query": text, "params": params}))
        with contextlib.closing(Client(server.bolt)) as client:
            self.write("Bolt", client.log_on().run)
        self.graph = self.enterContext(braid.open(server.url))
        self.assert_one_result()

    def test_a_load_of_json_stores_the_same(self):
        self.load("Order", json.dumps([GIVEN | {"id": 3}]), ".json", infer=False)
        self.load("Order", json.dumps(GIVEN | {"id": 4.0}), ".jsonl", infer=False)
        for key in (3, 4):
            for name, stored in (STORED | {"id": repr(key)}).items():
                self.assertEqual(self.stored(name, f"(o:Order {{id: {key}}})"), [stored])


class LoadedColumn(OrdersCase):
    def test_a_value_that_a_load_refuses_is_refused(self):
        for name, value in [("day", "unknown"), ("day", "2026-02-30"), ("day", "01/02/2026"),
                            ("day", "2026-05-01T10:00"), ("at", "soon"), ("fee", "€2")]:
            self.fails(braid.InvalidError, self.load, "Order", json.dumps([{"id": 3, name: value}]),
                       ".json", infer=False)
            for text in (f"CREATE (:Order {{{name}: $v}})", f"MERGE (:Order {{{name}: $v}})",
                         f"MATCH (o:Order) SET o.{name} = $v"):
                error = self.fails(braid.TypeCheckError, self.graph.execute, text, {"v": value})
                self.assertEqual((error.details["type"], error.details["field"]), ("Order", name))
                self.assertIn("toString()", error.details["remedy"])
            self.set(f"o.{name} = toString($v)", v=value)
            self.assertEqual(self.stored(name), [repr(value)])

    def test_text_that_a_load_would_have_to_guess_is_refused(self):
        for name, value in [("price", "1,200"), ("day", "01.02.2026")]:
            self.fails(braid.TypeCheckError, self.set, f"o.{name} = $v", v=value)

    def test_a_conversion_states_the_type_of_its_own_value_only(self):
        for text in ["SET o.day = toString(d), o.spelled = d",
                     "WITH o, d, toString(d) AS t SET o += {day: t, spelled: d}",
                     "WITH o, d, {spelled: d} AS m SET o += m {.*, day: toString(d)}",
                     "SET o['day'] = toString(d), o.spelled = coalesce(date(null), toLower(d))",
                     "CALL apoc.create.setProperties(o, ['day', 'spelled'], [toString(d), d]) "
                     "YIELD node FINISH",
                     "REMOVE o:Order SET o.day = toString(d), o.spelled = d SET o:Order"]:
            self.set("o.day = null, o.spelled = null")
            self.graph.execute("MATCH (o:Order {id: 1}) WITH o, '2026-05-01' AS d " + text)
            self.assertEqual(self.stored("day") + self.stored("spelled"),
                             ["'2026-05-01'", repr(MAY)], text)
        self.set("o.count = toFloat(3), o.price = toInteger(3.0)")
        self.assertEqual(self.stored("count") + self.stored("price"), ["3.0", "3"])

    def test_a_column_of_any_type_converts_nothing(self):
        schema = self.graph.schema()
        self.graph.apply_schema(schema.replace("column(day, date)", "column(day, any)"))
        self.set("o.day = 'unknown'")
        self.assertEqual(self.stored("day"), ["'unknown'"])

    def test_merge_finds_a_row_that_holds_the_text(self):
        self.set("o.day = toString('2026-05-01')")
        self.graph.execute("MERGE (:Order {day: '2026-05-01'})")
        self.graph.execute("CALL apoc.merge.node(['Order'], {day: '2026-05-01'})")
        for _ in range(2):
            self.graph.execute("MERGE (:Order {day: toString('unknown')})")
        self.assertEqual(sorted(self.stored("day", "(o:Order)")),
                         ["'2026-05-01'", "'unknown'", repr(dt.date(2026, 1, 31))])

    def test_merge_refuses_to_repeat_a_row_that_holds_another_spelling(self):
        self.set("o.count = toString(3), o.day = toString('31.05.2026')")
        for name, text in [("count", "3"), ("day", "31.05.2026")]:
            for merge in (f"MERGE (:Order {{{name}: $v}})",
                          f"CALL apoc.merge.node(['Order'], {{{name}: $v}})"):
                error = self.fails(braid.TypeCheckError, self.graph.execute, merge, {"v": text})
                self.assertIn(f"SET n.{name} = n.{name}", error.details["remedy"])
            self.set(f"o.{name} = o.{name}")
            self.graph.execute(f"MERGE (:Order {{{name}: $v}})", {"v": text})
        self.assertEqual(self.stored("id", "(o:Order)"), ["1", "2"])

    def test_a_refresh_keeps_a_correction_of_a_number_that_only_changes_its_type(self):
        path = self.path.with_name("items.json")
        path.write_text(json.dumps([{"id": n, "size": 2, "all": [1]} for n in (1, 2, 3)]))
        self.graph.load(path, infer=True)
        self.graph.execute("MATCH (n:Item {id: 1}) SET n.size = 5, n.all = [7]")
        self.graph.execute("MATCH (n:Item {id: 2}) DELETE n")
        self.graph.apply_schema(self.graph.schema().replace("(size, long)", "(size, double)")
                                .replace("long[]", "double[]"))
        self.graph.refresh("items")
        self.assertEqual(self.stored("size", "(o:Item)"), ["5", "2.0"])
        self.assertEqual(self.stored("all", "(o:Item)"), ["[7]", "[1.0]"])

    def test_the_times_of_a_frame_make_columns_of_their_type(self):
        times = pd.to_datetime(pd.Series(["2026-01-05 10:00", "2026-01-06 11:00"]))
        self.graph.load({"Pay": pd.DataFrame({"id": [1, 2], "day": times.dt.date, "local": times,
                                              "utc": times.dt.tz_localize("UTC")})})
        values = {"day": "2026-05-01", "time": "2026-05-01T10:00:00"}
        self.graph.execute("MATCH (o:Pay {id: 1}) SET o.day = $day, o.local = $time, o.utc = $time",
                           values)
        for _ in range(2):
            self.graph.execute("MERGE (:Pay {id: 3, day: $day, local: $time, utc: $time})", values)
        local = dt.datetime(2026, 5, 1, 10)
        for name, stored in [("day", MAY), ("local", local), ("utc", local.replace(tzinfo=dt.UTC))]:
            self.assertEqual(self.stored(name, "(o:Pay) WHERE o.id <> 2"), [repr(stored)] * 2)

    def test_a_key_that_is_text_names_the_same_row(self):
        self.graph.execute("MERGE (o:Order {id: '1'}) SET o.name = 'Bo'")
        self.assertEqual(self.stored("name"), ["'Bo'"])
        self.fails(braid.ConflictError, self.graph.execute, "CREATE (:Order {id: '2'})")

    def test_a_later_label_leaves_the_pattern_of_a_merge_as_it_is(self):
        for _ in range(2):
            self.graph.execute("MERGE (o:Draft {day: '2026-05-01'}) SET o:Order")
        self.assertEqual(self.stored("day", "(o:Draft)"), ["'2026-05-01'"])

    def test_labels_whose_columns_disagree_need_a_conversion(self):
        self.load("Note", "id,day\n7,soon\n8,later\n")
        text = "CREATE (:Order:Note {day: %s, count: '3'})"
        self.fails(braid.TypeCheckError, self.graph.execute, text % "'2026-05-01'")
        self.graph.execute(text % "date('2026-05-01')")
        self.assertEqual(self.stored("count", "(o:Order:Note)"), ["3"])

    def test_a_later_row_reads_the_converted_value(self):
        self.graph.execute("MATCH (o:Order {id: 1}) UNWIND ['2026-05-01', '2026-06-01'] AS d "
                           "SET o.month = o.day.month, o.day = d")
        self.set("o.days = o.days + '2026-05-01'")
        self.assertEqual(self.stored("month") + self.stored("days"),
                         ["5", repr([dt.date(2026, 1, 31), MAY])])

    def test_a_missing_value_removes_the_property(self):
        self.set("o.day = '', o.count = 'NA', o.name = ''")
        self.assertEqual(self.stored("day") + self.stored("count") + self.stored("name"),
                         ["None", "None", "''"])

    def test_values_that_are_written_back_change_nothing(self):
        self.set("o.day = toString('unknown'), o.name = date('2026-05-01'), o.count = toFloat(3), "
                 "o.whole = 9007199254740993, o.price = 0.0 / 0.0")
        commits = len(self.graph.log())
        given = json.loads(self.cli("query", "g", "--format", "jsonl", "--json-safe-integers", "-e",
                                    "MATCH (o:Order {id: 1}) RETURN properties(o) AS p"))
        text = "MATCH (o:Order {id: 1}) SET o += $p"
        self.graph.command("mutate", query=text, params=given)
        self.fails(braid.TypeCheckError, self.graph.command, "mutate", query=text,
                   params={"p": {"whole": 9007199254740992}})
        self.assertEqual(len(self.graph.log()), commits)

    def test_extended_json_and_the_timestamps_of_a_frame_are_dates(self):
        self.graph.command("mutate", query="CREATE (:Order {id: 3, day: $d})",
                           params={"d": {"$date": "2026-05-01"}})
        self.graph.execute("UNWIND $rows AS row CREATE (:Order {id: 4, day: row.day})",
                           {"rows": pd.DataFrame({"day": pd.to_datetime(["2026-05-01"])})})
        self.assertEqual(self.stored("day", "(o:Order WHERE o.id > 2)"), [repr(MAY)] * 2)

    def test_load_csv_and_batches_convert_their_fields(self):
        (self.folder / "more.csv").write_text("id,day\n2,2026-05-01\n3,2026-05-01\n3,2026-05-01\n")
        self.graph.close()
        self.cli("mutate", "g", "-e",
                 "LOAD CSV WITH HEADERS FROM 'file:///more.csv' AS row CALL (row) { "
                 "MERGE (o:Order {id: row.id}) SET o.day = row.day } IN TRANSACTIONS OF 2 ROWS")
        self.graph = self.enterContext(braid.open(self.path))
        self.assertEqual(self.stored("day", "(o:Order WHERE o.id > 1)"), [repr(MAY)] * 2)

    def test_an_algorithm_writes_the_type_of_the_column(self):
        self.graph.execute("CALL gds.graph.project('orders', 'Order', 'Follows')")
        self.graph.execute("CALL gds.degree.write('orders', {writeProperty: 'count'})")
        self.assertEqual(self.stored("count"), ["1"])

    def test_a_retry_through_another_interface_is_replayed(self):
        text, params = "CREATE (:Order {id: 3, day: $d})", {"d": "2026-05-01"}
        self.graph.mutate(text, params, key="once")
        self.assertTrue(self.graph.command("mutate", query=text, params=params,
                                           idempotency_key="once")["replayed"])


class OtherProperty(FolderCase):
    """Of 1,200 visits, only the last five have a value."""

    def setUp(self):
        super().setUp()
        self.graph = self.enterContext(braid.connect(self.path))
        self.graph.execute(
            "UNWIND range(1, 1200) AS i CREATE (v:Visit {n: i}) WITH v WHERE v.n > 1195 "
            "SET v.day = date('2026-01-31'), v.stay = {nights: [{day: date('2026-01-31')}]}")

    def stores(self):
        """The types that the text of a date gets alone and inside a map."""
        [row] = self.graph.command(
            "mutate", params={"d": "2026-05-01"},
            query="CREATE (v:Visit {day: $d, stay: {nights: [{day: $d}]}}) "
                  "WITH v, [v.day IS :: DATE, v.stay.nights[0].day IS :: DATE] AS dates "
                  "DELETE v RETURN dates")["rows"]
        return row["dates"]

    def assert_dates(self, expected):
        self.assertEqual(self.stores(), [expected] * 2)
        self.graph.command("optimize")
        self.assertEqual(self.stores(), [expected] * 2)

    def test_one_row_of_another_type_counts_until_it_is_deleted(self):
        self.assert_dates(True)
        self.graph.execute("MATCH (v:Visit {n: 1200}) "
                           "SET v.day = 'unknown', v.stay = {nights: [{day: 'unknown'}]}")
        self.assert_dates(False)
        self.graph.execute("MATCH (v:Visit {n: 1200}) DELETE v")
        self.assert_dates(True)

    def test_the_earlier_writes_of_a_transaction_count(self):
        with self.graph.transaction() as transaction:
            transaction.execute("CREATE (:Visit {due: date('2026-01-31')})")
            transaction.execute("CREATE (:Visit {due: $d})",
                                {"d": "2026-05-01", "@notation": "json"})
        self.assertEqual(
            self.graph.query("MATCH (v:Visit) WHERE v.due IS :: DATE NOT NULL RETURN count(*)")
            .scalar(), 2)

    def test_a_time_may_lack_its_zone_only_if_all_stored_times_are_in_utc(self):
        create = "CREATE (:Visit {n: 0, at: %s})"
        arguments = {"query": create % "$t", "params": {"t": "2026-05-01T10:00"}}
        self.graph.execute(create % "datetime('2026-01-31T10:00:00.123456Z')")
        self.graph.command("mutate", **arguments)
        self.assertIn(dt.datetime(2026, 5, 1, 10, tzinfo=dt.UTC),
                      self.graph.query("MATCH (v:Visit {n: 0}) RETURN v.at").column())
        self.graph.execute(create % "datetime('2026-01-31T10:00:00.123456+01:00')")
        self.fails(braid.TypeCheckError, self.graph.command, "mutate", **arguments)

    def test_hidden_rows_do_not_count(self):
        self.graph.execute("CREATE (:Visit {secret: true, day: 'unknown', due: date('2026-01-31'), "
                           "stay: {nights: [{day: 'unknown'}]}})")
        self.assertEqual(self.stores(), [False, False])
        self.graph.close()
        (self.folder / "policy.json").write_text(json.dumps({
            "version": 1, "rules": [{"id": "all", "allow": {"actors": "*", "actions": ["*"]}}],
            "row_rules": [{"actors": "*", "type": "Visit", "where": "row.secret IS NULL"}]}))
        token = self.cli("identity", "add-token", "identities.yaml", "--actor", "ann").strip()
        server = self.serve(self.path, "--identities", "identities.yaml", "--policy", "policy.json")
        self.graph = self.enterContext(braid.open(server.url + "/graphs/g", token=token))
        self.assertEqual(self.stores(), [True, True])
        done = self.graph.command("mutate", params={"d": "2026-05-01"},
                                  query="CREATE (v:Visit {due: $d}) RETURN v.due IS :: DATE AS v")
        self.assertEqual(done["rows"], [{"v": False}])


if __name__ == "__main__":
    unittest.main()
