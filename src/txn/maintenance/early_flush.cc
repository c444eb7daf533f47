// SPDX-License-Identifier: Apache-2.0
#include "txn/maintenance/early_flush.h"

#include <algorithm>
#include <set>
#include <utility>

#include "storage/table/effects.h"
#include "storage/table/written_rows.h"

namespace braid::maintenance {
namespace {

// Each flushed row pays for rebuilding the topologies of this many rows.
constexpr std::uint64_t kRebuiltRowsPerFlushedRow = 256;
// A reader merges this many rows of overlapping fragments in the time of one unflushed row.
constexpr std::uint64_t kBulkRowsPerRow = 16;
// Opening a graph reads every retained flush, so each one makes the next wait longer.
constexpr std::uint64_t kFlushesPerMinimum = 16;
constexpr std::int64_t kEarlyFlushDelayNsMax = 30'000'000'000;
// Early flushes take at most one part in this many of a thread's time.
constexpr std::int64_t kEarlyFlushTimeShare = 20;

constexpr std::uint64_t kSmallForkBytes = std::uint64_t{32} << 10U;

// A flush invalidates the topology of each edge table that is, or ends in, the flushed table.
Result<std::uint64_t> rows_rebuilt_after_flush(const table::Image& image, TableId flushed) {
  const schema::Schema& schema = image.schema();
  std::vector<TableId> tables;
  for (const schema::EdgeType& edge : schema.edge_types()) {
    const auto used = {edge.id, schema.from_type(edge).id, schema.to_type(edge).id};
    if (std::ranges::count(used, flushed) > 0) tables.insert(tables.end(), used);
  }
  std::uint64_t rows = 0;
  for (const TableId table : std::set(tables.begin(), tables.end())) {
    BRAID_ASSIGN(const auto fragments, image.fragments(table));
    for (const table::PinnedFragment& pinned : fragments) rows += pinned.pin->summary.rows;
  }
  return rows;
}

}  // namespace

Result<bool> is_worth_flushing(const table::Image& image, TableId table, std::uint64_t rows_min,
                               std::size_t flushes) {
  BRAID_ASSIGN(const std::uint64_t rebuilt, rows_rebuilt_after_flush(image, table));
  if (rebuilt > kEarlyFlushEdgesMax) return false;
  BRAID_ASSIGN(const auto unflushed, table::unflushed_rows(image.uncached(), table, {}));
  BRAID_ASSIGN(const std::uint64_t unmerged, table::FragmentRows::unmerged_rows(image, table));
  return unflushed.size() + unmerged / kBulkRowsPerRow >=
         rows_min + rows_min * flushes / kFlushesPerMinimum + rebuilt / kRebuiltRowsPerFlushedRow;
}

std::uint64_t row_bytes(std::string_view key, std::string_view value) {
  const auto place = table::decode_row_value(value);
  return key.size() + (place && *place ? (*place)->size_bytes : 0);
}

Result<std::uint64_t> SmallForks::bytes_of(TableId table, BranchIncarnation branch) {
  if (const auto known = bytes_.find({table, branch}); known != bytes_.end()) return known->second;
  std::uint64_t bytes = 0;
  BRAID_ASSIGN(const table::LayersAt files, root_.layers->at(table, branch, table::kNoLimit));
  for (const table::PinnedFragment& file : files.pinned) bytes += file.pin->size_bytes;
  if (files.fold != nullptr) {
    for (const table::PinnedFragment& file : files.fold->fragments) bytes += file.pin->size_bytes;
  }
  const std::string prefix = state::row_prefix(table, branch);
  BRAID_TRY(root_.view().scan(prefix, prefix, [&](std::string_view key, std::string_view value) {
    bytes += row_bytes(key, value);
    return bytes < kSmallForkBytes;
  }));
  return bytes_[{table, branch}] = bytes;
}

Result<bool> SmallForks::contains(TableId table, const manifest::Branch& branch) {
  if (root_.layers->has(table, branch.incarnation)) return false;
  for (const manifest::Fork& fork : branch.forks) {
    BRAID_ASSIGN(const std::uint64_t inherited, bytes_of(table, fork.branch));
    if (inherited < kSmallForkBytes) continue;
    BRAID_ASSIGN(const std::uint64_t own, bytes_of(table, branch.incarnation));
    return own < kSmallForkBytes;
  }
  return false;
}

FlushSchedule::FlushSchedule(std::uint64_t rows_min, Position opened_at)
    : interval_rows_(std::max<std::uint64_t>(1, rows_min / 4)),
      opened_at_(opened_at),
      fragments_up_to_(opened_at) {}

void FlushSchedule::add(BranchIncarnation branch, std::uint64_t rows) {
  has_new_rows_ = true;
  std::uint64_t& untested = untested_[branch];
  untested += rows;
  has_work_ = has_work_ || untested >= interval_rows_;
}

void FlushSchedule::note_row(BranchIncarnation branch) {
  ++written_[branch];
  add(branch, 1);
}

void FlushSchedule::note_older_rows(BranchIncarnation branch, std::uint64_t rows) {
  add(branch, rows);
}

void FlushSchedule::note_fragments(const table::Layers& layers, Position position) {
  const Position after = std::exchange(fragments_up_to_, position);
  for (const auto& [key, files] : layers.tables()) {
    for (auto at = files->pinned.rbegin(); at != files->pinned.rend() && at->position > after; ++at)
      add(key.second, at->pin->summary.rows / kBulkRowsPerRow);
  }
}

void FlushSchedule::forget(const std::function<bool(BranchIncarnation)>& is_deleted) {
  for (auto* const rows : {&untested_, &written_})
    std::erase_if(*rows, [&](const auto& entry) { return is_deleted(entry.first); });
}

std::vector<BranchIncarnation> FlushSchedule::due(std::int64_t now_ns) {
  if (!has_work_) return {};
  if (std::exchange(has_new_rows_, false)) written_at_ns_ = now_ns;
  if (!waiting_since_ns_) waiting_since_ns_ = now_ns;
  const std::int64_t due_ns =
      std::min(written_at_ns_ + kPauseMs * 1'000'000, *waiting_since_ns_ + kEarlyFlushDelayNsMax);
  if (now_ns < std::max(due_ns, not_before_ns_)) return {};
  std::vector<BranchIncarnation> branches;
  for (auto& [branch, rows] : untested_) {
    if (rows < interval_rows_) continue;
    branches.push_back(branch);
    rows = 0;
  }
  has_work_ = false;
  waiting_since_ns_.reset();
  started_at_ns_ = now_ns;
  return branches;
}

void FlushSchedule::finish(std::int64_t now_ns) {
  not_before_ns_ = started_at_ns_ + kEarlyFlushTimeShare * (now_ns - started_at_ns_);
}

// Processes that each write a few rows take turns: one tests a branch if its records pass a
// multiple of the number of such records that `interval_rows_` rows would take.
std::vector<BranchIncarnation> FlushSchedule::due_at_close(Position position) const {
  std::vector<BranchIncarnation> branches;
  for (const auto& [branch, rows] : written_) {
    const std::uint64_t period =
        std::max<std::uint64_t>(1, (position.value - opened_at_.value) * interval_rows_ / rows);
    if (position.value / period != opened_at_.value / period) branches.push_back(branch);
  }
  return branches;
}

}  // namespace braid::maintenance
