// SPDX-License-Identifier: Apache-2.0
#include "base/env/file_below.h"

#include <cerrno>
#include <fcntl.h>
#include <memory>
#include <sys/stat.h>
#include <unistd.h>

#include "base/env/system_error.h"

namespace braid::env {
namespace {

struct OpenedStep {
  OpenedStep(int parent, const std::string& name, int flags)
      : number(::openat(parent, name.c_str(), flags | O_CLOEXEC)), failure(errno) {}
  OpenedStep(const OpenedStep&) = delete;
  OpenedStep& operator=(const OpenedStep&) = delete;
  ~OpenedStep() {
    if (number >= 0) ::close(number);
  }

  const int number;
  const int failure;
};

}  // namespace

Result<FileReader> read_file_below(const std::string& directory, std::string_view name) {
  const auto refusal = [name] {
    return Error(ErrorCode::denied, "the name must lead to a regular file without \"..\" or a link")
        .with("file", std::string(name));
  };
  auto at = std::make_shared<OpenedStep>(AT_FDCWD, directory, O_PATH | O_DIRECTORY);
  struct stat info{};
  for (std::size_t begin = 0; begin < name.size() && at->number >= 0;) {
    const std::string step(name.substr(begin, name.find('/', begin) - begin));
    begin += step.size() + 1;
    if (step.empty()) continue;
    if (step == ".." || step.find('\0') != std::string::npos) return refusal();
    if (::fstatat(at->number, step.c_str(), &info, AT_SYMLINK_NOFOLLOW) != 0)
      return system_error(errno, "open", name);
    if (!S_ISDIR(info.st_mode) && !S_ISREG(info.st_mode)) return refusal();
    const int flags = S_ISDIR(info.st_mode) ? O_PATH | O_DIRECTORY : O_RDONLY | O_NONBLOCK;
    at = std::make_shared<OpenedStep>(at->number, step, flags | O_NOFOLLOW);
  }
  if (at->number < 0) return system_error(at->failure, "open", name);
  if (::fstat(at->number, &info) != 0 || !S_ISREG(info.st_mode)) return refusal();
  return FileReader(
      [at, shown = std::string(name)](char* out, std::size_t size) -> Result<std::size_t> {
        for (;;) {
          const ssize_t count = ::read(at->number, out, size);
          if (count >= 0) return static_cast<std::size_t>(count);
          if (errno != EINTR) return system_error(errno, "read", shown);
        }
      });
}

}  // namespace braid::env
