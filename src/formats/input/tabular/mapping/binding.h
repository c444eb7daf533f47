// SPDX-License-Identifier: Apache-2.0
// Matches the columns of a table with the properties of one type.
// Layer: input.
// Threads: values.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "formats/input/tabular/mapping/header.h"
#include "storage/schema/column_names.h"
#include "storage/schema/schema.h"

namespace braid::tabular {

struct ColumnBinding {
  struct Assignment {
    std::size_t column = 0;
    std::size_t property = 0;
  };

  static ColumnBinding of(const TableHeader& header, const schema::RecordType& type, bool is_edge);

  bool fills(std::size_t property) const;
  /// The error for a member of `unknown`.
  Error unknown_column(const HeaderField& field, bool is_inferred) const;

  const schema::RecordType* type = nullptr;
  std::vector<Assignment> assignments;
  /// Columns that match no property, or one that another column fills.
  std::vector<std::size_t> unknown;
  /// The column that gives the row's id. In a keyed type it must agree with the key.
  std::size_t identity = kNoColumn;
  /// The property that takes the labels other than the type's name.
  std::optional<std::size_t> label_property;
  /// The column `:ID` is not the key, so edges need the key that belongs to each `:ID`.
  bool translates_ids = false;
  /// Several members of JSON objects fill one property; a row may have only one of them.
  bool has_aliases = false;
};

/// Names the columns of a file without a header: the endpoints, then the properties in order.
Status name_by_position(TableHeader& header, const schema::RecordType& type, bool is_edge);

/// Finds the endpoint columns of an edge type: by their usual names, or else as the only two
/// columns that match no property.
Status bind_endpoints(TableHeader& header, const schema::Schema& schema,
                      const schema::EdgeType& edge, load::Warnings& warnings);

using schema::property_of_column;

}  // namespace braid::tabular
