// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/row_cells.h"

#include <algorithm>
#include <iterator>

#include "storage/table/row_naming.h"
#include "storage/table/schemaless_row.h"
#include "txn/merge/merge_rules.h"
#include "txn/merge/vector_cells.h"

namespace braid::merge {

std::set<schema::MergeRule> rules_of_column(const schema::RecordType& type,
                                            const SchemalessColumns* columns, std::size_t column,
                                            const schema::RecordType& declaring,
                                            const std::vector<std::string>& labels) {
  if (columns != nullptr) {
    if (column < columns->first_property()) return {};
    return rules_of(declaring, columns->name(column), labels);
  }
  const schema::Property* const property = declaring.property(type.properties[column].id);
  if (property == nullptr || type.is_key_member(column)) return {};
  return rules_of(declaring, property->name, labels);
}

RowCells::RowCells(schema::TypeRef type, const std::vector<MaybeRow*>& versions) : type_(type) {
  if (!type) {
    cells_ = {{{schema::Member::Kind::property, 0}}};
  } else if (!type->is_schemaless) {
    cells_ = typed_cells(type);
  } else {
    for (const MaybeRow* const version : versions) {
      if (*version)
        std::ranges::move(table::labels_or_type(**version), std::back_inserter(labels_));
    }
    cells_ = columns_.emplace(type.is_edge, versions).cells(type);
  }
}

table::CellName RowCells::name(const schema::Member& member) const {
  if (!type_ || member.is_endpoint()) return table::kEndsCell;
  if (!columns_) return table::property_cell(type_->properties[member.property].name);
  const std::string text = columns_->name(member.property);
  if (member.property >= columns_->first_property()) return table::property_cell(text);
  return type_.is_edge ? table::kEndsCell : table::label_cell(std::string_view(text).substr(1));
}

std::optional<schema::MergeRule> RowCells::rule(const Cell& cell,
                                                const schema::RecordType* declaring) const {
  if (!type_ || declaring == nullptr || cell.size() > 1) return std::nullopt;
  const std::set<schema::MergeRule> rules =
      rules_of_column(*type_.record, columns(), cell.front().property, *declaring, labels_);
  return rules.size() == 1 ? std::optional(*rules.begin()) : std::nullopt;
}

Value RowCells::initial(const Cell& cell) const {
  return type_ && !columns_ ? type_->properties[cell.front().property].default_value : Value();
}

void RowCells::restore(MaybeRow& row) const {
  if (row && columns_) columns_->restore(*row);
}

table::RowImage with_cells(schema::TypeRef type, MaybeRow from, MaybeRow to,
                           const CellNames& names) {
  const RowCells row(type, {&from, &to});
  BRAID_ASSERT(from && to);
  for (const Cell& cell : row.cells()) {
    const auto is_named = [&](const schema::Member& each) {
      return names.contains(row.name(each));
    };
    if (std::ranges::any_of(cell, is_named)) copy_cell(*from, *to, cell);
  }
  row.restore(to);
  return std::move(to).value_or(table::RowImage());
}

table::RowImage with_missing_cells(schema::TypeRef type, MaybeRow from, MaybeRow to,
                                   MaybeRow earlier) {
  const RowCells row(type, {&from, &to, &earlier});
  BRAID_ASSERT(from && to);
  for (const Cell& cell : row.cells()) {
    const auto lacks = [&](const MaybeRow& each) {
      return !each || each->values[cell.front().property].is_null();
    };
    if (!cell.front().is_endpoint() && lacks(to) && lacks(earlier)) copy_cell(*from, *to, cell);
  }
  row.restore(to);
  return std::move(to).value_or(table::RowImage());
}

table::RowImage without_values(schema::TypeRef type, const table::RowImage& row) {
  table::RowImage bare{row.id, row.src, row.dst, std::vector<Value>(row.values.size())};
  if (!type->is_schemaless) return bare;
  bare.values[schema::kLabelsProperty] =
      type.is_edge ? row.values[schema::kTypeProperty] : Value(Value::List());
  bare.values[schema::kPropertiesProperty] = Value::Object();
  return bare;
}

}  // namespace braid::merge
