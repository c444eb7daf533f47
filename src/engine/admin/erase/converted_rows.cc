// SPDX-License-Identifier: Apache-2.0
#include "engine/admin/erase/converted_rows.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "storage/schema/evolution.h"
#include "storage/table/conversion_point.h"
#include "txn/history/branches.h"

namespace braid::engine {
namespace {

/// A commit that shows where a conversion put its rows.
struct ConversionWitness {
  const table::SchemaVersion* conversion;
  history::CommitView view;
  /// Otherwise cleanup has removed the conversion's commit, and this is the head of a branch.
  bool is_exact;
};

Result<std::vector<ConversionWitness>> conversion_witnesses(const history::Store& store,
                                                            const manifest::Root& root) {
  std::vector<ConversionWitness> all;
  for (const auto& [position, version] : root.catalogs->versions()) {
    if (!table::is_conversion(*version)) continue;
    BRAID_ASSIGN(const history::CommitLinks links, history::links_at(store.log, position));
    auto view = history::view_of(store, root, manifest::CommitRef{links.meta.id, position});
    if (view) {
      all.push_back({version.get(), *std::move(view), true});
      continue;
    }
    if (view.error().code() != ErrorCode::history_reclaimed) return view.error();
    for (const manifest::Branch* const branch : root.branches.list()) {
      if (table::conversion_of(*root.catalogs->at(branch->catalog)) != version.get()) continue;
      auto head = history::view_of(store, root, branch->head);
      if (!head && head.error().code() != ErrorCode::history_reclaimed) return head.error();
      if (head) all.push_back({version.get(), *std::move(head), false});
    }
  }
  return all;
}

/// The converted types that have a row with one id.
struct IdHolders {
  std::set<TableId> tables;
  /// Whether `tables` has just the one that the conversion wrote, or none if it wrote none.
  bool is_exact = false;
};

Result<IdHolders> holders_of_id(const ConversionWitness& witness, bool is_edge,
                                const std::string& id) {
  IdHolders holders{{}, witness.is_exact};
  const table::Image& image = witness.view.image;
  for (const schema::TypeRef type : schema::types_of(witness.conversion->catalog->schema())) {
    if (type.is_edge != is_edge || table::type_of(image.schema(), type->id) == nullptr) continue;
    BRAID_ASSIGN(const auto found, image.row(type->id, id));
    if (found && found->stamp == witness.conversion->position) return IdHolders{{type->id}, true};
    if (found) holders.tables.insert(type->id);
  }
  return holders;
}

Error unknown_converted_type(const RowName& written, const std::string& other_type) {
  return Error(ErrorCode::bad_request,
               "the type " + other_type +
                   " has this id too, and the expired history does not show which of the two "
                   "rows was converted from the schemaless one")
      .with("type", written.type)
      .with("id", written.id)
      .with("remedy", "name both rows in one erasure");
}

/// `former` is a candidate of `name` in a schemaless table. `all` has the rows of every name.
Status follow_converted_row(const std::vector<ConversionWitness>& witnesses, const TableRow& former,
                            bool names_a_type, const std::set<TableRow>& all, NamedRow& name) {
  const RowName& written = name.written;
  std::vector<TableRow> copies;
  bool is_meant = false;
  std::string other_type;
  for (const ConversionWitness& witness : witnesses) {
    BRAID_ASSIGN(const IdHolders holders, holders_of_id(witness, written.is_edge, former.second));
    bool has_named = false;
    std::string rival;
    for (const schema::TypeRef type : schema::types_of(witness.conversion->catalog->schema())) {
      if (type.is_edge != written.is_edge) continue;
      const TableRow row{type->id, former.second};
      const bool is_named =
          name.candidates.contains(row) ||
          (!type.is_edge && std::ranges::count(type.node()->interfaces, written.type) > 0);
      if (!holders.tables.contains(type->id)) {
        // It may have been converted to this type and deleted since.
        if (!holders.is_exact && (is_named || !names_a_type)) copies.push_back(row);
        continue;
      }
      has_named = has_named || is_named;
      if (is_named || holders.is_exact) copies.push_back(row);
      if (!is_named && !all.contains(row)) rival = type->name;
      other_type = type->name;
    }
    if (has_named && !rival.empty()) return unknown_converted_type(written, rival);
    is_meant = is_meant || has_named;
  }
  if (is_meant || other_type.empty()) {
    name.candidates.insert(copies.begin(), copies.end());
    return Unit{};
  }
  name.candidates.erase(former);
  if (names_a_type) return Unit{};
  return Error(ErrorCode::bad_request,
               "the row with this id was converted to the type " + other_type)
      .with("type", written.type)
      .with("id", written.id)
      .with("remedy", "name it by its present type");
}

}  // namespace

Status follow_conversions(const history::Store& store, const manifest::Root& root,
                          std::span<NamedRow> names) {
  BRAID_ASSIGN(const auto witnesses, conversion_witnesses(store, root));
  if (witnesses.empty()) return Unit{};
  std::set<TableRow> all;
  for (const NamedRow& name : names) all.insert(name.candidates.begin(), name.candidates.end());
  for (NamedRow& name : names) {
    const TableId former = table::table_before(*witnesses.front().conversion, name.written.is_edge);
    std::set<std::string> ids;  // a key may be written otherwise than its id
    bool names_a_type = false;
    for (const auto& [table, id] : name.candidates) {
      ids.insert(id);
      names_a_type = names_a_type || table != former;
    }
    for (const std::string& id : ids) {
      BRAID_TRY(store.step_row());
      name.candidates.emplace(former, id);
      BRAID_TRY(follow_converted_row(witnesses, {former, id}, names_a_type, all, name));
    }
  }
  return Unit{};
}

}  // namespace braid::engine
