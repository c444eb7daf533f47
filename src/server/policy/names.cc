// SPDX-License-Identifier: Apache-2.0
#include "server/policy/names.h"

#include <algorithm>
#include <functional>
#include <iterator>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/util/percent.h"
#include "base/util/similar_name.h"
#include "braid/caller.h"

namespace braid::policy {
namespace {

std::string percent_encoded(std::string_view name, std::string_view reserved) {
  return base::percent_encode_if(
      name, [reserved](char c) { return reserved.find(c) != std::string_view::npos; });
}

Subject subject_of_action(Action action) {
  switch (action) {
    case Action::kRead:
    case Action::kExport:
    case Action::kChange:
    case Action::kMaintain: return Subject::kBranch;
    case Action::kBranchCreate:
    case Action::kBranchDelete:
    case Action::kBranchMerge:
    case Action::kBranchReview:
    case Action::kSchemaApply: return Subject::kTargetBranch;
    case Action::kDomainRead:
    case Action::kDomainChange: return Subject::kDomain;
    case Action::kGraphList:
    case Action::kConfigManage: return Subject::kServer;
    case Action::kTagManage:
    case Action::kInvokeQuery:
    case Action::kReclaim:
    case Action::kAdmin: break;
  }
  return Subject::kGraph;
}

}  // namespace

std::vector<std::string_view> action_names() {
  std::vector<std::string_view> names(std::begin(kActionNames), std::end(kActionNames));
  names.emplace_back("commit_publish");
  names.emplace_back("commit_drop");
  names.push_back(kBranchFence);
  names.push_back(kDomainFence);
  return names;
}

std::string unknown_domain(std::string_view name) {
  std::string remedy = base::did_you_mean(name, kDomainNames, std::identity{});
  if (remedy.empty()) remedy = fmt::format("the domains are {}", fmt::join(kDomainNames, ", "));
  return fmt::format("unknown domain \"{}\"; {}", name, remedy);
}

Result<Subject> subject_of(std::string_view action) {
  if (is_fence_action(action)) return action == kBranchFence ? Subject::kBranch : Subject::kDomain;
  static const auto kNames = action_names();
  for (std::size_t i = 0; i < kNames.size(); ++i) {
    if (kNames[i] != action) continue;
    return i < std::size(kActionNames) ? subject_of_action(static_cast<Action>(i))
                                       : Subject::kTargetBranch;
  }
  std::string remedy = base::did_you_mean(action, kNames, std::identity{});
  if (remedy.empty()) remedy = fmt::format("the actions are {}", fmt::join(kNames, ", "));
  return Error(ErrorCode::bad_request, fmt::format("unknown action \"{}\"; {}", action, remedy));
}

std::string qualified(std::string_view tenant, std::string_view name) {
  return percent_encoded(tenant, "/%").append("/").append(name);
}

bool matches(std::string_view pattern, std::string_view text) {
  std::size_t star = pattern.find('*');
  if (star == std::string_view::npos) return pattern == text;
  if (!text.starts_with(pattern.substr(0, star))) return false;
  text.remove_prefix(star);
  for (;;) {
    pattern.remove_prefix(star + 1);
    star = pattern.find('*');
    if (star == std::string_view::npos) return text.ends_with(pattern);
    const std::size_t found = text.find(pattern.substr(0, star));
    if (found == std::string_view::npos) return false;
    text.remove_prefix(found + star);
  }
}

bool matches_any(const std::vector<std::string>& patterns, std::string_view text) {
  return std::ranges::any_of(patterns,
                             [&](const std::string& each) { return matches(each, text); });
}

bool has_variable(std::string_view pattern) { return pattern.find('$') != std::string_view::npos; }

std::string expand(std::string_view pattern, const identity::Identity& who) {
  std::string out;
  for (;;) {
    const std::string_view segment = pattern.substr(0, pattern.find('/'));
    if (segment == "$actor" || segment == "$tenant") {
      out += percent_encoded(segment == "$actor" ? who.actor : who.tenant, "/%*");
    } else {
      out += segment;
    }
    if (segment.size() == pattern.size()) return out;
    out += '/';
    pattern.remove_prefix(segment.size() + 1);
  }
}

}  // namespace braid::policy
