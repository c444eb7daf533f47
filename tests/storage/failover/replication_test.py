# SPDX-License-Identifier: Apache-2.0
"""A graph in a PostgreSQL primary that fails over to its standby."""

import json
import pathlib
import shlex
import subprocess
import sys
import unittest
from concurrent.futures import ThreadPoolExecutor

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "clients/cli"))
sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "server/routes"))
sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "storage/remote"))
from graph_case import BRAID, node
from server_case import ServerCase
from services import Postgres
from tiers import extended

WAITING = "FROM pg_stat_activity WHERE wait_event = 'SyncRep'"


def insert(name):
    return f'CREATE (:Person {{name: "{name}"}})'


class ReplicatedCase(ServerCase):
    def setUp(self):
        super().setUp()
        self.primary = self.enterContext(Postgres())
        # No renewal tells the writer of a failover.
        self.environment |= self.primary.env | {"BRAID_LEASE_MS": "600000"}
        self.use_machine("first")
        self.location = self.primary.url("g")
        self.create(rows=[])
        self.standby = self.enterContext(self.primary.standby())
        self.pool = self.enterContext(ThreadPoolExecutor(1))

    def use_machine(self, name):
        self.environment["BRAID_CACHE_DIR"] = str(self.folder / name)

    def serve_graph(self):
        self.serve(graphs=[f"g={self.graph}"])
        self.settled("old")

    def write(self, name):
        return self.request("POST", "/graphs/g/mutate", {"lang": "cypher", "query": insert(name)},
                            {"Idempotency-Key": name})

    def settled(self, name):
        """Repeats a write that times out. Returns its receipt."""
        answers = []

        def is_settled():
            answers.append(self.write(name).json())
            return answers[-1].get("code") not in ("unavailable", "outcome_unknown")

        self.wait_until(is_settled)
        self.assertIn("receipt", answers[-1])
        return answers[-1]["receipt"]

    def stored(self):
        self.environment["BRAID_STORAGE_TIMEOUT_MS"] = "60000"
        self.use_machine("other")
        return sorted(self.people())


class Synchronous(ReplicatedCase):
    def setUp(self):
        super().setUp()
        self.environment["BRAID_STORAGE_TIMEOUT_MS"] = "2000"
        self.primary.make_synchronous()

    def cancel_wait(self):
        self.wait_until(lambda: self.primary.sql(f"SELECT pg_cancel_backend(pid) {WAITING}"))

    def test_cancelled_wait_gives_no_receipt_until_the_standby_has_the_commit(self):
        self.primary.sql("ALTER SYSTEM SET client_min_messages = error; SELECT pg_reload_conf()")
        self.serve_graph()
        self.standby.stop()
        answer = self.pool.submit(self.write, "new")
        self.cancel_wait()
        self.assertEqual(answer.result().json()["code"], "outcome_unknown")
        self.assertEqual(self.write("new").status, 503)
        self.assertEqual(self.primary.sql(f"SELECT count(*) <= 1 {WAITING}"), ["t"])
        self.standby.start()
        self.primary.await_replication()
        self.assertTrue(self.settled("new")["replayed"])
        self.primary.fail_over_to(self.standby)
        self.assertEqual(self.stored(), ["new", "old"])

    @extended
    def test_restart_gives_no_receipt_and_the_writer_goes_on_after_the_failover(self):
        self.serve_graph()
        self.standby.stop()
        answer = self.pool.submit(self.write, "new")
        self.wait_until(lambda: self.primary.sql(f"SELECT 1 {WAITING}"))
        self.primary.restart()
        self.assertEqual(answer.result().json()["code"], "outcome_unknown")
        self.primary.fail_over_to(self.standby)
        self.assertFalse(self.write("new").json()["receipt"]["replayed"])
        self.assertEqual(self.stored(), ["new", "old"])

    @extended
    def test_new_writer_does_not_replay_an_unreplicated_commit(self):
        self.serve_graph()
        self.standby.stop()
        answer = self.pool.submit(self.write, "new")
        self.cancel_wait()
        self.server.kill()
        answer.exception()
        retry = self.pool.submit(self.refused, "unavailable",
                                 "mutate --lang cypher --key new -e", insert("new"))
        self.wait_until(lambda: self.primary.sql(
            f"SELECT pg_cancel_backend(pid) {WAITING}") is not None and retry.done())
        retry.result()


