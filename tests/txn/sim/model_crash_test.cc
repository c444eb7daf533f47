// SPDX-License-Identifier: Apache-2.0
// Loads, mutations and branches of random graphs, on a disk that fails at any call and loses what
// is not synced, by a client that asks with the same key until it has heard an answer: each of them
// happened exactly once, and every branch shows what the model has (tests/property/model.h).
//   BRAID_MODEL_CRASH_SEEDS=20000  runs that many lives (200 otherwise)
//   BRAID_MODEL_CRASH_SEED=n       runs that one, and tells its steps
#include <cstdlib>
#include <iostream>

#include "support/graph_fixture.h"
#include "txn/property/history.h"
#include "txn/property/model.h"
#include "txn/property/random_change.h"
#include "txn/property/request.h"

namespace braid::graph_test {
namespace {

using model::Branch;
using model::Graph;
using model::Refusal;
using model::Request;

constexpr const char* kPath = "/graph";

/// How often what happened: a test of nothing would show.
using Tally = std::map<std::string, std::uint64_t>;

class ModelCrashRun {
 public:
  ModelCrashRun(std::uint64_t seed, Tally& tally)
      : chance_(seed),
        machine_(seed),
        schema_(model::random_schema(chance_)),
        tally_(tally),
        history_(schema_.size()) {}

  /// "", or what went wrong and how it came to that.
  std::string run() {
    auto made = engine::GraphCore::init(machine_.env, kPath, model::schema_text(schema_), {},
                                        life_options());
    if (!made) return "init: " + text_of(made);
    core_ = *std::move(made);
    history_.branches["main"] = {};
    const std::uint64_t steps = 20 + chance_.below(60);
    for (std::uint64_t i = 0; i < steps && wrong_.empty(); ++i) step();
    if (wrong_.empty()) die();
    if (wrong_.empty()) look();
    if (wrong_.empty()) note(findings_of(handle_of(*core_).verify()));
    if (wrong_.empty()) count_recoveries();
    core_.reset();
    return wrong_.empty() ? "" : wrong_ + "\n" + model::schema_text(schema_) + told_;
  }

 private:
  void note(const std::string& wrong) {
    if (wrong_.empty()) wrong_ = wrong;
  }
  void tell(const std::string& step) { told_ += "-- " + step + "\n"; }

  /// Of a handle: small numbers send small changes the ways of large ones.
  engine::CoreOptions life_options() {
    engine::CoreOptions options = busy_options();
    options.inline_budget.rows_max = chance_.one_in(2) ? 2 : 4096;
    if (chance_.one_in(2)) options.confirm_bytes_min = 1;
    return options;
  }

  std::string any_branch() {
    const auto at = static_cast<std::ptrdiff_t>(chance_.below(history_.branches.size()));
    return std::next(history_.branches.begin(), at)->first;
  }
  std::string some_name() { return fmt::format("b{}", chance_.below(4)); }
  std::string new_key() { return fmt::format("k{}", keys_++); }

  void step() {
    machine_.clock.advance_ms(1 + static_cast<std::int64_t>(chance_.below(30)));
    const std::uint64_t kind = chance_.below(100);
    if (kind < 55) return change();
    if (kind < 67) return create_branch();
    if (kind < 75) return delete_branch();
    if (kind < 82) return optimize();
    if (kind < 88) return clean_up();
    if (kind < 94) return run_workers();
    if (kind < 97) return look();
    die();
  }

  // The disk and the process.

  /// From here on the disk may stop, or fail some calls, at any of those to come.
  void disturb() {
    if (chance_.one_in(2)) return;
    is_disturbed_ = true;
    if (chance_.one_in(2)) return machine_.files.halt_after(chance_.below(50));
    env::FileFault fault;
    fault.operation = chance_.one_in(2) ? env::FileOperation::write : env::FileOperation::sync;
    if (chance_.one_in(3)) {
      fault.operation = env::kFileOperations[chance_.below(env::kFileOperations.size())];
    }
    fault.after_calls = chance_.below(6);
    fault.times = 1 + chance_.below(3);
    fault.code = chance_.one_in(3) ? ErrorCode::no_space : ErrorCode::io_error;
    machine_.files.fail(fault);
  }

  /// The disk is well again, perhaps for another process.
  void recover() {
    if (machine_.files.is_halted() || chance_.one_in(3)) return die();
    machine_.files.clear_faults();
    machine_.files.halt_after(UINT64_MAX / 2);
    is_disturbed_ = false;
  }

