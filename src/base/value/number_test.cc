// SPDX-License-Identifier: Apache-2.0
#include "base/value/number.h"

#include <cmath>
#include <limits>

#include <gtest/gtest.h>

#include "base/value/value_codec.h"

namespace braid::columnar {
namespace {

constexpr std::int64_t kMaxI64 = std::numeric_limits<std::int64_t>::max();
constexpr std::uint64_t kMaxU64 = std::numeric_limits<std::uint64_t>::max();
constexpr double kInfinity = std::numeric_limits<double>::infinity();

void expect_same(const std::optional<Value>& found, const std::optional<Value>& expected) {
  ASSERT_EQ(found.has_value(), expected.has_value());
  EXPECT_TRUE(!found || same_value(*found, *expected));
}

struct Case {
  Value from;
  ScalarKind kind;
  std::optional<Value> to;
};

TEST(NumberAs, IsTheVeryNumberOrNothing) {
  const Case kCases[] = {
      {std::int64_t{7}, ScalarKind::i32, std::int32_t{7}},
      {std::int64_t{-1}, ScalarKind::u64, std::nullopt},
      {std::int64_t{1} << 31, ScalarKind::i32, std::nullopt},
      {kMaxU64, ScalarKind::i64, std::nullopt},
      {kMaxU64, ScalarKind::f64, std::nullopt},
      {std::int64_t{1} << 62, ScalarKind::f32, std::ldexp(1.0F, 62)},
      {kMaxI64, ScalarKind::f64, std::nullopt},
      {2.0, ScalarKind::u32, std::uint32_t{2}},
      {2.5, ScalarKind::i64, std::nullopt},
      {std::ldexp(1.0, 53), ScalarKind::i64, std::int64_t{1} << 53},
      {std::ldexp(1.0, 54), ScalarKind::i64, std::nullopt},
      {std::nan(""), ScalarKind::i64, std::nullopt},
      {-0.0, ScalarKind::f32, -0.0F},
      {0.1, ScalarKind::f32, 0.1F},
      {1e39, ScalarKind::f32, std::nullopt},
      {-kInfinity, ScalarKind::f32, -std::numeric_limits<float>::infinity()},
      {true, ScalarKind::i64, std::nullopt},
      {"7", ScalarKind::i64, std::nullopt},
  };
  for (std::size_t i = 0; i < std::size(kCases); ++i) {
    SCOPED_TRACE(i);
    expect_same(number_as(kCases[i].from, kCases[i].kind), kCases[i].to);
  }
}

PropertyType typed(ScalarKind kind, Shape shape = Shape::scalar) {
  PropertyType type;
  type.kind = kind;
  type.shape = shape;
  return type;
}

TEST(StoredAs, RoundsToTheNearestFloatOnce) {
  // A little more than half way from 2^53 to the next F32; as an F64 it would be half way.
  const std::int64_t number = (std::int64_t{1} << 53) + (std::int64_t{1} << 29) + 1;
  expect_same(stored_as(number, typed(ScalarKind::f32)),
              std::ldexp(1.0F, 53) + std::ldexp(1.0F, 30));
  expect_same(stored_as(kMaxI64, typed(ScalarKind::f64)), std::ldexp(1.0, 63));
  expect_same(stored_as(1e39, typed(ScalarKind::f32)), std::nullopt);
  expect_same(stored_as(1.5, typed(ScalarKind::i32)), std::nullopt);
}

TEST(StoredAs, TakesListsElementByElementAndLeavesOthersAlone) {
  const Value list = Value::List{std::int64_t{1}, 2.0};
  expect_same(stored_as(list, typed(ScalarKind::i32, Shape::list)),
              Value(Value::List{std::int32_t{1}, std::int32_t{2}}));
  expect_same(stored_as(list, typed(ScalarKind::f32, Shape::vector)), Value(Value::Vector{1, 2}));
  expect_same(stored_as(Value::List{1.5}, typed(ScalarKind::i32, Shape::list)), std::nullopt);
  expect_same(stored_as("x", typed(ScalarKind::string)), Value("x"));
  expect_same(stored_as({}, typed(ScalarKind::i32)), Value());
}

}  // namespace
}  // namespace braid::columnar
