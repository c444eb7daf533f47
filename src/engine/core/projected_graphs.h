// SPDX-License-Identifier: Apache-2.0
// The slot of a GraphCore that holds the projections of `gds.*`.
// Threads: any.
#pragma once

#include <memory>

#include "query/gds/catalog.h"

namespace braid::engine {

struct ProjectedGraphs {
  /// A Session replaces it before the first use.
  std::shared_ptr<gds::Catalog> catalog = std::make_shared<gds::Catalog>();
};

}  // namespace braid::engine
