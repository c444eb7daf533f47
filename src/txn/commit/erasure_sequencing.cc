// SPDX-License-Identifier: Apache-2.0
// How the sequencer commits an erasure.
#include <memory>
#include <utility>

#include "txn/commit/erasure.h"
#include "txn/commit/group_decision.h"
#include "txn/commit/sequencer.h"

namespace braid::commit {

Status Sequencer::while_paused(const std::function<Status()>& work) {
  {
    const env::Lock lock(mutex_);
    paused_ = true;
  }
  const auto resume = [](Sequencer* self) {
    const env::Lock lock(self->mutex_);
    self->paused_ = false;
    self->barrier_gone_.notify_all();
  };
  const std::unique_ptr<Sequencer, decltype(resume)> guard(this, resume);
  BRAID_TRY(recover_log());
  return work();
}

Status Sequencer::record_erasure(std::shared_ptr<const ErasureRequest> request) {
  const log::RecordDraft& first = request->records.front();
  {
    const env::Lock lock(mutex_);
    erasure_ = std::move(request);
  }
  const Result<Position> recorded = record_note(first);
  const env::Lock lock(mutex_);
  if (!must_recover_) erasure_.reset();
  return recorded ? Status(Unit{}) : Status(recorded.error());
}

Result<Followed> follow_own_log(const SequencerParts& parts, const manifest::Root& root,
                                const ErasureRequest* pending) {
  if (pending != nullptr && pending->based_on != root.position) pending = nullptr;
  if (pending != nullptr) {
    BRAID_ASSIGN(const log::Record next, log::read_one(parts.log, root.position.next()));
    if (next.type != pending->records.front().type) pending = nullptr;
  }
  if (pending == nullptr) return follow(parts.log, root, parts.fragments, parts.domains);
  manifest::Root erased = root;
  erased.layers = pending->layers;
  BRAID_ASSIGN(Followed followed, follow(parts.log, erased, parts.fragments, parts.domains));
  followed.writes.insert(followed.writes.begin(), pending->writes.begin(), pending->writes.end());
  followed.root->overlay = root.overlay->with({root.position.next(), followed.root->position},
                                              followed.writes, followed.bulk);
  return followed;
}

Result<std::optional<GroupDecision::Verdict>> GroupDecision::decide(const ErasureRequest& request) {
  note_last();
  if (last() != request.based_on)
    return Error(ErrorCode::busy, "the graph changed during the erasure; try again");
  heads_.layers = request.layers;
  writes_.insert(writes_.end(), request.writes.begin(), request.writes.end());
  std::optional<Verdict> verdict;
  for (const log::RecordDraft& record : request.records) verdict = add_bare(record, nullptr);
  return verdict;
}

}  // namespace braid::commit
