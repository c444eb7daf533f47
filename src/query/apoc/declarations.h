// SPDX-License-Identifier: Apache-2.0
// The indexes and constraints of either kind of graph, in one form.
// Layer: apoc. Threads: pure functions.
#pragma once

#include <string>
#include <vector>

#include "storage/schema/schema.h"

namespace braid::apoc {

using Declarations = std::vector<schema::NamedDeclaration>;

/// The named ones, and those that annotations and required properties imply, which have no name.
/// A range index precedes each unique constraint. Edge types are spelt as the schema declares them.
Declarations all_declarations(const schema::Schema& schema);

struct PropertyRules {
  bool is_indexed = false;
  bool is_unique = false;
  bool is_required = false;
};
PropertyRules rules_of(const Declarations& declarations, bool is_edge, const std::string& label,
                       const std::string& property);

}  // namespace braid::apoc
