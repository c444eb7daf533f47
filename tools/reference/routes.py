# SPDX-License-Identifier: Apache-2.0
"""routes.md, from the OpenAPI document."""

import collections
import json
from typing import NamedTuple

from reference.fields import Fields, Json, Schemas, Tables
from reference.markdown import Page, code, codes, escape, link, sentence, table
from reference.product import Product

_GRAPH = "/graphs/{graph}/"
_COMMANDS = _GRAPH + "commands/"
_JSON = "application/json"
_SECTIONS = ("Server routes", "Graph routes", "Command routes")


class Route(NamedTuple):
    heading: str
    path: str
    operation: Json
    parameters: Fields
    body: Fields
    response: Fields


def _route(schemas: Schemas, method: str, path: str, operation: Json) -> Route:
    def members(message: Json, marks: bool) -> Fields:
        content = schemas.resolve(message).get("content", {})
        media = content.get(_JSON) or content.get("application/x-ndjson", {})
        return schemas.members(media.get("schema", {}), marks=marks)

    parameters = []
    for each in map(schemas.resolve, operation["parameters"]):
        schema = each.get("schema") or each["content"][_JSON]["schema"]
        field = schemas.field(each["name"], schema, each.get("required", False))
        if each["in"] == "query" or each["in"] == "path" and field.description:
            parameters.append(field)
    return Route(f"{method.upper()} {path}", path, operation, tuple(parameters),
                 members(operation.get("requestBody", {}), True),
                 members(operation["responses"]["200"], False))


def _section(route: Route) -> str:
    return _SECTIONS[route.path.startswith(_GRAPH) + route.path.startswith(_COMMANDS)]


def _index(routes: list[Route]) -> str:
    rows, commands = [], collections.defaultdict(list)
    for route in routes:
        if route.path.startswith(_COMMANDS):
            group, _, name = route.path.removeprefix(_COMMANDS).rpartition("/")
            commands[group].append(link(route.heading, code(name)))
        else:
            rows.append([link(route.heading), escape(route.operation["summary"])])
    rows += ([code(f"POST {_COMMANDS}{group and group + '/'}…"), ", ".join(links)]
             for group, links in sorted(commands.items()))
    return table(["Route", "Description"], rows)


def _facts(schemas: Schemas, route: Route) -> str:
    operation = route.operation
    notes = [sentence(operation["summary"]), sentence(operation.get("description", ""))]
    if not operation["security"]:
        notes.append("It needs no credentials.")
    elif not any("bearer" in each for each in operation["security"]):
        notes.append("The request must be signed.")
    if actions := operation["x-braid-actions"]:
        notes.append(f"Actions: {codes(actions)}.")
    if any(schemas.resolve(each)["name"] == "Idempotency-Key" for each in operation["parameters"]):
        notes.append(f"It takes the {link('Headers', 'headers of a write')}.")
    return " ".join(filter(None, notes))


def _message(label: str, message: Json, route: Route) -> str:
    """Names the media types, unless they are the usual ones."""
    description = message.get("description", "").removeprefix("Success")
    types = [name for name in message.get("content", ())
             if name != "application/vnd.braid.command" or not route.path.startswith(_COMMANDS)]
    notes = [sentence(description), "" if types == [_JSON] else f"Media types: {codes(types)}."]
    return " ".join([f"**{label}.**", *filter(None, notes)])


def write(product: Product) -> str:
    document = json.loads(product.run("serve", "--print-openapi"))
    schemas, components = Schemas(document), document["components"]
    routes = sorted((_route(schemas, method, path, operation)
                     for path, methods in document["paths"].items()
                     for method, operation in methods.items()),
                    key=lambda route: (_SECTIONS.index(_section(route)), route.path, route.heading))
    page = Page(
        "HTTP routes", "`braid serve --print-openapi`",
        "This page lists each route of `braid serve`. [HTTP API](../user/interfaces/http.md) has "
        "examples. A body is JSON unless the route names other media types. The *actions* are "
        "those that a [policy](../user/administration/policy.md) may be asked about. A route below "
        "`commands/` runs the [command](commands.md) of that name, and also takes "
        "[command frames](../formats/command-frames.md).")
    page.add(_index(routes))
    page.heading(2, "Headers")
    reads = {schemas.resolve(each)["name"] for route in routes
             for each in route.operation["parameters"]
             if not route.operation["x-braid-commit-owners"]}
    page.add(table(["Header", "For", "Description"], (
        [code(name), "Reads and writes" if name in reads else "Writes", escape(each["description"])]
        for name, each in components["parameters"].items())))
    requests = Tables("Shared fields", ["Field", "Type", "Description"],
                      (route.parameters + route.body for route in routes))
    responses = Tables("Shared members", ["Member", "Type", "Description"],
                       (route.response for route in routes))
    page.heading(2, "Errors")
    page.add("A request that fails gets the status of its [error code](errors.md) and this body.")
    error = schemas.members(components["schemas"]["Error"], marks=False)
    responses.write(page, "Errors", error)
    requests.write_shared(page, "Each route names those of these fields that it takes.")
    responses.write_shared(page, "Each route names those of these members that its response has.")
    for previous, route in zip([None, *routes], routes, strict=False):
        if previous is None or _section(previous) != _section(route):
            page.heading(2, _section(route))
        page.heading(3, route.heading)
        page.add(_facts(schemas, route), "**Parameters in the URL.**" * bool(route.parameters))
        requests.write(page, route.heading, route.parameters)
        for label, message, tables, fields in (
                ("Body", route.operation.get("requestBody"), requests, route.body),
                ("Response", route.operation["responses"]["200"], responses, route.response)):
            text = _message(label, schemas.resolve(message), route) if message else ""
            page.add(text if fields or not text.endswith("**") else "")
            tables.write(page, route.heading, fields)
    return page.text()
