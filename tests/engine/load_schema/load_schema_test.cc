// SPDX-License-Identifier: Apache-2.0
// Loads that change the schema in their own commit (LoadOptions::schema).
#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/value/value_text.h"
#include "braid/caller.h"
#include "support/graph_fixture.h"

namespace braid::graph_test {
namespace {

constexpr std::string_view kFirstMonth = R"(
node Customer { n: I64 @key  code: I64? @unique  total: I64? @index  since: Date?  note: String?
                tier: enum(basic, gold)? }
edge Refers: Customer -> Customer { share: I64? }
)";

std::string edited(std::string_view text, std::string_view from, std::string_view to) {
  std::string out(text);
  return out.replace(out.find(from), from.size(), to);
}
std::string first_month_with(std::string_view from, std::string_view to) {
  return edited(kFirstMonth, from, to);
}
std::string with_floats() { return first_month_with("total: I64", "total: F64"); }

std::string customer(std::string_view data) {
  return fmt::format("{{\"type\":\"Customer\",\"data\":{{{}}}}}\n", data);
}
std::string referral(std::string_view id, std::string_view from, std::string_view to,
                     std::string_view share) {
  return fmt::format(R"({{"edge":"Refers","id":"{}","from":"{}","to":"{}","data":{{"share":{}}}}})"
                     "\n",
                     id, from, to, share);
}

/// The parameter says whether the rows are in files, and loads are built in pieces.
class LoadWithSchema : public testing::TestWithParam<bool> {
 protected:
  void SetUp() override {
    options_ = manual_options();
    if (GetParam()) {
      options_.inline_budget.rows_max = 1;
      options_.load.piece_rows = 1;
    }
    auto made = engine::GraphCore::init(machine_.env, "/g", kFirstMonth, {}, options_);
    ASSERT_GOOD(made);
    core_ = *std::move(made);
    graph_ = engine::handle_of(*core_);
    ASSERT_GOOD(load(customer(R"("n":7,"code":70,"total":10,"since":"2026-01-02")") +
                         customer(R"("n":8,"code":80,"total":20)") + customer(R"("n":9)") +
                         referral("a", "7", "8", "1") + referral("b", "8", "9", "2"),
                     {}));
  }
  void TearDown() override { EXPECT_EQ(findings_of(graph().verify()), ""); }

  Graph& graph() { return *graph_; }
  Result<Receipt> load(std::string rows, std::string schema, LoadOptions options = {}) {
    options.schema = std::move(schema);
    return graph().load(rows_of(std::move(rows)), options);
  }
  /// Runs `meanwhile` once, after the load has checked its schema and before it commits.
  static LoadOptions interrupted_by(std::function<void()> meanwhile) {
    LoadOptions options;
    options.progress = [once = std::make_shared<std::function<void()>>(std::move(meanwhile))](
                           const LoadProgress&) {
      if (const auto run = std::exchange(*once, nullptr)) run();
    };
    return options;
  }
  void run(const std::string& text) {
    MutateOptions options;
    options.language = Language::kCypher;
    EXPECT_GOOD(graph().execute(text, {}, options));
  }
  /// The rows as JSON.
  std::string ask(std::string_view text, std::string_view branch = "main") {
    QueryOptions options;
    options.language = Language::kCypher;
    const auto result = graph().read(branch)->query(text, {}, options);
    if (!result) return to_string(result.error());
    std::string out;
    for (const auto& row : result->rows) columnar::append_json(out, Value::List(row));
    return out;
  }
  std::string totals(std::string_view branch = "main") {
    return ask("MATCH (c:Customer) RETURN c.n, toString(c.total) ORDER BY c.n", branch);
  }
  std::string schema(std::string_view branch = "main") { return graph().read(branch)->schema(); }
  std::size_t commits() { return graph().log()->size(); }

  /// The load fails with this code and leaves no trace.
  void expect_refused(ErrorCode code, std::string rows, std::string text,
                      const LoadOptions& options = {}) {
    SCOPED_TRACE(text);
    const std::string before = schema() + export_of(*core_);
    EXPECT_EQ(code_of(load(std::move(rows), std::move(text), options)), code);
    EXPECT_EQ(schema() + export_of(*core_), before);
  }

