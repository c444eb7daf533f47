// SPDX-License-Identifier: Apache-2.0
#include "storage/table/column_block.h"

#include <limits>

#include <gtest/gtest.h>

#include "base/value/document.h"
#include "base/value/value_codec.h"
#include "braid/schemaless.h"
#include "storage/table/row_view.h"
#include "support/table_fixture.h"

namespace braid::table {
namespace {

RowWrite item(std::string id, Value::List values, const std::string& label = "Item") {
  static const schema::Catalog kCatalog = *schema::make_catalog(kSchemaless);
  RowWrite row;
  row.type = &kCatalog.schema().node_types().front();
  row.id = std::move(id);
  row.assigned = {{0, Value::List{Value(label)}},
                  {1, Value::Object{{"a", "b", "c"}, std::move(values)}}};
  return row;
}

/// The columns of the rows up to the first that does not fit.
ColumnRows columns_of(const std::vector<RowWrite>& rows) {
  const RowWrite& first = rows.front();
  ColumnRows columns =
      ColumnRows::like(*first.type, first.is_edge, first.id.has_value(), first.assigned).value();
  for (const RowWrite& row : rows) {
    if (!columns.add(row.id, row.src, row.dst, row.assigned)) break;
  }
  return columns;
}

void expect_row(const PackedRow& packed, const RowWrite& row) {
  RowWrite read;
  packed.read(*row.type, read);
  EXPECT_EQ(std::tie(read.is_edge, read.id, read.src, read.dst),
            std::tie(row.is_edge, row.id, row.src, row.dst));
  ASSERT_EQ(read.assigned.size(), row.assigned.size());
  for (std::size_t i = 0; i < row.assigned.size(); ++i) {
    EXPECT_EQ(read.assigned[i].first, row.assigned[i].first);
    EXPECT_TRUE(columnar::same_value(read.assigned[i].second, row.assigned[i].second)) << i;
  }
}

/// As columns, after a spill, and packed one by one.
void expect_rows(const ColumnRows& columns, std::span<const RowWrite> rows) {
  const PackedBlock block{ColumnBlock(columns)};
  const PackedBlock spilled = PackedBlock::unpacked(block.types(), block.size(), block.packed());
  const PackedBlock packed = PackedBlock::of_rows(ColumnBlock(columns));
  std::string scratch;
  for (const PackedBlock* const each : {&block, &spilled, &packed}) {
    ASSERT_EQ(each->size(), rows.size());
    for (std::size_t i = 0; i < rows.size(); ++i) {
      expect_row(each->row(i), rows[i]);
      expect_row(PackedRow(each->row_bytes(i, scratch)), rows[i]);
    }
  }
}

TEST(ColumnBlock, CountsAboutAsManyBytesAsPackedRowsTake) {
  for (const Value& value :
       {Value(), Value(true), Value(std::int64_t{-300}), Value(0.5), Value("xy")}) {
    const ColumnBlock block(columns_of(std::vector(100, item("1", {value, value, value}))));
    const std::size_t packed = PackedBlock::of_rows(block).size_bytes();
    EXPECT_LE(block.packed_bytes(), packed);
    EXPECT_GE(block.packed_bytes(), packed - 200);
  }
}

// T13
TEST(ColumnBlock, RowsReadAsTheyWereAddedWhateverTheOrderOfTheirIds) {
  const double nan = std::numeric_limits<double>::quiet_NaN();
  const auto typed = [](std::string_view email, Value age, Value code, Value ratio) {
    return person(email, {{kRatioAt, std::move(ratio)},
                          {kAgeAt, std::move(age)},
                          {kCodeAt, std::move(code)},
                          {kBadgeAt, Value()}});
  };
  const std::vector<std::vector<RowWrite>> tables = {
      {typed("c", {}, "", nan), typed("a", std::int32_t{-7}, {}, -0.0), typed("b", {}, "ü", {})},
      {edge("Knows", "b", "a", {{0, Date{-3}}}), edge("Knows", "a", "b", {{0, Value()}})},
      {item("9", {Value(), true, DateTime{-1}}), item("10", {INT64_MIN, false, Value()}),
       item("1", {INT64_MAX, Value(), DateTime{5}})}};
  for (const std::vector<RowWrite>& rows : tables) expect_rows(columns_of(rows), rows);
}

TEST(ColumnBlock, ARowThatDoesNotFitLeavesTheEarlierOnesAsTheyAre) {
  const RowWrite first = item("2", {"x", Value(), 1.5});
  for (const RowWrite& other :
       {item("1", {"y", "z", std::int64_t{2}}), item("1", {Value(), 2.5, Value::List{}}),
        item("1", {"y", Value(), 2.5}, "Other"), item("1", {std::string(70'000, 'y'), {}, {}})})
    expect_rows(columns_of({first, other}), {&first, 1});
}

TEST(ColumnBlock, GeneratedIdsAscendWithTheRows) {
  PackedBlock block{ColumnBlock(columns_of({node("Doc", {{0, "b"}}), node("Doc", {{0, "a"}})}))};
  ASSERT_EQ(block.undrawn(), 2U);

  block.draw_ids(Ulid::parse("0000000000000FZZZZZZZZZZZY").value(), 1);

  RowWrite read;
  PackedBlock::unpacked(block.types(), 2, block.packed()).read(1, read);
  EXPECT_EQ(read.fresh_id, "0000000000000G000000000000");
}

TEST(ColumnBlock, TheViewOfASchemalessRowHasItsDocumentWithoutNulls) {
  const RowWrite row = item("1", {"x", Value(), 1.5});
  const ColumnBlock block(columns_of({row}));
  RowViewReader reader(*row.type);

  const RowView* const view = reader.read(PackedRow(block, 0), "1");

  ASSERT_NE(view, nullptr);
  EXPECT_EQ(view->cells[1].bytes, columnar::encode_document(Value::Object{{"a", "c"}, {"x", 1.5}}));
}

}  // namespace
}  // namespace braid::table
