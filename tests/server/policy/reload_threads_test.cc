// SPDX-License-Identifier: Apache-2.0
// Requests during edits of a policy file.
#include <atomic>
#include <filesystem>
#include <fstream>
#include <string>
#include <thread>
#include <unistd.h>

#include <gtest/gtest.h>

#include "server/cluster/watched_policy.h"

namespace braid {
namespace {

TEST(PolicyReload, ADenyRuleOfEveryVersionAlwaysHolds) {
  const std::string path = testing::TempDir() + "policy-" + std::to_string(::getpid()) + ".yaml";
  const auto save = [&](int number) {
    std::ofstream(path) << "version: " << (number % 3 == 1 ? 2 : 1) << "\nrules:\n  - {id: a"
                        << number << R"(, allow: {actors: "*", actions: ["*"]}}
  - {id: b, deny: {actors: "*", actions: [export], graphs: [shop]}})";
  };
  save(0);
  cluster::WatchedPolicy watched;
  ASSERT_TRUE(watched.open(path));
  std::atomic<bool> is_done = false;
  std::thread requests([&] {
    while (!is_done) {
      EXPECT_FALSE(
          watched.for_graph("shop.braid", "shop")->check({}, "shop.braid", {Action::kExport}));
      std::this_thread::yield();
    }
  });
  for (int number = 1; number < 7; ++number) {
    save(number);
    EXPECT_TRUE(watched.refresh(true));
    EXPECT_EQ(watched.get()->check({}, "notes", {Action::kExport}).ok(), number % 3 != 1);
  }
  is_done = true;
  requests.join();
  std::filesystem::remove(path);
}

}  // namespace
}  // namespace braid
