// SPDX-License-Identifier: Apache-2.0
#include "engine/core/leased_roots.h"

#include <utility>

#include "engine/core/access/permit.h"
#include "engine/core/graph_core.h"
#include "storage/remote/storage.h"

namespace braid::engine {

Result<LeasedRoots::Pin> LeasedRoots::pin(Position position) {
  {
    const env::Lock lock(mutex_);
    if (pinned_.empty() || position < *pinned_.begin()) BRAID_TRY(leases_.hold(position));
    pinned_.insert(position);
  }
  return Pin(nullptr, [weak = weak_from_this(), position](const void*) {
    if (const auto self = weak.lock()) self->unpin(position);
  });
}

void LeasedRoots::unpin(Position position) {
  const env::Lock lock(mutex_);
  pinned_.erase(pinned_.find(position));
  if (pinned_.empty()) {
    leases_.release();
  } else if (*pinned_.begin() > position) {
    static_cast<void>(leases_.hold(*pinned_.begin()).ok());  // else the older lease stays
  }
}

LeasedRoots::RootPointer LeasedRoots::attach(const RootPointer& root, Pin owner) {
  return {std::make_shared<const std::pair<Pin, RootPointer>>(std::move(owner), root), root.get()};
}

Status GraphCore::start_leasing() {
  if (readers_ == nullptr) return Unit{};
  // Such a handle never follows the log, so it needs its root for as long as it is open.
  if (options_.open.up_to != Position{}) return readers_->hold(options_.open.up_to);
  leased_roots_ = std::make_shared<LeasedRoots>(*readers_);
  readers_->release();
  return Unit{};
}

Result<std::shared_ptr<const manifest::Root>> GraphCore::follow_with_lease() {
  if (leased_roots_ == nullptr) return follow();
  const auto before = roots_.get();
  BRAID_ASSIGN(LeasedRoots::Pin pin, leased_roots_->pin(before->position));
  BRAID_ASSIGN(const auto present, follow());
  if (present->position != before->position) {
    BRAID_ASSIGN(pin, leased_roots_->pin(present->position));
  }
  if (present->layers != before->layers) fragments_->close_unnamed(*present->layers);
  return LeasedRoots::attach(present, std::move(pin));
}

Status GraphCore::catch_up() {
  BRAID_TRY(check_open());
  if (leased_roots_ != nullptr) {
    const auto before = roots_.get();
    const auto present = follow();
    if (present && (*present)->layers != before->layers)
      fragments_->close_unnamed(*(*present)->layers);
    if (present) return Unit{};
  }
  BRAID_TRY(root());  // a cleanup may have deleted what the replay needed
  return Unit{};
}

Status catch_up(const Graph& graph) {
  return Permit(graph).run({need::any_branch()}, [](GraphCore& core) { return core.catch_up(); });
}

Result<std::optional<Position>> GraphCore::oldest_reader() {
  if (readers_ == nullptr) return std::optional<Position>();
  return readers_->oldest();
}

bool GraphCore::is_at(std::string_view path) {
  if (shared_ != nullptr) return env_.files.check_place().ok();
  const auto resolved = env_.files.canonical(path);
  return resolved && *resolved == path_ && env_.files.check_place().ok();
}

bool GraphCore::has_waiting_writer() {
  if (shared_ != nullptr) return shared_->log().has_waiting_writer();
  return !path_.empty() && backend::GraphDirectory(env_, path_).has_waiting_writer();
}

Result<bool> GraphCore::resume_reading() {
  const backend::GraphDirectory directory(env_, path_);
  BRAID_ASSIGN(const backend::FormatStamp stamp, directory.read_format());
  if (stamp.graph != graph_) return false;
  const std::shared_ptr<const manifest::Root> before = roots_.get();
  BRAID_TRY(log_->refresh());
  // A backup may have been restored into the same directory.
  bool has_same_history = false;
  BRAID_TRY(log_->read(before->position, before->position, [&](const log::Record& record) {
    has_same_history = record.hash == before->hash;
    return Status(Unit{});
  }));
  if (!has_same_history) return false;
  // Cleanup may have deleted mapped files; their space is freed only when this core is closed.
  BRAID_ASSIGN(const auto current, root());
  return current->layers == before->layers;
}

}  // namespace braid::engine
