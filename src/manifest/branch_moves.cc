// SPDX-License-Identifier: Apache-2.0
#include "manifest/branch_moves.h"

#include <utility>

namespace braid::manifest {

std::size_t BranchMoves::slot_of(BranchIncarnation incarnation) const {
  // Fibonacci hashing (D. Knuth, "The art of computer programming", 6.4).
  std::size_t slot = ((incarnation.value * 0x9E3779B97F4A7C15) >> 56) % index_.size();
  while (index_[slot] != 0 && branch_in(slot).incarnation != incarnation) {
    slot = (slot + 1) % index_.size();
  }
  return slot;
}

const Branch* BranchMoves::find(BranchIncarnation incarnation) const {
  if (journal_ == nullptr) return nullptr;
  const std::size_t slot = slot_of(incarnation);
  return index_[slot] == 0 ? nullptr : &branch_in(slot);
}

std::vector<const Branch*> BranchMoves::list() const {
  std::vector<const Branch*> out;
  if (journal_ == nullptr) return out;
  out.reserve(branches_count_);
  for (std::size_t slot = 0; slot < index_.size(); ++slot) {
    if (index_[slot] != 0) out.push_back(&branch_in(slot));
  }
  return out;
}

bool BranchMoves::take(Branch& branch) {
  if (journal_ == nullptr) {
    *this = {};  // it may have been moved from
    journal_ = std::make_shared<Journal>();
  }
  const std::size_t slot = slot_of(branch.incarnation);
  const bool is_new = index_[slot] == 0;
  if (is_new && branches_count_ == kBranchesMax) return false;
  const std::size_t place = journal_->drawn_count.fetch_add(1, std::memory_order_relaxed);
  if (place >= kMovesMax) return false;
  journal_->places[place] = std::move(branch);
  index_[slot] = static_cast<std::uint8_t>(place + 1);
  if (is_new) branches_count_ += 1;
  return true;
}

}  // namespace braid::manifest
