// SPDX-License-Identifier: Apache-2.0
// Random histories on three branches, compared with merge_model.h after every step.
// BRAID_MERGE_CASES: the number of histories. BRAID_MERGE_SEED: the seed of the first.
#include <random>
#include <sstream>

#include <fmt/ranges.h>

#include "base/env/terminal.h"
#include "base/value/value_text.h"
#include "support/graph_fixture.h"
#include "support/tiers.h"
#include "txn/merge/merge_model.h"

namespace braid::merge_model {
namespace {

using graph_test::code_of;
using graph_test::text_of;
using Outcome = MergeResult::Outcome;
using Words = std::multiset<std::string>;

/// `renamed_from`: the name of `a` in the schema that this one replaces.
std::string schema_text(const Shape& shape, char renamed_from) {
  std::string text =
      fmt::format("node P {{\n  k: String @key\n  {}: {}?{}", shape.a_name,
                  shape.is_a_wide ? "I64" : "I32", shape.has_range ? " @range(0..2)" : "");
  if (renamed_from != shape.a_name) text += fmt::format(" @rename_from(\"{}\")", renamed_from);
  text += shape.is_unique ? "\n  u: I32? @unique\n" : "\n  u: I32?\n";
  for (const char name : {'x', 'y'})
    text += shape.has(name) ? fmt::format("  {}: I32?\n", name) : "";
  text += shape.has('Q') ? "}\nnode Q {\n  k: String @key\n  v: I32?\n}\n" : "}\n";
  return text +
         "edge K: P -> P @card(0..2) {\n  w: I32?\n  @key(@src, @dst)\n}\nedge L: P -> P {\n  w: "
         "I32?\n}\n";
}

/// The words of a schema or of a JSON line, without punctuation.
Words words_of(std::string text) {
  std::erase(text, '"');
  std::ranges::replace_if(text, [](char c) { return c == '{' || c == '}' || c == ','; }, ' ');
  std::istringstream stream(text);
  Words words;
  for (std::string word; stream >> word;) {
    if (word != "data:" && !word.starts_with("@rename_from")) words.insert(word);
  }
  return words;
}

std::multiset<Words> lines_of(const std::string& text) {
  std::istringstream stream(text);
  std::multiset<Words> lines;
  for (std::string line; std::getline(stream, line);) lines.insert(words_of(line));
  return lines;
}

/// Generated schemas put a single-member unique constraint where the test's text does not.
Words schema_words(const std::string& text) {
  Words words = words_of(text);
  if (words.erase("@unique(u)") > 0) words.insert("@unique");
  return words;
}

std::string json_of(const Shape& shape, const RowId& id, const Row& row) {
  std::vector<std::string> data;
  if (id.first != 'K')
    data.push_back(fmt::format(R"("{}":"{}")", id.first == 'L' ? "id" : "k", id.second));
  for (const auto& [cell, value] : row) {
    if (cell != 'e') data.push_back(fmt::format(R"("{}":{})", shape.name_of(cell), value));
  }
  const std::string head = is_edge(id.first) ? fmt::format(R"("edge":"{}","from":"{}","to":"{}")",
                                                           id.first, row.at('e')[0], row.at('e')[1])
                                             : fmt::format(R"("type":"{}")", id.first);
  return fmt::format("{{{},\"data\":{{{}}}}}\n", head, fmt::join(data, ","));
}

/// The rows of one type, or of all.
std::string jsonl_of(const State& state, char type = 0) {
  std::string text;
  for (const auto& [id, row] : state.rows) {
    if (type == 0 || id.first == type) text += json_of(state.shape, id, row);
  }
  return text;
}

std::string without_punctuation(std::string text) {
  std::erase_if(text, [](char c) { return std::isalnum(static_cast<unsigned char>(c)) == 0; });
  return text;
}

std::string model_value(const Value& value) {
  if (const auto* const ends = value.as<Value::Object>()) {
    return *ends->values.at(0).as<std::string>() + *ends->values.at(1).as<std::string>();
  }
  std::string text;
  columnar::append_json(text, value);
  return text;
}

/// Conflicts and violations, as the model writes them.
std::pair<Words, Words> labels_of(const std::vector<MergeConflict>& conflicts) {
  using Kind = MergeConflict::Kind;
  std::pair<Words, Words> labels;
  for (const MergeConflict& one : conflicts) {
    const std::string head = fmt::format("{} {}", name_of(one.kind), one.type);
    const std::string row = head + " " + without_punctuation(one.row);
    if (one.kind == Kind::kDivergentInsert || one.kind == Kind::kDivergentUpdate) {
      labels.first.insert(fmt::format("{} {} {} {} {}", row, one.property, model_value(one.base),
                                      model_value(one.ours), model_value(one.theirs)));
    } else if (one.kind == Kind::kDeleteVsUpdate) {
      labels.first.insert(row);
    } else if (one.kind == Kind::kSchemaConflict) {
      labels.first.insert(head + " " + one.property);
    } else {
      labels.second.insert(one.kind == Kind::kUniqueViolation ? head : row);
    }
  }
  return labels;
}

class History {
 public:
  History(std::uint64_t seed, std::map<std::string, int>& seen)
      : random_(seed), machine_(seed), seen_(seen) {
    // With 0 rows, all commits write files, and merges are bulk merges where possible.
    options_.inline_budget.rows_max = std::array{30U, 0U, 30U, 1U}[seed % 4];
  }

