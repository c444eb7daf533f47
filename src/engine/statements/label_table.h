// SPDX-License-Identifier: Apache-2.0
// The rows of a schemaless graph with one label or edge type, as a table with a column for each
// property. The columns come from a census that follows commits (storage/index/census.h).
// Threads: values.
#pragma once

#include <string>
#include <vector>

#include "query/runtime/source.h"

namespace braid::engine {

struct LabelTable {
  struct Column {
    std::string name;
    columnar::PropertyType type;
    /// All values are datetimes. The type is String if one has digits after the millisecond.
    bool has_instants = false;
    /// Some rows lack the property.
    bool has_gaps = false;
    /// All values are scalars that cell() leaves as they are.
    bool is_plain = false;

    /// A value of the property in the column's type. Datetimes are converted to UTC.
    Value cell(const Value& stored) const;
  };

  const schema::RecordType* type = nullptr;
  bool is_edge = false;
  /// Empty for the nodes without a label.
  std::string name;
  std::uint64_t count = 0;
  /// By name.
  std::vector<Column> columns = {};
};

// Only visible rows count.
/// The wanted labels, then the wanted edge types, that have rows.
Result<std::vector<LabelTable>> label_tables(
    const runtime::Source& source, const std::function<bool(const std::string&)>& is_wanted,
    const table::MayGoOn& may_go_on);
/// All of those, and then the nodes without a label if there are any.
Result<std::vector<LabelTable>> all_label_tables(const runtime::Source& source,
                                                 const table::MayGoOn& may_go_on);

}  // namespace braid::engine
