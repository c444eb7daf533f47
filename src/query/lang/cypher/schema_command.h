// SPDX-License-Identifier: Apache-2.0
// A statement that creates or drops an index or constraint. It has no operators: the engine binds
// it to its parameters, and commits the resulting edit of the schema.
// Layer: cypher. Threads: values and pure functions.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "braid/result.h"
#include "braid/value.h"
#include "storage/schema/named_edit.h"

namespace braid::cypher {

struct SchemaCommand {
  enum class Naming : std::uint8_t { generated, literal, parameter, first_argument };

  /// Incomplete until bind_command(). Its declaration has the span of the statement.
  schema::NamedEdit edit;
  /// For `parameter`, the declaration has the name of the parameter.
  Naming naming = Naming::generated;
  /// The text of an expression: OPTIONS, or the list of a procedure's arguments. May be empty.
  std::string settings;
  std::vector<std::string> parameters;
};

/// Null for any other statement.
Result<std::shared_ptr<const SchemaCommand>> schema_command_of(std::string_view text);

/// `settings`: the value of SchemaCommand::settings. Errors: `bad_request`, `type_error`.
Result<schema::NamedEdit> bind_command(const SchemaCommand& command, const Parameters& parameters,
                                       const Value& settings);

}  // namespace braid::cypher
