# SPDX-License-Identifier: Apache-2.0
"""The Python package behaves as records/python says, embedded and with a server."""

import datetime as dt
import inspect
import logging
import re
import sys
import types
import unittest
from collections.abc import Iterator
from typing import Any

import braid
import transcript
from expressions import evaluate
from places import RECORDS, data_tools
from recorded_case import Place, RecordedCase, Variant

CONVERSIONS = {"Rows.to_arrow", "Rows.to_pandas", "Rows.to_polars", "Rows.to_networkx",
               "Rows.arrow", "Rows.df", "Rows.pl", "Diff.arrow", "Diff.df", "Diff.pl"}


def public_members() -> Iterator[tuple[str, Any]]:
    for name in braid.__all__:
        value = getattr(braid, name)
        yield name, value
        if isinstance(value, type):
            parts = value.__mro__[:-1] if value is braid.Graph else [value]
            members = {member: each for part in parts for member, each in vars(part).items()}
            yield from ((f"{name}.{member}", members[member]) for member in dir(value)
                        if member in members and not member.startswith("_"))


def declaration(value: Any) -> str:
    if isinstance(value, types.FunctionType):
        text = re.sub(r"\b(?:collections\.abc|typing|braid\._\w+)\.", "",
                      str(inspect.signature(value)))
        return re.sub(r"Optional\[(Literal\[.*?\])\]", r"\1 | None", text)  # as from Python 3.14
    if isinstance(value, type):
        bases = [base.__name__ for base in value.__bases__ if "pybind" not in base.__name__]
        return f"class({', '.join(bases)}) {list(getattr(value, '__dataclass_fields__', ''))}"
    if isinstance(value, (str, int, type(None), type(braid.OURS))):
        return f"= {value!r}"
    return "method" if callable(value) else "attribute"


class PythonCase(RecordedCase):
    def check(self, name: str) -> set[types.CodeType]:
        """Returns the code of the functions that the transcript called."""
        logging.getLogger("braid").disabled = True
        called = set()

        def variant(title: str, place: Place, location: object, **options: str) -> Variant:
            names = {"braid": braid, "dt": dt, "location": location, "options": options,
                     "graph": self.enterContext(braid.open(location, **options))}
            return Variant(title, place, lambda step: evaluate(place, step, names))

        embedded = Place(self, f"{name}/embedded")
        served = Place(self, f"{name}/url").serve("--cluster", "served")
        local = Place(self, f"{name}/socket").serve()
        variants = [variant("embedded", embedded, str(embedded.folder / "graph"), actor="ada"),
                    variant("url", served, served.url, token="token-ada"),
                    variant("socket", local, str(local.folder / "graph"), actor="ada")]
        sys.settrace(lambda frame, *_: called.add(frame.f_code))
        try:
            self.replay(name, variants)
        finally:
            sys.settrace(None)
        return called


class Package(PythonCase):
    def test_signatures(self) -> None:
        transcript.compare("listings/python", "".join(
            f"{name} {declaration(value).removesuffix(' []')}\n"
            .replace("pathlib._local.", "pathlib.")  # Python 3.13
            for name, value in public_members()))

    def test_every_public_function_is_recorded(self) -> None:
        called = set().union(*(self.check(f"python/{name}")
                               for name in ("graph", "requests", "clones")))
        functions = {name: getattr(value, "fget", value) for name, value in public_members()}
        self.assertEqual(CONVERSIONS, {  # the class Frames records these
            name for name, function in functions.items()
            if isinstance(function, types.FunctionType) and function.__code__ not in called})
        frames = (RECORDS / "python/frames.txt").read_text("utf-8")
        for name in CONVERSIONS:
            self.assertIn(name[name.index("."):] + "(", frames)


class Frames(PythonCase):
    def test_frames(self) -> None:
        self.check("python/frames")


if __name__ == "__main__":
    if "Frames" in sys.argv:
        data_tools.restart()
    unittest.main(defaultTest="Package")
