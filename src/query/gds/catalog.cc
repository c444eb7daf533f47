// SPDX-License-Identifier: Apache-2.0
#include "query/gds/catalog.h"

#include <algorithm>
#include <set>

#include "base/env/fork.h"

namespace braid::gds {
namespace {

struct OpenCatalogs {
  /// It is taken before the mutex of a catalog.
  env::Mutex mutex;
  std::set<Catalog*> all BRAID_GUARDED_BY(mutex);
};

struct Tenant {
  Catalog* catalog = nullptr;
  std::string actor;
  Projection::Pointer projection;
  std::int64_t used_ns = 0;
};

}  // namespace

Catalog::Catalog() {
  auto& open = env::per_process<OpenCatalogs>();
  const env::Lock lock(open.mutex);
  open.all.insert(this);
}

Catalog::~Catalog() {
  auto& open = env::per_process<OpenCatalogs>();
  const env::Lock lock(open.mutex);
  open.all.erase(this);
}

void Catalog::drop_expired(std::int64_t now_ns) {
  auto& open = env::per_process<OpenCatalogs>();
  const env::Lock lock(open.mutex);
  for (Catalog* const catalog : open.all) {
    catalog->drop_if([now_ns](const Key&, const Projection& projection) {
      return now_ns - *projection.used_ns >= kLifeNs;
    });
  }
}

bool Catalog::make_room(const Demand& demand) {
  auto& open = env::per_process<OpenCatalogs>();
  const env::Lock lock(open.mutex);
  std::map<std::string, std::uint64_t> held_bytes = {{demand.actor, demand.staged_bytes}};
  std::vector<Tenant> others;
  for (Catalog* const catalog : open.all) {
    for (const auto& [key, projection] : catalog->entries()) {
      held_bytes[key.first.actor] += projection->bytes();
      if (key.first.actor != demand.actor)
        others.push_back({catalog, key.first.actor, projection, *projection->used_ns});
    }
  }
  std::ranges::sort(others, {}, &Tenant::used_ns);
  const std::uint64_t share_bytes = demand.quota_bytes / held_bytes.size();
  const bool is_within_share = held_bytes[demand.actor] <= share_bytes;
  std::map<Catalog*, std::set<const Projection*>> dropped;
  std::uint64_t freed_bytes = 0;
  for (const Tenant& other : others) {
    if (freed_bytes >= demand.missing_bytes) break;
    const bool is_above_share = is_within_share && held_bytes[other.actor] > share_bytes;
    if (!is_above_share && demand.now_ns - other.used_ns < kIdleNs) continue;
    dropped[other.catalog].insert(other.projection.get());
    held_bytes[other.actor] -= other.projection->bytes();
    freed_bytes += other.projection->bytes();
  }
  if (freed_bytes < demand.missing_bytes) return false;
  for (const auto& each : dropped) {
    each.first->drop_if([&each](const Key&, const Projection& projection) {
      return each.second.contains(&projection);
    });
  }
  return true;
}

Projection::Pointer Catalog::find(const Key& key) const {
  const env::Lock lock(mutex_);
  const auto found = entries_.find(key);
  return found == entries_.end() ? nullptr : found->second;
}

Catalog::Entries Catalog::entries() const {
  const env::Lock lock(mutex_);
  return entries_;
}

Status Catalog::apply(std::span<const Edit> edits, bool is_trial) {
  Entries changed;  // the replaced projections are freed after the lock
  const env::Lock lock(mutex_);
  for (const Edit& edit : edits) {
    const auto [place, is_first] = changed.try_emplace(edit.key);
    if (const auto found = entries_.find(edit.key); is_first && found != entries_.end())
      place->second = found->second;
    BRAID_ASSIGN(place->second, edit.change(place->second));
    if (place->second != nullptr && place->second->erased_at < erased_at_.load()) {
      return Error(ErrorCode::history_reclaimed, "rows were erased while the graph was projected")
          .with("remedy", "project it again");
    }
  }
  if (is_trial) return Unit{};
  for (auto& [key, projection] : changed) {
    const auto place = entries_.try_emplace(key).first;
    place->second.swap(projection);
    if (place->second == nullptr) entries_.erase(place);
  }
  return Unit{};
}

void Catalog::drop_if(const std::function<bool(const Key&, const Projection&)>& is_dropped) {
  const env::Lock lock(mutex_);
  std::erase_if(entries_,
                [&](const auto& entry) { return is_dropped(entry.first, *entry.second); });
}

void Catalog::note_erasure(Position erased_at) {
  if (erased_at <= erased_at_.load()) return;
  const env::Lock lock(mutex_);
  std::erase_if(entries_, [&](const auto& entry) { return entry.second->erased_at < erased_at; });
  erased_at_ = std::max(erased_at, erased_at_.load());
}

}  // namespace braid::gds
