# SPDX-License-Identifier: Apache-2.0
"""The steps of equivalence_test.py. Each scenario starts on the graph of recorded/fixture.

`do` runs a step through every interface. It translates an id that an earlier step has returned.
"""

import hashlib

from callers import File, Local, records_of

ALL = []
HELLO = hashlib.sha256(b"hello").hexdigest()
NOTES = "node Note { name: String @key  text: String?  v: Vector(4)? %s }\n"
# Its first part has a warning.
BIRTHDAY = ("MATCH (p:Person {name: 'Ann'}) OPTIONAL MATCH (p)-[:Knows]->(:Cell) "
            "SET p.age = p.age + 1 RETURN p.name AS name, p.age AS age")


def scenario(function):
    ALL.append(function)
    return function


def contents(caller):
    with caller.open("ada") as graph:
        def read(name, /, **fields):
            return records_of(graph.command(name, **fields))

        state = {name: read(name) for name in (
            "branch list", "tag list", "branch protections", "kv scan", "blob list", "work list",
            "job list", "broker stats", "broker subscriptions", "outbox status", "series list",
            "fence list", "erasures")}
        state["requests"] = read("request list", state="all")
        state["audit"] = read("audit")
        for row in state["branch list"]:
            for name in ("log", "schema show", "export"):
                state[f"{name} of {row['branch']}"] = read(name, branch=row["branch"])
    return state


def set_age(do, branch, age, name="Ann"):
    do("mutate", branch=branch, query=f"MATCH (p:Person {{name: '{name}'}}) SET p.age = {age}")
    return do("log", branch=branch, limit=1)[0]["commit"]


class Birthdays:
    """Runs a domain operation with a mutation that returns a row, and then retries it."""

    def __init__(self, do):
        self.do, self.age = do, 30

    def __call__(self, name, /, **fields):
        self.age += 1
        fields |= {"query": BIRTHDAY, "idempotency_key": f"age-{self.age}", "warns": 1}
        rows = [{"name": "Ann", "age": self.age}]
        first = self.do(name, has={"rows": rows, "replayed": False}, **fields)
        self.do(name, has={"rows": rows, "replayed": True}, **fields)
        return first


@scenario
def statements(do):
    do("query", query="MATCH (p:Person) RETURN p.name AS name ORDER BY name", has={"name": "Bob"})
    do("query", query="MATCH (p:Person) WHERE p.age = 'old' RETURN p.name", fails="type_error")
    do("mutate", query=BIRTHDAY, warns=1, has={"rows": [{"name": "Ann", "age": 31}]})
    do("mutate", query="CREATE (:Person {age: 1})", fails="constraint_violation")
    do("load", data=[File("name,age\nCy,29\n")], type="Person", has={"nodes_inserted": 1})
    do("load", data=[File("a,b\nCy,Ann\n")], type="Knows", from_column="a", to_column="b",
       dry_run=True, has={"edges_inserted": 1}, varies=["key"])  # a remote client generates one
    do("load", data=[File("")], type="Cell", mode="overwrite", yes=True, warns=1)
    do("search", type="Cell", vector_property="place", vector=(0, 1), properties=["x"])
    do("load", data=[File("")], type="Cell", mode="overwrite", yes=True, allow_empty=True,
       has={"nodes_deleted": 1})
    do("count")
    do("export")
    do("access", varies=["actor"])  # a directory has no callers


@scenario
def sources(do):
    do("load", data=[File("name,age\nCy,29\n")], type="Person", source="staff")
    do("source set", name="staff", location="/staff.csv", rename=["years=age"], allow="rows")
    do("source list", has={"name": "staff", "options": "--rename 'years=age' --allow rows"},
       varies=["files"])
    do("source inputs", sources=["staff"], varies=["inputs"])
    do("source drop", name="staff")
    do("source drop", name="staff", fails="not_found")


@scenario
def history(do):
    [tag] = do("tag create", name="v1")
    commit = set_age(do, "main", 31)
    do("show", commit=commit)
    do("diff", a="v1", b="main")
    do("feed", cursor=tag["commit"])
    do("audit")
    do("blame", node=["Person", "Ann"])
    do("blame", node=["Person", "Nobody"], fails="not_found")
    do("tag list")
    do("branch create", name="old", from_="v1")
    do("cherry-pick", commit=commit, branch="old", has={"outcome": "merged"})
    do("revert", commit=commit, dry_run=True)
    do("revert", commit=commit, has={"outcome": "merged"})
    do("tag delete", name="v1")
    do("tag delete", name="v1", fails="not_found")


