// SPDX-License-Identifier: Apache-2.0
#include "base/util/merge_heap.h"

#include <algorithm>

#include <gtest/gtest.h>

namespace braid::base {
namespace {

struct Multiples {
  int step = 0;
  int value = 0;
  bool is_after(const Multiples& other) const { return value > other.value; }
};

TEST(MergeHeap, AnyNumberOfSourcesThenAllItemsComeInOrder) {
  for (int count = 0; count < 40; ++count) {
    MergeHeap<Multiples> heap;
    std::vector<int> expected;
    for (int i = 1; i <= count; ++i) {
      const int step = 1 + (i * 17 % 31);
      heap.push(std::make_unique<Multiples>(Multiples{step, step}));
      for (int value = step; value < 100; value += step) expected.push_back(value);
    }

    std::vector<int> found;
    while (!heap.empty()) {
      Multiples& first = *heap.front();
      found.push_back(first.value);
      first.value += first.step;
      heap.update_front(first.value < 100);
    }

    std::ranges::sort(expected);
    EXPECT_EQ(found, expected);
  }
}

}  // namespace
}  // namespace braid::base
