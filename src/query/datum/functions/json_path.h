// SPDX-License-Identifier: Apache-2.0
// The JSON paths of apoc.convert.*, such as `$.items[*].name`.
// Layer: datum. Threads: pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "query/datum/datum.h"

namespace braid::functions {

struct JsonPath {
  /// Without a name and a position, it selects every member or element.
  struct Step {
    std::optional<std::string_view> name = {};
    /// A negative one counts from the end.
    std::optional<std::int64_t> position = {};
    /// It follows `..`, and applies at any depth.
    bool is_deep = false;
  };

  /// The result refers to `text`. `unsupported` for filters, slices, unions and functions.
  static Result<JsonPath> parse(std::string_view text);

  std::vector<Step> steps = {};
  /// The result is the list of all matches.
  bool is_list = false;
  /// An object that lacks the name of the last step gives a null.
  bool fills_leaves = true;
  /// Without `is_list`, it is an error if nothing matches.
  bool needs_match = false;
};

}  // namespace braid::functions
