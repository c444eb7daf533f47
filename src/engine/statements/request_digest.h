// SPDX-License-Identifier: Apache-2.0
// What makes two statements with one idempotency key the same request.
// Threads: pure functions.
#pragma once

#include <string>
#include <vector>

#include "engine/statements/query_cache.h"

namespace braid::engine {

/// The query with the text and place that its digest covers. It may refer to `storage`.
QueryText identified(QueryText query, std::string& storage);
/// The texts that release 0.1.0 digested for this query, through any interface.
std::vector<std::string> released_texts(const QueryText& query);
bool is_other_request(const Error& error);

/// Calls `write` with the query as identified(). If the key belongs to another digest, which
/// commits nothing, it tries the digests that release 0.1.0 stored for the same request.
template <class Write>
auto write_identified(QueryText query, const Write& write) {
  std::string storage;
  auto result = write(identified(query, storage));
  if (result || !is_other_request(result.error())) return result;
  query.place = QueryText::Place::kUnknown;
  for (const std::string& text : released_texts(query)) {
    query.digested = text;
    auto earlier = write(query);
    if (earlier || !is_other_request(earlier.error())) return earlier;
  }
  return result;
}

}  // namespace braid::engine
