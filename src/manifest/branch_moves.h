// SPDX-License-Identifier: Apache-2.0
// The branches that moved lately, as they are now. A move in a persistent tree copies a path of
// nodes that another core has just written, while all clients wait; here it fills one place of a
// journal, which copies share and only append to. Each copy has an index of its own.
// Threads: as the standard containers; copies may be used from different threads at once.
#pragma once

#include <array>
#include <atomic>
#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "manifest/branch.h"

namespace braid::manifest {

class BranchMoves {
 public:
  /// Of this and all its copies together.
  static constexpr std::size_t kMovesMax = 255;
  static constexpr std::size_t kBranchesMax = 128;

  /// nullptr if it has not moved. Valid as long as this, or a copy of it, is.
  const Branch* find(BranchIncarnation incarnation) const;
  /// Each once, in no order. Valid as what find() returns.
  std::vector<const Branch*> list() const;
  /// Takes the branch; false if there is no room, and then it is left as it was.
  bool take(Branch& branch);

 private:
  struct Journal {
    /// A place belongs to the copy that drew its number: it is written once, before any index has
    /// it.
    std::atomic<std::size_t> drawn_count{0};
    std::array<std::optional<Branch>, kMovesMax> places;
  };

  /// That of the branch, or the free one where it would be.
  std::size_t slot_of(BranchIncarnation incarnation) const;
  const Branch& branch_in(std::size_t slot) const { return *journal_->places[index_[slot] - 1U]; }

  std::shared_ptr<Journal> journal_;
  /// Linear probing; a place in the journal plus one, 0: free. Means nothing without a journal.
  std::array<std::uint8_t, 2 * kBranchesMax> index_{};
  std::size_t branches_count_ = 0;
};

}  // namespace braid::manifest
