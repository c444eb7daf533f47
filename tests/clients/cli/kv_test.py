# SPDX-License-Identifier: Apache-2.0
"""`braid kv` as users run it (docs/user/data/kv.md)."""

import base64
import contextlib
import json
import os
import pathlib
import pty
import subprocess
import tempfile
import unittest

BRAID = os.environ["BRAID_BINARY"]
SCHEMA = b"node Person {\n  slug: String @key\n}\n"
INSERT = 'insert Person { slug: "ann" }'
BINARY = bytes(range(256)) + b"\r\n\n"
VALUE_BYTES_MAX = 1 << 20
STATUSES = {"bad_request": 1, "type_error": 1, "usage": 2, "not_found": 3,
            "precondition_failed": 4, "idempotency_conflict": 4, "stale_version": 4,
            "stale_fence": 4, "resource_limit": 5}


class Store(unittest.TestCase):
    """Commands run in a folder with the empty graph `g`."""

    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name)
        self.environment = {name: value for name, value in os.environ.items()
                            if name != "BRAID_GRAPH"} | {"HOME": folder.name, "NO_COLOR": "1"}
        self.braid("init", "g", "--schema", "-", data=SCHEMA)

    def start(self, words, data=b"", output=subprocess.PIPE):
        return subprocess.run([BRAID, *words], input=data, stdout=output, stderr=subprocess.PIPE,
                              cwd=self.folder, env=self.environment, check=False, timeout=60)

    def braid(self, *words, data=b""):
        done = self.start(words, data)
        self.assertEqual(done.returncode, 0, (words, done.stderr))
        return done.stdout

    def kv(self, command, *words, data=b""):
        return json.loads(self.braid("kv", command, "g", "--json", *words, data=data))

    def refused(self, code, command, *words, data=b""):
        done = self.start(["kv", command, "g", "--json", *words], data)
        self.assertEqual((done.returncode, done.stdout), (STATUSES[code], b""), done.stderr)
        self.assertEqual(json.loads(done.stderr)["code"], code)

    def entries(self, *words):
        return [(row["key"], row["value"]) for row in self.kv("scan", *words)["rows"]]

    def raw(self, key):
        return self.braid("kv", "get", "g", key, "--raw")

    def log(self, *words):
        return json.loads(self.braid("log", "g", "--json", *words))["rows"]


class ReadingAndWriting(Store):
    def test_get_prints_the_last_value(self):
        first, second = self.kv("put", "theme", "dark"), self.kv("put", "theme", "light")
        self.assertEqual([(r["scope_version"], r["existed"]) for r in (first, second)],
                         [(1, False), (2, True)])
        self.assertEqual(self.braid("kv", "get", "g", "theme"), b"light\n")
        self.assertEqual(self.raw("theme"), b"light")
        self.assertEqual(self.kv("get", "theme"),
                         {"namespace": "default", "key": "theme", "value": "light"})

    def test_the_receipt_is_text_without_json(self):
        lines = self.braid("kv", "put", "g", "a", "1", "--key", "k").decode().splitlines()
        self.assertLessEqual({"key: k", "replayed: false", "scope_version: 1"}, set(lines))

    def test_a_missing_key_or_graph_is_not_found(self):
        self.refused("not_found", "get", "theme")
        self.assertEqual(self.start(["kv", "put", "nowhere", "a", "1"]).returncode, 3)

    def test_an_empty_value_is_not_a_missing_key(self):
        self.kv("put", "a", "")
        self.assertEqual(self.raw("a"), b"")
        self.refused("precondition_failed", "cas", "a", "1", "--expect-absent")
        self.refused("precondition_failed", "cas", "b", "1", "--expect", "")
        self.kv("cas", "a", "1", "--expect", "")

    def test_delete_commits_only_if_the_key_exists(self):
        self.kv("put", "a", "1")
        first, second = self.kv("delete", "a"), self.kv("delete", "a")
        self.assertEqual([(r["existed"], bool(r["commit"])) for r in (first, second)],
                         [(True, True), (False, False)])
        self.refused("not_found", "get", "a")

    def test_cas_and_delete_need_the_expected_value(self):
        self.kv("cas", "n", "1", "--expect-absent")
        self.kv("cas", "n", "2", "--expect", "1")
        self.refused("precondition_failed", "cas", "n", "3", "--expect", "1")
        self.refused("precondition_failed", "delete", "n", "--expect", "1")
        self.assertEqual(self.entries(), [("n", "2")])
        self.kv("delete", "n", "--expect", "2")
        self.assertEqual(self.entries(), [])

    def test_scan_pages_in_byte_order(self):
        for key in ("u/b", "\u00e4", "u/a", "Z", "u0", "u/c"):
            self.kv("put", key, "v")
        for words, keys in (([], ["Z", "u/a", "u/b", "u/c", "u0", "\u00e4"]),
                            (["--prefix", "u/"], ["u/a", "u/b", "u/c"]),
                            (["--prefix", "u/", "--limit", "2"], ["u/a", "u/b"]),
                            (["--prefix", "u/", "--after", "u/b"], ["u/c"]),
                            (["--prefix", "u/", "--after", "A", "--limit", "1"], ["u/a"]),
                            (["--prefix", "u/", "--after", "v"], []),
                            (["--prefix", "none"], [])):
            self.assertEqual([key for key, _ in self.entries(*words)], keys, words)

    def test_scan_prints_csv(self):
        self.kv("put", "a", 'x,"y"')
        self.assertEqual(self.braid("kv", "scan", "g", "--format", "csv").splitlines(),
                         [b"key,value", b'a,"x,""y"""'])

    def test_namespaces_are_independent_and_listed_while_they_have_keys(self):
        for name in ("b", "ab", "a"):
            self.assertEqual(self.kv("put", "k", name, "--namespace", name)["scope_version"], 1)
        self.kv("delete", "k", "--namespace", "b")
        self.assertEqual(self.kv("namespaces")["rows"], [{"namespace": "a"}, {"namespace": "ab"}])
        self.assertEqual(self.entries("--namespace", "a"), [("k", "a")])
        self.refused("not_found", "get", "k")


