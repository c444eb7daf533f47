// SPDX-License-Identifier: Apache-2.0
// SPARQL in the functions of graph.h, with plain values in place of terms.
// Threads: any.
#pragma once

#include "engine/statements/front_end.h"

namespace braid::engine {

FrontEnd sparql_front_end();

}  // namespace braid::engine