  void run() {
    State first;
    first.shape.is_unique = below(2) == 0;
    if (below(2) == 0) first.shape.optional.insert('Q');
    core_ =
        *engine::GraphCore::init(machine_.env, "/g", schema_text(first.shape, 'a'), {}, options_);
    first.rows = {{{'P', "a"}, {{'a', "1"}, {'u', "1"}}},
                  {{'P', "b"}, {{'x', "1"}}},
                  {{'P', "c"}, {}},
                  {{'K', "ab"}, {{'e', "ab"}}},
                  {{'L', "1"}, {{'e', "bc"}}}};
    const auto loaded = handle_of(*core_).load(graph_test::rows_of(jsonl_of(first)), {});
    ASSERT_GOOD(loaded);
    commits_.push_back({first, {}, *loaded->commit});
    for (const char* const name : kBranches) {
      if (name != kBranches[0]) ASSERT_GOOD(handle_of(*core_).create_branch(name, {}));
      heads_[name] = 0;
    }
    for (int step = 0; step < kSteps && !testing::Test::HasFailure(); ++step) {
      branch_ = kBranches[below(3)];
      take_step();
      expect_state(branch_, head().state);
    }
    for (const auto& [name, commit] : heads_) expect_state(name, commits_[commit].state);
    EXPECT_EQ(graph_test::findings_of(handle_of(*core_).verify()), "");
  }

  const std::string& trace() const { return trace_; }

 private:
  static constexpr const char* kBranches[] = {"main", "left", "right"};
  static constexpr int kSteps = 24;

  std::size_t below(std::size_t limit) { return random_() % limit; }
  char one_of(std::string_view letters) { return letters[below(letters.size())]; }
  const Commit& head() { return commits_[heads_[branch_]]; }
  void log(const std::string& text) {
    trace_ += fmt::format("[{}@{}] {}\n", branch_, heads_[branch_], text);
  }
  template <class Options>
  Options on_branch() const {
    Options options;
    options.branch = branch_;
    return options;
  }

  void take_step() {
    const std::size_t dice = below(100);
    if (dice < 40) return put_row();
    if (dice < 50) return delete_row();
    if (dice < 65) return change_schema();
    if (dice < 81) return merge(kBranches[below(3)]);
    if (dice < 85) return merge_both_ways();
    if (dice < 94) return apply_commit(dice < 91);
    if (dice < 96) return compare_heads();
    maintain();
  }

  void expect_state(const std::string& branch, const State& state) {
    const auto snapshot = core_->snapshot(branch);
    ASSERT_GOOD(snapshot);
    ASSERT_EQ(schema_words((*snapshot)->catalog()->text()),
              schema_words(schema_text(state.shape, state.shape.a_name)));
    ASSERT_EQ(lines_of(graph_test::export_of(**snapshot)), lines_of(jsonl_of(state)));
  }

