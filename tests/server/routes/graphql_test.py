# SPDX-License-Identifier: Apache-2.0
"""GraphQL through the server, the command line and the shell."""

import concurrent.futures
import json
import pathlib
import re
import unittest

from server_case import ServerCase

HERE = pathlib.Path(__file__).resolve().parent
SCHEMA = """
interface Named { name: String @key }
node Person implements Named {
  age: I32?  score: F64?  big: I64?  huge: U64?  born: Date?  seen: DateTime?  tags: [String]?
  mood: enum(calm, on-edge)?  photo: Blob?  place: Vector(2)?  extra: Json?  active: Bool?
}
node City implements Named { size: I32? }
node Note { text: String }
edge Knows: Person -> Person { since: I32? }
edge Likes: Person -> Named
edge Rates: Person -> City { stars: I32  @key(@src, @dst) }
"""
CLASHES = """
interface Unused { a: String }
node Query { and: String?  link: I32?  state: enum(true, a-b, a_b)? }
node QueryFilter { a: I32  b: Date  @key(a, b) }
node Subscription {}
node Link { a: String? }
node LinkList { a: String? }
node AnyNode { a: String? }
edge Link: Query -> Link
"""
FILL = """mutation {
  createPerson(input: [{name: "Ada", age: 36, tags: ["x"]}, {name: "Bo", age: 20}, {name: "Cy"}])
    { name }
  createCity(input: {name: "Bo", size: 7}) { name }
  createKnows(input: [{from: "Ada", to: "Bo", since: 1}, {from: "Ada", to: "Cy", since: 2},
                      {from: "Bo", to: "Cy"}]) { since }
  createLikes(input: [{from: "Ada", to: "City:Bo"}, {from: "Ada", to: "Person:Cy"}]) { _id }
}"""
BEGIN = 'mutation { beginTransaction(id: "t") { id } }'
COMMIT = 'mutation { commitTransaction(id: "t") { commit replayed nodesInserted } }'
MODALITIES = """{
  createPerson(input: {name: "Di", place: [1, 2]}) { name }
  createNote(input: {text: "n"}) { _id }
  putBlob(data: "aGk=")
  appendMeasurements(series: "s", node: "Person:Di", points: {time: "2024-01-01", value: 1.5})
}"""


def staged(body, kind="mutation"):
    return f'{kind} @transaction(id: "t") {body}'


def names(text):
    return [{"name": name} for name in text.split()]


class GraphqlCase(ServerCase):
    token = None

    def fill(self):
        self.create(SCHEMA, [])
        self.braid("mutate --lang graphql -e", FILL)

    def send(self, text, variables=None, url="", headers=None):
        return self.request("POST", "graphql" + url, {"query": text, "variables": variables},
                            headers, self.token).json()

    def data(self, text, variables=None, **options):
        answer = self.send(text, variables, **options)
        self.assertIsNone(answer.get("errors"), text)
        return answer["data"]

    def one(self, text, variables=None, **options):
        (value,) = self.data(text, variables, **options).values()
        return value

    def fails(self, code, text, variables=None, **options):
        answer = self.send(text, variables, **options)
        self.assertIsNone(answer.get("data"), text)
        self.assertEqual(answer["errors"][0]["extensions"]["code"], code, answer)
        return answer["errors"][0]


