# SPDX-License-Identifier: Apache-2.0
"""Writes a data set of npm kuzu's package, or a larger graph of its shape, for both databases.

A larger graph has several generations of each person, forum and message, and one of everything
else. Every generation repeats each edge. Four in ten lead into another generation, drawn from
a Zipf distribution, so degrees are more skewed than in the original. Times, addresses and texts are
new in each generation; names, browsers and other categories keep their distribution.
"""

import dataclasses
import random
import re
from collections.abc import Iterator
from pathlib import Path

GROWING = {"Person", "Forum", "Post", "Comment"}
TYPES = {"INT64": "I64", "INT32": "I32", "STRING": "String", "TIMESTAMP": "DateTime"}
GENERATION_IDS = 1 << 46


@dataclasses.dataclass
class Table:
    name: str
    ends: list[str]
    properties: list[tuple[str, str]]
    body: str

    @property
    def type_name(self) -> str:
        return "".join(word[0].upper() + word[1:] for word in self.name.split("_"))

    def declaration(self) -> str:
        members = [f"{name}: {TYPES[kind.upper()]}" + (" @key" if name == "id" else "?")
                   for name, kind in self.properties]
        head = f"node {self.type_name}"
        if self.ends:
            head = f"edge {self.type_name}: {self.ends[0]} -> {self.ends[1]}"
        return f"{head} {{ {'  '.join(members)} }}\n"

    def kuzu_declaration(self) -> str:
        return f"create {'rel' if self.ends else 'node'} table {self.name} ({self.body});\n"


def tables_of(source: Path) -> Iterator[Table]:
    for name, body in re.findall(r"table (\w+) \((.*)\);", (source / "schema.cypher").read_text()):
        ends = re.match(r"FROM (\w+) TO (\w+)", body, re.IGNORECASE)
        properties = re.findall(r"(\w+) (int64|int32|string)", body, re.IGNORECASE)
        # Neither database checks multiplicities.
        yield Table(name, list(ends.groups()) if ends else [], properties,
                    re.sub(r", (MANY_ONE|ONE_MANY)", "", body))


def columns_of(source: Path, table: Table) -> list[list[str]]:
    copies = (source / "copy.cypher").read_text()
    rows = [line.split("|")
            for file in re.findall(rf'COPY {table.name} FROM ".*/(.*)"', copies, re.IGNORECASE)
            for line in (source / file).read_text(encoding="utf-8").split("\n")
            if line[:1].isdigit()]
    return [[cell.strip() for cell in column] for column in zip(*rows, strict=True)]


def new_values(name: str, values: list[str], generation: int, chance: random.Random) -> list[str]:
    if name == "id":
        return [str(int(value) + generation * GENERATION_IDS) for value in values]
    if name.endswith("Date"):  # the digits of a day, followed by nine for the time
        return [f"{value[:8]}{chance.getrandbits(27):09}" for value in values]
    if name == "locationIP":
        return [f"{value}{generation}" for value in values]
    if name == "imageFile":
        return [value and f"photo{chance.getrandbits(40)}.jpg" for value in values]
    if name not in ("content", "title"):
        return values
    words = " ".join(values).split()
    return [" ".join([value.partition(" ")[0], *chance.choices(words, k=value.count(" "))])
            for value in values]


def edge_ends(table: Table, ends: list[list[str]], scale: int,
              chance: random.Random) -> Iterator[list[list[str]]]:
    """The end with more distinct nodes stays in its generation, which keeps multiplicities."""
    sizes = [len(set(ids)) * (end in GROWING) for end, ids in zip(table.ends, ends, strict=True)]
    numbers = [list(map(int, ids)) for ids in ends]
    zipf = [1 / (rank + 1) for rank in range(scale)]
    for generation in range(scale):
        out = list(ends)
        for side, ids in enumerate(numbers):
            if sizes[side] == 0:
                continue
            generations = [generation] * len(ids)
            if side != sizes.index(max(sizes)):
                weights = [0.4 * weight / sum(zipf) for weight in zipf]
                weights[generation] += 0.6
                generations = chance.choices(range(scale), weights, k=len(ids))
            out[side] = [str(node + each * GENERATION_IDS)
                         for node, each in zip(ids, generations, strict=True)]
        yield out


def write_table(table: Table, columns: list[list[str]], scale: int, path: Path) -> None:
    chance = random.Random(table.name)
    names = [name for name, _ in table.properties]
    ends = edge_ends(table, columns[:len(table.ends)], scale, chance)
    with path.open("w", encoding="utf-8") as out:
        out.write("|".join((["from", "to"] if table.ends else []) + names) + "\n")
        for generation, made in enumerate(ends):
            for name, values in zip(names, columns[len(table.ends):], strict=True):
                made.append(new_values(name, values, generation, chance) if generation else values)
            out.write("\n".join(map("|".join, zip(*made, strict=True))) + "\n")


def write(source: Path, scale: int, folder: Path) -> None:
    """Writes TYPE.csv for each table, schema.pg, schema.cypher and, last, copy.cypher."""
    folder.mkdir(parents=True, exist_ok=True)
    tables = list(tables_of(source))
    for table in tables:
        grows = GROWING & {table.name, *table.ends}
        write_table(table, columns_of(source, table), scale if grows else 1,
                    folder / f"{table.type_name}.csv")
    (folder / "schema.pg").write_text("".join(table.declaration() for table in tables))
    (folder / "schema.cypher").write_text("".join(table.kuzu_declaration() for table in tables))
    (folder / "copy.cypher").write_text("".join(
        f"COPY {table.name} FROM \"./{table.type_name}.csv\" (HEADER=true, DELIM='|');\n"
        for table in tables))
