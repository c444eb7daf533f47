# SPDX-License-Identifier: Apache-2.0
"""A row that a refresh cannot identify keeps its earlier version, and is never doubled."""

import re
import unittest

import braid
from refresh_case import FIRMS, OWNS, RefreshCase, Typed

MANY = "id,name\n" + "".join(f"{id},Firm {id}\n" for id in range(1, 21))


class BadRowCase(RefreshCase):
    def apply(self, text, name="firms.csv", type="Firm", **options):
        return self.load(text, name, type, mode="refresh", **options)

    def skipping(self, text, name="firms.csv", type="Firm", **options):
        return self.apply(text, name, type, skip_bad_rows=True, **options)

    def doubt(self, call, *arguments, **options):
        before = self.head()
        error = self.fails(braid.PreconditionFailedError, call, *arguments, **options)
        self.assertEqual((error.details["reason"], self.head()), ("doubtful_version", before))
        return error

    def names(self):
        return [row[1] for row in self.rows()]


class BadRows(BadRowCase):
    def test_a_repeated_key_keeps_its_earlier_version(self):
        self.load()
        self.set(2, "f.summary = 'kept'")
        text = "id,name\n1,Ash\n2,Beech\n2,Box\n3,Cedar\n"
        error = self.fails(braid.KeyConflictError, self.apply, text)
        self.assertIn("skip_bad_rows", error.details["remedy"])
        for _ in range(2):
            self.assertEqual([row["text"] for row in self.skipping(text).bad_rows],
                             ["2,Beech", "2,Box"])
            self.assertEqual(self.rows(),
                             [(1, "Ash", None), (2, "Birch", "kept"), (3, "Cedar", None)])
        self.apply("id,name\n1,Ash\n2,Box\n3,Cedar\n")
        self.assertEqual(self.rows()[1], (2, "Box", "kept"))

    def test_a_new_key_that_repeats_stays_out_with_its_edges(self):
        self.load()
        self.owns("1,2,5\n")
        firms = self.file("firms.csv", FIRMS + "4,Damson\n4,Date\n")
        owns = self.file("owns.csv", "source,target,share\n1,2,6\n1,4,7\n")
        receipt = self.graph.load({"Firm": firms, "Owns": owns}, mode="refresh", skip_bad_rows=True)
        self.assertEqual((len(receipt.bad_rows), self.ids(), self.rows(OWNS)),
                         (3, [1, 2, 3], [(1, 2, 6, None)]))

    def test_equal_rows_count_as_one(self):
        self.load()
        self.apply(FIRMS + "2,Birch\n4,Damson\n4,Damson\n")
        self.assertEqual(self.skipping(FIRMS + "4,Damson\n4,Damson\n").bad_rows, ())
        self.assertEqual(self.names(), ["Alder", "Birch", "Cedar", "Damson"])

    def test_a_version_with_a_malformed_row_deletes_nothing(self):
        self.load(MANY)
        text = MANY.replace("2,Firm 2\n", "2,a,b\n", 1).replace("\n3,Firm 3", "\n21,New")
        self.skipping(text)
        self.assertEqual(self.ids(), list(range(1, 22)))
        self.assertTrue(self.has_warning("deletes no row; it lacks 2"))
        self.apply(text.replace("2,a,b", "2,Two"))
        self.assertEqual(self.ids(), [1, 2, *range(4, 22)])

    def test_a_revert_restores_what_the_good_rows_changed(self):
        self.load()
        text = "id,name\n1,Ash\n2,Beech\n2,Box\n3,Cedar\n"
        self.skipping(text)
        self.graph.revert("HEAD")
        self.assertEqual(self.names(), ["Alder", "Birch", "Cedar"])
        self.expire()
        self.skipping(text, memory="64M")
        self.assertEqual(self.names(), ["Ash", "Birch", "Cedar"])

    def test_many_bad_rows_are_doubtful(self):
        self.load(MANY)
        text = MANY + "1,One\n2,Two\n21,New\n"
        error = self.doubt(self.skipping, text)
        self.assertIn("it had 20 rows, and 4 are bad or missing", error.message)
        self.skipping(text, accept=error.details["accept"])
        self.assertEqual(self.names()[:2] + self.names()[20:], ["Firm 1", "Firm 2", "New"])

    def test_many_edges_to_missing_nodes_are_doubtful(self):
        self.load()
        self.owns("1,2,5\n")
        text = "source,target,share\n1,2,5\n1,7,1\n1,8,1\n1,9,1\n"
        self.assertIn("3 are bad", self.doubt(self.skipping, text, "owns.csv", "Owns").message)

    def test_an_edge_goes_with_a_node_that_has_left(self):
        self.load()
        self.owns("1,2,5\n1,3,6\n")
        files = {"Firm": self.file("firms.csv", "id,name\n1,Alder\n2,Birch\n"),
                 "Owns": self.folder / "owns.csv"}
        self.fails(braid.Error, self.graph.load, files, mode="refresh")
        receipt = self.graph.load(files, mode="refresh", skip_bad_rows=True)
        self.assertEqual(len(receipt.bad_rows), 1)
        self.assertEqual((self.ids(), self.rows(OWNS)), ([1, 2], [(1, 2, 5, None)]))

    def test_edges_between_created_nodes_are_refreshed(self):
        self.graph.load([{"type": "Firm", "id": str(id), "data": {"id": id}} for id in (1, 2, 3)])
        self.set(1, "f.name = 'Alder'")
        self.owns("1,2,5\n2,3,7\n", mode="append")
        self.apply("source,target,share\n1,2,6\n3,1,9\n", "owns.csv", "Owns")
        self.assertEqual(self.rows(OWNS), [(1, 2, 6, None), (3, 1, 9, None)])
        self.assertEqual(self.names(), ["Alder", None, None])


