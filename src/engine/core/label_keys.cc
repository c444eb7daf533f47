// SPDX-License-Identifier: Apache-2.0
#include "engine/core/label_keys.h"

#include <algorithm>
#include <utility>

#include "base/util/utf8.h"
#include "base/value/fields.h"
#include "engine/core/written_key.h"
#include "formats/input/tabular/row_mapper.h"
#include "storage/schema/load_declaration.h"
#include "storage/schema/named_rules.h"
#include "storage/table/row_fields.h"
#include "storage/table/sort_key.h"

namespace braid::engine {
namespace {

/// A composite key with more readings keeps only the first value of each further member.
constexpr std::size_t kKeyReadingsMax = 4096;

std::optional<std::vector<std::string>> members_written_as(const LabelKeys::Key& key,
                                                           std::string_view text) {
  if (base::utf8_end(text) != text.size()) return std::nullopt;
  if (key.properties.size() == 1) return std::vector{std::string(text)};
  return split_written_key(key.properties, text);
}

/// An edge has no `key` clause. The columns by which a load matches it take that place, unless they
/// include its endpoints.
std::span<const std::string> planned_key(const schema::NamedDeclaration* plan, bool is_edge) {
  const auto columns = schema::arguments_of(plan, is_edge ? "match" : "key");
  const bool has_endpoints =
      std::ranges::find_first_of(columns, schema::kPlanEndpoints) != columns.end();
  return has_endpoints ? columns.first(0) : columns;
}

}  // namespace

const schema::RecordType& schemaless_table(const schema::Schema& schema, bool is_edge) {
  if (is_edge) return schema.edge_types().front();
  return schema.node_types().front();
}

LabelKeys::LabelKeys(const std::string& label, bool is_edge) : is_edge_(is_edge) {
  if (label.empty() || label == "()" || label == kAnyLabel) return;
  labels_.push_back(label);
  if (!is_edge && label.find(':') != std::string::npos) {
    for (std::size_t begin = 0; begin <= label.size(); begin += labels_.back().size() + 1)
      labels_.push_back(label.substr(begin, label.find(':', begin) - begin));
  }
  for (const std::string& each : labels_) spaces_.insert({each, tabular::inferred_space(each)});
}

void LabelKeys::add_key(Key key) {
  const auto is_same = [&](const Key& other) { return other.properties == key.properties; };
  if (!key.properties.empty() && std::ranges::none_of(keys_, is_same))
    keys_.push_back(std::move(key));
}

void LabelKeys::add(const schema::Schema& schema) {
  const schema::RecordType& type = schemaless_table(schema, is_edge_);
  for (const std::string& label : labels_) {
    if (const schema::LabelConstraints* const constraints = type.by_label.find(label)) {
      for (const std::uint64_t serial : constraints->uniques) {
        const std::uint32_t unique = schema::unique_with_serial(type, serial);
        if (const auto* const owner = schema::owner_of_unique(type, unique))
          add_key({owner->properties, unique});
      }
    }
    const auto* const plan = schema::find_plan(schema.document().named, is_edge_, label);
    const auto columns = planned_key(plan, is_edge_);
    add_key({{columns.begin(), columns.end()}});
    for (const std::string& space : schema::arguments_of(plan, "id_space")) spaces_.insert(space);
  }
}

bool LabelKeys::fits(std::span<const std::string> labels) const {
  const auto has = [&](const std::string& label) { return std::ranges::count(labels, label) > 0; };
  return is_any() || has(labels_.front()) ||
         (labels_.size() > 1 && std::all_of(labels_.begin() + 1, labels_.end(), has));
}

std::vector<LabelKeys::Reading> LabelKeys::readings_of(std::string_view text) const {
  std::vector<Reading> all;
  for (std::size_t i = 0; i < keys_.size(); ++i) {
    const auto members = members_written_as(keys_[i], text);
    if (!members) continue;
    std::vector<Reading> readings{{&keys_[i], {}, std::to_string(i) + ':'}};
    for (const std::string& member : *members) {
      std::vector<Value> values = table::values_written_as(member);
      if (readings.size() * values.size() > kKeyReadingsMax) values.resize(1);
      for (const Reading& start : std::exchange(readings, {})) {
        for (const Value& value : values) {
          Reading& longer = readings.emplace_back(start);
          longer.values.push_back(value);
          table::append_sort_key(longer.tuple, value);
        }
      }
    }
    std::ranges::move(readings, std::back_inserter(all));
  }
  return all;
}

std::vector<std::string> LabelKeys::tuples_of(const Value::Object& properties) const {
  std::vector<std::string> tuples;
  for (std::size_t i = 0; i < keys_.size(); ++i) {
    std::string tuple = std::to_string(i) + ':';
    const auto append = [&](const std::string& name) {
      const Value* const value = columnar::find_field(properties, name);
      if (value != nullptr) table::append_sort_key(tuple, *value);
      return value != nullptr;
    };
    if (std::ranges::all_of(keys_[i].properties, append)) tuples.push_back(std::move(tuple));
  }
  return tuples;
}

std::set<std::string> LabelKeys::spaced_ids(const std::string& text) const {
  std::set<std::string> texts{text};
  for (const Key& key : keys_) {
    if (const auto members = members_written_as(key, text))
      texts.insert(table::joined_key(*members));
  }
  std::set<std::string> ids;
  for (const std::string& space : spaces_) {
    for (const std::string& each : texts) ids.insert(space + ':' + each);
  }
  return ids;
}

}  // namespace braid::engine
