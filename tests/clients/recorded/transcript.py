# SPDX-License-Identifier: Apache-2.0
"""Reads, masks and compares transcripts. README.md describes their format."""

import collections
import dataclasses
import datetime as dt
import difflib
import hashlib
import os
import pathlib
import re
import time

from places import RECORDS

UPDATE = bool(os.environ.get("BRAID_UPDATE"))
WIDTH = 116

IDS = {
    "key": r'(?:(?<=key: )|(?<=key":")|(?<=key=\'))[0-7][0-9A-HJKMNP-TV-Z]{25}\b',
    "id": r"(?<![0-9A-Za-z])(?!0{26})[0-7][0-9A-HJKMNP-TV-Z]{25}(?![0-9A-Za-z])",
    "hash": r"\b(?!0{64})[0-9a-f]{64}\b",
    "hex": r"\b(?:[0-9a-f]{32}|[0-9a-f]{16}|[0-9a-f]{12})\b",
    "token": r"(?<![\w-])(?=[\w-]*[A-Z])(?=[\w-]*[a-z])[\w-]{43,}(?:\.[\w-]{20,})*=*",
}
ID = re.compile("|".join(f"(?P<{kind}>{pattern})" for kind, pattern in IDS.items()))
LABEL = re.compile(r"<[a-z]+\d+>")
TIME = re.compile(r"\b(\d{4}-\d\d-\d\d)([T ])(\d\d:\d\d)(:\d\d(?:\.\d+)?)?")
EPOCH_TIME = re.compile(r"(?<![\w.])\d{13}(\d{3})?(?![\w.])")
# A time that lies ahead is rounded up to one of these, which pins leases and the life of a key.
DELAYS = {"": 0, "+30s": 30, "+60s": 60, "+5m": 300, "+1h": 3600, "+7d": 7 * 86400,
          "+30d": 30 * 86400}
SLACK_SECONDS = 2


@dataclasses.dataclass
class Step:
    """One request of a transcript, with the lines that follow it."""

    line: str
    script: list[str] = dataclasses.field(default_factory=list)
    recorded: list[str] = dataclasses.field(default_factory=list)

    def marked(self, mark: str) -> list[str]:
        return [line[len(mark) + 1:] for line in self.script
                if line == mark or line.startswith(mark + " ")]

    def option(self, name: str) -> str | None:
        return next(iter(self.marked(f": {name}")), None)

    @property
    def input(self) -> str:
        return "".join(line + "\n" for line in self.marked("<"))

    @property
    def is_comment(self) -> bool:
        return not self.line or self.line.startswith("#")

    def filled(self, values: dict[str, str]) -> "Step":
        line, *script = (re.sub(r"\{\{(\w+)\}\}", lambda name: values.get(name[1], "unsaved"), each)
                         for each in (self.line, *self.script))
        return Step(line, script)


def read_steps(path: pathlib.Path) -> list[Step]:
    steps: list[Step] = []
    for line in path.read_text("utf-8").split("\n")[:-1]:
        if line.startswith(" "):
            steps[-1].recorded.append(line)
        elif line.split(" ")[0] in (":", "<", ">", "..."):
            steps[-1].script.append(line)
        else:
            steps.append(Step(line))
    return steps


