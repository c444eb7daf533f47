// SPDX-License-Identifier: Apache-2.0
// Translates a root field, with everything nested in it, to one Cypher statement. Names in the text
// come from the schema and are quoted; values are parameters.
// Layer: graphql. Threads: pure functions.
#pragma once

#include "query/lang/graphql/bind.h"

namespace braid::graphql {

/// Returns one column.
struct Statement {
  std::string text;
  Parameters parameters;
};

/// The statement returns a count, or a list for each object: its index in BoundField::objects, then
/// the values of its fields.
Result<Statement> lower_read(const TypeSystem& types, const BoundField& root);
/// A deletion returns a count. The other statements return [id, elementId] for each written row.
Result<Statement> lower_write(const TypeSystem& types, const BoundField& root, bool allows_all);
/// Reads the rows with these identifiers as lower_read() does.
Result<Statement> lower_written(const TypeSystem& types, const BoundField& root,
                                Value::List written);

}  // namespace braid::graphql