@scenario
def merges(do):
    do("branch create", name="draft", from_="main")
    do("branch create", name="draft", from_="main", fails="already_exists")
    set_age(do, "draft", 41, "Bob")
    set_age(do, "draft", 31)
    set_age(do, "main", 32)
    do("branch discard", source="draft", node=["Person", "Bob"])
    do("branch merge-base", source="draft", into="main")
    do("branch join", source="draft", dry_run=True)
    do("branch list")
    start_merge = {"source": "draft", "into": "main", "strategy": "manual"}
    do("branch merge", fails="merge_conflicts", **start_merge)
    do("branch abort")
    do("branch merge", fails="merge_conflicts", **start_merge)
    [pending] = do("branch conflicts")
    do("branch resolve", conflict=pending["conflicts"][0]["conflict"], theirs=True)
    do("branch merge", source="draft", into="main", has={"outcome": "merged"})
    do("branch delete", name="draft", yes=True)


@scenario
def review(do):
    do("branch create", name="draft", from_="main")
    set_age(do, "draft", 31)
    set_age(do, "main", 41, "Bob")
    do("branch protect", name="main", approvals=1)
    do("branch protections")
    do("request open", source="draft", into="main", title="First", has={"request": 1})
    do("request close", request=1)
    do("request open", source="draft", into="main", title="Second", has={"request": 2})
    do("request update", request=2)
    commit = do("log", branch="draft", limit=1)[0]["commit"]
    do("request comment", request=2, text="Is this right?", by="bob")
    do("request delete-comment", request=2, comment=1, by="bob")
    do("request reject", request=2, commit=commit, text="No", by="bob")
    do("request withdraw", request=2, commit=commit, text="Perhaps", by="bob")
    do("request check", request=2, has={"ready": False})
    do("request approve", request=2, commit=commit, text="Yes", by="bob")
    do("request check", request=2, has={"ready": True})
    do("request show", request=2)
    do("request list", state="open")
    do("request merge", request=2, commit=commit)
    do("branch unprotect", name="main")


@scenario
def schemas(do):
    [shown] = do("schema show")
    do("schema plan", schema=File(shown["schema"] + NOTES % ""))
    do("schema apply", schema=File(shown["schema"] + NOTES % ""))
    do("mutate", query="CREATE (:Note {name: 'a', text: 'words'})")
    do("schema apply", schema=File(shown["schema"] + NOTES % '@embed("text")'))
    do("embed")
    do("schema propose")


@scenario
def keys_and_blobs(do):
    with_rows = Birthdays(do)
    do("kv put", key="theme", value="dark")
    with_rows("kv put", key="size", value="9")
    with_rows("kv cas", key="size", new="10", expect="9")
    do("kv cas", key="size", new="11", expect="9", fails="precondition_failed")
    do("kv get", key="size", has={"value": "10"})
    do("kv scan")
    do("kv namespaces")
    with_rows("kv delete", key="size")
    with_rows("blob put", file=File("hello"))
    with_rows("blob ref", digest=HELLO)
    with_rows("blob unref", digest=HELLO)
    do("blob stat", digest=HELLO)
    do("blob get", digest=HELLO)
    do("blob list")
    photo = {"kind": "node", "type": "Person", "id": "Ann", "property": "photo"}
    do("blob put-property", file=File("face"), **photo)
    do("blob stat-property", **photo)
    do("blob get-property", **photo)
    do("blob clear-property", **photo)


@scenario
def series(do):
    with_rows = Birthdays(do)
    with_rows("series append", series="pulse", value=60, time="2001-01-01T08:00:00Z")
    do("series range", series="pulse")
    do("series list")
    with_rows("series delete", series="pulse", to="2001-01-01T08:30:00Z")
    do("series append", series="pulse", value=70, time="2001-01-01T09:00:00Z")
    with_rows("series retain", series="pulse", keep="30d")


@scenario
def work(do):
    with_rows = Birthdays(do)
    claim = {"queue": "q", "max_tenant_in_flight": 8, "lease": "1h"}
    with_rows("work submit", queue="q", payload="first", id="a")
    do("work submit", queue="q", payload="second", id="b")
    do("work claim", has={"id": "a"}, **claim)
    with_rows("work renew", id="a", epoch=1, lease="1h")
    do("work renew", id="a", epoch=9, fails="stale_fence")
    with_rows("work defer", id="a", epoch=1, delay="1h")
    with_rows("work cancel", id="a", reason="unwanted")
    do("work claim", has={"id": "b"}, **claim)
    with_rows("work finish", id="b", epoch=1, result="done")
    do("work show", id="b", has={"state": "succeeded"})
    do("work list")
    do("work stats")
    do("work step", queue="q", step="poll")
    do("work prune", older_than="0s", state="cancelled")


