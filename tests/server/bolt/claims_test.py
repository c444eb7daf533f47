# SPDX-License-Identifier: Apache-2.0
"""A transaction claims what it writes, and only the writers of those rows wait."""

import concurrent.futures
import contextlib
import itertools
import threading
import time
import unittest

from driver_case import DriverCase, in_threads, neo4j, rows, scalar
from tiers import sized

ADD = "MATCH (c:C {k: $k}) SET c.n = c.n + 1 RETURN c.n"
READ = "MATCH (c:C {k: $k}) RETURN c.n"
SET = "MATCH (c:C {k: $k}) SET c.n = $n"
TYPED = """node C { k: I64 @key  n: I64  seen: Bool? }
node Topic { name: String }
node Tag { name: String @unique }
node Note { n: I64? }
edge R: C -> C
"""


class ClaimsCase(DriverCase):
    schema_text = None
    server_options = ()

    def setUp(self):
        super().setUp()
        self.serve_shop(*self.server_options, schema=self.schema_text)
        rows(self.session, "UNWIND range(1, 3) AS k CREATE (:C {k: k, n: 0, seen: true})")
        self.pool = self.enterContext(concurrent.futures.ThreadPoolExecutor(16))

    def holding(self, text, database=None, **parameters):
        transaction = self.new_session(database).begin_transaction()
        rows(transaction, text, **parameters)
        return transaction

    def once(self, text, **parameters):
        """One explicit transaction, which the driver does not repeat."""
        with self.driver.session() as session, session.begin_transaction() as transaction:
            return rows(transaction, text, **parameters)

    def alone(self, text, database=None, **parameters):
        with self.driver.session(database=database) as session:
            return rows(session, text, **parameters)

    def waiter(self, run, text, *arguments, **parameters):
        """Starts a statement, and returns its future once the server shows that it waits."""
        before = self.running(text)
        future = self.pool.submit(run, text, *arguments, **parameters)
        self.wait_until(lambda: future.done() or self.running(text) > before)
        concurrent.futures.wait([future], 0.15)
        self.assertFalse(future.done(), f"it did not wait: {text}")
        return future

    def running(self, text):
        return scalar(self.session, "SHOW TRANSACTIONS YIELD currentQuery AS q WHERE q = $q "
                                    "RETURN count(*)", q=text)

    @contextlib.contextmanager
    def steadily(self, text):
        stopped = threading.Event()

        def work():
            for number in itertools.count(100):
                if stopped.is_set():
                    return number - 100
                self.alone(text, k=1, number=number)
                time.sleep(0.005)
        writer = self.pool.submit(work)
        try:
            yield writer
        finally:
            stopped.set()
            writer.result()

    def attempts_of(self, job):
        attempts = []

        def counted(transaction):
            attempts.append(1)
            self.assertLess(len(attempts), 6, "the transaction starves")
            job(transaction)
        with self.driver.session() as session:
            session.execute_write(counted)
        return len(attempts)


