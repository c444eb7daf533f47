// SPDX-License-Identifier: Apache-2.0
// A hash index on one property of the rows with some labels, which serves a schemaless graph as a
// key does a typed one. It has only numbers and strings.
// Layer: exec. Threads: immutable; any thread.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/env/cache_memory.h"
#include "query/datum/datum.h"
#include "storage/index/labelled_rows.h"

namespace braid::exec {

class ValueIndex {
 public:
  using Pointer = std::shared_ptr<const ValueIndex>;

  static bool can_find(const datum::Datum& value) {
    return value.is_number() || value.is(datum::Type::string);
  }

  /// Without the unflushed writes of `rows`.
  static Result<Pointer> of_fragments(const index::LabelledRows& rows, std::string_view property,
                                      const table::MayGoOn& may_go_on);
  /// Reads only the rows that differ. Requires: the same labels and fragments.
  static Result<Pointer> after(const Pointer& earlier, index::LabelledRows::Pointer rows,
                               const table::MayGoOn& may_go_on);

  /// Replaces `out` by the rows that may have the value, ascending. False if it would have to look
  /// at more than `rows_max`. Requires: can_find().
  bool find(const datum::Datum& value, std::size_t rows_max,
            std::vector<table::RowNumber>& out) const;

  const void* stored() const { return stored_.get(); }
  std::size_t stored_bytes() const { return 12 * stored_->entries.size(); }
  std::size_t unflushed_bytes() const { return 64 * linked_; }

 private:
  static constexpr std::uint32_t kUnflushedBuckets = 1U << 15U;

  struct Entry {
    std::uint32_t hash = 0;
    table::RowNumber row = 0;
  };
  struct Stored {
    std::string property;
    /// Where the entries of each bucket begin, and where the last ones end.
    env::LargeVector<std::uint32_t> offsets;
    env::LargeVector<Entry> entries;

    std::size_t bucket_of(std::uint32_t hash) const { return (hash * (offsets.size() - 1)) >> 32U; }
  };
  /// An unflushed row in the chain of its bucket. A hash of 0 means that it is in none.
  struct Link {
    std::uint32_t hash;
    /// Row numbers plus one, as in `heads_`.
    std::uint32_t previous;
    std::uint32_t next;
  };

  void relink(table::RowNumber row, std::uint32_t hash);

  std::shared_ptr<const Stored> stored_;
  index::LabelledRows::Pointer rows_;
  table::RowMap<std::uint32_t> heads_{kUnflushedBuckets - 1};
  table::RowMap<Link> links_{kUnflushedBuckets - 1};
  std::size_t linked_ = 0;
};

}  // namespace braid::exec
