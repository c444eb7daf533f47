// SPDX-License-Identifier: Apache-2.0
// The fast path of a load into tables that have never had a row. It does for a short run of rows
// what table::build_changes() does, in memory that it reuses.
//
// It reports no errors. If a row is invalid or depends on a stored row, the caller falls back to
// build_changes().
// Layer: write. Threads: one.
#pragma once

#include <cstddef>
#include <set>
#include <span>
#include <vector>

#include "storage/table/change_builder.h"
#include "storage/table/row_hash.h"

namespace braid::write {

class NewRows {
 public:
  struct Row {
    const schema::RecordType* type = nullptr;
    table::FragmentRow stored;
  };

  /// Requires: can_be_pieces().
  static bool applies(const std::set<const schema::RecordType*>& types, const table::Image& image);

  /// `image` outlives this object. Without `with_keys`, the footprint stays empty.
  NewRows(const table::BuildOptions& options, const table::Image& image, bool with_keys)
      : options_(options), image_(image), with_keys_(with_keys), hash_(options.hash_salt) {}

  /// Builds and validates rows [begin, end), except that it does not compare their ids. After it
  /// has returned false, this object must not be used.
  bool add(const table::RowSource& source, std::size_t begin, std::size_t end);
  /// The rows of the last add().
  std::span<const Row> rows() const { return std::span(rows_).first(count_); }
  /// Builds a row that add() has accepted once more. Invalidates rows().
  const table::FragmentRow& again(const table::RowSource& source, std::size_t index);
  /// The counts, hashes and keys of the rows since the last call.
  table::BuiltChanges take();

 private:
  bool read(const table::RowSource& source, std::size_t index, Row& out);
  bool is_valid(Row& row);
  bool have_endpoints();

  table::BuildOptions options_;
  const table::Image& image_;
  bool with_keys_;
  table::RowHash hash_;
  table::BuiltChanges built_;
  table::RowWrite write_;
  table::RowChange checked_;
  std::vector<Row> rows_;
  std::size_t count_ = 0;
  std::vector<base::Hash128> endpoints_;
};

}  // namespace braid::write
