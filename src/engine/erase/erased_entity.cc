// SPDX-License-Identifier: Apache-2.0
#include "engine/erase/erased_entity.h"

#include <algorithm>
#include <utility>

#include "commit/record.h"
#include "manifest/commit_meta.h"
#include "schema/evolution.h"
#include "state/keys.h"

namespace braid::engine {
namespace {

/// A former name selects a type only if no branch or tag has that type any more.
std::set<TableId> tables_to_erase_from(const manifest::Root& root, const RowName& name) {
  const auto is_named = [&](const schema::TypeRef& type) {
    return type.is_edge == name.is_edge && (type->is_schemaless || type->name == name.type);
  };
  std::set<TableId> named;
  std::set<TableId> current;
  for (const manifest::Branch* const branch : root.branches.list()) {
    for (const schema::TypeRef type : schema::types_of(root.catalogs->schema_at(branch->catalog))) {
      current.insert(type->id);
      if (is_named(type)) named.insert(type->id);
    }
  }
  for (const auto& [position, version] : root.catalogs->versions()) {
    for (const schema::TypeRef type : schema::types_of(version->catalog->schema())) {
      if (is_named(type) && !current.contains(type->id)) named.insert(type->id);
    }
  }
  return named;
}

class EntityFinder {
 public:
  EntityFinder(const history::Store& store, const manifest::Root& root, const RowName& name,
               std::set<TableId> named)
      : store_(store), root_(root), name_(name), entity_{name.id} {
    entity_.named = std::move(named);
    for (const TableId table : entity_.named) entity_.rows[table];
    for (const auto& [position, version] : root.catalogs->versions()) {
      const schema::Schema& schema = version->catalog->schema();
      for (const schema::EdgeType& edge : schema.edge_types()) {
        if (entity_.named.contains(schema.from_type(edge).id))
          entity_.incident.emplace(edge.id, state::Direction::kOut);
        if (entity_.named.contains(schema.to_type(edge).id))
          entity_.incident.emplace(edge.id, state::Direction::kIn);
      }
    }
    for (const auto& [table, direction] : entity_.incident) entity_.rows[table];
  }

  Result<ErasedEntity> run() && {
    BRAID_TRY(store_.log.read(store_.log.first(), root_.position,
                              [&](const log::Record& record) { return search_record(record); }));
    BRAID_TRY(search_unique_values());
    BRAID_ASSIGN(auto files, candidate_files());
    for (const auto& [object, file] : files) BRAID_TRY(search_file(file));
    // Only now are all edges known: a version in this file may have other endpoints.
    for (auto& [object, file] : files) {
      BRAID_TRY(find_ordinals(file));
      if (!file.ordinals.empty()) entity_.files.push_back(std::move(file));
    }
    for (const auto& [table, ids] : entity_.rows)
      (entity_.named.contains(table) && !name_.is_edge ? entity_.nodes : entity_.edges) +=
          ids.size();
    return std::move(entity_);
  }

 private:
  void note_id(TableId table, std::string_view id) {
    if (id == name_.id && entity_.named.contains(table)) entity_.rows[table].emplace(id);
  }

  void note_row(TableId table, const table::RowImage& row) {
    note_id(table, row.id);
    if (entity_.is_endpoint(table, state::Direction::kOut, row.src) ||
        entity_.is_endpoint(table, state::Direction::kIn, row.dst))
      entity_.rows[table].insert(row.id);
  }

  // A unique value outlives the data file of its row.
  Status search_unique_values() {
    for (const TableId table : entity_.named) {
      BRAID_TRY(visit_state(*root_.state, table_key_prefix(state::KeyFamily::unique, table),
                            [&](std::string_view, std::string_view holder) -> Status {
                              note_id(table, holder);
                              return Unit{};
                            }));
    }
    return Unit{};
  }

  // So do the first and the last id of the file.
  Status search_file_references(const log::Record& record) {
    std::vector<table::Pin> pins;
    if (const auto* const body = record.section(state::number_of(state::SectionTag::pins))) {
      BRAID_ASSIGN(pins, table::decode_pins(*body));
    }
    if (const auto* const body = record.section(state::number_of(state::SectionTag::folds))) {
      BRAID_ASSIGN(const auto folds, table::decode_folds(*body));
      for (const auto& fold : folds) {
        for (const table::PinnedFragment& file : fold->fragments) pins.push_back(*file.pin);
      }
    }
    for (const table::Pin& pin : pins) {
      note_id(pin.table, pin.summary.first_id);
      note_id(pin.table, pin.summary.last_id);
    }
    return Unit{};
  }

  Status search_record(const log::Record& record) {
    BRAID_TRY(search_file_references(record));
    const auto* const body = record.section(state::number_of(state::SectionTag::changes));
    if (body == nullptr || commit::is_reduced(record, state::SectionTag::changes) ||
        body->find(name_.id) == std::string::npos)
      return Unit{};
    BRAID_ASSIGN(const schema::Schema* const schema, schema_of_changes(root_, record));
    BRAID_ASSIGN(const table::ChangeSet changes, table::decode_change_set(*body, *schema));
    for (const table::TableChanges& changed : changes.tables) {
      for (const table::RowChange& change : changed.rows) note_row(changed.table, change.row);
    }
    return Unit{};
  }

