#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""The packages that are installed on this Debian machine, and what they depend on, as a graph.

  examples/packages.py FOLDER      writes FOLDER/schema.pg and FOLDER/data.jsonl
"""
import json
import pathlib
import re
import subprocess
import sys

SCHEMA = """\
node Package {
  name: String @key
  version: String
  section: String
  installed_kib: I64
  summary: String @fulltext
}
edge Depends: Package -> Package
edge Recommends: Package -> Package
"""
FIELDS = ["Package", "Version", "Section", "Installed-Size", "binary:Summary", "Provides",
          "Depends", "Recommends"]


def installed():
    """The fields of each installed package."""
    form = "\x1f".join("${%s}" % field for field in ["db:Status-Status", *FIELDS]) + "\x1e"
    text = subprocess.run(["dpkg-query", "--show", "--showformat", form], check=True,
                          capture_output=True, encoding="utf-8").stdout
    for record in text.split("\x1e")[:-1]:
        status, *values = record.split("\x1f")
        if status == "installed":
            yield dict(zip(FIELDS, values))


def names_in(relation):
    """Of "a (>= 1) | b, c:any" a, b and c."""
    return [re.match(r"[^\s(:]+", part.strip()).group() for part in re.split(r"[,|]", relation)
            if part.strip()]


def main():
    if len(sys.argv) != 2:
        sys.exit(__doc__.strip())
    folder = pathlib.Path(sys.argv[1])
    folder.mkdir(parents=True, exist_ok=True)
    packages = {package["Package"]: package for package in installed()}
    providers = {}
    for name, package in packages.items():
        for provided in [name, *names_in(package["Provides"])]:
            providers.setdefault(provided, []).append(name)
    (folder / "schema.pg").write_text(SCHEMA, encoding="utf-8")
    with open(folder / "data.jsonl", "w", encoding="utf-8") as out:
        def write(row):
            print(json.dumps(row, ensure_ascii=False), file=out)

        for name, package in packages.items():
            write({"type": "Package", "data": {
                "name": name, "version": package["Version"], "section": package["Section"],
                "installed_kib": int(package["Installed-Size"] or 0),
                "summary": package["binary:Summary"]}})
        for name, package in packages.items():
            for relation in ["Depends", "Recommends"]:
                for other in sorted({found for wanted in names_in(package[relation])
                                     for found in providers.get(wanted, [])}):
                    write({"edge": relation, "from": name, "to": other})


if __name__ == "__main__":
    main()
