// SPDX-License-Identifier: Apache-2.0
// Checks the search functions and where they stand (docs/user/queries/search.md). Internal to the
// layer. Layer: gq. Threads: pure functions.
#pragma once

#include <string_view>
#include <vector>

#include "query/lang/gq/ir/query.h"
#include "query/lang/gq/syntax.h"

namespace braid::gq {

bool is_search_call(std::string_view name);
/// Requires: is_search_call() of its name.
Result<ir::Expression> make_search(const syntax::Expression& written,
                                   std::vector<ir::Expression> operands);
/// For an otherwise complete query. Scores sort in descending order unless `asc` is written.
Status finish_ranking(const syntax::Read& written, ir::ReadQuery& query);
Error misplaced_fusion(const SourceSpan& span);

}  // namespace braid::gq
