#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""The shell on a pipe: what it keeps between statements, its locks, semicolons and parameters."""

import contextlib
import json
import os
import pathlib
import shutil
import threading
import unittest

from graph_case import GraphCase, lines_of, node

NAMES = "match { $p: Person } return { $p.name as name } order { name };"


class OpenShell(GraphCase):
    def setUp(self):
        super().setUp()
        self.create()
        self.braid("optimize --all")
        self.shell = self.spawn("shell --json")
        self.assertEqual(self.names(), "Alice Bob Carol")

    def send(self, statement):
        self.shell.stdin.write(statement + "\n")
        return json.loads(self.shell.stdout.readline())

    def names(self):
        return " ".join(row["name"] for row in self.send(NAMES)["rows"])

    def mapped_fragments(self):
        maps = pathlib.Path(f"/proc/{self.shell.pid}/maps").read_text(encoding="utf-8")
        return [line for line in maps.splitlines() if "/fragments/" in line]

    def test_files_stay_open_across_commits(self):
        self.send('insert Person { name: "Dan" };')
        self.load([node("Eve")])
        (self.graph / "objects/fragments").rename(self.folder / "hidden")
        self.assertEqual(self.names(), "Alice Bob Carol Dan Eve")

    def test_idle_shell_allows_cleanup_and_then_frees_the_files(self):
        self.send('insert Person { name: "Dan" };')
        self.delete("main", "Alice")
        self.expire()
        self.assertIn("(deleted)", "".join(self.mapped_fragments()))
        self.assertEqual(self.names(), "Bob Carol Dan")
        self.assertNotIn("(deleted)", "".join(self.mapped_fragments()))

    def test_replaced_graph_is_seen(self):
        path = self.graph
        self.create(rows=[node("Zoe")])
        path.rename(self.folder / "old")
        path.symlink_to(self.graph)
        self.assertEqual(self.names(), "Zoe")
        self.create(rows=[node("Yan")])
        path.unlink()
        path.symlink_to(self.graph)
        self.assertEqual(self.names(), "Yan")

    def test_backup_restored_into_the_same_directory_is_seen(self):
        backup = shutil.copytree(self.graph, self.folder / "backup")
        for added in ("Dan", "Eve", "Fay Gus", ""):
            for name in added.split():
                self.load([node(name)])
            self.assertEqual(self.names(), f"Alice Bob Carol {added}".strip())
            for file in list(self.graph.rglob("*")):
                if file.is_file() and not (backup / file.relative_to(self.graph)).exists():
                    file.unlink()
            shutil.copytree(backup, self.graph, dirs_exist_ok=True)

    def test_endless_script_lets_another_writer_in(self):
        def feed():
            with contextlib.suppress(BrokenPipeError):
                while True:
                    os.write(self.shell.stdin.fileno(), b'insert Knows {from: "Bob", to: "Bob"};\n')

        feeder = threading.Thread(target=feed)
        feeder.start()
        self.assertIn("edges_inserted", self.shell.stdout.readline())
        drainer = threading.Thread(target=self.shell.stdout.read)
        drainer.start()
        self.load([node("Dan")])
        self.assertIsNone(self.shell.poll())
        self.shell.kill()
        feeder.join()
        drainer.join()


class Scripts(GraphCase):
    def test_semicolon_ends_a_statement_outside_strings_and_comments(self):
        self.create(rows=[])
        script = 'insert Person { name: "a;" };; insert /* ; */ Person // ;\n{ name: "b" }\n;'
        results = lines_of(self.output("shell --json", data=script + NAMES + " // end\n\\q\nwrong"))
        self.assertEqual([result.get("nodes_inserted") for result in results], [1, 1, None])
        self.assertEqual(results[2]["rows"], [{"name": "a;"}, {"name": "b"}])

    def test_error_after_a_semicolon_has_its_column_and_stops_the_line(self):
        self.create(rows=[])
        script = '\ninsert Person {name: "é"}; insert Nobody {a: 1}; insert Person {name: "b"};'
        self.assertIn(b"standard input:2:35", self.start("shell", data=script).stderr)
        self.assertEqual(list(self.people()), ["é"])

    def test_queries_between_writes_see_them(self):
        self.create("schemaless", [])
        script = "".join(f"MERGE (:N {{k: {i // 2}}});\nMATCH (n) RETURN count(n) AS n;\n"
                         for i in range(6))
        results = lines_of(self.output("shell --json", data=script + "\\d\n\\d N\n"))
        self.assertEqual([result["rows"][0]["n"] for result in results[1:12:2]], [1, 1, 2, 2, 3, 3])
        self.assertEqual(results[12]["rows"], [{"kind": "node", "name": "N"}])
        self.assertEqual(results[13]["rows"], [{"property": "k"}])

    def test_statement_takes_only_the_parameters_that_it_mentions(self):
        self.create(rows=[])
        self.braid("shell", data='''.params {"who": "Ann", "unused": 1}
\\set age 31
insert Person { name: $who, age: $age };
query q($who: String) { update Person set { city: "$age" } where name = $who };
.lang cypher
MATCH (p {name: $who}) SET p.age = p.age + $age;
''')
        self.assertEqual(self.people(), {"Ann": {"age": 62, "city": "$age"}})


if __name__ == "__main__":
    unittest.main()
