# SPDX-License-Identifier: Apache-2.0
"""Runs the steps of one case. A step that does not hold raises AssertionError."""

import re

from values import canonical, parse

PROCEDURE = re.compile(r"there exists a procedure ([\w.]+)\((.*?)\) :: \((.*?)\) ?:")
FIELD = re.compile(r"(\w+) :: (\w+)")


def require_equal(what, expected, actual):
    if expected != actual:
        raise AssertionError(f"{what} differ\n  expected {expected}\n  actual   {actual}")


class Scenario:
    def __init__(self, driver, graphs):
        self.driver = driver
        self.graphs = graphs
        self.parameters = {}
        self.reply = None
        self.effects = None

    def run(self, steps):
        self.driver.open(procedures=[
            {"name": match[1], "arguments": FIELD.findall(match[2]),
             "results": FIELD.findall(match[3]),
             "rows": [list(map(parse, row)) for row in step.table[1:]]}
            for step in steps if (match := PROCEDURE.fullmatch(step.text))])
        for step in steps:
            self.run_step(step)

    def run_step(self, step):
        text = step.text
        if match := re.fullmatch(r"the (\S+) graph", text):
            self.driver.rows(self.graphs[match[1]])
        elif text == "having executed:":
            self.driver.rows(step.block)
        elif text == "parameters are:":
            self.parameters = {name: parse(value) for name, value in step.table}
        elif text == "executing query:":
            self.execute(step.block)
        elif text == "executing control query:":
            self.reply = self.driver.execute(step.block, self.parameters)
        elif text.startswith("the result should be"):
            self.check_result(step)
        elif text in ("no side effects", "the side effects should be:"):
            expected = {name: int(count) for name, count in step.table if int(count)}
            require_equal("side effects", expected, self.effects)
        elif match := re.fullmatch(r"an? (\w+) should be raised at [\w ]+: (\S+)", text):
            self.check_error(match[1], match[2])
        elif text not in ("an empty graph", "any graph") and not PROCEDURE.fullmatch(text):
            raise ValueError(f"unknown step {text!r}")

    def contents(self):
        found = {"nodes": set(), "relationships": set(), "labels": set(), "properties": set()}
        for [element] in self.driver.rows("MATCH (x) RETURN x UNION ALL MATCH ()-[x]->() RETURN x"):
            kind = "nodes" if element.brackets == "()" else "relationships"
            found[kind].add(element.id)
            found["properties"].update((kind, element.id, name, canonical(value))
                                       for name, value in element.properties.items())
            if kind == "nodes":
                found["labels"].update(element.labels)
        return found

    def execute(self, query):
        before = self.contents()
        self.reply = self.driver.execute(query, self.parameters)
        after = self.contents()
        self.effects = {sign + kind: len(new[kind] - old[kind])
                        for sign, old, new in (("+", before, after), ("-", after, before))
                        for kind in before if new[kind] - old[kind]}

    def check_result(self, step):
        require_equal("errors", None, self.reply.error)
        if step.table:
            require_equal("columns", step.table[0], self.reply.columns)
        sorts_lists = "ignoring element order for lists" in step.text
        arrange = list if ", in order" in step.text else sorted

        def texts(rows):
            return arrange([canonical(cell, sorts_lists) for cell in row] for row in rows)

        expected = [map(parse, row) for row in step.table[1:]]
        require_equal("rows", texts(expected), texts(self.reply.rows))

    def check_error(self, error_class, reason):
        error = self.reply.error or {}
        if error.get("class") != error_class or reason not in ("*", error.get("reason")):
            raise AssertionError(f"expected {error_class} {reason}, got {error or self.reply.rows}")
        require_equal("side effects", {}, self.effects)
