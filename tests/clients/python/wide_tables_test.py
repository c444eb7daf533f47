# SPDX-License-Identifier: Apache-2.0
"""Tables with thousands of columns are inferred, loaded and refreshed like narrow ones."""

import unittest

from refresh_case import RefreshCase
from tiers import sized

WIDTH = sized(300, 4_200)


def csv_of(names, rows):
    return "".join(",".join(map(str, row)) + "\n" for row in [["id", *names], *rows])


def numbers(key, added=0):
    return [key, *(key + column + added + 0.5 for column in range(WIDTH))]


class Wide(RefreshCase):
    def stored(self, key):
        [node] = self.graph.query("MATCH (n:Sample {id: $id}) RETURN properties(n)",
                                  {"id": key}).column()
        return node

    def test_a_refresh_follows_the_plan_when_every_name_is_spelled_otherwise(self):
        names = [f"level_{column}" for column in range(WIDTH)]
        self.load(csv_of(names, map(numbers, [1, 2, 3])), "samples.csv", None)
        shouted = [name.upper() for name in names]
        self.refresh(csv_of(shouted, [numbers(1), numbers(2, 7), numbers(3)]), "samples.csv", None)
        self.assertEqual(self.stored(2), dict(zip(["id", *names], numbers(2, 7), strict=True)))

    def test_every_column_keeps_its_unit(self):
        names = [f"price_{column}" for column in range(WIDTH)]
        self.load(csv_of(names, [[1, *["$2.50"] * WIDTH]]), "samples.csv", None)
        self.assertEqual(self.stored(1), {"id": 1} | dict.fromkeys(names, 2.5))
        self.assertEqual(self.cli("schema", "show", self.path).count("unit("), WIDTH)

    def test_a_foreign_key_is_found_among_many_unique_columns(self):
        names = [f"other{column}_id" for column in range(WIDTH)]
        rows = [[key, *(f"t{key}-{column}" for column in range(WIDTH)), key + 1] for key in (0, 1)]
        self.load(type=None)
        self.load(csv_of([*names, "firm_id"], rows), "samples.csv", None)
        self.assertEqual(self.rows("MATCH (s:Sample)-->(f) RETURN s.id, f.name ORDER BY s.id"),
                         [(0, "Alder"), (1, "Birch")])


if __name__ == "__main__":
    unittest.main()
