# SPDX-License-Identifier: Apache-2.0
"""python.md, from the public names of the package and their docstrings."""

import ast
import dataclasses
import functools
import importlib
import inspect
import re
import sys
from collections.abc import Iterator
from pathlib import Path
from types import ModuleType
from typing import Any

from reference.docstrings import Docstring, annotation, docstring, parameters, signature, source_of
from reference.markdown import Page, SourceError, code, codes, escape, fenced, link, table
from reference.product import Product

# The package does not export these, but its results and signatures have them.
_RESULT_CLASSES = {"InferredSchema": "_inference", "Plan": "_rows", "Step": "_rows",
                   "Side": "_records"}
_ALIASES = {"Arguments": "_language", "Json": "_changes", "Language": "_language",
            "Params": "_backend"}
# Users make objects of these classes themselves.
_CONSTRUCTED = ("Cancellation", "Input")
_MAIN_CLASSES = ("Graph", "Statement", "Transaction", "Rows", "MergeRequest", "Server", "WorkItem")
_COMMON = "Common arguments"


class MissingPackage(Exception):
    """The build has no Python package for this interpreter."""


def import_package(product: Product) -> ModuleType:
    folder = product.build / "python"
    if not any(folder.glob(f"braid/_braid.{sys.implementation.cache_tag}-*.so")):
        raise MissingPackage(f"{folder} has no package for this version of Python")
    sys.path.insert(0, str(folder))
    return importlib.import_module("braid")


@functools.cache
def _statements(module: str) -> list[ast.stmt]:
    """Those of the stub, for the extension module."""
    folder = Path(inspect.getfile(sys.modules["braid"])).parent
    [path] = folder.glob(f"{module.removeprefix('braid.')}.py*")
    return ast.parse(path.read_text("utf-8")).body


def _definition(value: Any) -> Any:
    return next(node for node in _statements(value.__module__)
                if getattr(node, "name", "") == value.__name__)


def _attributes(node: ast.ClassDef) -> dict[str, str]:
    """The public attributes that the class declares or its constructor sets, with their types."""
    targets: list[tuple[ast.expr, ast.expr | None]] = [
        (each.target, each.annotation) for each in node.body if isinstance(each, ast.AnnAssign)]
    for method in node.body:
        if isinstance(method, ast.FunctionDef) and method.name == "__init__":
            inner = list(ast.walk(method))
            targets += [(each.target, each.annotation) for each in inner
                        if isinstance(each, ast.AnnAssign)]
            targets += [(each, None) for each in inner
                        if isinstance(each, ast.Attribute) and isinstance(each.ctx, ast.Store)]
    found: dict[str, str] = {}
    for target, kind in targets:
        found.setdefault(ast.unparse(target).removeprefix("self."), annotation(kind))
    return {name: kind for name, kind in found.items() if name.isidentifier() and name[0] != "_"}


def _methods(value: type) -> list[tuple[ast.FunctionDef, type]]:
    """Each has the class that defines it, which may be a base that the package does not export."""
    owners = [value, *(base for base in value.__mro__ if base.__module__.startswith("braid._")
                       and base is not value and not hasattr(sys.modules["braid"], base.__name__))]
    return sorted(((each, owner) for owner in owners for each in _definition(owner).body
                   if isinstance(each, ast.FunctionDef) and not each.name.startswith("_")),
                  key=lambda method: method[0].name)


