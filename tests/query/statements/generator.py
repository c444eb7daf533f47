# SPDX-License-Identifier: Apache-2.0
"""Random statements, each with the result that model.py gives for it."""

import collections
import json
import operator

from model import Element, Graph, Pattern, Step

COMPARISONS = {"=": operator.eq, "!=": operator.ne, "<": operator.lt, "<=": operator.le,
               ">": operator.gt, ">=": operator.ge}
DOMAINS = {"k": range(8), "v": range(-1, 3), "w": range(3), "s": ["", "a", "ab", "b"]}


def value_of(row, field):
    name, key = field.split(".")
    return None if row.get(name) is None else row[name].properties.get(key)


def map_text(properties):
    return "{" + ", ".join(f"{key}: {json.dumps(value)}" for key, value in properties.items()) + "}"


def edge_text(step):
    hops = "*{}..{}".format(*step.hops) if step.hops else ""
    left, right = {"->": ("-", "->"), "<-": ("<-", "-"), "-": ("-", "-")}[step.arrow]
    return f"({step.start}){left}[{step.edge}:{'|'.join(step.types)}{hops}]{right}({step.end})"


def pattern_parts(pattern):
    return ([f"({name}:{label})" for name, label in pattern.labels.items()]
            + [edge_text(step) for step in pattern.steps])


def fields_of(pattern):
    return ([f"{name}.{key}" for name in pattern.labels for key in "kvs"]
            + [f"{step.edge}.w" for step in pattern.steps if not step.hops])


def nulls_last(value):
    return (value is None, value)


