# SPDX-License-Identifier: Apache-2.0
"""A procedure that writes means the same in a transaction as in an auto-commit statement."""

import re
import unittest

from driver_case import DriverCase, in_threads, neo4j, rows, scalar

ASSIGNED = {"commit", "version", "position", "sequence", "scope_version", "key", "key_valid_until"}
SCHEMA = "node Town {\n name: String @key\n size: I64?\n}\n"
OUTDATED = "TransientError.Transaction.Outdated"
SUBMIT = "CALL braid.work.submit({queue: 'q', payload: 'p'}) YIELD value RETURN value.id"
ITEMS = "CALL braid.work.list() YIELD value RETURN value.id"
PUBLISH = "CALL braid.broker.publish($body, {queue: 'q'}) YIELD value RETURN value.id"
SET_SIZE = "MERGE (t:Town {name: $name}) SET t.size = $size"
POLICY = """version: 1
rules:
  - id: read
    allow: {actors: "*", actions: [read]}
  - id: worker
    allow: {actors: {actor: worker}, actions: [domain_change, domain_read]}
"""


def general(value):
    """Without the ids and times, which differ between two graphs."""
    if isinstance(value, dict):
        return {name: general(each) for name, each in value.items()}
    if isinstance(value, list):
        return [general(each) for each in value]
    if isinstance(value, str):
        return re.sub(r"[0-9A-Za-z]{26,}|(?<=revert-)\w+|^[0-9a-f]{12}$", "ID", value)
    return "TIME" if isinstance(value, neo4j.time.DateTime) else value


class Script:
    """Calls every procedure that writes, and notes its rows and warnings."""

    def __init__(self, session, in_transaction):
        self.session, self.in_transaction, self.noted = session, in_transaction, []

    def call(self, text, /, **parameters):
        def work(runner):
            result = runner.run(f"CALL braid.{text}", parameters)
            found = [each.get("value", each) for each in result.data()]
            return found, [each.status_description for each in result.consume().gql_status_objects
                           if each.is_notification]

        if self.in_transaction:
            with self.session.begin_transaction() as transaction:
                found, warnings = work(transaction)
        else:
            found, warnings = work(self.session)
        self.noted.append((text, general(found), general(warnings)))
        return found[-1] if found else None

    def head(self, branch):
        return dict(rows(self.session, "CALL braid.branch.list() YIELD branch, commit"))[branch]

    def set_size(self, branch, name, size):
        self.call("kv.put('last', $name, {query: $query, params: $values, branch: $branch})",
                  name=name, query=SET_SIZE + " RETURN t.size AS size", branch=branch,
                  values={"name": name, "size": size})

    def domains(self):
        for text in ("kv.put('k', '1')", "kv.cas('k', '2', {expect: '1'})", "kv.delete('k')",
                     "kv.delete('k')", "series.append('s', {value: 1})", "series.retain('s', '9d')",
                     "series.delete('s', {yes: true})",
                     "broker.configure('q', 1)", "broker.subscribe('q', 't')",
                     "broker.publish('a', {topic: 't'})", "broker.publish('b', {queue: 'q'})",
                     "broker.publish('c', {queue: 'q'})", "broker.unsubscribe('q', 't')",
                     "broker.consume('q', {limit: 3})", "broker.renew('q', 1, 1)",
                     "broker.ack('q', 1, 1)", "broker.nack('q', 2, 1)", "broker.requeue('q')",
                     "broker.nack('q', 3, 1)", "broker.discard('q', {yes: true})",
                     "broker.purge('q', {yes: true})",
                     "work.submit({queue: 'q', payload: 'p', id: 'w', maxAttempts: 3})",
                     "work.submit({queue: 'q', payload: 'p', delay: '1h', dependsOn: ['w']})",
                     "work.claim(9)", "work.renew('w', 1)", "work.defer('w', 1)", "work.claim(9)",
                     "work.finish('w', 2)", "work.claim(9)",
                     "work.submit({queue: 'q', payload: 'p', id: 'x'})", "work.cancel('x')",
                     "outbox.claim('c', {domain: 'kv', limit: 1})", "outbox.ack('c', 1)",
                     "outbox.claim('c', {domain: 'kv'})", "outbox.release('c', 2)",
                     "outbox.rewind('c', '0')", "outbox.delete('c')"):
            self.call(text)

    def versions(self):
        self.set_size("main", "Ely", 1)
        self.call("schema.apply($text)", text=SCHEMA + "node River { name: String }")
        self.call("tag.create('v')")
        self.call("tag.delete('v')")
        self.call("branch.create('b')")
        self.set_size("b", "Rye", 1)
        self.call("cherryPick('b')")
        self.call("revert('HEAD', {dryRun: true})")
        self.call("revert('HEAD')")
        self.set_size("b", "Ely", 2)
        self.set_size("main", "Ely", 3)
        self.call("branch.merge('b', {strategy: 'manual'})")
        self.call("branch.abort()")
        [conflict] = self.call("branch.merge('b', {strategy: 'manual'})")["conflicts"]
        self.call("branch.resolve($id, {theirs: true})", id=conflict["conflict"])
        self.call("branch.merge('b')")
        self.call("branch.merge('b')")
        self.call("branch.delete('b')")

    def review(self):
        self.call("branch.create('d')")
        self.set_size("d", "Hull", 1)
        self.set_size("d", "Ely", 4)
        self.call("branch.discard('d', {node: ['Town', 'Ely']})")
        self.call("branch.join('d')")
        self.call("request.open('d', {title: 'Towns'})")
        self.call("request.comment(1, 'Why?')")
        self.call("request.deleteComment(1, 1)")
        self.set_size("main", "Looe", 1)
        self.call("request.update(1)")
        self.call("request.reject(1, $head)", head=self.head("d"))
        self.call("request.withdraw(1, $head)", head=self.head("d"))
        self.call("branch.protect('main', {approvals: 0})")
        self.call("request.merge(1, $head, {delete_source: true})", head=self.head("d"))
        self.call("revert('HEAD', {request: true})")
        self.call("branch.unprotect('main')")

    def approval(self):
        head = scalar(self.session, "CALL braid.request.show(2) YIELD sourceCommit")
        self.call("request.approve(2, $head)", head=head)
        self.call("request.close(2)")


