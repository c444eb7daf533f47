// SPDX-License-Identifier: Apache-2.0
// A restricted handle answers exactly as a second graph that holds only the visible rows. The test
// decides what is visible in plain C++.
#include <map>
#include <random>
#include <set>
#include <span>

#include "engine/row_security/fixture.h"

namespace braid::rows_test {
namespace {

constexpr const char* kLibrary = R"(
node Doc { name: String @key owner: String? rank: I64 @index code: String @unique
           body: String @fulltext place: Vector(2) @index }
node Tag { name: String @key }
edge Cites: Doc -> Doc @transitive { level: I64 @index }
edge Has: Doc -> Tag
)";
constexpr unsigned kDocs = 24;

Lines queries(bool is_typed) {
  Lines all = {
      // Lookups come first, before a scan has built the views of the tables.
      "UNWIND range(0, 23) AS i MATCH (d:Doc {name: 'd' + toString(i)}) RETURN d.name, d.owner",
      "UNWIND range(0, 9) AS i MATCH (d:Doc {code: 'c' + toString(i)}) RETURN d.name",
      "MATCH (d:Doc {rank: 3}) RETURN d.name", "MATCH (:Tag {name: 't'})<-[:Has]-(d) RETURN d.name",
      "MATCH (d:Doc {name: 'd1'})-[c:Cites]-(e) RETURN c.level, e.name",
      "MATCH (a)-[c:Cites {level: 1}]->(b) RETURN a.name, b.name",
      "MATCH (d:Doc) RETURN d.rank ORDER BY d.rank DESC LIMIT 4", "MATCH (n) RETURN count(*)",
      "MATCH (d:Doc) RETURN count(*), sum(d.rank), min(d.code)",
      "MATCH ()-[c:Cites]->() RETURN count(*)", "MATCH ()-[c:Has]->() RETURN count(c)",
      "MATCH (a:Doc)-[:Cites]->(b)-[:Cites]->(c) RETURN count(*)",
      "MATCH (a:Doc)-[:Cites]-(b)-[:Cites]-(c)-[:Cites]-(a) RETURN count(*)",
      "MATCH (d:Doc) RETURN d.name, COUNT { (d)--() }, EXISTS { (d)<-[:Cites]-() }",
      "MATCH (d:Doc) OPTIONAL MATCH (d)-[c:Cites]->(e) RETURN d.name, c.level, e.name",
      "MATCH (a:Doc)-[:Cites*]->(b) RETURN DISTINCT a.name, b.name",
      "MATCH p = shortestPath((a:Doc)-[*]->(t:Tag)) RETURN a.name, length(p)",
      // This fails if it is evaluated for a hidden row.
      R"(MATCH (d:Doc) WHERE 1 / (CASE WHEN d.owner = 'ann' OR d.rank IN [1, 2] THEN 1 ELSE 0 END)
         = 1 RETURN d.name)",
      "CALL algo.pageRank() YIELD node, score RETURN node.name, score"};
  if (!is_typed) return all;
  all.insert(all.end(),
             {"CALL search.text('Doc', 'body', 'w1 w2') YIELD node, score RETURN node.name, score",
              "CALL search.vector('Doc', 'place', [1, 0], {limit: 3}) YIELD node RETURN node.name",
              "query q() { match { $d: Doc } return { $d.name, bm25($d.body, \"w0\") } }",
              "query q() { match { $d: Doc $d cites $e } return { $d.name, $e.name } }",
              "query q() { match { $d: Doc } return { count($d) } }"});
  return all;
}

class Library {
 public:
  Library(unsigned seed, bool is_typed) : random_(seed), is_typed_(is_typed) {}

  void change(unsigned steps) {
    for (unsigned i = 0; i < steps; ++i) {
      const unsigned number = pick(kDocs);
      const std::string name = fmt::format("d{}", number);
      docs_[name] = document(name, number);
      if (pick(10) == 0) docs_.erase(name);
      for (int j = 0; j < 2; ++j) {
        const std::string other = fmt::format("d{}", pick(kDocs));
        edges_[name + other] = {
            "Cites", {name}, {other}, {{"level", std::int64_t{pick(4)}}}, name + other};
      }
      if (pick(3) == 0) edges_["has" + name] = {"Has", {name}, {"t"}, {}, "has" + name};
    }
  }

