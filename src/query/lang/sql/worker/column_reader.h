// SPDX-License-Identifier: Apache-2.0
// Turns one column of a scan's reply into DuckDB vectors, which point into the reply.
// Threads: one.
#pragma once

#include <memory>

#include "query/lang/sql/worker/values.h"

namespace braid::sql {

class ColumnReader {
 public:
  /// `buffer` holds the bytes of `reply`.
  ColumnReader(base::ByteReader& reply, char* buffer, std::size_t rows);
  /// Requires: `first` is a multiple of 8.
  void read(std::size_t first, std::size_t count, db::Vector& out) const;

 private:
  void read_text(std::size_t first, std::size_t count, db::Vector& out) const;
  void read_dictionary(std::size_t first, std::size_t count, db::Vector& out) const;
  void read_timestamps(std::size_t first, std::size_t count, db::Vector& out) const;
  bool is_valid(std::size_t row) const;
  std::size_t entry_count() const { return offsets_.size() / sizeof(std::uint32_t) - 1; }

  Encoding encoding_;
  std::string_view validity_;
  std::string_view offsets_;
  std::string_view text_;
  /// Values or entry numbers, of `width_` bytes each.
  char* fixed_ = nullptr;
  std::size_t width_ = 0;
  Message values_;
  /// The entries, followed by a null.
  std::unique_ptr<db::Vector> dictionary_;
  std::string dictionary_id_;
};

}  // namespace braid::sql
