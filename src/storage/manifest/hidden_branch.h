// SPDX-License-Identifier: Apache-2.0
// Tags and merge references are stored as branches that cannot be written, under names that no user
// can choose. Like any branch, they keep the commit that they point to readable.
//
// A merge reference points to the last commit that was merged from a branch. It keeps that branch's
// commits readable after the branch is deleted, until they expire and no merge needs them.
// The source of a closed merge request has one too.
// Threads: pure functions.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "braid/ids.h"

namespace braid::manifest {

// These prefixes are stored. Branch names may not contain control characters.
inline constexpr std::string_view kTagPrefix = "\001tag/";
inline constexpr std::string_view kMergeReferencePrefix = "\001merged/";
inline constexpr std::string_view kClosedReferencePrefix = "\001merged/closed/";

inline bool is_hidden(std::string_view branch_name) { return branch_name.starts_with('\001'); }

/// The branch that holds what the inputs of refreshes said (docs/refresh.md). Tags that begin with
/// this name keep its commits. No user can choose such a name, and lists leave them out.
inline constexpr std::string_view kSourceBranch = "-source";
inline bool is_of_refresh(std::string_view name) { return name.starts_with(kSourceBranch); }

/// The branch on which a clone picks its commits during a rebase. No user can choose this name.
inline constexpr std::string_view kRebaseBranch = "-rebase";

inline std::string tag_branch_name(std::string_view tag) {
  return std::string(kTagPrefix).append(tag);
}
/// The tag's name if the branch is a tag.
inline std::optional<std::string_view> tag_name_of(std::string_view branch_name) {
  if (!branch_name.starts_with(kTagPrefix)) return std::nullopt;
  return branch_name.substr(kTagPrefix.size());
}

inline std::string merge_reference_name(BranchIncarnation source) {
  return std::string(kMergeReferencePrefix) + std::to_string(source.value);
}
inline std::string closed_reference_name(Position commit) {
  return std::string(kClosedReferencePrefix) + std::to_string(commit.value);
}
inline bool is_merge_reference(std::string_view branch_name) {
  return branch_name.starts_with(kMergeReferencePrefix);
}

}  // namespace braid::manifest
