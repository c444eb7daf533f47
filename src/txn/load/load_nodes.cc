// SPDX-License-Identifier: Apache-2.0
#include "txn/load/load_nodes.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "base/env/cap.h"
#include "base/util/ascii.h"
#include "formats/input/tabular/cell_value.h"
#include "formats/input/tabular/mapping/cells.h"
#include "formats/input/tabular/row_mapper.h"
#include "storage/schema/schemaless.h"
#include "txn/load/load_endpoints.h"

namespace braid::write {
namespace {

/// The value whose key text is `id`.
std::optional<Value> value_of_id(const std::string& id, const columnar::PropertyType& type) {
  using Kind = tabular::Cell::Kind;
  load::Warnings unused;
  Value value;
  const tabular::Cell cell{.kind = tabular::is_plain_integer(id) ? Kind::kJson : Kind::kString,
                           .text = id};
  if (tabular::read_cell(cell, {}, type, 0, unused, value)) return std::nullopt;
  return value;
}

/// Whether a column is renamed to an endpoint in this ID space, as in :START_ID(User).
bool names_space(const InputOptions& options, const std::string& space) {
  const std::string suffix = "_ID(" + space + ')';
  return std::ranges::any_of(options.rename,
                             [&](const auto& names) { return names.second.ends_with(suffix); });
}

class NodeCreator {
 public:
  NodeCreator(const LoadTarget& target, const table::Image& image)
      : target_(target), image_(image), loaded_(target.limits.seed, target.limits.map_bytes) {}

  Status run(const std::map<std::size_t, InputOptions>& sources) {
    LoadRows& rows = target_.rows;
    BRAID_TRY(target_.limits.progress.begin("creating nodes", rows.size()));
    BRAID_TRY(collect_loaded_nodes(rows, rows.types(), target_.limits, loaded_));
    BRAID_TRY(
        rows.for_each(true, [&](table::RowWrite& edge, table::UnknownEndpoints unknown) -> Status {
          const auto source = sources.find(rows.file_of(edge.ordinal));
          if (source == sources.end()) return Unit{};
          BRAID_TRY(target_.limits.poll(edge.ordinal));
          BRAID_ASSIGN(const bool is_bad,
                       target_.bad_rows.foreign_keys().is_of_bad_row(rows, edge.ordinal));
          if (is_bad) return Unit{};
          if (source->first != file_ || created_.size_bytes() >= kCreatedBytesMax())
            BRAID_TRY(flush());
          file_ = source->first;
          Status added = add_endpoint(edge, true, unknown.source, source->second);
          if (added) added = add_endpoint(edge, false, unknown.target, source->second);
          return added ? added : rows.locate(added.error().with("row", edge.ordinal));
        }));
    return flush();
  }

 private:
  static constexpr env::Cap kCreatedBytesMax{std::size_t{1} << 20U, 200, env::Beyond::kSpills};

  Status flush() {
    target_.rows.resume_file(file_);
    return target_.rows.add(std::exchange(created_, {}).take(), target_.crew);
  }

  static Error cannot_create(const std::string& id, std::string_view cause, std::string remedy) {
    return Error(ErrorCode::type_error,
                 fmt::format("cannot create the node \"{}\": {}", tabular::excerpt_of(id), cause))
        .with("remedy", std::move(remedy));
  }

  Result<bool> exists(TableId table, const std::string& id) {
    BRAID_ASSIGN(const bool is_loaded, loaded_.contains({table, id}));
    if (is_loaded) return true;
    BRAID_ASSIGN(const bool is_bad, target_.bad_rows.has_node(table, id));
    if (is_bad) return true;
    BRAID_ASSIGN(const auto stored, image_.find(table, id));
    return stored.has_value();
  }

