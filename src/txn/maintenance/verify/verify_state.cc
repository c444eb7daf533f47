// SPDX-License-Identifier: Apache-2.0
#include "txn/maintenance/verify/verify_state.h"

#include <utility>

#include "base/util/coding.h"
#include "storage/state/keys.h"
#include "txn/commit/domain_entries.h"

namespace braid::verify {
namespace {

/// A wrong entry may have been copied.
constexpr const char* kMakeStateAnew =
    "close the graph and delete its state directory, and checkpoints/ if it has one";

/// Of a long value, a digest. That of a unique entry stays, because it is the id of a row.
std::string comparable_value(std::string_view key, std::string_view value) {
  constexpr std::size_t kValueBytesMax = 64;
  if (value.size() <= kValueBytesMax ||
      key.starts_with(static_cast<char>(state::KeyFamily::unique)))
    return std::string("=").append(value);
  return std::string("#").append(value.substr(0, 1)).append(base::as_view(base::sha256(value)));
}

void put_writes(const std::vector<state::StateWrite>& writes, ScratchMap& entries) {
  for (const state::StateWrite& write : writes)
    entries.put(write.key, write.value ? comparable_value(write.key, *write.value) : "");
}

}  // namespace

Result<StateImage> read_state_image(const state::State& state,
                                    const std::shared_ptr<Scratch>& scratch) {
  StateImage image{state.applied(), std::make_shared<ScratchMap>(scratch), &state};
  BRAID_TRY(state.scan_uncached("", "", [&](std::string_view key, std::string_view value) {
    if (!state::is_meta_key(key)) image.entries->put(key, comparable_value(key, value));
    return scratch->status().ok();
  }));
  return image;
}

VerifiedState::VerifiedState(StateImage image, const manifest::Root& root, Note note,
                             const std::shared_ptr<Scratch>& scratch)
    : image_(std::move(image)),
      root_(root),
      readers_(manifest::readers_of(root.branches)),
      note_(std::move(note)),
      expected_(std::make_unique<ScratchMap>(scratch)),
      required_(std::make_unique<ScratchMap>(scratch)) {}

void VerifiedState::expect(const std::vector<state::StateWrite>& writes) {
  put_writes(writes, *expected_);
}

void VerifiedState::require(const std::vector<state::StateWrite>& writes) {
  put_writes(writes, *required_);
}

bool VerifiedState::is_expected(std::string_view key) {
  const ScratchMap::Cursor& at = expected_->seek(key);
  return at.valid() && at.key() == key && !at.value().empty();
}

void VerifiedState::start_at(Position archived, IsObsolete is_obsolete) {
  archived_ = archived;
  is_obsolete_ = std::move(is_obsolete);
}

bool VerifiedState::is_left_out_of_archive(std::string_view key, std::string_view value) {
  if (!is_obsolete_) return false;
  const auto entry = state::decode_domain_entry_key(key);
  if (!entry) return is_obsolete_(key, value);
  if (entry->position > archived_) return false;
  const std::string versions(key.substr(0, key.size() - state::kVersionSuffixBytes));
  const auto newest = image_.source->seek(versions + state::version_suffix(archived_), versions);
  if (!newest) note_(newest.error());
  if (!newest || !*newest || (*newest)->first != key) return true;
  if (!commit::is_domain_tombstone(value)) return false;
  // A tombstone must not hide a version that the image has.
  const auto hidden = image_.source->seek(std::string(key) + '\0', versions);
  return !hidden || !*hidden || !is_expected((*hidden)->first);
}

void VerifiedState::compare() {
  note_missing(*expected_);
  note_missing(*std::exchange(required_, nullptr));
  note_unexpected();
  expected_.reset();
  image_.entries.reset();
}

void VerifiedState::note_missing(const ScratchMap& wanted) {
  std::string previous;
  for (ScratchMap::Cursor at(wanted, {}); at.valid(); at.next()) {
    if (at.value().empty()) continue;
    const std::string_view key = at.key();
    const std::string_view value = at.value().substr(1);
    if (const auto& stored = image_.entries->seek(key); stored.valid() && stored.key() == key) {
      if (stored.value() != at.value())
        note_entry(key, "the state has another value than the log makes");
    } else if (!is_expired_version(key, value, previous) && !may_be_erased(key) &&
               !(is_obsolete_ && is_obsolete_(key, value))) {
      note_entry(key, "the state lacks an entry that the log makes");
    }
    previous = key;
  }
}

// One that a later record has removed meanwhile is not found again, and is no fault any more.
void VerifiedState::note_unexpected() {
  for (ScratchMap::Cursor at(*image_.entries, {}); at.valid(); at.next()) {
    const std::string_view key = at.key();
    if (is_expected(key) || may_be_left(key) || is_left_out_of_archive(key, at.value().substr(1)))
      continue;
    const auto value = image_.source->get(key);
    if (!value) return note_(value.error());
    if (*value) note_entry(key, "the state has an entry that the log does not make");
  }
}

void VerifiedState::note_entry(std::string_view key, std::string message) const {
  note_(Error(ErrorCode::corrupt, std::move(message))
            .with("key", base::hex(key))
            .with("remedy", kMakeStateAnew));
}

bool VerifiedState::is_expired_version(std::string_view key, std::string_view value,
                                       std::string_view previous) const {  // G17
  const auto versions = state::version_prefix_of(key);
  if (!versions || !key.starts_with(static_cast<char>(state::KeyFamily::domain_entry)))
    return false;
  if (previous.starts_with(*versions)) return true;  // a later version sorts before it
  if (!commit::is_domain_tombstone(value) || image_.source == nullptr) return false;
  const auto left = image_.source->seek(key, *versions);
  if (!left) note_(left.error());
  return !left || !*left;
}

Position VerifiedState::floor_of(TableId table, BranchIncarnation branch, Position written) const {
  return root_.layers->of(table, branch).expiry_of(written).value_or(table::Gap{}).until;
}

bool VerifiedState::is_unread(std::string_view key) const {
  const auto table = state::table_of_versioned_key(key);
  const auto versions = state::version_prefix_of(key);
  if (!table || !versions) return false;
  const auto reader = readers_.find(table->second);
  const Position up_to = reader == readers_.end() ? Position{} : reader->second;
  return state::position_of_suffix(key.substr(versions->size())) > up_to;
}

bool VerifiedState::may_be_erased(std::string_view key) const {  // G8
  if (is_unread(key)) return true;
  if (const auto row = state::decode_row_key(key)) {
    return row->position <= floor_of(row->table, row->branch, row->position);
  }
  if (const auto entry = state::decode_index_key(key)) {
    return entry->position <= floor_of(entry->table, entry->branch, entry->position);
  }
  if (const auto edge = state::decode_adjacency_key(key)) {
    return edge->position <= floor_of(edge->edge_table, edge->branch, edge->position);
  }
  const auto unique = state::decode_unique_key(key);
  if (!unique) return false;
  const Position floor = floor_of(unique->table, unique->branch, unique->position);
  if (unique->position > floor) return false;
  const std::string versions = state::unique_version_prefix(unique->table, unique->branch,
                                                            unique->constraint, unique->tuple);
  const auto newest = image_.source->seek(versions + state::version_suffix(floor), versions);  // S3
  if (!newest) note_(newest.error());
  return !newest || (*newest && (*newest)->first < key);
}

bool VerifiedState::may_be_left(std::string_view key) const {
  if (is_unread(key) || state::is_early_entry(key, image_.applied.position)) return true;
  const auto unique = state::decode_unique_key(key);
  return unique && unique->position <= floor_of(unique->table, unique->branch, unique->position);
}

}  // namespace braid::verify
