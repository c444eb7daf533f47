# SPDX-License-Identifier: Apache-2.0
"""A graph's log, read by docs/formats/ alone: hashes of records, events and times of commits."""

import contextlib
import ctypes
import dataclasses
import hashlib
import importlib.util
import pathlib
import re
import struct


READER = pathlib.Path(__file__).resolve().parent.parent / "compat/v1/log/check.py"
COMMITS = {2, 6}               # docs/formats/records.md: types of records, tags of sections
BRANCH_CHANGED, CHECKPOINT, FOLD, FLOOR_RAISED = 4, 5, 7, 8
INTENT_ARMED, TRANSACTION, TRUNCATION = 9, 12, 13
ARCHIVE, MARKS = 18, 23
BATCH, BOUND, OUTBOX, HEADER, DOMAIN = 1, 3, 5, 14, 15
SCHEMA, BRANCH, MERGE, MOVED_EDGES = 6, 10, 16, 17
HIDDEN, TAG = "\x01", "\x01tag/"  # beginnings of the names of branches
MAIN = 1                       # its incarnation
ULID_DIGITS = "0123456789ABCDEFGHJKMNPQRSTVWXYZ"
OF_A_GRAPH, NON_GRAPH = 1, 2
NULL, FALSE, TRUE, TEXT, BLOB, LIST = 0, 1, 2, 9, 10, 13  # types of fields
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
class Branch:
    incarnation: int
    name: str
    head: int                  # position of the commit, or None
    version: int


@dataclasses.dataclass
class Revisions:
    branches: list             # their names, without the hidden ones
    merges: dict               # version of a merge: that of its second parent
    tags: dict                 # name: version
    pending: tuple             # the manual merge into main: (source, [value]), or None


@dataclasses.dataclass
class Record:
    kind: int
    hash: str
    branch: int = None         # of a commit, as the three below
    version: int = None
    committed_ms: int = None
    events: list = dataclasses.field(default_factory=list)
    commit: str = None
    parents: list = dataclasses.field(default_factory=list)  # positions
    created: Branch = None
    deleted: int = None        # incarnation of a branch
    # What it sets in the pending merge into main; None removes an entry.
    session: dict = dataclasses.field(default_factory=dict)
    # Of the key-value store: (operation, namespace, key, value or None).
    effects: list = dataclasses.field(default_factory=list)


def sections(data):
    """{tag: body} of a record."""
    _, _, count = struct.unpack_from("<IHH", data)
    found, body = {}, 8 + 56 * count
    for i in range(count):
        tag, flags, size = struct.unpack_from("<HHI", data, 8 + 56 * i)
        if flags == 0:
            assert tag == DOMAIN or tag not in found, "a section twice"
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
    """The name in a section `domain`, and its effects: (operation, scope, fields)."""
    domain, at = text(body, 1)
    assert body[0] == 1 and domain in ("kv", "merge"), "encoding and name of a domain"
    count, at = varint(body, at + 16)
    effects = []
    for _ in range(count):
        operation, at = text(body, at)
        namespace, at = text(body, at)
        _, at = varint(body, at)
        has_effect, at = body[at], at + 1
        if has_effect:
            fields, at = fields_of(body, at)
            effects.append((operation, namespace, fields))
    assert at == len(body), "size of a domain section"
    return domain, effects


def fields_of(data, at):
    count, at = varint(data, at)
    fields = {}
    for _ in range(count):
        name, at = text(data, at)
        fields[name], at = value_of(data, at)
    return fields, at


def value_of(data, at):
    """Only the types that the families store. Their blobs are text."""
    kind, at = data[at], at + 1
    if kind in (TEXT, BLOB):
        return text(data, at)
    if kind == LIST:
        assert data[at] == 1, "size of a list"
        member, at = value_of(data, at + 1)
        return [member], at
    return {NULL: None, FALSE: False, TRUE: True}[kind], at


def branch_of(data):
    """Of a branch record (docs/formats/state.md)."""
    encoding, incarnation = struct.unpack_from("<BQ", data)
    assert encoding in (1, 2, 3), "encoding of a branch"
    name, at = text(data, 9)
    forks, at = varint(data, at)
    at += 16 * forks
    head = struct.unpack_from("<Q", data, at + 17)[0] if data[at] else None
    at += 25 if data[at] else 1
    version, = struct.unpack_from("<Q", data, at)
    at += 64
    if encoding != 1:
        _, at = text(data, at + 8)
    assert at + 8 * (encoding == 3) == len(data), "size of a branch"
    return Branch(incarnation, name, head, version)


