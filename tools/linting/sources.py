# SPDX-License-Identifier: Apache-2.0
"""Finds the files of a source tree that some linter reads, and tells their language."""

import enum
import os
import re
from pathlib import Path

SKIPPED_FOLDERS = {"__pycache__", "corpus", "node_modules"}
SKIPPED_TOP_FOLDERS = {".cache", ".git", "build"}


class Language(enum.Enum):
    CXX = enum.auto()
    JAVASCRIPT = enum.auto()
    PYTHON = enum.auto()
    SHELL = enum.auto()
    WORKFLOW = enum.auto()


SUFFIXES = {
    ".c": Language.CXX,
    ".cc": Language.CXX,
    ".cpp": Language.CXX,
    ".h": Language.CXX,
    ".hpp": Language.CXX,
    ".js": Language.JAVASCRIPT,
    ".mjs": Language.JAVASCRIPT,
    ".py": Language.PYTHON,
    ".pyi": Language.PYTHON,
    ".bash": Language.SHELL,
    ".sh": Language.SHELL,
}


def language_of(path: Path) -> Language | None:
    """By suffix, or else by the interpreter that the first line names."""
    if path.suffix in SUFFIXES:
        return SUFFIXES[path.suffix]
    if path.match(".github/workflows/*.y*ml"):
        return Language.WORKFLOW
    with path.open("rb") as file:
        first_line = file.readline(200)
    if re.match(rb"#!.*\bpython", first_line):
        return Language.PYTHON
    if re.match(rb"#!.*\b(ba|da|k)?sh\b", first_line):
        return Language.SHELL
    return None


def is_test(name: str) -> bool:
    return name.startswith("tests/") or Path(name).stem.endswith("_test")


def find(root: Path) -> list[str]:
    """Sorted paths relative to `root`. It does not use git, so that it works in a tarball."""
    found = []
    for name, folders, files in os.walk(root):
        folder = Path(name)
        skipped = SKIPPED_FOLDERS | (SKIPPED_TOP_FOLDERS if folder == root else set())
        folders[:] = [
            child
            for child in folders
            if child not in skipped and not (folder / child / "CMakeCache.txt").exists()
        ]
        for path in (folder / file for file in files):
            if path.is_file() and language_of(path):
                found.append(path.relative_to(root).as_posix())
    return sorted(found)
