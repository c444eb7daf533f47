// SPDX-License-Identifier: Apache-2.0
// Column kernels, orders and the public accessors. tests/clients/cli/cypher_functions_test.py
// checks the results of individual functions.
#include "query/datum/functions/library.h"

#include <cmath>

#include <gtest/gtest.h>

#include "base/temporal/text.h"
#include "braid/elements.h"
#include "braid/temporal.h"
#include "query/datum/compare.h"
#include "query/datum/convert.h"
#include "support/sim_time.h"

namespace braid::functions {
namespace {

using datum::Column;
using datum::ColumnPointer;
using datum::Datum;
using Tag = Value::Tag;

constexpr std::size_t kRows = 3;

Datum datum_of(const Value& value) { return *datum::from_value(value); }

ColumnPointer column_of(const Value::List& values) {
  Column column;
  for (const Value& value : values) column.push_back(datum_of(value));
  return share(std::move(column));
}

ColumnPointer constant_of(const Datum& value) { return share(Column::constant(value)); }

bool identical(const Datum& left, const Datum& right) {
  return left.type() == right.type() && std::is_eq(order(left, right));
}

std::vector<ColumnPointer> sample_columns() {
  return {column_of({7, -7, 2}),
          column_of({-1, Null{}, 3}),
          column_of({0, 1, 2}),
          column_of({INT64_MIN, INT64_MAX, INT64_MAX - 1}),
          column_of({-0.0, 0x1p63, 2.0}),
          column_of({std::nan(""), 0.5, Null{}}),
          column_of({UINT64_MAX, 1, 2.5}),
          column_of({"ab", Null{}, "ba"}),
          constant_of(Datum::integer(2)),
          constant_of(Datum::real(2)),
          constant_of(Datum::view("b")),
          constant_of({})};
}

class Library : public testing::Test {
 protected:
  Result<Column> call(std::string_view name, const std::vector<ColumnPointer>& arguments) {
    return find(name)->scalar->apply(arguments, kRows, context_);
  }

