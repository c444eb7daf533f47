# SPDX-License-Identifier: Apache-2.0
"""Shows results and diffs in a notebook. The size of the HTML does not grow with the data."""

import base64
import collections
import html
import itertools
from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import Any

from . import _picture, _sample
from ._braid import Table
from ._changes import Change, Json
from ._values import Edge, Node, Path
from ._vectors import abridged, is_vector

_OtherUpdates = Mapping[tuple[str, str], Sequence[tuple[str, Any, Any]]]
_ROWS_MAX, _COLUMNS_MAX, _CHARACTERS_MAX, _CHANGES_MAX, _PROPERTIES_MAX = 20, 30, 160, 10, 8
_DRAWN_ROWS_MAX = 1000
# Translucent, for light and dark themes. Deletions come first.
_COLOURS = {"deleted": "rgba(230,60,60,.22)", "updated": "rgba(230,170,30,.2)",
            "inserted": "rgba(50,180,90,.2)"}


def _counted(count: int, noun: str) -> str:
    return f"{count:,} {noun}{'s' * (count != 1)}"


def _escaped(text: str) -> str:
    shown = "".join(each if each.isprintable() else repr(each)[1:-1]
                    for each in text[:_CHARACTERS_MAX])
    return html.escape(shown) + "…" * (len(text) > _CHARACTERS_MAX)


def _joined(texts: Iterable[str], separator: str = ", ") -> str:
    """Stops where the cell will be cut."""
    out = ""
    for number, text in enumerate(texts):
        out += separator * (number > 0) + text
        if len(out) > _CHARACTERS_MAX:
            break
    return out


def _literal(value: Any) -> str:
    if isinstance(value, Node | Edge):
        labels = value.labels if isinstance(value, Node) else (value.type,)
        inner = "".join(f":{label}" for label in labels)
        inner = f"{inner} {_literal(value.properties)}".lstrip() if value.properties else inner
        return f"({inner})" if isinstance(value, Node) else f"[{inner}]"
    if isinstance(value, Path):
        steps = (("-{}->{}" if edge.target == node.id else "<-{}-{}").format(
            _literal(edge), _literal(node))
            for edge, node in zip(value.edges, value.nodes[1:], strict=True))
        return _literal(value.nodes[0]) + _joined(steps, "")
    if isinstance(value, Mapping):
        return "{" + _joined(f"{name}: {_literal(item)}" for name, item in value.items()) + "}"
    if isinstance(value, list):
        return repr(abridged(value)) if is_vector(value) else f"[{_joined(map(_literal, value))}]"
    return repr(value[:_CHARACTERS_MAX]) if isinstance(value, str | bytes) else str(value)


def _cell(content: str, style: str = "", tag: str = "td") -> str:
    return f'<{tag} style="text-align:left;vertical-align:top;{style}">{content}</{tag}>'


def _value_cell(value: Any) -> str:
    if value is None:
        return _cell("<i>None</i>", "opacity:.6")
    return _cell(_escaped(value if isinstance(value, str) else _literal(value)))


def _table(names: Iterable[str], rows: Iterable[Iterable[str]]) -> str:
    head = "".join(_cell(_escaped(name), tag="th") for name in names)
    body = "".join(f"<tr>{''.join(row)}</tr>" for row in rows)
    return f"<table><thead><tr>{head}</tr></thead><tbody>{body}</tbody></table>"


def _block(parts: Iterable[str]) -> str:
    """Without these classes, a notebook takes the text between two dollar signs for a formula."""
    return f'<div class="tex2jax_ignore mathjax_ignore">{"".join(parts)}</div>'


def _total(count: int, noun: str, shown: int) -> str:
    return _counted(count, noun) + f" (the first {shown} are shown)" * (count > shown)


def _figure(table: Table, schema: Callable[[], str]) -> list[str]:
    """The picture is an image, because viewers that sanitise HTML remove an inline SVG."""
    if not {"Json", "Time"} & set(table.types()):  # no other column holds nodes or edges
        return []
    sample = _sample.of_rows(table.rows(0, _DRAWN_ROWS_MAX, tuple), schema)
    if not sample.vertices:
        return []
    counts = ((sum(vertex.is_returned for vertex in sample.vertices), sample.node_count, "node"),
              (len(sample.arrows), sample.edge_count, "edge"))
    caption = "The picture shows " + " and ".join(
        f"{shown} of " * (shown < count) + _counted(count, noun)
        for shown, count, noun in counts if count)
    caption += f" from the first {_DRAWN_ROWS_MAX:,} rows" * (table.size() > _DRAWN_ROWS_MAX) + "."
    image = base64.b64encode(_picture.draw(sample).encode()).decode()
    return [f'<img src="data:image/svg+xml;base64,{image}" alt="The result as a graph" '
            'style="max-width:100%"/>', f"<p>{caption}</p>"]


