// SPDX-License-Identifier: Apache-2.0
#include "engine/admin/erase/erased_entity.h"

#include <algorithm>
#include <utility>

#include "engine/admin/erase/cell_claims.h"
#include "engine/admin/erase/pattern_rows.h"
#include "storage/fragments/chunk_store.h"
#include "storage/state/keys.h"
#include "storage/table/row_hash.h"
#include "storage/table/value_usage.h"
#include "txn/commit/record.h"

namespace braid::engine {
namespace {

class EntityFinder {
 public:
  EntityFinder(const history::Store& store, const manifest::Root& root,
               std::span<const NamedRow> names)
      : store_(store), root_(root) {
    for (const NamedRow& name : names) {
      entity_.marked.insert(name.nameless.begin(), name.nameless.end());
      for (const auto& [table, id] : name.candidates) {
        entity_.named[table].insert(id);
        entity_.rows[table];
        if (!name.written.is_edge) node_tables_.insert(table);
      }
    }
    for (const auto& [position, version] : root.catalogs->versions()) {
      const schema::Schema& schema = version->catalog->schema();
      for (const schema::EdgeType& edge : schema.edge_types()) {
        add_incident(edge.id, state::Direction::kOut, schema.from_type(edge).id);
        add_incident(edge.id, state::Direction::kIn, schema.to_type(edge).id);
      }
    }
  }

  Result<ErasedEntity> run() && {
    BRAID_TRY(store_.log.read(store_.log.first(), root_.position,
                              [&](const log::Record& record) { return search_record(record); }));
    BRAID_TRY(search_unique_values());
    BRAID_ASSIGN(auto files, candidate_files());
    for (const auto& [object, file] : files) BRAID_TRY(add_derived_ids(file));
    std::erase_if(
        files, [this](const auto& file) { return !entity_.rows.contains(file.second.pin->table); });
    for (const auto& [object, file] : files) BRAID_TRY(search_file(file));
    // Only now are all edges known: a version in this file may have other endpoints.
    for (auto& [object, file] : files) BRAID_TRY(find_ordinals(file));
    BRAID_TRY(choose_files(std::move(files)));
    for (const auto& [table, ids] : entity_.rows)
      (node_tables_.contains(table) ? entity_.nodes : entity_.edges) += ids.size();
    if (const auto& first = root_.catalogs->schema_at(manifest::kFirstCatalog);
        first.is_schemaless()) {
      entity_.nodes -= converted_rows(first.node_types().front().id);
      entity_.edges -= converted_rows(first.edge_types().front().id);
    }
    BRAID_TRY(claims_.add_to(entity_, *root_.state, table::content_hash_salt(store_.graph)));
    entity_.derived_ids = patterns_.left_over(entity_, root_);
    return std::move(entity_);
  }

  Status visit_ids(const std::set<TableId>& tables, const StoredIdVisitor& visit) && {
    BRAID_TRY(store_.log.read(store_.log.first(), root_.position, [&](const log::Record& record) {
      return visit_logged_rows(root_, record, [&](TableId table, const table::RowImage& row) {
        if (tables.contains(table)) visit(table, row.id);
      });
    }));
    for (const TableId table : tables) {
      entity_.rows[table];
      BRAID_TRY(visit_state(*root_.state, table_key_prefix(state::KeyFamily::unique, table),
                            [&](std::string_view, std::string_view holder) -> Status {
                              visit(table, holder);
                              return Unit{};
                            }));
    }
    BRAID_ASSIGN(const auto files, candidate_files());
    for (const auto& [object, file] : files) {
      if (!tables.contains(file.pin->table)) continue;
      BRAID_ASSIGN(const auto rows, open(file));
      table::FragmentCursor cursor(rows);
      BRAID_TRY(cursor.seek(""));
      while (cursor.valid()) {
        visit(file.pin->table, cursor.id());
        BRAID_TRY(cursor.next());
      }
    }
    return Unit{};
  }

 private:
  /// The found rows of a schemaless table that were also found in a typed one.
  std::size_t converted_rows(TableId former) const {
    std::set<std::string_view> both;
    for (const auto& [table, ids] : entity_.rows) {
      if (table == former || node_tables_.contains(table) != node_tables_.contains(former))
        continue;
      for (const std::string& id : ids) {
        if (entity_.has(former, id)) both.insert(id);
      }
    }
    return both.size();
  }

