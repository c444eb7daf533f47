# SPDX-License-Identifier: Apache-2.0
"""tools/check_contract finds faults that are planted in a copy of the real sources."""

import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
# The file, the text to replace (empty: prepend), its replacement, and a part of the finding.
FAULTS = [
    ("include/braid/graph.h", "  Status close(", "  Status wipe();\n  Status close(",
     "Graph::wipe has the commit owners []"),
    ("include/braid/blob.h", "", "Status purge(Graph& graph);\n", "purge has the commit owners []"),
    ("include/braid/kv.h", "", "void peek(const Graph& g) { write::create_tag(g); }\n",
     "peek has the commit owners ['write::create_tag']"),
    ("include/braid/job.h", "", "void bypass(Graph& g) { sequencer_->commit(g); }\n",
     "bypass has the commit owners ['no_gateway']"),
    ("src/engine/core/graph.cc", "return core.apply(", "core.delete_tag(); return core.apply(",
     "Graph::apply has the commit owners ['write::commit_request', 'write::delete_tag']"),
    ("src/engine/statements/statement_write.cc", "",
     "void engine::GraphCore::mutation_request() { write::commit_load(); }\n",
     "Graph::mutate has the commit owners"),
    ("src/engine/statements/graphql/graphql_run.cc", "write::commit_request(",
     "write::commit_load(", "write_graphql has the commit owners ['write::commit_load'"),
    ("src/engine/statements/front_end.cc", "",
     "void write_gremlin(GraphCore& core) { core.write(); }\n",
     "write_gremlin has the commit owners ['write::commit_request']"),
    ("src/engine/data/broker.cc", "", "void f() { gateway->commit(change); }\n",
     "broker.cc:1: owner: this file may not call the sequencer"),
    ("tools/contract.toml", '= "Graph::load', '= "Graph::revert Graph::load',
     "Graph::revert is listed twice"),
    ("tools/contract.toml", '= "Graph::optimize', '= "Graph::verify Graph::optimize',
     "Graph::verify is listed twice or does not write"),
    ("src/txn/domain/registry.cc", "kv_handler()", "kv_handler(), kv_handler()",
     "kv_handler is registered 2 times"),
    ("src/txn/domain/registry.cc", "job_handler()", "", "job_handler is registered 0 times"),
    ("src/server/routes/routes.cc", "", "auto x = snapshot.core()->mutate();\n",
     "routes.cc:1: adapter"),
    ("src/server/pipeline/router.cc", "", '#include "txn/write/writer.h"\n',
     "router.cc:1: adapter"),
    ("src/clients/ros2/bridge.cc", "", "engine::GraphCore* core;\n", "bridge.cc:1: adapter"),
    ("src/txn/domain/kv/kv_domain.cc", "", "auto x = write::commit_request();\n",
     "kv_domain.cc:1: adapter"),
    ("src/txn/commit/batch.h", "SchemaVersion = 2", "SchemaVersion = 3", "kBatchSchemaVersion:3"),
    ("src/txn/commit/outbox.h", "non_graph = 2", "non_graph = 3", "non_graph:3"),
    ("src/txn/commit/domain_decision.cc", "Scope::non_graph", "Scope::graph", "event.scope:graph"),
    ("src/txn/commit/batch.cc", '"fencing_token"', '"fence"', "batch_names: not listed: fence;"),
    ("src/txn/write/gateway.h", '"cherry-pick"', '"pick"', "cherry_pick:pick:rows"),
    ("src/txn/domain/kv/kv_domain.cc", '== "delete"', '== "erase"',
     "not in the sources: kv:delete"),
]


class Contract(unittest.TestCase):
    def test_each_planted_fault_is_found(self):
        root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        for name in ("include", "src"):
            shutil.copytree(ROOT / name, root / name)
        (root / "tools").mkdir()
        shutil.copy(ROOT / "tools/contract.toml", root / "tools")

        def check(status):
            done = subprocess.run([sys.executable, ROOT / "tools/check_contract", "--root", root],
                                  capture_output=True, text=True, check=False)
            self.assertEqual((done.returncode, done.stderr), (status, ""), done.stdout)
            return done.stdout

        check(0)
        for name, old, new, _ in FAULTS:
            text = (root / name).read_text()
            self.assertTrue(old in text, (name, old))
            (root / name).write_text(text.replace(old, new, 1))
        output = check(1)
        self.assertEqual([fault for fault in FAULTS if fault[-1] not in output], [], output)


if __name__ == "__main__":
    unittest.main()
