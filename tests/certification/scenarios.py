# SPDX-License-Identifier: Apache-2.0
"""The mutation families as a table: commands, and what readers must see after each.

The part `matrix` certifies the first step of each of MATRIX. The part `steps` kills every step of
each of STEPPED.
"""

import dataclasses
import hashlib
import json
import shlex
import typing

from checks import demand

SCHEMA = """
node Item { name: String @key  n: I32?  data: Blob? }
node Pump { name: String @key  photo: String  sound: Vector(3)?  peak: F64?  n: I32? }
edge To: Item -> Item
"""
CREATE = ("init graph --schema schema.pg",
          """mutate graph -e 'insert Item { name: "a", n: 0 }'""")
ROWS = "engine.projection.rebuild"  # the event of a graph commit
EXAMPLE = "braid_example_cross_modal"
DATA = "".join(map(chr, range(128))) * 8194  # more than one chunk
DIGEST = hashlib.sha256(DATA.encode()).hexdigest()


@dataclasses.dataclass
class Step:
    command: str                # without --key and --json
    after: list                 # the result of each of the scenario's reads
    events: tuple               # the kinds of the outbox events that it adds
    answer: dict = dataclasses.field(default_factory=dict)  # fields of its receipt
    files: dict = dataclasses.field(default_factory=dict)
    # For a command of several commits: the states between them, and a command that continues.
    between: tuple = ()
    resume: str = None
    intents: int = 0            # the commit groups that precede its commit
    is_killed: bool = True
    retry: str = None           # options that ask only for the receipt, or fail with not_found


@dataclasses.dataclass
class Scenario:
    name: str
    reads: list                 # functions of a Trial
    before: list                # their results after the setup
    steps: list
    setup: tuple = CREATE
    files: dict = dataclasses.field(default_factory=dict)
    # The abort control: options that make the first step fail, and the error.
    refused: tuple = ("--if-version 99", "stale_version")
    store: str = "graph"        # the directory with the log that decides
    # Makes a writer recover the log, and adds nothing to it.
    recover: str = """mutate graph -e 'delete Item where name = "none"'"""
    cleans_up: bool = False     # `steps` runs cleanup between the kill and the retry


def cells(command, *columns):
    return lambda trial: [row[name] for row in trial.ask(command)["rows"] for name in columns]


def statement(command, language, text):
    return f"{command} graph --lang {language} -e {shlex.quote(text)}"


def cypher(text):
    return cells(statement("query", "cypher", text), "x")


def insert(n):
    return f"""-e 'insert Item {{ name: "i{n}", n: {n} }}'"""


ITEMS = cypher("MATCH (i:Item) RETURN i.n AS x ORDER BY x")
EDGES = cypher("MATCH (a)-[:To]->(b) RETURN a.name + b.name AS x")
PUMPS = cypher("MATCH (p:Pump) RETURN [p.sound, p.peak] AS x")
POINTS = cells("series list graph", "points")
REFERENCES = cells("blob list graph", "references")
MESSAGES = cells("broker stats graph", "ready", "leased", "acked")


def has_data(command):
    def read(trial):
        answer = trial.program.run(command.split(), trial.folder)
        demand(answer.out == ("" if answer.status else DATA), "state", f"{command}: other bytes")
        return answer.status == 0
    return read


def user_table(trial):
    answer = trial.run(statement("query", "sql", "SELECT * FROM notes ORDER BY id"))
    if answer.error in ("not_found", "type_error"):
        return None
    return [list(row.values()) for row in answer.json["rows"]]


def deployed(trial):
    """The node type of each graph of the cluster."""
    graphs = trial.ask("cluster status")["graphs"]
    data = trial.folder / "graph/braid-data"
    found = {str(path) for path in [*data.glob("graphs/*"), *data.glob("staging/*")]}
    demand(found == {graph["path"] for graph in graphs if graph["state"] == "ready"}, "strays",
           f"the cluster has the directories {found}")
    return {graph["graph_id"]: trial.ask(f"schema show {graph['path']}")["schema"].split()[1]
            for graph in graphs}


