// SPDX-License-Identifier: Apache-2.0
// Every kind of schema change in histories whose branches keep merging each other.
//
// The model knows nothing of schemas. A commit is a list of independent settings, each of which
// stands for one declaration or cell, and is merged alone.
// BRAID_MERGE_CASES: the number of histories. BRAID_MERGE_SEED: the seed of the first.
#include <array>
#include <random>

#include "base/env/terminal.h"
#include "support/graph_fixture.h"
#include "txn/merge/ancestry_model.h"

namespace braid::criss_cross_test {
namespace {

using merge_model::bases_of;
using Outcome = MergeResult::Outcome;

/// "<NAME>" in kSchema stands for one of the choices.
struct Setting {
  std::string name;
  std::vector<std::string> choices;
};

const std::vector<Setting>& settings() {
  static const std::vector<Setting> all = {
      {"cell", {"0", "1", "2"}},
      {"type name", {"Person", "Human", "User"}},
      {"edge name", {"Knows", "Met", "Saw"}},
      {"property name", {"name", "title", "alias"}},
      {"added property", {"", "extra: I32?"}},
      {"dropped property", {"old: I32?", ""}},
      {"added type", {"", "node Added { k: String @key }"}},
      {"dropped type", {"node Old { k: String @key }", ""}},
      {"added edge", {"", "edge Owns: Tag -> Post"}},
      {"edge property", {"", "since: I32?"}},
      {"optional", {"", "?"}},
      {"width", {"I32", "I64"}},
      {"enum value", {"", ", b"}},
      {"enum or string", {"enum(x)", "String"}},
      {"range", {"", "@range(0..5)", "@range(0..9)"}},
      {"check", {"", "@check(\"^a\")"}},
      {"unique", {"", "@unique(opt, ranged)"}},
      {"index", {"", "@index"}},
      {"description", {"", "@description(\"one\")", "@description(\"two\")"}},
      {"cardinality", {"", "@card(0..2)", "@card(0..3)"}},
      {"embed", {"", "@embed(\"text\")"}},
      {"transitive", {"", "@transitive"}},
      {"pair", {"", ", Tag -> Post"}},
      {"endpoint", {"Tag", "Post"}},
      {"implements", {"", "implements Named"}},
      {"interface", {"", "interface Spare"}},
      {"interface property", {"", "nick: String?"}}};
  return all;
}
constexpr std::size_t kCell = 0;
constexpr std::size_t kTypeName = 1;

/// "<NAME renamed>" stands for the @rename_from of a name.
constexpr const char* kSchema = R"(
  interface Named { label: String?  <interface property> }
  node <type name> <type name renamed> <description> {
    k: String @key  cell: I32  opt: I32<optional>  <added property>  <dropped property>
    <property name>: String? <property name renamed>
    kind: enum(a<enum value>)?  ranged: I32? <range>  code: String? <check> <index>
    <unique>
  }
  node Empty { k: String @key  n: <width>?  e: <enum or string>?  text: String?
               vector: Vector(2)? <embed> }
  node Tag implements Named { k: String @key  label: String?  nick: String? }
  node Post <implements> { k: String @key  label: String?  nick: String? }
  edge <edge name>: <type name> -> <type name> <cardinality> <edge name renamed> {
    <edge property>
  }
  edge Likes: Tag -> Named
  edge Link: Tag -> Tag<pair>
  edge Part: Tag -> Tag <transitive>
  edge About: Tag -> <endpoint>
  <added type> <dropped type> <added edge> <interface>
)";

/// The index of a choice for each setting.
using Choices = std::vector<std::size_t>;

std::string schema_text(const Choices& choices, const Choices& before) {
  std::string text = kSchema;
  const auto replace = [&](const std::string& name, const std::string& with) {
    const std::string mark = "<" + name + ">";
    for (auto at = text.find(mark); at != std::string::npos; at = text.find(mark))
      text.replace(at, mark.size(), with);
  };
  for (std::size_t i = 0; i < choices.size(); ++i) {
    const Setting& setting = settings()[i];
    const std::string& chosen = setting.choices[choices[i]];
    replace(setting.name, chosen == "interface Spare" ? chosen + " { note: String? }" : chosen);
    replace(setting.name + " renamed",
            choices[i] == before[i] ? "" : "@rename_from(\"" + setting.choices[before[i]] + "\")");
  }
  return text;
}

struct ModelCommit {
  Choices choices;
  std::vector<std::size_t> parents;
  CommitId id;
};

/// The results of merging one setting: two for a conflict. A base with several values is disputed.
std::set<std::size_t> outcomes(const std::set<std::size_t>& base, std::size_t ours,
                               std::size_t theirs) {
  if (base == std::set{ours}) return {theirs};
  if (base == std::set{theirs}) return {ours};
  return {ours, theirs};
}

/// The values that a setting can have in the merge of these commits.
std::set<std::size_t> base_values(const std::vector<ModelCommit>& commits,
                                  const std::vector<std::size_t>& bases, std::size_t setting) {
  std::set<std::size_t> values{commits[bases.front()].choices[setting]};
  std::set<std::size_t> merged{bases.front()};
  for (std::size_t i = 1; i < bases.size(); merged.insert(bases[i++])) {
    const std::size_t next = commits[bases[i]].choices[setting];
    if (values == std::set{next}) continue;
    const auto ancestor = base_values(commits, bases_of(commits, merged, bases[i]), setting);
    for (const std::size_t value : std::exchange(values, {}))
      values.merge(outcomes(ancestor, value, next));
  }
  return values;
}

constexpr std::array<const char*, 3> kBranchNames = {"main", "left", "right"};

/// A graph with three branches, and its model. Each step compares the two.
class ModelledGraph {
 public:
  ModelledGraph() {
    const Choices first(settings().size());
    core_ = *engine::GraphCore::init(machine_.env, "/g", schema_text(first, first), {},
                                     graph_test::manual_options());
    const auto loaded = handle_of(*core_).load(graph_test::rows_of(row_of(first)), {});
    commits_.push_back({first, {}, *loaded->commit});
    for (const char* const name : {kBranchNames[1], kBranchNames[2]})
      EXPECT_GOOD(handle_of(*core_).create_branch(name, {}));
  }