class Schemaless(ClaimsCase):
    def test_increments_that_return_the_row_need_no_retry(self):
        def add(client):
            run = self.once if client < 6 else self.alone
            return [run(ADD, k=1)[0][0] for _ in range(15)]
        self.assertCountEqual(sum(in_threads(8, add), []), range(1, 121))

    def test_only_the_writers_of_the_row_wait(self):
        self.alone("CALL braid.branch.create('side')")
        holder = self.holding(ADD, k=1)
        waiters = [self.waiter(run, ADD, k=1) for run in (self.once, self.alone, self.once)]
        self.assertEqual(self.once(READ, k=1), [[0]])
        self.assertEqual(self.once(ADD, k=2), [[1]])
        self.assertEqual(self.alone(ADD, k=2), [[2]])
        self.assertEqual(self.alone(ADD, "shop/side", k=1), [[1]])
        self.once("MATCH (a:C {k: 1}), (b:C {k: 2}) CREATE (a)-[:R]->(b)")
        self.assertFalse(any(each.done() for each in waiters))
        holder.commit()
        self.assertEqual([each.result() for each in waiters], [[[2]], [[3]], [[4]]])

    def test_an_assignment_that_changes_nothing_claims_the_row_too(self):
        holder = self.holding("MATCH (c:C {k: 1}) SET c.seen = true RETURN c")
        waiter = self.waiter(self.alone, ADD, k=1)
        rows(holder, "CREATE (:Note)")
        holder.commit()
        self.assertEqual(waiter.result(), [[1]])

    def test_a_later_statement_sees_what_was_committed_since_the_first(self):
        late = self.holding(READ, k=2)
        rows(late, "CREATE (:Note {n: 7})")
        self.alone(ADD, k=1)
        self.assertEqual(rows(late, ADD, k=1), [[2]])
        late.commit()
        self.assertEqual(self.alone("MATCH (x:Note), (c:C {k: 1}) RETURN x.n, c.n"), [[7, 2]])

    def test_it_stays_on_its_snapshot_if_it_has_seen_the_old_row(self):
        late = self.holding(READ, k=1)
        self.alone(SET, k=1, n=5)
        self.assertEqual(rows(late, ADD, k=1), [[1]])
        self.assert_fails("TransientError.Transaction.Outdated", late.commit)
        self.assertEqual(self.alone(READ, k=1), [[5]])

    def test_it_stays_on_its_snapshot_while_a_result_is_open(self):
        client = self.connect()
        client.begin()
        unread = client.call("RUN", "MATCH (c:C {n: 0}) WHERE c.k = 1 RETURN c.k", {}, {})["qid"]
        self.alone(SET, k=1, n=5)
        client.run(ADD, {"k": 1})
        client.call("PULL", {"n": -1, "qid": unread})
        self.assertEqual(client.rows, [[1]])
        with self.failure("TransientError.Transaction.Outdated"):
            client.commit()

    def test_a_second_merge_of_a_new_row_waits_and_then_matches(self):
        for text in ("MERGE (x:Topic {name: $name}) RETURN elementId(x)",
                     "MERGE (x:Tag {name: $name}) RETURN elementId(x)",
                     "MATCH (a:C {k: 1}), (b:C {k: size($name)}) MERGE (a)-[x:R]->(b) "
                     "RETURN elementId(x)"):
            with self.subTest(text):
                holder = self.new_session().begin_transaction()
                created = rows(holder, text, name="ab")
                waiters = [self.waiter(run, text, name="ab") for run in (self.once, self.alone)]
                self.assertNotEqual(self.once(text, name="abc"), created)
                holder.commit()
                self.assertEqual([each.result() for each in waiters], [created, created])

    def test_merges_that_match_after_their_wait_do_not_wait_for_each_other(self):
        text = "MERGE (x:Topic {name: 'tea'})"
        holder = self.holding(text)
        waiters = [self.waiter(self.holding, text) for _ in range(2)]
        holder.commit()
        done, _ = concurrent.futures.wait(waiters, 8)
        self.assertEqual(len(done), 2)
        for each in waiters:
            each.result().commit()
        self.assertEqual(self.alone("MATCH (t:Topic) RETURN count(t)"), [[1]])

    def test_a_unique_value_is_claimed(self):
        if not self.schema_text:
            self.alone("CREATE CONSTRAINT FOR (t:Tag) REQUIRE t.name IS UNIQUE")
        text = "CREATE (:Tag {name: 'tea'})"
        holder = self.holding(text)
        waiter = self.waiter(self.holding, text)
        holder.rollback()
        holder = waiter.result()
        waiter = self.waiter(self.once, text)
        holder.commit()
        self.assert_fails("ClientError.Schema.ConstraintValidationFailed", waiter.result)


class Typed(Schemaless):
    schema_text = TYPED