  env::ManualClock clock_{5000};
  datum::Budget budget_{clock_, {.memory_bytes = 1'000'000}};
  datum::CallContext context_{budget_, DateTime{4000}};
};

TEST_F(Library, OperatorKernelsAgreeWithRowFunctions) {
  const auto columns = sample_columns();
  for (const char* name : {"+", "-", "*", "/", "%", "^", "contains", "ends with"}) {
    for (const ColumnPointer& left : columns) {
      for (const ColumnPointer& right : columns) {
        const auto batch = call(name, {left, right});
        bool all_succeed = true;
        for (std::size_t row = 0; row < kRows; ++row) {
          const auto one = call(name, {constant_of((*left)[row]), constant_of((*right)[row])});
          all_succeed = all_succeed && one.ok();
          EXPECT_TRUE(!batch || !one || identical((*batch)[row], (*one)[0])) << name;
        }
        EXPECT_EQ(batch.ok(), all_succeed) << name;
      }
    }
  }
}

TEST_F(Library, ComparisonKernelsAgreeWithComparisonOfValues) {
  using enum datum::Comparison;
  const auto columns = sample_columns();
  for (const auto comparison : {equal, not_equal, less, less_equal, greater, greater_equal}) {
    for (const ColumnPointer& left : columns) {
      for (const ColumnPointer& right : columns) {
        const Column batch = compare(comparison, *left, *right, kRows);
        for (std::size_t row = 0; row < kRows; ++row) {
          const auto one = compare(comparison, (*left)[row], (*right)[row]);
          EXPECT_EQ(batch.is_null(row), !one.has_value());
          EXPECT_EQ(batch.bits()[row] != 0, one.value_or(false));
        }
      }
    }
  }
}

TEST_F(Library, AggregatesCombineBatchesOfDifferentTypes) {
  const std::pair<const char*, Value::List> cases[] = {{"sum", {14.5, 6.5, 0}},
                                                       {"avg", {2.9, 1.625, Null{}}},
                                                       {"min", {0.5, -1, Null{}}},
                                                       {"max", {5, 3.5, Null{}}}};
  using Groups = std::vector<std::uint32_t>;
  for (const auto& [name, expected] : cases) {
    const auto state = find(name)->aggregate->start(budget_);
    ASSERT_TRUE(state->add(std::vector{column_of({3, 5, 4})}, Groups{0, 0, 0}, 1));
    ASSERT_TRUE(state->add(std::vector{column_of({3.5, 0.5})}, Groups{1, 0}, 2));
    ASSERT_TRUE(state->add(std::vector{constant_of(Datum::integer(2))}, Groups{0, 1, 1}, 2));
    ASSERT_TRUE(state->add(std::vector{column_of({-1})}, Groups{1}, 2));
    const Column result = *state->finish(3);
    for (std::size_t i = 0; i < 3; ++i)
      EXPECT_TRUE(identical(result[i], datum_of(expected[i]))) << name << i;
  }
}

TEST_F(Library, ResultsCountAgainstTheBudgetUntilTheyAreFreed) {
  const std::vector bounds = {constant_of(Datum::integer(1)), constant_of(Datum::integer(30'000))};
  {
    const auto held = call("range", bounds);
    ASSERT_TRUE(held);
    EXPECT_EQ(call("range", bounds).error().code(), ErrorCode::resource_limit);
  }
  EXPECT_TRUE(call("range", bounds));
}

TEST_F(Library, OnlyTheRealTimeClockAdvancesDuringAStatement) {
  EXPECT_EQ((*call("datetime.statement", {}))[0].bits(), 4000);
  EXPECT_EQ((*call("datetime.realtime", {}))[0].bits(), 5000);
}

TEST(DatumOrder, EquivalentValuesHashAlikeAndOthersAscend) {
  const std::vector<Value::List> classes = {
      {Value::Object{{"a"}, {1}}, Value::Object{{"a"}, {1.0}}},
      {Value::List{1, Null{}}, Value::List{1.0, Null{}}},
      {DateTime{0}, Value::tagged(Tag::kZonedDateTime, "1970-01-01T00:00Z")},
      {Date{1}, Value::tagged(Tag::kDate, "1970-01-02")},
      {"z"},
      {"é"},
      {true},
      {INT64_MIN, -0x1p63},
      {0, -0.0, 0.0},
      {4.1F, 4.1},
      {INT64_MAX},
      {0x1p63, std::uint64_t{1} << 63U},
      {UINT64_MAX},
      {0x1p64},
      {HUGE_VAL},
      {std::nan(""), -std::nan("")},
      {Null{}}};
  for (std::size_t i = 0; i < classes.size(); ++i) {
    for (std::size_t k = 0; k < classes.size(); ++k) {
      for (const Value& value : classes[i]) {
        const Datum left = datum_of(value);
        const Datum right = datum_of(classes[k][0]);
        EXPECT_TRUE(order(left, right) == (i <=> k)) << i << " " << k;
        EXPECT_EQ(hash_of(left) == hash_of(right), i == k) << i << " " << k;
      }
    }
  }
}

TEST(DatumOrder, CanonicalTemporalTextsAscendAsValuesAndAsSortKeys) {
  const std::vector<std::vector<const char*>> kinds = {
      {"-999999999-01-01", "-0001-12-31", "0000-02-29", "1970-01-01", "+10000-01-01"},
      {"00:00", "00:00:00.000000001", "00:00:00.000010", "00:00:00.100", "23:59:59"},
      {"00:00+18:00", "10:00+01:00", "09:30Z", "10:30+01:00", "23:00-05:00:01"},
      {"1969-12-31T23:59:59.999", "1970-01-01T00:00", "+999999999-12-31T23:59"},
      {"1969-12-31T23:00-01:00", "1970-01-01T00:00Z", "1970-01-01T00:00Z[Retired/Zone]",
       "1970-01-01T01:00+01:00", "1970-01-01T00:00:00.000000001Z"},
      {"P-9223372036854775808D", "PT-0.5S", "PT0S", "PT24H", "P1D", "P30D", "P1M", "P31D"}};
  std::uint8_t kind = 0;
  for (const auto& texts : kinds) {
    ++kind;
    const auto value = [&](std::size_t i) { return datum_of(Value::tagged(Tag{kind}, texts[i])); };
    for (const char* text : texts) EXPECT_EQ(*temporal::canonical_text(kind, text), text);
    for (std::size_t i = 1; i < texts.size(); ++i) {
      EXPECT_TRUE(std::is_lt(order(value(i - 1), value(i)))) << texts[i];
      EXPECT_LT(*temporal::sort_key(kind, texts[i - 1]), *temporal::sort_key(kind, texts[i]));
    }
  }
}

template <class T>
void expect_conversion(const T& parts, std::optional<T> (*read)(const Value&), const Value& value) {
  EXPECT_TRUE(*make_value(parts) == value);
  EXPECT_TRUE(read(value) == parts);
}

TEST(Accessors, TemporalValuesConvertBothWays) {
  expect_conversion({1969, 12, 31}, as_date, Date{-1});
  expect_conversion({9'000'000, 1, 2}, as_date, Value::tagged(Tag::kDate, "+9000000-01-02"));
  expect_conversion({1, 2, 3, 4}, as_local_time,
                    Value::tagged(Tag::kLocalTime, "01:02:03.000000004"));
  expect_conversion({{1, 2}, -1800}, as_zoned_time, Value::tagged(Tag::kTime, "01:02-00:30"));
  expect_conversion({{2024, 2, 29}, {12}}, as_local_date_time,
                    Value::tagged(Tag::kLocalDateTime, "2024-02-29T12:00"));
  expect_conversion({{1970, 1, 1}, {0, 0, 1}}, as_zoned_date_time, DateTime{1000});
  expect_conversion({{2021, 10, 31}, {2, 30}, 3600, "Europe/Paris"}, as_zoned_date_time,
                    Value::tagged(Tag::kZonedDateTime, "2021-10-31T02:30+01:00[Europe/Paris]"));
  expect_conversion({14, 3, -1, 500'000'000}, as_duration,
                    Value::tagged(Tag::kDuration, "P1Y2M3DT-0.5S"));
  EXPECT_EQ(
      as_zoned_date_time(*parse_temporal(Tag::kZonedDateTime, "1970-002T01+01"))->epoch_seconds(),
      86'400);
}

TEST(Accessors, WrongTypesAndComponentsAreRejected) {
  EXPECT_FALSE(as_duration("P1D"));
  EXPECT_FALSE(as_date(DateTime{0}));
  EXPECT_FALSE(as_node(Value::Object{{"@id", "@labels"}, {"a", Value::List{}}}));
  EXPECT_FALSE(as_path(Value::tagged(Tag::kPath, 1)));
  EXPECT_EQ(make_value(LocalDate{2023, 2, 29}).error().code(), ErrorCode::type_error);
  EXPECT_EQ(make_value(ZonedDateTime{.zone = "No/Where"}).error().code(), ErrorCode::type_error);
  for (const Value& bad : {Value("\xff"), Value::tagged(Tag::kTime, "25:00"),
                           Value::tagged(Tag::kTime, 1), Value(Value::Object{{"a"}, {}})}) {
    EXPECT_EQ(datum::from_value(bad).error().code(), ErrorCode::bad_request);
  }
}

}  // namespace
}  // namespace braid::functions
