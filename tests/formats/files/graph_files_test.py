# SPDX-License-Identifier: Apache-2.0
"""GraphML, GEXF, GML, Matrix Market and node-link JSON."""

import gzip
import json
import pathlib
import random
import unittest

import data_tools
from export_test import ALL_TYPES, schemaless_rows, typed_rows
from graph_case import GraphCase, edge, node
from tiers import extended

CORPUS = pathlib.Path(__file__).resolve().parents[2] / "fuzz" / "corpus"
BANNER = "%%MatrixMarket matrix "


def sample(name):
    return next(CORPUS.glob("*/" + name)).read_text(encoding="utf-8")


def graphml(body, keys=""):
    return f"<graphml>{keys}<graph>\n{body}</graph></graphml>"


def graph_text(form, ids, pairs):
    """Each node has its id as the attribute `name`."""
    nodes = [{"id": id, "name": id} for id in ids]
    links = [{"source": a, "target": b} for a, b in pairs]
    if form == "json":
        parts = {"nodes": nodes, "links": links}
        return json.dumps({name: rows for name, rows in parts.items() if rows})
    if form == "cyjs":
        return json.dumps([{"data": row, "group": "nodes" if "id" in row else "edges"}
                           for row in nodes + links])
    if form == "gml":
        return ("graph [\n" + "".join(f'node [ id "{id}" name "{id}" ]\n' for id in ids)
                + "".join(f'edge [ source "{a}" target "{b}" ]\n' for a, b in pairs) + "]")
    is_labelled = form == "xml"
    body = [f'<node id="{id}" name="{id}"' + f' labels=":{id.upper()}"' * is_labelled for id in ids]
    body += [f'<edge source="{a}" target="{b}"' + ' label="Likes"' * is_labelled for a, b in pairs]
    text = graphml("".join(tag + "/>" for tag in body))
    return text.replace("graphml", "gexf") if form == "gexf" else text


class GraphFileCase(GraphCase):
    maxDiff = None

    def write(self, content):
        """The file has no suffix, so its content must show the format."""
        if isinstance(content, dict):
            content = json.dumps(content)
        (self.folder / "input").write_bytes(content.encode() if isinstance(content, str)
                                            else content)

    def read(self, content, options="", schema="schemaless"):
        """Loads a new graph; without a schema, it is inferred. Returns the warnings."""
        self.write(content)
        if schema:
            self.create(schema, rows=None)
        else:
            self.graph_count += 1
            self.graph = self.folder / f"g{self.graph_count}"
        done = self.start(f"{'load --data' if schema else 'init --infer'} input {options}")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.nodes, self.links, self.types = {}, [], []
        for (row,) in self.query("MATCH (x) RETURN x UNION ALL MATCH ()-[x]->() RETURN x"):
            data = {name: value for name, value in row.items()
                    if value is not None and not name.startswith("@")}
            self.types.append(row.get("@type") or ":".join(row["@labels"]))
            if "@src" in row:
                self.links.append((row["@src"], row["@dst"], data))
            else:
                self.nodes[row["@id"]] = data
        return done.stderr.decode()

    def assert_mentions(self, text, *parts):
        for part in parts:
            self.assertIn(part, text)