  void add_incident(TableId edges, state::Direction direction, TableId nodes) {
    if (!node_tables_.contains(nodes)) return;
    entity_.incident[{edges, direction}].insert(nodes);
    entity_.rows[edges];
  }

  void note_id(TableId table, std::string_view id) {
    if (entity_.is_named(table, id)) entity_.rows[table].emplace(id);
  }

  void note_end(TableId table, std::string_view edge, state::Direction direction,
                std::string_view node) {
    const std::optional<TableId> nodes = entity_.endpoint_table(table, direction, node);
    if (!nodes) return;
    entity_.rows[table].emplace(edge);
    entity_.endpoints.emplace(*nodes, node);
  }

  // A unique value outlives the data file of its row.
  Status search_unique_values() {
    for (const auto& named : entity_.named) {
      const TableId table = named.first;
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

  // And so do these entries.
  Status search_earlier_ids(const log::Record& record) {
    BRAID_ASSIGN(const auto joined, commit::joined_rows_of(record));
    for (const commit::JoinedRow& row : joined) {
      note_id(row.table, row.id);
      note_id(row.table, row.earlier_id);
    }
    const auto* const body = record.section(state::number_of(state::SectionTag::moved_edges));
    if (body == nullptr || body->empty()) return Unit{};
    BRAID_ASSIGN(const auto moved, commit::decode_moved_edges(*body));
    for (const commit::MovedEdge& edge : moved) {
      if (!columnar::DerivedId::parse(edge.id)) continue;
      note_id(edge.table, edge.id);
      note_end(edge.table, edge.id, edge.direction, edge.node);
    }
    return Unit{};
  }

  Status search_record(const log::Record& record) {
    BRAID_TRY(search_earlier_ids(record));
    BRAID_TRY(search_file_references(record));
    BRAID_TRY(claims_.read(record));
    return visit_logged_rows(root_, record, [&](TableId table, const table::RowImage& row) {
      note_id(table, row.id);
      patterns_.add(table, row.id);
      note_end(table, row.id, state::Direction::kOut, row.src);
      note_end(table, row.id, state::Direction::kIn, row.dst);
      const auto schema = entity_.has(table, row.id) ? schema_of_changes(root_, record) : nullptr;
      if (!schema || *schema == nullptr) return;
      const schema::TypeRef type{table::type_of(**schema, table),
                                 (*schema)->edge_type(table) != nullptr};
      entity_.versions.emplace_back(table::RowNaming(type), row);
    });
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
      std::vector<table::PinnedFragment> all = layers->pinned;
      for (const auto& fold : layers->folds)
        all.insert(all.end(), fold->fragments.begin(), fold->fragments.end());
      if (!entity_.rows.contains(key.first)) {
        std::erase_if(all, [](const auto& file) { return !may_have_derived_ids(*file.pin); });
        if (all.empty()) continue;
      }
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

  static bool may_have_derived_ids(const table::Pin& pin) {
    constexpr std::string_view kPrefix = columnar::DerivedId::kPrefix;
    return pin.summary.first_id.substr(0, kPrefix.size()) <= kPrefix &&
           kPrefix < pin.summary.last_id;
  }

  Result<std::shared_ptr<const table::Fragment>> open(const AffectedFile& file) const {
    return store_.fragments.fragment(*file.pin, file.type, file.is_edge);
  }

  Status add_derived_ids(const AffectedFile& file) {
    if (!may_have_derived_ids(*file.pin)) return Unit{};
    BRAID_ASSIGN(const auto rows, open(file));
    table::FragmentCursor cursor(rows);
    BRAID_TRY(cursor.seek(columnar::DerivedId::kPrefix));
    while (cursor.valid() && cursor.id().starts_with(columnar::DerivedId::kPrefix)) {
      patterns_.add(file.pin->table, cursor.id());
      BRAID_TRY(cursor.next());
    }
    return Unit{};
  }

  // Reads the endpoints themselves: a stale or damaged adjacency index must not hide an edge.
  Status search_file(const AffectedFile& file) {
    const TableId table = file.pin->table;
    if (const auto named = entity_.named.find(table); named != entity_.named.end()) {
      for (const std::string& id : named->second) {
        if (!file.pin->may_have(id)) continue;
        BRAID_ASSIGN(const auto rows, open(file));
        BRAID_ASSIGN(const auto place, rows->find(id));
        if (place) entity_.rows[table].insert(id);
      }
    }
    if (!entity_.incident.contains({table, state::Direction::kOut}) &&
        !entity_.incident.contains({table, state::Direction::kIn}))
      return Unit{};
    BRAID_ASSIGN(const auto rows, open(file));
    table::FragmentCursor cursor(rows);
    std::string scratch;
    BRAID_TRY(cursor.seek(""));
    while (cursor.valid()) {
      for (const auto& [column, direction] :
           {std::pair(table::IdColumn::src, state::Direction::kOut),
            std::pair(table::IdColumn::dst, state::Direction::kIn)}) {
        BRAID_ASSIGN(const std::string_view node, rows->text(cursor.place(), column, scratch));
        note_end(table, cursor.id(), direction, node);
      }
      BRAID_TRY(cursor.next());
    }
    return Unit{};
  }

  // A value of an expired version may still be in a file that other rows use, so each value file
  // with an unused value is replaced.
  Status choose_files(std::map<std::string, AffectedFile> files) {
    BRAID_ASSIGN(const bool has_values, store_.fragments.chunks().has_files());
    table::ValueUsage usage;
    for (const auto& [object, file] : files) {
      if (!has_values || entity_.rows.at(file.pin->table).empty()) continue;
      BRAID_ASSIGN(const auto rows, open(file));
      BRAID_TRY(usage.add(*rows, *file.type, file.ordinals));
    }
    entity_.value_files = usage.partly_used();
    for (auto& [object, file] : files) {
      if (file.ordinals.empty()) {
        if (entity_.value_files.empty()) continue;
        BRAID_ASSIGN(const auto rows, open(file));
        if (!table::names_any(*rows, entity_.value_files)) continue;
      }
      entity_.files.push_back(std::move(file));
    }
    return Unit{};
  }

  Status find_ordinals(AffectedFile& file) {
    for (const std::string& id : entity_.rows.at(file.pin->table)) {
      if (!file.pin->may_have(id)) continue;
      BRAID_ASSIGN(const auto rows, open(file));
      BRAID_ASSIGN(const auto place, rows->find(id));
      if (!place) continue;
      BRAID_ASSIGN(const std::uint32_t ordinal, rows->ordinal_of(*place));
      file.ordinals.push_back(ordinal);
      BRAID_ASSIGN(table::FragmentRow stored, rows->read(*place));
      entity_.versions.emplace_back(table::RowNaming({file.type.get(), file.is_edge}),
                                    std::move(stored.row));
    }
    return Unit{};
  }

  const history::Store& store_;
  const manifest::Root& root_;
  std::set<TableId> node_tables_;
  ErasedEntity entity_;
  PatternRows patterns_;
  CellClaims claims_;
};

}  // namespace

std::set<HashedRow> ErasedEntity::hashed_rows(std::uint64_t salt) const {
  std::set<HashedRow> hashed = marked;
  for (const IdsByTable* const tables : {&named, &rows}) {
    for (const auto& [table, ids] : *tables) {
      for (const std::string& id : ids) hashed.emplace(table, table::row_mark_hash(salt, id));
    }
  }
  return hashed;
}

std::optional<TableId> ErasedEntity::endpoint_table(TableId table, state::Direction direction,
                                                    std::string_view node) const {
  const auto tables = incident.find({table, direction});
  if (tables == incident.end()) return std::nullopt;
  for (const TableId candidate : tables->second) {
    if (is_named(candidate, node)) return candidate;
  }
  return std::nullopt;
}

Result<ErasedEntity> find_entity(const history::Store& store, const manifest::Root& root,
                                 std::span<const NamedRow> names) {
  return EntityFinder(store, root, names).run();
}

Status visit_stored_ids(const history::Store& store, const manifest::Root& root,
                        const std::set<TableId>& tables, const StoredIdVisitor& visit) {
  return EntityFinder(store, root, {}).visit_ids(tables, visit);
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
