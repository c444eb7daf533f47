// SPDX-License-Identifier: Apache-2.0
#include "base/util/persistent_list.h"

#include <random>

#include <gtest/gtest.h>

namespace braid::base {
namespace {

TEST(PersistentList, EveryCopyKeepsItsElements) {
  std::seed_seq seed{1};
  std::mt19937 random(seed);
  std::vector<std::pair<PersistentList<int>, std::vector<int>>> versions(1);
  for (int step = 1; step < 1500; ++step) {
    auto [list, model] = versions.back();
    if (model.empty() || random() % 10 < (step < 600 ? 9U : 1U)) {
      list.push_back(model.emplace_back(2 * step));
    } else if (const std::size_t at = random() % model.size(); step % 7 == 0) {
      list.edit(at) = model[at] ^= 1;
    } else {
      list.erase(at);
      model.erase(model.begin() + static_cast<std::ptrdiff_t>(at));
      EXPECT_EQ(versions.back().first.difference_to(list).erased, std::vector{at});
    }
    versions.emplace_back(list, model);
  }
  for (const auto& [list, model] : versions) {
    ASSERT_EQ(std::vector(list.begin(), list.end()), model);
    for (std::size_t at = 0; at < model.size(); at += 21) {
      ASSERT_EQ(list[at], model[at]);
      ASSERT_EQ(list.partition_point([limit = model[at]](int each) { return each < limit; }), at);
    }
  }
}

}  // namespace
}  // namespace braid::base