class Formats(GraphFileCase):
    def test_graphml_keeps_attributes_and_reports_the_rest(self):
        warnings = self.read(sample("attributes.graphml"), "--skip-hyperedges")
        self.assertEqual(self.nodes, {"a": {"type": "grün", "n:ID": -7, "id": "007"},
                                      "b": {"type": "<b> ", "parent": "a"}, "c&d": {}})
        self.assertCountEqual(self.links, [
            ("a", "b", {"edge_id": "0", "id": "x", "directed": False, "weight": 0.1,
                        "sourceport": "north"}),
            ("a", "b", {"edge_id": "0", "id": "x", "directed": True}),
            ("b", "c&d", {"directed": False})])
        self.assert_mentions(warnings, "<hyperedge>", "<port>", "title", "c&d", "2 of 3", "edge_id")

    def test_graphml_labels_are_not_captions(self):
        self.read(sample("labels.graphml"))
        self.assertCountEqual(self.types, ["Part:Pump", "Tank", "FILLS", "feeds", "Edge"])
        self.assertEqual(self.nodes, {
            "a": {"id": "a", "sizes": [1, 2]},
            "b": {"id": "b", "label": "East", "label_2": "full", "x": 1.5, "y": 2}})
        self.assertCountEqual(self.links, [("a", "b", {}), ("b", "a", {}),
                                           ("b", "b", {"label": "caption"})])

    def test_gexf(self):
        for schema in ("schemaless", None):
            self.read(sample("dynamic.gexf"), schema=schema)
            self.assertEqual(self.nodes, {
                "a": {"id": "a", "label": "Süd", "tags": ["x", "y"], "size": 3, "gexf_size": 2.5,
                      "x": 1.5, "y": -2, "color": {"r": 255, "g": 0, "b": 9},
                      "level": [{"value": 0.5, "start": 1, "end": 2}, {"value": 1.5, "start": 2}]},
                "b": {"id": "b", "parent": "a", "tags": ["p", "q, r"], "size": 3,
                      "spells": [{"start": 4}]}})
            self.assertCountEqual(self.links, [
                ("a", "b", {"weight": 2.5, "label": "pipe", "open": True, "directed": True}),
                ("b", "a", {"weight": 1, "directed": False})])

    def test_gexf_edges_weigh_one_unless_the_schema_has_no_weight(self):
        typed = "node Node { id: String @key  name: String? }  edge Edge: Node -> Node"
        for schema, data in [("schemaless", {"weight": 1}), (None, {"weight": 1}), (typed, {}),
                             (typed + " { weight: F64 }", {"weight": 1})]:
            self.read(graph_text("gexf", "ab", ["ab"]), schema=schema)
            self.assertEqual(self.links, [("a", "b", data)])

    def test_gml(self):
        for encoding, schema in (("utf-8-sig", None), ("latin-1", "schemaless")):
            warnings = self.read(sample("nested.gml").encode(encoding), f"--encoding {encoding}",
                                 schema=schema)
            self.assertEqual(self.nodes, {
                "1": {"id": 1, "label": 'Süd & "A&M" é李 #1', "tag": ["a", "b"]},
                "2": {"id": 2, "tag": ["c"],
                      "graphics": {"w": 2.5, "point": [{"x": 1}, {"x": -2}]}}})
            self.assertEqual(self.links, [("1", "2", {"weight": 150})])
            self.assertNotIn("undirected", warnings)

    def test_xml_encodings(self):
        for name in ("UTF-16", "ISO-8859-15"):
            text = f'<?xml version="1.0" encoding="{name}"?>' + graphml('<node id="€"/>')
            self.read(gzip.compress(text.encode(name)))
            self.assertEqual(list(self.nodes), ["€"])

    def test_matrix_market(self):
        for text, ids, links, warning in [
                (sample("symmetric.mtx"), "1 2 3 4", [("2", "1", 1.5), ("3", "3", -2250)],
                 ""),
                (sample("array.mtx"), "1 2",
                 [("1", "1", 0, 1), ("2", "1", 3, 2), ("1", "2", -3, 2)], "zeros"),
                (sample("sloppy.mtx"), "r1 r2 c1 c2 c3", [("r1", "c3")], "comment"),
                (BANNER + "array integer skew-symmetric\n3 3\n0\n-4\n0", "1 2 3",
                 [("3", "1", -4), ("1", "3", 4)], "zeros"),
                (BANNER + "coordinate pattern general\n2 2 1\n1 2 5\n1 2 0\n", "1 2",
                 [("1", "2", 5), ("1", "2", 0)], "the file has 2")]:
            printed = self.read(text)
            self.assertIn(warning, printed)
            self.assertEqual("warning:" in printed, bool(warning), printed)
            self.assertCountEqual(self.nodes, ids.split())
            self.assertCountEqual([(a, b, *data.values()) for a, b, data in self.links], links)
        self.assertIn("no header", self.read("7 1\n0 7\n", "--input-format mtx"))
        self.assertEqual(self.edges(), [("0", "7"), ("7", "1")])

    def test_malformed_files_are_refused_with_their_line(self):
        self.create("schemaless", rows=None)
        matrix = BANNER + "coordinate real general\n"
        for code, text in [
                ("parse_error", graphml('<node id="a">')),
                ("parse_error", graphml('<node id="a"/>')[:-3]),
                ("parse_error", graphml("") + "<graphml/>"),
                ("parse_error", '\n<!DOCTYPE graphml [<!ENTITY e "x">]>' + graphml("")),
                ("parse_error", '<!DOCTYPE graphml SYSTEM "a.dtd">' + graphml('<node id="a&e;"/>')),
                ("parse_error", graphml('<edge source="a"/>')),
                ("key_conflict", graphml('<node id="a"/>' * 2)),
                ("resource_limit", graphml("<node><graph>" * 200)),
                ("resource_limit", graphml("<!--" + "x" * 24_000_000)),
                ("resource_limit", "graph [\n" + "a [ " * 100),
                ("parse_error", "graph [\nnode [ id 1"),
                ("parse_error", 'graph [\nnode [ id 1 label "a "b" c" ] ]'),
                ("parse_error", "graph [\nnode [ id 1 w 1,5 ] ]"),
                ("parse_error", matrix + "2 2 2\n1 2 1\n"),
                ("parse_error", matrix + "1 2\n"),
                ("resource_limit", matrix + "9999999999 9999999999 0\n"),
                ("parse_error", '{"nodes": [{"id": 1}], "links": [{"source": 1, "target": 1}],\n'
                                '"edges": [{"source": 1, "target": 1, "w": 2}]}'),
                ("parse_error", '{"nodes": [{"id": 1}],\n"links": [{"source": 1, "target": 1}')]:
            with self.subTest(text=text[:90]):
                self.write(text)
                error = self.refused(code, "load --data input")
                self.assertEqual(int(error["details"]["line"]), 2)
        self.assertEqual(self.export(), [])

    def test_bad_value_is_a_reject(self):
        self.read(graphml('<node id="a"><data key="n">many</data></node><node id="b"/>',
                          '<key id="n" attr.type="int"/>'), "--rejects bad.jsonl")
        self.assertEqual(list(self.nodes), ["b"])
        self.assertEqual(json.loads((self.folder / "bad.jsonl").read_text()),
                         {"id:ID": "a", "n": "many"})

    @extended
    @data_tools.required
    def test_files_of_networkx(self):
        data_tools.run("""
import json, networkx as nx
graph = nx.MultiDiGraph([(0, 1, {"w": 0.1}), (0, 1, {"w": 2.5}), (1, 1, {"w": 1e-9})])
graph.add_node(2, text=' <"李">&', n=-5)
for name in ("graphml", "gexf", "gml"):
    getattr(nx, "write_" + name)(graph, name)
json.dump(nx.node_link_data(graph), open("node_link", "w"))
json.dump(nx.cytoscape_data(graph), open("cytoscape", "w"))
""", self.folder)
        for name in ("graphml", "gexf", "gml", "node_link", "cytoscape"):
            self.read((self.folder / name).read_bytes(), schema=None)
            self.assertEqual(set(self.types), {"Node", "Edge"})
            self.assertEqual((self.nodes["2"]["text"], self.nodes["2"]["n"]), (' <"李">&', -5))
            self.assertCountEqual([(a, b, data["w"]) for a, b, data in self.links],
                                  [("0", "1", 0.1), ("0", "1", 2.5), ("1", "1", 1e-9)])


