// SPDX-License-Identifier: Apache-2.0
// Merges the recorded models of computed vectors. A record is never removed, and two conflict only
// if both sides have chosen different models. The other side's vectors then do not reach the result
// (MergedTable).
// Threads: one.
#pragma once

#include <memory>

#include "txn/merge/merge_input.h"

namespace braid::merge {

/// The catalog of `merged` with its records. Returns `ours` if it then equals that.
Result<std::shared_ptr<const schema::Catalog>> merge_models(
    const MergedSchema& merged, const std::shared_ptr<const schema::Catalog>& ours,
    Conflicts& conflicts);

}  // namespace braid::merge
