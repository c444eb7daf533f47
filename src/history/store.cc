// SPDX-License-Identifier: Apache-2.0
#include "history/store.h"

#include <utility>
#include <vector>

namespace braid::history {

table::Image image_of(const Store& store, const std::shared_ptr<const manifest::Root>& root,
                      const manifest::Branch& branch) {
  return image_of(store, root, branch, root->position);
}

table::Image image_of(const Store& store, const std::shared_ptr<const manifest::Root>& root,
                      const manifest::Branch& branch, Position up_to) {
  std::vector<table::LineageStep> lineage = root->lineage(branch);
  lineage.front().up_to = up_to;
  return {root->view(),
          std::move(lineage),
          root->catalogs->at(branch.catalog),
          store.changes,
          {root->layers, &store.fragments}};
}

}  // namespace braid::history
