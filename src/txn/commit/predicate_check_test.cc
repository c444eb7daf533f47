// SPDX-License-Identifier: Apache-2.0
#include "txn/commit/predicate_check.h"

#include <gtest/gtest.h>

#include "support/table_fixture.h"

namespace braid::commit {
namespace {

using table::ChangeKind;
using table::kDoc;
using table::kMain;
using table::kPerson;

/// Change sets of a world, of which it counts the bytes that were asked for.
class CountingChanges final : public table::ChangeSource {
 public:
  explicit CountingChanges(const table::World& world) : world_(world) {}
  Result<std::shared_ptr<const std::string>> changes_at(Position position) const override {
    auto changes = world_.changes_at(position);
    if (changes) bytes += (*changes)->size();
    return changes;
  }
  mutable std::size_t bytes = 0;

 private:
  const table::World& world_;
};

class PredicateCheck : public testing::Test {
 protected:
  /// So many records, each with a person, and a document of that length.
  void write(int records, std::size_t title_bytes) {
    for (int i = 0; i < records; ++i) {
      const std::string id = std::to_string(i);
      const table::RowImage doc{id, "", "", {Value(std::string(title_bytes, 'a'))}};
      const table::ChangeSet changes{{{kPerson, {{ChangeKind::insert, {}, table::person_row(id)}}},
                                      {kDoc, {{ChangeKind::insert, {}, doc}}}},
                                     {}};
      recent_.add(world_.commit(changes), {}, std::vector{kPerson, kDoc}, kMain);
    }
  }
  /// Of so many predicates that no row meets.
  std::string met(std::size_t predicates) {
    table::Footprint footprint;
    for (std::size_t i = 0; i < predicates; ++i) {
      footprint.predicates.push_back({kPerson, [](const auto&) { return false; }});
    }
    return met_predicate(recent_, footprint, kMain, {Position{}, world_.last()}, changes_,
                         world_.schema());
  }

  table::World world_;
  RecentWrites recent_{Position{}};
  CountingChanges changes_{world_};
};

// C20
TEST_F(PredicateCheck, RowsThatNoPredicateMeetsDoNotMatter) {
  write(500, 10);
  EXPECT_EQ(met(1), "");
}

// Everybody who commits waits for it: what would take long counts as met (C2).
TEST_F(PredicateCheck, OfMuchThatWasWrittenLittleIsRead) {
  constexpr std::size_t kLittleBytes = 600'000;
  write(500, 50'000);
  EXPECT_NE(met(1), "");
  EXPECT_LT(changes_.bytes, kLittleBytes);
}

TEST_F(PredicateCheck, ManyPredicatesReadNoMoreThanOne) {
  constexpr std::size_t kLittleBytes = 600'000;
  write(500, 10);
  EXPECT_NE(met(1'000), "");
  EXPECT_LT(changes_.bytes, kLittleBytes);
}

}  // namespace
}  // namespace braid::commit
