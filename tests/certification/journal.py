# SPDX-License-Identifier: Apache-2.0
"""A graph's log, read by docs/formats/ alone: hashes of records, events and times of commits."""

import dataclasses
import importlib.util
import pathlib
import struct

READER = pathlib.Path(__file__).resolve().parent.parent / "compat/v1/log/check.py"
COMMITS = {2, 6}               # docs/formats/records.md: types of records, tags of sections
CHECKPOINT, FOLD, FLOOR_RAISED = 5, 7, 8
BOUND, OUTBOX = 3, 5
OF_A_GRAPH = 1
EVENT = "engine.projection.rebuild"


@dataclasses.dataclass
class Event:
    sequence: int
    previous: int              # the event before it on its branch
    branch: int
    scope: int
    version: int
    kind: str


@dataclasses.dataclass
class Record:
    kind: int
    hash: str
    branch: int = None         # of a commit, as the three below
    version: int = None
    committed_ms: int = None
    events: list = dataclasses.field(default_factory=list)


def sections(data):
    """{tag: body} of a record."""
    _, _, count = struct.unpack_from("<IHH", data)
    found, body = {}, 8 + 56 * count
    for i in range(count):
        tag, flags, size = struct.unpack_from("<HHI", data, 8 + 56 * i)
        if flags == 0:
            found[tag] = data[body:body + size]
            body += size
    return found


def varint(data, at):
    """The number, and where the next field begins."""
    value, shift = 0, 0
    while data[at] >= 128:
        value, shift, at = value | (data[at] & 127) << shift, shift + 7, at + 1
    return value | data[at] << shift, at + 1


def events_of(body):
    assert body[0] == 1, "encoding of events"
    count, at = varint(body, 1)
    events = []
    for _ in range(count):
        numbers = struct.unpack_from("<QQQBQ", body, at)
        size, at = varint(body, at + 33)
        events.append(Event(*numbers, body[at:at + size].decode()))
        at += size
    assert at == len(body), "size of events"
    return events


def record_of(data, digest):
    kind = struct.unpack_from("<IH", data)[1]
    record = Record(kind, digest.hex())
    if kind in COMMITS:
        found = sections(data)
        bound = found[BOUND]
        assert bound[0] == 1, "encoding of what is bound"
        record.branch, = struct.unpack_from("<Q", bound, 17)
        parents, at = varint(bound, 25)
        at += 24 * parents
        record.version, _, record.committed_ms = struct.unpack_from("<QQq", bound, at)
        record.events = events_of(found[OUTBOX])
    return record


def read(folder):
    """{position: record}, oldest first. AssertionError, ValueError, IndexError or struct.error: the
    log is not what the documents say."""
    specification = importlib.util.spec_from_file_location("log_reader", READER)
    reader = importlib.util.module_from_spec(specification)
    specification.loader.exec_module(reader)
    records, read_record = {}, reader.read_record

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
        for event in record.events:
            number += 1
            expected = Event(number, last.get(record.branch, 0), record.branch, OF_A_GRAPH,
                             record.version, EVENT)
            if event != expected:
                return f"at {position} {event}, expected {expected}"
            last[record.branch] = number
        if len(record.events) != (record.kind in COMMITS):
            return f"{len(record.events)} events at {position}, a record of type {record.kind}"
    return None if number == commits else f"{number} events of {commits} commits"


def fault_of_times(records):
    """The log's clock never goes back."""
    last = 0
    for position, record in records.items():
        if record.kind in COMMITS:
            if record.committed_ms < last:
                return f"at {position}: {last - record.committed_ms} ms older than one before"
            last = record.committed_ms
    return None
