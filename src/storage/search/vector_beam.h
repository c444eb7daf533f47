// SPDX-License-Identifier: Apache-2.0
// Measures how wide the search of a vector graph must be (docs/user/queries/search.md).
// Layer: search. Threads: pure functions.
#pragma once

#include <cstdint>

#include "storage/search/vector_graph.h"

namespace braid::search {

/// For the ten nearest rows of stored vectors, and of mixtures of two, which stand for questions
/// that touch several topics. 0 if a scan is better.
Result<std::uint32_t> measure_beam(const VectorGraph& graph, Metric metric,
                                   const MayGoOn& may_go_on);

}  // namespace braid::search
