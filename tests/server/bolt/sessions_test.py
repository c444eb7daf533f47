# SPDX-License-Identifier: Apache-2.0
"""Results, errors, transactions and branches through Neo4j's Python driver."""

import threading
import unittest

from driver_case import ENDLESS, DriverCase, in_threads, neo4j, rows, scalar

UNIQUE = "CREATE CONSTRAINT one FOR (n:A) REQUIRE n.k IS UNIQUE"


class ResultsTest(DriverCase):
    def test_both_schemes(self):
        self.serve_shop()
        for scheme in ("bolt", "neo4j"):
            driver = self.new_driver(scheme)
            self.assertGreaterEqual(driver.get_server_info().protocol_version, (6, 0))
            for database in (None, "neo4j", "shop"):
                driver.execute_query("CREATE ()", database_=database)
            self.assertIn("shop", [record["name"] for record in driver.execute_query(
                "SHOW DATABASES", database_="system", routing_="r").records])
            self.assert_fails("ClientError.Database.DatabaseNotFound", driver.execute_query,
                              "RETURN 1", database_="absent")
        self.assertEqual(self.node_count(), 6)

    def test_counters(self):
        self.serve_shop()
        steps = [
            (UNIQUE, "s", {"constraints_added": 1}),
            ("CREATE INDEX two FOR (n:A) ON (n.v)", "s", {"indexes_added": 1}),
            ("CREATE INDEX two IF NOT EXISTS FOR (n:A) ON (n.v)", "s", {}),
            ("CREATE (:A:B {k: 1, v: 2})-[:R {w: 3}]->()", "w", {
                "nodes_created": 2, "relationships_created": 1, "labels_added": 2,
                "properties_set": 3}),
            ("MATCH (n) RETURN n", "r", {}),
            ("MERGE (n:A {k: 1}) RETURN n", "rw", {}),
            ("MATCH (n:A) REMOVE n:B, n.v SET n.k = 2 RETURN n", "rw",
             {"labels_removed": 1, "properties_set": 2}),
            ("MATCH (n) DETACH DELETE n", "w", {"nodes_deleted": 2, "relationships_deleted": 1}),
            ("DROP INDEX two", "s", {"indexes_removed": 1}),
            ("DROP CONSTRAINT one", "s", {"constraints_removed": 1})]
        names = {name for _, _, counters in steps for name in counters}
        for is_managed in (False, True):
            for text, kind, counters in steps:
                with self.subTest(text, is_managed=is_managed):
                    summary = (self.driver.execute_query(text).summary if is_managed
                               else self.session.run(text).consume())
                    self.assertEqual({name: count for name in names
                                      if (count := getattr(summary.counters, name))}, counters)
                    self.assertEqual(
                        (summary.query_type, summary.database, summary.counters.contains_updates),
                        (kind, "shop", bool(counters)))

    def test_apoc_lists_indexes_by_label(self):
        self.serve_shop()
        for name, label in (("a", "Z"), ("b", "X"), ("c", "Y")):
            rows(self.session, f"CREATE INDEX {name} FOR (n:{label}) ON (n.k)")
        self.assertEqual(rows(self.session, "CALL apoc.schema.nodes() YIELD label"),
                         [["X"], ["Y"], ["Z"]])

    def test_plans(self):
        self.serve_shop()
        records, summary, _ = self.driver.execute_query("EXPLAIN CREATE (n) RETURN n")
        self.assertEqual((records, summary.query_type, self.node_count()), ([], "rw", 0))
        self.assertIn("operatorType", summary.plan)
        records, summary, _ = self.driver.execute_query("PROFILE UNWIND [1, 2] AS x RETURN x")
        self.assertEqual([record["x"] for record in records], [1, 2])
        self.assertIn("operatorType", summary.profile)

    def test_client_errors_are_not_retried(self):
        self.serve_shop()
        rows(self.session, UNIQUE)
        rows(self.session, "CREATE (:A {k: 1})-[:R]->()")
        attempts = []

        def work(transaction, text):
            self.assertNotIn(text, attempts)
            attempts.append(text)
            rows(transaction, "CREATE (:Undone)")
            rows(transaction, text)

        for text, code in {
            "RETRUN 1": "Statement.SyntaxError", "RETURN x": "Statement.SyntaxError",
            "RETURN absent(1)": "Statement.SyntaxError",
            "RETURN 1; RETURN 2": "Statement.SyntaxError",
            "RETURN $absent": "Statement.ParameterMissing",
            "UNWIND [1, 0] AS x RETURN 1 / x": "Statement.ArithmeticError",
            "MATCH (a:A) SET a.other = a": "Statement.TypeError",
            "CALL no.such()": "Procedure.ProcedureNotFound",
            "CREATE (:A {k: 1})": "Schema.ConstraintValidationFailed",
            "MATCH (n:A) DELETE n": "Schema.ConstraintValidationFailed",
        }.items():
            with self.subTest(text):
                self.assert_fails(f"ClientError.{code}", rows, self.session, text)
                self.assert_fails(f"ClientError.{code}", self.session.execute_write, work, text)
        self.assert_fails("ClientError.Schema.EquivalentSchemaRuleAlreadyExists",
                          self.driver.execute_query, UNIQUE)
        self.assert_fails("ClientError.Statement.AccessMode", self.session.execute_read, rows,
                          "CREATE ()")
        self.assertEqual(self.node_count(), 2)

    def test_a_result_is_computed_as_it_is_fetched(self):
        self.serve_shop()
        session = self.new_session(fetch_size=7)
        text = "UNWIND range(0, 99999) AS a UNWIND range(0, 99999) AS b RETURN a + b"

        def fetch_some(runner):
            result = runner.run(text)
            self.assertEqual([record[0] for record in result.fetch(100)], list(range(100)))
            result.consume()
            self.assertEqual(scalar(runner, "RETURN 1"), 1)

        fetch_some(session)
        session.execute_read(fetch_some)

    def test_a_discarded_write_is_complete(self):
        self.serve_shop()
        session = self.new_session(fetch_size=2)
        session.run("UNWIND range(1, 3000) AS x CREATE () RETURN x").consume()
        self.assertEqual(self.node_count(), 3000)

    def test_open_results_do_not_see_later_writes(self):
        self.serve_shop()
        with self.new_session(fetch_size=100).begin_transaction() as transaction:
            rows(transaction, "UNWIND range(1, 3000) AS k CREATE (:A {k: k})")
            before = transaction.run("MATCH (n:A) RETURN n.k")
            rows(transaction, "MATCH (n:A) SET n.k = -n.k")
            after = transaction.run("MATCH (n:A) RETURN n.k")
            pairs = [(old[0], new[0]) for old, new in zip(before, after, strict=True)]
        self.assertEqual(sorted(old for old, _ in pairs), list(range(1, 3001)))
        self.assertEqual(sorted(new for _, new in pairs), list(range(-3000, 0)))


