# SPDX-License-Identifier: Apache-2.0
"""Braid's own Cypher procedures behave as records/cypher says, with and without a schema."""

import logging
import re
import unittest
from typing import Any

import braid
from expressions import described, evaluate
from recorded_case import Place, RecordedCase, Variant
from transcript import Step

# The people of fixture/rows.jsonl, with the ids that their keys give them there.
SCHEMALESS_ROWS = """\
{"type":"Person","id":"Ann","data":{"name":"Ann","age":30}}
{"type":"Person","id":"Bob","data":{"name":"Bob","age":40}}
{"edge":"Knows","id":"ab","from":"Ann","to":"Bob","data":{"since":2000}}
"""


class Text(str):
    """Is printed without quotes."""

    def __repr__(self) -> str:
        return str(self)


def receipt_line(receipt: braid.Receipt) -> str:
    return f"receipt {receipt.commit}, version {receipt.version}" + ", replayed" * receipt.replayed


def result_lines(rows: braid.Rows) -> list[str]:
    lines = [described(row) for row in rows.to_dicts()] or [f"no rows of {list(rows.columns)}"]
    return lines + ([receipt_line(rows.receipt)] if rows.receipt else [])


class Client:
    """Runs the steps of one variant, and notes which procedures have returned a row."""

    def __init__(self, place: Place, location: str) -> None:
        self.place, self.location = place, location
        self.handles: dict[str, braid.Graph] = {}
        self.transaction: braid.Transaction | None = None
        self.called_alone: set[str] = set()
        self.called_in_transaction: set[str] = set()

    def graph(self, actor: str = "ada") -> braid.Graph:
        if actor not in self.handles:
            caller = {"token": f"token-{actor}"} if "://" in self.location else {"actor": actor}
            self.handles[actor] = self.place.case.enterContext(braid.open(self.location, **caller))
        return self.handles[actor]

    def run(self, step: Step) -> str:
        names = {"graph": self.graph(), "answer": lambda: self.answer(step)}
        return evaluate(self.place, step if step.line.startswith(">>>") else Step("answer()"),
                        names)

    def answer(self, step: Step) -> Text | None:
        try:
            lines = self.execute(step)
        except braid.Error as error:
            lines = [f"{error.code} at {error.line}:{error.column}: {error.message}"]
            lines += [described(error.details)] if error.details else []
        return Text("\n".join(lines)) if lines else None

    def execute(self, step: Step) -> list[str]:
        graph = self.graph(step.option("actor") or "ada")
        if branch := step.option("on"):
            graph = graph.on(branch)
        if revision := step.option("at"):
            graph = graph.at(revision)
        write: dict[str, Any] = dict(each.split(": ", 1) for each in step.marked(">"))
        if step.line == "BEGIN":
            self.transaction = graph.transaction(**write)
            return []
        if step.line in ("COMMIT", "ROLLBACK"):
            ending, self.transaction = self.transaction, None
            try:
                return [receipt_line(ending.commit())] if step.line == "COMMIT" else []
            finally:
                ending.rollback()
        text = "\n".join([step.line, *step.marked("...")])
        if self.transaction and step.option("outside") is None:
            rows, called = self.transaction.execute(text), self.called_in_transaction
        else:
            rows, called = graph.execute(text, lang="cypher", **write), self.called_alone
        if rows:
            called.update(re.findall(r"\bCALL ([\w.]+)", text))
        return result_lines(rows)


class Procedures(RecordedCase):
    def test_every_procedure_is_recorded(self) -> None:
        logging.getLogger("braid").disabled = True
        typed, schemaless = Place(self, "typed"), Place(self, "schemaless")
        served = Place(self, "url").serve()
        (schemaless.folder / "rows.jsonl").write_text(SCHEMALESS_ROWS)
        with braid.init(schemaless.folder / "free", actor="ada") as graph:
            graph.load(schemaless.folder / "rows.jsonl")
        clients = {"typed": Client(typed, str(typed.folder / "graph")),
                   "schemaless": Client(schemaless, str(schemaless.folder / "free")),
                   "url": Client(served, served.url)}

        self.replay("cypher/procedures",
                    [Variant(name, each.place, each.run) for name, each in clients.items()])

        for variant, client in clients.items():
            listed = client.graph().query("SHOW PROCEDURES YIELD name, signature", lang="cypher")
            # A derived procedure yields what the transcripts of its command have.
            own = {name for name, signature in listed
                   if name.startswith("braid.") and not signature.endswith("(value :: MAP)")}
            self.assertEqual(own - client.called_alone, set(), variant)
            self.assertEqual(own - client.called_in_transaction, set(), variant)


if __name__ == "__main__":
    unittest.main()
