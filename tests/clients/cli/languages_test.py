# SPDX-License-Identifier: Apache-2.0
"""The five languages share one graph, and none of them stores its text."""

import json
import unittest

from graph_case import GraphCase, node

# Each adds a person named after the language, who knows Ann. "hushed" marks what is not data.
WRITES = {
    "gq": """// hushed comment
        query hushed_name($hushed_p: String) {
          insert Person { name: "by_gq", age: 1 } insert Knows { from: "by_gq", to: "Ann" }
          update Person set { age: 0 } where name = $hushed_p }""",
    "cypher": """// hushed comment
        MATCH (hushed_v:Person {name: 'Ann'}) WHERE NOT hushed_v.name IN [$hushed_p, 'hushed text']
        CREATE (:Person {name: 'by_cypher', age: 2})-[:Knows]->(hushed_v)
        RETURN size($hushed_p) AS returned""",
    "sql": """-- hushed comment
        INSERT INTO Person (name, age) SELECT 'by_sql', 3 FROM Person hushed_v
          WHERE name = 'Ann' AND name NOT IN ($hushed_p, 'hushed text')""",
    "graphql": """# hushed comment
        mutation hushed_name($hushed_p: String!) {
          returned: createPerson(input: [{name: "by_graphql", age: 4}]) { name }
          createKnows(input: [{from: "by_graphql", to: "Ann"}]) { _id }
          deletePerson(where: {name: {in: [$hushed_p, "hushed text"]}}) }""",
    "sparql": """# hushed comment
        INSERT { node:Person:by_sparql braid:age 5 ; braid:Knows ?hushed_v }
        WHERE { ?hushed_v braid:name "Ann" FILTER (?hushed_p != "hushed text") }""",
}
READS = {
    "gq": "match { $p: Person $q: Person $p knows $q } return { $p.name, $p.age, $q.name }",
    "cypher": "MATCH (p:Person)-[:Knows]->(q) RETURN p.name, p.age, q.name",
    "sql": "SELECT name, age, dst FROM Person JOIN Knows ON src = name",
    "graphql": "{ personList { name age knows { name } } }",
    "sparql": "SELECT ?p ?age ?q { [] braid:name ?p ; braid:age ?age ; braid:Knows/braid:name ?q }",
}
PARAMETERS = json.dumps({"hushed_p": "hushed value"})


class Languages(GraphCase):
    def setUp(self):
        super().setUp()
        self.create(rows=[node("Ann")])
        for language in WRITES:
            self.assertFalse(self.write(language, WRITES[language], language)["replayed"])
        self.json("mutate --lang sql -e", "INSERT INTO Knows (src, dst) VALUES ('by_sql', 'Ann')")

    def write(self, language, text, key):
        return self.json(f"mutate --lang {language} --key {key} --params", PARAMETERS, "-e", text)

    def facts(self, language):
        rows = self.json(f"query --lang {language} -e", READS[language])["rows"]
        if language == "graphql":
            return [(one["name"], one["age"], other["name"])
                    for one in rows[0]["personList"] for other in one["knows"]]
        return [tuple(row.values()) for row in rows]

    def test_each_language_reads_what_the_others_wrote(self):
        expected = [(f"by_{language}", age, "Ann") for age, language in enumerate(WRITES, 1)]
        for language in READS:
            with self.subTest(language):
                self.assertCountEqual(self.facts(language), expected)

    def test_only_data_and_a_digest_are_stored(self):
        log = b"".join(path.read_bytes() for path in self.graph.glob("log/*.seg"))
        for language, text in WRITES.items():
            self.assertTrue(f"by_{language}".encode() in log, "text in the log must be findable")
            self.assertTrue(self.write(language, text, language)["replayed"])
            self.refused("idempotency_conflict", f"mutate --lang {language} --key {language} -e",
                         text, "--params", '{"hushed_p": "hushed other"}')
        self.write("sql", "CREATE TABLE t AS SELECT 1 AS n WHERE $hushed_p <> 'hushed text'", "t")
        # Only a write with a key stores what it returns.
        self.json("mutate --params", PARAMETERS, "-e",
                  "CREATE (:Person {name: 'Bob'}) RETURN $hushed_p AS hushed_column")
        self.assertEqual([path for path in self.graph.rglob("*")
                          if path.is_file() and b"hushed" in path.read_bytes()], [])


if __name__ == "__main__":
    unittest.main()
