// SPDX-License-Identifier: Apache-2.0
// The queries that a transaction ran before its first write. They run as they do outside a
// transaction, and record no read set. Only a transaction that commits writes needs one.
//
// Such a commit runs each query again on the same snapshot, with the same time and random seed,
// and records what it reads. If it returns the rows that the client got, that read set explains
// them. Otherwise every table counts as read: the client left rows unread, the query failed, or
// another plan chose other rows for a LIMIT.
// Threads: one at a time.
#pragma once

#include <cstdint>
#include <memory>
#include <set>
#include <vector>

#include "base/util/hash.h"
#include "engine/statements/compiled_query.h"
#include "query/runtime/execution.h"

namespace braid::engine {

class OpenTransaction;

/// Identifies the rows of a result, in any order.
struct RowsFingerprint {
  std::uint64_t count = 0;
  std::uint64_t bytes = 0;
  base::Hash128 sum = {};
  /// Also depends on their order.
  base::Hash128 chain = {};
  /// False after an error, and for a result that is too large to compute again.
  bool is_known = true;
  /// Rows may still be added.
  bool is_open = false;

  void add(const runtime::Rows& rows);
  bool has_rows_of(const RowsFingerprint& other) const {
    return is_known && other.is_known && count == other.count && sum == other.sum;
  }
};

std::uint64_t hash_of_parameters(const Parameters& parameters);

class DeferredReads {
 public:
  /// The caller adds the rows that it hands out to the result. Null after forget().
  std::shared_ptr<RowsFingerprint> add(const std::shared_ptr<const CompiledQuery>& compiled,
                                       std::size_t text_bytes, const Parameters& parameters,
                                       const runtime::Request& request);
  /// Frees the queries. Every table then counts as read.
  void forget();
  /// An estimate of its memory.
  std::uint64_t bytes() const { return bytes_; }
  /// Adds the reads to the transaction's read set. It falls back to all tables at the time limit of
  /// one statement, or when the transaction exceeds `bytes_max`.
  void record_in(OpenTransaction& transaction, std::uint64_t bytes_max);

 private:
  struct Read {
    std::shared_ptr<const CompiledQuery> compiled;
    std::vector<datum::Datum> parameters;
    DateTime now;
    std::uint64_t random_seed = 0;
    std::shared_ptr<RowsFingerprint> returned;
  };

  static Result<RowsFingerprint> repeat(Read& read, OpenTransaction& transaction);

  std::vector<Read> reads_;
  std::set<const CompiledQuery*> counted_;
  std::uint64_t bytes_ = 0;
  bool is_forgotten_ = false;
};

}  // namespace braid::engine
