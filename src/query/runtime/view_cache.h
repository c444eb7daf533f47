// SPDX-License-Identifier: Apache-2.0
// Keeps the last few versions of each view for each branch, and finds the one from which the view
// of an image is derived with the least work.
//
// All that a view holds for unflushed rows must have an env::CacheCharge, because versions and
// branches share it in ways that the cache cannot see. Large arrays of fragments are in
// env::CacheMemory, which overflows to disk, so those of the most recently used branch of each view
// may have any size. The other branches share an allowance, in which common data counts once. Views
// that differ only in their name count as one view here. A named view is dropped with the last
// unnamed one of its origin. Layer: exec.
// Threads: any.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "base/env/cache.h"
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
    kIntegerIds,
    kRowCensus,
    kNegativeRows,
    kEdgeCensus
  };
  struct Key {
    Kind kind = Kind::kRows;
    TableId table;
    /// The row filter of kVisibleRows, which the view keeps alive, or that of a census.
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

  /// The allowance is `bytes_max`, or twice the size of the most recently used views if that is
  /// more.
  explicit ViewCache(std::size_t bytes_max, std::function<void()> on_eviction = nullptr)
      : bytes_max_(bytes_max),
        branches_({.on_eviction = std::move(on_eviction), .holds_charges = true}) {}

  /// The first step that has history of its own. An image is cached under its branch.
  static std::size_t own_step(Lineage lineage);

  Ancestor find(const Key& key, const base::Hash128& origin, Lineage lineage);
  /// Of all branches, the most recently used first.
  std::vector<Version> versions(const Key& key);
  void add(const Key& key, Lineage lineage, Version version, const Ancestor& ancestor);
  void erase(BranchIncarnation branch);
  void clear();

 private:
  struct Entry {
    Version version;
    std::vector<table::LineageStep> lineage;
    std::size_t inherited_bytes = 0;
    std::uint64_t last_use = 0;
  };
  /// The versions of one view on one branch. Never empty.
  using Entries = std::vector<Entry>;
  using Branches = env::Cache<std::pair<BranchIncarnation, Key>, Entries>;

  static env::CacheCost cost_of(const Key& key, const Entries& entries);
  // These move entries to `dropped`, so that they are freed outside the lock.
  static void drop_old_versions(Entries& entries, Entries& dropped);
  static void drop_orphans(Branches::Access& branches, Entries& dropped);
  bool evict(Branches::Access& branches, Entries& dropped);

  const std::size_t bytes_max_;
  /// Access to it also guards the members below.
  Branches branches_;
  std::uint64_t uses_ = 0;
  /// Since the last evict().
  std::size_t added_bytes_ = 0;
};

}  // namespace braid::exec
