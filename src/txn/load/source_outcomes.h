// SPDX-License-Identifier: Apache-2.0
// Stores how the last refresh of each source has ended (docs/formats/records.md). A version has
// the outcomes that made it, and the domain `source` has all that a branch has seen itself.
// Layer: load.
// Threads: any.
#pragma once

#include <cstdint>
#include <map>

#include "storage/manifest/root.h"
#include "txn/load/suppliers.h"
#include "txn/write/gateway.h"

namespace braid::write {

/// Appends one record, which is no commit and has no event. An outcome without a time removes that
/// of its source. The record also removes those of deleted branches.
Status record_outcomes(const Gateway& gateway, const WriteOptions& who, BranchIncarnation branch,
                       const SourceOutcomes& outcomes);
/// The latest outcome of each source of the branch.
Result<SourceOutcomes> latest_outcomes(const manifest::Root& root, BranchIncarnation branch,
                                       const Suppliers& sources);

}  // namespace braid::write
