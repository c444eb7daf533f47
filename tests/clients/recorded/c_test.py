# SPDX-License-Identifier: Apache-2.0
"""The C functions return what records/c says. http_test.py has the paths of braid_call."""

import unittest

import c_library
from expressions import evaluate
from recorded_case import Place, RecordedCase, Variant, add_tests


class C(RecordedCase):
    def check(self, name: str) -> None:
        place = Place(self, "c")
        graph = c_library.open_graph(place.folder)
        self.addCleanup(c_library.checked, "close", graph)
        names = vars(c_library) | {"graph": graph}
        self.replay(name, [Variant("c", place, lambda step: evaluate(place, step, names))])


add_tests(C, "c")

if __name__ == "__main__":
    unittest.main()
