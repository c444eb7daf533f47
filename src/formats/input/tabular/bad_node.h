// SPDX-License-Identifier: Apache-2.0
// Identifies the node of a bad row, so that its edges do not attach to another node.
// Layer: input.
// Threads: pure functions.
#pragma once

#include <optional>
#include <string>

#include "formats/input/tabular/table_source.h"
#include "storage/schema/schema.h"

namespace braid::tabular {

struct ColumnBinding;

struct BadNode {
  /// Null if the type or the id cannot be read.
  const schema::RecordType* type = nullptr;
  std::string id = {};
};

BadNode bad_node_of_row(const ColumnBinding& binding, const Columns& columns, const Row& row);
/// For one of Braid's JSON records. Nothing if it is an edge.
std::optional<BadNode> bad_node_of_record(const schema::Schema& schema, const std::string& record,
                                          const ValueOptions& values);

}  // namespace braid::tabular
