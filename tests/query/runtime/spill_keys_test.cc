// SPDX-License-Identifier: Apache-2.0
#include <limits>

#include <gtest/gtest.h>

#include "base/temporal/iso.h"
#include "query/datum/compare.h"
#include "query/datum/point.h"
#include "query/datum/temporal.h"
#include "query/runtime/spill/record.h"
namespace braid::runtime::spill {
namespace {

std::vector<Datum> scalars() {
  using Limits = std::numeric_limits<double>;
  using temporal::Kind;
  std::vector<Datum> all = {Datum(), Datum::boolean(false), Datum::boolean(true),
                            Datum::natural(std::uint64_t{1} << 63U), Datum::natural(UINT64_MAX)};
  for (const std::int64_t bits : {INT64_MIN, -1L, 0L, 1L, 256L, (1L << 53U) + 1, INT64_MAX}) {
    for (const Type type : {Type::integer, Type::node, Type::edge})
      all.push_back(Datum::packed(type, bits));
  }
  for (const double real : {-Limits::infinity(), -0x1p63, -1.0, -0.0, 0.0, Limits::denorm_min(),
                            0.5, 0x1p53, 0x1p63, 0x1p64, Limits::quiet_NaN(), -Limits::quiet_NaN()})
    all.push_back(Datum::real(real));
  for (const std::string& text : {std::string(), std::string(1, '\0'), std::string("a"),
                                  std::string("a\0", 2), std::string("a\1"), std::string("é")}) {
    for (const Type type : {Type::string, Type::bytes}) all.push_back(Datum::string(text, type));
  }
  for (const Kind kind :
       {Kind::date, Kind::local_time, Kind::time, Kind::local_date_time, Kind::date_time}) {
    for (const temporal::Moment& moment : {temporal::Moment{kind, -1, 1},
                                           {kind, 0, 0},
                                           {kind, 0, 1},
                                           {kind, 0, 1'000'000},
                                           {kind, 0, 3'600'000'000'000, {3'600}},
                                           {kind, 0, 3'600'000'000'000, {3'600, "Europe/Paris"}}})
      all.push_back(datum::from_temporal(temporal::project(moment, kind)));
  }
  for (const char* const text : {"-P1D", "PT0S", "PT24H", "P1D", "P1M"})
    all.push_back(*datum::from_temporal(temporal::parse_duration(text)));
  for (const auto system : {PointValue::System::kWgs84, PointValue::System::kCartesian}) {
    for (const double x : {-1.0, -0.0, 0.0, 2.0}) all.push_back(datum::from_point({system, x, -x}));
  }
  return all;
}

TEST(SpillKeys, AnyTwoValuesThenTheirKeysHaveTheOrderOfTheValues) {
  std::vector<Datum> values = scalars();
  for (const Datum& one : scalars()) {
    values.insert(values.end(), {Datum::list({one}), Datum::list({Datum::list({}), one}),
                                 Datum::map({{"b", one}}), Datum::map({{"a", one}, {"c", {}}})});
  }
  const Datum node = Datum::packed(Type::node, 1);
  values.insert(values.end(), {Datum::list({}), Datum::map({}), Datum::path({node}),
                               Datum::path({node, Datum::packed(Type::edge, 0), node})});
  std::vector<std::string> keys(values.size());
  for (std::size_t i = 0; i < values.size(); ++i) append_key(values[i], keys[i]);

  for (std::size_t i = 0; i < values.size(); ++i) {
    for (std::size_t j = 0; j < values.size(); ++j) {
      ASSERT_EQ(keys[i] <=> keys[j], datum::order(values[i], values[j])) << i << ' ' << j;
      ASSERT_EQ(keys[i].starts_with(keys[j]), keys[i] == keys[j]) << i << ' ' << j;
    }
  }
}

}  // namespace
}  // namespace braid::runtime::spill
