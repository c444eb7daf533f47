# SPDX-License-Identifier: Apache-2.0
"""The statements of turns.py for embedded Braid, Braid over Bolt and PostgreSQL with pgvector."""

import abc
import importlib
import struct
from collections.abc import Sequence
from typing import Any

from turn_workload import DIMENSIONS, HITS, Turn, Workload

Rows = Sequence[Sequence[Any]]
Parameters = dict[str, Any]

DECLARATIONS = [
    *(f"CREATE CONSTRAINT FOR (n:{label}) REQUIRE n.id IS UNIQUE"
      for label in ("Entity", "Episode", "Fact")),
    "CREATE FULLTEXT INDEX words FOR (n:Entity) ON EACH [n.summary]",
    "CREATE VECTOR INDEX meaning FOR (n:Entity) ON n.embedding OPTIONS {indexConfig: "
    f"{{`vector.dimensions`: {DIMENSIONS}, `vector.similarity_function`: 'cosine'}}}}"]
TABLES = f"""
    CREATE TABLE entity (id bigint PRIMARY KEY, summary text, embedding vector({DIMENSIONS})
        STORAGE PLAIN, mentions bigint DEFAULT 0,
        words tsvector GENERATED ALWAYS AS (to_tsvector('simple', summary)) STORED)
        WITH (fillfactor = 75);
    CREATE TABLE episode (id bigint PRIMARY KEY, body text);
    CREATE TABLE fact (id bigint PRIMARY KEY, body text);
    CREATE TABLE relates (a bigint REFERENCES entity, b bigint REFERENCES entity, UNIQUE (a, b));
    CREATE TABLE mentions (a bigint REFERENCES episode, b bigint REFERENCES entity, UNIQUE (a, b));
    CREATE TABLE states (a bigint REFERENCES episode, b bigint REFERENCES fact, UNIQUE (a, b))"""
INDEXES = """
    SET maintenance_work_mem = '1GB';
    CREATE INDEX ON relates (b); CREATE INDEX ON mentions (b); CREATE INDEX ON states (b);
    CREATE INDEX ON entity USING gin (words);
    CREATE INDEX ON entity USING hnsw (embedding vector_cosine_ops)"""


class Client(abc.ABC):
    """One thread's connection. Each read returns rows of an id and a summary."""

    OR = " OR "
    TEXT = ("CALL db.index.fulltext.queryNodes('words', $words) YIELD node, score "
            f"RETURN node.id, node.summary ORDER BY score DESC LIMIT {HITS}")
    VECTOR = (f"CALL db.index.vector.queryNodes('meaning', {HITS}, $vector) YIELD node "
              "RETURN node.id, node.summary")
    HOPS = "MATCH (:Entity {id: $a})-[:RELATES]->()-[:RELATES]->(c) RETURN c.id, c.summary"
    WRITES = [
        "MERGE (n:Episode {id: $a}) SET n.body = $text",
        "MERGE (n:Fact {id: $a}) SET n.body = $text",
        "MERGE (n:Entity {id: $a}) SET n.summary = $text, n.embedding = $vector, n.mentions = 1",
        "MERGE (n:Entity {id: $a}) SET n.mentions = n.mentions + 1",
        "MATCH (a:Episode {id: $a}), (b:Fact {id: $b}) MERGE (a)-[:STATES]->(b)",
        "MATCH (a:Episode {id: $a}), (b:Entity {id: $b}) MERGE (a)-[:MENTIONS]->(b)",
        "MATCH (a:Entity {id: $a}), (b:Entity {id: $b}) MERGE (a)-[:RELATES]->(b)"]
    TOTALS = ["MATCH (n) RETURN count(*)", "MATCH ()-[r]->() RETURN count(*)",
              "MATCH (n:Entity) RETURN sum(n.mentions)"]

    @abc.abstractmethod
    def read(self, text: str, parameters: Parameters) -> Rows: ...

    @abc.abstractmethod
    def commit(self, statements: list[tuple[str, Parameters]]) -> None: ...

    def encoded(self, vector: list[float]) -> object:
        return vector

    def search_text(self, turn: Turn) -> Rows:
        return self.read(self.TEXT, {"words": self.OR.join(turn.words)})

    def search_vector(self, turn: Turn) -> Rows:
        return self.read(self.VECTOR, {"vector": self.encoded(turn.vector)})

    def two_hops(self, turn: Turn) -> Rows:
        return self.read(self.HOPS, {"a": turn.known})

    def write(self, turn: Turn) -> None:
        note, pair = {"a": turn.new, "text": turn.summary}, {"a": turn.new, "b": turn.known}
        values: list[Parameters] = [note, note, note | {"vector": self.encoded(turn.vector)},
                                    {"a": turn.known}, {"a": turn.new, "b": turn.new}, pair, pair]
        self.commit(list(zip(self.WRITES, values, strict=True)))

    def totals(self) -> list[int]:
        return [self.read(text, {})[0][0] for text in self.TOTALS]


