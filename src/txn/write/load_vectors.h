// SPDX-License-Identifier: Apache-2.0
// Adds `@embed` vectors to the parsed rows of a load. From then on they are ordinary values, which
// are spilled, built and retried like those of the input.
// Layer: write.
// Threads: the caller of the load.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <utility>
#include <vector>

#include "storage/search/embedding/vector_table.h"
#include "storage/table/image.h"
#include "txn/write/load_bad_rows.h"
#include "txn/write/load_rows.h"
#include "txn/write/progress_counter.h"
#include "txn/write/writer.h"

namespace braid::write {

class LoadVectors {
 public:
  /// Whether an endpoint is configured and some row has a type with `@embed`.
  static bool are_needed(const Writer& writer, const LoadRows& rows, const schema::Schema& schema);

  /// Requires: are_needed(). A row whose text is the same in `image` reuses its vector.
  LoadVectors(const Writer& writer, const LoadOptions& options, table::Image image);

  /// Lets the row be validated before its text is sent.
  Status add_placeholders(table::RowWrite& row);
  /// Fetches and adds the vectors of all rows that are not rejected, and rejects those whose text
  /// the endpoint refuses. A dry run adds placeholders instead. Errors: also those of
  /// BadRows::add().
  Status fill(LoadRows& rows, BadRows& bad_rows, ProgressCounter& progress);
  bool has_refusals() const { return !refusals_.empty(); }

 private:
  Status assign(table::RowWrite& row);
  Status fill_group(std::span<table::RowWrite> group, const BadRows& bad_rows);

  const LoadOptions& options_;
  table::Image image_;
  embedding::VectorTable vectors_;
  /// The ordinal of the first row of the next group.
  std::size_t next_row_ = 0;
  std::vector<std::pair<std::size_t, Error>> refusals_;
};

}  // namespace braid::write
