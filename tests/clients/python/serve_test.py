# SPDX-License-Identifier: Apache-2.0
"""braid.serve() with Neo4j's driver."""

import concurrent.futures
import gc
import http.client
import json
import logging
import os
import pathlib
import signal
import sys
import threading
import unittest
import unittest.mock
import urllib.parse
import warnings

import braid
from python_case import PEOPLE, SCHEMA, TIMEOUT, FolderCase, names, wait_until

# isort: split
import data_tools

data_tools.restart()
import neo4j  # noqa: E402

logging.getLogger("neo4j").setLevel(logging.CRITICAL)

ADD = "CREATE (:Person {name: $name})"
# Evaluates each line of its input.
PROGRAM = """
import braid, json, os, signal, subprocess, sys
signal.signal(signal.SIGINT, lambda *_: None)
def fork():
    if (child := os.fork()) == 0:
        signal.alarm(600)
        signal.pause()
    return child
def fork_and_close():
    if (child := os.fork()) == 0:
        braid.serve(server.path).close()
        server.close()
        sys.exit()
    return os.waitpid(child, 0)[1]
server = braid.serve(*sys.argv[1:])
for line in sys.stdin:
    print(json.dumps(eval(line)), flush=True)
"""


def bolt(url, auth, text, database=None, **parameters):
    with neo4j.GraphDatabase.driver(url, auth=auth, max_transaction_retry_time=0) as driver:
        return [row.values() for row in driver.execute_query(text, parameters,
                                                             database_=database).records]


def processes_naming(path):
    """The command lines that contain the path, by process id."""
    found = {}
    for entry in pathlib.Path("/proc").glob("[0-9]*"):
        try:
            words = (entry / "cmdline").read_bytes()
        except OSError:
            continue
        if os.fsencode(path) in words:
            found[int(entry.name)] = words
    return found


class ServeCase(FolderCase):
    def setUp(self):
        super().setUp()
        self.enterContext(warnings.catch_warnings(action="ignore", category=braid.QueryWarning))

    def start(self, *arguments, **options):
        return self.enterContext(braid.serve(*arguments, **options))

    def add(self, server, name, actor="agent", database=None):
        bolt(server.bolt_url, server.auth(actor), ADD, database, name=name)

    def program(self, *arguments):
        process = self.spawn(sys.executable, "-c", PROGRAM, *arguments, text=True,
                             start_new_session=True)

        def evaluate(expression):
            print(expression, file=process.stdin, flush=True)
            return json.loads(process.stdout.readline())

        return process, evaluate


