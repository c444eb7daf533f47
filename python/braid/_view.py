# SPDX-License-Identifier: Apache-2.0
"""What statements and merge requests need from the `Graph` that made them."""

from collections.abc import Callable
from typing import Any, Protocol

from ._backend import Backend, Options


class View(Protocol):
    _backend: Backend
    _at: str | None
    _place: Options
    _schema: Callable[[], str]

    def _checked(self, options: Options) -> Options:
        """The options of a write. It raises TypeError for an unknown one."""
    def _write(self, options: Options) -> Options:
        """As `_checked`, but it also refuses a view of one commit."""
    def _command(self, route: str, write: Options | None, /, **fields: Any) -> Any: ...