  Status add_endpoint(const table::RowWrite& edge, bool is_source, bool is_unknown,
                      const InputOptions& options) {
    const schema::Schema& schema = target_.schema;
    const schema::EdgeType& given = *schema.edge_type(edge.type->id);
    const schema::NodeType& type = is_source ? schema.from_type(given) : schema.to_type(given);
    const std::string& id = is_source ? edge.src : edge.dst;
    bool is_ambiguous = false;
    for (const schema::EdgeType& pair : schema.tables_of(given)) {
      if (!is_unknown && pair.id != given.id) continue;
      const TableId nodes = (is_source ? schema.from_type(pair) : schema.to_type(pair)).id;
      BRAID_ASSIGN(const bool is_present, exists(nodes, id));
      if (is_present) return Unit{};
      is_ambiguous = is_ambiguous || nodes != type.id;
    }
    if (is_ambiguous)
      return cannot_create(id, "several node types are possible",
                           std::string(kAmbiguousEndpointRemedy));
    load::LoadRow node;
    node.node_type = &type;
    node.id = id;
    BRAID_TRY(assign_values(id, is_source ? options.from_type : options.to_type, options, node));
    BRAID_TRY(loaded_.set({type.id, id}));
    created_.add(
        node, target_.options.skip_bad_rows ? std::optional<std::string_view>("") : std::nullopt);
    return Unit{};
  }

  Status assign_values(const std::string& id, const std::string& label, const InputOptions& options,
                       load::LoadRow& node) {
    const schema::RecordType& type = node.type();
    if (type.is_schemaless) {
      // An ID space is a prefix of the id, but not of the property.
      const std::string prefix =
          (names_space(options, label) ? label : tabular::inferred_space(label)) + ':';
      const std::string given =
          id.substr(!label.empty() && id.starts_with(prefix) ? prefix.size() : 0);
      columnar::PropertyType held;
      if (tabular::is_plain_integer(given)) held.kind = columnar::ScalarKind::i64;
      node.assigned.emplace_back(schema::kLabelsProperty,
                                 Value::List(1, Value(label.empty() ? "Node" : label)));
      node.assigned.emplace_back(
          schema::kPropertiesProperty,
          Value::Object{{"id"}, Value::List(1, value_of_id(given, held).value_or(Value(given)))});
      return Unit{};
    }
    if (type.key.size() > 1)
      return cannot_create(id, type.name + " has a composite key", "load the nodes from a file");
    for (std::size_t i = 0; i < type.properties.size(); ++i) {
      const schema::Property& property = type.properties[i];
      const NodeKind* const kind = kinds_.find(type.name);
      const bool is_planned = kind != nullptr && kind->key == std::vector{property.name};
      if (is_planned || (type.is_keyed() && type.key.front().property == i)) {
        const std::size_t begin =
            is_planned && id.starts_with(kind->prefix) ? kind->prefix.size() : 0;
        std::optional<Value> key = value_of_id(id.substr(begin), property.type);
        if (!key)
          return cannot_create(id, "it is not a valid key of " + type.name, "correct the endpoint");
        node.assigned.emplace_back(i, *std::move(key));
      } else if (!property.type.nullable && property.default_value.is_null()) {
        return cannot_create(id, fmt::format("{}.{} is required", type.name, property.name),
                             "make the property optional with '?', or load the nodes from a file");
      }
    }
    return Unit{};
  }

  const LoadTarget& target_;
  const table::Image& image_;
  const schema::Bindings kinds_{target_.schema, target_.planned.plan};
  /// Includes the new nodes.
  table::SpillMap loaded_;
  /// New nodes that are not yet among the rows, and the source that first names them.
  load::BlockBuilder created_;
  std::size_t file_ = 0;
};

}  // namespace

Status create_missing_nodes(const LoadTarget& target, const table::Image& image,
                            const std::map<std::size_t, InputOptions>& sources) {
  return NodeCreator(target, image).run(sources);
}

Result<bool> has_node_with_prefix(const table::Image& image, const std::string& prefix) {
  bool found = false;
  const auto take_first = [&](const table::StoredRow& stored) {
    found = stored.row.id.starts_with(prefix);
    return base::Visit::kStop;
  };
  BRAID_TRY(image.scan_until(image.schema().node_types().front().id, take_first, prefix));
  return found;
}

}  // namespace braid::write
