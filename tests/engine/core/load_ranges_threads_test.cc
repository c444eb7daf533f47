// SPDX-License-Identifier: Apache-2.0
// Compares loads that are sorted, spilled and built by several threads with loads built at once.
#include <set>
#include <sstream>

#include "base/env/real.h"
#include "braid/caller.h"
#include "braid/schemaless.h"
#include "support/graph_fixture.h"

namespace braid::graph_test {
namespace {

constexpr std::string_view kConstrainedSchema = R"(
node A { id: String @key  v: I64  u: I32? @unique }
node B { id: I64 @key  v: I64  u: I32?  s: String?  f: F64?  j: Json?  l: [String]? }
edge Owns: A -> B @card(1..2) { v: I64? }
edge Sees: B -> A, B -> B @card(0..3) { v: I64? }
edge Knows: B -> B { v: I64?  @range(v, -5..5) }
)";

constexpr std::string_view kUniqueByLabel = "schemaless\nconstraint u on node A (u) unique\n";

/// Mostly valid loads of overlapping sets of nodes, in a random order.
class RandomLoads {
 public:
  explicit RandomLoads(std::uint64_t seed) : random_(seed) {}
  std::uint64_t below(std::uint64_t end) { return random_.u64() % end; }

  std::string next() {
    lines_.clear();
    const std::uint64_t first = below(4) * 5;
    const std::uint64_t count = 4 + below(7);
    const std::uint64_t omitted = below(2) == 0 ? 0 : below(32);
    const std::uint64_t shift = below(2);
    const bool has_ids = below(3) != 0;
    for (std::uint64_t i = first; i < first + count; ++i) {
      const std::string a = fmt::format("a{}", i);
      const std::string b = std::to_string(i * 50);
      const std::uint64_t other = first + (i + shift) % count;
      const std::string other_b = std::to_string(below(90) == 0 ? 7 : other * 50);
      const auto id = [&](char type) {
        return has_ids ? fmt::format(R"("id":"{}{}",)", type, other + 100 * first) : "";
      };
      if (omitted % 2 == 0)
        add(R"("type":"A")", fmt::format(R"("id":"{}","u":{},)", a, shift == 0 ? i : other));
      if (omitted / 2 % 2 == 0) add(R"("type":"B")", fmt::format(R"("id":{},{})", b, values()));
      if (omitted / 4 % 2 == 0) add_edge("Owns", a, other_b, id('o'));
      if (omitted / 8 % 2 == 0) add_edge("Sees", b, below(2) == 0 ? a : other_b, id('s'));
      if (omitted / 16 == 0) add_edge("Knows", b, other_b, below(4) == 0 ? "" : id('k'));
    }
    if (!lines_.empty() && below(12) == 0) lines_.emplace(random_.u64(), lines_.begin()->second);
    std::string text;
    for (const auto& [order, line] : lines_) text += line;
    return text;
  }

 private:
  std::string_view values() {
    constexpr std::string_view kValues[] = {"", R"("s":null,"u":-7,)",
                                            R"("s":"","f":2.0,"j":{"b":[1],"a":"x"},)",
                                            R"("s":"ü","l":["p"],)"};
    return kValues[below(4)];
  }
  void add(std::string_view head, std::string_view data) {
    const std::int64_t value = below(300) == 0 ? 9 : 1 - static_cast<std::int64_t>(below(3));
    lines_.emplace(random_.u64(),
                   fmt::format("{{{},\"data\":{{{}\"v\":{}}}}}\n", head, data, value));
  }
  void add_edge(std::string_view type, std::string_view from, std::string_view to,
                std::string_view id) {
    add(fmt::format(R"("edge":"{}","from":"{}","to":"{}")", type, from, to), id);
  }

  env::SeededRandom random_;
  std::multimap<std::uint64_t, std::string> lines_;
};

struct LoadedGraph {
  LoadedGraph(std::string_view schema, const write::LoadSizes& sizes) {
    engine::CoreOptions options = manual_options();
    options.load = sizes;
    core = *engine::GraphCore::init(env, "/g", schema, {}, options);
  }

