# SPDX-License-Identifier: Apache-2.0
"""What the review page reads: the summary of a branch, filtered pages and the nodes of edges."""

import collections
import itertools
import json
import random
import unittest

from api_case import ApiCase, cypher, url
from graph_case import SCHEMA, edge, node
from tiers import extended, sized

OPS = {"insert": "inserted", "update": "updated", "delete": "deleted"}
ITEMS = """
node Person { name: String @key, age: I64, note: Json? }
edge Knows: Person -> Person { since: I64 }
"""


class SummaryCase(ApiCase):
    def serve_with_rules(self):
        """The actor "even" sees the people of even age, and "guest" reads only "side"."""
        policy = {"version": 1,
                  "rules": [{"id": "all", "allow": {"actors": "*", "actions": ["*"]}},
                            {"id": "main", "deny": {"actors": {"actor": "guest"},
                                                    "actions": ["read"], "branches": ["main"]}}],
                  "row_rules": [{"actors": "*", "type": "Person", "where": "row.age % 2 = 0"}],
                  "row_rules_exempt": [{"actor": "all"}]}
        self.serve("--identities", self.write_identities(all={}, even={}, guest={}),
                   "--policy", self.write_file("policy.json", policy))

    def summary(self, source="side", target="main", **options):
        path = url("branches/diff", source=source, target=target, summary="true", limit=1)
        return self.get(path, **options)["summary"]


class Summary(SummaryCase):
    def test_commits_follow_merges_and_omit_those_of_the_target(self):
        self.create(branches=["side", "topic"])
        own = [self.put("side", node("Dan")), self.put("topic", node("Eve"))]
        self.put("main", node("Fay"))
        for source in ("main", "topic"):
            self.merge(f"{source} --into side")
            own.append(self.commits("--branch side")[0])
        self.put("main", node("Gus"))
        self.serve()
        found = self.summary()
        self.assertEqual([commit["commit"] for commit in found["commits"]], own[::-1])
        self.assertEqual(found["changes"],
                         [{"type": "Person", "inserted": 2, "updated": 0, "deleted": 0}])
        self.assertFalse(any(self.summary("topic", "side").values()))

    def test_a_long_branch_of_an_empty_graph(self):
        self.create(rows=[], branches=["side"])
        self.serve()
        self.assertFalse(any(self.summary().values()))
        for number in range(251):
            self.write(f'insert Person {{ name: "{number}" }}', branch="side")
        for source, rows in (("side~1", 250), ("side", 251)):
            found = self.summary(source)
            self.assertEqual((len(found["commits"]), found["has_more_commits"]), (250, rows > 250))
            self.assertEqual(found["changes"][0]["inserted"], rows)
        first = self.get("diff?to=side&limit=200")
        rest = self.get(url("diff", to="side", page_token=first["next_page_token"]))
        self.assertEqual([row["id"] for row in first["changes"] + rest["changes"]],
                         sorted(map(str, range(251))))

    def test_dropped_data_includes_what_the_target_has_gained(self):
        self.create(branches=["side"])
        self.apply("node Person { name: String @key, age: I32? }", "--branch side --yes")
        self.put("main", node("Dan", age=1, city="Oslo"), edge("Alice", "Bob"))
        self.braid("optimize --all")
        self.put("main", node("Eve", age=2, city="Rome"))
        self.apply(SCHEMA.replace("city: String?", 'town: String? @rename_from("city")'))
        self.serve_with_rules()
        self.assertEqual(self.summary(target="main~3", token="token-all")["dropped"],
                         [{"edge": "Knows", "property": None, "rows": 1}])
        for actor, rows in (("all", 2), ("even", 1)):
            found = self.summary(token=f"token-{actor}")
            self.assertEqual(found["dropped"],
                             [{"type": "Person", "property": "city", "rows": rows},
                              {"edge": "Knows", "property": None, "rows": rows}])
            self.assertLessEqual({None, "city", "email"}, {
                each["property"] for each in found["schema"] if each["change"] == "drop"})
        for path in ("branches/diff?source=side&summary=true", "diff?to=main"):
            self.get(path, token="token-guest", status=403)

    def test_endpoints_are_listed_once_and_hidden_values_are_not(self):
        self.create(rows=[node("a", age=2, city="€" * 99), node("b", age=4), node("c", age=6),
                          edge("a", "b"), edge("a", "c")], branches=["side"])
        self.delete("side", "b")
        self.put("side", node("c", age=7))
        self.serve_with_rules()
        page = self.get("branches/diff?source=side&kind=edge&endpoints=true", token="token-even")
        self.assertCountEqual([each["properties"] for each in page["nodes"]], [
            {"name": "a", "age": 2, "city": "€" * 66}, {"name": "b", "age": 4},
            {"name": "c", "age": 6}])
        self.assertEqual(page["changes"][0]["before"]["endpoints"]["to_type"], "Person")

    def test_a_renamed_property_has_its_earlier_name(self):
        base = self.create()
        self.apply(SCHEMA.replace("age: I32?", 'years: I64? @rename_from("age")'))
        self.put("main", node("Alice", years=1), node("Bob", years=1))
        self.put("main", node("Bob", years=40))
        self.serve()
        (row,) = self.get(f"diff?from={base}&to=main")["changes"]
        self.assertEqual((row["changed_before"], row["changed"]), (["age"], ["years"]))

    def test_each_name_of_the_totals_selects_its_rows(self):
        self.create("schemaless", [])
        self.mutate("main", "CREATE (:A:B)-[:R]->(), (:A)")
        self.serve()
        for name, types in (("", [""]), ("A:B", ["A:B"]), ("A", ["A", "A:B"]), ("R", ["R"])):
            page = self.get(url("commits/HEAD/changes", type=name, endpoints="true"))
            self.assertEqual([row["type"]["name"] for row in page["changes"]], types)
        self.assertEqual([each["type"] for each in page["nodes"]], ["A:B", ""])

    def test_a_merge_is_pinned_to_a_commit_of_the_source(self):
        self.create(branches=["side"])
        seen, head = self.put("side", node("Dan")), self.put("side", node("Eve"))
        self.serve()
        for commit, status in (("", 400), ("side", 400), (seen, 412)):
            self.post("branches/merge", {"source": "side", "if_source": commit}, status=status)
        done = self.post("branches/merge", {"source": "side", "if_source": head})
        self.assertEqual((done["outcome"], done["source_commit_id"]), ("fast_forward", head))


