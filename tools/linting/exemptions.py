# SPDX-License-Identifier: Apache-2.0
"""The files that are older than the linters, and where they are now (tools/lint_exempt.txt).

The list has one line for each source file of BASE_COMMIT: `ORIGIN`, `ORIGIN -> PATH` after a move,
or `ORIGIN -> deleted`. The origins must match ORIGINS_SHA256, so the list cannot grow.
"""

import hashlib
import subprocess
from collections.abc import Iterable
from pathlib import Path

LIST = "tools/lint_exempt.txt"
BASE_COMMIT = "8ece484d4a69737087026aaa8b5b7445f4c8ba34"
ORIGINS_SHA256 = "f2572f2ee34aec2c599579b7afe482f93244bd9b2b810f43f26476d4f4d5c355"
HEADER = "# Files that tools/lint skips. Never add or remove a line: run tools/lint --record-moves."
ARROW = " -> "
DELETED = "deleted"

# (origin, present path or DELETED)
Entry = tuple[str, str]


def read(root: Path) -> list[Entry]:
    entries = []
    for line in (root / LIST).read_text().splitlines():
        if line and not line.startswith("#"):
            origin, _, path = line.partition(ARROW)
            entries.append((origin, path or origin))
    return entries


def write(root: Path, entries: list[Entry]) -> None:
    lines = [origin if origin == path else origin + ARROW + path for origin, path in entries]
    (root / LIST).write_text("\n".join([HEADER, *lines]) + "\n")


def digest(origins: Iterable[str]) -> str:
    return hashlib.sha256("\n".join(sorted(origins)).encode()).hexdigest()


def problems(root: Path, entries: list[Entry], origins_sha256: str = ORIGINS_SHA256) -> list[str]:
    found = []
    if digest(origin for origin, _ in entries) != origins_sha256:
        found.append("an origin was added or removed; undo that, then use --record-moves")
    for origin, path in entries:
        if path == DELETED:
            continue
        if not (root / path).is_file():
            found.append(f"{path} does not exist; run `git add -A && tools/lint --record-moves`")
        elif path != origin and (root / origin).is_file():
            found.append(f"{origin} still exists, so {path} is a new file and not a move")
    return [f"{LIST}: {problem}" for problem in found]


def renames_since(root: Path, commit: str) -> dict[str, str]:
    """What git recognises as moved since `commit`. Empty if the clone lacks that commit."""
    command = ["git", "diff", "--find-renames=40%", "-l0", "--diff-filter=R", "--name-status", "-z"]
    done = subprocess.run([*command, commit], cwd=root, capture_output=True, text=True, check=False)
    fields = done.stdout.split("\0")
    return dict(zip(fields[1::3], fields[2::3], strict=False))


def follow_moves(root: Path, entries: list[Entry], base: str = BASE_COMMIT) -> list[Entry]:
    """Gives each entry whose file is missing its new path, or marks it as deleted."""
    uncommitted, since_base = renames_since(root, "HEAD"), renames_since(root, base)
    followed = []
    for origin, path in entries:
        if path == DELETED or (root / path).is_file():
            followed.append((origin, path))
        else:
            followed.append((origin, uncommitted.get(path, since_base.get(origin, DELETED))))
    return followed
