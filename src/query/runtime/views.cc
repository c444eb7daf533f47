// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/views.h"

#include <algorithm>

#include "base/util/assert.h"

namespace braid::exec {
namespace {

// How many times faster a view is read from its files than it is built.
constexpr double kStoredViewSpeedup = 32;

// Whether the lookups cost more than unpacking a stored topology and reading the unflushed rows.
bool prefers_stored_topology(const LookUps& look_ups, const table::Image& image) {
  const schema::Schema& schema = image.schema();
  const schema::EdgeType* const edge = schema.edge_type(look_ups.table);
  if (edge == nullptr || look_ups.count * kStoredViewSpeedup < look_ups.worth ||
      !index::FragmentTopology::is_stored(image, *edge))
    return false;
  double entries_left = look_ups.count;
  for (const TableId table : {edge->id, schema.from_type(*edge).id, schema.to_type(*edge).id}) {
    const Status scanned = image.for_each_step(
        table, [&](const table::LineageStep& step, std::size_t, const table::LayersAt&) {
          const std::string prefix = state::row_prefix(table, step.branch);
          return image.view().scan(prefix, prefix, [&](auto, auto) { return --entries_left >= 0; });
        });
    if (!scanned || entries_left < 0) return false;
  }
  return true;
}

}  // namespace

template <class T>
std::shared_ptr<const T> Views::Kept<T>::find(TableId table, const std::string& key) {
  std::list<Entry>& entries = entries_[table];
  const auto found = std::find_if(entries.begin(), entries.end(),
                                  [&key](const Entry& entry) { return entry.first == key; });
  if (found == entries.end()) return nullptr;
  entries.splice(entries.begin(), entries, found);
  return found->second;
}

template <class T>
void Views::Kept<T>::add(TableId table, std::string key, std::shared_ptr<const T> made) {
  if (find(table, key) != nullptr) return;  // two queries made it beside each other
  std::list<Entry>& entries = entries_[table];
  entries.emplace_front(std::move(key), std::move(made));
  if (entries.size() > kVersionsMax) entries.pop_back();
}

Result<std::shared_ptr<const table::FragmentRows>> Views::fragment_rows(
    const table::Image& image, TableId table, const table::MayGoOn& may_go_on) {
  BRAID_ASSIGN(std::string key, table::FragmentRows::signature(image, table));
  {
    const env::Lock lock(mutex_);
    if (auto found = rows_.find(table, key)) return found;
  }
  BRAID_ASSIGN(auto made, table::FragmentRows::of(image.whole(), table, may_go_on));
  const env::Lock lock(mutex_);
  ++made_;
  rows_.add(table, std::move(key), made);
  return made;
}

Result<std::shared_ptr<const index::FragmentTopology>> Views::fragment_topology(
    const table::Image& image, const schema::EdgeType& edge,
    const std::function<Status()>& may_go_on) {
  const schema::Schema& schema = image.schema();
  const TableId tables[] = {edge.id, schema.from_type(edge).id, schema.to_type(edge).id};
  std::string key;
  for (const TableId table : tables) {
    BRAID_ASSIGN(const std::string part, table::FragmentRows::signature(image, table));
    key += part + std::to_string(table.value) + '\n';
  }
  {
    const env::Lock lock(mutex_);
    if (auto found = topologies_.find(edge.id, key)) return found;
  }
  BRAID_ASSIGN(const auto edges, fragment_rows(image, tables[0], may_go_on));
  BRAID_ASSIGN(const auto sources, fragment_rows(image, tables[1], may_go_on));
  BRAID_ASSIGN(const auto targets, fragment_rows(image, tables[2], may_go_on));
  BRAID_ASSIGN(auto made,
               index::FragmentTopology::of(image.whole(), edges, sources, targets, may_go_on));
  const env::Lock lock(mutex_);
  ++made_;
  topologies_.add(edge.id, std::move(key), made);
  return made;
}

std::shared_ptr<ImageViews> Views::of_image(const ImageKey& key) {
  const env::Lock lock(mutex_);
  const auto found = std::find_if(images_.begin(), images_.end(),
                                  [&](const auto& image) { return image.first == key; });
  if (found != images_.end()) {
    images_.splice(images_.begin(), images_, found);
  } else {
    images_.emplace_front(key, std::make_shared<ImageViews>(*this));
    if (images_.size() > kImagesMax) images_.pop_back();
  }
  return images_.front().second;
}

void Views::note_failure(const Error& error) {
  if (error.code() != ErrorCode::corrupt) return;
  const env::Lock lock(mutex_);
  rows_ = {};
  topologies_ = {};
  images_.clear();
}

std::uint64_t Views::made() const {
  const env::Lock lock(mutex_);
  return made_;
}

// Two queries may make the same beside each other; they agree on the numbers (X1), as these follow
// from the image.
Result<std::shared_ptr<const table::NumberedRows>> ImageViews::rows(
    const table::Image& image, TableId table, const table::MayGoOn& may_go_on) {
  {
    const env::Lock lock(mutex_);
    if (const auto found = rows_.find(table); found != rows_.end()) return found->second;
  }
  BRAID_ASSIGN(auto base, views_.fragment_rows(image, table, may_go_on));
  BRAID_ASSIGN(auto made, table::NumberedRows::of(image, table, std::move(base), may_go_on));
  if (image.may_hide(table)) {
    BRAID_ASSIGN(made, visible_rows(image, table, *made, may_go_on));
  }
  const env::Lock lock(mutex_);
  return rows_.emplace(table, std::move(made)).first->second;
}

Result<std::shared_ptr<const index::Topology>> ImageViews::topology(
    const table::Image& image, const schema::EdgeType& edge,
    const std::function<Status()>& may_go_on) {
  {
    const env::Lock lock(mutex_);
    if (const auto found = topologies_.find(edge.id); found != topologies_.end()) {
      return found->second;
    }
  }
  const schema::Schema& schema = image.schema();
  BRAID_ASSIGN(auto base, views_.fragment_topology(image, edge, may_go_on));
  BRAID_ASSIGN(auto edges, rows(image, edge.id, may_go_on));
  BRAID_ASSIGN(const auto sources, rows(image, schema.from_type(edge).id, may_go_on));
  BRAID_ASSIGN(const auto targets, rows(image, schema.to_type(edge).id, may_go_on));
  BRAID_ASSIGN(auto made,
               index::Topology::of(std::move(base), std::move(edges), *sources, *targets));
  const env::Lock lock(mutex_);
  return topologies_.emplace(edge.id, std::move(made)).first->second;
}

std::shared_ptr<const table::NumberedRows> ImageViews::cached_rows(TableId table) {
  const env::Lock lock(mutex_);
  const auto found = rows_.find(table);
  return found == rows_.end() ? nullptr : found->second;
}

std::shared_ptr<const index::Topology> ImageViews::cached_topology(TableId table) {
  const env::Lock lock(mutex_);
  const auto found = topologies_.find(table);
  return found == topologies_.end() ? nullptr : found->second;
}

bool ImageViews::are_many(const LookUps& look_ups, const table::Image& image,
                          const std::shared_ptr<const void>& keeps_image) {
  const TableId table = look_ups.table;
  const bool is_edge = image.schema().edge_type(table) != nullptr;
  bool is_due = false;
  {
    const env::Lock lock(mutex_);
    if (is_edge ? topologies_.contains(table) : rows_.contains(table)) return true;
    double& count = look_ups_[table];
    count += look_ups.count;
    is_due = count >= look_ups.worth;
    if (look_ups.count >= look_ups.worth) return true;
  }
  if (keeps_image != nullptr && prefers_stored_topology(look_ups, image)) return true;
  return is_due && !make_beside(table, image, keeps_image);
}

bool ImageViews::make_beside(TableId table, const table::Image& image,
                             const std::shared_ptr<const void>& keeps_image) {
  if (keeps_image == nullptr) return false;
  {
    const env::Lock lock(mutex_);
    if (!asked_.insert(table).second) return true;
  }
  return views_.do_beside([weak = weak_from_this(), image, keeps_image, table] {
    const std::shared_ptr<ImageViews> views = weak.lock();
    if (views == nullptr) return;  // nobody asks for this image any more
    const schema::EdgeType* const edge = image.schema().edge_type(table);
    const auto may_go_on = [&all = views->views_] { return all.may_go_on(); };
    // Look-ups go on if it fails, and say why if they come to the same place.
    static_cast<void>(edge != nullptr ? views->topology(image, *edge, may_go_on).ok()
                                      : views->rows(image, table, may_go_on).ok());
  });
}

bool Views::do_beside(std::function<void()> work) {
  if (workers_ == nullptr) return false;
  const env::Lock lock(work_mutex_);
  if (is_stopped_) return true;
  work_.push_back(std::move(work));
  if (job_ == nullptr) job_ = workers_->start("views", [this] { return step(); });
  job_->wake();
  return true;
}

Status Views::may_go_on() const {
  const env::Lock lock(work_mutex_);
  if (!is_stopped_) return Unit{};
  return Error(ErrorCode::cancelled, "nobody waits for this any more");
}

env::NextStep Views::step() {
  std::function<void()> work;
  {
    const env::Lock lock(work_mutex_);
    if (work_.empty()) return env::NextStep::when_woken();
    work = std::move(work_.front());
    work_.pop_front();
  }
  work();
  return env::NextStep::now();
}

void Views::stop() {
  std::deque<std::function<void()>> forgotten;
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
