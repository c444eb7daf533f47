# SPDX-License-Identifier: Apache-2.0
"""Tells .gq from Cypher, and completes a .gq statement that lacks its declaration."""

import re
from typing import Literal

from ._backend import Params
from ._braid import declare_gq
from .errors import Error

Language = Literal["cypher", "gq", "sql", "graphql", "sparql"]

_SPACE = r"(?:[\s\ufeff]|//[^\n]*|/\*.*?\*/)*+"
_START = rf"{_SPACE}(?:(?:explain|profile)\s{_SPACE})?"
_GQ = re.compile(
    rf"{_START}(?:query\b|branch\b|(match{_SPACE}\{{|(?:insert|update|delete)\s))", re.S)
_OTHER_LANGUAGE = re.compile(r"\s*(select|prefix|ask|construct|mutation|\{)", re.I)


class Source:
    __slots__ = ("is_wrapped", "lang", "text")

    def __init__(self, text: str, lang: str | None, params: Params | None) -> None:
        match = _GQ.match(text) if lang in (None, "gq") else None
        self.lang = lang or ("gq" if match else "cypher")
        self.is_wrapped = bool(match and match[1])
        self.text = declare_gq(text, params) if self.is_wrapped else text

    def locate(self, error: Error) -> None:
        """Refers the error to the caller's text, and shows the line in the traceback."""
        if error.line is None or error.column is None:
            return
        if self.lang == "cypher" and _OTHER_LANGUAGE.match(self.text):
            error.details["remedy"] = 'pass lang="sql", "sparql" or "graphql"'
        for line in self.text.split("\n")[error.line - 1:error.line]:
            start = max(error.column - 60, 0)
            error.add_note(f"  {line[start:start + 100]}\n  {'^':>{error.column - start}}")
        error.line = max(error.line - self.is_wrapped, 1)