class Endings(ClaimsCase):
    def test_a_claim_ends_with_its_connection(self):
        client = self.connect()
        client.begin()
        client.run(ADD, {"k": 1})
        waiter = self.waiter(self.once, ADD, k=1)
        client.close()
        self.assertEqual(waiter.result(8), [[1]])

    def test_a_waiter_can_be_terminated_and_so_can_the_holder(self):
        holder = self.new_session().begin_transaction(metadata={"role": "holder"})
        rows(holder, SET, k=1, n=50)
        terminate = ("SHOW TRANSACTIONS YIELD transactionId AS id, currentQuery AS q, "
                     "metaData AS m WHERE q = $q OR m.role = $role RETURN id")
        for run in self.once, self.alone:
            waiter = self.waiter(run, ADD, k=1)
            self.alone("TERMINATE TRANSACTION $id",
                       id=scalar(self.session, terminate, q=ADD, role=None))
            self.assertRaises(neo4j.exceptions.Neo4jError, waiter.result, 8)
        waiter = self.waiter(self.once, ADD, k=1)
        self.alone("TERMINATE TRANSACTION $id",
                   id=scalar(self.session, terminate, q=None, role="holder"))
        self.assertEqual(waiter.result(8), [[1]])
        self.assertRaises(neo4j.exceptions.Neo4jError, holder.commit)

    def test_in_a_cycle_the_older_transaction_goes_first(self):
        double = "MATCH (c:C {k: $k}) SET c.n = 2 * c.n + $n"
        older, younger = (self.holding(double, k=k, n=k) for k in (1, 2))
        waiter = self.waiter(lambda text: rows(younger, text, k=1, n=2), double)
        rows(older, double, k=2, n=1)
        self.assertFalse(waiter.done())
        older.commit()
        waiter.result(8)
        younger.commit()
        self.assertEqual(self.alone("MATCH (c:C) RETURN c.n ORDER BY c.k"), [[4], [4], [0]])

    def test_a_merge_of_a_branch_waits_for_the_row(self):
        self.alone("CALL braid.branch.create('side')")
        self.alone("MATCH (c:C {k: 1}) SET c.seen = false", "shop/side")
        self.alone(ADD, k=2)
        holder = self.holding("MATCH (c:C {k: 1}) SET c.n = 9 RETURN c")
        waiter = self.waiter(self.alone, "CALL braid.branch.merge('side')")
        self.alone("CALL braid.branch.create('other')")
        self.alone(ADD, "shop/other", k=3)
        self.alone("CALL braid.branch.merge('other')")
        self.assertFalse(waiter.done())
        holder.commit()
        waiter.result()
        self.assertEqual(self.alone("MATCH (c:C {k: 1}) RETURN c.n, c.seen"), [[9, False]])

    def test_a_transaction_over_http_claims_too(self):
        path = "/graphs/shop/transactions"
        path += "/" + self.server.request("POST", path, {}).json()["id"]
        first = self.holding(ADD, k=1)
        waiter = self.waiter(lambda text: self.server.request(
            "POST", path + "/run", {"query": text, "params": {"k": 1}}).json(), ADD)
        first.commit()
        self.assertEqual(waiter.result()["rows"], [{"c.n": 2}])
        last = self.waiter(self.once, ADD, k=1)
        self.assertIsNotNone(self.server.request("POST", path + "/commit", {}).json()["commit"])
        self.assertEqual(last.result(), [[3]])

    def test_listing_the_changes_ends_the_claims(self):
        path = "/graphs/shop/transactions"
        path += "/" + self.server.request("POST", path, {}).json()["id"]
        self.server.request("POST", path + "/run", {"query": ADD, "params": {"k": 1}})
        waiter = self.waiter(self.once, ADD, k=1)
        self.server.request("POST", path + "/changes", {})
        self.assertEqual(waiter.result(8), [[1]])
        self.assertEqual(self.server.request("POST", path + "/commit", {}).json()["code"],
                         "read_set_changed")


class Limits(ClaimsCase):
    server_options = ("--max-per-actor", "4", "--query-timeout", sized("4", "60"))

    def test_one_thread_that_interleaves_two_transactions_finishes(self):
        first, second = (self.holding(ADD, k=1) for _ in range(2))
        first.commit()
        self.assert_fails("TransientError.Transaction.Outdated", second.commit)
        self.assertEqual(self.alone(READ, k=1), [[1]])

    def test_waiters_leave_the_holder_its_capacity(self):
        holder = self.connect()
        holder.begin()
        holder.run(ADD, {"k": 1})
        waiters = [self.pool.submit(self.alone, ADD, k=1) for _ in range(4)]
        self.wait_until(lambda: b"braid_running_delayed_writes 4"
                        in self.server.request("GET", "/metrics").body)
        holder.run("CREATE (:Note)")
        holder.commit()
        self.assertCountEqual([each.result() for each in waiters], [[[n]] for n in range(2, 6)])


