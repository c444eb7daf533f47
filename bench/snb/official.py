# SPDX-License-Identifier: Apache-2.0
"""Reads LDBC's own query texts from a checkout, and writes the data in the schema that they use.

The interactive queries take times as milliseconds, and the BI queries as date-times. The data has
no e-mail addresses or languages of persons, so those properties are null.
"""

import collections
import datetime
import re
from pathlib import Path
from typing import Any

import dataset
from workload import Query

FILES = {"interactive": r"interactive-(complex|short)-(\d+)", "bi": r"(bi)-(\d+)"}
# Both peers let `CASE r WHEN null` match a null in the first, unlike openCypher. In the second they
# count every like in the graph for one person.
WRONG_IN_PEERS = {"short 7", "bi 13"}
Rows = list[list[str]]


def with_ties_ordered(title: str, rows: list[list[Any]]) -> list[list[Any]]:
    """One query orders its paths by weight alone."""
    return sorted(rows, key=lambda row: (-row[1], row[0])) if title == "complex 14" else rows


def queries(suite: str, checkouts: list[Path]) -> list[Query]:
    """Leaves out the queries that call Neo4j's plug-ins. BI queries use their sample parameters."""
    found = {(name[1], int(name[2])): path
             for checkout in checkouts for path in checkout.glob("*/queries/*.cypher")
             if (name := re.fullmatch(FILES[suite], path.stem))}
    out = []
    for (kind, number), path in sorted(found.items()):
        header, _, text = path.read_text(encoding="utf-8").partition("*/")
        text = re.sub(r"//.*", "", text).strip()
        if suite == "bi":
            for name, value in re.findall(r"(\w+): (\[.*\]|datetime\(.*?\)|'.*?'|\d+)", header):
                text = re.sub(rf"\${name}\b", value, text)
        if not re.search(r"\b(apoc|gds)\.", text):
            out.append(Query(f"{kind} {number}", text))
    return out


def time_text(digits: str, suite: str) -> str:
    """Generated times can have more than 59 minutes or seconds, which carry over."""
    clock = digits[8:] or "000000000"
    time = datetime.datetime.fromisoformat(digits[:8]) + datetime.timedelta(
        hours=int(clock[:2]), minutes=int(clock[2:4]), milliseconds=int(clock[4:]))
    if suite == "bi":
        return time.isoformat(timespec="milliseconds") + "Z"
    return str(round(time.replace(tzinfo=datetime.UTC).timestamp() * 1000))


def read_table(source: Path, table: dataset.Table, suite: str) -> Rows:
    """Also gives the table's properties their official types."""
    text = (source / f"{table.type_name}.csv").read_text(encoding="utf-8")
    rows = [line.split("|") for line in text.split("\n")[1:-1]]
    for i, (name, _) in enumerate(table.properties):
        if name.endswith("Date") or name == "birthday":
            table.properties[i] = (name, "TIMESTAMP" if suite == "bi" else "INT64")
            for row in rows:
                row[len(table.ends) + i] = time_text(row[len(table.ends) + i], suite)
    if table.name == "Person":
        table.properties += [("email", "STRING"), ("speaks", "STRING")]
        rows = [[*row, "", ""] for row in rows]
    return rows


def write_rows(path: Path, header: list[str], rows: Rows) -> None:
    path.write_text("".join("|".join(row) + "\n" for row in [header, *rows]), encoding="utf-8")


def write(source: Path, suite: str, folder: Path) -> None:
    """Converts a folder of dataset.write() to another of the same form."""
    folder.mkdir(parents=True, exist_ok=True)
    labels: dict[tuple[str, str], str] = {}
    tables: dict[str, dataset.Table] = {}
    parts: dict[str, dict[tuple[str, ...], Rows]] = collections.defaultdict(dict)
    for table in dataset.tables_of(source):
        names = [name for name, _ in table.properties]
        verb = "".join(word for word in table.name.split("_") if word[0].islower())
        name = re.sub("([A-Z])", r"_\1", verb).upper() or table.name
        for row in read_table(source, table, suite):
            if "label" in names:  # places and organisations
                name = labels[table.name, row[0]] = row[names.index("label")]
            pair = tuple(labels.get(end, end[0]) for end in zip(table.ends, row, strict=False))
            parts[name].setdefault(pair, []).append(row)
            tables[name] = table
    ours, theirs, copies = ["interface Message { }"], [], []
    for name, table in tables.items():
        names = [name for name, _ in table.properties]
        columns = [f"{column} {kind}" for column, kind in table.properties]
        members = "{" + table.declaration().partition("{")[2].strip()
        if not table.ends:
            interface = " implements Message" if name in ("Post", "Comment") else ""
            ours.append(f"node {name}{interface} {members}")
            theirs.append(f"create node table {name} ({', '.join(columns)}, PRIMARY KEY (id));")
            copies.append(f"COPY {name} FROM \"./{name}.csv\" (HEADER=true, DELIM='|');")
            write_rows(folder / f"{name}.csv", names, parts[name][()])
            continue
        ours.append(f"edge {name}: {', '.join(map(' -> '.join, parts[name]))} {members}")
        pairs = [f"FROM {start} TO {end}" for start, end in parts[name]]
        theirs.append(f"create rel table {name} ({', '.join(pairs + columns)});")
        write_rows(folder / f"{name}.csv", ["from_type", "to_type", "from", "to", *names],
                   [[*pair, *row] for pair, rows in parts[name].items() for row in rows])
        for (start, end), rows in parts[name].items():
            write_rows(folder / f"{name}-{start}-{end}.txt", ["from", "to", *names], rows)
            copies.append(f"COPY {name} FROM \"./{name}-{start}-{end}.txt\" (file_format='csv', "
                          f"HEADER=true, DELIM='|', from='{start}', to='{end}');")
    for file, lines in (("schema.pg", ours), ("schema.cypher", theirs), ("copy.cypher", copies)):
        (folder / file).write_text("\n".join(lines) + "\n")
