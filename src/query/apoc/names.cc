// SPDX-License-Identifier: Apache-2.0
// db.labels(), db.relationshipTypes() and db.propertyKeys() in a schemaless graph.
#include <set>

#include "query/apoc/procedures.h"
#include "query/apoc/shape_reader.h"
#include "storage/index/secondary.h"

namespace braid::apoc {
namespace {

/// The labels or the property names of one table.
class NameLister {
 public:
  NameLister(Routine& call, index::NameSet set, std::set<std::string>& out)
      : call_(call), set_(set), table_(call.graph.table(set.table)), out_(out) {}

  Status run() {
    if (auto& reads = call_.graph.context().reads) reads->add_table(set_.table);
    const auto& tables = call_.graph.changes().tables;
    const auto changed = tables.find(runtime::table_position(table_.first()));
    if (changed == tables.end()) {
      BRAID_ASSIGN(const bool is_complete, read_index());
      if (is_complete) return Unit{};
    } else {
      for (const Element row : changed->second.created) BRAID_TRY(read_row(row));
    }
    BRAID_ASSIGN(const ShapeReader shapes, ShapeReader::open(call_, table_, true));
    std::vector<bool> is_read(shapes.count());
    const table::NumberedRows& rows = *table_.shared_rows();
    for (table::RowNumber row = 0; row < rows.end(); ++row) {
      if (!rows.is_live(row)) continue;
      if (const auto shape = shapes.shape_of(table_.element_of(row)); shape < shapes.count()) {
        if (is_read[shape]) continue;
        is_read[shape] = true;
      }
      BRAID_TRY(read_row(table_.element_of(row)));
    }
    return Unit{};
  }

 private:
  Status add(std::string_view name) {
    constexpr std::uint64_t kNameBytes = 80;
    if (out_.insert(std::string(name)).second)
      BRAID_TRY(call_.memory.grow(kNameBytes + name.size()));
    return call_.budget.step();
  }

  Status read_row(Element row) {
    if (call_.graph.changes().is_deleted(row)) return Unit{};
    ++call_.graph.context().counters.rows_scanned;
    if (set_.of_properties) {
      BRAID_ASSIGN(const Datum::Map properties, call_.graph.properties(row));
      for (const auto& [name, value] : properties) BRAID_TRY(add(name));
    } else {
      BRAID_ASSIGN(const auto labels, call_.graph.labels(row));
      for (const std::string_view label : labels) BRAID_TRY(add(label));
    }
    return call_.budget.step();
  }

  /// False if the shapes of all rows must be visited.
  Result<bool> read_index() {
    constexpr std::size_t kNamesMax = 4096;
    const runtime::Source& source = call_.source();
    if (source.image.may_hide(set_.table)) return false;
    BRAID_ASSIGN(const Names names,
                 index::names_in_use(source.image, set_, source.indexes, kNamesMax));
    if (names.size() == kNamesMax) return false;
    for (const std::string& name : names) BRAID_TRY(add(name));
    return true;
  }

  Routine& call_;
  const index::NameSet set_;
  runtime::TableReader& table_;
  std::set<std::string>& out_;
};

template <bool OfNodes, bool OfEdges>
Status list_names(Routine& call) {
  constexpr bool kOfProperties = OfNodes && OfEdges;
  const schema::Schema& schema = call.graph.schema();
  if (!schema.is_schemaless()) return invalid_argument("the graph has a schema");
  std::set<std::string> names;
  if (OfNodes) BRAID_TRY(NameLister(call, {schema.node_types()[0].id, kOfProperties}, names).run());
  if (OfEdges) BRAID_TRY(NameLister(call, {schema.edge_types()[0].id, kOfProperties}, names).run());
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
