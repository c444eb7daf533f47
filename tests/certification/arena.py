# SPDX-License-Identifier: Apache-2.0
"""A folder in which one graph after the other is made, struck and judged."""

import fcntl
import shutil

import checks
import families
import tracing
from checks import demand
from model import Model


class Arena:
    """`graph` is the graph under test, `fixture` what each of them is a copy of, and
    `fixture2` the same with keys."""

    def __init__(self, program, folder, answer=None):
        self.program, self.folder = program, folder
        self.answer = answer or folder / "answer"
        self.powered = None  # power.py
        (folder / "schema.pg").write_text(families.SCHEMA)
        for family in [*families.FIXTURE, *families.FAMILIES]:
            for name, text in family.files.items():
                (folder / name).write_text(text)
        program.ask(["init", "graph", "--schema", "schema.pg", "--json"], folder)
        self.model = Model()
        for family in families.FIXTURE:
            program.ask(family.arguments(), folder)
            self.model = family.expected(self.model)
        checks.check_rows(checks.rows_now(program, folder), self.model, "the fixture")
        self.anchors = {}
        for branch in self.model.branches:
            self.anchors |= checks.check_history(program, folder, self.model, branch, {})
        self.records_count = len(checks.check_journal(folder, self.model))
        shutil.copytree(folder / "graph", folder / "fixture")
        self.models = {1: self.model, 2: self.model}  # by format
        for family in families.KEYS:
            program.ask(family.arguments(), folder)
            self.models[2] = family.expected(self.models[2])
        (folder / "graph").rename(folder / "fixture2")
        self.inventories, self.traces = {}, {}

    def fresh(self, family):
        """The graph as it is before the family's change."""
        if family.name == "init":
            shutil.rmtree(self.folder / "graph", ignore_errors=True)
        else:
            self.copy_fixture("fixture2" if family.format == 2 else "fixture")

    def copy_fixture(self, name="fixture"):
        shutil.rmtree(self.folder / "graph", ignore_errors=True)
        shutil.copytree(self.folder / name, self.folder / "graph")

    def close(self):
        if self.powered is not None:
            self.powered.close()

    def before(self, family):
        return None if family.name == "init" else self.models[family.format]

    def after(self, family):
        return Model() if family.name == "init" else family.expected(self.before(family))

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
        return answer.json if family.has_key else None

    def settle(self, family, landed=None):
        """Judges the graph and what was answered. `landed`: whether the change must be there, where
        the fault's place says so. Gives whether it was."""
        program, folder, branch = self.program, self.folder, family.branch
        after = self.after(family)
        if family.uses_keys:
            checks.check_format(folder)
        warnings = []
        seen = self.look(family, after, warnings)
        receipt, was_there = self.retry(family)
        if family.name == "init":
            was_there = seen
        demand(landed is None or was_there in (None, landed), "decided", f"there: {was_there}")
        answered = checks.receipt_in(self.answer)
        if receipt and answered:
            answered.pop("replayed")
            demand(was_there and answered == receipt, "answered", f"{answered}, then {receipt}")
        if receipt and not family.is_invisible:
            # What was only confirmed is not published before the next writer comes.
            may_lag = all(warnings) or (family.route == "confirmed" and not answered)
            demand(seen == was_there or (was_there and may_lag), "seen",
                   f"seen: {seen}, there: {was_there}")
        if not seen:
            warnings = []
            demand(self.look(family, after, warnings), "seen", "not even after the retry")
            demand(not any(warnings), "seen", "readers are warned after the retry")
        if branch in after.branches:
            checks.check_history(program, folder, after, branch,
                                 {} if family.name == "init" else self.anchors)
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

    def look(self, family, after, warnings=None):
        """What a reader sees: all of the change, or nothing. Gives which."""
        state = checks.rows_now(self.program, self.folder, family.branch, warnings,
                                family.uses_keys)
        if state == checks.expected_rows(after, family.branch, family.uses_keys):
            return True
        before = self.before(family)
        if family.first and state != checks.expected_rows(before, family.branch):
            before = before.copy()
            family.first(before)
        checks.check_rows(state, before, "a reader, who sees not all of it", family.branch,
                          family.uses_keys)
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