  /// The counts, or the kind of error. Only an error within one row has a defined line.
  std::string load(const std::string& text, const LoadOptions& options, bool is_restricted) const {
    Caller caller{.actor = options.actor};
    if (is_restricted)
      caller.rows = std::make_shared<const RowPolicy>(RowPolicy{{{"B", "row.id % 450 <> 400"}}});
    const auto receipt =
        handle_of(*core).as(std::make_shared<const Caller>(caller))->load(rows_of(text), options);
    if (receipt) {
      return fmt::format("ok {} {} {} {} {} {}", receipt->nodes_inserted, receipt->nodes_updated,
                         receipt->nodes_deleted, receipt->edges_inserted, receipt->edges_updated,
                         receipt->edges_deleted);
    }
    if (is_restricted) return "refused";
    const Error& error = receipt.error();
    if (const std::string* const constraint = error.detail("constraint")) return *constraint;
    const std::string* const line = error.detail("line");
    return fmt::format("{} {}", name_of(error.code()), line == nullptr ? "" : *line);
  }

  /// Without generated ids.
  std::multiset<std::string> rows(const std::string& branch) const {
    std::multiset<std::string> lines;
    std::istringstream text(export_of(*core, branch));
    for (std::string line; std::getline(text, line);) {
      if (const std::size_t at = line.find("\"01"); at != std::string::npos) line.erase(at + 1, 26);
      lines.insert(line);
    }
    return lines;
  }

  /// Leaves unflushed rows or deletion vectors for the next load.
  void disturb(std::uint64_t choice, const std::string& branch) const {
    MutateOptions options;
    options.language = Language::kCypher;
    options.branch = branch;
    Graph graph = handle_of(*core);
    if (choice % 2 == 0)
      ASSERT_GOOD(graph.mutate("MATCH (a:A {v: 0}) DETACH DELETE a", {}, options));
    if (choice % 3 == 0) ASSERT_GOOD(graph.mutate("MATCH (b:B {v: 0}) SET b.v = 1", {}, options));
    if (choice % 5 == 0) ASSERT_GOOD(graph.optimize());
  }

