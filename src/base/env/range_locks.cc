// SPDX-License-Identifier: Apache-2.0
#include "base/env/range_locks.h"

#include <algorithm>
#include <cerrno>
#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

#include "base/env/fork.h"
#include "base/env/system_error.h"

namespace braid::env {
namespace {

struct flock byte_range(short type, std::uint64_t begin, std::uint64_t end) {
  struct flock range = {};
  range.l_type = type;
  range.l_whence = SEEK_SET;
  range.l_start = static_cast<off_t>(begin);
  range.l_len = static_cast<off_t>(end - begin);
  return range;
}

int control_range(int descriptor, int command, struct flock& range) {
  int status = ::fcntl(descriptor, command, &range);
  while (status != 0 && errno == EINTR) status = ::fcntl(descriptor, command, &range);
  return status;
}

}  // namespace

RangeLocks::~RangeLocks() { close_uninherited(descriptor_); }

Status RangeLocks::checked(int status) const {
  if (status == 0) return Unit{};
  return errno == EWOULDBLOCK ? locked_error(path_, "") : system_error(errno, "lock", path_);
}

Status RangeLocks::lock_byte(std::uint64_t offset) {
  auto range = byte_range(F_RDLCK, offset, offset + 1);
  return checked(control_range(descriptor_, F_OFD_SETLK, range));
}

void RangeLocks::unlock_byte(std::uint64_t offset) {
  auto range = byte_range(F_UNLCK, offset, offset + 1);
  control_range(descriptor_, F_OFD_SETLK, range);
}

Result<std::optional<std::uint64_t>> RangeLocks::first_locked(std::uint64_t begin,
                                                              std::uint64_t end) const {
  std::optional<std::uint64_t> first;
  // The kernel reports any one conflict, so look below it until there is none.
  while (begin < end) {
    auto range = byte_range(F_WRLCK, begin, end);
    BRAID_TRY(checked(control_range(descriptor_, F_OFD_GETLK, range)));
    if (range.l_type == F_UNLCK) break;
    end = std::clamp(static_cast<std::uint64_t>(range.l_start), begin, end - 1);
    first = end;
  }
  return first;
}

Status RangeLocks::lock_file(Sharing sharing) {
  const int kind = (sharing == Sharing::kShared ? LOCK_SH : LOCK_EX) | LOCK_NB;
  int status = ::flock(descriptor_, kind);
  while (status != 0 && errno == EINTR) status = ::flock(descriptor_, kind);
  return checked(status);
}

Status RangeLocks::lock_directory(Sharing sharing) {
  const bool is_exclusive = sharing == Sharing::kExclusive;
  BRAID_TRY(lock_byte(is_exclusive ? 0 : 1));
  BRAID_ASSIGN(const auto other, first_locked(0, is_exclusive ? 2 : 1));
  if (other) return locked_error(path_, "");
  return lock_file(Sharing::kShared);  // lets flock(1) keep writers out during a copy
}

}  // namespace braid::env