class SeveralFiles(GraphFileCase):
    PLAIN = """node Node { id: String @key  name: String?  group: String? }
               edge Edge: Node -> Node { group: String? }"""
    LABELLED = """node A { id: String @key  name: String? }  edge Likes: A -> B
                  node B { id: String @key  name: String? }"""

    def run_loads(self, schema, *commands):
        if schema:
            self.create(schema, rows=None)
        else:
            self.graph_count += 1
            self.graph = self.folder / f"g{self.graph_count}"
        for command in commands:
            done = self.start(command)
            self.assertEqual(done.returncode, 0, done.stderr)
        return self.query("MATCH (a) OPTIONAL MATCH (a)-->(b) RETURN a.name, b.name")

    def file(self, name, ids, *pairs):
        (self.folder / name).write_text(graph_text(name.partition(".")[2], ids, pairs))
        return name

    def check(self, form, first="ab", second=""):
        nodes, edges = self.file(f"one.{form}", first), self.file(f"two.{form}", second, "ab")
        orders = [f"{nodes} {edges}", f"{edges} {nodes}"]
        runs = [(None, f"init --infer {files}") for files in orders]
        for schema in ("schemaless", self.LABELLED if form == "xml" else self.PLAIN):
            for load in ("load --data", "load --infer --data"):
                runs.append((schema, f"{load} {nodes}", f"{load} {edges}"))
                # Inference names the types of two files of unlabelled nodes after these files.
                if not (second and schema == self.PLAIN and "infer" in load):
                    runs += [(schema, f"{load} {files}") for files in orders]
        for run in runs:
            with self.subTest(run=run):
                self.assertCountEqual(map(tuple, self.run_loads(*run)), [("a", "b"), ("b", None)])

    def test_edges_find_the_nodes_of_another_file(self):
        self.check("xml")
        self.check("json")

    @extended
    def test_in_every_format_and_beside_nodes_of_their_own(self):
        for form in ("graphml", "gexf", "gml", "cyjs"):
            self.check(form)
        for form in ("xml", "gml", "json"):
            self.check(form, "a", "b")

    def test_a_newer_part_keeps_the_attributes_of_other_nodes(self):
        rows = self.run_loads(self.PLAIN, "load --data " + self.file("one.gml", "ab"),
                              "load --mode merge --data " + self.file("two.gml", "a", "ab"))
        self.assertCountEqual(map(tuple, rows), [("a", "b"), ("b", None)])

    def test_nodes_that_no_related_file_has_are_added(self):
        one, two = self.file("one.gml", "ab", "ab"), self.file("two.gml", "a", "ab")
        self.assertEqual(len(self.run_loads(None, f"init --infer {one} {two}")), 4)
        self.assertEqual(len(self.run_loads(self.PLAIN, f"load --data {one}",
                                            f"load --mode overwrite --yes --data {two}")), 2)
        self.assertIn("does not declare", self.read(graph_text("gml", "", ["ab"]), schema=None))
        self.assertEqual(self.nodes, {"a": {"id": "a"}, "b": {"id": "b"}})


