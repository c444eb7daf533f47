// SPDX-License-Identifier: Apache-2.0
// The kernels for strings and dates against their row functions, which constants go through.
#include <random>

#include <gtest/gtest.h>

#include "query/datum/compare.h"
#include "query/datum/convert.h"
#include "query/datum/functions/library.h"
#include "query/datum/temporal.h"
#include "query/datum/temporal_kernels.h"
#include "support/sim_time.h"

namespace braid::functions {
namespace {

using datum::Column;
using datum::ColumnPointer;
using datum::Datum;
using datum::Type;

class Kernels : public testing::Test {
 protected:
  static constexpr std::size_t kSize = 120;

  static ColumnPointer fixed(const Datum& value) { return share(Column::constant(value)); }
  static ColumnPointer fixed(const char* text) { return fixed(Datum::view(text)); }
  static bool same(const Datum& left, const Datum& right) {
    return left.type() == right.type() && std::is_eq(order(left, right));
  }

  ColumnPointer numbers(Type type, std::int64_t low, std::int64_t high) {
    Column out = Column::of_datums({Datum::packed(type, low), Datum::packed(type, high), {}});
    while (out.size() < kSize)
      out.push_back(Datum::packed(type, std::uniform_int_distribution(low, high)(random_)));
    return share(std::move(out));
  }
  ColumnPointer texts(const std::vector<std::string>& pieces) {
    Column out = Column::of_datums({Datum()});
    while (out.size() < kSize) {
      std::string text;
      for (std::size_t left = random_() % out.size(); left > 0; --left)
        text += pieces[random_() % pieces.size()];
      out.push_back(Datum::string(std::move(text)));
    }
    return share(std::move(out));
  }
  std::vector<ColumnPointer> moments() {
    constexpr std::int64_t kDayMs = 86'400'000;
    return {numbers(Type::date, -3'000'000, 3'000'000),
            numbers(Type::date, -1100, 1100),
            numbers(Type::date, INT32_MIN, INT32_MAX),
            numbers(Type::date_time, -700'000 * kDayMs, 2'900'000 * kDayMs),
            numbers(Type::date_time, -5000, 5000),
            numbers(Type::date_time, INT64_MIN, INT64_MAX)};
  }

  Result<Column> call(std::string_view name, const std::vector<ColumnPointer>& arguments) {
    return find(name)->scalar->apply(arguments, kSize, context_);
  }
  void expect_as_rows(std::string_view name, const std::vector<ColumnPointer>& arguments) {
    const auto batch = call(name, arguments);
    for (std::size_t row = 0; row < kSize; ++row) {
      std::vector<ColumnPointer> constants;
      for (const ColumnPointer& argument : arguments) constants.push_back(fixed((*argument)[row]));
      const auto one = call(name, constants);
      if (!one && !batch) return;
      ASSERT_TRUE(one && (!batch || same((*batch)[row], (*one)[0]))) << name << " " << row;
    }
    EXPECT_TRUE(batch) << name;
  }

  std::mt19937_64 random_{1};  // NOLINT(bugprone-random-generator-seed): the test is reproducible
  env::ManualClock clock_{0};
  datum::Budget budget_{clock_, {}};
  datum::CallContext context_{budget_, DateTime{0}};
};

TEST_F(Kernels, StringsAgreeWithRowFunctions) {
  for (const ColumnPointer& text :
       {texts({"a", "b", "Z", " "}), texts({"ab", "ß", "\u2003", "\t", "long piece"}),
        texts({"0", "1"})}) {
    for (const char* name :
         {"toupper", "tolower", "trim", "ltrim", "rtrim", "size", "reverse", "tointegerornull"})
      expect_as_rows(name, {text});
    for (const int count : {-1, 0, 3, 70}) {
      for (const char* name : {"left", "right", "substring"})
        expect_as_rows(name, {text, fixed(Datum::integer(count))});
    }
    for (const char* part : {"", "a", "ab"}) expect_as_rows("split", {text, fixed(part)});
    for (const char* part : {"", "a", "aba"})
      expect_as_rows("replace", {text, fixed(part), fixed("é")});
    for (const ColumnPointer& other :
         {text, fixed("-"), numbers(Type::integer, INT64_MIN, INT64_MAX), numbers(Type::node, 0, 9),
          moments()[1]}) {
      expect_as_rows("+", {text, other});
      expect_as_rows("+", {other, text});
    }
  }
}

TEST_F(Kernels, SearchAndCaseAgreeWithTheStandardLibrary) {
  const ColumnPointer text = texts({"a", "a", "a", "z", "A", "Z", "@", "[", "`", "{"});
  const Column upper = *call("toupper", {text});
  const Column lower = *call("tolower", {text});
  for (std::size_t row = 1; row < kSize; ++row) {
    std::string plain(text->datums()[row].text());
    const std::string part = plain.substr(plain.size() - std::min(plain.size(), row % 20));
    const Column found = *call("contains", {text, fixed(part.c_str())});
    for (std::size_t i = 1; i < kSize; ++i)
      ASSERT_EQ(found[i].is_true(), text->datums()[i].text().find(part) != std::string::npos);
    for (char& c : plain) c = static_cast<char>(std::toupper(c));
    EXPECT_EQ(upper[row].text(), plain);
    for (char& c : plain) c = static_cast<char>(std::tolower(c));
    EXPECT_EQ(lower[row].text(), plain);
  }
}

TEST_F(Kernels, DatesAgreeWithRowFunctions) {
  for (const ColumnPointer& moment : moments()) {
    for (const char* name : {"date", "datetime", "tostring"}) expect_as_rows(name, {moment});
    for (const char* unit :
         {"year", "quarter", "Month", "week", "day", "hour", "minute", "second"}) {
      for (const char* name : {"date.truncate", "datetime.truncate"})
        expect_as_rows(name, {fixed(unit), moment});
    }
    for (const temporal::Duration amount : {temporal::Duration{1},
                                            {-96'000, 3},
                                            {0, 1, -90'000, 5'000'000},
                                            {0, 0, 0, 1},
                                            {0, INT64_MAX}}) {
      for (const char* name : {"+", "-"})
        expect_as_rows(name, {moment, fixed(datum::from_temporal(amount))});
    }
  }
}

TEST_F(Kernels, ComponentsAgreeWithThoseOfSingleValues) {
  std::size_t covered = 0;
  for (const ColumnPointer& moment : moments()) {
    for (const char* name :
         {"year", "quarter", "month", "week", "weekYear", "day", "ordinalDay", "dayOfWeek", "hour",
          "minute", "second", "millisecond", "epochSeconds", "epochMillis"}) {
      const auto fields = moment_fields(*moment, name);
      covered += fields ? 1U : 0U;
      for (std::size_t row = 0; fields && row < kSize; ++row)
        ASSERT_TRUE(same((*fields)[row],
                         moment->is_null(row) ? Datum() : *temporal_field((*moment)[row], name)))
            << name;
    }
  }
  EXPECT_EQ(covered, 2 * 8U + 2 * 14U);
}

TEST_F(Kernels, InvalidComponentsAreLeftToTheRowFunction) {
  const auto accepts = [&](const std::vector<std::string>& names, int low, int high) {
    const std::vector values = {fixed(Datum::integer(2)), fixed(Datum::integer(2023)),
                                numbers(Type::integer, low, high)};
    return moments_from_fields(names, values, kSize, Type::date).has_value();
  };
  EXPECT_TRUE(accepts({"month", "year", "day"}, 1, 28));
  EXPECT_FALSE(accepts({"month", "year", "day"}, 1, 29));
  EXPECT_FALSE(accepts({"month", "year", "day"}, -1, -1));
  EXPECT_FALSE(accepts({"month", "year", "month"}, 1, 2));
  EXPECT_FALSE(accepts({"day", "year"}, 1, 2));
}

TEST_F(Kernels, ShortStringsSharePagesThatAreChargedUntilTheLastIsFreed) {
  Datum kept;
  {
    const Column all = *call("tostring", {numbers(Type::integer, 100, 999)});
    kept = all[0];
    EXPECT_EQ(all[kSize - 1].box(), kept.box());
  }
  EXPECT_EQ(kept.text(), "100");
  EXPECT_FALSE(budget_.check_room(budget_.bytes_max() - 3 * kSize));
  kept = {};
  EXPECT_TRUE(budget_.check_room(budget_.bytes_max()));
}

TEST_F(Kernels, StringsBeyondTheMemoryLimitAreAnError) {
  datum::Reservation others(budget_);
  ASSERT_TRUE(others.grow(budget_.bytes_max() - 1000));
  for (const char* piece : {"a", "a much longer piece"})
    EXPECT_EQ(call("toupper", {texts({piece})}).error().code(), ErrorCode::resource_limit);
}

}  // namespace
}  // namespace braid::functions
