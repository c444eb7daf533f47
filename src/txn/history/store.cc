// SPDX-License-Identifier: Apache-2.0
#include "txn/history/store.h"

#include <utility>
#include <vector>

#include "braid/caller.h"
#include "storage/table/row_filter.h"

namespace braid::history {

Status Charge::grow(std::uint64_t bytes) {
  bytes_ += bytes;
  if (budget_ == nullptr) return Unit{};
  BRAID_TRY(budget_->hold(bytes));
  return budget_->step(16);
}

void Charge::release(std::uint64_t bytes) {
  bytes_ -= bytes;
  if (budget_ != nullptr) budget_->release(bytes);
}

Store with_budget(const Store& store, const Caller* caller) {
  Store limited = store;
  const env::Clock& clock = store.env.clock;
  if (caller != nullptr)
    limited.budget = std::make_shared<base::Budget>(clock, base::request_limits(clock, caller));
  return limited;
}

Store seen_by(const Store& store, const Caller* caller) {
  Store seen = with_budget(store, caller);
  if (caller != nullptr) seen.rows = caller->rows;
  return seen;
}

Store proposed_by(Store store, const Caller* caller, bool is_ours) {
  if (caller != nullptr) store.proposer = {caller->rows, is_ours};
  return store;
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
  image.set_has_branches(root->branches.has_several());
  if (store.rows == nullptr) return image;
  const auto rules = store.row_filter(store, *version);
  if (!branch.head || branch.incarnation == manifest::kMainIncarnation)
    return image.restricted(rules);
  return image.restricted(rules->for_image(image, branch.head->position, store.budget));
}

}  // namespace braid::history
