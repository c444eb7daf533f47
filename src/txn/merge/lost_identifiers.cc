// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/lost_identifiers.h"

#include <algorithm>
#include <cctype>
#include <utility>

#include "base/value/fields.h"
#include "storage/index/secondary.h"
#include "storage/table/declared_keys.h"
#include "storage/table/schemaless_row.h"

namespace braid::merge {
namespace {

bool follow_in_value(const LostIdentifiers& lost, const Value& base, Value& value);

/// A list that has the identifier that stays does not get it twice.
bool follow_in_list(const LostIdentifiers& lost, const Value& base, Value& value) {
  const auto has = [](const Value& list, const Value& item) {
    return list.is<Value::List>() && std::ranges::count(*list.as<Value::List>(), item) > 0;
  };
  Value::List items;
  bool has_followed = false;
  for (const Value& item : *value.as<Value::List>()) {
    Value own = item;
    const bool follows = follow_in_value(lost, {}, own) && !has(base, item);
    has_followed = has_followed || follows;
    if (!follows) {
      items.push_back(item);
    } else if (!has(value, own)) {
      items.push_back(std::move(own));
    }
  }
  if (has_followed) value = std::move(items);
  return has_followed;
}

bool follow_in_value(const LostIdentifiers& lost, const Value& base, Value& value) {
  if (value.packed() != nullptr || value == base) return false;
  if (const auto* const text = value.as<std::string>()) {
    const auto found = lost.find(*text);
    if (found != lost.end()) value = found->second;
    return found != lost.end();
  }
  if (value.is<Value::List>()) return follow_in_list(lost, base, value);
  if (!value.is<Value::Object>()) return false;
  Value::Object fields = *value.as<Value::Object>();
  const auto* const earlier = base.as<Value::Object>();
  bool has_followed = false;
  for (std::size_t i = 0; i < fields.names.size(); ++i) {
    const Value* const was =
        earlier == nullptr ? nullptr : columnar::find_field(*earlier, fields.names[i]);
    if (follow_in_value(lost, was == nullptr ? Value() : *was, fields.values[i]))
      has_followed = true;
  }
  if (has_followed) value = std::move(fields);
  return has_followed;
}

}  // namespace

bool is_uuid(const Value& value) {
  constexpr std::string_view kForm = "xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx";
  const auto* const text = value.as<std::string>();
  return text != nullptr && std::ranges::equal(kForm, *text, [](char form, unsigned char c) {
           return form == '-' ? c == '-' : std::isxdigit(c) != 0;
         });
}

std::vector<std::string> differing_identifiers(const schema::Schema& schema,
                                               const schema::RecordType& type,
                                               const table::RowImage& one,
                                               const table::RowImage& other) {
  std::vector<std::string> names{"uuid", "id"};
  if (type.is_schemaless) {
    for (const schema::NamedDeclaration& each : schema.document().named) {
      const bool is_index = each.is_unique() || each.kind == schema::NamedDeclaration::Kind::range;
      if (is_index && each.properties.size() == 1 && table::has_label_or_type(one, each.labels))
        names.push_back(each.properties.front());
    }
  } else {
    for (const std::vector<std::size_t>& columns : index::indexed_tuples(type)) {
      if (columns.size() == 1) names.push_back(type.properties[columns.front()].name);
    }
  }
  std::erase_if(names, [&](const std::string& name) {
    const Value& first = table::property_named(type, one, name);
    const Value& second = table::property_named(type, other, name);
    return !is_uuid(first) || !is_uuid(second) || first == second;
  });
  return names;
}

bool follow_identifiers(const LostIdentifiers& lost, const schema::RecordType& type,
                        const table::RowImage* base, table::RowImage& row) {
  bool has_followed = false;
  for (std::size_t i = 0; !lost.empty() && i < row.values.size(); ++i) {
    if (!type.is_key_member(i) &&
        follow_in_value(lost, base == nullptr ? Value() : base->values[i], row.values[i]))
      has_followed = true;
  }
  return has_followed;
}

}  // namespace braid::merge
