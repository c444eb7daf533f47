# SPDX-License-Identifier: Apache-2.0
"""A load or an export is right or refused: encodings, totals, quotes, options and lost values."""

import gzip
import json
import unittest

from table_set_case import TableSetCase

TOWN = "Łódź"
TEXTS = {
    "towns.csv": f"id,name\n1,{TOWN}\n",
    "towns.json": f'[\n{{"id": 1, "name": "{TOWN}"}}]',
    "towns.jsonl": f'{{"labels": ["Town"], "id": "1",\n"data": {{"name": "{TOWN}"}}}}\n',
    "towns.gml": f'graph [\nnode [ id 1 name "{TOWN}" ] ]',
    "towns.graphml": '<graphml><key id="n" for="node" attr.name="name"/>\n'
                     f'<graph><node id="1"><data key="n">{TOWN}</data></node></graph></graphml>',
}


class FileCase(TableSetCase):
    def save(self, name: str, content: str | bytes) -> None:
        (self.folder / name).write_bytes(content.encode() if isinstance(content, str) else content)

    def infer(self, words: str) -> None:
        self.graph_count += 1
        self.graph = self.folder / f"g{self.graph_count}"
        self.braid(f"init --infer {words}")

    def count(self, pattern: str = "(n)") -> int:
        return int(self.query(f"MATCH {pattern} RETURN count(*)")[0][0])


class Encodings(FileCase):
    def test_each_format_is_refused_until_its_encoding_is_given(self) -> None:
        for name, text in TEXTS.items():
            for encoding, line in (("cp1250", "2"), ("utf-16-le", "1")):
                with self.subTest(name=name, encoding=encoding):
                    self.create_schemaless()
                    self.save(name, text.encode(encoding))
                    error = self.refused("parse_error", f"load --data {name} --rejects bad")
                    self.assertEqual([error["details"][key] for key in ("file", "line")],
                                     [name, line])
                    self.assertRegex(str(error), "not UTF-8.*--encoding|--encoding.*not UTF-8")
                    self.braid(f"load --data {name} --encoding {encoding}")
                    self.assertEqual(self.stored("name"), [(TOWN,)])

    def test_the_plan_keeps_the_encoding(self) -> None:
        for name in ("towns.csv", "towns.json", "towns.gml"):
            with self.subTest(name=name):
                self.save(name, TEXTS[name].encode("cp1250"))
                self.infer(f"{name} --encoding windows-1250")
                for number, encoding in (("2", "cp1250"), ("3", "utf-8")):
                    self.save(name, TEXTS[name].replace("1", number).encode(encoding))
                    self.braid(f"load --data {name}")
                self.assertEqual(self.stored("name"), [(TOWN,)] * 3)

    def test_the_plan_keeps_utf_16_without_a_mark(self) -> None:
        self.save("towns.csv", TEXTS["towns.csv"].encode("utf-16-be"))
        self.infer("towns.csv --encoding utf-16be")
        for number, encoding in (("2", "utf-16-be"), ("3", "utf-8")):
            self.save("towns.csv", f"id,name\n{number},{TOWN}\n".encode(encoding))
            self.braid("load --data towns.csv")
        self.assertEqual(self.stored("name"), [(TOWN,)] * 3)

    def test_a_late_byte_is_found_among_characters_that_span_reads(self) -> None:
        good = ("k,text\r\n" + "".join(f"{i},{'é李😀' * 111}\r\n" for i in range(700))).encode()
        self.save("a.csv", good + b"700,5 \x80")
        details = self.refused("parse_error", "load --data a.csv")["details"]
        self.assertEqual((details["line"], details["byte"]), ("702", str(len(good) + 6)))
        self.braid("load --data a.csv --encoding utf-8 --rejects bad.csv")
        self.assertEqual(self.count(), 700)

    def test_work_items_take_a_mark_and_refuse_other_text(self) -> None:
        item = json.dumps({"queue": "q", "payload": TOWN}, ensure_ascii=False)
        self.save("items", item.encode("cp1250"))
        self.assertIn("UTF-8", str(self.refused("parse_error", "work submit --items items")))
        self.save("items", item.encode("utf-16"))
        self.braid("work submit --items items")
        self.assertIn(TOWN, self.braid("work list --json"))


