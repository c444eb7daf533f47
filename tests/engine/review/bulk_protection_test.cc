// SPDX-License-Identifier: Apache-2.0
// A branch is protected while a bulk write to it is in progress.
#include "braid/review.h"
#include "support/staging_graph.h"
#include "txn/write/intent_recovery.h"

namespace braid::graph_test {
namespace {

class BulkProtection : public testing::Test {
 protected:
  Status protect_main() const {
    Graph graph = handle_of(*staging_.core);
    BRAID_TRY(review::protect(graph, {}));
    return Unit{};
  }
  void expect_rolled_back() {
    EXPECT_EQ(export_of(*staging_.core), item("first", 1));
    EXPECT_TRUE(staging_.intents().empty());
    EXPECT_TRUE(staging_.files().empty());
    EXPECT_EQ(findings_of(handle_of(*staging_.core).verify()), "");
  }

  StagingGraph staging_{Confirms::all};
};

TEST_F(BulkProtection, ProtectedAfterTheConfirmationThenTheLoadIsRefused) {  // C28
  staging_.core->failpoints().arm(env::Failpoint::staging_after_confirm,
                                  [this] { return protect_main(); });

  EXPECT_EQ(code_of(staging_.load("k")), ErrorCode::precondition_failed);
  expect_rolled_back();
}

TEST_F(BulkProtection, ProtectedBeforeTheRecoveryThenTheLoadIsRolledBack) {  // C28
  staging_.die_after_confirming("k");
  ASSERT_GOOD(protect_main());
  staging_.crash_and_open();

  ASSERT_GOOD(staging_.core->intents().end_all());

  EXPECT_EQ(handle_of(*staging_.core).recoveries()->at(0).reason, "precondition_failed");
  expect_rolled_back();
}

}  // namespace
}  // namespace braid::graph_test