class EveryProcedure(DriverCase):
    def play(self, name, in_transaction):
        self.graph = self.folder / name
        self.braid("init --schema -", data=SCHEMA)
        self.serve("--identities", self.write_identities(ada={}, bob={}), "--policy",
                   self.write_file("policy.yaml", 'version: 1\nrules:\n  - id: all\n    allow: '
                                   '{actors: "*", actions: ["*", branch_review, admin]}\n'))
        self.driver = self.new_driver(auth=("ada", "token-ada"))
        script = Script(self.new_session(), in_transaction)
        script.domains()
        script.versions()
        script.review()
        script.session = self.new_session(driver=self.new_driver(auth=("bob", "token-bob")))
        script.approval()
        towns = rows(script.session, "MATCH (t:Town) RETURN t.name, t.size ORDER BY t.name")
        self.assertEqual(towns, [["Ely", 2], ["Hull", 1], ["Looe", 1], ["Rye", 1]])
        return script.noted

    def test_rows_and_warnings_differ_only_in_what_the_commit_assigns(self):
        expected, staged = self.play("auto", False), self.play("explicit", True)
        writing = rows(self.new_session(), "SHOW PROCEDURES YIELD name, mode WHERE mode = 'WRITE' "
                                           "AND name STARTS WITH 'braid.' RETURN name")
        self.assertEqual({"braid." + text.partition("(")[0] for text, _, _ in staged},
                         {name for [name] in writing})
        for (text, found, warnings), (_, other, others) in zip(expected, staged, strict=True):
            with self.subTest(text):
                for row, other_row in zip(found, other, strict=True):
                    row.update({name: None for name in ASSIGNED if other_row.get(name, 0) is None})
                self.assertEqual((other, others), (found, warnings))


