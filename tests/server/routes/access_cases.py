# SPDX-License-Identifier: Apache-2.0
"""A valid request for each route. access_test.py sends them in this order to one graph.

To add a route, add `read(ROUTE, FIELD=VALUE, ...)` or `write(...)`. Use `rows(...)` for a read that
returns rows: an administrator must then see CANARY in its response, which no restricted actor may.
A value may be a function of the earlier JSON responses, by route. `_body` is a body of bytes and
`_headers` has further headers.
"""

import functools
import hashlib
import json
import typing

import clone_stream

CANARY = "canary"
SCHEMA = """
node Doc {
  name: String @key
  owner: String?
  text: String? @index
  score: F64?
  file: Blob?
}
node Chunk {
  text: String @key
  vector: Vector(2)? @embed("text")
}
edge Cites: Doc -> Doc @transitive {
  note: String?
}
"""
QUERIES = """
query docs() { match { $d: Doc } return { $d.name, $d.text } }
query touch($text: String) { update Doc set { text: $text } where name = "open" }
"""


def doc(name, owner="restricted", **more):
    return {"type": "Doc", "data": {"name": name, "owner": owner, **more}}


ROWS = [doc("open", text="common words"), doc("second", text="more words"),
        doc(f"{CANARY}-key", "admin", text=f"common {CANARY}"),
        doc("guessed", "admin", text=CANARY, file="base64:Y2FuYXJ5"),
        {"edge": "Cites", "from": "open", "to": "second", "data": {}},
        {"edge": "Cites", "from": "open", "to": f"{CANARY}-key", "data": {"note": CANARY}}]


class Case(typing.NamedTuple):
    kind: str
    route: str
    fields: dict


def case(kind, route, /, **fields):
    return Case(kind, route, fields)


# public needs no identity, and own describes only the caller. A read-only actor is refused inspect.
# absent is as inspect, but an administrator gets 404.
public, own, read, rows, inspect, write = (
    functools.partial(case, kind) for kind in ("public", "own", "read", "rows", "inspect", "write"))


def update(text, name="open"):
    return f'query q() {{ update Doc set {{ text: "{text}" }} where name = "{name}" }}'


def first_commit(seen):
    return seen["command_log"]["rows"][-1]["commit"]


def if_head(seen):
    return {"omnigraph-if-graph-commit": seen["commits_list"]["head_commit_id"]}


CYPHER = "MATCH p = (:Doc {name: 'open'})-[*0..2]-() RETURN p"
HIDDEN_BLOB = {"type": "Doc", "id": "guessed", "property": "file"}
OPEN_BLOB = HIDDEN_BLOB | {"id": "open"}
WIDER_SCHEMA = SCHEMA + "node Extra { name: String @key }"
DIGEST = hashlib.sha256(b"bytes").hexdigest()

READS = [
    public("health"), public("readiness"), public("openapi"), read("metrics"), own("access"),
    public("resource_metadata"), public("resource_metadata_mcp"),
    public("studio"), public("studio_file", file="index.html"),
    rows("query", query=QUERIES, name="docs"), rows("query", query=CYPHER, lang="cypher"),
    rows("graphql", query="{ docList { name citesEdges { note } } }"),
    rows("graphql_get", query="{ citesList { to { name } } }"),
    rows("query", query=QUERIES, name="docs",
         _headers={"accept": "application/vnd.apache.arrow.stream"}),
    rows("query", query=QUERIES, name="docs", _headers={"omnigraph-http-api": "0.14"}),
    rows("command_query", query=CYPHER, lang="cypher"),
    read("queries"), rows("queries_invoke", name="docs"),
    rows("search", type="Doc", text_property="text", text="common"),
    rows("command_search", type="Doc", text_property="text", text="common"),
    read("command_count"), read("command_access"),
    read("command_branch_merge_base", source="edited"),
    read("command_blob_stat_property", kind="node", **HIDDEN_BLOB),
    rows("export"), rows("command_export"), rows("command_export", type=["Cites"], format="csv"),
    rows("clones_fetch", _body=clone_stream.first_request(clone_stream.FETCH),
         _headers=clone_stream.HEADERS),
    read("schema"), read("snapshot"), read("command_schema_show"),
    read("command_schema_propose"),
    read("command_schema_plan", schema=WIDER_SCHEMA),
    rows("blobs_get", **HIDDEN_BLOB), read("blobs_stat", **HIDDEN_BLOB),
    rows("command_blob_get_property", kind="node", **HIDDEN_BLOB),
    read("command_log"), rows("command_log", node=["Doc", "guessed"]),
    rows("command_show", commit=first_commit), read("commits_get", id=first_commit),
    rows("commits_changes", id=first_commit), rows("changes_poll", start="beginning"),
    rows("changes_stream", start="beginning", duration_ms=300), rows("changes_baseline"),
    rows("command_feed"), rows("command_feed", baseline=True),
    rows("diff", to="edited", **{"from": "main"}), rows("command_diff", a="main", b="edited"),
    rows("branches_diff", source="edited"), read("branches_merge_base", source="edited"),
    read("branches_list", detailed=True), read("command_branch_list"), read("command_audit"),
    inspect("command_verify"), inspect("command_doctor"), inspect("command_recovery_list"),
    inspect("command_activity_list"), case("absent", "command_activity_cancel", id="ended"),
]

