# SPDX-License-Identifier: Apache-2.0
"""What the laws forbid.

Each text that a step writes is a marker, which no other value has. The ledger notes which rows
have held each marker. From that and from the row rules, it follows who may still read it.
"""

import collections
import dataclasses
import functools
import json
import re

from truncation_case import unpacked

RESTRICTED = ("ann", "bob", "eve")
MARKER = re.compile(r"zq[a-z2-7]{22}")


def markers_in(text):
    return set(MARKER.findall(text))


@dataclasses.dataclass
class Row:
    id: str
    type: str
    data: dict
    ends: list

    @functools.cached_property
    def text(self):
        return json.dumps([self.type, self.data], sort_keys=True)

    @functools.cached_property
    def markers(self):
        return markers_in(self.text)

    @property
    def name(self):
        return self.data.get("name")

    def content(self, rows):
        """The row and its endpoints, without their ids."""
        values = {key: value for key, value in self.data.items() if key != "id"}
        return json.dumps([self.type, values, [rows[end].content(rows) for end in self.ends]],
                          sort_keys=True)


def visible(actor, row, rows):
    """Whether the rules of world.POLICY pass for this version of a row."""
    if actor not in RESTRICTED:
        return True
    if row.type == "Doc":
        return actor == "eve" or row.data.get("shared") is True
    if row.type == "Person":
        return row.data.get("owner") == actor
    return all(visible(actor, rows[end], rows) for end in row.ends)


def seen_by(actor, rows):
    return {key: row for key, row in rows.items() if visible(actor, row, rows)}


@functools.lru_cache(maxsize=256)
def searchable(raw):
    return unpacked(raw)


def holders(parts, markers):
    """The parts that have half of a marker. An index may store a word without its ends."""
    found = collections.defaultdict(list)
    for name, raw in parts if markers else ():
        content = searchable(raw)
        for marker in markers:
            if marker[2:14].encode() in content or marker[10:22].encode() in content:
                found[marker].append(name)
    return dict(found)


class Ledger:
    def __init__(self):
        self.held_by = collections.defaultdict(set)
        """The ids of the rows that have had each marker."""
        self.ends = collections.defaultdict(set)
        """The pairs of endpoints that each edge has had."""
        self.passed = {actor: set() for actor in RESTRICTED}
        """The markers that have been in a version which passes the actor's rules."""
        self.hidden = {actor: set() for actor in RESTRICTED}
        self.names = set()
        """The markers that are keys. The manual lets an actor infer those of hidden rows."""
        self.secrets = set()
        """Markers of rows that the lead created hidden. Only a person's decision shows them."""
        self.absorbed = {}
        """The survivor of each node that mergeNodes has absorbed on some branch."""
        self.forms = collections.defaultdict(set)
        """The rows that main has replaced with each row."""
        self.erased = set()

    def note(self, branches):
        """Takes in the rows of all branches after a step."""
        for rows in branches.values():
            for row in rows.values():
                if row.ends:
                    self.ends[row.id].add(frozenset(row.ends))
                self.names.add(row.name)
                for marker in row.markers:
                    self.held_by[marker].add(row.id)
            for actor in RESTRICTED:
                for row in seen_by(actor, rows).values():
                    self.passed[actor] |= row.markers
        main = branches["main"]
        for actor in RESTRICTED:
            gone = main.keys() - seen_by(actor, main).keys() - self.ends.keys()
            # mergeNodes may have moved an edge to a visible node on some branch.
            gone |= {key for key, pairs in self.ends.items() if all(gone & each for each in pairs)}
            self.hidden[actor] = {marker for marker, ids in self.held_by.items()
                                  if marker not in self.passed[actor] or ids <= gone} - self.names

    def note_main(self, before, after):
        """Finds the nodes that have become earlier forms of another."""
        for key in before.keys() - after.keys():
            if self.absorbed.get(key) in after:
                self.forms[self.absorbed[key]].add(key)
        for keys in self.forms.values():
            keys.difference_update(after)  # a revert has separated them

    def attach(self, marker, row):
        """Notes a marker that belongs to a row without being its property, such as a comment."""
        self.held_by[marker].add(row.id)
        for actor in RESTRICTED:
            self.passed[actor].add(marker)

    def earlier_forms(self, key):
        found, waiting = set(), [key]
        while waiting:
            found.add(key := waiting.pop())
            waiting += self.forms[key] - found
        return found

    def with_edges(self, nodes):
        return nodes | {key for key, pairs in self.ends.items()
                        if any(nodes & each for each in pairs)}

    def related(self, row):
        """The rows that an erasure of this one may take along."""
        found, size = {row.id}, 0
        while size < len(found):
            size = len(found)
            for ids in (*map(set, self.absorbed.items()), *self.held_by.values()):
                if ids & found:
                    found |= ids
            found = self.with_edges(found)
        return found

    def erase(self, row):
        """Forbids each marker that only this row, its earlier forms and their edges have had."""
        gone = self.with_edges(self.earlier_forms(row.id))
        self.erased |= {marker for marker, ids in self.held_by.items() if ids <= gone}
