// SPDX-License-Identifier: Apache-2.0
#include "engine/core/leased_roots.h"

#include <utility>

#include "engine/core/graph_core.h"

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

Result<std::optional<Position>> GraphCore::oldest_reader() {
  if (readers_ == nullptr) return std::optional<Position>();
  return readers_->oldest();
}

}  // namespace braid::engine
