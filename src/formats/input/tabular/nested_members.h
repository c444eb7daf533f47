// SPDX-License-Identifier: Apache-2.0
// Makes a column of each member of a nested object that an option or the plan names by its path,
// such as `properties.id` (docs/inputs/tables.md).
// Layer: input.
// Threads: as for TableSource.
#pragma once

#include <memory>
#include <set>
#include <string>
#include <string_view>

#include "formats/input/tabular/open_input.h"

namespace braid::tabular {

/// The columns that the options and the plan of an input name.
struct NamedColumns {
  static NamedColumns of(const Input& input);

  /// Whether one of the names is the path of a member of this column.
  bool has_member_of(std::string_view column) const;

  std::set<std::string> loaded;
  std::set<std::string> skipped;
};

/// The column that holds the object keeps its members, except for those that are skipped.
std::unique_ptr<TableSource> with_nested_members(std::unique_ptr<TableSource> table,
                                                 const Input& input);

}  // namespace braid::tabular