class Requests(GraphqlCase):
    def setUp(self):
        super().setUp()
        self.fill()
        self.serve()

    def test_filters_order_and_pages(self):
        for arguments, expected in {
                "where: {}": "Ada Bo Cy", "where: {or: []}": "", "limit: 0": "",
                "where: {age: {gte: 20, lt: 36}}": "Bo", "where: {age: {isNull: true}}": "Cy",
                "where: {age: {ne: 20}}": "Ada", "where: {age: {eq: null}}": "",
                'where: {or: [{age: {in: [20]}}, {name: {startsWith: "C"}}]}': "Bo Cy",
                'where: {name: {matches: "A.*", endsWith: "a", contains: "d"}}': "Ada",
                'where: {name: {eq: "\' OR true //"}}': "", 'where: {tags: {has: "x"}}': "Ada",
                "where: {not: {knows: {}}}": "Cy", "where: {knowsIn: {age: {eq: 20}}}": "Cy",
                "where: {knowsInEdges: {since: {eq: 1}, from: {age: {gt: 1}}}}": "Bo",
                "orderBy: {age: ASC}": "Bo Ada Cy", 'where: {_id: {gt: "Ada"}}, limit: 1': "Bo",
                "orderBy: [{score: ASC}, {name: DESC}], offset: 1": "Bo Ada"}.items():
            with self.subTest(arguments):
                self.assertEqual(self.one(f"{{ personList({arguments}) {{ name }} }}"),
                                 names(expected))

    def test_nested_selections(self):
        liked = [{"__typename": "City", "size": 7}, {"__typename": "Person", "knowsInCount": 2}]
        either = "{ __typename ... on City { size } ... on Person { knowsInCount } }"
        for text, expected in {
                '{ person(name: "No") { name } }': None, "{ namedCount }": 4,
                '{ knowsCount(where: {to: {name: {eq: "Cy"}}}) }': 2,
                "{ personList { k: knows(limit: 1) { name } } }":
                    [{"k": names("Bo")}, {"k": names("Cy")}, {"k": []}],
                '{ person(name: "Bo") { e: knowsInEdges { since from { knows { name } } } } }':
                    {"e": [{"since": 1, "from": {"knows": names("Bo Cy")}}]},
                f'{{ person(name: "Ada") {{ likes {either} }} }}': {"likes": liked},
                f'{{ city(name: "Bo") {{ e: likesInEdges {{ to {either} }} }} }}':
                    {"e": [{"to": liked[0]}]},
                'query($b: Boolean = true) { person(name: """\n  Ada\n""") { ...F @include(if: $b)'
                " age @skip(if: $b) } } fragment F on Named { name }": {"name": "Ada"}}.items():
            with self.subTest(text):
                self.assertEqual(self.one(text), expected)

    def test_every_type_round_trips(self):
        row = {"name": "Zoë", "age": -1, "score": 0.25, "big": str(-2**63), "huge": str(2**64 - 1),
               "born": "1815-12-10", "seen": "2024-05-31T12:00:00.001Z", "tags": ["a", "b"],
               "mood": "on_edge", "photo": "AP8=", "place": [0.5, 2], "extra": {"a": [1, None]},
               "active": False}
        text = f"mutation($r: PersonInput!) {{ createPerson(input: [$r]) {{ {' '.join(row)} }} }}"
        self.assertEqual(self.one(text, {"r": row}), [row])
        self.assertEqual(self.values("mood"), {"Zoë": "on-edge"})
        for name in row:
            with self.subTest(name):
                self.assertEqual(self.one("query($w: PersonFilter) { personCount(where: $w) }",
                                          {"w": {name: {"eq": row[name]}}}), 1)
        for bad in ({"age": 2**31}, {"born": "soon"}, {"photo": "?"}, {"mood": "x"}, {"no": 1}):
            self.fails("type_error", text, {"r": row | bad})
        self.fails("bad_request", text)

    def test_root_fields_commit_together_and_once(self):
        body = """upsertPerson(input: [{name: "Ada", score: 1}, {name: "Di"}]) { age }
          updatePerson(where: {name: {eq: "Di"}}, set: {age: 5}) { age }
          a: upsertRates(input: {from: "Di", to: "Bo", stars: 1}) { stars }
          b: upsertRates(input: {from: "Di", to: "Bo", stars: 2}) { stars to { ratesInCount } }
          updateKnows(where: {since: {eq: 1}}, set: {since: null}) { since }
          deleteLikes(all: true) deletePerson(where: {name: {eq: "Cy"}})"""
        error = self.fails("not_found", f'mutation {{ {body}\n e: createKnows(input: '
                           '{from: "Ada", to: "Cy"}) { _id } }')
        self.assertEqual((error["path"], error["locations"]), (["e"], [{"line": 7, "column": 2}]))
        key = {"Idempotency-Key": "k"}
        self.assertEqual(list(self.data(f"mutation {{ {body} }}", headers=key).values()), [
            [{"age": 36}, {"age": None}], [{"age": 5}], [{"stars": 1}],
            [{"stars": 2, "to": {"ratesInCount": 1}}], [{"since": None}], 2, 1])
        again = self.send(f"mutation {{ {body} }}", headers=key)
        self.assertTrue(again["extensions"]["receipt"]["replayed"])
        self.fails("idempotency_conflict", "mutation { deleteCity(all: true) }", headers=key)
        self.fails("confirmation_required",
                   "mutation($n: String) { deletePerson(where: {name: {eq: $n}}) }")
        self.assertEqual(self.values("age"), {"Ada": 36, "Bo": 20, "Di": 5})
        _, first = self.commits()
        self.assertEqual(self.one("{ likesCount }", url=f"?snapshot={first}"), 2)
        self.verify()

    def test_write_with_an_incomplete_filter_is_refused(self):
        for variable, where in (
                ("($v: StringFilter)", "{knows: {name: $v}}"),
                ("($v: Int)", "{age: {gte: 18, lt: $v}}"),
                ("($v: IntFilter)", '{name: {ne: ""}, age: $v}'),
                ("($v: PersonFilter)", "{age: {gt: 1}, knows: $v}"),
                ("($v: PersonFilter)", "{age: {gt: 1}, not: $v}"),
                ("($v: [PersonFilter!])", "{age: {gt: 1}, or: $v}"),
                ("($v: [Int!])", "{or: [{age: {eq: 1}}, {and: {age: {gt: 1, in: $v}}}]}"),
                ("($v: PersonFilter)", "{knowsEdges: {to: $v}}"),
                ("($v: Int)", "{extra: {ne: {a: [$v]}}}"), ("($v: PersonFilter)", "$v"),
                ("", "null"), ("", "{age: {gt: 1}, name: null}"), ("", "{and: []}"),
                ("", "{not: {or: []}}"), ("", "{knows: {name: {}}}"),
                ("($v: String = null)", "{not: {knows: {name: {eq: $v}}}}")):
            for field in (f"deletePerson(where: {where})",
                          f"updatePerson(where: {where}, set: {{age: 1}}) {{ name }}"):
                with self.subTest(field):
                    self.fails("confirmation_required", f"mutation{variable} {{ {field} }}")
        self.assertEqual(self.values("age"), {"Ada": 36, "Bo": 20})

    def test_missing_variable_is_left_out_where_that_is_safe(self):
        adults = "where: {age: {gte: 18, lt: $v}}"
        self.assertEqual(self.one(f"query($v: Int) {{ personCount({adults}) }}"), 2)
        for default, more, variables, expected in (
                ("", "all: true", {}, "Ada Bo"), (" = 30", "", {}, "Bo"),
                ("", "", {"v": None}, "")):
            self.assertEqual(self.one(
                f"mutation($v: Int{default}) {{ updatePerson({adults} {more} set: {{score: 1}}) "
                "{ name } }", variables), names(expected))
        self.assertEqual(self.one(
            'mutation($v: Int) { updatePerson(where: {knows: {}, name: {eq: "Bo"}}, '
            "set: {age: $v, extra: {a: $v, b: [$v]}}) { age extra } }"),
            [{"age": 20, "extra": {"b": [None]}}])

    def test_null_within_json_is_a_value(self):
        self.data('mutation { upsertPerson(input: [{name: "Ada", extra: {a: [1, null]}}, '
                  '{name: "Bo", extra: {a: [1, 2]}}]) { name } }')
        for where, expected in {
                "extra: {eq: {a: [1.0, null]}}": "Ada", "extra: {ne: {a: [1, null]}}": "Bo",
                "not: {extra: {eq: {a: [1, 2]}}}": "Ada", "not: {extra: {eq: null}}": "",
                "knows: {extra: {ne: {a: null}}}": "Ada"}.items():
            self.assertEqual(self.one(f"{{ personList(where: {{{where}}}) {{ name }} }}"),
                             names(expected), where)

    def test_one_of_concurrent_conditional_updates_matches(self):
        text = "mutation { updatePerson(where: {age: {eq: 20}}, set: {age: 21}) { name } }"
        with concurrent.futures.ThreadPoolExecutor(4) as pool:
            self.assertEqual(sorted(map(len, pool.map(self.one, [text] * 4))), [0, 0, 0, 1])

    def test_limits(self):
        def nested(depth, arguments):
            return "{ personList {" + f"knows{arguments} {{" * depth + "name" + "}" * (depth + 2)

        self.assertEqual(len(self.one(nested(18, "(limit: 1)"))), 3)
        doubling = "".join(f"fragment F{i} on Query {{ ...F{i + 1} ...F{i + 1} }}"
                           for i in range(40)) + "fragment F40 on Query { cityCount } { ...F0 }"
        for resource, text in (
                ("depth", nested(19, "(limit: 1)")), ("cost", nested(3, "(limit: 1000)")),
                ("nesting", "{a" * 9999), ("selections", doubling),
                ("selections", "{" + " ".join(f"a{i}: cityCount" for i in range(10_001)) + "}")):
            self.assertEqual(self.fails("resource_limit", text)["extensions"]["resource"],
                             f"graphql_{resource}")
        for _ in range(16):
            last = self.one("mutation { beginTransaction { id } }")
        self.fails("resource_limit", BEGIN)
        self.assertTrue(self.one("mutation($id: ID!) { rollbackTransaction(id: $id) }", last))
        self.data(BEGIN)

    def test_transaction_commits_every_modality_and_replays_after_a_crash(self):
        self.data(BEGIN)
        made = self.data(staged(MODALITIES), headers={"Idempotency-Key": "k"})
        self.assertEqual(self.data(staged(MODALITIES), headers={"Idempotency-Key": "k"}), made)
        read = f"""{{ person(name: "Di") {{ place }} noteList {{ _id }}
          _blob(digest: "{made['putBlob']}")
          _measurements(series: "s", node: "Person:Di") {{ value }} }}"""
        expected = [{"place": [1, 2]}, made["createNote"], "aGk=", [{"value": 1.5}]]
        self.assertEqual(list(self.data(staged(read, "query")).values()), expected)
        self.assertEqual(list(self.data(read).values()), [None, [], None, []])
        self.fails("key_conflict", staged(
            '{ createNote(input: {text: "x"}) { _id } createCity(input: {name: "Bo"}) { _id } }'))
        self.fails("bad_request", COMMIT[:-1] + "deleteCity(all: true) }")
        self.data("mutation { deleteCity(all: true) }")  # no conflict
        receipt = self.one(COMMIT)
        self.assertEqual((receipt["replayed"], receipt["nodesInserted"]), (False, 2))
        self.data(BEGIN.replace('"t"', '"lost"'))
        self.server.kill()
        self.serve()
        self.assertEqual(self.one(COMMIT), receipt | {"replayed": True})
        self.fails("not_found", COMMIT.replace('"t"', '"lost"'))
        self.fails("already_exists", BEGIN)
        self.assertEqual(list(self.data(read).values()), expected)
        self.assertEqual(len(self.commits()), 3)
        self.verify()

    def test_transaction_fails_if_what_it_read_changes(self):
        self.braid("branch create b")
        self.data(BEGIN, url="?branch=b")
        self.data(staged("{ noteCount }", "query"), url="?branch=b")
        self.data(staged("{ deleteCity(all: true) }"), url="?branch=b")
        self.fails("bad_request", COMMIT)
        self.braid("mutate --branch b --lang graphql -e", "mutation" + MODALITIES)
        self.fails("read_set_changed", COMMIT, url="?branch=b")
        self.assertEqual(self.one("{ cityCount }", url="?branch=b"), 1)
        self.assertEqual(self.one("{ noteCount }"), 0)


