# SPDX-License-Identifier: Apache-2.0
"""procedures.md and functions.md, from SHOW PROCEDURES and SHOW FUNCTIONS."""

import collections
import json
import re

from reference.fields import Field, Fields, Json, Tables
from reference.markdown import Page, SourceError, code, fenced, link, sentence, table
from reference.product import Product

_LINE_WIDTH = 100
_MODES = {"READ": "It does not write to the graph.", "WRITE": "It may write.",
          "SCHEMA": "It may change the schema."}
_INTRODUCTIONS = {
    "algo": "These procedures run [graph algorithms](../user/queries/algorithms.md).",
    "apoc": "These are the procedures of [APOC](../languages/apoc.md) that Braid has.",
    "braid": "These procedures do in a statement what the commands of `braid` do. "
             "[Branches](../user/versions/branches.md#cypher-procedures) explains how to call "
             "them. Further guides cover [merging](../user/versions/merging.md), "
             "[merge requests](../user/versions/merge-requests.md), "
             "[reverts](../user/versions/undo.md), [tags](../user/versions/history.md#tags), "
             "[schemas](../user/data/schema-changes.md), [keys and values](../user/data/kv.md), "
             "[time series](../user/data/series.md), [work queues](../user/data/work.md), the "
             "[broker](../user/data/broker.md), the [outbox](../user/versions/outbox.md) and "
             "[projections](../user/versions/projections.md).",
    "db": "These procedures describe a graph and use its indexes, under the names that Neo4j's "
          "clients call; see [Server procedures](../languages/server-procedures.md#procedures) "
          "and [Search](../user/queries/search.md#procedures).",
    "dbms": "These [server procedures](../languages/server-procedures.md) describe the server and "
            "the current user.",
    "gds": "These procedures project graphs and run algorithms under the names of the "
           "[Graph Data Science library](../languages/gds.md).",
    "history": "These procedures read the [history](../user/versions/history.md#cypher-procedures) "
               "of a graph and of its rows.",
    "search": "These procedures [search](../user/queries/search.md#cypher) by text, by vector, or "
              "by both.",
    "series": "These procedures read [time series](../user/data/series.md#cypher)."}


def _show(product: Product, kind: str) -> list[Json]:
    lines = product.run("query", product.graph, "--format", "jsonl", "-e", f"SHOW {kind} YIELD *")
    return sorted(map(json.loads, lines.splitlines()), key=lambda row: str(row["name"]).lower())


def _fields(described: list[Json]) -> Fields:
    """Those about which there is more to say than the signature does."""
    def description(each: Json) -> str:
        default = f"The default is {code(each['default'])}." if "default" in each else ""
        return f"{sentence(each['description'])} {default}".strip()

    return tuple(Field(each["name"], code(each["type"]), text)
                 for each in described if (text := description(each)))


def _wrapped(signature: str) -> str:
    """Breaks lines between the fields."""
    lines = [""]
    for part in re.split(r"(?<=,) |(?<=\)) ", signature):
        if lines[-1] and len(lines[-1]) + len(part) >= _LINE_WIDTH:
            lines.append("   ")
        lines[-1] += f" {part}"
    return "\n".join(lines).strip()


def _index(groups: dict[str, list[Json]]) -> str:
    rows = []
    for title, routines in groups.items():
        families = collections.defaultdict(list)
        for routine in routines:
            words = routine["name"].split(".")
            families[".".join(words[:min(len(words) - 1, 2)])].append(routine["name"])
        for family, names in sorted(families.items(), key=lambda item: item[0].lower()):
            links = (link(name, code(name.removeprefix(f"{family}."))) for name in names)
            rows.append([code(f"{family}.") if family else title, ", ".join(links)])
    return table(["Group", "Names"], rows)


def _command_note(routine: Json) -> str:
    """Empty unless the procedure is derived from a command, whose result is its only column."""
    family, _, rest = routine["name"].partition(".")
    if family != "braid" or not routine["signature"].endswith(":: (value :: MAP)"):
        return ""
    words = re.sub("(?=[A-Z])", "-", rest).lower().replace(".", " ")
    return (f"The command {link(f'braid {words}', page='commands.md')} has the meanings and types "
            "of the options, and the members of `value`.")


def _write(page: Page, groups: dict[str, list[Json]], introductions: dict[str, str]) -> str:
    page.add(_index(groups))
    arguments = Tables("Shared arguments", ["Argument", "Type", "Description"], ())
    columns = Tables("Shared columns", ["Column", "Type", "Description"], ())
    for title, routines in groups.items():
        page.heading(2, title)
        page.add(introductions.get(title, ""))
        for routine in routines:
            name, returned = routine["name"], routine["returnDescription"]
            page.heading(3, name)
            notes = [sentence(routine["description"]), _MODES.get(routine.get("mode", ""), "")]
            if routine["isDeprecated"]:
                successor = routine["deprecatedBy"]
                notes += ["It is deprecated.", f"Use {code(successor)}." if successor else ""]
            page.add(" ".join(filter(None, notes)), fenced("text", _wrapped(routine["signature"])))
            arguments.write(page, name, _fields(routine["argumentDescription"]))
            if isinstance(returned, list):
                columns.write(page, name, _fields(returned))
                page.add(_command_note(routine))
    return page.text()


def write_procedures(product: Product) -> str:
    groups, introductions = collections.defaultdict(list), {}
    for routine in _show(product, "PROCEDURES"):
        family = routine["name"].partition(".")[0]
        if family not in _INTRODUCTIONS:
            raise SourceError(f"tools/reference/routines.py does not introduce {family}.*")
        title = f"The {family} procedures"
        groups[title].append(routine)
        introductions[title] = _INTRODUCTIONS[family]
    return _write(Page(
        "Procedures", "`SHOW PROCEDURES`",
        "A [Cypher](../languages/cypher.md) statement runs a procedure with `CALL name(arguments) "
        "YIELD columns`. The guides explain the [algorithms](../user/queries/algorithms.md), "
        "[`gds.*`](../languages/gds.md), [APOC](../languages/apoc.md) and the "
        "[server procedures](../languages/server-procedures.md)."), groups, introductions)


def write_functions(product: Product) -> str:
    groups: dict[str, list[Json]] = {"Scalar functions": [], "Aggregating functions": []}
    for routine in _show(product, "FUNCTIONS"):
        namespace, dot, _ = routine["name"].partition(".")
        kind = "Aggregating" if routine["aggregating"] else "Scalar"
        groups.setdefault(f"The {namespace} functions" if dot else f"{kind} functions",
                          []).append(routine)
    return _write(Page(
        "Functions", "`SHOW FUNCTIONS`",
        "These are the functions of [Cypher](../languages/cypher.md). The guides to "
        "[functions](../languages/cypher-functions.md) and [APOC](../languages/apoc.md) have "
        "examples and further rules."), groups, {})