class Arguments(Store):
    def test_binary_values_come_from_a_file_or_standard_input(self):
        (self.folder / "value").write_bytes(BINARY)
        self.kv("put", "file", "value", "--from-file")
        self.kv("put", "piped", "-", "--from-file", data=BINARY)
        self.assertEqual([self.raw("file"), self.raw("piped")], [BINARY, BINARY])
        encoded = {"base64": base64.b64encode(BINARY).decode()}
        self.assertEqual(self.kv("get", "file")["value"], encoded)
        self.assertEqual(self.entries(), [("file", encoded), ("piped", encoded)])

    def test_the_expected_value_comes_from_a_file(self):
        (self.folder / "old").write_bytes(BINARY)
        self.kv("put", "a", "old", "--from-file")
        self.refused("precondition_failed", "cas", "a", "1", "--expect-file", "-", data=BINARY[:-1])
        self.kv("cas", "a", "-", "--from-file", "--expect-file", "old", data=b"new")
        self.assertEqual(self.raw("a"), b"new")

    def test_a_missing_file_writes_nothing(self):
        self.refused("not_found", "put", "a", "nowhere", "--from-file")
        self.assertEqual(self.entries(), [])

    def test_keys_and_values_may_begin_with_a_dash(self):
        self.kv("put", "--", "-k", "--json")
        self.assertEqual(self.braid("kv", "get", "g", "--", "-k"), b"--json\n")
        self.kv("cas", "--expect=--json", "--", "-k", "-5")
        self.kv("put", "dash", "-", data=b"not read")
        self.assertEqual(self.entries(), [("-k", "-5"), ("dash", "-")])

    def test_values_are_not_interpreted(self):
        for value in ("[a,b]", "[]", "{}", '"quoted"', " a b ", "a=b", "get", "%%", "++"):
            with self.subTest(value):
                self.kv("put", "a", value)
                self.assertEqual(self.raw("a"), value.encode())
                self.kv("delete", "a", "--expect", value)

    def test_wrong_command_lines_are_usage_errors(self):
        for words in (["put", "a"], ["put", "a", "1", "2"], ["put", "a", "-x"], ["get"],
                      ["get", "a", "--raw"], ["cas", "a", "1"], ["scan", "--limit", "many"],
                      ["cas", "a", "1", "--expect", "0", "--expect-absent"],
                      ["cas", "a", "-", "--from-file", "--expect-file", "-"]):
            with self.subTest(words):
                self.refused("usage", *words)

    def test_the_graph_comes_from_the_environment_or_an_option(self):
        self.braid("kv", "put", "--graph", "g", "a", "1")
        self.environment["BRAID_GRAPH"] = "g"
        self.braid("kv", "cas", "a", "2", "--expect", "1")
        self.braid("kv", "put", "b", "")
        self.braid("kv", "put", "g", "value of the key g")
        self.braid("kv", "delete", "b")
        self.assertEqual(self.braid("kv", "get", "a"), b"2\n")
        self.assertEqual(json.loads(self.braid("kv", "scan", "--json"))["rows"],
                         [{"key": "a", "value": "2"}, {"key": "g", "value": "value of the key g"}])

    def test_an_explicit_graph_overrides_the_environment(self):
        self.environment["BRAID_GRAPH"] = "nowhere"
        self.kv("put", "a", "1")
        self.assertEqual(self.raw("a"), b"1")


