# SPDX-License-Identifier: Apache-2.0
"""Converts a folder of dataset.write() to CSV files for a schemaless graph of the same rows."""

import re
from pathlib import Path

TYPES = {"int64": "long", "int32": "long", "string": "string", "timestamp": "datetime"}


def interfaces_of(data: Path) -> dict[str, str]:
    return dict(re.findall(r"node (\w+) implements (\w+)", (data / "schema.pg").read_text()))


def with_interfaces(text: str, interfaces: dict[str, str]) -> str:
    """Gives the nodes that a statement creates the labels that they have in the typed graph."""
    for name, interface in interfaces.items():
        text = text.replace(f":{name} {{id: $new", f":{name}:{interface} {{id: $new")
    return text


def write(data: Path, folder: Path) -> None:
    """A node's labels are its type and interface. Each node type is an ID space."""
    folder.mkdir(exist_ok=True)
    bodies = dict(re.findall(r"table (\w+) \((.*)\);", (data / "schema.cypher").read_text()))
    interfaces = interfaces_of(data)
    copies = re.findall(r'COPY (\w+) FROM "(.*)" \((.*)\)', (data / "copy.cypher").read_text())
    for name, file, options in copies:
        separator = "|" if "DELIM" in options else ","
        lines = (data / file).read_text(encoding="utf-8").split("\n")[1:-1]
        properties = re.findall(rf"(\w+) ({'|'.join(TYPES)})", bodies[name], re.IGNORECASE)
        header = [f"{column}:{TYPES[kind.lower()]}" for column, kind in properties]
        if ends := (re.search(r"from='(\w+)', to='(\w+)'", options)
                    or re.match(r"FROM (\w+) TO (\w+)", bodies[name], re.IGNORECASE)):
            header = [":TYPE", f":START_ID({ends[1]})", f":END_ID({ends[2]})", *header]
            rows = [[name, line] for line in lines]
        else:
            header = [":LABEL", f":ID({name})", *header]
            labels = f"{name};{interfaces[name]}" if name in interfaces else name
            rows = [[labels, line.partition(separator)[0], line] for line in lines]
        (folder / f"{Path(file).stem}.csv").write_text(
            "".join(separator.join(row) + "\n" for row in [header, *rows]), encoding="utf-8")
