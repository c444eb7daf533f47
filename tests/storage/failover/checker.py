# SPDX-License-Identifier: Apache-2.0
"""Checks that a history is linearizable.

Each client settles one write before it starts the next. A correct read therefore shows a prefix of
each client's acknowledged writes, and no search for an order is needed.
"""

import bisect
import collections
import itertools
import typing


class Write(typing.NamedTuple):
    client: int
    number: int
    start: float
    end: float
    commits: list  # one for each acknowledgement; empty if every attempt was refused


class Read(typing.NamedTuple):
    start: float
    end: float
    seen: dict  # client: (the number of its rows, the sum of their numbers)


def check_rows(writes, rows):
    stored = collections.Counter(rows)
    for write in writes:
        count = stored.pop((write.client, write.number), 0)
        if count > 1 or len(set(write.commits)) > 1:
            yield "duplicate_write", write
        elif write.commits and not count:
            yield "lost_write", write
        elif count and not write.commits:
            yield "refused_write_present", write
    for row in stored:
        yield "unknown_row", row


def check_contents(writes, reads):
    own = collections.defaultdict(list)
    for write in sorted(writes):
        if write.commits:
            own[write.client].append(write)
    sums = {client: [0, *itertools.accumulate(write.number for write in made)]
            for client, made in own.items()}
    for read in reads:
        if any(sums.get(client, [])[count:count + 1] != [total]
               for client, (count, total) in read.seen.items()):
            yield "impossible_read", read
            continue
        # The read took effect after it started, and after each write that it shows started.
        moment = max([read.start, *(own[client][count - 1].start
                                    for client, (count, _) in read.seen.items())])
        if moment > read.end:
            yield "impossible_read", read
        elif any(bisect.bisect_left(made, moment, key=lambda write: write.end)
                 > read.seen.get(client, (0, 0))[0] for client, made in own.items()):
            yield "stale_read", read


def check_order(reads):
    """Ordered by size, each read must contain the previous one, and must not precede any."""
    previous, latest_start = {}, 0
    for read in sorted(reads, key=lambda one: (sum(n for n, _ in one.seen.values()), one.start)):
        if any(read.seen.get(client, (0, 0)) < rows for client, rows in previous.items()):
            yield "forked_reads", read
        elif read.end < latest_start:
            yield "non_monotonic_read", read
        previous, latest_start = read.seen, max(latest_start, read.start)


def check(writes, reads, rows):
    """The violations by kind. `rows` has the (client, number) of each row in the final graph."""
    found = collections.defaultdict(list)
    for kind, evidence in (*check_rows(writes, rows), *check_contents(writes, reads),
                           *check_order(reads)):
        found[kind].append(evidence)
    return found
