// SPDX-License-Identifier: Apache-2.0
// Random graphs with random schemas live through random loads, mutations, branches, folds and
// restarts; every answer and everything that can be read is what the model says (model.h).
//   BRAID_MODEL_CASES=20000  runs the seeds from 1 to that
//   BRAID_MODEL_SEED=n       runs that one, and tells all its steps if it fails
//   BRAID_MODEL_VERIFY=1     verifies the graph after each step, to see which one was it
#include <cstdlib>
#include <deque>
#include <iostream>

#include "support/graph_fixture.h"
#include "support/tiers.h"
#include "txn/property/compare.h"
#include "txn/property/history.h"
#include "txn/property/model.h"
#include "txn/property/random_change.h"
#include "txn/property/request.h"

namespace braid::graph_test {
namespace {

using model::Branch;
using model::Commit;
using model::Counts;
using model::Graph;
using model::Refusal;
using model::Request;
using model::Schema;
using model::Table;

constexpr const char* kPath = "/graph";

/// How often what happened, over all seeds: a test of nothing would show.
using Tally = std::map<std::string, std::uint64_t>;

/// What a key was used for.
struct Used {
  std::string request;
  std::uint64_t life = 0;
  Receipt receipt;
};

class ModelRun {
 public:
  ModelRun(std::uint64_t seed, Tally& tally)
      : chance_(seed),
        machine_(seed),
        schema_(model::random_schema(chance_)),
        tally_(tally),
        history_(schema_.size()) {}

  /// "", or what went wrong and how it came to that.
  std::string run() {
    auto made = engine::GraphCore::init(machine_.env, kPath, model::schema_text(schema_), {},
                                        life_options());
    if (!made) return "init: " + text_of(made) + "\n" + model::schema_text(schema_);
    core_ = *std::move(made);
    history_.branches["main"] = {};
    const std::uint64_t steps = 100 + chance_.below(200);
    for (std::uint64_t i = 0; i < steps && wrong_.empty(); ++i) {
      step();
      if (verifies_ && wrong_.empty()) note(findings_of(handle_of(*core_).verify()));
    }
    if (wrong_.empty()) look_at_all();
    if (wrong_.empty()) reopen();
    if (wrong_.empty()) look_at_all();
    held_.clear();
    core_.reset();
    if (wrong_.empty()) return "";
    std::string story = wrong_ + "\n" + model::schema_text(schema_);
    for (const std::string& told : steps_) story += "-- " + told + "\n";
    return story;
  }

 private:
  void note(const std::string& wrong) {
    if (wrong_.empty()) wrong_ = wrong;
  }
  void tell(std::string step) {
    steps_.push_back(std::move(step));
    if (steps_.size() > steps_told_) steps_.pop_front();
  }

  /// Of a handle: small numbers send small changes the ways of large ones.
  engine::CoreOptions life_options() {
    static constexpr std::size_t kRows[] = {1, 3, 10, 4096};
    engine::CoreOptions options = busy_options();
    options.inline_budget.rows_max = kRows[chance_.below(4)];
    if (chance_.one_in(3)) options.load = {.rows_bytes = 250, .piece_rows = 2};
    options.maintenance.in_background = chance_.one_in(2);
    if (chance_.one_in(2)) options.query.batch_rows = 1 + chance_.below(5);
    return options;
  }

  std::string any_branch() {
    const auto at = static_cast<std::ptrdiff_t>(chance_.below(history_.branches.size()));
    return std::next(history_.branches.begin(), at)->first;
  }
  void step() {
    machine_.clock.advance_ms(1 + static_cast<std::int64_t>(chance_.below(30)));
    const std::uint64_t kind = chance_.below(100);
    if (kind < 60) return send_new();
    if (kind < 66) return repeat();
    if (kind < 70) return create_branch();
    if (kind < 72) return delete_branch();
    if (kind < 75) return optimize();
    if (kind < 77) return clean_up();
    if (kind < 79) return reopen();
    if (kind < 84) return run_workers();
    if (kind < 90) return read_the_past();
    if (kind < 94) return hold_snapshot();
    if (kind < 95) return look_at_all();
    if (kind < 96) return follow();
    look(*core_, any_branch());
  }

