// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/eval/id_guard.h"

#include <utility>

#include <fmt/format.h>

#include "query/datum/compare.h"
#include "query/runtime/graph/integer_ids.h"

namespace braid::runtime {

Result<Column> IdGuard::check(std::span<const ColumnPointer> operands, std::size_t rows) {
  // A long string would be hashed for each row. Ignoring it only makes the check
  // stricter.
  constexpr std::uint64_t kHashedBytesMax = 4096;
  constexpr std::uint64_t kEntryBytes = 96;
  for (std::size_t row = 0; row < rows; ++row) {
    const Datum element = (*operands[0])[row];
    if (!element.is_element()) continue;
    std::string key;
    for (const ColumnPointer& operand : operands.subspan(1)) {
      const Datum value = (*operand)[row];
      key += std::to_string(
          value.has_text() && value.text().size() > kHashedBytesMax ? 0 : datum::hash_of(value));
      key += ' ';
    }
    const Datum id = graph_.id(element.bits());
    key += id.text();
    const auto [first, is_new] = first_.try_emplace(std::move(key), element.bits());
    if (is_new) BRAID_TRY(memory_.grow(kEntryBytes + first->first.size()));
    if (table_position(first->second) == table_position(element.bits())) continue;
    return datum::fault("SemanticError", "AmbiguousId",
                        fmt::format("this id selects both {} and {}, because id() is unique only "
                                    "within a type",
                                    graph_.element_id(first->second).text(),
                                    graph_.element_id(element.bits()).text()))
        .with("id", std::string(id.text()))
        .with("remedy", "name the type in the pattern, or select by elementId()");
  }
  return Column::constant(Datum::boolean(true));
}

Result<Column> check_integer_ids(std::span<const ColumnPointer> operands, std::size_t rows,
                                 GraphView& graph) {
  Element checked = kNoElement;
  for (std::size_t row = 0; row < rows; ++row) {
    const Datum element = (*operands[0])[row];
    if (!element.is_element() || std::exchange(checked, element.bits()) == element.bits()) continue;
    BRAID_TRY(graph.integer_ids().check_unique(element, (*operands[1])[row].is_true()));
  }
  return Column::constant(Datum::boolean(true));
}

}  // namespace braid::runtime
