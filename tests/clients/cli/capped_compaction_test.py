# SPDX-License-Identifier: Apache-2.0
"""optimize and cleanup under a limit on the data segment."""

import base64
import random
import unittest

from graph_case import GraphCase

ROWS = 90_000


class CappedCompaction(GraphCase):
    def command_line(self, command, *more):
        return ["sh", "-c", 'ulimit -d 204800 && exec "$@"', "sh",
                *super().command_line(command, *more)]

    def test_wide_rows_are_compacted_once(self):
        self.create("node Wide { k: I64 @key  text: String }", None)
        noise = random.Random(1)
        with (self.folder / "wide.csv").open("wb") as file:
            file.write(b"k,text\n")
            for k in range(ROWS):
                file.write(b"%d,%s\n" % (k, base64.b64encode(noise.randbytes(3000))))
        self.braid("load --data wide.csv --type Wide")
        self.assertEqual(self.json("optimize --all")["tables_folded"], 1)
        self.assertEqual(self.json("optimize")["tables_folded"], 0)
        self.braid("cleanup --keep 1 --yes")
        self.assertEqual(self.query("MATCH (w:Wide) RETURN count(w)"), [(ROWS,)])


if __name__ == "__main__":
    unittest.main()
