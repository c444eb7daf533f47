// SPDX-License-Identifier: Apache-2.0
#include "storage/search/text_view_cache.h"

#include <map>
#include <set>
#include <utility>

namespace braid::search {

TextViewCache::Nearest TextViewCache::nearest(const Rows& rows, const Field& field) {
  // Indexing one row costs at least as much as finding this many differences.
  constexpr std::size_t kDifferencesPerRow = 256;
  std::vector<View> candidates;
  {
    const env::Lock lock(mutex_);
    for (auto entry = entries_.begin(); entry != entries_.end(); ++entry) {
      if (entry->field != field.identity || !rows->is_comparable_to(*entry->view->rows)) continue;
      if (entry->rows.lock() == rows) {
        entries_.splice(entries_.begin(), entries_, entry);
        entry->has_successor = false;
        return {entry->view};
      }
      candidates.push_back(entry->view);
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
  // These limit the views whose rows are no longer cached or in use.
  constexpr std::size_t kOutdatedViewsMax = 16;  // of one field
  constexpr std::size_t kOutdatedBytesMax = std::size_t{256} << 20U;
  std::list<Entry> evicted;  // freed after the lock is released
  const env::Lock lock(mutex_);
  std::map<std::uint64_t, std::size_t> views_by_field;
  // The fields of one snapshot share its rows.
  std::set<std::weak_ptr<const table::NumberedRows>, std::owner_less<>> counted;
  std::size_t bytes = 0;
  for (auto next = entries_.begin(); next != entries_.end();) {
    const auto entry = next++;
    if (entry->view == source) entry->has_successor = true;
    if (!entry->rows.expired()) continue;
    std::size_t& views = views_by_field[entry->field];
    if (!entry->has_successor && views < kOutdatedViewsMax && bytes < kOutdatedBytesMax) {
      views += 1;
      if (counted.insert(entry->rows).second) bytes += entry->view->rows->memory_bytes();
      for (const TextView::Part& part : entry->view->parts) bytes += part.segment->size_bytes();
    } else {
      evicted.splice(evicted.end(), entries_, entry);
    }
  }
  entries_.push_front({field.identity, rows, std::move(view)});
}

void TextViewCache::clear() {
  std::list<Entry> evicted;
  const env::Lock lock(mutex_);
  evicted.swap(entries_);
}

}  // namespace braid::search
