// SPDX-License-Identifier: Apache-2.0
// Functions on the nodes and edges inside a value, which only the compiler calls.
// Layer: datum. Threads: pure functions.
#pragma once

#include <memory>

#include "query/datum/function.h"

namespace braid::functions {

/// Lists each occurrence of a node, or of an edge, in its argument.
std::shared_ptr<const datum::Function> element_finder(bool is_edge);
/// Takes a value, and the replacements for these two lists. A path becomes a list.
std::shared_ptr<const datum::Function> element_replacer();

}  // namespace braid::functions
