# SPDX-License-Identifier: Apache-2.0
"""Text files as they are published: nothing in them is dropped or retyped without a warning."""

import unittest

from mapping_test import FileCase
from tiers import extended

SONGS = "node T { id: String @key  v: String? }"
STRAY = 'id,v\na,"Open\nb,Plain\nc,Inch"\nd,Last\n'
TITLES = ['"Open', "Plain", 'Inch"', "Last"]
# Longer than the sample from which the layout is detected.
FILLER = "id,v\n" + "".join(f"_{i},{'x' * 1000}\n" for i in range(300))


class TextCase(FileCase):
    def read(self, text, options="", name="T.csv", schema="schemaless"):
        return self.load_files({name: text}, *options.split(), schema=schema)

    def failure(self, text, options="", name="T.csv", schema="schemaless"):
        self.create(schema, rows=None)
        done = self.start(f"load {options} --data", *self.write({name: text}))
        self.assertEqual(done.returncode, 1, done.stderr)
        return done.stderr.decode()

    def rows(self):
        return [row["data"] for row in self.export() if "edge" not in row]

    def column(self):
        return [row.get("v") for row in sorted(self.rows(), key=lambda row: row["id"])]

    def links(self):
        return sorted(((row["from"], row["to"], row["data"])
                       for row in self.export() if "edge" in row), key=lambda link: link[:2])


class Quotes(TextCase):
    def test_stray_quotes_in_tsv_are_text(self):
        self.assertIn("--quotes no", self.read(STRAY.replace(",", "\t"), schema=SONGS))
        self.assertEqual(self.column(), TITLES)
        self.read('id\tv\tw\na\t"x\ty"\nb\t"Al"\tz\nc\tp\tq\n')
        self.assertEqual(self.column(), ['"x', '"Al"', "p"])

    def test_the_option_settles_it(self):
        joined = ["Open\nb,Plain\nc,Inch", "Last"]
        self.assertIn("joins 3 lines", self.failure(STRAY))
        for answer, values in [("no", TITLES), ("yes", joined)]:
            self.assertNotIn("warning", self.read(STRAY, f"--quotes {answer}"))
            self.assertEqual(self.column(), values)

    def test_quoted_tsv_keeps_its_line_ends(self):
        self.assertNotIn("warning", self.read('id\tv\na\t"x\ny"\nb\t"5"" disk"\n'))
        self.assertEqual(self.column(), ["x\ny", '5" disk'])

    def test_late_quotes_are_noticed(self):
        late = FILLER + STRAY.partition("\n")[2]
        self.assertIn("line: 302", self.failure(late))
        self.assertIn("--quotes no", self.failure(late.replace(",", "\t")))
        self.assertIn("--quotes no", self.read((FILLER + 'a,"Open\n').replace(",", "\t")))
        self.assertEqual(self.column()[-1], '"Open')

    def test_backslashes(self):
        for start in ("id,v\n", FILLER):
            self.assertIn("backslash", self.read(start + 'a,"x \\"y\\" \\\\ z"\nb,"5\\""\n'))
            self.assertEqual(self.column()[-2:], ['x "y" \\ z', '5"'])
        self.read('id,v\na,"5\\", or 6"\n')
        self.assertEqual(self.column(), ['5", or 6'])
        self.assertNotIn("warning", self.read('id,v\na,"C:\\"\nb,"\\\\x"\n'))
        self.assertEqual(self.column(), ["C:\\", "\\\\x"])

    def test_load_csv_warns(self):
        self.create("schemaless", rows=None)
        self.environment["BRAID_IMPORT_DIR"] = str(self.folder)
        for text in (STRAY, STRAY.partition("\n")[2]):
            self.write({"T.csv": text})
            done = self.start("query -e", "LOAD CSV FROM 'file:///T.csv' AS r RETURN count(*)")
            self.assertIn(b"pair of quotes", done.stderr)


