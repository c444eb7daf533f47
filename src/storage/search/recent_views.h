// SPDX-License-Identifier: Apache-2.0
// The text or vector views that were searched last. A view outlives the rows of its snapshot, so
// that the view of the next snapshot can be derived from it.
// Layer: search. Threads: any.
#pragma once

#include <map>

#include "base/env/cache.h"
#include "storage/search/field.h"

namespace braid::search {

/// `identity` tells the views of one table apart.
template <class Content>
class RecentViews {
 public:
  using View = std::shared_ptr<const Content>;
  using Rows = std::shared_ptr<const table::NumberedRows>;

  struct Nearest {
    /// Null if no view has the same fragments and row rules.
    View view;
    /// The rows that differ from it.
    std::vector<RowNumber> changed = {};
  };

  Nearest nearest(const Rows& rows, std::uint64_t identity) {
    // Indexing one row costs at least as much as finding this many differences.
    constexpr std::size_t kDifferencesPerRow = 256;
    std::vector<View> candidates;
    {
      auto entries = entries_.access();
      for (auto at = entries.begin(); at != entries.end(); ++at) {
        const Entry& entry = at->value;
        if (at->key() != identity || !rows->is_comparable_to(*entry.view->rows)) continue;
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

  /// `source` is the view that it was derived from, or null. `cost` is without that of the rows.
  void add(const Rows& rows, std::uint64_t identity, View view, const View& source,
           env::CacheCost cost) {
    // Of one identity, whose rows are no longer cached or in use.
    constexpr std::size_t kOutdatedViewsMax = 16;
    constexpr std::size_t kViewBytes = 8192;
    cost.bytes += kViewBytes;
    cost.charged_bytes += rows->memory_bytes();
    std::map<std::uint64_t, std::size_t> outdated;
    auto entries = entries_.access();
    entries.erase_if([&](auto& each) {
      Entry& entry = each.value;
      if (entry.view == source) entry.has_successor = true;
      return entry.rows.expired() &&
             (entry.has_successor || ++outdated[each.key()] > kOutdatedViewsMax);
    });
    entries.add(identity, {rows, std::move(view)}, std::move(cost));
  }

  void clear() { entries_.clear(); }

 private:
  struct Entry {
    std::weak_ptr<const table::NumberedRows> rows;
    View view;
    bool has_successor = false;
  };

  env::Cache<std::uint64_t, Entry> entries_{{.holds_charges = true}};
};

}  // namespace braid::search
