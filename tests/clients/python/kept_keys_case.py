# SPDX-License-Identifier: Apache-2.0
"""A test case for updates that write index entries only for the properties that they change.

An unchanged property is then found through an entry of an earlier version of its row.
"""

import math
import random
import shutil

import braid
from schemaless_model import LONG, ModelCase, edge, node, records

# Among them are different values with the same index key.
CHOICES = [0.0, -0.0, 1, 1.0, 2, math.nan, True, "x", LONG + "a", LONG + "b", [1], [1.0]]
NAMES = ["a", "b", "c"]
LABELS = ["Red", "Blue"]
# Only these nodes and edges change. The nodes are the ends of no edge.
NODES = [f"n{k}" for k in range(60)]
EDGES = [f"e{k}" for k in range(30)]


def random_data(chance, k):
    return {"k": k} | {name: chance.choice([*CHOICES, None]) for name in NAMES}


def random_node(chance, k):
    return node(["Item", *chance.sample(LABELS, chance.randrange(3))], random_data(chance, k))


def ballast(text):
    """With 60,000 bytes each, these rows make a commit write a shredded fragment."""
    return {f"z{i}": node(["Ballast"], {"pad": text}) for i in range(20)}


class KeptKeysCase(ModelCase):
    def begin(self, seed, is_shredded):
        """Unless the nodes are shredded, only kept keys raise the graph to format 14."""
        self.chance = chance = random.Random(seed)
        self.path = self.folder / f"g{seed}"
        model = {key: random_node(chance, k) for k, key in enumerate(NODES)}
        model |= ballast("." * 60_000 if is_shredded else "")
        model |= {key: edge(chance.choice("RS"), f"z{k % 20}", "z0", random_data(chance, k))
                  for k, key in enumerate(EDGES)}
        self.start(model)
        if is_shredded:
            self.assert_shredded()
        else:
            self.assertEqual(self.shredded_files(), set())

    def check(self, graph=None, model=None):
        for rows in (self.nodes(graph, model), self.edges(graph, model)):
            for name in NAMES:
                rows.equality(name, CHOICES)
                rows.ranges(name, [1])
            rows.ranges("k", [20])
        for label in (*LABELS, "Item"):
            self.nodes(graph, model, label).members()
        self.edges(graph, model, "R").members()
        items = self.nodes(graph, model, "Item")
        items.elements()
        items.order("k")
        self.nodes(graph, model, "Red").equality("a", CHOICES[::3])
        self.check_names(graph, model)

    def check_to_the_end(self):
        """Also after a replay of the log, and after each kind of maintenance."""
        self.check()
        self.assert_verifies()
        self.graph.close()
        shutil.rmtree(self.path / "state")
        self.reopen()
        self.check()
        self.graph.command("cleanup", keep=1, yes=True)
        self.check()
        self.graph.command("optimize", all=True)
        self.check()
        self.assert_verifies()

    def assign(self, graph, model, keys, **data):
        self.update(graph, model, dict.fromkeys(keys, data))

    def relabel(self, graph, model, keys, label, is_added):
        clause = "SET" if is_added else "REMOVE"
        graph.execute(f"MATCH (n:Item) WHERE n.k IN $ks {clause} n:{label}",
                      {"ks": [model[key].data["k"] for key in keys]})
        for key in keys:
            labels = model[key].labels
            model[key] = model[key]._replace(
                labels=labels | {label} if is_added else labels - {label})

    def delete(self, graph, model, keys):
        graph.execute("MATCH (n:Item) WHERE n.k IN $ks DELETE n",
                      {"ks": [model.pop(key).data["k"] for key in keys]})

    def put(self, graph, model, rows, mode):
        graph.load(records(rows), mode=mode)
        model.update(rows)

    def merge_frame(self, graph, model, keys, name, value):
        """`Rows` is a source of Arrow batches that needs no other package."""
        if type(value) in (int, float):  # a whole number would take the type of the stored ones
            value += 0.5
        with braid.connect() as other:
            frame = other.query(f"UNWIND $keys AS key RETURN key AS `@id`, $value AS {name}",
                                {"keys": keys, "value": value})
            graph.load(frame, "Item", mode="merge", infer=False)
        model.update({key: model[key].having(**{name: value}) for key in keys})
