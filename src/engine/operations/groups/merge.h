// SPDX-License-Identifier: Apache-2.0
// What the merge of a branch shares with that of a request.
// Layer: operations. Threads: any.
#pragma once

#include <string_view>

#include "engine/operations/call.h"
#include "engine/operations/changes.h"
#include "engine/operations/common_fields.h"

namespace braid::ops::merge_group {

inline constexpr Field kKeepBoth =
    flag_field("keep_both", "Keep both sides in every stale conflict");
inline constexpr Field kInto{.name = "into",
                             .placeholder = "BRANCH",
                             .help = "The target branch of the merge",
                             .default_value = "main"};
inline constexpr Field kAutomaticStrategy{
    .name = "strategy",
    .placeholder = "STRATEGY",
    .help = "On conflicts: fail, ours (the branch wins) or theirs",
    .default_value = "fail",
    .choices = std::span(kStrategyNames).first(3)};
inline constexpr Field kDeleteBranch =
    flag_field("delete_branch", "Delete the source branch in the same commit");

/// Replies with `object` followed by the result, and with its base and source if it `has_commits`.
Status reply_result(Call& call, Value::Object object, const MergeResult& result,
                    bool has_commits = true);
/// `merge_conflicts`, with `remedy`, if a conflict is unresolved.
Status reply_outcome(Call& call, const MergeResult& result, std::string_view remedy);

}  // namespace braid::ops::merge_group
