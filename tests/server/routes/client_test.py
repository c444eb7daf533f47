# SPDX-License-Identifier: Apache-2.0
"""The command line as a client, by URL and through a graph's socket."""

import base64
import fcntl
import hashlib
import json
import os
import pty
import re
import shlex
import socket
import subprocess
import unittest

from server_case import BRAID, TIMEOUT, ServerCase

BYTES = bytes(range(256)) * 1000
FILES = {
    "p1.csv": b"name,age\nDan,1\n",
    "p2.csv": b"name,age\nEve,2\nFay,old\n",
    "k.txt": b"a|b|id\nDan|Eve|de\n",
    "bytes": BYTES,
    "bad.gq": b"query q() { match }",
}
# A command, its standard input, whether it succeeds, and a part of its output.
SCRIPT = [
    ("load --data p*.csv --type Person", "", False, "file: p2.csv"),
    (
        (
            "load --data p*.csv --type Person --data k.txt --type Knows --delimiter | "
            "--from-column a --to-column b --rejects bad.csv"
        ),
        "",
        True,
        "1 row was rejected",
    ),
    ("load --data missing.csv", "", False, "missing.csv"),
    ("load --data - --type Person", "name,age\nGus,3\n", True, "nodes_inserted: 1"),
    ("query --file bad.gq", "", False, "bad.gq:1:"),
    ("query --lang cypher --file - --format csv", "MATCH (p) RETURN count(p)", True, "\n6\r"),
    ("mutate -e 'delete Person' --json", "", False, "confirmation_required"),
    ("branch create a/b", "", True, "a/b"),
    (
        "mutate --branch a/b -e 'update Person set {age: 7} where name = \"Bob\"'",
        "",
        True,
        "updated: 1",
    ),
    ("diff main a/b", "", True, "Bob"),
    ("branch merge a/b", "", True, "commit"),
    ("export --format csv --output out", "", True, ""),
    ("export --type Nothing --output none.jsonl", "", False, "Nothing"),
    ("blob put bytes", "", True, hashlib.sha256(BYTES).hexdigest()),
    (f"blob get {hashlib.sha256(BYTES).hexdigest()} --output copy", "", True, ""),
    ("kv put k - --from-file", "piped", True, "commit"),
    ("kv get k", "", True, "piped\n"),
    ("work submit --queue q --id w --payload hello", "", True, "commit"),
    (
        "work run --queue q --drain --on-branch -- printenv BRAID_WORK_PAYLOAD",
        "",
        True,
        "hello\nw attempt 1: succeeded",
    ),
    (
        "shell",
        (
            ".describe\n.set x 1.0\n.lang cypher\nRETURN $x / 2;\n.branch a/b\n"
            "CREATE (:Person {name: 'Hal'});\n.kv get k\nRETURN y;\n"
        ),
        False,
        "0.5",
    ),
    ("kv put j v -e 'insert Person {name: \"Ivy\"}'", "", True, "nodes_inserted: 1"),
    ("cleanup", "", True, "files_removed"),
]


