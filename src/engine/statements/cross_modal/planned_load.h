// SPDX-License-Identifier: Apache-2.0
// The steps of a CrossModalTransaction for a load that is planned from the graph's content.
// Layer: statements. Threads: one at a time for each transaction.
#pragma once

#include <string_view>
#include <vector>

#include "braid/cross_modal.h"

namespace braid::engine {

struct PlannedLoad {
  /// Runs a Cypher query on the staged graph, without adding to the read set.
  static Result<QueryResult> peek(CrossModalTransaction& transaction, std::string_view cypher);
  /// A retry finds another graph, and may make another plan. So it is recognised by `requested`,
  /// the sources from which the plan was made. Empty: by `sources`.
  static Result<Receipt> load(CrossModalTransaction& transaction, std::vector<LoadSource> sources,
                              const LoadOptions& options, std::vector<LoadSource> requested);
};

}  // namespace braid::engine
