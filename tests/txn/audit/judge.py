# SPDX-License-Identifier: Apache-2.0
"""What others than Braid say of heads and proofs. Each line of the standard input is one question:

    head GRAPH HASH...   the head that stands for records with these chain hashes
    proof HEAD JSON      what the proof proves to who has that head, or `refused: ...`
"""

import hashlib
import importlib.machinery
import importlib.util
import json
import pathlib
import sys

ROOT = pathlib.Path(__file__).resolve().parents[3]
sys.path.append(str(ROOT / "tests/support"))


def load(path):
    """A program of this repository, as a module."""
    loader = importlib.machinery.SourceFileLoader(pathlib.Path(path).name.replace("-", "_"),
                                                  str(ROOT / path))
    module = importlib.util.module_from_spec(importlib.util.spec_from_loader(loader.name, loader))
    loader.exec_module(module)
    return module


verifier = load("tools/braid-verify-proof")


def tree_hash(leaves):
    """MTH of RFC 6962, section 2.1, word for word."""
    if not leaves:
        return hashlib.sha256().digest()
    if len(leaves) == 1:
        return hashlib.sha256(b"\0" + leaves[0]).digest()
    k = 1
    while k * 2 < len(leaves):
        k *= 2
    return hashlib.sha256(b"\1" + tree_hash(leaves[:k]) + tree_hash(leaves[k:])).digest()


def head_of(graph, hashes):
    """docs/formats/proof.md, "Head"."""
    return hashlib.sha256(b"braid audit head 1\n" + verifier.ulid_of(graph)
                          + len(hashes).to_bytes(8, "little") + tree_hash(hashes)).hexdigest()


def answer(question):
    kind, first, rest = question.rstrip("\n").split(" ", 2)
    if kind == "head":
        return head_of(first, [bytes.fromhex(hash_) for hash_ in rest.split()])
    try:
        facts = verifier.check((rest + "\n").encode(), first)
    except verifier.Refused as refusal:
        return f"refused: {refusal}"
    return json.dumps(facts, ensure_ascii=False, separators=(",", ":"))


if __name__ == "__main__":
    for line in sys.stdin:
        print(answer(line))