def read_merge(record, body):
    assert body[0] == 1, "encoding of a merge"
    size, at = varint(body, 1)
    source = branch_of(body[at:at + size])
    at += size
    base, = struct.unpack_from("<Q", body, at)
    deleted, = struct.unpack("<Q", body[at + (24 if base else 8):])
    assert record.parents[1:] == [source.head] and base < source.head, "parents of a merge"
    record.deleted = deleted or None


def read_branch_change(record, body):
    branch = branch_of(body[1:])
    assert body[0] in (1, 2), "kind of a branch change"
    record.created, record.deleted = (branch, None) if body[0] == 1 else (None, branch.incarnation)


def ulid_text(data):
    number = int.from_bytes(data, "big")
    return "".join(ULID_DIGITS[number >> shift & 31] for shift in range(125, -1, -5))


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


def record_of(data, position, digest):
    kind = struct.unpack_from("<IH", data)[1]
    record = Record(kind, digest.hex())
    found = sections(data)
    if kind in COMMITS or (kind == TRANSACTION and BOUND in found):
        bound = found[BOUND]
        assert bound[0] == 1, "encoding of what is bound"
        record.branch, = struct.unpack_from("<Q", bound, 17)
        parents, at = varint(bound, 25)
        record.commit = ulid_text(bound[1:17])
        record.parents = [struct.unpack_from("<Q", bound, at + 24 * i + 16)[0]
                          for i in range(parents)]
        at += 24 * parents
        record.version, _, record.committed_ms = struct.unpack_from("<QQq", bound, at)
        record.events = events_of(found[OUTBOX])
        catalog, = struct.unpack_from("<Q", bound, at + 32)
        assert (catalog == position) == (SCHEMA in found), "the record with the schema"
        assert (parents == 2) == (MERGE in found), "number of parents"
    if kind == TRANSACTION:
        read_transaction(record, found)
    if kind == BRANCH_CHANGED:
        read_branch_change(record, found[BRANCH])
    return record


def read_transaction(record, found):
    header = found[HEADER]
    additions = found.keys() & {SCHEMA, MERGE, MOVED_EDGES}
    assert BOUND in found if additions else DOMAIN in found, "sections of a transaction"
    record.events = events_of(found[OUTBOX])
    domain, effects = effects_of(found[DOMAIN]) if DOMAIN in found else (None, [])
    for operation, scope, fields in effects:
        if domain == "kv":
            record.effects.append((operation, scope, fields["key"], fields["value"]))
        else:
            assert (operation, scope) == ("set", str(MAIN)), "an operation on a pending merge"
            record.session |= fields
    if MERGE in found:
        read_merge(record, found[MERGE])
    is_commit = BOUND in found or bool(effects)
    assert header[:2] == bytes([1, is_commit]) and len(header) == 10 + 16 * is_commit, "a header"
    committed_ms, = struct.unpack("<q", header[-8:])
    if BOUND in found:
        assert (header[2:18], committed_ms) == (found[BOUND][1:17], record.committed_ms), \
            "header and bound differ"
    record.committed_ms = committed_ms


def outline_of(data, _position, digest):
    """Only the hash and the events, of a record of any domains."""
    found = sections(data)
    return Record(struct.unpack_from("<IH", data)[1], digest.hex(),
                  events=events_of(found[OUTBOX]) if OUTBOX in found else [])


def read_survivors(folder):
    """The records before the first that cannot be read: a fault may have torn the log's end."""
    records = {}
    with contextlib.suppress(*UNREADABLE):
        read(folder, records)
    return records


