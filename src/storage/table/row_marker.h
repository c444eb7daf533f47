// SPDX-License-Identifier: Apache-2.0
// Makes the marks (marks.h) of statements and loads. A write takes notes on the stored rows that it
// touches, and the notes become marks once the commit's final rows are known. On the private fork
// of a transaction they stay notes, because a later statement may change the rows again.
// Threads: one.
#pragma once

#include <compare>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "braid/result.h"
#include "storage/table/image.h"
#include "storage/table/marks.h"

namespace braid::table {

struct NotedRow {
  TableId table;
  std::string id;
  friend auto operator<=>(const NotedRow&, const NotedRow&) = default;
};

/// What a write did to a stored row that still exists.
struct RowNote {
  /// It deleted the row, and created it again.
  bool is_recreated = false;
  /// The confirmed_item() of each property that it assigned or removed, sorted and distinct.
  /// They are needed only if Image::notes_assignments().
  std::string assigned = {};

  void assign(std::string_view property);
  /// Of a schemaless row, its properties. Of a typed row, those that are not null.
  void assign_all(const schema::RecordType& type, const RowImage& row);
  void add(const RowNote& other);
  /// The detail of the kConfirmed mark of a row that has changed. Empty if it gets none, because
  /// fewer than two properties outside the key were assigned.
  std::string confirmed(const schema::RecordType& type) const;
};

/// One row took the place of another. Either may be new.
struct Absorption {
  NotedRow survivor;
  NotedRow absorbed;
};

struct WriteNotes {
  std::vector<std::pair<NotedRow, RowNote>> rows;
  /// In the order in which they happened.
  std::vector<Absorption> absorptions;
};

class RowMarker {
 public:
  /// `image` has the rows before the write, and outlives the marker. `salt` is content_hash_salt().
  RowMarker(const Image& image, std::uint64_t salt) : image_(&image), salt_(salt) {}

  std::uint64_t salt() const { return salt_; }
  /// Call it once for a row, also if its values end as they were.
  void add_row(const schema::RecordType& type, RowNote note, const RowImage& after,
               bool is_changed);
  void add_absorption(Absorption absorption);
  /// Adds the rows of another marker of the same image.
  void add_rows(RowMarker&& other);

  /// Sets `notes` if the image is on a private fork, and otherwise `marks`.
  Status finish(std::vector<Mark>& marks, WriteNotes& notes) &&;

 private:
  bool keeps_notes() const { return image_->branch().value >= kPrivateFork; }
  Status mark_survivors();

  const Image* image_;
  std::uint64_t salt_;
  std::vector<Mark> marks_;
  WriteNotes notes_;
};

}  // namespace braid::table
