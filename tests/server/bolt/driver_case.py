# SPDX-License-Identifier: Apache-2.0
"""A test case for Neo4j's Python driver. Importing it restarts the test with the data tools."""

import concurrent.futures
import logging
import sys

import raw_case

# isort: split
import data_tools

data_tools.restart()
try:
    import neo4j
except ImportError:
    print(f"skipped: {data_tools.PYTHON} lacks Neo4j's driver; run tools/setup")
    sys.exit(77)

logging.getLogger("neo4j").setLevel(logging.CRITICAL)  # it logs each retry

ENDLESS = ("UNWIND range(1, 99999) AS a UNWIND range(1, 99999) AS b UNWIND range(1, 99999) AS c "
           "WITH sum((a + b + c) % 2) AS total ")


def rows(runner, text, **parameters):
    """Runs a statement in a session or a transaction."""
    return runner.run(text, parameters).values()


def scalar(runner, text, **parameters):
    [[value]] = rows(runner, text, **parameters)
    return value


def in_threads(count, work):
    with concurrent.futures.ThreadPoolExecutor(count) as pool:
        return list(pool.map(work, range(count)))


class DriverCase(raw_case.BoltCase):
    def create_shop(self, schema=None):
        self.graph = self.folder / "shop"
        self.braid("init --schema -" if schema else "init --schemaless", data=schema or "")

    def serve_shop(self, *options, schema=None):
        self.create_shop(schema)
        self.serve(*options)
        self.driver = self.new_driver()
        self.session = self.new_session()

    def new_driver(self, scheme="bolt", server=None, auth=("neo4j", "any"), query="", **options):
        address = (server or self.server).bolt.partition("://")[2]
        return self.enterContext(neo4j.GraphDatabase.driver(
            f"{scheme}://{address}{query}", auth=auth, telemetry_disabled=True,
            initial_retry_delay=0.005, retry_delay_multiplier=1.3,
            max_transaction_retry_time=self.timeout, **options))

    def new_session(self, database=None, driver=None, **options):
        return self.enterContext((driver or self.driver).session(database=database, **options))

    def node_count(self, database=None):
        with self.driver.session(database=database) as session:
            return scalar(session, "MATCH (n) RETURN count(n)")

    def assert_fails(self, code, function, *arguments, **options):
        """`code` is the start of the error's code, without "Neo."."""
        with self.assertRaises(neo4j.exceptions.Neo4jError) as caught:
            function(*arguments, **options)
        self.assertTrue(caught.exception.code.startswith(f"Neo.{code}"), caught.exception)
        return caught.exception
