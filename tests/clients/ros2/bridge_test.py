# SPDX-License-Identifier: Apache-2.0
"""braid-ros2 between a DDS publisher and a server.

Cyclone DDS listens on every interface, so the tests run only in a network namespace of their own.
"""

import hashlib
import json
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "server/routes"))
import publisher
from identity_case import IdentityCase
from server_case import TIMEOUT

LOOPBACK = """<General><Interfaces><NetworkInterface address="127.0.0.1"/></Interfaces>
<AllowMulticast>false</AllowMulticast></General><Discovery><ParticipantIndex>auto</ParticipantIndex>
<Peers><Peer address="127.0.0.1"/></Peers></Discovery>"""
LOOPBACK_INTERFACE = '<General><Interfaces><NetworkInterface name="lo"/></Interfaces></General>'
QUERIES = """query note($data: String) { insert Entry { text: $data } }
query count($id: String, $n: I64) { insert Entry { text: $id, n: $n } }
query integer($v: I64) { insert Entry { n: $v } }
query real($v: F64) { insert Entry { x: $v } }
query flag($v: Bool) { insert Entry { ok: $v } }
query find($data: String) { match { $e: Entry $e.text = $data } return { $e.text } }"""
NOTE = "--query note --transient-local"
NAMESPACE = os.readlink("/proc/self/ns/net")
IS_ISOLATED = os.environ.get("BRAID_OUTER_NAMESPACE", NAMESPACE) != NAMESPACE