  /// The process dies, or the machine with it; another one opens the graph, in as many attempts as
  /// it takes.
  void die() {
    while (wrong_.empty()) {
      machine_.files.halt_after(0);
      core_.reset();
      if (chance_.one_in(3)) {
        machine_.files.kill();
      } else {
        machine_.files.crash(chance_.next(), chance_.one_in(4) ? env::CrashMode::kLoseUnsynced
                                                               : env::CrashMode::kRandom);
      }
      machine_.files.clear_faults();
      is_disturbed_ = false;
      tally_["crashes"] += 1;
      const bool is_cut_short = chance_.one_in(4);
      if (is_cut_short) machine_.files.halt_after(chance_.below(100));
      auto opened = engine::GraphCore::open(machine_.env, kPath, life_options());
      if (opened && !machine_.files.is_halted()) {
        machine_.files.halt_after(UINT64_MAX / 2);
        core_ = *std::move(opened);
        return;
      }
      if (!is_cut_short) note("open: " + text_of(opened));
    }
  }

  /// Asks until an answer is heard that no fault has to do with. Some get lost on their way.
  template <class Ask>
  auto ask(const Ask& ask_once) -> decltype(ask_once()) {
    disturb();
    for (;;) {
      auto answer = ask_once();
      if (!is_disturbed_) return answer;
      const bool is_heard = answer.ok() && chance_.one_in(2);
      recover();
      if (is_heard || !wrong_.empty()) return answer;
      tally_["asked again"] += 1;
    }
  }

  // What clients want.

  void change() {
    Request request;
    request.branch = any_branch();
    request.key = new_key();
    Branch branch = history_.branches[request.branch];
    const Graph& before = *history_.graph(branch);
    request.draw_change(chance_, schema_, before);
    const std::string other = some_name();
    if (request.mode && chance_.one_in(4) && !history_.branches.contains(other)) {
      request.from = std::exchange(request.branch, other);
    }
    model::Outcome outcome = request.outcome(schema_, before);
    if (has_drawn_ids(outcome.after)) return;  // they cannot be foretold
    tell(request.told());
    const std::uint64_t asked_again = tally_["asked again"];
    const auto answer = ask([&] { return request.send(*core_); });
    if (!wrong_.empty()) return;
    if (!outcome.refusals.empty()) {
      must_fail(answer, outcome.refusals);
      if (!request.from.empty()) look_for_rest(request, tally_["asked again"] > asked_again);
      return;
    }
    if (!answer) return note("refused: " + text_of(answer));
    if (answer->replayed) tally_["landed unheard"] += 1;
    const auto counts = model::difference(before, outcome.after);
    const bool is_changed = counts != std::vector<model::Counts>(counts.size());
    if (answer->commit.has_value() != is_changed) return note("a commit too many, or too few");
    if (is_changed) {
      if (answer->version.value != history_.commits.size() + 1) return note("another version");
      branch.commits.push_back(history_.commits.size());
      history_.commits.push_back({*answer->commit, answer->version.value, 0, request.key,
                                  std::make_shared<const Graph>(std::move(outcome.after)), counts});
      tally_[request.mode ? "loads" : "mutations"] += 1;
    }
    if (!request.from.empty()) tally_["branches of loads"] += 1;
    history_.branches[request.branch] = std::move(branch);
  }

  /// A load that is refused leaves no branch that it made, unless a crash came between.
  void look_for_rest(const Request& request, bool was_disturbed) {
    const auto branches = handle_of(*core_).branches();
    if (!branches) return note("branches: " + text_of(branches));
    const bool is_there =
        std::any_of(branches->begin(), branches->end(),
                    [&](const BranchInfo& branch) { return branch.name == request.branch; });
    if (!is_there) return;
    if (!was_disturbed) return note("a refused load left its branch");
    // What was to remove it may be in the log, and be found there when that is recovered.
    const auto gone = handle_of(*core_).delete_branch(request.branch, {});
    if (!gone && code_of(gone) != ErrorCode::not_found) note("its branch: " + text_of(gone));
    tally_["branches left"] += 1;
  }

  static bool has_drawn_ids(const Graph& graph) {
    for (const model::Table& table : graph) {
      for (const auto& [id, row] : table) {
        if (id.front() == model::kDrawn) return true;
      }
    }
    return false;
  }

  void must_fail(const Result<Receipt>& answer, const std::set<Refusal>& refusals) {
    if (answer) return note("accepted what should be refused");
    const std::string* constraint = answer.error().detail("constraint");
    const Refusal refusal{answer.error().code(), constraint == nullptr ? "" : *constraint};
    if (!refusals.contains(refusal)) return note("another refusal: " + text_of(answer));
    tally_["refused"] += 1;
  }

