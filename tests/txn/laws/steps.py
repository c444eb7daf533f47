# SPDX-License-Identifier: Apache-2.0
"""The steps of laws_test.py. Each runs a few operations, any of which may be refused."""

import contextlib
import dataclasses
import json
import re
import typing

from laws import seen_by
from world import HOME, TYPED

ALL = []


@dataclasses.dataclass
class Step:
    run: typing.Callable
    weight: int
    actors: tuple
    decides: bool
    """A person decides what becomes of rows, which may show a hidden one."""


def step(weight=1, actors=("lead",), *, decides=False):
    def add(function):
        ALL.append(Step(function, weight, actors, decides))
        return function
    return add


ANYONE = ("lead", "ann", "ann", "bob", "bob", "eve")
AGENTS = ("ann", "bob")


def place_of(w, actor):
    """The branch that the actor writes to next."""
    return HOME if actor == "ann" else w.branch(HOME)


def write(w, actor, branch, query, **params):
    return w.call(actor, "mutate", branch=branch, lang="cypher", query=query, params=params,
                  purpose=f"doc{w.random.randrange(4)}")


def naming(w, row):
    """The type and the id by which a command names a node."""
    return [row.type, row.name if w.is_typed else row.id]


def large(w):
    """A text that is stored outside its row."""
    return f"{w.marker()} {w.random.randbytes(700).hex()} {w.marker()}"


def statement(w, actor, branch):
    """An ordinary change of documents, with its parameters."""
    a, b = (w.row(branch, actor=actor) for _ in range(2))
    params = {"name": w.random.choice(w.names), "m": w.marker(), "n": w.marker(),
              "a": a.name if a else "", "b": b.name if b else "", "body": large(w)}
    one, two = "MATCH (a:Doc {name: $a})", "MATCH (a:Doc {name: $a}), (b:Doc {name: $b})"
    query = w.random.choice([
        "CREATE (:Doc {name: $name, shared: true, text: $m})",
        "CREATE (:Doc {name: $name, shared: true, note: $m})",
        "CREATE (:Doc {name: $n, shared: true, body: $body, summary: $m + '. '})",
        "MERGE (d:Doc {name: $name}) ON CREATE SET d.shared = true, d.note = $m RETURN d",
        "MERGE (d:Doc {name: $name, shared: true}) SET d.hits = coalesce(d.hits, 0) + 1",
        f"{one} SET a.text = $m RETURN a",
        f"{one} SET a.body = $body",
        f"{one} SET a.summary = coalesce(a.summary, '') + 'It says ' + $m + '. '",
        f"{one} DETACH DELETE a",
        f"{two} CREATE (a)-[:Cites {{text: $m}}]->(b)",
        f"{two} MERGE (a)-[c:Cites]->(b) ON CREATE SET c.text = $m",
        f"{one} MATCH (p:Person) CREATE (a)-[:Names {{text: $m}}]->(p)",
        "MATCH (d:Doc) SET d.hits = coalesce(d.hits, 0) + 1",
    ])
    return query, {key: value for key, value in params.items() if re.search(rf"\${key}\b", query)}


@step(16, ANYONE)
def change(w, actor):
    branch = place_of(w, actor)
    query, params = statement(w, actor, branch)
    write(w, actor, branch, query, **params)


@step(2)
def add_documents(w, actor):
    write(w, actor, w.branch(HOME), "UNWIND $rows AS r CREATE (:Doc {name: r[0], shared: true, "
          "text: r[1]})-[:Cites {text: r[2]}]->(:Doc {name: r[3], shared: true, note: r[4]})",
          rows=[[w.marker() for _ in range(5)] for _ in range(3)])


@step(4)
def create_secret(w, actor):
    secret = w.marker()
    w.ledger.secrets.add(secret)
    if w.random.random() < 0.5:
        w.names[w.random.randrange(3)] = w.marker()
    write(w, actor, w.branch(HOME), "CREATE (:Doc {name: $name, secret: $secret})",
          name=w.random.choice(w.names[:3]), secret=secret)


@step(3)
def hide(w, actor):
    branch = w.random.choice(["main", w.branch(HOME)])
    if row := w.row(branch, actor="bob"):
        w.names[3] = row.name
        write(w, actor, branch, "MATCH (d:Doc {name: $name}) SET d.shared = null, d.secret = $m",
              name=row.name, m=w.marker())