def declaration(graphs):
    files = {f"{name}.pg": f"node {kind} {{ n: I32 }}" for name, kind in graphs.items()}
    return files | {"cluster.yaml": json.dumps({
        "version": 1, "storage": "graph",
        "graphs": {name: {"schema": f"{name}.pg"} for name in graphs}})}


def deployment(commits, **graphs):
    """The first commit of the catalog decides. A second records the end of a schema change."""
    return Step("cluster apply --approve PLAN", [graphs], (ROWS,) * commits,
                files=declaration(graphs))


def graph_write(name, command, **fields):
    """Adds the item b and an edge to it."""
    return Scenario(name, [ITEMS, EDGES], [[0], []], [Step(command, [[0, 1], ["ab"]], (ROWS,))],
                    **fields)


def work_steps():
    claim = "claim graph --max-tenant-in-flight 1 --lease 1h"
    rows = [
        ("submit graph --queue q --backoff 0s --items items", ["ready", 0, "submitted", 0], [0]),
        (claim, ["leased", 1, "submitted", 0], [0]),
        ("renew graph a --epoch 1", ["running", 1, "submitted", 0], [0]),
        (f"finish graph a --epoch 1 --outcome retry {insert(1)}",
         ["ready", 1, "submitted", 0], [0, 1]),
        (claim, ["leased", 2, "submitted", 0], [0, 1]),
        ("finish graph a --epoch 2 --merge side --delete-branch",
         ["succeeded", 2, "ready", 0], [0, 1, 2]),
        (claim, ["succeeded", 2, "leased", 1], [0, 1, 2]),
        ("defer graph b --epoch 1", ["succeeded", 2, "ready", 0], [0, 1, 2]),
        ("cancel graph b", ["succeeded", 2, "cancelled", 0], [0, 1, 2])]
    events = {"submit": ("work.submit",), "finish": (ROWS, "work.finish"),
              "cancel": ("work.cancel",)}
    for version, (command, *after) in enumerate(rows, 1):
        verb = command.split()[0]
        yield Step(f"work {command}", after, events.get(verb, ()),
                   {"scope_version": version}, is_killed=command != claim or version == 2)


GRAPH_WRITES = [
    graph_write("transaction", "load graph --data rows.jsonl", files={
        "rows.jsonl": '{"type": "Item", "data": {"name": "b", "n": 1}}\n'
                      '{"edge": "To", "from": "a", "to": "b"}\n'}),
    graph_write("typed_mutation", statement(
        "mutate", "gq", 'insert Item { name: "b", n: 1 } insert To { from: "a", to: "b" }')),
    graph_write("cypher", statement(
        "mutate", "cypher", "MATCH (a:Item) CREATE (a)-[:To]->(:Item {name: 'b', n: a.n + 1})")),
    graph_write("graphql", statement("mutate", "graphql", """mutation {
        createItem(input: [{name: "b", n: 1}]) { name }
        createTo(input: [{from: "a", to: "b"}]) { _id } }""")),
    graph_write("rdf", statement("mutate", "sparql", """
        INSERT { node:Item:b a braid:Item ; braid:n ?next . ?a braid:To node:Item:b }
        WHERE { ?a braid:n ?n BIND (?n + 1 AS ?next) }""")),
]

KEY_VALUE = Scenario("key_value", [cells("kv scan graph", "key", "value"), ITEMS], [[], [0]], [
    Step(f"kv cas graph k v --expect-absent {insert(1)}", [["k", "v"], [0, 1]], (ROWS, "kv.cas"),
         {"scope_version": 1})])

