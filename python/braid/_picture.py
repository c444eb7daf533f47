# SPDX-License-Identifier: Apache-2.0
"""Draws nodes and edges as SVG. Points and sizes are complex numbers, as in `_layout`.

An image cannot see the theme of its notebook. The background is therefore transparent, names are
dark on light boxes, and everything else has a tone that is readable on both white and black.
"""

import cmath
import collections
import html
import itertools
import math
import unicodedata
import zlib
from collections.abc import Iterable, Iterator, Sequence

from . import _layout
from ._sample import Arrow, Sample, Vertex

# The first colours of each palette differ the most.
_FILLS = ("#c3b5fa", "#86dccf", "#f9c585", "#f5a9c6", "#9ccdf7", "#c9e085", "#fbf0a0", "#f5998a",
          "#d3b99f", "#f0d2fa", "#cff3f9", "#8fd694")
_STROKES = ("#7470f0", "#12917f", "#c2701c", "#d44f81", "#2f86cf", "#6b8f24", "#b455c9", "#d9533f")
_INK, _GREY, _PALE = "#1b1f27", "#778091", "#d5d9e0"
_NAME_SIZE, _TYPE_SIZE, _LINE_HEIGHT, _NAME_WIDTH, _TYPE_WIDTH = 12, 10, 14, 112, 180
_LOOP_HEIGHT, _MARGIN = 26, 6

_Cells = set[tuple[int, int]]
"""Squares of a grid, by which a text finds a free place."""


def _width(text: str, size: int = _NAME_SIZE) -> float:
    """An estimate, because the reader's system chooses the font."""
    return size * sum(
        0 if unicodedata.combining(each)
        else 1.05 if unicodedata.east_asian_width(each) in "WF" or each in "MWmw@%…"
        else 0.34 if each in " fijlrtI.,:;'!|()-/"
        else 0.7 if each.isupper() else 0.61 for each in text)


def _printable(text: str) -> str:
    """XML has no control characters. The two joiners are part of some scripts and of emoji."""
    return "".join(each if each.isprintable() or each in "\u200c\u200d" else repr(each)[1:-1]
                   for each in " ".join(text[:100].split()))


def _fitting(text: str, width: float) -> int:
    return sum(total <= width for total in itertools.accumulate(map(_width, text)))


def _shortened(text: str, width: float) -> str:
    text = _printable(text)
    return text if _width(text) <= width else text[:_fitting(text, width - 8)].rstrip() + "…"


def _lines(name: str) -> list[str]:
    """At most two lines."""
    name = _printable(name)
    if _width(name) <= _NAME_WIDTH * 1.1:
        return [name]
    end = _fitting(name, _NAME_WIDTH)
    end = next((at for at in range(end, 3, -1) if name[at] == " " or name[at - 1] in "-_/"), end)
    return [name[:end], _shortened(name[end:], _NAME_WIDTH)]


def _size(lines: Sequence[str]) -> complex:
    return complex(max(18, *map(_width, lines)) + 14, len(lines) * _LINE_HEIGHT + 10)


def _pair(point: complex) -> str:
    return f"{point.real:.1f},{point.imag:.1f}"


def _text(text: str, centre: complex, colour: str, size: int, angle: float = 0) -> str:
    turn = f" rotate({math.degrees(angle):.1f})" if angle else ""
    return (f'<text transform="translate({_pair(centre)}){turn}" y="{size * 0.35:.1f}" '
            f'font-size="{size}" fill="{colour}">{html.escape(text)}</text>')


def _box(lines: Sequence[str], centre: complex, fill: str | None) -> str:
    """A box without a fill has a dashed outline."""
    size = _size(lines)
    corner, first = centre - size / 2, centre - (len(lines) - 1) * _LINE_HEIGHT * 0.5j
    paint = f'fill="{fill}"' if fill else f'fill="none" stroke="{_GREY}" stroke-dasharray="3 3"'
    return (f'<rect x="{corner.real:.1f}" y="{corner.imag:.1f}" width="{size.real:.1f}" '
            f'height="{size.imag:.1f}" rx="10" {paint}/>' + "".join(
                _text(line, first + number * _LINE_HEIGHT * 1j, _INK if fill else _GREY, _NAME_SIZE)
                for number, line in enumerate(lines)))


