// SPDX-License-Identifier: Apache-2.0
#include "engine/statements/rdf/changed_rows.h"

#include <algorithm>
#include <utility>

#include "storage/table/written_rows.h"
#include "txn/write/operation_rows.h"

namespace braid::engine {
namespace {

Error unknown_writes() {
  return {ErrorCode::history_reclaimed, "the writes between two snapshots are no longer known"};
}

}  // namespace

bool is_staged(const table::LineageStep& step) { return (step.branch.value >> 63U) != 0; }

bool has_unreachable_writes(const manifest::Root& root, Lineage lineage, Position shared) {
  return std::ranges::any_of(lineage, [&](const table::LineageStep& step) {
    if (step.up_to <= shared) return false;
    if (is_staged(step) || step.up_to > root.position) return true;
    return root.branches.find(step.branch) == nullptr &&
           manifest::readers_of(root.branches)[step.branch] < step.up_to;
  });
}

Result<rdf::RowIds> staged_row_ids(const table::Image& image, Position after,
                                   datum::Budget& budget) {
  rdf::RowIds ids;
  const Lineage lineage = image.lineage();
  if (!is_staged(lineage.front())) return ids;
  after = std::max(after, lineage[1].up_to);
  if (lineage.front().up_to <= after) return ids;
  const auto poll = [&] { return budget.poll(); };
  for (const schema::RecordType* const type : write::all_tables(image.schema())) {
    BRAID_ASSIGN(auto rows, table::rows_written_on(image, type->id, lineage.front(), after, poll));
    for (table::WrittenRow& row : rows) ids[type->id].insert(std::move(row.id));
  }
  return ids;
}

Status ChangedRows::add(Lineage lineage, Position shared, rdf::RowIds& ids) {
  if (is_staged(lineage.front())) lineage = lineage.subspan(1);
  if (has_unreachable_writes(root_, lineage, shared)) return unknown_writes();
  const table::SchemaVersion* const version = image_.schema_version();
  // The images below end before `image_` does.
  const std::shared_ptr<const schema::Schema> types(std::shared_ptr<void>(), &image_.schema());
  for (table::LineageStep step : lineage) {
    if (const manifest::Branch* const branch = root_.branches.find(step.branch))
      step.up_to = std::min(step.up_to, branch->head ? branch->head->position : Position{});
    if (step.up_to <= shared) continue;
    if (version != nullptr && version->position > shared) return unknown_writes();
    BRAID_TRY(count(1));
    const table::Image rows(root_.view(), {step}, types, store_.changes,
                            {root_.layers, &store_.fragments});
    for (const schema::RecordType* const type : write::all_tables(*types))
      BRAID_TRY(add_table(rows, type->id, shared, ids));
  }
  return Unit{};
}

Status ChangedRows::add_table(const table::Image& branch, TableId table, Position shared,
                              rdf::RowIds& ids) {
  const table::LineageStep step = branch.lineage().front();
  const table::Layers::Table& files = root_.layers->of(table, step.branch);
  for (const table::Gap& gap : files.expired()) {
    if (gap.after < step.up_to && shared < gap.until) return unknown_writes();
  }
  for (auto pinned =
           std::ranges::upper_bound(files.pinned, shared, {}, &table::PinnedFragment::position);
       pinned != files.pinned.end() && pinned->position <= step.up_to; ++pinned) {
    BRAID_TRY(count(pinned->pin->summary.rows));
    BRAID_ASSIGN(auto fragment, branch.open(*pinned));
    table::FragmentCursor cursor(std::move(fragment));
    BRAID_TRY(cursor.seek({}));
    while (cursor.valid()) {
      ids[table].emplace(cursor.id());
      BRAID_TRY(budget_.step());
      BRAID_TRY(cursor.next());
    }
  }
  const auto poll = [this] { return budget_.poll(); };
  BRAID_ASSIGN(auto rows, table::rows_written_on(branch, table, step, shared, poll));
  BRAID_TRY(count(rows.size()));
  for (table::WrittenRow& row : rows) ids[table].insert(std::move(row.id));
  return Unit{};
}

Status ChangedRows::count(std::uint64_t rows) {
  constexpr std::uint64_t kBytesPerId = 128;
  if (rows > rows_left_) return Error(ErrorCode::resource_limit, "too many rows have changed");
  rows_left_ -= rows;
  return memory_.grow(rows * kBytesPerId);
}

}  // namespace braid::engine