  /// Its nodes and edges by id, each with whether its own rules hide it.
  std::map<std::string, bool> verdicts() const {
    std::map<std::string, bool> is_hidden;
    for (const auto& [name, doc] : docs_) {
      const std::int64_t rank = *doc.properties.at("rank").as<std::int64_t>();
      is_hidden[name] = doc.properties.at("owner") != Value("ann") && rank != 1 && rank != 2;
    }
    for (const auto& [id, edge] : edges_) {
      if (!has_node(edge.from.id) || !has_node(edge.to.id)) continue;
      is_hidden[id] = edge.type == "Cites" && edge.properties.at("level") == Value(std::int64_t{3});
    }
    return is_hidden;
  }

  /// Returns whether this made a commit.
  bool store(Graph& graph, const std::set<std::string>& omitted = {}) const {
    GraphContent content{{{{"Tag"}, {{"name", "t"}}, "t"}}};
    const auto is_stored = [&](const std::string& id) {
      return has_node(id) && !omitted.contains(id);
    };
    for (const auto& [name, doc] : docs_) {
      if (is_stored(name)) content.nodes.push_back(doc);
    }
    for (const auto& [id, edge] : edges_) {
      if (is_stored(edge.from.id) && is_stored(edge.to.id) && !omitted.contains(id))
        content.edges.push_back(edge);
    }
    return must(graph.replace(content, must(graph.read()).version())).commit.has_value();
  }

 private:
  bool has_node(const std::string& id) const { return id == "t" || docs_.contains(id); }
  unsigned pick(unsigned count) { return static_cast<unsigned>(random_() % count); }

  AddNode document(const std::string& name, unsigned number) {
    const Value owners[] = {"ann", "bob", Value()};
    std::string body;
    for (unsigned words = pick(5) + 1; words > 0; --words) body += fmt::format("w{} ", pick(6));
    AddNode doc{{"Doc"},
                {{"name", name},
                 {"owner", owners[pick(3)]},
                 {"rank", std::int64_t{pick(6)}},
                 {"code", fmt::format("c{}", number)},
                 {"body", body}},
                name};
    if (is_typed_) doc.properties["place"] = Value::Vector{9, static_cast<float>(number)};
    return doc;
  }

  std::mt19937 random_;
  bool is_typed_;
  std::map<std::string, AddNode> docs_;
  std::map<std::string, AddEdge> edges_;
};

/// The rows of a version that are hidden there, in the last version, or just before a deletion.
std::set<std::string> hidden_in(std::span<const Library> from_version) {
  std::set<std::string> hidden;
  for (std::size_t i = 0; i < from_version.size(); ++i) {
    const bool is_last = i + 1 == from_version.size();
    const auto next = is_last ? std::map<std::string, bool>() : from_version[i + 1].verdicts();
    for (const auto& [id, is_hidden] : from_version[i].verdicts()) {
      if (is_hidden && (i == 0 || !next.contains(id))) hidden.insert(id);
    }
  }
  return hidden;
}

/// Stores the visible rows of each version. Returns whether the last one made a commit.
bool store_visible(Graph& graph, std::span<const Library> versions) {
  bool has_changed = false;
  for (std::size_t i = 0; i < versions.size(); ++i) {
    has_changed = versions[i].store(graph, hidden_in(versions.subspan(i)));
    if (i == 0) must(graph.create_tag("first"));
  }
  return has_changed;
}

