// SPDX-License-Identifier: Apache-2.0
// Finds the arrays of nodes and edges in a JSON object, and reads their rows as often as needed.
// Layer: input.
// Threads: one at a time.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/env/spool.h"
#include "formats/input/tabular/graph/graph_builder.h"

namespace braid::tabular::graph {

struct NodeLinkOutline {
  /// Where the arrays begin. Cytoscape can have one array for both.
  std::optional<Place> nodes;
  std::vector<Place> edges;
  std::optional<Place> elements;
  /// The whole text is `elements`.
  bool is_array = false;
};

/// How many further objects may stand between the outermost one and an array of rows.
inline constexpr int kRowsDepthMax = 2;

/// The names of the members of an object.
struct ObjectMembers {
  /// Arrays that begin with an object.
  std::vector<std::string> tables;
  std::vector<std::string> others;
  /// The paths of members, also of nested objects: the arrays that begin with an object, the arrays
  /// without elements, and the strings and numbers.
  std::vector<std::string> arrays;
  std::vector<std::string> empty_arrays;
  std::vector<std::string> scalars;
  /// The members of the first object in `arrays`.
  std::vector<std::string> first_row;
  /// The text of the member `type`, by which GeoJSON says what it is.
  std::string type;
};

/// Empty unless the text is one well-formed object with at most 1,024 members.
Result<ObjectMembers> members_of_object(const std::shared_ptr<const env::Spool>& text,
                                        const Input& input);

/// Reads the rest of `input.bytes`, which then gives the same bytes again.
Result<std::shared_ptr<const env::Spool>> spool_input(Input& input);
load::ByteSource bytes_of_spool(std::shared_ptr<const env::Spool> spool, const Input& input,
                                std::uint64_t offset = 0);
/// The same from the start, for a table. It reports them to Input::count_chunk_bytes.
load::ByteSource counted_bytes_of_spool(std::shared_ptr<const env::Spool> spool,
                                        const Input& input);

/// Returns false if more text follows the object. Gives the direction, and the members that are
/// left out, to `out`. After an error, `outline` has what was found before it.
Result<bool> outline_node_link(const std::shared_ptr<const env::Spool>& text, GraphBuilder& out,
                               NodeLinkOutline& outline);

/// Visits each row of the array with its members as attributes, until `visit` returns false. The
/// members of Cytoscape's `data` and of graphology's `attributes` count as the row's own.
Status read_node_link_rows(const std::shared_ptr<const env::Spool>& text, Place array,
                           GraphBuilder& out, const std::function<Result<bool>(Element&)>& visit);

}  // namespace braid::tabular::graph
