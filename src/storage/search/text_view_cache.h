// SPDX-License-Identifier: Apache-2.0
// The text views that were searched last. A view outlives the rows of its snapshot, so that the
// view of the next snapshot can be derived from it.
// Layer: search. Threads: any.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "base/env/cache.h"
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
  Nearest nearest(const Rows& rows, const Field& field);
  /// `source` is the view that it was derived from, or null.
  void add(const Rows& rows, const Field& field, View view, const View& source);
  void clear();

 private:
  struct Entry {
    std::weak_ptr<const table::NumberedRows> rows;
    View view;
    bool has_successor = false;
  };

  /// By Field::identity.
  env::Cache<std::uint64_t, Entry> entries_;
};

}  // namespace braid::search
