// SPDX-License-Identifier: Apache-2.0
#include "txn/commit/committed_rows.h"

#include "storage/state/registry.h"

namespace braid::commit {

Result<table::ChangeSet> inline_rows_of(const log::Record& record, const schema::Schema& schema) {
  BRAID_ASSIGN(const std::string* body,
               section_of(record, state::number_of(state::SectionTag::changes)));
  return table::decode_change_set(*body, schema);
}

Result<std::shared_ptr<const table::Fragment>> open_pinned(
    const table::Pin& pin, const std::shared_ptr<const schema::Schema>& schema,
    const table::FragmentSource& fragments) {
  const schema::RecordType* const type = table::type_of(*schema, pin.table);
  if (type == nullptr) return Error(ErrorCode::corrupt, "a pin of an unknown type");
  return fragments.fragment(pin, {schema, type}, schema->edge_type(pin.table) != nullptr);
}

Result<bool> visit_rows_since(Position since, BranchIncarnation branch,
                              const std::set<TableId>& tables, const manifest::Root& root,
                              const log::CommitLog& log, const table::FragmentSource& fragments,
                              const RowVisitor& visit) {
  if (since >= root.position) return true;
  const auto show = [&](const log::Record& record) -> Result<base::Visit> {
    BRAID_ASSIGN(const bool has_rows, changes_rows(record));
    if (!has_rows) return base::Visit::kContinue;
    BRAID_ASSIGN(const CommitRecord commit, decode_commit(record, log.graph()));
    if (commit.meta->branch != branch) return base::Visit::kContinue;
    const auto schema = root.catalogs->at(commit.meta->catalog)->schema();
    BRAID_ASSIGN(table::ChangeSet changes, inline_rows_of(record, *schema));
    for (table::TableChanges& changed : changes.tables) {
      if (!tables.contains(changed.table)) continue;
      for (table::RowChange& change : changed.rows) {
        if (!visit(changed.table, std::move(change.row), change.kind == table::ChangeKind::remove))
          return base::Visit::kStop;
      }
    }
    for (const table::Pin& pin : commit.pins) {
      if (!tables.contains(pin.table)) continue;
      BRAID_ASSIGN(const auto fragment, open_pinned(pin, schema, fragments));
      table::FragmentCursor cursor(fragment);
      BRAID_TRY(cursor.seek(""));
      while (cursor.valid()) {
        BRAID_ASSIGN(table::FragmentRow each, cursor.row());
        if (!visit(pin.table, std::move(each.row), each.removed)) return base::Visit::kStop;
        BRAID_TRY(cursor.next());
      }
    }
    return base::Visit::kContinue;
  };
  BRAID_ASSIGN(const bool is_stopped, log.read_until(since.next(), root.position, show));
  return !is_stopped;
}

}  // namespace braid::commit
