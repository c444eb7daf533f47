// SPDX-License-Identifier: Apache-2.0
// The size of a graph's space reserve (docs/decisions/0047). Threads: any.
#pragma once

#include <memory>
#include <string>

#include "base/env/space_reserve.h"
#include "storage/manifest/root.h"

namespace braid::maintenance {

/// Null for a simulated file system. Requires: the write lock is held, and `roots` has a root
/// before the reserve is adjusted.
std::shared_ptr<env::SpaceReserve> open_space_reserve(env::Env& env, const std::string& directory,
                                                      const manifest::RootHolder& roots);

}  // namespace braid::maintenance
