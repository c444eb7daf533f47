// SPDX-License-Identifier: Apache-2.0
#include "engine/admin/erase/pattern_rows.h"

#include "storage/schema/evolution.h"

namespace braid::engine {

void PatternRows::add(TableId table, std::string_view id) {
  const auto derived = columnar::DerivedId::parse(id);
  if (derived && derived->rows > 1) patterns_[derived->hash].emplace(table, id);
}

std::vector<RowName> PatternRows::left_over(const ErasedEntity& erased,
                                            const manifest::Root& root) const {
  std::map<TableId, schema::TypeRef> types;
  for (const auto& [position, version] : root.catalogs->versions()) {
    for (const schema::TypeRef type : schema::types_of(version->catalog->schema()))
      types[type->id] = type;
  }
  std::vector<RowName> names;
  for (const auto& [hash, rows] : patterns_) {
    std::map<std::string_view, TableId> kept;  // a converted row is in two tables
    for (const auto& [table, id] : rows) {
      if (!erased.has(table, id)) kept[id] = table;
    }
    if (kept.size() >= columnar::DerivedId::parse(rows.begin()->second)->rows) continue;
    for (const auto& [id, table] : kept)
      names.push_back({types.at(table)->name, std::string(id), types.at(table).is_edge});
  }
  return names;
}

}  // namespace braid::engine
