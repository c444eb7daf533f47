// SPDX-License-Identifier: Apache-2.0
#include "txn/load/planned_rows.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include <fmt/format.h>

#include "base/util/hash.h"
#include "base/value/derived_id.h"
#include "base/value/value_text.h"
#include "formats/input/tabular/mapping/binding.h"
#include "formats/input/tabular/row_ids.h"
#include "formats/input/tabular/row_mapper.h"
#include "storage/schema/schemaless.h"
#include "storage/table/endpoint_ids.h"

namespace braid::write {

Status PlannedRows::follow(const schema::Schema& schema) {
  BRAID_ASSIGN(plan, schema::with_plan(schema::plan_of(schema), given));
  return Unit{};
}

PlannedTable* PlannedRows::table_in(std::size_t file) {
  const auto found = tables.find(file);
  return found == tables.end() ? nullptr : &found->second;
}

bool PlannedRows::has_placeholder_ids(const PlannedTable& table) const {
  return table.options.id_column == tabular::kRowIdColumn &&
         (!given.empty() || mode != table::WriteMode::append) &&
         std::ranges::none_of(tables, [](const auto& each) {
           const InputOptions& options = each.second.options;
           return options.from_column == tabular::kRowIdColumn ||
                  options.to_column == tabular::kRowIdColumn;
         });
}

Result<bool> PlannedRows::is_first_load(const table::Image& image, TableId table) const {
  if (!is_only_branch || mode != table::WriteMode::append) return false;
  return image.never_written(table);
}

Status PlannedRows::warn(const load::Warning& warning) {
  const bool is_new = warnings
                          .insert(warning.file + '\n' + warning.column + '\n' +
                                  std::string(warning.kind.row().code))
                          .second;
  return is_new ? bad_rows.warn(warning) : Unit{};
}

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

Result<std::string> unused_id(const table::Image& image, TableId table, std::string_view seed,
                              std::uint64_t& number) {
  for (;;) {
    const base::Hash128 hash = base::xxh3_128(fmt::format("{}\n{}", number++, seed));
    std::string id = fmt::format("{:016x}{:016x}", hash.high, hash.low);
    BRAID_ASSIGN(const auto stored, image.whole().find(table, id));
    if (!stored) return id;
  }
}

std::vector<std::string> properties_of(const schema::RecordType& type,
                                       std::span<const std::string> columns) {
  std::vector<std::string> names(columns.begin(), columns.end());
  for (std::string& name : names) {
    if (type.is_schemaless || std::ranges::count(schema::kPlanEndpoints, name) > 0) continue;
    if (const auto index = tabular::property_of_column(type, name))
      name = type.properties[*index].name;
  }
  return names;
}

NodeKinds::NodeKinds(const schema::Schema& schema, const schema::NamedList& plan) {
  const auto add = [&](const std::string& label) {
    NodeKind kind{label,
                  schema.is_schemaless() ? &schema.node_types().front() : schema.node_type(label)};
    if (kind.type == nullptr) return;
    const schema::NamedDeclaration* const own = schema::find_plan(plan, false, label);
    if (!kind.type->is_keyed())
      kind.key = properties_of(*kind.type, schema::arguments_of(own, "key"));
    const auto space = schema::arguments_of(own, "id_space");
    kind.is_prefixed = !space.empty();
    kind.has_branch_prefix = schema::find_clause(own, "branch_prefix") != nullptr;
    kind.prefix = (space.empty() ? tabular::inferred_space(label) : space.front()) + ':';
    kind.number = static_cast<std::uint32_t>(kinds_.size() + 1);
    kinds_.try_emplace(label, std::move(kind));
  };
  for (const schema::NamedDeclaration& each : plan) {
    if (!each.is_edge) add(each.labels.front());
    for (const auto& [word, arguments] : each.clauses) {
      if (word == "reference") add(arguments[1]);
    }
  }
}

NodeKind* NodeKinds::find(std::string_view label) {
  const auto found = kinds_.find(label);
  return found == kinds_.end() ? nullptr : &found->second;
}

NodeKind* NodeKinds::of(const RowFields& node) {
  if (NodeKind* const first = find(node.label())) return first;
  for (auto& [label, kind] : kinds_) {
    if (node.has_label(label)) return &kind;
  }
  return nullptr;
}

std::string NodeKind::key_of(const RowFields& node) const {
  if (key.size() == 1) return key_text_of(node.find(key.front()));
  std::vector<std::string> members;
  members.reserve(key.size());
  for (const std::string& name : key) members.push_back(key_text_of(node.find(name)));
  return joined_key(members);
}

Status KeyLookup::add_generated(const NodeKind& kind) {
  constexpr std::string_view kUlidPrefix = "0";
  for (const std::string_view start : {kUlidPrefix, columnar::DerivedId::kPrefix}) {
    std::size_t count = 0;
    const auto add = [&](const table::StoredRow& stored) -> Result<base::Visit> {
      if (!stored.row.id.starts_with(start)) return base::Visit::kStop;
      BRAID_TRY(limits_.poll(++count));
      const RowFields node(*kind.type, stored.row);
      if (node.has_label(kind.label))
        BRAID_TRY(generated_.set_text({{}, kind.key_of(node), kind.number}, stored.row.id));
      return base::Visit::kContinue;
    };
    BRAID_TRY(image_.scan_until(kind.type->id, add, start));
  }
  return Unit{};
}

Result<std::vector<std::string>> KeyLookup::ids_of(const NodeKind& kind, const std::string& key) {
  if (kind.type->is_keyed())
    return std::vector{table::node_id_of_key(*kind.type, key).value_or(key)};
  std::vector<std::string> ids = {key, kind.prefix + key};
  if (kind.is_prefixed) std::swap(ids[0], ids[1]);
  if (!kind.key.empty() && scanned_.insert(&kind).second) BRAID_TRY(add_generated(kind));
  BRAID_ASSIGN(auto generated, generated_.get_text({{}, key, kind.number}));
  if (generated) ids.push_back(*std::move(generated));
  return ids;
}

Result<bool> is_stored_as(const table::Image& image, const NodeKind& kind, const std::string& id) {
  BRAID_ASSIGN(const auto pointer, image.find(kind.type->id, id));
  if (!pointer || !kind.type->is_schemaless || id.starts_with(kind.prefix))
    return pointer.has_value();
  if (const auto* const row = std::get_if<table::FragmentPointer>(&pointer->place)) {
    std::vector<std::string_view> labels;
    BRAID_TRY(row->fragment->labels(row->place, labels));
    return std::ranges::count(labels, kind.label) > 0;
  }
  BRAID_ASSIGN(const table::StoredRow stored, image.read(kind.type->id, *pointer));
  return RowFields(*kind.type, stored.row).has_label(kind.label);
}

}  // namespace braid::write
