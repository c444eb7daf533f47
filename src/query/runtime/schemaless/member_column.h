// SPDX-License-Identifier: Apache-2.0
// One property of the flushed rows of a schemaless table, parsed out of their documents into
// arrays. A chunk of rows is parsed once reading them singly has cost a good part of that. Layer:
// exec. Threads: any; reading a chunk takes no lock.
#pragma once

#include <array>
#include <atomic>
#include <list>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/env/mutex.h"
#include "query/datum/datum.h"
#include "storage/table/row_numbers.h"

namespace braid::exec {

struct MemberChunk {
  static constexpr table::RowNumber kRows = 1024;
  /// Stands for any value that is neither packed nor a string, and must be read from its row.
  static constexpr datum::Type kOther = datum::Type::list;

  /// The type of all rows, or kOther.
  datum::Type common = kOther;
  /// Empty if no row has such a value. The texts point into the fragments.
  std::vector<std::int64_t> bits;
  std::vector<std::string_view> texts;
  std::array<datum::Type, kRows> types{};

  std::size_t memory_bytes() const { return sizeof(*this) + 8 * bits.size() + 16 * texts.size(); }
};

/// Its user keeps the rows alive that it was opened for.
class MemberColumn {
 public:
  MemberColumn(const std::shared_ptr<const table::FragmentRows>& rows, std::string_view name)
      : rows_(rows), name_(name), slots_(rows->end() / MemberChunk::kRows + 1) {}

  /// Null if it is not parsed. Requires: a row of the fragments.
  const MemberChunk* chunk_of(table::RowNumber row) const {
    return slots_[row / MemberChunk::kRows].chunk.load(std::memory_order_acquire);
  }

 private:
  friend class MemberCache;
  struct Slot {
    std::atomic<const MemberChunk*> chunk{nullptr};
    std::atomic<std::uint32_t> reads{0};
  };

  const std::weak_ptr<const table::FragmentRows> rows_;
  const std::string name_;
  std::vector<Slot> slots_;
  /// Once it is evicted or fills the cache alone, it gets no more chunks.
  std::atomic<bool> is_closed_{false};
  // The mutex of the cache guards these two.
  std::vector<std::pair<std::size_t, std::shared_ptr<const MemberChunk>>> chunks_;
  std::size_t bytes_ = 0;
};

/// Evicts the least recently used columns.
class MemberCache {
 public:
  explicit MemberCache(std::size_t bytes_max) : bytes_max_(bytes_max) {}

  /// A new column takes over the chunks of the fragments that it shares with a cached one.
  std::shared_ptr<MemberColumn> open(const std::shared_ptr<const table::FragmentRows>& rows,
                                     std::string_view name) BRAID_EXCLUDES(mutex_);
  /// Counts reads in the chunk of `row`, and parses it if that is due. Otherwise null.
  const MemberChunk* chunk_if_due(MemberColumn& column, table::RowNumber row, std::uint32_t reads)
      BRAID_EXCLUDES(mutex_);
  std::size_t memory_bytes() const BRAID_EXCLUDES(mutex_);

 private:
  void attach(MemberColumn& column, std::size_t slot, std::shared_ptr<const MemberChunk> chunk)
      BRAID_REQUIRES(mutex_);
  void evict() BRAID_REQUIRES(mutex_);

  const std::size_t bytes_max_;
  mutable env::Mutex mutex_;
  /// The most recently used first.
  std::list<std::shared_ptr<MemberColumn>> columns_ BRAID_GUARDED_BY(mutex_);
  std::size_t bytes_ BRAID_GUARDED_BY(mutex_) = 0;
};

}  // namespace braid::exec
