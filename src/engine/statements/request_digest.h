// SPDX-License-Identifier: Apache-2.0
// What makes two statements with one idempotency key the same request.
// Threads: pure functions.
#pragma once

#include <string>

#include "engine/statements/query_cache.h"

namespace braid::engine {

/// The query with the text and place that its digest covers. It may refer to `storage`.
QueryText identified(QueryText query, std::string& storage);
bool is_other_request(const Error& error);

}  // namespace braid::engine
