// SPDX-License-Identifier: Apache-2.0
// How the edges of one node, in one direction, differ from those in a FragmentTopology. An edit
// toggles an entry: it removes the entry if the list has it, and otherwise adds it. Edits are kept
// in sorted runs of doubling size that later versions share, so an edit does not cost the degree.
// Layer: index. Threads: immutable to its users; any thread.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <vector>

#include "base/env/cache_charge.h"
#include "base/env/cache_memory.h"
#include "base/env/mutex.h"
#include "storage/index/fragment_topology.h"

namespace braid::index {

struct Neighbor {
  RowNumber node = table::kNoRow;
  RowNumber edge = table::kNoRow;
  friend auto operator<=>(const Neighbor&, const Neighbor&) = default;
};

class EdgeEdits {
 public:
  using Range = FragmentTopology::Range;

  /// `earlier` may be null. `toggled` ascends, and changes the degree by `growth`.
  EdgeEdits(const EdgeEdits* earlier, std::vector<Neighbor> toggled, std::int64_t growth);

  /// The degree, less that in the fragments.
  std::int64_t growth() const { return growth_; }
  /// Whether an edit concerns an edge to this node.
  bool mentions(RowNumber other) const;

  /// The edited list. `stored`: all of the node's edges in the fragments. It is built once.
  const Range& list(const Range& stored) const;
  /// Null until list() has been called.
  const Range* built_list() const {
    return is_built_.load(std::memory_order_acquire) ? &list_ : nullptr;
  }
  /// The edges to `other`, or all if that is kNoRow, given those in the fragments. The result
  /// points into `buffer`, and `stored` may too.
  Range apply(const Range& stored, RowNumber other, std::vector<RowNumber>& buffer) const;

 private:
  struct Run {
    std::vector<Neighbor> toggled;
    /// At least twice as large.
    std::shared_ptr<const Run> older;
    env::CacheCharge charge;
  };

  template <class Buffer>
  Range apply_into(const Range& stored, RowNumber other, Buffer& buffer) const;

  std::int64_t growth_;
  /// Set after `list_` and its memory, which are written once under the mutex.
  mutable std::atomic<bool> is_built_{false};
  mutable Range list_;
  mutable env::LargeVector<RowNumber> memory_;
  mutable env::CacheCharge charge_{sizeof(EdgeEdits) + env::CacheCharge::kOverheadBytes};
  std::shared_ptr<const Run> runs_;
  mutable env::Mutex mutex_;
};

}  // namespace braid::index
