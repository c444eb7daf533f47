// SPDX-License-Identifier: Apache-2.0
// The label bitmaps, edge selections, value indexes and member columns of a schemaless graph:
// against a model, and by the work that they take.
#include <random>
#include <set>
#include <thread>

#include "base/env/env.h"
#include "engine/core/snapshot_core.h"
#include "query/runtime/schemaless/derived_views.h"
#include "query/statements/fixture.h"
#include "storage/index/edge_census.h"

namespace braid::graph_test {
namespace {

/// Every view is built at its first use.
constexpr runtime::Options kViewsAtOnce = {
    .batch_rows = 7, .rows_per_lookup = 1e9, .threads = 2, .morsel_work = 64};

class DerivedViews : public testing::TestWithParam<unsigned> {
 protected:
  struct Node {
    std::set<char> labels;
    /// As JSON and as Cypher.
    std::string value;
  };
  struct Edge {
    int source = 0;
    char type = 'R';
    int target = 0;
  };
  struct Model {
    ReadAt at = {};
    std::map<int, Node> nodes = {};
    std::map<int, Edge> edges = {};
  };

  void open(const runtime::Options& query) {
    engine::CoreOptions options;
    options.query = query;
    core_ = *engine::GraphCore::in_memory(env::real_env(), "schemaless", options);
    graph_ = engine::handle_of(*core_);
  }
  void write(const Model& model, const std::string& text) {
    auto options = in_cypher<MutateOptions>();
    options.branch = model.at.branch;
    ASSERT_EQ(run(*graph_, text, {}, options), "") << text;
  }
  std::string read(const Model& model, const std::string& text) const {
    const auto result = graph_->read(model.at)->query(text, {}, in_cypher<QueryOptions>());
    return result ? json_of(*result) : to_string(result.error());
  }
  std::uint64_t work_of(const std::string& text, const std::string& expected) const {
    const auto total = [this] {
      const runtime::Counters work = core_->queried();
      return work.rows_scanned + work.keys_looked_up + work.edges_followed;
    };
    const std::uint64_t before = total();
    EXPECT_EQ(read({}, text), expected) << text;
    return total() - before;
  }

  template <class Map>
  int any_of(const Map& rows) {
    return std::next(rows.begin(), static_cast<std::ptrdiff_t>(random_() % rows.size()))->first;
  }
  char any_label() { return "ABC"[random_() % 3]; }
  std::string any_value() {
    return std::array{"1", "1", "2", "2.5", "null", "\"1\"", "\"\"", "true", "[1]"}[random_() % 9];
  }
  std::string new_node(Model& model) {
    const Node& node = model.nodes[++keys_] = {{any_label(), any_label()}, any_value()};
    return fmt::format("CREATE (n{0}:{1}:{2} {{k: {0}, v: {3}}}) ", keys_, *node.labels.begin(),
                       *node.labels.rbegin(), node.value);
  }
  Edge new_edge(Model& model) {
    return model.edges[++keys_] = {any_of(model.nodes), "RS"[random_() % 2], any_of(model.nodes)};
  }
  Model fill() {
    Model model;
    std::string text;
    for (int i = 0; i < 70; ++i) text += new_node(model);
    for (int i = 0; i < 300; ++i) {
      const Edge edge = new_edge(model);
      text += fmt::format("CREATE (n{})-[:{} {{k: {}}}]->(n{}) ", edge.source, edge.type, keys_,
                          edge.target);
    }
    write(model, text);
    return model;
  }

  /// Changes the model, and returns the statement that does the same.
  std::string change(Model& model) {
    const int key = any_of(model.nodes);
    const std::string match = fmt::format("MATCH (n {{k: {}}}) ", key);
    const char label = any_label();
    switch (random_() % 8) {
      case 0: return new_node(model);
      case 1: model.nodes[key].labels.insert(label); return match + "SET n:" + label;
      case 2: model.nodes[key].labels.erase(label); return match + "REMOVE n:" + label;
      case 3: return match + "SET n.v = " + (model.nodes[key].value = any_value());
      case 4:
        model.nodes.erase(key);
        std::erase_if(model.edges, [key](const auto& edge) {
          return edge.second.source == key || edge.second.target == key;
        });
        return match + "DETACH DELETE n";
      case 5:
        return fmt::format("MATCH ()-[e {{k: {}}}]->() DELETE e",
                           model.edges.extract(any_of(model.edges)).key());
      default: break;
    }
    const Edge edge = new_edge(model);
    return fmt::format("MATCH (a {{k: {}}}), (b {{k: {}}}) CREATE (a)-[:{} {{k: {}}}]->(b)",
                       edge.source, edge.target, edge.type, keys_);
  }

