// SPDX-License-Identifier: Apache-2.0
// What the changes of a commit add to the content hash (columnar/content_hash.h). Threads: values.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/value/content_hash.h"
#include "braid/ids.h"
#include "storage/table/change_set.h"
#include "storage/table/footprint.h"

namespace braid::table {

struct RowView;

/// The salt of a graph's content hashes; a function of its id.
std::uint64_t content_hash_salt(const GraphId& graph);

/// Whether the hash of a schemaless row covers its large values by their digests. That is so in the
/// tables that format 15 or a later one has made, which record it in the order of their column ids.
bool hashes_digests(const schema::RecordType& type);

/// Whether a schema change drops the type (`after` is null) or one of its properties.
bool drops_values(const schema::RecordType& before, const schema::RecordType* after);

class RowHash {
 public:
  explicit RowHash(std::uint64_t salt) : salt_(salt) {}

  /// `before` becomes `after`; nullptr: the row is not there. Only cells that differ are hashed.
  void replace(const schema::RecordType& type, bool is_edge, const RowImage* before,
               const RowImage* after);
  /// replace() for one value that is edited in place: call it before the edit, and after it.
  void note_edit(const schema::RecordType& type, bool is_edge, const RowImage& row,
                 std::size_t property, bool is_after);
  /// replace() for a new row.
  void insert(const schema::RecordType& type, bool is_edge, const RowView& row);
  /// Takes out what a schema change removes from a row: the values of dropped properties, or the
  /// whole row if `after`, the new version of its type, is null.
  void drop(const schema::RecordType& type, bool is_edge, const RowImage& row,
            const schema::RecordType* after);
  /// Adds what another one of the same salt has summed.
  void add(RowHash&& other);
  std::vector<HashPart> parts() const;
  /// The labels and edge types of the schemaless rows that it has seen, before and after.
  const std::set<Term>& labels() const { return labels_; }

 private:
  /// Sums that stand in this object: of the rows of one type and of its first properties.
  static constexpr std::size_t kSumsMax = 8;

  /// From now on the sums are this type's.
  void begin(const schema::RecordType& type);
  void begin_row(const schema::RecordType& type, bool is_edge, std::string_view id,
                 std::string_view src, std::string_view dst);
  void add_cell(std::size_t property, const base::Hash128& change);
  base::Hash128 hash_cell(std::size_t property, const Value& value);
  void note_label(TableId table, std::string_view name);
  void note_labels(TableId table, const Value& labels);
  void add_open_to(columnar::ContentHash& sums) const;

  std::uint64_t salt_;
  /// Rows of a type come together, and each changes the same few sums. Small memory of one thread
  /// often lies beside that of another: in it, they would wait for each other at every row.
  const schema::RecordType* type_ = nullptr;
  std::array<base::Hash128, kSumsMax> open_{};
  columnar::ContentHash sums_;
  /// Of the row at hand; kept for their memory.
  columnar::RowIdentity identity_;
  columnar::CellHasher cells_;
  std::string document_;
  std::set<Term> labels_;
  /// Two labels that are in `labels_`. Most rows repeat them.
  std::array<std::pair<std::optional<TableId>, std::string>, 2> recent_labels_ = {};
};

}  // namespace braid::table
