// SPDX-License-Identifier: Apache-2.0
// Makes the marks (marks.h) of statements and loads. A write takes notes on the stored rows that it
// touches, and the notes become marks once the commit's final rows are known. On the private fork
// of a transaction they stay notes, because a later statement may change the rows again.
// Layer: table. Threads: one.
#pragma once

#include <compare>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "braid/result.h"
#include "storage/table/footprint_builder.h"
#include "storage/table/image.h"
#include "storage/table/marks.h"

namespace braid::table {

struct BuiltChanges;

struct NotedRow {
  TableId table;
  std::string id;
  friend auto operator<=>(const NotedRow&, const NotedRow&) = default;
};

/// What a write did to a stored row that still exists.
struct RowNote {
  /// It deleted the row, and created it again.
  bool is_recreated = false;
  RowUse use = {};

  void assign(std::string_view property) {
    use.add_cell(property_cell(property), RowUse::kWritten);
  }
  /// Of a schemaless row, its properties. Of a typed row, those that are not null.
  void assign_all(const schema::RecordType& type, const RowImage& row);
  void add_changes(const schema::RecordType& type, const RowImage& before, const RowImage& after);
};

/// One row took the place of another. Either may be new.
struct Absorption {
  NotedRow survivor;
  NotedRow absorbed;
};

struct WriteNotes {
  /// The stored rows that the write has set, and whether it has created each again.
  std::vector<std::pair<NotedRow, bool>> rows;
  /// In the order in which they happened.
  std::vector<Absorption> absorptions;
  /// What the statement has read for its result. That counts if a later statement writes.
  FootprintBuilder returned;
};

class RowMarker {
 public:
  /// `image` has the rows before the write, and outlives the marker. `salt` is content_hash_salt().
  RowMarker(const Image& image, std::uint64_t salt) : image_(&image), uses_(salt) {}

  std::uint64_t salt() const { return uses_.salt(); }
  FootprintBuilder& uses() { return uses_; }

  /// Call it once for a row, also if its values end as they were. `stamp` is the stored row's.
  void add_row(const schema::RecordType& type, RowNote note, const RowImage& after, Position stamp);
  void add_absorption(Absorption absorption);
  /// Adds the rows of another marker of the same image.
  void add_rows(RowMarker&& other);

  /// Sets BuiltChanges::uses, and `notes` if the image is on a private fork or otherwise `marks`.
  Status finish(BuiltChanges& built) &&;

 private:
  bool keeps_notes() const { return image_->branch().value >= kPrivateFork; }
  Status mark_survivors();
  Result<std::vector<Mark>> successor_marks() const;

  const Image* image_;
  FootprintBuilder uses_;
  std::vector<Mark> marks_;
  WriteNotes notes_;
};

/// Turns BuiltChanges::uses into a mark and its digests. `image` is that of the write's branch.
void finish_footprint(BuiltChanges& built, const Image& image, std::string_view principal,
                      std::string_view purpose);

/// CommitFootprint::finder.
std::uint32_t finder_of(std::string_view principal, std::string_view purpose);

}  // namespace braid::table
