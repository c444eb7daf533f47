// SPDX-License-Identifier: Apache-2.0
#include "txn/domain/review/request_targets.h"

#include <algorithm>
#include <string>

#include "base/util/coding.h"
#include "storage/manifest/branch.h"
#include "txn/domain/review/review_records.h"

namespace braid::domain {
namespace {

constexpr std::string_view kNotedTargetsKey = "noted";

std::string request_target_key(BranchIncarnation target) {
  std::string key = "t";
  base::put_big_endian(key, target.value);
  return key;
}

Result<bool> are_all_targets_noted(const commit::DomainView& view) {
  BRAID_ASSIGN(const std::uint64_t last, read_request_number(view, kLastRequestKey));
  BRAID_ASSIGN(const std::uint64_t noted, read_request_number(view, kNotedTargetsKey));
  return noted == last;
}

}  // namespace

Status note_request_target(const commit::DomainView& view, BranchIncarnation target,
                           std::uint64_t last, EntryBuffer& entries) {
  const auto note = [&](BranchIncarnation branch) {
    if (branch != manifest::kMainIncarnation) entries.put(request_target_key(branch), {});
  };
  BRAID_ASSIGN(const bool are_all_noted, are_all_targets_noted(view));
  if (!are_all_noted) {
    BRAID_ASSIGN(const auto numbers, unfinished_requests(view));
    for (const std::uint64_t number : numbers) {
      BRAID_ASSIGN(const StoredRequest request, read_request(view, number));
      note(request.target_branch);
    }
  }
  note(target);
  entries.put(std::string(kNotedTargetsKey), encode_request_number(last));
  return Unit{};
}

Result<std::vector<std::uint64_t>> requests_of_branch(const commit::DomainView& view,
                                                      BranchIncarnation branch) {
  BRAID_ASSIGN(const bool are_all_noted, are_all_targets_noted(view));
  BRAID_ASSIGN(const auto as_target, view.get(kRequestScope, request_target_key(branch)));
  if (!are_all_noted || as_target || branch == manifest::kMainIncarnation)
    return unfinished_requests(view, branch);
  std::string from_branch = open_request_key(branch, {});
  from_branch.resize(from_branch.size() - sizeof(branch.value));
  std::vector<std::uint64_t> numbers;
  const auto add = [&](std::string_view key, std::string_view /*value*/) -> Result<bool> {
    BRAID_ASSIGN(numbers.emplace_back(), read_request_number(view, key));
    return true;
  };
  BRAID_TRY(view.scan(kRequestScope, {from_branch}, add));
  std::ranges::sort(numbers);
  return numbers;
}

}  // namespace braid::domain
