// SPDX-License-Identifier: Apache-2.0
// A row of the table of operations. Commands, routes, OpenAPI, MCP tools and the calls of the
// libraries are derived from these rows.
// Layer: operations.
// Threads: pure; any thread.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "braid/caller.h"
#include "braid/result.h"
#include "engine/operations/field.h"

namespace braid::ops {

class Arguments;
class Call;
namespace returns {
struct Declaration;
}

/// What an operation may do for a caller who is under a policy.
struct Access {
  /// Every action that it may ask for, its main one first. Any other is refused.
  std::vector<Action> actions = {};
  /// The gateway methods that may commit for it (ActionRequest::method). Any other is refused.
  std::vector<std::string> commit_owners = {};

  bool writes() const { return !commit_owners.empty(); }
};

/// For each interface, why it lacks an operation. Empty: it has the operation.
struct Omissions {
  std::string_view command_line = {};
  std::string_view http = {};
  std::string_view mcp = {};
  /// C and Python.
  std::string_view libraries = {};
  /// As a procedure. Cypher also lacks what HTTP lacks.
  std::string_view cypher = {};
};

struct Operation {
  /// Such as "load" or "branch create". A group ("branch") is a row without `run`, and precedes its
  /// operations.
  std::string_view name = {};
  /// One line, without a full stop.
  base::MarkedView summary = {};
  /// Complete command lines; at least one.
  std::vector<std::string_view> examples = {};
  /// Positional fields are matched in this order. Build the list with fields().
  std::vector<Field> fields = {};
  Access access = {};
  /// Validates combinations of fields. Returns a usage error, or an empty text.
  base::MarkedText (*check)(const Arguments&) = nullptr;
  /// An adapter may call it again after a failure, unless Call::has_begun().
  Status (*run)(Call&) = nullptr;
  Omissions not_in = {};
  /// Whether the result has a JSON form.
  bool has_json = true;
  /// Whether it takes or returns values of properties, whose types JSON would lose.
  bool has_property_values = false;
  /// What it returns if no format is chosen: values, a stream of JSON objects, or other bytes.
  enum class Output : std::uint8_t { kValues, kRecords, kBytes };
  Output output = Output::kValues;
  /// It hands out leases. These expire, so a client repeats it without an idempotency key.
  bool takes_leases = false;
  /// Its result holds errors, which may name the graph's files.
  bool reports_errors = false;
  /// A server runs it only for a signed request.
  bool needs_signature = false;
  /// A server admits it even while reads are overloaded.
  bool is_urgent = false;

  /// What it returns, as results/ declares it under the name. Null for a group.
  const returns::Declaration* result() const;
  /// Null if the operation does not declare the field.
  const Field* find(std::string_view field_name) const;
  /// The same by Field::spelled().
  const Field* find_spelled(std::string_view word) const;
  /// The declared field, or else one that has only this name.
  Field named(std::string_view field_name) const;
  /// The last word of the name, and the words before it.
  std::string_view last_word() const;
  std::string_view parent_name() const;
  /// Whether a server runs it for its clients.
  bool is_served() const { return !access.actions.empty() && not_in.http.empty(); }
};

using Operations = std::vector<Operation>;

/// The row with the longest name that `words` begin with; null if there is none.
const Operation* find_operation(const Operations& table, const std::vector<std::string>& words);

}  // namespace braid::ops
