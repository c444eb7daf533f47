# SPDX-License-Identifier: Apache-2.0
"""Shows a long list of numbers by its size. The rule is that of studio/src/ui/vectors.ts."""

import contextvars
import dataclasses
from typing import Any

# Lists of integers, such as ids, stay readable for longer.
_FLOATS_MIN, _INTEGERS_MIN = 32, 256
# The repr of a list or dictionary cannot pass an argument to the nodes in it.
_IS_COMPLETE = contextvars.ContextVar("is_complete", default=False)


class _Size(int):
    def __repr__(self) -> str:
        return f"<vector of {int(self)} numbers>"


def is_vector(value: Any) -> bool:
    return (isinstance(value, list) and len(value) >= _FLOATS_MIN
            and set(map(type, value)) <= {int, float}
            and (len(value) >= _INTEGERS_MIN or any(number % 1 for number in value)))


def abridged(value: Any) -> Any:
    """A copy for display, in which each vector prints as its size."""
    if _IS_COMPLETE.get():
        return value
    if type(value) is list:
        return _Size(len(value)) if is_vector(value) else list(map(abridged, value))
    if type(value) is dict:
        return {name: abridged(item) for name, item in value.items()}
    return value


def brief_repr(self: Any) -> str:
    """The `__repr__` of a dataclass that may hold vectors."""
    members = (f"{field.name}={abridged(getattr(self, field.name))!r}"
               for field in dataclasses.fields(self) if field.repr)
    return f"{type(self).__qualname__}({', '.join(members)})"


def complete_repr(self: Any) -> str:
    """The `__str__` of such a class. It keeps every number, because programs store this text."""
    token = _IS_COMPLETE.set(True)
    try:
        return repr(self)
    finally:
        _IS_COMPLETE.reset(token)
