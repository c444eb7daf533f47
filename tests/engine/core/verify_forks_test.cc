// SPDX-License-Identifier: Apache-2.0
// What verify knows of rows that only forks show, after a cleanup.
#include "support/graph_fixture.h"

namespace braid::graph_test {
namespace {

TEST(VerifyForks, RowsThatWereChangedWhileAFoldToldThemAreKnown) {
  SimMachine machine;
  auto core = *engine::GraphCore::init(machine.env, "/g", kSchema, {}, manual_options());
  const auto load = [&](const std::string& rows, LoadMode mode = LoadMode::kMerge,
                        const std::string& branch = "main") {
    LoadOptions options;
    options.mode = mode;
    options.branch = branch;
    ASSERT_GOOD(handle_of(*core).load(rows_of(rows), options));
  };
  std::string many;  // more than a record carries
  for (int i = 0; i < 40; ++i) many += item(fmt::format("i{:02}", i), i);
  load(item("i09", 1) + item("z", 1));
  load(many, LoadMode::kOverwrite);
  load(item("i00", 50));
  bool is_first = true;
  machine.files.set_hook([&](env::FileOperation, std::string_view path) {
    if (path.find("/objects/") == std::string_view::npos || !std::exchange(is_first, false)) return;
    ASSERT_GOOD(handle_of(*core).create_branch("dev", {}));
    load(item("i07", 100) + item("i09", 100) + item("z", 100));
    load(item("i07", 101));
    ASSERT_GOOD(handle_of(*core).mutate("query q() { delete Item where slug = \"i08\" }", {}, {}));
  });
  ASSERT_GOOD(handle_of(*core).optimize({.compact_all = true}));
  machine.files.set_hook(nullptr);
  ASSERT_FALSE(is_first);
  load(item("i07", 200) + item("i08", 200) + item("i09", 200) + item("z", 200), LoadMode::kMerge,
       "dev");
  CleanupOptions options;
  options.keep_commits = 1;
  const auto cleaned = handle_of(*core).cleanup(options);
  ASSERT_GOOD(cleaned);
  ASSERT_GT(cleaned->files_removed, 0U);

  EXPECT_EQ(findings_of(handle_of(*core).verify()), "");
}

}  // namespace
}  // namespace braid::graph_test
