// SPDX-License-Identifier: Apache-2.0
// A hash index from columnar::integer_id() to the row numbers of one table. It includes deleted and
// hidden rows, so only a new row number changes it.
// Layer: exec. Threads: immutable; any thread.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "base/env/cache_memory.h"
#include "storage/table/numbered_rows.h"

namespace braid::exec {

class IntegerIdIndex {
 public:
  using Pointer = std::shared_ptr<const IntegerIdIndex>;

  /// `prefix` makes an element id of a row's id. `similar` is null, or has the same prefix and
  /// fragments; only the rows that it lacks are read.
  static Result<Pointer> of(table::NumberedRows::Pointer rows, const std::string& prefix,
                            const Pointer& similar, const table::MayGoOn& may_go_on);

  /// Calls `visit(row)` for the rows with this id, and for a few others.
  template <class Visit>
  void for_each(std::int64_t id, const Visit& visit) const {
    for (Link at = stored_->heads[stored_->bucket_of(id)]; at != 0; at = stored_->next[at - 1])
      visit(at - 1);
    for (Link at = heads_[unflushed_bucket_of(id)]; at != 0; at = next_[at - 1]) visit(at - 1);
  }

  const void* stored() const { return stored_.get(); }
  std::size_t stored_bytes() const { return 2 * sizeof(Link) * stored_->heads.size(); }
  std::size_t unflushed_bytes() const { return 32 * (rows_->end() - stored_->next.size()); }

 private:
  /// A row number plus one. 0 ends a chain.
  using Link = std::uint32_t;
  static constexpr std::uint32_t kUnflushedBuckets = 1U << 16U;

  /// The rows of the fragments.
  struct Stored {
    env::LargeVector<Link> heads;
    env::LargeVector<Link> next;

    std::size_t bucket_of(std::int64_t id) const {
      return (static_cast<std::uint32_t>(id) * heads.size()) >> 32U;
    }
  };
  static std::uint32_t unflushed_bucket_of(std::int64_t id) {
    return static_cast<std::uint32_t>(id) % kUnflushedBuckets;
  }

  table::NumberedRows::Pointer rows_;
  std::shared_ptr<const Stored> stored_;
  table::RowMap<Link> heads_{kUnflushedBuckets - 1};
  table::RowMap<Link> next_{kUnflushedBuckets - 1};
};

}  // namespace braid::exec
