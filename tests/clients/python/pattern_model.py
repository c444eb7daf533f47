# SPDX-License-Identifier: Apache-2.0
"""Random path patterns, and their matches by brute force. A condition is a text and a function."""

import collections
import itertools
import math

Node = collections.namedtuple("Node", "k label w")
Edge = collections.namedtuple("Edge", "k label w source target")
Path = collections.namedtuple("Path", "nodes edges")
# `names` is a node, then an edge and a node for each of `arrows`. `counts` is None for one edge.
Segment = collections.namedtuple("Segment", "names arrows tests counts")

BOUNDED = [("{0,2}", 0, 2), ("{2}", 2, 2), ("{1,3}", 1, 3), ("{,1}", 0, 1), ("{1}", 1, 1)]
UNBOUNDED = [("+", 1, math.inf), ("+", 1, math.inf), ("*", 0, math.inf), ("{2,}", 2, math.inf)]
# The text around the path mode, the count, and whether that counts lengths.
SELECTORS = [("ANY SHORTEST {}", 1, False), ("ALL SHORTEST {} PATHS", 1, True),
             ("SHORTEST 3 {}", 3, False), ("SHORTEST 2 {} GROUPS", 2, True),
             ("ANY $two {}", 2, False), ("SHORTEST 40 {} GROUPS", 40, True)]
FUNCTIONS = [("shortestPath", 1, False), ("allShortestPaths", 1, True)]


def random_graph(chance):
    nodes = [Node(k, chance.choice("AAB"), chance.randrange(3)) for k in range(6)]
    return nodes, [Edge(k, chance.choice("RRS"), chance.randrange(3), *chance.choices(nodes, k=2))
                   for k in range(8)]


def keys(value):
    return tuple(each.k for each in value) if isinstance(value, list) else value.k


def where(conditions):
    return " WHERE " + " AND ".join(text for text, _ in conditions) if conditions else ""


