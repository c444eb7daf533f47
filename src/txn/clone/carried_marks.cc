// SPDX-License-Identifier: Apache-2.0
#include "txn/clone/carried_marks.h"

#include <algorithm>
#include <map>
#include <utility>

#include "storage/schema/evolution.h"
#include "storage/table/commit_footprint.h"
#include "txn/history/reach.h"
#include "txn/history/source_trace.h"
#include "txn/load/suppliers.h"

namespace braid::clones {
namespace {

using table::MarkKind;
using TableMap = std::map<TableId, TableId>;

/// Maps the id of each table to its position from 1, or the other way round.
TableMap table_positions(const schema::Schema& schema, bool is_to_ids) {
  TableMap map;
  for (const schema::TypeRef type : schema::types_of(schema)) {
    const TableId position{map.size() + 1};
    map.emplace(is_to_ids ? position : type->id, is_to_ids ? type->id : position);
  }
  return map;
}

bool travels(const table::Mark& mark) {
  if (mark.origin || mark.place) return false;
  const bool has_table = mark.table != TableId{};
  switch (mark.kind) {
    case MarkKind::kDeleted:
    case MarkKind::kAbsorbed: return has_table && mark.detail.empty();
    case MarkKind::kJoined: return has_table && table::JoinEnd::decode(mark.detail).is_earlier;
    case MarkKind::kRuled: return has_table;
    case MarkKind::kSupplied: return mark.row == 0;
    case MarkKind::kFootprint: return !has_table && mark.row == 0;
    default: return false;
  }
}

/// Nobody in the receiving graph has given the locations, so a refresh does not trust them.
std::string renumbered_trace(const std::string& text, const TableMap& tables) {
  std::optional<write::LoadTrace> trace = write::LoadTrace::decode(text);
  if (trace) {
    for (write::Supplier& input : trace->inputs) {
      input.source.principals.clear();
      for (const auto& [kind, columns] : std::exchange(input.columns, {})) {
        if (tables.contains(kind.table)) input.columns[{tables.at(kind.table), kind.label}];
      }
    }
  }
  return history::source_trace(trace ? trace->encode() : "", history::traced_sources(text));
}

/// A table that the write has dropped loses its marks.
Status renumber(std::vector<table::Mark>& marks, const TableMap& tables, std::uint32_t finder) {
  std::erase_if(marks, [&](const table::Mark& mark) {
    return mark.table != TableId{} && !tables.contains(mark.table);
  });
  for (table::Mark& mark : marks) {
    if (mark.table != TableId{}) {
      mark.table = tables.at(mark.table);
    } else if (mark.kind == MarkKind::kSupplied) {
      mark.detail = renumbered_trace(mark.detail, tables);
    } else {
      BRAID_ASSIGN(table::CommitFootprint footprint, table::decode_footprint(mark.detail));
      std::erase_if(footprint.rows, [&](const auto& used) { return !tables.contains(used.table); });
      for (table::UsedRows& used : footprint.rows) used.table = tables.at(used.table);
      std::ranges::stable_sort(footprint.rows, {}, &table::UsedRows::table);
      footprint.finder = finder;
      footprint.idle_after.reset();
      mark.detail = table::encode(footprint);
    }
  }
  return Unit{};
}

}  // namespace

Status carry_marks(std::vector<table::Mark> marks, const std::optional<std::string>& trace,
                   const schema::Schema& schema, WriteHead& head) {
  const TableMap tables = table_positions(schema, false);
  std::erase_if(marks, [](const table::Mark& mark) { return !travels(mark); });
  BRAID_TRY(renumber(marks, tables, 0));
  if (!marks.empty()) head.marks = table::encode(marks);
  if (trace) head.trace = renumbered_trace(*trace, tables);
  return Unit{};
}

Result<ArrivedMarks> arrived_marks(const WriteHead& head, const schema::Schema& schema,
                                   std::uint32_t finder) {
  const TableMap tables = table_positions(schema, true);
  ArrivedMarks arrived;
  if (!head.marks.empty()) {
    Result<std::vector<table::Mark>> marks = table::decode_marks(head.marks);
    if (!marks || !std::ranges::all_of(*marks, travels) ||
        std::ranges::count(*marks, MarkKind::kFootprint, &table::Mark::kind) > 1 ||
        !renumber(*marks, tables, finder))
      return damaged_stream("a write has marks that no write of a clone can have");
    arrived.marks = *std::move(marks);
  }
  if (head.trace.empty()) return arrived;
  arrived.trace = renumbered_trace(head.trace, tables);
  if (arrived.trace->size() > commit::kBatchTextBytesMax) {
    arrived.marks.push_back({.kind = MarkKind::kSupplied, .detail = *arrived.trace});
    arrived.trace = history::source_trace({}, history::traced_sources(head.trace));
  }
  return arrived;
}

Result<std::vector<table::Mark>> successor_marks(const history::Store& store,
                                                 const history::CommitView* from,
                                                 const history::CommitView& to) {
  const history::AncestryIndex index(store, *to.root);
  std::vector<table::Mark> all;
  for (const schema::NodeType& type : to.image.schema().node_types()) {
    BRAID_TRY(
        index.scan(table::mark_kind_prefix(type.id, manifest::kMainIncarnation, MarkKind::kJoined),
                   [&](table::Mark&& mark) { all.push_back(std::move(mark)); }));
  }
  std::vector<table::Mark> wanted;
  if (all.empty()) return wanted;
  const history::Reach reach(index, to.branch);
  BRAID_ASSIGN(const history::Omissions omitted, reach.omissions());
  const history::Lineage known =
      from != nullptr ? history::lineage_of(from->branch) : history::Lineage();
  for (table::Mark& mark : all) {
    BRAID_ASSIGN(const bool is_known, index.contains(known, mark.origin));
    if (is_known || omitted.has(mark.origin)) continue;
    BRAID_ASSIGN(const bool is_contained, index.contains(reach.lineage(), mark.origin));
    if (is_contained)
      wanted.push_back({mark.kind, mark.table, mark.row, {}, std::move(mark.detail)});
  }
  return wanted;
}

}  // namespace braid::clones
