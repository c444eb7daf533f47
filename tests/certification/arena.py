# SPDX-License-Identifier: Apache-2.0
"""A folder in which one graph after the other is made, struck and judged."""

import fcntl
import shutil

import checks
import families
import journal
import tracing
from checks import demand
from model import FORMAT, Model

FIXTURES = {"main": "fixture1", "keys": "fixture2", "side": "fixture"}  # their folders


class Arena:
    """`graph` is the graph under test, a copy of one of FIXTURES.
    A family with a setup gets a fixture of its own."""

    def __init__(self, program, folder, answer=None):
        self.program, self.folder = program, folder
        self.answer = answer or folder / "answer"
        self.trials = {}     # matrix.py
        self.powered = None  # power.py
        (folder / "schema.pg").write_text(families.SCHEMA)
        for family in [*families.BASE, *families.FAMILIES]:
            for name, text in family.files.items():
                (folder / name).write_text(text)
        self.models, self.hashes = {}, {}  # by fixture
        for name in FIXTURES:
            self.make_fixture(name)
        self.model, self.anchors = self.models["side"], self.hashes["side"]
        self.records_count = len(journal.read(folder, store="fixture"))
        self.inventories, self.traces = {}, {}
        self.prepared = {}       # name of a family with a setup: the model after that
        self.origin = "fixture"  # what `graph` was last copied from

    def make_fixture(self, name):
        program, folder = self.program, self.folder
        program.ask(["init", "graph", "--schema", "schema.pg", "--json"], folder)
        model, hashes = Model(), {}
        for step in families.FIXTURES[name]:
            program.ask(step.arguments(), folder)
            model = step.expected(model)
        checks.check_rows(checks.rows_now(program, folder), model, "the fixture")
        for branch in model.branches:
            hashes |= checks.check_history(program, folder, model, branch, {})
        if name != "side":
            model.format = FORMAT - 1
            checks.stamp(folder, model.format)
        (folder / "graph").rename(folder / FIXTURES[name])
        self.models[name], self.hashes[name] = model, hashes

    def prepare(self, family):
        """Makes the fixture of a family with a setup, once, and leaves `graph` alone."""
        if family.name in self.prepared:
            return
        folder, model = self.folder / f"setup-{family.name}", self.models[family.fixture]
        shutil.rmtree(folder, ignore_errors=True)
        shutil.copytree(self.folder / FIXTURES[family.fixture], folder / "graph")
        for step in family.setup:
            for name, text in step.files.items():
                (folder / name).write_text(text)
            self.find_conflict(step, folder)
            answer = self.program.run(step.arguments(), folder)
            demand(answer.error == step.error, "works", f"{step.name}: {answer.err[:500]}")
            model = step.expected(model)
        self.find_conflict(family, folder)
        self.prepared[family.name] = model

    def find_conflict(self, family, folder):
        """The id depends only on the conflict's values, so it is the same in every arena."""
        if families.CONFLICT in family.command:
            listed = self.program.ask(["branch", "conflicts", "graph", "--json"], folder).json
            family.conflict = listed["conflicts"][0]["conflict"]

    def fresh(self, family):
        """The graph as it is before the family's change."""
        if family.name == "init":
            shutil.rmtree(self.folder / "graph", ignore_errors=True)
        elif family.setup:
            self.prepare(family)
            self.copy_fixture(f"setup-{family.name}/graph")
        else:
            self.copy_fixture(FIXTURES[family.fixture])

    def copy_fixture(self, name="fixture"):
        shutil.rmtree(self.folder / "graph", ignore_errors=True)
        shutil.copytree(self.folder / name, self.folder / "graph")
        self.origin = name

    def close(self):
        if self.powered is not None:
            self.powered.close()

    def before(self, family):
        if family.setup:
            self.prepare(family)
            return self.prepared[family.name]
        return None if family.name == "init" else self.models[family.fixture]

    def after(self, family):
        return Model() if family.name == "init" else family.expected(self.before(family))

    def raises_format(self, family):
        return family.name != "init" and self.after(family).format > self.before(family).format

    def command(self, family):
        return [self.program.binary, *family.arguments()]

    def trace(self, family):
        """The calls of an undisturbed run; afterwards that run is judged, too."""
        if family.name not in self.traces:
            self.fresh(family)
            calls = tracing.record(self.command(family), self.folder, self.answer)
            self.traces[family.name] = calls
            self.settle(family, landed=True)
        return self.traces[family.name]

    def forget_traces(self):
        self.traces.clear()
        if self.powered is not None:
            self.powered.forget_traces()

    def strike(self, family, index, what):
        """Runs the change while that call of its trace is struck; gives the status."""
        calls = self.trace(family)
        self.fresh(family)
        return self.run_struck(self.command(family), calls, index, what)

    def run_struck(self, command, calls, index, what):
        return tracing.strike(command, self.folder, self.answer, calls, index, what)

    def refuse(self, family):
        """The same request, refused: by an option, or because another has the lock."""
        self.fresh(family)
        arguments = family.arguments()
        if family.refused is None:
            (self.folder / "graph").mkdir(exist_ok=True)
            with open(self.folder / "graph/LOCK", "a", encoding="ascii") as lock:
                fcntl.flock(lock, fcntl.LOCK_EX)
                answer = self.program.run([*arguments, "--wait", "0"], self.folder)
            code = "locked"
        else:
            options, code = family.refused
            if code == "confirmation_required":
                arguments.remove("--yes")
            answer = self.program.run([*arguments, *options], self.folder)
        demand(answer.error == code, "typed", f"{family.name}: {answer.error}, expected {code}")

    def again(self, family):
        """The same request once more. Gives its receipt, or None where there are none."""
        answer = self.program.run(family.arguments(), self.folder)
        if family.name == "init" and answer.error == "already_exists":
            return None
        demand(answer.status == 0, "works", f"{family.name} again: {answer.err.strip()[:500]}")
        return checks.stored_part(family, answer.json) if family.has_key else None

    def settle(self, family, landed=None, retry=None):
        """Judges the graph and what was answered. `landed`: whether the change must be there, where
        the fault's place says so. `retry` replaces the method. Gives whether it was."""
        program, folder, branch = self.program, self.folder, family.branch
        after, retry = self.after(family), retry or self.retry
        if self.raises_format(family):
            checks.check_format(folder, FIXTURES[family.fixture])
        seen = self.look(family, after)
        if family.revises and not family.has_key:
            receipt, was_there = None, self.is_recovered(family, seen)
            retry(family)
        else:
            receipt, was_there = retry(family)
        if family.name == "init":
            was_there = seen
        demand(landed is None or was_there in (None, landed), "decided", f"there: {was_there}")
        answered = checks.receipt_in(self.answer)
        if receipt and answered:
            answered = checks.stored_part(family, answered)
            answered.pop("replayed")
            demand(was_there and answered == receipt, "answered", f"{answered}, then {receipt}")
        if receipt and not family.is_invisible:
            # What was only confirmed is not published before the next writer comes.
            may_lag = family.route == "confirmed" and not answered
            demand(seen == was_there or (was_there and may_lag), "seen",
                   f"seen: {seen}, there: {was_there}")
        if not seen:
            demand(self.look(family, after), "seen", "not even after the retry")
        if branch in after.branches:
            checks.check_history(program, folder, after, branch,
                                 {} if family.name == "init" else self.hashes[family.fixture])
        checks.check_verify(program, folder)
        files = checks.tidy(program, folder)
        expected = self.inventories.setdefault(family.name, files)
        missing = {name for name in expected - files if not name.endswith(".adj")}  # derived
        demand(not files - expected and not missing, "strays",
               f"{dict(files - expected)} too many, {missing} missing")
        checks.check_rebuilt(program, folder, after)
        if receipt:
            again = self.again(family)
            is_same = again.pop("replayed") and again == receipt
            demand(is_same, "rebuilt", f"{receipt}, then {again}")
        return was_there

    def is_recovered(self, family, seen):
        """Whether a change without a receipt is there once a writer has recovered the log."""
        self.program.ask(families.IDLE_WRITER, self.folder)
        is_there = self.look(family, self.after(family))
        demand(is_there or not checks.receipt_in(self.answer), "answered", "and it is not there")
        demand(seen == is_there, "seen", f"seen: {seen}, there: {is_there}")
        return is_there

    def look(self, family, after):
        """What a reader sees: all of the change, or nothing. Gives which."""
        more = family.uses_keys, family.revises
        state = checks.rows_now(self.program, self.folder, family.branch, *more)
        if state == checks.expected_rows(after, family.branch, *more):
            return True
        before = self.before(family)
        if family.first and state != checks.expected_rows(before, family.branch):
            before = before.copy()
            family.first(before)
        checks.check_rows(state, before, "a reader, who sees not all of it", family.branch, *more)
        return False

    def retry(self, family):
        """The receipt, and whether the change was there before; None where there is no receipt."""
        receipt = self.again(family)
        if receipt is None:
            return None, None
        was_there = receipt.pop("replayed")
        if not was_there:
            once_more = self.again(family)
            demand(once_more.pop("replayed") and once_more == receipt, "receipt",
                   f"{receipt}, then {once_more}")
        return receipt, was_there
