# SPDX-License-Identifier: Apache-2.0
"""The programs as people use them: braid prints heads and proofs, the verifier checks them."""

import contextlib
import io
import json
import os
import pathlib
import subprocess
import sys
import tarfile
import tempfile
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent))
import judge
from tiers import sized

BRAID = os.environ["BRAID_BINARY"]
VERIFIER = judge.ROOT / "tools/braid-verify-proof"
COMPAT = judge.ROOT / "tests/compat/v1"
SCHEMA = "node Person {\n  slug: String @key\n}\n"


def run(program, *words, status=0, **more):
    done = subprocess.run([program, *words], capture_output=True, text=True, check=False,
                          timeout=300, **more)
    if done.returncode != status:
        raise AssertionError(f"{program} {words}: {done.returncode}: {done.stderr}")
    return done


def braid(*words, **more):
    return run(BRAID, *words, **more).stdout


def head_of_files(graph):
    """The head as it follows from the bytes of the log, read by the reader of tests/compat."""
    check = judge.load("tests/compat/v1/log/check.py")
    hashes, state = [], None
    read = check.read_record

    def read_and_remember(data, position, previous):
        size, hash_ = read(data, position, previous)
        hashes.append(hash_)
        return size, hash_

    check.read_record = read_and_remember
    with contextlib.redirect_stdout(io.StringIO()):
        for segment in sorted((graph / "log").glob("[0-9]*.seg")):
            state = check.read_segment(segment, state)
    name = (graph / "FORMAT").read_text().split("graph:")[1].lstrip()[:26]
    return {"position": len(hashes), "head": judge.head_of(name, hashes)}


