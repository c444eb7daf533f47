# SPDX-License-Identifier: Apache-2.0
"""Programs, the studio and the command line on one directory, in any order."""

import itertools
import json
import os
import shutil
import signal
import subprocess
import sys
import tempfile
import threading
import unittest
from concurrent.futures import ThreadPoolExecutor
from unittest import mock

import braid
from python_case import BRAID, ENDLESS, PEOPLE, SCHEMA, TIMEOUT, FolderCase, names, wait_until
from studio_test import HAS_STUDIO, post
from tiers import sized

NOTEBOOK = """
import braid, os, sys
g = braid.open(sys.argv[1])
print(flush=True)
for line in sys.stdin:
    print(eval(line), flush=True)
"""
CREATE = "CREATE (:Person {name: $name})"
COUNT = "MATCH (p:Person) RETURN count(*) AS n"


class Process:
    def start(self, case, *words):
        self.process = case.spawn(*words, cwd=case.folder, text=True,
                                  stderr=subprocess.DEVNULL if words[0] == BRAID else None)
        return self.process.stdout.readline()

    def kill(self):
        self.process.kill()
        self.process.wait()


class Notebook(Process):
    def __init__(self, case):
        assert self.start(case, sys.executable, "-c", NOTEBOOK, case.path)
        if (socket := case.path / "holder.sock").is_socket():
            os.utime(socket, (0, 0))  # as if it had been open for long

    def run(self, expression):
        print(expression, file=self.process.stdin, flush=True)
        return self.process.stdout.readline().strip()

    def add(self, name):
        assert self.run(f"g.mutate({CREATE!r}, {{'name': {name!r}}}).nodes_inserted") == "1"

    def count(self):
        return int(self.run(f"g.query({COUNT!r}).scalar()"))

    def stop(self):
        assert self.run("g.close()") == "None"


class Studio(Process):
    def __init__(self, case):
        link = self.start(case, BRAID, "studio", case.path, "--no-open", "--json", "--as", "editor")
        origin, first = json.loads(link)["url"].split("/#link=")
        self.token = post(f"{origin}/studio/session", first)[1]["token"]
        self.url = f"{origin}/graphs/{case.path.name}"

    def post(self, route, **fields):
        return post(f"{self.url}/{route}", self.token, fields)

    def add(self, name):
        status, body = self.post("mutate", query=CREATE, params={"name": name})
        assert status == 200, body

    def count(self):
        return self.post("query", query=COUNT)[1]["rows"][0]["n"]

    def stop(self):
        self.process.terminate()
        assert self.process.wait(TIMEOUT) == 0


