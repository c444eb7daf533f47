// SPDX-License-Identifier: Apache-2.0
// What validators read is part of a footprint: mutations of nodes and edges that begin within one
// another, at random, never break a constraint together, and none is refused without a reason.
#include <algorithm>
#include <map>
#include <set>

#include "engine/statements/query_run.h"
#include "support/interleaving.h"

namespace braid::graph_test {
namespace {

constexpr const char* kConstrained = R"(
node Item { slug: String @key  badge: I64 @unique }
node Team { name: String @key }
edge Link: Item -> Item @card(0..1) { @key(@src, @dst) }
edge Leads: Team -> Item @card(1..) { @key(@src, @dst) }
)";

using Edges = std::set<std::pair<std::string, std::string>>;

/// The graph in plain containers; any change is allowed, and judged afterwards.
struct Model {
  std::map<std::string, std::int64_t> badges;
  std::set<std::string> teams;
  Edges links;
  Edges leads;

  bool is_valid() const {
    const auto degree = [](const Edges& edges, const std::string& from) {
      return std::ranges::count(edges, from, &Edges::value_type::first);
    };
    std::set<std::int64_t> taken;
    for (const auto& [slug, badge] : badges) {
      if (!taken.insert(badge).second || degree(links, slug) > 1) return false;
    }
    for (const auto& [from, to] : links) {
      if (!badges.contains(from) || !badges.contains(to)) return false;
    }
    for (const auto& [from, to] : leads) {
      if (!teams.contains(from) || !badges.contains(to)) return false;
    }
    return std::ranges::all_of(teams, [&](const auto& team) { return degree(leads, team) > 0; });
  }
  friend bool operator==(const Model&, const Model&) = default;
};

struct Operation {
  std::string text;
  std::function<void(Model&)> apply;

  bool is_valid_on(Model model) const {
    apply(model);
    return model.is_valid();
  }
};

Operation draw_operation(env::Xoshiro256& chance) {
  const std::string a = fmt::format("i{}", chance.below(4));
  const std::string b = fmt::format("i{}", chance.below(4));
  const std::string team = fmt::format("t{}", chance.below(2));
  const auto badge = static_cast<std::int64_t>(chance.below(6));
  const Operation put{fmt::format(R"(insert Item {{ slug: "{}", badge: {} }})", a, badge),
                      [=](Model& model) { model.badges[a] = badge; }};
  const Operation link{fmt::format(R"(insert Link {{ from: "{}", to: "{}" }})", a, b),
                       [=](Model& model) { model.links.emplace(a, b); }};
  const Operation lead{fmt::format(R"(insert Leads {{ from: "{}", to: "{}" }})", team, a),
                       [=](Model& model) { model.leads.emplace(team, a); }};
  const std::vector<Operation> operations = {
      put,
      link,
      link,
      lead,
      {put.text + " " + link.text, [=](Model& model) { put.apply(model), link.apply(model); }},
      {fmt::format(R"(insert Team {{ name: "{}" }} {})", team, lead.text),
       [=](Model& model) { model.teams.insert(team), lead.apply(model); }},
      {fmt::format(R"(update Item set {{ badge: {} }} where slug = "{}")", badge, a),
       [=](Model& model) {
         if (model.badges.contains(a)) put.apply(model);
       }},
      {fmt::format(R"(delete Link where to = "{}")", b),
       [=](Model& model) { std::erase_if(model.links, [&](auto& e) { return e.second == b; }); }},
      {fmt::format(R"(delete Leads where from = "{}" and to = "{}")", team, a),
       [=](Model& model) { model.leads.erase({team, a}); }},
      {fmt::format(R"(delete Team where name = "{}")", team),
       [=](Model& model) {
         model.teams.erase(team);
         std::erase_if(model.leads, [&](auto& e) { return e.first == team; });
       }},
      {fmt::format(R"(delete Item where slug = "{}")", a), [=](Model& model) {
         model.badges.erase(a);
         std::erase_if(model.links, [&](auto& e) { return e.first == a || e.second == a; });
         std::erase_if(model.leads, [&](auto& e) { return e.second == a; });
       }}};
  return operations[chance.below(operations.size())];
}

Model shown_by(engine::GraphCore& core) {
  const auto snapshot = *core.snapshot("main");
  const auto ask = [&](const std::string& match, const std::string& columns) {
    const std::string text = "query q() { match { " + match + " } return { " + columns + " } }";
    return engine::query_snapshot(*snapshot, text, {})->rows;
  };
  const auto text = [](const Value& value) { return *value.as<std::string>(); };
  Model model;
  for (const auto& row : ask("$i: Item", "$i.slug, $i.badge")) {
    model.badges.emplace(text(row[0]), *row[1].as<std::int64_t>());
  }
  for (const auto& row : ask("$t: Team", "$t.name")) model.teams.insert(text(row[0]));
  for (const auto& row : ask("$a: Item $b: Item $a link $b", "$a.slug, $b.slug")) {
    model.links.emplace(text(row[0]), text(row[1]));
  }
  for (const auto& row : ask("$t: Team $i: Item $t leads $i", "$t.name, $i.slug")) {
    model.leads.emplace(text(row[0]), text(row[1]));
  }
  return model;
}

/// How many mutations ended with each code.
using Tally = std::map<std::string, std::uint64_t>;

class History {
 public:
  History(std::uint64_t seed, const engine::CoreOptions& options, Tally& tally)
      : graph_(kConstrained, options), chance_(seed), tally_(tally) {}

