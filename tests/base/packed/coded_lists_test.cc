// SPDX-License-Identifier: Apache-2.0
// Every way to read a column of coded lists gives the lists that were written.
#include "base/columns/packed/coded_lists.h"

#include <random>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "support/expect_good.h"
#include "support/nested_columns.h"

namespace braid::columnar::packed {
namespace {

using test_support::labels_type;

std::unique_ptr<const Column> coded(const std::vector<Value>& rows) {
  const arrow::ArrayPointer array = test_support::column_of(labels_type(), rows);
  return *Column::open(arrow::Buffer::copy_of(*encode_lists(array)), array->type(), rows.size());
}

void expect_rows(const Column& column, const std::vector<Value>& rows) {
  const columnar::PropertyType type = labels_type();
  const auto copy = column.copy();
  ASSERT_GOOD(copy);
  ASSERT_GOOD(arrow::validate(**copy));
  ASSERT_GOOD(column.check());
  for (std::size_t row = 0; row < rows.size(); ++row) {
    ASSERT_GOOD(column.check(row));
    ASSERT_TRUE(*column.value(type, row) == rows[row]) << row;
    ASSERT_TRUE(arrow::value_at(**copy, type, row) == rows[row]) << row;
    ASSERT_TRUE(arrow::value_at(**column.around(row), type, row) == rows[row]) << row;
  }
  if (column.lists() == nullptr) return;
  const arrow::ArrayPointer codes = *column.lists()->codes();
  for (std::size_t row = 0; row < rows.size(); ++row) {
    if (rows[row].is_null()) continue;
    const std::size_t entry = *column.lists()->entry_of(row);
    ASSERT_EQ(codes->values<std::uint32_t>()[row], entry) << row;
    ASSERT_TRUE(arrow::value_at(column.lists()->entries(), type, entry) == rows[row]) << row;
  }
}

std::vector<Value> distinct_lists(std::size_t count) {
  std::vector<Value> rows;
  while (rows.size() < count)
    rows.emplace_back(Value::List{Value("A"), Value(std::to_string(10'000 + rows.size()))});
  return rows;
}

TEST(ListCoding, OfFewDistinctListsThenEachIsStoredOnce) {
  // Some differ only in where their texts end, or in their order.
  const std::vector<Value> lists = {Value::List{},
                                    Value::List{Value("")},
                                    Value::List{Value("AB")},
                                    Value::List{Value("A"), Value("B")},
                                    Value::List{Value("B"), Value("A")},
                                    Value::List{Value("A")}};
  for (unsigned seed = 0; seed < 4; ++seed) {
    SCOPED_TRACE(seed);
    std::mt19937 random(seed);
    std::vector<Value> rows = lists;
    while (rows.size() < 700 * seed) {
      const Value list = random() % 8 == 0 ? Value() : lists[random() % lists.size()];
      rows.insert(rows.end(), 1 + (random() % 5), list);
    }
    const auto column = coded(rows);
    ASSERT_NE(column->lists(), nullptr);
    EXPECT_EQ(column->lists()->entries().length(), lists.size());
    expect_rows(*column, rows);
  }
}

TEST(ListCoding, OfOneListOrOnlyNullsThenEveryRowHasIt) {
  for (const Value& list : {Value(), Value(Value::List{}), Value(Value::List{Value("A")})}) {
    const std::vector<Value> rows(1500, list);
    const auto column = coded(rows);
    ASSERT_NE(column->lists(), nullptr);
    expect_rows(*column, rows);
  }
}

TEST(ListCoding, OfThousandsOfShortListsThenTheyAreCoded) {
  const std::vector<Value> rows = distinct_lists(3000);
  const auto column = coded(rows);
  ASSERT_NE(column->lists(), nullptr);
  EXPECT_EQ(column->lists()->entries().length(), rows.size());
  expect_rows(*column, rows);
}

TEST(ListCoding, OfMoreThan32KiBOfDistinctListsThenTheyAreStoredWhole) {
  const std::vector<Value> rows = distinct_lists(4000);
  const auto column = coded(rows);
  EXPECT_EQ(column->lists(), nullptr);
  expect_rows(*column, rows);
}

TEST(ListCoding, WithAListOfMoreThan512BytesThenAllAreStoredWhole) {
  // The count and the length take three bytes.
  for (const std::size_t text_bytes : {509U, 510U}) {
    const std::vector<Value> rows(3, Value::List{Value(std::string(text_bytes, 'x'))});
    const auto column = coded(rows);
    EXPECT_EQ(column->lists() != nullptr, text_bytes == 509);
    expect_rows(*column, rows);
  }
}

}  // namespace
}  // namespace braid::columnar::packed
