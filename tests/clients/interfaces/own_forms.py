# SPDX-License-Identifier: Apache-2.0
"""The released tools and procedures whose arguments and results are not those of their rows."""

import typing
from collections.abc import Callable

# A lease would start to expire before the transaction commits.
NEED_AUTO_COMMIT = {"work claim", "broker consume", "outbox claim", "job run"}


class Form(typing.NamedTuple):
    """Translates the fields of a step, and the result into members of the row's result."""

    arguments: Callable
    records: Callable
    name: str = ""


def renamed(**names):
    """A name that is mapped to None is left out."""
    return lambda fields: {names.get(name, name): value for name, value in fields.items()
                           if names.get(name, name)}


def members(*same, **others):
    """`others` maps a member of the row's result to a path such as "commit.graph_commit_id"."""
    def pick(value, path):
        for name in path.split("."):
            value = value and value[name]
        return value

    paths = {name: name for name in same} | others
    return lambda result: [{name: pick(result, path) for name, path in paths.items()}]


def each_of(member, records):
    return lambda result: [record for item in result[member] for record in records(item)]


def in_order(*names, options=False):
    """The arguments of a procedure, and then perhaps a map of the other fields."""
    def arguments(fields):
        rest = {name: value for name, value in fields.items() if name not in names}
        assert options or not rest, rest
        return [fields.get(name) for name in names] + [rest] * options

    return arguments


def written(result):
    [commit] = members(commit="commit.graph_commit_id")(result)
    known = {name: result[name] for name in ("columns", "rows") if name in result}
    return [known | commit | {name: value for name, value in result["receipt"].items()
                              if name != "key_valid_until_ms"}]


def changed_rows(changes):
    return [{"type": each["type"]["name"], "id": each["id"], "changed": each["changed"],
             "before": each["before"]["properties"], "after": each["after"]["properties"]}
            for each in changes]


def load_arguments(fields):
    return {"mode": "append", **renamed(yes=None)(fields), "data": fields["data"][0]}


COMMIT = members("purpose", "surface", commit="graph_commit_id", version="graph_manifest_version",
                 branch="graph_branch", actor="actor_id")
TOOLS = {
    "query": Form(renamed(), lambda result: result["rows"], "query"),
    "search": Form(renamed(), lambda result: result["rows"], "search"),
    "mutate": Form(renamed(), written, "mutate"),
    "load": Form(load_arguments, written, "load"),
    "schema show": Form(renamed(), members(schema="schema_source"), "schema"),
    "count": Form(renamed(), each_of("datasets", members(
        kind="entity_kind", type="type_name", count="entity_count")), "snapshot"),
    "access": Form(renamed(), members("graph_wide", "actions"), "access"),
    "diff": Form(renamed(a="from", b="to"), lambda result: [
        {"from": result["from_commit_id"], "to": result["to_commit_id"],
         "rows": changed_rows(result["changes"])}], "diff"),
    "log": Form(renamed(), each_of("commits", COMMIT), "commits_list"),
    "show": Form(renamed(commit="id"), COMMIT, "commits_get"),
    "feed": Form(lambda fields: {"start": "after:" + fields["cursor"]},
                 each_of("blocks", members(cursor="cause.graph_commit_id")), "changes_poll"),
    "branch list": Form(lambda _: {"detailed": True}, each_of("details", members(
        "version", branch="name", commit="head")), "branches_list"),
    "branch create": Form(renamed(), members(branch="name", commit="from_commit_id"),
                          "branches_create"),
    "branch delete": Form(renamed(yes=None), members(deleted="name"), "branches_delete"),
    "branch merge": Form(renamed(into="target"), members(
        "outcome", commit="commit.graph_commit_id", source="source_commit_id"), "branches_merge"),
    "branch merge-base": Form(renamed(into="target"), members(
        base="merge_base.graph_commit_id", source="source_commit_id", target="target_commit_id"),
        "branches_merge_base"),
    "blob stat-property": Form(renamed(kind="entity"), members(size_bytes="size"), "blobs_stat"),
    "blob clear-property": Form(renamed(kind="entity"), members(commit="commit.graph_commit_id"),
                                "blobs_clear"),
}

REQUEST = members(request="number")
COMMENT = members("comment", request="number")
SUMMARY = members("title", "state", "source", "target", "author", request="number",
                  commit="sourceCommit")
MERGE = members("outcome", "commit", "base", "changes", "schema", source="sourceCommit",
                source_deleted="sourceDeleted")
PROCEDURES = {
    "branch create": Form(in_order("name", "from"), members("branch", "commit")),
    "branch delete": Form(lambda fields: [fields["name"]], members("commit", deleted="branch")),
    "branch list": Form(in_order(), members("branch", "commit", "version")),
    "branch merge": Form(in_order("source", "into", options=True), MERGE),
    "branch protections": Form(in_order(), members("branch", "approvals", "independent")),
    "request open": Form(in_order("source", "into", options=True), REQUEST),
    "request list": Form(in_order("state"), SUMMARY),
    "request show": Form(in_order("request"), SUMMARY),
    "request check": Form(in_order("request"),
                          members("ready", "changes", "base", commit="sourceCommit")),
    "request comment": Form(in_order("request", "text"), COMMENT),
    "request delete-comment": Form(in_order("request", "comment"), REQUEST),
    "request approve": Form(in_order("request", "commit", "text"), COMMENT),
    "request reject": Form(in_order("request", "commit", "text"), COMMENT),
    "request withdraw": Form(in_order("request", "commit", "text"), COMMENT),
    "request merge": Form(in_order("request", "commit", options=True), MERGE),
    "request close": Form(in_order("request"), REQUEST),
}