  /// Queries, each with its answer.
  static std::vector<std::pair<std::string, std::string>> questions(const Model& model) {
    const auto has = [&](int node, char label) {
      return model.nodes.at(node).labels.contains(label);
    };
    std::array<std::string, 4> rows;
    for (const auto& [key, node] : model.nodes) {
      if (has(key, 'A') || has(key, 'C'))
        rows[0] += fmt::format("[{},{},{}]", key, node.value, has(key, 'B'));
      if (has(key, 'B') && node.value == "1") rows[1] += fmt::format("[{}]", key);
    }
    int ends = 0;
    for (const auto& [key, edge] : model.edges) {
      if (edge.type == 'R' && has(edge.source, 'A') && has(edge.target, 'B'))
        rows[2] += fmt::format("[{},{},{}]", key, edge.source, model.nodes.at(edge.target).value);
      if (has(edge.source, 'A') && has(edge.source, 'B') && has(edge.target, 'C'))
        rows[3] += fmt::format("[{}]", key);
      for (const int end : std::set{edge.source, edge.target})
        ends += edge.type == 'S' && has(end, 'C') ? 1 : 0;
    }
    return {{"MATCH (n:A|C) RETURN n.k, n.v, n:B ORDER BY n.k", rows[0]},
            {"UNWIND [1.0] AS v MATCH (n:B {v: v}) RETURN n.k ORDER BY n.k", rows[1]},
            {"MATCH (a:A)-[e:R]->(b:B) RETURN e.k, a.k, b.v ORDER BY e.k", rows[2]},
            {"MATCH (:A:B)-[e]->(:C) RETURN e.k ORDER BY e.k", rows[3]},
            {"MATCH (n) RETURN sum(COUNT { (n)-[:S]-(:C) })", fmt::format("[{}]", ends)}};
  }
  void expect_model(const Model& model) const {
    for (const auto& [text, answer] : questions(model))
      EXPECT_EQ(read(model, text), answer) << text;
  }
  Model at_commit(Model model) const {
    model.at.commit = *graph_->resolve(model.at.branch);
    return model;
  }