  void run_and_compare() {
    run(0);
    graph_.rest();
    if (chance_.one_in(10)) EXPECT_GOOD(handle_of(graph_.core()).optimize({}));
    if (!chance_.one_in(4)) return;
    EXPECT_TRUE(shown_by(graph_.core()) == model_);
  }
  void finish() {
    EXPECT_TRUE(shown_by(graph_.core()) == model_);
    EXPECT_EQ(findings_of(handle_of(graph_.core()).verify()), "");
  }

 private:
  void run(int depth) {
    const Operation operation = draw_operation(chance_);
    const bool was_valid = operation.is_valid_on(model_);
    const std::uint64_t commits_before = tally_["ok"];
    const auto others = [&] {
      for (std::uint64_t i = chance_.below(4); depth < 2 && i > 0; --i) run(depth + 1);
      if (chance_.one_in(5)) graph_.fail_a_group();  // C22
    };
    const bool inserts = operation.text.starts_with("insert");
    const auto receipt = graph_.mutate(operation.text, others, inserts);
    SCOPED_TRACE(operation.text + ": " + text_of(receipt));
    const bool is_valid = operation.is_valid_on(model_);
    if (receipt) {
      EXPECT_TRUE(is_valid);
      operation.apply(model_);
    } else if (receipt.error().code() == ErrorCode::read_set_changed) {
      EXPECT_TRUE(!inserts && tally_["ok"] > commits_before);
    } else {
      EXPECT_EQ(receipt.error().code(), ErrorCode::constraint_violation);
      EXPECT_FALSE(was_valid && is_valid);  // it may stand before the others, or after them
      tally_["invalid after others"] += was_valid;
    }
    ++tally_[receipt ? "ok" : std::string(name_of(receipt.error().code()))];
  }

  Interleaving graph_;
  env::Xoshiro256 chance_;
  Tally& tally_;
  Model model_;
};

/// Whether changes of more than one row go into fragments.
class Constraints : public testing::TestWithParam<bool> {};
INSTANTIATE_TEST_SUITE_P(InlineOrStaged, Constraints, testing::Bool());

// C2, C20. BRAID_HISTORIES: how many; a new graph for each hundred.
TEST_P(Constraints, HoldInRandomHistoriesAsIfOneCameAfterTheOther) {
  const std::uint64_t histories = histories_wanted(1'000);
  engine::CoreOptions options = manual_options();
  if (GetParam()) options.inline_budget.rows_max = 1;
  Tally tally;
  for (std::uint64_t seed = 1; seed <= histories / 100 && !HasFailure(); ++seed) {
    SCOPED_TRACE(seed);
    History history(seed, options, tally);
    for (int i = 0; i < 100 && !HasFailure(); ++i) history.run_and_compare();
    history.finish();
  }
  for (const auto& [end, count] : tally) fmt::print("{}: {}\n", end, count);
  EXPECT_GT(tally["ok"], histories);
  EXPECT_GT(tally["read_set_changed"], histories / 50);
  EXPECT_GT(tally["invalid after others"], histories / 50);
}

}  // namespace
}  // namespace braid::graph_test
