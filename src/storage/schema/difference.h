// SPDX-License-Identifier: Apache-2.0
// Whether two canonical texts say the same, in whatever order.
// Layer: schema.
// Threads: pure; any thread.
#pragma once

#include <string_view>

#include "braid/result.h"

namespace braid::schema {

/// `already_exists` {only_in_graph, only_given}: of each, the first line that the other lacks, with
/// the declaration that it stands in. Requires: texts of print().
Status check_same(std::string_view in_graph, std::string_view given);

}  // namespace braid::schema