class SharedIds(GraphqlCase):
    """Each of the ids 1 to 3 belongs to a Post and to a Reply, and Ann and Bo like all of them."""

    ROWS = tuple((str(n), kind) for n in (1, 2, 3) for kind in ("Post", "Reply"))

    def setUp(self):
        super().setUp()
        self.create("""interface Message { text: String? }
            node Post implements Message { n: I64 @key }
            node Reply implements Message { n: I64 @key }
            node Fan { name: String @key }  edge Likes: Fan -> Message { @key(@src, @dst) }""", [])
        self.serve()
        self.data("""mutation($likes: [LikesInput!]!) {
            createReply(input: [{n: 3}, {n: 1}, {n: 2}]) { n }
            createPost(input: [{n: 2}, {n: 3}, {n: 1}]) { n }
            createFan(input: [{name: "Ann"}, {name: "Bo"}]) { name }
            createLikes(input: $likes) { _id } }""", {"likes": [
            {"from": fan, "to": f"{kind}:{n}"} for fan in ("Ann", "Bo") for n, kind in self.ROWS]})

    def pages(self, text, rows_of=lambda value: value):
        rows, variables = [], {}
        while page := rows_of(self.one(f"query($last: ID) {{ {text} }}", variables)):
            rows += page
            self.assertLess(len(rows), 10_000)
            variables = {"last": page[-1]["_id"]}
        return rows

    def test_paging_by_id_is_complete(self):
        expected = [{"_id": n, "__typename": kind} for n, kind in self.ROWS]
        fields = "{ _id __typename }"
        for limit in (1, 2, 3):
            after = f"(where: {{_id: {{gt: $last}}}}, limit: {limit})"
            self.assertEqual(self.pages(f"messageList{after} {fields}"), expected)
            self.assertEqual(self.pages(f"fanList {{ likes{after} {fields} }}",
                                        lambda fans: fans[1]["likes"]), expected)
        self.assertEqual(self.pages("messageList(where: {and: {_id: {lt: $last}}}, limit: 3, "
                                    f"orderBy: {{_id: DESC}}) {fields}"),
                         expected[4:] + expected[2:4] + expected[:2])
        edges = self.pages(f"likesList{after} {{ _id to {fields} }}")
        self.assertEqual([edge["to"] for edge in edges], expected * 2)

    def test_other_pages_keep_their_limit(self):
        for arguments in ("", 'where: {_id: {gt: ""}}, offset: 0', "where: {_id: {in: [1, 2]}}",
                          'where: {_id: {gt: ""}}, orderBy: {text: ASC}'):
            self.assertEqual(len(self.one(f"{{ messageList({arguments} limit: 3) {{ _id }} }}")), 3)

    def test_lookup_of_an_ambiguous_edge_is_refused(self):
        text = "query($id: ID!) { likes(_id: $id) { to { __typename } } }"
        self.fails("bad_request", text, {"id": '["Ann","1"]'})
        self.data("mutation { deleteReply(where: {n: {eq: 1}}) }")
        self.assertEqual(self.one(text, {"id": '["Ann","1"]'}), {"to": {"__typename": "Post"}})


