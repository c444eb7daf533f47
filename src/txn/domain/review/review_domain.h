// SPDX-License-Identifier: Apache-2.0
// The domain `review`: merge requests and the protection of branches. Only the engine sends its
// operations, after it has authorised them (docs/formats/review.md).
// Threads: any.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "braid/review_types.h"
#include "txn/commit/domain.h"

namespace braid::domain {

const commit::DomainHandler* review_handler();

/// An operation on a request. Its number precedes the `others`.
DomainRequest request_operation(std::string_view name, std::uint64_t number,
                                Value::Object others = {});
/// The argument for a commit: its id, or "".
Value commit_argument(const std::optional<CommitId>& commit);
/// The argument `protection` of `merge`, which identifies the rules that were applied.
Value protection_digest(const std::optional<review::Protection>& protection);

}  // namespace braid::domain
