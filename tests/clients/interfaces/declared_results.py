# SPDX-License-Identifier: Apache-2.0
"""Compares a result with its declaration, as the help and the OpenAPI document give it."""

import dataclasses
import functools
import json
import re
import subprocess
from collections.abc import Iterator
from typing import Any

from server_case import BRAID

TIME = re.compile(r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?Z")
TYPES = {"string": (str,), "time": (str,), "integer": (int,), "number": (int, float),
         "boolean": (bool,), "object": (dict,)}


@dataclasses.dataclass
class Member:
    """`kind` is a key of TYPES, or "any". An object without `members` may have any."""

    kind: str = "object"
    is_list: bool = False
    is_nullable: bool = False
    is_optional: bool = False
    members: dict[str, "Member"] = dataclasses.field(default_factory=dict)


@functools.cache
def in_help(name: str) -> Member:
    """The object, row or record that the section "Result:" describes."""
    text = subprocess.check_output([BRAID, *name.split(), "--help"], text=True)
    _, _, *lines = text[text.index("\nResult:\n") + 1:].partition("\n\n")[0].splitlines()
    parents = [Member()]
    for line in lines:
        member_name, words, _ = re.split("  +", line.strip())
        optional, listed, kind, nullable = re.fullmatch(
            r"(optional )?(list of )?(\w+?)s?( or null)?", words).groups()
        del parents[(len(line) - len(line.lstrip())) // 2:]
        member = Member(kind, bool(listed), bool(nullable), bool(optional))
        parents[-1].members[member_name] = member
        parents.append(member)
    return parents[0]


@functools.cache
def document() -> dict[str, Any]:
    return json.loads(subprocess.check_output([BRAID, "serve", "--print-openapi"]))


def of_schema(schema: dict[str, Any]) -> Member:
    if "$ref" in schema:
        return of_schema(document()["components"]["schemas"][schema["$ref"].rpartition("/")[2]])
    if "anyOf" in schema:
        first, second = schema["anyOf"]
        return dataclasses.replace(of_schema(first), is_nullable=second["type"] == "null")
    if "allOf" in schema:
        return Member(members={name: member for part in schema["allOf"]
                               for name, member in of_schema(part).members.items()})
    if schema.get("type") == "array":
        return dataclasses.replace(of_schema(schema["items"]), is_list=True)
    kind = "time" if schema.get("format") == "date-time" else schema.get("type", "any")
    return Member(kind, members={
        name: dataclasses.replace(of_schema(each),
                                  is_optional=name not in schema.get("required", ()))
        for name, each in schema.get("properties", {}).items()})


@functools.cache
def in_openapi(name: str) -> Member:
    """The same as the route's 200 response has it."""
    path = document()["paths"]["/graphs/{graph}/commands/" + name.replace(" ", "/")]
    content = path["post"]["responses"]["200"]["content"]
    media = content.get("application/json") or content["application/x-ndjson"]
    result = of_schema(media["schema"])
    rows = result.members.get("rows")
    if rows and not rows.is_optional and "columns" in result.members:
        return Member(members=rows.members)
    return result if result.kind == "object" else Member()


def differences(value: Any, declared: Member, path: str) -> Iterator[str]:
    if declared.kind == "any" or (value is None and declared.is_nullable):
        return
    if declared.is_list:
        if not isinstance(value, list):
            yield f"{path} is {value!r:.100}, not a list"
            return
        for i, each in enumerate(value):
            yield from differences(each, Member(declared.kind, members=declared.members),
                                   f"{path}[{i}]")
    elif type(value) not in TYPES[declared.kind] or (declared.kind == "time"
                                                     and not TIME.fullmatch(value)):
        yield f"{path} is {value!r:.100}, not of the type {declared.kind}"
    elif declared.members:
        for name in sorted(value.keys() - declared.members.keys()):
            yield f"{path}.{name} is not declared"
        for name, member in declared.members.items():
            if name in value:
                yield from differences(value[name], member, f"{path}.{name}")
            elif not member.is_optional:
                yield f"{path}.{name} is absent, but not declared as optional"


def problems(name: str, records: list[Any], *, is_command: bool, is_served: bool) -> Iterator[str]:
    """`records` are the rows or objects that the operation has returned."""
    declared = in_help(name) if is_command else in_openapi(name)
    if is_command and is_served and declared != in_openapi(name):
        yield "the help and OpenAPI declare different results"
    for record in records if declared.members else ():
        yield from differences(record, declared, "result")
