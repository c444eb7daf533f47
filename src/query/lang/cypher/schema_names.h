// SPDX-License-Identifier: Apache-2.0
// Checks the names in a statement against the schema. A schemaless graph accepts every name.
// Layer: cypher. Threads: pure functions.
#pragma once

#include <set>
#include <string_view>

#include "query/lang/cypher/scope.h"
#include "storage/schema/schema.h"

namespace braid::cypher {

using NameSet = std::set<std::string_view>;

/// The labels of a typed graph if `owners` has kNode, and its edge types if it has kEdge.
NameSet declared_labels(const schema::Schema& schema, TypeSet owners);
NameSet declared_properties(const schema::Schema& schema, const StaticType& owner);

/// The labels if `owner` is kNode, or the edge types if it is kEdge. Requires: a typed graph.
StaticType label_type(const schema::Schema& schema, TypeSet owner);
StaticType property_type(const schema::Schema& schema, const StaticType& owner,
                         std::string_view name);

/// Whether all that the pattern matches is in one table, so that id() tells it apart.
bool has_one_table(const schema::Schema& schema, const algebra::NodePattern& node);
bool has_one_table(const schema::Schema& schema, const algebra::EdgePattern& edge);

Status check_label(const schema::Schema& schema, TypeSet owners, const Term& label);
/// Fails if the owner is known to be a node or edge, and none of its types has the property.
Status check_property(const schema::Schema& schema, const StaticType& owner, std::string_view name,
                      SourceSpan span);

}  // namespace braid::cypher
