// SPDX-License-Identifier: Apache-2.0
// Reads what is intact of a graph in S3 or PostgreSQL whose log may have damaged entries, holes or
// a broken hash chain. It changes nothing in the back end.
// Threads: one.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string_view>
#include <vector>

#include "storage/remote/cache_directory.h"
#include "storage/remote/shared_files.h"

namespace braid::shared {

class SalvagedLog {
 public:
  /// Reads every entry of the back end and of this machine's idle caches. `corrupt` if the back end
  /// has no intact entry.
  static Result<std::shared_ptr<SalvagedLog>> open(const env::Env& env, std::string_view location,
                                                   const StorageOptions& options);

  const backend::FormatStamp& stamp() const { return head_.stamp; }
  /// The graph's files are below path().
  env::FileSystem& files() const { return *files_; }
  const std::string& path() const { return caches_.front().path; }

  /// Follows the hash chain, through a cached entry where the back end has none that continues it.
  /// After a break, it resumes with the next intact entry.
  Status read(Position first, Position last, const log::RecordVisitor& visit) const;
  /// Visits the records that read() leaves out because another entry has their position.
  Status read_displaced(const log::RecordVisitor& visit) const;
  /// The log is known to have reached this position.
  Position known_end() const { return known_end_; }
  /// The first positions of the stored entries that cannot be decoded.
  const std::vector<Position>& unreadable() const { return unreadable_; }
  /// Whether the stored entries are one chain that lacks no cached entry.
  bool is_intact() const { return is_intact_; }

 private:
  struct Candidate {
    store::Slot slot;
    std::uint32_t record_count = 0;
    base::Digest hash_before{};
    base::Digest hash_after{};
    /// Where its bytes are in `spool_`.
    std::uint64_t offset = 0;
    std::size_t size_bytes = 0;
  };

  Status find_head(store::LogStore& store);
  Status open_files(const env::Env& env, const store::Stores& stores,
                    const StorageOptions& options);
  Status add_stored_entries(store::LogStore& store);
  Status add_cached_entries(LogMirror& mirror);
  /// False if the entry has no records, or is known.
  Result<bool> add_candidate(const EntryHeader& header, std::string_view bytes);
  void follow_chain();
  Result<Entry> decode(const Candidate& candidate) const;

  /// The last intact entry.
  EntryHeader head_;
  std::vector<CacheDirectory> caches_;
  std::vector<std::unique_ptr<LogMirror>> mirrors_;
  std::shared_ptr<store::ObjectStore> objects_;
  std::unique_ptr<SharedLog> follower_;
  std::shared_ptr<CacheSpace> space_;
  std::unique_ptr<SharedFiles> files_;
  /// A local file without a name, so that each entry is fetched once.
  std::unique_ptr<env::File> spool_;
  std::uint64_t spool_bytes_ = 0;
  /// By first position. Stored entries precede cached ones.
  std::multimap<std::uint64_t, Candidate> candidates_;
  std::vector<Candidate> chain_;
  std::vector<Candidate> displaced_;
  Position known_end_;
  std::vector<Position> unreadable_;
  bool is_intact_ = true;
};

}  // namespace braid::shared
