# SPDX-License-Identifier: Apache-2.0
"""Runs the linters other than clang-tidy. Each function returns whether the files are clean."""

import shutil
import subprocess
from pathlib import Path

from linting.cache import user_cache


def passes(root: Path, *command: str) -> bool:
    return subprocess.run(command, cwd=root, check=False).returncode == 0


def find_linter(name: str) -> str | None:
    """The program that tools/setup installed, or else the one on the PATH."""
    return shutil.which(name, path=user_cache() / "braid-tools/bin") or shutil.which(name)


def passes_if_installed(root: Path, name: str, *arguments: str) -> bool:
    program = find_linter(name)
    if program is None:
        print(f"lint: {name} SKIPPED: it is not installed (tools/setup needs micromamba for it)")
        return True
    return passes(root, program, *arguments)


def ruff(root: Path, names: list[str]) -> bool:
    return passes_if_installed(root, "ruff", "check", "--quiet", "--no-cache", *names)


def actionlint(root: Path, names: list[str]) -> bool:
    return passes_if_installed(root, "actionlint", *names)


def mypy(root: Path, names: list[str]) -> bool:
    """One run for each folder, because two folders may have scripts of the same name."""
    options = ["--strict", "--follow-imports=silent", "--scripts-are-modules", "--no-error-summary"]
    results = []
    for folder in sorted({Path(name).parent for name in names}):
        together = [name for name in names if Path(name).parent == folder]
        # A script imports from its own folder, unless that folder is a package.
        search = folder.parent if (root / folder / "__init__.py").exists() else folder
        mypy_command = ["env", f"MYPYPATH={search}:python", "mypy", "--cache-dir=build/mypy"]
        results.append(passes(root, *mypy_command, *options, *together))
    return all(results)


def eslint(root: Path, names: list[str]) -> bool:
    program = "tools/eslint/node_modules/eslint/bin/eslint.js"
    return passes(root, "node", program, "--config", "tools/eslint/config.mjs", *names)


def shellcheck(root: Path, names: list[str]) -> bool:
    return passes(root, "shellcheck", "--external-sources", "--source-path=SCRIPTDIR", *names)