Lines last_commit(const Graph& graph) {
  Lines lines;
  for (const RowChange& row : must(graph.show("main")).rows) {
    lines.push_back(fmt::format("{} {} {} {} {} {} {}", static_cast<int>(row.kind), row.type,
                                row.id, row.from, row.to, json_of(row.after),
                                row.before ? json_of(*row.before) : ""));
  }
  const CommitInfo info = must(graph.log("main", 1)).front();
  for (const TypeChange& total : info.changes)
    lines.push_back(
        fmt::format("{} {} {} {}", total.type, total.inserted, total.updated, total.deleted));
  std::sort(lines.begin(), lines.end());
  return lines;
}

std::vector<RowDiff> all_history(const Graph& graph) {
  std::vector<RowDiff> rows = must(graph.diff("first", "main")).rows;
  for (const FeedPage::Entry& entry : must(graph.feed()).entries)
    rows.insert(rows.end(), entry.changes.rows.begin(), entry.changes.rows.end());
  std::erase_if(rows, [](const RowDiff& row) { return !row.before && !row.after; });  // only an id
  for (int i = 0; i < 4; ++i) {
    for (const RowName& name :
         {RowName{"Doc", fmt::format("d{}", i)}, RowName{"Has", fmt::format("hasd{}", i), true}}) {
      for (const RowHistory::Entry& entry : must(graph.row_history(name)).entries)
        rows.push_back(entry.change);
    }
  }
  return rows;
}

void expect_same_reads(const Graph& actual, const Graph& expected, bool is_typed) {
  for (const std::string& text : queries(is_typed))
    EXPECT_EQ(ask(actual, text), ask(expected, text)) << text;
  for (const ExportFormat format : {ExportFormat::kJsonl, ExportFormat::kGraphml})
    EXPECT_EQ(exported(actual, format), exported(expected, format));
  ExportOptions cites;
  cites.types = {"Cites"};
  for (const ExportFormat format : {ExportFormat::kCsv, ExportFormat::kArrow})
    EXPECT_EQ(exported(actual, format, cites), exported(expected, format, cites));
}

void compare_histories(unsigned seed, bool is_typed) {
  Graph whole = must(Graph::in_memory(is_typed ? kLibrary : kSchemaless));
  Graph visible = must(Graph::in_memory(is_typed ? kLibrary : kSchemaless));
  // The second rule fails for rank 0, and the first is null without an owner.
  const std::vector<RowPolicy::Rule> rules{
      {"Doc", "row.owner = $actor"}, {"Doc", "2 / row.rank > 0"}, {"Cites", "row.level < 3"}};
  const Graph ann = restricted(whole, rules);
  const Graph bob = restricted(whole, rules, "bob");
  Library library(seed, is_typed);
  std::vector<Library> versions;
  for (int round = 0; round < 5; ++round) {
    SCOPED_TRACE(fmt::format("seed {}, round {}", seed, round));
    library.change(round == 0 ? 36 : 8);
    ASSERT_TRUE(library.store(whole));
    if (round == 0) must(whole.create_tag("first"));
    versions.push_back(library);
    visible = must(Graph::in_memory(is_typed ? kLibrary : kSchemaless));
    const bool has_changed = store_visible(visible, versions);
    if (round % 2 == 1) must(whole.optimize());
    // The views that other callers have cached must not serve this one.
    const std::string edges = "MATCH (a)-->(b) RETURN a.name, b.name";
    EXPECT_LT(ask(bob, edges).size(), ask(whole, edges).size());
    expect_same_reads(ann, visible, is_typed);
    EXPECT_EQ(last_commit(ann), has_changed ? last_commit(visible) : Lines());
  }
  EXPECT_TRUE(all_history(ann) == all_history(visible));
  ReadAt past;
  past.revision = "first";
  for (const std::string& text : queries(is_typed))
    EXPECT_EQ(ask(must(ann.read(past)), text), ask(must(visible.read(past)), text)) << text;
}

TEST(RowEquivalence, TypedGraph) {
  for (unsigned seed = 1; seed <= 2; ++seed) compare_histories(seed, true);
}

TEST(RowEquivalence, SchemalessGraph) {
  for (unsigned seed = 4; seed <= 5; ++seed) compare_histories(seed, false);
}

}  // namespace
}  // namespace braid::rows_test
