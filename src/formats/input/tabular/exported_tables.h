// SPDX-License-Identifier: Apache-2.0
// Reads the tables of an export with a column for each property (docs/user/data/exporting.md).
// Cells get the types that `@types` notes. A node with several labels is in several tables, and is
// passed on from the first of them. Any export for a spreadsheet loses the apostrophes that it
// added. Layer: input. Threads: as for TableSource.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "formats/input/tabular/table_source.h"

namespace braid::tabular {

/// The tables of one load, in order.
class ExportedTables {
 public:
  /// The members of an Input that matter here.
  struct Settings {
    std::optional<bool> is_schemaless;
    std::uint64_t memory_bytes = 0;
    bool is_foreign_key = false;
    bool has_apostrophes = false;
  };

  /// Leaves any other table as it is; `table` may be null. Reading fails with `resource_limit` if
  /// the ids of the nodes with several labels exceed the memory.
  std::unique_ptr<TableSource> read(std::unique_ptr<TableSource> table, std::string name,
                                    const Settings& settings);

  class SeenNodes;

 private:
  std::shared_ptr<SeenNodes> seen_;
};

}  // namespace braid::tabular
