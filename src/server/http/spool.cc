// SPDX-License-Identifier: Apache-2.0
#include "server/http/spool.h"

#include <cerrno>
#include <cstdlib>
#include <fcntl.h>
#include <unistd.h>

#include "base/env/terminal.h"

namespace braid::net {

Status Spool::append(std::string_view bytes) {
  constexpr std::size_t kMemoryBytesMax = std::size_t{256} << 10U;
  size_bytes_ += bytes.size();
  if (!file_.is_open()) {
    if (memory_.size() + bytes.size() <= kMemoryBytesMax) {
      memory_ += bytes;
      return Unit{};
    }
    std::string path = env::environment_variable("TMPDIR").value_or("");
    path = (path.empty() ? "/var/tmp" : path) + "/braid-body-XXXXXX";
    file_ = Descriptor(::mkostemp(path.data(), O_CLOEXEC));
    if (!file_.is_open()) return errno_error("create a temporary file for the request body");
    ::unlink(path.c_str());
  }
  BRAID_TRY(space_.grow(bytes.size()));
  while (!bytes.empty()) {
    const ssize_t count = ::write(file_.get(), bytes.data(), bytes.size());
    if (count < 0) {
      return errno_error("store the request body",
                         errno == ENOSPC ? ErrorCode::no_space : ErrorCode::io_error);
    }
    bytes.remove_prefix(static_cast<std::size_t>(count));
  }
  return Unit{};
}

Result<std::size_t> Spool::read(char* out, std::size_t size) {
  std::size_t count = 0;
  if (offset_ < memory_.size()) {
    count = memory_.copy(out, size, offset_);
  } else if (file_.is_open()) {
    const ssize_t result =
        ::pread(file_.get(), out, size, static_cast<off_t>(offset_ - memory_.size()));
    if (result < 0) return errno_error("read the stored request body", ErrorCode::io_error);
    count = static_cast<std::size_t>(result);
  }
  offset_ += count;
  return count;
}

}  // namespace braid::net
