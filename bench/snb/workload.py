# SPDX-License-Identifier: Apache-2.0
"""The reads and writes of the benchmark, as the steps that systems.py describes."""

import dataclasses
import itertools
import random
import re
from collections.abc import Iterator
from pathlib import Path

from systems import Json

# Each run of a query takes the next value of its parameters. The persons have from 3 to 60 friends.
PERSONS = [933, 26388279067047, 2199023256077]
PARAMETERS: dict[str, list[object]] = {
    "personId": [*PERSONS],
    "person1Id": [*PERSONS],
    "person2Id": [15393162789417, 24189255812660, 4398046512201],
    "messageId": [618475290624, 1030792151049, 481036581192],
    "firstName": ["John", "Jose", "Rahul"],
    "tagName": ["Augustine_of_Hippo", "Napoleon", "Genghis_Khan"],
    "tagClassName": ["Artist", "Monarch", "OfficeHolder"],
    "countryName": ["China", "India", "Germany"],
    "countryXName": ["Angola", "Chile", "Laos"],
    "countryYName": ["Colombia", "Sweden", "Scotland"],
    "startDate": [1293840000000, 1296518400000, 1298937600000],
    "endDate": [1341100800000, 1343779200000, 1346457600000],
    "minDate": [1341100800000, 1343779200000, 1346457600000],
    "maxDate": [1325376000000, 1328054400000, 1330560000000],
    "month": [3, 5, 11],
    "workFromYear": [2009, 2010, 2011],
}
# With these, the second to fourth run all have parameters that the process has not seen.
SECOND_RUN: dict[str, object] = {
    "personId": 4398046512201, "person1Id": 4398046512201, "person2Id": PERSONS[1],
    "messageId": 962072678899, "firstName": "Carlos", "tagName": "Muammar_Gaddafi",
    "tagClassName": "MusicalArtist", "countryName": "Japan", "countryXName": "Peru",
    "countryYName": "Brazil", "startDate": 1301616000000, "endDate": 1349049600000,
    "minDate": 1349049600000, "maxDate": 1333238400000, "month": 7, "workFromYear": 2012,
}
EITHER = ":Post|Comment)"
NEW_IDS = 1 << 52


@dataclasses.dataclass(frozen=True)
class Query:
    title: str
    text: str

    @property
    def names(self) -> list[str]:
        return sorted(set(re.findall(r"\$(\w+)", self.text)))

    def steps(self) -> list[Json]:
        """One step for each set of parameters."""
        return [{"text": self.text,
                 "parameters": {name: PARAMETERS[name][i] for name in self.names}}
                for i in range(len(PERSONS) if self.names else 1)]

    def next_steps(self) -> list[Json]:
        """The three runs that follow a first one with the last of steps()."""
        second = {"text": self.text, "parameters": {name: SECOND_RUN[name] for name in self.names}}
        return [second, *(2 * self.steps())[:2]]

    def halves(self) -> list["Query"]:
        """For a count over two labels, the two counts that add up to it."""
        if EITHER not in self.text or not self.text.endswith("RETURN count(*) AS n"):
            return []
        return [Query(self.title, self.text.replace(EITHER, label))
                for label in (":Post)", ":Comment)")]


def own_queries(suite: str) -> list[Query]:
    text = (Path(__file__).parent / f"{suite}.cypher").read_text(encoding="utf-8")
    return [Query(*found) for found in re.findall(r"\n\n// (.*)\n([^;]*);", text)]


class Writes:
    """A repeatable series of commits to the tables that the queries read most."""

    def __init__(self, data: Path) -> None:
        self.schema = (data / "schema.cypher").read_text()
        self.chance = random.Random(1)
        self.new_ids = itertools.count(NEW_IDS, 2)
        self.ids: dict[str, list[int]] = {}
        for table in ("Person", "Post", "Forum", "Tag"):
            with (data / f"{table}.csv").open(encoding="utf-8") as lines:
                self.ids[table.lower()] = [int(line.partition("|")[0])
                                           for line in itertools.islice(lines, 1, 20_000)]

    def edge(self, source: str, target: str) -> str:
        name = re.findall(rf"table (\w+) \(.*FROM {source} TO {target}\b", self.schema)[0]
        return f"-[:{name}]->"

    def step(self, text: str) -> Json:
        values = {name: self.chance.choice(ids) for name, ids in self.ids.items()}
        values["new"] = next(self.new_ids)
        return {"text": text, "write": True, "timed": False,
                "parameters": {name: value for name, value in values.items() if f"${name}" in text}}

    def activity(self) -> Json:
        """A new person makes a friend, joins a forum and posts, and the friend replies."""
        edge = self.edge
        return self.step(
            "MATCH (a:Person {id: $person}), (f:Forum {id: $forum}), (t:Tag {id: $tag}) "
            "CREATE (b:Person {id: $new}), (p:Post {id: $new}), (c:Comment {id: $new + 1}), "
            f"(a){edge('Person', 'Person')}(b), (f){edge('Forum', 'Person')}(b), "
            f"(f){edge('Forum', 'Post')}(p), (p){edge('Post', 'Person')}(b), "
            f"(p){edge('Post', 'Tag')}(t), (a){edge('Person', 'Post')}(p), "
            f"(c){edge('Comment', 'Post')}(p), (c){edge('Comment', 'Person')}(a), "
            f"(c){edge('Comment', 'Tag')}(t)")

    def mixture(self) -> Iterator[Json]:
        """Of ten commits, one is an activity, one deletes, one updates, and seven add an edge."""
        match = "MATCH (a:Person {id: $person}), "
        like = f"{match}(p:Post {{id: $post}}) CREATE (a){self.edge('Person', 'Post')}(p)"
        join = f"{match}(f:Forum {{id: $forum}}) CREATE (f){self.edge('Forum', 'Person')}(a)"
        contains = self.edge("Forum", "Post").replace("[", "[r")
        delete = f"MATCH (:Forum){contains}(:Post {{id: $post}}) DELETE r"
        update = "MATCH (p:Post {id: $post}) SET p.browserUsed = 'Lynx'"
        if "browserUsed" not in self.schema:  # LSQB has no properties
            update = like
        while True:
            yield self.activity()
            yield from map(self.step, [delete, update, *[like] * 4, *[join] * 3])
