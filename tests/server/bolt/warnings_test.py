# SPDX-License-Identifier: Apache-2.0
"""A warning has its class and code in every interface, and Neo4j's category over Bolt."""

import json
import unittest

from driver_case import DriverCase

UNKNOWN = {
    "MATCH (n:Chunk) RETURN n": ("unknown_label", "UnknownLabelWarning"),
    "MATCH ()-[r:CITES]->() RETURN r": ("unknown_type", "UnknownRelationshipTypeWarning"),
    "MATCH (n:Person) RETURN n.title": ("unknown_property", "UnknownPropertyKeyWarning"),
}
REVERSED = "MATCH (:Town)-[:IN]->(:Person) RETURN 1"


def notifications(session, text):
    return [each for each in session.run(text).consume().gql_status_objects if each.is_notification]


class Warnings(DriverCase):
    def setUp(self):
        super().setUp()
        self.serve_shop()
        self.driver.execute_query("CREATE (:Person {name: 'Ann'})-[:IN]->(:Town)")

    def test_an_unknown_name_is_unrecognized(self):
        for text, (code, name) in UNKNOWN.items():
            (found,) = notifications(self.session, text)
            self.assertEqual(found.raw_classification, "UNRECOGNIZED")
            self.assertTrue(found.status_description.endswith(f" [note: {code}]"))
            self.assertIn(f"Neo.ClientNotification.Statement.{name}",
                          [each.get("neo4j_code") for each
                           in self.session.run(text).consume().metadata["statuses"]])

    def test_a_disabled_category_leaves_the_others(self):
        quiet = self.new_driver(notifications_disabled_classifications=["UNRECOGNIZED"])
        for options, counts in [({}, [0, 1]),
                                ({"notifications_disabled_classifications": ["GENERIC"]}, [1, 0]),
                                ({"notifications_disabled_classifications": []}, [1, 1])]:
            session = self.new_session(driver=quiet, **options)
            self.assertEqual([len(notifications(session, text))
                              for text in ("MATCH (n:Chunk) RETURN n", REVERSED)], counts, options)

    def test_a_notice_in_json_has_both_as_members(self):
        for text, (code, _) in UNKNOWN.items():
            notice = json.loads(self.start("query --json -e", text).stderr)
            self.assertEqual((notice["code"], notice["class"]), (code, "note"))

    def test_the_warning_of_a_load_has_both(self):
        self.write_file("towns.csv", "Towns of the north\n\nname,size\nAyr,3\nElgin,2\n")
        done = self.start("load --data towns.csv --type Place")
        self.assertRegex(done.stderr.decode(), r"warning: .* \[note: title_rows\]\n")
        done = self.start("load --data towns.csv --type Spot --json")
        notice = json.loads(done.stderr.splitlines()[0])
        self.assertEqual((notice["code"], notice["class"]), ("title_rows", "note"))


if __name__ == "__main__":
    unittest.main()