class TypedBadRows(Typed, BadRows):
    def test_a_row_without_its_key_deletes_nothing(self):
        self.load()
        self.assertEqual(len(self.skipping("id,name\n1,Ash\n,Birch\n3,Cedar\n").bad_rows), 1)
        self.assertEqual(self.names(), ["Ash", "Birch", "Cedar"])


class EdgesOfSeveralPairs(BadRowCase):
    schema = """node Firm { id: I64 @key, name: String?, summary: String? }
                node Fund { code: String @key }
                edge Owns: Firm -> Firm, Fund -> Firm { share: I64?, checked: Bool? }"""

    def test_bad_rows_keep_their_earlier_versions(self):
        self.load()
        self.owns("1,2,5\n")
        files = {"Firm": self.file("firms.csv", FIRMS + "3,Cherry\n"),
                 "Owns": self.file("owns.csv", "source,target,share\n1,2,6\n9,2,1\n")}
        self.graph.load(files, mode="refresh", skip_bad_rows=True)
        self.assertEqual((self.names()[2], self.rows(OWNS)), ("Cedar", [(1, 2, 6, None)]))


def catalogue(stock=1, more=""):
    return "handle,size,stock,colour\n" + "".join(
        f"{handle},{size},{stock if (handle, size) == ('sock', 'M') else 1},red\n"
        for handle in ("coat", "scarf", "shirt", "sock") for size in "SML") + more


class WithoutKey(BadRowCase):
    is_typed = False
    SOCK = "MATCH (p:Product {handle: 'sock', size: 'M'}) "

    def create(self):
        self.cli("init", self.path, "--json", *([] if self.is_typed else ["--schemaless"]),
                 "--infer", self.file("products.csv", catalogue()))
        return braid.connect(self.path)

    def version(self, text, **options):
        return self.graph.load(self.file("products.csv", text), mode="refresh", **options)

    def socks(self):
        return self.rows(self.SOCK + "RETURN p.stock, p.colour")

    def test_the_advised_key_follows_a_corrected_row(self):
        self.graph.execute(self.SOCK + "SET p.colour = 'blue'")
        for strategy in ("fail", "ours", "theirs"):
            error = self.doubt(self.version, catalogue(7), strategy=strategy)
        self.assertIn("handle,size", error.message)
        self.version(catalogue(7), id_column="handle,size", infer=True)
        self.assertEqual(self.socks(), [(7, "blue")])
        self.version(catalogue(8))
        self.assertEqual(self.socks(), [(8, "blue")])

    def by_handle(self, text, **options):
        return self.version(text, id_column="handle,size", infer=True, **options)

    def test_rows_that_repeat_the_named_columns_keep_their_earlier_versions(self):
        self.version(catalogue(more="sock,M,2,green\nsock,M,3,grey\n"))
        before = [(1, "red"), (2, "green"), (3, "grey")]
        self.by_handle(catalogue(more="sock,M,2,green\nsock,M,3,grey\n"))
        text = catalogue(7, "sock,M,8,green\n")
        self.fails(braid.KeyConflictError, self.by_handle, text)
        self.assertEqual(sorted(self.socks()), before)
        for _ in range(2):
            bad = self.by_handle(text, skip_bad_rows=True).bad_rows
            self.assertEqual([row["text"] for row in bad], ["sock,M,7,red", "sock,M,8,green"])
            self.assertEqual(sorted(self.socks()), before)
        self.by_handle(catalogue())
        self.assertEqual(self.socks(), [(1, "red")])

    def test_a_note_never_passes_to_another_row_with_the_named_columns(self):
        self.version(catalogue(more="sock,M,2,green\n"))
        self.graph.execute(self.SOCK + "WHERE p.stock = 1 SET p.colour = 'blue'")
        text = catalogue(9).replace("sock,M,9,red", "sock,M,9,green")
        self.by_handle(text, strategy="theirs")
        self.assertEqual(self.socks(), [(9, "green")])

    def test_an_edit_does_not_bring_a_deleted_row_back(self):
        self.graph.execute(self.SOCK + "DELETE p")
        self.doubt(self.version, catalogue(7))

    def test_an_untouched_row_is_replaced(self):
        self.version(catalogue(7))
        self.assertEqual(self.socks(), [(7, "red")])

    def test_an_edit_beside_a_malformed_row_is_never_doubled(self):
        text = catalogue(7, "vest,S\n")
        error = self.doubt(self.version, text, skip_bad_rows=True)
        self.version(text, skip_bad_rows=True, accept=error.details["accept"])
        self.assertEqual(self.socks(), [(7, "red")])

    def test_a_malformed_row_keeps_its_earlier_version(self):
        self.version(catalogue(more="hat,XL,4,green\n").replace("sock,M,1,red", "sock,M"),
                     skip_bad_rows=True)
        self.assertEqual(self.socks(), [(1, "red")])
        self.assertEqual(self.rows("MATCH (p:Product) RETURN count(p)"), [(13,)])


