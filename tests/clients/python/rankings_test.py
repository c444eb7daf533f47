# SPDX-License-Identifier: Apache-2.0
"""Named indexes rank alike on a typed graph, on a schemaless graph and in a model."""

import os
import random
import unittest

import braid
import lucene_model as model
from python_case import FolderCase

PROPERTIES = "title: String?, tags: [String]?, v: Vector(3)?, w: [F64]?, level: I64?"
TYPED = "".join(f"node {label} {{ k: I64 @key, {PROPERTIES} }}\n" for label in "ABC") + (
    f"edge R: A -> A {{ k: I64?, {PROPERTIES} }}")
INDEXES = """
index words on node A | B (title, tags) fulltext("standard-no-stop-words")
index v on node A | B (v) vector(cosine, 3)
index w on node A | B (w) vector(l2)
index edge_words on edge R (title, tags) fulltext("standard-no-stop-words")
index edge_v on edge R (v) vector(cosine, 3)
index edge_w on edge R (w) vector(l2)
"""
POLICY = """version: 1
rules: [{id: all, allow: {actors: "*", actions: ["*"]}}]
row_rules: [{actors: "*", type: A, where: row.level < 2},
            {actors: "*", type: B, where: row.level < 2}]
"""


class Rankings(FolderCase):
    """The key determines a node's label. Each A has a loop with the same properties."""

    def vector(self, length):
        return [float(self.chance.randint(-1, 2)) for _ in range(length)]

    def edit(self, rows, keys):
        chance = self.chance
        k = chance.choice(keys)
        node = f"(x:{'ABC'[k % 3]} {{k: {k}}})"
        if chance.random() < 0.2:
            rows.pop(k, None)
            return f"MATCH {node} DETACH DELETE x", {}
        row = {"title": model.some_text(chance), "v": self.vector(3),
               "w": self.vector(chance.randint(2, 3)),
               "tags": [model.some_text(chance) for _ in range(chance.randrange(3))]}
        rows[k] = {name: value if chance.random() < 0.9 else None for name, value in row.items()}
        rows[k] |= {"k": k, "level": k % 3}  # a row rule also tests the latest version
        loop = "" if k % 3 else " MERGE (x)-[r:R]->(x) SET r += $row"
        return f"MERGE {node} SET x += $row{loop}", {"row": rows[k]}

    def search(self, rows):
        """A statement, its parameters, the scores of all matches, and its limit."""
        chance = self.chance
        is_edge = chance.random() < 0.3
        rows = {k: row for k, row in rows.items() if k % 3 < (1 if is_edge else 2)}
        index = chance.choice(["words", "words", "words", "v", "w"])
        limit = chance.choice([1, 4, 100])
        if index == "words":
            fields = {name: model.Field(rows, name) for name in model.FIELDS}
            query, scores = model.some_query(chance, fields)
            kind, arguments = "fulltext", "$q, {limit: $n}"
        else:
            query = [1.5, *self.vector(2 if index == "v" else chance.randint(1, 2))]
            scores = model.similarities(rows, index, query, index == "v")
            kind, arguments = "vector", "$n, $q"
        name = "relationship" if is_edge else "node"
        text = (f"CALL db.index.{kind}.query{name.title()}s($i, {arguments}) "
                f"YIELD {name} AS e, score")
        if chance.random() < 0.3:
            scores = {k: score for k, score in scores.items() if rows[k]["level"] > 0}
            text = (f"MATCH {'()-[e]->()' if is_edge else '(e)'} SEARCH e IN "
                    f"({kind} INDEX $i FOR $q WHERE e.level > 0 LIMIT $n) SCORE AS score")
        return (text + " RETURN e.k, score, id(e)",
                {"i": "edge_" * is_edge + index, "q": query, "n": limit}, scores, limit)

    def check(self, readers, rows, edit=None):
        for _ in range(1 if edit else 4):
            text, params, scores, limit = self.search(rows)
            if edit:
                text, params = f"{edit[0]} WITH count(*) AS done {text}", params | edit[1]
            results = [read(text, params) for read in readers]
            where = (self.seed, text, params)
            self.assertEqual(*[[row[1] for row in found] for found in results], where)
            best = sorted(scores.values(), reverse=True)[:limit]
            for found in results:
                self.assertEqual(len({row[0] for row in found}), len(best), where)
                self.assertEqual(list(found), sorted(found, key=lambda r: (-r[1], r[2])), where)
                for (k, score, _), expected in zip(found, best, strict=True):
                    self.assertAlmostEqual(score, expected, 4, where)
                    self.assertAlmostEqual(score, scores[k], 4, where)

    def write(self, graphs, rows, keys=range(30)):
        self.check([lambda *a, g=g: g.mutate(*a).rows for g in graphs], rows, self.edit(rows, keys))

    def merge(self, graphs, rows):
        sides = [g.create_branch("side") for g in graphs]
        theirs = dict(rows)
        for _ in range(3):
            self.write(sides, theirs, range(15))
            self.write(graphs, rows, range(15, 30))
        self.check([side.query for side in sides], theirs)
        for g in graphs:
            g.merge("side", delete_source=True)
        return {k: r for k, r in theirs.items() if k < 15} | {k: r
                                                              for k, r in rows.items() if k >= 15}

    def erase(self, graphs):
        """Adds and erases a node, and returns the commits that added it."""
        commits = []
        node = "(x:B {k: 100})"
        for g, path in zip(graphs, self.paths, strict=True):
            name = g.mutate(f"CREATE {node} SET x.title = 'cat quokka' RETURN id(x)").rows.scalar()
            g.command("optimize")
            self.assertIn(b"quokka", self.index_files(path))
            self.assertEqual(len(g.query("CALL db.index.fulltext.queryNodes('words', 'quokka')")),
                             1)
            commits.append(g.log(1)[0].id)
            g.command("erase", node=["B", name], yes=True)
            self.assertNotIn(b"quokka", self.index_files(path))
        return commits

    def index_files(self, path):
        return b"".join(file.read_bytes() for file in path.glob("projections/text/*.seg"))

    def history(self, graphs):
        rows, past = {}, []
        for step in range(60):
            action = self.chance.randrange(10) if step > 10 else 9
            if step == 35:
                self.check_past(graphs, (self.erase(graphs), rows))
            elif action == 0 and step < 50:
                for g in graphs:
                    g.command("optimize")
            elif action == 1:
                rows = self.merge(graphs, rows)
            elif action == 2:
                with graphs[0].transaction() as one, graphs[1].transaction() as other:
                    for _ in range(3):
                        self.check([one.execute, other.execute], rows, self.edit(rows, range(30)))
            else:
                self.write(graphs, rows)
            self.check([g.query for g in graphs], rows)
            if step > 10:
                past.append(([g.log(1)[0].id for g in graphs], dict(rows)))
                self.check_past(graphs, self.chance.choice(past))
        return past

    def check_past(self, graphs, version):
        self.check([g.at(c).query for g, c in zip(graphs, version[0], strict=True)], version[1])

    def test_random_histories(self):
        token = self.cli("identity", "add-token", "ids", "--actor", "ada")
        (self.folder / "policy.yaml").write_text(POLICY)
        for seed in range(int(os.environ.get("BRAID_SEARCH_SEEDS", "1"))):
            self.seed, self.chance = seed, random.Random(seed)
            self.paths = [self.folder / f"{name}{seed}" for name in ("typed", "open")]
            with (braid.init(self.paths[0], TYPED + INDEXES) as typed,
                  braid.init(self.paths[1], "schemaless" + INDEXES) as schemaless):
                past = self.history([typed, schemaless])
            servers = [self.serve(path, "--identities", "ids", "--policy", "policy.yaml")
                       for path in self.paths]
            restricted = [self.enterContext(braid.open(each.url, token=token)) for each in servers]
            for commits, rows in past[::-3]:
                self.check_past(restricted,
                                (commits, {k: r for k, r in rows.items() if r["level"] < 2}))


if __name__ == "__main__":
    unittest.main()
