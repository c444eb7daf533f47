// SPDX-License-Identifier: Apache-2.0
#include "txn/projection/projection.h"

#include <algorithm>

#include "storage/manifest/hidden_branch.h"

namespace braid::projection {

std::vector<const manifest::Branch*> branch_heads(const manifest::Root& root) {
  std::vector<const manifest::Branch*> heads = root.branches.branches_and_tags();
  std::erase_if(heads, [](const manifest::Branch* branch) {
    return !branch->head || manifest::is_hidden(branch->name);
  });
  std::ranges::sort(heads, {}, &manifest::Branch::incarnation);
  return heads;
}

}  // namespace braid::projection
