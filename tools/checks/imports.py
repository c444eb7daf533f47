# SPDX-License-Identifier: Apache-2.0
"""Finds the import cycles of a Python package, also inside functions and under TYPE_CHECKING."""

import ast
import graphlib
import pathlib
from collections.abc import Iterator

from checks import source

RULE = "import-cycle"


def _imported(node: ast.AST, package: str, modules: set[str]) -> Iterator[str]:
    """The modules of the package that a statement imports. A name that is none is in `__init__`."""
    names = []
    if isinstance(node, ast.Import):
        names = [alias.name for alias in node.names]
    elif isinstance(node, ast.ImportFrom):
        origin = ".".join(filter(None, [package if node.level else None, node.module]))
        names = [f"{origin}.{alias.name}" for alias in node.names]
    for name in names:
        top, module, *_ = *name.split("."), ""
        if top == package:
            yield module if module in modules else "__init__"


def check_cycles(root: pathlib.Path, folder: str, findings: source.Findings) -> None:
    """Reports one import of each cycle."""
    package = root / folder
    modules = {path.stem for suffix in ("py", "pyi") for path in package.glob(f"*.{suffix}")}
    lines = {path.stem: {module: node.lineno for node in ast.walk(ast.parse(path.read_bytes()))
                         for module in _imported(node, package.name, modules)}
             for path in sorted(package.glob("*.py"))}
    while True:
        try:
            graphlib.TopologicalSorter(lines).prepare()
            return
        except graphlib.CycleError as error:
            cycle = error.args[1][::-1]
        findings.add(f"{folder}/{cycle[0]}.py", lines[cycle[0]].pop(cycle[1]), RULE,
                     f"{' -> '.join(cycle)}: move what they share to a lower module")
