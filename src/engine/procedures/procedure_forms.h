// SPDX-License-Identifier: Apache-2.0
// The arguments and columns of the procedure that is derived from a row of the table.
// Threads: any.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "braid/graph.h"
#include "engine/operations/operation.h"
#include "query/plan/procedure_signature.h"

namespace braid::engine {

struct ProcedureForm {
  std::string_view operation;
  /// The fields that are arguments. A map of the other fields follows them, and may take the place
  /// of those after `required`.
  std::vector<std::string_view> arguments = {};
  std::size_t required = 0;
  /// The members of the result whose columns have another name, which is given in snake case.
  std::vector<std::pair<std::string_view, std::string_view>> renamed = {};
  /// The default of an argument, or the fixed value of another field.
  Value::Object presets = {};
  /// These two are set if the row has a further procedure, which only reads.
  std::string_view other_name = {};
  std::string_view other_summary = {};
  /// If set, each entry of this member of the result is a row.
  std::string_view list = {};
  /// Runs at a call in a transaction, and returns WriteOptions::resolved.
  std::optional<CommitId> (*resolve)(const Graph&, Value::Object& fields) = nullptr;
  /// If false, it has the one column `value`, which is an object or a row of the result.
  bool has_columns = true;
  const ops::Operation* row = nullptr;

  std::string name() const;
  bool writes() const { return other_name.empty() && row->access.writes(); }
  std::string argument_name(std::string_view field) const;
  algebra::ProcedureSignature signature() const;
  /// The rows for one object or row of the result. `warnings` are those of the call.
  std::vector<std::vector<Value>> rows_of(Value::Object result,
                                          const std::vector<Warning>& warnings) const;
};

/// The forms of all rows that Cypher offers.
const std::vector<ProcedureForm>& procedure_forms();
/// `tag create` gives braid.tag.create.
std::string procedure_name(const ops::Operation& row);

}  // namespace braid::engine
