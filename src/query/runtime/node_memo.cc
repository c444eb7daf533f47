// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/node_memo.h"

#include <algorithm>

namespace braid::runtime {

bool NodeMemo::accepts(const Batch& batch, Slot slot) {
  constexpr std::size_t kRowsMin = 128;
  constexpr std::uint64_t kTrialProbes = 32'768;
  constexpr std::uint64_t kProbesPerHitMax = 16;
  if (is_off_ || !context_.switches().memoize) return false;
  const std::uint64_t version = context_.graph.changes().version;
  if (std::exchange(version_, version) != version && probes_ > 0) {
    clear();
    is_off_ = true;
    return false;
  }
  if (probes_ == 0 && batch.size < std::min(kRowsMin, context_.batch_rows())) return false;
  const Column& nodes = *batch.column(slot);
  if (!holds_only(nodes, Type::node) || nodes.is_sequence() || slot_.value_or(slot) != slot)
    return false;
  slot_ = slot;
  // It must never be the reason why a statement runs out of memory.
  is_off_ = (probes_ > kTrialProbes && probes_ > hits_ * kProbesPerHitMax) ||
            !context_.budget.check_room(8 * (bytes_ + batch.size * sizeof(Page)));
  if (is_off_) clear();
  return !is_off_;
}

NodeMemo::Page& NodeMemo::add_page(std::size_t table, std::size_t page) {
  if (table >= pages_.size()) pages_.resize(table + 1);
  if (page >= pages_[table].size()) pages_[table].resize(page + 1);
  bytes_ += sizeof(Page);
  pages_[table][page] = std::make_unique<Page>();
  return *pages_[table][page];
}

inline std::int64_t& NodeMemo::cell(Element node) {
  const std::size_t table = static_cast<std::size_t>(node) >> 32U;
  const std::size_t page = row_number(node) / kPageNodes;
  const bool exists = table < pages_.size() && page < pages_[table].size() && pages_[table][page];
  return (exists ? *pages_[table][page] : add_page(table, page))[row_number(node) % kPageNodes];
}

Result<Counts> NodeMemo::values(const Column& nodes,
                                const std::function<Result<Counts>(const Selection&)>& compute) {
  constexpr std::int64_t kPending = 1;
  const std::span<const Element> elements = nodes.bits();
  Counts out(elements.size());
  Selection firsts;
  Selection unknown;
  for (std::uint32_t row = 0; row < elements.size(); ++row) {
    std::int64_t& stored = cell(elements[row]);
    out[row] = ~stored;
    if (stored < 0) continue;
    unknown.push_back(row);
    if (std::exchange(stored, kPending) == 0) firsts.push_back(row);
  }
  probes_ += elements.size();
  hits_ += elements.size() - firsts.size();
  if (firsts.empty()) return out;
  Result<Counts> computed = compute(firsts);
  for (std::size_t i = 0; i < firsts.size(); ++i)
    cell(elements[firsts[i]]) = computed ? ~(*computed)[i] : 0;
  if (!computed) return computed;
  for (const std::uint32_t row : unknown) out[row] = ~cell(elements[row]);
  BRAID_TRY(memory_.resize(bytes_));
  return out;
}

void NodeMemo::clear() {
  pages_.clear();
  bytes_ = probes_ = hits_ = 0;
  memory_.clear();
}

}  // namespace braid::runtime
