// SPDX-License-Identifier: Apache-2.0
#include "txn/sim/ledger.h"

#include <algorithm>
#include <array>
#include <cstdlib>
#include <set>

#include <fmt/format.h>

namespace braid::sim {
namespace {

bool same_answer(Receipt a, const Receipt& b) {
  a.replayed = b.replayed;
  return a == b;
}

/// Refusals that others may cause, without any fault.
bool is_expected(const Request& request, ErrorCode code, bool has_twin) {
  using Kind = Change::Kind;
  const Kind kind = request.change.kind;
  if (request.branch != "main" &&
      (code == ErrorCode::not_found || code == ErrorCode::idempotency_conflict)) {
    return true;  // the branch is gone, or another one
  }
  switch (code) {
    case ErrorCode::read_set_changed:
      return kind != Kind::put && kind != Kind::link && kind != Kind::append && kind != Kind::merge;
    case ErrorCode::precondition_failed: return request.if_commit.has_value();
    case ErrorCode::stale_version: return request.if_version.has_value();
    case ErrorCode::stale_fence: return request.branch == "main";
    case ErrorCode::key_conflict: return kind == Kind::append;
    case ErrorCode::constraint_violation: return kind == Kind::link;
    case ErrorCode::busy: return has_twin;
    default: return false;
  }
}

/// Refusals that come only of a key that is unused: they speak of earlier attempts, too.
bool is_final(ErrorCode code) {
  return code == ErrorCode::key_conflict || code == ErrorCode::constraint_violation ||
         code == ErrorCode::precondition_failed || code == ErrorCode::stale_version ||
         code == ErrorCode::stale_fence;
}

std::string described(const Request& request) {
  return fmt::format("{} on {}: {}", request.key, request.branch, request.change.text());
}

}  // namespace

std::string_view name_of(Check check) {
  static constexpr auto kNames = std::to_array<std::string_view>({
#define BRAID_SIM_CHECK_NAME(name) #name,
      BRAID_SIM_CHECKS(BRAID_SIM_CHECK_NAME)
#undef BRAID_SIM_CHECK_NAME
  });
  return kNames[static_cast<std::size_t>(check)];
}

void Ledger::note(Check check, const std::string& wrong) {
  if (!wrong.empty()) findings_.emplace(check, wrong);
}

Request& Ledger::add(Change change, std::string branch) {
  Request request;
  request.key = fmt::format("k{}", requests_.size());
  request.branch = std::move(branch);
  request.change = std::move(change);
  requests_.push_back(std::move(request));
  return requests_.back();
}

Request* Ledger::request_of(const std::string& key) {
  if (!key.starts_with("k")) return nullptr;
  const std::size_t number = std::strtoull(key.c_str() + 1, nullptr, 10);
  return number < requests_.size() ? &requests_[number] : nullptr;
}

Attempt Ledger::send(Request& request) {
  request.in_flight += 1;
  request.attempts += 1;
  return {request, told_, request.attempts, request.in_flight > 1, request.receipt.has_value()};
}

void Ledger::heard(const Attempt& attempt, const Result<Receipt>& answer, std::uint64_t head,
                   bool is_disturbed) {
  Request& request = attempt.request;
  request.in_flight -= 1;
  if (answer) return acknowledge(attempt, *answer);
  const ErrorCode code = answer.error().code();
  const bool has_company = attempt.has_company || request.attempts != attempt.attempts;
  if (code == ErrorCode::outcome_unknown) request.is_unknown = true;
  if (is_final(code) && !has_company) request.is_unknown = false;  // G16
  if (is_disturbed) return;
  if (attempt.was_answered && request.branch == "main" && code != ErrorCode::busy) {
    note(Check::receipts,
         described(request) + " had a receipt, and now " + to_string(answer.error()));
  }
  if (!is_expected(request, code, has_company)) {
    return note(Check::answers, described(request) + "\n" + to_string(answer.error()));
  }
  if (request.branch != "main") return;
  refusals_.push_back({&request, code, attempt.told_before, head});
}

void Ledger::acknowledge(const Attempt& attempt, const Receipt& receipt) {
  Request& request = attempt.request;
  if (attempt.was_answered && !receipt.replayed) {
    note(Check::durable, described(request) + " was acknowledged, and is done again");
  }
  if (!receipt.replayed && ++request.applied > 1) {
    note(Check::receipts, described(request) + " was applied twice");
  }
  if (request.receipt && !same_answer(*request.receipt, receipt)) {
    note(Check::receipts, described(request) + " got another receipt");
  }
  if (!request.receipt && receipt.replayed && !request.is_unknown && request.in_flight == 0) {
    note(Check::durable, described(request) + " was refused, and yet is there");
  }
  if (!request.receipt) request.receipt = receipt;
  if (request.branch != "main") return;
  const std::uint64_t version = receipt.version.value;
  if (!receipt.replayed && version < attempt.told_before + (receipt.commit ? 1 : 0)) {
    note(Check::serializable, described(request) + " stands before what was told earlier");
  }
  told_ = std::max(told_, version);
}

void Ledger::heard(BranchRequest& request, const Result<BranchReceipt>& answer, bool is_disturbed) {
  const std::string what = (request.deletes ? "deleting " : "making ") + request.name;
  if (!answer) {
    const ErrorCode code = answer.error().code();
    if (code == ErrorCode::outcome_unknown) request.is_unknown = true;
    const ErrorCode expected = request.deletes ? ErrorCode::not_found : ErrorCode::already_exists;
    if (!is_disturbed && code == expected) request.is_unknown = false;  // G16
    if (!is_disturbed && code != expected) {
      note(Check::answers, what + ": " + to_string(answer.error()));
    }
    return;
  }
  if (request.receipt) {
    BranchReceipt before = *request.receipt;
    before.replayed = answer->replayed;
    if (!answer->replayed) note(Check::receipts, what + " was done twice");
    if (!(before == *answer)) note(Check::receipts, what + " got another receipt");
  } else if (answer->replayed && !request.is_unknown) {
    note(Check::durable, what + " was refused, and yet was done");
  }
  request.receipt = *answer;
}

void Ledger::saw(Shown shown, std::uint64_t told_before) {
  if (shown.branch == "main") {
    if (shown.version < told_before) {
      note(Check::serializable,
           fmt::format("version {} is shown after {} was told", shown.version, told_before));
    }
    told_ = std::max(told_, shown.version);
  }
  shown_.push_back(std::move(shown));
}

void Ledger::judge(const std::vector<Line>& lines) {
  for (const Line& line : lines) judge_line(line);
  check_acknowledged();
  check_branches(lines);
  check_refusals();
  check_fences();
  check_shown();
}

void Ledger::judge_line(const Line& line) {
  check_links(line);
  static const State kNothing;
  const State* state = &kNothing;
  if (line.name == "main") main_[0] = state;
  for (auto commit = line.commits.rbegin(); commit != line.commits.rend(); ++commit) {
    const auto [found, is_new] = states_.try_emplace(commit->id, *state);
    if (is_new) {
      replay(*commit, *state, found->second.world);
      found->second.text = found->second.world.text();
      found->second.commit = commit->id;
      check_hash(found->second.text, commit->content_hash);
    }
    state = &found->second;
    if (line.name == "main") main_[commit->version.value] = state;
  }
  if (state->text != line.text) {
    note(Check::serializable,
         fmt::format("{} holds\n{}but its commits make\n{}", line.name, line.text, state->text));
  }
}

void Ledger::replay(const CommitInfo& commit, const State& before, World& world) {
  const Request* const request = request_of(commit.key);
  if (request == nullptr) return note(Check::durable, "a commit that nobody sent: " + commit.key);
  if (!commit_of_key_.emplace(commit.key, commit.id).second) {
    note(Check::receipts, described(*request) + " is there twice");
  }
  if (!request->receipt && !request->is_unknown) {
    note(Check::durable, described(*request) + " was refused, and is there");
  }
  const Receipt* const receipt = request->receipt ? &*request->receipt : nullptr;
  if (receipt != nullptr && (receipt->commit != commit.id || receipt->version != commit.version ||
                             receipt->position != commit.position)) {
    note(Check::receipts, described(*request) + " is not what its receipt says");
  }
  if (request->if_commit && request->if_commit != before.commit) {
    note(Check::serializable, described(*request) + " follows another commit than it demands");
  }
  if (request->if_version && main_at(request->if_version->value).commit != before.commit) {
    note(Check::serializable, described(*request) + " follows another version than it demands");
  }
  const Effect effect = request->change.apply(world);
  if (effect.refusal || effect.is_nothing() ||
      (receipt != nullptr && effect != effect_of(*receipt))) {
    note(Check::serializable, described(*request) + "\ndid not do what it does to\n" + before.text);
  }
}

void Ledger::check_links(const Line& line) {
  for (std::size_t i = 0; i < line.commits.size(); ++i) {
    const CommitInfo& commit = line.commits[i];
    std::vector<CommitId> parents;
    if (i + 1 < line.commits.size()) {
      const CommitInfo& before = line.commits[i + 1];
      parents.push_back(before.id);
      if (!(before.position < commit.position) || !(before.version < commit.version) ||
          commit.committed_ms < before.committed_ms) {
        note(Check::chain, commit.key + " does not come after its parent");
      }
    }
    if (commit.parents != parents) note(Check::chain, commit.key + " has another parent");
  }
}

void Ledger::check_hash(const std::string& text, const std::string& hash) {
  const std::string& known_hash = hash_of_text_.emplace(text, hash).first->second;
  const std::string& known_text = text_of_hash_.emplace(hash, text).first->second;
  if (known_hash != hash) note(Check::content_hash, "one content has two hashes:\n" + text);
  if (known_text != text) note(Check::content_hash, "one hash means both\n" + text + known_text);
}

const Ledger::State& Ledger::main_at(std::uint64_t version) const {
  return *std::prev(main_.upper_bound(version))->second;
}

void Ledger::check_acknowledged() {
  for (const Request& request : requests_) {
    if (!request.receipt || request.branch != "main") continue;
    if (request.receipt->commit) {
      if (!commit_of_key_.contains(request.key)) {
        note(Check::durable, described(request) + " was acknowledged, and is not there");
      }
      continue;
    }
    World world = main_at(request.receipt->version.value).world;
    if (!request.change.apply(world).is_nothing()) {
      note(Check::serializable, described(request) + " had something to do");
    }
  }
}

void Ledger::check_branches(const std::vector<Line>& lines) {
  std::map<Position, const BranchRequest*> done;
  for (const BranchRequest& request : branch_requests_) {
    if (request.receipt) done[request.receipt->position] = &request;
  }
  std::set<std::string> expected = {"main"};
  for (const auto& [position, request] : done) {
    if (request->deletes) {
      expected.erase(request->name);
      continue;
    }
    expected.insert(request->name);
    // As main was at some moment of the call.
    const auto& commits = lines.front().commits;
    const bool is_right = std::any_of(
        commits.begin(), commits.end(), [&, order = position](const CommitInfo& commit) {
          return commit.id == request->receipt->commit && commit.position < order &&
                 commit.version.value >= request->sent_after;
        });
    if (!is_right) note(Check::serializable, request->name + " did not begin as main was");
  }
  std::set<std::string> there;
  for (const Line& line : lines) there.insert(line.name);
  if (there != expected) note(Check::durable, "other branches are there than were made");
}

void Ledger::check_refusals() {
  for (const Refusal& refusal : refusals_) {
    bool is_right = false;
    for (std::uint64_t version = refusal.told_before; version <= refusal.head; ++version) {
      is_right = is_right || is_refused_at(refusal, version);
    }
    if (!is_right) {
      note(Check::serializable, fmt::format("{} was refused without a reason: {}",
                                            described(*refusal.request), name_of(refusal.code)));
    }
  }
}

bool Ledger::is_refused_at(const Refusal& refusal, std::uint64_t version) const {
  const State& main = main_at(version);
  switch (refusal.code) {
    case ErrorCode::key_conflict:
    case ErrorCode::constraint_violation: {
      World world = main.world;
      return refusal.request->change.apply(world).refusal == refusal.code;
    }
    case ErrorCode::precondition_failed: return main.commit != refusal.request->if_commit;
    case ErrorCode::stale_version: return &main != &main_at(refusal.request->if_version->value);
    case ErrorCode::read_set_changed:
      return version > refusal.told_before;  // there was another one
    default: return true;
  }
}

void Ledger::check_fences() {
  std::map<Position, const Request*> done;
  for (const Request& request : requests_) {
    if (request.receipt && request.branch == "main") done[request.receipt->position] = &request;
  }
  std::uint64_t owner = 0;
  for (const auto& [position, request] : done) {
    if (request->owner < owner) note(Check::fence, described(*request) + " follows a later owner");
    owner = request->owner;
  }
  for (const Refusal& refusal : refusals_) {
    if (refusal.code != ErrorCode::stale_fence) continue;
    const bool was_superseded = std::any_of(done.begin(), done.end(), [&](const auto& entry) {
      const Request& other = *entry.second;
      return other.owner > refusal.request->owner && other.receipt->version.value <= refusal.head;
    });
    if (!was_superseded) note(Check::fence, described(*refusal.request) + " is shut out by nobody");
  }
}

void Ledger::check_shown() {
  for (const Shown& shown : shown_) {
    if (!shown.commit) continue;
    const auto found = states_.find(*shown.commit);
    if (found == states_.end()) {
      if (shown.branch == "main") note(Check::durable, "what was shown is gone:\n" + shown.text);
    } else if (found->second.text != shown.text) {
      note(Check::serializable,
           fmt::format("version {} of {} was shown as\n{}and is\n{}", shown.version, shown.branch,
                       shown.text, found->second.text));
    }
  }
}

}  // namespace braid::sim
