// SPDX-License-Identifier: Apache-2.0
// Decides which rows of the inputs with InputOptions::foreign_key give no edge: those that were
// skipped as bad when an input of the same name was read as rows, and with `skip_dangling`, those
// whose endpoint does not exist.
// Layer: load.
// Threads: the caller of the load.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "braid/input.h"
#include "formats/input/warnings.h"
#include "storage/table/change_builder.h"
#include "storage/table/spill_map.h"
#include "txn/load/load_rows.h"

namespace braid::write {

struct StepLimits;

struct DanglingKey {
  load::RowPlace place;
  std::string column;
  std::string value;
};

load::Warning dangling_warning(const std::string& type, std::uint64_t rows, const std::string& file,
                               const DanglingKey& first);

class ForeignKeys {
 public:
  /// `limits` outlives this.
  explicit ForeignKeys(const StepLimits& limits);

  /// Announces a table before its rows are read. `file` is as in LoadRows::file_of().
  void add_table(std::size_t file, const std::string& name, const InputOptions& options);
  /// Notes a row that is skipped as bad. Returns false if the same row was skipped before.
  Result<bool> add_bad_row(std::size_t file, load::RowPlace place);
  /// Counts a value that cannot be the key of a node.
  Status add_invalid_key(std::size_t file, DanglingKey key);

  bool skips_dangling() const;
  /// Whether this edge is the foreign key of a bad row.
  Result<bool> is_of_bad_row(const LoadRows& rows, std::size_t ordinal) const;
  /// Marks the edges to leave out. `is_left_out` has the bad rows so far by ordinal, or is empty.
  Status mark_edges(const LoadRows& rows, const table::Image& image, table::WriteMode mode,
                    std::vector<bool>& is_left_out);
  /// One for each input with dangling keys.
  std::vector<load::Warning> warnings() const;

 private:
  struct Table {
    std::string name;
    /// The first file with this name.
    std::size_t first_file = 0;
    InputOptions options = {};
    /// Only set in the first file of a name.
    bool has_bad_rows = false;
    std::uint64_t dangling_rows = 0;
    std::optional<DanglingKey> first_dangling = {};
  };

  Result<bool> is_bad(const Table& input, load::RowPlace place) const;

  const StepLimits& limits_;
  std::map<std::size_t, Table> tables_;
  std::map<std::string, std::size_t> first_files_;
  table::SpillMap bad_places_;
};

}  // namespace braid::write
