// SPDX-License-Identifier: Apache-2.0
// GraphQL as a language of the engine (docs/languages/graphql.md).
// Threads: any.
#pragma once

#include "engine/statements/front_end.h"

namespace braid::engine {

FrontEnd graphql_front_end();

}  // namespace braid::engine
