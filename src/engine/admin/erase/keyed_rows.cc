// SPDX-License-Identifier: Apache-2.0
// Finds the schemaless rows to erase by their labels and keys. An erasure cannot be undone, so it
// never chooses among several rows.
#include <algorithm>
#include <utility>

#include "engine/admin/erase/erased_entity.h"
#include "engine/core/label_keys.h"

namespace braid::engine {
namespace {

using StoredFits = std::map<std::string, FoundRow>;

/// The rows that the name selects as a key, unless the key is also their id.
std::vector<FoundRow> key_holders(const NamedRow& name, const StoredFits& stored) {
  std::vector<FoundRow> holders;
  for (const auto& [id, row] : stored) {
    if (id != name.written.id) holders.push_back(row);
  }
  return holders;
}

/// `by_id` has the rows that the name selects as an id. `former` is the schemaless table.
Status take_key_holder(NamedRow& name, const StoredFits& stored, const ErasedEntity& by_id,
                       TableId former) {
  const RowName& written = name.written;
  std::vector<FoundRow> rows = key_holders(name, stored);
  const auto is_other_typed_row = [&](const TableRow& row) {
    return row.first != former && by_id.has(row.first, row.second) &&
           std::ranges::count(rows, row.second, &FoundRow::id) == 0;
  };
  if (!stored.contains(written.id) && std::ranges::any_of(name.candidates, is_other_typed_row)) {
    // That row has no other name, so the schemaless rows are only reported.
    for (const FoundRow& row : rows) {
      name.namesakes.emplace_back(TableRow(former, row.id),
                                  RowName{std::string(kAnyLabel), row.id, written.is_edge});
    }
    return Unit{};
  }
  if (const auto same_id = stored.find(written.id); same_id != stored.end()) {
    rows.insert(rows.begin() + 1, same_id->second);
  } else if (by_id.has(former, written.id)) {
    rows.insert(rows.begin() + 1, {RowFit::kId, written.id});
  }
  if (rows.size() > 1) return ambiguous_name(written, rows);
  for (const TableRow& row : std::exchange(name.candidates, {}))
    name.candidates.emplace(row.first, rows.front().id);
  name.is_key = true;
  return Unit{};
}

}  // namespace

Status follow_keys(const history::Store& store, const manifest::Root& root,
                   std::span<NamedRow> names) {
  std::vector<const schema::Schema*> schemas;
  for (const auto& [position, version] : root.catalogs->versions()) {
    if (version->catalog->schema().is_schemaless()) schemas.push_back(&version->catalog->schema());
  }
  if (schemas.empty()) return Unit{};
  std::vector<RowName> written;
  for (const NamedRow& name : names) written.push_back(name.written);
  BRAID_ASSIGN(const auto stored, find_stored_rows(store, root, schemas, written));
  std::vector<NamedRow> keyed;
  for (std::size_t i = 0; i < names.size(); ++i) {
    if (!key_holders(names[i], stored[i]).empty()) keyed.push_back(names[i]);
  }
  ErasedEntity by_id;
  if (!keyed.empty()) {
    BRAID_ASSIGN(by_id, find_entity(store, root, keyed));
  }
  for (std::size_t i = 0; i < names.size(); ++i) {
    const TableId former = schemaless_table(*schemas.front(), written[i].is_edge).id;
    if (!key_holders(names[i], stored[i]).empty()) {
      BRAID_TRY(take_key_holder(names[i], stored[i], by_id, former));
    } else if (!stored[i].empty()) {
      std::vector<std::string> warnings;
      warn_of_label(written[i], stored[i].begin()->second, warnings);
      if (!warnings.empty()) names[i].other_label = {{former, written[i].id}, warnings.front()};
    }
  }
  return Unit{};
}

std::vector<std::string> label_warnings(const ErasedEntity& entity,
                                        std::span<const NamedRow> names) {
  std::vector<std::string> warnings;
  for (const NamedRow& name : names) {
    if (!name.other_label) continue;
    const TableRow& former = name.other_label->first;
    // After a conversion, the name may be that of the row's type.
    const auto is_typed_row = [&](const TableRow& row) {
      return row.first != former.first && entity.has(row.first, row.second);
    };
    if (entity.has(former.first, former.second) &&
        std::ranges::none_of(name.candidates, is_typed_row))
      warnings.push_back(name.other_label->second);
  }
  return warnings;
}

}  // namespace braid::engine
