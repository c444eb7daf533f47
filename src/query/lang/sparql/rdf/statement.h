// SPDX-License-Identifier: Apache-2.0
// A quad as terms instead of ids.
// Layer: sparql. Threads: values.
#pragma once

#include <functional>

#include "braid/result.h"
#include "query/lang/sparql/rdf/term.h"

namespace braid::rdf {

struct Statement {
  const Term& subject;
  const Term& predicate;
  const Term& object;
  /// Null for the default graph.
  const Term* graph = nullptr;
};

/// The terms are valid during the call.
using StatementSink = std::function<Status(const Statement&)>;

}  // namespace braid::rdf