class Programs(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        folder = tempfile.TemporaryDirectory()
        cls.addClassCleanup(folder.cleanup)
        cls.folder = pathlib.Path(folder.name)
        cls.graph = cls.make_graph("graph")
        cls.head = json.loads(braid("audit", cls.graph, "--json"))["head"]
        cls.proof = braid("show", cls.graph, cls.commits(cls.graph)[1], "--proof")
        cls.kept = json.loads(braid("audit", cls.graph, "--up-to", "3", "--json"))["head"]
        cls.continuation = braid("audit", cls.graph, "--since", "3")

    @classmethod
    def make_graph(cls, name):
        (cls.folder / "schema.pg").write_text(SCHEMA)
        graph = str(cls.folder / name)
        braid("init", graph, "--schema", str(cls.folder / "schema.pg"))
        for slug in ("ann", "bob", "cat"):
            braid("load", graph, "--data", "-", "--as", slug, "--purpose", "a test",
                  input=json.dumps({"type": "Person", "data": {"slug": slug}}))
        return graph

    @staticmethod
    def commits(graph):
        return [row["commit"] for row in json.loads(braid("log", graph, "--json"))["rows"]]

    def refused(self, data, head=None):
        """Why; anything but a refusal fails the test."""
        with self.assertRaises(judge.verifier.Refused) as refusal:
            judge.verifier.check(data, head or self.head)
        return str(refusal.exception)

    def test_what_is_proven_is_what_show_says(self):
        (self.folder / "proof.json").write_text(self.proof)
        proven = run(VERIFIER, str(self.folder / "proof.json"), "--head", self.head).stdout
        shown = braid("show", self.graph, self.commits(self.graph)[1]).split("changes: ")[0]
        self.assertEqual(proven, shown)
        self.assertIn("actor: bob\n", proven)
        facts = json.loads(run(VERIFIER, "-", "--json", "--head", self.head.upper(),
                               input=self.proof).stdout)
        self.assertEqual(facts["actor"], "bob")

    def test_a_later_head_is_proven_to_who_has_an_earlier_one(self):
        proven = run(VERIFIER, "-", "--head", self.kept, input=self.continuation).stdout
        self.assertEqual(proven, braid("audit", self.graph))
        for head in (self.head, "0" * 64):
            self.assertIn("another head", self.refused(self.continuation.encode(), head))

    def test_a_proof_with_any_byte_changed_is_refused(self):
        for proof, head in ((self.proof, self.head), (self.continuation, self.kept)):
            data = proof.encode()
            judge.verifier.check(data, head)
            letters = sorted(set(data) | set(b" \nABCDEF\0\xff"))
            for at, old in enumerate(data):
                bits = [old ^ 1 << bit for bit in range(8)]
                for new in sized([letters[at % len(letters)], bits[at % 8]], letters + bits):
                    if new != old:
                        self.refused(data[:at] + bytes([new]) + data[at + 1:], head)

    def test_a_proof_with_a_byte_more_or_less_is_refused(self):
        for proof, head in ((self.proof, self.head), (self.continuation, self.kept)):
            data = proof.encode()
            for at in range(len(data)):
                self.refused(data[:at] + data[at + 1:], head)
                for new in b"0 ,":
                    self.refused(data[:at] + bytes([new]) + data[at:], head)
                self.refused(data[:at], head)

    def test_members_changed_together_are_refused(self):
        proof = json.loads(self.proof)
        for name, value in {"path": proof["path"][::-1], "head_position": 3, "type": 6,
                            "position": proof["position"] - 1, "actor": "ann",
                            "path ": 1, "sections": proof["sections"][:-1]}.items():
            text = json.dumps({**proof, name: value}, separators=(",", ":")) + "\n"
            self.assertNotIn("formatted", self.refused(text.encode()), name)

    def test_a_member_of_another_type_is_refused(self):
        for text, head in ((self.proof, self.head), (self.continuation, self.kept)):
            proof = json.loads(text)
            for name in proof:
                for value in ([], {}, [[]], 2.0, 1.5, True, -1, 1 << 70, "", "x", None):
                    if (name, value) == ("actor", None):
                        continue  # a name may be left out: the pseudonym is proven
                    changed = json.dumps({**proof, name: value}, separators=(",", ":")) + "\n"
                    self.assertTrue(self.refused(changed.encode(), head), (name, value))

    def test_a_proof_for_another_head_is_refused(self):
        other = self.make_graph("other")
        for head in (json.loads(braid("audit", other, "--json"))["head"],
                     json.loads(braid("audit", self.graph, "--up-to", "2", "--json"))["head"]):
            self.assertIn("another head", self.refused(self.proof.encode(), head))
            done = run(VERIFIER, "-", "--head", head, status=1, input=self.proof)
            self.assertTrue(done.stderr.startswith("not proven: "))
            self.assertEqual(done.stdout, "")

    def test_a_proof_can_be_had_for_a_head_that_was_kept(self):
        graph = self.make_graph("grows")
        kept, commit = json.loads(braid("audit", graph, "--json")), self.commits(graph)[0]
        braid("load", graph, "--data", "-", input='{"type":"Person","data":{"slug":"dan"}}')
        new = braid("show", graph, commit, "--proof")
        old = braid("show", graph, commit, "--proof", "--up-to", str(kept["position"]))
        run(VERIFIER, "-", "--head", kept["head"], status=1, input=new)
        run(VERIFIER, "-", "--head", kept["head"], input=old)

    def test_formatting_that_jq_can_undo_is_named(self):
        text = json.dumps(json.loads(self.proof), indent=2)
        self.assertIn("jq -c", self.refused(text.encode()))

    def test_what_is_no_proof_is_refused(self):
        for data in (b"", b"{}", b"[]", b"null", b"\xff", b"[" * 100_000, b"1" * 5_000,
                     b'{"proof":"commit","format":2}', b'{"proof":"other"}', b'{"proof":NaN}'):
            self.refused(data)

    def test_a_wrong_command_line_is_told_apart(self):
        run(VERIFIER, "-", "--head", self.head[1:], status=2, input=self.proof)
        run(VERIFIER, "-", status=2, input=self.proof)
        run(VERIFIER, str(self.folder / "nothing"), "--head", self.head, status=1)

    def test_heads_follow_from_the_bytes_of_the_log(self):
        with tarfile.open(COMPAT / "branches/graph.tar.gz") as stored:
            stored.extractall(self.folder / "compat")
        old = next((self.folder / "compat").rglob("FORMAT")).parent
        for graph in (pathlib.Path(self.graph), old):
            self.assertEqual(json.loads(braid("audit", str(graph), "--json")),
                             head_of_files(graph))


if __name__ == "__main__":
    sys.exit(unittest.main())
