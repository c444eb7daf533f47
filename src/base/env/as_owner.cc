// SPDX-License-Identifier: Apache-2.0
#include "base/env/as_owner.h"

#include <cerrno>
#include <linux/capability.h>
#include <sys/fsuid.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

namespace braid::env {
namespace {

// Without this right, root could not write to what it has made for others.
bool may_pass_permissions() {
  __user_cap_header_struct header{_LINUX_CAPABILITY_VERSION_3, 0};
  __user_cap_data_struct sets[_LINUX_CAPABILITY_U32S_3] = {};
  if (::syscall(SYS_capget, &header, sets) != 0) return false;
  return (sets[0].effective & (1U << CAP_DAC_OVERRIDE)) != 0;
}

// These calls tell of no failure: what they have set is what the next one returns.
bool become(uid_t user, gid_t group) {
  static_cast<void>(::setfsgid(group));
  static_cast<void>(::setfsuid(user));
  return static_cast<uid_t>(::setfsuid(static_cast<uid_t>(-1))) == user;
}

}  // namespace

AsOwnerOf::AsOwnerOf(const std::string& directory) {
  if (::geteuid() != 0) return;
  const int before = errno;
  struct ::stat owner{};
  if (::stat(directory.c_str(), &owner) == 0 && owner.st_uid != 0 && may_pass_permissions()) {
    acts_ = become(owner.st_uid, owner.st_gid);
    if (!acts_) become(0, ::getegid());
  }
  errno = before;
}

void AsOwnerOf::end() {
  if (!acts_) return;
  const int before = errno;
  acts_ = false;
  become(0, ::getegid());
  errno = before;
}

bool may_be_link(const std::string& path) {
  struct ::stat found{};
  if (::lstat(path.c_str(), &found) != 0) return errno != ENOENT;
  return S_ISLNK(found.st_mode);
}

}  // namespace braid::env
