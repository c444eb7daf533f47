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

/// The encoded rows of one frame.
class RowFrame {
 public:
  /// `row` is null for a removed row, and in a list of ids.
  void add(schema::TypeRef type, std::string_view id, const table::RowImage* row);
  bool is_full() const;
  /// Sends the rows, if there are any, and forgets them. `position` is that of their type in its
  /// schema.
  Status send(StreamWriter& out, std::size_t position);

 private:
  base::ByteWriter rows_;
  std::uint64_t count_ = 0;
};

class RowSender {
 public:
  /// `out` outlives it.
  RowSender(StreamWriter& out, std::size_t position, schema::TypeRef type)
      : out_(out), position_(position), type_(type) {}

  Status add(std::string_view id, const table::RowImage* row);
  /// Call it after the last row.
  Status flush() { return frame_.send(out_, position_); }
  /// Sends all rows of the type, or only their ids. Several threads read them.
  Status add_table(const history::Store& store, const table::Image& image, bool has_values);

 private:
  StreamWriter& out_;
  std::size_t position_;
  schema::TypeRef type_;
  RowFrame frame_;
};

/// Every row that it returns has values of its type. Errors: damaged_stream().
class SentRows {
 public:
  /// One of `count` parts of a table's rows. Requires: `count` is at most ranges_max().
  struct Range {
    std::size_t index;
    std::size_t count;
  };
  static std::size_t ranges_max(const Stream::Write& write, std::size_t position);

  /// The stream outlives it. Call next() first.
  SentRows(const history::Store& store, const Stream& stream, const Stream::Write& write,
           std::size_t position, schema::TypeRef type, Range range = {0, 1});
  SentRows(const SentRows&) = delete;
  SentRows& operator=(const SentRows&) = delete;
  ~SentRows() = default;

  Status next();
  /// Makes next() refuse the ids from this one on, because the following range begins with it.
  Status end_before(std::string id);
  /// It is empty in the last range.
  const std::string& end_id() const { return end_id_; }
  bool valid() const { return !id_.empty(); }
  const std::string& id() const { return id_; }
  /// It is absent for a removed row. The caller may move it away.
  std::optional<table::RowImage>& row() { return row_; }

 private:
  Status check_end() const;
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
  std::string end_id_;
  std::optional<table::RowImage> row_;
};

}  // namespace braid::clones