  void record(const State& next, const Receipt& receipt) {
    if (!receipt.commit) return;  // expect_state() notices if there should have been one
    commits_.push_back({next, {heads_[branch_]}, *receipt.commit});
    heads_[branch_] = commits_.size() - 1;
  }

  void expect_written(const State& next, const Result<Receipt>& receipt) {
    ASSERT_EQ(receipt.ok(), violations_of(next).empty()) << text_of(receipt);
    if (receipt) record(next, *receipt);
    EXPECT_TRUE(!receipt || head().state == next);
  }

  void put_row() {
    State next = head().state;
    RowId id{one_of(next.shape.has('Q') ? "PPPPKKKLQ" : "PPPPKKKL"), {one_of("abcd")}};
    const std::string ends{one_of("aab"), one_of("abcd")};
    if (is_edge(id.first)) id.second = id.first == 'K' ? ends : std::string{one_of("12")};
    Row& row = next.rows[id];
    for (const char cell : {one_of(cells_of(id.first)), one_of(cells_of(id.first))}) {
      const std::size_t value = below(4);
      if (cell != 'e') set_value(row, cell, value == 0 ? "null" : std::to_string(value));
    }
    if (is_edge(id.first)) row.emplace('e', ends);  // only a deleted edge can get other ends
    next.trim();
    Row written = next.rows[id];
    for (const char cell : cells_of(id.first)) {
      if (next.shape.has(cell)) written.emplace(cell, "null");
    }
    auto options = on_branch<LoadOptions>();
    options.mode = id.first == 'L' ? LoadMode::kOverwrite : LoadMode::kMerge;
    const std::string text =
        id.first == 'L' ? jsonl_of(next, 'L') : json_of(next.shape, id, written);
    log("put " + text);
    for (const auto& [other, cells] : next.rows) {
      if (other == id || (id.first == 'L' && other.first == 'L'))
        asserted_[other] = commits_.size();
    }
    expect_written(next, handle_of(*core_).load(graph_test::rows_of(text), options));
  }

  void delete_row() {
    State next = head().state;
    const char type = one_of(next.shape.has('Q') ? "PPKLQ" : "PPKL");
    const char name = one_of("abcd");
    std::erase_if(next.rows, [&](const auto& entry) {
      const auto& [id, row] = entry;
      if (!is_edge(id.first)) return id.first == type && id.second[0] == name;
      const std::string& ends = row.at('e');
      return type == 'P' ? ends.find(name) != std::string::npos
                         : id.first == type && ends[1] == name;
    });
    const std::string text = fmt::format(R"(query q() {{ delete {} where {} = "{}" }})", type,
                                         is_edge(type) ? "to" : "k", name);
    log(text);
    expect_written(next, handle_of(*core_).mutate(text, {}, on_branch<MutateOptions>()));
  }

  void change_schema() {
    State next = head().state;
    Shape& shape = next.shape;
    const char change = one_of("nnwruxyQ");
    if (change == 'n') shape.a_name = one_of("abc");
    shape.is_a_wide = shape.is_a_wide || change == 'w';
    shape.has_range = shape.has_range != (change == 'r');
    shape.is_unique = shape.is_unique != (change == 'u');
    if (!shape.has(change)) {
      shape.optional.insert(change);
    } else {
      shape.optional.erase(change);
    }
    next.trim();
    auto options = on_branch<SchemaOptions>();
    options.allow_drop = true;
    log(fmt::format("schema {} {}", change, shape.a_name));
    const auto applied =
        handle_of(*core_).apply_schema(schema_text(shape, head().state.shape.a_name), options);
    expect_written(next, applied ? Result<Receipt>(applied->receipt) : applied.error());
  }

  MergeOptions merge_options() {
    auto options = on_branch<MergeOptions>();
    options.strategy = static_cast<MergeStrategy>(below(3));
    options.keep_both = true;  // The model has no reads; stale_test.py covers them.
    return options;
  }

