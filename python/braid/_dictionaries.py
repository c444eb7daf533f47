# SPDX-License-Identifier: Apache-2.0
"""Writes dictionaries as lines of extended JSON, in which a missing key differs from null."""

import numbers
from decimal import Decimal
from typing import Any

from ._backend import Options
from ._braid import to_json

_PLAIN_DIGITS_MAX = 100


def _is_nan(value: Any) -> bool:
    return isinstance(value, numbers.Real) and value != value


def _without_missing(rows: list[Options]) -> list[Options]:
    """In a column with values but no numbers, NaN is how pandas marks a missing one."""
    rows = [dict(row) for row in rows]
    for name in {name for row in rows for name, value in row.items() if _is_nan(value)}:
        present = [row[name] for row in rows
                   if row.get(name) is not None and not _is_nan(row[name])]
        if present and all(isinstance(value, bool) or not isinstance(value, numbers.Number)
                           for value in present):
            for row in rows:
                if _is_nan(row.get(name)):
                    row[name] = None
    return rows


def cell_json(value: Any) -> bytes:
    """A Decimal keeps its digits."""
    if isinstance(value, Decimal) and value.is_finite():
        return format(value, "f" if abs(value.adjusted()) < _PLAIN_DIGITS_MAX else "e").encode()
    return to_json(value, True)


def _line(row: Options) -> bytes:
    if Decimal not in map(type, row.values()):
        return to_json(row, True)
    return b"{%b}" % b",".join(to_json(name, False) + b":" + cell_json(value)
                               for name, value in row.items())


def json_lines(rows: list[Options]) -> bytes:
    text = b"\n".join(map(_line, rows))
    return b"\n".join(map(_line, _without_missing(rows))) if b'{"$float"' in text else text
