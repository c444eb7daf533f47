// SPDX-License-Identifier: Apache-2.0
// Line ends in text that users write. LF, CRLF and a lone CR each end one line.
// Layer: util.
// Threads: pure; any thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "braid/error.h"
#include "braid/result.h"

namespace braid::base {

constexpr bool is_line_end(char c) { return c == '\n' || c == '\r'; }

/// Whether the next line begins after byte `at`: true of an LF, and of a CR that no LF follows.
constexpr bool ends_line(std::string_view text, std::size_t at) {
  return text[at] == '\n' || (text[at] == '\r' && !text.substr(at + 1).starts_with('\n'));
}

/// The offset of the first CR or LF at or after `from`; npos if there is none. The time taken is
/// proportional to the length of the line, not of the text.
std::size_t find_line_end(std::string_view text, std::size_t from = 0);

/// The number of line ends in `text`. A CR at its end counts.
std::size_t count_line_ends(std::string_view text);

/// Checks the `//` comment that begins at `start` in `text`. Editors disagree on whether VT, FF,
/// U+0085, U+2028 and U+2029 end a line, so text after one may be meant as comment or as code.
/// Errors: parse_error at the first such character that more than white space follows.
Status check_line_comment(std::string_view text, SourceSpan start);

}  // namespace braid::base
