// SPDX-License-Identifier: Apache-2.0
// Reads the tables, columns and keys that an SQLite database declares.
// Layer: input.
// Threads: as the database.
#pragma once

#include <string>
#include <vector>

#include "formats/input/tabular/open_input.h"
#include "formats/input/tabular/sqlite/database.h"
#include "formats/input/warnings.h"

namespace braid::tabular::sqlite {

struct DeclaredColumn {
  std::string name;
  /// In lower case, such as "decimal(10,2)".
  std::string type;
};

struct DeclaredTable {
  TableInfo info;
  /// The columns whose values are in the file.
  std::vector<DeclaredColumn> columns = {};
  /// The warnings about columns and keys that were left out.
  std::vector<load::Warning> omissions = {};
};

/// The ordinary tables, in the order of their creation. Warns of the others, unless
/// InputOptions::table is set. That can also name a shadow table.
Result<std::vector<DeclaredTable>> read_catalog(Database& database, const Input& input,
                                                load::Warnings& warnings);

}  // namespace braid::tabular::sqlite
