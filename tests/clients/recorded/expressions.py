# SPDX-License-Identifier: Apache-2.0
"""Runs the steps of a transcript that are Python, and shows their values with their types."""

import contextlib
import dataclasses
import datetime as dt
import warnings
from collections.abc import Sequence
from typing import Any

from recorded_case import Place
from transcript import Step


def described(value: Any) -> str:
    """As repr, but with the class of each container and the members that repr omits."""
    kind = type(value).__name__
    if isinstance(value, dt.datetime):
        return f"datetime({value.isoformat()})"
    if isinstance(value, dict):
        return "{" + ", ".join(f"{key!r}: {described(each)}" for key, each in value.items()) + "}"
    if isinstance(value, BaseException):
        # The HTTP transcripts have the values of the response.
        members = {"args": value.args} if not vars(value) else {
            name: member for name, member in vars(value).items()
            if name not in ("_marked", "_option")}
        if "response" in members:
            members["response"] = " ".join(members["response"])
    elif dataclasses.is_dataclass(value) and not isinstance(value, type):
        members = {field.name: getattr(value, field.name) for field in dataclasses.fields(value)}
    elif isinstance(value, Sequence) and not isinstance(value, (str, bytes)) and kind != "Row":
        items = "[" + ", ".join(map(described, value)) + "]"
        return items if kind == "list" else kind + items
    else:
        return repr(value)
    return f"{kind}({', '.join(f'{name}={described(each)}' for name, each in members.items())})"


def evaluate(place: Place, step: Step, names: dict[str, Any]) -> str:
    source = "\n".join([step.line.removeprefix(">>> "), *step.marked("...")])
    try:
        code = compile(source, "step", "eval")
    except SyntaxError:
        code = compile(source, "step", "exec")
    with warnings.catch_warnings(record=True) as caught, contextlib.chdir(place.folder):
        warnings.simplefilter("ignore")
        warnings.simplefilter("always", UserWarning)
        try:
            names["_"] = eval(code, names)
            text = "" if names["_"] is None else described(names["_"]) + "\n"
        except Exception as error:
            text = f"raises {described(error)}\n"
    return text + "".join(f"warns {each.category.__name__}: {each.message}\n" for each in caught)
