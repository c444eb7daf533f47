// SPDX-License-Identifier: Apache-2.0
#include "storage/directory/directory_leases.h"

#include <cstdint>
#include <optional>
#include <utility>

#include "base/env/range_locks.h"
#include "storage/directory/graph_directory.h"
#include "storage/directory/lock_wait.h"

namespace braid::backend {
namespace {

// The lease of position 0 is on this byte.
constexpr std::uint64_t kFirstLeaseByte = 1;

class DirectoryLeases final : public ReaderLeases {
 public:
  explicit DirectoryLeases(std::unique_ptr<env::RangeLocks> bytes) : bytes_(std::move(bytes)) {}

  Status hold(Position position) override {
    const env::Lock lock(mutex_);
    const std::uint64_t byte = kFirstLeaseByte + position.value;
    if (held_ == byte) return Unit{};
    BRAID_TRY(bytes_->lock_byte(byte));
    if (held_) bytes_->unlock_byte(*held_);
    held_ = byte;
    return Unit{};
  }

  void release() override {
    const env::Lock lock(mutex_);
    if (held_) bytes_->unlock_byte(*held_);
    held_.reset();
  }

  Result<std::optional<Position>> oldest() override {
    const env::Lock lock(mutex_);
    BRAID_ASSIGN(const auto first, bytes_->first_locked(kFirstLeaseByte));
    return first ? std::optional(Position{*first - kFirstLeaseByte}) : std::nullopt;
  }

 private:
  env::Mutex mutex_;
  const std::unique_ptr<env::RangeLocks> bytes_;
  std::optional<std::uint64_t> held_ BRAID_GUARDED_BY(mutex_);
};

/// A simulated file system locks only whole files, so each of its readers holds position 0.
class WholeFileLeases final : public ReaderLeases {
 public:
  WholeFileLeases(env::Env& env, std::string path) : env_(env), path_(std::move(path)) {}

  Status hold(Position /*position*/) override {
    constexpr std::uint32_t kWaitMs = 1'000;  // oldest() locks the file for an instant
    return try_for(env_.clock, kWaitMs, [&]() -> Status {
      const env::Lock lock(mutex_);
      if (held_ != nullptr) return Unit{};
      BRAID_ASSIGN(held_, env_.files.try_share(path_, env::Sharing::kShared));
      return Unit{};
    });
  }

  void release() override {
    const env::Lock lock(mutex_);
    held_.reset();
  }

  Result<std::optional<Position>> oldest() override {
    const auto alone = env_.files.try_share(path_, env::Sharing::kExclusive);
    if (!alone && alone.error().code() != ErrorCode::locked) return alone.error();
    return alone ? std::nullopt : std::optional(Position{});
  }

 private:
  env::Env& env_;
  const std::string path_;
  env::Mutex mutex_;
  std::unique_ptr<env::FileLock> held_ BRAID_GUARDED_BY(mutex_);
};

}  // namespace

Result<std::unique_ptr<ReaderLeases>> open_directory_leases(env::Env& env,
                                                            const std::string& path) {
  const std::string file = GraphDirectory(env, path).format_path();
  BRAID_ASSIGN(auto bytes, env::open_range_locks(env.files, file));
  if (bytes == nullptr)
    return std::unique_ptr<ReaderLeases>(std::make_unique<WholeFileLeases>(env, file));
  return std::unique_ptr<ReaderLeases>(std::make_unique<DirectoryLeases>(std::move(bytes)));
}

}  // namespace braid::backend