DOMAINS = [
    Scenario("sql_catalog", [user_table], [None], [
        Step(statement("mutate", "sql", text), [rows], ("sql.write",),
             {"rows": [{"rows": len(rows)}]} if rows else {}) for text, rows in [
            ("CREATE TABLE notes AS SELECT * FROM (VALUES (1, 10), (2, 20)) t(id, n)",
             [[1, 10], [2, 20]]),
            ("UPDATE notes SET n = n + 1", [[1, 11], [2, 21]]),
            ("DROP TABLE notes", None)]]),
    Scenario("blob", [REFERENCES, ITEMS, has_data(f"blob get graph {DIGEST}"),
                      has_data("blob get-property graph node Item a data")],
             [[], [0], False, False], [
        Step(f"blob put graph data {insert(1)}", [[1], [0, 1], True, False], (ROWS, "blob.put"),
             {"scope_version": 1}),
        Step(f"blob ref graph {DIGEST}", [[2], [0, 1], True, False], ("blob.ref",)),
        Step(f"blob unref graph {DIGEST}", [[1], [0, 1], True, False], ("blob.unref",)),
        Step(f"blob unref graph {DIGEST}", [[], [0, 1], False, False], ("blob.unref",)),
        Step("blob put-property graph node Item a data data", [[], [0, 1], False, True], (ROWS,),
             intents=1),
    ], files={"data": DATA}),
    Scenario("time_series", [POINTS, ITEMS], [[], [0]], [
        Step(f"series append graph s --value 1 {insert(1)}", [[1], [0, 1]], (ROWS, "series.append"),
             {"scope_version": 1}),
        Step("series append graph s --value 1 --time 1969-01-01", [[2], [0, 1]], ("series.append",),
             is_killed=False),
        Step("series retain graph s --keep 1d", [[1], [0, 1]], ("series.retain",)),
    ], cleans_up=True),
    Scenario("analytics_job", [cells("job list graph", "state"), ITEMS], [[], [0, 0]], [
        Step("job submit graph --algorithm kcore --write n", [["submitted"], [0, 0]],
             ("job.submit",), {"job": 1, "scope_version": 1}),
        Step("job submit graph --algorithm kcore --write n --run --lease 1h",
             [["submitted", "succeeded"], [1, 1]],
             ("job.submit", "job.claim", "job.prepare", ROWS, "job.publish"),
             between=[[["submitted", state], [0, 0]]
                      for state in ("submitted", "running", "publishing")],
             resume="job resume graph 2 --run"),
        Step("job delete graph 2 --yes", [["submitted"], [1, 1]], ("job.delete",),
             {"job": 2, "state": "succeeded", "deleted": True}),
        Step("job delete graph 1 --yes", [[], [1, 1]], ("job.delete",),
             {"job": 1, "state": "submitted", "deleted": True}),
    ], setup=(*CREATE, statement("mutate", "cypher",
                                 "MATCH (a) CREATE (a)-[:To]->(:Item {name: 'b', n: 0})")),
        refused=("--branch nowhere", "not_found"), cleans_up=True),
    Scenario("broker", [MESSAGES, ITEMS], [[], [0]], [
        Step(f"broker publish graph m --queue q {insert(1)}", [[1, 0, 0], [0, 1]],
             (ROWS, "broker.publish"), {"scope_version": 1}),
        Step("broker consume graph --queue q --lease 1h", [[0, 1, 0], [0, 1]], ("broker.consume",)),
        Step(f"broker ack graph --queue q --id 1 --epoch 1 {insert(2)}", [[0, 0, 1], [0, 1, 2]],
             (ROWS, "broker.ack")),
    ], cleans_up=True),
    Scenario("graph_lifecycle", [deployed], [{}],
             [deployment(1, a="Old"), deployment(2, a="New"), deployment(1)],
             setup=("cluster apply",), files=declaration({}), store="graph/braid-data/catalog",
             refused=("--approve another", "precondition_failed"), recover="cluster status"),
    Scenario("work_item", [cells("work list graph", "state", "attempt"), ITEMS], [[], [0]],
             list(work_steps()),
             setup=(*CREATE, "branch create graph side", f"mutate graph --branch side {insert(2)}"),
             files={"items": '{"id": "a", "payload": "p"}\n'
                             '{"id": "b", "payload": "p", "depends_on": ["a"]}'}),
]

