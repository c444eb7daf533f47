# SPDX-License-Identifier: Apache-2.0
"""Proofs of merges, reverts, cherry-picks, schema changes and tagged commits."""

import json
import pathlib
import tempfile
import unittest

import judge
from transactions_test import BATCH, BOUND, HEADER, check_alone, section_of
from verifier_test import BRAID, VERIFIER, braid, head_of_files, run

SCHEMA = ("node Person { slug: String @key  note: String? %s }\n"
          "edge Knows: Person -> Person { }\n")
EDGE = '{"edge":"Knows","from":"ann","to":"%s","data":{"id":"01ARZ3NDEKTSV4RRFFQ69G5FAV"}}\n'
LONG = 'query q($t: String) { insert Person { slug: "long", note: $t } }'
# idempotency key: the surface, and the tags of its record (docs/formats/records.md)
KINDS = {
    "into empty": ("merge", [1, 2, 3, 14, 16, 4, 5, 23]),
    "cherry-pick": ("cherry-pick", [1, 2, 3, 4, 5, 23, 21]),
    "revert": ("revert", [1, 2, 3, 4, 5, 23, 21]),
    "merge": ("merge", [1, 2, 3, 14, 16, 4, 5, 23]),
    "schema": ("schema apply", [1, 2, 3, 14, 6, 4, 5]),
    "manual": ("merge", [1, 2, 3, 14, 6, 16, 15, 4, 5, 23, 21]),
    "staged": ("merge", [1, 2, 7, 3, 14, 16, 4, 5, 23]),
    "moved edge": ("merge", [1, 2, 3, 14, 16, 17, 4, 5, 23]),
}


class Revisions(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        folder = tempfile.TemporaryDirectory()
        cls.addClassCleanup(folder.cleanup)
        cls.graph = str(pathlib.Path(folder.name, "graph"))
        braid("init", cls.graph, "--schema", "-", input=SCHEMA % "")
        cls.commits, cls.heads = {}, []
        cls.write_history()
        cls.head = cls.heads[-1]["head"]
        cls.proofs = {key: braid("show", cls.graph, cls.commits[key], "--proof") for key in KINDS}

    @classmethod
    def write(cls, key, command, *words, **more):
        answer = braid(*command.split(), cls.graph, *words, "--key", key, "--json", **more)
        cls.commits[key] = json.loads(answer)["commit"]
        cls.heads.append(json.loads(braid("audit", cls.graph, "--json")))

    @classmethod
    def write_history(cls):
        write, side = cls.write, ("--branch", "side")
        note = 'update Person set { note: "%s" } where slug = "ann"'
        write("fork", "branch create", "side")
        write("ann", "mutate", *side, "-e", 'insert Person { slug: "ann" }')
        write("into empty", "branch merge", "side")
        write("bob", "mutate", *side, "-e", 'insert Person { slug: "bob" }')
        write("cherry-pick", "cherry-pick", "side")
        write("revert", "revert", "HEAD")
        write("edge", "load", *side, "--data", "-", input=EDGE % "ann")
        write("merge", "branch merge", "side")
        write("tag", "tag create", "v1")
        write("schema", "schema apply", *side, "--schema", "-", input=SCHEMA % "undisclosed: I32?")
        write("ours", "mutate", "-e", note % "ours")
        write("theirs", "mutate", *side, "-e", note % "theirs")
        started = run(BRAID, "branch", "merge", cls.graph, "side", "--strategy", "manual",
                      "--json", status=4)
        (conflict,) = json.loads(started.stdout)["conflicts"]
        braid("branch", "resolve", cls.graph, conflict["conflict"], "--value", '"undisclosed"')
        write("manual", "branch merge", "side")
        write("long", "mutate", *side, "-e", LONG, "--params-file", "-",
              input=json.dumps({"t": "long text " * 120_000}))
        write("staged", "branch merge", "side")
        write("no edge", "mutate", *side, "--yes", "-e", "delete Knows")
        write("other edge", "load", *side, "--data", "-", input=EDGE % "bob")
        write("moved edge", "branch merge", "side", "--delete-branch")

    def facts(self, proof):
        return judge.verifier.check(proof.encode(), self.head)

    def test_what_is_proven_is_what_show_says(self):
        for key, proof in self.proofs.items():
            with self.subTest(key):
                proven = run(VERIFIER, "-", "--head", self.head, input=proof).stdout
                shown = braid("show", self.graph, self.commits[key]).split("changes:")[0]
                if key == "into empty":  # `show` takes this parent from an undisclosed section
                    shown = shown.replace(f'["{self.commits["ann"]}"]', "[]")
                self.assertEqual(proven, shown)

    def test_each_kind_has_its_surface_and_sections(self):
        for key, (surface, tags) in KINDS.items():
            with self.subTest(key):
                self.assertEqual(self.facts(self.proofs[key])["surface"], surface)
                sections = json.loads(self.proofs[key])["sections"]
                self.assertEqual([section["tag"] for section in sections], tags)
                self.assertEqual([section["tag"] for section in sections if "body" in section],
                                 [tag for tag in tags if tag in (BATCH, BOUND, HEADER)])
                self.assertNotIn(b"undisclosed".hex(), self.proofs[key])

    def test_parents_are_proven(self):
        for key, parents in {"merge": ["revert", "edge"], "manual": ["ours", "theirs"],
                             "revert": ["cherry-pick"], "schema": ["edge"],
                             "into empty": []}.items():
            self.assertEqual(self.facts(self.proofs[key])["parents"],
                             [self.commits[parent] for parent in parents], key)

    def test_a_tag_proves_its_commit(self):
        self.assertEqual(braid("show", self.graph, "v1", "--proof"), self.proofs["merge"])

    def test_the_steps_of_a_manual_merge_are_proven(self):
        rows = json.loads(braid("log", self.graph, "--domain", "merge", "--json"))["rows"]
        proofs = [braid("show", self.graph, row["commit"], "--proof") for row in rows]
        self.assertEqual([self.facts(proof)["surface"] for proof in proofs],
                         ["merge", "merge set", "merge set"])

    def test_every_earlier_head_is_continued(self):
        self.assertEqual(head_of_files(pathlib.Path(self.graph)), self.heads[-1])
        for kept in self.heads:
            continuation = braid("audit", self.graph, "--since", str(kept["position"]))
            self.assertEqual(judge.verifier.check(continuation.encode(), kept["head"]),
                             self.heads[-1])

    def test_a_proof_with_any_byte_changed_is_refused(self):
        data = self.proofs["manual"].encode()
        for at, old in enumerate(data):
            with self.assertRaises(judge.verifier.Refused):
                judge.verifier.check(data[:at] + bytes([old ^ 1]) + data[at + 1:], self.head)

    def test_other_lists_of_sections_are_no_commit(self):
        proof = json.loads(self.proofs["manual"])
        proof["sections"].append(section_of(json.loads(self.proofs["moved edge"]), 17))
        for tags in ([1, 14, 6, 4, 5], [1, 14, 16, 15, 4, 5], [1, 14, 17, 4, 5],
                     [1, 2, 3, 14, 4, 5], [1, 2, 3, 14, 16, 6, 4, 5], [1, 2, 3, 14, 17, 16, 4, 5],
                     [1, 2, 3, 14, 16, 16, 4, 5], [1, 2, 3, 14, 15, 16, 4, 5],
                     [1, 2, 3, 6, 14, 4, 5]):
            with self.assertRaisesRegex(judge.verifier.Refused, "no commit"):
                check_alone({**proof, "sections": [section_of(proof, tag) for tag in tags]})


if __name__ == "__main__":
    unittest.main()
