# SPDX-License-Identifier: Apache-2.0
"""Reads docstrings and declarations.

Annotations come from the source, because their `repr` differs between versions of Python.
"""

import ast
import re
from typing import NamedTuple

_SECTION = re.compile(r"^(Args|Attributes|Common arguments|Returns|Raises):\n", re.MULTILINE)
_LINE_WIDTH = 88


class Docstring(NamedTuple):
    paragraphs: list[str]
    sections: dict[str, str]

    def entries(self, section: str) -> list[tuple[list[str], str]]:
        """The names and the text of each entry `a, b: text`."""
        found = re.findall(r"^ {4}(\S[^:]*): (.*(?:\n {8}.*)*)", self.sections.get(section, ""),
                           re.MULTILINE)
        return [(names.split(", "), text) for names, text in found]


def docstring(node: ast.ClassDef | ast.FunctionDef) -> Docstring:
    text, *rest = _SECTION.split(ast.get_docstring(node) or "")
    return Docstring([each for each in text.split("\n\n") if each.strip()],
                     dict(zip(rest[::2], rest[1::2], strict=True)))


def source_of(node: ast.expr) -> str:
    return re.sub(r"\bdt\.", "datetime.", ast.unparse(node).replace("'", '"'))


def annotation(node: ast.expr | None) -> str:
    if isinstance(node, ast.Constant) and isinstance(node.value, str):
        return node.value
    return "" if node is None else re.sub(r"^ClassVar\[(.*)\]$", r"\1", source_of(node))


def parameters(function: ast.FunctionDef) -> dict[str, str]:
    """The annotation of each parameter. The name of `**options` includes its stars."""
    own = function.args
    found = {each.arg: annotation(each.annotation)
             for each in (*own.posonlyargs, *own.args, *own.kwonlyargs) if each.arg != "self"}
    for stars, rest in (("*", own.vararg), ("**", own.kwarg)):
        if rest is not None:
            found[stars + rest.arg] = annotation(rest.annotation)
    return found


def signature(name: str, function: ast.FunctionDef, constants: dict[str, object]) -> str:
    """Has the defaults, but only the type of the result. `constants` resolves named defaults."""
    def shown(argument: ast.arg, default: ast.expr | None) -> str:
        if isinstance(default, ast.Name):
            return f"{argument.arg}={constants[default.id]!r}"
        return argument.arg + ("" if default is None else f"={source_of(default)}")

    own = function.args
    positional = [*own.posonlyargs, *own.args]
    defaults = [*[None] * (len(positional) - len(own.defaults)), *own.defaults]
    words = list(map(shown, positional, defaults))
    if own.posonlyargs:
        words.insert(len(own.posonlyargs), "/")
    if own.vararg or own.kwonlyargs:
        words.append("*" + (own.vararg.arg if own.vararg else ""))
    words += map(shown, own.kwonlyargs, own.kw_defaults)
    words += [f"**{own.kwarg.arg}"] if own.kwarg else []
    lines = [f"{name}("]
    for word in (word for word in words if word != "self"):
        if len(lines[-1] + word) > _LINE_WIDTH:
            lines.append("    ")
        lines[-1] += f"{word}, "
    result = "" if function.name == "__init__" else f" -> {annotation(function.returns)}"
    return "\n".join(map(str.rstrip, lines)).removesuffix(",") + ")" + result
