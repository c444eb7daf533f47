// SPDX-License-Identifier: Apache-2.0
// Writes the rows of a change that is held in memory into pieces.
#include <algorithm>
#include <atomic>
#include <iterator>
#include <utility>

#include "base/util/assert.h"
#include "storage/fragments/fragment_store.h"
#include "storage/table/piece_writer.h"

namespace braid::fragments {
namespace {

Status append_changes(const table::TableChanges& changes, const std::function<Status()>& may_go_on,
                      table::PieceWriter& pieces) {
  constexpr std::size_t kRowsBetweenChecks = 1'024;
  table::FragmentOptions format;
  for (const table::RowChange& change : changes.rows) {
    if (change.kind == table::ChangeKind::insert) continue;
    format.with_previous = true;
    format.with_removed = format.with_removed || change.kind == table::ChangeKind::remove;
  }
  table::FragmentRow row;  // one for all, so that its memory is used again
  std::size_t rows = 0;
  for (const table::RowChange& change : changes.rows) {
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
  // The first piece of each table has the table's place as its ordinal, whichever thread is first.
  std::atomic<std::size_t> next_ordinal = changes.size();
  std::vector<std::vector<table::Pin>> pins(changes.size());
  const auto stage_table = [&](std::size_t i) -> Status {
    // The caller's schema lives as long as this call.
    const std::shared_ptr<const schema::RecordType> type(std::shared_ptr<const void>(),
                                                         table::type_of(schema, changes[i].table));
    BRAID_ASSERT(type != nullptr);
    table::TableSize size{{schema.edge_type(type->id) != nullptr, type->is_schemaless},
                          options.stored_bytes ? options.stored_bytes(type->id) : 0};
    bool is_first = true;
    const auto begin_piece = [&](const table::FragmentOptions& format)
        -> Result<std::unique_ptr<table::FragmentTarget>> {
      const std::size_t ordinal = std::exchange(is_first, false) ? i : next_ordinal++;
      BRAID_ASSIGN(auto file, begin(operation, ordinal, type, size.kind.is_edge, format));
      return std::unique_ptr<table::FragmentTarget>(std::move(file));
    };
    table::PieceWriter pieces(
        begin_piece,
        {.table = &size, .rows_expected = changes[i].rows.size(), .crew = options.crew});
    BRAID_TRY(append_changes(changes[i], options.may_go_on, pieces));
    if (options.written) options.written(i);
    return pieces.finish(pins[i]);
  };
  std::vector<Status> statuses(changes.size(), Unit{});
  options.crew.run(changes.size(), [&](std::size_t i) { statuses[i] = stage_table(i); });
  for (Status& status : statuses) BRAID_TRY(std::move(status));
  std::vector<table::Pin> all;
  for (std::vector<table::Pin>& pieces : pins) std::ranges::move(pieces, std::back_inserter(all));
  return all;
}

}  // namespace braid::fragments
