// SPDX-License-Identifier: Apache-2.0
// What queries work out of tables, kept for those that come after: numbered rows and topologies.
// The views of an image (ImageViews) are derived from those of an earlier image, at the cost of the
// rows that changed in between (view_cache.h). All of it may be forgotten at any time.
//
// What one query needs as a whole, it makes itself. What only many queries gain by is made beside
// them: none of them waits, they look up single rows until it is there.
// Layer: exec. Threads: any.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "base/env/mutex.h"
#include "base/env/worker.h"
#include "braid/result.h"
#include "query/runtime/view_cache.h"
#include "storage/index/topology.h"
#include "storage/table/numbered_rows.h"

namespace braid::exec {

class DerivedViews;
class Views;

/// Rows and edges that a plan looks up one by one. Where queries ask for many, one after the other,
/// it is better to have all of them at hand.
struct LookUps {
  /// Of nodes or of edges.
  TableId table;
  /// About how many a run of the plan makes.
  double count = 0;
  /// About how many take as long as it takes to number the table.
  double worth = 0;
  /// Each may wait for a back end several times, or open many files, which takes longer than
  /// opening a stored view.
  bool are_slow = false;
};

class ImageViews : public std::enable_shared_from_this<ImageViews> {
 public:
  /// `views` outlives it.
  explicit ImageViews(Views& views) : views_(views) {}

  // `image` is the same each time. `may_go_on`: asked now and then; an error of it ends the work.
  Result<std::shared_ptr<const table::NumberedRows>> rows(const table::Image& image, TableId table,
                                                          const table::MayGoOn& may_go_on)
      BRAID_EXCLUDES(mutex_);
  Result<std::shared_ptr<const index::Topology>> topology(const table::Image& image,
                                                          const schema::EdgeType& edge,
                                                          const std::function<Status()>& may_go_on)
      BRAID_EXCLUDES(mutex_);
  /// What rows() or topology() has already built; otherwise nullptr.
  std::shared_ptr<const table::NumberedRows> cached_rows(TableId table) BRAID_EXCLUDES(mutex_) {
    return get(table, &TableViews::rows);
  }
  std::shared_ptr<const index::Topology> cached_topology(TableId table) BRAID_EXCLUDES(mutex_) {
    return get(table, &TableViews::topology);
  }
  /// The same two with the hidden rows.
  table::NumberedRows::Pointer cached_whole_rows(TableId table) BRAID_EXCLUDES(mutex_) {
    return get(table, &TableViews::all_rows);
  }
  index::Topology::Pointer cached_whole_topology(TableId table) BRAID_EXCLUDES(mutex_) {
    return get(table, &TableViews::all_edges);
  }
  /// The number of rows in this image or its nearest cached ancestor, including hidden ones.
  std::optional<std::uint64_t> known_row_count(const table::Image& image, TableId table)
      BRAID_EXCLUDES(mutex_);
  /// Counts these look-ups, and says whether the table, of edges their topology, is to be used as a
  /// whole: it is at hand or can be derived, or they alone are worth it. When those of many queries
  /// are, it is made beside them. `keeps_image`: see runtime::Source.
  bool are_many(const LookUps& look_ups, const table::Image& image,
                const std::shared_ptr<const void>& keeps_image) BRAID_EXCLUDES(mutex_);
  /// Has the table, of edges their topology, made beside the queries; false if nobody can.
  bool make_beside(TableId table, const table::Image& image,
                   const std::shared_ptr<const void>& keeps_image) BRAID_EXCLUDES(mutex_);

  /// Forgets the views that no statement is using, so that their files can be closed.
  void release_idle() BRAID_EXCLUDES(mutex_);

  /// The tables for which are_many() would have called make_beside(), but could not keep the image.
  std::vector<TableId> overdue() BRAID_EXCLUDES(mutex_);

