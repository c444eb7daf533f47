# SPDX-License-Identifier: Apache-2.0
"""A test case that kills a command before its system calls. BRAID_STRIKER is the fault injector."""

import collections
import os
import platform
import shutil
import unittest

from truncation_case import TruncationCase


@unittest.skipUnless(platform.machine() == "x86_64", "the fault injector needs x86-64")
class KillCase(TruncationCase):
    def each_kill(self, calls, *command, every=1):
        """Yields each call with one of these words in its name, as (name, number, was killed).

        The graph is then as a kill there leaves it. `every` leaves out calls, but not the first of
        a name.
        """
        self.environment["LSAN_OPTIONS"] = "detect_leaks=0"  # the leak check needs ptrace too
        original = shutil.copytree(self.graph, self.folder / f"original{self.graph_count}")

        def trace(*fault):
            shutil.rmtree(self.graph)
            shutil.copytree(original, self.graph)
            done = self.run_program([os.environ["BRAID_STRIKER"], "trace", "free", *fault, "--",
                                     *self.command_line(*command)])
            self.assertEqual(done.returncode, 0, done.stderr)
            return [line.split("\t") for line in (self.folder / "trace").read_text().splitlines()]

        counts = collections.Counter(call[1] for call in trace()[:-1]
                                     if call[0] == "0" and any(word in call[1] for word in calls))
        for name, count in counts.items():
            for number in range(1, count + 1, every):
                yield name, number, trace(name, "*", "first", str(number), "kill", "")[-1] == ["-9"]
