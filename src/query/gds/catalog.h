// SPDX-License-Identifier: Apache-2.0
// The projections of an open graph, by owner and name. They exist only in memory.
// Layer: gds. Threads: any.
#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "base/env/mutex.h"
#include "query/gds/projection.h"

namespace braid::gds {

/// Applications use fixed names, so two actors, or one actor on two branches, share no projection.
struct Owner {
  std::string actor;
  /// Unset at a past commit, which `commit` then names.
  std::optional<BranchIncarnation> branch = {};
  std::string commit = {};
  friend auto operator<=>(const Owner&, const Owner&) = default;
};

class Catalog {
 public:
  using Key = std::pair<Owner, std::string>;
  using Entries = std::map<Key, Projection::Pointer>;
  struct Edit {
    Key key;
    /// Takes and returns null for a name without a projection. It must not block.
    std::function<Result<Projection::Pointer>(const Projection::Pointer&)> change;
    bool is_creation = false;
  };

  /// Unused for this long, a projection ends.
  static constexpr std::int64_t kLifeNs = 24 * 3'600'000'000'000;
  /// Unused for this long, it gives way to that of another actor.
  static constexpr std::int64_t kIdleNs = 600'000'000'000;

  /// An actor's request for memory beyond the quota.
  struct Demand {
    std::string actor;
    /// What the actor would hold besides its published projections.
    std::uint64_t staged_bytes = 0;
    std::uint64_t missing_bytes = 0;
    std::uint64_t quota_bytes = 0;
    std::int64_t now_ns = 0;
  };
  // The quota is that of the process, so these two cover the catalogs of all graphs.
  static void drop_expired(std::int64_t now_ns);
  /// Drops projections of other actors, the least recently used first: idle ones, and those of an
  /// actor above an equal share of the quota if the demand stays within that share. Returns false,
  /// and drops none, if that would not free enough.
  static bool make_room(const Demand& demand);

  Catalog();
  ~Catalog();
  Catalog(const Catalog&) = delete;
  Catalog& operator=(const Catalog&) = delete;

  Projection::Pointer find(const Key& key) const;
  Entries entries() const;
  /// Makes all edits or none. If `is_trial`, it only returns the outcome.
  Status apply(std::span<const Edit> edits, bool is_trial);
  void drop_if(const std::function<bool(const Key&, const Projection&)>& is_dropped);
  /// Drops all projections that are older than this erasure, and refuses such ones from now on.
  void note_erasure(Position erased_at);

 private:
  mutable env::Mutex mutex_;
  Entries entries_ BRAID_GUARDED_BY(mutex_);
  std::atomic<Position> erased_at_{Position{}};
};

/// What the caller of one statement sees of a catalog.
struct Scope {
  std::shared_ptr<Catalog> catalog;
  Owner owner;
  /// The digest of its row rules. A projection that was made under other rules is dropped.
  std::string rules;
  /// The latest erasure in the statement's snapshot.
  Position erased_at;
  /// The id of the commit that the statement reads, or null in an empty graph.
  std::function<Result<Value>()> commit;
  /// As a client names it.
  std::string database;
  std::function<bool(std::string_view)> is_own_database;
  /// At a past commit, the history that its projections end with.
  Lineage lineage = {};
  /// Whether the caller may list and drop the projections of other actors.
  std::function<Result<bool>()> is_administrator = {};
  /// The name of an owner's branch or commit as a database. Nothing unless the caller may read it.
  std::function<Result<std::optional<std::string>>(const Owner&)> database_of = {};
  /// RowFilter::last_withheld() of the statement's snapshot.
  Position last_withheld = {};
};

}  // namespace braid::gds