  std::size_t head(std::size_t branch) const { return heads_.at(branch); }
  const Choices& choices(std::size_t branch) const { return commits_[head(branch)].choices; }
  const std::string& trace() const { return trace_; }
  /// The settings that the newest merge base alone would have decided differently.
  int decided_by_older_bases() const { return decided_by_older_bases_; }

  void set(std::size_t branch, std::size_t setting, std::size_t choice) {
    Choices next = choices(branch);
    if (std::exchange(next[setting], choice) == choice) return;
    trace_ +=
        fmt::format("{}: {} = {}\n", kBranchNames.at(branch), settings()[setting].name, choice);
    if (setting == kCell) {
      LoadOptions options = graph_test::keyed("", LoadMode::kMerge);
      options.branch = kBranchNames.at(branch);
      const auto loaded = handle_of(*core_).load(graph_test::rows_of(row_of(next)), options);
      ASSERT_GOOD(loaded);
      return record(branch, next, {head(branch)}, *loaded->commit);
    }
    SchemaOptions options;
    options.branch = kBranchNames.at(branch);
    const auto applied =
        handle_of(*core_).apply_schema(schema_text(next, choices(branch)), options);
    ASSERT_GOOD(applied);
    record(branch, next, {head(branch)}, *applied->receipt.commit);
  }

  void merge(std::size_t branch, std::size_t source, MergeStrategy strategy) {
    MergeOptions options;
    options.branch = kBranchNames.at(branch);
    options.strategy = strategy;
    trace_ += fmt::format("{}@{}: merge {} strategy {}\n", options.branch, head(branch), source,
                          static_cast<int>(strategy));
    const auto result = handle_of(*core_).merge(commits_[source].id.to_string(), options);
    ASSERT_GOOD(result);
    const std::vector<std::size_t> bases = bases_of(commits_, {head(branch)}, source);
    Choices next = choices(branch);
    bool has_conflict = false;
    for (std::size_t i = 0; i < next.size(); ++i) {
      const std::size_t theirs = commits_[source].choices[i];
      const auto possible = outcomes(base_values(commits_, bases, i), next[i], theirs);
      if (possible != outcomes({commits_[bases.front()].choices[i]}, next[i], theirs))
        ++decided_by_older_bases_;
      has_conflict = has_conflict || possible.size() > 1;
      if (!possible.contains(next[i]) ||
          (possible.size() > 1 && strategy == MergeStrategy::kTheirs))
        next[i] = theirs;
    }
    ASSERT_EQ(!result->conflicts.empty(), has_conflict);
    ASSERT_EQ(result->outcome == Outcome::kConflicts,
              has_conflict && strategy == MergeStrategy::kFail);
    if (result->outcome == Outcome::kConflicts) return;
    if (result->outcome == Outcome::kAlreadyUpToDate) {
      ASSERT_EQ(next, choices(branch));
      return;
    }
    record(branch, next, {head(branch), source}, *result->receipt->commit);
  }

