// SPDX-License-Identifier: Apache-2.0
// Diffs, schema changes and merge conflicts as values to print and as text.
// Layer: operations.
// Threads: pure; any thread.
#pragma once

#include <string>
#include <vector>

#include "braid/graph.h"

namespace braid::ops {

void append_field(Value::Object& object, std::string name, Value value);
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
std::string row_diff_text(const RowDiff& row);
Value row_diffs_value(const std::vector<RowDiff>& rows, bool keeps_blobs = false);

Value conflicts_value(const std::vector<MergeConflict>& conflicts, bool keeps_blobs);
/// A paragraph per conflict.
std::string conflicts_text(const std::vector<MergeConflict>& conflicts);

}  // namespace braid::ops
