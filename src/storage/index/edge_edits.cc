// SPDX-License-Identifier: Apache-2.0
#include "storage/index/edge_edits.h"

#include <algorithm>
#include <iterator>
#include <span>
#include <utility>

namespace braid::index {
namespace {

std::vector<Neighbor> toggled_once(std::span<const Neighbor> left,
                                   std::span<const Neighbor> right) {
  std::vector<Neighbor> out;
  out.reserve(left.size() + right.size());
  std::set_symmetric_difference(left.begin(), left.end(), right.begin(), right.end(),
                                std::back_inserter(out));
  return out;
}

std::span<const Neighbor> entries_to(std::span<const Neighbor> entries, RowNumber other) {
  if (other == table::kNoRow) return entries;
  return {std::ranges::lower_bound(entries, other, {}, &Neighbor::node),
          std::ranges::upper_bound(entries, other, {}, &Neighbor::node)};
}

}  // namespace

EdgeEdits::EdgeEdits(const EdgeEdits* earlier, std::vector<Neighbor> toggled, std::int64_t growth)
    : growth_(growth + (earlier == nullptr ? 0 : earlier->growth_)) {
  std::shared_ptr<const Run> older = earlier == nullptr ? nullptr : earlier->runs_;
  for (; older != nullptr && older->toggled.size() < 2 * toggled.size(); older = older->older)
    toggled = toggled_once(older->toggled, toggled);
  const auto run = std::make_shared<Run>(Run{std::move(toggled), std::move(older), {}});
  run->charge.resize(sizeof(Run) + (2 * env::CacheCharge::kOverheadBytes) +
                     (sizeof(Neighbor) * run->toggled.capacity()));
  runs_ = run;
}

bool EdgeEdits::mentions(RowNumber other) const {
  for (const Run* run = runs_.get(); run != nullptr; run = run->older.get()) {
    if (!entries_to(run->toggled, other).empty()) return true;
  }
  return false;
}

template <class Buffer>
EdgeEdits::Range EdgeEdits::apply_into(const Range& stored, RowNumber other, Buffer& buffer) const {
  std::vector<Neighbor> toggled;
  for (const Run* run = runs_.get(); run != nullptr; run = run->older.get())
    toggled = toggled_once(toggled, entries_to(run->toggled, other));
  const std::size_t capacity = stored.nodes.size() + toggled.size();
  Buffer out(2 * capacity);
  std::size_t size = 0;
  const auto add = [&](Neighbor entry) {
    out[size] = entry.node;
    out[capacity + size++] = entry.edge;
  };
  auto edit = toggled.begin();
  for (std::size_t i = 0; i < stored.nodes.size(); ++i) {
    const Neighbor entry{stored.nodes[i], stored.edges[i]};
    while (edit != toggled.end() && *edit < entry) add(*edit++);
    if (edit != toggled.end() && *edit == entry) {
      ++edit;
    } else {
      add(entry);
    }
  }
  std::for_each(edit, toggled.end(), add);
  buffer = std::move(out);
  return {std::span(buffer).first(size), std::span(buffer).subspan(capacity, size)};
}

EdgeEdits::Range EdgeEdits::apply(const Range& stored, RowNumber other,
                                  std::vector<RowNumber>& buffer) const {
  return apply_into(stored, other, buffer);
}

const EdgeEdits::Range& EdgeEdits::list(const Range& stored) const {
  const env::Lock lock(mutex_);
  if (is_built_) return list_;
  list_ = apply_into(stored, table::kNoRow, memory_);
  charge_.resize(charge_.bytes() + env::small_block_bytes(sizeof(RowNumber) * memory_.size()));
  is_built_ = true;
  return list_;
}

}  // namespace braid::index