def _arrow(points: Sequence[complex], colour: str) -> str:
    """`points` are the four control points of a Bézier curve."""
    tip = points[3]
    back = cmath.rect(8, cmath.phase(points[2] - tip))
    line = " ".join(map(_pair, (points[1], points[2], tip + back * 0.8)))
    head = " ".join(map(_pair, (tip, tip + back * (1 + 0.42j), tip + back * (1 - 0.42j))))
    return (f'<path d="M{_pair(points[0])} C{line}" fill="none" stroke="{colour}" '
            f'stroke-width="1.2" opacity=".8"/><polygon points="{head}" fill="{colour}"/>')


def _curves(arrows: Sequence[Arrow], centres: Sequence[complex],
            sizes: Sequence[complex]) -> list[list[complex]]:
    """The edges between two nodes bend apart, and the loops of one node nest."""
    pairs = [tuple(sorted((arrow.source, arrow.target))) for arrow in arrows]
    curves = []
    for number, (_, source, target) in enumerate(arrows):
        rank, count = pairs[:number].count(pairs[number]), pairs.count(pairs[number])
        start, end = centres[source], centres[target]
        if source == target:
            top = start - sizes[source].imag * 0.5j
            height = _loop_height(count) * (rank + 1) / count
            rise, spread = height * 4j / 3, height * 1.3
            curves.append([top - 10, top - spread - rise, top + spread - rise, top + 10])
            continue
        bend = (rank - (count - 1) / 2) * min(36, 150 / count) * (1 if source < target else -1)
        middle = (start + end) / 2 + cmath.rect(bend, cmath.phase(end - start)) * 1j
        start += _layout.to_border(sizes[source] + 4 + 4j, middle - start)
        end += _layout.to_border(sizes[target] + 4 + 4j, middle - end)
        middle = middle if bend else (start + end) / 2
        curves.append([start, (start + 2 * middle) / 3, (end + 2 * middle) / 3, end])
    return curves


def _loop_height(count: int) -> int:
    return _LOOP_HEIGHT + 22 * (min(count, 3) - 1) if count else 0


def _point_on(curve: Sequence[complex], share: float) -> complex:
    return sum(math.comb(3, power) * share ** power * (1 - share) ** (3 - power) * point
               for power, point in enumerate(curve))


def _cells(points: Iterable[complex]) -> _Cells:
    return {(round(point.real / 4), round(point.imag / 4)) for point in points}


def _covered(centre: complex, size: complex, angle: float = 0) -> _Cells:
    turn, x_max, y_max = cmath.rect(1, angle), int(size.real / 2), int(size.imag / 2)
    return _cells(centre + complex(x, y) * turn for x in range(-x_max, x_max + 1, 3)
                  for y in range(-y_max, y_max + 1, 3))


def _trace(curve: Sequence[complex]) -> _Cells:
    steps = int(abs(curve[3] - curve[0]) / 4) + 20
    return _cells(_point_on(curve, step / steps) for step in range(steps))


def _places_beside(curve: Sequence[complex]) -> Iterator[tuple[complex, float]]:
    """The centres and angles that a text may have, best first."""
    for share, side in itertools.product((0.5, 0.62, 0.38, 0.74, 0.26), (-7j, 7j)):
        along = _point_on(curve, share + 0.01) - _point_on(curve, share - 0.01)
        angle = cmath.phase(-along if along.real < 0 else along)
        yield _point_on(curve, share) + side * cmath.rect(1, angle), angle


def _type_texts(arrows: Sequence[Arrow], curves: Sequence[Sequence[complex]], taken: _Cells,
                strokes: dict[str, str]) -> Iterator[tuple[str, complex, complex]]:
    """Yields the SVG, centre and extent of each type that has a free place beside its edge."""
    traces = list(map(_trace, curves))
    # The types without a colour come first and may cross edges, because only a text tells them.
    for number in sorted(range(len(arrows)), key=lambda number: arrows[number].type in strokes):
        name = arrows[number].type
        text = _shortened(name, _TYPE_WIDTH)
        size = complex(_width(text, _TYPE_SIZE), _TYPE_SIZE - 3)
        others = traces[:number] + traces[number + 1:] if name in strokes else []
        for centre, angle in _places_beside(curves[number]):
            cells = _covered(centre, size, angle)
            if text and all(map(cells.isdisjoint, (taken, *others))):
                taken = taken | cells
                yield (_text(text, centre, strokes.get(name, _GREY), _TYPE_SIZE, angle), centre,
                       cmath.rect(size.real, abs(angle)) + _TYPE_SIZE * (1 + 1j))
                break


