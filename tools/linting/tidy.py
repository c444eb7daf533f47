# SPDX-License-Identifier: Apache-2.0
"""Runs clang-tidy on groups of files, and reports only what it finds in those files.

Parsing headers takes most of clang-tidy's time, so the files of one layer share a translation
unit, as in the unity build. A test file is included as a copy with a namespace of its own.
A file that was clean is skipped until it changes, or a header of its unit does.
"""

import json
import os
import re
import shlex
import subprocess
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from linting import sources
from linting.cache import CleanRuns, user_cache

GROUP_FILES_MAX = 80
FIND_LLVM = shlex.quote(str(Path(__file__).resolve().parents[1] / "find_llvm"))
PROGRAM = subprocess.getoutput(f"{FIND_LLVM} clang-tidy 2>/dev/null") or "clang-tidy"
BUILD = "build/lint"
DIAGNOSTIC = re.compile(r"^(?=\S+:\d+:\d+: (?:warning|error): )", re.MULTILINE)

Flags = tuple[str, ...]
Unit = tuple[Flags, list[str]]


def configure(root: Path) -> dict[str, Flags]:
    """The compiler flags of each source file, from a build that compiles each one alone."""
    for command in (
        ["cmake", "--preset", "clang", "-B", BUILD, "-DBRAID_TESTS=ON"],
        ["cmake", "--build", BUILD, "--target", "generated_headers"],
    ):
        subprocess.run(command, cwd=root, stdout=subprocess.DEVNULL, check=True)
    flags = {}
    for entry in json.loads((root / BUILD / "compile_commands.json").read_text()):
        words = shlex.split(entry["command"])
        flags[os.path.relpath(entry["file"], root)] = tuple(words[1 : words.index("-o")])
    return flags


def flags_of(root: Path, name: str, known: dict[str, Flags]) -> Flags:
    """A file that no target compiles, such as a header, borrows the flags of its neighbours."""
    if name in known:
        return known[name]
    if name == "tools/cedar_host.c":  # tools/install_cedar compiles it
        cedars = sorted(user_cache().glob("braid-cedar/*"), reverse=True)
        return ("-xc", *(f"-isystem{folder}" for folder in cedars))
    if name.endswith(".c"):
        return ("-std=c99", f"-I{root / 'include'}")
    neighbours = [other for other in known if Path(other).parent == Path(name).parent]
    if neighbours:
        return known[min(neighbours, key=lambda other: (other.endswith("_test.cc"), other))]
    return ("-std=c++20", *(f"-I{root / folder}" for folder in ("include", "src", "tests")))


def group_of(name: str) -> str:
    """The layer of a file in src/, and the folder of any other."""
    parts = Path(name).parent.parts
    if parts[:1] == ("src",):
        parts = parts[:4] if parts[2:3] == ("lang",) else parts[:3]
    return "/".join(parts)


def plan_units(root: Path, names: list[str], known: dict[str, Flags]) -> list[Unit]:
    groups: dict[tuple[Flags, str], list[str]] = {}
    for name in names:
        # Any other source may be a program, with a main() of its own.
        shares = name.endswith((".h", "_test.cc")) or (
            name.startswith("src/") and name in known and not name.endswith("/main.cc")
        )
        key = (flags_of(root, name, known), group_of(name) if shares else name)
        groups.setdefault(key, []).append(name)
    units = [
        (flags, files[first : first + GROUP_FILES_MAX])
        for (flags, _), files in groups.items()
        for first in range(0, len(files), GROUP_FILES_MAX)
    ]
    return sorted(units, key=lambda unit: -len(unit[1]))  # the last to start end soon


def path_to_include(root: Path, name: str, scratch: Path) -> Path:
    if not name.endswith("_test.cc"):
        return root / name
    copy = scratch / name
    copy.parent.mkdir(parents=True, exist_ok=True)
    own = re.sub(r"\W", "_", copy.name)
    text = (root / name).read_text()
    copy.write_text(re.sub(r"\nnamespace (braid[\w:]*) \{", rf"\nnamespace \1::{own} {{", text))
    return copy


def check_unit(root: Path, unit: Unit) -> tuple[list[str], list[str]]:
    """The diagnostics in the unit's files with all compiler errors, and the files that it read."""
    flags, names = unit
    with tempfile.TemporaryDirectory() as folder:
        scratch = Path(folder)
        main = scratch / ("unit.c" if names[0].endswith(".c") else "unit.cc")
        main.write_text("".join(f'#include "{path_to_include(root, n, scratch)}"\n' for n in names))
        included = scratch / "included.txt"
        included.touch()
        listing = ["-header-include-file", str(included), "-sys-header-deps"]
        options = [f"--config-file={root / '.clang-tidy'}", "--quiet", "--header-filter=.*"]
        compiler_flags = [*flags, "-w", f"-iquote{(root / names[0]).parent}"]
        compiler_flags += [word for option in listing for word in ("-Xclang", option)]
        command = [PROGRAM, *options, str(main), "--", *compiler_flags]
        done = subprocess.run(command, capture_output=True, text=True, check=False)
        inputs = included.read_text().replace(f"{scratch}/", "").splitlines()
    output = done.stdout.replace(f"{scratch}/", "").replace(f"{root}/", "")
    found = [
        text
        for text in DIAGNOSTIC.split(output)
        if text.partition(":")[0] in names or "[clang-diagnostic-error]" in text
    ]
    if done.returncode != 0 and not found:
        found.append(f"clang-tidy failed on {' '.join(names)}:\n{output}{done.stderr}")
    return found, inputs


def check(root: Path, names: list[str], known: dict[str, Flags]) -> list[str]:
    clean = CleanRuns(root, user_cache() / "braid-lint")
    clean.read_ahead([*sources.find(root), ".clang-tidy"])
    version = subprocess.check_output([PROGRAM, "--version"], text=True)

    def key_of(name: str) -> list[str]:
        return [version, *flags_of(root, name, known), name]

    def check_and_record(unit: Unit) -> list[str]:
        found, inputs = check_unit(root, unit)
        faulty = {text.partition(":")[0] for text in found}
        if faulty <= set(unit[1]) and not any("[clang-diagnostic-error]" in t for t in found):
            # No source reads another source of its unit.
            headers = [name for name in inputs if not name.endswith(".cc")]
            for name in set(unit[1]) - faulty:
                clean.add(key_of(name), [*headers, name, ".clang-tidy", __file__])
        return found

    unchecked = [name for name in names if not clean.contains(key_of(name))]
    jobs = int(os.environ.get("BRAID_JOBS") or os.cpu_count() or 1)
    with ThreadPoolExecutor(jobs) as pool:
        results = pool.map(check_and_record, plan_units(root, unchecked, known))
        return [text for found in results for text in found]


def clang_tidy(root: Path, names: list[str]) -> bool:
    found = check(root, names, configure(root))
    print("".join(found), end="")
    return not found
