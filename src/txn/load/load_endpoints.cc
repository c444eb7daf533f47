// SPDX-License-Identifier: Apache-2.0
#include "txn/load/load_endpoints.h"

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "storage/table/edge_tables.h"

namespace braid::write {
namespace {

/// The node types at the ends of the load's edge types that have several tables.
std::set<const schema::RecordType*> candidate_node_types(const LoadRows& rows,
                                                         const schema::Schema& schema) {
  std::set<const schema::RecordType*> types;
  for (const schema::EdgeType& edge : schema.edge_types()) {
    if (edge.table_count == 1 || !rows.types().contains(&edge)) continue;
    for (const schema::EdgeType& table : schema.tables_of(edge))
      types.insert({&schema.from_type(table), &schema.to_type(table)});
  }
  return types;
}

}  // namespace

Status collect_loaded_nodes(const LoadRows& rows, const std::set<const schema::RecordType*>& types,
                            const StepLimits& limits, table::SpillMap& out) {
  return rows.for_each(false, [&](table::RowWrite& node, table::UnknownEndpoints) -> Status {
    BRAID_TRY(limits.poll(node.ordinal));
    const schema::RecordType& type = *node.type;
    if (!types.contains(&type) || (!node.id && !type.is_keyed())) return Unit{};
    const Result<std::string> id = table::id_of(std::move(node));
    return id ? out.set({type.id, *id}) : Unit{};  // building the row reports the error
  });
}

Status resolve_endpoint_types(LoadRows& rows, const table::Image& image,
                              const table::BuildOptions& options, const StepLimits& limits,
                              const table::NodeExists& exists_elsewhere, BadRows* bad_rows) {
  const std::set<const schema::RecordType*> types = candidate_node_types(rows, image.schema());
  BRAID_TRY(limits.progress.begin("finding endpoints", rows.size()));
  table::SpillMap loaded(limits.seed, limits.map_bytes);
  BRAID_TRY(collect_loaded_nodes(rows, types, limits, loaded));
  std::set<TableId> with_stored_rows;
  const std::set<const schema::RecordType*> overwritten = rows.overwritten_types();
  for (const schema::RecordType* type : types) {
    if (options.mode == table::WriteMode::overwrite && overwritten.contains(type)) continue;
    BRAID_ASSIGN(const bool is_empty, image.never_written(type->id));
    if (!is_empty) with_stored_rows.insert(type->id);
  }
  const table::NodeExists exists = [&](TableId nodes, std::string_view id) -> Result<bool> {
    BRAID_ASSIGN(const bool is_loaded, loaded.contains({nodes, id}));
    if (is_loaded) return true;
    if (with_stored_rows.contains(nodes)) {
      BRAID_ASSIGN(const auto stored, image.find(nodes, id));
      if (stored) return true;
    }
    return exists_elsewhere ? exists_elsewhere(nodes, id) : Result<bool>(false);
  };
  std::map<std::size_t, Error> refused;
  const auto choose = [&](const table::RowWrite& edge,
                          table::UnknownEndpoints unknown) -> Result<const schema::EdgeType*> {
    BRAID_TRY(limits.poll(edge.ordinal));
    const schema::EdgeType* const given = image.schema().edge_type(edge.type->id);
    if (bad_rows != nullptr && bad_rows->is_rejected(edge.ordinal)) return given;
    auto chosen =
        table::choose_edge_table(image.schema(), edge, unknown, exists, kAmbiguousEndpointRemedy);
    if (chosen || bad_rows == nullptr || !bad_rows->skips() ||
        chosen.error().detail("row") == nullptr)
      return chosen;
    refused.emplace(edge.ordinal, chosen.error());
    return given;
  };
  BRAID_TRY(rows.assign_edge_tables(choose, options.crew));
  for (const auto& [ordinal, error] : refused) BRAID_TRY(bad_rows->reject(rows, ordinal, error));
  return Unit{};
}

}  // namespace braid::write