class _Writer:
    def __init__(self, values: dict[str, Any]) -> None:
        self.page = Page(
            "Python API", "the docstrings of the package `braid`",
            "This page lists the functions, classes and exceptions of the package `braid`. "
            "[Python](../user/interfaces/python.md) explains them with examples.")
        self._values = values
        self._headings = {name for name, value in values.items() if inspect.isclass(value)}
        self._headings |= {f"{name}.{method.name}" for name in self._headings
                           for method, _ in _methods(values[name])}
        self._headings |= {f"braid.{name}" for name in values if inspect.isfunction(values[name])}
        common = docstring(_definition(values["Graph"])).entries(_COMMON)
        self._common = {name for names, _ in common for name in names}

    def text(self, plain: str) -> str:
        """Links the names that have a heading."""
        return re.sub(r"`([^`]+)`", lambda span: link(span[1]) if span[1] in self._headings
                      else span[0], escape(plain))

    def _type(self, text: str) -> str:
        named = [word for word in re.findall(r"\w+", text)
                 if word in self._headings or word in _ALIASES]
        if not named:
            return text and code(text)
        return link("Type aliases" if named[0] in _ALIASES else named[0], code(text))

    def _open(self, level: int, heading: str, described: Docstring) -> None:
        if not described.paragraphs:
            raise SourceError(f"{heading} has no docstring")
        self.page.heading(level, heading)
        self.page.add(*map(self.text, described.paragraphs))

    def _entries(self, owner: str, described: Docstring, section: str,
                 types: dict[str, str], optional: set[str]) -> Iterator[list[str]]:
        entries = described.entries(section)
        listed = {name for names, _ in entries for name in names}
        if unmatched := (listed ^ types.keys()) - optional:
            raise SourceError(f"the docstring of {owner} and its {section.lower()} differ in "
                              + ", ".join(sorted(unmatched)))
        for names, text in entries:
            kinds = [types.get(name, "") for name in names]
            kinds = kinds[:1] if len(set(kinds)) == 1 else kinds
            yield [codes(names), ", ".join(map(self._type, kinds)), self.text(text)]

    def _arguments(self, heading: str, function: ast.FunctionDef, described: Docstring,
                   module: str) -> None:
        self.page.add(fenced("python", signature(heading, function, vars(sys.modules[module]))))
        types = parameters(function)
        self.page.add(table(["Argument", "Type", "Description"],
                            self._entries(heading, described, "Args", types, self._common)))
        own = {name for names, _ in described.entries("Args") for name in names}
        if common := [name for name in types if name not in own]:
            self.page.add(f"{link(_COMMON, _COMMON)}: {codes(common)}.")

    def function(self, level: int, heading: str, node: ast.FunctionDef, module: str) -> None:
        described = docstring(node)
        self._open(level, heading, described)
        if any(source_of(each) == "property" for each in node.decorator_list):
            self.page.add(f"It is a property of the type {self._type(annotation(node.returns))}.")
            return
        self._arguments(heading, node, described, module)
        if result := described.sections.get("Returns"):
            kind = self._type(annotation(node.returns))
            self.page.add(f"**Returns** {kind}. {self.text(result)}")
        self.page.add(table(["Raises", "When"], ([self._type(names[0]), self.text(text)]
                                                 for names, text in described.entries("Raises"))))

    def kind(self, level: int, name: str) -> None:
        value = self._values[name]
        node = _definition(value)
        described, methods = docstring(node), _methods(value)
        self._open(level, name, described)
        notes = []
        if bases := [each.__name__ for each in value.__bases__
                     if each.__name__ in self._values or issubclass(each, BaseException)]:
            notes.append(f"It is a subclass of {' and '.join(map(self._type, bases))}.")
        if dataclasses.is_dataclass(value):
            notes.append("It is a data class.")
        if "code" in vars(value) and name != "Error":
            notes.append(f"Its usual code is {link(vars(value)['code'], page='errors.md')}.")
        self.page.add(" ".join(notes))
        if name in _CONSTRUCTED:
            [constructor] = (each for each in node.body if getattr(each, "name", "") == "__init__")
            self._arguments(name, constructor, described, value.__module__)
        else:
            self.page.add(table(["Attribute", "Type", "Description"], self._entries(
                name, described, "Attributes", _attributes(node), set())))
        if len(methods) > 3:
            self.page.add(table(["Member", "Description"], (
                [link(f"{name}.{each.name}", code(each.name)), self.summary(each)]
                for each, _ in methods)))
        if common := described.entries(_COMMON):
            self.page.heading(level + 1, _COMMON)
            self.page.add(table(["Argument", "Description"],
                                ([codes(names), self.text(text)] for names, text in common)))
        for method, owner in methods:
            self.function(level + 1, f"{name}.{method.name}", method, owner.__module__)
            if others := [other for other, member in vars(owner).items()
                          if other != method.name and member is vars(owner)[method.name]]:
                self.page.add(f"Other names of this method: {codes(others)}.")

    def summary(self, node: ast.FunctionDef) -> str:
        return self.text("".join(docstring(node).paragraphs[:1])).partition(". ")[0].rstrip(".")


def _alias(name: str, module: str) -> str:
    return next(source_of(node.value) for node in _statements(module)
                if isinstance(node, ast.Assign) and source_of(node.targets[0]) == name)


def write(product: Product) -> str:
    package = import_package(product)
    values = {name: getattr(package, name) for name in package.__all__}
    values |= {name: getattr(getattr(package, module), name)
               for name, module in _RESULT_CLASSES.items()}
    functions = sorted(name for name in values if inspect.isfunction(values[name]))
    classes = sorted(name for name in values if inspect.isclass(values[name]))
    exceptions = [name for name in classes if issubclass(values[name], Exception)]
    others = [name for name in classes if name not in (*exceptions, *_MAIN_CLASSES)]
    writer = _Writer(values)
    page = writer.page
    page.add(table(["Group", "Names"], (
        [group, ", ".join(map(link, names))] for group, names in (
            ("Functions", [f"braid.{name}" for name in functions]), ("Main classes", _MAIN_CLASSES),
            ("Results and values", others), ("Exceptions and warnings", exceptions)))))
    page.heading(2, "Functions")
    for name in functions:
        writer.function(3, f"braid.{name}", _definition(values[name]), values[name].__module__)
    for name in _MAIN_CLASSES:
        writer.kind(2, name)
    for title, names in (("Results and values", others), ("Exceptions and warnings", exceptions)):
        page.heading(2, title)
        for name in names:
            writer.kind(3, name)
    page.heading(2, "Type aliases")
    page.add("The signatures use these names, which the package does not export.",
             table(["Name", "Type"], ([code(name), code(_alias(name, module))]
                                      for name, module in _ALIASES.items())))
    return page.text()
