# SPDX-License-Identifier: Apache-2.0
"""Remembers which runs of a linter were clean, by the contents of every file that they read."""

import hashlib
import json
import os
import tempfile
from collections.abc import Iterable
from pathlib import Path


def user_cache() -> Path:
    return Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache")


class CleanRuns:
    """Paths below `root` are stored relative to it, so that clones share the results."""

    def __init__(self, root: Path, folder: Path) -> None:
        self._root = root
        self._folder = folder
        self._digests: dict[str, str] = {}

    def _relative(self, text: str) -> str:
        return text.replace(f"{self._root}/", "")

    def _entry(self, command: Iterable[str]) -> Path:
        key = self._relative("\0".join(command))
        return self._folder / hashlib.sha256(key.encode()).hexdigest()

    def _digest(self, name: str) -> str:
        """Of the file as it was when it was first asked for; empty if there was none."""
        if name not in self._digests:
            path = self._root / name
            digest = hashlib.sha256(path.read_bytes()).hexdigest() if path.is_file() else ""
            self._digests[name] = digest
        return self._digests[name]

    def read_ahead(self, names: Iterable[str]) -> None:
        """Call it before the linter runs, or an edit made meanwhile would count as clean."""
        for name in names:
            self._digest(name)

    def contains(self, command: Iterable[str]) -> bool:
        try:
            inputs: dict[str, str] = json.loads(self._entry(command).read_text())
        except (OSError, ValueError):
            return False
        return all(self._digest(name) == digest for name, digest in inputs.items())

    def add(self, command: Iterable[str], inputs: Iterable[str]) -> None:
        digests = {name: self._digest(name) for name in map(self._relative, inputs)}
        self._folder.mkdir(parents=True, exist_ok=True)
        with tempfile.NamedTemporaryFile("w", dir=self._folder, delete=False) as file:
            json.dump(digests, file)
        os.replace(file.name, self._entry(command))
