// SPDX-License-Identifier: Apache-2.0
// The text views that were searched last. A view outlives the rows of its snapshot, so that the
// view of the next snapshot can be derived from it.
// Layer: search. Threads: any.
#pragma once

#include <cstdint>
#include <list>
#include <memory>
#include <vector>

#include "base/env/mutex.h"
#include "storage/search/text_view.h"

namespace braid::search {

class TextViewCache {
 public:
  using View = std::shared_ptr<const TextView>;
  using Rows = std::shared_ptr<const table::NumberedRows>;

  struct Nearest {
    /// Null if no view has the same fragments and row rules.
    View view;
    /// The rows that differ from it.
    std::vector<RowNumber> changed = {};
  };
  Nearest nearest(const Rows& rows, const Field& field) BRAID_EXCLUDES(mutex_);
  /// `source` is the view that it was derived from, or null.
  void add(const Rows& rows, const Field& field, View view, const View& source)
      BRAID_EXCLUDES(mutex_);
  void clear() BRAID_EXCLUDES(mutex_);

 private:
  struct Entry {
    std::uint64_t field = 0;
    std::weak_ptr<const table::NumberedRows> rows;
    View view;
    bool has_successor = false;
  };

  env::Mutex mutex_;
  /// The most recently used first.
  std::list<Entry> entries_ BRAID_GUARDED_BY(mutex_);
};

}  // namespace braid::search
