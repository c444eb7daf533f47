// SPDX-License-Identifier: Apache-2.0
// Collects the footprint of a write (commit_footprint.h) from its statements, in their order.
// Layer: table. Threads: one.
#pragma once

#include <map>
#include <unordered_set>
#include <vector>

#include "storage/table/change_set.h"
#include "storage/table/commit_footprint.h"

namespace braid::table {

/// Stands for one entry of a footprint, so that a writer can tell that it has recorded it before.
struct EntryDigest {
  std::uint64_t hash = 0;
  /// The version of a row that was found. It is 0 for a read, and nothing if the write made it.
  std::optional<Position> stamp = Position{};
};

class FootprintBuilder {
 public:
  /// A footprint lists at most so many rows. Beyond that, it has entries for any row of a table.
  static constexpr std::size_t kRowsMax = 100'000;

  /// A builder without a salt stands for a write that records nothing.
  FootprintBuilder() = default;
  /// `salt` is content_hash_salt().
  explicit FootprintBuilder(std::uint64_t salt) : salt_(salt) {}
  std::uint64_t salt() const { return salt_; }

  /// `stamp` is that of the stored row, if the caller knows it.
  void add(TableId table, std::string_view id, const RowUse& use, Position stamp = {});
  void add_any_row(TableId table, const RowUse& use);
  void add(PatternReads reads);
  /// The write relies on all rows of a type, or on all that have a schemaless label or edge type.
  void add_whole(std::string_view label, bool is_edge);
  void append(const FootprintBuilder& later);

  bool empty() const { return entries_.empty() && any_.empty() && patterns_.empty(); }
  /// An estimate of its memory.
  std::uint64_t bytes() const;

  /// What a graph needs to know.
  enum class Need : std::uint8_t {
    kFindings,     ///< it has one branch, so only reverts and blame ask
    kAssignments,  ///< it also has a merge rule, which treats an assignment differently
    kAll,
  };
  /// `changes` are those of the whole write. `digests` may be null.
  CommitFootprint finish(const ChangeSet& changes, Need need,
                         std::vector<EntryDigest>* digests = nullptr) &&;

 private:
  struct Entry {
    TableId table;
    std::uint64_t row = 0;
    /// An index into `uses_`.
    std::uint32_t use = 0;
    Position stamp;
  };

  std::uint32_t number_of(const RowUse& use);
  void add_changes(const ChangeSet& changes);
  /// Leaves one entry for each row.
  void combine_entries();
  /// Widens the entries of the rows whose use satisfies `test`, if there are more than `most`.
  void widen_rows(std::size_t most, bool (*test)(const RowUse&));
  void finish_patterns(std::size_t written, CommitFootprint& out);
  void add_digests(const CommitFootprint& out, std::vector<EntryDigest>& digests) const;

  std::uint64_t salt_ = 0;
  std::vector<RowUse> uses_;
  std::map<RowUse, std::uint32_t> numbers_;
  std::uint32_t last_use_ = 0;
  std::vector<Entry> entries_;
  /// combine_entries() has left so many.
  std::size_t combined_ = 0;
  std::map<TableId, RowUse> any_;
  std::map<PatternShape, std::vector<std::uint64_t>> patterns_;
  std::size_t key_count_ = 0;
  /// The keys of the nodes that MERGE has looked up, first as a list.
  std::vector<std::uint64_t> newly_merged_;
  std::unordered_set<std::uint64_t> merged_;
};

}  // namespace braid::table