  // Changes.

  Request new_request() {
    Request request;
    request.branch = chance_.one_in(60) ? "nowhere" : any_branch();
    const auto branch = history_.branches.find(request.branch);
    const Graph& before =
        branch == history_.branches.end() ? *history_.nothing : *history_.graph(branch->second);
    // Most of what is refused, or changes nothing, gives way to something else.
    for (int attempt = 0; attempt < 5; ++attempt) {
      request.draw_change(chance_, schema_, before);
      const model::Outcome outcome = request.outcome(schema_, before);
      const bool has_effect = outcome.refusals.empty() && outcome.after != before;
      if (has_effect || chance_.one_in(5)) break;
    }
    if (chance_.one_in(3)) request.key = fmt::format("k{}", used_.size());
    const Commit* head =
        branch == history_.branches.end() ? nullptr : history_.head(branch->second);
    if (chance_.one_in(20) && !history_.commits.empty()) {
      request.if_commit = history_.commits[chance_.below(history_.commits.size())].id;
    } else if (chance_.one_in(12) && head != nullptr) {
      request.if_commit = head->id;
    }
    return request;
  }

  void send(const Request& request) {
    tell(request.told());
    const Result<Receipt> answer = request.send(*core_);
    const auto branch = history_.branches.find(request.branch);
    const bool is_there = branch != history_.branches.end();
    if (const auto used = used_.find(request.key); used != used_.end()) {
      // Of a branch that is gone, the name must do.
      const std::uint64_t life = is_there ? branch->second.life : used->second.life;
      return check_replay(request, used->second, life, answer);
    }
    if (!is_there) return must_fail(answer, {{ErrorCode::not_found, ""}});
    const Commit* head = history_.head(branch->second);
    const bool is_expected_head =
        !request.if_commit || (head != nullptr && head->id == *request.if_commit);
    if (!is_expected_head) return must_fail(answer, {{ErrorCode::precondition_failed, ""}});
    model::Outcome outcome = request.outcome(schema_, *history_.graph(branch->second));
    if (!outcome.refusals.empty()) return must_fail(answer, outcome.refusals);
    if (!answer) return note("refused: " + text_of(answer));
    accept(request, branch->second, std::move(outcome.after), *answer);
  }

  void must_fail(const Result<Receipt>& answer, const std::set<Refusal>& refusals) {
    std::string expected;
    for (const Refusal& refusal : refusals) {
      expected += fmt::format("{} {}, ", name_of(refusal.code), refusal.constraint);
    }
    if (answer) return note("accepted what should be refused: " + expected);
    const std::string* constraint = answer.error().detail("constraint");
    const Refusal refusal{answer.error().code(), constraint == nullptr ? "" : *constraint};
    if (!refusals.contains(refusal)) {
      return note(fmt::format("{}; expected {}", text_of(answer), expected));
    }
    tally_[fmt::format("{} {}", name_of(refusal.code), refusal.constraint)] += 1;
  }

  void check_replay(const Request& request, const Used& used, std::uint64_t life,
                    const Result<Receipt>& answer) {
    if (used.request != request.identity() || used.life != life) {
      return must_fail(answer, {{ErrorCode::idempotency_conflict, ""}});
    }
    if (!answer) return note("a retry is refused: " + text_of(answer));
    Receipt expected = used.receipt;
    expected.replayed = true;
    if (*answer != expected) note("a retry gets another receipt");
    tally_["replayed"] += 1;
  }

  void accept(const Request& request, Branch& branch, Graph after, const Receipt& receipt) {
    const std::shared_ptr<const Graph> before = history_.graph(branch);
    const std::vector<Counts> counts = model::difference(*before, after);
    const bool is_changed = counts != std::vector<Counts>(counts.size());
    check_receipt(request, branch, counts, receipt);
    if (!request.key.empty()) {
      used_[request.key] = {request.identity(), branch.life, receipt};
    }
    if (!is_changed || !wrong_.empty()) {
      tally_["without effect"] += 1;
      return;
    }
    learn_ids(request.branch, after);
    branch.commits.push_back(history_.commits.size());
    history_.commits.push_back({*receipt.commit, receipt.version.value, machine_.clock.now_ms(),
                                receipt.key, std::make_shared<const Graph>(std::move(after)),
                                counts});
    tally_[request.mode ? "loads" : "mutations"] += 1;
  }

