# SPDX-License-Identifier: Apache-2.0
"""Proofs of transactions (record type 12), and heads and proofs that are older than that type."""

import hashlib
import json
import pathlib
import struct
import tarfile
import tempfile
import unittest

import judge
from tiers import sized
from verifier_test import VERIFIER, braid, head_of_files, run

OLD = judge.ROOT / "tests/compat/audit"
SCHEMA = "node Person {\n  slug: String @key\n  note: String?\n}\n"
BATCH, BOUND, HEADER, DOMAIN = 1, 3, 14, 15
SECRETS = ("hidden-namespace", "hidden-key", "hidden-value")
# name: the options of `kv put`, and the tags of its record (docs/formats/records.md)
KINDS = {
    "keys only": ([], [1, 14, 15, 4, 5]),
    "rows": (["-e", 'insert Person { slug: "ann" }'], [1, 2, 3, 14, 15, 4, 5]),
    "no matching rows": (["-e", 'delete Person where slug = "nobody"'], [1, 14, 15, 4, 5, 23]),
    "rows in files": (["--params-file", "-", "-e",
                       'query q($t: String) { insert Person { slug: "bob", note: $t } }'],
                      [1, 2, 7, 3, 14, 15, 4, 5]),
}


def spelled(proof):
    return (json.dumps(proof, separators=(",", ":")) + "\n").encode()


def section_of(proof, tag):
    return next(section for section in proof["sections"] if section["tag"] == tag)


def chained(section):
    """What the record's hash covers of a section (docs/formats/log.md)."""
    if "body" not in section:
        return struct.pack("<HI", section["tag"], section["size"]) + bytes.fromhex(
            section["digest"])
    body = bytes.fromhex(section["body"])
    digest = hashlib.sha256(bytes.fromhex(section["salt"]) + body).digest()
    return struct.pack("<HI", section["tag"], len(body)) + digest


def check_alone(proof):
    """Checks the proof's record as the only one of a log, so that its hashes hold."""
    record_hash = hashlib.sha256(
        bytes.fromhex(proof["previous_hash"]) + struct.pack("<QH", 1, proof["type"])
        + b"".join(map(chained, proof["sections"]))).digest()
    head = judge.head_of(proof["graph"], [record_hash])
    return judge.verifier.check(
        spelled({**proof, "head_position": 1, "head": head, "position": 1, "path": []}), head)


