// SPDX-License-Identifier: Apache-2.0
#include "base/env/space_reserve.h"

#include <algorithm>
#include <fcntl.h>
#include <sys/resource.h>
#include <sys/statvfs.h>
#include <unistd.h>
#include <utility>

#include "base/util/references.h"

namespace braid::env {
namespace {

constexpr std::int64_t kReserveCheckNs = 250'000'000;

}  // namespace

SpaceReserve::SpaceReserve(Env& env, std::string path, std::function<std::uint64_t()> wanted_bytes)
    : env_(env), path_(std::move(path)), wanted_bytes_(std::move(wanted_bytes)) {
  if (const auto found = env_.files.stat(path_)) target_bytes_ = held_bytes_ = found->size_bytes;
}

std::uint64_t SpaceReserve::free_bytes() const {
  struct statvfs found = {};
  const bool is_known = ::statvfs(env_.files.system_path(parent_of(path_)).c_str(), &found) == 0 &&
                        found.f_blocks > 0;
  return is_known ? std::uint64_t{found.f_bavail} * found.f_frsize : UINT64_MAX / 2;
}

void SpaceReserve::resize(std::uint64_t size_bytes) {
  if (size_bytes == held_bytes_) return;
  // Always a new file: the old name may be a link to a file that is not ours.
  static_cast<void>(env_.files.remove(path_).ok());
  held_bytes_ = 0;
  if (size_bytes == 0 || !env_.files.open(path_, OpenMode::kCreateNew)) return;
  const int file = ::open(env_.files.system_path(path_).c_str(), O_RDWR | O_NOFOLLOW | O_CLOEXEC);
  if (file < 0) return;
  // The file system needs some of the free blocks itself.
  for (int attempt = 0; attempt < 3 && held_bytes_ == 0; ++attempt) {
    if (::posix_fallocate(file, 0, static_cast<off_t>(size_bytes)) == 0) held_bytes_ = size_bytes;
    size_bytes -= size_bytes / 16;
  }
  ::close(file);
  if (held_bytes_ == 0) static_cast<void>(env_.files.remove(path_).ok());
}

void SpaceReserve::fill() {
  if (is_closed_ || loans_ > 0 || held_bytes_ == target_bytes_) return;
  resize(std::min(target_bytes_, held_bytes_ + free_bytes()));
}

void SpaceReserve::adjust() {
  const Lock lock(mutex_);
  if (is_closed_ || loans_ > 0) return;
  std::uint64_t wanted = wanted_bytes_();
  if (wanted > target_bytes_) {  // growth must not be what fills the disk
    wanted =
        std::min(wanted, std::max({kBytesMin, target_bytes_, (held_bytes_ + free_bytes()) / 2}));
  }
  rlimit limit = {};
  if (::getrlimit(RLIMIT_FSIZE, &limit) == 0)
    wanted = std::min<std::uint64_t>(wanted, limit.rlim_cur);
  target_bytes_ = wanted;
  fill();
}

SpaceReserve::Loan SpaceReserve::borrow() {
  {
    const Lock lock(mutex_);
    if (is_closed_ || target_bytes_ == 0 || (loans_ == 0 && free_bytes() >= target_bytes_))
      return nullptr;
    ++loans_;
    next_check_ns_ = INT64_MIN;
    resize(0);
  }
  return {this, [this](const void*) {
            const Lock lock(mutex_);
            --loans_;
            fill();
          }};
}

Status SpaceReserve::admit() {
  const std::int64_t now_ns = env_.clock.steady_ns();
  if (now_ns < next_check_ns_.load(std::memory_order_relaxed)) return Unit{};
  adjust();
  const Lock lock(mutex_);
  if (held_bytes_ < target_bytes_ && held_bytes_ + free_bytes() < target_bytes_) {
    return Error(ErrorCode::no_space,
                 "the disk is full; the remaining space is reserved for deletes and cleanup")
        .with("file", path_)
        .with(
            "remedy",
            "free some disk space, or delete data and run \"<@optimize>\" and \"<@cleanup>\""_refs);
  }
  if (loans_ == 0) next_check_ns_ = now_ns + kReserveCheckNs;
  return Unit{};
}

void SpaceReserve::close() {
  const Lock lock(mutex_);
  loans_ = 0;
  fill();
  is_closed_ = true;
}

}  // namespace braid::env