def read(folder, records=None, store="graph", decode=record_of):
    """{position: record}, oldest first. AssertionError, ValueError, IndexError or struct.error: the
    log is not what the documents say."""
    specification = importlib.util.spec_from_file_location("log_reader", READER)
    reader = importlib.util.module_from_spec(specification)
    specification.loader.exec_module(reader)
    records, read_record = {} if records is None else records, reader.read_record
    manifests = []

    def remember(data, position, previous):
        size, digest = read_record(data, position, previous)
        records[position] = decode(data[:size], position, digest)
        if records[position].kind == TRUNCATION:
            manifests.append(sections(data)[ARCHIVE])
        return size, digest

    reader.read_record = remember
    reader.print = lambda *_: None
    end = None
    for segment in sorted((folder / store / "log").glob("[0-9]*.seg")):
        end = reader.read_segment(segment, end)
    if manifests:
        for position, (data, digest) in enumerate(archived(folder / store, manifests[-1]), 1):
            records[position] = decode(data, position, digest)
    return dict(sorted(records.items()))


def blocks_of(data):
    """The decompressed blocks of an archive file (docs/formats/archive.md)."""
    zstd, at = ctypes.CDLL("libzstd.so.1"), 0
    index, _, magic = struct.unpack("<QI8s", data[-20:])
    assert magic == b"BRAIDAR1", "end of an archive file"
    for _, size, _ in struct.iter_unpack("<QII", data[index:-20]):
        frame = data[at:at + size], ctypes.c_size_t(size)
        block = ctypes.create_string_buffer(zstd.ZSTD_getFrameContentSize(*frame))
        assert zstd.ZSTD_decompress(block, ctypes.c_size_t(len(block)), *frame) == len(block)
        yield block.raw
        at += size


def archived_record(block, at):
    """The record as a segment would store it, what the chain covers of it, and its end."""
    kind = chained = block[at:at + 2]
    _, at = varint(block, at + 2)
    count, = struct.unpack_from("<H", block, at + 8)
    at, headers, bodies = at + 10, b"", b""
    for _ in range(count):
        tag, flags = struct.unpack_from("<HB", block, at)
        proof = block[at + 3:at + (39 if flags else 19)]
        at += 3 + len(proof)
        size, at = (0, at) if flags & 1 else varint(block, at)
        body, at = block[at:at + size], at + size
        if not flags:
            proof = struct.pack("<I", size) + hashlib.sha256(proof + body).digest()
        chained += struct.pack("<H", tag) + proof
        headers += struct.pack("<HHI48x", tag, flags & 1, size)
        bodies += body
    return struct.pack("<4x2sH", kind, count) + headers + bodies, chained, at


def archived(graph, manifest):
    """Each archived record with its chain hash."""
    count, offset = varint(manifest, 61)
    position, digest = 0, None
    for _ in range(count):
        name, offset = text(manifest, offset)
        _, offset = varint(manifest, offset)
        data = (graph / "archive" / name).read_bytes()
        assert hashlib.sha256(data).digest() == manifest[offset:offset + 32], "digest of a file"
        _, offset = varint(manifest, offset + 32)
        witnesses, offset = varint(manifest, offset)
        for _ in range(witnesses):
            _, offset = varint(manifest, offset)
        for block in blocks_of(data):
            digest, at = digest or block[:32], 32
            while at < len(block) - 32:
                record, chained, at = archived_record(block, at)
                position += 1
                digest = hashlib.sha256(digest + struct.pack("<Q", position) + chained).digest()
                yield record, digest
    assert struct.pack("<Q", position) + digest == manifest[1:41], "end of the archive"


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


def revisions_of(records):
    """Branches, merges, tags and the pending merge after these records."""
    branches, merges, session = {MAIN: Branch(MAIN, "main", None, 0)}, {}, {}
    for record in records.values():
        if record.created:
            branches[record.created.incarnation] = record.created
        branches.pop(record.deleted, None)
        if len(record.parents) == 2:
            merges[record.version] = records[record.parents[1]].version
        session |= record.session
    values = [value[0] for value in session.values() if isinstance(value, list)]
    return Revisions(
        sorted(one.name for one in branches.values() if not one.name.startswith(HIDDEN)), merges,
        {one.name.removeprefix(TAG): one.version for one in branches.values()
         if one.name.startswith(TAG)},
        (session["source"], values) if session.get("source") else None)


def fault_of_times(records):
    """The log's clock never goes back."""
    last = 0
    for position, record in records.items():
        if record.committed_ms is not None:
            if record.committed_ms < last:
                return f"at {position}: {last - record.committed_ms} ms older than one before"
            last = record.committed_ms
    return None