class Asynchronous(ReplicatedCase):
    def stop_replication(self):
        self.primary.await_replication()
        self.standby.stop()

    def lose_a_commit(self):
        self.serve_graph()
        self.stop_replication()
        self.assertEqual(self.write("lost").status, 200)
        self.primary.fail_over_to(self.standby)

    def test_writer_acknowledges_nothing_after_the_loss(self):
        self.lose_a_commit()
        for name in ["later", "lost"]:
            self.assertGreaterEqual(self.write(name).status, 500)
        self.server.stop()
        self.assertEqual(self.stored(), ["old"])

    @extended
    def test_key_of_a_lost_commit_is_not_replayed(self):
        self.lose_a_commit()
        self.assertEqual(self.write("lost").json()["code"], "corrupt")

    @extended
    def test_cache_that_is_ahead_is_kept_and_can_be_set_aside(self):
        self.lose_a_commit()
        self.server.stop()
        self.assertEqual(self.stored(), ["old"])
        self.use_machine("first")
        error = self.refused("corrupt", "mutate --lang cypher -e", insert("next"))
        command = shlex.split(error["details"]["remedy"].split('"')[1])
        subprocess.run(command, check=True)
        self.assertIn(b"lost", b"".join(
            file.read_bytes() for file in pathlib.Path(command[2]).glob("*/mirror/*")))
        self.assertEqual(list(self.people()), ["old"])

    def lose_a_truncation(self, *command, then):
        self.environment["BRAID_LEASE_MS"] = "2000"
        self.serve_graph()
        self.assertEqual(self.write("gone").status, 200)
        self.stop_replication()
        self.assertEqual(self.write("lost").status, 200)
        self.run_on_server(*command)
        for name in then:
            self.assertEqual(self.write(name).status, 200)
        self.primary.fail_over_to(self.standby)
        self.assertGreaterEqual(self.write("later").status, 500)
        self.wait_until(lambda: ".lost" in self.server.log_file.read_text())
        self.assertGreaterEqual(self.write("later").status, 500)
        self.server.stop()
        self.refused("corrupt", "export")
        self.braid("repair --into", self.folder / "salvaged")
        self.graph = self.folder / "salvaged"
        return sorted(self.people())

    def run_on_server(self, name, *words):
        subprocess.run([BRAID, name, f"{self.server.url}/graphs/g", *words, "--yes"], check=True,
                       env=self.environment, stdout=subprocess.DEVNULL, timeout=self.timeout)

    @extended
    def test_lost_cleanup_is_noticed_and_salvaged(self):
        self.assertEqual(self.lose_a_truncation("cleanup", "--keep", "1", then=[]),
                         ["gone", "lost", "old"])

    @extended
    def test_lost_erasure_is_noticed_and_salvaged(self):
        self.assertEqual(self.lose_a_truncation("erase", "--node", "Person", "gone", then=["last"]),
                         ["last", "lost", "old"])

    @extended
    def test_other_entry_in_the_slot_of_the_predecessor_is_noticed(self):
        self.lose_a_commit()
        # As if another writer had used the slot: its entry differs in the hash.
        self.standby.sql("""
            INSERT INTO braid_log SELECT graph, lsn + 1, 0, bytes FROM braid_log
            ORDER BY lsn DESC, step DESC LIMIT 1""")
        count = self.standby.sql("SELECT count(*) FROM braid_log")
        self.assertGreaterEqual(self.write("later").status, 500)
        self.assertEqual(self.standby.sql("SELECT count(*) FROM braid_log"), count)


class LossBetweenTwoRequests(ServerCase):
    """A trigger stands for a failover that loses one write of a running command."""

    @classmethod
    def setUpClass(cls):
        cls.postgres = cls.enterClassContext(Postgres())

    def setUp(self):
        super().setUp()
        self.environment |= self.postgres.env | {"BRAID_CACHE_DIR": str(self.folder / "first")}
        self.location = self.postgres.url("g")
        self.create(rows=[node("old")])

    def refused_with_loss(self, table, condition, *command, data=""):
        self.postgres.sql(f"""
            CREATE FUNCTION lose() RETURNS trigger LANGUAGE plpgsql AS
              'BEGIN DELETE FROM {table} WHERE ctid = NEW.ctid; RETURN NULL; END';
            CREATE CONSTRAINT TRIGGER lose AFTER INSERT ON {table} INITIALLY DEFERRED
              FOR EACH ROW WHEN ({condition}) EXECUTE FUNCTION lose()""")
        done = self.start(*command, data=data)
        self.postgres.sql("DROP FUNCTION lose CASCADE")
        self.assertGreater(done.returncode, 0)
        self.environment["BRAID_CACHE_DIR"] = str(self.folder / "other")
        self.assertEqual(list(self.people()), ["old"])
        return done.stderr.decode()

    def test_commit_does_not_refer_to_a_lost_file(self):
        rows = "".join(json.dumps(node(f"p{i}")) + "\n" for i in range(5000))
        self.assertIn("lost files", self.refused_with_loss(
            "braid_objects", "NEW.key LIKE 'objects/%'", "load --data -", data=rows))

    def test_log_is_not_truncated_after_its_marker_was_lost(self):
        self.mutate("main", 'update Person set { age: 1 } where name = "old"')
        self.braid("optimize --all")
        before = self.postgres.log_entries(self.graph.partition("graph=")[2])
        first_marker = "NEW.step = 0 AND substring(NEW.bytes FROM 19 FOR 4) = '\\x00000000'"
        self.assertIn("may delete nothing",
                      self.refused_with_loss("braid_log", first_marker, "cleanup --keep 1 --yes"))
        after = self.postgres.log_entries(self.graph.partition("graph=")[2])
        self.assertEqual(after[:len(before)], before)


if __name__ == "__main__":
    unittest.main()
