# SPDX-License-Identifier: Apache-2.0
"""mcp-tools.md, from the list of tools that `braid mcp` sends."""

import json

from reference.fields import Json, Schemas, Tables
from reference.markdown import Page, link, sentence, table
from reference.product import Product

_MESSAGES: tuple[Json, ...] = (
    {"id": 1, "method": "initialize",
     "params": {"protocolVersion": "2025-06-18", "capabilities": {},
                "clientInfo": {"name": "write_reference", "version": "1"}}},
    {"method": "notifications/initialized"},
    {"id": 2, "method": "tools/list"})


def _tools(product: Product, tool_set: str) -> list[Json]:
    text = "".join(json.dumps({"jsonrpc": "2.0", **message}) + "\n" for message in _MESSAGES)
    lines = product.run("mcp", product.graph, "--tools", tool_set, text=text).splitlines()
    [reply] = (each for each in map(json.loads, lines) if each.get("id") == 2)
    return sorted(reply["result"]["tools"], key=lambda tool: str(tool["name"]))


def _effect(tool: Json) -> str:
    hints = tool["annotations"]
    return "Reads" if hints["readOnlyHint"] else "Modifies" if hints["destructiveHint"] else "Adds"


def write(product: Product) -> str:
    tools = _tools(product, "all")
    proposing = {tool["name"] for tool in _tools(product, "propose")}
    arguments = {tool["name"]: Schemas(tool["inputSchema"]).members(tool["inputSchema"])
                 for tool in tools}
    page = Page(
        "MCP tools", "the tool list of `braid mcp`",
        "These are the built-in tools, as an agent sees them on a server with one graph. "
        "[MCP](../user/interfaces/mcp.md) explains how to connect. A tool returns the response of "
        "its [HTTP route](routes.md). `--read-only` offers the tools that read, and `--tools "
        "propose` offers the short set.")
    page.add(table(["Tool", "Effect", "Short set", "Description"], (
        [link(tool["name"]), _effect(tool), "Yes" * (tool["name"] in proposing),
         sentence(tool["description"].partition(". ")[0]).removesuffix(".")] for tool in tools)))
    tables = Tables("Shared arguments", ["Argument", "Type", "Description"], arguments.values())
    tables.write_shared(page, "Each tool names those of these arguments that it takes.")
    for tool in tools:
        page.heading(2, tool["name"])
        page.add(sentence(tool["description"]))
        tables.write(page, tool["name"], arguments[tool["name"]])
    return page.text()
