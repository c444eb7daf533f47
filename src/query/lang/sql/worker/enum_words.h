// SPDX-License-Identifier: Apache-2.0
// An enumeration is a VARCHAR, so a misspelt word would equal no row and differ from all. A write
// is refused if it compares such a column with a constant or parameter that the enumeration lacks.
// Threads: one.
#pragma once

#include "query/lang/sql/worker/values.h"

namespace braid::sql {

/// Applies the rule to every later write.
void register_enum_rule(db::ClientContext& context);

}  // namespace braid::sql
