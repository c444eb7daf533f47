# SPDX-License-Identifier: Apache-2.0
"""Every kind of change that Braid knows, as data: its command, what it must do, how it is refused.

A new kind of change is one more entry of FAMILIES. Its `fixture` selects the graph that it starts
from, which the steps in FIXTURES make. They are entries of the same form.
A family's `setup` lists further steps of its own.
"""

import base64
import dataclasses
import hashlib
import json
import typing

import journal
from model import FORMAT

SCHEMA = """
node Person { slug: String @key  name: String  note: String?  count: I64? }
node City { slug: String @key  size: I64? }
edge Knows: Person -> Person { note: String? }
edge Lives: Person -> City { }
"""

# Renames Person.note, adds Person.email, and drops City.size with its values.
NEXT_SCHEMA = """
node Person {
  slug: String @key  name: String  remark: String? @rename_from("note")  count: I64?  email: String?
}
node City { slug: String @key }
edge Knows: Person -> Person { note: String? }
edge Lives: Person -> City { }
"""

# Also adds a property, because the checks tell schemas apart by their properties.
INDEXED_SCHEMA = SCHEMA.replace("name: String", "name: String @index  email: String?")

# More text than a record of the log takes (1 MiB): such a change goes into files first.
LONG = "long text " * 4000