WRITES = [
    write("multi_graph", statements=[{"query": update("multi")},
                                     {"query": CYPHER, "lang": "cypher"}]),
    write("multi_graph_recover"), inspect("command_transaction_list"),
    write("command_transaction_settle", transaction="ended", yes=True),
    write("graphql", query="mutation { updateDoc(all: true, set: {score: 2}) { name } }"),
    write("mutate", query=update("a")), write("command_mutate", query=update("b")),
    write("mutate", query="MATCH (d:Doc) SET d.score = 1.0 RETURN d", lang="cypher"),
    write("queries_invoke", name="touch", params={"text": "c"}),
    read("commits_list"), write("mutate_if_graph_commit", query=update("d"), _headers=if_head),
    read("commits_list"),
    write("queries_invoke_if_graph_commit", name="touch", params={"text": "e"}, _headers=if_head),
    write("load", data=json.dumps(doc("a"))), write("command_load", data=[json.dumps(doc("b"))]),
    write("command_load", data=[json.dumps(doc("e"))], source="docs"), read("command_source_list"),
    write("command_source_set", name="docs", location="/docs.jsonl"),
    case("of_actor", "command_source_inputs"), write("command_source_drop", name="docs"),
    write("load_ndjson", _body=json.dumps(doc("c")).encode()),
    write("load_file", type="Doc", _body=b"name,owner\nd,restricted\n"),
    write("clones_exchange", _body=clone_stream.first_request(clone_stream.START),
          _headers=clone_stream.HEADERS),
    write("blobs_put", **OPEN_BLOB, _body=b"bytes"), write("blobs_clear", **OPEN_BLOB),
    write("command_blob_put_property", kind="node", **OPEN_BLOB, file="bytes"),
    write("command_blob_clear_property", kind="node", **OPEN_BLOB),
    write("command_embed"),
    write("transaction", operations=[{"op": "kv.put", "key": "t", "value": "v"}],
          query=update("f")),
]

TRIPLES = "SELECT * { ?s ?p ?o }"
TURTLE = {"content-type": "text/turtle"}
WRITES += [
    rows("sparql_get", query=TRIPLES), rows("rdf_get", lossy=True),
    rows("command_export", format="turtle", lossy=True),
    rows("sparql_get", query="DESCRIBE node:Doc:guessed node:Doc:open"),
    rows("query", query=TRIPLES, lang="sparql"),
    rows("sparql_post", _body=TRIPLES.encode(),
         _headers={"content-type": "application/sparql-query"}),
    write("branches_create", name="rdf"),
    write("sparql_post", branch="rdf", _headers={"content-type": "application/sparql-update"},
          _body=b"INSERT DATA { node:Doc:r braid:owner 'restricted' }"),
    *(write(route, branch="rdf", default=True, _headers=TURTLE,
            _body=f"<urn:braid:node:Doc:{route}> <urn:braid:schema:owner> 'restricted' .".encode())
      for route in ("rdf_post", "rdf_put")),
    write("rdf_delete", branch="rdf", default=True),
]

