// SPDX-License-Identifier: Apache-2.0
#include "query/lang/gq/endpoint_types.h"

#include <algorithm>
#include <iterator>
#include <utility>

namespace braid::gq {
namespace {

void insert_table(ir::Tables& tables, TableId table) {
  const auto at = std::lower_bound(tables.begin(), tables.end(), table);
  if (at == tables.end() || *at != table) tables.insert(at, table);
}

}  // namespace

ir::Tables united(const ir::Tables& a, const ir::Tables& b) {
  ir::Tables out;
  std::set_union(a.begin(), a.end(), b.begin(), b.end(), std::back_inserter(out));
  return out;
}

ir::Tables intersected(const ir::Tables& a, const ir::Tables& b) {
  ir::Tables out;
  std::set_intersection(a.begin(), a.end(), b.begin(), b.end(), std::back_inserter(out));
  return out;
}

EdgeSet::EdgeSet(const schema::Schema& schema, ir::Tables tables, bool has_several_hops)
    : schema_(&schema), tables_(std::move(tables)), has_several_hops_(has_several_hops) {
  for (const TableId table : tables_) {
    const schema::EdgeType& edge = *schema.edge_type(table);
    insert_table(sources_, schema.from_type(edge).id);
    insert_table(targets_, schema.to_type(edge).id);
  }
}

ir::Tables EdgeSet::reached(const ir::Tables& from, bool is_along) const {
  ir::Tables out;
  for (const TableId table : tables_) {
    const schema::EdgeType& edge = *schema_->edge_type(table);
    TableId near = schema_->from_type(edge).id;
    TableId far = schema_->to_type(edge).id;
    if (!is_along) std::swap(near, far);
    if (std::binary_search(from.begin(), from.end(), near)) insert_table(out, far);
  }
  if (out.empty() || !has_several_hops_) return out;
  return is_along ? targets_ : sources_;
}

}  // namespace braid::gq
