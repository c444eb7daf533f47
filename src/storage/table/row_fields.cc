// SPDX-License-Identifier: Apache-2.0
#include "storage/table/row_fields.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include <fmt/format.h>

#include "base/util/hash.h"
#include "base/value/document.h"
#include "base/value/document_text.h"
#include "base/value/json_reader.h"
#include "base/value/value_text.h"
#include "storage/schema/column_names.h"
#include "storage/schema/load_declaration.h"
#include "storage/schema/schemaless.h"

namespace braid::table {

const Value* RowFields::at(std::size_t index) const {
  if (stored_ != nullptr) return &stored_->values[index];
  for (const auto& [property, value] : loaded_->assigned) {
    if (property == index) return &value;
  }
  return nullptr;
}

bool RowFields::has_label(const std::string& wanted) const {
  const Value* const labels = type_.is_schemaless ? at(schema::kLabelsProperty) : nullptr;
  if (labels == nullptr || !labels->is<Value::List>()) return label() == wanted;
  return std::ranges::any_of(*labels->as<Value::List>(),
                             [&](const Value& each) { return *each.as<std::string>() == wanted; });
}

std::string_view RowFields::label() const {
  if (!type_.is_schemaless) return type_.name;
  const Value* name = at(schema::kLabelsProperty);
  if (const auto* const list = name == nullptr ? nullptr : name->as<Value::List>())
    name = list->empty() ? nullptr : &list->front();
  return name != nullptr && name->is<std::string>() ? *name->as<std::string>() : std::string_view();
}

std::vector<const schema::NodeKind*> RowFields::kinds(const schema::Bindings& plan) const {
  std::vector<const schema::NodeKind*> found;
  const auto add = [&](std::string_view name) {
    if (const schema::NodeKind* const each = plan.find(name)) found.push_back(each);
  };
  const Value* const labels = type_.is_schemaless ? at(schema::kLabelsProperty) : nullptr;
  if (labels == nullptr || !labels->is<Value::List>()) {
    add(label());
    return found;
  }
  for (const Value& each : *labels->as<Value::List>()) add(*each.as<std::string>());
  return found;
}

const schema::NodeKind* RowFields::kind(const schema::Bindings& plan) const {
  if (const schema::NodeKind* const first = plan.find(label())) return first;
  const std::vector<const schema::NodeKind*> all = kinds(plan);
  return all.empty() ? nullptr : all.front();
}

std::string RowFields::key(const schema::KeyColumns& columns) const {
  if (columns.key.size() == 1) return key_text_of(find(columns.key.front()));
  std::vector<std::string> members;
  members.reserve(columns.key.size());
  for (const std::string& name : columns.key) members.push_back(key_text_of(find(name)));
  return members.empty() ? "" : joined_key(members);
}

std::vector<std::string> RowFields::keys(const schema::KeyColumns& columns,
                                         const RowFields* fallback) const {
  std::vector<std::string> all;
  const Value* value = nullptr;
  for (const std::string& property : columns.key) {
    value = find(property);
    if (value == nullptr && fallback != nullptr) value = fallback->find(property);
    all.push_back(key_text_of(value));
  }
  if (all.size() > 1) {
    all = {joined_key(all)};
  } else if (value != nullptr && value->is<Value::List>()) {
    all.clear();
    for (const Value& each : *value->as<Value::List>()) all.push_back(key_text_of(&each));
  } else if (columns.separator != 0) {
    const std::vector<std::string_view> parts = schema::split_keys(all.front(), columns.separator);
    all = std::vector<std::string>(parts.begin(), parts.end());
  }
  std::erase(all, "");
  return all;
}

bool RowFields::is_list(const schema::KeyColumns& columns) const {
  const Value* const value = find(columns.key.front());
  return columns.separator != 0 || (value != nullptr && value->is<Value::List>());
}

const Value* RowFields::find(const std::string& property) const {
  if (!type_.is_schemaless) {
    const auto index = type_.property_index(property);
    const Value* const value = index ? at(*index) : nullptr;
    return index && value != nullptr && value->is_null() ? &type_.properties[*index].default_value
                                                         : value;
  }
  const Value* const document = at(schema::kPropertiesProperty);
  const auto* const object = document == nullptr ? nullptr : document->as<Value::Object>();
  for (std::size_t i = 0; object != nullptr && i < object->names.size(); ++i) {
    if (object->names[i] == property) return &object->values[i];
  }
  return nullptr;
}

std::vector<std::string> RowFields::names() const {
  std::vector<std::string> all;
  for (const auto& [index, value] : loaded_->assigned) {
    if (!type_.is_schemaless) all.push_back(type_.properties[index].name);
    if (type_.is_schemaless && value.is<Value::Object>()) all = value.as<Value::Object>()->names;
  }
  return all;
}

void RowFields::for_each_value(
    const std::function<void(const std::string&, const Value&)>& visit) const {
  const auto visit_property = [&](std::size_t index, const Value& value) {
    if (!type_.is_schemaless) {
      if (!value.is_null()) visit(type_.properties[index].name, value);
    } else if (const auto* const object = value.as<Value::Object>()) {
      for (std::size_t i = 0; i < object->names.size(); ++i) {
        if (!object->values[i].is_null()) visit(object->names[i], object->values[i]);
      }
    }
  };
  if (loaded_ != nullptr) {
    for (const auto& [index, value] : loaded_->assigned) visit_property(index, value);
  } else {
    for (std::size_t i = 0; i < stored_->values.size(); ++i) visit_property(i, stored_->values[i]);
  }
}

std::string RowFields::endpoints() const {
  const std::string& source = stored_ != nullptr ? stored_->src : loaded_->src;
  if (source.empty()) return {};
  return source + '\n' + (stored_ != nullptr ? stored_->dst : loaded_->dst) + '\n';
}

std::string RowFields::text_of(std::span<const std::string> properties) const {
  base::ByteWriter out;
  for (const std::string& name : properties) {
    if (name == schema::kPlanEndpoints[0]) {
      out.bytes(stored_ != nullptr ? stored_->src : loaded_->src);
    } else if (name == schema::kPlanEndpoints[1]) {
      out.bytes(stored_ != nullptr ? stored_->dst : loaded_->dst);
    } else {
      out.bytes(key_text_of(find(name)));
    }
  }
  return std::move(out).take();
}

std::string key_text_of(const Value* value) {
  constexpr double kExactMax = 9e15;
  if (value == nullptr || value->is_null()) return {};
  if (const auto* const text = value->as<std::string>()) return *text;
  if (const auto* const number = value->as<double>()) {
    if (std::isnan(*number)) return {};
    if (std::abs(*number) < kExactMax && std::trunc(*number) == *number)
      return std::to_string(static_cast<std::int64_t>(*number));
  }
  std::string json;
  columnar::append_json(json, *value);
  return json.starts_with('"') ? json.substr(1, json.size() - 2) : json;
}

std::string joined_key(std::span<const std::string> members) {
  if (members.size() == 1) return members.front();
  std::string key;
  for (const std::string& member : members) {
    if (member.empty()) return {};
    key += key.empty() ? '[' : ',';
    columnar::append_json_string(key, member);
  }
  return key + ']';
}

std::vector<Value> values_written_as(const std::string& text) {
  constexpr std::size_t kKeyLevelsMax = 128;
  std::vector<Value> values;
  if (const auto json = columnar::read_json(text, {kKeyLevelsMax}); json && !json->is_null()) {
    // Quotes belong to the string, as they do in an id.
    const auto value = columnar::from_extended_json(*json);
    if (value && !json->is<std::string>()) values.push_back(*value);
  }
  const bool is_json = !values.empty();
  values.emplace_back(text);
  using enum Value::Tag;
  for (const Value::Tag tag :
       {kDate, kLocalTime, kTime, kLocalDateTime, kZonedDateTime, kDuration, kPoint}) {
    if (is_json) break;  // a number is not read as a year or an hour
    if (auto value = columnar::canonical_temporal(tag, text)) values.push_back(*std::move(value));
  }
  return values;
}

Result<std::string> id_for_key(const schema::NodeKind& kind, const std::string& key,
                               bool has_branches, const IsIdUsed& is_used) {
  const bool needs_prefix = kind.is_prefixed || (kind.has_branch_prefix && has_branches);
  for (int attempt = needs_prefix ? 1 : 0;; ++attempt) {
    std::string id = attempt == 0 ? key : kind.prefix + key;
    if (attempt > 1) id += fmt::format("~{}", attempt);
    BRAID_ASSIGN(const bool is_taken, is_used(id));
    if (!is_taken) return id;
  }
}

Result<std::string> unused_id(std::string_view seed, std::uint64_t& number,
                              const IsIdUsed& is_used) {
  for (;;) {
    const base::Hash128 hash = base::xxh3_128(fmt::format("{}\n{}", number++, seed));
    std::string id = fmt::format("{:016x}{:016x}", hash.high, hash.low);
    BRAID_ASSIGN(const bool is_taken, is_used(id));
    if (!is_taken) return id;
  }
}

}  // namespace braid::table
