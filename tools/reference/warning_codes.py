# SPDX-License-Identifier: Apache-2.0
"""warnings.md, from the table of warnings in the source."""

import re
from typing import NamedTuple

from reference.markdown import Page, SourceError, code, table
from reference.product import ROOT, Product

_HEADER = "src/base/util/warning_codes.h"
_ROW = re.compile(r'\{"(\w+)",\s+k(\w+),\s+"(\w*)",\s+"([^"]*)"(?:,\s+\{"(\w+)")?')
_CLASSES = {
    "Note": "note",
    "Exception": "note, by exception",
    "Doubt": "doubt, refused",
    "OpenDoubt": "doubt",
}


class Row(NamedTuple):
    code: str
    kind: str
    option: str
    summary: str
    category: str


def sections() -> dict[str, list[Row]]:
    """Returns the rows under the titles that the comments of the table give them."""
    text = (ROOT / _HEADER).read_text("utf-8").partition("kRows[] = {")[2]
    parts = re.split(r"(?m)^ +// (.*)\.$", text)
    found = {title: [Row(*row) for row in _ROW.findall(rows)]
             for title, rows in zip(parts[1::2], parts[2::2], strict=True)}
    if sum(map(len, found.values())) != len(re.findall(r"\bk(?:Note|Exception|\w*Doubt),", text)):
        raise SourceError(f"a row of {_HEADER} has an unknown form")
    return found


def write(_product: Product) -> str:
    page = Page(
        "Warning codes", f"`{_HEADER}`",
        "Every warning has one of these codes. [Warnings](../user/interfaces/errors.md#warnings) "
        "explains the classes, and where each interface shows them. The option settles a doubt, or "
        "confirms the reading of a note.")
    for title, rows in sections().items():
        page.heading(2, title)
        page.add(table(["Code", "Class", "Meaning", "Option"], (
            [code(row.code), _CLASSES[row.kind],
             row.summary + f" Its category over Bolt is `{row.category}`." * bool(row.category),
             code("--" + row.option.replace("_", "-")) if row.option else ""] for row in rows)))
    return page.text()
