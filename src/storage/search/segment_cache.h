// SPDX-License-Identifier: Apache-2.0
// Gives a search the segments of its snapshot, and keeps them for later searches. It never writes:
// text without a file is indexed in memory, and vectors without one are scanned.
// Layer: search. Threads: any.
#pragma once

#include <atomic>
#include <map>

#include "base/env/mutex.h"
#include "storage/search/nearest_rows.h"
#include "storage/search/recent_views.h"
#include "storage/search/segment_files.h"
#include "storage/search/text_search.h"

namespace braid::search {

class SegmentCache {
 public:
  explicit SegmentCache(SegmentFiles files) : files_(std::move(files)) {}

  Result<std::shared_ptr<const TextView>> text(
      const std::shared_ptr<const table::NumberedRows>& rows, const Field& field,
      const MayGoOn& may_go_on);
  /// `field` has the length of the vectors. Uses graphs only if it is indexed.
  Result<VectorIndex> vectors(const std::shared_ptr<const table::NumberedRows>& rows,
                              const Field& field, const MayGoOn& may_go_on);
  /// The live rows that have a value in `text` and none in `vector`, ascending. It reads each
  /// fragment once for all searches, and looks at each unflushed row.
  Result<std::vector<RowNumber>> rows_without_vector(const table::NumberedRows& rows,
                                                     const Field& vector, const Field& text,
                                                     const MayGoOn& may_go_on);
  /// Releases all cached text and files.
  void clear() BRAID_EXCLUDES(mutex_);

  /// How many unflushed rows were indexed or found changed, for all text views together.
  std::uint64_t rows_indexed() const { return rows_indexed_; }
  /// The same for vector views, plus the vectors that were read from fragments.
  std::uint64_t vectors_read() const { return vectors_read_; }
  /// How many distances all vector searches have computed.
  std::uint64_t distances() const { return distances_; }

 private:
  struct Entry {
    /// The entry is dropped some time after the rows that last used it.
    std::weak_ptr<const void> user;
    std::shared_ptr<const void> value;
  };
  /// A fragment's digest, a graph's name or the digests of all fragments; and a number that is
  /// derived from Field::identity.
  using Key = std::pair<std::string, std::uint64_t>;

  /// Calls `make` without the lock if there is no entry. Null results are not kept.
  template <class T, class Make>
  Result<std::shared_ptr<const T>> cached(const Key& key, const std::shared_ptr<const void>& user,
                                          const Make& make) BRAID_EXCLUDES(mutex_);
  using Base = std::shared_ptr<const table::FragmentRows>;
  /// Null if there is no usable file.
  Result<VectorSegment::Pointer> vector_file(const Base& base, const base::Digest& fragment,
                                             const Field& field);
  Result<VectorSegment::Pointer> vectors_of(const Base& base, std::size_t fragment,
                                            const Field& field, const MayGoOn& may_go_on);
  Status choose_parts(const Base& base, const Field& field, StoredVectors& out,
                      const MayGoOn& may_go_on);
  Result<std::shared_ptr<const StoredVectors>> stored_vectors(const Base& base, const Field& field,
                                                              const MayGoOn& may_go_on);
  Result<TextView> build_text(const table::NumberedRows& rows, const Field& field,
                              const MayGoOn& may_go_on);

  const SegmentFiles files_;
  RecentViews<TextView> views_;
  RecentViews<VectorView> vector_views_;
  std::atomic<std::uint64_t> vectors_read_{0};
  std::atomic<std::uint64_t> distances_{0};
  std::atomic<std::uint64_t> rows_indexed_{0};
  env::Mutex mutex_;
  std::map<Key, Entry> entries_ BRAID_GUARDED_BY(mutex_);
};

}  // namespace braid::search
