// SPDX-License-Identifier: Apache-2.0
// Gives a search the segments of its snapshot, and keeps them for later searches. It never writes:
// text without a file is indexed in memory, and vectors without one are scanned.
// Layer: search. Threads: any.
#pragma once

#include <atomic>
#include <map>

#include "base/env/mutex.h"
#include "storage/search/nearest_rows.h"
#include "storage/search/segment_files.h"
#include "storage/search/text_search.h"
#include "storage/search/text_view_cache.h"

namespace braid::search {

class SegmentCache {
 public:
  explicit SegmentCache(SegmentFiles files) : files_(std::move(files)) {}

  Result<std::shared_ptr<const TextView>> text(
      const std::shared_ptr<const table::NumberedRows>& rows, const Field& field,
      const MayGoOn& may_go_on);
  Result<VectorSegments> vectors(const table::NumberedRows& rows, const Field& field);
  /// For a named index: a segment with the vectors of this length for every fragment, also where
  /// there is no graph.
  Result<VectorSegments> vectors(const table::NumberedRows& rows, const Field& field,
                                 std::size_t dimensions, const MayGoOn& may_go_on);
  /// Releases all cached text and files.
  void clear() BRAID_EXCLUDES(mutex_);

  /// How many unflushed rows were indexed or found changed, for all text views together.
  std::uint64_t rows_indexed() const { return rows_indexed_; }

 private:
  struct Entry {
    /// The entry is dropped some time after the rows that last used it.
    std::weak_ptr<const void> user;
    std::shared_ptr<const void> value;
  };
  /// A fragment's digest, and Field::identity.
  using Key = std::pair<std::string, std::uint64_t>;

  /// Calls `make` without the lock if there is no entry. Null results are not kept.
  template <class T, class Make>
  Result<std::shared_ptr<const T>> cached(const Key& key, const std::shared_ptr<const void>& user,
                                          const Make& make) BRAID_EXCLUDES(mutex_);
  /// Null if there is no file. `known`: a segment that has read the vectors already, or null.
  Result<std::shared_ptr<const VectorSegment>> graph(const table::NumberedRows& rows,
                                                     std::size_t fragment, const Field& field,
                                                     const VectorSegment* known);
  Result<TextView> build_text(const table::NumberedRows& rows, const Field& field,
                              const MayGoOn& may_go_on);

  const SegmentFiles files_;
  TextViewCache views_;
  std::atomic<std::uint64_t> rows_indexed_{0};
  env::Mutex mutex_;
  std::map<Key, Entry> entries_ BRAID_GUARDED_BY(mutex_);
};

}  // namespace braid::search
