// SPDX-License-Identifier: Apache-2.0
// Checks the constraints and edge endpoints of all branch heads in one pass over the row versions.
//
// The heads are numbered depth first along their forks, so those that descend from a commit have
// consecutive numbers. A row version is visible in that range, except in the ranges of the versions
// that replace it. The cost thus depends on the number of versions, and not on that of the heads.
// Threads: one.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>

#include "txn/commit/replay.h"
#include "txn/maintenance/verify/row_versions.h"

namespace braid::verify {

struct HeadTotals {
  /// A row version that several branches share counts once.
  std::uint64_t rows = 0;
  /// By name, of the branches that have no ancestor and whose rows are all known.
  std::map<std::string, base::Hash128> content_hashes;
};

Result<HeadTotals> verify_heads(const commit::Heads& heads, RowVersions& rows, std::uint64_t salt,
                                const std::shared_ptr<Scratch>& scratch,
                                const std::function<void(const Error&)>& note);

}  // namespace braid::verify
