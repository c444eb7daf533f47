// SPDX-License-Identifier: Apache-2.0
#include "storage/remote/cache_space.h"

#include <utility>
#include <vector>

#include "base/env/caching_file_system.h"
#include "base/util/ascii.h"
#include "storage/remote/cache_copies.h"
#include "storage/remote/cache_directory.h"
#include "storage/remote/log_mirror.h"

namespace braid::shared {
namespace {

constexpr std::int64_t kRequestPollMs = 200;
constexpr std::int64_t kRoomPauseNs = 50'000'000;
constexpr std::int64_t kClosingWaitNs = 2'000'000'000;
constexpr std::int64_t kOthersWaitNs = 3'000'000'000;
/// Other writers may take all the room that is made.
constexpr int kRoomAttemptsMax = 500;

class RoomMakingFile final : public env::File {
 public:
  RoomMakingFile(std::shared_ptr<CacheSpace> space, std::unique_ptr<env::File> file)
      : space_(std::move(space)), file_(std::move(file)) {}

  Status write_at(std::uint64_t offset, std::string_view bytes) override {
    return space_->with_room([&] { return file_->write_at(offset, bytes); });
  }
  Status truncate(std::uint64_t size_bytes) override {
    return space_->with_room([&] { return file_->truncate(size_bytes); });
  }
  Result<std::size_t> read_at(std::uint64_t offset, char* out, std::size_t size) const override {
    return file_->read_at(offset, out, size);
  }
  Status sync() override { return file_->sync(); }  // it must not be repeated (E2)
  void start_writeback(std::uint64_t offset, std::uint64_t size_bytes) override {
    file_->start_writeback(offset, size_bytes);
  }
  Result<std::uint64_t> size() const override { return file_->size(); }
  bool is(const env::FileInfo& found) const override { return file_->is(found); }