class Embedded(Client):
    def __init__(self, graph: Any) -> None:
        self.graph = graph

    def load(self, workload: Workload) -> None:
        for text in DECLARATIONS:
            self.graph.execute(text)
        self.graph.load({"id": str(node), "type": "Entity", "data": {
            "id": node, "summary": summary, "embedding": workload.vectors[node].tolist(),
            "mentions": 0}} for node, summary in enumerate(workload.summaries))
        self.graph.load({"edge": "RELATES", "from": str(a), "to": str(b)}
                        for a, b in workload.edges())
        self.graph.command("optimize")

    def read(self, text: str, parameters: Parameters) -> Rows:
        return list(self.graph.execute(text, parameters).fetchall())

    def commit(self, statements: list[tuple[str, Parameters]]) -> None:
        with self.graph.transaction() as transaction:
            for text, parameters in statements:
                transaction.execute(text, parameters)


class Bolt(Client):
    def __init__(self, session: Any) -> None:
        self.session = session

    def read(self, text: str, parameters: Parameters) -> Rows:
        return list(self.session.run(text, parameters))

    def commit(self, statements: list[tuple[str, Parameters]]) -> None:
        self.session.execute_write(
            lambda transaction: [transaction.run(*statement).consume() for statement in statements])


class Pgvector(Client):
    OR = " | "
    TEXT = ("SELECT id, summary FROM entity, to_tsquery('simple', %(words)s) AS query "
            f"WHERE words @@ query ORDER BY ts_rank(words, query) DESC LIMIT {HITS}")
    VECTOR = f"SELECT id, summary FROM entity ORDER BY embedding <=> %(vector)b LIMIT {HITS}"
    HOPS = ("SELECT id, summary FROM relates near JOIN relates far ON far.a = near.b "
            "JOIN entity ON id = far.b WHERE near.a = %(a)s")
    WRITES = [
        *(f"INSERT INTO {table} VALUES (%(a)s, %(text)s) "
          "ON CONFLICT (id) DO UPDATE SET body = excluded.body" for table in ("episode", "fact")),
        "INSERT INTO entity VALUES (%(a)s, %(text)s, %(vector)b, 1) ON CONFLICT (id) DO UPDATE "
        "SET summary = excluded.summary, embedding = excluded.embedding, mentions = 1",
        "INSERT INTO entity VALUES (%(a)s) "
        "ON CONFLICT (id) DO UPDATE SET mentions = entity.mentions + 1",
        *(f"INSERT INTO {table} VALUES (%(a)s, %(b)s) ON CONFLICT DO NOTHING"
          for table in ("states", "mentions", "relates"))]
    TOTALS = [*("SELECT " + " + ".join(f"(SELECT count(*) FROM {table})" for table in tables)
                for tables in (["entity", "episode", "fact"], ["relates", "mentions", "states"])),
              "SELECT sum(mentions) FROM entity"]

    def __init__(self, connection: Any) -> None:
        self.connection = connection
        connection.execute("CREATE EXTENSION IF NOT EXISTS vector")
        oid = self.read("SELECT 'vector'::regtype::oid", {})[0][0]
        dumper = importlib.import_module("psycopg.types.string").BytesBinaryDumper
        connection.adapters.register_dumper(bytes, type("VectorDumper", (dumper,), {"oid": oid}))

    def encoded(self, vector: list[float]) -> bytes:
        """pgvector's binary format."""
        return struct.pack(f">HH{len(vector)}f", len(vector), 0, *vector)

    def load(self, workload: Workload) -> None:
        cursor = self.connection.execute(TABLES)
        with cursor.copy("COPY entity (id, summary, embedding) FROM STDIN (FORMAT binary)") as copy:
            copy.set_types(["int8", "text", "bytea"])
            for node, summary in enumerate(workload.summaries):
                copy.write_row((node, summary, self.encoded(workload.vectors[node].tolist())))
        with cursor.copy("COPY relates FROM STDIN") as copy:
            for edge in workload.edges():
                copy.write_row(edge)
        for text in INDEXES, "VACUUM ANALYZE entity, relates", "CHECKPOINT":
            cursor.execute(text)

    def check_plans(self, turn: Turn) -> None:
        values = {"words": self.OR.join(turn.words), "vector": self.encoded(turn.vector),
                  "a": turn.known}
        for text in self.TEXT, self.VECTOR, self.HOPS:
            if "Seq Scan" in str(self.read("EXPLAIN " + text, values)):
                print(f"\nPostgreSQL scans a table for {text}")

    def read(self, text: str, parameters: Parameters) -> Rows:
        return list(self.connection.execute(text, parameters).fetchall())

    def commit(self, statements: list[tuple[str, Parameters]]) -> None:
        with self.connection.transaction():
            for text, parameters in statements:
                self.connection.execute(text, parameters)
