# SPDX-License-Identifier: Apache-2.0
"""Schemaless tables at the limits of what is stored as columns and counted in the footer."""

import random
import unittest

from schemaless_model import LONG, SCALARS, VALUES, ModelCase, node, varied_data
from tiers import extended


class Shapes(ModelCase):
    def check(self, datas, names, labels=lambda _: "A"):
        self.start({f"n{k:06}": node(labels(k), data) for k, data in enumerate(datas)})
        self.assert_shredded()
        rows = self.nodes()
        rows.elements()
        self.check_names()
        for name in names:
            rows.projection(name)
            rows.equality(name, list(rows.values(name).values())[:3])
        self.assert_verifies()

    def test_ten_thousand_rare_properties(self):
        self.check(({"k": k, f"p{k}": VALUES[k % len(VALUES)]} for k in range(10_000)),
                   ["k", "p0", "p5000", "p9999", "p10000"])

    def test_frequent_property_after_more_names_than_the_writer_counts(self):
        self.check(({f"{k:x}{letter}": 1 for letter in "uvwxyz"} if k < 5600 else {"late": k}
                    for k in range(8300)), ["0u", "15dfz", "late"])

    def test_more_frequent_properties_than_columns(self):
        self.check(({f"p{i}": [k * i, k / 2, f"s{k % 9}"][i % 3]
                     for i in range(400) if (k + i) % (2 + i // 100)} for k in range(500)),
                   ["p0", "p1", "p2", "p150", "p255", "p256", "p399"])

    def test_properties_around_the_least_count_for_a_column(self):
        self.check(({f"p{count}": k for count in range(62, 67) if k % 100 == 0 and k < 100 * count}
                    for k in range(8192)), [f"p{count}" for count in range(62, 67)])

    def test_unusual_names(self):
        names = ["", " ", "@id2", "a", "a.b", "é😀", LONG + "a", LONG + "b"]
        self.check(({names[k % 8]: k // 8, names[k // 8 % 8]: "x"} for k in range(8300)), names[1:])

    def test_no_properties(self):
        self.check([{}] * 8300, ["k"], lambda _: "")

    def test_large_values(self):
        self.check(({"k": k, "text": f"{k}é" * (k * 300), "list": [k / 2] * (k * 30)}
                    for k in range(60)), ["text", "list"])

    def test_many_sets_of_labels(self):
        def labels(k):
            return [f"L{bit}" for bit in range(14) if k >> bit & 1] + [f"Run{k // 1000}"]

        self.check(({"k": k} for k in range(8300)), ["k"], labels)
        for label in ("L0", "L6", "L13", "Run0", "Run4", "Run8", "Absent"):
            self.nodes(label=label).members()
        self.nodes().finds("n:L1:L12 AND NOT n:L0", (
            key for key, row in self.model.items() if row.data["k"] & 0x1003 == 0x1002))
        self.graph.execute("MATCH (n:Run4) WHERE n.k % 2 = 0 REMOVE n:Run4 SET n:Run0")
        self.graph.execute("MATCH (n:Run8) WHERE n.k > 8100 DELETE n")
        for k in range(4000, 5000, 2):
            self.model[f"n{k:06}"] = node({*labels(k), "Run0"} - {"Run4"}, {"k": k})
        for k in range(8101, 8300):
            del self.model[f"n{k:06}"]
        for _ in range(2):
            for label in ("L0", "Run0", "Run4", "Run8"):
                self.nodes(label=label).members()
            self.graph.command("optimize")

    def test_more_labels_than_the_footer_counts(self):
        self.check(({"k": k} for k in range(8300)), [], lambda k: ["All", f"Label number {k}"])
        self.assertEqual(self.files_with(b"braid.labels", "objects/fragments/*/*"), set())
        for label in ("All", "Label number 0", "Label number 8299", "Label number 8300"):
            self.nodes(label=label).members()

    def test_label_lists_over_512_bytes(self):
        # A list is coded if it has at most 512 bytes, with one for its count and for each length.
        stem = [letter * 100 for letter in "ABCDE"]
        lists = {100: [*stem, "F" * 5], 4500: [*stem, "F" * 6],
                 8299: [f"Label{i:03}" for i in range(200)]}
        self.check(({"k": k} for k in range(8300)), ["k"],
                   lambda k: lists.get(k, stem[:k % 3]))
        self.graph.execute(f"MATCH (n {{k: 100}}) SET n:{'G' * 100}")
        self.graph.execute(f"MATCH (n {{k: 4500}}) REMOVE n:{stem[0]}")
        self.model["n000100"] = node([*lists[100], "G" * 100], {"k": 100})
        self.model["n004500"] = node(lists[4500][1:], {"k": 4500})
        for _ in range(2):
            self.nodes().functions()
            for label in (*stem[::2], "F" * 5, "F" * 6, "G" * 100, "Label199"):
                self.nodes(label=label).members()
            self.graph.command("optimize", all=True)
        self.assert_verifies()

    @extended
    def test_types_that_change_from_piece_to_piece(self):
        chance = random.Random(1)
        self.check((varied_data(chance, k) | {"phase": SCALARS[k // 5000 % len(SCALARS)]}
                    for k in range(150_000)), ["phase", "any"])
        self.nodes().order("phase")
        self.nodes().grouping("phase")


if __name__ == "__main__":
    unittest.main()
