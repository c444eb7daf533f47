// SPDX-License-Identifier: Apache-2.0
// The rows of one table in a stream, by ascending id (docs/formats/clone-stream.md).
// Layer: clone. Threads: one.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/util/coding.h"
#include "storage/schema/evolution.h"
#include "storage/table/change_set.h"
#include "txn/clone/stream.h"

namespace braid::clones {

class RowSender {
 public:
  /// `position` is that of the type in its schema. `out` outlives it.
  RowSender(StreamWriter& out, std::size_t position, schema::TypeRef type)
      : out_(out), position_(position), type_(type) {}

  /// `row` is null for a removed row, and in a list of ids.
  Status add(std::string_view id, const table::RowImage* row);
  /// Call it after the last row.
  Status flush();

 private:
  StreamWriter& out_;
  std::size_t position_;
  schema::TypeRef type_;
  base::ByteWriter rows_;
  std::uint64_t count_ = 0;
};

/// Every row that it returns has values of its type. Errors: damaged_stream().
class SentRows {
 public:
  /// The stream outlives it. Call next() first.
  SentRows(const history::Store& store, const Stream& stream, const Stream::Write& write,
           std::size_t position, schema::TypeRef type);
  SentRows(const SentRows&) = delete;
  SentRows& operator=(const SentRows&) = delete;
  ~SentRows() = default;

  Status next();
  bool valid() const { return !id_.empty(); }
  const std::string& id() const { return id_; }
  /// It is absent for a removed row. The caller may move it away.
  std::optional<table::RowImage>& row() { return row_; }

 private:
  Status read_values(table::RowImage& row);

  const Stream& stream_;
  schema::TypeRef type_;
  history::Charge memory_;
  std::uint64_t offset_ = 0;
  std::uint64_t end_ = 0;
  std::string frame_;
  base::ByteReader in_{{}};
  std::uint64_t rows_left_ = 0;
  std::string id_;
  std::optional<table::RowImage> row_;
};

}  // namespace braid::clones