STAGED = """mutation { beginTransaction(id: "t") { id } };
mutation @transaction(id: "t") {
  createPump(input: [{name: "p", photo: "", sound: [0.5, 0.25, 1.5], peak: 3.5}]) { name } };
mutation @transaction(id: "t") { putBlob(data: "aGk=")
  appendMeasurements(series: "s", points: [{time: "2024-01-01T00:00:00Z", value: 1}]) };
"""
COMMIT = 'commitTransaction(id: "t") { commit version replayed }'
CROSS_MODAL = Scenario(
    "cross_modal", [PUMPS, POINTS, REFERENCES], [[], [], []],
    [Step("shell graph --lang graphql < commit", [[[[0.5, 0.25, 1.5], 3.5]], [1], [1]],
          (ROWS, "blob.put", "series.append", "cross_modal.commit"), retry="< receipt")],
    files={"commit": f"{STAGED}mutation {{ {COMMIT} }};",
           "receipt": f"mutation {{ {COMMIT} }};",
           "two_roots": f'{STAGED}mutation {{ {COMMIT} putBlob(data: "") }};'},
    refused=("< two_roots", "bad_request"))

CROSS_MODAL_LIBRARY = Scenario(
    "cross_modal_library", [PUMPS, POINTS, MESSAGES, REFERENCES], [[], [], [], []],
    [Step(EXAMPLE, [[[[0.5, 0.25, 1.5], 3.5]], [2], [1, 0, 0], [1]],
          (ROWS, "blob.put", "series.append", "broker.publish", "cross_modal.commit"))],
    cleans_up=True)

OUTBOX = Scenario(
    "outbox", [cells("outbox status graph", "epoch", "attempts", "cursor", "latest")], [[]],
    [Step("outbox claim graph --consumer c --lease 1h", [[1, 1, 0, 1]], ()),
     Step(f"outbox ack graph --consumer c --epoch 1 {insert(1)}", [[1, 0, 1, 2]], (ROWS,))])


def participant(store):
    """Its items, its versions, its unfinished transactions and the findings of `verify`."""
    reads = [cells(f"query {store} --lang cypher -e 'MATCH (i:Item) RETURN i.n AS x'", "x"),
             cells(f"log {store}", "version"), cells(f"transaction list {store}", "state")]
    return lambda trial: [*(read(trial) for read in reads),
                          trial.ask(f"verify {store}")["findings"]]


PARTICIPANTS = ("graph/a", "graph/b")
MULTI_GRAPH = Scenario(
    "multi_graph", [participant(store) for store in PARTICIPANTS], [[[0], [1], [], []]] * 2,
    [Step("transaction run --lang cypher --on graph/a 'MATCH (i:Item) SET i.n = i.n - 5' "
          "--on graph/b 'MATCH (i:Item) SET i.n = i.n + 5'",
          [[[-5], [2, 1], [], []], [[5], [2, 1], [], []]], (ROWS,), intents=1)],
    setup=tuple(command.replace("graph", store) for store in PARTICIPANTS for command in CREATE),
    files={"graph/.keep": ""}, store="graph/a", refused=("--if-version b 99", "stale_version"),
    recover="transaction recover graph/a --with graph/b")


def refuses_duplicate(trial):
    """The branch `twin` has a second item with the same number."""
    answer = trial.run("branch merge graph twin --dry-run")
    return "unique_violation" in answer.out + answer.err


DECLARATIONS = Scenario(
    "declarations", [cypher("SHOW INDEXES YIELD name AS x"), ITEMS, refuses_duplicate],
    [[], [0], False],
    [Step(statement("mutate", "cypher", text), [names, [0], "u" in names], (ROWS,))
     for text, names in (("CREATE CONSTRAINT u FOR (i:Item) REQUIRE i.n IS UNIQUE", ["u"]),
                         ("CREATE FULLTEXT INDEX f FOR (i:Item) ON EACH [i.name]", ["f", "u"]),
                         ("DROP CONSTRAINT u", ["f"]))],
    setup=("init graph --schemaless", "mutate graph -e 'CREATE (:Item {n: 0})'",
           "branch create graph twin", "mutate graph --branch twin -e 'CREATE (:Item {n: 0})'"),
    recover="mutate graph -e 'MATCH (n:None) DELETE n'")

