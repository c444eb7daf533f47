// SPDX-License-Identifier: Apache-2.0
// The IR of a query as text, with the names of the schema, for tests to compare and report.
//
//   (read "friends"
//     (parameters ("slug" String))
//     (variables ("p" node Person) ("f" node Person))
//     (match
//       (nodes $p $f)
//       (step $p Knows $f (hops 1 3))
//       (filter (= (property $p slug) (parameter "slug"))))
//     (columns ("f.name" (property $f name)))
//     (order (asc (column 0)))
//     (limit 10))
//
// A variable is `$name`, or `$` and its number where it has no name of its own. Operators are
// spelled as in expression.h. A value is `null`, `true`, `-5` (I64), `"text"`, a list of such
// `(list 1 2)`, or says its kind: `(F64 0.1)`, `(Date 2026-01-31)`, `(Blob "YQ==")`. Strings know
// the escapes \" \\ \n and \xHH.
// Threads: pure functions.
#pragma once

#include <string>
#include <variant>

#include "query/lang/gq/ir/query.h"
#include "storage/schema/schema.h"

namespace braid::ir {

using AnyQuery = std::variant<ReadQuery, Mutation>;

/// Requires: verify(query, schema).
std::string print(const AnyQuery& query, const schema::Schema& schema);

}  // namespace braid::ir
