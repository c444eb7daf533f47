// SPDX-License-Identifier: Apache-2.0
// The vocabulary of policies: actions, patterns and the names of principals.
// Layer: policy. Threads: pure functions.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "braid/result.h"
#include "server/identity/authenticator.h"

namespace braid::policy {

/// What an action applies to, and therefore what can restrict it.
enum class Subject : std::uint8_t { kBranch, kTargetBranch, kDomain, kGraph, kServer };

/// The last five hold the engine's own records, which `show` lists.
inline constexpr std::string_view kDomainNames[] = {
    "kv",  "blob",  "broker",      "series",      "sql",    "work", "outbox",
    "job", "merge", "cross_modal", "multi_graph", "review", "fence"};
/// Says that there is no such domain, and which ones there are.
std::string unknown_domain(std::string_view name);

/// The actions for ActionRequest::sets_first_fence. They are allowed unless a rule denies them.
inline constexpr std::string_view kBranchFence = "branch_fence";
inline constexpr std::string_view kDomainFence = "domain_fence";
inline bool is_fence_action(std::string_view action) {
  return action == kBranchFence || action == kDomainFence;
}
/// Whether a rule for all actions applies to this one. A policy that is older than an action must
/// neither grant approvals nor deny fences.
inline bool is_in_wildcard(std::string_view action, bool denies) {
  return !is_fence_action(action) && (denies || action != "branch_review");
}

/// Those of braid/caller.h, two that only OmniGraph asks for, and the two for fences.
std::vector<std::string_view> action_names();
/// `bad_request` for an unknown action.
Result<Subject> subject_of(std::string_view action);

/// "TENANT/NAME", with "/" and "%" percent-encoded in the tenant.
std::string qualified(std::string_view tenant, std::string_view name);

/// `*` matches any text, including "/".
bool matches(std::string_view pattern, std::string_view text);
bool matches_any(const std::vector<std::string>& patterns, std::string_view text);
bool has_variable(std::string_view pattern);
/// Replaces the path segments `$actor` and `$tenant`. The names are percent-encoded, so that they
/// add no wildcard and no segment.
std::string expand(std::string_view pattern, const identity::Identity& who);

}  // namespace braid::policy