  void create_branch() {
    const std::string name = some_name();
    BranchOptions options;
    options.from = any_branch();
    options.key = new_key();
    tell(fmt::format("create branch {} from {}", name, options.from));
    const bool is_taken = history_.branches.contains(name);
    const auto made = ask([&] { return handle_of(*core_).create_branch(name, options); });
    if (!wrong_.empty()) return;
    if (is_taken) {
      if (code_of(made) != ErrorCode::already_exists) note("made twice: " + text_of(made));
      return;
    }
    if (!made) return note("create branch: " + text_of(made));
    Branch fork = history_.branches[options.from];
    const model::Commit* const head = history_.head(fork);
    if (made->commit != (head == nullptr ? std::nullopt : std::optional(head->id))) {
      return note("a branch begins elsewhere");
    }
    history_.branches[name] = std::move(fork);
    tally_["branches"] += 1;
  }

  void delete_branch() {
    const std::string name = any_branch();
    if (name == "main") return;
    BranchOptions options;
    options.key = new_key();
    tell("delete branch " + name);
    const auto gone = ask([&] { return handle_of(*core_).delete_branch(name, options); });
    if (!wrong_.empty()) return;
    if (!gone) return note("delete branch: " + text_of(gone));
    history_.branches.erase(name);
    tally_["branches deleted"] += 1;
  }

  void optimize() {
    tell("optimize");
    const bool all = chance_.one_in(3);
    const auto report = ask([&] { return handle_of(*core_).optimize({.compact_all = all}); });
    if (!report) return note("optimize: " + text_of(report));
    tally_["folds"] += report->tables_folded;
  }

  void clean_up() {
    tell("cleanup");
    CleanupOptions options;
    if (!chance_.one_in(4)) options.keep_commits = 1 + chance_.below(4);
    const auto report = ask([&] { return handle_of(*core_).cleanup(options); });
    if (!report) return note("cleanup: " + text_of(report));
    tally_["floors raised"] += report->tables_cleaned;
  }

  void run_workers() {
    for (std::uint64_t i = chance_.below(6); i > 0; --i) machine_.workers.step_one(machine_.random);
  }

  void count_recoveries() {
    const auto recoveries = handle_of(*core_).recoveries();
    if (!recoveries) return note("recoveries: " + text_of(recoveries));
    for (const RecoveryInfo& info : *recoveries) {
      const bool is_forward = info.outcome == RecoveryInfo::Outcome::kPublished;
      tally_[is_forward ? "finished by others" : "undone by others"] += 1;
    }
  }

  void look() {
    for (const auto& [name, branch] : history_.branches) {
      const auto snapshot = core_->snapshot(name);
      if (!snapshot) return note("snapshot of " + name + ": " + text_of(snapshot));
      const std::string expected = model::export_text(schema_, *history_.graph(branch));
      const std::string shown = export_of(**snapshot);
      if (shown != expected) return note(name + " shows\n" + shown + "and not\n" + expected);
    }
    const auto branches = handle_of(*core_).branches();
    if (!branches || branches->size() != history_.branches.size()) note("other branches");
  }

  env::Xoshiro256 chance_;
  SimMachine machine_;
  const model::Schema schema_;
  Tally& tally_;

  std::shared_ptr<engine::GraphCore> core_;
  model::History history_;
  std::uint64_t keys_ = 0;
  bool is_disturbed_ = false;
  std::string wrong_;
  std::string told_;
};

std::uint64_t number_from_environment(const char* name, std::uint64_t otherwise) {
  const char* text = std::getenv(name);
  return text == nullptr ? otherwise : std::strtoull(text, nullptr, 10);
}

TEST(ModelCrash, WhatIsAskedForUntilItIsHeardHappensOnce) {  // C8, G1
  const std::uint64_t one = number_from_environment("BRAID_MODEL_CRASH_SEED", 0);
  const std::uint64_t last =
      one != 0 ? one : number_from_environment("BRAID_MODEL_CRASH_SEEDS", 200);
  Tally tally;
  for (std::uint64_t seed = one != 0 ? one : 1; seed <= last; ++seed) {
    const std::string wrong = ModelCrashRun(seed, tally).run();
    if (!wrong.empty()) FAIL() << "repeat with BRAID_MODEL_CRASH_SEED=" << seed << "\n" << wrong;
  }
  for (const auto& [what, count] : tally) std::cout << what << ": " << count << "\n";
  if (one != 0) return;
  for (const char* const what : {"asked again", "branches", "branches deleted", "branches of loads",
                                 "crashes", "finished by others", "floors raised", "folds",
                                 "landed unheard", "loads", "mutations", "refused"}) {
    EXPECT_GT(tally[what], 0U) << what;
  }
}

}  // namespace
}  // namespace braid::graph_test
