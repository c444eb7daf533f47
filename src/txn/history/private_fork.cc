// SPDX-License-Identifier: Apache-2.0
#include "txn/history/private_fork.h"

#include <atomic>

#include "base/util/assert.h"

namespace braid::history {
namespace {

// Estimates, without the bytes of keys and values.
constexpr std::uint64_t kForkRecordBytes = 96;
constexpr std::uint64_t kForkEntryBytes = 24;

/// Views and index entries are cached by branch, so forks must not share a number.
BranchIncarnation new_private_fork() {
  static std::atomic<std::uint64_t> next{table::kPrivateFork};
  return BranchIncarnation{next++};
}

}  // namespace

PrivateFork::PrivateFork(const Store& store, const manifest::Root& root,
                         const manifest::Branch& parent)
    : store_(store),
      root_(root),
      parent_(parent),
      branch_(new_private_fork()),
      overlay_(root.overlay) {}

Result<PrivateFork::Encoded> PrivateFork::changes_at(Position position) const {
  return position <= root_.position ? store_.changes.changes_at(position) : find_changes(position);
}

Result<PrivateFork::Encoded> PrivateFork::find_changes(Position position) const {
  if (position <= root_.position) return store_.changes.find_changes(position);
  BRAID_ASSERT(position <= last());
  return encoded_[position.value - root_.position.value - 1];
}

table::RecordPlace PrivateFork::add_record(const table::ChangeSet& changes,
                                           const schema::Schema& schema) {
  const table::RecordPlace place{branch_, last().next()};
  table::EncodedChangeSet encoded = table::encode(changes, schema);
  std::vector<state::StateWrite> writes;
  table::append_effects(changes, encoded, schema, place, writes);
  bytes_ += kForkRecordBytes + encoded.bytes.capacity();
  encoded_.push_back(std::make_shared<const std::string>(std::move(encoded.bytes)));
  add_entries(writes);
  return place;
}

void PrivateFork::add_entries(const std::vector<state::StateWrite>& writes,
                              const std::vector<state::BulkWrite>& bulk) {
  for (const state::StateWrite& each : writes)
    bytes_ += kForkEntryBytes + each.key.size() + (each.value ? each.value->size() : 0);
  // This overlay is never published, so its positions only order its runs.
  const Position next = overlay_->last().next();
  overlay_ = overlay_->with({next, next}, writes, bulk);
}

state::StateView PrivateFork::view() const { return {overlay_, root_.state}; }

table::Image PrivateFork::image(const std::shared_ptr<const table::SchemaVersion>& version,
                                table::Pinned pinned) const {
  std::vector<table::LineageStep> lineage = root_.lineage(parent_);
  lineage.insert(lineage.begin(), {branch_, last()});
  table::Image image{view(), std::move(lineage), version, *this, std::move(pinned)};
  image.set_has_branches(root_.branches.has_several());
  return image;
}

}  // namespace braid::history
