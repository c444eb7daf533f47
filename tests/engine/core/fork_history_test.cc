// SPDX-License-Identifier: Apache-2.0
// What a cleanup keeps of a branch for those that were forked from it.
#include "support/graph_fixture.h"

namespace braid::graph_test {
namespace {

// Of a fork's last commits, some were made before it was one.
TEST(ForkHistory, LastCommitsOfAForkStayReadableAlsoThoseOfItsParent) {
  SimMachine machine;
  const auto core = *engine::GraphCore::init(machine.env, "/g", kSchema, {}, manual_options());
  const auto put = [&](int count, const std::string& branch) {
    LoadOptions options;
    options.mode = LoadMode::kMerge;
    options.branch = branch;
    return *handle_of(*core).load(rows_of(item("a", count)), options)->commit;
  };
  const auto at = [&](const CommitId& commit) {
    ReadAt read;
    read.commit = commit;
    return export_of(*core, read);
  };
  const CommitId first = put(1, "main");
  const CommitId second = put(2, "main");
  put(3, "main");
  ASSERT_GOOD(handle_of(*core).optimize({.compact_all = true}));
  ASSERT_GOOD(handle_of(*core).create_branch("dev", {}));
  put(10, "dev");
  for (int count = 4; count < 10; ++count) put(count, "main");
  ASSERT_GOOD(handle_of(*core).optimize({.compact_all = true}));

  CleanupOptions options;
  options.keep_commits = 3;
  ASSERT_GOOD(handle_of(*core).cleanup(options));
  EXPECT_EQ(at(second), item("a", 2));

  options.keep_commits = 2;
  ASSERT_GOOD(handle_of(*core).cleanup(options));
  EXPECT_EQ(at(second), "history_reclaimed");
  EXPECT_EQ(at(first), "history_reclaimed");
}

}  // namespace
}  // namespace braid::graph_test