  /// Returns the state that was committed, if the model has one.
  std::optional<State> expect_merged(const Merge& model, const MergeResult& result,
                                     MergeStrategy strategy) {
    auto [conflicts, violations] = labels_of(result.conflicts);
    for (const MergeConflict& conflict : result.conflicts) ++seen_[name_of(conflict.kind)];
    std::erase_if(violations, [](const std::string& label) { return label.starts_with("stale "); });
    EXPECT_EQ(conflicts.erase("schema_conflict P "), model.is_relaxed ? 1U : 0U);
    EXPECT_EQ(conflicts, model.conflicts);
    // A repair can cause further violations, which are reported too.
    if (strategy == MergeStrategy::kFail) {
      EXPECT_EQ(violations, model.violations);
    } else if (!model.is_relaxed) {
      EXPECT_TRUE(std::ranges::includes(violations, model.violations));
    }
    const bool is_refused =
        strategy == MergeStrategy::kFail && !(model.conflicts.empty() && model.violations.empty());
    EXPECT_EQ(result.outcome == Outcome::kConflicts, is_refused);
    return is_refused || !result.receipt ? std::nullopt : std::optional(model.result);
  }

  /// Two branches each merge the head that the other had before.
  void merge_both_ways() {
    const std::string other = kBranches[below(3)];
    const std::size_t before = heads_[branch_];
    merge(other);
    expect_state(branch_, head().state);
    branch_ = other;
    merge(commits_[before].id.to_string(), before);
  }

  void merge(const std::string& branch) { merge(branch, heads_[branch]); }

  /// The rows that the commits of `side` have removed, without those that `other` contains.
  std::map<RowId, Row> removed_by(std::size_t side, std::size_t other) const {
    std::map<RowId, Row> removed;
    const std::set<std::size_t> shared = ancestors_of(commits_, {other});
    for (const std::size_t own : ancestors_of(commits_, {side})) {
      if (shared.contains(own)) continue;
      for (const auto& [id, row] : commits_[commits_[own].parents.front()].state.rows) {
        if (!commits_[own].state.rows.contains(id)) removed.emplace(id, row);
      }
    }
    return removed;
  }

  /// Whether both sides have removed a row, and either has replaced it. The model has no rules for
  /// that; corrections_test.py covers them.
  bool is_contested_correction(std::size_t ours, std::size_t theirs, std::size_t base) const {
    const std::map<RowId, Row> by_theirs = removed_by(theirs, ours);
    return std::ranges::any_of(removed_by(ours, theirs), [&](const auto& removed) {
      const auto replaces = [&](const auto& other) {
        if (other.first == removed.first) return true;
        return is_edge(removed.first.first) && other.first.first == removed.first.first &&
               (by_theirs.contains(other.first) ||
                commits_[base].state.row(other.first) != other.second);
      };
      return by_theirs.contains(removed.first) &&
             (std::ranges::any_of(commits_[ours].state.rows, replaces) ||
              std::ranges::any_of(commits_[theirs].state.rows, replaces));
    });
  }

  /// Whether both sides have updated an edge, and either has added another of its type at one of
  /// its ends. The model has no rules for that; stale_test.py covers them.
  static bool is_contested_update(const State& ours, const State& theirs, const State& base) {
    return std::ranges::any_of(base.rows, [&](const auto& entry) {
      const RowId& id = entry.first;
      const auto updates = [&](const State& side) {
        return side.row(id) && side.row(id) != entry.second;
      };
      if (!is_edge(id.first) || !updates(ours) || !updates(theirs)) return false;
      const auto is_added = [&](const auto& other) {
        return other.first.first == id.first && !base.row(other.first) &&
               other.second.at('e').find_first_of(entry.second.at('e')) != std::string::npos;
      };
      return std::ranges::any_of(ours.rows, is_added) || std::ranges::any_of(theirs.rows, is_added);
    });
  }

  /// Whether one side has removed a row that the other has only asserted, replaced an edge that the
  /// other has asserted, or removed a node with edges that the other has kept. The model has no
  /// rules for that; stale_test.py and corrections_test.py cover them.
  bool is_contested_removal(std::size_t remover, std::size_t other, std::size_t base) const {
    const std::map<RowId, Row> removed = removed_by(remover, other);
    const bool has_edges =
        std::ranges::any_of(removed, [](const auto& entry) { return is_edge(entry.first.first); });
    return std::ranges::any_of(removed, [&](const auto& entry) {
      const RowId& id = entry.first;
      const auto kept = commits_[other].state.row(id);
      if (!kept) return false;
      if (has_edges && !is_edge(id.first)) return true;
      const auto asserted = asserted_.find(id);
      if (asserted == asserted_.end() || asserted->second <= base) return false;
      const auto replaces = [&](const auto& row) {
        return is_edge(id.first) && row.first.first == id.first &&
               commits_[base].state.row(row.first) != row.second;
      };
      return kept == commits_[base].state.row(id) ||
             std::ranges::any_of(commits_[remover].state.rows, replaces);
    });
  }

