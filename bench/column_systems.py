# SPDX-License-Identifier: Apache-2.0
"""The statements of columns.py on nodes with embeddings, for Braid and each of its peers."""

import abc
import contextlib
import importlib
import json
import os
import statistics
import subprocess
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any, NamedTuple

from turn_clients import Pgvector
from work import Postgres

braid, duckdb, numpy, parquet, psycopg = map(
    importlib.import_module, ["braid", "duckdb", "numpy", "pyarrow.parquet", "psycopg"])

DIMENSIONS = 1536
UPDATED_NODES = 1000
RUNNER = Path(__file__).resolve().parent / "peers" / "kuzu_cypher.js"
LADYBUG_TIMEOUT_MS = 600_000


class Answer(NamedTuple):
    """The medians of some runs, and the rows of the last."""

    ms: float
    written_bytes: float
    rows: list[tuple[Any, ...]]


def bytes_written_by_process() -> int:
    counters = dict(line.split(": ") for line in Path("/proc/self/io").read_text().splitlines())
    return int(counters["wchar"])


def measure(work: Callable[[], Any], runs: int, *,
            before: Callable[[], object] = lambda: None,
            written: Callable[[], int] = bytes_written_by_process) -> Answer:
    """One more run comes first and is not counted. Each ends when Python has the rows."""
    times, sizes = [], []
    for _ in range(runs + 1):
        before()
        first, start = written(), time.perf_counter()
        rows = list(work())
        times.append((time.perf_counter() - start) * 1000)
        sizes.append(written() - first)
    return Answer(statistics.median(times[1:]), statistics.median(sizes[1:]),
                  [tuple(row) for row in rows])


def seconds_of(work: Callable[[], object]) -> float:
    start = time.perf_counter()
    work()
    return time.perf_counter() - start


class System(abc.ABC):
    """A database of the nodes in `folder`. The stack closes it."""

    # The cosine of a node and the query vector must exceed 0.2, which Cypher scores as 0.6.
    NEAREST = ("MATCH (n:Doc) WITH n, vector.similarity.cosine(n.embedding, $q) AS score "
               "WHERE score > 0.6 RETURN n.id ORDER BY score DESC LIMIT 10")
    IS_NULL = "MATCH (n:Doc) WHERE n.embedding IS NULL RETURN n.id"
    PROJECTION = "MATCH (n:Doc) RETURN n.id, n.name, n.rank"
    UPDATE = f"MATCH (n:Doc) WHERE n.id < {UPDATED_NODES} SET n.rank = n.rank + 1"
    RANKS = "MATCH (n:Doc) WHERE n.rank > 0 RETURN n.id, n.rank"
    INSERT = "CREATE (:Doc {{id: {0}, name: 'new', rank: 0}})"

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        folder.mkdir()

    @abc.abstractmethod
    def load(self, file: Path) -> float:
        """Returns the seconds until the rows are durable."""

    @abc.abstractmethod
    def ask(self, text: str, runs: int = 1, vector: list[float] | None = None) -> Answer: ...

    @abc.abstractmethod
    def execute(self, texts: list[str]) -> None: ...

    def size_bytes(self) -> int:
        return sum(each.stat().st_blocks * 512 for each in self.folder.rglob("*") if each.is_file())


class Braid(System):
    PROJECTION = "MATCH (n:Doc) RETURN n {.*, embedding: null}"
    SCHEMA = ("node Doc { id: I64 @key  name: String?  rank: I64?  "
              f"embedding: Vector({DIMENSIONS})? }}")

    def __init__(self, folder: Path, stack: contextlib.ExitStack, is_typed: bool) -> None:
        super().__init__(folder)
        self.graph = stack.enter_context(
            braid.init(folder / "graph", self.SCHEMA if is_typed else None))

    def load(self, file: Path) -> float:
        seconds = seconds_of(lambda: self.graph.load(str(file), "Doc"))
        self.graph.command("optimize")
        return seconds

    def ask(self, text: str, runs: int = 1, vector: list[float] | None = None) -> Answer:
        parameters = {"q": vector} if vector else None
        answer = measure(lambda: self.graph.execute(text, parameters).fetchall(), runs)
        if text != self.PROJECTION:
            return answer
        return answer._replace(
            rows=[(each["id"], each["name"], each["rank"]) for each, in answer.rows])

    def execute(self, texts: list[str]) -> None:
        for text in texts:
            self.graph.execute(text)