def noise(seed, length):
    """Text that keeps three quarters of its size in a compressed file."""
    return base64.b64encode(hashlib.shake_128(str(seed).encode()).digest(length // 4 * 3)).decode()


# 17 rows of this are more than 64 MiB. Files of that size are confirmed before they are published:
# from then on whoever comes next finishes the change.
HUGE = noise(0, 5_400_000)

# Recovers the log, and adds nothing to it. A statement that read rows would log its footprint.
IDLE_WRITER = ["mutate", "graph", "--json", "-e", "UNWIND [] AS slug CREATE (:City {slug: slug})"]
CONFLICT = "<conflict>"  # in a command: the id of the pending merge's only conflict


@dataclasses.dataclass
class Family:
    name: str
    command: list                      # without the key
    change: typing.Callable            # does to a Model what the command must do
    # Options that have the same request refused, and the error. None: another holds the lock.
    refused: tuple = (["--if-commit", "01AAAAAAAAAAAAAAAAAAAAAAAA"], "precondition_failed")
    files: dict = dataclasses.field(default_factory=dict)
    branch: str = "main"
    has_key: bool = True
    commits: bool = True               # it is listed by `log`
    first: typing.Callable = None      # of two records: what the first one does
    record: int = None                 # what changes no row: the type of its last record
    route: str = "inline"              # "staged": by files of its own; "confirmed": large ones
    uses_keys: bool = False            # it has a key-value operation
    event: str = None                  # the outbox event of that operation, if it changes a key
    fixture: str = "side"              # the graph that it starts from: a key of FIXTURES
    setup: tuple = ()                  # steps between that graph and the command
    revises: bool = False              # it merges, or changes a schema, a tag or a pending merge
    source: str = None                 # the branch whose head becomes the second parent
    error: str = None                  # of a step of a setup: the error that it must end with
    conflict: str = None               # replaces CONFLICT; the arena sets it

    @property
    def is_invisible(self):
        """It stores a receipt, and nothing that a reader could see."""
        return self.uses_keys and not self.event

    def arguments(self):
        keyed = ["--key", f"key-{self.name}"] if self.has_key else []
        words = [self.conflict if word == CONFLICT else word for word in self.command]
        return [*words, *keyed, "--json"]

    def expected(self, before):
        after = before.copy()
        self.change(after)
        if self.commits:
            after.commit(self.branch, f"key-{self.name}")
        if self.source:
            _, after.merges[f"key-{self.name}"] = before[self.source].history[-1]
        after.format = FORMAT
        after.uses_keys |= self.uses_keys
        after.has_revisions |= self.revises
        if self.event:
            after.key_history.append((f"key-{self.name}", self.event))
        return after


def node(type_name, slug, **data):
    return json.dumps({"type": type_name, "data": {"slug": slug, **data}}) + "\n"


def edge(type_name, source, target, **data):
    return json.dumps({"edge": type_name, "from": source, "to": target, "data": data}) + "\n"


def mutation(name, statements, change, *options, **fields):
    return Family(name, ["mutate", "graph", "-e", f"query q() {{ {statements} }}", *options],
                  change, **fields)


def load(name, text, change, *options, **fields):
    return Family(name, ["load", "graph", "--data", f"{name}.jsonl", *options], change,
                  files={f"{name}.jsonl": text}, **fields)


def key_write(name, words, change, **fields):
    """`braid kv WORDS`. With -e among them it is a commit of the graph, too."""
    operation, *rest = words
    fields = {"event": f"kv.{operation}", "refused": (["--if-version", "99"], "stale_version"),
              "fixture": "main", **fields}
    return Family(name, ["kv", operation, "graph", *rest], change, commits="-e" in rest,
                  uses_keys=True, **fields)


def merge(name, change, *options, **fields):
    """Of `side` into `main`."""
    return Family(name, ["branch", "merge", "graph", "side", *options], change, revises=True,
                  source="side", **fields)


def schema_change(name, branch, **fields):
    return Family(name, ["schema", "apply", "graph", "--schema", "next.pg", "--yes", "--branch",
                         branch], lambda m: evolve(m[branch]), files={"next.pg": NEXT_SCHEMA},
                  branch=branch, revises=True, **fields)


# --- the graph that each family starts from

def base_text():
    people = "".join(node("Person", f"p{i}", name=f"Person {i}", count=i) for i in range(12))
    cities = "".join(node("City", f"c{i}", size=1000 * i) for i in range(3))
    knows = "".join(edge("Knows", f"p{i}", f"p{(i + 1) % 12}", note=f"n{i}") for i in range(12))
    lives = "".join(edge("Lives", f"p{i}", f"c{i % 3}") for i in range(12))
    return people + cities + knows + lives


def base(model):
    image = model["main"]
    for i in range(12):
        image.put("Person", f"p{i}", name=f"Person {i}", count=i)
        image.join("Knows", f"p{i}", f"p{(i + 1) % 12}", note=f"n{i}")
        image.join("Lives", f"p{i}", f"c{i % 3}")
    for i in range(3):
        image.put("City", f"c{i}", size=1000 * i)


def nothing(_model):
    pass


BASE = [
    load("base", base_text(), base),
    Family("fold", ["optimize", "graph", "--all"], nothing, has_key=False, commits=False),
    mutation("young", 'insert Person { slug: "young", name: "Young" } '
                      'insert Knows { from: "young", to: "p0" }',
             lambda m: (m["main"].put("Person", "young", name="Young"),
                        m["main"].join("Knows", "young", "p0"))),
]

SIDE = [
    Family("side", ["branch", "create", "graph", "side"], lambda m: m.fork("side"), commits=False),
    mutation("aside", 'insert City { slug: "aside" }', lambda m: m["side"].put("City", "aside"),
             "--branch", "side", branch="side"),
]

LATER = mutation("later", 'update Person set { note: "seen" } where slug = "p1"',
                 lambda m: m["main"].put("Person", "p1", note="seen"))

KEYS = [
    key_write("cursor", ["put", "cursor", "0"], lambda m: m.set_key("cursor", "0")),
    key_write("theme", ["put", "theme", "dark"], lambda m: m.set_key("theme", "dark")),
    key_write("mobile", ["put", "theme", "light", "--namespace", "mobile"],
              lambda m: m.set_key("theme", "light", "mobile")),
]

# Only `side` has a branch. The others are stamped with the previous format, so that the families
# that start from them upgrade it.
FIXTURES = {"main": [*BASE, LATER], "keys": [*BASE, LATER, *KEYS], "side": [*BASE, *SIDE, LATER]}


# --- the families

def count_up(model):
    for (name, slug), row in list(model["main"].nodes.items()):
        if name == "Person" and row.get("count", 99) < 5:
            model["main"].put("Person", slug, count=70)


def relabel_edges(model):
    model["main"].edges = [
        (name, source, target, {"note": "new"} if name == "Knows" and source == "p2" else row)
        for name, source, target, row in model["main"].edges]


def drop_edges(model):
    model["main"].edges = [e for e in model["main"].edges if e[0] != "Lives" or e[2] != "c1"]


def overwrite_lives(model):
    model["main"].edges = [e for e in model["main"].edges if e[0] != "Lives"]
    model["main"].join("Lives", "p3", "c2")


def load_to_new_branch(model):
    model.fork("fresh")
    model["fresh"].put("City", "c8")


def long_people(model, branch="main"):
    for i in range(30):
        model[branch].put("Person", f"long{i}", name="L", note=f"{i} {LONG}")


def long_edges(model):
    for i in range(30):
        model["main"].join("Knows", f"p{i % 12}", "p5", note=f"{i} {LONG}")


def huge_people(model):
    for i in range(17):
        model["main"].put("Person", f"huge{i}", name="H", note=f"{i} {HUGE}")


def long_notes(model):
    for name, slug in list(model["main"].nodes):
        if name == "Person":
            model["main"].put("Person", slug, note=LONG * 3)


def advance(model):
    model.set_key("cursor", "1")


def small_batch(model):
    advance(model)
    model["main"].put("Person", "dan", name="Dan")
    model["main"].join("Knows", "dan", "p0")


def staged_batch(model):
    advance(model)
    long_notes(model)


def evolve(image):
    image.schema = NEXT_SCHEMA
    image.rename("Person", "note", "remark")
    image.rename("City", "size", None)


def side_work(image):
    image.put("Person", "p1", count=100)  # main has changed another property of this row
    image.put("Person", "sam", name="Sam")
    image.join("Knows", "sam", "p0")


def merge_aside(model):
    model["main"].put("City", "aside")


def merge_work(model):
    merge_aside(model)
    side_work(model["main"])
    model["main"].remove("Person", "p4")


def merge_and_delete(model):
    merge_work(model)
    del model.branches["side"]


def merge_schema(model):
    merge_aside(model)
    evolve(model["main"])
    model["main"].put("Person", "p2", email="p2@example.org")


def merge_resolved(model):
    merge_aside(model)
    model["main"].put("Person", "p1", note="agreed")
    model.pending = None


def cypher_writes(model):
    image = model["main"]
    image.put("Person", "cy", name="Cy")
    image.join("Knows", "cy", "p0")
    image.put("Person", "p0", count=5)
    image.remove("Person", "p4")


def on_side(name, statements, change):
    return mutation(name, statements, lambda m: change(m["side"]), "--branch", "side",
                    branch="side")


LONG_PEOPLE = "".join(node("Person", f"long{i}", name="L", note=f"{i} {LONG}") for i in range(30))
SIDE_WORK = (
    on_side("side_work", 'update Person set { count: 100 } where slug = "p1" '
                         'insert Person { slug: "sam", name: "Sam" } '
                         'insert Knows { from: "sam", to: "p0" }', side_work),
    on_side("side_delete", 'delete Person where slug = "p4"',
            lambda image: image.remove("Person", "p4")))
SIDE_SCHEMA = (
    schema_change("side_schema", "side"),
    on_side("side_email", 'update Person set { email: "p2@example.org" } where slug = "p2"',
            lambda image: image.put("Person", "p2", email="p2@example.org")))
SIDE_LONG = (load("side_long", LONG_PEOPLE, lambda m: long_people(m, "side"), "--branch", "side",
                  branch="side"),)
PENDING = (
    on_side("side_note", 'update Person set { note: "unseen" } where slug = "p1"',
            lambda image: image.put("Person", "p1", note="unseen")),
    Family("start", ["branch", "merge", "graph", "side", "--strategy", "manual"],
           lambda m: setattr(m, "pending", ("side", [])), has_key=False, commits=False,
           revises=True, error="merge_conflicts"))
RESOLVE = Family("resolve", ["branch", "resolve", "graph", CONFLICT, "--value", '"agreed"'],
                 lambda m: setattr(m, "pending", ("side", ["agreed"])),
                 refused=(["--into", "side"], "not_found"), has_key=False, commits=False,
                 revises=True, setup=PENDING)
ADD_INDEX = Family("schema_index", ["schema", "apply", "graph", "--schema", "indexed.pg"],
                   lambda m: setattr(m["main"], "schema", INDEXED_SCHEMA),
                   files={"indexed.pg": INDEXED_SCHEMA}, revises=True, fixture="main")
CYPHER = """MATCH (gone:Person {slug: 'p4'}), (friend:Person {slug: 'p0'})
            MERGE (new:Person {slug: 'cy', name: 'Cy'})
            CREATE (new)-[:Knows]->(friend)
            SET friend.count = friend.count + 5
            DETACH DELETE gone"""
# The same change through procedures.
APOC = """MATCH (gone:Person {slug: 'p4'}), (friend:Person {slug: 'p0'})
          CALL apoc.merge.node(['Person'], {slug: 'cy'}, {name: 'Cy'}) YIELD node AS new
          CALL apoc.create.relationship(new, 'Knows', {}, friend) YIELD rel
          CALL apoc.create.setProperty(friend, 'count', friend.count + 5) YIELD node
          DETACH DELETE gone"""
FIRST_CAS = ["cas", "cursor", "1", "--expect-absent"]
NEXT_CAS = ["cas", "cursor", "1", "--expect", "0"]
SMALL = ["-e", 'query q() { insert Person { slug: "dan", name: "Dan" } '
               'insert Knows { from: "dan", to: "p0" } }']
STAGED = ["--yes", "--params-file", "long.json", "-e",
          "query q($t: String) { update Person set { note: $t } }"]
STAGED_FILES = {"long.json": json.dumps({"t": LONG * 3})}
# NEXT_CAS does not find its value there: the key refuses, where the mutation would succeed.
BY_THE_KEY = (["--namespace", "mobile"], "precondition_failed")
WITHOUT_YES = ([], "confirmation_required")
FAMILIES = [
    mutation("insert_nodes", 'insert Person { slug: "ann", name: "Ann" } '
                             'insert City { slug: "c9", size: 9 }',
             lambda m: (m["main"].put("Person", "ann", name="Ann"),
                        m["main"].put("City", "c9", size=9))),
    mutation("update_nodes", "update Person set { count: 70 } where count < 5", count_up),
    mutation("insert_edges", 'insert Knows { from: "p1", to: "p7" } '
                             'insert Lives { from: "young", to: "c1" }',
             lambda m: (m["main"].join("Knows", "p1", "p7"),
                        m["main"].join("Lives", "young", "c1")), fixture="main"),
    mutation("update_edges", 'update Knows set { note: "new" } where from = "p2"', relabel_edges),
    mutation("delete_nodes", 'delete Person where slug = "p4"',
             lambda m: m["main"].remove("Person", "p4")),
    mutation("delete_edges", 'delete Lives where to = "c1"', drop_edges, fixture="main"),
    mutation("on_a_branch", 'delete City where slug = "c0"',
             lambda m: m["side"].remove("City", "c0"), "--branch", "side", branch="side"),
    mutation("fenced", 'insert City { slug: "fenced" }', lambda m: m["main"].put("City", "fenced"),
             "--fence", "2:7", refused=(["--if-version", "1"], "stale_version")),
    load("load", node("Person", "lea", name="Lea") + edge("Knows", "lea", "p0", note="x"),
         lambda m: (m["main"].put("Person", "lea", name="Lea"),
                    m["main"].join("Knows", "lea", "p0", note="x"))),
    load("load_merge", node("Person", "p1", name="One") + node("City", "c7"),
         lambda m: (m["main"].put("Person", "p1", name="One"), m["main"].put("City", "c7")),
         "--mode", "merge", fixture="main"),
    load("load_overwrite", edge("Lives", "p3", "c2"), overwrite_lives,
         "--mode", "overwrite", "--yes"),
    load("load_new_branch", node("City", "c8"), load_to_new_branch,
         "--branch", "fresh", "--from", "main", branch="fresh", first=lambda m: m.fork("fresh"),
         fixture="main"),
    load("load_staged", LONG_PEOPLE, long_people, route="staged"),
    load("load_staged_edges", "".join(edge("Knows", f"p{i % 12}", "p5", note=f"{i} {LONG}")
                                      for i in range(30)), long_edges, route="staged",
         fixture="main"),
    Family("update_staged", ["mutate", "graph", "--yes", "--params-file", "long.json", "-e",
                             "query q($t: String) { update Person set { note: $t } }"],
           long_notes, files={"long.json": json.dumps({"t": LONG * 3})}, route="staged"),
    load("load_confirmed", "".join(node("Person", f"huge{i}", name="H", note=f"{i} {HUGE}")
                                   for i in range(17)), huge_people, route="confirmed"),
    Family("branch_create", ["branch", "create", "graph", "new"], lambda m: m.fork("new"),
           refused=(["--from", "nowhere"], "not_found"), commits=False, fixture="main"),
    Family("branch_delete", ["branch", "delete", "graph", "side", "--yes"],
           lambda m: m.branches.pop("side"), refused=WITHOUT_YES, commits=False),
    Family("optimize", ["optimize", "graph", "--all"], nothing, refused=None, has_key=False,
           commits=False, record=journal.FOLD),
    Family("checkpoint", ["optimize", "graph", "--checkpoint"], nothing, refused=None,
           has_key=False, commits=False, record=journal.CHECKPOINT),
    Family("cleanup", ["cleanup", "graph", "--keep", "1", "--yes"], nothing, refused=WITHOUT_YES,
           has_key=False, commits=False, record=journal.TRUNCATION),
    Family("init", ["init", "graph", "--schema", "schema.pg"], nothing, refused=None,
           has_key=False, commits=False),
    key_write("kv_put", ["put", "theme", "dark"], lambda m: m.set_key("theme", "dark")),
    key_write("kv_cas", FIRST_CAS, advance),
    key_write("kv_delete_absent", ["delete", "theme"], nothing, event=None),
    key_write("kv_batch", FIRST_CAS + SMALL, small_batch),
    key_write("kv_batch_staged", FIRST_CAS + STAGED, staged_batch, files=STAGED_FILES,
              route="staged"),
    key_write("kv_delete", ["delete", "theme"], lambda m: m.keys.pop(("default", "theme")),
              fixture="keys"),
    key_write("kv_batch_later", NEXT_CAS + SMALL, small_batch, refused=BY_THE_KEY, fixture="keys"),
    key_write("kv_batch_staged_later", NEXT_CAS + STAGED, staged_batch, files=STAGED_FILES,
              route="staged", refused=BY_THE_KEY, fixture="keys"),
    merge("merge", merge_work, setup=SIDE_WORK),
    merge("merge_delete", merge_and_delete, "--delete-branch", setup=SIDE_WORK),
    merge("merge_schema", merge_schema, setup=SIDE_SCHEMA),
    merge("merge_manual", merge_resolved, setup=(*PENDING, RESOLVE)),
    merge("merge_staged", lambda m: (merge_aside(m), long_people(m)), setup=SIDE_LONG,
          route="staged"),
    RESOLVE,
    schema_change("schema_apply", "main", fixture="main"),
    Family("tag_create", ["tag", "create", "graph", "v1"],
           lambda m: m.tags.update(v1=m["main"].history[-1][1]),
           refused=(["--at", "nowhere"], "not_found"), commits=False, revises=True, fixture="main"),
    Family("revert", ["revert", "graph", "HEAD"],
           lambda m: m["main"].nodes["Person", "p1"].pop("note"), fixture="main"),
    Family("cherry_pick", ["cherry-pick", "graph", "side"], merge_aside),
    Family("cypher", ["mutate", "graph", "--lang", "cypher", "-e", CYPHER], cypher_writes),
    Family("apoc", ["mutate", "graph", "--lang", "cypher", "-e", APOC], cypher_writes),
    ADD_INDEX,
    load("load_indexed", LONG_PEOPLE, long_people, route="staged", setup=(ADD_INDEX,)),
    Family("load_csv", ["load", "graph", "--data", "long.csv", "--type", "Person",
                        "--rejects", "/dev/null"], long_people, route="staged",
           files={"long.csv": "slug,name,note\np1,exists already,x\n"
                              + "".join(f'long{i},L,"{i} {LONG}"\n' for i in range(30))}),
]