  void merge(const std::string& source, std::size_t theirs) {
    const std::size_t ours = heads_[branch_];
    const std::vector<std::size_t> bases = bases_of(commits_, {ours}, theirs);
    if (is_contested_correction(ours, theirs, bases.front())) return;
    const std::size_t base = bases.front();
    for (const std::size_t each : bases) {
      if (is_contested_removal(ours, theirs, each) || is_contested_removal(theirs, ours, each))
        return;
    }
    if (is_contested_update(commits_[ours].state, commits_[theirs].state, commits_[base].state))
      return;
    const MergeOptions options = merge_options();
    log(fmt::format("merge {}@{} base {} strategy {}", source, theirs, base,
                    static_cast<int>(options.strategy)));
    const auto result = handle_of(*core_).merge(source, options);
    if (!result && text_of(result).find("cannot be checked") != std::string::npos) return;
    ASSERT_GOOD(result);
    EXPECT_EQ(result->base, commits_[base].id);
    const bool is_up_to_date = base == theirs || (commits_[theirs].is_fast_forward &&
                                                  commits_[theirs].parents.back() == ours);
    ASSERT_EQ(result->outcome == Outcome::kAlreadyUpToDate, is_up_to_date);
    if (is_up_to_date) return;
    EXPECT_EQ(result->outcome == Outcome::kFastForward, base == ours);
    const Merge model(base_versions(commits_, bases), commits_[ours].state, commits_[theirs].state,
                      options.strategy);
    const std::optional<State> merged = expect_merged(model, *result, options.strategy);
    if (!merged) return;
    ASSERT_TRUE(result->receipt->commit);
    record(*merged, *result->receipt);
    commits_.back().parents.push_back(theirs);
    commits_.back().is_fast_forward = base == ours;
    ++seen_[bases.size() == 1 ? "merges" : "criss-cross merges"];
  }

  /// Whether a revert is refused because it would have to compute across a change of types.
  static bool crosses_schema(const Result<MergeResult>& undone) {
    return !undone && code_of(undone) == ErrorCode::unsupported &&
           text_of(undone).find(" properties") != std::string::npos;
  }

  /// The model does not compute a history again. But reverting the revert must restore the head.
  void revert_and_restore(std::size_t index) {
    Graph graph = handle_of(*core_);
    ASSERT_GOOD(graph.create_branch("trial", {.from = branch_}));
    MergeOptions options = merge_options();
    options.branch = "trial";
    log(fmt::format("revert {} strategy {} and restore", index,
                    static_cast<int>(options.strategy)));
    const auto undone = graph.revert(commits_[index].id.to_string(), options);
    ASSERT_TRUE(undone || crosses_schema(undone) ||
                (is_cleaned_ && code_of(undone) == ErrorCode::history_reclaimed))
        << text_of(undone);
    if (undone && undone->receipt && undone->receipt->commit) {
      options.strategy = MergeStrategy::kFail;
      auto restored = graph.revert("HEAD", options);
      if (crosses_schema(restored))  // the remedy of that refusal must work
        restored = graph.undo({branch_, Undo::Kind::kVersion}, options);
      ASSERT_GOOD(restored);
      EXPECT_EQ(labels_of(restored->conflicts), (std::pair<Words, Words>()));
    }
    expect_state("trial", head().state);
    ASSERT_GOOD(graph.delete_branch("trial"));
  }

