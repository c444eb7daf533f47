// SPDX-License-Identifier: Apache-2.0
#include "storage/table/footprint_builder.h"

#include <algorithm>
#include <numeric>
#include <span>

#include "base/env/cap.h"
#include "storage/table/marks.h"
#include "storage/table/row_naming.h"

namespace braid::table {
namespace {

/// A write records so many reads, and four more for each row that it writes.
constexpr env::Cap kFreeReads{4'096, 2, env::Beyond::kConflicts};
constexpr std::size_t kReadsPerWrittenRow = 4;
constexpr env::Cap kListedRowsMax{FootprintBuilder::kRowsMax, 16, env::Beyond::kConflicts};

bool is_only_read(const RowUse& use) {
  return (use.flags & ~unsigned{RowUse::kReadAll | RowUse::kUsedAll}) == 0 &&
         !use.has_cell_with(~unsigned{RowUse::kRead | RowUse::kUsed});
}

/// Adds the flags that follow from the others, once the write is complete.
RowUse with_findings(RowUse use) {
  const bool is_stored = !use.has(RowUse::kCreated | RowUse::kDeleted);
  if (!is_stored || use.has_cell_with(RowUse::kChanged))
    use.flags &= static_cast<std::uint16_t>(~unsigned{RowUse::kChangedAll});
  if (!is_stored) return use;
  if (use.has(RowUse::kAsserted)) use.flags |= RowUse::kFound;
  const bool has_moved = use.has_changed(kEndsCell);  // which copies the edge's values
  for (RowUse::Cell& cell : use.cells) {
    if (has_moved && !cell.has(RowUse::kAssigned)) continue;
    if ((cell.is_blind() || cell.has(RowUse::kPattern)) && !use.has_changed(cell.name))
      cell.flags |= RowUse::kSame;
  }
  return use;
}

/// A revert also needs to know which values were computed from earlier ones.
bool concerns_reverts(const RowUse& use) {
  return use.has_finding() ||
         (!use.has(RowUse::kCreated) && std::ranges::any_of(use.cells, [&](const auto& cell) {
           return use.has_computed(cell.name);
         }));
}

std::uint64_t mixed_digest(std::uint64_t hash, std::uint64_t more) {
  constexpr std::uint64_t kOdd = 0x9E3779B97F4A7C15U;
  hash = (hash ^ more) * kOdd;
  return hash ^ (hash >> 32U);
}

std::uint64_t digest_of_shape(const PatternShape& shape) {
  std::uint64_t hash = mixed_digest(1, shape.flags);
  for (const PatternPart& part : shape.parts) {
    for (const auto* const names : {&part.labels, &part.keys, &part.reads})
      hash = std::accumulate(names->begin(), names->end(), mixed_digest(hash, part.flags + 1U),
                             mixed_digest);
  }
  return hash;
}

/// Sorts the tuples of `width` keys, and removes repeated ones.
void remove_repeated_keys(std::vector<std::uint64_t>& keys, std::size_t width) {
  if (width == 0 || keys.size() == width) return;
  std::vector<std::span<const std::uint64_t>> tuples;
  tuples.reserve(keys.size() / width);
  for (std::size_t at = 0; at < keys.size(); at += width) tuples.emplace_back(&keys[at], width);
  std::ranges::sort(tuples, std::ranges::lexicographical_compare);
  tuples.erase(std::ranges::unique(tuples, std::ranges::equal).begin(), tuples.end());
  std::vector<std::uint64_t> distinct;
  for (const auto tuple : tuples) distinct.insert(distinct.end(), tuple.begin(), tuple.end());
  keys = std::move(distinct);
}

}  // namespace

std::uint32_t FootprintBuilder::number_of(const RowUse& use) {
  if (!uses_.empty() && uses_[last_use_] == use) return last_use_;
  const auto [entry, is_new] = numbers_.try_emplace(use, static_cast<std::uint32_t>(uses_.size()));
  if (is_new) uses_.push_back(use);
  return last_use_ = entry->second;
}

void FootprintBuilder::add(TableId table, std::string_view id, const RowUse& use, Position stamp) {
  entries_.push_back({table, row_mark_hash(salt_, id), number_of(use), stamp});
}

void FootprintBuilder::add_any_row(TableId table, const RowUse& use) { any_[table].add(use); }

// A look-up of what an earlier MERGE has asserted reads the write's own work.
void FootprintBuilder::add(PatternReads reads) {
  const std::size_t width = reads.shape.width();
  const bool has_first_key = !reads.shape.parts.front().keys.empty();
  key_count_ += reads.keys.size();
  if ((reads.shape.flags & PatternShape::kMerged) != 0) {
    if (has_first_key && reads.shape.parts.size() == 1)
      newly_merged_.insert(newly_merged_.end(), reads.keys.begin(), reads.keys.end());
  } else if (has_first_key && reads.shape.parts.size() == 1 &&
             merged_.size() + newly_merged_.size() > 0) {
    merged_.insert(newly_merged_.begin(), newly_merged_.end());
    newly_merged_.clear();
    PatternShape repeated = reads.shape;
    repeated.flags |= PatternShape::kMerged;
    std::erase_if(reads.keys, [&](std::uint64_t key) {
      if (merged_.contains(key)) patterns_[repeated].push_back(key);
      return merged_.contains(key);
    });
  }
  if (width > 0 && reads.keys.empty()) return;
  std::vector<std::uint64_t>& keys = patterns_[std::move(reads.shape)];
  keys.insert(keys.end(), reads.keys.begin(), reads.keys.end());
}

void FootprintBuilder::add_whole(std::string_view label, bool is_edge) {
  PatternPart rows{PatternPart::kReadsAll};
  if (!label.empty()) rows.labels = {label_cell(label)};
  if (!is_edge) return add({{PatternShape::kCounted, {rows}}});
  rows.flags |= PatternPart::kOutgoing;
  add({{PatternShape::kCounted | PatternShape::kOfEdges, {{}, rows, {}}}});
}

void FootprintBuilder::append(const FootprintBuilder& later) {
  if (salt_ == 0) salt_ = later.salt_;
  std::vector<std::uint32_t> numbers;
  numbers.reserve(later.uses_.size());
  for (const RowUse& use : later.uses_) numbers.push_back(number_of(use));
  for (Entry entry : later.entries_) {
    entry.use = numbers[entry.use];
    entries_.push_back(entry);
  }
  for (const auto& [table, use] : later.any_) add_any_row(table, use);
  for (const auto& [shape, keys] : later.patterns_) add({shape, keys});
  // A long transaction must not fill its memory.
  if (entries_.size() <= combined_ + (2 * kListedRowsMax())) return;
  combine_entries();
  widen_rows(kListedRowsMax(), is_only_read);
  widen_rows(kListedRowsMax(), [](const RowUse&) { return true; });
  combined_ = entries_.size();
}

std::uint64_t FootprintBuilder::bytes() const {
  constexpr std::uint64_t kDistinctBytes = 256;
  return (entries_.size() * sizeof(Entry)) + (key_count_ * 2 * sizeof(std::uint64_t)) +
         ((uses_.size() + patterns_.size()) * kDistinctBytes);
}

void FootprintBuilder::add_changes(const ChangeSet& changes) {
  const bool are_many = changes.row_count() > kListedRowsMax();
  for (const TableChanges& table : changes.tables) {
    for (const RowChange& change : table.rows) {
      RowUse use{RowUse::kChangedAll};
      if (change.kind == ChangeKind::insert) use.flags = RowUse::kCreated;
      if (change.kind == ChangeKind::remove) use.flags = RowUse::kDeleted;
      if (are_many) {
        add_any_row(table.table, use);
      } else {
        add(table.table, change.row.id, use);
      }
    }
  }
}

void FootprintBuilder::combine_entries() {
  const auto row_of = [](const Entry& entry) { return std::pair(entry.table.value, entry.row); };
  std::ranges::stable_sort(entries_, {}, row_of);
  std::map<std::pair<std::uint32_t, std::uint32_t>, std::uint32_t> sums;
  std::size_t kept = 0;
  for (const Entry& entry : entries_) {
    if (kept == 0 || row_of(entries_[kept - 1]) != row_of(entry)) {
      entries_[kept++] = entry;
      continue;
    }
    Entry& first = entries_[kept - 1];
    const auto [sum, is_new] = sums.try_emplace({first.use, entry.use});
    if (is_new) {
      RowUse both = uses_[first.use];
      both.add_later(uses_[entry.use]);
      sum->second = number_of(both);
    }
    first.use = sum->second;
    first.stamp = std::max(first.stamp, entry.stamp);
  }
  entries_.resize(kept);
}

void FootprintBuilder::widen_rows(std::size_t most, bool (*test)(const RowUse&)) {
  if (entries_.size() <= most) return;
  std::vector<bool> selected;
  for (const RowUse& use : uses_) selected.push_back(test(use));
  const auto is_selected = [&](const Entry& entry) -> bool { return selected[entry.use]; };
  if (static_cast<std::size_t>(std::ranges::count_if(entries_, is_selected)) <= most) return;
  for (const Entry& entry : entries_) {
    if (is_selected(entry)) add_any_row(entry.table, with_findings(uses_[entry.use]));
  }
  std::erase_if(entries_, is_selected);
}

void FootprintBuilder::finish_patterns(std::size_t written, CommitFootprint& out) {
  std::size_t count = 0;
  for (auto& [shape, keys] : patterns_) {
    remove_repeated_keys(keys, shape.width());
    count += keys.size() / std::max<std::size_t>(shape.width(), 1);
    out.patterns.push_back({shape, std::move(keys)});
  }
  while (count > std::min(kFreeReads() + (kReadsPerWrittenRow * written), kListedRowsMax())) {
    PatternReads& largest = *std::ranges::max_element(
        out.patterns, {}, [](const PatternReads& each) { return each.keys.size(); });
    count -= largest.keys.size() / largest.shape.width();
    largest.widen();
  }
}

void FootprintBuilder::add_digests(const CommitFootprint& out,
                                   std::vector<EntryDigest>& digests) const {
  std::vector<std::uint64_t> of_uses;
  for (const RowUse& use : uses_) {
    std::uint64_t hash = use.flags & unsigned{RowUse::kAsserted | RowUse::kReadAll};
    for (const RowUse::Cell& cell : use.cells) {
      if (cell.is_set() || cell.has(RowUse::kPattern)) hash = mixed_digest(hash + 1, cell.name);
      if (cell.has(RowUse::kRead)) hash = mixed_digest(hash + 2, cell.name);
    }
    of_uses.push_back(hash);
  }
  for (const Entry& entry : entries_) {
    const RowUse& use = uses_[entry.use];
    if (of_uses[entry.use] == 0) continue;
    digests.push_back({mixed_digest(of_uses[entry.use] + entry.table.value, entry.row),
                       use.has_change() ? std::nullopt : std::optional(entry.stamp)});
  }
  for (const PatternReads& pattern : out.patterns) {
    const std::uint64_t shape = digest_of_shape(pattern.shape);
    const std::size_t width = pattern.shape.width();
    if (width == 0) digests.push_back({shape});
    for (std::size_t at = 0; at < pattern.keys.size(); at += width) {
      const auto tuple = std::span(pattern.keys).subspan(at, width);
      digests.push_back({std::accumulate(tuple.begin(), tuple.end(), shape, mixed_digest)});
    }
  }
}

CommitFootprint FootprintBuilder::finish(const ChangeSet& changes, Need need,
                                         std::vector<EntryDigest>* digests) && {
  CommitFootprint out;
  if (salt_ == 0) return out;
  if (need == Need::kAll) add_changes(changes);
  combine_entries();
  const auto written = static_cast<std::size_t>(std::ranges::count_if(
      entries_, [this](const Entry& entry) { return !is_only_read(uses_[entry.use]); }));
  widen_rows(kFreeReads() + (kReadsPerWrittenRow * written), is_only_read);
  if (need != Need::kAll && !patterns_.empty()) {
    const bool creates = std::ranges::any_of(changes.tables, [](const TableChanges& table) {
      return std::ranges::count(table.rows, ChangeKind::insert, &RowChange::kind) > 0;
    });
    std::erase_if(patterns_, [&](const auto& pattern) {
      return !pattern.first.deletes() && !(creates && pattern.first.is_merged());
    });
  }
  finish_patterns(std::max(written, changes.row_count()), out);
  if (digests != nullptr && entries_.size() <= kListedRowsMax() && any_.empty())
    add_digests(out, *digests);
  for (RowUse& use : uses_) use = with_findings(std::move(use));
  const auto is_needed = [need](const RowUse& use) {
    return need == Need::kAll || concerns_reverts(use) ||
           (need == Need::kAssignments && use.has_cell_with(RowUse::kWritten));
  };
  std::erase_if(entries_, [&](const Entry& entry) { return !is_needed(uses_[entry.use]); });
  if (entries_.size() > kListedRowsMax())
    widen_rows(0, [](const RowUse& use) { return !concerns_reverts(use); });
  widen_rows(kListedRowsMax(), concerns_reverts);
  std::map<std::pair<TableId, std::uint32_t>, std::vector<std::uint64_t>> groups;
  for (const Entry& entry : entries_) groups[{entry.table, entry.use}].push_back(entry.row);
  for (auto& [key, rows] : groups)
    out.rows.push_back({key.first, uses_[key.second], std::move(rows)});
  for (auto& [table, use] : any_) {
    if (is_needed(use)) out.rows.push_back({table, std::move(use)});
  }
  return out;
}

}  // namespace braid::table