  void check_receipt(const Request& request, const Branch& branch,
                     const std::vector<Counts>& counts, const Receipt& receipt) {
    Receipt expected;
    for (std::size_t i = 0; i < counts.size(); ++i) {
      const bool is_edge = schema_[i].is_edge;
      (is_edge ? expected.edges_inserted : expected.nodes_inserted) += counts[i].inserted;
      (is_edge ? expected.edges_updated : expected.nodes_updated) += counts[i].updated;
      (is_edge ? expected.edges_deleted : expected.nodes_deleted) += counts[i].deleted;
    }
    const bool is_changed = counts != std::vector<Counts>(counts.size());
    if (receipt.commit.has_value() != is_changed) {
      return note(is_changed ? "a change is no commit" : "a commit without a change");
    }
    if (is_changed) {
      expected.version = Version{history_.commits.size() + 1};
      expected.sequence = Sequence{history_.commits.size() + 1};
    } else if (const Commit* head = history_.head(branch)) {
      expected.version = Version{head->version};
    }
    const bool is_recorded = is_changed || !request.key.empty();
    if (receipt.position < position_ || (is_recorded && receipt.position == position_)) {
      note("positions do not grow");
    }
    // A write without a change has a record too, if it has a new footprint.
    const bool has_record = is_recorded || receipt.position != position_;
    position_ = receipt.position;
    if (receipt.key_valid_until_ms != 0 ? !has_record : is_recorded)
      note("a key is kept, or is not");
    if (request.key.empty() == (receipt.key == request.key)) note("another key");
    // What cannot be foretold.
    expected.commit = receipt.commit;
    expected.position = receipt.position;
    expected.key = receipt.key;
    expected.key_valid_until_ms = receipt.key_valid_until_ms;
    if (receipt == expected) return;
    note(fmt::format(
        "version {}, sequence {}, nodes +{} ~{} -{}, edges +{} ~{} -{}; expected "
        "version {}, sequence {}, nodes +{} ~{} -{}, edges +{} ~{} -{}",
        receipt.version.value, receipt.sequence.value, receipt.nodes_inserted,
        receipt.nodes_updated, receipt.nodes_deleted, receipt.edges_inserted, receipt.edges_updated,
        receipt.edges_deleted, expected.version.value, expected.sequence.value,
        expected.nodes_inserted, expected.nodes_updated, expected.nodes_deleted,
        expected.edges_inserted, expected.edges_updated, expected.edges_deleted));
  }

  /// Gives the rows whose ids were drawn the ids that they have got.
  void learn_ids(const std::string& branch, Graph& after) {
    for (std::size_t i = 0; i < schema_.size(); ++i) {
      const auto is_drawn = [](const auto& row) { return row.first.front() == model::kDrawn; };
      if (std::none_of(after[i].begin(), after[i].end(), is_drawn)) continue;
      const auto snapshot = core_->snapshot(branch);
      if (!snapshot) return note("snapshot: " + text_of(snapshot));
      const auto rows = model::rows_in(**snapshot, schema_, i);
      if (!rows) return note("query: " + text_of(rows));
      Table found = *rows;
      std::erase_if(found, [&](const auto& row) { return after[i].contains(row.first); });
      Table known = after[i];
      std::erase_if(known, [&](const auto& row) { return !is_drawn(row); });
      for (const auto& [id, row] : known) {
        const auto same = std::find_if(found.begin(), found.end(),
                                       [&](const auto& other) { return other.second == row; });
        if (same == found.end()) return note("a new row is not there: " + schema_[i].name);
        after[i].erase(id);
        after[i].insert(found.extract(same));
      }
    }
  }

  void send_new() {
    const Request request = new_request();
    if (!request.key.empty()) sent_.push_back(request);
    send(request);
  }

