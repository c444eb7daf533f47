# SPDX-License-Identifier: Apache-2.0
"""`braid erase` takes the time series of the erased nodes, and no others."""

import struct
import unittest

from truncation_case import TruncationCase, secret

ANN = secret(0)
PULSE = 61.2345678912
TIME = "2026-01-01T08:00:00Z"


def person(key, label="Person"):
    return {"type": label, "id": key, "data": {"k": key}}


class Series(TruncationCase):
    def append(self, node, name="pulse", value=1.5):
        self.braid(f"series append {name} --time {TIME} --value {value}",
                   *(["--node", node] if node else []))

    def owners(self):
        return sorted(row["node"] or "" for row in self.json("series list")["rows"])

    def test_the_series_of_a_node_leave_every_file(self):
        self.create("schemaless", [person(ANN), person(ANN[:3]), person("bob")])
        self.append(ANN, value=PULSE)
        self.append(ANN, "weight")
        self.braid(f"series delete weight --node {ANN} --yes")
        self.braid("optimize --checkpoint")
        for node in (ANN[:3], "bob", None):
            self.append(node)
        self.assertEqual(self.json(f"erase --node Person {ANN} --dry-run")["series"], 2)
        self.assertEqual(self.json(f"erase --node Person {ANN} --yes")["series"], 2)
        self.assertEqual(self.owners(), sorted(["", ANN[:3], "bob"]))
        self.assertEqual(self.holders(ANN), {})
        for path in (path for path in self.folder.rglob("*") if path.is_file()):
            for order in "<>":
                self.assertNotIn(struct.pack(order + "d", PULSE), path.read_bytes(), path)
        self.verify()
        self.put("main", person(ANN))
        self.refused("not_found", f"series range pulse --node {ANN}")

    def test_a_series_is_erased_after_its_node_has_expired(self):
        self.create("schemaless", [person("ann"), person("bob")])
        self.append("ann")
        self.append("bob")
        self.mutate("main", "MATCH (p {k: 'ann'}) DELETE p")
        self.put("main", person("cy"))
        self.braid("optimize --all")
        self.braid("cleanup --keep 1 --yes")
        self.refused("not_found", "erase --node Product bob --yes")
        self.assertEqual(self.json("erase --node Person ann --yes")["series"], 1)
        self.assertEqual(self.owners(), ["bob"])
        self.refused("not_found", "erase --node Person ann --yes")
        self.verify()

    def test_a_former_name_of_the_type_counts_unless_another_node_has_it(self):
        self.create("node A { k: String @key }",
                    [{"type": "A", "data": {"k": key}} for key in "xy"])
        self.append("A:x")
        self.append("A:y")
        self.apply('node B @rename_from("A") { k: String @key }')
        self.apply("node B { k: String @key }\nnode A { k: String @key }")
        self.put("main", {"type": "A", "data": {"k": "y"}})
        self.append("B:y")
        self.braid("erase --node B x --node B y --yes")
        self.assertEqual(self.owners(), ["A:y"])

    def test_both_element_ids_of_a_converted_node_count(self):
        self.create("schemaless", [person("ann"), person("bob"), person("pin", "Product")])
        self.append("ann")
        self.append("bob")
        self.apply("node Person { k: String @key }\nnode Product { k: String @key }",
                   "--convert --yes")
        self.put("main", {"type": "Product", "data": {"k": "bob"}})
        self.append("Person:ann", "weight")
        self.braid("erase --node Person ann --node Product bob --yes")
        self.assertEqual(self.owners(), ["bob"])


if __name__ == "__main__":
    unittest.main()
