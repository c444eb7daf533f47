// SPDX-License-Identifier: Apache-2.0
// The entries of the domain `review` (docs/formats/review.md).
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "braid/review_types.h"
#include "txn/commit/domain_entries.h"

namespace braid::domain {

inline constexpr std::string_view kRequestScope = "requests";
inline constexpr std::string_view kLastRequestKey = "last";
/// For commit::next_id().
inline constexpr const char* kRequestCounter = "request";
std::string request_key(std::uint64_t number);
/// The comment 0 is the description.
std::string comment_key(std::uint64_t number, std::uint64_t id);
std::string open_request_key(BranchIncarnation source, BranchIncarnation target);
/// Holds Caller::describe_identity() of a reviewer while the request is open.
std::string reviewer_key(std::uint64_t number, const std::string& principal);
/// It exists for a home branch.
std::string home_key(BranchIncarnation branch);
/// Holds the position of the target's protection for which its open requests were last submitted.
std::string requeued_key(BranchIncarnation target);
inline constexpr std::string_view kHoldsKey = "holds";
/// The name of the OrderedSet of queue_key()s.
inline constexpr const char* kQueueSet = "q";
std::string queue_key(std::uint64_t number);
std::string encode_request_number(std::uint64_t number);

/// The attempt of a work item whose result a request proposes.
struct ProposingItem {
  std::string tenant = {};
  std::string id = {};
  std::uint64_t epoch = 0;

  friend bool operator==(const ProposingItem&, const ProposingItem&) = default;
};

/// It has no description and no names of actors. While it is open, it also lacks what follows from
/// the branches and the protection.
struct StoredRequest : review::Request {
  BranchIncarnation source_branch = {};
  BranchIncarnation target_branch = {};
  /// The commit to which `queue` refers.
  std::optional<CommitId> submitted = {};
  /// Set if the item waits for the merge.
  std::optional<ProposingItem> item = {};
  /// Proposal::needs_approval.
  bool needs_approval = false;
};

std::string encode_request(const StoredRequest& request);
Result<StoredRequest> decode_request(std::string_view bytes);
std::string encode_comment(const review::Comment& comment);
Result<review::Comment> decode_comment(std::string_view bytes);
std::string encode_protection(const review::Protection& protection);
Result<review::Protection> decode_protection(std::string_view bytes);

/// A request whose conflicts are being resolved. The oldest comes first.
struct RequestHold {
  std::uint64_t number = 0;
  std::int64_t until_ms = 0;
};
std::string encode_holds(const std::vector<RequestHold>& holds);
/// Those that have not ended at this time.
Result<std::vector<RequestHold>> read_holds(const commit::DomainView& view, std::int64_t now_ms);

/// `not_found` {request}.
Error no_request(std::uint64_t number);
Result<StoredRequest> read_request(const commit::DomainView& view, std::uint64_t number);
/// `not_found` {request, comment}.
Result<review::Comment> read_comment(const commit::DomainView& view, std::uint64_t number,
                                     std::uint64_t id);
/// The value of kLastRequestKey or of an open_request_key(); 0 if there is none.
Result<std::uint64_t> read_request_number(const commit::DomainView& view, std::string_view key);
/// Those that were neither merged nor closed, ascending. A branch of one may be gone.
Result<std::vector<std::uint64_t>> unfinished_requests(
    const commit::DomainView& view, std::optional<BranchIncarnation> of_branch = {});
Result<std::optional<review::Protection>> read_protection(const commit::DomainView& view,
                                                          BranchIncarnation branch);

}  // namespace braid::domain
