// SPDX-License-Identifier: Apache-2.0
// Diffs, schema changes and merge conflicts as values to print and as text.
// Layer: operations.
// Threads: pure; any thread.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "base/value/fields.h"
#include "braid/graph.h"
#include "braid/review_types.h"
#include "engine/operations/vectors.h"

namespace braid::history {
class DiffCursor;
}  // namespace braid::history

namespace braid::ops {

/// By MergeStrategy.
inline constexpr std::string_view kStrategyNames[] = {"fail", "ours", "theirs", "manual",
                                                      "whole_rows"};
const char* schema_change_name(SchemaChange::Kind kind);
/// The value with each Blob as the text that export writes and load reads.
Value as_exported(Value value, bool keeps_blobs = false);
/// The cursor at which the feed continues after this snapshot.
std::string feed_position(const Snapshot& snapshot);

using columnar::append_field;
void append_fields(Value::Object& object, const Value::Object& fields);

Value schema_changes_value(const std::vector<SchemaChange>& changes);
/// One line per change: `schema rename Person.mail: email -> mail`.
std::string schema_changes_text(const std::vector<SchemaChange>& changes);

/// `change`, `type` or `edge`, `id`, `before`, `after` and `changed`; for an edge also its ends.
/// The type of a row for text output: "()" for a node without labels.
std::string type_text(const std::string& type);
/// ` a -> b`, or ` Person a -> Post b` if the node types are given.
std::string endpoints_text(const RowState& edge);
/// ` (was Person:Admin)`.
std::string earlier_labels_text(const std::vector<std::string>& labels);
/// Adds `labels`, `from_type` and `to_type` to the JSON of a row of `type`, where they apply.
void append_labels_and_types(Value::Object& object, const std::string& type, const RowState& row);

/// Unless `keeps_blobs`, a Blob is the text that export writes.
Value::Object row_diff_object(const RowDiff& row, bool keeps_blobs = false);
/// One line: `~ Person ann role: "designer" -> "engineer"`.
std::string row_diff_text(const RowDiff& row, Vectors shown = Vectors::kWhole);

/// A longer text of changed rows is written in pieces of about this size.
inline constexpr std::size_t kChangesPieceBytes = std::size_t{256} << 10U;
/// The text before, between and after the rows.
struct RowFrame {
  std::string before = {};
  std::string_view between = {};
  std::string after = {};
};
/// Writes the remaining rows of the cursor, and holds only one piece of them.
Status write_changed_rows(history::DiffCursor& cursor, RowFrame frame,
                          const std::function<std::string(RowDiff)>& text_of,
                          const ExportSink& sink);

/// `changes`, `schema`, `dropped`, `commits` and `has_more_commits`.
Value::Object review_changes_object(const review::Changes& changes);

Value conflicts_value(const std::vector<MergeConflict>& conflicts, bool keeps_blobs);
/// A paragraph per conflict.
std::string conflicts_text(const std::vector<MergeConflict>& conflicts, Vectors shown);

/// Appends those of `subject`, `ours_deletes`, `theirs_deletes`, `suggested_rule` and `can_join`
/// that are set.
Value::Object with_description(Value::Object object, const MergeConflict& conflict);

/// `count`, `complete` and `pairs`.
Value::Object row_pairs_object(const RowPairs& pairs);
std::string row_pairs_text(std::string_view title, const RowPairs& pairs);

/// Appends `combined`, `duplicates`, `unlisted_conflicts` and `warnings`, each
/// unless it is empty.
void append_combined(Value::Object& object, const MergeResult& result, bool keeps_blobs);
std::string combined_text(const MergeResult& result);

}  // namespace braid::ops
