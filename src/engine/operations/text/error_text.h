// SPDX-License-Identifier: Apache-2.0
// Errors for people: the code, the place in the source with a caret, the details, what to do. And
// for programs: one JSON object.
// Layer: operations.
// Threads: pure; any thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "braid/error.h"
#include "braid/value.h"

namespace braid::ops {

/// The text that an error's place refers to.
struct Source {
  /// A path, or e.g. "-e".
  std::string name;
  std::string text;
  /// Where errors count in a longer text: what stands before this one, in whole lines.
  std::uint64_t bytes_before = 0;
  std::uint32_t lines_before = 0;
  /// Where this text is a part of what people see: the number of its first line there.
  std::uint32_t first_line = 1;
};

/// The error with its place as people see it in the source; behind the text is at its end.
Error placed_in(const Source& source, const Error& error);

/// `--> name:line:column`, the line and a caret under the place; several lines, each ended.
std::string excerpt(const Source& source, const SourceSpan& span);

struct TextOptions {
  bool colours = false;
};

/// `error[code]: message`, the place in `source` if both have one, details, a hint.
std::string error_text(const Error& error, const Source* source, const TextOptions& options = {});

/// With the hint that error_text prints as the detail `remedy`.
Error with_hint(const Error& error);

/// `{"code":…,"kind":…,"message":…,"details":{…},"span":{…}|null}`. A detail that stands more than
/// once becomes an array.
Value error_value(const Error& error);
/// The same for a place alone; null without one.
Value span_value(const std::optional<SourceSpan>& span);

/// One line.
std::string json_line(const Value& value, bool safe_integers = false);

}  // namespace braid::ops