def _colours(counts: collections.Counter[str], palette: Sequence[str]) -> dict[str, str]:
    """Colours the most frequent names. A hash keeps most colours the same from cell to cell."""
    palette = palette[:max(6, len(counts))]
    chosen: dict[str, str] = {}
    for name in sorted(name for name, _ in counts.most_common(len(palette))):
        start = zlib.crc32(name.encode(errors="replace")) % len(palette)
        chosen[name] = next(colour for colour in (*palette[start:], *palette[:start])
                            if colour not in chosen.values())
    return chosen


def _legend(vertices: Sequence[Vertex], fills: dict[str, str], types: collections.Counter[str],
            strokes: dict[str, str]) -> tuple[str, complex]:
    """Returns the SVG and its size."""
    boxes: list[tuple[str, str | None]] = [
        (_shortened(label, 2 * _TYPE_WIDTH) or "no label", fill) for label, fill in fills.items()]
    if any(vertex.is_returned and vertex.label not in fills for vertex in vertices):
        boxes.append(("other labels", _PALE))
    if not all(vertex.is_returned for vertex in vertices):
        boxes.append(("not in the result", None))
    lines = [(_shortened(name, 2 * _TYPE_WIDTH) or "edge", stroke)
             for name, stroke in strokes.items()]
    lines += [("other types", _GREY)] * (len(types) > len(strokes))
    sizes = [*(_size([text]) for text, _ in boxes), *(_size([text]) + 24 for text, _ in lines)]
    centres = [corner + size / 2
               for corner, size in zip(_layout.in_lines(sizes, 6 + 6j), sizes, strict=True)]
    parts = [_box([text], centre, fill)
             for (text, fill), centre in zip(boxes, centres, strict=False)]
    for (text, stroke), centre in zip(lines, centres[len(boxes):], strict=True):
        left = centre - _width(text) / 2 - 13
        parts += [_arrow([left, left, left, left + 22], stroke),
                  _text(text, centre + 15, stroke, _NAME_SIZE)]
    return "".join(parts), _layout.bounds(centres, sizes)[1]


def draw(sample: Sample) -> str:
    vertices, arrows = sample.vertices, sample.arrows
    names = [_lines(vertex.name) for vertex in vertices]
    sizes = list(map(_size, names))
    # The layout leaves space above a node for its loops and their types.
    loops = collections.Counter(arrow.source for arrow in arrows if arrow.source == arrow.target)
    above = [(_loop_height(loops[node]) + _LINE_HEIGHT) * 1j * (node in loops)
             for node in range(len(vertices))]
    spaces = [size + extra for size, extra in zip(sizes, above, strict=True)]
    places = _layout.place(spaces, ((arrow.source, arrow.target) for arrow in arrows))
    centres = [place + extra / 2 for place, extra in zip(places, above, strict=True)]

    fills = _colours(collections.Counter(each.label for each in vertices if each.is_returned),
                     _FILLS)
    types = collections.Counter(arrow.type for arrow in arrows)
    strokes = _colours(types, _STROKES)
    curves = _curves(arrows, centres, sizes)
    parts = [_arrow(curve, strokes.get(arrow.type, _GREY))
             for arrow, curve in zip(arrows, curves, strict=True)]
    places += (_point_on(curve, 0.5) for curve in curves)
    spaces += [0j] * len(curves)

    taken = set().union(*map(_covered, centres, sizes), *(_covered(c[3], 8 + 8j) for c in curves))
    for text, centre, extent in _type_texts(arrows, curves, taken, strokes):
        parts.append(text)
        places.append(centre)
        spaces.append(extent)
    parts += (_box(lines, centre, fills.get(vertex.label, _PALE) if vertex.is_returned else None)
              for vertex, lines, centre in zip(vertices, names, centres, strict=True))

    corner, extent = _layout.bounds(places, spaces)
    legend, legend_size = _legend(vertices, fills, types, strokes)
    width = math.ceil(max(extent.real, legend_size.real)) + 2 * _MARGIN
    rule = round(extent.imag) + 12
    height = rule + 10 + math.ceil(legend_size.imag) + 2 * _MARGIN
    return (f'<svg xmlns="http://www.w3.org/2000/svg" width="{width}" height="{height}" '
            f'viewBox="{-_MARGIN} {-_MARGIN} {width} {height}" text-anchor="middle" '
            'font-family="Helvetica,Arial,sans-serif">'
            f'<g id="graph" transform="translate({_pair(-corner)})">{"".join(parts)}</g>'
            f'<path d="M0,{rule} H{width - 2 * _MARGIN}" stroke="{_GREY}" opacity=".4"/>'
            f'<g id="legend" transform="translate(0,{rule + 10})">{legend}</g></svg>')
