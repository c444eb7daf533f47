// SPDX-License-Identifier: Apache-2.0
#include <random>
#include <thread>

#include <gtest/gtest.h>

#include "query/datum/compare.h"
#include "query/datum/sequence.h"
#include "support/sim_time.h"

namespace braid::datum {
namespace {

class Sequence : public testing::Test {
 protected:
  void TearDown() override { EXPECT_TRUE(budget_.check_room(budget_.bytes_max())); }

  /// A list with room at both ends.
  Datum grown_list() {
    Datum list = Datum::list({});
    for (int i = 0; i < 100; ++i) list = *join_lists(list, Datum::integer(i), budget_);
    return list;
  }

  /// Derives lists from each other at random. All of them must stay equal to plain copies.
  static void derive_lists(const Datum& start, Budget& budget, std::uint64_t seed) {
    std::mt19937_64 random(seed);
    std::vector<std::pair<Datum, Datum::List>> all = {
        {start, {start.elements().begin(), start.elements().end()}}};
    for (int step = 0; step < 500; ++step) {
      auto [list, model] = random() % 8 == 0 ? all[random() % all.size()] : all.back();
      const Datum added = step % 9 == 0 ? Datum::string("text") : Datum::integer(step);
      if (random() % 4 == 0 && model.size() > 4) {
        const std::size_t from = random() % 3;
        const std::size_t to = model.size() - random() % 2;
        list = *slice_of(list, from, to, budget);
        model = Datum::List(model.data() + from, model.data() + to);
      } else {
        const bool appends = random() % 2 == 0;
        list = *join_lists(appends ? list : added, appends ? added : list, budget);
        model.insert(appends ? model.end() : model.begin(), added);
      }
      all.emplace_back(std::move(list), std::move(model));
    }
    for (const auto& [list, model] : all) {
      const Datum plain = Datum::list(model);
      ASSERT_TRUE(std::is_eq(order(list, plain)));
      ASSERT_EQ(hash_of(list), hash_of(plain));
      ASSERT_EQ(list.total_bytes(), plain.total_bytes());
    }
  }

  env::ManualClock clock_{0};
  Budget budget_{clock_, {}};
};

TEST_F(Sequence, ThreadsThatExtendOneListChangeNoOtherValue) {
  const Datum start = grown_list();
  Budget theirs(budget_, Cancellation());
  const std::jthread other([&] { derive_lists(start, theirs, 1); });
  derive_lists(start, budget_, 2);
}

TEST_F(Sequence, GrowingAndShrinkingCopyEachElementAFewTimes) {
  constexpr std::size_t kSize = 4000;
  Datum list = Datum::list({});
  std::size_t copied = 0;
  for (std::size_t i = 0; i < 2 * kSize; ++i) {
    const bool grows = i < kSize;
    const Datum next = grows ? *join_lists(list, Datum::integer(1), budget_)
                             : *slice_of(list, 1, list.elements().size(), budget_);
    if (next.elements().data() != list.elements().data() + (grows ? 0 : 1))
      copied += next.elements().size();
    list = next;
  }
  EXPECT_LT(copied, 8 * kSize);
}

TEST_F(Sequence, AStringGrowsAtBothEndsWithFewCopies) {
  constexpr std::size_t kSize = 4000;
  Datum text = Datum::view("x");
  std::size_t copied = 0;
  for (std::size_t i = 0; i < kSize; ++i) {
    const Datum next =
        *join_strings(*join_strings(Datum::view("("), text, budget_), Datum::view(")"), budget_);
    if (next.box() != text.box()) copied += next.text().size();
    text = next;
  }
  EXPECT_EQ(text.text(), std::string(kSize, '(') + "x" + std::string(kSize, ')'));
  EXPECT_LT(copied, 8 * kSize);
}

TEST_F(Sequence, AListThatIsAppendedToItselfIsFreed) {
  const Datum list = grown_list();
  EXPECT_EQ(join_lists(list, Datum::list({list}), budget_)->elements().size(), 101U);
}

TEST_F(Sequence, AListIsHashedOnce) {
  const Datum list = grown_list();
  const std::uint64_t hash = hash_of(list);
  EXPECT_EQ(list.box()->hash.exchange(7), hash);
  EXPECT_EQ(hash_of(list), 7U);
}

}  // namespace
}  // namespace braid::datum
