# SPDX-License-Identifier: Apache-2.0
"""Chooses the files and the linters for tools/lint."""

import argparse
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path

from linting import exemptions, scripts, sources, tidy
from linting.sources import Language

LINTERS: dict[str, Callable[[Path, list[str]], bool]] = {
    "shellcheck": scripts.shellcheck,
    "actionlint": scripts.actionlint,
    "eslint": scripts.eslint,
    "ruff": scripts.ruff,
    "mypy": scripts.mypy,
    "clang-tidy": tidy.clang_tidy,
}

# A change to one of these can produce findings in any file.
SETTINGS = {".clang-tidy", "ruff.toml", "tools/eslint/config.mjs"}


def linters_of(root: Path, name: str) -> list[str]:
    match sources.language_of(root / name):
        case Language.CXX:
            return ["clang-tidy"]
        case Language.PYTHON:
            return ["ruff"] if sources.is_test(name) else ["ruff", "mypy"]
        case Language.JAVASCRIPT:
            return ["eslint"]
        case Language.SHELL:
            return ["shellcheck"]
        case Language.WORKFLOW:
            return ["actionlint"]
    return []


def new_files(root: Path) -> list[str]:
    exempt = {path for _, path in exemptions.read(root)}
    return [name for name in sources.find(root) if name not in exempt]


def changed_since(root: Path, commit: str) -> set[str]:
    commands = (
        ["diff", "--name-only", commit, "--"],
        ["ls-files", "--others", "--exclude-standard"],
    )
    outputs = (subprocess.check_output(["git", *words], cwd=root, text=True) for words in commands)
    return {name for output in outputs for name in output.splitlines()}


def lint(root: Path, names: list[str]) -> bool:
    clean = True
    for linter, run in LINTERS.items():
        chosen = [name for name in names if linter in linters_of(root, name)]
        if not chosen:
            continue
        print(f"lint: {linter} on {len(chosen)} files", flush=True)
        try:
            passed = run(root, chosen)
        except (OSError, subprocess.CalledProcessError) as error:
            print(f"lint: {error}; tools/setup installs what the linters need")
            passed = False
        if not passed:
            print(f"lint: {linter} FAILED", flush=True)
            clean = False
    return clean


def main(root: Path, description: str) -> int:
    parser = argparse.ArgumentParser(description=description)
    choice = parser.add_mutually_exclusive_group()
    choice.add_argument("files", nargs="*", default=[], type=Path, help="lint these, exempt or not")
    choice.add_argument("--since", metavar="COMMIT", help="only files changed since this commit")
    choice.add_argument("--list", action="store_true", help="print the files that are not exempt")
    choice.add_argument("--record-moves", action="store_true", help=f"update {exemptions.LIST}")
    arguments = parser.parse_args()

    if arguments.record_moves:
        exemptions.write(root, exemptions.follow_moves(root, exemptions.read(root)))
        return 0
    if arguments.files:
        for path in arguments.files:
            if not path.is_file() or not path.resolve().is_relative_to(root):
                parser.error(f"{path} is not a file of this source tree")
        names = [path.resolve().relative_to(root).as_posix() for path in arguments.files]
        return 0 if lint(root, names) else 1

    # With a stale list, every moved file would be linted as a new one.
    if problems := exemptions.problems(root, exemptions.read(root)):
        print("\n".join(problems), file=sys.stderr)
        return 1
    names = new_files(root)
    if arguments.since and not SETTINGS & (changed := changed_since(root, arguments.since)):
        names = sorted(changed.intersection(names))
    if arguments.list:
        print("\n".join(names))
        return 0
    return 0 if lint(root, names) else 1