class TypedWithoutKey(WithoutKey):
    is_typed = True


class Advice(BadRowCase):
    def follow(self, error, name):
        key = re.search(r"id.column[ =]\W?([\w,]+)", error.message)[1]
        return self.graph.load(self.folder / name, mode="refresh", infer=True, id_column=key)

    def test_the_advised_key_follows_an_annotated_edge(self):
        links = "source,relation,target,remark\n2,in,1,a\n2,near,1,b\n4,in,3,c\n1,near,3,"
        self.graph.load([self.file("parts.csv", "id,name\n1,arm\n2,hand\n3,leg\n4,foot\n"),
                         self.file("links.csv", links + "old\n")])
        edge = "MATCH ({id: 1})-[e]->({id: 3}) "
        self.graph.execute(edge + "SET e.note = 'checked'")
        self.file("links.csv", links + "new\n")
        error = self.doubt(self.graph.refresh)
        self.assertIn("source,target,relation", error.message)
        self.follow(error, "links.csv")
        self.assertEqual(self.rows(edge + "RETURN e.remark, e.note"), [("new", "checked")])

    def test_one_advised_column_follows_an_annotated_node(self):
        pages = "stars,title,price\n" + "".join(f"5,Page {name},1.5\n" for name in "aabcdefg")
        self.graph.load(self.file("pages.csv", pages))
        node = "MATCH (n {title: 'Page g'}) "
        self.graph.execute(node + "SET n.note = 'checked'")
        self.file("pages.csv", pages.replace("5,Page g", "4,Page g"))
        self.follow(self.doubt(self.graph.refresh), "pages.csv")
        self.assertEqual(self.rows(node + "RETURN n.stars, n.note"), [(4, "checked")])
        self.assertEqual(self.rows("MATCH (n) RETURN count(n)"), [(8,)])


class ForeignKeys(BadRowCase):
    def version(self, customers, named):
        self.file("customers.csv", "id,name\n" + "".join(f"{id},C{id}\n" for id in customers))
        self.file("orders.csv", "id,customer_id\n" + "".join(
            f"{100 + id},{customer}\n" for id, customer in enumerate(named)))

    def setUp(self):
        super().setUp()
        self.version([1, 2, 3], [1, 1, 1, 2, 2, 3])
        self.graph.load([self.folder / "customers.csv", self.folder / "orders.csv"])

    def test_losing_many_edges_is_doubtful(self):
        for customers, named in ([1, 2, 3], [7, 7, 7, 2, 2, 3]), ([2, 3], [1, 1, 1, 2, 2, 3]):
            self.version(customers, named)
            self.assertIn("3 of 6 HasCustomer edges", self.doubt(self.graph.refresh).message)

    def test_moving_many_edges_is_not(self):
        self.version([2, 3], [2, 2, 3, 3, 3, 2])
        self.graph.refresh()
        self.assertEqual(self.rows("MATCH (o)-->(c) RETURN c.id ORDER BY o.id"),
                         [(2,), (2,), (3,), (3,), (3,), (2,)])


if __name__ == "__main__":
    unittest.main()
