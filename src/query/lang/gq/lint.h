// SPDX-License-Identifier: Apache-2.0
// What a file of queries does, what is wrong with it, and what deserves a look.
// Layer: gq.
// Threads: pure; any thread.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "storage/schema/lint.h"
#include "storage/schema/schema.h"

namespace braid::gq {

struct QuerySummary {
  struct Result {
    std::string name;
    /// string, bool, int, bigint, float, date, datetime, vector, list, object or null.
    std::string kind;
  };

  std::string name;
  bool is_mutation = false;
  /// Empty of a mutation.
  std::vector<Result> results;
  /// Names of types in the order in which they come up.
  std::vector<std::string> reads;
  std::vector<std::string> writes;
};

struct LintResult {
  /// Of those without errors, in the order of the text.
  std::vector<QuerySummary> queries;
  /// Codes: Q000 what cannot be read, T1 … what types forbid (or the name of the error); L201 a
  /// nullable property that no query of the file sets, though some update its type; L202 a mutation
  /// without parameters.
  std::vector<schema::Finding> findings;
};

/// The name of a scalar kind in the description of a query's parameters and results.
const char* kind_name(columnar::ScalarKind kind);

/// Requires: `schema` is that of a Catalog.
LintResult lint(std::string_view text, const schema::Schema& schema);

}  // namespace braid::gq
