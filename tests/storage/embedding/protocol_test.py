# SPDX-License-Identifier: Apache-2.0
"""Requests to the embeddings endpoint: batches, retries, and faulty responses."""

import json
import unittest

from endpoint_case import EndpointCase, doc

KEY = "sk-test-0123456789"
INSERT = 'insert Doc { name: "a", text: "x" } insert Doc { name: "b", text: "y" }'


def second_item(**item):
    return 200, {"data": [{"index": 0, "embedding": [1, 2, 3, 4]}, item]}


class Protocol(EndpointCase):
    def fails(self, code, options=""):
        error = self.refused(code, f"mutate {options} -e", INSERT)
        self.assertEqual(self.export(), [])
        return error

    def test_request_has_the_model_size_key_and_unchanged_text(self):
        self.configure(model="large", api_key=KEY + "\r\n")
        text = ' "é"\n\\\x00😀 '
        self.json("mutate --lang cypher -e",
                  "CREATE (:Doc {name: 'a', text: $t}), (:Chunk {text: $t})",
                  "--params", json.dumps({"t": text}))
        self.assertEqual(
            [(r["model"], r["dimensions"], r["input"], r["authorization"]) for r in self.requests],
            [("large", 4, [text], f"Bearer {KEY}"), ("small", 3, [text], f"Bearer {KEY}")])
        for path in self.graph.rglob("*"):
            self.assertFalse(path.is_file() and KEY.encode() in path.read_bytes(), path)

    def test_forms_of_the_url(self):
        for suffix, query in [("", ""), ("/", ""), ("/embeddings", ""), ("", "?api-version=1")]:
            self.configure(url=self.url + suffix + query)
            self.cypher("CREATE (:Chunk {text: 'x'})")
            request = self.requests.pop()
            self.assertEqual(request["path"], "/v1/embeddings" + query)
            self.assertIsNone(request["authorization"])

    def test_distinct_texts_are_batched_on_one_connection(self):
        self.configure(batch_size=4)
        self.cypher("UNWIND range(0, 29) AS i "
                    "CREATE (:Doc {name: toString(i), text: toString(i % 10)})")
        self.assertEqual([len(r["input"]) for r in self.requests], [4, 4, 2])
        self.assertEqual(len({r["port"] for r in self.requests}), 1)
        self.assert_embedded(**{str(i): str(i % 10) for i in range(30)})

    def test_batches_are_limited_by_size(self):
        self.load_without_vectors(*(doc(c, c * 120_000) for c in "abc"), doc("d", "d" * 400_000))
        self.json("embed")
        self.assertEqual([len(r["input"]) for r in self.requests if "Zebras" not in r["input"][-1]],
                         [2, 1, 1])

    def test_transient_failures_are_retried(self):
        self.script += ["drop", (503, b"<html>"), (429, {}), (408, {})]
        self.mutate("main", INSERT)
        self.assertEqual(len(self.requests), 5)
        self.assert_embedded(a="x", b="y")

    def test_retries_are_bounded(self):
        self.configure(retries=2)
        self.script += [(503, {"error": {"message": "Loading model"}})] * 9
        self.assertIn("Loading model", self.fails("unavailable")["message"])
        self.assertEqual(len(self.requests), 3)

    def test_retry_after_delays_the_retry_until_the_statement_times_out(self):
        self.script.append((429, {}, ("Retry-After", "50")))
        self.fails("deadline_exceeded", "--timeout 1")
        self.assertLessEqual(len(self.requests), 1)

    def test_request_times_out(self):
        self.configure(timeout_ms=100, retries=0)
        self.pause()
        self.assertEqual(self.fails("deadline_exceeded")["details"]["timeout_ms"], "100")

    def test_rejected_dimensions_are_omitted_from_then_on(self):
        self.configure(batch_size=1)
        self.script.append((400, {"error": {"message": "dimensions are not supported"}}))
        self.mutate("main", INSERT)
        self.assertEqual([r.get("dimensions") for r in self.requests], [4, None, None])
        self.assert_embedded(a="x", b="y")

    def test_permanent_failures_are_not_retried_and_hide_the_key(self):
        self.configure(api_key=KEY, url=f"{self.url}?key={KEY}")
        for number, (code, step) in enumerate([
            ("unavailable", (401, {"error": {"message": f"wrong key {KEY[:7]}***"}})),
            ("unavailable", (403, {})),
            ("unavailable", (400, [{"error": {"message": "Please pass a valid API key"}}])),
            ("bad_request", (404, {"error": f"{KEY} " * 100})),
            ("bad_request", (404, f"no model for {KEY[:12]}***".encode())),
            ("unavailable", (200, {"error": {"message": KEY}})),
            ("busy", (402, {})),
            ("busy", (429, {"error": {"details": [{"violations": [
                {"quotaId": "EmbedContentRequestsPerDayPerProjectPerModel-FreeTier"}]}]}})),
            ("bad_request", (404, b"")),
            ("bad_request", (307, b"", ("Location", f"{self.url}/elsewhere"))),
            ("busy", (429, {"error": {"code": "insufficient_quota"}})),
            ("busy", (429, {}, ("Retry-After", "3600"))),
            ("busy", (429, {}, ("Retry-After", "Fri, 01 Jan 2100 00:00:00 GMT"))),
            ("unavailable", (200, b"")),
            ("unavailable", (200, b"[" * 5000)),
            ("unavailable", (200, {"data": []})),
            ("unavailable", second_item(embedding=[1, 2, 3, 4])),
            ("unavailable", second_item(index=0, embedding=[1, 2, 3, 4])),
            ("unavailable", second_item(index=2, embedding=[1, 2, 3, 4])),
            ("unavailable", second_item(index=1, embedding=[1, 2, 3, None])),
            ("unavailable", second_item(index=1, embedding=[1, 2, 3, 1e39])),
            ("unavailable", second_item(index=1, embedding=[1, 2, 3, float("nan")])),
            ("unavailable", second_item(index=1, embedding="AACAfwAAgH8AAIB/AACAfw==")),
            ("unavailable", second_item(index=1, embedding="AACA")),
            ("type_error", second_item(index=1, embedding=[1, 2, 3])),
            ("resource_limit", (200, b" " * 3_000_000)),
        ]):
            with self.subTest(number):
                self.script.append(step)
                self.assertNotIn(KEY[:7], json.dumps(self.fails(code)))
                self.assertEqual(self.sent(), ["x", "y"])

    def test_invalid_settings_name_their_variable(self):
        valid = self.environment
        for name, value in [("url", self.url.removeprefix("http://")), ("url", "http://"),
                            ("url", self.url.replace("//", f"//me:{KEY}@")),
                            ("api_key", f"{KEY}\nsecond line"), ("batch_size", 2049),
                            ("timeout_ms", 0), ("retries", "many")]:
            self.environment = dict(valid)
            self.configure(**{name: value})
            error = self.refused("bad_request", "mutate -e", INSERT)
            self.assertEqual(error["details"]["variable"], f"BRAID_EMBED_{name.upper()}")
            self.assertNotIn(KEY, json.dumps(error))
        self.assertEqual(self.sent(), [])


if __name__ == "__main__":
    unittest.main()
