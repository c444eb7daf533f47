// SPDX-License-Identifier: Apache-2.0
// Moves forward through the rows of a table in the order of their ids, and reads only the ids. It
// joins sorted input with a table without searching every fragment for every id.
//
// It includes the rows that row rules hide; test them with Image::is_visible().
// Layer: table. Threads: one for a cursor; cursors may share a TableParts.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/util/merge_heap.h"
#include "storage/table/image.h"

namespace braid::table {

/// Where the rows of a table are stored.
struct TableParts {
  struct Unflushed {
    std::string id;
    Position stamp;
    /// Not set if the row is removed.
    std::optional<RowPlace> place;
  };
  static Result<TableParts> of(const Image& image, TableId table);

  /// By id.
  std::vector<Unflushed> unflushed;
  /// By their first ids.
  std::vector<PinnedFragment> fragments;
  /// Includes replaced and removed rows.
  std::uint64_t versions = 0;
};

class RowCursor {
 public:
  /// Both arguments outlive the cursor. Call seek() first.
  RowCursor(const Image& image, const TableParts& parts) : image_(image), parts_(parts) {}

  /// Moves to the first row whose id is not below `target`, but never backwards.
  Status seek(std::string_view target);
  Status next();
  bool valid() const { return pointer_.has_value(); }
  // Require: valid().
  const std::string& id() const { return id_; }
  const RowPointer& pointer() const { return *pointer_; }

 private:
  struct Source {
    Position position;
    std::shared_ptr<const Fragment> fragment;
    std::shared_ptr<const DeletionVector> deletes;
    FragmentCursor cursor;
    bool is_after(const Source& other) const { return cursor.id() > other.cursor.id(); }
  };

  Status open_next_fragment(std::string_view target);
  Status take_version(const Source& source, Position& newest);

  const Image& image_;
  const TableParts& parts_;
  std::size_t next_unflushed_ = 0;
  std::size_t next_fragment_ = 0;
  /// The open fragments, all positioned after `id_`.
  base::MergeHeap<Source> heap_;
  std::string id_;
  std::optional<RowPointer> pointer_;
};

}  // namespace braid::table
