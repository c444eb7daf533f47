// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/negative_rows.h"

#include <algorithm>

#include "query/runtime/graph/stored_row.h"

namespace braid::exec {

Result<NegativeRows> NegativeRows::of(table::NumberedRows::Pointer all,
                                      const schema::RecordType& type, std::string_view property,
                                      const NegativeRows* earlier,
                                      const table::MayGoOn& may_go_on) {
  NegativeRows out{std::move(all)};
  const table::NumberedRows& numbered = *out.all;
  const table::RowBlock* block = nullptr;
  std::size_t steps = 0;
  const auto test = [&](table::RowNumber row) -> Status {
    if (steps++ % table::kRowsBetweenAsking == 0) BRAID_TRY(may_go_on());
    if (row >= numbered.end() || !numbered.is_live(row)) return Unit{};
    runtime::StoredRow stored{numbered.delta(row)};
    if (stored.image == nullptr) {
      if (block == nullptr || row - block->first >= block->rows)
        block = &numbered.base()->block_of(row);
      stored = {nullptr, block, row - block->first};
    }
    BRAID_ASSIGN(const datum::Datum value, stored.property(type, property, datum::F32As::exact));
    if (value.is_number() && value.as_real() < 0) out.rows.push_back(row);
    return Unit{};
  };
  if (earlier == nullptr || !numbered.is_comparable_to(*earlier->all)) {
    for (table::RowNumber row = 0; row < numbered.end(); ++row) BRAID_TRY(test(row));
    return out;
  }
  const std::vector<table::RowNumber> changed = numbered.changed_since(*earlier->all);
  for (const table::RowNumber row : earlier->rows) {
    if (!std::ranges::binary_search(changed, row)) out.rows.push_back(row);
  }
  for (const table::RowNumber row : changed) BRAID_TRY(test(row));
  return out;
}

}  // namespace braid::exec