class Limits(Store):
    def test_a_key_has_1_to_1024_bytes_of_utf8(self):
        self.kv("put", "\u00e4" * 512, "v")
        self.refused("resource_limit", "put", "\u00e4" * 512 + "k", "v")
        self.refused("bad_request", "put", b"\xff", "v")
        self.refused("usage", "put", "", "v")
        self.assertEqual(self.entries(), [("\u00e4" * 512, "v")])

    def test_a_value_has_at_most_1_mib(self):
        value = b"\xff" * VALUE_BYTES_MAX
        self.kv("put", "a", "-", "--from-file", data=value)
        self.refused("resource_limit", "put", "a", "-", "--from-file", data=value + b"x")
        self.assertEqual(self.raw("a"), value)

    def test_a_namespace_has_1_to_255_bytes_without_control_characters(self):
        self.kv("put", "a", "1", "--namespace", "n" * 255)
        self.refused("resource_limit", "put", "a", "1", "--namespace", "n" * 256)
        for name in ("a\tb", b"\xff"):
            self.refused("bad_request", "put", "a", "1", "--namespace", name)
        self.refused("usage", "put", "a", "1", "--namespace", "")


class Conditions(Store):
    def test_a_retry_gets_the_first_receipt_although_the_value_has_changed(self):
        words = ("n", "1", "--expect-absent", "--key", "step")
        first = self.kv("cas", *words)
        self.kv("put", "n", "2")
        self.assertEqual(self.kv("cas", *words), first | {"replayed": True})
        self.assertEqual(self.raw("n"), b"2")

    def test_a_retried_delete_of_a_missing_key_deletes_nothing(self):
        self.kv("delete", "a", "--key", "step")
        self.kv("put", "a", "1")
        self.assertTrue(self.kv("delete", "a", "--key", "step")["replayed"])
        self.assertEqual(self.raw("a"), b"1")

    def test_another_request_with_a_used_key_is_a_conflict(self):
        self.kv("put", "a", "1", "--key", "step")
        for words in (["put", "a", "2"], ["put", "b", "1"], ["delete", "a"],
                      ["put", "a", "1", "--namespace", "other"], ["put", "a", "1", "-e", INSERT]):
            self.refused("idempotency_conflict", *words, "--key", "step")

    def test_if_version_compares_the_version_of_the_namespace(self):
        self.kv("put", "a", "1", "--if-version", "0")
        self.refused("stale_version", "put", "b", "1", "--if-version", "0")
        self.kv("put", "b", "1", "--if-version", "1")

    def test_a_fence_guards_only_its_namespace(self):
        self.kv("put", "a", "1", "--fence", "1:5")
        self.refused("stale_fence", "put", "a", "2", "--fence", "1:4")
        self.refused("stale_fence", "delete", "a")
        self.kv("put", "a", "2", "--namespace", "other")
        self.braid("mutate", "g", "-e", INSERT)

    def test_a_branch_needs_a_mutation(self):
        self.braid("branch", "create", "g", "side")
        self.refused("bad_request", "put", "a", "1", "--branch", "side")
        self.kv("put", "a", "1", "--branch", "side", "-e", INSERT)

    def test_a_refusal_of_either_part_applies_neither(self):
        self.refused("precondition_failed", "cas", "a", "1", "--expect", "0", "-e", INSERT)
        self.refused("type_error", "put", "a", "1", "-e", 'insert Nobody { slug: "ann" }')
        self.refused("stale_version", "put", "a", "1", "-e", INSERT, "--if-version", "7")
        self.assertEqual((self.entries(), self.braid("export", "g")), ([], b""))


