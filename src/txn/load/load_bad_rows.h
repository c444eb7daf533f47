// SPDX-License-Identifier: Apache-2.0
// Collects the bad rows of a load and passes them to LoadOptions::bad_row.
// Layer: load.
// Threads: the caller of the load.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "braid/graph_types.h"
#include "formats/input/tabular/bad_node.h"
#include "formats/input/warnings.h"
#include "storage/table/change_builder.h"
#include "storage/table/spill_map.h"
#include "txn/load/load_foreign_keys.h"
#include "txn/load/load_rows.h"
#include "txn/write/progress_counter.h"

namespace braid::write {

class LoadVectors;

/// For a step of a load that looks up its ids before the rows are built.
struct StepLimits {
  std::uint64_t memory_bytes = 0;
  /// The part of it for a table::SpillMap, and the random seed of that.
  std::uint64_t map_bytes = 0;
  std::uint64_t seed = 0;
  /// Its error ends the step. Any thread may call it.
  std::function<Status()> go_on = nullptr;
  ProgressCounter& progress;

  /// Call it for each row.
  Status poll(std::size_t ordinal) const {
    constexpr std::size_t kRows = 1'024;
    if (ordinal % kRows != 0) return Unit{};
    BRAID_TRY(progress.add(kRows));
    return go_on();
  }
};

class BadRows {
 public:
  /// Both outlive this.
  BadRows(const LoadOptions& options, const StepLimits& limits)
      : options_(options),
        limits_(limits),
        nodes_(limits.seed, limits.map_bytes / 8),
        foreign_keys_(limits) {}

  ForeignKeys& foreign_keys() { return foreign_keys_; }

  /// Follows each LoadRows::begin_file(). Other methods take the index of that file as the source.
  void begin_file(std::size_t source) { sources_.push_back(source); }
  /// Whether the load looks for more bad rows after the first.
  bool are_wanted() const { return options_.skip_bad_rows || options_.bad_row != nullptr; }
  bool skips() const { return options_.skip_bad_rows; }
  /// The number of rows of the file that were skipped so far.
  std::uint64_t skipped_in(std::size_t file) const {
    return skipped_.contains(file) ? skipped_.at(file) : 0;
  }
  void set_header(std::size_t source, std::string header) { headers_[source] = std::move(header); }
  /// Returns an error if the search must stop, because the report is full or the callback failed.
  Status add(BadRow row);
  /// add() for a row of a table, unless it has been skipped already. `file`: LoadRows::file_of().
  Status add_once(BadRow row, std::size_t file, load::RowPlace place);
  /// Remembers the node of a row that could not be parsed.
  Status add_node(const tabular::BadNode& node);
  Result<bool> has_node(TableId table, const std::string& id) const {
    return nodes_.contains({table, id});
  }
  /// add() for one of `rows`, which stays there until remove_rejected().
  Status reject(LoadRows& rows, std::size_t ordinal, const Error& error);
  bool is_rejected(std::size_t ordinal) const {
    return ordinal < is_rejected_.size() && is_rejected_[ordinal];
  }
  /// Whether the rows must keep their ordinals until remove_rejected(), which is then called.
  bool needs_ordinals() const { return options_.skip_bad_rows || foreign_keys_.skips_dangling(); }
  /// Treats the marked rows as rejected, without reporting them.
  void leave_out(const std::vector<bool>& is_left_out);
  /// Treats the edges that foreign_keys() leaves out as rejected, without reporting them.
  /// screen() includes this.
  Status match_foreign_keys(const LoadRows& rows, const table::Image& image,
                            table::WriteMode mode) {
    return foreign_keys_.mark_edges(rows, image, mode, is_rejected_);
  }
  /// Also warns of dangling foreign keys.
  Status remove_rejected(LoadRows& rows);
  /// Rejects the rows that violate a constraint once the rejected ones are left out.
  /// `vectors` is null unless the load computes some. Errors: those of add(), of the
  /// image and of the spill files.
  Status screen(LoadRows& rows, const table::Image& image, table::WriteMode mode,
                LoadVectors* vectors);

  /// The error of the first row that was added and not skipped, or null.
  const Error* failure() const { return report_.empty() ? nullptr : &report_.front().error; }
  /// Reports the rows that were not skipped, in the order of the input.
  void report() const;

  Status warn(const load::Warning& warning) const;

 private:
  Status deliver(BadRow row) const;

  const LoadOptions& options_;
  const StepLimits& limits_;
  std::map<std::size_t, std::string> headers_;
  std::map<std::size_t, std::uint64_t> skipped_;
  std::vector<std::size_t> sources_;
  std::vector<BadRow> report_;
  /// By ordinal; empty while no row is rejected.
  std::vector<bool> is_rejected_;
  table::SpillMap nodes_;
  ForeignKeys foreign_keys_;
  bool has_unidentified_node_ = false;
};

}  // namespace braid::write
