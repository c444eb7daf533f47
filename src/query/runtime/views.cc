// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/views.h"

#include <algorithm>

#include "storage/index/shared_topology.h"

namespace braid::exec {
namespace {

// A patch may have one edge in this many. More would cost as much as building the arrays, or as
// unpacking them from a file.
constexpr std::uint64_t kEdgesPerPatchedEdge = 32;
constexpr std::uint64_t kStoredEdgesPerPatchedEdge = 256;
constexpr std::size_t kPatchCandidatesMax = 4;

}  // namespace

Views::Views(env::Workers* workers)
    : cache_(16 * env::CachePool::of_process().stream_bytes(),
             [this] { forget_images(); }),  // they may hold the evicted views
      workers_(workers) {}

// Mostly the hash table of ids.
std::size_t Views::bytes_of(const table::FragmentRows& rows) {
  return std::size_t{13} * rows.end();
}

void Views::add(const ViewCache::Key& key, const table::Image& image, ViewCache::Version version,
                const ViewCache::Ancestor& ancestor) {
  cache_.add(key, image.lineage(), std::move(version), ancestor);
}

void Views::forget_images() {
  decltype(images_) forgotten;
  const env::Lock lock(mutex_);
  forgotten.swap(images_);
}

Result<std::shared_ptr<const table::FragmentRows>> Views::fragment_rows(
    const table::Image& image, TableId table, const table::MayGoOn& may_go_on) {
  const ViewCache::Key key{ViewCache::Kind::kFragmentRows, table};
  BRAID_ASSIGN(const base::Hash128 identity, table::fragments_identity(image, table));
  for (const ViewCache::Version& cached : cache_.versions(key)) {
    if (cached.origin == identity)
      return std::static_pointer_cast<const table::FragmentRows>(cached.view);
  }
  BRAID_ASSIGN(auto made, table::FragmentRows::of(image.whole(), table, may_go_on));
  add(key, image, {made, identity, {}, made.get(), bytes_of(*made)});
  const env::Lock lock(mutex_);
  ++made_;
  return made;
}

Result<index::Topology::Pointer> Views::new_topology(const table::Image& image,
                                                     const schema::EdgeType& edge,
                                                     const index::Topology::Tables& tables,
                                                     const table::MayGoOn& may_go_on) {
  const ViewCache::Key key{ViewCache::Kind::kTopologyBase, edge.id};
  const base::Hash128 origin{image.erased_at().value, 0};
  const index::EdgeTables<table::FragmentRows> rows{tables.edges->base(), tables.sources->base(),
                                                    tables.targets->base()};
  using Base = std::shared_ptr<const index::TopologyBase>;
  const auto build_on = [&](const Base& arrays, const index::TopologyPatch& patch) {
    add(key, image, {arrays, origin, {}, arrays.get(), arrays->memory_bytes()});
    return index::Topology::of(arrays, patch, tables, may_go_on);
  };
  std::vector<Base> candidates;
  for (const ViewCache::Version& cached : cache_.versions(key)) {
    if (cached.origin != origin) continue;
    Base arrays = std::static_pointer_cast<const index::TopologyBase>(cached.view);
    if (arrays->rows == rows) return build_on(arrays, {{}, arrays->lists->unresolved()});
    if (candidates.size() < kPatchCandidatesMax && std::ranges::count(candidates, arrays) == 0)
      candidates.push_back(std::move(arrays));
  }
  const bool is_stored = !candidates.empty() && index::FragmentTopology::is_stored(image, edge);
  const std::uint64_t edges_max =
      rows.edges->end() / (is_stored ? kStoredEdgesPerPatchedEdge : kEdgesPerPatchedEdge);
  for (const Base& arrays : candidates) {
    if (is_stored && !arrays->lists->is_unpacked()) continue;
    if (arrays->lists->needs_back_end()) continue;  // a cleanup may delete another image's files
    BRAID_TRY(may_go_on());
    // An error concerns the files of another image.
    const auto patch = index::TopologyPatch::of(*arrays, rows, edges_max);
    if (patch && *patch) return build_on(arrays, **patch);
  }
  BRAID_ASSIGN(const auto core, index::patch_core(image, edge, rows.edges->end() / 8, may_go_on));
  if (core) return build_on(core->base, core->patch);
  BRAID_ASSIGN(const auto lists, index::FragmentTopology::of(image, rows.edges, rows.sources,
                                                             rows.targets, may_go_on));
  {
    const env::Lock lock(mutex_);
    ++made_;
  }
  return build_on(std::make_shared<const index::TopologyBase>(index::TopologyBase{lists, rows}),
                  {{}, lists->unresolved()});
}

std::shared_ptr<ImageViews> Views::of_image(const ImageKey& key) {
  const env::Lock lock(mutex_);
  const auto found = std::find_if(images_.begin(), images_.end(),
                                  [&](const auto& image) { return image.first == key; });
  if (found != images_.end()) {
    images_.splice(images_.begin(), images_, found);
  } else {
    images_.emplace_front(key, std::make_shared<ImageViews>(*this));
    std::size_t of_branch = 0;
    images_.remove_if([&](const auto& image) {
      const auto& lineage = image.first.lineage;
      return !lineage.empty() && !key.lineage.empty() &&
             lineage.front().first == key.lineage.front().first &&
             ++of_branch > kImagesPerBranchMax;
    });
    if (images_.size() > kImagesMax) images_.pop_back();
  }
  return images_.front().second;
}

void Views::note_failure(const Error& error) {
  // The views keep the error of a column that could not be downloaded, too.
  if (error.code() != ErrorCode::corrupt && error.detail("batch") == nullptr) return;
  std::vector<std::weak_ptr<ImageViews>> known;
  {
    const env::Lock lock(mutex_);
    for (const auto& [key, image] : images_) known.push_back(image);
  }
  cache_.clear();
  forget_images();
  for (const std::weak_ptr<ImageViews>& each : known) {
    if (const std::shared_ptr<ImageViews> in_use = each.lock()) in_use->release_idle();
  }
}

void ImageViews::release_idle() {
  // A statement keeps each view by whose numbers it has read, and a topology keeps its rows.
  const auto release = [](auto& visible, auto& whole) {
    const int own = visible == whole ? 2 : 1;
    if (visible.use_count() > own || whole.use_count() > own) return;
    visible.reset();
    whole.reset();
  };
  const env::Lock lock(mutex_);
  for (auto& [table, views] : tables_) release(views.topology, views.all_edges);
  for (auto& [table, views] : tables_) {
    if (views.topology == nullptr && views.all_edges == nullptr)
      release(views.rows, views.all_rows);
  }
}

std::uint64_t Views::made() const {
  const env::Lock lock(mutex_);
  return made_;
}

double Views::count_look_ups(TableId table, double count) {
  const env::Lock lock(work_mutex_);
  return demands_[table].look_ups += count;
}

bool Views::build_beside(TableId table, std::function<void()> work) {
  const env::Lock lock(work_mutex_);
  if (workers_ != nullptr && job_ == nullptr && !is_stopped_)
    env::completes([this]() BRAID_NO_THREAD_ANALYSIS {
      job_ = workers_->start("views", [this] { return step(); });
    });
  if (workers_ == nullptr || (job_ == nullptr && !is_stopped_)) {
    demands_.erase(table);
    return false;
  }
  if (is_stopped_ || std::exchange(demands_[table].is_queued, true)) return true;
  work_.emplace_back(table, std::move(work));
  job_->wake();
  return true;
}

Status Views::may_go_on() const {
  const env::Lock lock(work_mutex_);
  if (!is_stopped_) return Unit{};
  return Error(ErrorCode::cancelled, "nobody waits for this any more");
}

env::NextStep Views::step() {
  TableId table;
  std::function<void()> work;
  {
    const env::Lock lock(work_mutex_);
    if (work_.empty()) return env::NextStep::when_woken();
    std::tie(table, work) = std::move(work_.front());
    work_.pop_front();
  }
  env::completes(std::exchange(work, nullptr));  // queries go on without the view
  const env::Lock lock(work_mutex_);
  demands_.erase(table);
  return env::NextStep::now();
}

void Views::stop() {
  decltype(work_) forgotten;
  std::unique_ptr<env::Job> job;
  {
    const env::Lock lock(work_mutex_);
    is_stopped_ = true;
    forgotten.swap(work_);
    job = std::move(job_);
  }
  if (job != nullptr) job->stop();
}

}  // namespace braid::exec
