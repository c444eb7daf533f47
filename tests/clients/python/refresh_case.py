# SPDX-License-Identifier: Apache-2.0
"""A graph of firms, and files to refresh it from."""

import json
import warnings

import braid
from python_case import FolderCase

JANUARY, FEBRUARY = "id,name\n1,A\n2,B\n", "id,name\n3,C\n4,D\n"
FIRMS = "id,name\n1,Alder\n2,Birch\n3,Cedar\n"
SCHEMA = """node Firm { id: I64 @key, name: String?, city: String?, summary: String? }
            node Note { text: String? }
            edge About: Note -> Firm
            edge Owns: Firm -> Firm { share: I64?, checked: Bool? }"""
ROWS = "MATCH (f:Firm) RETURN f.id, f.name, f.summary ORDER BY f.id"
OWNS = "MATCH (a)-[o:Owns]->(b) RETURN a.id, b.id, o.share, o.checked ORDER BY a.id, b.id, o.share"


def accepting(load, *arguments, **options):
    """Calls the function again with the id of a doubtful version."""
    try:
        return load(*arguments, **options)
    except braid.PreconditionFailedError as error:
        if "accept" not in error.details:
            raise
        return load(*arguments, accept=error.details["accept"], **options)


class RefreshCase(FolderCase):
    schema = None

    def setUp(self):
        super().setUp()
        self.warned = self.enterContext(warnings.catch_warnings(record=True))
        warnings.simplefilter("always")
        self.graph = self.enterContext(self.create())
        self.addCleanup(lambda: self.assertEqual(self.graph.command("verify")["findings"], []))

    def create(self):
        return braid.init(self.path, self.schema) if self.schema else braid.connect(self.path)

    def file(self, name, text):
        path = self.folder / name
        path.parent.mkdir(exist_ok=True)
        path.write_text(text)
        return path

    def load(self, text=FIRMS, name="firms.csv", type="Firm", graph=None, **options):
        return (graph or self.graph).load(self.file(name, text), type, **options)

    def load_records(self):
        """Loads FIRMS as JSON Lines, whose version `cleanup` does not keep."""
        records = [{"type": "Firm", "id": str(id), "data": {"id": id, "name": name}}
                   for id, name in enumerate(("Alder", "Birch", "Cedar"), 1)]
        self.load("\n".join(map(json.dumps, records)), "firms.jsonl", None, source="firms")

    def refresh(self, text=FIRMS, name="firms.csv", type="Firm", graph=None, **options):
        return accepting(self.load, text, name, type, graph, mode="refresh", **options)

    def owns(self, text, name="owns.csv", mode="refresh"):
        return accepting(self.load, "source,target,share\n" + text, name, "Owns", mode=mode)

    def rows(self, text=ROWS, graph=None):
        return [tuple(row) for row in (graph or self.graph).query(text).fetchall()]

    def ids(self, graph=None):
        return [row[0] for row in self.rows(graph=graph)]

    def set(self, id, assignment):
        self.graph.execute(f"MATCH (f:Firm {{id: {id}}}) SET {assignment}")

    def expire(self):
        self.graph.execute("CREATE (:Note {text: 'later'})")
        self.graph.command("optimize", all=True)
        self.graph.command("cleanup", keep=1, yes=True)

    def head(self):
        return self.graph.log(1)[0].id

    def has_warning(self, text):
        return any(text in str(each.message) for each in self.warned)


class Typed:
    schema = SCHEMA
