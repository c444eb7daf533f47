// SPDX-License-Identifier: Apache-2.0
// Histories are serializable: whatever others commit between the reading of a mutation and its
// commit, it did what it would have done after them, or it is refused.
#include <map>
#include <optional>
#include <random>

#include "support/interleaving.h"

namespace braid::graph_test {
namespace {

class Interleaved : public testing::Test, public Interleaving {
 protected:
  /// How the mutation ends if the other one is committed between its reading and its commit.
  std::string beside(const std::string& statements, const std::string& other) {
    const auto receipt = mutate(statements, [&] { ASSERT_GOOD(mutate(other, [] {}, true)); });
    return receipt ? "committed" : std::string(name_of(receipt.error().code()));
  }
  void fill(const std::map<std::string, std::int64_t>& items) {
    std::string text;
    for (const auto& [slug, count] : items) text += item(slug, count);
    ASSERT_GOOD(handle_of(core()).load(rows_of(text), {}));
  }
};

constexpr const char* kRefused = "read_set_changed";
constexpr const char* kCommitted = "committed";

// C20: two who each turn the other's colour into their own: one after the other, all are of one
// colour.
TEST_F(Interleaved, WriteSkewIsRefused) {
  fill({{"black", 0}, {"white", 1}});
  EXPECT_EQ(beside("update Item set { count: 0 } where count = 1",
                   "update Item set { count: 1 } where count = 0"),
            kRefused);
  EXPECT_EQ(count_of(core(), "black"), 1);
  EXPECT_EQ(count_of(core(), "white"), 1);
}

// C20
TEST_F(Interleaved, PhantomIsRefused) {
  fill({{"a", 5}, {"b", 50}});
  const std::string remove = "delete Item where count > 10";
  EXPECT_EQ(beside(remove, R"(insert Item { slug: "c", count: 11 })"), kRefused);
  EXPECT_EQ(beside(remove, R"(insert Item { slug: "a", count: 12 })"), kRefused);
  EXPECT_EQ(beside(remove, R"(insert Item { slug: "d", count: 10 })"), kCommitted);
  EXPECT_EQ(export_of(core()), item("d", 10));
}

TEST_F(Interleaved, FoundRowThatChangedIsRefusedWhereverItWent) {
  fill({{"a", 1}, {"b", 2}});
  const std::string update = "update Item set { count: 7 } where count = 1";
  EXPECT_EQ(beside(update, R"(update Item set { count: 9 } where slug = "a")"), kRefused);
  EXPECT_EQ(beside(update, R"(delete Item where slug = "a")"), kCommitted);  // it is 9 by now
}

TEST_F(Interleaved, RowsThatAreNotMeantDoNotMatter) {
  fill({{"a", 1}, {"b", 2}, {"c", 3}});
  EXPECT_EQ(beside("update Item set { count: 10 } where count = 1",
                   "update Item set { count: 20 } where count = 2"),
            kCommitted);
  EXPECT_EQ(beside("delete Item where count = 10", R"(delete Item where slug = "c")"), kCommitted);
  EXPECT_EQ(export_of(core()), item("b", 20));
}

TEST_F(Interleaved, WhoFoundNothingIsRefusedWhenThereIsSomethingNow) {
  fill({{"a", 1}});
  const std::string remove = "delete Item where count = 5";
  EXPECT_EQ(beside(remove, "update Item set { count: 5 } where count = 1"), kRefused);
  EXPECT_EQ(beside("delete Item where count = 6", "update Item set { count: 4 } where count = 5"),
            kCommitted);
}

TEST_F(Interleaved, ConditionThatFailsOnANewRowIsRefused) {
  fill({{"a", 1}});
  EXPECT_EQ(beside("update Item set { count: 2 } where 10 / count = 10",
                   R"(insert Item { slug: "zero", count: 0 })"),
            kRefused);
}

TEST_F(Interleaved, RowsThatCameInFragmentsCannotBeToldApart) {
  fill({{"a", 1}});
  std::string many;
  for (int i = 0; i < 40; ++i) many += item(fmt::format("m{}", i), 100);  // more than a record has
  const auto refused = mutate("update Item set { count: 2 } where count = 1",
                              [&] { ASSERT_GOOD(handle_of(core()).load(rows_of(many), {})); });
  EXPECT_EQ(code_of(refused), ErrorCode::read_set_changed);
}

TEST_F(Interleaved, EdgesByTheirEndsAreLikeRows) {
  fill({{"a", 1}, {"b", 2}, {"c", 3}});
  const std::string remove = R"(delete Link where from != "a")";
  EXPECT_EQ(beside(remove, R"(insert Link { from: "b", to: "c" })"), kRefused);
  EXPECT_EQ(beside(remove, R"(insert Link { from: "a", to: "c" })"), kCommitted);
}

/// A mutation, and what it does to plain counts.
struct Operation {
  enum class Kind { put, move, remove };
  Kind kind;
  std::string slug;
  std::int64_t from;
  std::int64_t to;