  /// The schema history of each incarnation, from the branch that reads it furthest.
  std::map<BranchIncarnation, std::pair<Position, Position>> reach_and_catalog() const {
    std::map<BranchIncarnation, std::pair<Position, Position>> readers;
    for (const manifest::Branch* const branch : root_.branches.list()) {
      readers[branch->incarnation] = {table::kNoLimit, branch->catalog};
      for (const manifest::Fork& fork : branch->forks) {
        auto& reader = readers[fork.branch];
        reader = std::max(reader, std::pair(fork.position, branch->catalog));
      }
    }
    return readers;
  }

  Result<std::map<std::string, AffectedFile>> candidate_files() const {
    const auto readers = reach_and_catalog();
    std::map<std::string, AffectedFile> files;
    for (const auto& [key, layers] : root_.layers->tables()) {
      if (!entity_.rows.contains(key.first)) continue;
      std::vector<table::PinnedFragment> all = layers->pinned;
      for (const auto& fold : layers->folds)
        all.insert(all.end(), fold->fragments.begin(), fold->fragments.end());
      const auto reader = readers.find(key.second);
      if (reader == readers.end()) return Error(ErrorCode::internal, "a data file has no branch");
      for (const table::PinnedFragment& file : all) {
        const auto schema =
            root_.catalogs->at(reader->second.second)->as_of(file.position).schema();
        const schema::RecordType* const type = table::type_of(*schema, key.first);
        if (type == nullptr) return Error(ErrorCode::internal, "a data file has no type");
        files.try_emplace(
            file.pin->object,
            AffectedFile{file.pin, {schema, type}, schema->edge_type(key.first) != nullptr});
      }
    }
    return files;
  }

  // Reads the endpoints themselves: a stale or damaged adjacency index must not hide an edge.
  Status search_file(const AffectedFile& file) {
    const TableId table = file.pin->table;
    BRAID_ASSIGN(const auto rows, store_.fragments.fragment(*file.pin, file.type, file.is_edge));
    if (entity_.named.contains(table)) {
      BRAID_ASSIGN(const auto place, rows->find(name_.id));
      if (place) entity_.rows[table].insert(name_.id);
      return Unit{};
    }
    table::FragmentCursor cursor(rows);
    std::string scratch;
    BRAID_TRY(cursor.seek(""));
    while (cursor.valid()) {
      for (const auto& [column, direction] :
           {std::pair(table::IdColumn::src, state::Direction::kOut),
            std::pair(table::IdColumn::dst, state::Direction::kIn)}) {
        BRAID_ASSIGN(const std::string_view node, rows->text(cursor.place(), column, scratch));
        if (entity_.is_endpoint(table, direction, node)) entity_.rows[table].emplace(cursor.id());
      }
      BRAID_TRY(cursor.next());
    }
    return Unit{};
  }

  Status find_ordinals(AffectedFile& file) const {
    BRAID_ASSIGN(const auto rows, store_.fragments.fragment(*file.pin, file.type, file.is_edge));
    for (const std::string& id : entity_.rows.at(file.pin->table)) {
      if (!file.pin->may_have(id)) continue;
      BRAID_ASSIGN(const auto place, rows->find(id));
      if (!place) continue;
      BRAID_ASSIGN(const std::uint32_t ordinal, rows->ordinal_of(*place));
      file.ordinals.push_back(ordinal);
    }
    return Unit{};
  }

  const history::Store& store_;
  const manifest::Root& root_;
  const RowName& name_;
  ErasedEntity entity_;
};

}  // namespace

Result<ErasedEntity> find_entity(const history::Store& store, const manifest::Root& root,
                                 const RowName& name) {
  std::set<TableId> named = tables_to_erase_from(root, name);
  if (!named.empty()) return EntityFinder(store, root, name, std::move(named)).run();
  return Error(ErrorCode::bad_request, name.is_edge ? "no branch has an edge type with this name"
                                                    : "no branch has a node type with this name")
      .with("type", name.type)
      .with("remedy", "list the types with \"braid schema show\"");
}

Result<const schema::Schema*> schema_of_changes(const manifest::Root& root,
                                                const log::Record& record) {
  const auto* const bound = record.section(state::number_of(state::SectionTag::bound));
  // The change set of a confirmed bulk write has no rows.
  if (bound == nullptr) return &root.catalogs->schema_at(manifest::kFirstCatalog);
  BRAID_ASSIGN(const manifest::CommitMeta meta, manifest::decode_commit_meta(*bound));
  if (root.catalogs->has(meta.catalog)) return &root.catalogs->schema_at(meta.catalog);
  return Error(ErrorCode::corrupt, "a commit names a schema that does not exist")
      .with("position", record.position.value);
}

Status visit_state(const state::State& state, std::string_view prefix,
                   const StateEntryVisitor& visit) {
  Status status = Unit{};
  BRAID_TRY(state.scan_uncached(prefix, prefix, [&](std::string_view key, std::string_view value) {
    status = visit(key, value);
    return status.ok();
  }));
  return status;
}

std::string table_key_prefix(state::KeyFamily family, TableId table) {
  std::string prefix = state::row_prefix(table, {}).substr(0, 1 + sizeof(table.value));
  prefix.front() = static_cast<char>(family);
  return prefix;
}

}  // namespace braid::engine
