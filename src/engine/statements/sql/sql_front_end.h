// SPDX-License-Identifier: Apache-2.0
// SQL over the graph's tables and the caller's user tables (docs/languages/sql.md).
// Threads: any.
#pragma once

#include "engine/statements/front_end.h"

namespace braid::engine::sql {

FrontEnd front_end();

}  // namespace braid::engine::sql
