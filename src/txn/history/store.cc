// SPDX-License-Identifier: Apache-2.0
#include "txn/history/store.h"

#include <utility>
#include <vector>

#include "braid/caller.h"

namespace braid::history {

Store seen_by(const Store& store, const Caller* caller) {
  Store seen = store;
  if (caller != nullptr) seen.rows = caller->rows;
  return seen;
}

table::Image image_seen_by(const Store& store, const Caller* caller,
                           const std::shared_ptr<const manifest::Root>& root,
                           const manifest::Branch& branch) {
  if (caller == nullptr || caller->rows == nullptr) return image_of(store, root, branch);
  return image_of(seen_by(store, caller), root, branch);
}

table::Image image_of(const Store& store, const std::shared_ptr<const manifest::Root>& root,
                      const manifest::Branch& branch) {
  return image_of(store, root, branch, root->position);
}

table::Image image_of(const Store& store, const std::shared_ptr<const manifest::Root>& root,
                      const manifest::Branch& branch, Position up_to) {
  std::vector<table::LineageStep> lineage = root->lineage(branch);
  lineage.front().up_to = up_to;
  const auto& version = root->catalogs->at(branch.catalog);
  table::Image image{
      root->view(), std::move(lineage), version, store.changes, {root->layers, &store.fragments}};
  if (store.rows != nullptr) image = image.restricted(store.row_filter(store, *version));
  return image;
}

}  // namespace braid::history