  void repeat() {
    if (sent_.empty()) return;
    Request request = sent_[chance_.below(sent_.size())];
    if (chance_.one_in(5)) request.branch = any_branch();
    // White space around a statement does not make it another request.
    if (chance_.one_in(5)) request.text.insert(request.text.find('\n') + 1, "\n");
    send(request);
  }

  // Branches and maintenance.

  void create_branch() {
    const std::string name = fmt::format("b{}", chance_.below(5));
    BranchOptions options;
    options.from = any_branch();
    std::vector<std::size_t> way = history_.branches[options.from].commits;
    bool is_there = true;
    bool is_kept = true;
    if (!history_.commits.empty() && chance_.one_in(2)) {
      const std::size_t commit = chance_.below(history_.commits.size());
      options.from = history_.commits[commit].id.to_string();
      way = history_.way_to(commit);
      is_there = !way.empty();
      is_kept = is_there && history_.commits[commit].is_kept;
    }
    tell(fmt::format("create branch {} from {}", name, options.from));
    const bool is_taken = history_.branches.contains(name);
    const auto made = handle_of(*core_).create_branch(name, options);
    if (!made) {
      const bool is_expected = (!is_kept && code_of(made) == ErrorCode::history_reclaimed) ||
                               (is_taken && code_of(made) == ErrorCode::already_exists);
      if (!is_expected) note("create branch: " + text_of(made));
      tally_["branches refused"] += 1;
      return;
    }
    if (!is_there || is_taken) return note("a branch that cannot be");
    history_.branches[name] = {++lives_, std::move(way)};
    tally_["branches"] += 1;
    look(*core_, name);
  }

  void delete_branch() {
    const std::string name = any_branch();
    tell("delete branch " + name);
    const auto deleted = handle_of(*core_).delete_branch(name, {});
    if (name == "main") {
      if (code_of(deleted) != ErrorCode::bad_request) note("main is deleted");
      return;
    }
    if (!deleted) return note("delete branch: " + text_of(deleted));
    history_.branches.erase(name);
    tally_["branches deleted"] += 1;
  }

  void optimize() {
    tell("optimize");
    const auto report = handle_of(*core_).optimize({.compact_all = chance_.one_in(3)});
    if (!report) return note("optimize: " + text_of(report));
    tally_["folds"] += report->tables_folded;
  }

  void clean_up() {
    CleanupOptions options;
    if (!chance_.one_in(4)) options.keep_commits = 1 + chance_.below(6);
    if (chance_.one_in(4)) options.older_than_ms = static_cast<std::int64_t>(chance_.below(500));
    tell(fmt::format("cleanup, keep {}, older than {}", options.keep_commits.value_or(0),
                     options.older_than_ms.value_or(-1)));
    const auto report = handle_of(*core_).cleanup(options);
    if (!report) return note("cleanup: " + text_of(report));
    tally_["floors raised"] += report->tables_cleaned;
    history_.clean_up(options, machine_.clock.now_ms());
  }

  void reopen() {
    const bool is_closed = !chance_.one_in(3);
    tell(is_closed ? "close, open" : "go, open");
    held_.clear();
    if (is_closed) {
      if (const Status closed = core_->close(); !closed) return note("close: " + text_of(closed));
    }
    core_.reset();
    auto opened = engine::GraphCore::open(machine_.env, kPath, life_options());
    if (!opened) return note("open: " + text_of(opened));
    core_ = *std::move(opened);
    tally_["reopened"] += 1;
  }

  void run_workers() {
    tell("background");
    for (std::uint64_t i = chance_.below(6); i > 0; --i) machine_.workers.step_one(machine_.random);
    if (!chance_.one_in(3)) return;
    for (int i = 0; i < 3; ++i) {
      machine_.clock.advance_ms(30);
      machine_.workers.run_due();
    }
  }

  // What is read.

  void compare(const engine::SnapshotCore& snapshot, const Graph& graph, const std::string& which) {
    const std::string difference = model::difference(snapshot, schema_, graph, chance_);
    if (!difference.empty()) note(which + ": " + difference);
    tally_["comparisons"] += 1;
  }

