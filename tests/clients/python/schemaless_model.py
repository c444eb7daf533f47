# SPDX-License-Identifier: Apache-2.0
"""A model of a schemaless graph, and a test case that compares queries with it.

A model is a dictionary from ids to rows. A row is replaced, never changed, so a copy is cheap.
"""

import collections
import datetime as dt
import math
import operator
import random
import typing
import warnings
import zoneinfo

import braid
from python_case import FolderCase

EPOCH = dt.datetime(1970, 1, 1, tzinfo=dt.UTC)
# An index stores 256 bytes of a key.
LONG = "long " * 60
# The kinds that have a column type of their own.
SCALARS = [
    False, True, 0, 1, -1, 2**53 + 1, 2**63 - 1, -2**63,
    0.0, -0.0, 1.0, 0.1, 2.0**53, 5e-324, -1.7976931348623157e308, math.inf, -math.inf, math.nan,
    "", "1", "true", "a", "a\0", "é", "€😀", LONG + "a", LONG + "b",
    dt.date.min, dt.date(1969, 12, 31), dt.date(1970, 1, 2), dt.date.max,
    EPOCH - dt.timedelta(milliseconds=1), EPOCH + dt.timedelta(milliseconds=1),
    dt.datetime(9999, 12, 31, tzinfo=dt.UTC)]
VALUES = [
    *SCALARS, 2**64 - 1, b"", b"a", b"\0\xff",
    braid.Temporal("date", "+999999999-12-31"),
    dt.datetime(2020, 1, 1, 0, 0, 0, 1, tzinfo=dt.UTC), dt.datetime(2021, 2, 3, 4, 5),
    dt.datetime(2022, 1, 1, tzinfo=dt.timezone(dt.timedelta(hours=-3))),
    dt.datetime(2023, 7, 1, tzinfo=zoneinfo.ZoneInfo("Europe/Oslo")),
    braid.Temporal("localtime", "01:02:03.000000004"), dt.time(1, 2), dt.time(3, tzinfo=dt.UTC),
    dt.timedelta(0), dt.timedelta(1, 2, 3), braid.Temporal("duration", "P1M"),
    braid.Point(7203, 1.0, 2.0), braid.Point(4979, 10.75, 59.91, -3.0),
    [], [1], [1.0], [0.25, -0.0, 1e300], ["a", ""], [1, "a", [True, dt.date.min]],
    {}, {"a": 1, "b": {"c": [1.0]}}, {"$date": "next week"}]
# In the order of ORDER BY.
FAMILIES = [dt.datetime, dt.date, str, bool, float]
COMPARISONS = {"<": operator.lt, "<=": operator.le, ">": operator.gt, ">=": operator.ge}


class Row(typing.NamedTuple):
    """An edge has `ends`, and its type is its only label."""

    labels: frozenset
    data: dict
    ends: tuple = ()

    def having(self, **data):
        """None removes a property."""
        return self._replace(data={name: value for name, value in (self.data | data).items()
                                   if value is not None})


def node(labels, data):
    return Row(frozenset(labels), {}).having(**data)


def edge(kind, source, target, data):
    return Row(frozenset([kind]), {}, (source, target)).having(**data)


def records(model):
    return [{"id": key, "edge": min(row.labels), "from": row.ends[0], "to": row.ends[1],
             "data": row.data} if row.ends else
            {"id": key, "labels": sorted(row.labels), "data": row.data}
            for key, row in model.items()]


def exact(value):
    """Text that tells 1 from 1.0 and True, and 0.0 from -0.0. NaN equals itself."""
    return repr(sorted(value.items()) if type(value) is dict else value) + type(value).__name__


def family(value):
    return float if type(value) is int else type(value)


def group(value):
    """Equal for the values that Cypher groups together."""
    if type(value) is list:
        return list, tuple(map(group, value))
    if type(value) is dict or value != value:
        return exact(value)
    return family(value), value


def sort_key(value):
    """Requires: a kind of SCALARS, or None."""
    if value is None:
        return (len(FAMILIES),)
    return FAMILIES.index(family(value)), value != value, value if value == value else 0


def compares(value, test, bound):
    if type(value) is dt.datetime and value.tzinfo is None:
        value = value.replace(tzinfo=dt.UTC)
    return family(value) is family(bound) and test(value, bound)


