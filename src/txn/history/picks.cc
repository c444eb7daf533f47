// SPDX-License-Identifier: Apache-2.0
#include "txn/history/picks.h"

#include <algorithm>
#include <span>

#include "base/util/hash.h"

namespace braid::history {
namespace {

constexpr std::string_view kPickTracePrefix = "picks=";

}  // namespace

std::string pick_trace(const CommitId& picked) {
  return std::string(kPickTracePrefix) + picked.to_string();
}

std::optional<CommitId> traced_pick(std::string_view trace) {
  if (!trace.starts_with(kPickTracePrefix)) return std::nullopt;
  const auto parsed = Ulid::parse(trace.substr(kPickTracePrefix.size()));
  return parsed ? std::optional(CommitId{*parsed}) : std::nullopt;
}

CommitId id_of_rebased(CommitId id) {
  const base::Digest digest = base::sha256({"braid pick\n", id.to_string()});
  const auto rest = std::span(id.ulid.bytes).subspan(kPickKeptBytes);
  std::copy_n(digest.begin(), rest.size(), rest.begin());
  return id;
}

}  // namespace braid::history
