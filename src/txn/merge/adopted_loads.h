// SPDX-License-Identifier: Apache-2.0
// An ordinary load may state what a source file said, or it may be someone's correction. A refresh
// *adopts* those of the first sort into its base (docs/refresh.md).
// Threads: one.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "txn/merge/refresh_history.h"

namespace braid::merge {

struct AdoptedLoad {
  PastLoad load;
  /// It has an input of the refresh, or may have.
  bool is_named = false;
  /// Its columns may be someone's additions to a frame, which a refresh must not remove.
  bool may_enrich = false;
  /// Its frames are someone's additions, and so do not take the names of earlier ones.
  bool is_addition = false;
};

struct Refresher {
  std::string principal;
  /// SourceVersions::first_refresh.
  Position first_refresh;
  std::span<const LoadSource> sources;
};

struct LoadChoice {
  /// Oldest first.
  std::vector<AdoptedLoad> adopted;
  /// LoadsSeen::waiting.
  std::vector<Position> waiting;
};
/// `known` are the suppliers so far.
LoadChoice choose_loads(const history::Store& store, std::vector<PastLoad> loads,
                        const write::Suppliers& known, const Refresher& refresher);

/// Makes the inputs of the load the suppliers of what it wrote, as far as `rows` has that.
Status add_suppliers(const history::Store& store, const manifest::Root& root,
                     const AdoptedLoad& adopted, const table::Image& rows,
                     write::SupplyState& state);

}  // namespace braid::merge