def changes(before, after):
    found = []
    for name in before.keys() | after.keys():
        was, now = before.get(name), after.get(name)
        if was != now:
            op = "update" if was and now else "delete" if was else "insert"
            found.append(((now or was)[0], name, op))
    return sorted(found, key=lambda change: (change[0] == "Knows", change))


class Model(SummaryCase):
    """The tables are large enough for cursors, blocks and the list of visible nodes."""

    def write_rows(self, nodes, edges):
        pick, lines = self.random, []
        for name in (f"n{number}" for number in pick.sample(range(6000), nodes)):
            kind = "Person" if self.is_typed else pick.choice(["Person", "Admin:Person"])
            _, age, note = self.model[name] = kind, pick.randrange(3), pick.choice([None, [1], "1"])
            row = node(name, age=age, note=note)
            lines.append(row if self.is_typed else
                         {"id": name, "labels": kind.split(":"), "data": row["data"]})
        people = [name for name in self.model if name[0] == "n"]
        for name in (f"e{number}" for number in pick.sample(range(3000), edges)):
            stays = name in self.model and pick.random() < 0.8
            ends = self.model[name][2:] if stays else pick.sample(people, 2)
            self.model[name] = "Knows", pick.randrange(2), *ends
            lines.append(edge(*ends, since=self.model[name][1]) | {"id": name})
        self.versions.append((self.load(lines, mode="replace"), dict(self.model)))

    def remove(self, digits):
        commit = self.mutate(
            "main", f"MATCH (p:Person) WHERE right(p.name, 1) IN {list(digits)} DETACH DELETE p")
        self.model = {name: row for name, row in self.model.items() if not any(
            end[-1] in digits for end in (row[2:] if row[0] == "Knows" else [name]))}
        self.versions.append((commit, dict(self.model)))

    def visible(self, version, actor):
        """A node is (type, age, note), and an edge (type, since, from, to)."""
        rows, *later = (each for _, each in self.versions[version:])

        def is_shown(name):
            latest = rows[name]
            for each in itertools.takewhile(lambda each: name in each, later):
                latest = each[name]
            newest = next(each[name] for each in reversed([rows, *later]) if name in each)
            return actor == "all" or rows[name][1] % 2 == latest[1] % 2 == newest[1] % 2 == 0
        return {name: row for name, row in rows.items()
                if all(map(is_shown, row[2:] if row[0] == "Knows" else [name]))}

    def compare(self, first, last, actor):
        base, commit = self.versions[first][0], self.versions[last][0]
        expected = changes(self.visible(first, actor), self.visible(last, actor))
        token = f"token-{actor}"
        totals = self.summary(commit, base, token=token)["changes"]
        self.assertEqual({(each.get("type") or each["edge"], op): each[name]
                          for each in totals for op, name in OPS.items() if each[name]},
                         collections.Counter((kind, op) for kind, _, op in expected))
        for op in OPS:
            fields, listed = {"from": base, "to": commit, "op": op, "limit": 200}, []
            if self.random.random() < 0.5:
                fields |= {"type": self.random.choice(expected)[0], "exact_type": "true"}
            while fields.get("page_token", True) and len(listed) < 400:
                page = self.request("GET", url("diff", **fields), token=token).json()
                listed += [(row["type"]["name"], row["id"], row["op"]) for row in page["changes"]]
                fields["page_token"] = page.get("next_page_token")
            selected = [change for change in expected
                        if change[2] == op and fields.get("type") in (None, change[0])]
            self.assertTrue(listed == selected[:400], fields)

    def check_history(self, is_typed):
        self.is_typed, self.random, self.model, self.versions = is_typed, random.Random(1), {}, []
        self.create(ITEMS if is_typed else "schemaless", [])
        for sizes in ((5000, 2000), (300, 200), (5000, 2000)):
            self.write_rows(*sizes)
        self.remove("7")
        self.braid("optimize --all")
        self.remove("0123456")
        for _ in range(2):  # small enough to stay in their records
            self.write_rows(3000, 500)
        self.write_rows(200, 200)
        self.serve_with_rules()
        for first, last in sized(((0, 2), (6, 7)), ((0, 2), (1, 3), (2, 4), (0, 7), (6, 7))):
            for actor in ("all", "even"):
                with self.subTest(first=first, last=last, actor=actor):
                    self.compare(first, last, actor)

    def test_typed(self):
        self.check_history(True)

    @extended
    def test_schemaless(self):
        self.check_history(False)

    def test_a_check_compares_the_target_with_the_merged_result(self):
        query = ("CALL history.diff('HEAD~') YIELD kind, property WHERE property = 'age' "
                 "RETURN kind, count(*) AS n ORDER BY kind")
        for size, renames in ((10, False), (5000, False), (5000, True)):
            self.create(rows=[node(str(k), age=0) for k in range(size)], branches=["side"])
            self.put("side", *(node(str(k), age=1) for k in range(2, size + 3)))
            self.delete("side", "0")
            self.put("main", node("1", age=5), node("2", age=1), node("new", age=5))
            if renames:
                self.apply(SCHEMA.replace("city: String?", 'town: String? @rename_from("city")'))
            self.braid("branch protect main --check", f"changed={query}")
            self.braid("request open side --title ages")
            (check,) = json.loads(self.start("request check 1 --json").stdout)["checks"]
            self.assertEqual([tuple(row.values()) for row in check["rows"]],
                             [("deleted", 1), ("inserted", 3), ("updated", size - 3)], check)

    @extended
    def test_many_small_commits_that_partly_undo_each_other(self):
        self.create(rows=[node(str(number), age=0) for number in range(22_000)], branches=["side"])
        self.serve()
        text = "UNWIND range($k, $k+3999) AS k MERGE (p:Person {name: toString(k)}) SET p.age = $v"
        for k, age in [*((k, 1) for k in range(1000, 25_000, 4000)), (2000, 0)]:
            self.post("mutate", cypher(text, branch="side", params={"k": k, "v": age}))
        self.assertEqual(self.summary()["changes"],
                         [{"type": "Person", "inserted": 3000, "updated": 17_000, "deleted": 0}])


if __name__ == "__main__":
    unittest.main()
