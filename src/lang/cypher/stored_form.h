// SPDX-License-Identifier: Apache-2.0
// A DateTime property stores UTC, and a float property rounds. A value that is compared with such a
// property is converted in the same way, so that a statement finds what another has written.
// Layer: cypher. Threads: pure functions.
#pragma once

#include "algebra/expression.h"
#include "columnar/type.h"

namespace braid::cypher {

/// Converts the value, or each element of a list. What the kind cannot store stays as it is.
algebra::Expression in_stored_form(algebra::Expression value, columnar::ScalarKind kind);

}  // namespace braid::cypher