  /// Each branch merges the head that the other had before.
  void merge_both_ways(std::size_t one, std::size_t other, MergeStrategy strategy) {
    const std::size_t before = head(one);
    merge(one, head(other), strategy);
    merge(other, before, strategy);
  }

 private:
  static std::string row_of(const Choices& choices) {
    return fmt::format(R"({{"type":"{}","data":{{"k":"a","cell":{},"opt":1}}}})"
                       "\n",
                       settings()[kTypeName].choices[choices[kTypeName]], choices[kCell]);
  }

  void record(std::size_t branch, const Choices& next, std::vector<std::size_t> parents,
              const CommitId& id) {
    commits_.push_back({next, std::move(parents), id});
    heads_.at(branch) = commits_.size() - 1;
    const std::string expected = schema_text(next, next);
    const auto plan = handle_of(*core_).plan_schema(expected, kBranchNames.at(branch));
    ASSERT_GOOD(plan);
    for (const SchemaChange& change : plan->changes)
      ADD_FAILURE() << change.type << "." << change.property << ": " << change.before
                    << " instead of " << change.after;
    const auto snapshot = core_->snapshot(kBranchNames.at(branch));
    ASSERT_GOOD(snapshot);
    // A plan does not list the changes of interfaces.
    const auto interfaces_in = [](const std::string& text) {
      const std::size_t named = text.find("interface Named");
      return std::pair(text.find("interface Spare") != std::string::npos,
                       text.find("nick", named) < text.find('}', named));
    };
    EXPECT_EQ(interfaces_in((*snapshot)->catalog()->text()), interfaces_in(expected));
    EXPECT_EQ(graph_test::export_of(**snapshot), row_of(next));
  }

  graph_test::SimMachine machine_;
  std::shared_ptr<engine::GraphCore> core_;
  std::vector<ModelCommit> commits_;
  std::array<std::size_t, kBranchNames.size()> heads_{};
  std::string trace_;
  int decided_by_older_bases_ = 0;
};

TEST(CrissCross, AChangeOfTheOlderBaseIsUndoneThenItStaysUndone) {
  for (std::size_t setting = 0; setting < settings().size(); ++setting) {
    ModelledGraph graph;
    graph.set(0, setting, 1);
    graph.set(1, setting == kCell ? kTypeName : kCell, 1);
    graph.merge_both_ways(0, 1, MergeStrategy::kFail);
    graph.set(0, setting, 0);
    graph.merge_both_ways(0, 1, MergeStrategy::kFail);
    EXPECT_EQ(graph.choices(0)[setting], 0U);
    EXPECT_EQ(graph.choices(1)[setting], 0U);
    ASSERT_FALSE(HasFailure()) << graph.trace();
  }
}

std::uint64_t number_in(const char* variable, std::uint64_t default_value) {
  const std::optional<std::string> text = env::environment_variable(variable);
  return text ? std::stoull(*text) : default_value;
}

TEST(CrissCross, RandomHistoriesThenTheyMatchTheModel) {
  const std::uint64_t first = number_in("BRAID_MERGE_SEED", 1);
  const std::uint64_t count = number_in("BRAID_MERGE_CASES", 27);
  int decided_by_older_bases = 0;
  for (std::uint64_t seed = first; seed < first + count; ++seed) {
    std::mt19937_64 random(seed);
    const auto below = [&](std::size_t limit) -> std::size_t { return random() % limit; };
    // Few settings, so that changes meet and undo each other.
    const std::array<std::size_t, 3> active{seed % settings().size(), below(settings().size()),
                                            below(settings().size())};
    ModelledGraph graph;
    const std::size_t branches = 2 + below(2);
    for (int round = 0; round < 7 && !HasFailure(); ++round) {
      for (std::size_t branch = 0; branch < branches; ++branch) {
        const std::size_t setting = active.at(below(active.size()));
        graph.set(branch, setting, below(settings()[setting].choices.size()));
      }
      // Each branch merges some of the heads that the others have at this moment.
      const std::array heads{graph.head(0), graph.head(1), graph.head(2)};
      for (std::size_t pair = 0; pair < branches * branches && !HasFailure(); ++pair) {
        if (pair / branches != pair % branches && below(4) != 0)
          graph.merge(pair / branches, heads.at(pair % branches),
                      static_cast<MergeStrategy>(below(3)));
      }
    }
    ASSERT_FALSE(HasFailure()) << "BRAID_MERGE_SEED=" << seed << "\n" << graph.trace();
    decided_by_older_bases += graph.decided_by_older_bases();
  }
  EXPECT_TRUE(count < 20 || decided_by_older_bases >= 10) << decided_by_older_bases;
}

}  // namespace
}  // namespace braid::criss_cross_test