class Ladybug(System):
    """Each call is a process of its own, which times the statements itself."""

    NEAREST = ("MATCH (n:Doc) WITH n, array_cosine_similarity(n.embedding, "
               f"CAST($q AS FLOAT[{DIMENSIONS}])) AS score "
               "WHERE score > 0.2 RETURN n.id ORDER BY score DESC LIMIT 10")

    def run(self, steps: list[dict[str, Any]]) -> Answer:
        output = subprocess.check_output(
            ["node", str(RUNNER), str(self.folder / "graph"), str(LADYBUG_TIMEOUT_MS)],
            input=json.dumps({"steps": steps}), text=True,
            env={**os.environ, "PEER": "@ladybugdb/core"})
        answer = json.loads(output.splitlines()[-1])
        if "error" in answer:
            raise SystemExit(f"Ladybug: {answer['error']}")
        return Answer(answer["ms"], answer["written_bytes"], [tuple(row) for row in answer["rows"]])

    def load(self, file: Path) -> float:
        self.execute(["CREATE NODE TABLE Doc (id INT64 PRIMARY KEY, name STRING, rank INT64, "
                      f"embedding FLOAT[{DIMENSIONS}])"])
        return self.run([{"text": f"COPY Doc FROM '{file}'"}]).ms / 1000

    def ask(self, text: str, runs: int = 1, vector: list[float] | None = None) -> Answer:
        step = {"text": text, "parameters": {"q": vector} if vector else {}}
        return self.run([step | {"timed": False}, *[step] * runs])

    def execute(self, texts: list[str]) -> None:
        self.run([{"text": text} for text in texts])


class SqlSystem(System):
    IS_NULL = "SELECT id FROM doc WHERE embedding IS NULL"
    PROJECTION = "SELECT id, name, rank FROM doc"
    UPDATE = f"UPDATE doc SET rank = rank + 1 WHERE id < {UPDATED_NODES}"
    RANKS = "SELECT id, rank FROM doc WHERE rank > 0"
    INSERT = "INSERT INTO doc VALUES ({0}, 'new', 0, NULL)"
    TABLE = "CREATE TABLE doc (id bigint PRIMARY KEY, name text, rank bigint, embedding {0})"

    connection: Any

    def execute(self, texts: list[str]) -> None:
        for text in texts:
            self.connection.execute(text)


class DuckDb(SqlSystem):
    NEAREST = ("SELECT id FROM (SELECT id, array_cosine_similarity(embedding, "
               f"$1::FLOAT[{DIMENSIONS}]) AS score FROM doc) "
               "WHERE score > 0.2 ORDER BY score DESC LIMIT 10")

    def __init__(self, folder: Path, stack: contextlib.ExitStack) -> None:
        super().__init__(folder)
        self.connection = stack.enter_context(duckdb.connect(folder / "doc.duckdb"))

    def load(self, file: Path) -> float:
        self.execute([self.TABLE.format(f"FLOAT[{DIMENSIONS}]")])
        return seconds_of(lambda: self.execute([f"INSERT INTO doc FROM '{file}'", "CHECKPOINT"]))

    def ask(self, text: str, runs: int = 1, vector: list[float] | None = None) -> Answer:
        # Its client takes longer to convert a list than DuckDB takes to parse the text.
        parameters = [str(vector)] if vector else []
        return measure(lambda: self.connection.execute(text, parameters).fetchall(), runs)


class PostgreSql(SqlSystem):
    NEAREST = ("SELECT id FROM doc WHERE embedding <=> %(q)b < 0.8 "
               "ORDER BY embedding <=> %(q)b LIMIT 10")

    def __init__(self, folder: Path, stack: contextlib.ExitStack, programs: Path) -> None:
        super().__init__(folder)
        server = Postgres(programs, str(folder))
        server.start()
        stack.callback(server.run, "pg_ctl", "stop")
        self.connection = stack.enter_context(psycopg.connect(
            host=str(folder), user=server.user, dbname="postgres", autocommit=True,
            client_encoding="utf8"))
        self.client = Pgvector(self.connection)

    def copy(self, file: Path) -> None:
        """PostgreSQL reads no Parquet, so pyarrow does."""
        head = numpy.array([DIMENSIONS, 0], ">u2").tobytes()
        with self.connection.cursor().copy("COPY doc FROM STDIN (FORMAT binary)") as copy:
            copy.set_types(["int8", "text", "int8", "bytea"])
            for batch in parquet.ParquetFile(file).iter_batches(batch_size=1000):
                vectors = batch["embedding"].flatten().to_numpy().astype(">f4")
                for *cells, vector in zip(*(each.to_pylist() for each in batch.columns[:3]),
                                          vectors.reshape(-1, DIMENSIONS), strict=True):
                    copy.write_row((*cells, head + vector.tobytes()))

    def load(self, file: Path) -> float:
        self.execute([self.TABLE.format(f"vector({DIMENSIONS})")])
        seconds = seconds_of(lambda: self.copy(file))
        self.execute(["VACUUM ANALYZE doc", "CHECKPOINT"])
        return seconds

    def number(self, expression: str) -> int:
        return int(self.client.read(f"SELECT {expression}", {})[0][0])

    def size_bytes(self) -> int:
        return self.number("pg_total_relation_size('doc')")

    def ask(self, text: str, runs: int = 1, vector: list[float] | None = None) -> Answer:
        parameters = {"q": self.client.encoded(vector)} if vector else None

        def rows() -> list[Any]:
            cursor = self.connection.execute(text, parameters)
            return list(cursor.fetchall()) if cursor.description else []

        return measure(rows, runs, written=lambda: self.number("pg_current_wal_lsn() - '0/0'"))