@scenario
def jobs(do):
    with_rows = Birthdays(do)
    external = {"external": "scorer", "type": ["Person"], "write": ["rank"]}
    do("job submit", **external)
    do("job stream", job=1, type="Person")
    do("job claim", job=1, lease="1h")
    do("job renew", job=1, token=1, lease="1h")
    do("job publish", job=1, token=1, data=File("id,rank\nAnn,0.5\n"))
    do("job submit", algorithm="pagerank", type=["Person"], write=["rank"])
    with_rows("job claim", job=2, lease="1h")
    with_rows("job fail", job=2, token=1, reason="diverged")
    do("job resume", job=2)
    do("job run", job=2)
    do("job submit", **external)
    with_rows("job cancel", job=3)
    do("job status", job=3, has={"state": "cancelled"})
    do("job list")
    do("job delete", job=3, yes=True)


@scenario
def messages(do):
    with_rows = Birthdays(do)
    do("broker configure", queue="q", max_attempts=1)
    do("broker subscribe", queue="q", topic="t")
    do("broker subscriptions")
    with_rows("broker publish", body="one", topic="t")
    do("broker unsubscribe", queue="q", topic="t")
    do("broker publish", body="two", queue="q")
    do("broker publish", body="three", queue="q")
    do("broker consume", queue="q", limit=3, lease="1h")
    do("broker renew", queue="q", id=1, epoch=1, lease="1h")
    with_rows("broker ack", queue="q", id=1, epoch=1)
    with_rows("broker nack", queue="q", id=2, epoch=1, reason="failed")
    do("broker nack", queue="q", id=3, epoch=1, dead_letter=True)
    do("broker dead-letters", queue="q")
    do("broker requeue", queue="q", id=2)
    do("broker discard", queue="q", id=3)
    do("broker stats")
    do("broker purge", queue="q", yes=True)
    do("outbox claim", consumer="mail", lease="1h", limit=1)
    do("outbox release", consumer="mail", epoch=1, dead_letter=True, reason="failed")
    do("outbox dead-letters", consumer="mail")
    do("outbox rewind", consumer="mail", to="0")
    do("outbox claim", consumer="web", lease="1h", limit=1)
    with_rows("outbox ack", consumer="web", epoch=1)
    do("outbox status")
    do("outbox delete", consumer="mail")


@scenario
def projections(do):
    do("projection enable", name="audit")
    do("projection enable", name="changes")
    do("projection advance", name="audit")
    do("projection rebuild", name="changes")
    do("projection list")
    do("projection status", name="audit")
    do("projection audit")
    do("projection changes", type="Knows")
    do("projection lineage", node=["Person", "Ann"])
    do("projection closure", edge="Knows")
    do("projection disable", name="audit")


@scenario
def maintenance(do):
    do("kv put", key="k", value="v", query="MATCH (p:Person) SET p.age = 1", fence="1:1")
    do("fence list")
    do("fence clear", branch="main")
    do("fence log")
    do("recovery list")
    do("activity list")
    do("activity cancel", id="ended", fails="not_found")
    do("transaction list")
    do("transaction settle", transaction="01ARZ3NDEKTSV4RRFFQ69G5FAV", yes=True)
    do("optimize", all=True)
    do("cleanup", keep=1, yes=True)
    do("erase", node=["Person", "Bob"], yes=True)
    do("erasures")
    do("verify")
    do("doctor", varies=["graph", "state_bytes", "archive_bytes"])


@scenario
def files(do):
    saved = Local("saved")
    do("backup", location=saved)
    do("backups list", location=saved)
    do("backups ranges", location=saved)
    do("backups check", location=saved)
    do("backups prune", location=saved, keep=1, yes=True)
    do("restore", location=saved, destination=Local("restored"))
    do("copy", destination=Local("copied"))
    do("schema infer", file=[File("name,age\nCy,29\n")])
    do("lint", schema=File(NOTES % ""), query_file=File("MATCH (n:Note) RETURN n.name"))
    do("repair")
