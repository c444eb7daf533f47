# SPDX-License-Identifier: Apache-2.0
"""The cursors of `braid feed` under row rules."""

import json
import unittest

from server_case import BRAID, ServerCase


class FeedCursor(ServerCase):
    def test_a_feed_cursor_ends_with_its_row_rules(self):
        def feed(age, *options):
            group = {"group": "all"}
            policy = self.write_file("rules.yaml", json.dumps({
                "version": 1, "groups": {"all": ["ada"]},
                "rules": [{"id": "r", "allow": {"actors": group, "actions": ["read"]}}],
                "row_rules": [{"actors": group, "type": "Person", "where": f"row.age > {age}"}]}))
            url = self.serve("--policy", policy, "--identities", identities).url
            done = self.run_program([BRAID, "feed", url + "/graphs/g1", *options])
            self.server.stop()
            return done

        self.create()
        identities = self.write_identities(ada={})
        self.environment["BRAID_TOKEN"] = "token-ada"
        cursor = json.loads(feed(35).stdout)["cursor"]
        self.assertEqual(feed(35, "--cursor", cursor).returncode, 0)
        self.assertIn(b"feed_gap", feed(20, "--cursor", cursor).stderr)
        self.refused("feed_gap", "feed --cursor", cursor)


if __name__ == "__main__":
    unittest.main()