REVIEWED = {"request": 1, "commit": lambda seen: seen["command_request_show"]["commit"]}
WRITES += [
    write("command_branch_protect", name="reviewed", check=["all=MATCH (d:Doc) RETURN d.text"]),
    read("command_branch_protections"), rows("command_request_check", request=1),
    write("command_branch_unprotect", name="reviewed"),
    write("command_request_open", source="merging", title="t"),
    write("command_branch_create", name="late", **{"from": "merging"}),
    write("command_branch_discard", source="late", node=["Doc", "guessed"]),
    write("command_branch_join", source="late"),
    write("command_request_open", source="late", title="t"),
    write("command_request_update", request=3),
    write("command_request_close", request=2), read("command_request_list"),
    write("command_request_comment", request=1, text="t"),
    write("command_request_delete_comment", request=1, comment=1),
    read("command_request_show", request=1),
    *(write(f"command_request_{verb}", **REVIEWED)
      for verb in ("reject", "withdraw", "approve", "merge")),
    rows("command_blame", node=["Doc", "guessed"]),
    write("command_mutate", query=update("fenced"), fence="1:1"), inspect("command_fence_list"),
    write("command_fence_clear", branch="main"), inspect("command_fence_log"),
]

BRANCHES = [
    write("branches_create", name="a/b"), write("branches_delete", name="a/b"),
    write("mutate", query="branch create c"), write("branches_delete_by_query", name="c"),
    write("command_branch_create", name="d"), write("command_branch_delete", name="d", yes=True),
    write("command_tag_create", name="v1"), read("command_tag_list"),
    write("command_tag_delete", name="v1"),
    rows("command_branch_conflicts", into="merging"),
    write("command_branch_resolve", into="merging", theirs=True,
          conflict=lambda seen: seen["command_branch_conflicts"]["conflicts"][0]["conflict"]),
    write("command_branch_abort", into="merging"),
    write("command_cherry_pick", commit="edited"), write("command_revert", commit="HEAD"),
    write("branches_merge", source="edited", target="merging", strategy="theirs"),
    write("command_branch_merge", source="edited", delete_branch=True),
    write("command_schema_apply", schema=WIDER_SCHEMA),
]

STORES = [
    write("command_kv_put", key="k", value="v"), read("command_kv_get", key="k"),
    write("command_kv_cas", key="n", new="v", expect_absent=True), read("command_kv_scan"),
    read("command_kv_namespaces"), write("command_kv_delete", key="k"),
    write("command_blob_put", file="bytes"), write("command_blob_ref", digest=DIGEST),
    read("command_blob_get", digest=DIGEST), read("command_blob_stat", digest=DIGEST),
    read("command_blob_list"), write("command_blob_unref", digest=DIGEST),
    write("command_series_append", series="s", value=17), read("command_series_range", series="s"),
    read("command_series_list"), write("command_series_retain", series="s", keep="30d", yes=True),
    write("command_series_delete", series="s", to="2001-01-01", yes=True),
]

QUEUES = [
    write("command_outbox_claim", consumer="c", limit=1, lease="1h"),
    write("command_outbox_ack", consumer="c", epoch=1),
    write("command_outbox_claim", consumer="d", lease="1h"),
    write("command_outbox_release", consumer="d", epoch=1, dead_letter=True, reason="failed"),
    read("command_outbox_status"), read("command_outbox_dead_letters", consumer="d"),
    write("command_outbox_rewind", consumer="c", to="0"),
    write("command_outbox_delete", consumer="d"),
    write("command_work_submit", queue="q", payload="p", id="a"),
    write("command_work_claim", queue="q", max_tenant_in_flight=8, lease="1h"),
    write("command_work_renew", id="a", epoch=1, lease="1h"),
    write("command_work_defer", id="a", epoch=1, delay="1h"), write("command_work_cancel", id="a"),
    write("command_work_submit", queue="q", payload="p", id="b"),
    write("command_work_step", queue="q", step="commit", lease="1h"),
    write("command_work_finish", id="b", epoch=1),
    write("command_work_prune", older_than="0s", state="succeeded"),
    read("command_work_list"), read("command_work_show", id="a"), read("command_work_stats"),
    write("command_broker_configure", queue="q", max_attempts=1),
    write("command_broker_subscribe", topic="t", queue="q"), read("command_broker_subscriptions"),
    write("command_broker_publish", topic="t", body="1"),
    write("command_broker_publish", queue="q", body="2"),
    write("command_broker_unsubscribe", topic="t", queue="q"),
    write("command_broker_consume", queue="q", limit=2, lease="1h"),
    write("command_broker_renew", queue="q", id=1, epoch=1, lease="1h"),
    write("command_broker_ack", queue="q", id=1, epoch=1),
    write("command_broker_nack", queue="q", id=2, epoch=1),
    read("command_broker_dead_letters", queue="q"), read("command_broker_stats"),
    write("command_broker_discard", queue="q", id=2), write("command_broker_requeue", queue="q"),
    write("command_broker_purge", queue="q", yes=True),
]

