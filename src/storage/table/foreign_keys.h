// SPDX-License-Identifier: Apache-2.0
// Reads the foreign keys of the plan from rows, and makes their edges. Only loads and refreshes
// write such edges. For every other write they are ordinary edges (docs/user/data/keys.md).
// Layer: table.
// Threads: pure functions.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "braid/warning.h"
#include "storage/state/keys.h"
#include "storage/table/pattern_ids.h"
#include "storage/table/row_fields.h"

namespace braid::table {

/// A text that names no node may be a list with one of these delimiters.
inline constexpr std::string_view kKeyDelimiters = ";|,";

/// The direction in which the edges of a foreign key lie from the row that has the column.
inline state::Direction direction_of(const schema::Reference& reference) {
  return reference.is_reversed ? state::Direction::kIn : state::Direction::kOut;
}
/// The end of an edge that has the column.
inline const std::string& owner_of(const schema::Reference& reference, const RowImage& edge) {
  return reference.is_reversed ? edge.dst : edge.src;
}
inline const std::string& target_of(const schema::Reference& reference, const RowImage& edge) {
  return reference.is_reversed ? edge.src : edge.dst;
}
inline bool is_edge_of(const schema::Reference& reference, const RowImage& edge) {
  return RowFields(*reference.table, edge).has_label(reference.name);
}

/// The text by which the foreign key names a node. It is empty if the node lacks the label.
std::string referred_key(const schema::Reference& reference, const RowImage& node);
/// Whether the foreign key of the row is one text, which may be a list although the plan does not
/// say so.
bool may_be_unplanned_list(const schema::Reference& reference, const RowFields& node);
/// The keys of the row, followed by the parts of a text that may be a list.
std::vector<std::string> possible_keys(const schema::Reference& reference, const RowFields& node);

/// The id that MERGE derives for a new edge of the foreign key, or else another unused one. `scope`
/// is RowFilter::scope().
Result<std::string> id_for_edge(PatternIds& patterns, const schema::Reference& reference,
                                const std::string& owner, const std::string& target,
                                std::string_view scope, const IsIdUsed& is_used);

/// The note for a statement that has changed the column in `count` stored rows, and none of their
/// edges. `first` is one of those rows.
Warning unmoved_edges_note(const schema::Reference& reference, const RowImage& first,
                           std::size_t count);

}  // namespace braid::table