  void look(engine::GraphCore& core, const std::string& name) {
    const auto snapshot = core.snapshot(name);
    if (!snapshot) return note("snapshot: " + text_of(snapshot));
    compare(**snapshot, *history_.graph(history_.branches[name]), name);
    if (wrong_.empty()) check_history(core, name);
  }

  void look_at_all() { look_at_all(*core_); }
  void look_at_all(engine::GraphCore& core) {
    const auto shown = handle_of(core).branches();
    if (!shown) return note("branches: " + text_of(shown));
    const std::vector<BranchInfo> expected = history_.list();
    const std::string list = list_of(*shown);
    if (list != list_of(expected)) note(list + "instead of\n" + list_of(expected));
    for (const BranchInfo& branch : expected) {
      if (wrong_.empty()) look(core, branch.name);
    }
    if (wrong_.empty()) note(findings_of(handle_of(core).verify()));
  }

  static std::string list_of(const std::vector<BranchInfo>& branches) {
    std::string list;
    for (const BranchInfo& branch : branches) {
      list += fmt::format("{} {} {} {}\n", branch.name,
                          branch.commit ? branch.commit->to_string() : "none", branch.version.value,
                          branch.committed_ms);
    }
    return list;
  }

  void check_history(engine::GraphCore& core, const std::string& name) {
    const auto shown = handle_of(core).log(name, 0);
    if (!shown) return note("history: " + text_of(shown));
    const std::vector<std::size_t>& way = history_.branches[name].commits;
    if (shown->size() != way.size()) return note("a history of another length");
    for (std::size_t i = 0; i < way.size(); ++i) {
      const Commit& commit = history_.commits[way[i]];
      const CommitInfo& info = (*shown)[way.size() - 1 - i];
      std::vector<CommitId> parents;
      if (i > 0) parents.push_back(history_.commits[way[i - 1]].id);
      const bool is_same = info.id == commit.id && info.version.value == commit.version &&
                           info.parents == parents && info.committed_ms == commit.time_ms &&
                           info.key == commit.key && are_same(info.changes, commit.counts);
      if (!is_same) return note("log: another commit " + info.id.to_string());
      check_hash(commit, info.content_hash);
    }
  }

  bool are_same(const std::vector<TypeChange>& shown, const std::vector<Counts>& counts) const {
    std::map<std::string, Counts> expected;
    for (std::size_t i = 0; i < counts.size(); ++i) {
      if (counts[i] != Counts()) expected[schema_[i].name] = counts[i];
    }
    std::map<std::string, Counts> found;
    for (const TypeChange& type : shown) {
      found[type.type] = {type.inserted, type.updated, type.deleted};
    }
    return found == expected;
  }

  /// The same rows have the same hash, whatever commits wrote them, and others have another.
  void check_hash(const Commit& commit, const std::string& hash) {
    if (!hashed_.insert(commit.version).second) return;
    const std::string rows = model::export_text(schema_, *commit.graph);
    const std::string& known_hash = hash_of_.try_emplace(rows, hash).first->second;
    const std::string& known_rows = rows_of_.try_emplace(hash, rows).first->second;
    if (known_hash != hash || known_rows != rows) note("a content hash is wrong");
  }

  void read_the_past() {
    if (history_.commits.empty()) return;
    const std::size_t number = chance_.below(history_.commits.size());
    const Commit& commit = history_.commits[number];
    ReadAt at;
    model::History::Past past{commit.graph, commit.is_kept};
    bool is_there = true;
    if (chance_.one_in(2)) {
      at.commit = commit.id;
      is_there = !history_.way_to(number).empty();
    } else {
      at.branch = any_branch();
      at.time_ms = commit.time_ms - 1 + static_cast<std::int64_t>(chance_.below(3));
      past = history_.at(history_.branches[at.branch], *at.time_ms);
    }
    tell(fmt::format("read {} at {} or {}", at.branch, at.commit ? at.commit->to_string() : "-",
                     at.time_ms.value_or(0)));
    const auto snapshot = core_->snapshot(at);
    if (!snapshot) {
      const bool is_gone = code_of(snapshot) == ErrorCode::history_reclaimed;
      if (!is_gone || (is_there && past.is_kept)) note("the past: " + text_of(snapshot));
      tally_["past reclaimed"] += 1;
      return;
    }
    if (!is_there) return note("the past of a deleted branch is there");
    compare(**snapshot, *past.graph, "the past");
    tally_["past read"] += 1;
  }

