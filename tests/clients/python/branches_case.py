# SPDX-License-Identifier: Apache-2.0
"""A test case that writes on several branches and merges them."""

import itertools

import braid
from python_case import FolderCase


class BranchesCase(FolderCase):
    serial = itertools.count()

    def start(self, *statements, schema=None, branches=("one", "two")):
        self.path = self.folder / f"g{next(self.serial)}"
        self.graph = self.enterContext(
            braid.init(self.path, schema) if schema else braid.connect(self.path))
        self.addCleanup(self.graph.command, "verify")
        for text in statements:
            self.graph.execute(text)
        return [self.graph.create_branch(name) for name in branches]

    def land(self, first, second=None):
        """Runs a statement on each branch and merges both. Returns the result of the second."""
        self.graph.on("one").execute(first)
        self.graph.on("two").execute(second or first)
        self.graph.merge("one")
        return self.graph.merge("two")

    def propose(self, branch):
        """Another actor opens a request, and this one approves it."""
        self.cli("request", "open", self.path, branch.branch, "--title", "t", "--as", "agent")
        self.graph.request(self.graph.requests()[0].number).approve()

    def rows(self, text, graph=None):
        return (graph or self.graph).query(text).fetchall()

    def size(self, graph=None):
        return self.rows("RETURN COUNT { () }, COUNT { ()-->() }", graph)[0]
