// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/stages/stage.h"

#include <algorithm>

#include "query/datum/select.h"

namespace braid::runtime {

bool Stage::is_needed(Slot slot) const {
  return !std::binary_search(op_.dropped.begin(), op_.dropped.end(), slot);
}

bool Stage::needs_parents() const {
  return !input_.origins.empty() ||
         std::any_of(input_.columns.begin(), input_.columns.end(),
                     [this](const auto& entry) { return is_needed(entry.first); });
}

Batch Stage::take_counted(Counts counts, std::optional<Slot> slot) {
  Column column(Type::integer, std::move(counts));
  const Selection rows = datum::select(datum::Comparison::not_equal, column, Datum::integer(0),
                                       input_.size, context_.switches().use_simd);
  if (slot) input_.set(*slot, std::move(column));
  if (rows.size() < input_.size) input_ = extend(rows);
  return std::exchange(input_, {});
}

Status RowExpander::push(Batch batch) {
  input_ = std::move(batch);
  row_ = 0;
  is_started_ = false;
  batch_rows_ = starts_small_ ? std::max<std::size_t>(8, input_.size) : context_.batch_rows();
  return prepare();
}

Result<Batch> RowExpander::next() {
  batch_rows_ = std::min(2 * batch_rows_, context_.batch_rows());
  Selection parents;
  while (row_ < input_.size && parents.size() < batch_rows_) {
    if (!input_.is_settled(row_)) {
      const bool is_new = !std::exchange(is_started_, true);
      if (is_new) BRAID_TRY(start(row_));
      // The first results of a row may settle it, so each row starts small.
      if (is_new && starts_small_ && input_.settled != nullptr)
        batch_rows_ = std::min(parents.size() + 16, context_.batch_rows());
      const std::size_t room = batch_rows_ - parents.size();
      BRAID_ASSIGN(const std::size_t made, produce(room));
      BRAID_TRY(context_.budget.step());
      parents.insert(parents.end(), made, static_cast<std::uint32_t>(row_));
      if (made == room) break;
    }
    ++row_;
    is_started_ = false;
  }
  if (parents.empty()) return Batch();
  Batch out = extend(parents);
  attach(out);
  return out;
}

Result<Element> node_at(const Column& column, std::size_t row) {
  if (column.is_null(row)) return kNoElement;
  if (column.packed_type() == Type::node) return column.bits()[row * column.stride()];
  const Datum value = column[row];
  if (!value.is(Type::node)) return datum::wrong_type("a node pattern", "a Node", value);
  return value.bits();
}

void edges_at(const Batch& batch, const Slots& slots, std::size_t row, std::vector<Element>& out) {
  out.clear();
  for (const Slot slot : slots) {
    const Datum value = (*batch.column(slot))[row];
    if (value.is(Type::edge)) out.push_back(value.bits());
    if (!value.is(Type::list)) continue;
    for (const Datum& edge : value.elements()) out.push_back(edge.bits());
  }
}

}  // namespace braid::runtime
