// SPDX-License-Identifier: Apache-2.0
// Keeps the last few versions of each view for each branch, and finds the one from which the view
// of an image is derived with the least work.
//
// The most recently used branch of each view always stays. The others share a memory budget, in
// which data that several of them refer to counts once. Views that differ only in their name count
// as one view here. A named view is dropped with the last unnamed one of its origin. Layer: exec.
// Threads: any.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "base/env/mutex.h"
#include "storage/table/table_version.h"

namespace braid::exec {

class ViewCache {
 public:
  using Lineage = std::span<const table::LineageStep>;

  /// Determines the type of a view.
  enum class Kind : std::uint8_t {
    kFragmentRows,
    kTopologyBase,
    kRows,
    kTopology,
    kVisibleRows,
    // Those of schemaless/derived_views.h.
    kLabelledRows,
    kSelectedEdges,
    kValueIndex,
    kLabelSample,
    kIntegerIds
  };
  struct Key {
    Kind kind = Kind::kRows;
    TableId table;
    /// The row filter of kVisibleRows, which the view keeps alive.
    const void* filter = nullptr;
    /// Tells the derived views of one kind apart.
    std::string name = {};
    friend auto operator<=>(const Key&, const Key&) = default;
  };

  struct Version {
    std::shared_ptr<const void> view = nullptr;
    /// A view is derived only from one with the same origin.
    base::Hash128 origin = {};
    /// The last write that it contains.
    Position written_at = {};
    /// The part that depends only on fragments, and the size of the rest.
    const void* base = nullptr;
    std::size_t base_bytes = 0;
    std::size_t delta_bytes = 0;
  };

  struct Ancestor {
    /// Null if there is none.
    std::shared_ptr<const void> view = nullptr;
    /// The view is right for the image's history up to here.
    Position shared = {};
    /// Whether it was cached for the image's own branch, and whether a later image of that was.
    bool is_own = false;
    bool has_later = false;
    /// How much of its delta came from other branches.
    std::size_t inherited_bytes = 0;
  };

  /// The budget is `bytes_max`, or twice the size of the views that always stay if that is more.
  explicit ViewCache(std::size_t bytes_max) : bytes_max_(bytes_max) {}

  /// The first step that has history of its own. An image is cached under its branch.
  static std::size_t own_step(Lineage lineage);

  Ancestor find(const Key& key, const base::Hash128& origin, Lineage lineage)
      BRAID_EXCLUDES(mutex_);
  /// Of all branches, the most recently used first.
  std::vector<Version> versions(const Key& key) const BRAID_EXCLUDES(mutex_);
  /// Returns whether views were evicted for lack of memory.
  bool add(const Key& key, Lineage lineage, Version version, const Ancestor& ancestor)
      BRAID_EXCLUDES(mutex_);
  void erase(BranchIncarnation branch) BRAID_EXCLUDES(mutex_);
  void clear() BRAID_EXCLUDES(mutex_);

 private:
  struct Entry {
    Version version;
    std::vector<table::LineageStep> lineage;
    std::size_t inherited_bytes = 0;
    std::uint64_t last_use = 0;
  };
  /// The versions of one view on one branch. Never empty.
  using Entries = std::vector<Entry>;
  using Branches = std::map<std::pair<BranchIncarnation, Key>, Entries>;

  // These move entries to `dropped`, so that they are freed outside the lock.
  static void drop_old_versions(Entries& entries, Entries& dropped);
  void drop_orphans(Entries& dropped) BRAID_REQUIRES(mutex_);
  bool evict(Entries& dropped) BRAID_REQUIRES(mutex_);

  const std::size_t bytes_max_;
  mutable env::Mutex mutex_;
  Branches branches_ BRAID_GUARDED_BY(mutex_);
  std::uint64_t uses_ BRAID_GUARDED_BY(mutex_) = 0;
  /// Since the last evict().
  std::size_t added_bytes_ BRAID_GUARDED_BY(mutex_) = 0;
};

}  // namespace braid::exec
