// SPDX-License-Identifier: Apache-2.0
// What a query may hold, answer and take, whoever of its operators it is that does.
#include <memory>
#include <optional>
#include <string>

#include <gtest/gtest.h>

#include "base/env/env.h"
#include "query/lang/gq/compile.h"
#include "query/runtime/run_query.h"
#include "query/runtime/slow_clock.h"
#include "query/runtime/small_graph.h"
#include "support/sim_time.h"

namespace braid::query_test {
namespace {

constexpr std::size_t kItems = 100;
constexpr std::size_t kTextBytes = 10'000;

/// Each with a text so long that one for each of a batch of matches is much more than all of them.
SmallGraph items() {
  SmallGraph graph;
  for (const auto& type : schema()->node_types()) graph[type.id];
  for (const auto& type : schema()->edge_types()) graph[type.id];
  const schema::NodeType& item = *schema()->node_type("Item");
  for (std::size_t i = 0; i < kItems; ++i) {
    Row row{"k" + std::to_string(i), {}, {}, std::vector<Value>(item.properties.size())};
    row.values[0] = row.id;
    for (std::size_t p = 0; p < item.properties.size(); ++p) {
      if (item.properties[p].name == "text") row.values[p] = std::string(kTextBytes, 'a');
    }
    graph[item.id].push_back(std::move(row));
  }
  return graph;
}

struct Settings : runtime::Options {
  datum::Budget::Limits limits;
  std::uint64_t rows_max = 0;
};

/// What a read of items $a and $b fails with, if it does.
std::optional<Error> fault_of(const std::string& text, const Settings& options,
                              const env::Clock& clock) {
  const auto query = gq::compile("query q() { " + text + " }", "", *schema());
  if (!query) return query.error();
  Chance chance(1);
  const SmallWorld world(items(), chance);
  const table::Image image = world.image();
  exec::Views views;
  const runtime::Request request{clock, {}, options, options.limits, options.rows_max};
  const auto answer = run_query(std::get<ir::ReadQuery>(query->query), {}, request, image, views);
  if (answer) return std::nullopt;
  return answer.error();
}

/// The limit that it hits: "" if none.
std::string limit_hit(const std::string& text, const Settings& options,
                      const env::Clock& clock = env::real_env().clock) {
  const std::optional<Error> fault = fault_of(text, options, clock);
  if (!fault) return "";
  const std::string* const resource = fault->detail("resource");
  return resource == nullptr ? to_string(*fault) : *resource;
}

constexpr const char* kPairs = "match { $a: Item  $b: Item  $a.@id = $b.@id } ";
constexpr const char* kId = "return { $a.@id }";

TEST(QueryLimits, WhoeverKeepsRowsAsksForItsMemory) {
  Settings small;
  small.limits.memory_bytes = 3'000;
  small.switches.use_keys = false;  // pairs are joined
  Settings large;
  for (const std::string results :
       {kId, "return distinct { $a.@id }", "return { $a.@id } order { $a.@id desc }",
        "return { $a.@id, count($a) }", "return { count(distinct $a.@id) }",
        "return { collect($a.@id) }", "return { count($a) }"}) {
    EXPECT_EQ(limit_hit(kPairs + results, small), "query_memory_bytes") << results;
    EXPECT_EQ(limit_hit(kPairs + results, large), "") << results;
  }
}

// 100 times 100 matches, which need not all stand somewhere before they are collected.
TEST(QueryLimits, WhatIsCollectedCountsAsOftenAsItIsKept) {
  const std::string all = "match { $a: Item  $b: Item } return { collect(";
  const std::string rest = "$a.@id) }";
  Settings options;
  options.limits.memory_bytes = 200'000;
  EXPECT_EQ(limit_hit(all + rest, options), "query_memory_bytes");
  EXPECT_EQ(limit_hit(all + "distinct " + rest, options), "");
}

TEST(QueryLimits, TheAnswerHasNoMoreRowsThanItMay) {
  Settings options;
  options.rows_max = 5;
  const std::string all = std::string(kPairs) + kId;
  EXPECT_EQ(limit_hit(all, options), "query_rows");
  EXPECT_EQ(limit_hit(all + " limit 5", options), "");
  EXPECT_EQ(limit_hit(all + " limit 6", options), "query_rows");
  EXPECT_EQ(limit_hit(all + " offset 95", options), "");
  EXPECT_EQ(limit_hit(all + " order { $a.@id } offset 10 limit 5", options), "");
}

TEST(QueryLimits, ItEndsWhenItsTimeIsOver) {
  Settings options;
  options.batch_rows = 2;
  options.limits.time_ms = 30;
  const std::string all = std::string(kPairs) + kId;
  EXPECT_EQ(limit_hit(all, options, SlowClock()), "query_time_ms");
  options.limits.time_ms = 10'000;
  EXPECT_EQ(limit_hit(all, options, SlowClock()), "");
}

constexpr const char* kAllPairs = "match { $a: Item  $b: Item } ";

TEST(QueryLimits, TheLastSortIsWorkThatTheClockSees) {
  Settings options;
  options.batch_rows = 100;
  options.limits.time_ms = 1'000'000;  // without one, nobody looks at the clock
  const std::string ordered = std::string(kAllPairs) + kId + " order { $a.@id desc }";
  const SlowClock first_of_all;
  EXPECT_EQ(limit_hit(ordered + " limit 1", options, first_of_all), "");
  const std::int64_t without_sorting = first_of_all.looks();
  const SlowClock all;
  EXPECT_EQ(limit_hit(ordered, options, all), "");
  // 100 pieces are sorted, and merged in as many steps.
  EXPECT_GT(all.looks(), without_sorting + 150);
}

/// Says how many matches have such a value.
std::string count_of(const std::string& value) { return "return { count(" + value + ") }"; }

TEST(QueryLimits, WhatFunctionsMakeOfOneBatchCountsWhileItIsMade) {
  Settings options;
  options.limits.memory_bytes = kItems * kTextBytes / 5;  // a batch can end with its fragment
  Settings in_parts = options;
  in_parts.batch_rows = 5;
  for (const std::string value : {"lower($a.text)", "length(upper($a.text))", "[lower($a.text)]",
                                  "coalesce(lower($a.text), \"\")"}) {
    const std::string text = kPairs + count_of(value);
    const auto fault = fault_of(text, options, env::real_env().clock);
    ASSERT_TRUE(fault) << value;
    const std::string* const actual = fault->detail("actual");
    ASSERT_NE(actual, nullptr) << to_string(*fault);
    EXPECT_LT(std::stoull(*actual), options.limits.memory_bytes + 2 * kTextBytes) << value;
    EXPECT_EQ(limit_hit(text, in_parts), "") << value;  // no longer than its batch is there
  }
}

TEST(QueryLimits, LongTextsOfOneBatchAreWorkThatTheClockSees) {
  Settings options;
  options.switches.memoize = false;  // otherwise each item is computed only once
  options.limits.time_ms = 1'000'000;
  const SlowClock plain;
  EXPECT_EQ(limit_hit(kAllPairs + count_of("$a.text"), options, plain), "");
  // 100 MB of text take about 100 more looks.
  options.limits.time_ms = static_cast<std::uint64_t>(plain.looks()) + 50;
  const std::string cells = "return { $a.text }";
  for (const std::string& text :
       {count_of("lower($a.text)"), count_of("length($a.text)"),
        count_of("substring($a.text, 9000)"), count_of("$a.text contains \"b\""), cells}) {
    EXPECT_EQ(limit_hit(kAllPairs + text, options, SlowClock()), "query_time_ms") << text;
  }
}

TEST(QueryLimits, OfRowsBeyondTheLimitNothingIsMade) {
  Settings options;
  options.limits.memory_bytes = 30 * kTextBytes;
  options.rows_max = 50;
  const std::string texts = "return { $a.text }";
  const std::string made = "return { lower($a.text) }";
  EXPECT_EQ(limit_hit(kAllPairs + texts, options), "query_rows");
  EXPECT_EQ(limit_hit(kPairs + made + " limit 5", options), "");
  options.rows_max = 0;
  EXPECT_EQ(limit_hit(kPairs + texts, options), "query_memory_bytes");
}

// With so little time for each, all would fail for ever.
TEST(QueryLimits, WhatAQueryHasNoTimeToMakeIsThereForTheNext) {
  const auto query =
      gq::compile("query q() { match { $a link $b } return { count($b) } }", "", *schema());
  ASSERT_TRUE(query.ok()) << to_string(query.error());
  Chance chance(1);
  const SmallWorld world(items(), chance);
  const table::Image image = world.image();
  env::ManualClock manual;
  env::ManualWorkers workers(manual);
  exec::Views views(&workers);
  const auto read = [&](std::uint64_t time_ms) {
    const SlowClock clock;
    runtime::Request request{clock};
    request.limits.time_ms = time_ms;
    return run_query(std::get<ir::ReadQuery>(query->query), {}, request, image, views);
  };
  std::uint64_t time_ms = 1;
  std::size_t steps = 0;
  while (!read(time_ms) && steps == 0) {
    steps = workers.run_until_idle();
    ++time_ms;
  }
  EXPECT_GT(steps, 0U);

  const std::uint64_t made = views.made();
  EXPECT_TRUE(read(0).ok());
  EXPECT_EQ(views.made(), made);
}

}  // namespace
}  // namespace braid::query_test
