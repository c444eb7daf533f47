# SPDX-License-Identifier: Apache-2.0
"""The names of the query languages, and the line of a statement in a traceback."""

from typing import Literal

from .errors import Error

Language = Literal["cypher", "gq", "sql", "graphql", "sparql"]


def show_line(error: Error, text: str) -> None:
    if error.line is None or error.column is None:
        return
    for line in text.split("\n")[error.line - 1:error.line]:
        start = max(error.column - 60, 0)
        error.add_note(f"  {line[start:start + 100]}\n  {'^':>{error.column - start}}")