def of_rows(table: Table, schema: Callable[[], str], summary: str | None) -> str:
    """`summary` describes the receipt, if the statement was a write."""
    parts, columns = [], table.names()
    if columns or summary is None:
        rows: list[tuple[Any, ...]] = table.rows(0, _ROWS_MAX, tuple)
        parts = [*_figure(table, schema),
                 _table(columns[:_COLUMNS_MAX],
                        (map(_value_cell, row[:_COLUMNS_MAX]) for row in rows)),
                 f"<p>{_total(table.size(), 'row', _ROWS_MAX)}, "
                 f"{_total(len(columns), 'column', _COLUMNS_MAX)}</p>"]
    if summary is not None:
        parts.append(f"<p>{html.escape(summary)}</p>")
    return _block(parts)


def _updated(before: Any, after: Any) -> str:
    old, new = (repr(side) if isinstance(side, str) else _literal(side) for side in (before, after))
    # Two long texts would otherwise be cut before their difference.
    same = sum(1 for _ in itertools.takewhile(bool, map(str.__eq__, old, new)))
    if same > _CHARACTERS_MAX // 2:
        old, new = ("…" + side[same - _CHARACTERS_MAX // 8:] for side in (old, new))
    return f"<del>{_escaped(old)}</del> → {_escaped(new)}"


def _properties(values: Mapping[str, Any]) -> str:
    return _escaped(_joined(f"{name}: {_literal(value)}" for name, value in values.items()
                            if value is not None))


def _change_cells(change: Change, others: _OtherUpdates) -> list[str]:
    before, after = change.before or {}, change.after or {}
    if change.kind == "updated":
        names = change.changed or [n for n in before | after if before.get(n) != after.get(n)]
        updates = [*others.get((change.type, change.id), ()),
                   *((name, before.get(name), after.get(name)) for name in names[:_PROPERTIES_MAX])]
        lines = [f"{_escaped(name)}: {_updated(old, new)}" for name, old, new in updates]
        if len(names) > _PROPERTIES_MAX:
            lines.append(f"and {len(names) - _PROPERTIES_MAX:,} more")
        # A generated id does not tell the reader which row this is.
        rest = _properties({name: value for name, value in after.items() if name not in names})
        lines.append(f'<span style="opacity:.6">{rest}</span>')
    else:
        lines = [_properties(before or after)]
    row = change.id if change.source is None else f"{change.source} → {change.target}"
    return [_cell(change.kind, f"background:{_COLOURS[change.kind]}"),
            _value_cell(change.type or ""), _value_cell(row), _cell("<br>".join(lines))]


def _totals_by_type(changes: Sequence[Change]) -> str:
    counts = collections.Counter((change.type or "", change.kind) for change in changes)
    types = sorted({name for name, _ in counts}, key=lambda name: (-counts[name, "deleted"], name))
    table = _table(["type", *_COLOURS], (
        [_value_cell(name),
         *(_cell(f"{counts[name, kind]:,}", f"background:{colour}" * (counts[name, kind] > 0))
           for kind, colour in _COLOURS.items())] for name in types[:_ROWS_MAX]))
    return table + f"<p>{_total(len(types), 'type', _ROWS_MAX)}</p>" * (len(types) > _ROWS_MAX)


def of_diff(diff: Sequence[Change], schema: Iterable[Json], others: _OtherUpdates) -> str:
    by_kind = {kind: [change for change in diff if change.kind == kind] for kind in _COLOURS}
    totals = ", ".join(f"{len(changes):,} {kind}" for kind, changes in by_kind.items())
    parts = [f"<p><b>{_counted(len(diff), 'changed row')}</b>: {totals}</p>"]
    if schema := sorted(schema, key=lambda change: bool(change["after"])):
        parts += [f"<p><b>{_total(len(schema), 'schema change', _ROWS_MAX)}</b></p>",
                  _table(schema[0], (map(_value_cell, one.values()) for one in schema[:_ROWS_MAX]))]
    rows: list[list[str]] = []
    for kind, changes in by_kind.items():
        rows += (_change_cells(change, others) for change in changes[:_CHANGES_MAX])
        if (more := len(changes) - _CHANGES_MAX) > 0:
            rows.append([f'<td colspan="4" style="text-align:left;background:{_COLOURS[kind]}">'
                         f"… and {more:,} more {kind}</td>"])
    if rows:
        parts += [_totals_by_type(diff), _table(["change", "type", "row", "properties"], rows)]
    return _block(parts)