class Transactions(DriverCase):
    def setUp(self):
        super().setUp()
        self.serve_shop()

    def begin(self, database=None, **options):
        return self.new_session(database).begin_transaction(**options)

    def test_the_commit_stores_the_ids_and_times_of_the_call(self):
        transaction = self.begin()
        item = scalar(transaction,
                      "CALL braid.work.submit({queue: 'q', payload: 'p', delay: '1h'})")
        self.assertEqual((item["commit"], item["position"], rows(self.session, ITEMS)),
                         (None, None, []))
        transaction.commit()
        stored = scalar(self.session, "CALL braid.work.show($id)", id=item["id"])
        self.assertEqual(stored["not_before"], item["not_before"])

    def test_open_transactions_have_message_ids_of_their_own(self):
        first, second, undone = self.begin(), self.begin(), self.begin()
        self.assertEqual([scalar(each, PUBLISH, body=body)
                          for each, body in ((first, "a"), (second, "b"), (undone, "c"))],
                         [1, 2, 3])
        self.assertEqual(scalar(self.session, PUBLISH, body="d"), 4)
        undone.rollback()
        second.commit()
        first.commit()
        self.assertEqual(scalar(self.session, PUBLISH, body="e"), 5)
        found = scalar(self.session, "CALL braid.broker.consume('q', {limit: 9})")["messages"]
        self.assertEqual({each["id"]: each["body"] for each in found},
                         {1: "a", 2: "b", 4: "d", 5: "e"})

    def test_open_transactions_have_comment_ids_of_their_own(self):
        rows(self.session, "CALL braid.branch.create('b')")
        rows(self.session, "CALL braid.request.open('b', {title: 'T'})")
        comment = "CALL braid.request.comment(1, $body) YIELD comment"
        undone, kept = self.begin(), self.begin()
        self.assertEqual([scalar(each, comment, body=text) for each, text in (
            (undone, "a"), (kept, "b"), (self.session, "c"))], [1, 2, 3])
        kept.commit()
        undone.rollback()
        self.assertEqual(rows(self.session, "CALL braid.request.comments(1) YIELD comment, text"),
                         [[2, "b"], [3, "c"]])

    def test_graph_writes_and_operations_commit_or_roll_back_together(self):
        steps = [SUBMIT, "CREATE (:Order)", "CALL braid.kv.put('k', 'v')", PUBLISH, SUBMIT]
        for order, commits in ((steps, False), (steps[::-1], False), (steps, True),
                               (steps[1:], True)):
            before = self.node_count(), rows(self.session, ITEMS)
            transaction = self.begin()
            ids = [found for text in order for found in rows(transaction, text, body="b")
                   if text == SUBMIT]
            (transaction.commit if commits else transaction.rollback)()
            self.assertEqual((self.node_count(), rows(self.session, ITEMS)),
                             (before[0] + 1, before[1] + ids) if commits else before)
        self.assertEqual(scalar(self.session, "CALL braid.kv.get('k')")["value"], "v")

    def test_a_call_sees_the_earlier_steps(self):
        with self.begin() as transaction:
            rows(transaction, "CREATE (:Order), (:Order)")
            first = scalar(transaction, SUBMIT)
            second = scalar(transaction, "CALL braid.work.submit({queue: 'q', dependsOn: [$id], "
                            "payload: toString(COUNT { (:Order) })})", id=first)
        self.assertEqual(second["state"], "submitted")
        stored = scalar(self.session, "CALL braid.work.show($id)", id=second["id"])
        self.assertEqual(stored["payload"], "2")

    def test_what_a_call_has_read_of_the_graph_is_validated(self):
        transaction = self.begin()
        rows(transaction, "CREATE (:Audit)")
        rows(transaction, "CALL braid.kv.put('orders', toString(COUNT { (:Order) }))")
        rows(self.session, "CREATE (:Order)")
        self.assert_fails(OUTDATED, transaction.commit)

    def test_the_ids_stay_when_the_steps_run_again(self):
        rows(self.session, "CREATE (:Counter {n: 0})")
        transaction = self.begin()
        item = scalar(transaction, SUBMIT)
        rows(self.session, "MATCH (c:Counter) SET c.n = c.n + 1")
        rows(transaction, "MATCH (c:Counter) SET c.n = c.n + 1")
        transaction.commit()
        self.assertEqual((rows(self.session, ITEMS), scalar(self.session, "MATCH (c) RETURN c.n")),
                         ([[item]], 2))

    def test_a_changed_result_fails_the_commit_if_the_client_has_seen_it(self):
        for key, before in ("a", "RETURN 1"), ("b", None):
            put = f"CALL braid.kv.put('{key}', $body) YIELD value RETURN value."
            seen, unseen = self.begin(), self.begin()
            for transaction in (seen, unseen) if before else ():
                rows(transaction, before)
            self.assertFalse(scalar(seen, put + "existed", body="seen"))
            rows(unseen, put + "replayed", body="unseen")
            rows(self.session, put + "existed", body="other")
            self.assert_fails(OUTDATED, seen.commit)
            unseen.commit()
            self.assertEqual(scalar(self.session, "CALL braid.kv.get($k)", k=key)["value"],
                             "unseen")

    def test_a_key_replays_the_rows(self):
        for key, steps in ("one", [SUBMIT]), ("more", [SUBMIT, "CREATE (:Order)", SUBMIT]):
            attempts = []
            for _ in range(2):
                with self.begin(metadata={"idempotency_key": key}) as transaction:
                    attempts.append([rows(transaction, text) for text in steps])
            self.assertEqual(attempts[0], attempts[1])
        self.assertEqual((self.node_count(), len(rows(self.session, ITEMS))), (1, 3))

    def test_an_attempt_that_its_twin_has_overtaken_fails_if_it_has_shown_other_rows(self):
        for number, texts in enumerate((["CREATE (o:O {u: randomUUID()}) RETURN o.u"], [PUBLISH],
                                        ["CREATE (:O)", PUBLISH], ["CREATE (:O) RETURN 1"])):
            def begin(number=number, texts=texts):
                attempt = self.new_session().begin_transaction({"idempotency_key": f"k{number}"})
                return attempt, [rows(attempt, text, body="b") for text in texts]
            with self.subTest(texts):
                (first, stored), (second, shown) = begin(), begin()
                first.commit()
                if shown == stored:
                    second.commit()
                else:
                    self.assert_fails(OUTDATED, second.commit)
                third, again = begin()
                third.commit()
                self.assertEqual(again, stored)
        self.assertEqual(scalar(self.session, "MATCH (o:O) RETURN count(o)"), 3)

    def test_a_query_can_follow_a_call_whose_row_has_nulls(self):
        for number in range(20):
            with self.session.begin_transaction() as transaction:
                rows(transaction, "CALL braid.kv.put('k', $value)", value=str(number))
                self.assertEqual(scalar(transaction, "RETURN 1"), 1)
        self.assertEqual(
            scalar(self.session, "CALL braid.kv.get('k') YIELD value RETURN value.value"), "19")

    def test_independent_submissions_need_no_retry(self):
        def submit(_):
            with self.driver.session() as session:
                for _ in range(25):
                    with session.begin_transaction() as transaction:
                        shown = scalar(transaction, SUBMIT)
                    yield [shown]
        self.assertCountEqual(sum(in_threads(4, lambda n: list(submit(n))), []),
                              rows(self.session, ITEMS.replace("list()", "list({limit: 200})")))

    def test_concurrent_clients_get_each_id_and_each_count_once(self):
        def work(_):
            [[item]] = self.driver.execute_query(SUBMIT).records
            [[message]] = self.driver.execute_query(PUBLISH, body="b").records
            [[claim]] = self.driver.execute_query("CALL braid.work.claim(99)").records
            [[point]] = self.driver.execute_query(
                "CALL braid.series.append('s', {value: 1, time: datetime({epochSeconds: $n})})",
                n=message).records
            return item, claim["id"], message, point["points"]

        items, claims, messages, points = zip(*in_threads(6, work), strict=True)
        self.assertEqual((len(set(items)), set(claims), sorted(messages), sorted(points)),
                         (6, set(items), [1, 2, 3, 4, 5, 6], [1, 2, 3, 4, 5, 6]))

    def test_a_claim_that_found_nothing_takes_nothing_at_its_commit(self):
        with self.begin() as transaction:
            self.assertEqual(scalar(transaction, "CALL braid.work.claim(9)")["outcome"], "empty")
            item = scalar(self.session, SUBMIT)
        self.assertEqual(scalar(self.session, "CALL braid.work.claim(9)")["id"], item)

    def test_a_merge_takes_the_source_of_its_call(self):
        rows(self.session, "CALL braid.branch.create('b')")
        rows(self.session, "CALL braid.request.open('b', {title: 'T'})")
        for count, text in (1, "branch.merge('main', 'b')"), (3, "request.update(1)"):
            rows(self.session, "CREATE (:Early)")
            with self.begin() as transaction:
                rows(transaction, f"CALL braid.{text}")
                rows(self.session, "CREATE (:Late)")
            self.assertEqual(self.node_count("shop/b"), count)

    def test_a_merge_that_would_lose_or_settle_more_fails(self):
        rows(self.session, SET_SIZE, name="Ely", size=1)
        rows(self.session, "CALL braid.branch.create('b')")
        branch = self.new_session("shop/b")
        rows(branch, SET_SIZE, name="Ely", size=2)
        for size, option, other in (3, "deleteSource: true", branch), (4, "strategy: 'theirs'",
                                                                       self.session):
            transaction = self.begin()
            rows(transaction, f"CALL braid.branch.merge('b', {{{option}}})")
            rows(other, SET_SIZE, name="Ely", size=size)
            self.assert_fails(OUTDATED, transaction.commit)
        self.assertEqual(scalar(self.session, "MATCH (t) RETURN t.size"), 4)

    def test_a_large_merge_is_counted_at_the_call(self):
        rows(self.session, "CALL braid.branch.create('b')")
        rows(self.new_session("shop/b"), "UNWIND range(1, 5000) AS n CREATE (:N {n: n})")
        rows(self.session, "CREATE (:Other)")
        with self.begin() as transaction:
            [change] = scalar(transaction, "CALL braid.branch.merge('b') YIELD changes")
            self.assertEqual((change["inserted"], self.node_count()), (5000, 1))
        [[undone]] = self.driver.execute_query("CALL braid.revert('HEAD')").records
        self.assertEqual((undone["nodes_deleted"], self.node_count()), (5000, 1))

    def test_the_review_procedures_report_what_the_commands_do(self):
        rows(self.session, "CREATE (:Topic {mentions: 1, colour: 'red'})")
        rows(self.session, "CALL braid.branch.create('b')")
        for session, colour in (self.session, "green"), (self.new_session("shop/b"), "blue"):
            rows(session, "MATCH (t:Topic) SET t.mentions = t.mentions + 1, t.colour = $colour "
                          "CREATE (:Person {name: 'Annika'})", colour=colour)
        found = self.session.run("CALL braid.branch.previewMerge('b', {strategy: 'ours'})").single()
        settled = [(each["property"], each["theirs"]) for each in found["settledConflicts"]]
        self.assertEqual((sorted(settled), found["conflicts"], found["duplicates"]["count"]),
                         ([("colour", "blue"), ("mentions", 2)], [], 1))
        self.driver.execute_query("CALL braid.branch.merge('b', {strategy: 'ours'})")
        self.assertEqual(scalar(self.session, "MATCH (t:Topic) RETURN t.colour"), "green")

    def test_options_have_both_spellings(self):
        rows(self.session, "CREATE ()")
        for text in ("braid.revert('HEAD', {dryRun: true})",
                     "braid.revert('HEAD', {dry_run: true})",
                     "history.log('main', {all_parents: true})", "apoc.meta.data({max_rels: 1})"):
            rows(self.session, f"CALL {text}")
        for text in ("revert('HEAD', {dryRun: true, dry_run: false})",
                     "branch.previewMerge('main', {deleteSource: true, delete_source: false})"):
            error = self.assert_fails("ClientError", rows, self.session, f"CALL braid.{text}")
            self.assertIn("two spellings", error.message)
        self.assertEqual(self.node_count(), 1)


class Permissions(DriverCase):
    def test_the_call_is_refused_and_a_lone_operation_needs_no_branch(self):
        self.create_shop()
        self.braid("mutate -e", "CREATE ()")
        self.serve("--identities", self.write_identities(worker={}, reader={}),
                   "--policy", self.write_file("policy.yaml", POLICY))
        self.driver = self.new_driver(auth=("reader", "token-reader"))
        for text in (SUBMIT, "CALL braid.tag.create('v')", "CALL braid.revert('HEAD')",
                     "CALL braid.branch.protect('main')"):
            self.assert_fails("ClientError.Security.Forbidden", rows,
                              self.new_session().begin_transaction(), text)
        worker = self.new_driver(auth=("worker", "token-worker"))
        self.assertEqual([each.values() for each in worker.execute_query(SUBMIT).records],
                         rows(self.new_session(driver=worker), ITEMS))


if __name__ == "__main__":
    unittest.main()
