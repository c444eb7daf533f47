// SPDX-License-Identifier: Apache-2.0
// Everything that a handle does obeys the memory, time and cancellation of its caller.
#include <random>

#include "braid/caller.h"
#include "braid/rdf.h"
#include "braid/schemaless.h"
#include "braid/series.h"
#include "engine/core/diff_reading.h"
#include "engine/core/handles.h"
#include "support/graph_fixture.h"

namespace braid::graph_test {
namespace {

constexpr int kItems = 2'000;
/// Less than the items take as the rows of a result.
constexpr std::uint64_t kSmallBytes = 200'000;
constexpr const char* kUniqueCounts = R"(node Item {
  slug: String @key
  count: I64 @unique
  note: String?
}
edge Link: Item -> Item
)";

/// Cancels a request in the middle: when it has looked at the time so often.
class CancellingClock final : public env::Clock {
 public:
  explicit CancellingClock(const env::Clock& clock) : clock_(clock) {}
  std::int64_t now_ms() const override { return clock_.now_ms(); }
  std::int64_t steady_ns() const override {
    if (--looks_left == 0) cancellation.cancel();
    return clock_.steady_ns() + (ahead_ns += look_ns);
  }
  /// The time that each look takes.
  std::int64_t look_ns = 0;
  mutable std::int64_t ahead_ns = 0;
  mutable std::int64_t looks_left = 0;
  Cancellation cancellation;

 private:
  const env::Clock& clock_;
};

std::string items(int count, const std::string& prefix = "i") {
  std::string text;
  for (int i = 0; i < count; ++i) text += item(fmt::format("{}{:05}", prefix, i), i);
  return text;
}

