// SPDX-License-Identifier: Apache-2.0
#include "engine/statements/sql/recorded_uses.h"

#include <algorithm>

#include "storage/schema/schemaless.h"
#include "storage/table/row_naming.h"

namespace braid::engine::sql {
namespace {

using table::PatternPart;
using table::PatternShape;

bool is_listed_column(const Message& header, const char* list, const Table& owner,
                      const Column& column) {
  return std::ranges::any_of(field<Row>(header, list), [&](const Value& each) {
    return owner.columns.at(value_as<std::uint64_t>(each)).name == column.name;
  });
}

/// The cell that a filter looks up, if equal values of SQL have equal hashes.
std::optional<table::CellName> key_of_filter(const Table& owner, const Filter& filter) {
  const Column& column = *filter.column;
  if (filter.test != "in" || column.role == Column::Role::kMember) return std::nullopt;
  if (column.type != "VARCHAR" && column.type != "INTEGER" && column.type != "BIGINT")
    return std::nullopt;
  if (column.role != Column::Role::kValue) return table::kRowIdCell;
  if (owner.type->is_schemaless) return std::nullopt;
  return table::property_cell(owner.type->properties[column.slot].name);
}

PatternPart rows_of_scan(const ScanRequest& scan, const Message& header, bool is_target) {
  const Table& owner = scan.table;
  PatternPart part;
  if (owner.label || !owner.type->is_schemaless)
    part.labels = {table::label_cell(owner.label ? owner.label->name : owner.type->name)};
  for (const Filter& filter : scan.filters) {
    if (owner.type->is_schemaless && filter.column->role == Column::Role::kValue &&
        filter.column->slot == schema::kLabelsProperty && filter.values.size() == 1 &&
        filter.test == (owner.is_edge ? "in" : "contains") && filter.values[0].is<std::string>())
      part.labels = {table::label_cell(value_as<std::string>(filter.values[0]))};
  }
  for (const Column& column : scan.columns) {
    if (column.role != Column::Role::kValue && column.role != Column::Role::kMember) continue;
    if (owner.type->is_schemaless) {
      part.flags |= PatternPart::kReadsAll;
    } else if (!is_target || !is_listed_column(header, "only_relative", owner, column)) {
      part.reads.push_back(table::property_cell(owner.type->properties[column.slot].name));
    }
  }
  std::ranges::sort(part.reads);
  if (is_target && field(header, "action") == "delete") part.flags |= PatternPart::kDeleted;
  if (owner.is_edge) part.flags |= PatternPart::kOutgoing;
  return part;
}

}  // namespace

table::RowUse use_of_update(const Table& target, const Message& header) {
  table::RowUse use;
  for (const Column& column : target.columns) {
    if (!is_listed_column(header, "relative", target, column)) continue;
    if (target.type->is_schemaless) {
      use.flags |= table::RowUse::kUsedAll;
    } else {
      use.add_cell(table::property_cell(target.type->properties[column.slot].name),
                   table::RowUse::kRelative | table::RowUse::kUsed);
    }
  }
  return use;
}

table::PatternReads pattern_of_scan(const ScanRequest& scan, const Message& header,
                                    std::uint64_t salt) {
  table::PatternReads reads;
  if (scan.table.type == nullptr) return reads;
  // Only the scan for the rows to change has the column of row ids, which has no name.
  const bool is_target = std::ranges::count(scan.columns, "", &Column::name) > 0 &&
                         scan.table.name == field(header, "table");
  PatternShape& shape = reads.shape;
  shape.flags = is_target ? 0 : PatternShape::kCounted;
  shape.parts.resize(scan.table.is_edge ? 3 : 1);
  const std::size_t own = shape.parts.size() / 2;
  shape.parts[own] = rows_of_scan(scan, header, is_target);
  for (const Filter& filter : scan.filters) {
    const auto name = key_of_filter(scan.table, filter);
    if (!name) continue;
    const Column::Role role = filter.column->role;
    shape.parts[role == Column::Role::kSource   ? 0
                : role == Column::Role::kTarget ? 2
                                                : own]
        .keys = {*name};
    for (const Value& value : filter.values) {
      table::LookupKey key(salt);
      key.add(*name, name == table::kRowIdCell ? Value(id_text(value)) : value);
      reads.keys.push_back(key.value());
    }
    break;
  }
  if (scan.table.is_edge && shape.parts[0].keys.empty()) shape.flags |= PatternShape::kOfEdges;
  return reads;
}

}  // namespace braid::engine::sql
