// SPDX-License-Identifier: Apache-2.0
// What a merge request brings to its target, and which objections to that stand
// (txn/domain/review/objections.h). A request brings the commits and idle writes that its target
// lacks, the commits that those have picked, and the purposes of all of them.
// Layer: merge. Threads: any.
#pragma once

#include <optional>
#include <string>

#include "braid/value.h"
#include "storage/manifest/root.h"
#include "txn/domain/review/objections.h"
#include "txn/history/store.h"

namespace braid::merge {

/// Whether the source has an idle write that the target lacks.
Result<bool> brings_idle_writes(const history::Store& store, const manifest::Root& root,
                                const manifest::Branch& source, const manifest::Branch& target);

/// The value of domain::kSubjectsArgument.
Result<Value> subjects_argument(const history::Store& store, const manifest::Root& root,
                                const manifest::Branch& source, const manifest::Branch& target,
                                domain::Objection objection);

/// An objection to this open request, or to another one that brought some of the same subjects.
Result<std::optional<domain::Objection>> standing_objection(const history::Store& store,
                                                            const manifest::Root& root,
                                                            const domain::StoredRequest& request);

/// The bytes of domain::kLiftedArgument for a merge of this open request that a person has allowed.
/// Without `has_approval`, they lift only the purposes of requests to the same target.
Result<std::string> lifted_purposes(const history::Store& store, const manifest::Root& root,
                                    const domain::StoredRequest& request, bool has_approval);

}  // namespace braid::merge