  SimMachine machine;
  env::Env env{machine.files, env::real_env().clock, env::real_env().random, env::thread_workers()};
  std::shared_ptr<engine::GraphCore> core;
};

void compare_loads(std::string_view schema, std::uint64_t seed, std::set<std::string>& outcomes) {
  constexpr LoadMode kModes[] = {LoadMode::kAppend, LoadMode::kMerge, LoadMode::kReplace,
                                 LoadMode::kOverwrite};
  RandomLoads random(seed);
  const LoadedGraph whole(schema, {});
  const LoadedGraph pieces(schema, {random.below(3) * 100, 2, random.below(2)});
  std::string branch = "main";
  for (int turn = 0; turn < 12; ++turn) {
    const std::string text = random.next();
    LoadOptions options = keyed("", kModes[random.below(4)]);
    options.branch = branch;
    options.threads = 3;
    options.skip_bad_rows = options.mode != LoadMode::kOverwrite && random.below(4) == 0;
    options.dry_run = random.below(10) == 0;
    const bool is_restricted = random.below(5) == 0;
    SCOPED_TRACE(fmt::format("seed {}, turn {}, mode {}\n{}", seed, turn,
                             static_cast<int>(options.mode), text));

    const std::string expected = whole.load(text, options, is_restricted);
    ASSERT_EQ(pieces.load(text, options, is_restricted), expected);
    ASSERT_EQ(pieces.rows(branch), whole.rows(branch));

    outcomes.insert(expected.substr(0, expected.find(' ')));
    const std::uint64_t choice = random.below(30);
    for (const LoadedGraph* graph : {&whole, &pieces}) {
      graph->disturb(choice, branch);
      if (turn == 6) ASSERT_GOOD(handle_of(*graph->core).create_branch("side"));
    }
    if (turn == 6) branch = "side";
  }
  ASSERT_EQ(findings_of(handle_of(*pieces.core).verify()), "") << seed;  // includes content hashes
}

// G10
TEST(LoadRanges, EveryModeAndConstraintHasTheOutcomeOfOnePiece) {
  const char* const seeds = std::getenv("BRAID_LOAD_SEEDS");
  std::set<std::string> outcomes;
  for (std::uint64_t seed = 1; seed <= (seeds == nullptr ? 24 : std::stoull(seeds)); ++seed)
    ASSERT_NO_FATAL_FAILURE(
        compare_loads(std::array<std::string_view, 4>{kConstrainedSchema, kSchemaless,
                                                      kConstrainedSchema, kUniqueByLabel}[seed % 4],
                      seed, outcomes));
  for (const char* outcome : {"ok", "unique", "endpoint", "cardinality", "key_conflict", "refused"})
    EXPECT_TRUE(outcomes.contains(outcome)) << outcome;
}

TEST(LoadRanges, ShuffledRowsGiveFragmentsOfWhichOneCanHaveAnId) {
  const LoadedGraph graph(kSchema, {.rows_bytes = 1, .piece_rows = 100});
  std::vector<LoadSource> sources;
  for (int file = 0; file < 4; ++file) {
    std::string text;
    for (int i = 0; i < 100; ++i) text += item(std::to_string(i * 4 + file), i);
    sources.push_back(LoadSource::from_text("rows", text));
  }

  ASSERT_GOOD(handle_of(*graph.core).load(std::move(sources), {}));

  const auto fragments = (*graph.core->root())->layers->all();
  EXPECT_EQ(fragments.size(), 4U);
  EXPECT_EQ(table::overlap_of(fragments), 1U);
}

// Enough for packed fragments, generated ids that carry, and a set of ids that is read in batches.
TEST(LoadRanges, MissingEndpointIsFoundAmongManyStoredNodes) {
  const LoadedGraph graph(kSchema, {});
  std::string nodes;
  std::string edges;
  for (int i = 0; i < 25'000; ++i) nodes += item(fmt::format("n{}", i), i);
  for (int i = 0; i < 17'000; ++i) edges += link(fmt::format("n{}", i), "n24999");
  ASSERT_GOOD(handle_of(*graph.core).load(rows_of(nodes), {}));

  const auto refused = handle_of(*graph.core).load(rows_of(edges + link("n1", "n25000")), {});

  ASSERT_EQ(code_of(refused), ErrorCode::constraint_violation);
  EXPECT_EQ(*refused.error().detail("line"), "17001");
}

TEST(LoadRanges, LargeRowsAreSortedAmongSmallOnes) {
  const LoadedGraph graph(kSchema, {.rows_bytes = 1, .piece_rows = 2});
  const auto large = [](char slug) {
    return fmt::format(R"({{"type":"Item","data":{{"slug":"{}","count":0,"note":"{}"}}}})", slug,
                       std::string(140'000, slug)) +
           "\n";
  };

  ASSERT_GOOD(handle_of(*graph.core)
                  .load(rows_of(large('d') + large('c') + item("b", 1) + large('a')), {}));

  EXPECT_TRUE(export_of(*graph.core) == large('a') + item("b", 1) + large('c') + large('d'));
}

TEST(LoadRanges, FewRowsAreFoundAmongManyStoredOnes) {
  const LoadedGraph graph(kSchema, {.piece_rows = 2});
  std::string all;
  for (int i = 1'000; i < 3'000; i += 2) all += item(std::to_string(i), 0);
  ASSERT_GOOD(handle_of(*graph.core).load(rows_of(all), {}));
  std::string few;
  for (int i = 1'000; i < 3'000; i += 101) few += item(std::to_string(i), 1);

  EXPECT_EQ(graph.load(few, keyed("k", LoadMode::kMerge), false), "ok 10 10 0 0 0 0");
}

}  // namespace
}  // namespace braid::graph_test
