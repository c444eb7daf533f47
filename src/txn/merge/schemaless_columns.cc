// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/schemaless_columns.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "base/value/document.h"
#include "base/value/document_text.h"
#include "storage/schema/schemaless.h"
#include "storage/table/embedded_vectors.h"
#include "storage/table/schemaless_row.h"
#include "txn/history/shown_rows.h"

namespace braid::merge {
namespace {

void add_sorted_names(std::vector<std::string>& names, const std::vector<std::string>& more) {
  std::vector<std::string> all;
  std::ranges::set_union(names, more, std::back_inserter(all));
  names = std::move(all);
}

}  // namespace

SchemalessColumns::SchemalessColumns(bool is_edge,
                                     const std::vector<std::optional<table::RowImage>*>& versions)
    : is_edge_(is_edge) {
  for (const auto* version : versions) {
    if (!*version) continue;
    if (!is_edge) add_sorted_names(labels_, table::labels_or_type(**version));
    add_sorted_names(properties_, table::schemaless_properties(**version).names);
  }
  for (auto* version : versions) {
    if (*version) spread(**version);
  }
}

void SchemalessColumns::spread(table::RowImage& row) const {
  std::vector<Value> values;
  if (is_edge_) values.push_back(row.values[schema::kTypeProperty]);
  const std::vector<std::string> own = table::labels_or_type(row);
  for (const std::string& label : labels_)
    values.push_back(std::ranges::binary_search(own, label) ? Value(true) : Value());
  for (const std::string& property : properties_) {
    const Value* const value = columnar::find_member(table::schemaless_properties(row), property);
    values.push_back(value != nullptr ? *value : Value());
  }
  row.values = std::move(values);
}

void SchemalessColumns::restore(table::RowImage& row) const {
  Value::List labels;
  for (std::size_t i = 0; i < labels_.size(); ++i) {
    if (!row.values[i].is_null()) labels.emplace_back(labels_[i]);
  }
  Value::Object properties;
  for (std::size_t i = 0; i < properties_.size(); ++i) {
    Value& value = row.values[first_property() + i];
    if (value.is_null()) continue;
    properties.names.push_back(properties_[i]);
    properties.values.push_back(std::move(value));
  }
  row.values.resize(schema::kPropertiesProperty + 1);
  if (!is_edge_) row.values[schema::kLabelsProperty] = std::move(labels);
  row.values[schema::kPropertiesProperty] = std::move(properties);
}

std::vector<Cell> SchemalessColumns::cells(schema::TypeRef type) const {
  using enum schema::Member::Kind;
  std::vector<Cell> out;
  if (is_edge_) out.push_back({{source}, {target}});
  for (std::size_t i = 0; i < first_property() + properties_.size(); ++i)
    out.push_back({{property, i}});
  if (is_edge_) return out;
  for (const schema::Embed* const embed : table::embeds_for(*type.node(), labels_)) {
    const auto text = column_of(embed->text_field);
    const auto vector = column_of(embed->vector_field);
    if (!text || !vector || out[*text].empty()) continue;
    for (const schema::Member& member : std::exchange(out[*vector], {}))
      out[*text].push_back(member);
  }
  std::erase(out, Cell());
  return out;
}

std::optional<std::size_t> SchemalessColumns::column_of(const std::string& property) const {
  const auto found = std::ranges::lower_bound(properties_, property);
  if (found == properties_.end() || *found != property) return std::nullopt;
  return first_property() + static_cast<std::size_t>(found - properties_.begin());
}

std::string SchemalessColumns::cell_name(const Cell& cell) const {
  std::string names;
  for (const schema::Member& member : cell)
    names += (names.empty() ? "" : ", ") + name(member.property);
  return names;
}

Value SchemalessColumns::cell_value(const std::optional<table::RowImage>& row,
                                    const Cell& cell) const {
  if (!row) return {};
  if (cell.size() == 1) return row->values[cell.front().property];
  Value::Object object;
  for (const schema::Member& member : cell) {
    object.names.push_back(name(member.property));
    object.values.push_back(row->values[member.property]);
  }
  return object;
}

std::string SchemalessColumns::name(std::size_t column) const {
  if (column >= first_property()) return properties_[column - first_property()];
  return is_edge_ ? history::kEdgeTypeField : ":" + labels_[column];
}

Result<Value> SchemalessColumns::resolved_value(std::size_t column, const Value& given) const {
  if (column < first_property()) {
    return Error(ErrorCode::type_error,
                 "this conflict is about a label or an edge type; choose ours or theirs");
  }
  return resolved_field(given);
}

Result<Value> resolved_field(const Value& given) {
  BRAID_ASSIGN(const Value canonical, columnar::canonical_document(given));
  BRAID_ASSIGN(Value value, columnar::from_extended_json(canonical));
  BRAID_TRY(columnar::check_document(Value::List{value}));  // at the depth that it has in a row
  return value;
}

}  // namespace braid::merge
