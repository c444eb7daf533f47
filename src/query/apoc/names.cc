// SPDX-License-Identifier: Apache-2.0
// db.labels(), db.relationshipTypes() and db.propertyKeys() in a schemaless graph.
#include <set>

#include "base/env/cap.h"
#include "query/apoc/censuses.h"
#include "query/apoc/procedures.h"
#include "storage/index/secondary.h"

namespace braid::apoc {
namespace {

/// Adds the labels or the property names of one table.
Status add_names_in_use(Routine& call, index::NameSet set, std::set<std::string>& out) {
  constexpr env::Cap kIndexedNamesMax{4096, 2, env::Beyond::kSpills};
  constexpr std::uint64_t kNameBytes = 80;
  const auto add = [&](const std::string& name) -> Status {
    if (out.insert(name).second) BRAID_TRY(call.memory.grow(kNameBytes + name.size()));
    return call.budget.step();
  };
  if (auto& reads = call.graph.context().reads) reads->add_table(set.table);
  const runtime::Source& source = call.source();
  const std::size_t position = runtime::table_position(call.graph.table(set.table).first());
  // The index needs no numbered rows, but it has hidden rows, and lacks those of the statement.
  if (call.graph.changes().of_table(position) == nullptr && !source.image.may_hide(set.table)) {
    BRAID_ASSIGN(const Names names,
                 index::names_in_use(source.image, set, source.indexes, kIndexedNamesMax()));
    for (const std::string& name : names) BRAID_TRY(add(name));
    if (names.size() < kIndexedNamesMax()) return Unit{};
  }
  BRAID_ASSIGN(const auto census, count_rows(call, set.table));
  for (const auto& [labels, group] : census->groups) {
    if (set.of_properties) {
      for (const auto& property : group.properties) BRAID_TRY(add(property.first));
    } else {
      for (const std::string& label : labels) BRAID_TRY(add(label));
    }
  }
  return Unit{};
}

template <bool OfNodes, bool OfEdges>
Status list_names(Routine& call) {
  constexpr bool kOfProperties = OfNodes && OfEdges;
  const schema::Schema& schema = call.graph.schema();
  if (!schema.is_schemaless()) return invalid_argument("the graph has a schema");
  std::set<std::string> names;
  if (OfNodes) BRAID_TRY(add_names_in_use(call, {schema.node_types()[0].id, kOfProperties}, names));
  if (OfEdges) BRAID_TRY(add_names_in_use(call, {schema.edge_types()[0].id, kOfProperties}, names));
  for (const std::string& name : names) BRAID_TRY(call.emit({text_value(name)}));
  return Unit{};
}

}  // namespace

Procedures name_procedures() {
  return {
      define({"schemaless db.labels", {}, 0, {{"label", Type::string}}}, list_names<true, false>),
      define({"schemaless db.relationshipTypes", {}, 0, {{"relationshipType", Type::string}}},
             list_names<false, true>),
      define({"schemaless db.propertyKeys", {}, 0, {{"propertyKey", Type::string}}},
             list_names<true, true>)};
}

}  // namespace braid::apoc
