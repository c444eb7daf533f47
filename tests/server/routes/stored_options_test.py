# SPDX-License-Identifier: Apache-2.0
"""Each interface of a server reads a table with the stored options, also under row rules."""

import json
import unittest

from identity_case import IdentityCase
from restricted_review_test import policy
from signing import identities


class StoredOptions(IdentityCase):
    def setUp(self):
        super().setUp()
        self.graph = self.folder / "g"
        self.write_file("secret.csv", "id;owner;x;pin\n1;bob;9,5;7\n")
        self.braid("init --infer secret.csv --type Doc --skip-column pin --as admin")
        self.configure(**identities(admin={}, ann={}))
        self.serve("--identities", "identities.yaml", "--policy",
                   self.write_file("policy.yaml", policy(Doc="row.owner = $actor")))

    def answer(self, actor, path, /, **fields):
        response = self.server.request(*self.command(path, **fields).with_token(actor))
        return response.status, response.body.decode()

    def load(self, actor, text, **fields):
        return self.answer(actor, "load", type="Doc", data=[text], **fields)

    def values(self):
        answer = self.answer("admin", "query", query="MATCH (d:Doc) RETURN d.x AS x ORDER BY d.id")
        return [row["x"] for row in json.loads(answer[1])["rows"]]

    def test_a_restricted_actor_gets_the_options_and_learns_no_source(self):
        self.assertEqual(self.load("ann", "id;owner;x;pin\n2;ann;1.500;8\n")[0], 200)
        self.assertEqual(self.load("ann", "id;owner;x;pin\n3;ann;2.500;8\n", infer=True)[0], 200)
        status, body = self.load("ann", "id,owner,x\n4,ann,1.500\n")
        self.assertEqual((status, "decimal" in body, "secret" in body), (400, True, False))
        self.assertEqual(self.values(), [9.5, 1500, 2500])

    def test_a_tool_reads_with_the_options(self):
        arguments = {"type": "Doc", "data": "id;owner;x;pin\n2;ann;1.500;8\n"}
        self.post("/mcp", {"jsonrpc": "2.0", "id": 1, "method": "tools/call",
                           "params": {"name": "load", "arguments": arguments}}, token="token-admin")
        self.assertEqual(self.values(), [9.5, 1500])

    def test_the_hint_of_a_request_names_a_field_of_that_request(self):
        later = {"text": "id,owner,x\n1,bob,1.759\n", "mode": "refresh", "source": "secret"}
        self.assertIn("pass --decimal-mark", self.load("admin", **later)[1])
        self.assertEqual(self.load("admin", **later, decimal_mark=".")[0], 200)
        self.assertEqual(self.values(), [1.759])


if __name__ == "__main__":
    unittest.main()
