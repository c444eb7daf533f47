// SPDX-License-Identifier: Apache-2.0
// Damaged columns of coded lists and shredded documents give `corrupt` or a result.
#include <set>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "support/nested_columns.h"

namespace braid::columnar::packed {
namespace {

using test_support::kSampleRows;
using Errors = std::set<ErrorCode>;

class NestedColumnDamage : public testing::TestWithParam<Encoding> {
 protected:
  Errors errors_of(std::string_view bytes) const {
    test_support::ReadLog log;
    test_support::read_nested_column(bytes, type_, kSampleRows, log);
    return log.errors();
  }

  void expect_input_or_corrupt(std::string_view bytes) const {
    Errors errors = errors_of(bytes);
    errors.erase(ErrorCode::corrupt);
    EXPECT_EQ(errors, Errors());
    const auto column =
        Column::open(arrow::Buffer::copy_of(bytes), arrow::data_type_of(type_), kSampleRows);
    for (std::size_t row = 0; column && row < kSampleRows; ++row) {
      const Result<Value> value = (*column)->value(type_, row);
      EXPECT_TRUE(!value || *value == rows_[row]) << row;
    }
  }

  std::string flipped(std::size_t at, std::size_t bit) const {
    std::string bytes = bytes_;
    bytes[at] = static_cast<char>(static_cast<std::uint8_t>(bytes[at]) ^ (1U << bit));
    return bytes;
  }

  const bool has_lists_ = GetParam() == Encoding::lists;
  const PropertyType type_ =
      has_lists_ ? test_support::labels_type() : test_support::documents_type();
  const std::vector<Value> rows_ = test_support::sample_rows(
      has_lists_ ? test_support::sample_labels : test_support::sample_properties);
  const std::string bytes_ =
      has_lists_ ? test_support::sample_labels_column() : test_support::sample_documents_column();
};

TEST_P(NestedColumnDamage, AfterAnyTruncationThenReadsGiveTheInputOrCorrupt) {
  ASSERT_EQ(errors_of(bytes_), Errors());
  for (std::size_t size = 0; size < bytes_.size() && !HasFailure(); ++size) {
    SCOPED_TRACE(size);
    expect_input_or_corrupt(bytes_.substr(0, size));
  }
}

TEST_P(NestedColumnDamage, AfterAFlippedBitThenReadsGiveTheInputOrCorrupt) {
  for (std::size_t at = 0; at < bytes_.size() && !HasFailure(); ++at) {
    SCOPED_TRACE(at);
    expect_input_or_corrupt(flipped(at, at % 8));
  }
}

TEST_P(NestedColumnDamage, AfterAFlippedBitUnderCorrectChecksumsThenReadsGiveAResultOrCorrupt) {
  const std::vector<std::size_t> starts = test_support::column_starts(bytes_);
  // The outer column, and the codes or eight members and the rest.
  ASSERT_EQ(starts.size(), has_lists_ ? 2U : 10U);
  std::string unchanged = bytes_;
  test_support::correct_checksums(unchanged, starts);
  ASSERT_EQ(unchanged, bytes_);
  Errors errors;
  for (std::size_t at = 0; at < bytes_.size(); ++at) {
    std::string bytes = flipped(at, (at + (at / 64)) % 8);
    test_support::correct_checksums(bytes, starts);
    errors.merge(errors_of(bytes));
  }
  EXPECT_EQ(errors, Errors{ErrorCode::corrupt});
}

TEST_P(NestedColumnDamage, OpenedAsAnotherTypeThenIsCorrupt) {
  const arrow::DataType numbers =
      arrow::data_type_of({.kind = ScalarKind::i64, .shape = Shape::list, .enum_values = {}});
  const arrow::DataType other = arrow::data_type_of(has_lists_ ? test_support::documents_type()
                                                               : test_support::labels_type());
  for (const arrow::DataType& type : {numbers, other, arrow::DataType(arrow::TypeId::utf8)}) {
    const auto column = Column::open(arrow::Buffer::copy_of(bytes_), type, kSampleRows);
    ASSERT_FALSE(column.ok());
    EXPECT_EQ(column.error().code(), ErrorCode::corrupt);
  }
}

INSTANTIATE_TEST_SUITE_P(Encodings, NestedColumnDamage,
                         testing::Values(Encoding::lists, Encoding::documents));

}  // namespace
}  // namespace braid::columnar::packed
