// SPDX-License-Identifier: Apache-2.0
// LabelCounts against a direct count, its limits, and its refusal of malformed input.
#include "storage/table/label_counts.h"

#include <map>
#include <random>
#include <span>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "support/nested_columns.h"

namespace braid::table {
namespace {

const columnar::PropertyType kEdgeType{
    .kind = columnar::ScalarKind::string, .enum_values = {}, .nullable = true};

/// Runs of edge types or of lists of labels, among which some rows are null.
std::vector<Value> random_runs(std::mt19937& random, bool is_edge) {
  std::vector<Value> rows;
  for (int run = 0; run < 12; ++run) {
    Value::List labels;
    for (const char* const label : {"A", "B", "C", "D"}) {
      if (random() % 3 == 0) labels.emplace_back(label);
    }
    Value value;
    if (!is_edge && random() % 6 != 0) value = labels;
    if (is_edge && !labels.empty()) value = labels.front();
    rows.insert(rows.end(), 1 + (random() % 30), value);
  }
  return rows;
}

std::map<std::string, LabelCount> counted_directly(const std::vector<Value>& rows) {
  std::map<std::string, LabelCount> counts;
  for (std::size_t row = 0; row < rows.size(); ++row) {
    if (rows[row].is_null()) continue;
    const auto* const list = rows[row].as<Value::List>();
    for (const Value& label : list != nullptr ? std::span(*list) : std::span(&rows[row], 1)) {
      LabelCount& count = counts[*label.as<std::string>()];
      if (count.rows++ == 0) count.first = row;
      count.end = row + 1;
    }
  }
  return counts;
}

LabelCounts counts_of_types(std::size_t count, std::size_t name_bytes) {
  std::vector<Value> rows;
  while (rows.size() < count) {
    std::string name = std::to_string(rows.size());
    name.resize(name_bytes, 'x');
    rows.emplace_back(name);
  }
  LabelCounts counts;
  counts.add(*test_support::column_of(kEdgeType, rows));
  return counts;
}

std::string stored(std::uint64_t rows, std::uint64_t first, std::uint64_t end) {
  base::ByteWriter out;
  out.bytes("Label");
  for (const std::uint64_t number : {rows, first, end}) out.varint(number);
  return std::move(out).take();
}

TEST(CountedLabels, OfRandomBatchesThenAgreeWithADirectCount) {
  for (unsigned seed = 0; seed < 60; ++seed) {
    SCOPED_TRACE(seed);
    std::mt19937 random(seed);
    const bool is_edge = seed % 2 == 1;
    const std::vector<Value> rows = random_runs(random, is_edge);
    LabelCounts counts;
    for (std::span<const Value> left = rows; !left.empty();) {
      const std::size_t size = std::min<std::size_t>(left.size(), 1 + (random() % 80));
      counts.add(*test_support::column_of(is_edge ? kEdgeType : test_support::labels_type(),
                                          left.first(size)));
      left = left.subspan(size);
    }
    const auto bytes = counts.encode();
    ASSERT_TRUE(bytes.has_value());
    const auto decoded = LabelCounts::decode(*bytes, rows.size());
    ASSERT_TRUE(decoded.has_value());

    std::map<std::string, LabelCount> expected = counted_directly(rows);
    for (const char* const label : {"A", "B", "C", "D", "never"}) {
      EXPECT_EQ(counts.of(label), expected[label]) << label;
      EXPECT_EQ(decoded->of(label), expected[label]) << label;
    }
  }
}

TEST(CountedLabels, OfConsecutiveRowsThenAreARange) {
  LabelCounts counts;
  counts.add(*test_support::column_of(kEdgeType, std::vector<Value>{"R", "S"}));
  counts.add(*test_support::column_of(kEdgeType, std::vector<Value>{"S", "R"}));

  EXPECT_TRUE(counts.of("S").is_range());
  EXPECT_FALSE(counts.of("R").is_range());
  EXPECT_TRUE(counts.of("never").is_range());
}

TEST(CountedLabels, Beyond128LabelsOr4096BytesThenAreNotStored) {
  EXPECT_TRUE(counts_of_types(128, 32).encode().has_value());
  EXPECT_FALSE(counts_of_types(129, 4).encode().has_value());
  EXPECT_FALSE(counts_of_types(500, 4).encode().has_value());
  EXPECT_TRUE(counts_of_types(1, 4096).encode().has_value());
  EXPECT_FALSE(counts_of_types(1, 4097).encode().has_value());
}

TEST(CountedLabels, WhenMalformedThenAreRefused) {
  const std::string good = stored(2, 200, 300);
  ASSERT_TRUE(LabelCounts::decode(good, 300).has_value());
  EXPECT_EQ(LabelCounts::decode(good, 300)->of("Label"), (LabelCount{2, 200, 300}));

  EXPECT_FALSE(LabelCounts::decode(good, 299)) << "a row behind the fragment";
  EXPECT_FALSE(LabelCounts::decode(stored(0, 5, 5), 300)) << "an empty range";
  EXPECT_FALSE(LabelCounts::decode(stored(1, 6, 5), 300)) << "an end before the start";
  EXPECT_FALSE(LabelCounts::decode(stored(3, 5, 7), 300)) << "more rows than the range has";
  EXPECT_FALSE(LabelCounts::decode(good + "\x01", 300)) << "a byte behind the last label";
  for (std::size_t size = 1; size < good.size(); ++size)
    EXPECT_FALSE(LabelCounts::decode(good.substr(0, size), 300)) << size;
}

}  // namespace
}  // namespace braid::table
