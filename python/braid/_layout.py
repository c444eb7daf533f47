# SPDX-License-Identifier: Apache-2.0
"""Places the boxes of a small graph without overlaps. The same input gives the same places.

A point or a size is a complex number, whose real part is horizontal.
"""

import cmath
import itertools
import math
import random
from collections.abc import Iterable, Sequence

WIDTH = 920
_EDGE_MIN = 112
_GAP = 22 + 18j
_STEP = 160 + 115j
"""The length of an edge along each axis, where the width allows it."""

_Link = tuple[int, int]


def _hops_from(start: int, neighbours: Sequence[set[int]]) -> dict[int, int]:
    hops, queue = {start: 0}, [start]
    for node in queue:
        for other in sorted(neighbours[node] - hops.keys()):
            hops[other] = hops[node] + 1
            queue.append(other)
    return hops


def _embedded(hops: Sequence[Sequence[int]], seed: int) -> tuple[float, list[complex]]:
    """Minimises stress by stochastic gradient descent. Returns the stress and the points."""
    generator = random.Random(seed)
    points = [complex(generator.random(), generator.random()) for _ in hops]
    diameter = max(itertools.chain(*hops))
    # Shortening the long distances curls a chain that would not fit as a line.
    power = 1 if diameter <= 6 else math.log(6, diameter)
    pairs = [(a, b, hops[a][b] ** power, hops[a][b] ** -2)
             for a, b in itertools.combinations(range(len(hops)), 2)]
    for turn in range(30):
        rate = diameter ** 2 * (0.03 / diameter ** 2) ** (turn / 29)
        generator.shuffle(pairs)
        for a, b, distance, weight in pairs:
            between = points[b] - points[a] or 1e-6
            move = between * (1 - distance / abs(between)) * min(rate * weight, 1) / 2
            points[a] += move
            points[b] -= move
    return sum(weight * (abs(points[b] - points[a]) - distance) ** 2
               for a, b, distance, weight in pairs), points


def _scaled(points: Sequence[complex], link_count: int, width: float) -> list[complex]:
    """Turns the long axis horizontal, with the first node on the left, and converts to pixels."""
    centre = sum(points) / len(points)
    turn = cmath.rect(1, -cmath.phase(sum((point - centre) ** 2 for point in points)) / 2)
    turn *= -1 if ((points[0] - centre) * turn).real > 0 else 1
    points = [(point - centre) * turn for point in points]
    left, right = min(point.real for point in points), max(point.real for point in points)
    # Many edges across a short distance, as around a hub, need more space.
    growth = max(1, math.sqrt(link_count) / 1.5 / (right - left))
    across = min(_STEP.real * growth, width / (right - left))
    return [complex((point.real - (left + right) / 2) * across, point.imag * _STEP.imag * growth)
            for point in points]


def to_border(size: complex, way: complex) -> complex:
    """The step in a direction from the centre of a box to its border."""
    way = way or 1
    return way / 2 / max(abs(way.real) / size.real, abs(way.imag) / size.imag)


def _lengthen_edges(points: list[complex], sizes: Sequence[complex], links: list[_Link]) -> None:
    """Makes space for the type beside an edge."""
    for a, b in links:
        between = points[b] - points[a] or 1
        needed = _EDGE_MIN + sum(abs(to_border(sizes[node], between)) for node in (a, b))
        move = between * max(0, needed / abs(between) - 1) / 4
        points[a] -= move
        points[b] += move


def _clear_edges(points: list[complex], sizes: Sequence[complex], links: list[_Link]) -> None:
    """Moves boxes off the edges that pass behind them."""
    for a, b in links:
        length, angle = cmath.polar(points[b] - points[a])
        along = cmath.rect(1, angle)
        for node, size in enumerate(sizes):
            offset = (points[node] - points[a]) / along
            if node != a and node != b and 0 < offset.real < length:
                reach = (abs(along.imag) * size.real + abs(along.real) * size.imag) / 2 + 8
                if (depth := reach - abs(offset.imag)) > 0:
                    move = along * 1j * math.copysign(depth, offset.imag) / 6
                    points[node] += move
                    points[a] -= move * (1 - offset.real / length)
                    points[b] -= move * offset.real / length


