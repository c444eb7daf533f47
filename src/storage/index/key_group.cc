// SPDX-License-Identifier: Apache-2.0
#include "storage/index/key_group.h"

#include <algorithm>
#include <numeric>

#include "base/util/radix_sort.h"
#include "base/util/text_order.h"
#include "storage/table/sort_key.h"
#include "storage/table/text_index.h"

namespace braid::index {

void KeyGroup::sort_integers() {
  if (std::ranges::is_sorted(integers_, {}, &Integer::number)) return;
  const std::int64_t lowest = std::ranges::min(integers_, {}, &Integer::number).number;
  base::radix_sort(std::span(integers_), [lowest](const Integer& entry) {
    return static_cast<std::uint64_t>(entry.number) - static_cast<std::uint64_t>(lowest);
  });
}

void KeyGroup::write_integers(const std::string& head, IndexFileWriter& writer) {
  sort_integers();
  std::string key = head;
  for (std::size_t i = 0; i < integers_.size(); ++i) {
    if (i > 0 && integers_[i].number == integers_[i - 1].number) {
      writer.repeat_key(integers_[i].ordinal);
      continue;
    }
    key.resize(head.size());
    table::append_integer_key(key, integers_[i].number);
    writer.append(key, integers_[i].ordinal);
  }
}

// Two very long names of one row can be equal after truncation.
void KeyGroup::order_by_row() {
  std::vector<std::uint32_t> order(ordinals_.size());
  std::iota(order.begin(), order.end(), 0);
  std::ranges::stable_sort(order, {}, [this](std::uint32_t at) { return ordinals_[at]; });
  KeyGroup ordered;
  for (const std::uint32_t at : order) {
    if (ordered.ordinals_.empty() || ordered.ordinals_.back() != ordinals_[at])
      ordered.add(tail_at(at), ordinals_[at]);
  }
  *this = std::move(ordered);
}

// If there are few distinct tails, only those are sorted.
std::vector<std::size_t> KeyGroup::sorted() const {
  const std::size_t distinct_max = std::min<std::size_t>(ordinals_.size() / 8, 4'096);
  table::TextIndex index(distinct_max + 1);
  std::vector<std::vector<std::uint32_t>> equal;
  std::uint32_t number = 0;
  for (std::uint32_t at = 0; at < ordinals_.size(); ++at) {
    if (at == 0 || tail_at(at) != tail_at(at - 1)) {
      number = index.find_or_add(
          table::TextIndex::hash_of(tail_at(at)), static_cast<std::uint32_t>(equal.size()),
          [&](std::uint32_t other) { return tail_at(equal[other].front()) == tail_at(at); });
    }
    if (number == distinct_max)
      return base::order_of_texts(ordinals_.size(), [this](std::size_t i) { return tail_at(i); });
    if (number == equal.size()) equal.emplace_back();
    equal[number].push_back(at);
  }
  std::ranges::sort(equal, {}, [this](const auto& entries) { return tail_at(entries.front()); });
  std::vector<std::size_t> order;
  order.reserve(ordinals_.size());
  for (const auto& entries : equal) order.insert(order.end(), entries.begin(), entries.end());
  return order;
}

void KeyGroup::write(const std::string& head, IndexFileWriter& writer) && {
  if (ordinals_.empty() && are_integers_ordered_) {
    write_integers(head, writer);
    return;
  }
  std::string key;
  for (const Integer& entry : std::exchange(integers_, {})) {
    key.clear();
    table::append_integer_key(key, entry.number);
    add(key, entry.ordinal);
  }
  if (!is_ordered_) order_by_row();
  key = head;
  const std::vector<std::size_t> order = sorted();
  for (std::size_t i = 0; i < order.size(); ++i) {
    constexpr std::size_t kAhead = 8;
    if (i + (2 * kAhead) < order.size()) {
      __builtin_prefetch(&offsets_[order[i + (2 * kAhead)]]);
      __builtin_prefetch(&ordinals_[order[i + kAhead]]);
      __builtin_prefetch(&tails_[offsets_[order[i + kAhead]]]);
    }
    const std::size_t at = order[i];
    if (i > 0 && tail_at(at) == std::string_view(key).substr(head.size())) {
      writer.repeat_key(ordinals_[at]);
      continue;
    }
    key.resize(head.size());
    writer.append(key.append(tail_at(at)), ordinals_[at]);
  }
}

}  // namespace braid::index