class Agents(ServeCase):
    def test_blame_names_each_agent_after_a_merge(self):
        server = self.start(self.path, actor="owner")
        actors = ["a-7", "neo4j", "--json", 'Zoë "😀": [#', " a ", "null", "$actor/*", "x" * 512]
        server.graph.create_branch("draft")
        for number, actor in enumerate(actors):
            self.add(server, f"p{number}", actor, "neo4j/draft")
        self.assertEqual(names(server.graph), [])
        server.graph.execute(ADD, {"name": "q"})
        server.graph.merge("draft")
        people = server.graph.query("MATCH (p:Person) RETURN p ORDER BY p.name").column()
        self.assertEqual([{row.actor for row in server.graph.blame("Person", person.id)}
                          for person in people], [{actor} for actor in [*actors, "owner"]])

    def test_bad_names_and_locations_are_refused(self):
        server = self.start(self.path)
        for actor in ("", " ", "a\nb", "a\0", "\ud800", "é" * 257):
            self.fails(braid.InvalidError, server.auth, actor)
        self.fails(TypeError, server.auth, 7)
        self.add(server, "Ada")
        self.fails(braid.InvalidError, braid.serve, "")
        self.fails(braid.InvalidError, braid.serve, self.path, wait=-1)
        self.fails(braid.UnsupportedError, braid.serve, server.url)
        (self.folder / "other").mkdir()
        (self.folder / "other/notes.txt").write_text("mine")
        self.fails(braid.Error, braid.serve, self.folder / "other")
        self.assertEqual(os.listdir(self.folder / "other"), ["notes.txt"])

    def test_any_directory_is_the_database_neo4j(self):
        for name in ("memory.braid", "a=b c", "system", "-é", "long" * 40):
            with self.subTest(name), braid.serve(self.folder / name) as server:
                self.add(server, "Ada", database="neo4j")
                self.assertEqual(names(server.graph), ["Ada"])

    def test_only_a_token_of_this_server_is_accepted(self):
        with braid.serve(self.path) as earlier:
            _, expired = earlier.auth("ada")
        with unittest.mock.patch.dict(os.environ, BRAID_SERVER_BEARER_TOKEN="inherited"):
            server = self.start(self.path)
        for auth in (None, ("ada", ""), ("ada", "wrong"), ("ada", expired), ("neo4j", "inherited")):
            self.fails(neo4j.exceptions.AuthError, bolt, server.bolt_url, auth, "RETURN 1")
        _, token = server.auth("ada")
        self.fails(neo4j.exceptions.AuthError, bolt, server.bolt_url, ("bob", token), "RETURN 1")
        for given, status in ((None, 401), ("wrong", 401), (expired, 401), (token, 200)):
            connection = http.client.HTTPConnection(urllib.parse.urlsplit(server.url).netloc)
            self.addCleanup(connection.close)
            connection.request("GET", "/graphs/g/schema",
                               headers={"Authorization": f"Bearer {given}"} if given else {})
            self.assertEqual(connection.getresponse().status, status)
        with braid.connect(server.url, token=token) as graph:
            graph.execute(ADD, {"name": "Ada"})
        self.assertEqual(server.graph.log()[0].actor, "ada")

    def test_tokens_stay_in_memory_and_ports_on_loopback(self):
        server = self.start(self.path)
        self.add(server, "Ada")
        token = server.auth("agent")[1].encode()
        [(process, words)] = processes_naming(self.path).items()
        files = [path.read_bytes() for path in self.path.rglob("*") if path.is_file()]
        for text in (words, pathlib.Path(f"/proc/{process}/environ").read_bytes(), *files,
                     repr(server).encode()):
            self.assertNotIn(token, text)
        [private] = self.path.glob("serve-*")
        self.assertEqual(private.stat().st_mode & 0o777, 0o700)
        self.assertRegex(server.bolt_url, r"^bolt://127\.0\.0\.1:\d+$")
        self.assertRegex(server.url, r"^http://127\.0\.0\.1:\d+$")
        server.close()
        self.assertEqual(os.listdir(private), ["lock"])
        private.chmod(0o755)
        self.fails(braid.DeniedError, braid.serve, self.path)

    def test_an_agent_cannot_pass_a_protection(self):
        server = self.start(self.path)
        server.graph.create_branch("draft")
        server.graph.protect()
        self.add(server, "Ada", database="neo4j/draft")
        self.fails(neo4j.exceptions.Neo4jError, self.add, server, "Bob")
        number = server.graph.open_request("draft", "Ada")
        with braid.connect(server.url, token=server.auth("other")[1]) as agent:
            self.fails(braid.DeniedError, agent.unprotect)
            self.fails(braid.DeniedError, agent.request(number).approve)
        with braid.open(self.path, actor="reviewer") as reviewer:
            reviewer.request(number).approve()
        server.graph.request(number).merge()
        self.assertEqual(names(server.graph), ["Ada"])


