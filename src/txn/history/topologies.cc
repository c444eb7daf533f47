// SPDX-License-Identifier: Apache-2.0
#include "txn/history/topologies.h"

#include <vector>

namespace braid::history {

void store_topologies(const Store& store, std::string_view branch,
                      const fragments::FragmentStore::TopologyOptions& options) {
  const auto root = store.roots.get();
  const manifest::Branch* const head = root->branch(branch);
  if (head != nullptr && store.fragments.store_topologies(image_of(store, root, *head), options))
    prune_topologies(store);
}

void prune_topologies(const Store& store) {
  store.fragments.prune_topologies([&] {
    const auto root = store.roots.get();
    std::vector<table::Image> heads;
    for (const manifest::Branch* const branch : root->branches.branches_and_tags())
      heads.push_back(image_of(store, root, *branch));
    return heads;
  });
}

}  // namespace braid::history
