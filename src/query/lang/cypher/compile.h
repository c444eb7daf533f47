// SPDX-License-Identifier: Apache-2.0
// Compiles one Cypher statement to the operator algebra.
// Layer: cypher. Threads: pure functions.
#pragma once

#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "query/plan/relation.h"
#include "storage/schema/schema.h"

namespace braid::cypher {

/// Errors have a span in `text`: `parse_error` and `type_error` {class, reason}, `unsupported`
/// {construct}, `resource_limit`.
Result<algebra::Statement> compile(
    std::string_view text, const schema::Schema& schema,
    std::span<const std::shared_ptr<const Procedure>> procedures = {},
    algebra::ListProcedures built_ins = nullptr);

/// The same, but it accepts comparisons that can never match. problems_of() lists them.
Result<algebra::Statement> compile_rule(std::string_view text, const schema::Schema& schema);

/// What the statement that calls `apoc.cypher.*` passes to the inner statement.
struct Surroundings {
  /// The parameters that are also variables.
  std::vector<std::string> variables = {};
  /// The parameters whose values may be or contain nodes and relationships.
  std::vector<std::string> element_parameters = {};
  bool has_integer_ids = false;
  /// The outer statement writes. The result then ends with a Delete without targets, so that it is
  /// checked and planned as a write.
  bool is_in_write = false;
  bool may_write = false;

  auto operator<=>(const Surroundings&) const = default;
};

/// Also refuses what cannot be a part of another statement, with `unsupported`, and a write without
/// Surroundings::may_write, with `bad_request`.
Result<algebra::Statement> compile_inner(std::string_view text, const schema::Schema& schema,
                                         algebra::ListProcedures built_ins,
                                         const Surroundings& surroundings);

}  // namespace braid::cypher
