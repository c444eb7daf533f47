// SPDX-License-Identifier: Apache-2.0
// The base of projections that index log records by key. It stores only hashes, numbers and log
// positions. Each segment file covers a range of the log, and the cursor is the end of the last
// segment before any gap. Small segments are merged as new ones are written.
// Threads: as Projection.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "txn/commit/record.h"
#include "txn/projection/postings.h"
#include "txn/projection/projection.h"
#include "txn/projection/snapshot_file.h"

namespace braid::projection {

/// The top byte of a key. These numbers are stored.
enum class KeyKind : std::uint8_t {
  kSequence = 1,
  kBranch = 2,
  kType = 3,
  kTime = 4,
  kPrincipal = 5,
  kIdempotencyKey = 6,
  kRow = 7,
  kBulkWrite = 8,
};

inline std::uint64_t number_key(KeyKind kind, std::uint64_t number) {
  return static_cast<std::uint64_t>(kind) << 56U |
         std::min<std::uint64_t>(number, UINT64_MAX >> 8U);
}
/// Different texts can have the same key, so readers check the records that they find.
inline std::uint64_t text_key(KeyKind kind, std::string_view text) {
  return number_key(kind, base::xxh3_128(text).low >> 8U);
}
inline KeyRange only(std::uint64_t key) { return {key, key}; }

/// A commit, or a change of a branch or tag. The latter has only `commit.batch`.
struct LoggedWrite {
  const log::Record& record;
  commit::CommitRecord commit;
};

class LogIndex : public Projection {
 public:
  static constexpr std::uint32_t kFormatVersion = 1;
  using Projection::Projection;

  bool is_optional() const final { return true; }
  Result<ProjectionProgress> status(const RootPointer& root) const final;
  Status advance(const RootPointer& root, ProjectionEffort effort, const MayGoOn& may_go_on) final;

 protected:
  using Keys = std::vector<std::uint64_t>;
  enum class Match : std::uint8_t { kAll, kAny };

  virtual Result<Keys> keys_of(const manifest::Root& root, const LoggedWrite& write) const = 0;

  /// Visits, in log order, the writes up to `root` that have a key in all or any of the ranges, of
  /// which there is at least one. Records after the cursor are read from the log.
  Status find(const manifest::Root& root, std::span<const KeyRange> ranges, Match match,
              const ProjectionVisitor<LoggedWrite>& visit) const;

 private:
  using Segments = std::vector<SnapshotFile>;

  Result<Segments> open_segments() const;
  Result<std::vector<Posting>> postings_of(const SnapshotFile& segment,
                                           const KeyRange& range) const;
  Result<std::vector<Position>> positions_in(const SnapshotFile& segment,
                                             std::span<const KeyRange> ranges, Match match) const;
  /// Visits the writes among these records. Returns false if the visitor ended the read.
  Result<bool> scan(Position first, Position last,
                    const ProjectionVisitor<LoggedWrite>& visit) const;
  /// Indexes the records after `cursor` up to a limit, and moves it.
  Result<std::vector<Posting>> index_records(const manifest::Root& root, Watermark& cursor,
                                             bool is_brief, const MayGoOn& may_go_on) const;
  Status add_segment(const manifest::Root& root, Segments segments, bool is_brief,
                     const MayGoOn& may_go_on) const;
};

}  // namespace braid::projection
