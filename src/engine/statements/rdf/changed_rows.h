// SPDX-License-Identifier: Apache-2.0
// Lists the rows that may differ between two snapshots, across flushes, bulk writes and branches.
// Threads: one.
#pragma once

#include <cstdint>
#include <memory>
#include <span>

#include "query/lang/sparql/rdf/index_builder.h"
#include "txn/history/store.h"

namespace braid::engine {

using Lineage = std::span<const table::LineageStep>;

/// Whether the step holds the staged writes of a transaction.
bool is_staged(const table::LineageStep& step);
/// Whether the lineage has writes after `shared` that no branch of the root can read: those of a
/// transaction or of a deleted branch.
bool has_unreachable_writes(const manifest::Root& root, Lineage lineage, Position shared);

/// The rows that the image's transaction has written after the position.
Result<rdf::RowIds> staged_row_ids(const table::Image& image, Position after,
                                   datum::Budget& budget);

class ChangedRows {
 public:
  /// `root` is the current one. The snapshots have the schema of `image`.
  ChangedRows(const history::Store& store, const manifest::Root& root, const table::Image& image,
              std::uint64_t rows_max, datum::Budget& budget)
      : store_(store),
        root_(root),
        image_(image),
        rows_left_(rows_max),
        budget_(budget),
        memory_(budget) {}

  /// Adds the committed writes after `shared`. `history_reclaimed` if they are no longer known;
  /// `resource_limit` if there are too many.
  Status add(Lineage lineage, Position shared, rdf::RowIds& ids);

 private:
  Status add_table(const table::Image& branch, TableId table, Position shared, rdf::RowIds& ids);
  Status count(std::uint64_t rows);

  const history::Store& store_;
  const manifest::Root& root_;
  const table::Image& image_;
  std::uint64_t rows_left_;
  datum::Budget& budget_;
  datum::Reservation memory_;
};

}  // namespace braid::engine
