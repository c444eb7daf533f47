# SPDX-License-Identifier: Apache-2.0
"""The functions of formatted C++ sources and the calls between them, found without a compiler.

Overloads are told apart only by whether they take a Gateway. A lambda belongs to the function that
contains it. If the type of a receiver is not written out, the call goes to that method of every
class that its expression names or returns. Calls through function objects are not followed.
"""

import collections
import dataclasses
import re
from collections.abc import Iterator

DIRECTIVE = re.compile(r"^[ \t]*#(?:\\\n|[^\n])*", re.MULTILINE)
TEMPLATE_ARGUMENTS = re.compile(r"<[^<>]*>")
SCOPE = re.compile(r"\b(namespace|class|struct)\b\s*(?:\[\[\w+\]\]\s*)?([\w:]*)([^()=]*)$")
TYPE = r"(?:[\w>][&>]|auto|[A-Z]\w+)"
CALL = re.compile(r"(?:(\b\w+|[)\]}])\s*(?:\.|->))?\b((?:\w+::)*[a-z_]\w*)\(")


@dataclasses.dataclass(eq=False)
class Function:
    name: str  # qualified, without braid::
    path: str
    line: int
    signature: str
    body: str  # empty in a declaration
    is_local: bool  # in an anonymous namespace

    @property
    def class_name(self) -> str:
        scope = self.name.rpartition("::")[0].rpartition("::")[2]
        return scope if scope[:1].isupper() else ""


def statements(code: str, begin: int, end: int) -> Iterator[tuple[int, int, int]]:
    """Yields the offsets of each statement: its start, its `{` or `;`, and its end."""
    depth, opening = 0, begin
    for match in re.compile(r"[(){};]").finditer(code, begin, end):
        sign = match[0]
        if depth == 0:
            opening = match.start()
        depth += (sign in "({") - (sign in ")}")
        if depth == 0 and sign in "};":
            yield begin, opening, match.start()
            begin = match.end()


def last_operand(code: str, end: int) -> str:
    """The name before the brackets that close at `end`, or their content if there is none."""
    at, depth = end - 1, 1
    while at > 0 and depth:
        at -= 1
        depth += (code[at] in ")]}") - (code[at] in "([{")
    name = re.search(r"\w+$", code[max(at - 80, 0):at])
    return name[0] if name else code[at:end]


class CallGraph:
    def __init__(self, codes: dict[str, str]) -> None:
        """`codes` has the text of each file without comments and literals."""
        self.codes = {path: DIRECTIVE.sub(lambda match: "\n" * match[0].count("\n"), code)
                      for path, code in codes.items()}
        self.functions: list[Function] = []
        self.bases: dict[str, set[str]] = collections.defaultdict(set)
        self.classes: dict[str, str] = collections.defaultdict(str)  # their bodies
        self.returned: dict[str, set[str]] = collections.defaultdict(set)  # types, by function
        for path, code in self.codes.items():
            self._read(path, 0, len(code), [])
        self.defined: dict[str, list[Function]] = collections.defaultdict(list)
        for function in self.functions:
            name = function.name.rpartition("::")[2]
            result = function.signature.partition(f"{name}(")[0]
            self.returned[name].update(re.findall(r"\b[A-Z]\w*\b(?!::)", result))
            if function.body:
                self.defined[name].append(function)

    def _read(self, path: str, begin: int, end: int, scopes: list[str]) -> None:
        code = self.codes[path]
        for start, opening, stop in statements(code, begin, end):
            head, count = code[start:opening], 1
            while count:
                head, count = TEMPLATE_ARGUMENTS.subn("", head)
            if scope := SCOPE.search(head):
                self.bases[scope[2]].update(re.findall(r"\b[A-Z]\w*", scope[3]))
                if scope[1] != "namespace" and scope[2]:
                    self.classes[scope[2].rpartition("::")[2]] += code[opening:stop]
                self._read(path, opening + 1, stop, [*scopes, scope[2]])
            elif (name := re.search(r"([\w:~]+)\(", head)) and "friend " not in head:
                qualified = "::".join(filter(None, [*scopes, name[1]])).removeprefix("braid::")
                self.functions.append(Function(
                    qualified, path, code.count("\n", 0, opening) + 1,
                    code[start:opening], code[opening:stop], "" in scopes))

    def callees(self, caller: Function) -> Iterator[Function]:
        parameters = caller.signature.partition("(")[2]
        body = re.sub(r"\(\*+(\w+)\)(?=\.|->)", r"\1", caller.body)
        for call in CALL.finditer(body):
            receiver, name = call.groups()
            found = self.defined[name.rpartition("::")[2]]
            if not found:
                continue
            if receiver and receiver != "this":
                expression = "" if receiver.isidentifier() else last_operand(body, call.end(1))
                yield from self._methods(caller, receiver, expression, found)
            elif not re.search(rf"{TYPE} {name}\b|\b{name} = ", parameters + body):
                overloads = self._look_up(caller, name, found)
                has_gateway = body.startswith("gateway", call.end())
                yield from [one for one in overloads
                            if ("Gateway&" in one.signature) == has_gateway] or overloads

    def _methods(self, caller: Function, receiver: str, expression: str,
                 found: list[Function]) -> list[Function]:
        own = caller.signature + caller.body
        name = re.escape(receiver)
        declared = re.compile(rf"\b([A-Z]\w*|std::\w+)[>&*]*(?: const)? {name}\b")
        types = set(declared.findall(own) or declared.findall(self.classes[caller.class_name]))
        if not types:
            origins = [expression, *re.findall(rf"auto[&*]*(?: const)? {name}\b([^;]*)", own)]
            for word in re.findall(r"\w+", " ".join(origins)):
                types |= self.returned[word] | {word}
        return [one for one in found if one.class_name and (
            types & self.bases[one.class_name]
            or (one.class_name in types and (not one.is_local or one.path == caller.path)))]

    @staticmethod
    def _look_up(caller: Function, name: str, found: list[Function]) -> list[Function]:
        visible = [one for one in found if not one.is_local or one.path == caller.path]
        scopes = caller.name.split("::")
        while scopes:
            scopes.pop()
            if matches := [one for one in visible if one.name == "::".join([*scopes, name])]:
                return matches
        # A using-declaration, or argument-dependent lookup.
        return [one for one in visible
                if one.name.endswith(f"::{name}") and ("::" in name or not one.class_name)]