  void apply_commit(bool is_revert) {
    const std::size_t index = is_revert && below(3) == 0 ? heads_[branch_] : below(commits_.size());
    if (index == 0) return;
    const Commit commit = commits_[index];
    const State& before = commits_[commit.parents.front()].state;
    // Narrowing gives the property a new identity, which the model does not track.
    if (is_revert && before.shape.is_a_wide != commit.state.shape.is_a_wide) return;
    if (is_revert && index != heads_[branch_]) {
      // Of a commit that the branch lacks, only a pick can be reverted.
      if (bases_of(commits_, {heads_[branch_]}, index).front() == index) revert_and_restore(index);
      return;
    }
    const MergeOptions options = merge_options();
    log(fmt::format("{} {} strategy {}", is_revert ? "revert" : "cherry-pick", index,
                    static_cast<int>(options.strategy)));
    const auto result = is_revert ? handle_of(*core_).revert(commit.id.to_string(), options)
                                  : handle_of(*core_).cherry_pick(commit.id.to_string(), options);
    if (is_cleaned_ && code_of(result) == ErrorCode::history_reclaimed) return;
    if (is_revert && commit.parents.size() > 1 && crosses_schema(result)) return;
    ASSERT_GOOD(result);
    const Merge model({is_revert ? commit.state : before}, head().state,
                      is_revert ? before : commit.state, options.strategy);
    if (const auto applied = expect_merged(model, *result, options.strategy)) {
      record(*applied, *result->receipt);
      EXPECT_TRUE(head().state == *applied);
    }
  }

  void compare_heads() {
    const std::string other = kBranches[below(3)];
    log("diff from " + other);
    const State& after = head().state;
    State before = commits_[heads_[other]].state;
    before.shape = after.shape;
    before.trim();
    Words expected;
    for (const State* const side : {&std::as_const(before), &after}) {
      for (const auto& [id, row] : side->rows) {
        const std::string name = id.first + id.second;
        if (before.row(id) != after.row(id) && !expected.contains(name)) expected.insert(name);
      }
    }
    const auto diff = handle_of(*core_).diff(other, branch_, {});
    ASSERT_GOOD(diff);
    Words listed;
    for (const RowDiff& row : diff->rows) listed.insert(row.type + without_punctuation(row.id));
    EXPECT_EQ(listed, expected);
  }

  void maintain() {
    const char job = one_of("oocr");
    log(fmt::format("maintenance {}", job));
    if (job == 'o') {
      ASSERT_GOOD(handle_of(*core_).optimize({}));
    } else if (job == 'c') {
      is_cleaned_ = true;
      ASSERT_GOOD(handle_of(*core_).cleanup({.keep_commits = 1, .older_than_ms = {}}));
    } else {
      core_.reset();
      auto reopened = engine::GraphCore::open(machine_.env, "/g", options_);
      ASSERT_GOOD(reopened);
      core_ = *std::move(reopened);
    }
  }

  std::mt19937_64 random_;
  graph_test::SimMachine machine_;
  std::map<std::string, int>& seen_;
  engine::CoreOptions options_ = graph_test::manual_options();
  std::shared_ptr<engine::GraphCore> core_;
  std::vector<Commit> commits_;
  std::map<std::string, std::size_t> heads_;
  std::string branch_;
  bool is_cleaned_ = false;
  /// The number of commits at the time of the last load of each row.
  std::map<RowId, std::size_t> asserted_;
  std::string trace_;
};

std::uint64_t setting(const char* name, std::uint64_t default_value) {
  const std::optional<std::string> text = env::environment_variable(name);
  return text ? std::stoull(*text) : default_value;
}

TEST(RandomHistory, MatchesTheModel) {
  const std::uint64_t first = setting("BRAID_MERGE_SEED", 1);
  const std::uint64_t count = setting("BRAID_MERGE_CASES", test_support::sized(120U, 400U));
  std::map<std::string, int> seen;
  for (std::uint64_t seed = first; seed < first + count; ++seed) {
    History history(seed, seen);
    history.run();
    ASSERT_FALSE(HasFailure()) << "BRAID_MERGE_SEED=" << seed << "\n" << history.trace();
  }
  for (const auto& [name, times] : seen) fmt::print("{}: {}\n", name, times);
  // All nine kinds of conflict, and both kinds of merge.
  EXPECT_TRUE(count < 400 || seen.size() == 11);
}

}  // namespace
}  // namespace braid::merge_model
