// SPDX-License-Identifier: Apache-2.0
// A copy of a fragment without some of its rows, as cleanup and erasure write it. The copy is one
// piece, or several if the fragment is oversized (piece_writer.h).
// Threads: one.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "storage/table/fold_builder.h"

namespace braid::table {

class RewrittenFragment {
 public:
  struct Request {
    const Pin& pin;
    std::shared_ptr<const schema::RecordType> type;
    bool is_edge = false;
    /// The ordinals of the rows to leave out, ascending.
    std::vector<std::uint32_t> dropped;
    /// If set, the copy is for a fold, and this is the stamp of the rows that have none. Otherwise
    /// the copy has the form of the original.
    std::optional<Position> stamp;
    /// Of all fragments of the table, with this one.
    std::uint64_t table_bytes = 0;
    /// The values in these files get new ones. The copy shares the other value files.
    std::set<ValueFileName> replaced_files = {};
  };

  /// Verifies the digest of the fragment first, so that the copy does not give damage a digest.
  static Result<RewrittenFragment> write(const FragmentSource& source, Request request,
                                         FoldSink& sink);

  /// Empty if no row is left.
  const std::vector<std::shared_ptr<const Pin>>& pieces() const { return pieces_; }
  const std::vector<std::uint32_t>& dropped() const { return dropped_; }

  /// Writes the deletion vectors that stand for that of `old`, a reference to the original.
  Status renumber_deletes(const FragmentSource& source, const PinnedFragment& old, FoldSink& sink);
  /// Appends the pieces that stand for `old`, except those of which it has deleted all rows.
  /// Requires: renumber_deletes() of it.
  void append_pieces(const PinnedFragment& old, Position position,
                     std::vector<PinnedFragment>& out) const;

 private:
  std::vector<std::uint32_t> dropped_;
  std::vector<std::shared_ptr<const Pin>> pieces_;
  /// The pieces with their deletion vectors, by the name of the old vector.
  std::map<std::string, std::vector<PinnedFragment>> renumbered_;
};

}  // namespace braid::table
