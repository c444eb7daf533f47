# SPDX-License-Identifier: Apache-2.0
"""The routes, reply shapes and limits of OpenAI, Gemini, Ollama and Text Embeddings Inference."""

import base64
import json
import struct
import unittest

from endpoint_case import SCHEMA, EndpointCase, doc, vector_of

KEY = "sk-test-0123456789"
INSERT = 'insert Doc { name: "a", text: "x" } insert Doc { name: "b", text: "y" }'
X, Y = vector_of("x"), vector_of("y")


def packed(vector):
    return base64.b64encode(struct.pack("<4f", *vector)).decode()


class Providers(EndpointCase):
    def embeds(self, *steps):
        """Inserts two rows with these replies, and returns the last request."""
        self.script += steps
        self.mutate("main", INSERT)
        self.assert_embedded(a="x", b="y")
        self.create(SCHEMA, rows=())
        return self.requests[-1]

    def test_shapes_of_a_compatible_reply(self):
        for items in (
            [{"embedding": X}, {"embedding": Y, "index": 1}],
            [{"embedding": Y, "index": 1}, {"embedding": X, "index": None}],
            [{"embedding": X}, {"embedding": Y}],
            [{"embedding": packed(Y), "index": 1}, {"embedding": packed(X), "index": 0}],
        ):
            with self.subTest(items):
                self.embeds((200, {"data": items}))

    def test_ollama(self):
        self.configure(url=f"{self.origin}/api/embed", model="m")
        request = self.embeds((200, {"model": "m", "embeddings": [X, Y]}))
        self.assertEqual([request[name] for name in ("path", "model", "input", "truncate")],
                         ["/api/embed", "m", ["x", "y"], False])

    def test_text_embeddings_inference(self):
        self.configure(url=f"{self.origin}/embed", api_key=KEY)
        request = self.embeds((200, [X, Y]))
        self.assertEqual([request[name] for name in ("path", "inputs", "truncate")],
                         ["/embed", ["x", "y"], False])
        self.assertEqual(request["authorization"], f"Bearer {KEY}")

    def test_base_url_that_ends_like_a_native_route(self):
        self.configure(url=f"{self.origin}/embed", batch_size=1)
        self.embeds((404, b""))
        self.assertEqual([request["path"] for request in self.requests],
                         ["/embed", "/embed/embeddings", "/embed/embeddings"])

    def test_gemini(self):
        self.configure(url=f"{self.origin}/v1beta/models/one:embedContent", api_key=KEY)
        for configured, model in (("", "one"), ("models/two", "two")):
            self.configure(model=configured)
            request = self.embeds((200, {"embeddings": [{"values": X}, {"values": Y}]}))
            self.assertEqual([request[name] for name in ("path", "google_key", "authorization")],
                             [f"/v1beta/models/{model}:batchEmbedContents", KEY, None])
            self.assertEqual(request["requests"], [
                {"model": f"models/{model}", "content": {"parts": [{"text": text}]},
                 "outputDimensionality": 4, "taskType": "RETRIEVAL_DOCUMENT",
                 "embedContentConfig": {"autoTruncate": False}}
                for text in "xy"])
        self.configure(model="../files")
        self.refused("bad_request", "mutate -e", INSERT)
        self.assertEqual(len(self.requests), 2)

    def test_geminis_second_model_gets_prefixes_in_place_of_a_task_type(self):
        self.configure(url=f"{self.origin}/v1beta/models/gemini-embedding-2:embedContent")
        self.answer = lambda _: (200, {"embeddings": [{"values": X}]})
        self.load([doc("a", "x")])
        self.json("search Doc --text y --vector-property v")
        parts = [request["requests"][0] for request in self.requests]
        self.assertEqual([(part["content"]["parts"], part.get("taskType")) for part in parts],
                         [([{"text": "title: none | text: x"}], None),
                          ([{"text": "task: search result | query: y"}], None)])

    def sent_for(self, name):
        """The texts of a write and of a search."""
        self.load([doc(name, name)])
        self.json("search Doc --text ? --vector-property v")
        return [text for request in self.requests[-2:] for text in request["input"]]

    def test_a_property_keeps_its_prefixes_until_all_vectors_are_computed_again(self):
        self.configure(model="e5", document_prefix="passage: ", query_prefix="50%;\nquery: ")
        self.assertEqual(self.sent_for("a"), ["passage: a", "50%;\nquery: ?"])
        self.configure(document_prefix="text: ", query_prefix="")
        self.assertEqual(self.sent_for("b"), ["passage: b", "50%;\nquery: ?"])
        self.json("embed --all")
        self.assertEqual(self.vectors(), {name: vector_of(f"text: {name}") for name in "ab"})
        self.assertEqual(self.sent_for("c"), ["text: c", "?"])
        self.assertEqual({request["model"] for request in self.requests}, {"e5"})

    def test_vectors_that_were_stored_without_prefixes_get_no_neighbours_with_them(self):
        self.configure(model="gemini-embedding-2")
        self.create(SCHEMA.replace('"text")', '"text", recorded = "gemini-embedding-2")'), ())
        self.assertEqual(self.sent_for("a"), ["a", "?"])
        self.json("embed --all")
        self.assertEqual(self.vectors(), {"a": vector_of("title: none | text: a")})

    def test_only_voyage_models_are_asked_not_to_truncate(self):
        for model, field in ("voyage-3.5", False), ("text-embedding-3-small", None):
            self.configure(model=model)
            request = self.embeds(None)
            self.assertEqual((request.get("truncation"), request.get("truncate")), (field, None))

    def test_each_provider_gets_its_own_size_and_role_fields(self):
        for model, size, field, roles in [
            ("voyage-3.5", "output_dimension", "input_type", ["document", "query"]),
            ("jina-embeddings-v3", "dimensions", "task", ["retrieval.passage", "retrieval.query"]),
            ("codestral-embed", "output_dimension", "input_type", [None, None]),
            ("text-embedding-3-small", "dimensions", "input_type", [None, None]),
        ]:
            with self.subTest(model):
                self.configure(model=model)
                self.create(SCHEMA, [doc("a", "x")])
                self.json("search Doc --text x --vector-property v")
                self.assertEqual([(request[size], request.get(field))
                                  for request in self.requests[-2:]], [(4, role) for role in roles])

    def test_servers_under_v1_are_asked_on_their_own_routes(self):
        for page, info, route in [("/api/version", {"version": "0.12.0"}, "/api/embed"),
                                  ("/info", {"max_input_length": 512}, "/embed")]:
            with self.subTest(route):
                self.pages = {page: info}
                self.answer = lambda request: (
                    (400, {"error": "too long"}) if request.get("truncate") is False else None)
                self.refused("bad_request", "mutate -e", INSERT.replace("x\"", "x" * 200 + "\""))
                self.assertEqual((self.requests[-1]["path"], self.export()), (route, []))

    def test_text_that_a_server_shortens_is_refused(self):
        def shortening(request):
            texts = request.get("input") or [each["content"]["parts"][0]["text"]
                                             for each in request["requests"]]
            return 200, {"data": [{"embedding": vector_of(text[:3000])} for text in texts]}

        self.answer = shortening
        texts = {"a": "a" * 2500, "b": "b" * 4000, "c": "c" * 3500, "d": "d"}
        for url in self.url, f"{self.origin}/v1beta/openai", f"{self.url}/models/m:embedContent":
            with self.subTest(url):
                self.create(SCHEMA, rows=())
                self.load_without_vectors(*(doc(name, text) for name, text in texts.items()))
                self.configure(url=url)
                self.assertEqual(self.refused("bad_request", "embed")["details"]["rows_refused"],
                                 "2")
                self.assert_embedded(**texts | {"b": None, "c": None})

    def test_truncation_field_is_dropped_only_if_it_is_unknown(self):
        self.configure(model="voyage-3.5", batch_size=1)
        self.embeds((400, {"error": "Unrecognized request argument supplied: truncation"}))
        self.assertEqual(["truncation" in request for request in self.requests],
                         [True, False, False])
        self.requests.clear()
        too_long = {"detail": "More than 32000 tokens are not supported; set truncation to true"}
        self.answer = lambda request: (400, too_long) if "x" in request["input"] else None
        self.refused("bad_request", "mutate -e", INSERT)
        self.assertEqual({request.get("truncation") for request in self.requests}, {False})

    def test_reason_is_found_in_each_error_body(self):
        for body in ({"error": {"message": "why"}}, [{"error": {"message": "why"}}],
                     {"error": "why"}, {"message": "why"}, {"detail": [{"msg": "why"}]}, b"why\n"):
            self.script.append((404, body))
            self.assertRegex(self.refused("bad_request", "mutate -e", INSERT)["message"], "why$")

    def test_requested_wait_is_read_in_each_form(self):
        self.configure(retries=0)
        retry_info = {"@type": "type.googleapis.com/google.rpc.RetryInfo", "retryDelay": "47s"}
        for seconds, step in [
            ("7", (429, {}, ("Retry-After", "7"))),
            ("2", (429, {}, ("Retry-After", "1.5"))),
            ("3", (429, {}, ("retry-after-ms", "2500"))),
            ("47", (429, [{"error": {"details": [retry_info]}}])),
            ("72", (429, {"error": {"message": "Please try again in 1m11.5s. Visit"}})),
            ("1", (429, {"error": {"message": "Please try again in 20ms."}})),
            ("9", (429, {}, ("x-ratelimit-remaining-tokens", "0"),
                   ("x-ratelimit-reset-tokens", "9s"), ("x-ratelimit-reset-requests", "30s"))),
            ("21", (503, {"error": "Model m is currently loading", "estimated_time": 20.5})),
        ]:
            with self.subTest(step):
                self.script.append(step)
                error = self.refused("busy" if step[0] == 429 else "unavailable", "mutate -e",
                                     INSERT)
                self.assertEqual(error["details"]["retry_after_seconds"], seconds)

    def test_wait_in_the_body_delays_the_retry(self):
        self.script.append((429, {"error": {"details": [{"retryDelay": "50s"}]}}))
        self.refused("deadline_exceeded", "mutate --timeout 0.5 -e", INSERT)
        self.assertLessEqual(len(self.requests), 1)

    def test_batch_limit_is_found_and_kept(self):
        texts = {str(i): f"t{i}" for i in range(400)}
        self.load_without_vectors(*(doc(name, text) for name, text in texts.items()))
        for limit, refusals, step in [
            (100, 1, (400, {"error": {"message": "at most 100 requests can be in one batch"}})),
            (32, 2, (413, {"message": "batch size 128 > maximum allowed batch size 32"})),
            (32, 2, (422, {"error": "batch size 128 > maximum allowed batch size 32"})),
            (70, 1, (429, {"error": {"message": "Request too large for m on tokens per min"}})),
        ]:
            with self.subTest(step):
                self.cypher("MATCH (d:Doc) REMOVE d.v")
                self.requests.clear()
                self.answer = lambda r, n=limit, no=step: no if len(r["input"]) > n else None
                self.json("embed --rows-per-commit 200")
                self.assert_embedded(**texts)
                self.assertEqual(sum(len(r["input"]) > limit for r in self.requests), refusals)

    def test_wrong_key_of_the_endpoint_is_not_that_of_the_client(self):
        self.configure(api_key=KEY)
        self.load_without_vectors(doc("c", "z"))
        self.serve()
        search = "CALL search.vector('Doc', 'v', 'tea', {limit: 1}) YIELD node RETURN node.name"
        for status in (401, 403):
            self.answer = lambda _, s=status: (s, {"error": {"message": f"Incorrect key {KEY}"}})
            for path, body in (("mutate", {"query": f"query q() {{ {INSERT} }}"}),
                               ("commands/embed", {}),
                               ("query", {"query": search, "lang": "cypher"})):
                error = self.post(path, body, status=503)
                self.assertEqual(error["details"]["status"], str(status))
                self.assertNotIn(KEY, json.dumps(error))
        self.braid("embed", status=5)


if __name__ == "__main__":
    unittest.main()