  /// By default, a write that uses the view of an edge table has read the visibility of all nodes.
  /// After this call, the caller must record it (ReadSet::report_visibility()).
  void defer_visibility_reads() { defers_visibility_reads_ = true; }
  /// The views of the same image under a row filter.
  std::shared_ptr<ImageViews> restricted(const std::shared_ptr<const table::RowFilter>& filter)
      BRAID_EXCLUDES(mutex_);

 private:
  friend class DerivedViews;
  using BuildView = std::function<Status(ImageViews&, const table::Image&)>;

  /// Null until they are asked for.
  struct TableViews {
    table::NumberedRows::Pointer rows;
    index::Topology::Pointer topology;
    /// The same, including hidden rows.
    table::NumberedRows::Pointer all_rows;
    index::Topology::Pointer all_edges;
    /// Of statements that cannot build in the background.
    double look_ups = 0;
    bool is_overdue = false;
  };

  template <class View>
  View get(TableId table, View TableViews::* member) BRAID_EXCLUDES(mutex_) {
    const env::Lock lock(mutex_);
    const auto found = tables_.find(table);
    return found == tables_.end() ? nullptr : found->second.*member;
  }
  /// Returns the view of another thread, if that came first.
  template <class View>
  View keep(TableId table, View TableViews::* member, View made) BRAID_EXCLUDES(mutex_) {
    const env::Lock lock(mutex_);
    View& kept = tables_[table].*member;
    if (kept == nullptr) kept = std::move(made);
    return kept;
  }

  /// table::origin_of() all tables that the view depends on.
  static Result<base::Hash128> origin(const table::Image& image, const ViewCache::Key& key);
  Result<ViewCache::Ancestor> ancestor(const table::Image& image, const ViewCache::Key& key,
                                       const base::Hash128& wanted, const BuildView& build);
  Result<table::NumberedRows::Pointer> all_rows(const table::Image& image, TableId table,
                                                const table::MayGoOn& may_go_on);
  Result<index::Topology::Pointer> all_edges(const table::Image& image,
                                             const schema::EdgeType& edge,
                                             const table::MayGoOn& may_go_on);
  Result<table::NumberedRows::Pointer> visible_rows(const table::Image& image, TableId table,
                                                    const table::MayGoOn& may_go_on);
  /// Null unless using a view adds whole tables to a read set.
  table::VisibilityReads* visibility_reads(const table::Image& image) const {
    return defers_visibility_reads_ ? nullptr : image.visibility_reads();
  }
  bool is_derivable(const LookUps& look_ups, const table::Image& image);
  bool is_quick_to_open(const LookUps& look_ups, const table::Image& image);

  Views& views_;
  /// The number of forks between these views and those that a statement asked for.
  int forks_up_ = 0;
  bool defers_visibility_reads_ = false;
  env::Mutex mutex_;
  /// The most recently used first.
  std::list<std::pair<std::shared_ptr<const table::RowFilter>, std::shared_ptr<ImageViews>>>
      restricted_ BRAID_GUARDED_BY(mutex_);
  std::map<TableId, TableViews> tables_ BRAID_GUARDED_BY(mutex_);
  /// The cache owns them, so that their memory is bounded.
  std::map<ViewCache::Key, std::weak_ptr<const void>> derived_ BRAID_GUARDED_BY(mutex_);
};

class Views {
 public:
  /// How many ImageViews are kept, in all and for one branch. They save searching the cache.
  static constexpr std::size_t kImagesMax = 32;
  static constexpr std::size_t kImagesPerBranchMax = 4;

  /// `workers`: for what is made beside the queries; nullptr: there is none of that.
  explicit Views(env::Workers* workers = nullptr);
  ~Views() { stop(); }
  Views(const Views&) = delete;
  Views& operator=(const Views&) = delete;

