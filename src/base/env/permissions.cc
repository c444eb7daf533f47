// SPDX-License-Identifier: Apache-2.0
#include "base/env/permissions.h"

#include <cerrno>
#include <fcntl.h>
#include <optional>
#include <sys/stat.h>
#include <sys/xattr.h>
#include <unistd.h>

#include "base/env/real.h"
#include "base/env/system_error.h"

namespace braid::env {
namespace {

bool has_acl(const std::string& path, const char* kind) {
  return ::getxattr(path.c_str(), kind, nullptr, 0) > 0;
}

/// The permissions of a copy, which start as all and shrink with each file of the original.
class CopyMode {
 public:
  /// `group` is that of the copy. It is absent if the group's bits would apply to more users.
  explicit CopyMode(std::optional<gid_t> group) : group_(group) {}

  mode_t bits() const { return bits_; }

  /// Shuts out each class with a member who lacks the permissions `needed`, which are written as
  /// those of others. Returns false if there is no such file.
  bool require(const std::string& path, mode_t needed) {
    const std::optional<mode_t> granted = granted_by(path);
    if (!granted) return false;
    if (((*granted >> 3U) & needed) != needed) bits_ &= ~mode_t{S_IRWXG};
    if ((*granted & needed) != needed) bits_ &= ~mode_t{S_IRWXO};
    return true;
  }

  void limit_to(const std::string& path) { bits_ &= S_IRWXU | granted_by(path).value_or(0); }

 private:
  /// What the file grants to the whole group of the copy, and to everyone else.
  std::optional<mode_t> granted_by(const std::string& path) const {
    struct stat found = {};
    if (::stat(path.c_str(), &found) != 0) return std::nullopt;
    if (has_acl(path, "system.posix_acl_access")) return 0;  // it may exclude anyone
    if (group_ == found.st_gid) return found.st_mode & (S_IRWXG | S_IRWXO);
    const mode_t both = (found.st_mode >> 3U) & found.st_mode & S_IRWXO;
    return both << 3U | both;
  }

  const std::optional<gid_t> group_;
  mode_t bits_ = ACCESSPERMS;
};

/// The group that a file has, or will get when it is created.
std::optional<gid_t> group_of_copy(const std::string& path) {
  struct stat found = {};
  if (::stat(path.c_str(), &found) == 0) {
    return has_acl(path, "system.posix_acl_access") ? std::nullopt : std::optional(found.st_gid);
  }
  const std::string parent = parent_of(path);
  if (::stat(parent.c_str(), &found) != 0 || has_acl(parent, "system.posix_acl_default"))
    return std::nullopt;
  return (found.st_mode & S_ISGID) != 0 ? found.st_gid : ::getegid();
}

mode_t mode_for_copy(const std::string& original, const std::string& path) {
  FileSystem& files = posix_file_system();
  const Result<std::string> from = files.canonical(original);
  Result<std::string> to = files.canonical(path);
  if (!to) to = files.canonical(parent_of(path));
  if (original.empty() || !from || !to) return S_IRWXU;
  CopyMode mode(group_of_copy(path));
  mode.limit_to(*from);
  mode.require(*from, S_IROTH | S_IXOTH);
  // A directory above both guards the copy as it guards the original.
  for (std::string above = parent_of(*from); above != "/" && !(*to + '/').starts_with(above + '/');
       above = parent_of(above))
    mode.require(above, S_IXOTH);
  // The files may have been made under a stricter umask than the directory.
  mode.require(join(*from, "FORMAT"), S_IROTH);
  for (const char* const name : {"log", "archive", "objects", "manifests"}) {
    const std::string folder = join(*from, name);
    if (!mode.require(folder, S_IXOTH)) continue;
    if (const auto names = files.list(folder); names && !names->empty())
      mode.require(join(folder, names->back()), S_IROTH);
  }
  return mode.bits();
}

}  // namespace

Status prepare_directory_for_copy(const std::string& original, const std::string& path) {
  const std::string name = path.substr(0, path.find_last_not_of('/') + 1);
  const mode_t mode = mode_for_copy(original, name);
  if (::mkdir(name.c_str(), mode) == 0) return Unit{};
  const int cause = errno;
  struct stat found = {};
  if (::stat(path.c_str(), &found) != 0 || !S_ISDIR(found.st_mode))
    return system_error(cause, "create_directory", path);
  const mode_t excess = found.st_mode & ACCESSPERMS & ~mode;
  if (excess == 0 || ::chmod(path.c_str(), found.st_mode & ALLPERMS & ~excess) == 0) return Unit{};
  // In a directory that all may read, only the permission to write would remain.
  if ((excess & ~mode_t{S_IWGRP | S_IWOTH}) == 0) return Unit{};
  return Error(ErrorCode::permission,
               path + " is open to users who cannot read the original, and cannot be changed")
      .with("path", path)
      .with("remedy", "name a new directory inside it, or have its owner restrict it with chmod");
}

Status create_file_for_copy(const std::string& original, const std::string& path,
                            const std::string& replaced) {
  mode_t mode = mode_for_copy(original, path);
  struct stat found = {};
  const bool replaces = ::stat(replaced.c_str(), &found) == 0;
  mode &= replaces ? found.st_mode | S_IRUSR | S_IWUSR : mode_t{DEFFILEMODE};
  const int created = ::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode);
  if (created < 0) return system_error(errno, "open", path);
  if (replaces) static_cast<void>(::fchmod(created, mode));  // the umask does not apply
  ::close(created);
  return Unit{};
}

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
