// SPDX-License-Identifier: Apache-2.0
// Lists every constraint that the result of a draft breaks. The stored rows are valid under their
// own schema, so only what the draft changes or rechecks is examined.
// Threads: one.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "storage/schema/evolution.h"
#include "txn/merge/draft.h"

namespace braid::merge {

struct Violation {
  enum class Kind : std::uint8_t { kValue, kEndpoint, kUnique, kCardinality };
  Kind kind = Kind::kValue;
  /// As SchemaViolation::constraint.
  std::string constraint;
  schema::TypeRef type;
  /// The row. For kCardinality, `type` is the edge type and this is the source node.
  std::string id;
  /// The members whose values break the constraint; none for kEndpoint and kCardinality.
  std::vector<schema::Member> members = {};
  /// For kUnique, all rows with the tuple.
  std::vector<std::string> rows = {};
  std::string message = {};
  /// For kCardinality, the edges that leave the node, each with its table.
  std::vector<std::pair<TableId, std::string>> edges = {};
  /// The named constraint that is broken, if any.
  const schema::NamedDeclaration* declaration = nullptr;

  /// The members' names, separated by commas.
  std::string property() const;
  /// The name of the type, or the label that a constraint of a schemaless graph names.
  const std::string& type_name() const;
};

/// Nullopt if the row's own values are valid.
Result<std::optional<Violation>> value_violation(const schema::Schema& schema, schema::TypeRef type,
                                                 const table::RowImage& row,
                                                 const history::Store& store);
/// `ids` are the lowest of the `count` rows with one tuple, at least two.
Violation unique_violation(schema::TypeRef type, std::uint32_t constraint,
                           std::vector<std::string> ids, std::uint64_t count);
Violation endpoint_violation(const schema::Schema& schema, const schema::EdgeType& type,
                             const std::string& id, state::Direction end, const std::string& node);
Violation cardinality_violation(const schema::Schema& schema, const schema::EdgeType& type,
                                const std::string& node, std::uint64_t edges);

/// By type in schema order, then by kind and row.
Result<std::vector<Violation>> find_violations(Draft& draft);

}  // namespace braid::merge
