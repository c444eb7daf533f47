// SPDX-License-Identifier: Apache-2.0
#include "txn/commit/recent_writes.h"

#include <algorithm>
#include <bit>
#include <optional>

#include "base/util/assert.h"
#include "base/util/coding.h"
#include "base/util/hash.h"
#include "storage/state/keys.h"
#include "storage/table/conflict_terms.h"
#include "storage/table/effects.h"
#include "txn/commit/written_keys.h"

namespace braid::commit {
namespace {

constexpr std::size_t kSlotsMin = 1024;
constexpr std::size_t kTableWritesMax = 1024;
constexpr std::size_t kTablesMax = 16'384;

/// The partial reads of a footprint, by key.
class PartialReads {
 public:
  explicit PartialReads(const table::Footprint& footprint) : partial_(footprint.partial) {
    if (partial_.empty()) return;
    std::ranges::transform(footprint.keys, std::back_inserter(keys_), table::key_term);
    std::ranges::sort(keys_);
    std::ranges::sort(partial_);
  }

  /// None if the key was also read whole.
  std::span<const table::PartialRead> of(std::string_view key) const {
    if (partial_.empty()) return {};
    const table::Term term = table::key_term(key);
    const auto found = std::ranges::equal_range(partial_, term, {}, &table::PartialRead::key);
    if (found.size() != std::ranges::equal_range(keys_, term).size()) return {};
    return found;
  }

