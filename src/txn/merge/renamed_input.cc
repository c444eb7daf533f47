// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/renamed_input.h"

#include <utility>

#include "storage/table/change_builder.h"
#include "txn/merge/draft.h"

namespace braid::merge {

Result<std::set<RowId>> edges_at(const MergeInput& input, const RowId& node) {
  std::set<RowId> found;
  for (const schema::TypeRef type : schema::types_of(input.schema())) {
    for (const state::Direction end : kEdgeEnds) {
      if (!type.is_edge || end_table(input.schema(), type, end) != node.first) continue;
      BRAID_ASSIGN(auto ids, end == state::Direction::kOut ? input.edges_from(type->id, node.second)
                                                           : input.edges_to(type->id, node.second));
      for (std::string& id : ids) found.emplace(type->id, std::move(id));
    }
  }
  return found;
}

Status RenamedInput::rename(const std::map<RowId, std::string>& ids, const Fold& fold) {
  std::map<TableId, std::set<std::string>> affected;
  for (const auto& entry : ids) {
    affected[entry.first.first].insert(entry.first.second);
    BRAID_ASSIGN(const auto edges, edges_at(*this, entry.first));
    for (const RowId& edge : edges) affected[edge.first].insert(edge.second);
  }
  const auto new_id = [&](TableId table, const std::string& id) {
    const auto found = ids.find({table, id});
    return found == ids.end() ? id : found->second;
  };
  for (const schema::TypeRef type : schema::types_of(schema())) {
    std::map<std::string, table::RowImage> moved;
    for (const std::string& id : affected[type->id]) {
      BRAID_ASSIGN(MaybeRow own, row(type->id, id));
      if (!own) continue;
      own->id = new_id(type->id, id);
      if (type.is_edge) {
        own->src = new_id(schema().from_type(*type.edge()).id, own->src);
        own->dst = new_id(schema().to_type(*type.edge()).id, own->dst);
        BRAID_ASSIGN(const auto key, table::key_id(*type.record, *own));
        own->id = key.value_or(own->id);
      }
      if (own->id != id) moved.emplace(id, *std::exchange(own, std::nullopt));
      BRAID_TRY(replace({type->id, id}, std::move(own)));
    }
    for (auto& [earlier_id, own] : moved) {
      const RowId id{type->id, own.id};
      renamed_.push_back({id.first, id.second, earlier_id});
      BRAID_ASSIGN(MaybeRow present, row(id.first, id.second));
      if (present) {
        BRAID_ASSIGN(own, fold(type, earlier_id, *std::move(present), std::move(own)));
      }
      BRAID_TRY(replace(id, std::move(own)));
    }
  }
  return Unit{};
}

Status RenamedInput::replace(const RowId& id, MaybeRow row) {
  MaybeRow& place = rows_[id];
  const bool is_edge = schema().edge_type(id.first) != nullptr;
  if (is_edge && place) {
    leaving_[{id.first, place->src}].erase(id.second);
    arriving_[{id.first, place->dst}].erase(id.second);
  }
  if (is_edge && row) {
    leaving_[{id.first, row->src}].insert(id.second);
    arriving_[{id.first, row->dst}].insert(id.second);
  }
  place = std::move(row);
  return memory_.grow(place ? 2 * memory_of(*place) : 0);
}

Result<MaybeRow> RenamedInput::row(TableId table, const std::string& id) const {
  if (const auto found = rows_.find({table, id}); found != rows_.end()) return found->second;
  return original_.row(table, id);
}

Result<MaybeRow> RenamedInput::brief_row(TableId table, const std::string& id) const {
  return rows_.contains({table, id}) ? row(table, id) : original_.brief_row(table, id);
}

Result<std::vector<std::string>> RenamedInput::with_moved_edges(
    Result<std::vector<std::string>> stored, const EdgeLists& moved, const RowId& node) const {
  BRAID_ASSIGN(std::vector<std::string> ids, std::move(stored));
  std::erase_if(ids, [&](const std::string& id) { return rows_.contains({node.first, id}); });
  if (const auto found = moved.find(node); found != moved.end())
    ids.insert(ids.end(), found->second.begin(), found->second.end());
  return ids;
}

}  // namespace braid::merge
