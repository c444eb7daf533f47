// SPDX-License-Identifier: Apache-2.0
#include "engine/core/holder_text.h"

#include <algorithm>
#include <cstdint>
#include <map>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace braid::engine {

std::string_view holder_kind_name(CleanupHolder::Kind kind) {
  switch (kind) {
    case CleanupHolder::Kind::kTag: return "tag";
    case CleanupHolder::Kind::kBranch: return "branch";
    case CleanupHolder::Kind::kMergeBase: return "merge_base";
    case CleanupHolder::Kind::kMergedCommit: return "merged_commit";
    case CleanupHolder::Kind::kJob: return "job";
    case CleanupHolder::Kind::kBulkWrite: return "bulk_write";
    case CleanupHolder::Kind::kReader: return "reader";
    case CleanupHolder::Kind::kConsumer: return "consumer";
    case CleanupHolder::Kind::kProjection: return "projection";
    case CleanupHolder::Kind::kClone: return "clone";
  }
  return "unknown";
}

std::string describe_holder(const CleanupHolder& holder) {
  std::string who(holder_kind_name(holder.kind));
  std::ranges::replace(who, '_', ' ');
  who += (holder.kind == CleanupHolder::Kind::kReader ? " at position " : " ") + holder.name;
  if (holder.kind == CleanupHolder::Kind::kConsumer) {
    return fmt::format("{} keeps the changes of {} from event {} on", who, holder.domain,
                       holder.from_sequence.value);
  }
  if (holder.kind == CleanupHolder::Kind::kProjection)
    return who + " cannot be advanced and may keep expired values";
  const std::uint64_t from = holder.from_version.value;
  const std::string of = holder.branch.empty() ? "" : " of " + holder.branch;
  if (!holder.to_version)
    return fmt::format("{} keeps version {}{} and all later ones", who, from, of);
  if (holder.to_version == holder.from_version)
    return fmt::format("{} keeps version {}{}", who, from, of);
  return fmt::format("{} keeps version {}{} up to version {}", who, from, of,
                     holder.to_version->value);
}

std::string summarise_holders(const std::vector<CleanupHolder>& holders) {
  constexpr std::size_t kDescribedMax = 10;
  std::map<CleanupHolder::Kind, std::size_t> counts;
  std::vector<std::string> parts;
  for (const CleanupHolder& holder : holders) {
    if (++counts[holder.kind] <= kDescribedMax) parts.push_back(describe_holder(holder));
  }
  if (parts.size() < holders.size())
    parts.push_back(fmt::format("{} more holders", holders.size() - parts.size()));
  return fmt::format("{}", fmt::join(parts, "; "));
}

}  // namespace braid::engine