 private:
  const std::shared_ptr<CacheSpace> space_;
  const std::unique_ptr<env::File> file_;
};

/// The directories of all graphs below the root. Whatever else is there is not Braid's.
std::vector<std::string> all_cache_directories(env::FileSystem& files, const std::string& root) {
  const auto children = [&files](const std::string& path) {
    auto names = files.list(path);
    return names ? *std::move(names) : std::vector<std::string>();
  };
  std::vector<std::string> found;
  for (const std::string& graph : children(root)) {
    if (!Ulid::parse(graph)) continue;
    for (const std::string& number : children(env::join(root, graph))) {
      std::string path = env::join(env::join(root, graph), number);
      if (base::is_digits(number) && files.stat(env::join(path, kCacheLockName)))
        found.push_back(std::move(path));
    }
  }
  return found;
}

/// Returns whether it has removed anything. Requires: the directory's lock.
bool evict_directory(env::FileSystem& files, const std::string& path, bool only_derived) {
  CacheCopies copies(files, path + '/', UINT64_MAX);
  bool has_removed = false;
  for (const auto& [name, size_bytes] : copies.oldest(/*wants_all=*/true)) {
    if (is_essential(name) && (only_derived || copies.is_last_copy(name))) continue;
    copies.drop(name);
    has_removed = has_removed || !files.stat(env::join(path, name));
  }
  if (has_removed || only_derived) return has_removed;
  const auto children = files.list(path);
  for (const std::string& child : children ? *children : std::vector<std::string>()) {
    const bool is_derived = child == "states" || child == "checkpoints" || child.ends_with(".tmp");
    if (is_derived && env::remove_tree(files, env::join(path, child))) has_removed = true;
  }
  return has_removed || LogMirror(files, env::join(path, "mirror"), UINT64_MAX).evict();
}

}  // namespace

void CacheSpace::start(Evictors evictors) {
  {
    const env::Lock lock(eviction_mutex_);
    evictors_ = std::move(evictors);
  }
  const env::Lock lock(mutex_);
  job_ = env_.workers.start("cache space", [this] { return step(); });
  job_->wake();
}

void CacheSpace::stop() {
  std::unique_ptr<env::Job> job;
  {
    const env::Lock lock(mutex_);
    job = std::move(job_);
  }
  job.reset();
  const env::Lock lock(eviction_mutex_);
  evictors_ = {};
}

void CacheSpace::set_closer(std::function<void()> close) {
  const env::Lock lock(closer_mutex_);
  closer_ = std::move(close);
}

env::NextStep CacheSpace::step() {
  const auto is_locked = [](const auto& taken) {
    return !taken && taken.error().code() == ErrorCode::locked;
  };
  const bool is_asked = is_locked(env_.files.try_share(root_, env::Sharing::kShared));
  std::uint64_t wanted = 0;
  {
    const env::Lock lock(mutex_);
    wanted = closings_wanted_;
    if (!is_asked && wanted == closings_done_) return env::NextStep::after_ms(kRequestPollMs);
  }
  {
    const env::Lock lock(closer_mutex_);
    if (closer_) closer_();
  }
  {
    const env::Lock lock(mutex_);
    closings_done_ = wanted;
    closed_.notify_all();
  }
  if (!is_asked) return env::NextStep::after_ms(kRequestPollMs);
  const env::Lock lock(eviction_mutex_);
  if (evictors_.copies() || evictors_.log_entries()) ++evictions_;
  return env::NextStep::after_ms(kRequestPollMs / 2);
}

void CacheSpace::await_closing() {
  const env::Lock lock(mutex_);
  if (job_ == nullptr) return;
  const std::uint64_t wanted = ++closings_wanted_;
  job_->wake();
  // The closer may need a lock that this thread holds.
  while (closings_done_ < wanted) {
    if (!closed_.wait_for(mutex_, kClosingWaitNs)) return;
  }
}

CacheSpace::Evicted CacheSpace::evict_idle(bool only_derived) {
  std::size_t locked = 0;
  for (const std::string& path : all_cache_directories(env_.files, root_)) {
    const auto lock = env_.files.try_lock(env::join(path, kCacheLockName), "braid");
    if (lock && evict_directory(env_.files, path, only_derived)) return Evicted::kSome;
    if (!lock && lock.error().code() == ErrorCode::locked) ++locked;
  }
  return locked > (evictors_.copies ? 1U : 0U) ? Evicted::kNoneButOthersRun : Evicted::kNone;
}

CacheSpace::Evicted CacheSpace::evict(std::uint64_t seen) {
  const env::Lock lock(eviction_mutex_);
  if (evictions_ != seen) return Evicted::kSome;
  Evicted evicted = evict_idle(/*only_derived=*/true);
  if (evicted != Evicted::kSome && evictors_.copies && evictors_.copies()) evicted = Evicted::kSome;
  if (evicted != Evicted::kSome) evicted = evict_idle(/*only_derived=*/false);
  if (evicted != Evicted::kSome && evictors_.log_entries && evictors_.log_entries())
    evicted = Evicted::kSome;
  if (evicted == Evicted::kSome) ++evictions_;
  return evicted;
}

Status CacheSpace::with_room(const std::function<Status()>& write, Others others) {
  Status written = write();
  if (!env::lacks_space(written)) return written;
  await_closing();
  std::unique_ptr<env::FileLock> request;
  std::int64_t deadline_ns = env::kNever;
  for (int attempt = 0; attempt < kRoomAttemptsMax; ++attempt) {
    const std::uint64_t seen = evictions_;
    written = write();
    if (!env::lacks_space(written)) return written;
    const Evicted evicted = evict(seen);
    if (evicted == Evicted::kSome) continue;
    const std::int64_t now_ns = env_.clock.steady_ns();
    if (evicted == Evicted::kNone || others == Others::kLeftAlone || now_ns < ask_from_ns_) break;
    if (deadline_ns == env::kNever) deadline_ns = now_ns + kOthersWaitNs;
    if (now_ns >= deadline_ns) {
      ask_from_ns_ = now_ns + (kOthersWaitNs / 3);
      break;
    }
    if (request == nullptr) {  // it fails while another handle makes the same request
      if (auto taken = env_.files.try_share(root_, env::Sharing::kExclusive))
        request = *std::move(taken);
    }
    const env::Lock lock(mutex_);
    closed_.wait_for(mutex_, kRoomPauseNs);
  }
  return disk_is_full(written.error());
}

Error CacheSpace::disk_is_full(const Error& cause) const {
  if (cause.detail("cache") != nullptr) return cause;
  return Error(ErrorCode::no_space,
               "the disk of the local cache is full, and the rest of the cache is in use")
      .with("cache", root_)
      .with("cause", cause.message())
      .with("remedy",
            "read or write less at a time, free some space on that disk, or set BRAID_CACHE_DIR to "
            "a directory on a larger one");
}

Result<std::unique_ptr<env::File>> CacheSpace::open(std::string_view path, env::OpenMode mode) {
  if (mode == env::OpenMode::kRead) return env_.files.open(path, mode);
  std::unique_ptr<env::File> file;
  BRAID_TRY(with_room([&]() -> Status {
    BRAID_ASSIGN(file, env_.files.open(path, mode));
    return Unit{};
  }));
  return std::unique_ptr<env::File>(
      std::make_unique<RoomMakingFile>(shared_from_this(), std::move(file)));
}

}  // namespace braid::shared
