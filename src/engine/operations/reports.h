// SPDX-License-Identifier: Apache-2.0
// What the engine reports (receipts, commits, verification, lint) as values to print.
// Layer: operations.
// Threads: pure; any thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "braid/graph.h"
#include "braid/value.h"
#include "engine/operations/text/error_text.h"
#include "engine/operations/vectors.h"
#include "query/lang/gq/lint.h"
#include "storage/schema/lint.h"
#include "storage/schema/schema.h"

namespace braid::ops {

Value text_or_null(const std::string& text);
/// The id, or null.
Value commit_value(const std::optional<CommitId>& commit);
Value changes_value(const std::vector<TypeChange>& changes);
/// "Person +3 ~1, Knows -2"; with "…" for the types that do not fit into so many columns.
std::string changes_text(const std::vector<TypeChange>& changes, std::size_t width = SIZE_MAX);
/// "inserted", "updated", "deleted"; and '+', '~', '-'.
std::string_view change_name(RowChange::Kind kind);
char sign_of(RowChange::Kind kind);

Value::Object receipt_object(const Receipt& receipt);

Value::Object branch_receipt_object(const BranchReceipt& receipt);
QueryResult branch_rows(const std::vector<BranchInfo>& branches);
QueryResult recovery_rows(const std::vector<RecoveryInfo>& recoveries);

/// All that is known of a commit.
Value::Object commit_object(const CommitInfo& info);
/// All of each commit: for programs.
QueryResult commit_rows(const std::vector<CommitInfo>& commits);
/// The columns that fit a terminal.
QueryResult short_commit_rows(const std::vector<CommitInfo>& commits);

/// The commit's members and `rows`, one object a changed row.
Value::Object detail_object(const CommitDetail& detail);
/// `name: value` lines, then a line a changed row: `+ Person ann {…}`.
std::string detail_text(const CommitDetail& detail, Vectors shown = Vectors::kWhole);
std::string row_text(const RowChange& row, Vectors shown);

/// `status` (ok, damaged), counts, and `findings`, one error object each.
Value::Object verify_object(const VerifyReport& report);
std::string verify_text(const VerifyReport& report);

/// What is wrong with a schema or a file of queries, and what deserves a look.
struct LintReport {
  std::vector<schema::Finding> findings;
  /// What each query does; nothing of a schema.
  std::optional<std::vector<gq::QuerySummary>> queries = std::nullopt;
  bool has_errors() const;
};
/// parse, resolve and lint: the first error is a finding too (Q000 for a parse error).
LintReport lint_schema(std::string_view text);
LintReport lint_queries(std::string_view text, const schema::Schema& schema);
/// The first error of each statement.
LintReport lint_cypher(std::string_view text, const schema::Schema& schema);
/// What each query does, each finding with its line and a caret, then the verdict.
std::string lint_text(const LintReport& report, const Source& source);
/// `status` (ok, warning, error), `findings`, and of queries `queries`.
Value::Object lint_object(const LintReport& report);

}  // namespace braid::ops
