// SPDX-License-Identifier: Apache-2.0
// Writes the rows of a change that is held in memory into pieces.
#include <algorithm>
#include <atomic>
#include <iterator>
#include <span>
#include <utility>

#include "base/util/assert.h"
#include "storage/fragments/fragment_store.h"
#include "storage/table/piece_writer.h"

namespace braid::fragments {
namespace {

/// Some rows of a table, which one thread writes.
struct StagedRange {
  std::size_t table = 0;
  std::span<const table::RowChange> rows;
  std::vector<table::Pin> pins = {};
  Status status = Unit{};
};

std::vector<StagedRange> ranges_of(const std::vector<table::TableChanges>& changes,
                                   const env::Crew& crew) {
  // A smaller range would make a piece that readers pay more for than the writer saves.
  // Half of the crew is there to wait for syncs.
  constexpr std::size_t kRangeRowsMin = 32'768;
  std::vector<StagedRange> ranges;
  for (std::size_t i = 0; i < changes.size(); ++i) {
    std::span<const table::RowChange> rest = changes[i].rows;
    const std::size_t count = rest.size() < 2 * kRangeRowsMin
                                  ? 1
                                  : std::min(rest.size() / kRangeRowsMin, (crew.threads() + 1) / 2);
    for (std::size_t left = count; left > 0; --left) {
      ranges.push_back({i, rest.first(rest.size() / left)});
      rest = rest.subspan(ranges.back().rows.size());
    }
  }
  return ranges;
}

Status append_changes(std::span<const table::RowChange> changes,
                      const std::function<Status()>& may_go_on, table::PieceWriter& pieces) {
  constexpr std::size_t kRowsBetweenChecks = 1'024;
  table::FragmentOptions format;
  for (const table::RowChange& change : changes) {
    if (change.kind == table::ChangeKind::insert) continue;
    format.with_previous = true;
    format.with_removed = format.with_removed || change.kind == table::ChangeKind::remove;
  }
  table::FragmentRow row;  // one for all, so that its memory is used again
  std::size_t rows = 0;
  for (const table::RowChange& change : changes) {
    if (may_go_on && rows++ % kRowsBetweenChecks == 0) BRAID_TRY(may_go_on());
    row.row = change.row;
    row.previous = change.previous;
    row.removed = change.kind == table::ChangeKind::remove;
    BRAID_ASSIGN(table::FragmentTarget* const piece, pieces.next_row(format));
    BRAID_TRY(piece->append(row));
  }
  return Unit{};
}

}  // namespace

Result<std::vector<table::Pin>> FragmentStore::stage(
    const Ulid& operation, const std::vector<table::TableChanges>& changes,
    const schema::Schema& schema, const StageOptions& options) {
  std::vector<StagedRange> ranges = ranges_of(changes, options.crew);
  struct TableState {
    table::TableSize size;
    std::atomic<std::size_t> ranges_left = 0;
  };
  std::vector<TableState> tables(changes.size());
  for (std::size_t i = 0; i < changes.size(); ++i) {
    const TableId id = changes[i].table;
    BRAID_ASSERT(table::type_of(schema, id) != nullptr);
    tables[i].size.kind = {schema.edge_type(id) != nullptr, schema.is_schemaless()};
    tables[i].size.bytes = options.stored_bytes ? options.stored_bytes(id) : 0;
  }
  for (const StagedRange& range : ranges) ++tables[range.table].ranges_left;
  // The first piece of each range has the range's place as its ordinal, whichever thread is first.
  std::atomic<std::size_t> next_ordinal = ranges.size();
  const auto stage_range = [&](std::size_t i) -> Status {
    StagedRange& range = ranges[i];
    table::TableSize& size = tables[range.table].size;
    // The caller's schema lives as long as this call.
    const std::shared_ptr<const schema::RecordType> type(
        std::shared_ptr<const void>(), table::type_of(schema, changes[range.table].table));
    bool is_first = true;
    const auto begin_piece = [&](const table::FragmentOptions& format)
        -> Result<std::unique_ptr<table::FragmentTarget>> {
      const std::size_t ordinal = std::exchange(is_first, false) ? i : next_ordinal++;
      BRAID_ASSIGN(auto file, begin(operation, ordinal, type, size.kind.is_edge, format));
      return std::unique_ptr<table::FragmentTarget>(std::move(file));
    };
    table::PieceWriter pieces(
        begin_piece, {.table = &size, .rows_expected = range.rows.size(), .crew = options.crew});
    BRAID_TRY(append_changes(range.rows, options.may_go_on, pieces));
    if (--tables[range.table].ranges_left == 0 && options.written) options.written(range.table);
    return pieces.finish(range.pins);
  };
  options.crew.run(ranges.size(), [&](std::size_t i) { ranges[i].status = stage_range(i); });
  std::vector<table::Pin> all;
  for (StagedRange& range : ranges) {
    BRAID_TRY(std::move(range.status));
    std::ranges::move(range.pins, std::back_inserter(all));
  }
  return all;
}

}  // namespace braid::fragments
