// SPDX-License-Identifier: Apache-2.0
#include "query/gds/catalog.h"

namespace braid::gds {

Projection::Pointer Catalog::find(const Key& key) const {
  const env::Lock lock(mutex_);
  const auto found = entries_.find(key);
  return found == entries_.end() ? nullptr : found->second;
}

Catalog::Entries Catalog::of_actor(const std::string& actor) const {
  const env::Lock lock(mutex_);
  Entries own;
  for (auto at = entries_.lower_bound({{actor}, {}});
       at != entries_.end() && at->first.first.actor == actor; ++at)
    own.insert(*at);
  return own;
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