class BesideAnOpenGraph(ServeCase):
    def test_handles_follow_the_graph_there_and_back_twice(self):
        graph = self.enterContext(braid.init(self.path, SCHEMA, actor="first"))
        second = self.enterContext(braid.open(self.path, actor="second"))
        reader = self.enterContext(braid.open(self.path, read_only=True))
        view, add = graph.on("main"), graph.prepare(ADD)
        expected = []

        def write_everywhere(round_):
            add.execute({"name": f"{round_}a"})
            view.load([{"name": f"{round_}b"}], "Person")
            with second.transaction() as transaction:
                transaction.execute(ADD, {"name": f"{round_}c"})
            expected.extend(round_ + letter for letter in "abc")
            self.assertEqual([each.actor for each in graph.log(3)], ["second", "first", "first"])
            self.assertEqual([names(graph), names(second)], [expected] * 2)
            wait_until(lambda: names(reader) == expected)

        write_everywhere("0")
        for during, after in ("12", "34"):
            with braid.serve(self.path) as server:
                self.add(server, during)
                expected.append(during)
                write_everywhere(during)
            write_everywhere(after)
            self.assertEqual(graph.query("RETURN 1", cancel=braid.Cancellation()).scalar(), 1)

    def test_a_graph_that_is_opened_later_outlives_the_server(self):
        with braid.serve(self.path) as server:
            graph = self.enterContext(braid.connect(self.path))
            self.add(server, "Ada")
            self.assertEqual(names(graph), ["Ada"])
        self.fails(braid.ClosedError, names, server.graph)
        self.fails(braid.ClosedError, server.auth, "agent")
        graph.execute(ADD, {"name": "Bob"})
        self.assertEqual(names(self.start(self.path).graph), ["Ada", "Bob"])

    def test_busy_threads_lose_and_repeat_no_write(self):
        graph, stop = self.enterContext(braid.connect(self.path)), threading.Event()
        written = [[], [], []]

        def write(kind):
            while not stop.is_set():
                name = f"{kind}-{len(written[kind])}"
                if kind == 0:
                    graph.execute(ADD, {"name": name})
                elif kind == 1:
                    graph.load([{"name": name}], "Person")
                else:
                    with graph.transaction() as transaction:
                        transaction.execute(ADD, {"name": name})
                written[kind].append(name)

        def let_each_write():
            counts = list(map(len, written))
            wait_until(lambda: any(each.done() for each in threads) or all(
                len(own) > count + 1 for own, count in zip(written, counts, strict=True)))

        with concurrent.futures.ThreadPoolExecutor(3) as pool:
            threads = [pool.submit(write, kind) for kind in range(3)]
            try:
                let_each_write()
                self.start(self.path)
                let_each_write()
            finally:
                stop.set()
        for each in threads:
            each.result()
        self.assertEqual(names(graph), sorted(name for own in written for name in own))

    def test_an_open_transaction_is_not_broken(self):
        graph = self.enterContext(braid.init(self.path, SCHEMA))
        idle = self.enterContext(braid.open(self.path))
        with graph.transaction() as transaction:
            transaction.load(PEOPLE, "Person")
            error = self.fails(braid.LockedError, braid.serve, self.path, wait=0)
            self.assertIn("transaction", error.message)
            self.assertEqual(names(idle), [])
        self.assertEqual(processes_naming(self.path), {})
        self.assertEqual(names(self.start(self.path).graph), ["Ada", "Bob"])

    def test_a_server_that_was_started_by_hand_is_left_alone(self):
        with braid.serve(self.path):
            record = next(self.path.glob("serve-*/address.json"))
            stale = record.read_bytes()
        record.write_bytes(stale)
        by_hand = self.serve(self.path)
        self.fails(braid.LockedError, braid.serve, self.path, wait=0)
        with braid.open(by_hand.url) as graph:
            self.assertEqual(names(graph), [])


