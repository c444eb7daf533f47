// SPDX-License-Identifier: Apache-2.0
#include "query/algorithms/similarity.h"

#include <algorithm>

namespace braid::algorithms {

void BestPairs::insert(Entry entry) {
  if (heap_.size() == options_->top_k) {
    std::ranges::pop_heap(heap_);
    heap_.pop_back();
  }
  heap_.push_back(entry);
  std::ranges::push_heap(heap_);
}

void BestPairs::append_to(std::vector<SimilarPair>& out) && {
  std::ranges::sort_heap(heap_);
  for (const auto& [rank, second] : heap_) out.push_back({first_, second, -sign_ * rank});
}

Result<std::vector<SimilarPair>> collect_pairs(
    std::size_t vertices, std::size_t part_size, const Team& team,
    const std::function<Status(const Team::Part&, std::vector<SimilarPair>&)>& find) {
  std::vector<std::vector<SimilarPair>> parts((vertices + part_size - 1) / part_size);
  std::vector<std::optional<datum::Reservation>> memory(parts.size());
  BRAID_TRY(team.run(vertices, part_size, [&](const Team::Part& part) -> Status {
    std::vector<SimilarPair> found;
    BRAID_TRY(find(part, found));
    const std::size_t bytes = (found.capacity() + found.size()) * sizeof(SimilarPair);
    parts[part.begin / part_size] = std::move(found);
    return memory[part.begin / part_size].emplace(team.budget()).grow(bytes);
  }));
  std::size_t count = 0;
  for (const auto& part : parts) count += part.size();
  std::vector<SimilarPair> all;
  all.reserve(count);
  for (const auto& part : parts) all.insert(all.end(), part.begin(), part.end());
  return all;
}

}  // namespace braid::algorithms
