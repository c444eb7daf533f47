// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/side_footprints.h"

#include <algorithm>
#include <iterator>
#include <set>

#include "base/util/coding.h"
#include "storage/table/schemaless_row.h"
#include "txn/history/repeated_footprints.h"
#include "txn/merge/merge_rules.h"
#include "txn/write/working_memory.h"

namespace braid::merge {
namespace {

/// A decoded footprint and its index take about so many times its stored size.
constexpr std::uint64_t kMemoryPerFootprintByte = 6;

/// The table of the result for each table of an input. Those of `side` take precedence.
std::map<TableId, TableId> tables_by_input(const MergedTables& tables, Side side) {
  std::map<TableId, TableId> found;
  for (const Side input : {side, kBase, opposite(side)}) {
    for (const auto& [id, table] : tables) {
      if (const schema::TypeRef type = table.slot().types[input]) found.try_emplace(type->id, id);
    }
  }
  return found;
}

}  // namespace

SideFootprints::SideFootprints(std::vector<RecordedWrite> writes, history::Charge memory)
    : writes_(std::move(writes)), memory_(std::move(memory)) {
  for (std::uint32_t write = 0; write < writes_.size(); ++write) {
    const std::vector<table::UsedRows>& groups = writes_[write].footprint.rows;
    for (std::uint32_t at = 0; !writes_[write].is_reverted && at < groups.size(); ++at) {
      const table::UsedRows& group = groups[at];
      flags_[group.table] |= group.use.flags;
      if (group.rows.empty()) rows_.push_back({group.table, 0, write, at});
      for (const std::uint64_t row : group.rows) rows_.push_back({group.table, row, write, at});
    }
  }
  std::ranges::sort(rows_);
}

Result<SideFootprints> SideFootprints::read(const history::Reach& own, const history::Reach& other,
                                            const MergedTables& tables, Side side) {
  return read(own, other, tables_by_input(tables, side));
}

Result<SideFootprints> SideFootprints::read(const history::Reach& own, const history::Reach& other,
                                            const schema::Schema& schema) {
  std::map<TableId, TableId> same;
  for (const schema::TypeRef type : schema::types_of(schema)) same.emplace(type->id, type->id);
  return read(own, other, same);
}

Result<SideFootprints> SideFootprints::read(const history::Reach& own, const history::Reach& other,
                                            const std::map<TableId, TableId>& renamed) {
  const history::Store& store = own.index().store();
  const std::uint64_t exact_bytes_max = write::working_bytes(store) / 8;
  history::Charge memory(store);
  std::map<Position, RecordedWrite> found;
  BRAID_TRY(own.visit_footprints(&other, {}, [&](table::Mark&& mark) -> Status {
    const auto [entry, is_new] = found.try_emplace(mark.origin.position);
    RecordedWrite& write = entry->second;
    write.is_on_main = write.is_on_main || mark.place.branch == manifest::kMainIncarnation;
    if (!is_new) return Unit{};
    write.origin = mark.origin;
    BRAID_ASSIGN(write.footprint, table::decode_footprint(mark.detail));
    std::vector<table::UsedRows>& rows = write.footprint.rows;
    std::erase_if(rows, [&](const auto& group) { return !renamed.contains(group.table); });
    for (table::UsedRows& group : rows) group.table = renamed.at(group.table);
    if (memory.bytes() + (kMemoryPerFootprintByte * mark.detail.size()) > exact_bytes_max) {
      history::widen(write.footprint, false);
      mark.detail = encode(write.footprint);
    }
    return memory.grow(sizeof(write) + (kMemoryPerFootprintByte * mark.detail.size()));
  }));
  std::vector<RecordedWrite> writes;
  BRAID_ASSIGN(const history::Omissions omitted,
               found.empty() ? history::Omissions() : own.omissions());
  for (auto& [position, write] : found) {
    write.is_reverted = omitted.has(write.origin);
    writes.push_back(std::move(write));
  }
  return SideFootprints(std::move(writes), std::move(memory));
}

std::vector<SideFootprints::Entry> SideFootprints::of_row(TableId table, std::uint64_t row) const {
  std::vector<Entry> found;
  for (const std::uint64_t each : {std::uint64_t{0}, row}) {
    for (auto at = std::ranges::lower_bound(rows_, Indexed{table, each});
         at != rows_.end() && at->table == table && at->row == each; ++at)
      found.push_back({at->write, &writes_[at->write].footprint.rows[at->group].use, each == 0});
  }
  if (!found.empty() && found.front().is_for_any_row)
    std::ranges::stable_sort(found, {}, &Entry::write);
  return found;
}

bool SideFootprints::has_row_with(TableId table, unsigned flags) const {
  const auto found = flags_.find(table);
  return found != flags_.end() && (found->second & flags) != 0;
}

NamedTable::NamedTable(const MergedTable& table) : NamedTable(table.type()) {
  if (type_->is_schemaless) return;
  for (const schema::TypeRef type : table.slot().types) {
    if (type && type.record != type_.record) add_type(type);
  }
  for (const PropertySlot& property : table.slot().properties) {
    const auto column =
        property.merged ? type_->property_index(property.merged->name) : std::nullopt;
    for (const auto& definition : property.sides) {
      if (column && definition) add_property(definition->name, *column);
    }
  }
}

std::string NamedTable::name(const Sides<MaybeRow>& rows, table::CellName cell) const {
  for (const MaybeRow& row : rows) {
    std::string text = row ? text_of(*row, cell) : std::string();
    if (!text.empty()) return text;
  }
  return {};
}

std::optional<schema::MergeRule> NamedTable::rule(const Sides<MaybeRow>& rows,
                                                  table::CellName cell) const {
  if (!type_->has_merge_rule) return std::nullopt;
  std::vector<std::string> labels;
  for (const MaybeRow& row : rows) {
    if (row && type_->is_schemaless)
      std::ranges::move(table::labels_or_type(*row), std::back_inserter(labels));
  }
  const std::set<schema::MergeRule> rules = rules_of(*type_.record, name(rows, cell), labels);
  return rules.size() == 1 ? std::optional(*rules.begin()) : std::nullopt;
}

NamedTables named_tables(const schema::Schema& schema) {
  NamedTables tables;
  for (const schema::TypeRef type : schema::types_of(schema)) tables.try_emplace(type->id, type);
  return tables;
}

bool reads_cell(const table::RowUse& use, table::CellName cell,
                std::optional<schema::MergeRule> rule) {
  using table::RowUse;
  const RowUse::Cell own = use.cell(cell);
  if (rule == schema::MergeRule::edits && own.is_set()) return false;
  if (own.has(RowUse::kRelative)) {
    return !rule || own.has(RowUse::kRead) ||
           (rule == schema::MergeRule::sum && own.has(RowUse::kTested));
  }
  return own.has(RowUse::kRead | RowUse::kUsed) || use.has(RowUse::kReadAll | RowUse::kUsedAll);
}

std::string confirmed_by(const table::RowUse& use, const std::set<table::CellName>& times) {
  const auto is_set = [&](table::CellName time) { return use.cell(time).is_set(); };
  if (!use.has_change() || std::ranges::none_of(times, is_set)) return {};
  base::ByteWriter items;
  for (const table::RowUse::Cell& cell : use.cells) {
    if (cell.is_set()) items.u32(cell.name);
  }
  return std::move(items).take();
}

}  // namespace braid::merge
