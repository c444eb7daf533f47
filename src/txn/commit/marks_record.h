// SPDX-License-Identifier: Apache-2.0
// Where marks (storage/table/marks.h) stand in log records, and the state entries that follow.
// Threads: pure functions.
#pragma once

#include <vector>

#include "storage/log/record.h"
#include "storage/schema/schema.h"
#include "storage/table/marks.h"
#include "txn/commit/revision_change.h"

namespace braid::commit {

/// Adds section `marks` to a record, unless there are none.
void append_marks(const std::vector<table::Mark>& marks, log::RecordDraft& draft,
                  env::Random& random);

/// A record of type `marks`, for marks of earlier commits. Requires: each has its place.
log::RecordDraft make_marks_record(const std::vector<table::Mark>& marks, env::Random& random);

/// The marks of any record. Of an expired commit, only the ancestry remains, and one mark for each
/// table in which a mark named a row by its id.
Result<std::vector<table::Mark>> marks_of(const log::Record& record);

/// Whether the mark leaves its record when that expires.
bool is_expiring(const table::Mark& mark);
/// What marks_of() returns after expiry.
std::vector<table::Mark> lasting_marks(std::vector<table::Mark> marks);

/// The kJoined marks for the entries of a section `joined`, except those of tables with a key.
std::vector<table::Mark> marks_of_joins(const std::vector<JoinedRow>& rows,
                                        const schema::Schema& schema, const GraphId& graph);

/// Appends the entries of a commit's marks. Its joins are indexed too, if it has any mark.
void append_commit_marks(const std::vector<table::Mark>& marks,
                         const std::vector<JoinedRow>& joined, const schema::Schema& schema,
                         const GraphId& graph, table::CommitPlace own,
                         std::vector<state::StateWrite>& writes);

}  // namespace braid::commit
