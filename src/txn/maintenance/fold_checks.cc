// SPDX-License-Identifier: Apache-2.0
// The part of Maintenance::cleanup that checks the files which replace expired history (G7).
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "txn/maintenance/maintenance.h"
#include "txn/maintenance/sweeper.h"

namespace braid::maintenance {
namespace {

/// Each check of shared storage lists it, so fragments are checked together, up to this size.
constexpr std::uint64_t kSharedCheckBytes = std::uint64_t{256} << 20;

/// The fragments and deletion vectors of the last fold up to `position` that ends expired versions.
std::set<std::string> objects_at_floor(const table::Layers::Table& layers, Position position) {
  std::set<std::string> objects;
  Position floor = layers.floor;
  for (const table::Gap& gap : layers.gaps) {
    if (gap.until <= position) floor = gap.until;
  }
  const auto fold = layers.fold_at(floor);
  if (fold == nullptr) return objects;
  for (const table::PinnedFragment& fragment : fold->fragments) {
    objects.insert(fragment.pin->object);
    if (fragment.deletes != nullptr) objects.insert(fragment.deletes->object);
  }
  return objects;
}

}  // namespace

Status Maintenance::check_folds(std::vector<table::Floor>& floors) {
  const auto root = parts_.roots.get();
  const bool is_shared = env::cache_of(parts_.writer.store().env.files) != nullptr;
  // What the new floor takes over from the old one is the only copy of its rows already.
  std::vector<table::PinnedFragment> replacing;
  std::vector<table::PinnedFragment> taken_over;
  ExpectedFiles new_deletes;
  std::uint64_t waiting_bytes = 0;
  const auto check_waiting = [&]() -> Status {
    waiting_bytes = 0;
    Sweeper& sweeper = *parts_.sweeper;
    BRAID_TRY(sweeper.ensure_fragments(*root, std::exchange(replacing, {}), env::Recheck::kAlways));
    BRAID_TRY(sweeper.ensure_files(std::exchange(new_deletes, {}), env::Recheck::kAlways));
    return sweeper.ensure_fragments(*root, std::exchange(taken_over, {}), env::Recheck::kIfChanged);
  };
  for (std::size_t i = 0; i < floors.size(); ++i) {
    const table::Floor& floor = floors[i];
    const auto layers = root->layers->tables().find({floor.table, floor.branch});
    if (layers == root->layers->tables().end()) continue;  // its branch was deleted meanwhile
    const std::set<std::string> old = objects_at_floor(*layers->second, floor.position);
    for (const auto& fold : layers->second->folds) {
      if (fold->up_to != floor.position) continue;
      for (const table::PinnedFragment& fragment : fold->fragments) {
        if (yields()) {
          floors.resize(i);
          return floors.empty() ? Status(Unit{}) : check_waiting();
        }
        const bool is_old = old.contains(fragment.pin->object);
        (is_old ? taken_over : replacing).push_back(fragment);
        if (is_old && fragment.deletes != nullptr && !old.contains(fragment.deletes->object))
          new_deletes.push_back(deletes_file(parts_.sweeper->directory(), *fragment.deletes));
        waiting_bytes += fragment.pin->size_bytes;
        if (!is_shared || waiting_bytes >= kSharedCheckBytes) BRAID_TRY(check_waiting());
      }
    }
  }
  return check_waiting();
}

}  // namespace braid::maintenance
