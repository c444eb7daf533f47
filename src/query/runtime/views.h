// SPDX-License-Identifier: Apache-2.0
// What queries work out of tables, kept for those that come after: numbered rows and topologies.
// What rests on fragments alone serves every image that has the same ones (Views); the rest serves
// queries of one image (ImageViews). All of it is derived, and may be forgotten at any time.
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
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/env/mutex.h"
#include "base/env/worker.h"
#include "braid/result.h"
#include "storage/index/topology.h"
#include "storage/table/numbered_rows.h"

namespace braid::exec {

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
  std::shared_ptr<const table::NumberedRows> cached_rows(TableId table) BRAID_EXCLUDES(mutex_);
  std::shared_ptr<const index::Topology> cached_topology(TableId table) BRAID_EXCLUDES(mutex_);
  /// Counts these look-ups, and says whether the table, of edges their topology, is to be used as a
  /// whole: it is at hand, or they alone are worth it. When those of many queries are, it is made
  /// beside them. `keeps_image`: see runtime::Source.
  bool are_many(const LookUps& look_ups, const table::Image& image,
                const std::shared_ptr<const void>& keeps_image) BRAID_EXCLUDES(mutex_);
  /// Has the table, of edges their topology, made beside the queries, once; false if nobody can.
  bool make_beside(TableId table, const table::Image& image,
                   const std::shared_ptr<const void>& keeps_image) BRAID_EXCLUDES(mutex_);

  /// The views of the same image under a row filter.
  std::shared_ptr<ImageViews> restricted(const std::shared_ptr<const table::RowFilter>& filter)
      BRAID_EXCLUDES(mutex_);

 private:
  Result<std::shared_ptr<const table::NumberedRows>> visible_rows(const table::Image& image,
                                                                  TableId table,
                                                                  const table::NumberedRows& all,
                                                                  const table::MayGoOn& may_go_on)
      BRAID_EXCLUDES(mutex_);

  Views& views_;
  env::Mutex mutex_;
  /// The most recently used first.
  std::list<std::pair<std::shared_ptr<const table::RowFilter>, std::shared_ptr<ImageViews>>>
      restricted_ BRAID_GUARDED_BY(mutex_);
  std::map<TableId, std::shared_ptr<const table::NumberedRows>> rows_ BRAID_GUARDED_BY(mutex_);
  std::map<TableId, std::shared_ptr<const index::Topology>> topologies_ BRAID_GUARDED_BY(mutex_);
  std::map<TableId, double> look_ups_ BRAID_GUARDED_BY(mutex_);
  /// What is made beside the queries, or was.
  std::set<TableId> asked_ BRAID_GUARDED_BY(mutex_);
};

class Views {
 public:
  /// Of how many sets of fragments of a table is kept what rests on them: branches have their own,
  /// and each load and fold makes another.
  static constexpr std::size_t kVersionsMax = 3;
  /// Of how many images what else was worked out is kept.
  static constexpr std::size_t kImagesMax = 8;

  /// `workers`: for what is made beside the queries; nullptr: there is none of that.
  explicit Views(env::Workers* workers = nullptr) : workers_(workers) {}
  ~Views() { stop(); }
  Views(const Views&) = delete;
  Views& operator=(const Views&) = delete;

  Result<std::shared_ptr<const table::FragmentRows>> fragment_rows(const table::Image& image,
                                                                   TableId table,
                                                                   const table::MayGoOn& may_go_on)
      BRAID_EXCLUDES(mutex_);
  Result<std::shared_ptr<const index::FragmentTopology>> fragment_topology(
      const table::Image& image, const schema::EdgeType& edge,
      const std::function<Status()>& may_go_on) BRAID_EXCLUDES(mutex_);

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

  /// Does the work soon, in another thread, unless stop() comes first; false if nobody will.
  bool do_beside(std::function<void()> work) BRAID_EXCLUDES(work_mutex_);
  /// `cancelled` after stop(): for long work beside the queries.
  Status may_go_on() const BRAID_EXCLUDES(work_mutex_);
  /// Waits for the work that is under way, which soon ends; forgets the rest and what comes
  /// later.
  void stop() BRAID_EXCLUDES(work_mutex_);

  /// How often something was made, not found.
  std::uint64_t made() const BRAID_EXCLUDES(mutex_);

 private:
  /// By table, and by what it was made of; of each table the last used first.
  template <class T>
  class Kept {
   public:
    std::shared_ptr<const T> find(TableId table, const std::string& key);
    void add(TableId table, std::string key, std::shared_ptr<const T> made);

   private:
    using Entry = std::pair<std::string, std::shared_ptr<const T>>;
    std::map<TableId, std::list<Entry>> entries_;
  };

  /// Does the first piece of what is to be done beside.
  env::NextStep step() BRAID_EXCLUDES(work_mutex_);

  mutable env::Mutex mutex_;
  Kept<table::FragmentRows> rows_ BRAID_GUARDED_BY(mutex_);
  Kept<index::FragmentTopology> topologies_ BRAID_GUARDED_BY(mutex_);
  /// The last used first.
  std::list<std::pair<ImageKey, std::shared_ptr<ImageViews>>> images_ BRAID_GUARDED_BY(mutex_);
  std::uint64_t made_ BRAID_GUARDED_BY(mutex_) = 0;

  env::Workers* const workers_;
  mutable env::Mutex work_mutex_;
  std::deque<std::function<void()>> work_ BRAID_GUARDED_BY(work_mutex_);
  bool is_stopped_ BRAID_GUARDED_BY(work_mutex_) = false;
  /// Started by the first work.
  std::unique_ptr<env::Job> job_ BRAID_GUARDED_BY(work_mutex_);
};

}  // namespace braid::exec
