#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Made graph.tar.gz, once, with the first program that wrote merges and schema changes:

    python3 tests/compat/v2/merge/make.py build/release/bin/braid

The expectations below follow from the steps, not from any output of Braid.
tests/compat/merge_test.py checks them.
"""
import json
import pathlib
import subprocess
import sys
import tempfile

FIRST_SCHEMA = b"""node Item {
  slug: String @key
  name: String
  count: I32
}

edge Link: Item -> Item
"""
SCHEMA = b"""node Item {
  slug: String @key
  title: String @rename_from("name")
  count: I64
  note: String?
}

edge Link: Item -> Item
"""
LINK = "01ARZ3NDEKTSV4RRFFQ69G5FAV"
BIG = 5_000_000_000  # needs the widened type


def mutate(branch, statement):
    return ["mutate", "g", "--branch", branch, "--yes", "-e", statement], b""


def link(branch, target):
    row = {"edge": "Link", "from": "a", "to": target, "data": {"id": LINK}}
    return ["load", "g", "--branch", branch, "--data", "-"], json.dumps(row).encode()


# idempotency key (None: maintenance), command, standard input
STEPS = [
    # The first schema: a, b and the edge in fragments, c and e in the log.
    ("a", *mutate("main", 'insert Item { slug: "a", name: "A", count: -1 }')),
    ("b", *mutate("main", 'insert Item { slug: "b", name: "B", count: 2 }')),
    ("link", *link("main", "b")),
    (None, ["optimize", "g", "--all"], b""),
    ("c", *mutate("main", 'insert Item { slug: "c", name: "C", count: -3 }')),
    ("tag", ["tag", "create", "g", "v1"], b""),
    ("fork", ["branch", "create", "g", "feature"], b""),
    ("schema", ["schema", "apply", "g", "--branch", "feature", "--schema", "-"], SCHEMA),
    ("d", *mutate("feature", f'insert Item {{ slug: "d", title: "D", count: {BIG}, note: "n" }}')),
    ("unlink", *mutate("feature", "delete Link")),
    ("relink", *link("feature", "d")),
    ("e", *mutate("main", 'insert Item { slug: "e", name: "E", count: 5 }')),
    ("merge", ["branch", "merge", "g", "feature", "--delete-branch"], b""),
    # The second schema: main gets new fragments, and then a row in the log.
    ("f", *mutate("main", f'insert Item {{ slug: "f", title: "F", count: {-BIG} }}')),
    (None, ["optimize", "g", "--all"], b""),
    (None, ["optimize", "g", "--checkpoint"], b""),
    # Begins before those fragments, so it reads the fragments and log rows of the first schema.
    ("fork-early", ["branch", "create", "g", "early", "--from", "main~1"], b""),
    ("fork-rival", ["branch", "create", "g", "rival"], b""),
    ("theirs", *mutate("rival", 'update Item set { title: "Theirs", count: 20 } where slug = "b"')),
    ("ours", *mutate("main", 'update Item set { title: "Ours", count: 21 } where slug = "b"')),
]
# After these steps, a manual merge of `rival` is started, and the conflict about `count` resolved.
RESOLVED_COUNT = 22

AT_TAG = [{"slug": "a", "name": "A", "count": -1}, {"slug": "b", "name": "B", "count": 2},
          {"slug": "c", "name": "C", "count": -3}]
MERGED = [{"slug": "a", "title": "A", "count": -1}, {"slug": "b", "title": "B", "count": 2},
          {"slug": "c", "title": "C", "count": -3},
          {"slug": "d", "title": "D", "count": BIG, "note": "n"},
          {"slug": "e", "title": "E", "count": 5}]


def with_b(title, count):
    return [MERGED[0], {"slug": "b", "title": title, "count": count}, *MERGED[2:],
            {"slug": "f", "title": "F", "count": -BIG}]


ITEMS = {"early": MERGED, "main": with_b("Ours", 21), "rival": with_b("Theirs", 20)}
# Each commit that main reaches, oldest first: its parents.
PARENTS = {"a": [], "b": ["a"], "link": ["b"], "c": ["link"], "schema": ["c"], "d": ["schema"],
           "unlink": ["d"], "relink": ["unlink"], "e": ["c"], "merge": ["e", "relink"],
           "f": ["merge"], "ours": ["f"]}
# property of Item b: base, ours, theirs, resolution
CONFLICTS = {"title": ("B", "Ours", "Theirs", None),
             "count": (2, 21, 20, {"value": RESOLVED_COUNT})}


def arguments(key, command):
    return [*command, "--key", key, "--as", "compat"] if key else command


def start_manual_merge(braid, folder):
    started = subprocess.run(
        [braid, "branch", "merge", "g", "rival", "--strategy", "manual", "--as", "compat",
         "--json"], cwd=folder, stdout=subprocess.PIPE, check=False)
    (conflict,) = (one["conflict"] for one in json.loads(started.stdout)["conflicts"]
                   if one["property"] == "count")
    subprocess.run([braid, "branch", "resolve", "g", conflict, "--value", str(RESOLVED_COUNT),
                    "--as", "compat"], cwd=folder, check=True)


def main():
    braid = pathlib.Path(sys.argv[1]).resolve()
    packed = pathlib.Path(__file__).resolve().with_name("graph.tar.gz")
    with tempfile.TemporaryDirectory() as folder:
        subprocess.run([braid, "init", "g", "--schema", "-", "--as", "compat"], input=FIRST_SCHEMA,
                       cwd=folder, check=True)
        for key, command, data in STEPS:
            subprocess.run([braid, *arguments(key, command)], input=data, cwd=folder, check=True)
        start_manual_merge(braid, folder)
        subprocess.run(["tar", "-czf", packed, "g"], cwd=folder, check=True)


if __name__ == "__main__":
    main()
