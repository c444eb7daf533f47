// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/row_merge.h"

#include <gtest/gtest.h>

#include "braid/schemaless.h"
#include "storage/schema/catalog.h"
#include "storage/table/marks.h"
#include "txn/history/repeated_footprints.h"
#include "txn/merge/row_cells.h"
#include "txn/merge/side_footprints.h"

namespace braid::merge {
namespace {

using table::property_cell;
using table::RowUse;

class MergeRules : public testing::Test {
 protected:
  /// A node with the label Item. The names ascend.
  static MaybeRow item(std::vector<std::string> names, std::vector<Value> values) {
    return table::RowImage{
        "id",
        {},
        {},
        {Value::List{Value("Item")}, Value::Object{std::move(names), std::move(values)}}};
  }
  static MaybeRow stock(std::int64_t count) { return item({"stock"}, {count}); }

  schema::TypeRef nodes() const { return {&catalog_.schema().node_types().front()}; }
  MaybeRow merged(Sides<MaybeRow> rows, const RowFacts& facts = {}) {
    return *merge_row_by({&facts, nodes().record}, TableCells(nodes()), "id", std::move(rows), {},
                         conflicts_);
  }

  schema::Catalog catalog_ = *schema::make_catalog(kSchemaless);
  Resolutions none_;
  Conflicts conflicts_{MergeStrategy::kTheirs, none_};
};

TEST_F(MergeRules, BothSidesAssignOneValueThenItCountsOnce) {
  EXPECT_EQ(merged({stock(5), stock(4), stock(4)}), stock(4));
  EXPECT_TRUE(conflicts_.empty());
}

TEST_F(MergeRules, BothSidesComputeOneValueThenItConflicts) {
  merged({stock(5), stock(4), stock(4)}, {.computed = {property_cell("stock")}});
  EXPECT_FALSE(conflicts_.empty());
}

TEST_F(MergeRules, SidesTagDifferentLiteralsThenBothTagsStay) {
  const auto tagged = [](const Value::Object& tags) {
    return item({"__rdf_multivalue_literals"}, {tags});
  };
  EXPECT_EQ(merged({item({}, {}), tagged({{"name"}, {"en"}}), tagged({{"motto"}, {"de"}})}),
            tagged({{"motto", "name"}, {"de", "en"}}));
  EXPECT_TRUE(conflicts_.empty());
}

TEST_F(MergeRules, ConflictIsStaleThenOnlyTheOptionDecidesIt) {
  const MergeConflict stale{.kind = MergeConflict::Kind::kStale};
  EXPECT_FALSE(conflicts_.resolved(stale).resolution.has_value());
  conflicts_.keep_both();
  EXPECT_EQ(conflicts_.resolved(stale).resolution.value_or(ConflictResolution()).choice,
            ConflictResolution::Choice::kBoth);
}

TEST_F(MergeRules, CellsAreTakenBackThenTheOthersStay) {
  EXPECT_EQ(with_cells(nodes(), item({"a", "b"}, {"old", "old"}),
                       item({"a", "b", "c"}, {"new", "new", "new"}),
                       {property_cell("a"), property_cell("c")}),
            item({"a", "b"}, {"old", "new"}));
}

TEST(Reliance, CellWithARuleIsSetFromItselfThenOnlyATestOfItIsARead) {
  RowUse use{0, {{1, RowUse::kRelative | RowUse::kUsed}}};
  EXPECT_TRUE(reads_cell(use, 1, std::nullopt));
  EXPECT_FALSE(reads_cell(use, 1, schema::MergeRule::sum));
  use.add_cell(1, RowUse::kRead);
  EXPECT_TRUE(reads_cell(use, 1, schema::MergeRule::sum));
}

TEST(Reliance, FootprintIsWidenedThenItStillCoversItsRowsAndOthers) {
  RecordedWrite write{{}, {.rows = {{TableId{1}, {0, {{1, RowUse::kRead}}}, {7}}}}};
  EXPECT_TRUE(SideFootprints({write}).of_row(TableId{1}, 8).empty());
  history::widen(write.footprint, false);
  for (const std::uint64_t row : {7U, 8U})
    EXPECT_EQ(SideFootprints({write}).of_row(TableId{1}, row).size(), 1U);
  write.is_reverted = true;
  EXPECT_TRUE(SideFootprints({write}).of_row(TableId{1}, 7).empty());
}

}  // namespace
}  // namespace braid::merge