FENCE = Scenario(
    "fence", [cells("fence list graph", "fence"), cells("fence log graph", "fence")],
    [["1:2", "3:4"], []],
    [Step("fence clear graph --branch side", [["3:4"], ["1:2"]], ("fence.clear",),
          {"fence": "1:2"}),
     Step("fence clear graph --domain kv --scope default", [[], ["3:4", "1:2"]], ("fence.clear",))],
    setup=(*CREATE, "branch create graph side", "kv put graph k v --fence 3:4",
           f"mutate graph --branch side --fence 1:2 {insert(1)}"))


def latest_request(trial: typing.Any) -> list | None:
    """Its state, approvals, rejections, and the texts of its comments."""
    rows = trial.ask("request list graph --state all")["rows"]
    if not rows:
        return None
    page = trial.ask(f"request show graph {rows[0]['request']}")
    return [page["state"], page["approvals"], page["rejections"],
            "".join(comment["text"] for comment in page["comments"])]


def review_steps() -> typing.Iterator[Step]:
    verdict = "--commit PROPOSED --as reviewer"
    yield Step("branch protect graph main --check 'c=MATCH (i:Item {n: -1}) RETURN i'",
               [["main"], None, [1]], ("review.protect",))
    for verb, words, request, items, is_killed in [
            ("open", "small --title t", ["open", 0, 0, ""], 1, True),
            ("comment", "1 why", ["open", 0, 0, "why"], 1, True),
            ("delete-comment", "1 1", ["open", 0, 0, ""], 1, True),
            ("reject", f"1 {verdict}", ["open", 0, 1, ""], 1, True),
            ("withdraw", f"1 {verdict}", ["open", 0, 0, ""], 1, True),
            ("approve", f"1 {verdict}", ["open", 1, 0, ""], 1, True),
            ("merge", "1 --commit PROPOSED --delete-branch", ["merged", 1, 0, ""], 2, True),
            ("open", "bulk --title t", ["open", 0, 0, ""], 2, False),
            ("close", "2", ["closed", 0, 0, ""], 2, True),
            ("open", "bulk --title t", ["open", 0, 0, ""], 2, False),
            ("approve", f"3 {verdict}", ["open", 1, 0, ""], 2, False)]:
        events = (ROWS,) * (verb == "merge") + (f"review.{verb.replace('-', '_')}",)
        # A close first creates the hidden branch that keeps the request's changes.
        yield Step(f"request {verb} graph {words}", [["main"], request, [items]], events,
                   intents=int(verb == "close"), is_killed=is_killed)
    merged = [["merged", 1, 0, ""], [5002]]
    yield Step("request merge graph 3 --commit PROPOSED", [["main"], *merged],
               (ROWS, "review.merge"), intents=1)
    yield Step("branch unprotect graph main", [[], *merged], ("review.unprotect",))


REVIEW = Scenario(
    "review", [cells("branch protections graph", "branch"), latest_request,
               cypher("MATCH (i:Item) RETURN count(*) AS x")], [[], None, [1]],
    list(review_steps()),
    setup=(*CREATE, "branch create graph small", f"mutate graph --branch small {insert(1)}",
           "branch create graph bulk", "mutate graph --branch bulk --lang cypher -e "
           "'UNWIND range(1, 5000) AS i CREATE (:Item {name: toString(i)})'"),
    cleans_up=True)

MATRIX = {one.name: one for one in [*GRAPH_WRITES, KEY_VALUE, CROSS_MODAL, MULTI_GRAPH, *DOMAINS]}
STEPPED = {one.name: one
           for one in [*DOMAINS, CROSS_MODAL_LIBRARY, OUTBOX, FENCE, REVIEW, DECLARATIONS]}