class Transactions(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        folder = tempfile.TemporaryDirectory()
        cls.addClassCleanup(folder.cleanup)
        cls.graph = str(pathlib.Path(folder.name, "graph"))
        braid("init", cls.graph, "--schema", "-", input=SCHEMA)
        namespace, key, value = SECRETS
        cls.commits = {
            name: json.loads(braid(
                "kv", "put", cls.graph, key, value, "--namespace", namespace, "--as", "ann",
                "--purpose", "a test", "--json", *options,
                input=json.dumps({"t": "long text " * 120_000})))["commit"]
            for name, (options, _) in KINDS.items()}
        cls.head = json.loads(braid("audit", cls.graph, "--json"))["head"]
        cls.proofs = {name: braid("show", cls.graph, commit, "--proof")
                      for name, commit in cls.commits.items()}

    def refused(self, data):
        with self.assertRaises(judge.verifier.Refused):
            judge.verifier.check(data, self.head)

    def with_header(self, name, change):
        proof = json.loads(self.proofs[name])
        header = section_of(proof, HEADER)
        header["body"] = change(bytes.fromhex(header["body"])).hex()
        return proof

    def test_what_is_proven_is_what_show_says(self):
        for name, proof in self.proofs.items():
            with self.subTest(name):
                proven = run(VERIFIER, "-", "--head", self.head, input=proof).stdout
                shown = braid("show", self.graph, self.commits[name]).split("changes: ")[0]
                self.assertEqual(proven, shown)

    def test_a_commit_without_rows_has_no_place_in_the_graph(self):
        expected = {"branch": None, "content_hash": None, "version": 0, "sequence": 0,
                    "parents": [], "actor": "ann", "purpose": "a test"}
        for name in ("keys only", "no matching rows"):
            facts = judge.verifier.check(self.proofs[name].encode(), self.head)
            self.assertEqual({field: facts[field] for field in expected}, expected)

    def test_a_commit_with_rows_has_its_branch_and_parent(self):
        facts = judge.verifier.check(self.proofs["rows in files"].encode(), self.head)
        self.assertEqual((facts["branch"], facts["version"], facts["parents"]),
                         ("main", 2, [self.commits["rows"]]))

    def test_a_proof_discloses_no_namespace_key_or_value(self):
        for name, (_, tags) in KINDS.items():
            sections = json.loads(self.proofs[name])["sections"]
            self.assertEqual([section["tag"] for section in sections], tags)
            self.assertEqual([section["tag"] for section in sections if "body" in section],
                             [tag for tag in tags if tag in (BATCH, BOUND, HEADER)])
            for secret in SECRETS:
                self.assertNotIn(secret.encode().hex(), self.proofs[name])

    def test_a_proof_with_any_byte_changed_is_refused(self):
        for proof in self.proofs.values():
            data = proof.encode()
            for at, old in enumerate(data):
                others = sorted({*b'01aF ,"\n', *(old ^ 1 << bit for bit in range(8))} - {old})
                for new in sized([others[at % len(others)]], others):
                    self.refused(data[:at] + bytes([new]) + data[at + 1:])

    def test_a_proof_with_a_byte_more_or_less_is_refused(self):
        for proof in self.proofs.values():
            data = proof.encode()
            for at in range(0, len(data), sized(7, 1)):
                self.refused(data[:at] + data[at + 1:])
                self.refused(data[:at] + b"0" + data[at:])
                self.refused(data[:at])

    def test_a_header_without_a_commit_id_is_no_commit(self):
        for name in KINDS:
            with self.assertRaisesRegex(judge.verifier.Refused, "no commit"):
                check_alone(self.with_header(name, lambda body: b"\1\0" + body[18:]))

    def test_a_header_that_disagrees_with_bound_is_refused(self):
        for at in (2, 17, 18, 25):  # the ends of the id and of the time
            proof = self.with_header(
                "rows", lambda body, at=at: body[:at] + bytes([body[at] ^ 1]) + body[at + 1:])
            with self.assertRaisesRegex(judge.verifier.Refused, "disagree"):
                check_alone(proof)

    def test_a_malformed_header_is_refused(self):
        for change in (lambda body: b"", lambda body: body[:-1], lambda body: body + b"\0",
                       lambda body: b"\2" + body[1:], lambda body: b"\1\2" + body[2:]):
            with self.assertRaises(judge.verifier.Refused):
                check_alone(self.with_header("keys only", change))

    def with_sections(self, tags):
        proof = json.loads(self.proofs["rows in files"])
        return {**proof, "sections": [section_of(proof, tag) for tag in tags]}

    def test_a_transaction_may_have_several_domains(self):
        facts = check_alone(self.with_sections([1, 2, 3, 14, 15, 15, 4, 5]))
        self.assertEqual(facts["commit"], self.commits["rows in files"])

    def test_other_lists_of_sections_are_no_commit(self):
        for tags in ([1, 14, 4, 5], [1, 15, 4, 5], [1, 2, 3, 4, 5], [1, 2, 14, 15, 4, 5],
                     [1, 3, 14, 15, 4, 5], [1, 7, 14, 15, 4, 5], [1, 14, 14, 15, 4, 5],
                     [1, 14, 15, 4, 15, 5], [1, 14, 15, 4], []):
            with self.assertRaisesRegex(judge.verifier.Refused, "no commit"):
                check_alone(self.with_sections(tags))

    def test_a_proof_that_withholds_a_disclosed_section_is_refused(self):
        for tag in (BATCH, BOUND, HEADER):
            proof = json.loads(self.proofs["rows"])
            told = section_of(proof, tag)
            proof["sections"][proof["sections"].index(told)] = {
                "tag": tag, "size": len(told["body"]) // 2, "digest": chained(told)[6:].hex()}
            with self.assertRaisesRegex(judge.verifier.Refused, "other sections"):
                judge.verifier.check(spelled(proof), self.head)

    def test_a_proof_that_discloses_a_domain_section_is_refused(self):
        proof = json.loads(self.proofs["keys only"])
        proof["sections"][2] = {"tag": DOMAIN, "salt": "00" * 16, "body": "01"}
        with self.assertRaisesRegex(judge.verifier.Refused, "other sections"):
            check_alone(proof)

    def test_the_head_follows_from_the_bytes_of_the_log(self):
        self.assertEqual(head_of_files(pathlib.Path(self.graph))["head"], self.head)


class OldHeadsAndProofs(unittest.TestCase):
    """tests/compat/audit, and the graph that it was made from after key-value writes."""

    @classmethod
    def setUpClass(cls):
        folder = tempfile.TemporaryDirectory()
        cls.addClassCleanup(folder.cleanup)
        with tarfile.open(judge.ROOT / "tests/compat/v1/branches/graph.tar.gz") as stored:
            stored.extractall(folder.name)
        cls.graph = str(pathlib.Path(folder.name, "branches.braid"))
        cls.kept = json.loads((OLD / "head.json").read_text())
        cls.facts = json.loads((OLD / "facts.json").read_text())
        braid("kv", "put", cls.graph, "cursor", "0", "--accept-clock")
        braid("kv", "cas", cls.graph, "cursor", "1", "--expect", "0", "--accept-clock",
              "-e", 'insert Item { name: "new", count: 1 }')

    def test_an_old_proof_proves_the_same_facts(self):
        proven = run(VERIFIER, str(OLD / "commit.json"), "--head", self.kept["head"], "--json")
        self.assertEqual(json.loads(proven.stdout), self.facts)

    def test_an_old_continuation_is_accepted(self):
        earlier = json.loads(braid("audit", self.graph, "--up-to", "2", "--json"))["head"]
        self.assertEqual(judge.verifier.check((OLD / "continuation.json").read_bytes(), earlier),
                         self.kept)

    def test_an_old_head_is_continued(self):
        continuation = braid("audit", self.graph, "--since", str(self.kept["position"]))
        proven = judge.verifier.check(continuation.encode(), self.kept["head"])
        self.assertGreaterEqual(proven["position"], self.kept["position"] + 2)
        self.assertEqual(proven, head_of_files(pathlib.Path(self.graph)))

    def test_an_old_head_and_its_proof_are_printed_again(self):
        up_to = ("--up-to", str(self.kept["position"]))
        self.assertEqual(json.loads(braid("audit", self.graph, "--json", *up_to)), self.kept)
        self.assertEqual(braid("show", self.graph, self.facts["commit"], "--proof", *up_to),
                         (OLD / "commit.json").read_text())


if __name__ == "__main__":
    unittest.main()
