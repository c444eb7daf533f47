// SPDX-License-Identifier: Apache-2.0
// Describes the holders of a cleanup report, for the command line and the server's log.
// Threads: pure functions.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "braid/cleanup_types.h"

namespace braid::engine {

/// The stable name, such as "merge_base".
std::string_view holder_kind_name(CleanupHolder::Kind kind);
/// Such as "tag v1 keeps version 3 of main".
std::string describe_holder(const CleanupHolder& holder);
/// One line for a log. It describes the first ten holders of each kind, and counts the others.
std::string summarise_holders(const std::vector<CleanupHolder>& holders);

}  // namespace braid::engine