@step(2, ("eve",), decides=True)
def publish(w, actor):
    branch = f"p{w.place[0]}"
    w.call(actor, "branch create", name=branch)
    write(w, actor, branch, "MATCH (d:Doc) WHERE d.shared IS NULL WITH d ORDER BY d.name LIMIT 1 "
          "SET d.shared = true")
    if opened := w.call(actor, "request open", source=branch, title="Publish"):
        w.call(actor, "request close", request=opened.json()["request"])
    w.call(actor, "branch delete", name=branch, yes=True)


@step(3, AGENTS)
def claim_hidden_key(w, actor):
    """Creates a document with the key of a hidden one, and proposes it."""
    main = w.rows["main"]
    names = sorted({main[key].name for key in main.keys() - seen_by(actor, main).keys()
                    if main[key].type == "Doc"})
    branch = HOME if actor == "ann" else "b3"
    w.call(actor, "branch delete", name=branch, yes=True)
    if actor != "ann":
        w.call(actor, "branch create", name=branch)
    write(w, actor, branch, "CREATE (:Doc {name: $name, shared: true})",
          name=w.random.choice(names or w.names))
    submit(w, actor, branch)


@step(4, ("lead", "lead", "bob"), decides=True)
def absorb(w, actor):
    branch = w.random.choice(["main", w.branch(HOME)])
    a, b = (w.row(branch, actor=actor) for _ in range(2))
    if a and b and a.id != b.id and write(
            w, actor, branch,
            "MATCH (a:Doc), (b:Doc) WHERE elementId(a) = $a AND elementId(b) = $b "
            "CALL apoc.refactor.mergeNodes([a, b], {properties: 'discard', mergeRels: true}) "
            "YIELD node RETURN node", a=a.id, b=b.id):
        w.ledger.absorbed[b.id] = a.id


def file_of(w, bad_rows=()):
    lines = [f"{name},{owner},{text}\n" for name, (owner, text) in w.people.items()]
    lines += bad_rows
    return [{"name": "people.csv", "text": "name,owner,text\n" + "".join(lines), "type": "Person"}]


@step(3, decides=True)
def refresh(w, actor):
    """Loads the next version of a file, which still has the people who were erased."""
    for _ in range(2):
        w.people[w.marker()] = (w.random.choice(AGENTS), w.marker())
    name = w.random.choice(list(w.people))
    w.people[name] = (w.random.choice(AGENTS), w.marker())
    is_known = w.ask("source list").rows()
    bad_rows = [w.random.choice([f"{name},ann,{w.marker()}\n", f"{name}\n"])]
    rejects = "bad_rows" if is_known and w.random.random() < 0.4 else None
    with unprotected(w):
        if is_known and w.random.random() < 0.4:  # a refusal stores none of the values
            w.call(actor, "load", data=file_of(w, bad_rows), source="people", mode="refresh")
        w.call(actor, "load", data=file_of(w, bad_rows if rejects else ()), source="people",
               yes=True, rejects=rejects,
               **({"mode": "refresh", "strategy": "theirs"} if is_known
                  else {"infer": not w.is_typed}))
    w.read("source list")
    w.read("source inputs", sources=["people"])


@step()
def set_source(w, actor):
    with unprotected(w):
        w.call(actor, "source set", name="people", allow="rows")
    w.call(actor, "branch create", name="dropped")
    w.call(actor, "source drop", name="people", branch="dropped")
    w.call(actor, "branch delete", name="dropped", yes=True)


@step(2, ANYONE)
def load(w, actor):
    rows = [{"type": "Doc", "data": {"name": name, "shared": True, "note": w.marker()}}
            for name in (w.marker(), w.marker(), w.random.choice(w.names[3:]))]
    w.call(actor, "load", branch=place_of(w, actor), mode=w.random.choice(["append", "merge"]),
           data=[{"name": "docs.jsonl", "text": "".join(json.dumps(r) + "\n" for r in rows)}])


@contextlib.contextmanager
def unprotected(w):
    """Lifts the protection of main for a block."""
    was_protected = is_protected(w)
    if was_protected:
        w.call("lead", "branch unprotect", name="main")
    yield
    if was_protected:
        protect(w, "lead")


def is_protected(w):
    return bool(w.ask("branch protections").rows())


@step(3)
def protect(w, actor):
    w.call(actor, "branch protect", name="main", merge_if=["additions"])
    w.read("branch protections")


@step(3)
def unprotect(w, actor):
    w.call(actor, "branch unprotect", name="main")


