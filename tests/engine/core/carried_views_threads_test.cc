// SPDX-License-Identifier: Apache-2.0
// Statements on views that are carried across commits, flushes and transactions.
#include <array>
#include <atomic>
#include <map>
#include <random>
#include <thread>

#include "base/env/real.h"
#include "braid/cross_modal.h"
#include "support/graph_fixture.h"

namespace braid::graph_test {
namespace {

class StatementsOnCarriedViews : public testing::Test {
 protected:
  void SetUp() override {
    reading_.language = writing_.language = Language::kCypher;
    engine::CoreOptions options;
    options.memory_state = true;  // RocksDB is built without ThreadSanitizer
    options.query.batch_rows = 16;
    auto made = engine::GraphCore::init(env::real_env(), scratch_.path("g"), kSchema, {}, options);
    ASSERT_GOOD(made);
    core_ = *std::move(made);
    graph_.emplace(handle_of(*core_));
  }
  /// Item 0 is linked to `leaves` others.
  void load_star(int items, int leaves) {
    std::string text;
    for (int i = 0; i < items; ++i) text += item(std::to_string(i), i);
    for (int i = 1; i <= leaves; ++i) text += link("0", std::to_string(i));
    ASSERT_GOOD(graph_->load(rows_of(text), {}));
    ASSERT_GOOD(graph_->optimize({}));
  }
  static std::string between(int from, int to, std::string_view rest) {
    return fmt::format("MATCH (a:Item {{slug: '{}'}}), (b:Item {{slug: '{}'}}) {}", from, to, rest);
  }
  static std::int64_t number_in(const Result<QueryResult>& result) {
    EXPECT_GOOD(result);
    return result ? *result->rows.at(0).at(0).as<std::int64_t>() : -1;
  }
  std::int64_t ask(std::string_view text) {
    return number_in(graph_->read()->query(text, {}, reading_));
  }

  QueryOptions reading_;
  MutateOptions writing_;
  ScratchDirectory scratch_;
  std::shared_ptr<engine::GraphCore> core_;
  std::optional<Graph> graph_;
};

struct LinkModel {
  std::map<int, int> counts;
  std::vector<std::pair<int, int>> links;

  std::map<std::string, std::int64_t> answers() const {
    std::int64_t large = 0;
    std::int64_t paths = 0;
    std::int64_t ends = 0;
    std::int64_t triangles = 0;
    for (const auto& [slug, count] : counts) large += count > 1000 ? count : 0;
    for (const auto& first : links) {
      for (const auto& second : links) {
        if (&first == &second || first.second != second.first) continue;
        ++paths;
        ends += counts.at(second.second);
        for (const auto& third : links)
          triangles += &third != &first && &third != &second &&
                               third == std::pair(first.first, second.second)
                           ? 1
                           : 0;
      }
    }
    return {{"MATCH (n:Item) RETURN count(*)", std::ssize(counts)},
            {"MATCH (n:Item) WHERE n.count > 1000 RETURN sum(n.count)", large},
            {"MATCH ()-[:Link]->()-[:Link]->() RETURN count(*)", paths},
            {"MATCH ()-[:Link]->()-[:Link]->(c) RETURN sum(c.count)", ends},
            {"MATCH (a)-[:Link]->()-[:Link]->(c), (a)-[:Link]->(c) RETURN count(*)", triangles}};
  }
};

TEST_F(StatementsOnCarriedViews, EqualTheModelInsideAndAfterTransactions) {
  load_star(20, 19);
  LinkModel model;
  for (int i = 0; i < 20; ++i) model.counts[i] = i;
  for (int i = 1; i < 20; ++i) model.links.emplace_back(0, i);
  std::mt19937 random(1);  // NOLINT(bugprone-random-generator-seed): the test is repeatable
  const auto change = [&]() -> std::string {
    const auto a = static_cast<int>(random() % 24);
    const auto b = static_cast<int>(random() % 24);
    const auto choice = random() % 24;
    if (choice < 2 || !model.counts.contains(a))
      return fmt::format("MERGE (n:Item {{slug: '{}'}}) SET n.count = {}", a,
                         model.counts[a] = 100 * b);
    if (choice == 2) {
      model.counts.erase(a);
      std::erase_if(model.links,
                    [a](const auto& each) { return each.first == a || each.second == a; });
      return between(a, a, "DETACH DELETE a");
    }
    if (choice < 6 && !model.links.empty()) {
      const auto ends = model.links[random() % model.links.size()];
      std::erase(model.links, ends);
      return between(ends.first, ends.second, "MATCH (a)-[r:Link]->(b) DELETE r");
    }
    if (model.counts.contains(b)) model.links.emplace_back(a, b);
    return between(a, b, "CREATE (a)-[:Link]->(b)");
  };
  for (int round = 0; round < 24; ++round) {
    const LinkModel before = model;
    auto transaction = CrossModalTransaction::begin(*graph_, writing_);
    for (int i = 1; i <= 12; ++i) {
      ASSERT_GOOD(transaction->execute(change()));
      if (i % 6 != 0) continue;
      for (const auto& [text, answer] : model.answers())
        ASSERT_EQ(number_in(transaction->execute(text)), answer) << text;
    }
    if (round % 5 == 4) {
      model = before;
    } else {
      ASSERT_GOOD(transaction->commit());
    }
    if (round % 8 == 7) {
      ASSERT_GOOD(graph_->optimize({}));
    }
    for (const auto& [text, answer] : model.answers()) ASSERT_EQ(ask(text), answer) << text;
  }
}

TEST_F(StatementsOnCarriedViews, MergingAnEdgeOfAHubReadsOnlyItsOtherEnd) {
  load_star(1010, 1000);
  for (const int leaf : {1001, 1003}) {  // without views, and with them
    std::vector<CrossModalTransaction> open;
    for (const int to : {leaf, leaf + 1, leaf}) {
      open.push_back(*CrossModalTransaction::begin(*graph_, writing_));
      ASSERT_GOOD(open.back().execute(between(0, to, "MERGE (a)-[:Link]->(b)")));
    }
    EXPECT_EQ(core_->views().made() == 0, leaf == 1001);
    EXPECT_GOOD(open[0].commit());
    EXPECT_GOOD(open[1].commit());
    EXPECT_FALSE(open[2].commit().ok());
    EXPECT_EQ(ask("MATCH (:Item {slug: '0'})-[:Link]->(b) RETURN count(DISTINCT b)"), leaf + 1);
  }
}

TEST_F(StatementsOnCarriedViews, ConcurrentReadersSeeWholeCommits) {
  load_star(200, 199);
  std::atomic<bool> is_done{false};
  std::array<std::thread, 3> readers;
  for (std::thread& reader : readers) {
    reader = std::thread([&] {
      while (!is_done) {
        const auto snapshot = graph_->read();
        EXPECT_EQ(number_in(snapshot->query("MATCH (:Item)-[:Link]->(b) RETURN sum(b.count)", {},
                                            reading_)),
                  number_in(snapshot->query("MATCH (n:Item) RETURN sum(n.count)", {}, reading_)));
        std::this_thread::yield();
      }
    });
  }
  for (int i = 1; i <= 60; ++i) {
    const std::string replace =
        fmt::format("DETACH DELETE b CREATE (a)-[:Link]->(:Item {{slug: 'n{}', count: 1000}})", i);
    EXPECT_GOOD(graph_->execute(between(0, i, replace), {}, writing_));
  }
  is_done = true;
  for (std::thread& reader : readers) reader.join();
}

}  // namespace
}  // namespace braid::graph_test
