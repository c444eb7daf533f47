// SPDX-License-Identifier: Apache-2.0
// Random histories on two graphs: one makes bulk merges, and the other merges in memory. A write
// that interrupts a bulk merge comes before the merge on the other graph.
// BRAID_MERGE_CASES: ten times the number of histories. BRAID_MERGE_SEED: the seed of the first.
#include <random>
#include <set>

#include "base/env/terminal.h"
#include "braid/erase.h"
#include "braid/schemaless.h"
#include "support/tiers.h"
#include "txn/merge/bulk_fixture.h"

namespace braid::graph_test {
namespace {

constexpr std::size_t kSchemaVariations = 8;

/// Each bit of `variation` drops, adds or tightens something.
std::string varied_schema(bool is_schemaless, std::size_t variation) {
  const auto pick = [&](std::size_t bit, const char* usual, const char* varied) {
    return ((variation >> bit) & 1U) == 0 ? usual : varied;
  };
  if (is_schemaless) {
    return fmt::format("{}\n{}{}{}", kSchemaless,
                       pick(0, "", "constraint u on node L0 (u) unique\n"),
                       pick(1, "", "constraint uv on node N (u, v) unique\n"),
                       pick(2, "", "constraint k on node L1 (k) key\n"));
  }
  return fmt::format(
      R"(
node N {{ k: String @key  {}  b: I64? @index  u: I64?  v: I64?  {} {} {} }}
edge E: N -> N @card(0..{}) {{ {} }}
{} {})",
      pick(0, "a: I64?", ""), pick(1, "@unique(u, v)", ""), pick(2, "", "@unique(v)"),
      pick(3, "", "@range(u, 1..)"), pick(4, "3", "2"), pick(5, "w: I64?", "w: I64?  x: I64?"),
      pick(6, "node M { k: String @key }", ""),
      pick(6, pick(7, "edge F: M -> N @card(1..2) { w: I64? }", "edge F: M -> N { w: I64? }"), ""));
}

/// The outcome, conflicts and totals, or the error.
std::multiset<std::string> facts_of(const Result<MergeResult>& result) {
  if (!result) return {std::string(name_of(result.error().code()))};
  std::multiset<std::string> facts{std::to_string(static_cast<int>(result->outcome))};
  for (const MergeConflict& one : result->conflicts)
    facts.insert(fmt::format("{} {} {}", name_of(one.kind), one.row, one.property));
  for (const TypeChange& one : result->changes)
    facts.insert(fmt::format("{} +{} ~{} -{}", one.type, one.inserted, one.updated, one.deleted));
  return facts;
}

class TwinGraphs {
 public:
  explicit TwinGraphs(std::uint64_t seed)
      : random_(seed),
        is_schemaless_(seed % 3 == 0),
        evolves_(seed % 5 > 1),
        ids_(seed % 4 == 1 ? 160 : 12) {
    const std::string schema = varied_schema(is_schemaless_, 0);
    engine::CoreOptions options = manual_options();
    options.inline_budget.rows_max = 1'000'000;
    plain_ = *engine::GraphCore::init(machine_.env, "/plain", schema, {}, options);
    bulk_options_.inline_budget.rows_max = 1;
    bulk_ = *engine::GraphCore::init(machine_.env, "/bulk", schema, {}, bulk_options_);
  }

  void run() {
    std::string nodes;
    for (std::size_t i = 0; i < ids_; ++i) nodes += node(i, "");
    on_both([&](const Graph& graph) { return code_of(put_rows(graph, "main", nodes)); });
    for (int i = 0; i < 6; ++i) on_both(random_write("main"));
    on_both([](Graph graph) { return code_of(graph.create_branch("side")); });
    for (int step = 0; step < 40 && !testing::Test::HasFailure(); ++step) {
      SCOPED_TRACE(step);
      const bool is_main = below(2) == 0;
      const std::size_t dice = below(20);
      if (dice < 4 && evolves_) on_both(random_schema(is_main ? "main" : "side"));
      if (dice < 14) on_both(random_write(is_main ? "main" : "side"));
      if (dice == 14) maintain();
      if (dice > 17 && evolves_ && !is_cleaned_) {
        const std::string earlier = fmt::format("at{}", step);
        on_both([&](Graph graph) { return code_of(graph.create_branch(earlier)); });
        merge("side", "main");
        merge(earlier, "side");
        continue;
      }
      if (dice > 14) merge(is_main ? "side" : "main", is_main ? "main" : "side");
    }
    EXPECT_EQ(findings_of(handle_of(*bulk_).verify()), "");
  }

 private:
  using Write = std::function<std::optional<ErrorCode>(Graph)>;

  std::size_t below(std::size_t limit) { return random_() % limit; }
  void on_both(const Write& write) {
    const std::optional<ErrorCode> error = write(handle_of(*bulk_));
    EXPECT_EQ(error, write(handle_of(*plain_)));
    EXPECT_TRUE(!error || evolves_ || error == ErrorCode::constraint_violation) << name_of(*error);
  }

  std::string node(std::size_t i, const std::string& more) {
    const std::string head = is_schemaless_
                                 ? fmt::format(R"("id":"n{}","labels":["N","L{}"])", i, below(2))
                                 : R"("type":"N")";
    return fmt::format("{{{},\"data\":{{\"k\":\"n{}\"{}}}}}\n", head, i, more);
  }
  std::string edge(char type, std::size_t i, const std::string& from) {
    const std::size_t to = below(ids_);
    return fmt::format(
               R"({{"edge":"{0}","id":"{0}{1}","from":"{2}","to":"n{3}","data":{{"w":{4}}}}})",
               type, i, from, to, below(4)) +
           "\n";
  }

