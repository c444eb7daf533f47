// SPDX-License-Identifier: Apache-2.0
// The rows of a schemaless graph with one label or edge type, as a table with a column for each
// property. Threads: values.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "query/runtime/source.h"
#include "storage/index/labelled_rows.h"

namespace braid::engine {

struct LabelTable {
  struct Column {
    std::string name;
    columnar::PropertyType type;
    /// All values are datetimes. The type is String if one has digits after the millisecond.
    bool has_instants = false;

    /// A value of the property in the column's type. Datetimes are converted to UTC.
    Value cell(const Value& stored) const;
  };

  const schema::RecordType* type = nullptr;
  bool is_edge = false;
  std::string name;
  /// Includes hidden rows, unlike the members below.
  index::LabelledRows::Pointer rows = nullptr;
  std::uint64_t count = 0;
  std::vector<Column> columns = {};
  /// The properties that some of the rows lack.
  std::set<std::string> sparse_columns = {};
};

/// The wanted labels, then the wanted edge types, that have visible rows. Reads all of those rows.
Result<std::vector<LabelTable>> label_tables(
    const runtime::Source& source, const std::function<bool(const std::string&)>& is_wanted,
    const table::MayGoOn& may_go_on);

/// The nodes without a label. The result has neither a name nor `rows`.
Result<LabelTable> unlabelled_table(const table::Image& image, const table::MayGoOn& may_go_on);

}  // namespace braid::engine
