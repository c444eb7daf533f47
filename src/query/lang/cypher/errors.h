// SPDX-License-Identifier: Apache-2.0
// The limits of a statement, and the errors that all stages of the compiler report.
// Layer: cypher. Threads: pure functions.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "braid/error.h"

namespace braid::cypher {

inline constexpr std::size_t kTextBytesMax = std::size_t{64} << 20U;
inline constexpr std::size_t kTokensMax = 2'000'000;
inline constexpr std::size_t kExpressionDepthMax = 200;
inline constexpr std::size_t kSubqueryDepthMax = 24;
/// Of MATCH and MERGE. CREATE has no such limit.
inline constexpr std::size_t kPatternNodesMax = 250;
/// The total number of variables that all `*` of a statement are expanded to.
inline constexpr std::size_t kExpandedVariablesMax = 500'000;

/// `reason` is a name from the openCypher TCK.
Error syntax_error(std::string_view reason, std::string message, SourceSpan span);
Error semantic_error(std::string_view reason, std::string message, SourceSpan span);
Error unsupported(std::string_view construct, std::string_view remedy, SourceSpan span);
/// "the statement has more than `limit` `what`"
Error limit_error(std::size_t limit, std::string_view what, SourceSpan span);

/// In backticks, and shortened if it is long.
std::string cited(std::string_view text);

}  // namespace braid::cypher