def merged(base, ours, theirs):
    """The three-way merge of models, or None if they conflict."""
    def pick(old, one, other):
        if exact(one) == exact(old):
            return other
        if exact(other) in (exact(old), exact(one)):
            return one
        raise LookupError

    def merge_row(old, one, other):
        if one is old or other is old:
            return other if one is old else one
        if None in (old, one, other):
            raise LookupError
        labels = (one.labels & other.labels) | ((one.labels | other.labels) - old.labels)
        return Row(labels, {}, old.ends).having(**{
            name: pick(old.data.get(name), one.data.get(name), other.data.get(name))
            for name in one.data | other.data})

    try:
        rows = {key: merge_row(base.get(key), ours.get(key), theirs.get(key))
                for key in ours | theirs}
    except LookupError:
        return None
    return {key: row for key, row in rows.items() if row is not None}


def varied_data(chance, k):
    """`any` has a column of each kind. Of `odd`, only the integers are frequent enough for one."""
    data = {"any": chance.choice(VALUES), "mixed": chance.choice(SCALARS),
            "odd": VALUES[k // 100] if k % 100 == 7 and k < 100 * len(VALUES) else k % 50,
            "word": chance.choice(["", "tea", "bread", "ÿ"]), "real": chance.uniform(-9, 9),
            "text": f"é{chance.getrandbits(40):x}"}
    return {"k": k, f"rare{k % 700}": chance.choice(VALUES), "band": 1 if 99 < k < 999 else None,
            **{name: value for name, value in data.items() if chance.random() < 0.9}}


def varied_model(nodes, edges=0, first=0):
    """A table needs 8,192 rows or 1 MiB to be shredded."""
    chance = random.Random(first)
    keys = range(first, first + nodes)
    model = {f"n{k:06}": node(chance.choice(["", "A", "A", "B", "AB"]),
                              varied_data(chance, k) if k % 1000 != 999 else {}) for k in keys}
    for k in range(first, first + edges):
        source, target = (f"n{end:06}" for end in chance.choices(keys, k=2))
        model[f"e{k:06}"] = edge(chance.choice("RRS"), source, target, varied_data(chance, k))
    return model


class ModelCase(FolderCase):
    """`self.model` is that of the branch main of `self.graph`."""

    def setUp(self):
        super().setUp()
        # The checks ask on purpose for absent names and for values of other types.
        self.enterContext(warnings.catch_warnings(action="ignore", category=braid.QueryWarning))

    def start(self, model):
        self.graph = self.enterContext(braid.init(self.path))
        self.model = dict(model)
        return self.graph.load(records(model)).commit

    def reopen(self):
        self.graph.close()
        self.graph = self.enterContext(braid.open(self.path))

    def in_new_process(self):
        self.graph.close()
        self.graph = self.enterContext(braid.open(self.serve(self.path).url))

    def files_with(self, text, pattern="**/*"):
        return {path for path in self.path.glob(pattern)
                if path.is_file() and text in path.read_bytes()}

    def shredded_files(self):
        return self.files_with(b"+packed+shredded", "objects/fragments/*/*.arrow")

    def assert_shredded(self, tables=1):
        self.assertGreaterEqual(len(self.shredded_files()), tables)
        self.assertGreaterEqual(len(self.files_with(b"BRAIDIX2", "objects/index/*/*.idx")), tables)

    def assert_verifies(self):
        self.assertEqual(self.graph.command("verify")["findings"], [])

    def assert_same(self, found, expected, what):
        """In any order. It is faster than assertCountEqual, and its message is short."""
        found, expected = collections.Counter(found), collections.Counter(expected)
        self.assertEqual((list(found - expected)[:5], list(expected - found)[:5]), ([], []),
                         f"(extra, missing) of {what}")

    def update(self, graph, model, changes):
        """`changes` has the properties to set, by id. The rows must have the property `k`."""
        for pattern, is_edge in (("(n {k: row.k})", False), ("()-[n {k: row.k}]->()", True)):
            rows = [{"k": model[key].data["k"], "data": data} for key, data in changes.items()
                    if bool(model[key].ends) == is_edge]
            if rows:
                graph.execute(f"UNWIND $rows AS row MATCH {pattern} SET n += row.data",
                              {"rows": rows})
        model.update({key: model[key].having(**data) for key, data in changes.items()})

    def check_names(self, graph=None, model=None):
        graph, rows = graph or self.graph, (model or self.model).values()
        for procedure, names in (
                ("labels", (row.labels for row in rows if not row.ends)),
                ("relationshipTypes", (row.labels for row in rows if row.ends)),
                ("propertyKeys", (row.data for row in rows))):
            self.assert_same(graph.execute(f"CALL db.{procedure}()").column(), set().union(*names),
                             procedure)

    def nodes(self, graph=None, model=None, label=None):
        return Selection(self, graph or self.graph, model or self.model, False, label)

    def edges(self, graph=None, model=None, label=None):
        return Selection(self, graph or self.graph, model or self.model, True, label)


class Selection:
    """The nodes or the edges of a graph, or those with one label. Each method is a check."""

    def __init__(self, case, graph, model, is_edge, label):
        self.case, self.graph, self.is_edge = case, graph, is_edge
        self.rows = {key: row for key, row in model.items()
                     if bool(row.ends) == is_edge and (label is None or label in row.labels)}
        inner = "n" if label is None else f"n:`{label}`"
        self.match = f"MATCH ()-[{inner}]->()" if is_edge else f"MATCH ({inner})"

    def query(self, rest, **params):
        return self.graph.execute(f"{self.match} {rest}", params).fetchall()

    def values(self, name):
        return {key: row.data[name] for key, row in self.rows.items() if name in row.data}

    def finds(self, condition, expected, **params):
        found = self.query(f"WHERE {condition} RETURN elementId(n)", **params)
        self.case.assert_same((key for (key,) in found), expected,
                              f"{self.match} WHERE {condition} with {params}")

    def members(self):
        self.finds("true", list(self.rows))
        self.case.assertEqual(self.query("RETURN count(*)"), [(len(self.rows),)], self.match)

    def elements(self):
        found = [(n.id, (n.type,), exact(n.properties), (n.source, n.target)) if self.is_edge else
                 (n.id, n.labels, exact(n.properties), ()) for (n,) in self.query("RETURN n")]
        self.case.assert_same(found, [(key, tuple(sorted(row.labels)), exact(row.data), row.ends)
                                      for key, row in self.rows.items()], self.match)

    def functions(self):
        labels = "[type(n)]" if self.is_edge else "labels(n)"
        found = self.query(f"RETURN elementId(n), {labels}, keys(n), properties(n)")
        self.case.assert_same(
            ((key, *sorted(labels), None, *sorted(names), exact(data))
             for key, labels, names, data in found),
            ((key, *sorted(row.labels), None, *sorted(row.data), exact(row.data))
             for key, row in self.rows.items()), self.match)

    def projection(self, name):
        found = self.query(f"RETURN elementId(n), n.`{name}`")
        self.case.assert_same(((key, exact(value)) for key, value in found),
                              ((key, exact(row.data.get(name))) for key, row in self.rows.items()),
                              name)
        self.finds(f"n.`{name}` IS NOT NULL", list(self.values(name)))

    def equality(self, name, probes, scans=False):
        """With `scans`, the condition is one that no index serves."""
        groups = collections.defaultdict(list)
        for key, value in self.values(name).items():
            groups[group(value)].append(key)
        operand = f"coalesce(n.`{name}`, n.absent)" if scans else f"n.`{name}`"
        for probe in probes:
            self.finds(f"{operand} = $v", groups[group(probe)] if probe == probe else [], v=probe)

    def ranges(self, name, bounds):
        values = self.values(name)
        for bound in bounds:
            for sign, test in COMPARISONS.items():
                self.finds(f"n.`{name}` {sign} $v", (
                    key for key, value in values.items() if compares(value, test, bound)), v=bound)
            if type(bound) is str:
                self.finds(f"n.`{name}` STARTS WITH $v", (
                    key for key, value in values.items() if compares(value, str.startswith, bound)),
                    v=bound)

    def order(self, name):
        """With a limit and without nulls, the rows can come from the index."""
        everything = sorted(sort_key(row.data.get(name)) for row in self.rows.values())
        present = everything[:len(self.values(name))]
        for where, keys, limit in (("", everything, 10**6), ("", everything, 40),
                                   (f"WHERE n.`{name}` IS NOT NULL", present, 40)):
            for direction, step in (("ASC", 1), ("DESC", -1)):
                text = f"{where} RETURN elementId(n) ORDER BY n.`{name}` {direction} LIMIT {limit}"
                found = [key for (key,) in self.query(text)]
                self.case.assertEqual(len(found), len(set(found)), text)
                self.case.assertTrue([sort_key(self.rows[key].data.get(name)) for key in found]
                                     == keys[::step][:limit], text)

    def grouping(self, name):
        counts = collections.Counter(group(row.data.get(name)) for row in self.rows.values())
        found = self.query(f"RETURN n.`{name}`, count(*)")
        self.case.assert_same(((group(value), count) for value, count in found), counts.items(),
                              f"the groups of {name}")