  SimMachine machine_;
  engine::CoreOptions options_;
  std::shared_ptr<engine::GraphCore> core_;
  std::optional<Graph> graph_;
};

INSTANTIATE_TEST_SUITE_P(Sizes, LoadWithSchema, testing::Bool());

TEST_P(LoadWithSchema, AdditionsThenOneCommitHasThemAndTheRows) {
  const std::string grown =
      edited(first_month_with("gold)?", "gold, new)?  city: String? @index"),
             "Customer -> Customer", "Customer -> Customer, Customer -> Shop") +
      "node Shop { name: String @key }";
  ASSERT_GOOD(load(customer(R"("n":1,"city":"Oslo","tier":"new")") +
                       R"({"type":"Shop","data":{"name":"s"}})"
                       "\n" +
                       referral("c", "7", "s", "3"),
                   grown));
  EXPECT_EQ(commits(), 2U);
  EXPECT_EQ(ask("MATCH (c:Customer {city: 'Oslo'}) RETURN c.n, c.tier"), R"([1,"new"])");
  EXPECT_EQ(ask("MATCH (c)-[r]->() RETURN c.n, r.share ORDER BY r.share"), "[7,1][8,2][7,3]");
}

TEST_P(LoadWithSchema, WideningThenStoredAndLoadedRowsHaveTheNewTypes) {
  const std::string wider = edited(
      edited(edited(with_floats(), "since: Date", "since: DateTime"), "share: I64", "share: F64"),
      "note: String", "note: I64");
  const auto receipt =
      load(customer(R"("n":1,"total":3.5,"note":72)") + customer(R"("n":7,"note":9)") +
               customer(R"("n":8,"total":20)") + referral("b", "8", "9", "0.5"),
           wider, keyed("k", LoadMode::kMerge));
  ASSERT_GOOD(receipt);
  EXPECT_EQ(receipt->nodes_inserted, 1U);
  EXPECT_EQ(receipt->nodes_updated, 1U);
  EXPECT_EQ(receipt->edges_updated, 1U);
  EXPECT_EQ(commits(), 2U);
  for (int round = 0; round < 2; ++round) {
    EXPECT_EQ(totals(), R"([1,"3.5"][7,"10.0"][8,"20.0"][9,null])");
    EXPECT_EQ(ask("MATCH (c:Customer {total: 20}) RETURN c.n"), "[8]");
    EXPECT_EQ(ask("MATCH (c:Customer) RETURN max(c.note), max(c.since).hour"), "[72,0]");
    EXPECT_EQ(ask("MATCH (c)-[r]->() RETURN c.n, r.share ORDER BY c.n"), "[7,1][8,0.5]");
    ASSERT_GOOD(graph().optimize());
  }
}

TEST_P(LoadWithSchema, ReopenedThenTheLogGivesTheSameGraph) {
  ASSERT_GOOD(load(customer(R"("n":1,"code":"x")"), first_month_with("code: I64", "code: String")));
  const std::string before = export_of(*core_);
  ASSERT_GOOD(graph().close());
  auto opened = engine::GraphCore::open(machine_.env, "/g", options_);
  ASSERT_GOOD(opened);
  core_ = *std::move(opened);
  graph_ = engine::handle_of(*core_);
  EXPECT_EQ(export_of(*core_), before);
  expect_refused(ErrorCode::constraint_violation, customer(R"("n":2,"code":"70")"), {});
}

TEST_P(LoadWithSchema, KeyBecomesTextThenPaddedKeyIsAnotherNode) {
  const std::string wider = first_month_with("n: I64", "n: String");
  expect_refused(ErrorCode::key_conflict, customer(R"("n":"7")"), wider);
  ASSERT_GOOD(load(customer(R"("n":"007","total":1)") + referral("c", "007", "7", "3"), wider));
  EXPECT_EQ(totals(), R"(["007","1"]["7","10"]["8","20"]["9",null])");
  EXPECT_EQ(ask("MATCH (a)-->(b) RETURN a.n, b.n ORDER BY a.n"),
            R"(["007","7"]["7","8"]["8","9"])");
}

TEST_P(LoadWithSchema, UniquePropertyIsWidenedThenStoredValuesStillCount) {
  const std::string wider = first_month_with("code: I64", "code: String");
  expect_refused(ErrorCode::constraint_violation, customer(R"("n":1,"code":"70")"), wider);
  LoadOptions skipping;
  skipping.skip_bad_rows = true;
  ASSERT_GOOD(
      load(customer(R"("n":1,"code":"70")") + customer(R"("n":2,"code":"070")"), wider, skipping));
  EXPECT_EQ(ask("MATCH (c:Customer) WHERE c.code IN ['70', '070'] RETURN c.n ORDER BY c.n"),
            "[2][7]");
  for (const char* const taken : {R"("n":3,"code":"80")", R"("n":3,"code":"070")"})
    expect_refused(ErrorCode::constraint_violation, customer(taken), {});
}

TEST_P(LoadWithSchema, OverwriteThenRemovedRowsDoNotReturn) {
  ASSERT_GOOD(load(customer(R"("n":7,"total":0.5)") + customer(R"("n":8,"code":80,"total":20)") +
                       referral("a", "7", "8", "1"),
                   edited(with_floats(), "share: I64", "share: F64"),
                   keyed("k", LoadMode::kOverwrite)));
  EXPECT_EQ(totals(), R"([7,"0.5"][8,"20.0"])");
  EXPECT_EQ(ask("MATCH ()-[r]->() RETURN count(r)"), "[1]");
}

TEST_P(LoadWithSchema, NoRowDiffersThenTheSchemaStillChanges) {
  ASSERT_GOOD(load(customer(R"("n":9)"), with_floats(), keyed("k", LoadMode::kMerge)));
  EXPECT_EQ(totals(), R"([7,"10.0"][8,"20.0"][9,null])");
  ASSERT_GOOD(load(customer(R"("n":9)"), with_floats() + "node Shop { name: String @key }",
                   keyed("l", LoadMode::kMerge)));
  EXPECT_NE(schema().find("Shop"), std::string::npos);
  EXPECT_EQ(commits(), 3U);
}

TEST_P(LoadWithSchema, MoreThanAddingAndWideningThenBadRequest) {
  const std::pair<const char*, const char*> edits[] = {
      {"note: String?", ""},
      {"note: String?", "memo: String? @rename_from(\"note\")"},
      {"note: String?", "note: String?  city: String"},
      {"note: String?", "note: String"},
      {"note: String?", "note: String? @unique"},
      {"note: String?", "note: String? @check(\"a\")"},
      {"total: I64?", "total: I32?"},
      {"total: I64? @index", "total: I64?"},
      {"code: I64? @unique", "code: I64?"},
      {"basic, gold", "basic"},
      {"n: I64", "n: F64"},
      {"edge Refers: Customer -> Customer { share: I64? }", ""}};
  for (const auto& [from, to] : edits)
    expect_refused(ErrorCode::bad_request, customer(R"("n":1)"), first_month_with(from, to));
  expect_refused(ErrorCode::bad_request, customer(R"("n":1)"), "schemaless");
}

TEST_P(LoadWithSchema, FailureOrDryRunThenNothingChanges) {
  expect_refused(ErrorCode::type_error, customer(R"("n":1,"total":"much")"), with_floats());
  LoadOptions dry;
  dry.dry_run = true;
  const auto receipt = load(customer(R"("n":1,"total":3.5)"), with_floats(), dry);
  ASSERT_GOOD(receipt);
  EXPECT_EQ(receipt->nodes_inserted, 1U);
  EXPECT_EQ(totals(), R"([7,"10"][8,"20"][9,null])");
  ASSERT_GOOD(load(customer(R"("n":2,"total":9007199254740993)"), {}));
  expect_refused(ErrorCode::constraint_violation, customer(R"("n":1,"total":3.5)"), with_floats());
}

TEST_P(LoadWithSchema, RetriedThenItGetsTheFirstReceipt) {
  const std::string rows = customer(R"("n":1,"total":3.5)");
  ASSERT_GOOD(load(rows, with_floats(), keyed("k")));
  for (const std::string& text : {with_floats(), std::string()}) {
    const auto again = load(rows, text, keyed("k"));
    ASSERT_GOOD(again);
    EXPECT_TRUE(again->replayed);
  }
}

TEST_P(LoadWithSchema, OnANewBranchThenItMergesWithLaterRowsOfMain) {
  LoadOptions options;
  options.branch = "month";
  options.from = "main";
  expect_refused(ErrorCode::key_conflict, customer(R"("n":7)"), with_floats(), options);
  EXPECT_EQ(graph().branches()->size(), 1U);
  ASSERT_GOOD(load(customer(R"("n":1,"total":3.5)"), with_floats(), options));
  run("MATCH (c:Customer {n: 8}) SET c.total = 21");
  EXPECT_EQ(totals(), R"([7,"10"][8,"21"][9,null])");
  ASSERT_GOOD(graph().merge("month"));
  EXPECT_EQ(totals(), R"([1,"3.5"][7,"10.0"][8,"21.0"][9,null])");
}

TEST_P(LoadWithSchema, RowsAreWrittenMeanwhileThenTheyAreWidenedToo) {
  const auto write = [&] { run("MATCH (c:Customer {n: 9}) SET c.total = 30"); };
  ASSERT_GOOD(load(customer(R"("n":1,"total":3.5)"), with_floats(), interrupted_by(write)));
  EXPECT_EQ(totals(), R"([1,"3.5"][7,"10.0"][8,"20.0"][9,"30.0"])");
}

TEST_P(LoadWithSchema, EmptyPropertyIsFilledMeanwhileThenItsValueStays) {
  const auto write = [&] { run("MATCH (c:Customer {n: 9}) SET c.note = 'late'"); };
  EXPECT_EQ(code_of(load(customer(R"("n":1,"note":72)"),
                         first_month_with("note: String", "note: I64"), interrupted_by(write))),
            ErrorCode::read_set_changed);
  EXPECT_EQ(ask("MATCH (c:Customer) RETURN collect(c.note)"), R"([["late"]])");
}

TEST_P(LoadWithSchema, SchemaChangesMeanwhileThenTheLoadFailsRetryably) {
  const std::string theirs = first_month_with("note: String?", "note: String?  city: String?");
  LoadOptions options = interrupted_by([&] { EXPECT_GOOD(graph().apply_schema(theirs)); });
  options.base_schema = schema();
  const std::string rows = customer(R"("n":1,"total":3.5)");
  EXPECT_EQ(code_of(load(rows, with_floats(), options)), ErrorCode::read_set_changed);
  expect_refused(ErrorCode::read_set_changed, rows, with_floats(), options);
  options.base_schema = schema();
  EXPECT_GOOD(load(rows, edited(theirs, "total: I64", "total: F64"), options));
}

TEST_P(LoadWithSchema, AnotherBranchTakesTheNewIdsThenTheLoadFailsRetryably) {
  ASSERT_GOOD(graph().create_branch("other"));
  SchemaOptions on_other;
  on_other.branch = "other";
  const auto apply = [&] {
    EXPECT_GOOD(graph().apply_schema(std::string(kFirstMonth) + "node Shop { a: I64 }", on_other));
  };
  const std::string rows = customer(R"("n":1,"total":3.5)");
  expect_refused(ErrorCode::read_set_changed, rows, with_floats(), interrupted_by(apply));
  EXPECT_GOOD(load(rows, with_floats()));
}

TEST_P(LoadWithSchema, CallerMayNotChangeTheSchemaThenDenied) {
  const auto refusal = [&](Caller caller, const std::string& text) {
    LoadOptions options = keyed({}, LoadMode::kMerge);
    options.schema = text;
    return code_of(graph()
                       .as(std::make_shared<const Caller>(std::move(caller)))
                       ->load(rows_of(customer(R"("n":1)")), options));
  };
  Caller writer;
  writer.authorise = [](const ActionRequest& request) -> Status {
    if (request.action == Action::kSchemaApply) return Error(ErrorCode::denied, "no");
    return Unit{};
  };
  EXPECT_EQ(refusal(writer, with_floats()), ErrorCode::denied);
  EXPECT_EQ(refusal(writer, schema()), std::nullopt);
  Caller checked;
  checked.check_schema = [](const SchemaTransition&) -> Status {
    return Error(ErrorCode::denied, "no");
  };
  EXPECT_EQ(refusal(checked, with_floats()), ErrorCode::denied);
  Caller restricted;
  restricted.rows = std::make_shared<const RowPolicy>(RowPolicy{{{"Customer", "true"}}});
  EXPECT_EQ(refusal(restricted, with_floats()), ErrorCode::denied);
}

}  // namespace
}  // namespace braid::graph_test
