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

}  // namespace

Sequencer::Barrier::Barrier(Sequencer& sequencer, const PreparedChange& owner)
    : sequencer_(sequencer),
      owner_(owner.batch.batch_id),
      branch_(owner.token.branch),
      keys_(hashes_of(owner.built.footprint.keys)),
      tables_(owner.built.footprint.tables) {}

Sequencer::Barrier::~Barrier() {
  const env::Lock lock(sequencer_.mutex_);
  if (sequencer_.barrier_ != this) return;
  sequencer_.barrier_ = nullptr;
  sequencer_.barrier_gone_.notify_all();
}

bool Sequencer::Barrier::stops(const PreparedChange& change) const {
  if (is_for(change) || is_step_under_hold(change)) return false;
  const auto is_kept = [&](const auto& written) {
    return std::find(tables_.begin(), tables_.end(), written.table) != tables_.end();
  };
  const std::vector<table::TableChanges>& inlined = change.built.changes.tables;
  const std::vector<manifest::TableCounts>& staged = change.staged_tables;
  if (change.token.branch == branch_ && (std::any_of(inlined.begin(), inlined.end(), is_kept) ||
                                         std::any_of(staged.begin(), staged.end(), is_kept))) {
    return true;
  }
  const std::vector<std::string>& keys = change.built.footprint.keys;
  return std::any_of(keys.begin(), keys.end(),
                     [&](const std::string& key) { return keys_.may_have(KeySet::hash_of(key)); });
}

}  // namespace braid::commit
