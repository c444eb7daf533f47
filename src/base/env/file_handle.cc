// SPDX-License-Identifier: Apache-2.0
#include "base/env/file_handle.h"

#include <cerrno>
#include <cstdlib>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/env/system_error.h"

namespace braid::env {
namespace {

Error temporary_file_error(std::string_view operation, std::string_view directory) {
  return system_error(errno, operation, directory)
      .prefixed("cannot write a temporary file (set TMPDIR to use another directory)");
}

}  // namespace

bool is_pipe(const std::string& path) {
  struct stat status = {};
  return ::stat(path.c_str(), &status) == 0 && S_ISFIFO(status.st_mode);
}

Result<FileHandle> FileHandle::open(const std::string& path) {
  const int descriptor = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (descriptor < 0) return system_error(errno, "open", path);
  return FileHandle(descriptor, path);
}

Result<FileHandle> FileHandle::temporary(const char* fallback) {
  const char* const chosen = ::secure_getenv("TMPDIR");
  const std::string directory = chosen != nullptr && *chosen != '\0' ? chosen : fallback;
  int descriptor = ::open(directory.c_str(), O_TMPFILE | O_RDWR | O_CLOEXEC, 0600);
  if (descriptor < 0) {  // not every file system has O_TMPFILE
    std::string name = directory + "/braid-XXXXXX";
    descriptor = ::mkostemp(name.data(), O_CLOEXEC);
    if (descriptor < 0) return temporary_file_error("open", directory);
    ::unlink(name.c_str());
  }
  return FileHandle(descriptor, directory);
}

FileHandle& FileHandle::operator=(FileHandle&& other) noexcept {
  std::swap(descriptor_, other.descriptor_);
  name_.swap(other.name_);
  return *this;
}

FileHandle::~FileHandle() {
  if (descriptor_ >= 0) ::close(descriptor_);
}

std::string FileHandle::path() const { return "/proc/self/fd/" + std::to_string(descriptor_); }

Result<std::uint64_t> FileHandle::size() const {
  struct stat status = {};
  if (::fstat(descriptor_, &status) != 0) return system_error(errno, "stat", name_);
  return static_cast<std::uint64_t>(status.st_size);
}

Result<std::uint64_t> FileHandle::modified_ns() const {
  struct stat status = {};
  if (::fstat(descriptor_, &status) != 0) return system_error(errno, "stat", name_);
  return (static_cast<std::uint64_t>(status.st_mtim.tv_sec) * 1'000'000'000) +
         static_cast<std::uint64_t>(status.st_mtim.tv_nsec);
}

Result<std::string> FileHandle::read_at(std::uint64_t offset, std::size_t size_bytes) const {
  std::string bytes(size_bytes, '\0');
  BRAID_ASSIGN(const std::size_t count, read_at(offset, bytes.data(), size_bytes));
  bytes.resize(count);
  return bytes;
}

Result<std::size_t> FileHandle::read_at(std::uint64_t offset, char* out,
                                        std::size_t size_bytes) const {
  std::size_t done = 0;
  while (done < size_bytes) {
    const ssize_t count =
        ::pread(descriptor_, out + done, size_bytes - done, static_cast<off_t>(offset + done));
    if (count < 0 && errno == EINTR) continue;
    if (count < 0) return system_error(errno, "read", name_);
    if (count == 0) break;
    done += static_cast<std::size_t>(count);
  }
  return done;
}

Result<std::size_t> FileHandle::read(char* out, std::size_t size_bytes) const {
  for (;;) {
    const ssize_t count = ::read(descriptor_, out, size_bytes);
    if (count >= 0) return static_cast<std::size_t>(count);
    if (errno != EINTR) return system_error(errno, "read", name_);
  }
}

Status FileHandle::write_at(std::uint64_t offset, std::string_view bytes) const {
  for (std::size_t done = 0; done < bytes.size();) {
    const ssize_t count =
        ::pwrite(descriptor_, &bytes[done], bytes.size() - done, static_cast<off_t>(offset + done));
    if (count < 0 && errno == EINTR) continue;
    if (count < 0) return temporary_file_error("write", name_);
    done += static_cast<std::size_t>(count);
  }
  return Unit{};
}

}  // namespace braid::env
