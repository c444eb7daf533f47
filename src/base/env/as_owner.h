// SPDX-License-Identifier: Apache-2.0
// Whose the files are that root makes.
#pragma once

#include <string>

#include "base/env/file_system.h"

namespace braid::env {

/// While it lives, what the calling thread of a process of root's does with files, it does as the
/// owner of `directory`, and with no more rights but those of root's own groups: files that it
/// makes there are the owner's, who can go on without root, and no link planted there leads to what
/// the owner could not reach. For all others than root, in directories of root's, and where that
/// right is missing, it does nothing. Threads: it ends on the thread that made it. Source:
/// setfsuid(2).
class AsOwnerOf {
 public:
  explicit AsOwnerOf(const std::string& directory);
  ~AsOwnerOf() { end(); }
  AsOwnerOf(const AsOwnerOf&) = delete;
  AsOwnerOf& operator=(const AsOwnerOf&) = delete;

  bool acts() const { return acts_; }
  /// From now on as root again.
  void end();

 private:
  bool acts_ = false;
};

/// Whether the path itself is a link, wherever that leads, or that cannot be told.
bool may_be_link(const std::string& path);

/// What `make` returns, which makes something new at `path`: as the owner of the directory that it
/// is in, or as root if that is refused. Root follows no link that is there.
template <class Make, class IsRefused>
auto as_owner(const std::string& path, const Make& make, const IsRefused& is_refused) {
  AsOwnerOf owner(parent_of(path));
  auto made = make();
  if (!owner.acts() || !is_refused(made)) return made;
  owner.end();
  if (may_be_link(path)) return made;
  return make();
}

}  // namespace braid::env