 private:
  std::vector<table::PartialRead> partial_;
  std::vector<table::Term> keys_;
};

bool is_live_in_state(const state::StateView& view, std::string_view row, Position up_to) {
  const auto newest = state::newest_at(view, row, up_to);
  if (!newest || !*newest) return false;
  const auto place = table::decode_row_value((*newest)->value);
  return place && place->has_value();
}

}  // namespace

KeySet::KeySet(std::vector<std::uint64_t> hashes) : hashes_(std::move(hashes)) {
  std::sort(hashes_.begin(), hashes_.end());
}

std::uint64_t KeySet::hash_of(std::string_view key) { return base::xxh3_128(key).high; }

bool KeySet::may_have(std::uint64_t hash) const {
  return std::binary_search(hashes_.begin(), hashes_.end(), hash);
}

RecentWrites::RecentWrites(Position floor, std::size_t slots_max)
    : floor_(floor), slots_max_(slots_max), slots_(std::min(kSlotsMin, slots_max)) {
  BRAID_ASSERT(std::has_single_bit(slots_max));
}

std::size_t RecentWrites::slot_of(std::string_view key) const {
  return base::xxh3_128(key).low & (slots_.size() - 1);
}

// Twice the slots means one more bit of each key's hash: both halves inherit what the whole knew.
void RecentWrites::grow() {
  const std::size_t size = slots_.size();
  slots_.resize(2 * size);
  std::copy_n(slots_.begin(), size, slots_.begin() + static_cast<std::ptrdiff_t>(size));
}

void RecentWrites::add(Position position, std::span<const state::StateWrite> writes,
                       std::span<const TableId> tables, BranchIncarnation branch,
                       const table::WrittenTerms& terms) {
  keys_noted_ += writes.size();
  if (writes.size() > kSmallRecordWrites) add_large(position);
  while (keys_noted_ > slots_.size() && slots_.size() < slots_max_) grow();
  const auto note = [&](std::string_view key) {
    Position& slot = slots_[slot_of(key)];
    slot = std::max(slot, position);
  };
  for (const state::StateWrite& write : writes) {
    note(state::version_prefix_of(write.key).value_or(write.key));
    if (const auto node = state::endpoint_prefix_of(write.key)) note(*node);
  }
  const auto note_term = [&](table::Term term) { terms_.add(branch, term, position); };
  if (terms.labels) std::ranges::for_each(*terms.labels, note_term);
  if (terms.values) std::ranges::for_each(*terms.values, note_term);
  for (const TableId table : tables) {
    TableWrites& written = tables_[{table, branch}];
    written.last = std::max(written.last, position);
    if (!terms.labels) written.any_label = written.last;
    if (!terms.values) written.any_value = written.last;
    std::deque<Position>& positions = written.positions;
    // What stood from there on did not come to be.
    while (!positions.empty() && positions.back() >= position) positions.pop_back();
    positions.push_back(position);
    if (positions.size() <= kTableWritesMax) continue;
    written.forgotten = positions.front();
    positions.pop_front();
  }
  forget_old_tables();
}

void RecentWrites::forget_before(Position position) {
  floor_ = std::max(floor_, position);
  std::erase_if(tables_, [&](const auto& table) { return table.second.last <= floor_; });
}

void RecentWrites::forget_old_tables() {
  if (tables_.size() <= kTablesMax) return;
  std::vector<Position> last;
  for (const auto& [table, written] : tables_) last.push_back(written.last);
  const auto middle = last.begin() + static_cast<std::ptrdiff_t>(last.size() / 2);
  std::nth_element(last.begin(), middle, last.end());
  forget_before(*middle);
}

void RecentWrites::forget_rows_of(const Staged& staged) {
  for (const TableId table : staged.tables) {
    const auto found = tables_.find({table, staged.branch});
    if (found == tables_.end()) continue;  // all of it is below the floor
    found->second.any_row = std::max(found->second.any_row, staged.position);
  }
}

void RecentWrites::add_staged(Position position, std::shared_ptr<const KeySet> rows,
                              std::span<const TableId> tables, BranchIncarnation branch) {
  last_staged_ = std::max(last_staged_, position);
  Staged staged{position, std::move(rows), {tables.begin(), tables.end()}, branch};
  if (staged.rows == nullptr) return forget_rows_of(staged);
  staged_rows_ += staged.rows->size();
  staged_.push_back(std::move(staged));
  while (staged_rows_ > kStagedRowsMax) {
    forget_rows_of(staged_.front());
    staged_rows_ -= staged_.front().rows->size();
    staged_.pop_front();
  }
}

bool RecentWrites::may_be_staged_after(Position since, std::string_view key,
                                       const Confirm& in_files) const {
  if (last_staged_ <= since) return false;
  const auto table = state::table_of_versioned_key(key);
  const auto written = table ? tables_.find(*table) : tables_.end();
  if (written == tables_.end() || written->second.last <= since) return false;
  // Whose edges they are is not remembered.
  if (state::endpoint_prefix_of(key) == key) return !in_files || in_files(key);
  if (written->second.any_row > since && (!in_files || in_files(key))) return true;
  const std::uint64_t hash = KeySet::hash_of(key);
  return std::any_of(staged_.rbegin(), staged_.rend(), [&](const Staged& staged) {
    return staged.position > since && staged.rows->may_have(hash);
  });
}

std::optional<std::vector<Position>> RecentWrites::writes_to(TableId table,
                                                             BranchIncarnation branch,
                                                             Position since) const {
  if (since < floor_) return std::nullopt;
  const auto found = tables_.find({table, branch});
  if (found == tables_.end()) return std::vector<Position>();
  if (since < found->second.forgotten) return std::nullopt;
  const std::deque<Position>& all = found->second.positions;
  return std::vector<Position>(std::upper_bound(all.begin(), all.end(), since), all.end());
}

bool RecentWrites::may_concern(const table::Predicate& predicate, BranchIncarnation branch,
                               Position since) const {
  if (since < floor_ || predicate.terms.empty()) return true;
  const auto found = tables_.find({predicate.table, branch});
  if (found == tables_.end() || found->second.last <= since) return false;
  const TableWrites& written = found->second;
  const auto is_written = [&](table::Term term) { return terms_.last_write(branch, term) > since; };
  return std::ranges::any_of(predicate.terms, [&](const table::TermQuery& query) {
    return (!query.label || written.any_label > since || is_written(*query.label)) &&
           (written.any_value > since || std::ranges::all_of(query.values, is_written));
  });
}

bool RecentWrites::may_be_written_after(Position since, std::string_view key) const {
  return since < floor_ || slots_[slot_of(key)] > since;
}

std::string RecentWrites::touched(const table::Footprint& footprint, Position since,
                                  const Confirm& confirm, BranchIncarnation branch,
                                  const Confirm& in_files) const {
  if (since < floor_) return kForgottenHistory;  // too old to check counts as touched (C2)
  for (const std::string& key : footprint.keys) {
    if (may_be_staged_after(since, key, in_files)) return "key " + base::hex(key);
    if (!may_be_written_after(since, key)) continue;
    if (!confirm || confirm(key)) return "key " + base::hex(key);
  }
  for (const TableId table : footprint.tables) {
    const auto found = tables_.find({table, branch});
    if (found != tables_.end() && found->second.last > since) {
      return "table " + std::to_string(table.value);
    }
  }
  return {};
}

std::string touched_part(const RecentWrites& recent, const table::Footprint& footprint,
                         BranchIncarnation branch, Position since, Position up_to,
                         const std::function<state::StateView()>& view,
                         const RecentWrites::Confirm& in_files) {
  std::optional<state::StateView> seen;
  std::optional<PartialReads> partial;
  std::set<std::string_view> spared;
  const auto may_be_written = [&](std::string_view key) {
    if (spared.contains(key)) return false;
    if (!seen) seen = view();
    const Result<bool> is_written = was_written(*seen, key, since, up_to);
    if (is_written && !*is_written) return false;
    if (!partial) partial.emplace(footprint);
    const auto is_changed = [&](const table::PartialRead& part) {
      if (!part.edge_type) return !is_live_in_state(*seen, key, up_to);
      const table::Predicate edges{state::table_of_versioned_key(key)->first,
                                   nullptr,
                                   {{part.edge_type, {table::edges_term(part.key, part.edge_type)}},
                                    {part.edge_type, {table::edges_term(part.key, std::nullopt)}}}};
      return recent.may_concern(edges, branch, since);
    };
    const auto parts = partial->of(key);
    if (!is_written || parts.empty() || std::ranges::any_of(parts, is_changed)) return true;
    spared.insert(key);
    return false;
  };
  return recent.touched(footprint, since, may_be_written, branch, in_files);
}

}  // namespace braid::commit
