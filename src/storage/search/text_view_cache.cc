// SPDX-License-Identifier: Apache-2.0
#include "storage/search/text_view_cache.h"

#include <map>
#include <utility>

namespace braid::search {

TextViewCache::Nearest TextViewCache::nearest(const Rows& rows, const Field& field) {
  // Indexing one row costs at least as much as finding this many differences.
  constexpr std::size_t kDifferencesPerRow = 256;
  std::vector<View> candidates;
  {
    auto entries = entries_.access();
    for (auto at = entries.begin(); at != entries.end(); ++at) {
      const Entry& entry = at->value;
      if (at->key() != field.identity || !rows->is_comparable_to(*entry.view->rows)) continue;
      if (entry.rows.lock() == rows) {
        entries.use(at).has_successor = false;
        return {entry.view};
      }
      candidates.push_back(entry.view);
    }
  }
  Nearest best;
  std::size_t differences = 0;
  for (View& view : candidates) {
    std::vector<RowNumber> changed = rows->changed_since(*view->rows);
    differences += changed.size();
    if (!best.view || changed.size() < best.changed.size())
      best = {std::move(view), std::move(changed)};
    if (best.changed.size() <= 1 + (differences / kDifferencesPerRow)) break;
  }
  return best;
}

void TextViewCache::add(const Rows& rows, const Field& field, View view, const View& source) {
  // Of one field, whose rows are no longer cached or in use.
  constexpr std::size_t kOutdatedViewsMax = 16;
  constexpr std::size_t kViewBytes = 8192;
  // Views of the same fragments share most of their unflushed rows.
  env::CacheCost cost{kViewBytes, {{rows->base().get(), rows->memory_bytes()}}};
  for (const TextView::Part& part : view->parts) {
    if (part.rows != nullptr)
      cost.shared.emplace_back(part.segment.get(), part.segment->size_bytes());
  }
  std::map<std::uint64_t, std::size_t> outdated;
  auto entries = entries_.access();
  entries.erase_if([&](auto& each) {
    Entry& entry = each.value;
    if (entry.view == source) entry.has_successor = true;
    return entry.rows.expired() &&
           (entry.has_successor || ++outdated[each.key()] > kOutdatedViewsMax);
  });
  entries.add(field.identity, {rows, std::move(view)}, std::move(cost));
}

void TextViewCache::clear() { entries_.clear(); }

}  // namespace braid::search