  /// Takes a snapshot, or looks whether one that was taken still shows the same.
  void hold_snapshot() {
    if (held_.size() < 3) {
      const std::string name = any_branch();
      tell("hold a snapshot of " + name);
      const auto snapshot = core_->snapshot(name);
      if (!snapshot) return note("snapshot: " + text_of(snapshot));
      held_.push_back({*snapshot, history_.graph(history_.branches[name])});
      return;
    }
    tell("look at a held snapshot");
    compare(*held_.front().snapshot, *held_.front().graph, "a held snapshot");
    held_.pop_front();
  }

  void follow() {
    tell("follow");
    // Readers do not believe in the last commit until something stands behind it.
    if (const auto sealed = handle_of(*core_).cleanup({}); !sealed)
      return note("cleanup: " + text_of(sealed));
    engine::CoreOptions options = life_options();
    options.open.read_only = true;
    const auto reader = engine::GraphCore::open(machine_.env, kPath, options);
    if (!reader) return note("open to read: " + text_of(reader));
    look_at_all(**reader);
  }

  struct Held {
    std::shared_ptr<const engine::SnapshotCore> snapshot;
    std::shared_ptr<const Graph> graph;
  };

  env::Xoshiro256 chance_;
  SimMachine machine_;
  const Schema schema_;
  Tally& tally_;

  std::shared_ptr<engine::GraphCore> core_;
  model::History history_;
  std::uint64_t lives_ = 0;
  std::map<std::string, Used> used_;
  std::vector<Request> sent_;  // those with keys
  Position position_;
  std::deque<Held> held_;
  std::set<std::uint64_t> hashed_;
  std::map<std::string, std::string> hash_of_;
  std::map<std::string, std::string> rows_of_;

  const std::size_t steps_told_ = std::getenv("BRAID_MODEL_SEED") == nullptr ? 12 : SIZE_MAX;
  const bool verifies_ = std::getenv("BRAID_MODEL_VERIFY") != nullptr;
  std::string wrong_;
  std::deque<std::string> steps_;
};

std::uint64_t number_from_environment(const char* name, std::uint64_t otherwise) {
  const char* text = std::getenv(name);
  return text == nullptr ? otherwise : std::strtoull(text, nullptr, 10);
}

TEST(GraphModel, AnswersAndRowsAreThoseOfAPlainModel) {
  const std::uint64_t one = number_from_environment("BRAID_MODEL_SEED", 0);
  const std::uint64_t first = one != 0 ? one : 1;
  const std::uint64_t last =
      one != 0 ? one : number_from_environment("BRAID_MODEL_CASES", test_support::sized(25U, 100U));
  Tally tally;
  for (std::uint64_t seed = first; seed <= last; ++seed) {
    const std::string wrong = ModelRun(seed, tally).run();
    if (!wrong.empty()) FAIL() << "repeat with BRAID_MODEL_SEED=" << seed << "\n" << wrong;
  }
  for (const auto& [what, count] : tally) std::cout << what << ": " << count << "\n";
  if (one != 0) return;
  for (const char* const what : {"loads",
                                 "mutations",
                                 "replayed",
                                 "without effect",
                                 "branches",
                                 "branches deleted",
                                 "folds",
                                 "floors raised",
                                 "past read",
                                 "past reclaimed",
                                 "reopened",
                                 "key_conflict ",
                                 "constraint_violation unique",
                                 "constraint_violation endpoint",
                                 "constraint_violation cardinality",
                                 "constraint_violation range",
                                 "constraint_violation required",
                                 "type_error ",
                                 "idempotency_conflict ",
                                 "precondition_failed "}) {
    EXPECT_GT(tally[what], 0U) << what;
  }
}

}  // namespace
}  // namespace braid::graph_test