class Values(TextCase):
    @extended
    def test_text_that_resembles_numbers_gets_a_warning(self):
        for values, advice in [
            (["12 kg", "7 kg"], "v=v:string"), (["12 000", "3 400"], "v=v:double"),
            (["1/31/26", "2/1/26"], "--years-from"),
            (["many", "4", "5"], "--null"), (["\\N", "x"], "--null"),
            (["NULL", "x"], "--null NULL"),
        ]:
            with self.subTest(values):
                printed = self.read("id,v\n" + "".join(f"{i},{v}\n" for i, v in enumerate(values)),
                                    "--no-infer")
                self.assertEqual(self.column(), values)
                self.assertIn(advice, printed)
                self.assertIn(values[0], printed)

    def test_codes_get_no_warning(self):
        self.assertNotIn("warning", self.read("id,tel,zip,host\n1,(503) 555-0131,01234,10.0.0.1\n"))

    def test_numbers_in_other_spellings(self):
        self.read("id;v;w\n1;12.000;1,5\n2;\u22123;2,5\n3;\\N;0,5\n")
        self.assertEqual(repr(self.column()), "[12000, -3, None]")
        self.read("id,v\n1,1012.5\n2,1e3\n")
        self.assertEqual(self.column(), [1012.5, 1000])

    @extended
    def test_rounded_json_numbers_get_a_warning(self):
        for schema in ("schemaless", "node T { id: I64 @key  v: F64 }"):
            for number, is_rounded in [("1234567890123456789012345", True),
                                       ("0.12345678901234567890123", True),
                                       ("0.30000000000000004", False)]:
                flat = '{"id":1,"v":' + number + "}"
                for text in (flat, '{"type":"T","data":' + flat + "}"):
                    printed = self.read(text, name="T.jsonl", schema=schema)
                    self.assertEqual("rounded" in printed, is_rounded, (schema, text))

    def test_a_whole_float_identifies_a_record(self):
        self.read('{"type":"T","data":{"id":7.0}}', name="T.jsonl")
        self.assertEqual(self.export()[0]["id"], "7")


class Headers(TextCase):
    def test_numbers_can_name_columns(self):
        for text, row in [
            ("country,2019,2020\nN,1.5,2.5\n", {"country": "N", "2019": 1.5, "2020": 2.5}),
            ("country,2019,2020\nN,15,25\n", {"country": "N", "2019": 15, "2020": 25}),
            ("place,1/22/20,1/23/20\nN,0,3\n", {"place": "N", "1/22/20": 0, "1/23/20": 3}),
            (",0,1\n0,5,6\n", {"0": 5, "1": 6}),
        ]:
            with self.subTest(text):
                self.assertIn("read as a header", self.read(text))
                self.assertEqual(self.rows(), [row])
        self.read("a,1990,2020\nb,1985,2001\n", "--rename 1=id --rename 2=v --rename 3=w")
        self.assertEqual(self.column(), [1990, 1985])

    def test_data_that_resembles_a_header_gets_a_warning(self):
        self.assertIn("--no-header", self.read("Boise,ID,43.6\nReno,NV,39.5\n"))

    def test_merged_cells_above_the_header(self):
        self.assertIn("--skip-lines 1", self.read("Who,,What,\nid,a,v,w\n1,x,2,3\n"))
        self.assertEqual(self.column(), [2])

    @extended
    def test_an_index_is_data_unless_it_counts_rows(self):
        for header, first, second, kept in [
            (",id", 0, 1, [None, None]), ('"","id"', '"1"', '"2"', [None, None]),
            (",id", 4, 9, [4, 9]), ("Unnamed: 0,id", "x", "y", ["x", "y"]),
            ('"id"', '"x"', '"y"', ["x", "y"]),
        ]:
            with self.subTest(header):
                text = f"{header}\n{first},a\n{second},b\n"
                self.read(text, "--delimiter ,")
                self.assertEqual([row.get("index") for row in self.rows()], kept)
                self.assertIn("frame's index", self.read(text, "--delimiter ,", schema=SONGS))

    def test_neptune(self):
        properties = "n:Int(single),ok:Bool,tags:String(set)[],day:Date\n"
        nodes = "a,port,1,true,x\\;y;z,2020-01-31\nb,port,2,false,,\n"
        for node_header, edge_header in [("~id,~label,", "~id,~from,~to,~label,"),
                                         (":ID,:LABEL,", ":ID,:START_ID,:END_ID,:TYPE,")]:
            files = {"air-nodes.csv": node_header + properties + nodes,
                     "air-edges.csv": edge_header + "dist:Double\ne,a,b,route,1.5\n"}
            self.load_files(files, schema="schemaless")
            text = "MATCH (a:{})-[r:{}]->(b) RETURN a.n, a.ok, a.tags, a.day.year, r.dist, b.n"
            expected = [(1, True, ["x;y", "z"], 2020, 1.5, 2)]
            self.assertEqual(self.query(text.format("port", "route")), expected)
            self.graph = self.folder / f"typed{self.graph_count}"
            self.braid("init --infer", *files)
            self.assertEqual(self.query(text.format("Port", "Route")), expected)

    def test_the_labels_of_edges_are_not_dropped_silently(self):
        self.assertIn("only to nodes", self.read(":START_ID,:END_ID,:LABEL\na,b,L\n",
                                                 "--create-nodes --type R"))

    @extended
    def test_options_name_columns_in_every_way(self):
        for header, flag, (a, kind, b) in [
            ("a,kind,b\n", "--header", ("a", "kind", "b")), ("a,kind,b\n", "--header", "123"),
            ("", "--no-header", "123"), ("3,1,2\n", "--header", ("#1", "#2", "#3")),
        ]:
            for options, pair in [
                (f"--from-column {b} --to-column {a}", ("y", "x")),
                (f"--rename {a}=:START_ID(A) --rename {b}=:END_ID(B)", ("A:x", "B:y")),
                (f"--foreign-key --from-column {a} --to-column {a}", ("x", "x")),
                (f"--foreign-key --rename {a}=:START_ID(A) --rename {a}=:END_ID(B)",
                 ("A:x", "B:x")),
                (f"--foreign-key --rename {a}=id:ID(A) --from-column {a} --to-column {b}",
                 ("A:x", "y")),
            ]:
                with self.subTest(header=header, options=options):
                    self.read(header + "x,R,y\n",
                              f"{flag} --create-nodes --rename {kind}=:TYPE {options}")
                    self.assertEqual([(row["edge"], row["from"], row["to"], row["data"])
                                      for row in self.export() if "edge" in row],
                                     [("R", *pair, {})])

    def test_renames_of_one_column_add_up(self):
        for first, second in [("k:string", "k:ID(S)"), ("k:ID(S)", "k:string")]:
            self.read("a\n7\n", f"--rename a={first} --rename 1={second}")
            self.assertEqual([(row["id"], row["data"]) for row in self.export()],
                             [("S:7", {"k": "7"})])

    def test_the_row_id_is_no_property(self):
        self.read("v\nx\n", "--id-column @row")
        self.assertEqual(self.rows(), [{"v": "x"}])


