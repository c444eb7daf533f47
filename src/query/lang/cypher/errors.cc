// SPDX-License-Identifier: Apache-2.0
#include "query/lang/cypher/errors.h"

#include <utility>

#include "base/util/utf8.h"
#include "query/datum/datum.h"

namespace braid::cypher {

Error syntax_error(std::string_view reason, std::string message, SourceSpan span) {
  return Error(ErrorCode::parse_error, std::move(message))
      .with("class", "SyntaxError")
      .with("reason", std::string(reason))
      .at(span);
}

Error semantic_error(std::string_view reason, std::string message, SourceSpan span) {
  return datum::fault("SyntaxError", reason, std::move(message)).at(span);
}

Error unsupported(std::string_view construct, std::string_view remedy, SourceSpan span) {
  return Error(ErrorCode::unsupported, std::string(construct) + " is not supported")
      .with("construct", std::string(construct))
      .with("remedy", std::string(remedy))
      .at(span);
}

Error limit_error(std::size_t limit, std::string_view what, SourceSpan span) {
  return Error(ErrorCode::resource_limit,
               "the statement has more than " + std::to_string(limit) + " " + std::string(what))
      .with("limit", limit)
      .with("remedy", "split the statement, or pass its data as parameters")
      .at(span);
}

std::string cited(std::string_view text) {
  constexpr std::size_t kCitedBytesMax = 60;
  const std::size_t size = base::utf8_end(text.substr(0, kCitedBytesMax));
  return std::string("`").append(text.substr(0, size)).append(size < text.size() ? "...`" : "`");
}

}  // namespace braid::cypher