class TransactionsTest(DriverCase):
    def test_writes_are_private_until_the_commit(self):
        self.serve_shop()
        for end, count in (("rollback", 0), ("commit", 2)):
            transaction = self.session.begin_transaction()
            rows(transaction, "CREATE (:A)")
            rows(transaction, "MATCH (a:A) CREATE (a)-[:R]->(:B)")
            self.assertEqual(scalar(transaction, "MATCH (:A)-->(b) RETURN labels(b)"), ["B"])
            self.assertEqual(self.node_count(), 0)
            getattr(transaction, end)()
            self.assertEqual(self.node_count(), count)

    def test_write_skew_is_a_transient_error(self):
        self.serve_shop()
        first, second = self.session.begin_transaction(), self.new_session().begin_transaction()
        for transaction in (first, second):
            self.assertEqual(scalar(transaction, "MATCH (n:Leader) RETURN count(n)"), 0)
            rows(transaction, "CREATE (:Leader)")
        first.commit()
        error = self.assert_fails("TransientError.Transaction.Outdated", second.commit)
        self.assertTrue(error.is_retryable())
        self.assertEqual(self.node_count(), 1)

    def test_managed_transactions_lose_no_update(self):
        self.serve_shop()
        rows(self.session, "CREATE (:Counter {n: 0})")
        all_have_read = threading.Barrier(8, timeout=self.timeout)

        def increment(transaction):
            value = scalar(transaction, "MATCH (c:Counter) RETURN c.n")
            if value == 0:
                all_have_read.wait()
            rows(transaction, "MATCH (c:Counter) SET c.n = $n", n=value + 1)
            return value

        def work(_):
            with self.driver.session() as session:
                return [session.execute_write(increment) for _ in range(10)]

        self.assertEqual(sorted(sum(in_threads(8, work), [])), list(range(80)))
        self.assertEqual(scalar(self.session, "MATCH (c:Counter) RETURN c.n"), 80)

    def test_concurrent_declarations_and_merges(self):
        self.serve_shop()

        def work(index):
            self.driver.execute_query(UNIQUE.replace("one", "one IF NOT EXISTS"))
            self.driver.execute_query(f"CREATE INDEX by{index} FOR (n:A) ON (n.p{index})")
            for key in range(5):
                self.driver.execute_query(
                    "MERGE (n:A {k: $k}) SET n.uses = coalesce(n.uses, 0) + 1", k=key)

        in_threads(8, work)
        self.assertEqual(rows(self.session, "MATCH (n:A) RETURN n.k, n.uses ORDER BY n.k"),
                         [[key, 8] for key in range(5)])
        self.assertEqual(scalar(self.session, "SHOW INDEXES YIELD name "
                                "WHERE name STARTS WITH 'by' RETURN count(*)"), 8)

    def test_a_timeout_ends_the_statement(self):
        self.serve_shop()
        for ending in ("RETURN total", "CREATE ({total: total})"):
            query = neo4j.Query(ENDLESS + ending, timeout=0.05)
            code = "ClientError.Transaction.TransactionTimedOut"
            self.assert_fails(code, rows, self.session, query)
            self.assert_fails(code, self.driver.execute_query, query)
        self.assertEqual(self.node_count(), 0)

    def write_with(self, **metadata):
        self.driver.execute_query(neo4j.Query("CREATE ()", metadata))

    def test_a_key_and_a_purpose(self):
        self.serve_shop()
        for _ in range(2):
            rows(self.session, neo4j.Query("CREATE ()", {"idempotency_key": "a", "purpose": "one"}))
            self.write_with(idempotency_key="b", purpose="two", app="ignored")
        self.assert_fails("ClientError", self.driver.execute_query,
                          neo4j.Query("CREATE (:Other)", {"idempotency_key": "b"}))
        self.assertEqual(self.node_count(), 2)
        self.assertEqual([commit["purpose"] for commit in self.log()], ["two", "one"])

    def test_a_purpose_in_the_uri_yields_to_metadata_and_is_retracted(self):
        self.serve_shop()
        driver = self.new_driver("neo4j", query="?purpose=price%20list.pdf")
        topic = "MERGE (:Topic {name: $name})"
        driver.execute_query(topic, name="tea")
        rows(self.new_session(driver=driver), topic, name="jam")
        driver.execute_query(neo4j.Query(topic, {"app": "shop"}), name="oil")
        driver.execute_query(neo4j.Query(topic, {"purpose": "menu.pdf"}), name="rye")
        self.new_driver("neo4j", query="?purpose=menu.pdf").execute_query(topic, name="tea")
        rows(self.session, topic, name="egg")
        self.assertEqual([commit.get("purpose") for commit in self.log()],
                         [None, "menu.pdf", *["price list.pdf"] * 3])
        for purpose, left in ("price list.pdf", ["egg", "rye", "tea"]), ("menu.pdf", ["egg"]):
            self.braid("revert --purpose", purpose)
            self.assertCountEqual(scalar(self.session, "MATCH (t) RETURN collect(t.name)"), left)

    def test_conditions_are_not_retried(self):
        self.serve_shop()
        self.write_with()
        for field in ("commit", "version"):
            condition = {f"if_{field}": self.log()[0][field]}
            self.write_with(**condition)
            self.assert_fails("ClientError", self.write_with, **condition)
        self.write_with(fence="1:8")
        self.assert_fails("ClientError", self.write_with, fence="1:7")
        self.assertEqual(self.node_count(), 4)