class EdgeLists(TextCase):
    def test_layouts(self):
        for name, text in [
            ("snap.txt", "# Graph: links, from a to b\n# FromNodeId\tToNodeId\n1\t2\n2\t3\n"),
            ("snap.txt", "# Undirected graph\n1 2\n# more\n2 3\n"),
            ("snap.txt", "#source target\n1 2\n2 3\n"),
            ("out.club", "% sym unweighted\n% 2 3 3\n1 2 \n2 3 \n"),
            ("out.club", "% asym unweighted\n1\t2\n2\t3\n"),
            ("edges.csv", "# source, target\n1,2\n2,3\n"),
            ("a.edges", "%comment\n1,2\n2,3\n"),
            ("a.dat", "   1    2\r\n   2\t 3\r\n"),
            ("a.cites", "1\t2\t\n2\t3\t\n"),
            ("a.edgelist", "1 2 {}\n2 3 {}\n"),
        ]:
            with self.subTest(text):
                self.read(text, "--create-nodes", name)
                self.assertEqual(self.links(), [("1", "2", {}), ("2", "3", {})])
                self.graph = self.folder / f"typed{self.graph_count}"
                self.braid("init --infer", name)
                self.assertEqual(self.edges(), [("1", "2"), ("2", "3")])

    def test_the_first_edge_between_names_is_kept(self):
        for name, start, mark in [("a.edges", "", " "), ("a.csv", "# source, target\n", ",")]:
            self.read(f"{start}#a{mark}b\nc{mark}d\n", "--create-nodes", name)
            self.assertEqual(self.edges(), [("#a", "b"), ("c", "d")])

    def test_the_sides_of_a_bipartite_graph_are_distinct(self):
        self.read("% bip posweighted\n1 1 5\t99\n", "--create-nodes", "out.ratings")
        self.assertEqual(self.links(), [("Left:1", "Right:1", {"weight": 5, "timestamp": 99})])

    def test_networkx_attributes(self):
        data = {"weight": 1.5, "note": "it's, \"5\"\n", "code": "7", "ok": True,
                "more": [1, {"a": None}], "source": "survey"}
        for mark in " ,\t":
            self.read(f"a{mark}b{mark}{data!r}\nb{mark}c{mark}{{'n': np.int64(2)}}\n",
                      "--create-nodes", "g.txt")
            self.assertEqual(self.links(), [("a", "b", data), ("b", "c", {"n": 2})])
        self.assertIn("Python literals", self.failure("New York b {}\n", "--create-nodes", "g.txt"))

    def test_a_late_attribute_is_not_dropped(self):
        text = f"a b {{'s': '{'x' * 1000}'}}\n" * 300 + "b c {'n': 1}\n"
        columns = "source,target,s,n"
        self.assertIn(columns, self.failure(text, "--create-nodes", "g.txt"))
        self.read(text, f"--create-nodes --columns {columns}", "g.txt")
        self.assertEqual(self.links()[-1], ("b", "c", {"n": 1}))

    def test_the_first_triple_is_data(self):
        for text in ["/m/a\t/film/genre\t/m/b\n/m/c\t/film/star\t/m/d\n",
                     "oak\tisa\ttree\ncod\tisa\tfish\n", "Q1\tP2\tQ3\nQ4\tP5\tQ6\n",
                     "head\trelation\ttail\nhead\tnear\ttail fin\ntail\tnear\thead\n"]:
            self.read(text, "--create-nodes --from-column 1 --rename 2=:TYPE --to-column 3",
                      "train.txt")
            self.assertEqual(len(self.edges()), 2, text)


if __name__ == "__main__":
    unittest.main()
