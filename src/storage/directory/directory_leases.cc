// SPDX-License-Identifier: Apache-2.0
#include "storage/directory/directory_leases.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "base/env/range_locks.h"
#include "storage/directory/graph_directory.h"
#include "storage/directory/lock_wait.h"

namespace braid::backend {
namespace {

// Byte 0 is locked only as a part of the whole file.
constexpr std::uint64_t kFirstLeaseByte = 1;
// oldest() locks the whole file for an instant; that must not fail a reader that does not wait.
constexpr std::uint32_t kLeaseWaitMsMin = 1'000;

class DirectoryLeases final : public ReaderLeases {
 public:
  /// Without `bytes`, every reader holds position 0.
  DirectoryLeases(env::Env& env, const std::string& path, std::uint32_t wait_ms,
                  std::unique_ptr<env::RangeLocks> bytes)
      : env_(env),
        directory_(env, path),
        wait_ms_(std::max(wait_ms, kLeaseWaitMsMin)),
        bytes_(std::move(bytes)) {}

  Status hold(Position position) override {
    Status held = try_for(env_.clock, wait_ms_, [&] { return try_hold(position); });
    if (held || held.error().code() != ErrorCode::locked) return held;
    return Error(ErrorCode::locked,
                 "the graph at " + directory_.path() + " is being cleaned up; wait for it to end")
        .with("path", directory_.path())
        .with("holder", "a cleanup");
  }

  void release() override {
    const env::Lock lock(mutex_);
    simulated_.reset();
    if (whole_ != nullptr) whole_->unlock_file();
    if (held_) bytes_->unlock_byte(*held_);
    held_.reset();
  }

  Result<std::optional<Position>> oldest() override {
    const env::Lock lock(mutex_);
    const std::string path = directory_.format_path();
    std::optional<Position> leased;
    if (bytes_ != nullptr) {
      BRAID_ASSIGN(const auto first, bytes_->first_locked(kFirstLeaseByte));
      if (first) leased = Position{*first - kFirstLeaseByte};
    }
    const auto alone = env_.files.try_share(path, env::Sharing::kExclusive);
    if (alone) return leased;
    if (alone.error().code() != ErrorCode::locked) return alone.error();
    if (bytes_ != nullptr) {
      // On NFS a lock of the whole file is a byte-range lock, which `leased` already includes.
      BRAID_ASSIGN(const auto probe, env_.files.try_share(path, env::Sharing::kShared));
      BRAID_ASSIGN(const auto seen, bytes_->first_locked(0, kFirstLeaseByte));
      if (seen) return leased;
    }
    return std::optional(Position{});
  }

 private:
  Status try_hold(Position position) {
    const env::Lock lock(mutex_);
    if (bytes_ == nullptr) {
      if (simulated_ != nullptr) return Unit{};
      BRAID_ASSIGN(simulated_,
                   env_.files.try_share(directory_.format_path(), env::Sharing::kShared));
      return Unit{};
    }
    const std::uint64_t byte = kFirstLeaseByte + position.value;
    if (held_ == byte) return Unit{};
    // The format matters only when there are new records that a cleanup could have written.
    if (!has_leases_format_ && position != format_read_at_) {
      const auto stamp = directory_.read_format();
      has_leases_format_ = stamp && stamp->format >= kLeasesFormat;
      format_read_at_ = position;
    }
    if (!has_leases_format_) {
      if (whole_ == nullptr) {
        BRAID_ASSIGN(whole_, env::open_range_locks(env_.files, directory_.format_path()));
      }
      BRAID_TRY(whole_->lock_file(env::Sharing::kShared));
    }
    BRAID_TRY(bytes_->lock_byte(byte));
    if (held_) bytes_->unlock_byte(*held_);
    held_ = byte;
    if (has_leases_format_) whole_.reset();
    return Unit{};
  }

  env::Env& env_;
  const GraphDirectory directory_;
  const std::uint32_t wait_ms_;
  env::Mutex mutex_;
  const std::unique_ptr<env::RangeLocks> bytes_;
  std::unique_ptr<env::RangeLocks> whole_ BRAID_GUARDED_BY(mutex_);
  std::unique_ptr<env::FileLock> simulated_ BRAID_GUARDED_BY(mutex_);
  std::optional<std::uint64_t> held_ BRAID_GUARDED_BY(mutex_);
  std::optional<Position> format_read_at_ BRAID_GUARDED_BY(mutex_);
  bool has_leases_format_ BRAID_GUARDED_BY(mutex_) = false;
};

}  // namespace

Result<std::unique_ptr<ReaderLeases>> open_directory_leases(env::Env& env, const std::string& path,
                                                            std::uint32_t wait_ms) {
  BRAID_ASSIGN(auto bytes,
               env::open_range_locks(env.files, GraphDirectory(env, path).format_path()));
  return std::unique_ptr<ReaderLeases>(
      std::make_unique<DirectoryLeases>(env, path, wait_ms, std::move(bytes)));
}

bool has_leased_reader(env::Env& env, const std::string& path) {
  const auto bytes = env::open_range_locks(env.files, GraphDirectory(env, path).format_path());
  if (!bytes || *bytes == nullptr) return false;
  const auto first = (*bytes)->first_locked(kFirstLeaseByte);
  return first && first->has_value();
}

}  // namespace braid::backend
