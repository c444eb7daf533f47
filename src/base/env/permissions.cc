// SPDX-License-Identifier: Apache-2.0
#include "base/env/permissions.h"

#include <cerrno>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/env/real.h"
#include "base/env/system_error.h"

namespace braid::env {

void copy_permissions(const std::string& from, const std::string& to) {
  struct stat found = {};
  if (::stat(from.c_str(), &found) == 0) ::chmod(to.c_str(), found.st_mode & ACCESSPERMS);
}

void copy_owner(const std::string& from, const std::string& to) {
  struct stat found = {};
  if (::stat(from.c_str(), &found) != 0) return;
  for (const uid_t owner : {found.st_uid, ::geteuid()}) {
    if (::lchown(to.c_str(), owner, found.st_gid) == 0) return;
  }
}

void make_directory_private(const std::string& path) {
  static_cast<void>(::chmod(path.c_str(), S_IRWXU));
}

bool is_world_readable(const std::string& path) {
  struct stat found = {};
  return ::stat(path.c_str(), &found) == 0 && (found.st_mode & S_IROTH) != 0;
}

Status write_private_file(const std::string& path, std::string_view bytes) {
  const int created =
      ::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, S_IRUSR | S_IWUSR);
  if (created < 0) return system_error(errno, "create", path);
  ::close(created);
  BRAID_ASSIGN(const auto file, posix_file_system().open(path, OpenMode::kReadWrite));
  BRAID_TRY(file->write_at(0, bytes));
  return file->sync();
}

}  // namespace braid::env
