// SPDX-License-Identifier: Apache-2.0
#include "txn/migration/conversion.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/env/random.h"
#include "base/util/utf8.h"
#include "base/value/document_text.h"
#include "storage/schema/default_value.h"
#include "storage/table/change_builder.h"
#include "storage/table/schemaless_row.h"
#include "txn/migration/converted_value.h"
#include "txn/write/working_memory.h"

namespace braid::merge {

Conversion::Conversion(const history::Store& store, const schema::Schema& schema, SchemaPlan& plan)
    : schema_(schema),
      plan_(plan),
      memory_(store),
      nodes_(store.env.random.u64(), write::working_bytes(store) / 2),
      node_memory_(store) {}

void Conversion::finish() {
  for (const auto& [what, loss] : losses_) {
    plan_.dropped_data.push_back(fmt::format("{} ({} row{}, such as {})", what, loss.rows,
                                             loss.rows == 1 ? "" : "s", loss.example));
  }
}

Result<Conversion::Typed> Conversion::report(const table::RowImage& row, const char* constraint,
                                             std::string message, std::string property) {
  if (++plan_.violation_count > kMisfitsListed) return Typed();
  const std::string labels = fmt::format("{}", fmt::join(table::labels_or_type(row), ":"));
  BRAID_TRY(memory_.grow(labels.size() + row.id.size() + message.size()));
  plan_.violations.push_back({constraint, labels.empty() ? "()" : labels, row.id,
                              std::move(property), std::move(message)});
  return Typed();
}

Status Conversion::note_loss(const std::string& what, const table::RowImage& row) {
  Loss& loss = losses_[what];
  if (++loss.rows > 1) return Unit{};
  loss.example = row.id;
  return memory_.grow(2 * (sizeof(Loss) + what.size() + row.id.size()));
}

/// Of the types that one label names and that implement the others, that with the fewest.
const schema::NodeType* Conversion::type_of_labels(const std::vector<std::string>& labels) const {
  const schema::NodeType* best = nullptr;
  for (const std::string& name : labels) {
    const schema::NodeType* const type = schema_.node_type(name);
    const auto has = [&](const std::string& label) {
      return label == name || std::ranges::count(type->interfaces, label) > 0;
    };
    if (type == nullptr || !std::ranges::all_of(labels, has)) continue;
    if (best == nullptr || type->interfaces.size() < best->interfaces.size()) best = type;
  }
  return best;
}

Status Conversion::note_node(const std::string& id, TableId table, bool fits) {
  BRAID_TRY(nodes_.set({{}, id}, 2 * table.value + (fits ? 0 : 1)));
  return write::grow_to(node_memory_, nodes_.memory_bytes());
}

Result<Conversion::Typed> Conversion::add_node(const table::RowImage& row) {
  const std::vector<std::string> labels = table::labels_or_type(row);
  const schema::NodeType* const type = type_of_labels(labels);
  if (type == nullptr) {
    BRAID_TRY(note_node(row.id, {}, false));
    return report(row, "label",
                  labels.empty() ? "the node has no label; give it one"
                  : labels.size() == 1
                      ? "no node type has this name; declare it, or change the label"
                      : "no node type has one of these labels as its name and "
                        "implements the others; declare one, or change the labels");
  }
  for (const std::string& added : type->interfaces) {
    if (!std::ranges::binary_search(labels, added))
      BRAID_TRY(
          note_loss(fmt::format("the absence of the label {} on {}", added, type->name), row));
  }
  BRAID_ASSIGN(Typed typed, add_row({type, false}, row));
  BRAID_TRY(note_node(row.id, type->id, static_cast<bool>(typed.type)));
  return typed;
}

Result<Conversion::Typed> Conversion::add_edge(const table::RowImage& row) {
  const std::string name = table::labels_or_type(row).front();
  const schema::EdgeType* const type = schema_.edge_type(name);
  if (type == nullptr || type->name != name)
    return report(row, "label",
                  "no edge type has exactly this name; declare it, and rename it later");
  BRAID_ASSIGN(const std::uint64_t source, nodes_.get({{}, row.src}));
  BRAID_ASSIGN(const std::uint64_t target, nodes_.get({{}, row.dst}));
  if (source == 0 || target == 0) return report(row, "endpoint", "an endpoint is missing");
  const schema::NodeType* const from = schema_.node_type(TableId{source / 2});
  const schema::NodeType* const to = schema_.node_type(TableId{target / 2});
  if (from == nullptr || to == nullptr) return Typed();  // that is reported
  const schema::EdgeType* const pair = schema_.table_between(*type, *from, *to);
  if (pair == nullptr) {
    return report(
        row, "endpoint",
        fmt::format("the edge type lacks the pair {} -> {}; add it", from->name, to->name));
  }
  BRAID_ASSIGN(Typed typed, add_row({pair, true}, row));
  if (source % 2 != 0 || target % 2 != 0) return Typed();
  return typed;
}

Result<Conversion::Typed> Conversion::add_row(schema::TypeRef target, const table::RowImage& row) {
  const schema::RecordType& type = *target.record;
  const std::uint64_t reported = plan_.violation_count;
  table::RowImage typed{row.id, row.src, row.dst, std::vector<Value>(type.properties.size())};
  const Value::Object& properties = table::schemaless_properties(row);
  for (std::size_t i = 0; i < properties.names.size(); ++i)
    BRAID_TRY(add_value(type, row, properties.names[i], properties.values[i], typed));
  if (plan_.violation_count > reported) return Typed();
  schema::fill_defaults(type, typed.values);
  if (type.is_keyed()) {
    const auto key = table::key_id(type, typed);
    if (!key || *key != row.id)
      return report(row, "key", "the @key is not the row's id, which cannot change; use @unique");
  }
  return Typed{target, std::move(typed)};
}

Status Conversion::add_value(const schema::RecordType& type, const table::RowImage& row,
                             const std::string& name, const Value& value, table::RowImage& typed) {
  const auto position = type.property_index(name);
  if (!position) return note_loss(type.name + "." + name, row);
  const columnar::PropertyType& declared = type.properties[*position].type;
  std::optional<ConvertedValue> converted = convert_value(value, declared);
  if (!converted) {
    std::string text;
    columnar::append_extended_json(text, value);
    constexpr std::size_t kShownBytes = 80;
    if (text.size() > kShownBytes)
      text = text.substr(0, base::utf8_end(text.substr(0, kShownBytes))) + "...";
    BRAID_TRY(
        report(row, "type",
               fmt::format("{} is {}, which is not a value of {}", name, text, to_string(declared)),
               name));
    return Unit{};
  }
  typed.values[*position] = std::move(converted->value);
  if (converted->is_exact) return Unit{};
  return note_loss(
      fmt::format("the type or precision of {}.{} as {}", type.name, name, to_string(declared)),
      row);
}

table::RowImage typed_row(const schema::RecordType& type, const table::RowImage& row) {
  table::RowImage typed{row.id, row.src, row.dst, std::vector<Value>(type.properties.size())};
  const Value::Object& properties = table::schemaless_properties(row);
  for (std::size_t i = 0; i < properties.names.size(); ++i) {
    const auto position = type.property_index(properties.names[i]);
    if (!position) continue;
    if (auto converted = convert_value(properties.values[i], type.properties[*position].type))
      typed.values[*position] = std::move(converted->value);
  }
  return typed;
}

}  // namespace braid::merge