@step(4, ("lead", "bob"))
def fork(w, actor):
    name = w.random.choice(["b1", "b2", "b3"])
    if w.random.random() < 0.4:
        w.call(actor, "branch delete", name=name, yes=True)
    w.call(actor, "branch create", name=name, from_=w.random.choice(["main", w.branch(name)]))
    w.call(actor, "branch list")


@step(2)
def tag(w, actor):
    name = w.random.choice(["t1", "t2"])
    w.call(actor, "tag delete", name=name)
    w.call(actor, "tag create", name=name, at=w.branch())
    w.read("tag list")
    w.call(actor, "tag create", name="passing")
    w.call(actor, "tag delete", name="passing")


@step(7, ("lead", "lead", "lead", "bob"))
def merge(w, actor):
    into = w.random.choice(["main", w.branch(HOME)])
    source = w.branch(into)
    w.call(actor, "branch merge-base", source=source, into=into)
    w.call(actor, "branch merge", source=source, into=into, dry_run=True)
    w.call(actor, "branch merge", source=source, into=into)


@step(3, decides=True)
def settle(w, actor):
    """Merges with a strategy, or by hand. A manual merge may stay pending."""
    into = w.branch()
    source, strategy = w.branch(into), w.random.choice(["ours", "theirs", "manual"])
    w.call(actor, "branch merge", source=source, into=into, strategy=strategy)
    w.read("branch conflicts", into=into)


@step(1, decides=True)
def resolve(w, actor):
    """Makes a conflict, and then abandons or resolves it."""
    row = w.row("main")
    for branch in ("left", "right"):
        w.call(actor, "branch create", name=branch)
        write(w, actor, branch, "MATCH (d:Doc {name: $name}) SET d.text = $m",
              name=row.name if row else "", m=w.marker())
    w.observe()
    w.ledger.note(w.rows)
    manual = {"source": "left", "into": "right", "strategy": "manual"}
    w.call(actor, "branch merge", **manual)
    w.call(actor, "branch abort", into="right")
    w.call(actor, "branch merge", **manual)
    w.call("bob", "branch conflicts", into="right")
    if pending := w.call(actor, "branch conflicts", into="right"):
        for conflict in pending.json().get("conflicts", []):
            w.call(actor, "branch resolve", into="right", conflict=conflict["conflict"],
                   theirs=True)
    w.call(actor, "branch merge", source="left", into="right")
    for branch in ("left", "right"):
        w.call(actor, "branch delete", name=branch, yes=True)


@step(2, ("lead", "bob"))
def discard(w, actor):
    branch = w.branch("main", HOME)
    w.call("lead", "branch create", name=branch)
    for row in filter(None, [w.row(branch), w.row("main", actor=actor)]):
        write(w, actor, branch, "MATCH (d:Doc {name: $name}) SET d.hits = coalesce(d.hits, 0) + 1",
              name=row.name)
        w.call(actor, "branch discard", source=branch, node=naming(w, row))


@step(2, ("lead", "bob"), decides=True)
def join(w, actor):
    w.call(actor, "branch join", source=w.branch("main", HOME))


@step(3, ("lead", "lead", "bob"), decides=True)
def pick(w, actor):
    source = w.branch()
    commit = w.commit(source)
    query, params = statement(w, "lead", source)
    if w.random.random() < 0.6 and (written := write(w, actor, source, query, **params)):
        commit = written.json()["commit"] or commit
    w.call(actor, "cherry-pick", commit=commit, branch=w.branch(source),
           strategy=w.random.choice([None, "theirs"]))


@step(5, ("lead", "lead", "lead", "bob"), decides=True)
def revert(w, actor):
    branch = w.branch(HOME)
    what = w.random.choice([{"commit": w.commit(branch)}, {"to": w.commit(branch, 12)},
                            {"purpose": f"doc{w.random.randrange(4)}"},
                            {"actor": "ann", "since": w.commit(branch, 12)}])
    w.call(actor, "revert", branch=branch, dry_run=True, **what)
    w.call(actor, "revert", branch=branch, strategy=w.random.choice([None, "theirs"]), **what)


def open_requests(w):
    return w.ask("request list", state="open").rows()


def submit(w, actor, branch):
    if not w.call(actor, "request open", source=branch, title="A task"):
        for request in open_requests(w):
            if request["source"] == branch:
                w.call(actor, "request update", request=request["request"])


@step(8, ("ann", "ann", "bob", "eve"))
def propose(w, actor):
    branch = HOME if actor == "ann" else w.branch("main", HOME)
    query, params = statement(w, actor, branch)
    write(w, actor, branch, query, **params)
    submit(w, actor, branch)