def _separate(points: list[complex], sizes: Sequence[complex]) -> None:
    """Pushes close boxes apart, and keeps them within the width."""
    for a, b in itertools.combinations(range(len(points)), 2):
        between, needed = points[b] - points[a], (sizes[a] + sizes[b]) / 2 + _GAP
        x, y = needed.real - abs(between.real), needed.imag - abs(between.imag)
        if x > 0 and y > 0:
            move = math.copysign(x, between.real) if x < y else math.copysign(y, between.imag) * 1j
            points[a] -= move / 2
            points[b] += move / 2
    for node, size in enumerate(sizes):
        limit = (WIDTH - size.real) / 2
        points[node] = complex(max(-limit, min(points[node].real, limit)), points[node].imag)


def _stack(points: list[complex], sizes: Sequence[complex]) -> None:
    """Removes every overlap that remains, by moving boxes down."""
    order = sorted(range(len(points)), key=lambda node: points[node].imag)
    for upper, lower in itertools.combinations(order, 2):
        between, needed = points[lower] - points[upper], (sizes[upper] + sizes[lower] + _GAP) / 2
        if abs(between.real) < needed.real:
            points[lower] += max(0, needed.imag - between.imag) * 1j


def _component(hops: Sequence[Sequence[int]], sizes: Sequence[complex]) -> list[complex]:
    if len(hops) == 1:
        return [0j]
    _, points = min((_embedded(hops, seed) for seed in range(3)), key=lambda found: found[0])
    links = [(a, b) for a, b in itertools.combinations(range(len(hops)), 2) if hops[a][b] == 1]
    points = _scaled(points, len(links), WIDTH - max(size.real for size in sizes))
    for turn in range(40):
        if turn < 30:
            _lengthen_edges(points, sizes, links)
            _clear_edges(points, sizes, links)
        _separate(points, sizes)
    _stack(points, sizes)
    return points


def bounds(centres: Sequence[complex], sizes: Sequence[complex]) -> tuple[complex, complex]:
    """The top left corner and the size of the rectangle around some boxes."""
    corners = [centre + size * half for centre, size in zip(centres, sizes, strict=True)
               for half in (-0.5, 0.5)]
    xs, ys = [corner.real for corner in corners], [corner.imag for corner in corners]
    return complex(min(xs), min(ys)), complex(max(xs) - min(xs), max(ys) - min(ys))


def in_lines(sizes: Iterable[complex], gap: complex) -> list[complex]:
    """The top left corners of boxes that follow each other like words."""
    corners, corner, bottom = [], 0j, 0.0
    for size in sizes:
        if corner.real and corner.real + size.real > WIDTH:
            corner = (bottom + gap.imag) * 1j
        corners.append(corner)
        bottom = max(bottom, corner.imag + size.imag)
        corner += size.real + gap.real
    return corners


def place(sizes: Sequence[complex], links: Iterable[_Link]) -> list[complex]:
    """The centre of each box. The largest connected component comes first."""
    neighbours: list[set[int]] = [set() for _ in sizes]
    for a, b in links:
        neighbours[a].add(b)
        neighbours[b].add(a)
    hops = [_hops_from(node, neighbours) for node in range(len(sizes))]
    components = sorted(dict.fromkeys(tuple(sorted(each)) for each in hops), key=len, reverse=True)
    centres, extents = [0j] * len(sizes), []
    for nodes in components:
        own = [sizes[node] for node in nodes]
        points = _component([[hops[a][b] for b in nodes] for a in nodes], own)
        corner, extent = bounds(points, own)
        extents.append(extent)
        for node, point in zip(nodes, points, strict=True):
            centres[node] = point - corner
    for nodes, corner in zip(components, in_lines(extents, _GAP), strict=True):
        for node in nodes:
            centres[node] += corner
    return centres