class Totals(FileCase):
    def rows_of(self, text: str, options: str = "") -> int:
        self.create_schemaless()
        self.save("sales.csv", text)
        self.braid(f"load --data sales.csv {options}")
        return self.count()

    def test_sums_are_skipped(self) -> None:
        for text in ("k,n\na,10\nb,20\nTotal,30\n,\n\n# the end\n",
                     "k,n\na,10\nb,20\n,30",
                     "k,n\na,0.33\nb,0.66\nAll regions,1.00\n",
                     "k;n\na;1.200,50\nb;0,25\nSumme;1.200,75\n",
                     'k,n,p\na,"$1,200.00",40%\nb,($200.00),60%\nGrand total:,"$1,000.00",100%\n',
                     "year,k,n,price,note\n2026,a,10,2,x\n2026,b,NA,4,y\n2026,TOTAL,10,3\n"):
            with self.subTest(text=text):
                self.assertEqual(self.rows_of(text), 2)

    def test_other_last_rows_are_data(self) -> None:
        for text in ("k,n\na,10\nb,20\nTotal,31\n", "k,n\na,10\nb,20\nc,30\n",
                     "k,n\na,0\nb,0\nTotal,0\n", "k,n\na,10\nTotal,10\nb,20\n",
                     "k,n,m\na,10,1\nb,20,2\nTotal,30,7\n", "k,n\n,10\nb,20\n,30\n"):
            with self.subTest(text=text):
                self.assertEqual(self.rows_of(text), 3)

    def test_the_option_decides(self) -> None:
        self.assertEqual(self.rows_of("k,n\na,1\nb,2\nTotal,3\n", "--total-row keep"), 3)
        self.assertEqual(self.rows_of("k,n\na,1\nb,2\nTotal,7\n", "--total-row skip"), 2)

    def test_inference_and_the_load_agree_on_a_file_of_many_chunks(self) -> None:
        rows = "".join(f"{i},{i}.25,{'x' * 300}\n" for i in range(2000))
        text = f"id,n,note\n{rows}Total,1999500.00,\n" + ",,\n" * 9000
        self.save("sales.csv", text)
        self.save("sales.csv.gz", gzip.compress(text.encode()))
        for name in ("sales.csv", "sales.csv.gz"):
            self.infer(name)
            self.assertEqual(self.query("MATCH (s) RETURN max(s.id), sum(s.n)"), [(1999, 1999500)])


class Doubts(FileCase):
    def test_quotes_that_join_rows_need_the_option(self) -> None:
        self.save("a.csv", 'k,text\n1,"x\n2,y\n3,z"\n')
        self.assert_refused("parse_error", "a.csv", "--quotes no")
        for answer, count in (("no", 3), ("yes", 1)):
            self.create_schemaless()
            self.braid(f"load --data a.csv --quotes {answer}")
            self.assertEqual(self.count(), count)

    def test_an_option_must_name_a_column_of_some_file(self) -> None:
        self.save("staff.csv", "name,salary\nAnn,5\n")
        self.save("staff.json", '[{"name": "Ann", "salary": 5}]')
        self.save("towns.csv", "name\nOslo\n")
        for words in ("staff.csv --skip-column salery", "staff.json --skip-column salery",
                      "staff.csv --rename salery=pay", "staff.csv --infer --skip-column salery"):
            self.assert_refused("bad_request", words, "`name`, `salary`")
        self.braid("load --skip-column salary --data towns.csv --data staff.csv")
        self.assertEqual(self.stored("name,salary"), [("Ann", None), ("Oslo", None)])

    def test_an_option_is_refused_if_records_would_escape_it(self) -> None:
        self.save("staff.csv", "name,salary\nAnn,5\n")
        self.save("a.jsonl", '{"labels": ["A"], "data": {"name": "Bob", "salary": 6}}\n')
        self.save("b.jsonl", '{"labels": ["A"], "data": {"name": "Cy"}}\n')
        for words in ("--skip-column salary --data staff.csv --data a.jsonl",
                      "--skip-column salary --data b.jsonl", "--type B --data b.jsonl"):
            self.assertIn("has no effect", str(self.refused("bad_request", f"load {words}")))
        self.braid("load --skip-column salary --data staff.csv --data b.jsonl")
        self.assertEqual(self.stored("name,salary"), [("Ann", None), ("Cy", None)])

    def test_a_label_that_cannot_be_stored_needs_its_column_skipped(self) -> None:
        self.create("node Person { name: String @key }", [])
        self.save("people.csv", "name,:LABEL\nAnn,Person;Admin\n")
        self.assert_refused("bad_request", "people.csv", "--skip-column")
        self.braid("load --data people.csv --type Person --skip-column :LABEL")
        self.assertEqual(self.stored("name"), [("Ann",)])

    def test_an_ambiguous_endpoint_needs_its_type(self) -> None:
        self.save("films.csv", "id,title\n1,A\n2,B\n")
        self.save("users.csv", "id,name\n1,Ann\n2,Bob\n")
        self.save("likes.csv", "src,dst\n1,2\n")
        files = "--infer --data films.csv --data users.csv --data likes.csv"
        self.assertIn("--from-type", str(self.refused("bad_request", f"load {files}")))
        self.braid(f"load {files} --from-type User --to-type Film")
        self.assertEqual(self.query("MATCH (u)-->(f) RETURN u.name, f.title"), [("Ann", "B")])

    def test_hyperedges_are_left_out_only_on_request(self) -> None:
        text = '<graphml><graph><node id="1"/><hyperedge><endpoint node="1"/></hyperedge></graph>'
        self.save("net.graphml", text + "</graphml>")
        self.assert_refused("unsupported", "net.graphml", "--skip-hyperedges")
        self.infer("net.graphml --skip-hyperedges")
        self.save("net.graphml", text.replace("1", "2") + "</graphml>")
        self.braid("load --data net.graphml")
        self.assertEqual(self.count(), 2)

    def test_a_missing_foreign_key_is_refused_only_if_it_may_be_renamed(self) -> None:
        self.save("customers.csv", "id,name\n1,Ann\n")
        self.save("orders.csv", "id,customer_id\n1,1\n")
        self.infer("customers.csv orders.csv --schemaless")
        self.save("orders.csv", "id,buyer\n2,1\n")
        self.assertIn("--rename 'buyer=customer_id'",
                      self.refused("bad_request", "load --data orders.csv")["message"])
        self.braid("load --data orders.csv --rename buyer=customer_id")
        self.save("orders.csv", "id\n3\n")
        self.assertIn(b"[note: absent_reference]", self.start("load --data orders.csv").stderr)
        self.assertEqual((self.count("(:Order)"), self.count("()-->()")), (3, 2))


