// SPDX-License-Identifier: Apache-2.0
#include "env/permissions.h"

#include <sys/stat.h>

namespace braid::env {

void copy_permissions(const std::string& from, const std::string& to) {
  struct stat found = {};
  if (::stat(from.c_str(), &found) == 0) ::chmod(to.c_str(), found.st_mode & ACCESSPERMS);
}

}  // namespace braid::env
