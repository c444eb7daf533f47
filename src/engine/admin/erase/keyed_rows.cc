// SPDX-License-Identifier: Apache-2.0
// Finds the schemaless rows to erase by their labels and keys. An erasure cannot be undone, so it
// never chooses among several rows, and never takes a row that did not have the label.
#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/util/quoting.h"
#include "base/util/references.h"
#include "engine/admin/erase/erased_entity.h"
#include "engine/core/label_keys.h"
#include "storage/table/conversion_point.h"
#include "txn/history/feed.h"

namespace braid::engine {
namespace {

using StoredFits = std::map<std::string, FoundRow>;

/// The rows that the name selects as a key, unless the key is also their id.
std::vector<FoundRow> key_holders(const NamedRow& name, const StoredFits& stored) {
  std::vector<FoundRow> holders;
  for (const auto& [id, row] : stored) {
    if (id != name.written.id && row.fit != RowFit::kNone) holders.push_back(row);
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
  if (name.has_label.value_or(false)) {
    rows.insert(rows.begin() + 1, stored.at(written.id));
  } else if (std::ranges::any_of(name.candidates, is_other_typed_row)) {
    // That row has no other name, so the schemaless rows are only reported.
    for (const FoundRow& row : rows) {
      name.namesakes.emplace_back(TableRow(former, row.id),
                                  RowName{std::string(kAnyLabel), row.id, written.is_edge});
    }
    return Unit{};
  }
  if (rows.size() > 1) return ambiguous_name(written, rows);
  for (const TableRow& row : std::exchange(name.candidates, {}))
    name.candidates.emplace(row.first, rows.front().id);
  name.is_key = true;
  name.has_label = true;
  return Unit{};
}

/// The last schemaless commit of each branch and tag.
Result<std::set<std::string>> schemaless_heads(const history::Store& store,
                                               const manifest::Root& root) {
  std::set<std::string> heads;
  for (const manifest::Branch* const branch : root.branches.list()) {
    history::Revision head = branch->head;
    if (const auto* const conversion = table::conversion_of(*root.catalogs->at(branch->catalog))) {
      BRAID_ASSIGN(const auto links, history::links_at(store, conversion->position));
      head = links.first_parent();
    }
    if (head) heads.insert(head->id.to_string());
  }
  return heads;
}

/// All versions with one id are erased together. They may be those of several rows, because two
/// branches can give out one id, and a new row can take the id of a deleted one.
Status refuse_shared_id(const history::Store& store, const manifest::Root& root,
                        const RowName& name, const std::string& id) {
  const LabelKeys keys(name.type, name.is_edge);
  // For the first known commit of each row, whether the row has had the label since.
  std::map<Position, bool> has_had_label;
  BRAID_ASSIGN(const auto heads, schemaless_heads(store, root));
  for (const std::string& head : heads) {
    BRAID_ASSIGN(
        const RowHistory past,
        history::row_history(store, root, {name.type, id, name.is_edge}, {.revision = head}));
    bool* fits = nullptr;
    for (auto at = past.entries.rbegin(); at != past.entries.rend(); ++at) {
      const RowDiff& change = at->change;
      if (change.kind == RowChange::Kind::kDeleted) fits = nullptr;
      if (!change.after) continue;
      if (fits == nullptr) fits = &has_had_label[at->commit.position];
      *fits = *fits || keys.fits(name.is_edge ? std::span(&change.type, 1) : change.after->labels);
    }
  }
  if (std::ranges::all_of(has_had_label, [](const auto& row) { return row.second; })) return Unit{};
  return Error(ErrorCode::bad_request,
               fmt::format("on some branch or in the past, the id \"{}\" also belongs to a row "
                           "that is not a {}, which would be erased too",
                           base::excerpt(id, 60), base::excerpt(name.type, 60)))
      .with("type", name.type)
      .with("id", name.id)
      .with("remedy",
            fmt::format("to erase all rows with this id, give {} <= '{}'> <= '{}'>; to keep the "
                        "other row, first copy it to a new one"_refs,
                        name.is_edge ? "<edge>"_refs : "<node>"_refs, kAnyLabel,
                        base::hint_name(id, "ID")));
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
    NamedRow& name = names[i];
    const TableId former = schemaless_table(*schemas.front(), name.written.is_edge).id;
    if (const auto same_id = stored[i].find(name.written.id); same_id != stored[i].end())
      name.has_label = same_id->second.fit != RowFit::kNone;
    if (LabelKeys(name.written.type, name.written.is_edge).is_any()) name.has_label = true;
    if (!key_holders(name, stored[i]).empty())
      BRAID_TRY(take_key_holder(name, stored[i], by_id, former));
    if (!name.has_label.value_or(true)) name.candidates.erase({former, name.written.id});
    for (const auto& [id, row] : stored[i]) {
      if (row.has_other_label && name.candidates.contains({former, id}))
        BRAID_TRY(refuse_shared_id(store, root, name.written, id));
    }
  }
  return Unit{};
}

}  // namespace braid::engine
