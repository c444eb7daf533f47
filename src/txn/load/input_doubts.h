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

#include "txn/load/keyless_rows.h"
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
  /// Takes a stored row that an input with such a file has lost.
  void add_lost(std::uint64_t id, const schema::RecordType& type, const table::RowImage& row);
  /// Counts a loaded row that has no value for its key.
  void add_unidentified(std::uint64_t id) { ++inputs_[id].unidentified; }
  /// Counts a new row that was set aside after VersionDoubts::add_loaded().
  void add_unapplied(std::uint64_t id) { ++inputs_[id].unapplied; }
  /// Whether the input deletes nothing, because a bad row may be any of its stored ones.
  bool keeps_rows(std::uint64_t id) const;
  /// Judges the lost rows of the tables without a key, while the load has all its rows. Returns
  /// those that are deleted although keeps_rows() was true, which it then no longer is.
  Result<std::vector<const LostRows*>> judge_lost(const table::Image& source,
                                                  const table::Image& target,
                                                  const RowTest& is_new);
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

  RowCounts counts_of(std::uint64_t id);
  /// Adds the doubts about one source, which had `earlier`.
  void list(std::uint64_t id, const Supplier& earlier, const schema::Schema& old_types,
            const schema::Schema& new_types, std::vector<Doubt>& doubts);
  /// Warns of each input that deletes nothing.
  Status report_kept() const;

 private:
  struct Input {
    /// A source that another one has absorbed has none.
    std::vector<std::size_t> files;
    std::optional<std::size_t> keyless_file;
    VersionDoubts versions;
    ColumnNames loaded_columns;
    /// Its rows that the readers have skipped.
    std::uint64_t unread = 0;
    std::uint64_t unidentified = 0;
    std::uint64_t unapplied = 0;
    /// By table and label.
    std::map<std::pair<TableId, std::string>, LostRows> lost;
    std::vector<Doubt> keyless_doubts;
  };
  struct File {
    std::uint64_t id = 0;
    ColumnNames loaded_columns = {};
    std::set<std::string> dropped = {};
    /// The columns of the stored rows that lose a value.
    std::set<std::uint64_t> stored_columns = {};
  };

  void list_dropped(std::size_t file, const Supplier& earlier, std::vector<Doubt>& doubts);

  PlannedRows& load_;
  std::uint64_t salt_;
  std::vector<File> files_;
  std::map<std::uint64_t, Input> inputs_;
};

}  // namespace braid::write
