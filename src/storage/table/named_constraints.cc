// SPDX-License-Identifier: Apache-2.0
#include "storage/table/named_constraints.h"

#include <algorithm>
#include <numeric>
#include <optional>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/util/error_reason.h"
#include "base/value/document.h"
#include "storage/schema/named_rules.h"
#include "storage/schema/named_syntax.h"
#include "storage/schema/schemaless.h"
#include "storage/table/effects.h"
#include "storage/table/row_errors.h"

namespace braid::table {
namespace {

using ConstrainedKind = schema::ValueType::Kind;

const Value& absent_value() {
  static const Value kNull;
  return kNull;
}

std::span<const Value> labels_in(const std::vector<Value>& values) {
  const Value& column = values[schema::kLabelsProperty];
  const auto* const labels = column.as<Value::List>();
  return labels != nullptr ? std::span(*labels) : std::span(&column, 1);
}

bool carries_label(const std::vector<Value>& values, const std::string& label) {
  return std::ranges::any_of(labels_in(values), [&](const Value& value) {
    const auto* const text = value.as<std::string>();
    return text != nullptr && *text == label;
  });
}

const Value& field_named(const std::vector<Value>& values, const std::string& name) {
  const auto* const fields = values[schema::kPropertiesProperty].as<Value::Object>();
  const Value* const found = fields != nullptr ? columnar::find_member(*fields, name) : nullptr;
  return found != nullptr ? *found : absent_value();
}

void assign_label(Value& column, const std::string& label, bool is_present) {
  const auto* const stored = column.as<Value::List>();
  if (stored == nullptr) {
    if (is_present) column = label;
    return;
  }
  Value::List labels = *stored;
  std::erase(labels, Value(label));
  const auto is_later = [&](const Value& other) { return *other.as<std::string>() > label; };
  if (is_present) labels.emplace(std::ranges::find_if(labels, is_later), label);
  column = std::move(labels);
}

std::optional<ConstrainedKind> constrained_kind(const Value& value) {
  switch (value.tag()) {
    case Value::Tag::kNone: break;
    case Value::Tag::kDate: return ConstrainedKind::date;
    case Value::Tag::kLocalTime: return ConstrainedKind::local_time;
    case Value::Tag::kTime: return ConstrainedKind::zoned_time;
    case Value::Tag::kLocalDateTime: return ConstrainedKind::local_date_time;
    case Value::Tag::kZonedDateTime: return ConstrainedKind::zoned_date_time;
    case Value::Tag::kDuration: return ConstrainedKind::duration;
    case Value::Tag::kPoint: return ConstrainedKind::point;
    default: return std::nullopt;
  }
  if (value.is<std::string>()) return ConstrainedKind::string;
  if (value.is<std::int64_t>() || value.is<std::int32_t>() || value.is<std::uint64_t>() ||
      value.is<std::uint32_t>())
    return ConstrainedKind::integer;
  if (value.is<double>() || value.is<float>()) return ConstrainedKind::floating;
  if (value.is<bool>()) return ConstrainedKind::boolean;
  if (value.is<Date>()) return ConstrainedKind::date;
  if (value.is<DateTime>()) return ConstrainedKind::zoned_date_time;
  return std::nullopt;
}

bool has_value_type(const Value& value, schema::ValueType type) {
  const auto has_kind = [&](const Value& one) { return constrained_kind(one) == type.kind; };
  if (!type.is_list) return has_kind(value);
  if (const auto* const list = value.as<Value::List>()) return std::ranges::all_of(*list, has_kind);
  return value.is<Value::Vector>() && type.kind == ConstrainedKind::floating;
}

Status validate_named_value(const RowRef& row, const schema::NamedDeclaration& declaration,
                            const std::string& name, const Value& value) {
  const std::string& subject = constrained_name(row.type, &declaration);
  if (declaration.kind != schema::NamedDeclaration::Kind::type) {
    if (!value.is_null()) return Unit{};
    return row_violation("required", fmt::format("{} needs a value for {}", subject, name), row);
  }
  const auto admits_value = [&](schema::ValueType type) { return has_value_type(value, type); };
  if (value.is_null() || std::ranges::any_of(declaration.types, admits_value)) return Unit{};
  const std::string expected = schema::types_text(declaration.types);
  return row_violation("type",
                       fmt::format("{} of {} must have the type {}", name, subject, expected), row)
      .with("expected", expected);
}

Status validate_declaration(const RowRef& row, const schema::NamedDeclaration& declaration) {
  const std::vector<Value>& values = row.change.row.values;
  for (const std::string& name : declaration.properties) {
    const auto column = row.type.is_schemaless ? std::nullopt : row.type.property_index(name);
    const Status valid = validate_named_value(row, declaration, name,
                                              column ? values[*column] : field_named(values, name));
    if (!valid) return with_declaration(valid.error(), row.type, &declaration).with("field", name);
  }
  return Unit{};
}

const schema::LabelConstraints& constraints_for(const schema::RecordType& type,
                                                const Value& label) {
  static const schema::LabelConstraints kNone;
  const auto* const name = label.as<std::string>();
  const auto* const found = name == nullptr ? nullptr : type.by_label.find(*name);
  return found == nullptr ? kNone : *found;
}

std::vector<std::uint32_t> uniques_with(const schema::RecordType& type,
                                        const std::vector<Value>& values) {
  std::vector<std::uint32_t> found(type.is_schemaless ? 0 : type.uniques.size());
  std::iota(found.begin(), found.end(), 0U);
  if (!type.is_schemaless || type.uniques.empty()) return found;
  for (const Value& label : labels_in(values)) {
    for (const std::uint64_t serial : constraints_for(type, label).uniques)
      found.push_back(schema::unique_with_serial(type, serial));
  }
  std::ranges::sort(found);
  found.erase(std::ranges::unique(found).begin(), found.end());
  return found;
}

}  // namespace

void assign_field(Value& column, const std::string& name, Value value, bool keeps_null) {
  const auto* const stored = column.as<Value::Object>();
  Value::Object fields = stored != nullptr ? *stored : Value::Object();
  const auto found = std::ranges::lower_bound(fields.names, name);
  const auto at = found - fields.names.begin();
  if (found != fields.names.end() && *found == name) {
    fields.names.erase(found);
    fields.values.erase(fields.values.begin() + at);
  }
  if (keeps_null || !value.is_null()) {
    fields.names.insert(fields.names.begin() + at, name);
    fields.values.insert(fields.values.begin() + at, std::move(value));
  }
  column = std::move(fields);
}

std::vector<std::uint32_t> uniques_for(const schema::RecordType& type, const RowImage& row) {
  return uniques_with(type, row.values);
}

const Value& value_of_member(const std::vector<Value>& values, const schema::Member& member) {
  static const Value kPresent(true);
  if (member.kind == schema::Member::Kind::field) return field_named(values, member.name);
  if (member.kind == schema::Member::Kind::label)
    return carries_label(values, member.name) ? kPresent : absent_value();
  return values[member.property];
}

void assign_member(std::vector<Value>& values, const schema::Member& member, const Value& value) {
  Value& column = values[member.property];
  if (member.kind == schema::Member::Kind::field) {
    assign_field(column, member.name, value);
  } else if (member.kind == schema::Member::Kind::label) {
    assign_label(column, member.name, !value.is_null());
  } else {
    column = value;
  }
}

std::string member_names(const schema::RecordType& type, std::span<const schema::Member> members) {
  std::vector<std::string_view> names;
  for (const schema::Member& member : members) {
    switch (member.kind) {
      case schema::Member::Kind::source: names.emplace_back("src"); break;
      case schema::Member::Kind::target: names.emplace_back("dst"); break;
      case schema::Member::Kind::property:
        names.emplace_back(type.properties[member.property].name);
        break;
      case schema::Member::Kind::field: names.emplace_back(member.name); break;
      case schema::Member::Kind::label: break;
    }
  }
  return fmt::format("{}", fmt::join(names, ", "));
}

std::vector<Value> unique_values(const schema::RecordType& type, const std::vector<Value>& values) {
  std::vector<Value> kept(values.size());
  for (const std::uint32_t unique : uniques_with(type, values)) {
    for (const schema::Member& member : type.uniques[unique]) {
      if (member.kind == schema::Member::Kind::label) {
        kept[member.property] = values[member.property];
      } else if (!member.is_endpoint()) {
        assign_member(kept, member, value_of_member(values, member));
      }
    }
  }
  return kept;
}

const std::string& constrained_name(const schema::RecordType& type,
                                    const schema::NamedDeclaration* declaration) {
  return type.is_schemaless && declaration != nullptr ? declaration->labels.front() : type.name;
}

Error with_declaration(const Error& violation, const schema::RecordType& type,
                       const schema::NamedDeclaration* declaration) {
  if (declaration == nullptr) return violation;
  return base::without_detail(violation, "type")
      .with("type", constrained_name(type, declaration))
      .with("name", declaration->name);
}

Status validate_named(const RowRef& row) {
  if (!row.type.is_schemaless) {
    for (const auto& declaration : row.type.named) {
      if (declaration->constrains_values()) BRAID_TRY(validate_declaration(row, *declaration));
    }
    return Unit{};
  }
  for (const Value& label : labels_in(row.change.row.values)) {
    for (const auto& declaration : constraints_for(row.type, label).values)
      BRAID_TRY(validate_declaration(row, *declaration));
  }
  return Unit{};
}

}  // namespace braid::table