class Lifetime(ServeCase):
    def test_callers_in_one_process_share_a_server_until_the_last_closes(self):
        (self.folder / "link").symlink_to(self.folder)
        with concurrent.futures.ThreadPoolExecutor(3) as pool:
            *others, last = pool.map(braid.serve, [self.path, self.path, self.folder / "link/g"])
        self.assertEqual({each.bolt_url for each in others}, {last.bolt_url})
        for each in others * 2:
            each.close()
        self.add(last, "Ada")
        last.close()
        self.assertEqual(processes_naming(self.folder), {})

    def test_a_dropped_handle_leaves_the_server_running(self):
        server = braid.serve(self.path)
        url, auth = server.bolt_url, server.auth("ada")
        del server
        gc.collect()
        self.assertEqual(bolt(url, auth, "RETURN 1"), [[1]])
        braid.serve(self.path).close()
        self.assertEqual(processes_naming(self.path), {})

    def test_other_processes_get_the_running_server(self):
        programs = [self.program(self.path) for _ in range(2)]
        [url] = {evaluate("server.bolt_url") for _, evaluate in programs}
        with braid.serve(self.path) as server:
            self.assertEqual(server.bolt_url, url)
            self.add(server, "Ada", "late")
        for _, evaluate in programs:
            self.assertEqual(evaluate("server.graph.log()[0].actor"), "late")
        server = self.start(self.path)
        for process, _ in programs:
            process.stdin.close()
            self.assertEqual(process.wait(TIMEOUT), 0)
        self.assertEqual(processes_naming(self.path), {})
        self.fails(braid.UnavailableError, server.auth, "late")
        self.assertEqual(names(server.graph), ["Ada"])

    def test_a_killed_parent_leaves_no_server_and_every_write(self):
        process, evaluate = self.program(self.path)
        sleeper = "subprocess.Popen(['sleep', '600'], close_fds=False).pid"
        children = {evaluate("fork()"), evaluate(sleeper)}
        for child in children:
            self.addCleanup(os.kill, child, signal.SIGKILL)
        url, auth = evaluate("server.bolt_url, server.auth('ada')")
        driver = self.enterContext(neo4j.GraphDatabase.driver(url, auth=tuple(auth)))
        for number in range(10):
            driver.execute_query(ADD, name=str(number))
        process.kill()
        wait_until(lambda: processes_naming(self.path).keys() <= children)
        self.assertEqual(names(self.start(self.path).graph), list("0123456789"))

    def test_a_caller_does_not_get_the_server_of_a_parent_that_was_just_killed(self):
        process, evaluate = self.program(self.path)
        evaluate("server.graph.execute('CREATE (:Person {name: \"Ada\"})').receipt.version")
        process.kill()
        process.wait()
        server = self.start(self.path)
        wait_until(lambda: len(processes_naming(self.path)) == 1)
        self.add(server, "Bob")
        self.assertEqual(names(server.graph), ["Ada", "Bob"])

    def test_a_killed_server_is_replaced(self):
        first = self.start(self.path)
        self.add(first, "Ada")
        [process] = processes_naming(self.path)
        os.kill(process, signal.SIGKILL)
        self.assertEqual(names(first.graph), ["Ada"])
        second = self.start(self.path)
        first.close()
        self.add(second, "Bob")
        self.assertEqual(names(second.graph), ["Ada", "Bob"])

    def test_an_interrupt_and_a_forked_child_do_not_stop_it(self):
        process, evaluate = self.program()
        url, auth, path = evaluate("server.bolt_url, server.auth('ada'), server.path")
        self.assertNotIn(process.pid, map(os.getpgid, processes_naming(os.path.dirname(path))))
        os.killpg(process.pid, signal.SIGINT)
        self.assertEqual(evaluate("fork_and_close()"), 0)
        bolt(url, tuple(auth), ADD, name="Ada")
        self.assertEqual(evaluate("len(server.graph.log())"), 1)
        process.stdin.close()
        self.assertEqual(process.wait(TIMEOUT), 0)
        self.assertFalse(os.path.exists(os.path.dirname(path)))

    def test_a_temporary_graph_is_new_and_is_removed(self):
        with braid.serve() as first, braid.serve() as second:
            self.add(first, "Ada")
            self.assertEqual((names(first.graph), names(second.graph)), (["Ada"], []))
        self.assertFalse(os.path.exists(os.path.dirname(first.path)))
        process, evaluate = self.program()
        self.addCleanup(os.kill, evaluate("fork()"), signal.SIGKILL)
        folder = os.path.dirname(evaluate("server.path"))
        process.kill()
        wait_until(lambda: not os.path.exists(folder) and not processes_naming(folder))


if __name__ == "__main__":
    unittest.main()
