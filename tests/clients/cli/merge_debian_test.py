# SPDX-License-Identifier: Apache-2.0
"""A merge on the graph of all Debian packages, compared row by row with Python's answer."""

import json
import os
import pathlib
import random
import shutil
import subprocess
import sys
import unittest

from graph_case import GraphCase, lines_of, summary

SKIPPED = 77  # SKIP_RETURN_CODE
MAKE = (pathlib.Path(os.environ["BRAID_SOURCE_DIR"]).resolve().parent
        / "shared/data/debian-packages/make.py")
NOT_TO_PACKAGES = ("InSection", "Provides", "DependsVirtual")


def identity(row):
    data = row["data"]
    return (row["type"], data["name"]) if "type" in row else (row["edge"], data["id"])


def package_ends(row):
    return {row["from"]} if row["edge"] in NOT_TO_PACKAGES else {row["from"], row["to"]}


class DebianMerge(GraphCase):
    timeout = 900

    def load_packages(self):
        """Returns the rows by type and id. Edges get ids here, so that they can be compared."""
        subprocess.run([sys.executable, MAKE, self.folder], check=True, stdout=subprocess.DEVNULL)
        rows = lines_of((self.folder / "data.jsonl").read_bytes())
        for number, row in enumerate(rows):
            row["data"] = {k: v for k, v in row.get("data", {}).items() if v is not None}
            if "edge" in row:
                row["data"]["id"] = f"e{number}"
        self.create((self.folder / "schema.pg").read_text(), rows, ["x"])
        return {identity(row): row for row in rows}

    def edit(self, branch, deleted, versions):
        self.braid(f"mutate --branch {branch} --params-file - -e",
                   "query q($names: [String]) { delete Package where name in $names }",
                   data=json.dumps({"names": deleted}))
        self.put(branch, *({"type": "Package", "data": row} for row in versions.values()))

    def test_conflicts_and_result_match(self):
        rows = self.load_packages()
        packages = {name: row["data"] for (kind, name), row in rows.items() if kind == "Package"}
        generator, count = random.Random(1), len(packages) // 100
        # Drawing from a tenth of the packages makes every kind of overlap common.
        pool = generator.sample(sorted(packages), 10 * count)
        deleted, sides = set(), []
        for branch in ("main", "x"):
            names = generator.sample(pool, 2 * count)
            changed = {name: packages[name] | {"version": generator.choice(["9:9", f"9:{branch}"])}
                       for name in names[count:]}
            self.edit(branch, names[:count], changed)
            deleted.update(names[:count])
            sides.append(dict.fromkeys(names[:count]) | changed)
        ours, theirs = sides

        conflicts = {}
        for name in ours.keys() & theirs.keys():
            three = (packages[name], ours[name], theirs[name])
            if ours[name] == theirs[name]:
                continue
            if None in three:
                conflicts[name] = ("delete_vs_update", name, None, *three)
            else:
                conflicts[name] = ("divergent_update", name, "version",
                                   *(row["version"] for row in three))
        self.assertGreater(len(conflicts), count // 10)
        # While a conflict is unresolved the target's row stands. If the source deleted that
        # package, it lacks the edge that @card(1..1) requires.
        self.assertCountEqual(
            summary(self.merge("x", 4)),
            [*conflicts.values(), *(("cardinality_violation", name, None, 1, 1, 0)
                                    for name in conflicts if theirs[name] is None)])

        # A restored package keeps its edges.
        restored = {name for name in conflicts if ours[name] is None}
        gone = deleted - restored
        expected = {key: row for key, row in rows.items()
                    if "type" in row or not package_ends(row) & gone}
        for name, data in (ours | theirs).items():
            if data is None:
                del expected["Package", name]
            else:
                expected["Package", name] = {"type": "Package", "data": data}
        self.assertCountEqual(
            summary(self.merge("x --strategy theirs")),
            [*conflicts.values(),
             *(("cardinality_violation", name, None, 1, 0, 1) for name in restored)])
        exported = self.export()
        actual = {identity(row): row for row in exported}
        wrong = [(actual.get(key), expected.get(key)) for key in actual.keys() | expected.keys()
                 if actual.get(key) != expected.get(key)]
        self.assertEqual((wrong[:5], len(exported)), ([], len(expected)))


def reason_to_skip():
    if not MAKE.is_file():
        return f"there is no {MAKE}"
    if shutil.which("apt-cache") is None:
        return "there is no apt-cache"
    lists = subprocess.run(["apt-cache", "dumpavail"], capture_output=True, check=False).stdout
    return None if lists.strip() else "apt has no lists"


if __name__ == "__main__":
    if reason := reason_to_skip():
        print(f"skipped: {reason}")
        sys.exit(SKIPPED)
    unittest.main()
