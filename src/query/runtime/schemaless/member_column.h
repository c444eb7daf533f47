// SPDX-License-Identifier: Apache-2.0
// One property of the flushed rows of a schemaless table, parsed out of their documents into
// arrays. A chunk of rows is parsed once reading them singly has cost a good part of that. Layer:
// exec. Threads: any; reading a chunk takes no lock.
#pragma once

#include <array>
#include <atomic>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/env/cache.h"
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
  /// Once it is evicted or fills a good part of the pool, it gets no more chunks.
  std::atomic<bool> is_closed_{false};
  // Access to the cache guards these two.
  std::vector<std::pair<std::size_t, std::shared_ptr<const MemberChunk>>> chunks_;
  std::size_t bytes_ = 0;
};

/// Evicts the least recently used columns.
class MemberCache {
 public:
  /// A new column takes over the chunks of the fragments that it shares with a cached one.
  std::shared_ptr<MemberColumn> open(const std::shared_ptr<const table::FragmentRows>& rows,
                                     std::string_view name);
  /// Counts reads in the chunk of `row`, and parses it if that is due. Otherwise null.
  const MemberChunk* chunk_if_due(MemberColumn& column, table::RowNumber row, std::uint32_t reads);

 private:
  static void attach(MemberColumn& column, std::size_t slot,
                     std::shared_ptr<const MemberChunk> chunk);

  env::Cache<const MemberColumn*, std::shared_ptr<MemberColumn>> columns_{{.entries_max = 1024}};
};

}  // namespace braid::exec
