# SPDX-License-Identifier: Apache-2.0
"""The stored graph with merge requests, a protection and cleared fences (make.sh) still works."""

import json
import pathlib
import unittest

import kv_test


class Review(kv_test.StoredGraph):
    def setUp(self):
        self.unpack(pathlib.Path(__file__).with_name("graph.tar.gz"))

    def request(self, verb, number):
        return json.loads(self.braid("request", verb, "g", number, "--json"))

    def test_requests_and_comments_are_read(self):
        self.assert_format(9)
        self.assertEqual(self.column("state", "request", "list", "g", "--state", "all"),
                         ["closed", "merged", "open", "open", "closed", "merged"])
        self.assertEqual(self.request("show", "1")["reviews"][0]["actor"], "reviewer")
        shown = self.request("show", "3")
        self.assertEqual(
            [shown[name] for name in ("title", "description", "author", "approvals", "rejections")],
            ["Add chair", "About chair", "agent", 0, 1])
        self.assertEqual([(one["kind"], one["text"], one["deleted"]) for one in shown["comments"]],
                         [("comment", "Compare this", False), ("comment", "", True),
                          ("reject", "Too low", False), ("approve", "", False),
                          ("withdraw", "", False)])
        self.assertEqual(shown["comments"][0]["row"], {"type": "Item", "id": "base"})
        self.assert_verifies()

    def test_the_protection_its_check_and_an_approval_hold(self):
        error = self.write("mutate", "g", "-e", "CREATE (:Item)", status=4)
        self.assertEqual(error["details"]["reason"], "protected")
        (check,) = self.request("check", "3")["checks"]
        self.assertEqual((check["name"], check["rows"]), ("prices", [{"name": "chair"}]))
        self.write("request", "merge", "g", "4", "--commit", self.request("show", "4")["commit"])
        self.assertCountEqual(self.column("x", "query", "g", "-e", "MATCH (i) RETURN i.name AS x"),
                              ["base", "lamp", "shelf", "stool"])
        self.assertEqual(self.write("request", "open", "g", "rug", "--title", "t")["request"], 7)
        self.assert_verifies()

    def test_fences_stay_cleared(self):
        self.assertEqual(self.column("fence", "fence", "log", "g"), ["3:4", "1:2", "7:8"])
        self.assertEqual(self.column("purpose", "fence", "log", "g"), [None, None, "mistake"])
        self.write("mutate", "g", "--branch", "desk", "-e", "CREATE (:Item)")
        self.assertEqual(self.write("kv", "put", "g", "k", "w")["scope_version"], 2)
        self.assert_verifies()

    def test_retries_get_their_receipts(self):
        for words in (("fence", "clear", "g", "--branch", "desk", "--as", "operator",
                       "--key", "clear"),
                      ("request", "open", "g", "rug", "--title", "Add rug", "--as", "agent",
                       "--description", "About rug", "--key", "rug")):
            self.assertTrue(self.write(*words)["replayed"])

    def test_a_newer_format_is_refused_and_left_alone(self):
        """A version that reads up to format 8 makes the same comparison with this graph."""
        stamp = self.folder / "g/FORMAT"
        stamp.write_text(stamp.read_text().replace("format: 9", "format: 99"))
        before = {path: path.read_bytes() for path in self.folder.rglob("*") if path.is_file()}
        for words in (("export", "g"), ("kv", "put", "g", "k", "v")):
            self.assertIn(b"format_mismatch", self.braid(*words, status=6))
        self.assertEqual({path: path.read_bytes() for path in before}, before)


if __name__ == "__main__":
    unittest.main()
