#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Checks the embeddings protocol against llama.cpp's server, on the loopback interface.

    BRAID_BINARY=$PWD/build/release/bin/braid tests/storage/embedding/check_llama_server.py

The first run installs llama.cpp (about 1 GB) in ~/.cache/braid-llama with micromamba. The model is
generated with random weights, so this says nothing about the quality of a search.
"""

import contextlib
import http.client
import json
import math
import pathlib
import random
import socket
import string
import struct
import subprocess
import time
import unittest

from endpoint_case import GraphCase, doc, jsonl

PREFIX = pathlib.Path.home() / ".cache/braid-llama"
KEY = "local-check-key"
WIDTH = 32
SCHEMA = 'node Doc { name: String @key  text: String  v: Vector(32) @embed("text") }'
TOKENS = ["[PAD]", "[UNK]", "[CLS]", "[SEP]", "[MASK]",
          *(mark + c for c in string.ascii_lowercase + string.digits for mark in ("▁", ""))]


def gguf_string(text):
    return struct.pack("<Q", len(text.encode())) + text.encode()


def gguf_value(value):
    if isinstance(value, list):
        return struct.pack("<IIQ", 9, 8, len(value)) + b"".join(map(gguf_string, value))
    if isinstance(value, str):
        return struct.pack("<I", 8) + gguf_string(value)
    layout, kind = {int: ("<II", 4), float: ("<If", 6), bool: ("<I?", 7)}[type(value)]
    return struct.pack(layout, kind, value)


def tiny_model():
    """A BERT model of one block, as a GGUF file of version 3."""
    bert = {"block_count": 1, "context_length": 512, "embedding_length": WIDTH,
            "feed_forward_length": 64, "attention.head_count": 2, "attention.causal": False,
            "attention.layer_norm_epsilon": 1e-12, "pooling_type": 1}
    special = {"padding": 0, "unknown": 1, "bos": 2, "seperator": 3, "eos": 3, "mask": 4}
    tokenizer = {"model": "bert", "token_type_count": 2, "tokens": TOKENS,
                 **{f"{name}_token_id": number for name, number in special.items()}}
    keys = {"general.architecture": "bert", **{f"bert.{k}": v for k, v in bert.items()},
            **{f"tokenizer.ggml.{k}": v for k, v in tokenizer.items()}}
    layers = {"token_embd_norm": [WIDTH],
              "blk.0.ffn_up": [WIDTH, 64], "blk.0.ffn_down": [64, WIDTH],
              "blk.0.attn_output_norm": [WIDTH], "blk.0.layer_output_norm": [WIDTH],
              **{f"blk.0.attn_{name}": [WIDTH, WIDTH] for name in ("q", "k", "v", "output")}}
    tensors = {"token_embd.weight": [WIDTH, len(TOKENS)], "token_types.weight": [WIDTH, 2],
               "position_embd.weight": [WIDTH, 512]}
    for name, shape in layers.items():
        tensors |= {f"{name}.weight": shape, f"{name}.bias": shape[-1:]}
    header = b"GGUF" + struct.pack("<IQQ", 3, len(tensors), len(keys))
    header += b"".join(gguf_string(key) + gguf_value(value) for key, value in keys.items())
    weights = random.Random(1)
    data = b""
    for name, shape in tensors.items():
        header += gguf_string(name)
        header += struct.pack(f"<I{len(shape)}QIQ", len(shape), *shape, 0, len(data))
        mean = 1 if name.endswith("norm.weight") else 0
        data += b"".join(struct.pack("<f", weights.gauss(mean, 0.1))
                         for _ in range(math.prod(shape)))
    return header + bytes(-len(header) % 32) + data


class LlamaServer(GraphCase):
    def setUp(self):
        super().setUp()
        program = PREFIX / "bin/llama-server"
        if not program.exists():
            subprocess.run(["micromamba", "create", "-qy", "-p", PREFIX, "-c", "conda-forge",
                            "llama.cpp"], check=True)
        model = self.folder / "tiny.gguf"
        model.write_bytes(tiny_model())
        with socket.create_server(("127.0.0.1", 0)) as unused:
            self.port = unused.getsockname()[1]
        log = self.folder / "server.log"
        server = self.enterContext(subprocess.Popen(
            [program, "-m", model, "--embeddings", "--host", "127.0.0.1", "--port", str(self.port),
             "--offline", "--no-webui", "--api-key", KEY, "-t", "1"],
            stdout=self.enterContext(log.open("w")), stderr=subprocess.STDOUT))
        self.addCleanup(server.kill)
        self.environment |= {"BRAID_EMBED_URL": f"http://127.0.0.1:{self.port}/v1",
                             "BRAID_EMBED_API_KEY": KEY, "BRAID_EMBED_RETRY_DELAY_MS": "1",
                             "no_proxy": "127.0.0.1"}
        self.create(SCHEMA, rows=())
        for _ in range(600):
            self.assertIsNone(server.poll(), log.read_text())
            with contextlib.suppress(ConnectionError, KeyError):
                self.reference("ready")
                return
            time.sleep(0.1)
        self.fail(log.read_text())

    def reference(self, text):
        """The server's vector for one text, requested without Braid."""
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.port)) as connection:
            connection.request("POST", "/v1/embeddings", json.dumps({"input": text}),
                               {"Authorization": f"Bearer {KEY}"})
            return json.load(connection.getresponse())["data"][0]["embedding"]

    def test_stored_vectors_equal_those_of_single_requests(self):
        self.load([doc(str(i), f"note {i}") for i in range(200)])
        self.mutate("main", 'insert Doc { name: "new", text: "graphs with branches" }')
        rows = self.people(kind="Doc")
        self.assertEqual(len(rows), 201)
        self.assertGreater(math.dist(rows["1"]["v"], rows["2"]["v"]), 0.01)
        for row in rows.values():
            self.assertLess(math.dist(row["v"], self.reference(row["text"])), 0.002)

    def test_long_text_wrong_size_and_wrong_key(self):
        error = self.refused("bad_request", "load --data -", data=jsonl(doc("a", "a " * 2000)))
        self.assertEqual(error["details"]["longest_text_bytes"], "4000")
        self.create(SCHEMA.replace("32", "8"), rows=())
        self.refused("type_error", "load --data -", data=jsonl(doc("a", "x")))
        self.environment["BRAID_EMBED_API_KEY"] = "wrong"
        self.refused("unavailable", "load --data -", data=jsonl(doc("a", "x")))


if __name__ == "__main__":
    unittest.main()