class BranchesTest(DriverCase):
    def test_an_application_writes_on_a_branch(self):
        self.serve_shop()
        rows(self.session, "CREATE ()")
        self.braid("branch create agents/Draft")
        for scheme in ("bolt", "neo4j"):
            for database in ("shop/agents/Draft", "neo4j/agents/Draft"):
                self.new_driver(scheme).execute_query("CREATE ()", database_=database)
        self.assertEqual((self.node_count(), self.node_count("shop/agents/Draft")), (1, 5))
        self.merge("agents/Draft")
        self.assertEqual(self.node_count(), 5)
        self.assert_fails("ClientError.Database.DatabaseNotFound", self.node_count, "shop/absent")

    def test_procedures_create_compare_and_merge(self):
        self.serve_shop()
        run = self.driver.execute_query
        run("CREATE (:A {k: 1})")
        run("CALL braid.branch.create($name)", name="draft")
        run("MATCH (n:A) SET n.k = 2", database_="shop/draft")
        [change] = run("CALL braid.branch.diff('draft')", routing_="r").records
        self.assertEqual((change["before"], change["after"]), ({"k": 1}, {"k": 2}))
        run("CALL braid.branch.merge('draft')")
        self.assertEqual(scalar(self.session, "MATCH (n:A) RETURN n.k"), 2)

    def test_a_past_commit_is_read_only(self):
        self.serve_shop()
        rows(self.session, "CREATE ()")
        past = f"shop@{self.commits()[0]}"
        rows(self.session, "CREATE ()")
        for scheme in ("bolt", "neo4j"):
            session = self.new_session(past, self.new_driver(scheme))
            self.assertEqual(session.execute_write(scalar, "MATCH (n) RETURN count(n)"), 1)
            self.assertFalse(
                self.assert_fails("ClientError", rows, session, "CREATE ()").is_retryable())
            self.assert_fails("ClientError", session.execute_write, rows, "CREATE ()")
        self.assertEqual((self.node_count(past), self.node_count()), (1, 2))


if __name__ == "__main__":
    unittest.main()
