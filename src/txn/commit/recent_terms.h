// SPDX-License-Identifier: Apache-2.0
// When each label and value was last written (storage/table/conflict_terms.h). It is a
// set-associative table of bounded size. A full bucket drops its oldest term, whose position then
// counts for every term of that bucket, so an answer can be too late but never too early (C2).
// Layer: commit. Threads: one.
#pragma once

#include <array>
#include <cstddef>
#include <vector>

#include "braid/ids.h"
#include "storage/table/footprint.h"

namespace braid::commit {

class RecentTerms {
 public:
  void add(BranchIncarnation branch, table::Term term, Position position);
  Position last_write(BranchIncarnation branch, table::Term term) const;

 private:
  struct Entry {
    std::uint64_t hash = 0;
    Position position;
  };
  struct Bucket {
    std::array<Entry, 7> entries;
    Position dropped;
  };

  void grow();

  /// Their number is zero or a power of two.
  std::vector<Bucket> buckets_;
  std::size_t added_ = 0;
};

}  // namespace braid::commit
