// SPDX-License-Identifier: Apache-2.0
// What one handle of a graph in S3 or PostgreSQL works on. Threads: any, once it is open.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "storage/directory/reader_leases.h"
#include "storage/remote/cache_directory.h"
#include "storage/remote/shared_files.h"

namespace braid::shared {

/// In a separate object store: EntryHeader::storage of the graph whose files are there.
inline constexpr std::string_view kOwnerKey = "OWNER";

class Storage {
 public:
  /// Takes the lease unless `options` are read-only. `not_found` without a finished graph.
  static Result<std::shared_ptr<Storage>> open(const env::Env& env, std::string_view location,
                                               const OpenOptions& options);

  /// The first step of open(): locks a cache directory. `objects` holds the graph's files.
  static Result<std::shared_ptr<Storage>> prepare(const env::Env& env, store::Stores stores,
                                                  std::shared_ptr<store::ObjectStore> objects,
                                                  const Ulid& storage, const OpenOptions& options);
  /// The lease that this handle would hold, without its epoch and session.
  const Lease& candidate() const { return candidate_; }
  void start_writer(const HeldLease& lease);

  explicit Storage(const env::Env& env) : env_(env) {}
  /// Releases the lease if take_log() was not called.
  ~Storage();

  const CacheDirectory& cache() const { return cache_; }
  const std::shared_ptr<CacheSpace>& space() const { return space_; }
  env::FileSystem& local_files() const { return env_.files; }
  store::ObjectStore& objects() const { return *objects_; }
  SharedFiles& files() const { return *files_; }
  SharedLog& log() const { return *log_; }
  /// The new owner keeps the log as long as anything uses log() or files().
  std::unique_ptr<SharedLog> take_log() { return std::move(owned_log_); }
  std::unique_ptr<backend::ReaderLeases> reader_leases() const;
  /// Shared by the readers of a follower.
  SingleFlight& refreshes() { return refreshes_; }

 private:
  SharedLog::Parts log_parts();
  void start(std::unique_ptr<SharedLog> log, bool is_writer);

  const env::Env env_;
  store::Stores stores_;
  std::shared_ptr<store::ObjectStore> objects_;
  StorageOptions options_;
  Lease candidate_;
  std::shared_ptr<CacheSpace> space_;
  CacheDirectory cache_;
  std::unique_ptr<LogMirror> mirror_;
  std::unique_ptr<SharedLog> owned_log_;
  SharedLog* log_ = nullptr;
  std::unique_ptr<SharedFiles> files_;
  static constexpr std::uint64_t kRefreshesMax = 4;
  SingleFlight refreshes_{kRefreshesMax};
};

/// The store at `location`, or that of `stores` if it is empty.
Result<std::shared_ptr<store::ObjectStore>> connect_objects(const env::Env& env,
                                                            const store::Stores& stores,
                                                            const std::string& location,
                                                            store::Creation creation);

}  // namespace braid::shared