class SharingTest(FolderCase):
    def setUp(self):
        super().setUp()
        self.path = self.folder / ("long" * 40) / "g"
        self.path.parent.mkdir()
        with braid.init(self.path, SCHEMA) as graph:
            graph.load(PEOPLE, "Person")

    def command(self, *words, data="", path=None):
        done = subprocess.run([BRAID, *words, "--graph", path or self.path], cwd=self.folder,
                              input=data, text=True, capture_output=True, timeout=TIMEOUT,
                              check=False)
        return done.returncode, done.stdout, done.stderr

    def add(self, name):
        done = self.command("mutate", "-e", f"CREATE (:Person {{name: '{name}'}})", "--wait", "0")
        self.assertEqual(done[0], 0, done)

    @unittest.skipUnless(HAS_STUDIO, "run tools/setup to install the packages of studio/")
    def test_what_a_server_cannot_carry_works_once_it_has_gone(self):
        studio = Studio(self)
        with braid.open(self.path) as graph:
            with self.assertRaises(braid.InvalidError):
                graph.mutate(CREATE, {"name": "Yan"}, key="k ")
            with self.assertRaises(braid.UnsupportedError):
                graph.query("RETURN 1", cancel=braid.Cancellation())
            graph.mutate(CREATE, {"name": "Zoe"}, purpose="10\u00a0km")
            studio.stop()
            self.assertEqual(graph.query("RETURN 1", cancel=braid.Cancellation()).scalar(), 1)
            self.assertEqual(graph.log()[0].purpose, "10\u00a0km")
            self.assertEqual(graph.mutate(CREATE, {"name": "Yan"}, key="k ").nodes_inserted, 1)

    @unittest.skipUnless(HAS_STUDIO, "run tools/setup to install the packages of studio/")
    def test_any_order_of_arrival_and_departure(self):
        serial = itertools.count()
        arrivals = [(Notebook, Studio), (Studio, Notebook), (Notebook, Notebook)]
        cases = list(itertools.product(arrivals, (0, 1), ("stop", "kill")))
        for kinds, leaving, how in sized(cases[::5], cases):
            with self.subTest(kinds=kinds, leaving=leaving, how=how):
                users = [kind(self) for kind in kinds]
                while users:
                    for user in (*users, self):
                        user.add(f"p{(last := next(serial))}")
                    self.assertEqual({user.count() for user in users}, {len(PEOPLE) + last + 1})
                    getattr(users.pop(leaving % len(users)), how)()
        self.assertEqual(self.command("verify")[0], 0)

    @unittest.skipUnless(HAS_STUDIO, "run tools/setup to install the packages of studio/")
    def test_the_studio_writes_as_its_actor_and_reports_errors(self):
        with braid.open(self.path) as graph:
            studio = Studio(self)
            self.assertEqual(studio.post("branches", name="draft")[0], 200)
            studio.post("mutate", query="CREATE (:Item {n: 1, doc: $x})", params={"x": 1.0},
                        branch="draft")
            self.assertEqual(studio.post("commands/branch/merge", source="draft")[0], 200)
            self.assertIs(type(graph.query("MATCH (i:Item) RETURN i.doc").scalar()), float)
            self.assertEqual(graph.log()[0].actor, "editor")
            self.assertEqual(studio.post("mutate", query="CREATE (")[1]["code"], "parse_error")
            self.assertEqual(post(f"{studio.url}/mutate", "wrong", {"query": CREATE})[0], 401)

    @unittest.skipUnless(HAS_STUDIO, "run tools/setup to install the packages of studio/")
    def test_the_studio_relays_no_command_that_could_name_its_actor(self):
        with braid.open(self.path) as graph:
            studio = Studio(self)
            done = subprocess.run(
                [BRAID, "branch", "create", studio.url, "draft", "--as", "editor"], check=False,
                env={**os.environ, "BRAID_TOKEN": studio.token}, capture_output=True, text=True,
                timeout=TIMEOUT)
            self.assertIn("error[locked]", done.stderr)
            self.assertNotIn("draft", [branch.name for branch in graph.branches()])

    def test_commands_end_as_on_the_directory(self):
        twin = shutil.copytree(self.path, self.folder / "twin")
        (self.folder / "bad.csv").write_text("name,age\nEve,1\nFay,old\n")
        Notebook(self)
        for words, data in [
                (["mutate", "-e", "CREATE (:Person {name: 'Ada'})"], ""),
                (["mutate", "-e", "CREATE (:Nobody", "--json"], ""),
                (["load", "--data", "bad.csv", "--type", "Person"], ""),
                (["load", "--data", "absent.csv", "--type", "Person"], ""),
                (["branch", "delete", "absent", "--yes"], ""),
                (["schema", "apply", "--schema", "-"], "node {")]:
            with self.subTest(words):
                expected = self.command(*words, data=data, path=twin)
                self.assertNotIn(expected[0], (0, 2))
                self.assertEqual(self.command(*words, data=data), expected)

    def test_a_sql_script_reads_the_user_tables_of_its_actor(self):
        script = "CREATE TABLE mine AS SELECT 7 AS n; SELECT n * 6 AS answer FROM mine"
        with braid.open(self.path) as graph:
            done = self.command("mutate", "--lang", "sql", "--as", "ann", "--json", "-e", script)
            self.assertEqual(done[0], 0, done)
            self.assertEqual(json.loads(done[1].splitlines()[-1])["rows"], [{"answer": 42}])
            self.assertEqual(graph.mutate(script, lang="sql").rows.scalar(), 42)

    def test_files_input_shell_worker_and_agent_reach_the_holder(self):
        (self.folder / "bad.csv").write_text("name,age\nEve,1\nFay,old\n")
        call = {"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": {
            "name": "mutate", "arguments": {"query": "CREATE (:Person {name: 'Mcp'})"}}}
        notebook = Notebook(self)
        notebook.run("os.chdir('/'), g.submit('q', 'payload')")
        self.command("load", "--data", "bad.csv", "--type", "Person", "--rejects", "rejects.csv")
        self.assertIn("Fay,old", (self.folder / "rejects.csv").read_text())
        self.command("load", "--data", "-", "--type", "Person", "--as", "piper", data="name\nGil\n")
        self.assertEqual(notebook.run("g.log()[0].actor"), "piper")
        shell = self.command("shell", data=f"CREATE (:Person {{name: 'Sh'}});\n{COUNT};\n")
        self.assertRegex(shell[1], r"\bn\b\W+5\b")
        self.command("mcp", data=json.dumps(call) + "\n")
        self.assertIn("succeeded",
                      self.cli("work", "run", self.path, "--queue", "q", "--drain", "--", "true"))
        self.assertEqual(self.command("optimize", "--wait", "0")[0], 0)
        self.assertEqual(names(braid.open(self.path)), ["Ada", "Bob", "Eve", "Gil", "Mcp", "Sh"])

    def test_an_agent_under_a_policy_does_not_write_through_the_holder(self):
        (self.folder / "p.cedar").write_text(
            'permit (principal, action == Action::"read", resource);')
        call = {"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": {
            "name": "mutate", "arguments": {"query": "CREATE (:Person {name: 'Mcp'})"}}}
        with braid.open(self.path) as graph:
            done = self.command("mcp", "--policy", "p.cedar", "--wait", "0",
                                data=json.dumps(call) + "\n")
            self.assertIn("locked", done[1], done)
            self.assertEqual(names(graph), ["Ada", "Bob"])

    def test_a_guest_has_typed_values_files_and_errors(self):
        Notebook(self)
        graph, rows = braid.open(self.path, actor="guest"), self.folder / "rows.csv"
        graph.mutate("CREATE (:Item {n: 1, huge: $h, data: $d})", {"h": 2**64 - 1, "d": b"\0\xff"})
        self.assertEqual(graph.query("MATCH (i:Item) RETURN i.huge").scalar(), 2**64 - 1)
        self.assertEqual(graph.log()[0].actor, "guest")
        rows.write_text("name\n" + "".join(f"{n:0200}\n" for n in range(2000)))
        self.assertEqual(graph.load(rows, "Person").nodes_inserted, 2000)
        self.assertEqual(len(names(graph)), 2002)
        self.fails(braid.InvalidError, graph.load, rows, "Person", no_such_option=1)
        self.fails(braid.NotFoundError, graph.load, self.folder / "absent.csv", "Person")
        graph.create_branch("b").mutate("MATCH (p:Person {name: 'Ada'}) SET p.age = 1")
        graph.mutate("MATCH (p:Person {name: 'Ada'}) SET p.age = 2")
        conflict, = self.fails(braid.MergeConflictsError, graph.merge, "b").conflicts
        self.assertEqual((conflict.ours, conflict.theirs), (2, 1))
        token = braid.Cancellation()
        threading.Timer(0.1, token.cancel).start()
        self.fails(braid.CancelledError, graph.query, ENDLESS, cancel=token)
        graph.close()
        self.fails(braid.ClosedError, graph.log)

    def test_a_prepared_statement_outlives_a_server_and_a_holder(self):
        server = self.serve(self.path)
        graph = braid.open(self.path)
        create = graph.prepare(CREATE)
        create.mutate({"name": "Cy"})
        with graph.transaction() as transaction:
            self.assertEqual(transaction.query(COUNT).scalar(), 3)
        self.fails(braid.UnsupportedError, lambda: graph.command("backups list", location="b"))
        server.stop()
        notebook = Notebook(self)
        create.mutate({"name": "Di"})
        notebook.kill()
        create.mutate({"name": "Ed"})
        with graph, graph.transaction() as transaction:
            self.assertEqual(transaction.query(COUNT).scalar(), 5)

    def test_a_write_whose_answer_is_lost_applies_once(self):
        for start, kind in [(lambda: Notebook(self), braid._directory.Held),
                            (lambda: self.serve(self.path), braid._remote.Remote)]:
            other, post_once = start(), kind._post

            def lose(place, route, fields, write, cancel, other=other, post_once=post_once):
                post_once(place, route, fields, write, cancel)
                other.kill()
                raise braid._remote.lost("it was killed", write)

            with braid.open(self.path) as graph, mock.patch.object(kind, "_post", lose):
                self.assertTrue(graph.mutate("MATCH (p:Person) SET p.age = p.age + 1").replayed)
        with braid.open(self.path) as graph:
            self.assertEqual(graph.query("MATCH (p:Person) RETURN sum(p.age)").scalar(), 77 + 4)

    def test_writes_amid_a_kill_apply_once(self):
        notebook = Notebook(self)
        with braid.open(self.path) as graph, ThreadPoolExecutor(4) as pool:
            writes = [pool.submit(graph.mutate, "CREATE (:Item {n: $n})", {"n": n})
                      for n in range(40)]
            writes[8].result()
            notebook.kill()
            self.assertEqual(len({write.result().commit for write in writes}), 40)

    def test_closing_tells_a_running_command_its_key(self):
        with braid.open(self.path) as graph:
            command = self.spawn(BRAID, "mutate", self.path, "--json", "--key", "k", "-e",
                                 "CREATE (:Item {n: 1}) WITH 1 AS x " + ENDLESS,
                                 stderr=subprocess.PIPE)
            start = os.times().user
            wait_until(lambda: os.times().user > start + 0.5)
            graph.close()
            error = json.loads(command.stderr.read())
        self.assertEqual((error["code"], error["details"]["key"]), ("outcome_unknown", "k"))

    def test_a_stated_wait_and_a_transaction_wait_for_the_graph_itself(self):
        notebook = Notebook(self)
        self.fails(braid.LockedError, braid.open, self.path, wait=0.1)
        with mock.patch("braid._directory.WAIT_SECONDS", 0.1), mock.patch(
                "braid._open.WAIT_SECONDS", 0.1):
            self.fails(braid.UnsupportedError, braid.open(self.path).transaction)
        with braid.open(self.path) as graph, ThreadPoolExecutor() as pool:
            begun = pool.submit(graph.transaction)
            notebook.stop()
            begun.result().rollback()
        notebook = Notebook(self)
        with ThreadPoolExecutor() as pool:
            waiting = pool.submit(braid.open, self.path, wait=TIMEOUT)
            notebook.stop()
            with waiting.result() as owner, owner.transaction() as transaction:
                self.assertEqual(transaction.query(COUNT).scalar(), 2)

    def test_a_killed_holders_child_and_socket_hold_nobody_up(self):
        notebook = Notebook(self)
        child = int(notebook.run("os.fork() or __import__('signal').pause()"))
        self.addCleanup(os.kill, child, signal.SIGKILL)
        self.add("Cy")
        notebook.kill()
        self.assertTrue((self.path / "holder.sock").is_socket())
        self.assertIsNone(braid._braid.find_holder(bytes(self.path)))
        self.add("Di")
        for words in (["verify"], ["backup", self.path, "saved"], ["copy", self.path, "copied"]):
            self.cli(*words, *[self.path] * (len(words) == 1))
        self.assertFalse((self.folder / "copied/holder.sock").exists())
        braid.init(self.path, SCHEMA, exist_ok=True).close()
        self.assertFalse((self.path / "holder.sock").exists())

    def test_a_graph_that_cannot_have_the_socket_is_not_shared(self):
        (self.path / "holder.sock").mkdir()
        with braid.open(self.path) as graph:
            self.assertIn("locked", self.command("optimize", "--wait", "0", "--json")[2])
            self.assertEqual(names(graph), ["Ada", "Bob"])

    def test_only_those_who_may_write_the_directory_may_connect(self):
        public = self.enterContext(tempfile.TemporaryDirectory())
        braid.init(public).close()
        for mode, socket_mode in [(0o755, 0o600), (0o775, 0o660), (0o1777, 0o600), (0o777, 0o666)]:
            os.chmod(public, mode)
            with self.subTest(mode=mode), braid.open(public):
                self.assertEqual(os.stat(f"{public}/holder.sock").st_mode & 0o777, socket_mode)
                if os.geteuid() == 0:
                    script = ("import braid, os; os.setgroups([]); os.setgid(65534); "
                              "os.setuid(65534); "
                              f"print(bool(braid._braid.find_holder({os.fsencode(public)!r})))")
                    answer = subprocess.check_output([sys.executable, "-c", script], text=True)
                    self.assertEqual(answer, f"{mode == 0o777}\n")


if __name__ == "__main__":
    unittest.main()