class Pattern:
    """One MATCH of the path p. The node `given` is defined before it."""

    def __init__(self, chance):
        self.chance, self.numbers = chance, itertools.count()
        self.is_function = chance.random() < 0.15
        self.repeats = not self.is_function and chance.random() < 0.2
        self.mode = "" if self.is_function else chance.choice(["", "", "", "TRAIL", "ACYCLIC"])
        self.selector = chance.choice(FUNCTIONS if self.is_function else SELECTORS + [None] * 4)
        count = 1 if self.is_function else chance.choice([1, 1, 1, 2, 2, 3])
        self.nodes = [chance.choice([f"n{i}"] * 8 + ["n0", "given"]) for i in range(count + 1)]
        self.singles, self.lists = sorted({*self.nodes, "given"}), []
        self.segments, self.before = [], []
        text = f"({self.element(self.nodes[0], 'AB', self.before)})"
        for node in self.nodes[1:]:
            text += f"{self.segment()}({self.element(node, 'AB', self.before)})"
        inside, self.after = self.some(self.path_condition), self.some(self.path_condition)
        self.before += [test for _, test in inside]
        if self.is_function:
            self.before.append(lambda v: v["p"].nodes[0] != v["p"].nodes[-1] or not v["p"].edges)
            self.text, self.after = f"MATCH p = {self.selector[0]}({text}){where(inside)}", []
            return
        prefix = self.selector[0].format(self.mode) if self.selector else self.mode
        self.text = (f"MATCH {'REPEATABLE ELEMENTS' * self.repeats} {prefix} "
                     f"(p = {text}{where(inside)})")
        if self.selector and not self.selector[2]:  # the choice among ties must not matter
            self.after = self.some(self.length_condition)
        self.text += where(self.after)

    def some(self, make):
        return [make() for _ in range(self.chance.choice([0, 0, 0, 1, 1, 2]))]

    def element(self, name, labels, tests, hops=""):
        one, other = self.chance.sample(labels, 2)
        text = name
        if self.chance.random() < 0.25:
            text += self.chance.choice([f":{one}", f" IS {one}", f":!{other}", f":$('{one}')",
                                        f":$any(['{one}', 'Z'])", f":!$all(['{other}'])"])
            tests.append(lambda v: v[name].label == one)
        text += hops
        if name in self.nodes and self.chance.random() < 0.15:
            text += " {k: 2}"
            tests.append(lambda v: v[name].k == 2)
        elif self.chance.random() < 0.2:
            condition = self.comparison([name], self.singles)
            text += where([condition])
            tests.append(condition[1])
        return text

    def comparison(self, left, right):
        a, b = self.chance.choice(left), self.chance.choice(right)
        return self.chance.choice([
            (f"{a}.w <= {b}.w", lambda v: v[a].w <= v[b].w),
            (f"{a}.w + {b}.w <> 2", lambda v: v[a].w + v[b].w != 2),
            (f"EXISTS {{ MATCH (z {{k: {a}.w}}) WHERE z.k > 0 }}", lambda v: v[a].w > 0),
            (f"{a}.k <> 3", lambda v: v[a].k != 3)])

    def segment(self):
        chance = self.chance
        form = "star" if self.is_function else chance.choice(["one", "edge", "group", "group"])
        is_walk = self.repeats and not self.mode
        quantifier, *counts = chance.choice(BOUNDED if is_walk else BOUNDED + 2 * UNBOUNDED)
        hops = ""
        if form == "star":
            hops, *counts = chance.choice([("*", 1, math.inf), ("*0..3", 0, 3)])
        steps = chance.choice([1, 1, 2]) if form == "group" and not is_walk else 1
        arrows = chance.choices(["-{}->", "<-{}-", "-{}-"], k=steps)
        names, tests = [f"x{next(self.numbers)}" for _ in range(2 * steps + 1)], []
        self.segments.append(Segment(names, arrows, tests, None if form == "one" else counts))
        parts = [arrows[i // 2].format(f"[{self.element(name, 'RS', tests, hops)}]") if i % 2
                 else f"({self.element(name, 'AB', tests)})"
                 for i, name in enumerate(names) if i % 2 or form == "group"]
        if form != "group":
            (self.singles if form == "one" else self.lists).append(names[1])
            return parts[0] + quantifier * (form == "edge")
        conditions = self.some(lambda: self.comparison(names, names + self.singles))
        tests += [test for _, test in conditions]
        self.lists += names
        return f" ({''.join(parts)}{where(conditions)}){quantifier} "

    def length_condition(self):
        n = self.chance.randrange(4)
        text, test = self.chance.choice([
            (f"length(p) > {n}", lambda x: x > n), (f"{n + 1} >= length(p)", lambda x: x <= n + 1),
            (f"length(p) = {n}", lambda x: x == n), ("length(p) % 2 = 0", lambda x: x % 2 == 0),
            (f"length(p) < $two + {n}", lambda x: x < 2 + n),
            (f"{n} < length(p) < 5", lambda x: n < x < 5)])
        return text, lambda v: test(len(v["p"].edges))

    def path_condition(self):
        name = self.chance.choice(["nodes(p)", "relationships(p)", *self.lists])
        text, test = self.comparison(["e"], self.singles)

        def results(v):
            return (test(v | {"e": each}) for each in v[name])
        return self.chance.choice([
            self.length_condition(), self.length_condition(),
            self.comparison(self.singles, self.singles),
            (f"all(e IN {name} WHERE {text})", lambda v: all(results(v))),
            (f"any(e IN {name} WHERE {text})", lambda v: any(results(v))),
            (f"allReduce(s = 0, e IN {name} | s + e.w, s < 4)",
             lambda v: sum(each.w for each in v[name]) < 4)])

    def steps(self, edges, path, arrows):
        if not arrows:
            yield path
            return
        for edge in edges:
            ends = {(edge.source, edge.target)} if arrows[0][0] != "<" else set()
            ends |= {(edge.target, edge.source)} if arrows[0][-1] != ">" else set()
            for near, far in ends:
                if near != path.nodes[-1] or (self.mode == "ACYCLIC" and far in path.nodes):
                    continue
                if edge not in path.edges or (self.repeats and not self.mode):
                    longer = Path([*path.nodes, far], [*path.edges, edge])
                    yield from self.steps(edges, longer, arrows[1:])

    def walks(self, edges, path, counts):
        """Yields each path with the number of repetitions of each segment."""
        if len(counts) > len(self.segments):
            yield path, counts[:-1]
            return
        segment = self.segments[len(counts) - 1]
        least, most = segment.counts or (1, 1)
        if counts[-1] >= least:
            yield from self.walks(edges, path, [*counts, 0])
        if counts[-1] < most:
            for longer in self.steps(edges, path, segment.arrows):
                yield from self.walks(edges, longer, [*counts[:-1], counts[-1] + 1])

    def variables(self, given, path, counts):
        """None unless the path passes all conditions that come before the selector."""
        values = {"given": given, "p": path, "nodes(p)": path.nodes, "relationships(p)": path.edges}
        rest = [*itertools.chain(*zip(path.nodes, path.edges, strict=False)), path.nodes[-1]]
        checks = [(test, {}) for test in self.before]
        for node, segment, count in itertools.zip_longest(self.nodes, self.segments, counts):
            if values.setdefault(node, rest[0]) != rest[0]:
                return None
            repetitions = []
            for _ in range(count or 0):
                repetitions.append(dict(zip(segment.names, rest, strict=False)))
                checks += [(test, repetitions[-1]) for test in segment.tests]
                rest = rest[len(segment.names) - 1:]
            for name in segment.names if segment else []:
                column = [each[name] for each in repetitions]
                values[name] = column if segment.counts else column[0]
        return values if all(test(values | local) for test, local in checks) else None

    def columns(self):
        lists = ["nodes(p)", "relationships(p)", *self.lists]
        return [*lists, *self.singles], ", ".join(
            [f"[e IN {name} | e.k]" for name in lists] + [f"{name}.k" for name in self.singles])

    def matches(self, nodes, edges, givens):
        """All matches, and one valid selection of them."""
        partitions = collections.defaultdict(list)
        for node in nodes:
            for path, counts in self.walks(edges, Path([node], []), [0]):
                for given in givens:
                    if values := self.variables(given, path, counts):
                        partitions[given, node, path.nodes[-1]].append(values)
        selected = []
        _, count, counts_lengths = self.selector or ("", None, False)
        for found in partitions.values():
            found.sort(key=lambda v: len(v["p"].edges))
            lengths = sorted({len(v["p"].edges) for v in found})[:count]
            selected += ([v for v in found if len(v["p"].edges) in lengths] if counts_lengths
                         else found[:count])
        return ([v for found in partitions.values() for v in found],
                [v for v in selected if all(test(v) for _, test in self.after)])
