// SPDX-License-Identifier: Apache-2.0
#include "storage/table/schemaless_row.h"

#include <algorithm>
#include <set>
#include <utility>

#include "base/util/ascii.h"
#include "base/value/document.h"
#include "storage/schema/schemaless.h"

namespace braid::table {
namespace {

static_assert(schema::kLabelsProperty == schema::kTypeProperty);

std::span<const Value> name_values(const Value& column) {
  if (const auto* labels = column.as<Value::List>()) return *labels;
  return {&column, 1};
}

}  // namespace

std::vector<std::string> labels_or_type(const RowImage& row) {
  std::vector<std::string> names;
  if (row.values.empty()) return names;
  for (const Value& value : name_values(row.values[schema::kLabelsProperty])) {
    if (const auto* name = value.as<std::string>()) names.push_back(*name);
  }
  return names;
}

bool has_label_or_type(const RowImage& row, std::span<const std::string> names) {
  const std::vector<std::string> own = labels_or_type(row);
  return std::ranges::find_first_of(own, names) != own.end();
}

const Value::Object& schemaless_properties(const RowImage& row) {
  static const Value::Object kNone;
  if (row.values.empty()) return kNone;
  const auto* properties = row.values[schema::kPropertiesProperty].as<Value::Object>();
  return properties != nullptr ? *properties : kNone;
}

std::string shown_type_name(const schema::RecordType& type, const RowImage& row) {
  if (!type.is_schemaless) return type.name;
  std::string joined;
  for (const std::string& name : labels_or_type(row))
    joined.append(joined.empty() ? "" : ":").append(name);
  return joined;
}

std::string cited_row(const schema::RecordType& type, std::string_view id, const RowImage* row) {
  const auto cite = [](std::string name, std::string_view key) {
    return name.append(" \"").append(key).append("\"");
  };
  if (!type.is_schemaless) return cite(type.name, id);
  if (const std::size_t colon = id.find(':'); id.starts_with('~') && colon != id.npos) {
    const std::string label(id.substr(1, colon - 1));
    const std::string_view key = id.substr(colon + 1);
    // A composite key is a JSON array, which has its own quotes.
    if (row == nullptr || has_label_or_type(*row, {&label, 1}))
      return key.starts_with("[\"") ? label + ' ' + std::string(key) : cite(label, key);
  }
  const std::string labels = row != nullptr ? shown_type_name(type, *row) : std::string();
  return cite(labels.empty() ? base::lower_case(type.name) : labels, id);
}

void complete_schemaless_row(RowImage& row, const RowImage* stored) {
  const Value::Object& given = schemaless_properties(row);
  if (stored == nullptr && std::ranges::none_of(given.values, &Value::is_null)) return;
  Value::Object properties;
  const auto add_all = [&](const Value::Object& from, const Value::Object& except) {
    for (std::size_t i = 0; i < from.names.size(); ++i) {
      if (from.values[i].is_null() || columnar::find_member(except, from.names[i]) != nullptr)
        continue;
      properties.names.push_back(from.names[i]);
      properties.values.push_back(from.values[i]);
    }
  };
  add_all(given, {});
  if (stored != nullptr) add_all(schemaless_properties(*stored), given);
  columnar::sort_members(properties);
  row.values[schema::kPropertiesProperty] = std::move(properties);
  if (stored == nullptr || !row.values[schema::kLabelsProperty].is<Value::List>()) return;
  std::set<std::string> labels;
  for (std::string& label : labels_or_type(row)) labels.insert(std::move(label));
  for (std::string& label : labels_or_type(*stored)) labels.insert(std::move(label));
  row.values[schema::kLabelsProperty] = Value::List(labels.begin(), labels.end());
}

Status check_schemaless_column(std::size_t column, const Value& value) {
  if (column == schema::kPropertiesProperty) {
    const auto* properties = value.as<Value::Object>();
    if (properties != nullptr && std::ranges::none_of(properties->values, &Value::is_null))
      return Unit{};
    return Error(ErrorCode::type_error, "the properties must be an object without null members");
  }
  std::string_view previous;
  for (const Value& element : name_values(value)) {
    const auto* name = element.as<std::string>();
    if (name == nullptr || name->empty())
      return Error(ErrorCode::type_error, "a label or edge type cannot be empty");
    if (*name <= previous)
      return Error(ErrorCode::type_error, "the labels must be sorted and distinct");
    previous = *name;
  }
  return Unit{};
}

}  // namespace braid::table