@unittest.skipUnless(IS_ISOLATED, "run this file as a program, which makes a network namespace")
class Bridge(IdentityCase):
    @classmethod
    def setUpClass(cls):
        os.environ["CYCLONEDDS_URI"] = LOOPBACK
        os.environ["ROS_DOMAIN_ID"] = "0"
        os.environ.update(ROS_LOCALHOST_ONLY="1", ROS_AUTOMATIC_DISCOVERY_RANGE="",
                          ROS_STATIC_PEERS="")
        cls.dds = publisher.load(cls.enterClassContext(tempfile.TemporaryDirectory()))

    def setUp(self):
        super().setUp()
        # Entry has no key, so a second effect would be a second row.
        self.create("node Entry { text: String?  n: I64?  x: F64?  ok: Bool? }", [], ["side"])
        self.configure()
        self.identity("add-key --actor robot --group admins --out robot.key")
        self.queries = ["--queries", self.write_file("queries.gq", QUERIES)]
        self.serve_identities(*self.queries)

    def publisher(self, kind="String", is_reliable=True):
        made = publisher.Publisher(self.dds, kind, is_reliable)
        self.addCleanup(made.close)
        return made

    def bridge(self, options, key="robot.key", topic="/robot/log", path="/graphs/g1", **variables):
        with tempfile.NamedTemporaryFile(dir=self.folder, delete=False) as log:
            self.report = pathlib.Path(log.name)
            process = self.enterContext(subprocess.Popen(
                [os.environ["BRAID_ROS2"], self.server.url + path, "--topic", topic,
                 *options.split()], stdout=log, stderr=subprocess.PIPE, text=True, cwd=self.folder,
                env=self.environment | {"BRAID_SIGNING_KEY": key} | variables))
        self.addCleanup(process.kill)
        return process

    def printed(self, name):
        events = map(json.loads, self.report.read_text().split("\n")[:-1])
        return [event for event in events if event["event"] == name]

    def events(self, name, count=1):
        self.wait_until(lambda: len(self.printed(name)) >= count)
        return self.printed(name)

    def replays(self, count):
        return [one["response"]["receipt"]["replayed"] for one in self.events("delivered", count)]

    def stop(self, process, status=0):
        process.terminate()
        self.assertEqual(process.wait(TIMEOUT), status)

    def stored(self, name="text", branch="main"):
        body = {"query": f"MATCH (e) WHERE e.{name} IS NOT NULL RETURN e.{name} AS v ORDER BY v",
                "lang": "cypher", "branch": branch}
        return [row["v"] for row in self.post("query", body, token="token-admin")["rows"]]

    def test_a_redelivery_after_a_crash_has_no_second_effect(self):
        source, first = self.publisher(), self.bridge(NOTE)
        source.publish("same", "same", 'zwölf "\n')
        self.assertEqual(self.replays(3), [False] * 3)
        self.assertEqual(self.printed("delivered")[0]["response"]["actor_id"], "robot")
        first.kill()
        source.publish("")
        second = self.bridge(NOTE)
        self.assertEqual(self.replays(4), [True, True, True, False])
        self.assertEqual(self.stored(), ["", "same", "same", 'zwölf "\n'])
        self.stop(second)
        self.bridge("--query find --transient-local")
        self.assertEqual(self.events("delivered")[0]["response"]["rows"], [{"e.text": "same"}] * 2)

    def test_messages_wait_in_order_while_the_server_is_down(self):
        self.server.kill()
        self.bridge(f"{NOTE} --key-content --queue 4 --branch side")
        texts = [f"{i:02}" for i in range(20)]
        self.publisher().publish(*texts, texts[0])
        self.events("retrying", 2)
        self.serve_identities(*self.queries, "--listen", self.server.address)
        self.assertEqual(self.replays(21), [False] * 20 + [True])
        keyed = [f'["/robot/log","note","side",["content","{text}"]]'.encode() for text in texts]
        self.assertEqual([event["key"] for event in self.printed("delivered")[:20]],
                         [f"ros2-{hashlib.sha256(text).hexdigest()}" for text in keyed])
        self.assertEqual((self.stored(), self.stored(branch="side")), ([], texts))

    def test_refused_messages_are_reported_and_skipped(self):
        good = '{"id": "a", "n": 1}'
        bad = {'{"id": "a", "n": 2}': "idempotency_conflict", '{"id": "b", "n": []}': "bad_request",
               "{": "parse_error", "[]": "bad_request", '{"n": 1}': "bad_request",
               b"\xff": "bad_request", "x" * (2**20 + 1): "resource_limit"}
        self.publisher().publish(good, *bad, good, '{"id": "c", "n": 3}')
        options = "--query count --transient-local --json-params --key-field id"
        self.bridge(options)
        self.assertEqual(self.replays(3), [False, True, False])
        self.assertEqual([one["response"]["code"] for one in self.printed("refused")],
                         list(bad.values()))
        self.assertEqual(self.stored("n"), [1, 3])
        self.assertEqual(self.bridge(f"{options} --stop-on-refusal").wait(TIMEOUT), 1)
        self.assertEqual([one["data"] for one in self.printed("refused")], list(bad)[:1])

    def test_numbers_and_booleans(self):
        for kind, query, values in [("Int32", "integer", [-7]), ("Int64", "integer", [2**62 + 1]),
                                    ("Float32", "real", [0.5]), ("Bool", "flag", [True]),
                                    ("Float64", "real", [float("nan"), 0.1])]:
            source = self.publisher(kind)
            source.publish(*values)
            process = self.bridge(
                f"--query {query} --param v --type std_msgs/msg/{kind} --transient-local")
            self.events("delivered")
            self.assertEqual(len(self.printed("refused")), len(values) - 1)
            self.stop(process)
            source.close()
        self.assertEqual([self.stored(name) for name in ("n", "x", "ok")],
                         [[-7, 2**62 + 1], [0.1, 0.5], [True]])

    def test_a_best_effort_publisher_needs_the_option(self):
        lossy, reliable = self.publisher(is_reliable=False), self.publisher()
        self.bridge("--query note --key-content")
        self.events("incompatible_publisher")
        self.wait_until(lambda: reliable.publish("a") or self.printed("delivered"))
        self.bridge("--query note --key-content --best-effort")
        self.wait_until(lambda: lossy.publish("b") or self.stored() == ["a", "b"])

    def test_a_stop_prints_the_messages_that_wait(self):
        self.server.kill()
        source, process = self.publisher(), self.bridge(NOTE)
        source.publish("a", "b", "c")
        self.events("retrying", 4)
        source.wait_for_acknowledgements()
        self.stop(process, 1)
        self.assertEqual([event["data"] for event in self.printed("undelivered")], ["a", "b", "c"])
        process = self.bridge(f"{NOTE} --queue 1")
        self.events("retrying")
        self.stop(process, 1)

    def test_the_discovery_variables_decide_whether_a_local_publisher_is_found(self):
        self.publisher().publish("a")
        off = self.bridge(f"{NOTE} --branch side", ROS_LOCALHOST_ONLY="0",
                          ROS_AUTOMATIC_DISCOVERY_RANGE="OFF", ROS_STATIC_PEERS="127.0.0.1")
        self.events("subscribed")
        for variables in ({"CYCLONEDDS_URI": "", "ROS_AUTOMATIC_DISCOVERY_RANGE": "OFF"},
                          {"CYCLONEDDS_URI": LOOPBACK_INTERFACE, "ROS_LOCALHOST_ONLY": "",
                           "ROS_AUTOMATIC_DISCOVERY_RANGE": "LOCALHOST"}):
            process = self.bridge(NOTE, **variables)
            self.events("delivered")
            self.stop(process)
        self.stop(off)
        self.assertIn("overrides ROS_STATIC_PEERS", off.stderr.read())
        self.assertEqual((self.stored(), self.stored(branch="side")), (["a"], []))

    def test_a_wrong_configuration_stops_the_bridge(self):
        self.publisher().publish("a")
        key = (self.folder / "robot.key").read_text()
        self.identity("add-key --actor guest --out guest.key")
        self.write_file("cut.key", key[:10])
        self.server.stop()
        self.serve_identities(*self.queries)
        for options, more, text in [
                (NOTE, {"key": ""}, "BRAID_SIGNING_KEY"), (NOTE, {"key": "cut.key"}, "cut.key"),
                (NOTE, {"key": "guest.key"}, "not delivered"), (NOTE, {"path": ""}, "/graphs/NAME"),
                (NOTE, {"topic": "log"}, "--topic"), (NOTE, {"topic": "/a//b"}, "--topic"),
                (f"{NOTE} --type sensor_msgs/msg/Image", {}, "not supported"),
                (NOTE, {"ROS_LOCALHOST_ONLY": "yes"}, "ROS_LOCALHOST_ONLY must"),
                (NOTE, {"ROS_AUTOMATIC_DISCOVERY_RANGE": "local"}, "RANGE must"),
                ("--query absent --transient-local", {}, "no stored query")]:
            with self.subTest(options, **more):
                process = self.bridge(options, **more)
                self.assertIn(text, process.communicate(timeout=TIMEOUT)[1])
                self.assertEqual(process.returncode, 1)
        self.assertEqual(self.stored(), [])


def run_isolated():
    if all(map(shutil.which, ("unshare", "ip", "idlc", "cc"))):
        enter = ["unshare", "-rn" if os.geteuid() else "-n",
                 "sh", "-c", 'ip link set lo up && exec "$@"', "sh"]
        if subprocess.run([*enter, "true"], check=False).returncode == 0:
            os.execvpe(enter[0], [*enter, sys.executable, *sys.argv],
                       os.environ | {"BRAID_OUTER_NAMESPACE": NAMESPACE})
    print("skipped: needs a network namespace, and the programs unshare, ip, idlc and cc")
    sys.exit(77)


if __name__ == "__main__":
    if not IS_ISOLATED:
        run_isolated()
    unittest.main()
