// SPDX-License-Identifier: Apache-2.0
// The way into the language: from a text to what can be planned, and from what a client sent to the
// values of its parameters.
//
// Invariants
//   Q6  Any text gives an Error or a query that ir::verify() passes.
// Layer: gq.
// Threads: pure; any thread.
#pragma once

#include <string_view>
#include <variant>
#include <vector>

#include "braid/result.h"
#include "query/lang/gq/ir/query.h"
#include "query/lang/gq/parameters.h"
#include "query/lang/gq/syntax.h"
#include "storage/schema/schema.h"

namespace braid::gq {

struct Compiled {
  using Mode = syntax::Read::Mode;
  std::variant<ir::ReadQuery, ir::Mutation> query;
  Mode mode = Mode::run;
};

/// The query `name` of `text` (the only one, if empty).
/// Requires: `schema` is that of a Catalog.
/// Errors, with a span in `text`: parse_error; type_error with the detail `code` (T1, T2, …);
/// mixed_mutation; unsupported with the detail `construct`; resource_limit. Without one: not_found
/// for a name that is not there, bad_request for a missing name.
Result<Compiled> compile(std::string_view text, std::string_view name,
                         const schema::Schema& schema);

/// One query of a parsed text. Errors: as above.
Result<Compiled> compile(const syntax::Query& query, const schema::Schema& schema);

}  // namespace braid::gq
