// SPDX-License-Identifier: Apache-2.0
// Queries as text, with the names of the schema: for people, for tests, for other programs.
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
//
// Invariants
//   N4  parse(print(x)) == x for whatever verify() passes.
// Layer: ir.
// Threads: pure functions.
#pragma once

#include <string>
#include <string_view>
#include <variant>

#include "braid/result.h"
#include "query/lang/gq/ir/query.h"
#include "storage/schema/schema.h"

namespace braid::ir {

using AnyQuery = std::variant<ReadQuery, Mutation>;

/// Requires: verify(query, schema).
std::string print(const AnyQuery& query, const schema::Schema& schema);
/// One expression of `query`. Requires: as above.
std::string print(const Expression& expression, const ReadQuery& query,
                  const schema::Schema& schema);

/// What passes verify(). Errors: parse_error with its place; what typing or verify() says.
Result<AnyQuery> parse(std::string_view text, const schema::Schema& schema);

}  // namespace braid::ir
