# SPDX-License-Identifier: Apache-2.0
"""A tour of the Python package that checks its own results. It needs no other package."""

import pathlib
import tempfile

import braid

SCHEMA = """
node Person { name: String @key, age: I32?, bio: String?, interests: Vector(2)? }
edge Knows: Person -> Person
"""
PEOPLE = [
    {"name": "Ada", "age": 36, "bio": "Writes compilers", "interests": [1.0, 0.0]},
    {"name": "Bob", "age": 41, "bio": "Tests databases", "interests": [0.0, 1.0]},
    {"name": "Cy", "age": 29, "bio": "Draws maps", "interests": [0.6, 0.6]},
]
KNOWS = [{"from": "Ada", "to": "Bob"}, {"from": "Bob", "to": "Cy"}]
SET_AGE = "MATCH (p:Person {name: $name}) SET p.age = $age"


def show(step: str, actual: object, expected: object) -> None:
    print(f"{step}: {actual}")
    if actual != expected:
        raise SystemExit(f"expected {expected}")


def tour(graph: braid.Graph) -> None:
    loaded = graph.load({"Person": PEOPLE, "Knows": KNOWS})
    show("Nodes and edges loaded", (loaded.nodes_inserted, loaded.edges_inserted), (3, 2))

    reached = graph.query("MATCH (:Person {name: $name})-[:Knows*]->(p) "
                          "RETURN p.name AS name ORDER BY name", {"name": "Ada"})
    show("Ada reaches", [row.name for row in reached], ["Bob", "Cy"])

    draft = graph.create_branch("draft")
    draft.mutate(SET_AGE, {"name": "Bob", "age": 42})
    show("The branch changed", [(row.id, row.changed) for row in draft.diff("main")],
         [("Bob", ["age"])])

    graph.mutate(SET_AGE, {"name": "Bob", "age": 40})
    merged = graph.merge(draft, resolve=lambda conflict: max(conflict.ours, conflict.theirs))
    show("Conflicts resolved", len(merged.conflicts), 1)
    age = "MATCH (p:Person {name: 'Bob'}) RETURN p.age"
    show("Bob's age", graph.query(age).scalar(), 42)
    show("Before the merge", graph.at("HEAD~1").query(age).scalar(), 40)

    hits = graph.search("Person", "compiler", text_property="bio")
    show("Text search", [hit.node["name"] for hit in hits], ["Ada"])
    hits = graph.search("Person", vector=[0.1, 0.9], vector_property="interests", limit=2)
    show("Vector search", [hit.node["name"] for hit in hits], ["Bob", "Cy"])


if __name__ == "__main__":
    with (tempfile.TemporaryDirectory() as folder,
          braid.init(pathlib.Path(folder, "team.braid"), SCHEMA) as team):
        tour(team)
    print("The tour is complete.")