/// 32 KB of Zstandard that expand to 1 GiB of line ends (RFC 8878, run-length blocks).
LoadSource expanding_source() {
  std::string bytes("\x28\xB5\x2F\xFD\x00\x38", 6);
  for (int i = 1; i < 8'192; ++i) bytes.append("\x02\x00\x10\n", 4);
  return LoadSource::from_text("rows", bytes.append("\x03\x00\x10\n", 4));
}

using Call = std::function<std::optional<ErrorCode>(Graph&)>;

class RequestBudget : public testing::Test {
 protected:
  /// `main` has one item; `big` has one more commit, with many.
  void SetUp() override {
    graph_ =
        engine::Handles::graph(*engine::GraphCore::init(env_, "/g", kSchema, {}, manual_options()));
    ASSERT_GOOD(graph_->load(rows_of(item("first", -1))));
    ASSERT_GOOD(graph_->create_branch("big"));
    ASSERT_GOOD(graph_->load(rows_of(items(kItems)), on<LoadOptions>("big")));
  }

  template <class Options>
  static Options on(const std::string& branch) {
    Options options;
    options.branch = branch;
    return options;
  }
  Graph as(Caller caller) const {
    return *graph_->as(std::make_shared<const Caller>(std::move(caller)));
  }
  Graph overdue() {
    const std::int64_t began_ns = machine_.clock.steady_ns();
    machine_.clock.advance_ms(1'000);
    return as({.time_ms_max = 1'000, .began_ns = began_ns});
  }
  /// The names and heads of all branches.
  std::string heads() const {
    std::string text;
    const auto branches = graph_->branches();
    for (const BranchInfo& branch : *branches)
      text += fmt::format("{} {} ", branch.name, branch.version.value);
    return text;
  }

  static std::map<std::string, Call> reads() {
    return {{"diff", [](Graph& g) { return code_of(g.diff("main", "big")); }},
            {"show", [](Graph& g) { return code_of(g.show("big")); }},
            {"feed", [](Graph& g) { return code_of(g.feed({"big", "main"})); }},
            {"plan_merge", [](Graph& g) { return code_of(g.plan_merge("big")); }},
            {"plan_schema", [](Graph& g) { return code_of(g.plan_schema(kUniqueCounts, "big")); }}};
  }
  /// Each can succeed after those before it.
  static std::map<std::string, Call> writes() {
    LoadOptions forking = on<LoadOptions>("new");
    forking.from = "main";
    return {
        {"1 load",
         [forking](Graph& g) { return code_of(g.load(rows_of(items(kItems, "n")), forking)); }},
        {"2 apply_schema",
         [](Graph& g) { return code_of(g.apply_schema(kUniqueCounts, on<SchemaOptions>("new"))); }},
        {"3 cherry_pick", [](Graph& g) { return code_of(g.cherry_pick("big")); }},
        {"4 revert", [](Graph& g) { return code_of(g.revert("main")); }},
        {"5 merge", [](Graph& g) { return code_of(g.merge("big")); }}};
  }
  void expect_all_to_fail(Graph limited, ErrorCode code) {
    for (const auto& [name, call] : reads()) EXPECT_EQ(call(limited), code) << name;
    for (const auto& [name, call] : writes()) {
      const std::string before = heads();
      EXPECT_EQ(call(limited), code) << name;
      EXPECT_EQ(heads(), before) << name;
      EXPECT_EQ(call(*graph_), std::nullopt) << name;
    }
  }
  void add_commits(int count) {
    for (int i = 0; i < count; ++i)
      ASSERT_GOOD(graph_->load(rows_of(item("first", i)), keyed("", LoadMode::kMerge)));
  }

  SimMachine machine_;
  CancellingClock clock_{machine_.clock};
  env::Env env_{machine_.files, clock_, machine_.random, machine_.workers};
  std::shared_ptr<MemoryPool> pool_ = std::make_shared<MemoryPool>(kSmallBytes);
  std::optional<Graph> graph_;
};

TEST_F(RequestBudget, MoreThanThePoolThenRefusedAndNothingStays) {
  expect_all_to_fail(as({.memory = pool_}), ErrorCode::resource_limit);
  EXPECT_EQ(pool_->bytes_used, 0U);
}

TEST_F(RequestBudget, TimeUsedUpEarlierInTheRequestThenRefusedAndNothingStays) {
  expect_all_to_fail(overdue(), ErrorCode::deadline_exceeded);
}

TEST_F(RequestBudget, TimeLimitOfEachCallThenMergesAndSchemaChangesMayTakeLonger) {
  ASSERT_EQ(writes().at("1 load")(*graph_), std::nullopt);
  clock_.look_ns = 1'000'000;
  Graph per_call = as({.time_ms_max = 1});
  EXPECT_EQ(reads().at("diff")(per_call), ErrorCode::deadline_exceeded);
  for (const char* name : {"plan_merge", "plan_schema"})
    EXPECT_EQ(reads().at(name)(per_call), std::nullopt) << name;
  for (const char* name : {"2 apply_schema", "3 cherry_pick", "4 revert", "5 merge"})
    EXPECT_EQ(writes().at(name)(per_call), std::nullopt) << name;
}

/// Work that looks at the clock some hundred times, although its input is small.
class LongWork : public RequestBudget {
 protected:
  static constexpr const char* kPattern = "(?s).*a.{999}.{999}z";

  LongWork() {
    std::mt19937 random(1);  // NOLINT(bugprone-random-generator-seed): repeatable
    while (text_.size() < 8'000) text_ += "ab"[random() % 2];
  }
  static std::string checked_schema() {
    return fmt::format(
        "node Item {{ slug: String @key, count: I64, note: String? @check(\"{}\") }}\nedge Link: "
        "Item -> Item",
        kPattern);
  }
  Graph hurried() {
    clock_.look_ns = 1'000'000;
    return as({.time_ms_max = 60, .began_ns = clock_.steady_ns()});
  }
  Result<StatementResult> execute(const std::string& text, const Parameters& parameters = {}) {
    MutateOptions options;
    options.language = text.find('?') == std::string::npos ? Language::kCypher : Language::kSparql;
    return hurried().execute(text, parameters, options);
  }

  std::string text_;
};

TEST_F(LongWork, MatchInAQueryThenItEndsAtTheDeadline) {
  for (const char* query :
       {"RETURN $s =~ $p", "RETURN string.regexReplace($s, $p, '')",
        "ASK { FILTER(REGEX(?s, ?p)) }", "ASK { FILTER(REPLACE(?s, ?p, '')) }"}) {
    const auto run = [&](const std::string& text) {
      return code_of(execute(query, {{"s", text}, {"p", std::string(kPattern)}}));
    };
    EXPECT_EQ(run("ab"), std::nullopt) << query;
    EXPECT_EQ(run(text_), ErrorCode::deadline_exceeded) << query;
  }
}

TEST_F(LongWork, CheckOfAWrittenValueThenItEndsAtTheDeadline) {
  ASSERT_GOOD(graph_->apply_schema(checked_schema()));
  for (const auto& [text, code] : {std::pair(std::string("ab"), ErrorCode::constraint_violation),
                                   std::pair(text_, ErrorCode::deadline_exceeded)}) {
    EXPECT_EQ(code_of(execute("MATCH (i:Item) SET i.note = '" + text + "'")), code);
    const AddNode node{{"Item"},
                       {{"slug", std::string("x")}, {"count", std::int64_t{1}}, {"note", text}}};
    EXPECT_EQ(code_of(hurried().apply({node})), code);
  }
}

TEST_F(LongWork, CheckInALoadOrSchemaChangeThenItEndsAtTheDeadline) {
  const std::string row =
      R"({"type":"Item","data":{"slug":"x","count":1,"note":")" + text_ + "\"}}";
  ASSERT_GOOD(graph_->create_branch("unchecked"));
  ASSERT_GOOD(graph_->load(rows_of(row), on<LoadOptions>("unchecked")));
  ASSERT_GOOD(hurried().apply_schema(checked_schema()));
  EXPECT_EQ(code_of(hurried().load(rows_of(row))), ErrorCode::deadline_exceeded);
  EXPECT_EQ(code_of(hurried().plan_schema(checked_schema(), "unchecked")),
            ErrorCode::deadline_exceeded);
  EXPECT_EQ(code_of(hurried().merge("unchecked")), ErrorCode::deadline_exceeded);
}

TEST_F(LongWork, LargeDefaultInGraphMlThenReadingEndsAtTheDeadline) {
  std::string text = "<graphml><key id='note' for='node'><default>" + std::string(20'000, 'a') +
                     "</default></key><graph>";
  for (int i = 0; i < 200; ++i) text += fmt::format("<node id='{}'/>", i);
  EXPECT_EQ(code_of(hurried().load({LoadSource::from_text("unfinished.graphml", text)})),
            ErrorCode::deadline_exceeded);
}

TEST_F(LongWork, ComparisonsOfLongTextsInSparqlThenTheyEndAtTheDeadline) {
  const std::string rows =
      "SELECT * { VALUES ?a {1 2 3 4 5 6 7 8 9} VALUES ?b {1 2 3 4 5 6 7 8 9} ";
  const Parameters parameters{{"s", std::string(300'000, 'a')}};
  for (const char* rest : {"FILTER(?a + ?b IN (?s, ?s)) }", "} ORDER BY ?s LIMIT 1"})
    EXPECT_EQ(code_of(execute(rows + rest, parameters)), ErrorCode::deadline_exceeded);
}

TEST_F(RequestBudget, PoolUsedByOthersThenUnavailable) {
  const auto pool = std::make_shared<MemoryPool>(1U << 30U);
  pool->bytes_used = pool->bytes_max;
  Graph limited = as({.memory = pool});
  for (const auto& [name, call] : reads()) EXPECT_EQ(call(limited), ErrorCode::unavailable) << name;
  EXPECT_EQ(pool->bytes_used, pool->bytes_max);
}

TEST_F(RequestBudget, CancelledAtAnyMomentThenAWriteFailsWithoutTraceOrSucceeds) {
  for (const auto& [name, call] : writes()) {
    const std::string before = heads();
    int cancelled = 0;
    for (std::int64_t looks = 1;; looks += 1 + looks / 2) {
      clock_.cancellation = {};
      clock_.looks_left = looks;
      Graph limited = as({.cancellation = clock_.cancellation, .time_ms_max = 1'000'000});
      const auto code = call(limited);
      if (!code) break;
      ASSERT_EQ(code, ErrorCode::cancelled) << name;
      ASSERT_EQ(heads(), before) << name;
      ++cancelled;
    }
    EXPECT_GT(cancelled, 0) << name;
    EXPECT_NE(heads(), before) << name;
  }
  EXPECT_EQ(findings_of(graph_->verify()), "");
}

TEST_F(RequestBudget, StatementThenTheTimeCountsFromTheRequestIfItsStartIsGiven) {
  const QueryOptions cypher{.name = {}, .language = Language::kCypher};
  const char* const query =
      "MATCH (a:Item), (b:Item) WHERE a.count < 9 RETURN sum(a.count * b.count)";
  const Graph per_call = as({.time_ms_max = 1'000});
  EXPECT_EQ(code_of(overdue().read("big")->query(query, {}, cypher)), ErrorCode::deadline_exceeded);
  EXPECT_GOOD(per_call.read("big")->query(query, {}, cypher));
}

TEST_F(RequestBudget, PagesOfACommitLargerThanThePoolThenEachFits) {
  history::DiffSelection selection{.order = history::DiffSelection::Order::kName};
  int count = 0;
  const auto read_page = [&](const CommitInfo&, history::DiffCursor& cursor) -> Status {
    BRAID_ASSIGN(const auto rows, cursor.next(100));
    for (const RowDiff& row : rows) EXPECT_EQ(row.id, fmt::format("i{:05}", count++));
    selection.position = cursor.position();
    return Unit{};
  };
  const Graph limited = as({.memory = pool_});
  for (int page = 0; page < kItems / 100; ++page)
    ASSERT_GOOD(engine::read_commit_diff(limited, "big", "main", history::DiffSelection(selection),
                                         read_page));
  EXPECT_EQ(count, kItems);
  const auto counted = limited.diff("main", "big", {.totals_only = true});
  ASSERT_GOOD(counted);
  EXPECT_EQ(counted->totals.at(0).inserted, std::uint64_t{kItems});
}

TEST_F(RequestBudget, IdsOfManySmallCommitsExceedThePoolThenTheTablesAreCompared) {
  for (int i = 0; i < 10; ++i) ASSERT_GOOD(graph_->load(rows_of(items(25, std::to_string(i)))));
  ASSERT_GOOD(graph_->optimize());
  ASSERT_GOOD(graph_->load(rows_of(item("last", 0))));
  const Graph limited = as({.memory = std::make_shared<MemoryPool>(15'000)});
  const auto counted = limited.diff("main~11", "main", {.totals_only = true});
  ASSERT_GOOD(counted);
  EXPECT_EQ(counted->totals.at(0).inserted, 251U);
}

TEST_F(RequestBudget, FeedReachesACommitThatDoesNotFitThenThePageEndsBeforeIt) {
  const auto page = as({.memory = pool_}).feed({"big"});
  ASSERT_GOOD(page);
  ASSERT_EQ(page->entries.size(), 1U);
  EXPECT_EQ(page->cursor, (*graph_->resolve("main"))->to_string());
}

TEST_F(RequestBudget, LongHistoryThenEachWalkEnds) {
  add_commits(40);
  Graph late = overdue();
  const std::vector codes{code_of(late.log()),
                          code_of(late.history({})),
                          code_of(late.row_history({"Item", "first"})),
                          code_of(late.resolve("main~40")),
                          code_of(late.read(ReadAt{"main", {}, {}, "main~40"})),
                          code_of(late.create_branch("old", {.from = "main~40"})),
                          code_of(late.create_tag("old", {.from = "main~40"}))};
  EXPECT_EQ(codes, decltype(codes)(codes.size(), ErrorCode::deadline_exceeded));
  const Graph small = as({.memory = std::make_shared<MemoryPool>(10'000)});
  EXPECT_EQ(code_of(small.log()), ErrorCode::resource_limit);
  EXPECT_EQ(code_of(small.row_history({"Item", "first"})), ErrorCode::resource_limit);
  EXPECT_GOOD(small.log("main", 3));
  EXPECT_GOOD(late.history({.limit = 1}));  // as when a server describes the commit of a write
}

TEST_F(RequestBudget, VisibleTotalsAreInterruptedThenTheLogFailsAndIsNotWrong) {
  machine_.clock.advance_ms(1'000);
  const auto rules = std::make_shared<RowPolicy>(RowPolicy{{{"Item", "row.count > 0"}}});
  EXPECT_EQ(code_of(as({.rows = rules, .time_ms_max = 1, .began_ns = 0}).log("big", 1)),
            ErrorCode::deadline_exceeded);
}

TEST_F(RequestBudget, OverlongRevisionThenRefused) {
  std::string revision = "main";
  for (int i = 0; i < 2'046; ++i) revision += "~0";
  const Graph checked = as({.authorise = [](const ActionRequest&) { return Status(Unit{}); }});
  EXPECT_GOOD(checked.resolve(revision));
  for (int i = 0; i < 400'000; ++i) revision += "~0";
  EXPECT_EQ(code_of(checked.resolve(revision)), ErrorCode::bad_request);
  EXPECT_EQ(code_of(graph_->read(ReadAt{"main", {}, {}, revision})), ErrorCode::bad_request);
}

TEST_F(RequestBudget, SmallInputExpandsHugelyThenCancellationEndsItAtOnce) {
  const Cancellation stop;
  LoadOptions options;
  std::uint64_t expanded = 0;
  options.progress = [&](const LoadProgress& progress) {
    expanded = progress.bytes_read;
    stop.cancel();
  };
  EXPECT_EQ(code_of(as({.cancellation = stop}).load({expanding_source()}, options)),
            ErrorCode::cancelled);
  EXPECT_LT(expanded, 4U << 20U);
}

TEST_F(RequestBudget, RdfExpandsBeyondThePoolThenRefused) {
  Graph limited =
      *Graph::in_memory(kSchemaless)->as(std::make_shared<const Caller>(Caller{.memory = pool_}));
  EXPECT_EQ(code_of(load_rdf(limited, {{expanding_source()}})), ErrorCode::resource_limit);
}

TEST_F(RequestBudget, LongScanOfADomainThenItEnds) {
  std::vector<series::Point> points;
  for (int i = 1; i <= 13'000; ++i) {
    points.push_back({DateTime{i}, 1});
    if (i % 500 != 0) continue;
    Transaction append;
    append.operations = {series::append({"s"}, points)};
    ASSERT_GOOD(graph_->commit(append));
    points.clear();
  }
  const auto small = as({.memory = pool_}).read();
  EXPECT_EQ(code_of(series::range(*small, {"s"})), ErrorCode::resource_limit);
  EXPECT_GOOD(series::range(*small, {"s"}, {}, 100));
  EXPECT_EQ(code_of(series::range(*overdue().read(), {"s"})), ErrorCode::deadline_exceeded);
}

}  // namespace
}  // namespace braid::graph_test
