// SPDX-License-Identifier: Apache-2.0
#include "txn/projection/lineage.h"

#include <array>
#include <deque>
#include <map>
#include <set>
#include <utility>

#include "storage/schema/evolution.h"
#include "storage/table/conversion_point.h"
#include "txn/commit/committed_rows.h"
#include "txn/history/feed.h"
#include "txn/history/history.h"
#include "txn/projection/audit.h"

namespace braid::projection {
namespace {

/// What a commit did to the id in each table. Nullopt: the file that would tell is gone.
using ChangesById = std::map<TableId, std::optional<table::ChangeKind>>;

/// A commit, on any branch, that wrote the id in some table.
struct RowWrite {
  AuditEntry entry;
  manifest::CommitMeta meta;
  ChangesById changes;
  std::optional<commit::MergeSource> merge;
};

/// A first-parent history, and the tables that hold the row there.
struct RowOrigin {
  manifest::Branch branch;
  std::set<TableId> tables;
  std::optional<CommitId> merged_by;
};

Result<ChangesById> changes_to(const history::Store& store, const manifest::Root& root,
                               const LoggedWrite& write, Position catalog, const RowName& row) {
  const auto schema = root.catalogs->at(catalog)->schema();
  ChangesById changes;
  if (write.commit.meta && commit::is_reduced(write.record, state::SectionTag::changes)) {
    for (const manifest::TableCounts& counts : write.commit.meta->tables)
      changes.try_emplace(counts.table);
    return changes;
  }
  for (const table::Pin& pin : write.commit.pins) {
    if (!pin.may_have(row.id) || (schema->edge_type(pin.table) != nullptr) != row.is_edge) continue;
    if (!root.layers->names(pin.object)) {
      changes.try_emplace(pin.table);
      continue;
    }
    BRAID_ASSIGN(const auto fragment, commit::open_pinned(pin, schema, store.fragments));
    BRAID_ASSIGN(const auto place, fragment->find(row.id));
    if (!place) continue;
    BRAID_ASSIGN(const table::FragmentRow stored, fragment->read(*place));
    changes[pin.table] = table::kind_of(stored);
  }
  BRAID_ASSIGN(const table::ChangeSet rows, commit::inline_rows_of(write.record, *schema));
  for (const table::TableChanges& written : rows.tables) {
    for (const table::RowChange& change : written.rows) {
      if (change.row.id == row.id) changes[written.table] = change.kind;
    }
  }
  return changes;
}

/// Two branches that add the same type give it different ids.
RowOrigin merged_origin(const manifest::Root& root, const RowWrite& write,
                        const manifest::Branch& source, TableId table) {
  RowOrigin origin{source, {table}, write.meta.id};
  const auto theirs = schema::types_of(root.catalogs->schema_at(source.catalog));
  const auto ours = schema::types_of(root.catalogs->schema_at(write.meta.catalog));
  const schema::Pairing pairing = schema::pair_types(theirs, ours);
  for (std::size_t i = 0; i < ours.size(); ++i) {
    const auto counterpart = pairing[i];
    if (ours[i]->id == table && counterpart) origin.tables.insert(theirs[*counterpart]->id);
  }
  return origin;
}

/// Whether it is a conversion, or stores the default of a property that was absent or optional.
bool may_change_rows(const table::SchemaVersion& version) {
  if (version.previous == nullptr) return false;
  for (const schema::TypeRef type : schema::types_of(version.catalog->schema())) {
    const auto* const before = table::type_of(version.previous->catalog->schema(), type->id);
    for (const schema::Property& property : type->properties) {
      if (before == nullptr || property.default_value.is_null()) continue;
      const schema::Property* const was = before->property(property.id);
      if (was == nullptr || was->type.nullable) return true;
    }
  }
  return table::is_conversion(version);
}

RowChange::Kind public_kind(table::ChangeKind kind) {
  if (kind == table::ChangeKind::insert) return RowChange::Kind::kInserted;
  return kind == table::ChangeKind::update ? RowChange::Kind::kUpdated : RowChange::Kind::kDeleted;
}

/// Follows the start's history, then the source of each merge that wrote the row, oldest first.
Lineage trace_writes(const manifest::Root& root, std::vector<RowWrite> writes, RowOrigin start) {
  Lineage lineage;
  std::deque<RowOrigin> origins{std::move(start)};
  for (; !origins.empty(); origins.pop_front()) {
    const RowOrigin& origin = origins.front();
    for (RowWrite& write : writes) {
      if (!history::is_in_history(origin.branch, write.meta, write.entry.position)) continue;
      for (const TableId table : origin.tables) {
        const auto change = write.changes.extract(table);
        if (change.empty()) continue;
        if (const auto kind = change.mapped()) {
          lineage.entries.push_back({write.entry, public_kind(*kind), origin.merged_by});
          if (write.merge) origins.push_back(merged_origin(root, write, write.merge->fork, table));
          const table::SchemaVersion& version = *root.catalogs->at(write.meta.catalog);
          if (version.position == write.entry.position && table::is_conversion(version)) {
            const bool is_edge = version.catalog->schema().edge_type(table) != nullptr;
            origins.push_back(
                {origin.branch, {table::table_before(version, is_edge)}, origin.merged_by});
          }
        } else {
          lineage.is_truncated = true;
        }
      }
    }
  }
  std::ranges::stable_sort(lineage.entries, std::greater<>(),
                           [](const Lineage::Entry& entry) { return entry.write.position; });
  return lineage;
}

}  // namespace

Result<LogIndex::Keys> LineageProjection::keys_of(const manifest::Root& root,
                                                  const LoggedWrite& write) const {
  Keys keys;
  // A schema change may store rows again, to index them, without changing them.
  if (!write.commit.meta || (write.commit.batch.operations.front().surface == "schema apply" &&
                             !may_change_rows(*root.catalogs->at(write.commit.meta->catalog))))
    return keys;
  if (commit::is_reduced(write.record, state::SectionTag::changes))
    return Keys{number_key(KeyKind::kBulkWrite, 0)};
  if (!write.commit.pins.empty()) keys.push_back(number_key(KeyKind::kBulkWrite, 0));
  const schema::Schema& schema = root.catalogs->schema_at(write.commit.meta->catalog);
  BRAID_ASSIGN(const table::ChangeSet rows, commit::inline_rows_of(write.record, schema));
  for (const table::TableChanges& written : rows.tables) {
    for (const table::RowChange& change : written.rows)
      keys.push_back(text_key(KeyKind::kRow, change.row.id));
  }
  return keys;
}

Result<Lineage> LineageProjection::read(const manifest::Root& root, const manifest::Branch& branch,
                                        const RowName& row) const {
  BRAID_ASSIGN(const std::vector<TableId> tables,
               history::tables_named(root.catalogs->schema_at(branch.catalog), row));
  RowOrigin start{branch, {tables.begin(), tables.end()}, {}};
  std::vector<RowWrite> writes;
  const std::array ranges{only(text_key(KeyKind::kRow, row.id)),
                          only(number_key(KeyKind::kBulkWrite, 0))};
  BRAID_TRY(find(root, ranges, Match::kAny, [&](const LoggedWrite& write) -> Result<bool> {
    const auto& meta = write.commit.meta;
    if (!meta) return true;
    BRAID_ASSIGN(ChangesById changes, changes_to(store_, root, write, meta->catalog, row));
    if (changes.empty()) return true;
    writes.push_back({audit_entry(store_, write), *meta, std::move(changes), {}});
    if (write.commit.transaction) writes.back().merge = write.commit.transaction->revision.merge;
    return true;
  }));
  return trace_writes(root, std::move(writes), std::move(start));
}

}  // namespace braid::projection
