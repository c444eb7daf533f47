// SPDX-License-Identifier: Apache-2.0
#include "txn/maintenance/verify/verify_state.h"

#include <algorithm>
#include <iterator>
#include <tuple>
#include <utility>

#include "base/util/coding.h"
#include "storage/state/keys.h"
#include "txn/commit/domain_entries.h"

namespace braid::verify {
namespace {

/// A wrong entry may have been copied.
constexpr const char* kMakeStateAnew =
    "close the graph and delete its state directory, and checkpoints/ if it has one";

StateImage::Entry entry_of(std::string_view key, std::string_view value) {
  return {base::xxh3_128(key, 0), base::xxh3_128(value, 0).low};
}

bool has_lower_key(const StateImage::Entry& a, const StateImage::Entry& b) {
  return std::tie(a.key.high, a.key.low) < std::tie(b.key.high, b.key.low);
}

}  // namespace

Result<StateImage> read_state_image(const state::State& state) {
  StateImage image{state.applied(), {}, &state};
  BRAID_TRY(state.scan_uncached("", "", [&](std::string_view key, std::string_view value) {
    if (!state::is_meta_key(key)) image.entries.push_back(entry_of(key, value));
    return true;
  }));
  return image;
}

VerifiedState::VerifiedState(StateImage image, const manifest::Root& root, Note note)
    : image_(std::move(image)),
      root_(root),
      readers_(manifest::readers_of(root.branches)),
      note_(std::move(note)),
      is_expected_(image_.entries.size()) {
  std::sort(image_.entries.begin(), image_.entries.end(), has_lower_key);  // not while paused
}

std::optional<std::size_t> VerifiedState::find(std::string_view key) const {
  const auto& entries = image_.entries;
  const StateImage::Entry wanted = entry_of(key, {});
  const auto at = std::lower_bound(entries.begin(), entries.end(), wanted, has_lower_key);
  if (at == entries.end() || at->key != wanted.key) return std::nullopt;
  return static_cast<std::size_t>(at - entries.begin());
}

void VerifiedState::expect(const std::vector<state::StateWrite>& writes) {
  for (const state::StateWrite& write : writes) expect(write);
}

void VerifiedState::expect(const state::StateWrite& write) {
  differences_.erase(write.key);
  const std::optional<std::size_t> at = find(write.key);
  if (at) is_expected_[*at] = write.value.has_value();
  if (!write.value) return;
  const bool is_domain_entry =
      write.key.front() == static_cast<char>(state::KeyFamily::domain_entry);
  const bool is_excused = is_domain_entry && excuse_domain_versions(write);
  if (!at) {
    if (!is_excused && !may_be_erased(write.key) &&
        !(is_obsolete_ && is_obsolete_(write.key, *write.value)))
      differences_[write.key] = Difference::kMissing;
  } else if (image_.entries[*at].value != entry_of({}, *write.value).value) {
    differences_[write.key] = Difference::kOtherValue;
  }
}

void VerifiedState::start_at(Position archived, IsObsolete is_obsolete) {
  archived_ = archived;
  is_obsolete_ = std::move(is_obsolete);
}

bool VerifiedState::is_left_out_of_archive(std::string_view key, std::string_view value) const {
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
  const auto at = hidden && *hidden ? find((*hidden)->first) : std::nullopt;
  return !at || !is_expected_[*at];
}

void VerifiedState::compare() {
  for (const auto& [key, difference] : differences_) {
    note_entry(key, difference == Difference::kMissing
                        ? "the state lacks an entry that the log makes"
                        : "the state has another value than the log makes");
  }
  if (std::find(is_expected_.begin(), is_expected_.end(), false) != is_expected_.end()) {
    note_unexpected();
  }
}

// One that a later record has removed meanwhile is not found again, and is no fault any more.
void VerifiedState::note_unexpected() {
  const Status scanned =
      image_.source->scan_uncached("", "", [&](std::string_view key, auto value) {
        const std::optional<std::size_t> at = find(key);
        if (at && !is_expected_[*at] && !may_be_left(key) && !is_left_out_of_archive(key, value)) {
          note_entry(key, "the state has an entry that the log does not make");
        }
        return true;
      });
  if (!scanned) note_(scanned.error());
}

void VerifiedState::note_entry(std::string_view key, std::string message) const {
  note_(Error(ErrorCode::corrupt, std::move(message))
            .with("key", base::hex(key))
            .with("remedy", kMakeStateAnew));
}

bool VerifiedState::excuse_domain_versions(const state::StateWrite& write) {  // G17
  const std::string_view versions = *state::version_prefix_of(write.key);
  // Earlier versions sort after this one, and may be missing now that it supersedes them.
  auto older = differences_.upper_bound(write.key);
  while (older != differences_.end() && older->first.starts_with(versions)) {
    older = older->second == Difference::kMissing ? differences_.erase(older) : std::next(older);
  }
  if (!commit::is_domain_tombstone(*write.value) || image_.source == nullptr) return false;
  const auto left = image_.source->seek(write.key, versions);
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