  /// Images with equal ones are the same, and number their rows alike.
  struct ImageKey {
    /// Branches, and up to where each is shown.
    std::vector<std::pair<BranchIncarnation, Position>> lineage;
    /// A fold changes the fragments of an image and not what it shows. Kept, so that its address
    /// becomes no other's.
    std::shared_ptr<const table::Layers> layers;
    friend bool operator==(const ImageKey&, const ImageKey&) = default;
  };
  std::shared_ptr<ImageViews> of_image(const ImageKey& key) BRAID_EXCLUDES(mutex_);

  /// After `corrupt` all is made anew for later images: what is kept may rest on a damaged file,
  /// which somebody is about to replace.
  void note_failure(const Error& error) BRAID_EXCLUDES(mutex_);

  /// Frees the views of a branch that will not be read again.
  void forget(BranchIncarnation branch) { cache_.erase(branch); }

  /// `cancelled` after stop(): for long work beside the queries.
  Status may_go_on() const BRAID_EXCLUDES(work_mutex_);
  /// Waits for the work that is under way, which soon ends; forgets the rest and what comes
  /// later.
  void stop() BRAID_EXCLUDES(work_mutex_);

  /// How often the rows or the topology of fragments were made, not found.
  std::uint64_t made() const BRAID_EXCLUDES(mutex_);

 private:
  friend class DerivedViews;
  friend class ImageViews;

  /// The lookups of all images since the table's views were last built in the background.
  struct Demand {
    double look_ups = 0;
    bool is_queued = false;
  };

  struct DerivedDemand {
    /// That statements have done without the view since it was last built.
    double work = 0;
    bool was_built = false;
  };

  static std::size_t bytes_of(const table::FragmentRows& rows);
  void forget_images() BRAID_EXCLUDES(mutex_);
  void add(const ViewCache::Key& key, const table::Image& image, ViewCache::Version version,
           const ViewCache::Ancestor& ancestor = {}) BRAID_EXCLUDES(mutex_);
  Result<std::shared_ptr<const table::FragmentRows>> fragment_rows(const table::Image& image,
                                                                   TableId table,
                                                                   const table::MayGoOn& may_go_on)
      BRAID_EXCLUDES(mutex_);
  /// Patches the arrays of similar fragments if some are cached.
  Result<index::Topology::Pointer> new_topology(const table::Image& image,
                                                const schema::EdgeType& edge,
                                                const index::Topology::Tables& tables,
                                                const table::MayGoOn& may_go_on)
      BRAID_EXCLUDES(mutex_);

  /// Returns the new total.
  double count_look_ups(TableId table, double count) BRAID_EXCLUDES(work_mutex_);
  /// Queues the work unless some is queued for the table; false if there are no workers.
  bool build_beside(TableId table, std::function<void()> work) BRAID_EXCLUDES(work_mutex_);
  /// Does the first piece of what is to be done beside.
  env::NextStep step() BRAID_EXCLUDES(work_mutex_);

  mutable env::Mutex mutex_;
  /// The last used first.
  std::list<std::pair<ImageKey, std::shared_ptr<ImageViews>>> images_ BRAID_GUARDED_BY(mutex_);
  std::uint64_t made_ BRAID_GUARDED_BY(mutex_) = 0;
  /// Its evictions use the members above.
  ViewCache cache_;

  env::Workers* const workers_;
  mutable env::Mutex work_mutex_;
  std::map<TableId, Demand> demands_ BRAID_GUARDED_BY(work_mutex_);
  /// By a hash of the key.
  std::map<std::uint64_t, DerivedDemand> derived_demands_ BRAID_GUARDED_BY(work_mutex_);
  std::deque<std::pair<TableId, std::function<void()>>> work_ BRAID_GUARDED_BY(work_mutex_);
  bool is_stopped_ BRAID_GUARDED_BY(work_mutex_) = false;
  /// Started by the first work.
  std::unique_ptr<env::Job> job_ BRAID_GUARDED_BY(work_mutex_);
};

}  // namespace braid::exec