class Exports(FileCase):
    def test_a_loss_fails_and_leaves_no_file_unless_it_is_accepted(self) -> None:
        for name, pattern, words in (
                ("a.ttl", "(:A)-[:R {n: 1}]->(:A)", "the properties of an edge"),
                ("b.nq", "(a:A)-[:R]->(b:A), (a)-[:R]->(b)", "parallel edges"),
                ("c.nt", "(:A {v: []})", "an empty list"),
                ("d.trig", "(:A {v: [1, 1]})", "repeated elements"),
                ("e.ttl", "(:A {v: [0.5, 0.25]})", "order"),
                ("f.ttl", "()", "a node without"),
                ("g.graphml", "(:A {v: 'a\\u0001'})", "control character")):
            with self.subTest(pattern=pattern):
                self.create_schemaless()
                self.mutate("main", f"CREATE {pattern}")
                error = self.refused("unsupported", f"export --output {name}")
                self.assertIn(words, error["message"])
                self.assertIn("--lossy", error["details"]["remedy"])
                self.assertFalse((self.folder / name).exists())
                self.braid(f"export --output {name} --lossy")
                self.assertTrue((self.folder / name).exists())

    def test_a_complete_export_needs_no_option_and_has_no_warning(self) -> None:
        self.mutate("main", "CREATE (a:A {tags: ['x', 'y']})-[:R]->(b), (a)-[:S]->(b)")
        for name in ("turtle", "graphml"):
            done = self.start(f"export --format {name}")
            self.assertEqual((done.returncode, done.stderr), (0, b""))

    def test_a_directory_with_other_data_files_is_refused(self) -> None:
        self.create()
        for words in ("--type Person", "--type Knows", ""):
            self.braid(f"export --format csv --output out/ {words}")
        self.save("out/README.md", "notes")
        self.braid("export --format csv --output out/")
        for words in ("--format arrow", "--format arrow --type Person", "--format jsonl"):
            self.refused("bad_request", f"export --output out/ {words}")
        self.save("out/old.tsv.gz", "")
        error = self.refused("bad_request", "export --format csv --output out")
        self.assertIn("old.tsv.gz", error["message"])
        self.assertEqual({file.suffix for file in (self.folder / "out").iterdir()},
                         {".csv", ".md", ".gz"})


if __name__ == "__main__":
    unittest.main()
