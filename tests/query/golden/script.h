// SPDX-License-Identifier: Apache-2.0
// A golden script as a list of statements (README.md says how one is written).
#pragma once

#include <string>
#include <vector>

#include "braid/result.h"

namespace braid::golden {

struct Statement {
  /// The first word: schema, load, mutate, branch, drop, optimize, query, cypher, merge.
  std::string verb;
  /// The other words of the first line.
  std::vector<std::string> words;
  /// What follows it, up to what is expected.
  std::string text;
  /// JSON; may be empty.
  std::string parameters;
  /// Names of numbers of the receipt, and what they are.
  std::vector<std::pair<std::string, std::uint64_t>> affects;
  /// "code" or "code detail"; empty: it succeeds.
  std::string error;
  bool has_rows = false;
  bool in_any_order = false;
  std::vector<std::string> rows;
  std::size_t line = 0;
};

/// `parse_error` with the line.
Result<std::vector<Statement>> read_script(const std::string& text);

}  // namespace braid::golden
