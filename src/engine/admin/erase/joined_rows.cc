// SPDX-License-Identifier: Apache-2.0
// Follows the rows to erase across joins, which gave them other ids.
#include <map>
#include <utility>

#include "base/value/derived_id.h"
#include "engine/admin/erase/erased_entity.h"
#include "storage/manifest/hidden_branch.h"
#include "storage/schema/evolution.h"
#include "storage/state/registry.h"

namespace braid::engine {
namespace {

/// A generated id is never used again, but another entity can take any other id that a join freed.
Result<bool> is_same_entity(const history::Store& store, const commit::JoinedRow& pair,
                            bool is_named_by_earlier_id) {
  if (pair.is_named) return false;
  if (Ulid::parse(pair.earlier_id) && !columnar::DerivedId::parse(pair.earlier_id)) return true;
  if (is_named_by_earlier_id) return false;
  const auto root = store.roots.get();
  for (const manifest::Branch* const branch : root->branches.list()) {
    if (manifest::is_merge_reference(branch->name)) continue;
    const table::Image image = history::image_of(store, root, *branch);
    const bool is_converted =
        !image.schema().is_schemaless() && table::type_of(image.schema(), pair.table) == nullptr;
    for (const schema::TypeRef type : schema::types_of(image.schema())) {
      if (type->id != pair.table && !is_converted) continue;
      BRAID_ASSIGN(const auto found, image.find(type->id, pair.earlier_id));
      if (found) return false;
    }
  }
  return true;
}

Status add_joined_ids(const history::Store& store,
                      const std::multimap<TableRow, commit::JoinedRow>& pairs, NamedRow& name) {
  std::vector<TableRow> pending(name.candidates.begin(), name.candidates.end());
  std::set<TableId> tables;  // a merge or a conversion may have put the row into another table
  for (const TableRow& row : pending) tables.insert(row.first);
  while (!pending.empty()) {
    const TableRow row = std::move(pending.back());
    pending.pop_back();
    for (auto [at, end] = pairs.equal_range(row); at != end; ++at) {
      const bool is_earlier = at->second.earlier_id == row.second;
      const std::string& other = is_earlier ? at->second.id : at->second.earlier_id;
      BRAID_ASSIGN(const bool is_same, is_same_entity(store, at->second, is_earlier));
      if (!is_same) {
        name.namesakes.emplace_back(TableRow(row.first, other),
                                    RowName{name.written.type, other, name.written.is_edge});
        continue;
      }
      for (const TableId table : tables) {
        if (name.candidates.emplace(table, other).second) pending.emplace_back(table, other);
      }
    }
  }
  return Unit{};
}

}  // namespace

Status follow_joined_ids(const history::Store& store, const manifest::Root& root,
                         std::span<NamedRow> names) {
  std::multimap<TableRow, commit::JoinedRow> pairs;
  const auto collect = [&](const log::Record& record) -> Status {
    BRAID_ASSIGN(const auto rows, commit::joined_rows_of(record));
    for (const commit::JoinedRow& row : rows) {
      pairs.emplace(TableRow(row.table, row.id), row);
      pairs.emplace(TableRow(row.table, row.earlier_id), row);
    }
    return Unit{};
  };
  BRAID_TRY(store.log.read(store.log.first(), root.position, collect));
  for (NamedRow& name : names) BRAID_TRY(add_joined_ids(store, pairs, name));
  return Unit{};
}

}  // namespace braid::engine
