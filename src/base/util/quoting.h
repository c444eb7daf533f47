// SPDX-License-Identifier: Apache-2.0
// A user's text inside a message: cited for reading, or quoted so that it can be pasted.
//
// In marked text (references.h), a user's text stands unchanged between single quotes, as in
// <skip_column '{}'> with hint_name(). The quotes tell it from a placeholder such as COLUMN. Each
// interface replaces them by its own quoting.
// Layer: util. Threads: pure functions.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace braid::base {

/// `text` with control characters, line separators, direction marks and malformed bytes written as
/// \n, \t, \u001b, \xff and the like.
std::string printable(std::string_view text);
/// The same with escapes for all but ASCII, and without the characters that exceed `bytes_max`.
std::string printable_ascii(std::string_view text, std::size_t bytes_max);
/// How a message cites a value: printable(), and cut between characters, of which "…" is the last.
std::string excerpt(std::string_view text, std::size_t characters_max = 80);

/// One word of a POSIX shell, in single quotes, or in $'...' if `text` is not printable.
std::string shell_literal(std::string_view text);
/// The same, without quotes if it needs none.
std::string shell_word(std::string_view text);
/// A name of Cypher, in backquotes unless it is an identifier.
std::string cypher_name(std::string_view name);

/// `name`, or `placeholder` if a command cannot contain it: it is very long, or not text.
std::string hint_name(std::string_view name, std::string_view placeholder = "NAME");
/// The user's text in the value of a reference, if the value is one.
std::optional<std::string_view> quoted_text(std::string_view value);
/// The value of a reference, with a user's text as a string of Cypher or, with '"', of JSON.
std::string value_literal(std::string_view value, char quote);

}  // namespace braid::base
