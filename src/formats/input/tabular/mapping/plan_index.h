// SPDX-License-Identifier: Apache-2.0
// Finds the clauses of a `load` declaration and the properties of a type, for callers that look
// them up for each column. The functions of the schema layer search all of them at each call.
// Layer: input.
// Threads: any for PlanIndex, and one at a time for PropertyIndex.
#pragma once

#include <cstddef>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "storage/schema/column_names.h"
#include "storage/schema/load_declaration.h"

namespace braid::tabular {

class PlanIndex {
 public:
  PlanIndex() = default;
  /// `plan` may be null. It outlives the index, and does not change while that is used.
  explicit PlanIndex(const schema::NamedDeclaration* plan);

  /// As schema::find_clause().
  const schema::LoadClause* find(std::string_view word, std::string_view subject) const;
  /// As schema::guess_of().
  schema::Guess guess_of(const schema::RecordType& type, std::size_t property) const;

 private:
  std::map<std::pair<std::string_view, std::string_view>, const schema::LoadClause*> clauses_;
};

class PropertyIndex {
 public:
  /// `type` outlives it. Null has no properties.
  explicit PropertyIndex(const schema::RecordType* type) : type_(type) {}

  /// As schema::property_of_column().
  std::optional<std::size_t> find(const std::string& column) const;

 private:
  const schema::RecordType* type_;
  /// Most columns have the exact name of their property, and need none.
  mutable std::unique_ptr<schema::PropertyFinder> finder_;
};

}  // namespace braid::tabular
