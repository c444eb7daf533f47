// SPDX-License-Identifier: Apache-2.0
#include "txn/commit/marks_record.h"

#include <algorithm>
#include <set>

#include "storage/table/row_hash.h"
#include "txn/commit/record.h"

namespace braid::commit {

void append_marks(const std::vector<table::Mark>& marks, log::RecordDraft& draft,
                  env::Random& random) {
  if (!marks.empty())
    draft.sections.push_back(make_section(state::SectionTag::marks, table::encode(marks), random));
}

log::RecordDraft make_marks_record(const std::vector<table::Mark>& marks, env::Random& random) {
  log::RecordDraft draft;
  draft.type = state::number_of(state::RecordType::marks);
  append_marks(marks, draft, random);
  return draft;
}

Result<std::vector<table::Mark>> marks_of(const log::Record& record) {
  const std::string* const body = record.section(state::number_of(state::SectionTag::marks));
  if (body == nullptr || body->empty()) return std::vector<table::Mark>();
  return table::decode_marks(*body);
}

bool is_expiring(const table::Mark& mark) {
  return mark.table != TableId{} || table::is_kept_when_idle(mark);
}

std::vector<table::Mark> lasting_marks(std::vector<table::Mark> marks) {
  std::set<TableId> named;
  for (const table::Mark& mark : marks) {
    if (!mark.id.empty()) named.insert(mark.table);
  }
  std::erase_if(marks, is_expiring);
  for (const TableId table : named) marks.push_back({table::MarkKind::kDeleted, table});
  return marks;
}

std::vector<table::Mark> marks_of_joins(const std::vector<JoinedRow>& rows,
                                        const schema::Schema& schema, const GraphId& graph) {
  std::vector<table::Mark> marks;
  const std::uint64_t salt = rows.empty() ? 0 : table::content_hash_salt(graph);
  for (const JoinedRow& row : rows) {
    const schema::RecordType* const type = table::type_of(schema, row.table);
    if (type == nullptr || type->is_keyed()) continue;  // its id holds values
    if (row.id == row.earlier_id) continue;
    for (const bool is_earlier : {true, false}) {
      const table::JoinEnd end{is_earlier ? row.id : row.earlier_id, is_earlier, row.is_named};
      marks.push_back({.kind = table::MarkKind::kJoined,
                       .table = row.table,
                       .row = table::row_mark_hash(salt, is_earlier ? row.earlier_id : row.id),
                       .detail = end.encode()});
    }
  }
  return marks;
}

void append_commit_marks(const std::vector<table::Mark>& marks,
                         const std::vector<JoinedRow>& joined, const schema::Schema& schema,
                         const GraphId& graph, table::CommitPlace own,
                         std::vector<state::StateWrite>& writes) {
  if (marks.empty()) return;
  table::append_mark_effects(marks, own, writes);
  table::append_mark_effects(marks_of_joins(joined, schema, graph), own, writes);
}

}  // namespace braid::commit