class Client(ServerCase):
    def use_url(self):
        self.graph = f"{self.server.url}/graphs/{self.graph.name}"

    def begin(self, command, *more, stdin=subprocess.PIPE, stderr=subprocess.PIPE):
        process = self.watch(
            subprocess.Popen(
                self.command_line(command, *more),
                env=self.environment,
                text=True,
                stdin=stdin,
                stdout=subprocess.PIPE,
                stderr=stderr,
            )
        )
        self.addCleanup(process.kill)
        return process

    def transcript(self, name):
        home = self.folder / name
        home.mkdir()
        for file, content in FILES.items():
            (home / file).write_bytes(content)
        for line, data, succeeds, expected in SCRIPT:
            done = subprocess.run(
                [BRAID, *shlex.split(line)],
                input=data.encode(),
                cwd=home,
                capture_output=True,
                env=self.environment | {"BRAID_GRAPH": str(self.graph)},
                check=False,
                timeout=TIMEOUT,
            )
            text = f"{line}: {done.returncode}\n"
            printed = f"{done.stdout.decode()}--\n{done.stderr.decode()}"
            self.assertEqual(done.returncode == 0, succeeds, (name, line, printed))
            self.assertIn(expected, printed)
            yield text + re.sub(
                r"(braid-auto-)?[0-9A-Z]{26}|\d{4}-[-\d:.T]+Z|(position|_removed): \d+", "", printed
            )
        self.assertEqual((home / "copy").read_bytes(), BYTES)
        self.assertEqual((home / "bad.csv").read_text(), "name,age\nFay,old\n")
        yield {path.name: path.read_bytes() for path in home.rglob("*") if path.is_file()}

    def test_a_script_gives_the_same_results_locally_by_socket_and_by_url(self):
        self.create()
        local = list(self.transcript("local"))
        for name in ("socket", "url"):
            self.create()
            self.serve()
            if name == "url":
                self.use_url()
            for served, expected in zip(self.transcript(name), local, strict=True):
                self.assertEqual(served, expected)

    def test_keys_replay_before_with_and_after_a_server(self):
        def replayed(name):
            self.write_file("p.csv", f"name,age\n{name},1\n")
            return {
                self.json(f"load --data p.csv --type Person --key {name}")["replayed"],
                self.json(f"branch create {name} --as ann --key {name}")["replayed"],
            }

        self.create()
        self.assertEqual(replayed("before"), {False})
        self.serve()
        self.assertEqual((replayed("before"), replayed("with")), ({True}, {False}))
        self.server.kill()
        self.assertTrue((self.graph / "server.sock").exists())
        self.assertEqual(replayed("with"), {True})

    def test_a_shell_and_a_worker_outlive_a_server(self):
        self.create()
        shell = self.begin("shell --json")
        worker = self.begin("work run --queue q -- true")
        for number in range(3):
            if number == 1:
                self.serve()
            if number == 2:
                self.server.stop()
            print(
                f".work submit --queue q --payload p --id w{number}", file=shell.stdin, flush=True
            )
            self.assertIn("commit", shell.stdout.readline())
            self.assertEqual(worker.stdout.readline(), f"w{number} attempt 1: succeeded\n")

    def test_a_command_that_waits_for_the_lock_moves_to_the_server(self):
        self.create()
        self.serve()
        hidden = (self.graph / "server.sock").rename(self.folder / "hidden")
        waiting = self.begin("mutate --file - --json --wait 100")
        waiting.stdin.write('query q() { insert Person { name: "Dan" } }')
        waiting.stdin.close()

        def is_in_line():
            folder = os.open(self.graph / "log", os.O_RDONLY)
            try:
                return fcntl.flock(folder, fcntl.LOCK_EX | fcntl.LOCK_NB)
            except BlockingIOError:
                return True
            finally:
                os.close(folder)

        self.wait_until(is_in_line)
        hidden.rename(self.graph / "server.sock")
        self.assertEqual(json.loads(waiting.stdout.read())["nodes_inserted"], 1)

    def test_confirmations_are_asked_in_the_client(self):
        self.create(branches=["trial"])
        self.serve()
        self.use_url()
        for answer, remains in ((b"n\n", True), (b"y\n", False)):
            keyboard, terminal = pty.openpty()
            os.write(keyboard, answer)
            self.begin("branch delete trial", stdin=terminal, stderr=terminal).wait(TIMEOUT)
            os.close(keyboard)
            os.close(terminal)
            self.assertEqual("trial" in self.braid("branch list"), remains)

    def test_a_follower_gets_each_commit_until_the_server_stops(self):
        self.create()
        self.graph = self.serve().url
        follower = self.begin("feed --follow")
        self.assertIn("Alice", follower.stdout.readline())
        self.braid("mutate -e", 'insert Person { name: "Dan" }')
        self.assertIn("Dan", follower.stdout.readline())
        self.server.stop()
        self.assertIn("error[unavailable]", follower.stderr.read())
        self.refused("unavailable", "branch create b")

    def test_a_write_whose_answer_is_lost_names_its_key(self):
        self.create()
        self.serve()
        with socket.create_server(("127.0.0.1", 0)) as relay:
            relay.settimeout(TIMEOUT)
            port = relay.getsockname()[1]
            self.graph = f"http://127.0.0.1:{port}/graphs/g1"
            writer = self.begin("branch create b --json")
            with (
                relay.accept()[0] as near,
                socket.create_connection(("127.0.0.1", self.server.port)) as far,
            ):
                request = b""
                while not request.endswith(b"\r\n0\r\n\r\n") and (piece := near.recv(65536)):
                    request += piece
                far.sendall(request.replace(b":%d" % port, b":%d" % self.server.port, 1))
                self.assertIn(b" 200 ", far.recv(100))
        error = json.loads(writer.stderr.read())
        self.assertEqual(error["code"], "outcome_unknown")
        self.graph = self.server.url
        self.assertTrue(self.json("branch create b --key", error["details"]["key"])["replayed"])

    def test_credentials_determine_the_actor_over_tls(self):
        self.create()
        self.run_program(
            shlex.split(
                "openssl req -x509 -newkey ed25519 -nodes -keyout key.pem -out cert.pem "
                "-subj /CN=test -addext subjectAltName=IP:127.0.0.1"
            )
        ).check_returncode()
        key = {"id": "k", "secret": base64.b64encode(bytes(range(32))).decode()}
        identities = self.write_file(
            "identities.json",
            {
                "audience": "test",
                "keys": [key | {"actor": "bob"}],
                "tokens": [{"sha256": hashlib.sha256(b"token-ann").hexdigest(), "actor": "ann"}],
            },
        )
        policy = self.write_file("all.cedar", "permit(principal, action, resource);")
        self.serve(
            "--identities",
            identities,
            "--policy",
            policy,
            "--tls-cert",
            "cert.pem",
            "--tls-key",
            "key.pem",
        )
        self.use_url()
        self.assertIn("BRAID_CA_FILE", self.refused("bad_request", "log")["details"]["remedy"])
        self.environment["BRAID_CA_FILE"] = "cert.pem"
        self.refused("unauthenticated", "load --data -", data="x" * 20_000_000)
        self.environment["BRAID_TOKEN"] = "token-ann"
        self.refused("precondition_failed", "branch create b --as bob")
        self.braid("load --data - --type Person --as ann", data="name,age\nDan,1\n")
        del self.environment["BRAID_TOKEN"]
        self.environment["BRAID_SIGNING_KEY"] = self.write_file(
            "k.json", key | {"audience": "test"}
        )
        self.braid("load --data - --type Person", data="name,age\nEve,1\n")
        self.assertEqual(
            [row["actor"] for row in self.json("log --limit 2")["rows"]], ["bob", "ann"]
        )
        self.braid("job submit --external rank")
        self.assertIn(b"Alice", self.output("job stream 1 --type Person"))

    def test_init_creates_a_graph_in_a_cluster(self):
        url = self.serve("--cluster", "cluster", graphs=[]).url
        self.graph = f"{url}/graphs/new"
        self.assertEqual(
            self.json("init --schemaless"), {"graph": self.graph, "commit": None, "version": 0}
        )
        self.assertIn("Note", self.braid("shell", data="CREATE (:Note);\n.describe\n"))
        self.refused("already_exists", "init --schemaless")
        self.assertEqual(self.json("init --schemaless --if-not-exists")["version"], 1)
        self.graph = f"{url}/graphs/inferred"
        self.write_file("people.csv", "name,age\nDan,1\nEve,2\n")
        self.assertEqual(self.json("init --infer people.csv")["nodes_inserted"], 2)
        for path in ("", "/other", "/graphs/new/x"):
            self.graph = url + path
            self.refused("bad_request", "log")


if __name__ == "__main__":
    unittest.main()
