// SPDX-License-Identifier: Apache-2.0
// Lowers, plans and runs a typed read on a snapshot.
#pragma once

#include <string>
#include <vector>

#include "query/lang/gq/ir/query.h"
#include "query/runtime/execution.h"

namespace braid::query_test {

struct Answer {
  runtime::Rows rows;
  /// If the request asks for it.
  std::string profile;
};

/// Runs with the same `views` share what they cache.
Result<Answer> run_query(const ir::ReadQuery& query, const std::vector<Value>& parameters,
                         runtime::Request request, const table::Image& image, exec::Views& views);

}  // namespace braid::query_test
