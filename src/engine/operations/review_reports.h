// SPDX-License-Identifier: Apache-2.0
// Merge requests as values to print and as text.
// Layer: operations.
// Threads: pure; any thread.
#pragma once

#include <string>
#include <vector>

#include "braid/review.h"
#include "engine/operations/call.h"
#include "engine/operations/vectors.h"

namespace braid::ops {

/// What the caller cannot find out is null.
QueryResult request_rows(const std::vector<review::Assessment>& requests);

struct RequestPage {
  review::Request request;
  std::vector<review::Comment> comments = {};
  /// Absent if its commits are no longer readable.
  std::optional<review::Changes> changes = {};
};
Value::Object request_object(const RequestPage& page);
std::string request_text(const RequestPage& page);

/// Both list the first 1,000 conflicts.
Value::Object readiness_object(const review::Readiness& readiness, bool keeps_types);
Result<std::string> readiness_text(const review::Readiness& readiness, Vectors shown);

/// `fields`, followed by what a receipt says of a write without a graph commit.
Value::Object review_receipt_object(Call& call, Value::Object fields, const Receipt& receipt);

}  // namespace braid::ops
