// SPDX-License-Identifier: Apache-2.0
// Compares rows in the labels and properties that row rules read. Rows that agree in them are
// visible to the same actors, so the comparison needs no policy.
// Layer: merge. Threads: pure functions.
#pragma once

#include <cstdint>

#include "storage/schema/schema.h"
#include "storage/table/change_set.h"
#include "txn/domain/review/ruled_names.h"

namespace braid::merge {

/// Whether rules name the row's type, one of its interfaces, or one of its labels.
bool is_ruled(const domain::RuledTypes& rules, schema::TypeRef type, const table::RowImage& row);

enum class RuledDifference : std::uint8_t {
  kNone,
  /// Only in properties that both rows have.
  kValues,
  /// One row has a label or a property that the other lacks.
  kPresence,
};
RuledDifference ruled_difference(const domain::RuledTypes& rules, schema::TypeRef type,
                                 const table::RowImage& one, const table::RowImage& other);

}  // namespace braid::merge
