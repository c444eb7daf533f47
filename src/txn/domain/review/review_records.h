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
std::string encode_request_number(std::uint64_t number);

/// It has no description and no names of actors. While it is open, it also lacks what follows from
/// the branches and the protection.
struct StoredRequest : review::Request {
  BranchIncarnation source_branch = {};
  BranchIncarnation target_branch = {};
};

std::string encode_request(const StoredRequest& request);
Result<StoredRequest> decode_request(std::string_view bytes);
std::string encode_comment(const review::Comment& comment);
Result<review::Comment> decode_comment(std::string_view bytes);
std::string encode_protection(const review::Protection& protection);
Result<review::Protection> decode_protection(std::string_view bytes);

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
