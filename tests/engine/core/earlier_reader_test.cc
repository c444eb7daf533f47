// SPDX-License-Identifier: Apache-2.0
// A reader holds an earlier root while history expires.
#include "support/mutation_fixture.h"
#include "txn/history/branches.h"

namespace braid::graph_test {
namespace {

// G7
TEST(EarlierReader, BranchIsDeletedThenItsExpiredCommitIsRefused) {
  SimMachine machine;
  const auto core = *engine::GraphCore::init(machine.env, "/g", kSchema, {}, manual_options());
  ASSERT_GOOD(handle_of(*core).create_branch("dev", {}));
  MutateOptions on_dev;
  on_dev.branch = "dev";
  const auto first = put_item(*core, "a", 1, on_dev)->commit;
  const auto head = put_item(*core, "a", 2, on_dev)->commit;
  OptimizeOptions all;
  all.compact_all = true;
  ASSERT_GOOD(handle_of(*core).optimize(all));
  ASSERT_GOOD(core->drain_state());
  const auto root = *core->root();
  CleanupOptions keep_one;
  keep_one.keep_commits = 1;
  ASSERT_GOOD(handle_of(*core).cleanup(keep_one));
  ASSERT_GOOD(handle_of(*core).delete_branch("dev", {}));

  ReadAt at;
  at.commit = first;
  EXPECT_EQ(code_of(history::past_branch(core->store(), *root, at)), ErrorCode::history_reclaimed);
  at.commit = head;
  EXPECT_GOOD(history::past_branch(core->store(), *root, at));
}

}  // namespace
}  // namespace braid::graph_test
