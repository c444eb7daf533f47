# SPDX-License-Identifier: Apache-2.0
"""Writes Markdown that GitHub and Python-Markdown render alike."""

import re
from collections.abc import Iterable, Sequence

_SPAN = re.compile(r"(`[^`\n]+`)")
_FLAG = re.compile(r"(?<![\w`-])(--[a-z][a-z0-9-]*)")
_SPECIAL = re.compile(r"[\\*\[\]`]|(?<![^\W_])_|_(?![^\W_])")
_ENTITIES = {ord("&"): "&amp;", ord("<"): "&lt;", ord("$"): "&#36;", ord("~"): "&#126;"}


class SourceError(Exception):
    """The product or its source has a form that the generator cannot describe."""


def code(text: str) -> str:
    return f"`` {text} ``" if "`" in text else f"`{text}`"


def codes(texts: Iterable[str]) -> str:
    return ", ".join(map(code, texts))


def escape(text: str) -> str:
    """Plain text as Markdown. Its code spans stay, and the options that it names become code."""
    parts = _SPAN.split(" ".join(text.split()))
    parts[::2] = (_FLAG.sub(r"`\1`", _SPECIAL.sub(r"\\\g<0>", part.translate(_ENTITIES)))
                  for part in parts[::2])
    return "".join(parts)


def sentence(text: str) -> str:
    """As `escape`, with a full stop."""
    text = escape(text)
    return text + "." if text and not text.endswith((".", "?", ":")) else text


def anchor(heading: str) -> str:
    """The anchor that GitHub gives to a heading."""
    return re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-")


def link(heading: str, text: str | None = None, page: str = "") -> str:
    return f"[{text or code(heading)}]({page}#{anchor(heading)})"


def table(columns: Sequence[str], rows: Iterable[Sequence[str]]) -> str:
    """Omits the columns that are empty. Without rows, the result is empty."""
    body = list(rows)
    used = [index for index in range(len(columns)) if any(row[index] for row in body)]
    lines = ["| " + " | ".join(row[index].replace("|", r"\|") for index in used) + " |"
             for row in (columns, *body)]
    return "\n".join([lines[0], "|---" * len(used) + "|", *lines[1:]]) if body else ""


def fenced(language: str, text: str) -> str:
    return f"```{language}\n{text}\n```" if text else ""


class Page:
    def __init__(self, title: str, source: str, *introduction: str) -> None:
        self._blocks: list[str] = []
        self._anchors: set[str] = set()
        self.heading(1, title)
        self.add(*introduction, f"*`tools/write_reference` generates this page from {source}. "
                                "Do not edit it.*")

    def heading(self, level: int, text: str) -> None:
        if anchor(text) in self._anchors:
            raise SourceError(f"two headings have the anchor #{anchor(text)}")
        self._anchors.add(anchor(text))
        self.add(f"{'#' * level} {text}")

    def add(self, *blocks: str) -> None:
        self._blocks += filter(None, blocks)

    def text(self) -> str:
        return "\n\n".join(self._blocks) + "\n"