  std::mt19937 random_{1};  // NOLINT(bugprone-random-generator-seed): the tests are repeatable
  int keys_ = 0;
  std::shared_ptr<engine::GraphCore> core_;
  std::optional<Graph> graph_;
};

TEST_P(DerivedViews, EqualTheModelInWritesOnBranchesAndAtPastCommits) {
  const int shuffled =
      GTEST_FLAG_GET(shuffle) ? testing::UnitTest::GetInstance()->random_seed() : 0;
  random_.seed(GetParam() + 10 * static_cast<unsigned>(shuffled));
  open(GetParam() == 0 ? runtime::Options() : kViewsAtOnce);
  std::vector<Model> heads{fill()};
  std::vector<Model> commits;
  for (int step = 0; step < 50 && !HasFailure(); ++step) {
    if (step % 20 == 9) {
      heads.push_back(heads.front());
      heads.back().at.branch = fmt::format("b{}", step);
      ASSERT_TRUE(graph_->create_branch(heads.back().at.branch).ok());
    }
    ASSERT_TRUE(random_() % 8 != 0 || graph_->optimize().ok());
    Model& head = heads[random_() % heads.size()];
    const std::string update = change(head);
    const auto [text, answer] = questions(head)[random_() % 5];
    auto options = in_cypher<MutateOptions>();
    options.branch = head.at.branch;
    EXPECT_EQ(run(*graph_, update + " WITH count(*) AS done " + text, {}, options), answer)
        << update << ' ' << text;
    commits.push_back(at_commit(head));
    if (random_() % 2 == 0)
      expect_model(random_() % 4 == 0 ? commits[random_() % commits.size()] : head);
  }
}
INSTANTIATE_TEST_SUITE_P(Seeds, DerivedViews, testing::Values(0U, 1U));

TEST_F(DerivedViews, ThreadsBuildAndDeriveThemAtOnce) {
  open(kViewsAtOnce);
  Model head = fill();
  ASSERT_TRUE(graph_->optimize().ok());
  std::vector<std::jthread> readers;
  for (int i = 0; i < 6; ++i) {
    write(head, change(head));
    for (int copy = 0; copy < 2; ++copy)
      readers.emplace_back([this, model = at_commit(head)] { expect_model(model); });
  }
}

TEST_F(DerivedViews, LabelsThatDifferAfterTheLengthOfAnIndexKeyStayApart) {
  open(kViewsAtOnce);
  const std::string name(300, 'L');
  write({},
        fmt::format("CREATE (a:{0}1)-[:{0}1]->(b:{0}2), (a)-[:{0}2]->(b), (b)-[:{0}1]->(b)", name));
  ASSERT_TRUE(graph_->optimize().ok());

  EXPECT_EQ(read({}, fmt::format("MATCH (:{0}1|X)-[:{0}1]->(:{0}2|X) RETURN count(*)", name)),
            "[1]");
}

// I10
TEST_F(DerivedViews, ACensusReadsOneRowOfEachShapeAndThenOnlyChangedRows) {
  open({});
  write({},
        "CREATE (t:Topic) WITH t UNWIND range(1, 1400) AS k "
        "CREATE (:Note {k: [k, 'k'][k % 2]})-[:ON {k: k}]->(t)");
  ASSERT_TRUE(graph_->optimize().ok());
  const auto work = [this] {
    const auto snapshot = *core_->snapshot("main", nullptr);
    const runtime::Source source = snapshot->source();
    const exec::DerivedViews views(source, table::go_on);
    const TableId nodes = source.image.schema().node_types()[0].id;
    const auto rows = views.get<index::RowCensus>(views.row_census(source.image, nodes, ""));
    const auto edges = views.get<index::EdgeCensus>(views.edge_census(source.image, {}));
    return std::pair((*rows)->rows_read, (*edges)->steps);
  };
  const std::string add = "MATCH (t:Topic) CREATE (:Note {other: 1})-[:ON]->(t)";

  EXPECT_EQ(work().first, 3U);
  write({}, add);
  EXPECT_EQ(work().first, 1U);
  write({}, add);
  EXPECT_LT(work().second, 10U);
  EXPECT_EQ(read({}, "CALL apoc.meta.stats() YIELD nodeCount, relCount, propertyKeyCount RETURN *"),
            "[1403,2,1402]");
}

TEST_F(DerivedViews, UnderRowRulesAHubIsReadThroughThemAfterEachCommit) {
  open({});
  write({},
        "CREATE (h:Hub {k: 0}) WITH h UNWIND range(1, 900) AS k "
        "CREATE (h)-[:HAS]->(:Note {k: k}), (h)-[:OTHER]->(h)");
  ASSERT_TRUE(graph_->optimize().ok());
  Caller caller;
  caller.rows = std::make_shared<RowPolicy>(RowPolicy{{{"Note", "row.k > 100"}}});
  Graph restricted = *graph_->as(std::make_shared<Caller>(caller));
  for (int i = 0; i < 3; ++i) {
    write({}, "CREATE (:Log)");
    const std::uint64_t before = core_->queried().edges_followed;
    EXPECT_EQ(run(restricted, "MATCH (:Hub {k: 0})-[:HAS]->(n) RETURN min(n.k)"), "[101]");
    // Single lookups would also meet the edges of the other type.
    EXPECT_EQ(core_->queried().edges_followed - before, 800U);
  }
}

TEST_F(DerivedViews, AQueryReadsNoRowsOfOtherLabelsAndTypes) {
  open({});
  write({},
        "CREATE (h:Hub {k: 0}) WITH h UNWIND range(1, 700) AS k "
        "CREATE (h)<-[:IN]-(:Note {k: k})-[:ON]->(:Topic {k: k})");
  write({}, "MATCH (h:Hub), (t:Topic {k: 7}) CREATE (t)-[:IN]->(h)");
  ASSERT_TRUE(graph_->optimize().ok());
  EXPECT_LE(work_of("MATCH (:Note {k: 5})-[:ON*0..]->(t:Topic) RETURN t.k", "[5]"), 8U);
  EXPECT_EQ(work_of("MATCH (t:Topic) RETURN sum(t.k)", "[245350]"), 700U);
  const std::string topics = "MATCH (h:Hub {k: 0}) RETURN COUNT { (h)<-[:IN]-(:Topic) }";
  for (int i = 0; i < 2; ++i) work_of(topics, "[1]");

  write({}, "MATCH (n:Note {k: 9}) SET n:Topic");

  EXPECT_LE(work_of(topics, "[2]"), 4U);
}

}  // namespace
}  // namespace braid::graph_test
