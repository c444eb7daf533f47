// SPDX-License-Identifier: Apache-2.0
// Reads a `.gq` text by recursive descent; the grammar is in docs/languages/gq.md.
// Layer: gq.
// Threads: pure; any thread.
#pragma once

#include <string_view>

#include "braid/result.h"
#include "query/lang/gq/syntax.h"

namespace braid::gq::syntax {

/// Errors: parse_error with the place of the first fault; resource_limit for a text that is too
/// long, or too deep (Q4), that with its place.
Result<Document> parse(std::string_view text);

/// Whether the first token is the word `branch`.
bool is_branch_statement(std::string_view text);

}  // namespace braid::gq::syntax
