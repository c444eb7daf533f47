// SPDX-License-Identifier: Apache-2.0
#include "storage/table/plan_binder.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/util/utf8.h"
#include "storage/table/endpoint_ids.h"

namespace braid::table {
namespace {

std::string shown_key(std::string_view key) {
  constexpr std::size_t kBytesMax = 80;
  key = key.substr(0, kBytesMax);
  return std::string(key.substr(0, base::utf8_end(key)));
}

std::string names_of_key(const schema::KeyColumns& columns) {
  return fmt::to_string(fmt::join(columns.key, ", "));
}

/// Whether a column with this word in the plan would hold the value's text in another type.
bool has_other_type(const std::string& planned, const Value& value) {
  const bool is_text = value.is<std::string>() && value.tag() == Value::Tag::kNone;
  if (planned == "string") return value.is<std::int64_t>() || value.is<double>();
  if (!is_text || (planned != "long" && planned != "date")) return false;
  using enum columnar::ScalarKind;
  const std::string& text = *value.as<std::string>();
  const Value read = parse_key_member(planned == "long" ? i64 : date, text);
  return key_text_of(&read) == text && !text.empty();
}

}  // namespace

void PlanBinder::add_node(const schema::RecordType& type, const RowImage* before,
                          const RowImage& after) {
  const RowFields node(type, after);
  const RowFields earlier(type, before != nullptr ? *before : after);
  for (const schema::NodeKind* const kind : node.kinds(plan_)) {
    if (!kind->is_unique) continue;
    const bool is_new = before == nullptr || !earlier.has_label(kind->label);
    const std::string key = node.key(*kind);
    if (!key.empty() && (is_new || key != earlier.key(*kind)))
      keys_[kind->label][key].insert(after.id);
  }
}

Result<PlanBinder::Ids> PlanBinder::nodes_with(const schema::KeyColumns& columns,
                                               const std::string& key, Ids found) {
  for (NodeFinder* const finder : stored_) {
    BRAID_ASSIGN(const std::vector<std::string> ids, finder->find(columns, key));
    for (const std::string& id : ids) {
      if (found.contains(id)) continue;
      BRAID_ASSIGN(const auto row, rows_.row(columns.type->id, id));
      if (!row) continue;
      const RowFields node(*columns.type, *row);
      if (node.has_label(columns.label) && node.key(columns) == key) found.insert(id);
    }
  }
  return found;
}

Result<std::vector<PlanBinder::RepeatedKey>> PlanBinder::repeated_keys() {
  std::vector<RepeatedKey> repeated;
  for (const auto& [label, keys] : keys_) {
    const schema::NodeKind& kind = *plan_.find(label);
    for (NodeFinder* const finder : stored_) finder->expect(keys.size());
    for (const auto& [key, written] : keys) {
      BRAID_ASSIGN(const Ids ids, nodes_with(kind, key, written));
      if (ids.size() > 1) repeated.push_back({&kind, key, {ids.begin(), ids.end()}});
    }
  }
  return repeated;
}

bool changes_bound_values(const schema::Bindings& plan, const schema::RecordType& type,
                          const RowImage& before, const RowImage& after) {
  const RowFields earlier(type, before);
  const RowFields later(type, after);
  const std::vector<const schema::NodeKind*> kinds = later.kinds(plan);
  return kinds != earlier.kinds(plan) || std::ranges::any_of(kinds, [&](const auto* kind) {
           return earlier.key(*kind) != later.key(*kind);
         });
}

Status check_key_types(const schema::Bindings& plan, const schema::RecordType& type,
                       const RowImage* before, const RowImage& after) {
  const RowFields node(type, after);
  for (const schema::NodeKind* const kind : node.kinds(plan)) {
    for (std::size_t i = 0; kind->is_unique && i < kind->key.size(); ++i) {
      const std::string& name = kind->key[i];
      const Value* const value = node.find(name);
      if (value == nullptr || !has_other_type(kind->key_types[i], *value)) continue;
      const Value* const was = before == nullptr ? nullptr : RowFields(type, *before).find(name);
      if (was != nullptr && *was == *value) continue;
      const std::string& planned = kind->key_types[i];
      const bool is_text = planned == "string";
      return Error(ErrorCode::type_error,
                   fmt::format("the key {}.{} is {}, but the value {} is {}", kind->label, name,
                               is_text ? "text" : (planned == "date" ? "a date" : "an integer"),
                               shown_key(key_text_of(value)), is_text ? "a number" : "text"))
          .with("type", kind->label)
          .with("field", name)
          .with("remedy",
                fmt::format("convert it with {}()",
                            is_text ? "toString" : (planned == "date" ? "date" : "toInteger")));
    }
  }
  return Unit{};
}

Error repeated_key(const schema::NodeKind& kind, const std::string& key) {
  return Error(ErrorCode::key_conflict, fmt::format("another {} has the key {} = {}", kind.label,
                                                    names_of_key(kind), shown_key(key)))
      .with("type", kind.label)
      .with("field", names_of_key(kind))
      .with("value", shown_key(key));
}

Error ambiguous_key(const schema::KeyColumns& columns, const std::string& key) {
  return Error(ErrorCode::constraint_violation,
               fmt::format("several {} nodes have {} = {}, which should name one of them",
                           columns.label, names_of_key(columns), shown_key(key)))
      .with("constraint", "unique")
      .with("type", columns.label)
      .with("field", names_of_key(columns))
      .with("value", shown_key(key))
      .with("remedy", "correct one of those nodes, or let the plan refer to other columns");
}

}  // namespace braid::table
