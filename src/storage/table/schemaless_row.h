// SPDX-License-Identifier: Apache-2.0
// The labels, edge type and properties in a row of a schemaless graph
// (storage/schema/schemaless.h). The accessors also accept a removed row, which has none of them.
// Threads: pure functions.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "braid/result.h"
#include "storage/table/change_set.h"

namespace braid::table {

/// The labels of a node, or the one type of an edge.
std::vector<std::string> labels_or_type(const RowImage& row);
/// Whether one of labels_or_type() is among `names`.
bool has_label_or_type(const RowImage& row, std::span<const std::string> names);
const Value::Object& schemaless_properties(const RowImage& row);

/// The name of the row's type; in a schemaless graph, labels_or_type() joined by ":".
std::string shown_type_name(const schema::RecordType& type, const RowImage& row);
/// How a message names a row: `Person "ann"`. In a schemaless graph, the name comes from the labels
/// of `row`, which may be null, or from the ID space that inference gave the id. Otherwise it is
/// "node" or "edge".
std::string cited_row(const schema::RecordType& type, std::string_view id,
                      const RowImage* row = nullptr);

/// Turns a row of a load into the row to store. Labels and properties that only `stored` has are
/// added, if it is given. Null properties are removed.
void complete_schemaless_row(RowImage& row, const RowImage* stored);

/// `type_error` unless the value follows the rules of its column.
Status check_schemaless_column(std::size_t column, const Value& value);

}  // namespace braid::table