class Generator:
    """In the text of a condition, `@` marks a variable: .gq writes `$` there, Cypher nothing."""

    def __init__(self, random):
        self.random = random
        self.graph = Graph()
        self.names = 0

    def name(self):
        self.names += 1
        return f"x{self.names}"

    def properties(self, keys):
        return {key: self.random.choice([*DOMAINS[key], None]) for key in keys}

    def write(self, grows=False):
        """Changes the model, and returns the clauses that do the same."""
        graph, random = self.graph, self.random
        kind = random.randrange(3 if grows else 6) if len(graph.nodes) > 3 else 0
        if kind == 0:
            key, values = random.choice(DOMAINS["k"]), self.properties("vs")
            if all(node.properties["k"] != key for node in graph.nodes):
                graph.nodes.append(Element(random.choice("AAB"), {"k": key}))
            node = next(node for node in graph.nodes if node.properties["k"] == key)
            node.properties.update(values)
            return f"MERGE (n:{node.label}:N {{k: {key}}}) SET n += {map_text(values)}"
        a, b = random.choice(graph.nodes), random.choice(graph.nodes)
        if kind <= 2:
            label = random.choice("RS") if a.label == b.label == "A" else "R"
            graph.edges.append(Element(label, self.properties("w"), a, b))
            return (f"MATCH (a:N {{k: {a.properties['k']}}}), (b:N {{k: {b.properties['k']}}}) "
                    f"CREATE (a)-[:{label} {map_text(graph.edges[-1].properties)}]->(b)")
        if kind == 3:
            text, holds = self.condition(["n.k", "n.v", "n.s"])
            values = self.properties(random.choice("vs"))
            for node in [node for node in graph.nodes if holds({"n": node})]:
                node.properties.update(values)
            return f"MATCH (n:N) WHERE {text} SET n += {map_text(values)}"
        if kind == 4:
            graph.edges = [e for e in graph.edges if e.source is not a or e.properties["w"] != 1]
            return f"MATCH (:N {{k: {a.properties['k']}}})-[e {{w: 1}}]->() DELETE e"
        graph.nodes.remove(a)
        graph.edges = [e for e in graph.edges if a not in (e.source, e.target)]
        return f"MATCH (n:N {{k: {a.properties['k']}}}) DETACH DELETE n"

    def pattern(self, known=(), plain=False):
        random = self.random
        names = [self.name() for _ in range(random.randint(1, 2 if known else 3))]
        names += random.sample(known, min(len(known), random.randint(0, 2)))
        labels = {name: random.choice("NNAAB") for name in names}
        steps = []
        for _ in range(random.randint(max(0, len(names) - 2), len(names))):
            ends = random.sample(names * 2 if random.random() < 0.1 or len(names) < 2 else names, 2)
            step = Step(ends[0], self.name(), ends[1], ["R"], "->")
            if not plain:
                step.types = random.choice([["R"], ["S"], ["R", "S"], ["R", "S"]])
                step.arrow = random.choice(["->", "<-", "-"])
                step.hops = random.choice([None] * 6 + [(0, 1), (1, 2), (2, 2)])
            steps.append(step)
        return Pattern(labels, steps)

    def condition(self, fields, depth=0):
        """Its text, and a function from a row to True, False or None."""
        random = self.random
        kind = random.randrange(10 if depth < 2 else 6)
        if kind >= 6:
            return self.connective(["and", "and", "or", "not"][kind - 6], fields, depth + 1)
        field = random.choice(fields)
        if kind == 0:
            return f"@{field} is not null", lambda row: value_of(row, field) is not None
        word, test = random.choice([("=", operator.eq), *COMPARISONS.items()])
        constant = random.choice(DOMAINS[field[-1]])
        other = None
        if kind == 1:
            word, test = "in", lambda value, values: value in values
            constant = random.choices(DOMAINS[field[-1]], k=3)
        elif kind == 2 and field.endswith("s"):
            word, test = "starts with", str.startswith
        elif kind == 3:
            other = random.choice([f for f in fields if f.endswith("s") == field.endswith("s")])

        def holds(row):
            operands = value_of(row, field), value_of(row, other) if other else constant
            return None if None in operands else test(*operands)
        return f"@{field} {word} {'@' + other if other else json.dumps(constant)}", holds

    def connective(self, word, fields, depth):
        left_text, left = self.condition(fields, depth)
        if word == "not":
            return f"(not ({left_text}))", lambda row: None if left(row) is None else not left(row)
        right_text, right = self.condition(fields, depth)
        decisive = word == "or"

        def holds(row):
            values = left(row), right(row)
            return decisive if decisive in values else None if None in values else not decisive
        return f"({left_text} {word} {right_text})", holds

    def read(self):
        """Its text, its rows, and whether their order matters."""
        random, text, rows, known, fields = self.random, "", [{}], [], []
        kinds = ["MATCH", "OPTIONAL MATCH", "OPTIONAL MATCH", "EXISTS", "NOT EXISTS", "1 < COUNT"]
        for kind in ["MATCH", *random.choices(kinds, k=random.randrange(3))]:
            if len(rows) > 60:
                break
            pattern = self.pattern(known)
            where, holds = self.condition(fields_of(pattern) * 2 + fields)
            if random.random() < 0.3:
                where, holds = "true", lambda _: True
            body = f"{', '.join(pattern_parts(pattern))} WHERE {where}"
            found = [(row, list(filter(holds, self.graph.match(pattern, row)))) for row in rows]
            if kind.endswith("MATCH"):
                text += f"{kind} {body} "
                nulls = [dict.fromkeys(pattern.labels)] if kind != "MATCH" else []
                rows = [{**new, **row} for row, matches in found for new in matches or nulls]
                known = sorted({*known, *pattern.labels})
                fields += fields_of(pattern)
            else:
                text += f"WITH * WHERE {kind} {{ MATCH {body} }} "
                rows = [row for row, matches in found
                        if (len(matches) > ("COUNT" in kind)) != ("NOT" in kind)]
        ending, rows, is_ordered = self.ending(fields, rows)
        return text + ending, rows, is_ordered

    def ending(self, fields, rows):
        random = self.random
        a, b = random.choices(fields, k=2)
        pairs = [(value_of(row, a), value_of(row, b)) for row in rows]
        kind = random.randrange(6)
        if kind == 0:
            return "RETURN count(*)", [(len(rows),)], False
        if kind == 1:
            return f"RETURN DISTINCT {a} AS a, {b} AS b", list(set(pairs)), False
        if kind == 2:
            groups = collections.defaultdict(list)
            for key, value in pairs:
                groups[key] += [] if value is None else [value]
            return (f"RETURN {a}, count({b}), count(DISTINCT {b}), max({b})",
                    [(key, len(values), len(set(values)), max(values, default=None))
                     for key, values in groups.items()], False)
        if kind == 3:
            return f"RETURN {a} AS a, {b} AS b", pairs, False
        direction, skip = random.choice(["ASC", "DESC"]), random.randrange(2)
        pairs.sort(key=lambda pair: nulls_last(pair[1]))
        pairs.sort(key=lambda pair: nulls_last(pair[0]), reverse=direction == "DESC")
        return (f"RETURN {a} AS a, {b} AS b ORDER BY a {direction}, b SKIP {skip} LIMIT 3",
                pairs[skip:skip + 3], True)

    def shortest(self):
        random = self.random
        step = Step("a", "e", "b", ["R", "S"], random.choice(["->", "<-", "-"]), (1, 3))
        function = random.choice(["shortestPath", "allShortestPaths"])
        where, holds = self.condition(["a.k", "b.k", "b.v"])
        known_ends = random.choice(["", "MATCH (a:N), (b:N) "])
        lengths = collections.defaultdict(list)
        for a in self.graph.nodes:
            for trail, b in self.graph.trails(a, step, ()):
                if a is not b and holds({"a": a, "b": b}):
                    lengths[a.properties["k"], b.properties["k"]].append(len(trail))
        rows = [(*ends, min(found), 1 if function == "shortestPath" else found.count(min(found)))
                for ends, found in lengths.items()]
        return (f"{known_ends}MATCH p = {function}({edge_text(step)}) WHERE a <> b AND {where} "
                "RETURN a.k, last(nodes(p)).k, length(p), count(DISTINCT p)", rows, False)

    def nearest(self):
        random = self.random
        step = Step("a", "e", "b", random.choice([["S"], ["R"], ["R", "S"]]),
                    random.choice(["->", "<-", "-"]),
                    (random.choice([0, 1, 1]), random.randint(1, 4)))
        least = {}
        for a in self.graph.nodes:
            for trail, b in self.graph.trails(a, step, ()):
                ends = a.properties["k"], b.properties["k"]
                least[ends] = min(least.get(ends, 9), len(trail))
        match = random.choice(["MATCH", "MATCH (a:N), (b:N) MATCH"])
        if random.random() < 0.5:
            return f"{match} {edge_text(step)} RETURN DISTINCT a.k, b.k", list(least), False
        return (f"{match} p = {edge_text(step)} RETURN a.k, b.k, min(length(p))",
                [(*ends, length) for ends, length in least.items()], False)

    def ends(self):
        """The distinct ends of trails, with a condition on the whole path."""
        random = self.random
        least = random.randrange(4)
        step = Step("a", "e", "b", random.choice([["S"], ["R"], ["R", "S"]]),
                    random.choice(["->", "<-", "-"]), (least, random.randint(least, 4)))
        first = Step("c", "f", "a", [random.choice("RS")], "->") if random.random() < 0.3 else None
        function, own = random.choice([("nodes", ["n.k", "n.v"]), ("relationships", ["n.w"])])
        known = random.choice(["", "a", "ab"])
        test, holds = self.condition(own * 2 + [f"{name}.v" for name in known])
        quantifier = random.choice(["all", "none", None])
        word, fits = random.choice(list(COMPARISONS.items()))
        length = random.choice([None, None, None, 1, 2, 3])
        found = set()
        for c in self.graph.nodes:
            for used, a in self.graph.trails(c, first, ()) if first else [((), c)]:
                for trail, b in self.graph.trails(a, step, used):
                    edges = used + trail
                    nodes = [c] + [end for edge in edges for end in (edge.source, edge.target)]
                    if (not length or fits(len(edges), length)) and (not quantifier or all(
                            holds({"a": a, "b": b, "n": n}) is (quantifier == "all")
                            for n in (nodes if function == "nodes" else edges))):
                        found.add((a.properties["k"], b.properties["k"]))
        kind = random.choice(["MATCH", "OPTIONAL MATCH"]) if known == "a" else "MATCH"
        if kind != "MATCH":
            found |= {(a.properties["k"], None) for a in self.graph.nodes
                      if all(start != a.properties["k"] for start, _ in found)}
        text = "".join(f"MATCH ({name}:N) " for name in known) + f"{kind} p = "
        text += (f"(c)-[:{first.types[0]}]->" if first else "") + edge_text(step) + " WHERE "
        text += f"{quantifier}(n IN {function}(p) WHERE {test})" if quantifier else "true"
        text += f" AND length(p) {word} {length}" if length else ""
        return f"{text} RETURN DISTINCT a.k, b.k", list(found), False

    def start(self, pattern, listed, depth=0):
        """A condition from which a plan can start, like condition(). `xs` is the list `listed`."""
        random = self.random
        kind = random.randrange(*[(2, 9), (0, 7), (0, 3)][depth])
        names = list(pattern.labels)
        name = random.choice(names)
        if kind <= 1:
            field = f"{name}.k" if kind else random.choice(fields_of(pattern))
            constant = random.choice(DOMAINS[field[-1]])
            return f"{field} = {json.dumps(constant)}", lambda row: value_of(row, field) == constant
        if kind == 2:
            name = random.choice(names + [step.edge for step in pattern.steps if not step.hops])
            return f"{name} IN xs", lambda row: row[name] in listed
        if kind <= 4:
            inner = self.pattern([name, random.choice(names)])
            text, holds = self.start(inner, listed, 2)
            form, wanted = random.choice([("EXISTS {}", True)] * 3 + [
                ("COUNT {} > 0", True), ("NOT EXISTS {}", False), ("COUNT {} = 0", False)])
            return (form.format(f"{{ MATCH {', '.join(pattern_parts(inner))} WHERE {text} }}"),
                    lambda row: any(map(holds, self.graph.match(inner, row))) == wanted)
        word, combine = (" AND ", all) if kind == 5 else (" OR ", any)
        parts = [self.start(pattern, listed, depth + 1)
                 for _ in range(2 if kind == 5 else random.randint(2, 3))]
        return (f"({word.join(text for text, _ in parts)})",
                lambda row: combine(holds(row) for _, holds in parts))

    def starts(self):
        """A pattern that only an OR, a list or a subquery restricts."""
        random = self.random
        weight = random.choice(DOMAINS["w"])
        listed = [each for edge in self.graph.edges if edge.properties["w"] == weight
                  for each in (edge, edge.target)]
        text = (f"MATCH ()-[e {{w: {weight}}}]->(n) "
                "WITH collect(n) + collect(e) + [null, 1] AS xs ")
        rows, known = [{}], []
        if random.random() < 0.3:
            text += "MATCH (o:A) "
            rows, known = self.graph.match(Pattern({"o": "A"}, []), {}), ["o"]
        pattern = self.pattern(known)
        while len(matches := [found for row in rows
                              for found in self.graph.match(pattern, row)]) > 60:
            pattern = self.pattern(known)
        where, holds = self.start(pattern, listed)
        matches = list(filter(holds, matches))
        if random.random() < 0.3:
            text += "OPTIONAL "
            matches += [row for row in rows
                        if all(found.get("o") is not row.get("o") for found in matches)]
        ending, *result = self.ending(fields_of(pattern), matches)
        return f"{text}MATCH {', '.join(pattern_parts(pattern))} WHERE {where} {ending}", *result

    def subgraphs(self):
        """Counts a tree or a cycle of which little is read, over one or several clauses."""
        random = self.random
        names = [self.name()]
        labels = {names[0]: random.choice("NA")}
        text, rows = "", [{}]
        more = random.choices(["MATCH", "MATCH", "OPTIONAL MATCH"], k=random.randrange(4))
        for kind in ["MATCH", *more]:
            if len(rows) > 150:
                break
            steps = []
            for _ in range(random.choice([1, 1, 2, 3] if len(rows) < 20 else [1])):
                start, end = random.choice(names), random.choice(names)
                if start == end or random.random() < 0.5:
                    names.append(end := self.name())
                    labels[end] = random.choice("NNAAAB")
                steps.append(Step(start, self.name(), end,
                                  random.choice([["R"], ["S"], ["R", "S"]]),
                                  random.choice(["->", "<-", "-"])))
            pattern = Pattern({name: labels[name] for step in steps
                               for name in (step.start, step.end)}, steps)
            a, b = random.sample(list(pattern.labels), 2)
            where = random.choice(["", "", f"WHERE {a} <> {b}", f"WHERE {a}.k <> {b}.k"])
            text += f"{kind} {', '.join(pattern_parts(pattern))} {where} "
            nulls = [dict.fromkeys(pattern.labels)] if kind != "MATCH" else []
            rows = [{**new, **row} for row in rows
                    for new in [found for found in self.graph.match(pattern, row)
                                if not where or found[a] is not found[b]] or nulls]
        key, last = random.choice(["null", f"{names[0]}.v"]), names[-1]
        groups = collections.defaultdict(list)
        for row in rows:
            groups[None if key == "null" else value_of(row, key)].append(row[last] is not None)
        if random.random() < 0.2:
            return f"{text}RETURN DISTINCT {key}", [(value,) for value in groups], False
        return (f"{text}RETURN {key}, count(*), count({last}{random.choice(['', '.k'])})",
                [(value, len(found), sum(found)) for value, found in groups.items()], False)

    def in_both_languages(self):
        """Cypher, .gq and their rows. Each step has its own MATCH, since .gq may repeat edges."""
        pattern = self.pattern(plain=True)
        where, holds = self.condition(fields_of(pattern))
        fields = self.random.sample(fields_of(pattern), 2)
        rows = [tuple(value_of(row, field) for field in fields)
                for row in self.graph.match(pattern, {}, distinct_edges=False) if holds(row)]
        columns = ", ".join("@" + field for field in fields)
        if self.random.random() < 0.5:
            rows = [(*key, count) for key, count in collections.Counter(rows).items()]
            columns += f", count(@{next(iter(pattern.labels))})"
        lines = [where.replace("starts with", "starts_with")]
        lines += [f"@{name}: {label}" for name, label in pattern.labels.items()]
        lines += [f"@{step.start} @{step.edge}: r @{step.end}" for step in pattern.steps]
        gq = f"query q() {{ match {{ {' '.join(lines)} }} return {{ {columns} }} }}"
        cypher = f"MATCH {' MATCH '.join(pattern_parts(pattern))} WHERE {where} RETURN {columns}"
        return cypher, gq.replace("@", "$"), rows
