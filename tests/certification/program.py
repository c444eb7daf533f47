# SPDX-License-Identifier: Apache-2.0
"""The program under test, from outside: its command line, what it prints, how it ends."""

import hashlib
import json
import os
import pathlib
import subprocess

TIMEOUT_S = 300


class Failed(Exception):
    """An assertion of the certification does not hold. `name` is one of those in checks.NAMES."""

    def __init__(self, name, text):
        super().__init__(f"{name}: {text}")
        self.name = name


class Answer:
    def __init__(self, arguments, status, out, err):
        self.arguments, self.status, self.out, self.err = arguments, status, out, err

    @property
    def json(self):
        try:
            return json.loads(self.out)
        except ValueError:
            raise Failed("typed", f"no JSON from {self.command}: {self.out[:200]!r}") from None

    @property
    def error(self):
        """The code of the error, or None."""
        if self.status == 0:
            return None
        try:
            return json.loads(self.err.splitlines()[-1])["code"]
        except (ValueError, KeyError, IndexError):
            raise Failed("typed", f"{self.command} ended with {self.status} and no typed error: "
                                  f"{self.err[:300]!r}") from None

    @property
    def command(self):
        return " ".join(argument[:60] for argument in self.arguments[:4])


class Program:
    """Runs the binary. Whatever it is asked, it may not end by a signal."""

    def __init__(self, binary, environment=None, examples=None):
        self.examples = examples        # the directory with the example programs
        self.binary = str(pathlib.Path(binary).resolve())
        self.environment = environment  # None: that of the harness

    def under(self, **variables):
        """The same program with these variables set."""
        return Program(self.binary, {**os.environ, **variables})

    def digest(self):
        return hashlib.sha256(pathlib.Path(self.binary).read_bytes()).hexdigest()

    def run(self, arguments, folder):
        try:
            done = subprocess.run([self.binary, *arguments], cwd=folder, capture_output=True,
                                  stdin=subprocess.DEVNULL, timeout=TIMEOUT_S, check=False,
                                  env=self.environment)
        except subprocess.TimeoutExpired:
            raise Failed("works", f"{arguments[0]} has not ended after {TIMEOUT_S} s") from None
        answer = Answer(arguments, done.returncode, done.stdout.decode(), done.stderr.decode())
        if done.returncode < 0 or done.returncode > 6:
            raise Failed("signal", f"{answer.command} ended with {done.returncode}: "
                                   f"{answer.err[-300:]}")
        return answer

    def ask(self, arguments, folder):
        """Runs what must succeed."""
        answer = self.run(arguments, folder)
        if answer.status != 0:
            raise Failed("works", f"{answer.command}: {answer.err.strip()[:500]}")
        return answer
