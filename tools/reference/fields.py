# SPDX-License-Identifier: Apache-2.0
"""Tables of options, arguments and members, in which what recurs is stated once and linked."""

import collections
from collections.abc import Iterable, Iterator, Sequence
from typing import Any, NamedTuple

from reference.markdown import Page, code, codes, escape, link, table

Json = dict[str, Any]
_SHARED_USES_MIN = 8
_LINKED_ROWS_MIN = 4
_LINKED_TABLE_ROWS_MIN = 10


class Field(NamedTuple):
    """`type` and `description` are Markdown."""

    name: str
    type: str
    description: str
    is_required: bool = False
    members: tuple["Field", ...] = ()


Fields = tuple[Field, ...]


def _size(fields: Fields) -> int:
    return sum(1 + _size(field.members) for field in fields)


class Tables:
    """Writes the tables of one kind on a page, such as those of the options of all commands.

    A field that many tables have goes to the section `title`. A list of fields that an earlier
    table has becomes a link to that table.
    """

    def __init__(self, title: str, columns: Sequence[str], lists: Iterable[Fields]) -> None:
        self._title, self._columns = title, columns
        uses = collections.Counter(field for fields in lists for field in fields)
        self._shared: dict[str, Field] = {}
        for field, count in uses.most_common():
            if count >= _SHARED_USES_MIN and field.description and not field.is_required:
                self._shared.setdefault(field.name, field)
        self._first_use: dict[Fields, str] = {}

    def _rows(self, fields: Fields, heading: str, prefix: str = "") -> Iterator[list[str]]:
        for field in fields:
            name, description = prefix + field.name, field.description
            earlier = self._first_use.get(field.members)
            if earlier:
                description = f"{description.removesuffix('.')}. " * bool(description)
                description += f"The members are those of {earlier}."
            yield [code(name) + " (required)" * field.is_required, field.type, description]
            if not earlier:
                yield from self._rows(field.members, heading, f"{name}.")
                self._remember(field.members, f"{code(name)} in {self._link(heading)}")

    def _link(self, heading: str) -> str:
        return link(heading, heading.lower() if heading == self._title else None)

    def _remember(self, fields: Fields, place: str) -> None:
        if _size(fields) >= _LINKED_ROWS_MIN:
            self._first_use.setdefault(fields, place)

    def write_shared(self, page: Page, introduction: str) -> None:
        if self._shared:
            page.heading(2, self._title)
            fields = sorted(self._shared.values(), key=lambda field: field.name.lstrip("-"))
            page.add(introduction, table(self._columns, self._rows(tuple(fields), self._title)))

    def write(self, page: Page, heading: str, fields: Fields) -> None:
        """`heading` is that of the section which is being written."""
        shared = [field for field in fields if self._shared.get(field.name) == field]
        own = tuple(field for field in fields if field not in shared)
        if earlier := self._first_use.get(fields):
            page.add(f"The {self._columns[0].lower()}s are those of {earlier}.")
            return
        page.add(table(self._columns, self._rows(own, heading)))
        if _size(own) >= _LINKED_TABLE_ROWS_MIN:
            self._remember(fields, self._link(heading))
        if shared:
            page.add(f"{link(self._title, self._title)}: {codes(each.name for each in shared)}.")


class Schemas:
    """Reads JSON Schema. `document` resolves its references."""

    def __init__(self, document: Json) -> None:
        self._document = document

    def resolve(self, schema: Json) -> Json:
        if "$ref" not in schema:
            return schema
        target = self._document
        for step in schema["$ref"].split("/")[1:]:
            target = target[step]
        return self.resolve(target) | {key: schema[key] for key in schema if key != "$ref"}

    def type_of(self, schema: Json) -> str:
        schema = self.resolve(schema)
        if choices := schema.get("anyOf") or schema.get("oneOf"):
            return " or ".join(dict.fromkeys(map(self.type_of, choices)))
        if "allOf" in schema:
            return self.type_of(schema["allOf"][-1])
        if schema.get("format") == "date-time":
            return "time"
        if "enum" in schema:
            return codes(map(str, schema["enum"]))
        kinds = schema.get("type", "any")
        return " or ".join(
            f"array of {self.type_of(schema['items'])}" if kind == "array" and schema.get("items")
            else kind for kind in ([kinds] if isinstance(kinds, str) else kinds))

    def field(self, name: str, schema: Json, is_required: bool, *, marks: bool = True) -> Field:
        description = escape(self.resolve(schema).get("description", ""))
        return Field(name, self.type_of(schema), description, is_required,
                     self.members(schema, marks=marks))

    def members(self, schema: Json, *, marks: bool = True) -> Fields:
        """Those of an object, or of an array's objects. `marks` says which are required."""
        schema = self.resolve(schema)
        inner = [each for word in ("allOf", "anyOf", "oneOf") for each in schema.get(word, ())]
        inner += [schema["items"]] if "items" in schema else []
        required = schema.get("required", ()) if marks else ()
        own = [self.field(name, member, name in required, marks=marks)
               for name, member in schema.get("properties", {}).items()]
        return (*own, *(field for each in inner for field in self.members(each, marks=marks)))
