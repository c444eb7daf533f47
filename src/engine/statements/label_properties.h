// SPDX-License-Identifier: Apache-2.0
// What label_table.h knows about the properties of a label, for callers that have only a Snapshot.
// Threads: any.
#pragma once

#include <string>
#include <vector>

#include "braid/graph.h"

namespace braid::engine {

struct LabelProperty {
  std::string name;
  /// Some value is a string, or a list with one.
  bool has_text = false;
  /// Some value is a list of numbers that is not empty.
  bool has_vectors = false;
};

/// Those of the visible nodes with the label, by name. It needs the permission to read, and keeps
/// to the limits of `options`. Requires: a schemaless graph.
Result<std::vector<LabelProperty>> label_properties(const Snapshot& snapshot,
                                                    const std::string& label,
                                                    const QueryOptions& options);

}  // namespace braid::engine
