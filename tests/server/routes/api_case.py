# SPDX-License-Identifier: Apache-2.0
"""A served graph whose JSON responses are also checked against the OpenAPI document."""

import json
import re
import urllib.parse

from server_case import ServerCase

NDJSON = {"Accept": "application/x-ndjson"}
TYPES = {"string": str, "integer": int, "number": (int, float), "boolean": bool, "object": dict,
         "array": list, "null": type(None)}


def cypher(text, **more):
    return {"lang": "cypher", "query": text, **more}


def gq(body):
    return f"query q() {{ {body} }}"


def url(path, **fields):
    return f"{path}?{urllib.parse.urlencode(fields, doseq=True)}"


def jsonl(*rows):
    return "".join(json.dumps(row) + "\n" for row in rows)


def records(body):
    return [json.loads(line) for line in body.splitlines()]


class ApiCase(ServerCase):
    document = None
    version_header = None

    def request(self, method, path, body=None, headers=None, token=None):
        headers = (self.version_header or {}) | (headers or {})
        return super().request(method, path, body, headers, token)

    def call(self, method, path, body=None, status=200, **options):
        result = super().call(method, path, body, status, **options)
        if status == 200:
            self.check_shape(result, self.declared_response(method.lower(), self.path(path)), path)
        return result

    def declared_response(self, method, path):
        ApiCase.document = ApiCase.document or self.request("GET", "/openapi.json").json()
        for template, methods in ApiCase.document["paths"].items():
            pattern = re.sub(r"\{\w+\}", "[^/]+", template)
            if method in methods and re.fullmatch(pattern, path.partition("?")[0]):
                return methods[method]["responses"]["200"]["content"]["application/json"]["schema"]
        raise AssertionError(f"{path} is not declared")

    def check_shape(self, value, schema, place):
        types = schema.get("type", list(TYPES))
        types = [types] if isinstance(types, str) else types
        self.assertIsInstance(value, tuple(TYPES[name] for name in types), place)
        if isinstance(value, list):
            for item in value:
                self.check_shape(item, schema.get("items", {}), place)
        elif isinstance(value, dict) and schema.get("properties"):
            self.assertLessEqual(set(schema.get("required", [])), set(value), place)
            for name, member in value.items():
                self.assertIn(name, list(schema["properties"]), place)
                self.check_shape(member, schema["properties"][name], f"{place}.{name}")

    def write(self, text, **fields):
        return self.post("mutate", {"query": gq(text), **fields})["commit"]["graph_commit_id"]

    def rows(self, text, **fields):
        return [tuple(row.values()) for row in self.post("query", cypher(text, **fields))["rows"]]
