// SPDX-License-Identifier: Apache-2.0
#include "storage/table/row_map_filter.h"

#include <algorithm>

namespace braid::table {

RowMapFilter::RowMapFilter(std::uint32_t words, std::uint32_t words_max)
    : words_max_(words_max),
      words_(std::min(words, words_max)),
      charge_(sizeof(RowMapFilter) + env::CacheCharge::kOverheadBytes +
              (sizeof(std::uint64_t) * words_.size())) {}

std::shared_ptr<RowMapFilter> RowMapFilter::larger() {
  constexpr std::uint32_t kGrowth = 8;
  const env::Lock lock(mutex_);
  std::shared_ptr<RowMapFilter> next = larger_.lock();
  if (next == nullptr)
    larger_ = next = std::make_shared<RowMapFilter>(kGrowth * (word_mask() + 1), words_max_);
  return next;
}

}  // namespace braid::table