JOBS = [
    write("command_job_submit", external="scorer", type=["Doc"], write=["score"]),
    rows("knowledge_stream", job=1, type="Doc"), rows("command_job_stream", job=1, edge="Cites"),
    write("command_job_claim", job=1, lease="1h"),
    write("command_job_renew", job=1, token=1, lease="1h"),
    write("command_job_publish", job=1, token=1, data="id,score\nopen,0.5\n"),
    write("command_job_submit", algorithm="pagerank", type=["Doc"], write=["score"]),
    write("command_job_claim", job=2, lease="1h"),
    write("command_job_fail", job=2, token=1, reason="failed"), write("command_job_resume", job=2),
    write("command_job_cancel", job=2), write("command_job_resume", job=2),
    write("command_job_run", job=2), read("command_job_status", job=2), read("command_job_list"),
    write("command_job_delete", job=2, yes=True),
]

MAINTENANCE = [
    *(write("command_projection_enable", name=name) for name in ("audit", "changes", "lineage")),
    write("command_projection_advance"), write("command_projection_rebuild", name="audit"),
    read("command_projection_list"), read("command_projection_status"),
    read("command_projection_changes"), read("command_projection_audit"),
    read("command_projection_lineage", node=["Doc", "guessed"]),
    rows("command_projection_closure", edge="Cites"),
    write("command_projection_disable", name="audit"),
    write("operations_optimize"), write("command_optimize", all=True),
    rows("query", query=CYPHER, lang="cypher"), rows("export"),
    rows("search", type="Doc", text_property="text", text="common"),
    write("command_cleanup", keep=1, yes=True),
    write("command_erase", node=["Doc", "guessed", "Doc", "none"], data="type,id\nDoc,nothing\n",
          if_exists=True, yes=True),
    inspect("command_erasures"),
]

DEPLOYMENT = {"files": {"cluster.yaml": "version: 1\ngraphs: {declared: {schema: s.pg}}",
                        "s.pg": SCHEMA}}
CLUSTER = [
    read("graphs"), own("graphs_discovery"),
    write("graphs_create", graph_id="created", schemaless=True),
    write("graphs_delete", graph="created"), inspect("cluster_plan", deployment=DEPLOYMENT),
    write("cluster_deploy", deployment=DEPLOYMENT, deployment_id="first"),
    inspect("cluster_status"), inspect("cluster_deployment", id="first"),
]


def tool(name, **arguments):
    return {"jsonrpc": "2.0", "id": 1, "method": "tools/call",
            "params": {"name": name, "arguments": {"graph": "g1", **arguments}}}


MCP = [rows("mcp", **tool("query", query=CYPHER, lang="cypher")),
       write("mcp", **tool("mutate", query=update("g"))),
       # It is valid only on the graph's socket.
       case("local", "mcp_session", actor="reader",
            message=json.dumps(tool("query", query=CYPHER, lang="cypher")))]


def step(name, **fields):
    """Of a transaction. A read-only actor may take it, but not in another actor's transaction."""
    if name != "begin":
        fields["id"] = lambda seen: seen["transactions_begin"]["id"]
    return case("step", f"transactions_{name}", **fields)


STEPS = [step("begin"), step("rollback"), step("begin"), step("run", query=CYPHER),
         step("run", query=update("h")), step("changes"),
         step("load_file", type="Doc", _body=b"name,owner\nstaged,restricted\n"),
         step("command_load", data=[json.dumps(doc("staged too"))]),
         step("stage", operation={"op": "kv.put", "key": "staged", "value": "v"}), step("commit")]

CASES = READS + WRITES + BRANCHES + STORES + QUEUES + JOBS + MAINTENANCE + CLUSTER + MCP + STEPS
