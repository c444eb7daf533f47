# SPDX-License-Identifier: Apache-2.0
"""Values in the notation of the TCK and in the replies of the driver, and their comparison."""

import dataclasses
import datetime
import re

TOKEN = re.compile(r"'(?:[^'\\]|\\.)*'|`[^`]*`|-?\d*\.?\d+(?:[eE][-+]?\d+)?|-?\w+|\S", re.DOTALL)
CONSTANTS = {"null": None, "true": True, "false": False}
DAYS_IN_400_YEARS = 146_097


@dataclasses.dataclass
class Element:
    brackets: str
    labels: list
    properties: dict
    # Not part of the notation.
    id: str | None = None


@dataclasses.dataclass
class Path:
    start: Element
    # Each is (edge, whether it points forward, node).
    steps: list


class Reader:
    def __init__(self, text):
        self.tokens = ["", *reversed(TOKEN.findall(text))]

    def accept(self, token):
        found = self.tokens[-1] == token
        if found:
            self.tokens.pop()
        return found

    def expect(self, token):
        if not self.accept(token):
            raise ValueError(f"expected {token!r}, found {self.tokens[-1]!r}")

    def value(self):
        token = self.tokens.pop()
        if token == "(":
            return self.element("()")
        if token == "[":
            return self.element("[]") if self.tokens[-1] == ":" else self.items(self.value, "]")
        if token == "{":
            return dict(self.items(self.entry, "}"))
        if token == "<":
            return self.path()
        if token.startswith("'"):
            return re.sub(r"\\(['\\])", r"\1", token[1:-1])
        if token in CONSTANTS:
            return CONSTANTS[token]
        return int(token) if token.lstrip("-").isdigit() else float(token)

    def items(self, read, closing):
        items = []
        while not self.accept(closing):
            if items:
                self.expect(",")
            items.append(read())
        return items

    def entry(self):
        key = self.tokens.pop().strip("`")
        self.expect(":")
        return key, self.value()

    def element(self, brackets):
        labels = []
        while self.accept(":"):
            labels.append(self.tokens.pop().strip("`"))
        properties = self.value() if self.tokens[-1] == "{" else {}
        self.expect(brackets[1])
        return Element(brackets, labels, properties)

    def path(self):
        path = Path(self.value(), [])
        while not self.accept(">"):
            is_forward = not self.accept("<")
            self.expect("-")
            edge = self.value()
            self.expect("-")
            if is_forward:
                self.expect(">")
            path.steps.append((edge, is_forward, self.value()))
        return path


def parse(text):
    reader = Reader(text)
    value = reader.value()
    reader.expect("")
    return value


def date_text(epoch_days):
    # Python's years end at 9999, but the calendar repeats.
    cycles, days = divmod(epoch_days, DAYS_IN_400_YEARS)
    date = datetime.date(1970, 1, 1) + datetime.timedelta(days)
    year = date.year + 400 * cycles
    return (f"{year:04}" if 0 <= year <= 9999 else f"{year:+05}") + date.strftime("-%m-%d")


def datetime_text(epoch_ms):
    days, ms = divmod(epoch_ms, 86_400_000)
    time = f"{ms // 3_600_000:02}:{ms // 60_000 % 60:02}:{ms // 1000 % 60:02}.{ms % 1000:03}"
    return f"{date_text(days)}T{time.removesuffix('.000').removesuffix(':00')}Z"


def decode(value):
    """Converts the JSON of the driver. Temporal values become text, as the TCK writes them."""
    if isinstance(value, list):
        return [decode(element) for element in value]
    if not isinstance(value, dict):
        return value
    [(kind, content)] = value.items()
    if not isinstance(content, dict):
        return {"float": float, "date": date_text, "datetime": datetime_text}[kind](content)
    fields = {name: decode(field) for name, field in content.items()}
    if kind == "map":
        return fields
    if kind == "path":
        nodes = fields["nodes"]
        forward = [edge["edge"]["@src"] == node.id
                   for edge, node in zip(content["edges"], nodes[:-1], strict=True)]
        return Path(nodes[0], list(zip(fields["edges"], forward, nodes[1:], strict=True)))
    properties = {name: field for name, field in fields.items() if not name.startswith("@")}
    if kind == "node":
        return Element("()", fields["@labels"], properties, fields["@id"])
    return Element("[]", [fields["@type"]], properties, fields["@id"])


def canonical(value, sorts_lists=False):
    """A text that two values share exactly if they match. 1, 1.0 and true all differ."""
    def text(part):
        return canonical(part, sorts_lists)

    if isinstance(value, list):
        elements = map(text, value)
        return "[" + ", ".join(sorted(elements) if sorts_lists else elements) + "]"
    if isinstance(value, dict):
        return "{" + ", ".join(f"{key!r}: {text(value[key])}" for key in sorted(value)) + "}"
    if isinstance(value, Element):
        labels = "".join(f":{label}" for label in sorted(value.labels))
        return f"{value.brackets[0]}{labels} {text(value.properties)}{value.brackets[1]}"
    if isinstance(value, Path):
        steps = (("-{}->{}" if is_forward else "<-{}-{}").format(text(edge), text(node))
                 for edge, is_forward, node in value.steps)
        return f"<{text(value.start)}{''.join(steps)}>"
    # The TCK does not distinguish -0.0 from 0.0.
    return repr(value + 0.0 if isinstance(value, float) else value)