class NodeLink(GraphFileCase):
    def test_dialects(self):
        nodes = [{"id": "a"}, {"id": "b", "type": "tank"}]
        link = {"source": "b", "target": "a", "w": 2}
        for document in [
                {"links": [link], "nodes": nodes},
                {"graph": {"nodes": nodes, "edges": [link]}},
                {"nodes": nodes, "links": [link | {"source": 1, "target": 0}]},
                {"nodes": nodes, "links": [link | {"source": nodes[1]}]},
                {"nodes": nodes, "edges": [{"from": "b", "to": "a", "w": 2}]},
                {"nodes": [{"name": "a"}, {"name": "b", "type": "tank"}], "links": [link]},
                {"elements": [{"data": row} for row in (link, *nodes)]},
                json.dumps([{"data": row} for row in (*nodes, link)]),
                {"nodes": [{"key": "a"}, {"key": "b", "attributes": {"type": "tank"}}],
                 "edges": [{"source": "b", "target": "a", "attributes": {"w": 2}}]}]:
            self.read(document, schema=None)
            self.assertEqual({key: data.get("type") for key, data in self.nodes.items()},
                             {"a": None, "b": "tank"})
            self.assertEqual(self.links, [("b", "a", {"w": 2})])

    def test_cytoscape_groups_decide_and_records_stay_records(self):
        data = {"id": "a", "source": "web", "target": "print"}
        self.read(json.dumps([{"group": "nodes", "data": data}]))
        self.assertEqual((self.nodes, self.links), ({"a": data | {"group": "nodes"}}, []))
        self.read(json.dumps([{"data": {"id": "a", "from": "x", "to": "y"}}]))
        self.assertEqual((self.types, self.links), ([""], []))

    def test_ambiguous_endpoints_name_the_option(self):
        document = {"nodes": [{"id": 1}, {"id": 0}], "links": [{"source": 0, "target": 1}]}
        self.assertIn("--id-column '#'", self.read(document))
        self.assertEqual(self.edges(), [("0", "1")])
        for option, link in (("#", ("1", "0")), ("id", ("0", "1"))):
            self.assertNotIn("--id-column", self.read(document, "--id-column " + option, None))
            self.assertEqual(self.edges(), [link])

    def test_unusual_id_needs_the_option(self):
        document = {"nodes": [{"code": "a"}], "links": [{"from": "a", "to": "a", "code": "x"}] * 2}
        for schema in (None, "schemaless"):
            self.read(document, "--id-column code", schema)
            self.assertEqual(self.links, [("a", "a", {"code": "x"})] * 2)
        self.refused("parse_error", "load --data input")

    def test_links_follow_megabytes_of_nodes(self):
        nodes = [{"node": i, "text": f"{i}é" * 200} for i in range(1500)]
        self.read({"nodes": nodes, "links": [{"source": 1499, "target": 0}]})
        self.assertEqual(self.nodes, {str(row["node"]): row for row in nodes})
        self.assertEqual(self.edges(), [("1499", "0")])

    def test_other_arrays_are_tables_when_inferred(self):
        document = {"tanks": [{"id": "a"}], "version": 2, "pumps": [{"id": "b"}]}
        self.assertIn("version", self.read(document, schema=None))
        self.assertCountEqual(self.types, ["Tank", "Pump"])
        self.read(document, "--table pumps")
        self.assertEqual(self.nodes, {"b": {"id": "b"}})
        self.create("schemaless", rows=None)
        self.refused("bad_request", "load --no-infer --data input")
        row = document | {"id": 1}
        for schema in "schemaless", None:
            self.read(row, "--no-infer" if schema else "", schema)
            self.assertEqual(list(self.nodes.values()), [row])

    def test_rows_that_hold_graphs_stay_rows(self):
        row = {"nodes": [{"id": 1}], "links": [{"source": 1, "target": 1}]}
        for rows, options, schema in [([row | {"id": 1}], "--type T", "schemaless"),
                                      ([row, row], "", "schemaless"),
                                      ([row | {"id": 1, "links": [{"rel": "next"}]}], "--no-infer",
                                       "schemaless"),
                                      ([row], "", "node Input { nodes: Json  links: Json }")]:
            self.read("\n".join(map(json.dumps, rows)), options, schema)
            self.assertEqual(list(self.nodes.values()), rows)