@step(4, ("rev",), decides=True)
def review(w, actor):
    branch = w.branch("main")
    w.call("lead", "request open", source=branch, title="A task")
    for request in open_requests(w)[-2:]:
        number = request["request"]
        w.call("lead", "request update", request=number, strategy="ours")
        shown = w.ask("request show", request=number).json()
        verdict = {"request": number, "commit": shown["commit"]}
        if w.random.random() < 0.5:
            w.call(actor, "request reject", text="No", **verdict)
        if w.random.random() < 0.3:
            w.call(actor, "request withdraw", **verdict)
        if w.random.random() < 0.3:
            w.call(actor, "request close", request=number)
        elif w.call(actor, "request approve", **verdict):
            w.approved.add(number)
            w.call(actor, "request merge", **verdict)


@step(3, ANYONE)
def discuss(w, actor):
    w.call(actor, "request list", state="all")
    for request in open_requests(w)[:2]:
        number = request["request"]
        if row := w.row(request["source"]):
            w.ledger.attach(text := w.marker(), row)
            w.call("rev", "request comment", request=number, text=text, node=naming(w, row))
        w.call(actor, "request show", request=number)
        w.call(actor, "request check", request=number)
        if comment := w.call("rev", "request comment", request=number, text="Why?"):
            w.call("rev", "request delete-comment", request=number,
                   comment=comment.json()["comment"])


def revision(w):
    branch = w.branch()
    return w.random.choice([{"branch": branch}, {"at": w.commit(branch, 30)},
                            {"at": w.random.choice(["t1", "t2"])}])


@step(5, ANYONE)
def read(w, actor):
    row = w.row("main")
    w.call(actor, "export", **revision(w))
    w.call(actor, "count", **revision(w))
    w.call(actor, "search", type="Doc", text_property="secret", **revision(w),
           text=" ".join(sorted(row.markers)) if row else "none")
    w.call(actor, "query", lang="cypher", **revision(w),
           query="MATCH p = (:Doc)-[*0..2]-() RETURN p LIMIT 200")
    w.call(actor, "query", lang="sql", query="SELECT * FROM Doc", **revision(w))
    w.call(actor, "schema show")
    w.read("schema propose")
    w.call(actor, "access")


@step(5, ANYONE)
def read_history(w, actor):
    branch = w.branch()
    w.call(actor, "log", branch=branch, all_parents=True)
    w.call(actor, "show", commit=w.commit(branch, 30))
    w.call(actor, "diff", a=w.commit(w.branch(), 30), b=branch)
    w.call("lead", "feed", branch=branch, cursor=w.commit(branch, 30))
    followed = w.call(actor, "feed", cursor=w.cursors.get(actor), baseline=actor not in w.cursors)
    if cursors := re.findall(r'"cursor":"([^"]+)"', followed.text):
        w.cursors[actor] = cursors[-1]
    elif not followed:
        w.cursors.pop(actor, None)
    if row := w.row(w.branch()):
        w.call(actor, "blame", node=naming(w, row), branch=branch)
        w.call(actor, "log", node=naming(w, row), branch=branch)


@step(3, AGENTS)
def retry(w, actor):
    """Repeats one of two writes whose rows are stored for a retry."""
    w.call(actor, "mutate", lang="cypher", branch=HOME if actor == "ann" else "b1",
           idempotency_key=f"key{w.random.randrange(2)}",
           query="MATCH (d:Doc) SET d.hits = coalesce(d.hits, 0) + 1 RETURN d")
    w.call(actor, "kv put", key="k", value="v", lang="cypher", idempotency_key="put",
           branch=HOME if actor == "ann" else "b1",
           query="MATCH (d:Doc) SET d.hits = coalesce(d.hits, 0) + 1 RETURN d")


@step()
def attach_data(w, actor):
    if not (row := w.row("main")):
        return
    node = {"node": row.id, "series": "pulse"}
    for hour in (1, 2):
        w.call(actor, "series append", value=hour, time=f"2001-01-01T0{hour}:00:00Z", **node)
    w.read("series list")
    w.read("series range", **node)
    w.call(actor, "series delete", to="2001-01-01T01:30:00Z", **node)
    w.call(actor, "series retain", keep="36500d", **node)
    if w.is_typed:
        w.ledger.attach(face := w.marker(), row)
        photo = {"kind": "node", "type": "Doc", "id": row.name, "property": "photo"}
        with unprotected(w):
            w.call(actor, "blob put-property", file=face, **photo)
            w.read("blob stat-property", **photo)
            w.read("blob get-property", **photo)
            w.call(actor, "blob clear-property", **photo)