  Write random_schema(const std::string& branch) {
    std::size_t variation = 0;
    for (std::size_t i = below(3); i > 0; --i)
      variation |= std::size_t{1} << below(kSchemaVariations);
    auto options = for_branch<SchemaOptions>(branch);
    options.allow_drop = true;
    const std::string text = varied_schema(is_schemaless_, variation);
    return [=](Graph graph) { return code_of(graph.apply_schema(text, options)); };
  }

  Write random_write(const std::string& branch) {
    const std::size_t dice = below(10);
    const std::size_t first = below(ids_ * 3 / 2);
    if (dice < 2) {
      const std::string text =
          std::array{fmt::format("MATCH (n:N {{k: 'n{}'}}) DETACH DELETE n", first),
                     fmt::format("MATCH (n:M {{k: 'm{}'}}) DETACH DELETE n", first % 3),
                     fmt::format("MATCH ()-[e:E {{w: {}}}]->() DELETE e", first % 4),
                     fmt::format("MATCH ()-[e:F {{w: {}}}]->() DELETE e", first % 4)}[below(6) % 4];
      return [=](const Graph& graph) { return code_of(run_cypher(graph, text, branch)); };
    }
    std::string text;
    if (dice == 9 && !is_schemaless_) {
      const std::string owner = fmt::format("m{}", below(3));
      text = R"({"type":"M","data":{"k":")" + owner + "\"}}\n" + edge('F', below(6), owner);
    } else if (dice > 6) {
      for (std::size_t i = first + 1 + below(3); i > first; --i)
        text += edge('E', i, fmt::format("n{}", below(4)));
    } else if (dice > 4) {
      const char member = "uv"[below(2)];
      text = node(first % 4, fmt::format(",\"{}\":{}", member, below(2)));
    } else {
      const char property = "ab"[below(2)];
      for (std::size_t i = first + 1 + below(ids_ > 100 ? ids_ : 3); i > first; --i)
        text += node(i, fmt::format(",\"{}\":{}", property, below(3)));
    }
    const LoadMode mode = dice > 6 ? LoadMode::kReplace : LoadMode::kMerge;
    return [=](const Graph& graph) { return code_of(put_rows(graph, branch, text, mode)); };
  }

  void merge(const std::string& source, const std::string& target) {
    auto options = for_branch<MergeOptions>(target);
    options.strategy = static_cast<MergeStrategy>(below(3));
    const std::size_t method = is_cleaned_ ? 2 : below(6);
    const auto call = [&](Graph graph) {
      if (method == 0) return graph.revert(source, options);
      return method == 1 ? graph.cherry_pick(source, options) : graph.merge(source, options);
    };
    bulk_->failpoints().arm(env::Failpoint::staging_after_arm, [&]() -> Status {
      bulk_->failpoints().disarm(env::Failpoint::staging_after_arm);
      for (std::size_t writes = below(3); writes > 0; --writes) on_both(random_write(target));
      return Unit{};
    });
    const Result<MergeResult> result = call(handle_of(*bulk_));
    bulk_->failpoints().disarm(env::Failpoint::staging_after_arm);
    const bool is_unmerged = method == 0 && code_of(result) == ErrorCode::precondition_failed;
    ASSERT_TRUE(result || is_unmerged ||
                (evolves_ && (code_of(result) == ErrorCode::schema_conflict ||
                              code_of(result) == ErrorCode::unsupported)))
        << text_of(result);
    EXPECT_EQ(facts_of(result), facts_of(call(handle_of(*plain_))));
    EXPECT_EQ(export_of(*bulk_, target), export_of(*plain_, target));
    for (const char* const pattern : {"(:N {k: 'n1'})-[:E]-()", "(:N {b: 1})"})
      EXPECT_EQ(count_matches(handle_of(*bulk_), pattern),
                count_matches(handle_of(*plain_), pattern));
  }

  void maintain() {
    const std::size_t dice = below(5);
    if (dice == 0) {
      EXPECT_EQ(findings_of(handle_of(*bulk_).verify()), "");
      is_cleaned_ = true;
      EXPECT_GOOD(handle_of(*bulk_).cleanup({.keep_commits = 1, .older_than_ms = {}}));
    } else if (dice == 1) {
      bulk_.reset();
      bulk_ = *engine::GraphCore::open(machine_.env, "/bulk", bulk_options_);
    } else if (dice == 2) {
      // No F edge ends at these nodes, so the erasure breaks no minimum.
      const EraseOptions options{.row = RowName{"N", fmt::format("n{}", ids_ + below(4))},
                                 .if_exists = true};
      on_both([&](Graph graph) { return code_of(erase(graph, options)); });
    } else {
      EXPECT_GOOD(handle_of(*bulk_).optimize({}));
    }
  }

  std::mt19937_64 random_;
  bool is_schemaless_;
  /// Whether the schemas change, and merges have several bases.
  bool evolves_;
  std::size_t ids_;
  bool is_cleaned_ = false;
  SimMachine machine_;
  engine::CoreOptions bulk_options_ = manual_options();
  std::shared_ptr<engine::GraphCore> plain_;
  std::shared_ptr<engine::GraphCore> bulk_;
};

TEST(BulkHistory, EqualsMergesInMemory) {
  const std::uint64_t first =
      std::stoull(env::environment_variable("BRAID_MERGE_SEED").value_or("1"));
  const std::uint64_t count = std::stoull(env::environment_variable("BRAID_MERGE_CASES")
                                              .value_or(test_support::sized("100", "300"))) /
                              10;
  for (std::uint64_t seed = first; seed < first + count; ++seed) {
    TwinGraphs(seed).run();
    ASSERT_FALSE(HasFailure()) << "BRAID_MERGE_SEED=" << seed;
  }
}

}  // namespace
}  // namespace braid::graph_test
