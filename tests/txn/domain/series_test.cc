// SPDX-License-Identifier: Apache-2.0
// Time series against a sorted map, and what reads and retention cost.
#include "braid/series.h"

#include <cmath>
#include <numeric>

#include "engine/statements/cross_modal/staging_area.h"
#include "storage/state/keys.h"
#include "txn/commit/domain_reads.h"
#include "txn/domain/simulated_graph.h"

namespace braid::graph_test {
namespace {

using series::OnDuplicate;
using Points = std::vector<series::Point>;

struct SeriesModel {
  std::map<std::int64_t, double> points;
  std::int64_t retention_ms = 0;

  void erase(std::int64_t from, std::int64_t to) {
    points.erase(points.lower_bound(from), points.lower_bound(to));
  }
  void expire() {
    if (retention_ms != 0 && !points.empty())
      erase(INT64_MIN, points.rbegin()->first - retention_ms);
  }
  bool append(const Points& added, OnDuplicate policy) {
    SeriesModel next = *this;
    std::vector<std::int64_t> clashes;
    for (const auto& [time, value] : added) {
      double& stored = next.points.emplace(time.ms, value).first->second;
      if (stored != value && policy == OnDuplicate::kError) clashes.push_back(time.ms);
      if (policy == OnDuplicate::kReplace) stored = value;
    }
    next.expire();
    for (const std::int64_t time : clashes) {
      if (next.points.contains(time)) return false;
    }
    *this = next;
    return true;
  }
  Points in(const series::Range& range) const {
    Points found;
    for (const auto& [time, value] : points) {
      if (range.from.ms <= time && time < range.to.ms) found.push_back({{time}, value});
    }
    return found;
  }
};

std::vector<series::Window> model_windows(const Points& points, const series::Windowing& by) {
  std::map<std::int64_t, std::vector<double>> groups;
  for (const auto& [time, value] : points) {
    const double index =
        std::floor(static_cast<double>(time.ms - by.origin.ms) / static_cast<double>(by.width_ms));
    groups[by.origin.ms + (static_cast<std::int64_t>(index) * by.width_ms)].push_back(value);
  }
  std::vector<series::Window> windows;
  for (const auto& [start, all] : groups) {
    const double sum = std::accumulate(all.begin(), all.end(), 0.0);
    windows.push_back({{start},
                       all.size(),
                       sum,
                       std::ranges::min(all),
                       std::ranges::max(all),
                       sum / static_cast<double>(all.size()),
                       all.front(),
                       all.back()});
  }
  return windows;
}

Points consecutive_points(std::int64_t count) {
  Points points;
  for (std::int64_t i = 0; i < count; ++i) points.push_back({{i}, 1});
  return points;
}

TEST(Series, RandomOperationsAround1970AgreeWithASortedMap) {
  SimulatedGraph g;
  env::SeededRandom random(43);
  const auto below = [&](std::uint64_t end) {
    return static_cast<std::int64_t>(random.u64() % end);
  };
  const series::Id ids[] = {{"a"}, {"a", "Item:1"}, {"a", "Item:11"}, {"b", "Item:1"}};
  SeriesModel models[4];
  for (int step = 0; step < 600; ++step) {
    SCOPED_TRACE(step);
    const series::Id& id = ids[step % 4];
    SeriesModel& model = models[step % 4];
    const std::int64_t from = below(400) - 220;
    const series::Range range{{from}, {from + below(300)}};
    if (const std::int64_t choice = below(20); choice < 14) {
      Points added;
      for (auto n = below(40); n > 0; --n)
        added.push_back({{below(400) - 200}, static_cast<double>(below(5) - 2)});
      const auto policy = static_cast<OnDuplicate>(below(3));
      ASSERT_EQ(
          code_of(g.commit(series::append(id, added, policy))),
          model.append(added, policy) ? std::nullopt : std::optional(ErrorCode::key_conflict));
    } else if (choice < 17) {
      ASSERT_GOOD(g.commit(series::remove(id, range)));
      model.erase(range.from.ms, range.to.ms);
    } else if (choice < 19) {
      model.retention_ms = below(2) * below(400);
      model.expire();
      ASSERT_GOOD(g.commit(series::retain(id, static_cast<std::uint64_t>(model.retention_ms))));
    } else {
      ASSERT_GOOD(g.commit(series::remove(id)));
      ASSERT_GOOD(g.graph.cleanup());
      model = {};
    }
    const Points all = model.in({});
    const series::Windowing by{1 + below(60), {below(100) - 50}};
    ASSERT_EQ(*series::range(g.now(), id), all);
    ASSERT_EQ(*series::windows(g.now(), id, by, range), model_windows(model.in(range), by));
    const series::Info info = series::stat(g.now(), id)->value_or(series::Info{});
    ASSERT_EQ(info.points, all.size());
    ASSERT_TRUE(all.empty() || (info.first == all.front().time && info.last == all.back().time));
  }
  EXPECT_EQ(findings_of(g.graph.verify()), "");
}

TEST(Series, AReadScansOnlyItsRangeAndCleanupErasesExpiredPoints) {
  SimulatedGraph g;
  const std::string prefix = state::domain_prefix("series");
  const auto entries_between = [&](const std::string& from, const std::string& to) {
    int count = 0;
    EXPECT_GOOD(
        (*g.core->root())->view().scan(from, prefix, [&](std::string_view key, std::string_view) {
          count += key < to ? 1 : 0;
          return true;
        }));
    return count;
  };
  const auto entries_scanned = [&](std::int64_t from, std::int64_t to) {
    const auto root = *g.core->root();
    commit::DomainReads reads{root->position, {}};
    const DomainRequest read{
        "series",
        "range",
        "s",
        {{"node", "from", "to", "limit"}, {"", DateTime{from}, DateTime{to}, std::uint64_t{0}}}};
    EXPECT_GOOD(engine::read_recorded(domain::registered(), root->view(), read, reads));
    int count = 0;
    for (const auto& range : reads.domains["series"].ranges)
      count += entries_between(range.first, range.second);
    return count;
  };
  ASSERT_GOOD(g.commit(series::append({"s"}, consecutive_points(2'000))));
  EXPECT_EQ(entries_scanned(1'000, 1'010), 10);
  ASSERT_GOOD(g.commit(series::retain({"s"}, 99)));
  EXPECT_EQ(entries_scanned(0, 5'000), 100);
  ASSERT_GOOD(g.graph.cleanup());
  EXPECT_EQ(entries_between(prefix, "\xFF"), 100 + 2);
}

TEST(Series, APointInTheFutureDoesNotExpireCurrentOnes) {
  SimulatedGraph g;
  ASSERT_GOOD(g.commit(series::retain({"s"}, 1'000)));
  ASSERT_GOOD(g.commit(series::append_now({"s"}, 1)));
  ASSERT_GOOD(g.commit(series::append({"s"}, {{series::kTimeMax, 2}})));
  EXPECT_EQ(*series::range(g.now(), {"s"}),
            (Points{{{g.machine.clock.now_ms()}, 1}, {series::kTimeMax, 2}}));
}

TEST(Series, ValuesTimesAndWindowsOutOfRangeAreRefused) {
  SimulatedGraph g;
  EXPECT_EQ(code_of(g.commit(series::append({"s"}, {{{0}, std::nan("")}}))), ErrorCode::type_error);
  EXPECT_EQ(code_of(g.commit(series::append({"s"}, {{{INT64_MAX}, 1}}))), ErrorCode::type_error);
  EXPECT_EQ(code_of(series::windows(g.now(), {"s"}, {0})), ErrorCode::bad_request);
  ASSERT_GOOD(g.commit(series::append({"s"}, {{series::kTimeMin, 1}})));
  EXPECT_EQ(series::range(g.now(), {"s"}, {{INT64_MIN}, {INT64_MAX}})->size(), 1U);
}

}  // namespace
}  // namespace braid::graph_test