class FurtherAttempts(ClaimsCase):
    def test_a_slow_transaction_commits_at_once_beside_a_steady_writer(self):
        def job(transaction):
            rows(transaction, "MATCH (c:C {k: 1}) SET c.seen = true RETURN c")
            time.sleep(1.2)
            rows(transaction, "CREATE (:Note)")
        with self.steadily(ADD):
            self.assertEqual(self.attempts_of(job), 1)

    def test_the_next_attempt_claims_the_row_that_the_first_one_read(self):
        def job(transaction):
            seen = scalar(transaction, READ, k=1)
            time.sleep(1.2)
            rows(transaction, SET, k=1, n=seen + 1_000_000)
        with self.steadily(ADD) as writer:
            self.assertEqual(self.attempts_of(job), 2)
        self.assertEqual(self.alone(READ, k=1), [[writer.result() + 1_000_000]])

    def test_attempts_commit_although_their_parameters_change(self):
        for first in ("CREATE (:Note {at: $at})",
                      "MATCH (c:C {k: 1}) WHERE $at > 0 RETURN c.n"):
            def job(transaction, first=first):
                rows(transaction, first, at=time.time())
                seen = scalar(transaction, READ, k=1)
                time.sleep(0.3)
                rows(transaction, SET, k=2, n=seen)
            with self.subTest(first), self.steadily(ADD):
                self.assertIn(self.attempts_of(job), (3, 4))

    def test_conflicts_about_one_row_do_not_make_transactions_about_others_wait(self):
        for seconds in (0, 3):  # the claims last twice as long as the slower attempt
            loser = self.holding(READ, k=1, at=seconds)
            self.alone(ADD, k=1)
            rows(loser, SET, k=1, n=9)
            time.sleep(seconds)
            self.assertRaises(neo4j.exceptions.TransientError, loser.commit)
        first, second = self.holding(READ, k=2), self.holding(READ, k=3)
        rows(second, SET, k=3, n=6)
        second.commit()
        writer = self.waiter(self.alone, ADD, k=1)  # so the claims of the first one have not lapsed
        rows(first, SET, k=2, n=5)
        first.commit()
        writer.result()
        self.assertEqual([self.alone(READ, k=k) for k in (1, 2, 3)], [[[3]], [[5]], [[6]]])

    def test_the_next_attempt_claims_the_label_that_the_first_one_counted(self):
        def job(transaction):
            count = scalar(transaction, "MATCH (t:Topic) RETURN count(t)")
            time.sleep(0.3)
            self.once(ADD, k=2)
            rows(transaction, "CREATE (:Note {n: $count})", count=count)
        with self.steadily("CREATE (:Topic {number: $number})"):
            self.assertEqual(self.attempts_of(job), 2)

    def test_clients_that_read_and_then_write_take_turns_although_readers_share_the_query(self):
        self.once(READ, k=1)

        def job(transaction):
            seen = scalar(transaction, READ, k=1)
            time.sleep(0.05)
            rows(transaction, SET, k=1, n=seen + 1)
        in_threads(4, lambda _: [self.attempts_of(job) for _ in range(8)])
        self.assertEqual(self.alone(READ, k=1), [[32]])

    def test_a_query_that_readers_use_too_does_not_wait(self):
        self.once(READ, k=3)
        loser = self.holding(READ, k=1)
        self.alone(ADD, k=1)
        rows(loser, SET, k=1, n=9)
        self.assertRaises(neo4j.exceptions.TransientError, loser.commit)
        holder = self.holding(ADD, k=1)
        waiter = self.waiter(self.alone, ADD, k=1)
        self.assertEqual(self.once(READ, k=1), [[1]])
        self.assertFalse(waiter.done())
        holder.commit()
        self.assertEqual(waiter.result(), [[3]])


if __name__ == "__main__":
    unittest.main()
