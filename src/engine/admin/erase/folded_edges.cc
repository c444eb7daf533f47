// SPDX-License-Identifier: Apache-2.0
#include "engine/admin/erase/folded_edges.h"

#include <algorithm>
#include <functional>
#include <optional>
#include <set>
#include <utility>

#include "base/value/value_codec.h"
#include "storage/table/schemaless_row.h"
#include "txn/history/branches.h"

namespace braid::engine {
namespace {

bool is_or_became(const std::string& node, const std::string& survivor,
                  const std::vector<AbsorbedNode>& absorbed) {
  return node == survivor || std::ranges::count(absorbed, node, &AbsorbedNode::id) > 0;
}

std::string node_after(table::CommitPlace origin, const std::string& node,
                       const std::vector<AbsorbedNode>& absorbed) {
  for (const AbsorbedNode& each : absorbed) {
    if (each.origin == origin && each.id == node) return each.survivor;
  }
  return node;
}

/// The versions before and after a commit, unless one has expired.
Result<std::vector<history::CommitView>> views_around(const history::Store& store,
                                                      const manifest::Root& root, Position commit) {
  BRAID_ASSIGN(const history::CommitLinks links, history::links_at(store, commit));
  std::vector<history::CommitView> views;
  for (const history::Revision& revision :
       {links.first_parent(), history::Revision(manifest::CommitRef{links.meta.id, commit})}) {
    auto view = history::view_of(store, root, revision);
    if (!view && view.error().kind() != ErrorKind::kGone &&
        view.error().code() != ErrorCode::not_found)
      return view.error();
    if (!view) return std::vector<history::CommitView>();
    views.push_back(*std::move(view));
  }
  return views;
}

/// Whether the commit has removed the edge `id`, and left one of `kept` in its place.
Result<bool> is_folded_into(const std::set<std::string>& kept, const std::string& id,
                            const FoldingEdge& edge, table::CommitPlace origin,
                            std::span<const history::CommitView> views) {
  const TableId table = edge.type->id;
  const schema::RecordType* const type = table::type_of(views[1].image.schema(), table);
  if (type == nullptr || table::type_of(views[0].image.schema(), table) == nullptr) return false;
  BRAID_ASSIGN(const auto before, views[0].image.row(table, id));
  BRAID_ASSIGN(const auto after, views[1].image.find(table, id));
  if (!before || after) return false;
  for (const std::string& kept_id : kept) {
    BRAID_ASSIGN(const auto heir, views[1].image.row(table, kept_id));
    const auto is_same = [&](const schema::Member& member) {
      return member.kind != schema::Member::Kind::property ||
             columnar::same_value(before->row.values[member.property],
                                  heir->row.values[member.property]);
    };
    if (heir && heir->row.src == node_after(origin, before->row.src, edge.at_source) &&
        heir->row.dst == node_after(origin, before->row.dst, edge.at_target) &&
        std::ranges::all_of(type->key, is_same))
      return true;
  }
  return false;
}

}  // namespace

bool is_whole_edge(schema::TypeRef type, const table::RowImage& row) {
  return type.is_edge && !row.src.empty() &&
         (!type->is_schemaless || !std::ranges::all_of(row.values, &Value::is_null));
}

Result<std::vector<FoldedEdge>> find_folded_edges(
    const history::Store& store, const manifest::Root& root, const FoldingEdge& edge,
    std::span<const table::RowImage* const> versions) {
  std::set<std::string> parallel;
  for (const table::RowImage* const row : versions) {
    if (row->id != edge.row.id && is_or_became(row->src, edge.row.src, edge.at_source) &&
        is_or_became(row->dst, edge.row.dst, edge.at_target) &&
        (!edge.type->is_schemaless ||
         table::labels_or_type(*row) == table::labels_or_type(edge.row)))
      parallel.insert(row->id);
  }
  // Newest first, because an edge that is folded may have taken in others before.
  std::set<std::pair<Position, table::CommitPlace>, std::greater<>> origins;
  for (const auto* const end : {&edge.at_source, &edge.at_target}) {
    for (const AbsorbedNode& node : *end) origins.emplace(node.origin.position, node.origin);
  }
  std::vector<FoldedEdge> found;
  std::set<std::string> kept{edge.row.id};
  for (const auto& [position, origin] : origins) {
    if (parallel.empty()) break;
    BRAID_ASSIGN(const auto views, views_around(store, root, position));
    for (const std::string& id : parallel) {
      BRAID_TRY(store.step_row());
      if (views.empty()) {
        found.push_back({id, origin, false});
        continue;
      }
      BRAID_ASSIGN(const bool is_folded, is_folded_into(kept, id, edge, origin, views));
      if (!is_folded) continue;
      found.push_back({id, origin, true});
      kept.insert(id);
    }
  }
  return found;
}

}  // namespace braid::engine