class Masks:
    """Replaces what varies between runs. Ids are numbered, so that equal ids stay equal."""

    def __init__(self, literals: dict[str, str], kept: str = "") -> None:
        self.literals = literals
        self.kept = kept  # an id that occurs in this text does not vary
        self.counts: collections.Counter[str] = collections.Counter()
        self.labels: dict[str, str] = {}
        self.delays: dict[int, str] = {}
        self.twins: dict[tuple[str, str], str] = {}

    def _id(self, match: re.Match[str]) -> str:
        if match[0] in self.kept:
            return match[0]
        if match[0] not in self.labels:
            kind = str(match.lastgroup)
            self.counts[kind] += 1
            self.labels[match[0]] = "<token>" if kind == "token" else f"<{kind}{self.counts[kind]}>"
        return self.labels[match[0]]

    def _delay(self, ms: int) -> str | None:
        """None for a time that the test chose, which is far from now."""
        ahead = ms / 1000 - time.time() - SLACK_SECONDS
        if not -86400 < ahead <= max(DELAYS.values()):
            return None
        return self.delays.setdefault(ms, next(name for name, seconds in DELAYS.items()
                                               if ahead <= seconds))

    def _time(self, match: re.Match[str]) -> str:
        moment = dt.datetime.fromisoformat(match[0]).replace(tzinfo=dt.UTC)
        delay = self._delay(round(moment.timestamp() * 1000))
        if delay is None:
            return match[0]
        return f"<time{delay}>" if match[4] else "<minute>"

    def _epoch_time(self, match: re.Match[str]) -> str:
        delay = self._delay(int(match[0][:13]))
        return match[0] if delay is None else f"<{'us' if match[1] else 'ms'}{delay}>"

    def apply(self, text: str, patterns: list[str] | tuple[str, ...] = ()) -> str:
        """Each pattern masks what follows its first group."""
        text = text.replace("braid-auto-", "")  # clients mark the keys that they generate
        before = text
        for literal, name in self.literals.items():
            text = text.replace(literal, name)
        for pattern in patterns:
            text = re.sub(pattern, r"\1<varies>", text)
        if text != before and re.search(r"^-+\+-", text, re.M):  # the widths of a table vary too
            text = re.sub(r"-+\+-[-+]*", "---", re.sub(r" +\| +", " | ", text))
            text = re.sub(r"(?m)^ +", " ", text)
        text = re.sub(r"(\b\d\.\d{4})\d{6,}", r"\1...", text)  # the rounding of a score
        text = EPOCH_TIME.sub(self._epoch_time, TIME.sub(self._time, text))
        return ID.sub(self._id, text)

    def agrees(self, text: str, first: str) -> bool:
        """Whether the text equals the first variant's, if each id stands for one of those."""
        if LABEL.sub("<>", text) != LABEL.sub("<>", first):
            return False
        return all(self.twins.setdefault(("own", own), other) == other
                   and self.twins.setdefault(("first", other), own) == own
                   for own, other in zip(LABEL.findall(text), LABEL.findall(first), strict=True))


def printable(data: bytes) -> str:
    try:
        if b"\0" not in data:
            return data.decode()
    except UnicodeDecodeError:
        pass
    return f"(binary, begins with {data[:4]!r})\n"


def indented(text: str) -> list[str]:
    """Long JSON is broken after commas. White space at the end of a line is followed by "~"."""
    lines = []
    for line in text.removesuffix("\n").split("\n") if text else ():
        first, *parts = re.split(r'(?<=,)(?="[^" ]+":|\{"| \'\w+\': | \w+=)', line)
        lines.append("  " + first)
        for part in parts:
            if len(lines[-1]) + len(part) > WIDTH:
                lines.append("      ")
            lines[-1] += part
    return [line.replace("\r", "\\r") + "~" * line.endswith((" ", "\t")) for line in lines]


def factored(sections: dict[str, list[tuple[str, str]]]) -> str:
    """Lists sections of named entries. A long entry that repeats is printed once, at the end."""
    counts = collections.Counter(entry for entries in sections.values() for entry in entries)
    shared = {(name, text): f"{name} #{hashlib.sha256(text.encode()).hexdigest()[:4]}"
              for (name, text), count in counts.items() if count > 1 and len(text) > 40}
    lines = []
    for title, entries in sections.items():
        lines.append(title)
        for entry in entries:
            lines += [f"  ={shared[entry]}"] if entry in shared else indented(entry[1] + "\n")
    for entry, label in sorted(shared.items(), key=lambda item: item[1]):
        lines += [f"={label}", *indented(entry[1] + "\n")]
    return "".join(line + "\n" for line in lines)


def without(text: str, variants: set[str]) -> str:
    for name in variants:
        text = re.sub(rf"(?m)^ \[{name}\].*\n(?:  .*\n)*", "", text)
    return text


def compare(name: str, actual: str, absent: set[str] | None = None) -> None:
    """Fails with a diff. `absent` names the variants that this build cannot run."""
    path = RECORDS / f"{name}.txt"
    if UPDATE:
        if absent:
            raise AssertionError(f"{name} cannot be rewritten without: {', '.join(absent)}")
        path.write_text(actual, "utf-8")
    expected = without(path.read_text("utf-8"), absent or set())
    if actual != expected:
        lines = difflib.unified_diff(expected.split("\n"), actual.split("\n"), str(path), "actual",
                                     lineterm="", n=5)
        raise AssertionError("\n".join([
            "the behaviour differs from its record; if that is intended, run with BRAID_UPDATE=1",
            *lines]))
