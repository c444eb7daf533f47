# SPDX-License-Identifier: Apache-2.0
"""KnowledgeStream, read by a pyarrow worker."""

import base64
import collections
import hmac
import importlib
import os
import pathlib
import re
import shutil
import struct
import sys
import unittest

import data_tools
from graph_case import BRAID, GraphCase, edge, node

data_tools.restart()
pa = importlib.import_module("pyarrow")

SCHEMA = """
interface Named { name: String @key }
node Person implements Named { role: enum(x, y, z)? degree: I64? }
node City implements Named { }
edge Knows: Person -> Named
"""
NAMES = [f"p{i:02}" for i in range(20)]
PAIRS = [*((name, NAMES[i * i % 20]) for i, name in enumerate(NAMES)),
         *((name, "rome") for name in NAMES[:5])]
ROWS = [*(node(name, role="xyz"[i // 7]) for i, name in enumerate(NAMES)), node("rome", "City"),
        *(edge(*pair) for pair in PAIRS)]


def ulid_bytes(text):
    digits = str.maketrans("ABCDEFGHJKMNPQRSTVWXYZ", "ABCDEFGHIJKLMNOPQRSTUV")
    return int(text.translate(digits), 32).to_bytes(16, "big")


class Streams(GraphCase):
    def setUp(self):
        super().setUp()
        self.create(SCHEMA, ROWS)

    def submit(self, options="--write degree"):
        return self.json(f"job submit --external degrees {options}")

    def read(self, words):
        table = pa.ipc.open_stream(self.output(f"job stream {words}")).read_all()
        table.validate(full=True)
        return table.to_pylist()

    def test_a_worker_resumes_after_each_batch_while_the_graph_changes(self):
        self.submit()
        self.json("job claim 1 --lease 1h")
        rows, cursor, deleted = [], "", 0
        while page := self.read(f"1 --edge Knows --batch-rows 5 --batches 1 {cursor}"):
            rows += page
            cursor = f"--cursor {page[-1]['@cursor']}"
            self.delete("main", NAMES[deleted])
            deleted += 1
            self.expire()
        self.assertEqual(sorted((row["src"], row["dst"]) for row in rows), sorted(PAIRS))
        degrees = collections.Counter(row["src"] for row in rows)
        table = pa.table({"id": list(degrees), "degree": list(degrees.values())})
        with pa.ipc.new_stream(str(self.folder / "result"), table.schema) as out:
            out.write_table(table)
        self.assertEqual(self.json("job publish 1 --token 1 --data result")["skipped"], 5)
        self.assertEqual(self.values("degree"), dict.fromkeys(NAMES[5:], 1))
        self.refused("precondition_failed", "job stream 1 --edge Knows")

    def test_every_cursor_continues_after_compaction_and_a_rebuilt_state(self):
        self.braid("optimize --all")
        self.delete("main", "p04")
        self.put("main", node("p09", degree=3), node("p100"))
        self.submit()
        rows = self.read("1 --type Person --batch-rows 4")
        self.assertEqual([row["id"] for row in rows], sorted({*NAMES, "p100"} - {"p04"}))
        self.assertEqual([row["role"] for row in rows[::9]], ["x", "y", "z"])
        self.assertEqual([bool(row["@cursor"]) for row in rows], [False, False, False, True] * 5)
        for _ in range(2):
            for end in range(4, 21, 4):
                words = f"1 --type Person --batch-rows 4 --cursor {rows[end - 1]['@cursor']}"
                self.assertEqual(self.read(words), rows[end:])
            self.expire()
            shutil.rmtree(self.graph / "state")

    def test_altered_and_foreign_cursors_are_refused(self):
        self.submit()
        self.submit("--type Person")
        cursor = self.read("1 --type Person --batch-rows 1")[0]["@cursor"]
        moved = base64.b64encode(base64.b64decode(cursor).replace(b"p00", b"p01")).decode()
        for text in (moved, cursor[:-4], cursor + "AAAA", "junk"):
            self.refused("denied", f"job stream 1 --type Person --cursor {text}")
        for words in ("2 --type Person", "1 --type City", "1 --edge Knows"):
            self.refused("denied", f"job stream {words} --cursor {cursor}")
        self.refused("bad_request", "job stream 2 --type City")
        self.create(SCHEMA, ROWS)
        self.submit()
        self.refused("denied", f"job stream 1 --type Person --cursor {cursor}")

    def test_cursors_have_the_documented_mac_and_no_command_prints_its_key(self):
        job = self.submit()
        log = b"".join(path.read_bytes() for path in self.graph.glob("log/*.seg"))
        key = log.split(b"@secret\x0a\x20")[1][:32]
        graph = re.search(r"\b[0-9A-Z]{26}\b", (self.graph / "FORMAT").read_text())[0]
        position = b"\0\4rome"
        message = (b"braid stream cursor 1\n" + ulid_bytes(graph) + struct.pack("<Q", 1)
                   + ulid_bytes(job["pinned"]) + b"\4City\0" + position)
        self.assertEqual(base64.b64decode(self.read("1 --type City")[0]["@cursor"]),
                         position + hmac.digest(key, message, "sha256"))
        for command in (f"show {job['commit']}", f"show {job['commit']} --proof", "job status 1",
                        "job claim 1", "job stream 1 --type City", "log --domain job",
                        "outbox claim --consumer c --domain job --changes"):
            printed = self.output(command)
            for form in (key, key.hex().encode(), b"@secret",
                         *(base64.b64encode(key[i:i + 27]) for i in range(3))):
                self.assertNotIn(form, printed, command)

    def test_a_schemaless_graph_streams_by_label(self):
        self.graph = self.folder / "free"
        self.braid("init --schemaless")
        self.mutate("main", "CREATE (:P {n: 1})-[:P]->(:Q), (:R)")
        self.submit("--type P --type Q --write score")
        self.assertEqual(sorted(row["labels"] for row in self.read("1 --type *")), [["P"], ["Q"]])
        (row,) = self.read("1 --edge P")
        self.json("job claim 1 --lease 1h")
        self.json("job publish 1 --token 1 --data -", data=f"id,score\n{row['src']},0.5\n")
        self.assertEqual(self.query("MATCH (p:P) RETURN p.n, p.score"), [(1, 0.5)])

    def test_the_worker_of_the_manual(self):
        root = pathlib.Path(__file__).resolve().parents[3]
        page = (root / "docs/user/queries/jobs.md").read_text()
        self.graph = self.graph.rename(self.folder / "team.braid")
        self.submit()
        self.environment["PATH"] = f"{pathlib.Path(BRAID).parent}:{os.environ['PATH']}"
        script = re.search(r"```python\n(.*?)```", page, re.DOTALL)[1]
        done = self.run_program([sys.executable, "-c", script, "1"])
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertEqual(self.values("degree"), collections.Counter(pair[0] for pair in PAIRS))


if __name__ == "__main__":
    unittest.main()
