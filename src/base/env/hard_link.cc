// SPDX-License-Identifier: Apache-2.0
#include "base/env/hard_link.h"

#include <fcntl.h>
#include <string>
#include <unistd.h>

#include "base/env/real.h"

namespace braid::env {

bool try_hard_link(FileSystem& files, std::string_view from, std::string_view to) {
  if (!is_real(files)) return false;
  const std::string old_name = files.system_path(from);
  const std::string new_name = files.system_path(to);
  if ((old_name + new_name).find('\0') != std::string::npos) return false;
  return ::linkat(AT_FDCWD, old_name.c_str(), AT_FDCWD, new_name.c_str(), AT_SYMLINK_FOLLOW) == 0;
}

}  // namespace braid::env