class Surfaces(GraphqlCase):
    def test_node_type_excludes_the_interface_of_its_name(self):
        self.create("interface A { t: I32? } node A { k: I32 @key } "
                    "node B implements A { k: I32 @key } edge E: A -> A", [])
        self.serve()
        self.data("mutation { createA(input: {k: 1}) { k } createB(input: [{k: 1}, {k: 2}]) { k } "
                  "createE(input: {from: 1, to: 1}) { _id } }")
        self.assertEqual(
            list(self.data("{ aCount eCount a(k: 2) { k } anyNodeList { __typename } }").values()),
            [1, 1, None, [{"__typename": name} for name in "ABB"]])
        self.fails("unsupported", "mutation { upsertA(input: {k: 2}) { k } }")
        self.assertEqual(self.one("mutation { deleteA(all: true) }"), 1)
        self.assertEqual(self.one("{ bCount }"), 2)

    def test_transaction_belongs_to_its_actor_and_is_authorised_again(self):
        grants = [({"actor": "ann"}, ["read", "change"]), ({"actor": "bob"}, ["read", "change"]),
                  ({"group": "lab"}, ["domain_read", "domain_change"])]
        policy = self.write_file("policy.json", {
            "version": 1, "groups": {"lab": []}, "row_rules_exempt": [{"actor": "ann"}],
            "rules": [{"id": f"r{i}", "allow": {"actors": actors, "actions": actions}}
                      for i, (actors, actions) in enumerate(grants)],
            "row_rules": [{"actors": {"actor": "bob"}, "type": "Person", "where": "row.age > 0"}]})
        self.fill()
        self.serve("--identities", self.write_identities(ann={"groups": ["lab"]}, bob={}),
                   "--policy", policy)
        self.token = "token-ann"
        self.data(BEGIN)
        self.data(staged(MODALITIES))
        self.token = "token-bob"
        self.fails("not_found", staged("{ noteCount }", "query"))
        self.fails("not_found", COMMIT)
        self.data(BEGIN)
        self.assertEqual(
            self.data(staged("{ noteCount personList { knows { name } } }", "query")),
            {"noteCount": 0, "personList": [{"knows": names("Bo")}, {"knows": []}]})
        self.token = "token-ann"
        self.write_identities(ann={})
        self.wait_until(lambda: "denied" in str(self.send('{_measurements(series: "s") {value}}')))
        self.fails("denied", COMMIT)
        self.assertEqual(len(self.commits()), 1)

    def test_shell_keeps_a_transaction_while_another_process_writes(self):
        self.fill()
        shell = self.spawn("shell --lang graphql --json")
        for text in (BEGIN, staged(MODALITIES), staged("{ noteCount }", "query")):
            shell.stdin.write(text + ";\n")
            answer = json.loads(shell.stdout.readline())
        self.assertEqual(answer["rows"], [{"noteCount": 1}])
        self.delete("main", "Cy")
        output, _ = shell.communicate(COMMIT + ";\n")
        self.assertEqual(set(self.people()), {"Ada", "Bo", "Di"}, output)

    def test_command_line(self):
        self.fill()
        self.write_file("q.graphql", "\ufeffquery A($n: String!) { person(name: $n) { age } }\r\n"
                        "query B { cityCount }\r\n")
        command = 'query A --file q.graphql --params {"n":"Ada"}'
        self.assertEqual(self.json(command)["rows"], [{"person": {"age": 36}}])
        self.assertNotIn("scan", self.braid(command, "--explain"))
        self.assertIn("did you mean personCount", str(
            self.refused("type_error", "query --lang graphql -e", "{ personCuont }")))
        self.create("schemaless", [])
        self.refused("unsupported", "query --lang graphql -e", "{ __typename }")

    def test_examples_of_the_manual(self):
        page = (HERE.parents[2] / "docs/languages/graphql.md").read_text()
        self.create(re.search(r"```text\n(.*?)```", page, re.DOTALL)[1], [])
        examples = re.findall(r"```graphql\n(.*?)```", page, re.DOTALL)
        self.braid("shell --lang graphql", data="".join(
            example.rstrip(";\n") + ";\n" for example in examples))
        self.assertEqual(self.values("age"), {"Ada": 37, "Bo": 20})

    def examine(self, documents=(), audit=False):
        if not (HERE / "node_modules/graphql-http").exists():
            self.skipTest("run tools/setup to install the npm packages")
        done = self.run_program(["node", HERE / "graphql_client.mjs"], json.dumps({
            "sdl": self.braid("schema show --graphql"), "documents": documents, "audit": audit,
            "url": self.serve().url + self.path("graphql")}))
        self.assertEqual(done.returncode, 0, done.stderr.decode())
        report = json.loads(done.stdout)
        self.assertEqual(report["introspected"], report["printed"])
        return report

    def test_reference_implementation_agrees(self):
        self.create(SCHEMA, [])
        lines = (HERE / "graphql_documents.txt").read_text().splitlines()
        report = self.examine([line[2:] for line in lines], audit=True)
        for line, is_valid in zip(lines, report["valid"], strict=True):
            with self.subTest(line):
                self.assertEqual(is_valid, line[0] == "+")
                answer = self.post("graphql", {
                    "query": line[2:], "operationName": "Q" if "query Q" in line else None})
                self.assertEqual(list(answer)[:1], ["data" if is_valid else "errors"], answer)
                self.assertEqual("data" in answer, is_valid, answer)
        self.assertGreater(len(report["audits"]), 50)
        self.assertEqual([each for each in report["audits"] if each["status"] != "ok"], [])

    def test_clashing_names(self):
        self.create(CLASHES, [])
        self.examine()
        self.data('mutation { createQuery_(input: {and: "x", state: a_b_}) { link link_ { a } } '
                  'createSubscription_ { _id } upsertQueryFilter(input: {a: 1, b: "2020-01-02"}) '
                  "{ a } }")
        self.assertEqual(self.one('{ query_Count(where: {and_: {eq: "x"}}) }'), 1)
        self.assertEqual(self.one('{ queryFilter(a: 1, b: "2020-01-02") { a } }'), {"a": 1})
        self.assertIn("a-b", [row["data"].get("state") for row in self.export()])


if __name__ == "__main__":
    unittest.main()
