# SPDX-License-Identifier: Apache-2.0
"""A graph's log, read by docs/formats/ alone: hashes of records, events and times of commits."""

import contextlib
import dataclasses
import importlib.util
import pathlib
import re
import struct

READER = pathlib.Path(__file__).resolve().parent.parent / "compat/v1/log/check.py"
COMMITS = {2, 6}               # docs/formats/records.md: types of records, tags of sections
CHECKPOINT, FOLD, FLOOR_RAISED = 5, 7, 8
INTENT_ARMED, TRANSACTION = 9, 12
BATCH, BOUND, OUTBOX, HEADER, DOMAIN = 1, 3, 5, 14, 15
OF_A_GRAPH, NON_GRAPH = 1, 2
NULL, TEXT, BLOB = 0, 9, 10    # types of fields
# In a batch, as MessagePack: the field `surface` of a key-value operation.
KEY_OPERATION = re.compile(rb"\xa7surface[\xa0-\xbf]kv ")
UNREADABLE = (AssertionError, ValueError, IndexError, KeyError, struct.error)
EVENT = "engine.projection.rebuild"


@dataclasses.dataclass
class Event:
    sequence: int
    previous: int              # the event before it on its branch
    branch: int
    scope: int
    version: int
    kind: str
    domain: str = ""           # empty: of the graph


@dataclasses.dataclass
class Record:
    kind: int
    hash: str
    branch: int = None         # of a commit, as the three below
    version: int = None
    committed_ms: int = None
    events: list = dataclasses.field(default_factory=list)
    names_domain: bool = False
    # Of the key-value store: (operation, namespace, key, value or None).
    effects: list = dataclasses.field(default_factory=list)


def sections(data):
    """{tag: body} of a record."""
    _, _, count = struct.unpack_from("<IHH", data)
    found, body = {}, 8 + 56 * count
    for i in range(count):
        tag, flags, size = struct.unpack_from("<HHI", data, 8 + 56 * i)
        if flags == 0:
            assert tag not in found, "a section twice"  # the families use one domain
            found[tag] = data[body:body + size]
            body += size
    return found


def varint(data, at):
    """The number, and where the next field begins."""
    value, shift = 0, 0
    while data[at] >= 128:
        value, shift, at = value | (data[at] & 127) << shift, shift + 7, at + 1
    return value | data[at] << shift, at + 1


def text(data, at):
    """The text, and where the next field begins."""
    size, at = varint(data, at)
    return data[at:at + size].decode(), at + size


def effects_of(body):
    """Of a section `domain`. The families store only text."""
    domain, at = text(body, 1)
    assert (body[0], domain) == (1, "kv"), "encoding and name of a domain"
    count, at = varint(body, at + 16)
    effects = []
    for _ in range(count):
        operation, at = text(body, at)
        namespace, at = text(body, at)
        _, at = varint(body, at)
        has_effect, at = body[at], at + 1
        if has_effect:
            fields, at = fields_of(body, at)
            effects.append((operation, namespace, fields["key"], fields["value"]))
    assert at == len(body), "size of a domain section"
    return effects


def fields_of(data, at):
    count, at = varint(data, at)
    fields = {}
    for _ in range(count):
        name, at = text(data, at)
        assert data[at] in (NULL, TEXT, BLOB), "type of a field"
        fields[name], at = (None, at + 1) if data[at] == NULL else text(data, at + 1)
    return fields, at


def events_of(body):
    assert body[0] in (1, 2), "encoding of events"
    count, at = varint(body, 1)
    events = []
    for _ in range(count):
        numbers = struct.unpack_from("<QQQBQ", body, at)
        size, at = varint(body, at + 33)
        events.append(Event(*numbers, body[at:at + size].decode()))
        at += size
        if body[0] == 2:
            events[-1].domain, at = text(body, at)
    assert at == len(body), "size of events"
    assert (body[0] == 2) == any(event.domain for event in events), "encoding of events"
    return events


