// SPDX-License-Identifier: Apache-2.0
// The aggregate functions of .gq.
//
// Invariants
//   X3  The result of an aggregate does not depend on the order of its rows, except for the last
//       bits of a sum of floats.
// Layer: gq. Threads: pure functions.
#pragma once

#include <memory>

#include "query/datum/function.h"
#include "query/lang/gq/ir/query.h"

namespace braid::gq {

/// nullptr for `count`, which the algebra provides.
std::shared_ptr<const datum::AggregateFunction> aggregate_function_of(
    const ir::Aggregate& aggregate);

}  // namespace braid::gq
