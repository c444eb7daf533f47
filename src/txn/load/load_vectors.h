// SPDX-License-Identifier: Apache-2.0
// Adds computed vectors to the parsed rows of a load. From then on they are ordinary values, which
// are spilled, built and retried like those of the input.
// Layer: load.
// Threads: the caller of the load.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "storage/search/embedding/vector_table.h"
#include "storage/table/image.h"
#include "storage/table/stored_vectors.h"
#include "txn/load/load_bad_rows.h"
#include "txn/load/load_rows.h"
#include "txn/write/progress_counter.h"
#include "txn/write/writer.h"

namespace braid::write {

class LoadVectors final : private table::VectorSource {
 public:
  /// Whether the table of some row has computed vectors.
  static bool may_be_needed(const LoadRows& rows, const schema::Schema& schema);
  /// The same, but it also looks at the labels and properties of schemaless rows.
  static Result<bool> are_needed(LoadRows& rows, const schema::Schema& schema);

  /// Requires: may_be_needed(). A row whose text is the same in `image` reuses its vector. So does
  /// a row whose text any node of `replaced` has, unless that is null.
  LoadVectors(const Writer& writer, const LoadOptions& options, table::Image image,
              const table::Image* replaced, table::VectorStamps& stamps);

  /// Lets the row be validated before its text is sent.
  Status add_placeholders(table::RowWrite& row);
  /// Fetches and adds the vectors of all rows that are not rejected, and rejects those whose text
  /// the endpoint refuses. A dry run adds placeholders instead. Errors: also
  /// those of BadRows::add().
  Status fill(LoadRows& rows, BadRows& bad_rows, ProgressCounter& progress);
  bool has_refusals() const { return !refusals_.empty(); }
  const table::VectorGaps& gaps() const { return gaps_; }
  /// Whether the rows are right only as long as the stored ones are those of `image`.
  bool relies_on_image() const { return relies_on_image_; }

 private:
  Result<Value::Vector> vector_of(std::string_view text, std::string_view model,
                                  std::size_t dimensions) override;
  std::string default_model() const override { return vectors_ ? vectors_->default_model() : ""; }
  bool vouches_for_all() const override { return options_.given_vectors; }
  std::optional<std::string> stamped_model(std::string_view text, const Value& vector) override {
    return stamps_.model_of(text, vector);
  }
  Status assign(table::RowWrite& row, table::VectorGaps& gaps);
  Status fetch_group(std::span<const table::RowWrite> group, std::size_t first_row,
                     const BadRows& bad_rows);
  Status fill_group(std::span<table::RowWrite> group, const BadRows& bad_rows);

  const LoadOptions& options_;
  table::Image image_;
  /// Not set without an endpoint.
  std::optional<embedding::VectorTable> vectors_;
  table::VectorStamps& stamps_;
  /// Those of `replaced`, or else of the image.
  table::StoredVectors stored_;
  bool is_replacing_;
  /// The ordinal of the first row of the next group.
  std::size_t next_row_ = 0;
  std::vector<std::pair<std::size_t, Error>> refusals_;
  table::VectorGaps gaps_;
  bool relies_on_image_ = false;
};

Status warn_of_gaps(const table::VectorGaps& gaps, const BadRows& bad_rows);

}  // namespace braid::write
