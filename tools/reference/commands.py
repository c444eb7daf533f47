# SPDX-License-Identifier: Apache-2.0
"""commands.md, from `braid COMMAND --help`."""

import itertools
import re
import textwrap
from collections.abc import Iterator
from typing import NamedTuple

from reference.fields import Field, Fields, Tables
from reference.markdown import Page, SourceError, codes, escape, fenced, link, sentence, table
from reference.product import Product

_DESCRIPTION_COLUMN = 30
_LABEL = re.compile(r"(?P<names>\S+)(?P<value>.*?)(?P<repeats> \.\.\.)?(?: x \d+)?"
                    r"(?P<required> REQUIRED)?(?: Needs:(?P<needs>.*?))?"
                    r"(?: Excludes:(?P<excludes>.*))?")
_MEMBER = re.compile(r"(?P<indent> +)(?P<name>\S+)  +(?P<type>\S+(?: \S+)*)(?:  +(?P<text>.*))?")


class Command(NamedTuple):
    name: str
    summary: str
    usage: str
    subcommands: list[str]
    options: Fields
    result: str
    members: Fields
    example: str


def _sections(text: str) -> dict[str, list[str]]:
    """The indented lines below each heading."""
    found = re.findall(r"^(\S.*):\n((?: .*\n)+)", text, re.MULTILINE)
    return {heading: body.splitlines() for heading, body in found}


def _entries(lines: list[str]) -> Iterator[tuple[str, str]]:
    """Labels and descriptions. A label that fills its column has the description below it."""
    for line, following in itertools.pairwise([*lines, ""]):
        if following.startswith("   ") and not line.startswith("   "):
            yield line.strip(), following.strip()
        elif not line.startswith("   "):
            yield line[:_DESCRIPTION_COLUMN].strip(), line[_DESCRIPTION_COLUMN:]


def _option(label: str, description: str) -> Field:
    parts = _LABEL.fullmatch(label)
    if parts is None:
        raise SourceError(f"cannot read the option {label}")
    value, _, choices = parts["value"].strip().partition(":{")
    notes = [escape(description)]
    # The other option of the pair says this, so that --json is the same in every command.
    excludes = None if parts["names"] == "--json" else parts["excludes"]
    for verb, names in (("Needs", parts["needs"]), ("Excludes", excludes)):
        if names:  # the parser orders them by address
            notes.append(f"{verb} {codes(sorted(names.split()))}")
    values = codes(choices.removesuffix("}").split(",") if choices else filter(None, [value]))
    return Field(parts["names"], values + " …" * bool(parts["repeats"]),
                 ". ".join(filter(None, notes)), bool(parts["required"]))


def _members(rows: list[re.Match[str]]) -> Fields:
    fields = []
    starts = [index for index, row in enumerate(rows) if row["indent"] == rows[0]["indent"]]
    for start, end in itertools.pairwise([*starts, len(rows)]):
        row = rows[start]
        fields.append(Field(row["name"], escape(row["type"]), escape(row["text"] or ""),
                            members=_members(rows[start + 1:end])))
    return tuple(fields)


def _result(lines: list[str]) -> tuple[str, Fields]:
    rows = [row for line in lines[1:] if (row := _MEMBER.fullmatch(line))]
    if len(rows) != len(lines[1:]):
        raise SourceError("cannot read the result:\n" + "\n".join(lines))
    return "".join(lines[:1]).strip(), _members(rows)


def parse(name: str, text: str) -> Command:
    summary, _, rest = text.partition("\nUsage: ")
    sections = _sections(rest)
    subcommands = [label for label, _ in _entries(sections.pop("Subcommands", []))]
    result, members = _result(sections.pop("Result", []))
    example = textwrap.dedent("\n".join(sections.pop("Example", [])))
    options = tuple(_option(label, description) for lines in sections.values()
                    for label, description in _entries(lines) if label != "-h,--help")
    return Command(name, summary, rest.partition("\n")[0], subcommands, options, result, members,
                   example)


def _topics(overview: str) -> dict[str, list[str]]:
    """The commands under each heading of `braid --help`."""
    topics = {}
    for heading, lines in _sections(overview).items():
        if heading.startswith("More commands"):
            for line in lines:
                topic, names = re.split("  +", line.strip())
                topics[topic] = names.split(", ")
        elif heading != "Example":
            topics[heading] = [line.split()[0] for line in lines]
    return topics


def _read(product: Product, name: str) -> Iterator[Command]:
    command = parse(name, product.run(*name.split()[1:], "--help"))
    yield command
    for word in command.subcommands:
        yield from _read(product, f"{name} {word}")


def write(product: Product) -> str:
    topics = _topics(product.run("--help"))
    words = sorted(word for names in topics.values() for word in names)
    commands = {each.name: each for word in words for each in _read(product, f"braid {word}")}
    page = Page(
        "Commands", "`braid COMMAND --help`",
        "This page lists each command of the `braid` program with its options, its result and "
        "examples. [The command line](../user/interfaces/cli.md) explains the conventions, and "
        "[Error codes](errors.md) has the exit statuses. Every command takes `--help`. A value "
        "that is followed by … may be given several times.")
    page.add(table(["Topic", "Commands"], (
        [topic, ", ".join(link(f"braid {word}", f"`{word}`") for word in names)]
        for topic, names in topics.items())))
    options = Tables("Shared options", ["Argument", "Value", "Description"],
                     (each.options for each in commands.values()))
    members = Tables("Shared members", ["Member", "Type", "Description"],
                     (each.members for each in commands.values()))
    options.write_shared(page, "Each command names those of these arguments that it takes.")
    members.write_shared(page, "Each command names those of these members that its result has "
                               "[as JSON](../user/interfaces/json.md).")
    for name, command in commands.items():
        page.heading(len(name.split()), name)
        page.add(sentence(command.summary))
        if command.subcommands:
            inner = (commands[f"{name} {word}"] for word in command.subcommands)
            page.add(table(["Command", "Description"],
                           ([link(each.name), escape(each.summary)] for each in inner)))
            continue
        page.add(fenced("text", command.usage))
        options.write(page, name, command.options)
        page.add(command.result and f"**Result.** {sentence(command.result)}")
        members.write(page, name, command.members)
        page.add(command.example and "**Example**", fenced("sh", command.example))
    return page.text()
