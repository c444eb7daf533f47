// SPDX-License-Identifier: Apache-2.0
// An ordinary load either states what a source said, or is someone's edit. A refresh *adopts* those
// of the first sort into its base (docs/refresh.md).
// Threads: one.
#pragma once

#include <cstdint>
#include <vector>

#include "txn/load/refresh_history.h"

namespace braid::merge {

struct AdoptedLoad {
  PastLoad load;
  /// The source of each of its inputs.
  std::vector<std::uint64_t> ids;
};

/// Enters the sources of the loads in `known`, and returns the loads that are no edits. Both lists
/// begin with the oldest.
std::vector<AdoptedLoad> enter_loads(const history::Store& store, std::vector<PastLoad> loads,
                                     write::Suppliers& known);
/// The sources as the next refresh of the branch finds them. It writes nothing.
Result<write::Suppliers> sources_of(const history::Store& store, const history::CommitView& target);

/// Makes the sources of the load the suppliers of what it wrote, as far as `rows` has that.
Status add_suppliers(const history::Store& store, const manifest::Root& root,
                     const AdoptedLoad& adopted, const table::Image& rows,
                     write::SupplyState& state);

}  // namespace braid::merge
