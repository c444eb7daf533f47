// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <string>
#include <vector>

#include "txn/commit/hold.h"
#include "txn/commit/sequencer.h"

namespace braid::commit {
namespace {

std::vector<std::uint64_t> hashes_of(const std::vector<std::string>& keys) {
  std::vector<std::uint64_t> hashes;
  hashes.reserve(keys.size());
  for (const std::string& key : keys) hashes.push_back(KeySet::hash_of(key));
  return hashes;
}

// Recovery keeps the files and comes again; meanwhile whoever closes the graph would wait for it.
bool is_taken_over(const PreparedChange& change) {
  return change.intent && change.intent->epoch > 1;
}

}  // namespace

Sequencer::Barrier::Barrier(Sequencer& sequencer, const PreparedChange& owner,
                            const BarrierOptions& options)
    : sequencer_(sequencer),
      options_(options),
      owner_(owner.batch.batch_id),
      request_(owner.patience),
      branch_(owner.token.branch),
      keys_(hashes_of(owner.built.footprint.keys)),
      tables_(owner.built.footprint.tables) {}

Sequencer::Barrier::~Barrier() {
  const env::Lock lock(sequencer_.mutex_);
  if (number_ != 0) sequencer_.leave_queue(branch_, place_);
}

bool Sequencer::Barrier::is_for(const PreparedChange& change) const {
  return change.batch.batch_id == owner_ || (request_ != nullptr && change.patience == request_);
}

bool Sequencer::Barrier::stops(const PreparedChange& change) const {
  if (is_for(change) || is_step_under_hold(change)) return false;
  const std::vector<table::TableChanges>& inlined = change.built.changes.tables;
  const std::vector<manifest::TableCounts>& staged = change.staged_tables;
  if (options_.is_whole_branch) {  // what is built again may write although this did not
    return !inlined.empty() || !staged.empty() || !change.revision.empty() || change.build ||
           !change.built.marks.empty() || is_multi_graph_step(change);
  }
  const auto is_kept = [&](const auto& written) {
    return std::find(tables_.begin(), tables_.end(), written.table) != tables_.end();
  };
  const auto is_shared = [&](const std::string& key) {
    return keys_.may_have(KeySet::hash_of(key));
  };
  return std::ranges::any_of(inlined, is_kept) || std::ranges::any_of(staged, is_kept) ||
         std::ranges::any_of(change.built.footprint.keys, is_shared);
}

bool Sequencer::Barrier::is_waited_out_by(const PreparedChange& change, bool wants_barrier) const {
  if (options_.owner == BarrierOwner::kCallsOut || is_taken_over(change)) return false;
  if (wants_barrier || change.intent) return true;
  // A multi-graph transaction may be holding back the writers of its other graphs.
  return options_.owner == BarrierOwner::kStatement && change.patience != nullptr &&
         !is_multi_graph_step(change);
}

Error Sequencer::too_many_wait() const {
  return Error(ErrorCode::busy, "too many changes are waiting; try again")
      .with("limit", std::uint64_t{options_.queue_batches_max});
}

Error Sequencer::why_given_up(const PreparedChange& change) {
  const Status may_wait = change.patience == nullptr ? Status(Unit{}) : change.patience->check();
  if (!may_wait) return may_wait.error();
  return {ErrorCode::busy, "a long change is about to write the same data; try again"};
}

const Sequencer::Barrier* Sequencer::barrier_on(BranchIncarnation branch) const {
  const auto found = barriers_.find(branch);
  return found == barriers_.end() ? nullptr : found->second.front();
}

void Sequencer::leave_queue(BranchIncarnation branch, BarrierQueue::iterator place) {
  const auto found = barriers_.find(branch);
  const bool was_first = place == found->second.begin();
  const bool was_barrier = *place != nullptr;
  found->second.erase(place);
  if (found->second.empty()) {
    barriers_.erase(found);
  } else if (was_first && (found->second.front() != nullptr || was_barrier)) {
    barrier_gone_.notify_all();
  }
}

std::unique_ptr<Sequencer::Barrier> Sequencer::hold(const PreparedChange& change,
                                                    const BarrierOptions& options) {
  auto barrier = std::make_unique<Barrier>(*this, change, options);
  {
    const env::Lock lock(mutex_);
    const Barrier* const standing = barrier_on(change.token.branch);
    if (standing != nullptr && standing->is_for(change)) return barrier;
    BarrierQueue place{barrier.get()};  // allocated first, so that no queue is ever empty
    barrier->place_ = place.begin();
    BarrierQueue& queue = barriers_[change.token.branch];
    queue.splice(queue.end(), place);
    barrier->number_ = ++barriers_made_;
    if (!wait_in_queue(change, barrier.get())) return nullptr;
  }
  wait_for_line();
  return barrier;
}

Status Sequencer::wait_at_barrier(const PreparedChange& change) {  // C14
  const BranchIncarnation branch = change.token.branch;
  const Barrier* const standing = barrier_on(branch);
  if (standing == nullptr || !standing->stops(change)) return Unit{};
  if (at_barrier_ >= options_.queue_batches_max && !change.intent) return too_many_wait();
  BarrierQueue& queue = barriers_[branch];
  const auto place = queue.insert(queue.end(), nullptr);
  const bool may_go_on = wait_in_queue(change, nullptr);
  leave_queue(branch, place);
  return may_go_on ? Status(Unit{}) : Status(why_given_up(change));
}

bool Sequencer::wait_in_queue(const PreparedChange& change, const Barrier* own) {
  std::uint64_t awaited = 0;
  std::int64_t waited_ns = 0;
  while (!closed_) {
    const Barrier* const standing = barrier_on(change.token.branch);
    if (standing == own) break;
    if (standing != nullptr && standing->number_ != awaited) {
      if (own == nullptr && !standing->stops(change)) break;
      awaited = standing->number_;
      waited_ns = 0;
    }
    if (change.patience != nullptr && !change.patience->check()) return false;
    if (standing != nullptr && waited_ns >= options_.barrier_wait_ns &&
        !standing->is_waited_out_by(change, own != nullptr))
      return false;
    ++at_barrier_;
    waited_ns += wait_for_news(change.patience != nullptr);
    --at_barrier_;
  }
  return true;
}

std::int64_t Sequencer::wait_for_news(bool is_brief) {
  constexpr std::int64_t kCheckEveryNs = 10'000'000;
  const std::int64_t limit_ns = is_brief ? kCheckEveryNs : options_.barrier_wait_ns;
  const std::int64_t began_ns = parts_.env.clock.steady_ns();
  const bool is_told = barrier_gone_.wait_for(mutex_, limit_ns);
  return is_told ? parts_.env.clock.steady_ns() - began_ns : limit_ns;
}

}  // namespace braid::commit