class OwnExport(GraphFileCase):
    def check(self, schema, rows, *targets):
        self.create(schema, rows)
        before, xml = self.output("export"), self.output("export --format graphml --lossy")
        for target in targets:
            self.read(xml, schema=target)
            self.assertCountEqual(self.output("export").splitlines(), before.splitlines())

    def test_all_types(self):
        self.check(ALL_TYPES, typed_rows(random.Random(41)), ALL_TYPES)

    def test_schemaless(self):
        values = [{"$duration": "P1D"}, {"$point": "SRID=7203;POINT (1 2)"}, {"$float": "NaN"},
                  [1.0, {"$date": "2024-03-05"}], {"$object": {"$date": "x"}}, 2**64 - 1, -0.0]
        rows = [{"id": f"v{i}", "labels": [], "data": {"@exact": value}}
                for i, value in enumerate(values)] + [{"id": "colon", "labels": ["a:b"]}]
        self.check("schemaless", schemaless_rows(random.Random(41)) + rows, "schemaless", None)

    def test_types_that_share_ids(self):
        schema = """node A { name: String @key  on: Date?  l: [I32]?  s: String? }
                    node B { name: String @key }  edge E: A -> B { w: F32? }"""
        rows = [node("x", "A", on="2024-03-05", l=[1], s="2024-03-05"), node("x", "B"),
                edge("x", "x", "E", id="A:B:1", w=0.1)]
        self.check(schema, rows, schema, None)
        self.read(self.output("export --format graphml"))
        self.assertEqual(self.edges(), [("A:x", "B:x")])
        self.assertEqual(self.nodes["A:x"], rows[0]["data"])


if __name__ == "__main__":
    unittest.main()
