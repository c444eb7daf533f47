// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/conversion.h"

#include <algorithm>
#include <map>
#include <unordered_map>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/util/utf8.h"
#include "base/value/document_text.h"
#include "storage/schema/default_value.h"
#include "storage/table/schemaless_row.h"
#include "txn/merge/converted_value.h"

namespace braid::merge {
namespace {

class Conversion {
 public:
  Conversion(Draft& draft, SchemaPlan& plan)
      : draft_(draft), schema_(draft.schema()), plan_(plan) {}

  Status run() {
    const table::Image stored = draft_.stored().uncached();
    BRAID_TRY(stored.scan(stored.schema().node_types().front().id,
                          [this](const table::StoredRow& node) { return add_node(node.row); }));
    BRAID_TRY(stored.scan(stored.schema().edge_types().front().id,
                          [this](const table::StoredRow& edge) { return add_edge(edge.row); }));
    for (const auto& [what, loss] : losses_) {
      plan_.dropped_data.push_back(fmt::format("{} ({} row{}, such as {})", what, loss.rows,
                                               loss.rows == 1 ? "" : "s", loss.example));
    }
    return Unit{};
  }

 private:
  struct Loss {
    std::string example;
    std::uint64_t rows = 0;
  };

  Status report(const table::RowImage& row, const char* constraint, std::string message,
                std::string property = {}) {
    if (++plan_.violation_count > kMisfitsListed) return Unit{};
    const std::string labels = fmt::format("{}", fmt::join(table::labels_or_type(row), ":"));
    BRAID_TRY(draft_.hold(labels.size() + row.id.size() + message.size()));
    plan_.violations.push_back({constraint, labels.empty() ? "()" : labels, row.id,
                                std::move(property), std::move(message)});
    return Unit{};
  }

  Status note_loss(const std::string& what, const table::RowImage& row) {
    Loss& loss = losses_[what];
    if (++loss.rows > 1) return Unit{};
    loss.example = row.id;
    return draft_.hold(2 * (sizeof(Loss) + what.size() + row.id.size()));
  }

  /// Of the types that one label names and that implement the others, that with the fewest.
  const schema::NodeType* type_of_labels(const std::vector<std::string>& labels) const {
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

  Status add_node(const table::RowImage& row) {
    BRAID_TRY(draft_.hold(3 * sizeof(std::string) + row.id.size()));
    const std::vector<std::string> labels = table::labels_or_type(row);
    const schema::NodeType* const type = type_of_labels(labels);
    nodes_[row.id].type = type;
    if (type == nullptr) {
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
    BRAID_ASSIGN(nodes_[row.id].fits, add_row(*type, row, true));
    return Unit{};
  }

  Status add_edge(const table::RowImage& row) {
    BRAID_TRY(draft_.store().step_row());
    const std::string name = table::labels_or_type(row).front();
    const schema::EdgeType* const type = schema_.edge_type(name);
    if (type == nullptr || type->name != name)
      return report(row, "label",
                    "no edge type has exactly this name; declare it, and rename it later");
    const auto from = nodes_.find(row.src);
    const auto to = nodes_.find(row.dst);
    if (from == nodes_.end() || to == nodes_.end())
      return report(row, "endpoint", "an endpoint is missing");
    if (from->second.type == nullptr || to->second.type == nullptr)
      return Unit{};  // that is reported
    const schema::EdgeType* const pair =
        schema_.table_between(*type, *from->second.type, *to->second.type);
    if (pair == nullptr) {
      return report(row, "endpoint",
                    fmt::format("the edge type lacks the pair {} -> {}; add it",
                                from->second.type->name, to->second.type->name));
    }
    BRAID_TRY(add_row(*pair, row, from->second.fits && to->second.fits));
    return Unit{};
  }

  /// Returns whether the row fits.
  Result<bool> add_row(const schema::RecordType& type, const table::RowImage& row,
                       bool has_endpoints) {
    const std::uint64_t reported = plan_.violation_count;
    table::RowImage typed{row.id, row.src, row.dst, std::vector<Value>(type.properties.size())};
    const Value::Object& properties = table::schemaless_properties(row);
    for (std::size_t i = 0; i < properties.names.size(); ++i)
      BRAID_TRY(add_value(type, row, properties.names[i], properties.values[i], typed));
    if (plan_.violation_count > reported) return false;
    schema::fill_defaults(type, typed.values);
    if (type.is_keyed()) {
      const auto key = table::key_id(type, typed);
      if (!key || *key != row.id) {
        BRAID_TRY(
            report(row, "key", "the @key is not the row's id, which cannot change; use @unique"));
        return false;
      }
    }
    if (!has_endpoints) return false;
    BRAID_TRY(draft_.hold(memory_of(typed)));
    BRAID_ASSIGN(Draft::Row* const entered, draft_.enter(type.id, row.id, std::nullopt));
    entered->after = std::move(typed);
    return true;
  }

  Status add_value(const schema::RecordType& type, const table::RowImage& row,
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
      return report(
          row, "type",
          fmt::format("{} is {}, which is not a value of {}", name, text, to_string(declared)),
          name);
    }
    typed.values[*position] = std::move(converted->value);
    if (converted->is_exact) return Unit{};
    return note_loss(
        fmt::format("the type or precision of {}.{} as {}", type.name, name, to_string(declared)),
        row);
  }

  struct Node {
    const schema::NodeType* type = nullptr;
    bool fits = false;
  };

  Draft& draft_;
  const schema::Schema& schema_;
  SchemaPlan& plan_;
  std::unordered_map<std::string, Node> nodes_;
  std::map<std::string, Loss> losses_;
};

}  // namespace

Status convert_rows(Draft& draft, SchemaPlan& plan) { return Conversion(draft, plan).run(); }

}  // namespace braid::merge
