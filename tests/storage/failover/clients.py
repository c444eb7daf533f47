# SPDX-License-Identifier: Apache-2.0
"""Clients that write and read through random servers, and record what they are told."""

import collections
import random
import time

from checker import Read, Write
from fleet import NO_ANSWER, NOT_SENT, SERVERS, WAIT_SECONDS, send

CREATE = "CREATE (:Event {client: $client, number: $number})"
COUNT = "MATCH (e:Event) RETURN e.client AS client, count(*) AS n, sum(e.number) AS total"
RETRYABLE = ("unavailable", "busy", "deadline_exceeded", "cancelled")


class Client:
    def __init__(self, name, seed, addresses):
        self.name, self.addresses = name, addresses
        self.random = random.Random(f"{seed}/{name}")
        self.writes, self.reads, self.unexpected = [], [], []
        self.outcomes = collections.Counter()

    def post(self, hosts, route, body, headers=None):
        address = self.addresses[self.random.choice(hosts)]
        status, answer = send(address, f"/graphs/g/{route}", {"lang": "cypher", **body}, headers)
        outcome = {200: "ok", NOT_SENT: "not_sent", NO_ANSWER: "no_answer"}.get(status)
        if not outcome:
            outcome = answer["code"]
            if outcome not in (*RETRYABLE, "outcome_unknown", "stale_version"):
                self.unexpected.append((address, route, answer))
        self.outcomes[f"{route} {outcome}"] += 1
        return outcome, answer

    def write(self, hosts=range(SERVERS), persists=False):
        """Retries with the same key while the outcome is unknown. Gives up after a refusal."""
        number = len(self.writes) + 1
        body = {"query": CREATE, "params": {"client": self.name, "number": number}}
        headers = {"Idempotency-Key": f"{self.name}-{number}"}
        if not persists and self.random.random() < 0.05:
            headers["Braid-If-Version"] = str(2**40)
        start = time.monotonic()
        while True:
            outcome, answer = self.post(hosts, "mutate", body, headers)
            persists |= outcome not in (*RETRYABLE, "not_sent")
            if outcome in ("ok", "stale_version") or not persists:
                break
            assert time.monotonic() < start + WAIT_SECONDS, f"a write is not settled: {answer}"
            time.sleep(0.1)
        write = Write(self.name, number, start, time.monotonic(), [])
        self.writes.append(write)
        while outcome == "ok":
            write.commits.append(answer["commit"]["graph_commit_id"])
            if self.random.random() > 0.1:
                break
            outcome, answer = self.post(hosts, "mutate", body, headers)
        return write

    def read(self):
        start = time.monotonic()
        outcome, answer = self.post(range(SERVERS), "query", {"query": COUNT})
        if outcome == "ok":
            seen = {row["client"]: (row["n"], row["total"]) for row in answer["rows"]}
            self.reads.append(Read(start, time.monotonic(), seen))

    def run(self, done, rate):
        while not done.wait(self.random.expovariate(rate)):
            self.write()
            self.read()  # at once, when a stale result is most likely