class History(Store):
    def test_show_prints_the_effect_and_its_outbox_row(self):
        commit = self.kv("put", "a", "1", "--as", "ann", "--purpose", "a test")["commit"]
        shown = json.loads(self.braid("show", "g", commit, "--json"))
        self.assertEqual((shown["actor"], shown["purpose"], shown["branch"], shown["version"]),
                         ("ann", "a test", None, 0))
        self.assertEqual(shown["operations"], [{
            "domain": "kv", "operation": "put", "scope": "default", "scope_version": 1,
            "effect": {"key": "a", "value": "1"}}])
        lines = self.braid("show", "g", commit).decode().splitlines()
        self.assertIn('kv put default {"key":"a","value":"1"}', lines)
        self.assertIn("outbox kv.put sequence=1 version_scope=non_graph version=0", lines)

    def test_a_combined_commit_is_in_both_logs(self):
        self.kv("put", "a", "1", "--key", "put")
        self.braid("mutate", "g", "-e", 'insert Person { slug: "bob" }', "--key", "rows")
        both = self.kv("cas", "a", "2", "--expect", "1", "-e", INSERT, "--key", "both")
        self.kv("delete", "a", "--key", "delete")
        self.assertEqual((both["version"], both["nodes_inserted"]), (2, 1))
        self.assertEqual([row["key"] for row in self.log()], ["both", "rows"])
        self.assertEqual([row["key"] for row in self.log("--domain", "kv")],
                         ["delete", "both", "put"])
        self.assertEqual([row["key"] for row in self.log("--domain", "kv", "--limit", "1")],
                         ["delete"])
        outbox = json.loads(self.braid("show", "g", both["commit"], "--json"))["outbox"]
        self.assertEqual([(row["version_scope"], row["version"], row["sequence"])
                          for row in outbox], [("graph", 2, 2), ("non_graph", 0, 2)])


class Shell(Store):
    def test_kv_commands_use_the_graph_of_the_shell(self):
        script = b'.kv put a "two words"\n.kv put b 1\n.kv cas b 2 --expect 1\n.kv get a\n'
        self.assertEqual(self.braid("shell", "g", data=script).splitlines()[-1], b"two words")
        self.assertEqual(self.entries(), [("a", "two words"), ("b", "2")])

    def test_name_selects_one_of_several_mutations(self):
        text = f"query first() {{ {INSERT} }} query second() {{ {INSERT} }}"
        self.braid("kv", "put", "g", "a", "1", "-e", text, "--name", "second")
        self.assertEqual((self.entries(), len(self.log())), ([("a", "1")], 1))

    def test_a_mutation_goes_to_the_branch_of_the_shell(self):
        self.braid("branch", "create", "g", "side")
        script = f".branch side\n.kv put a 1\n.kv put b 2 -e '{INSERT}'\n"
        self.braid("shell", "g", data=script.encode())
        self.assertEqual(self.entries(), [("a", "1"), ("b", "2")])
        self.assertEqual((len(self.log()), len(self.log("--branch", "side"))), (0, 1))


class Terminal(Store):
    CONTROLS = "\x1b[2J\x07\x08\x7f\u009b"

    def on_terminal(self, *words):
        try:
            screen, inner = pty.openpty()
        except OSError as error:
            self.skipTest(f"no terminal is available: {error}")
        self.addCleanup(os.close, screen)
        try:
            self.assertEqual(self.start(words, output=inner).returncode, 0)
        finally:
            os.close(inner)
        shown = b""
        with contextlib.suppress(OSError):  # Linux ends a closed terminal with EIO
            while piece := os.read(screen, 4096):
                shown += piece
        return shown.decode()

    def test_control_characters_are_escaped(self):
        key = f"key{self.CONTROLS}"
        commit = self.kv("put", key, f"value{self.CONTROLS}end")["commit"]
        for words in (["kv", "get", "g", key], ["kv", "scan", "g"], ["show", "g", commit]):
            with self.subTest(words[:2]):
                shown = self.on_terminal(*words)
                self.assertIn("end", shown)
                self.assertFalse(set(shown) & set("\x1b\x07\x08\x7f\u009b"), repr(shown))

    def test_a_binary_value_is_shown_as_printable_text(self):
        self.kv("put", "a", "-", "--from-file", data=BINARY)
        shown = self.on_terminal("kv", "get", "g", "a")
        self.assertTrue(shown.removesuffix("\r\n").isprintable(), repr(shown))

    def test_a_pipe_gets_control_characters_unchanged(self):
        self.kv("put", "a", self.CONTROLS)
        self.assertEqual(self.braid("kv", "get", "g", "a"), self.CONTROLS.encode() + b"\n")


if __name__ == "__main__":
    unittest.main()
