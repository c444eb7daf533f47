// SPDX-License-Identifier: Apache-2.0
#include "engine/admin/clone/stored_ids.h"

#include <set>
#include <string>
#include <vector>

#include "engine/admin/erase/erased_entity.h"
#include "storage/state/keys.h"
#include "storage/table/marks.h"
#include "txn/clone/erased_ids.h"
#include "txn/commit/record.h"

namespace braid::engine {
namespace {

/// The nodes that edges have left stay in the log for good.
Status visit_former_endpoints(const manifest::Root& root, const log::Record& record,
                              const PlacedIdVisitor& visit) {
  const auto* const body = record.section(state::number_of(state::SectionTag::moved_edges));
  if (body == nullptr || body->empty()) return Unit{};
  BRAID_ASSIGN(const auto moved, commit::decode_moved_edges(*body));
  BRAID_ASSIGN(const schema::Schema* const schema, schema_of_changes(root, record));
  for (const commit::MovedEdge& edge : moved) {
    visit(edge.table, edge.id, {record.position});
    const schema::EdgeType* const type = schema->edge_type(edge.table);
    if (type == nullptr) continue;
    const bool is_source = edge.direction == state::Direction::kOut;
    visit((is_source ? schema->from_type(*type) : schema->to_type(*type)).id, edge.node,
          {record.position, true});
  }
  return Unit{};
}

Status visit_ids_in_files(const history::Store& store, const manifest::Root& root,
                          const PlacedIdVisitor& visit) {
  const auto& version = root.catalogs->at(root.branch(manifest::kMainIncarnation)->catalog);
  std::set<std::string> seen;
  for (const auto& [key, layers] : root.layers->tables()) {
    if (key.second != manifest::kMainIncarnation) continue;
    std::vector<table::PinnedFragment> files = layers->pinned;
    for (const auto& fold : layers->folds)
      files.insert(files.end(), fold->fragments.begin(), fold->fragments.end());
    for (const table::PinnedFragment& file : files) {
      if (!seen.insert(file.pin->object).second) continue;
      const auto schema = version->as_of(file.position).schema();
      const schema::RecordType* const type = table::type_of(*schema, key.first);
      if (type == nullptr) return Error(ErrorCode::internal, "a data file has no type");
      BRAID_ASSIGN(const auto rows,
                   store.fragments.fragment(*file.pin, {schema, type},
                                            schema->edge_type(key.first) != nullptr));
      table::FragmentCursor cursor(rows);
      BRAID_TRY(cursor.seek(""));
      while (cursor.valid()) {
        visit(key.first, cursor.id(), {file.position});
        BRAID_TRY(store.step_row());
        BRAID_TRY(cursor.next());
      }
    }
  }
  return Unit{};
}

/// A mark can name a successor of which the clone has never had a version.
Status visit_successors(const manifest::Root& root, TableId table, const PlacedIdVisitor& visit) {
  const std::string prefix =
      table::mark_kind_prefix(table, manifest::kMainIncarnation, table::MarkKind::kJoined);
  Status status = Unit{};
  BRAID_TRY(root.view().scan(prefix, prefix, [&](std::string_view key, std::string_view value) {
    const Result<std::vector<table::Mark>> marks = table::marks_of_entry(key, value);
    if (!marks) status = marks.error();
    if (!marks) return false;
    for (const table::Mark& mark : *marks)
      visit(table, table::JoinEnd::decode(mark.detail).other_id, {mark.place.position});
    return true;
  }));
  return status;
}

}  // namespace

Status visit_placed_ids(const history::Store& store, const manifest::Root& root,
                        const PlacedIdVisitor& visit) {
  const auto visit_record = [&](const log::Record& record) -> Status {
    BRAID_TRY(visit_former_endpoints(root, record, visit));
    BRAID_ASSIGN(const auto joined, commit::joined_rows_of(record));
    for (const commit::JoinedRow& row : joined) {
      visit(row.table, row.id, {record.position});
      visit(row.table, row.earlier_id, {record.position});
    }
    BRAID_TRY(visit_logged_rows(root, record, [&](TableId table, const table::RowImage& row) {
      visit(table, row.id, {record.position});
    }));
    return store.step_commit();
  };
  BRAID_TRY(store.log.read(store.log.first(), root.position, visit_record));
  BRAID_TRY(visit_ids_in_files(store, root, visit));
  for (const auto& named : clones::names_of_tables(root)) {
    const TableId table = named.first;
    BRAID_TRY(visit_successors(root, table, visit));
    // A unique value outlives the data file of its row.
    BRAID_TRY(visit_state(*root.state, table_key_prefix(state::KeyFamily::unique, table),
                          [&](std::string_view, std::string_view holder) -> Status {
                            if (!holder.empty()) visit(table, holder, {});
                            return Unit{};
                          }));
  }
  return Unit{};
}

}  // namespace braid::engine
