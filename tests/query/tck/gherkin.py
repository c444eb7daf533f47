# SPDX-License-Identifier: Apache-2.0
"""Reads the part of Gherkin that the TCK uses. Any other line is an error."""

import dataclasses
import itertools
import re
import textwrap


@dataclasses.dataclass
class Step:
    text: str
    block: str = ""
    table: list = dataclasses.field(default_factory=list)


@dataclasses.dataclass
class Case:
    # FEATURE:SCENARIO, or FEATURE:SCENARIO:ROW for a row of Examples; both count from 1.
    name: str
    title: str
    steps: list


def cells(line):
    escapes = {"n": "\n", "|": "|", "\\": "\\"}
    return [re.sub(r"\\([n|\\])", lambda match: escapes[match[1]], cell.strip())
            for cell in re.findall(r"((?:[^|\\]|\\.)*)\|", line[1:])]


def substituted(step, row):
    def fill(text):
        return re.sub(r"<([^<>]+)>", lambda match: row.get(match[1], match[0]), text)

    return Step(fill(step.text), fill(step.block), [list(map(fill, line)) for line in step.table])


def read_cases(feature, text):
    background = steps = []
    table = []
    scenarios = []
    lines = iter(text.removeprefix("\ufeff").replace("\r\n", "\n").split("\n"))
    for line in map(str.strip, lines):
        if line.startswith("Scenario"):
            steps = list(background)
            scenarios.append((line.partition(":")[2].strip(), steps, []))
        elif line.startswith("Examples:"):
            table = []
            scenarios[-1][2].append(table)
        elif line.startswith(("Given ", "When ", "Then ", "And ")):
            steps.append(Step(line.partition(" ")[2]))
            table = steps[-1].table
        elif line.startswith("|"):
            table.append(cells(line))
        elif line == '"""':
            block = itertools.takewhile(lambda inner: inner.strip() != '"""', lines)
            steps[-1].block = textwrap.dedent("\n".join(block))
        elif line and not line.startswith(("#", "@", "Feature:", "Background:")):
            raise ValueError(f"{feature}: cannot read {line!r}")

    for number, (title, steps, examples) in enumerate(scenarios, 1):
        if not examples:
            yield Case(f"{feature}:{number}", title, steps)
        rows = [dict(zip(header, row, strict=True)) for header, *body in examples for row in body]
        for index, row in enumerate(rows, 1):
            filled = [substituted(step, row) for step in steps]
            yield Case(f"{feature}:{number}:{index}", title, filled)
