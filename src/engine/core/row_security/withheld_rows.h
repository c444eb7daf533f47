// SPDX-License-Identifier: Apache-2.0
// A row that passes the rules in a past commit, or on a branch, is *withheld* there if its latest
// version fails them. That is its version on `main`, or the last one before `main` deleted it. For
// a row that `main` did not have at the fork, the branches of the image's lineage count too.
//
// The withheld rows of an image are derived from those of another one. Only the rows that were
// written between the two images, or on those branches meanwhile, are tested again.
// Layer: core. Threads: any.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "base/env/cache.h"
#include "engine/core/row_security/judged_versions.h"

namespace braid::engine {

class WithheldRows {
 public:
  /// See RowFilter::for_image(). The result stays the same object while the rows do.
  std::shared_ptr<const table::RowFilter> filter_for(const CallerRules& rules,
                                                     const table::Image& image, Position head);
  /// See RowFilter::withholds().
  Result<bool> would_withhold(const CallerRules& rules, const table::Image& image, TableId table,
                              std::string_view id);

  struct State;

 private:
  void remember(std::string key, const std::shared_ptr<const State>& state);

  /// Each under its lineage and head. The last one of a lineage is also under the lineage alone.
  env::Cache<std::string, std::shared_ptr<const State>> states_;
};

}  // namespace braid::engine
