# SPDX-License-Identifier: Apache-2.0
"""Reads results and graphs as (variables, rows), and compares them up to blank node renaming."""

import collections
import csv
import decimal
import io
import json
import logging
import xml.etree.ElementTree as ET

import rdflib

rdflib.NORMALIZE_LITERALS = False
logging.getLogger("rdflib").setLevel(logging.CRITICAL)
RS = rdflib.Namespace("http://www.w3.org/2001/sw/DataAccess/tests/result-set#")
XSD = str(rdflib.XSD)


def term(kind, value, datatype=None, language=None):
    """Numbers of one datatype compare by value: the suite writes them in several forms."""
    datatype = str(datatype or "string").removeprefix(XSD)
    if datatype in ("integer", "decimal", "float", "double"):
        try:
            value = decimal.Decimal(str(value)).normalize()
        except decimal.InvalidOperation:
            datatype += " (invalid)"
    return kind.removeprefix("typed-"), str(value), datatype, (language or "").lower()


def from_node(node):
    if isinstance(node, rdflib.Literal):
        return term("literal", node, node.datatype, node.language)
    return term("bnode" if isinstance(node, rdflib.BNode) else "uri", node)


def triples(graph, name=None):
    extra = {"g": term("uri", name)} if name else {}
    return [dict(zip("spo", map(from_node, triple), strict=True)) | extra for triple in graph]


def from_graph(graph):
    root = graph.value(None, rdflib.RDF.type, RS.ResultSet)
    if root is None:
        return set(), triples(graph)
    if (answer := graph.value(root, RS.boolean)) is not None:
        return str(answer) == "true", []
    solutions = sorted(
        graph.objects(root, RS.solution), key=lambda s: int(graph.value(s, RS["index"]) or 0)
    )
    return set(map(str, graph.objects(root, RS.resultVariable))), [
        {
            str(graph.value(b, RS.variable)): from_node(graph.value(b, RS.value))
            for b in graph.objects(solution, RS.binding)
        }
        for solution in solutions
    ]


def from_xml(text):
    root = ET.fromstring(text)
    if (answer := root.findtext("{*}boolean")) is not None:
        return answer.strip() == "true", []
    return {v.get("name") for v in root.iterfind("{*}head/{*}variable")}, [
        {
            b.get("name"): term(
                b[0].tag.split("}")[1],
                b[0].text or "",
                b[0].get("datatype"),
                b[0].get("{http://www.w3.org/XML/1998/namespace}lang"),
            )
            for b in result
        }
        for result in root.iterfind("{*}results/{*}result")
    ]


def from_json(text):
    root = json.loads(text)
    if "boolean" in root:
        return root["boolean"], []
    return set(root["head"]["vars"]), [
        {
            name: term(t["type"], t["value"], t.get("datatype"), t.get("xml:lang"))
            for name, t in row.items()
        }
        for row in root["results"]["bindings"]
    ]


def from_table(text, is_tsv):
    def cell(value):
        if value.startswith("_:"):
            return term("bnode", value)
        if not is_tsv:
            return term("literal", value)
        return from_node(
            next(rdflib.Graph().parse(data=f"[] a {value} .", format="turtle").objects())
        )

    names, *rows = (
        [line.split("\t") for line in text.splitlines()]
        if is_tsv
        else csv.reader(io.StringIO(text))
    )
    return names, [
        {name: cell(value) for name, value in zip(names, row, strict=True) if value} for row in rows
    ]


def read(text, media, base):
    if "results+" in media:
        return from_xml(text) if "xml" in media else from_json(text)
    if "csv" in media or "tab-" in media:
        return from_table(text, "tab-" in media)
    return from_graph(
        rdflib.Graph().parse(data=text, format="xml" if "xml" in media else "turtle", publicID=base)
    )


def shape(row):
    return tuple(sorted((name, t[:1] if t[0] == "bnode" else t) for name, t in row.items()))


def difference(left, right):
    return list(collections.Counter(map(shape, left)) - collections.Counter(map(shape, right)))


def isomorphic(left, right, pairs=frozenset()):
    if len(pairs) != len({a for a, _ in pairs}) or len(pairs) != len({b for _, b in pairs}):
        return False
    if not left:
        return not right
    for i, row in enumerate(right):
        if shape(row) == shape(left[0]):
            added = {(t, row[name]) for name, t in left[0].items() if t[0] == "bnode"}
            if isomorphic(left[1:], right[:i] + right[i + 1 :], pairs | added):
                return True
            if not added:
                break
    return False