@step(2)
def follow(w, actor):
    """Reads what is derived from the log."""
    w.call(actor, "projection enable", name="changes")
    w.call(actor, "projection advance", name="changes")
    w.read("projection changes", limit=1000)
    if row := w.row("main"):
        w.read("projection lineage", node=naming(w, row))
    w.call(actor, "projection enable", name="audit")
    w.call(actor, "projection rebuild", name="audit")
    if claimed := w.call(actor, "outbox claim", consumer="mail", changes=True, lease="1h",
                         limit=100):
        for epoch in {json.loads(line).get("epoch") for line in claimed.text.splitlines()} - {None}:
            w.call(actor, "outbox release", consumer="mail", epoch=epoch, dead_letter=True,
                   reason="failed")
    w.read("outbox dead-letters", consumer="mail")
    w.call(actor, "outbox rewind", consumer="mail", to="0")
    w.call(actor, "outbox delete", consumer="mail")


@step()
def run_job(w, actor):
    row = w.row("main")
    job = {"type": ["Doc"], "write": ["rank"], "branch": w.branch("main", HOME)}
    if submitted := w.call(actor, "job submit", algorithm="degree", **job):
        w.call(actor, "job run", job=submitted.json()["job"])
    if row and (submitted := w.call(actor, "job submit", external="scorer",
                                    options={"seed": row.name}, **job)):
        w.read("job status", job=submitted.json()["job"])
    w.read("job list")


@step()
def change_schema(w, actor):
    if not w.is_typed:
        return
    text = w.ask("schema show").json()["schema"] + f"\nnode Extra{w.place[0]} {{ id: I64 @key }}\n"
    w.call("bob", "schema plan", schema=TYPED)
    w.call(actor, "schema plan", schema=text)
    with unprotected(w):
        w.call(actor, "schema apply", schema=text)


@step(4)
def maintain(w, actor):
    w.call(actor, "optimize", all=w.random.random() < 0.5, checkpoint=w.random.random() < 0.3)
    if w.random.random() < 0.5:
        w.call(actor, "cleanup", keep=w.random.choice([1, 4, 20]), yes=True,
               idle_clones=w.random.choice([None, None, "0s"]))
    for name in ("doctor", "erasures", "audit", "recovery list"):
        w.call(actor, name)
    w.case.assertEqual(w.must(w.call(actor, "verify")).json()["findings"], [])


@step(2)
def restart(w, _):
    """A new server gives each actor the answers of the old one."""
    def answers():
        return {(actor, at): w.view(actor, at=at) for actor in ("bob", "eve")
                for at in ("t1", "t2", "b1", "b2", "main~2")}

    before = answers()
    w.stop()
    w.start()
    w.case.assertEqual(answers(), before, "a restart changed an answer")


@step(4)
def erase(w, actor):
    survivors = sorted((row for row in w.rows["main"].values() if w.ledger.forms[row.id]),
                       key=lambda row: row.text)
    row = w.row(w.branch(), w.random.choice(["Doc", "Doc", "Person"]))
    row = w.random.choice([row, *survivors[:1], w.row("laptop") if "laptop" in w.rows else row])
    if not row:
        return
    before = dict(w.rows)
    w.call(actor, "erase", node=naming(w, row), dry_run=True)
    answer = w.call(actor, "erase", node=naming(w, row), yes=True)
    while answer.code == "busy":  # a reader still had the old files
        answer = w.send(actor, "erase", {"node": naming(w, row), "yes": True, "if_exists": True})[0]
    w.refusals = {place: code for place, code in w.refusals.items() if code != "busy"}
    if not answer:
        return
    spared = w.ledger.related(row)
    if "revert" in w.succeeded:  # it may have undone an absorption, and the creation of its row
        for namesake in json.loads(answer.text).get("namesakes", ()):
            for forms in w.ledger.forms.values():
                forms -= {namesake["id"], f"{namesake['type']}:{namesake['id']}"}
    w.ledger.erase(row)
    w.names = [w.marker() if name == row.name or name in w.ledger.erased else name
               for name in w.names]
    w.heads = {}
    w.observe()
    for branch in before.keys() & w.rows.keys():
        w.case.assertLessEqual(before[branch].keys() - spared, w.rows[branch].keys(),
                               f"the erasure took other rows of {branch}")
