// SPDX-License-Identifier: Apache-2.0
// Collects the doubts about all inputs of one refresh, each of which has the id of its supplier.
// Layer: load.
// Threads: the caller of the load.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "txn/load/supplied_values.h"
#include "txn/load/version_doubts.h"

namespace braid::write {

class InputDoubts {
 public:
  /// `load` outlives it.
  InputDoubts(PlannedRows& load, std::uint64_t salt) : load_(load), salt_(salt) {}

  /// Call it for each file, in order.
  void add_file(std::uint64_t id);
  /// The first of its files whose rows have no key.
  std::optional<std::size_t> keyless_file_of(std::uint64_t id) { return inputs_[id].keyless_file; }
  /// Whether all its files are CSV that ends with a line break.
  bool is_terminated(std::uint64_t id);
  VersionDoubts& versions_of(std::uint64_t id) { return inputs_[id].versions; }
  /// Takes each loaded row that has a column which the earlier ones of its file lack.
  void add_columns(std::size_t file, const table::RowWrite& row);
  /// Notes the columns of a stored row that neither the file nor one of the other suppliers
  /// `before` has any longer.
  void add_dropped(std::size_t file, const SuppliedValues& values, const SupplierIds& before,
                   const schema::RecordType& type, const table::RowImage& row);
  bool needs_recount() const;

  /// Adds the doubts about one source, which had `earlier`.
  void list(std::uint64_t id, const Supplier& earlier, const schema::Schema& old_types,
            const schema::Schema& new_types, std::vector<std::string>& doubts);

 private:
  struct Input {
    /// A source that another one has absorbed has none.
    std::vector<std::size_t> files;
    std::optional<std::size_t> keyless_file;
    VersionDoubts versions;
    ColumnNames loaded_columns;
  };
  struct File {
    std::uint64_t id = 0;
    ColumnNames loaded_columns = {};
    std::set<std::string> dropped = {};
    /// The columns of the stored rows that lose a value.
    std::set<std::uint64_t> stored_columns = {};
  };

  void list_dropped(std::size_t file, const Supplier& earlier, std::vector<std::string>& doubts);

  PlannedRows& load_;
  std::uint64_t salt_;
  std::vector<File> files_;
  std::map<std::uint64_t, Input> inputs_;
};

}  // namespace braid::write
