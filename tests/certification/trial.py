# SPDX-License-Identifier: Apache-2.0
"""One step of a scenario, which can be run again and again from the same files."""

import collections
import json
import pathlib
import shlex
import shutil
import tempfile

import crashes
import journal
import scenarios
import tracing
from program import Failed, Program

from checks import demand


class Trial:
    def __init__(self, arena, scenario, index, prepare=None):
        """Runs the setup, the earlier steps and `prepare`, then traces the step."""
        self.program, self.scenario = arena.program, scenario
        self.folder = pathlib.Path(tempfile.mkdtemp(dir=arena.folder)).resolve()
        self.answer = self.folder / "answer"
        self.write({"schema.pg": scenarios.SCHEMA, **scenario.files})
        for command in scenario.setup:
            self.ask(command)
        for earlier in range(index):
            self.select(earlier)
            self.send()
        if prepare:
            prepare(self)
        self.select(index)
        self.before = scenario.steps[index - 1].after if index else scenario.before
        self.check_state(self.before, "before the write")
        self.earlier_records = self.records()
        self.save("start")
        self.calls = tracing.record(self.command(), self.folder, self.answer)

    def write(self, files):
        for name, text in files.items():
            (self.folder / name).parent.mkdir(exist_ok=True)
            (self.folder / name).write_text(text)

    def select(self, index):
        self.step, self.key = self.scenario.steps[index], f"step-{index}"
        self.write(self.step.files)
        names = {"PLAN": lambda: self.ask("cluster plan")["plan_id"],
                 "PROPOSED": lambda: self.ask("request list graph")["rows"][0]["commit"]}
        self.words = [names[word]() if word in names else word
                      for word in shlex.split(self.step.command)]

    def command(self, options=""):
        """`options` replace the step's own of the same name."""
        if self.words == [scenarios.EXAMPLE]:
            return [str(self.program.examples / scenarios.EXAMPLE), "graph"]
        words, more = list(self.words), options.split()
        if more and more[0] in words:
            at = words.index(more[0])
            del words[at:at + 2]
        words += more
        if words[-2] == "<":  # the script has the key
            return ["/bin/sh", "-c", 'exec "$@" <"$0"', words[-1], self.program.binary, *words[:-2],
                    "--json"]
        return [self.program.binary, *words, "--key", self.key, "--json"]

    def run(self, command):
        return self.program.run([*shlex.split(command), "--json"], self.folder)

    def ask(self, command):
        return self.program.ask([*shlex.split(command), "--json"], self.folder).json

    def attempt(self, options=""):
        binary, *words = self.command(options)
        return Program(binary).run(words, self.folder)

    def send(self):
        """Runs the step undisturbed, and returns its receipt."""
        answer = self.step.retry and self.attempt(self.step.retry)
        if not answer or answer.error == "not_found":
            answer = self.attempt()
        demand(answer.status == 0, "works", answer.err[:500])
        receipt = json.loads(answer.out.splitlines()[-1])
        if self.words[0] == "shell":
            receipt = receipt["rows"][0]["commitTransaction"]
        elif "graphql" in self.words:  # the log does not store the selected fields
            receipt = {name: receipt[name] for name in receipt.keys() - {"columns", "rows"}}
        demand(receipt | self.step.answer == receipt, "receipt",
               f"{receipt}, expected {self.step.answer}")
        return receipt

    def refuse(self):
        options, code = self.scenario.refused
        answer = self.attempt(options)
        demand(answer.error == code, "typed", f"expected {code}: {answer.err[:300]}")

    def save(self, name):
        shutil.rmtree(self.folder / name, ignore_errors=True)
        shutil.copytree(self.folder / "graph", self.folder / name)

    def restore(self, name="start"):
        shutil.rmtree(self.folder / "graph")
        shutil.copytree(self.folder / name, self.folder / "graph")

    def is_in_log(self, call):
        return call.path.startswith(f"{self.folder}/{self.scenario.store}/log/0")

    def commit_point(self):
        """The index of the call that writes the deciding commit group."""
        groups = [i for i, call in enumerate(self.calls)
                  if self.is_in_log(call) and call.head.startswith(tracing.GROUP)]
        return groups[self.step.intents]

    def boundary_point(self, name):
        at = self.commit_point()
        written = self.calls[at]
        answer = crashes.index_of(self.calls, lambda call: call.place == "answer", at)
        syncs = [i for i, call in enumerate(self.calls) if at < i < answer
                 and call.kind in ("fdatasync", "fsync") and call.thread == written.thread]
        demand(syncs and self.calls[syncs[0]].path == written.path, "answered",
               "before the log was synced")
        return {"before_rows": at, "after_commit_before_ack": answer}.get(name, syncs[0])

    def kill(self, index):
        self.restore()
        tracing.strike(self.command(), self.folder, self.answer, self.calls, index, tracing.KILL)

    def kill_at_boundary(self, name):
        """Returns whether the write must be present."""
        self.kill(self.boundary_point(name))
        if name == "after_rows_before_metadata":
            crashes.tear(self.folder, self.calls[self.commit_point()])
        return name in crashes.BOUNDARIES[2:]

    def state(self):
        return [read(self) for read in self.scenario.reads]

    def check_state(self, expected, when, name="state"):
        found = self.state()
        demand(found == expected, name, f"{when}: {found}, expected {expected}")

    def records(self):
        try:
            return journal.read(self.folder, store=self.scenario.store, decode=journal.outline_of)
        except journal.UNREADABLE as error:
            raise Failed("chain", f"the independent reader says: {error!r}") from None

    def check_log(self, kinds):
        """The log extends the earlier one by events of these kinds, which are returned."""
        records = self.records()
        demand(records | self.earlier_records == records, "chain", "an earlier record has changed")
        counts, added = collections.Counter(), []
        for position, record in records.items():
            for event in record.events:
                counts[event.domain] += 1
                number = counts[event.domain]
                scope = (journal.NON_GRAPH, 0) if event.domain else (journal.OF_A_GRAPH, number)
                demand((event.sequence, event.scope, event.version) == (number, *scope), "outbox",
                       f"event {number} of its stream is {event}")
                if position not in self.earlier_records:
                    added.append(event)
        found = [event.kind for event in added]
        demand(found == list(kinds), "outbox", f"events {found}, expected {kinds}")
        return added

    def check_files(self):
        strays = list(self.folder.glob("graph/objects/blobs/*/*.tmp"))
        demand(not strays, "strays", strays)
        answer = self.run(f"verify {self.scenario.store}")
        demand(answer.status == 0 and answer.json["findings"] == [], "verify",
               (answer.out or answer.err)[:500])