  std::string text() const {
    if (kind == Kind::put)
      return fmt::format("insert Item {{ slug: \"{}\", count: {} }}", slug, to);
    if (kind == Kind::move) {
      return fmt::format("update Item set {{ count: {} }} where count = {}", to, from);
    }
    return fmt::format("delete Item where count = {}", from);
  }
  /// How many rows changed.
  std::uint64_t apply(std::map<std::string, std::int64_t>& items) const {
    if (kind == Kind::put) {
      const auto found = items.find(slug);
      if (found != items.end() && found->second == to) return 0;
      items[slug] = to;
      return 1;
    }
    if (kind == Kind::remove) {
      return std::erase_if(items, [&](const auto& entry) { return entry.second == from; });
    }
    std::uint64_t moved = 0;
    for (auto& [name, count] : items) {
      if (count != from || from == to) continue;
      count = to;
      ++moved;
    }
    return moved;
  }
};

/// Mutations that begin within one another, at random: each is applied to a map when it is
/// committed, and must have changed as many rows as that did.
class RandomHistory {
 public:
  using Mutate = std::function<Result<Receipt>(const Operation&, const std::function<void()>&)>;
  RandomHistory(std::uint64_t seed, Mutate mutate) : random_(seed), mutate_(std::move(mutate)) {}

  void run(int depth) {
    const Operation operation{static_cast<Operation::Kind>(random_() % 3),
                              std::string(1, static_cast<char>('a' + random_() % 6)),
                              static_cast<std::int64_t>(random_() % 4),
                              static_cast<std::int64_t>(random_() % 4)};
    const auto receipt = mutate_(operation, [&] {
      for (std::uint64_t i = random_() % 3; depth < 3 && i > 0; --i) run(depth + 1);
    });
    if (!receipt) {
      EXPECT_EQ(receipt.error().code(), ErrorCode::read_set_changed) << to_string(receipt.error());
      ++refused;
      return;
    }
    ++committed;
    const std::uint64_t changed =
        receipt->nodes_inserted + receipt->nodes_updated + receipt->nodes_deleted;
    EXPECT_EQ(changed, operation.apply(items)) << operation.text();
  }
  std::string rows() const {
    std::string out;
    for (const auto& [slug, count] : items) out += item(slug, count);
    return out;
  }

  std::map<std::string, std::int64_t> items;
  int committed = 0;
  int refused = 0;

 private:
  std::mt19937_64 random_;
  Mutate mutate_;
};

// C20. BRAID_HISTORIES: how many; 2,000 otherwise.
TEST_F(Interleaved, RandomHistoriesEqualOneAfterTheOther) {
  const auto histories = static_cast<int>(histories_wanted(2'000));
  env::Xoshiro256 disk(8);
  RandomHistory history(7, [&](const Operation& operation, const std::function<void()>& meanwhile) {
    const auto disturbed = [&] {
      meanwhile();
      if (disk.one_in(5)) fail_a_group();  // C22
    };
    return mutate(operation.text(), disturbed, operation.kind == Operation::Kind::put);
  });
  for (int i = 0; i < histories && !HasFailure(); ++i) {
    history.run(0);
    rest();
    if (i % 50 != 0) continue;
    ASSERT_EQ(export_of(core()), history.rows()) << "history " << i;
    ASSERT_GOOD(handle_of(core()).optimize(
        {}));  // a scan goes over every version of a row that is in no fold
  }
  EXPECT_EQ(export_of(core()), history.rows());
  EXPECT_GT(history.refused, histories / 20);
  EXPECT_GT(history.committed, histories);
  EXPECT_EQ(findings_of(handle_of(core()).verify()), "");
}

}  // namespace
}  // namespace braid::graph_test
