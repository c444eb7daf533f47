# SPDX-License-Identifier: Apache-2.0
"""Merge requests and protections in PostgreSQL and S3: through a follower, and after a handover."""

import pathlib
import sys
import unittest

sys.path += [str(pathlib.Path(__file__).resolve().parents[2] / name)
             for name in ("clients/cli", "server/routes", "storage/remote", "engine/backup")]
from backup_case import BackupCase, insert
from server_case import ServerCase
from services import Minio, Postgres
from signing import Request, identities
from tiers import extended

POLICY = {"version": 1,
          "rules": [{"id": "all", "allow": {"actors": "*", "actions": ["*", "branch_review"]}}]}


class SharedReview(BackupCase, ServerCase):
    def act(self, actor: str, path: str, status: int = 200, **fields: object) -> dict:
        request = Request.of("POST", f"/graphs/g/commands/{path}", fields).signed(actor)
        response = self.server.request(*request)
        self.assertEqual(response.status, status, response.body)
        return response.json()

    def review_in(self, service: Minio | Postgres) -> None:
        self.environment |= service.env | {"BRAID_LEASE_MS": "600000",
                                           "BRAID_STORAGE_TIMEOUT_MS": "60000"}
        url = service.url("g")
        self.init(url)
        self.add(1, url)
        self.write_file("identities.yaml", identities(admin={}, agent={}, reviewer={}))
        options = ("--identities", "identities.yaml",
                   "--policy", self.write_file("policy.yaml", POLICY))
        writer, follower = (self.serve(*options, graphs=[f"g={url}"]) for _ in range(2))
        self.act("admin", "branch/protect", name="main",
                 check=["small=MATCH (i:Item) WHERE i.n > 50 RETURN i.n AS n"])
        create = "CREATE (:Item {name: 'x', n: 99})"
        self.act("agent", "mutate", 412, query=create)
        self.act("agent", "branch/create", name="side")
        first = self.act("agent", "mutate", query=create, branch="side")["commit"]
        self.act("agent", "request/open", source="side", title="t")
        self.act("agent", "request/approve", 412, request=1, commit=first)
        self.act("reviewer", "request/comment", request=1, text="too large")
        self.assertEqual(self.act("reviewer", "request/check", request=1)["checks"][0]["rows"],
                         [{"n": 99}])
        head = self.act("agent", "mutate", query="MATCH (i:Item {name: 'x'}) SET i.n = 2",
                        branch="side")["commit"]
        self.act("reviewer", "request/approve", request=1, commit=head)

        writer.stop()
        write = Request.of("POST", "/graphs/g/commands/kv/put", {"key": "k", "value": "v"})
        self.wait_until(lambda: self.server.request(*write.signed("admin")).status == 200)
        self.act("agent", "mutate", 412, query=create)
        self.act("agent", "request/merge", request=1, commit=head, delete_branch=True)
        events = self.act("admin", "outbox/claim", consumer="c", domain="review")["events"]
        self.assertEqual([event["kind"] for event in events], [
            f"review.{name}" for name in ("protect", "open", "comment", "approve", "merge")])
        self.act("admin", "outbox/ack", consumer="c", epoch=1)
        follower.stop()

        self.truncate(url)
        self.environment["BRAID_CACHE_DIR"] = str(self.folder / "another machine")
        self.ask(f"backup {url} b")
        self.ask(f"restore b {service.url('restored')}")
        for graph in (url, service.url("restored")):
            page = self.ask(f"request show {graph} 1")
            self.assertEqual((page["state"], page["author"], page["comments"][0]["text"]),
                             ("merged", "agent", "too large"))
            self.fails("precondition_failed", f"mutate {graph} {insert(3)}")
            self.assertEqual(self.items(graph), [1, 2])
            self.assertEqual(self.ask(f"verify {graph}")["findings"], [])

    def test_postgresql(self) -> None:
        self.review_in(self.enterContext(Postgres()))

    @extended
    def test_s3(self) -> None:
        self.review_in(self.enterContext(Minio()))


if __name__ == "__main__":
    unittest.main()