def record_of(data, digest):
    kind = struct.unpack_from("<IH", data)[1]
    record = Record(kind, digest.hex())
    found = sections(data)
    if kind in COMMITS or (kind == TRANSACTION and BOUND in found):
        bound = found[BOUND]
        assert bound[0] == 1, "encoding of what is bound"
        record.branch, = struct.unpack_from("<Q", bound, 17)
        parents, at = varint(bound, 25)
        at += 24 * parents
        record.version, _, record.committed_ms = struct.unpack_from("<QQq", bound, at)
        record.events = events_of(found[OUTBOX])
    if kind == TRANSACTION:
        read_transaction(record, found)
    record.names_domain = kind == TRANSACTION or (
        kind == INTENT_ARMED and bool(KEY_OPERATION.search(found[BATCH])))
    return record


def read_transaction(record, found):
    header = found[HEADER]
    record.effects, record.events = effects_of(found[DOMAIN]), events_of(found[OUTBOX])
    is_commit = BOUND in found or bool(record.effects)
    assert header[:2] == bytes([1, is_commit]) and len(header) == 10 + 16 * is_commit, "a header"
    committed_ms, = struct.unpack("<q", header[-8:])
    if BOUND in found:
        assert (header[2:18], committed_ms) == (found[BOUND][1:17], record.committed_ms), \
            "header and bound differ"
    record.committed_ms = committed_ms


def read_survivors(folder):
    """The records before the first that cannot be read: a fault may have torn the log's end."""
    records = {}
    with contextlib.suppress(*UNREADABLE):
        read(folder, records)
    return records


def read(folder, records=None):
    """{position: record}, oldest first. AssertionError, ValueError, IndexError or struct.error: the
    log is not what the documents say."""
    specification = importlib.util.spec_from_file_location("log_reader", READER)
    reader = importlib.util.module_from_spec(specification)
    specification.loader.exec_module(reader)
    records, read_record = {} if records is None else records, reader.read_record

    def remember(data, position, previous):
        size, digest = read_record(data, position, previous)
        records[position] = record_of(data[:size], digest)
        return size, digest

    reader.read_record = remember
    reader.print = lambda *_: None
    end = None
    for segment in sorted((folder / "graph/log").glob("[0-9]*.seg")):
        end = reader.read_segment(segment, end)
    return dict(sorted(records.items()))


def fault_of_events(records, commits):
    """What is wrong with the events of these records, which shall hold so many commits; or None.
    Each commit has one; they are numbered without a hole, in the order of the log; each names the
    one before it on its branch."""
    number, last = 0, {}
    for position, record in records.items():
        events = [event for event in record.events if not event.domain]
        for event in events:
            number += 1
            expected = Event(number, last.get(record.branch, 0), record.branch, OF_A_GRAPH,
                             record.version, EVENT)
            if event != expected:
                return f"at {position} {event}, expected {expected}"
            last[record.branch] = number
        if len(events) != (record.version is not None):
            return f"{len(events)} events at {position}, a record of type {record.kind}"
    return None if number == commits else f"{number} events of {commits} commits"


def fault_of_key_events(records, kinds):
    """What is wrong with the events of the key-value store, which shall be of these kinds; or None.
    Each effect has one, after those of the graph, in the domain's own sequence without a hole."""
    found = []
    for position, record in records.items():
        expected = [event for event in record.events if not event.domain]
        for operation, *_ in record.effects:
            found.append(f"kv.{operation}")
            expected.append(Event(len(found), len(found) - 1, 0, NON_GRAPH, 0, found[-1], "kv"))
        if record.events != expected:
            return f"at {position} {record.events}, expected {expected}"
    return None if found == kinds else f"events {found}, expected {kinds}"


def keys_of(records):
    """{(namespace, key): value} after these records."""
    keys = {(namespace, key): value for record in records.values()
            for _, namespace, key, value in record.effects}
    return {name: value for name, value in keys.items() if value is not None}


def fault_of_times(records):
    """The log's clock never goes back."""
    last = 0
    for position, record in records.items():
        if record.committed_ms is not None:
            if record.committed_ms < last:
                return f"at {position}: {last - record.committed_ms} ms older than one before"
            last = record.committed_ms
    return None
