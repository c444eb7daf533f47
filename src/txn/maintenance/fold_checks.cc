// SPDX-License-Identifier: Apache-2.0
// The part of Maintenance::cleanup that checks the files which replace expired history (G7).
#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "txn/history/history.h"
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

/// The fragments of bulk writes that have only inserted rows. They replace no other data.
class InsertedFiles {
 public:
  /// Both outlive it.
  InsertedFiles(const table::Layers& layers, const log::CommitLog& log) : log_(log) {
    for (const auto& [key, files] : layers.tables()) {
      for (const table::PinnedFragment& file : files->pinned) pinned_.insert(file.pin->object);
    }
  }

  bool contains(const table::PinnedFragment& file) {
    if (!pinned_.contains(file.pin->object)) return false;
    const auto [known, is_new] = only_inserts_.try_emplace({file.position, file.pin->table}, false);
    if (!is_new) return known->second;
    const auto meta = history::meta_at(log_, file.position);
    known->second =
        meta && std::ranges::all_of(meta->tables, [&](const auto& counts) {
          return counts.table != file.pin->table || counts.updated + counts.removed == 0;
        });
    return known->second;
  }

 private:
  const log::CommitLog& log_;
  std::set<std::string_view> pinned_;
  std::map<std::pair<Position, TableId>, bool> only_inserts_;
};

}  // namespace

Status Maintenance::check_folds(std::vector<table::Floor>& floors) {
  if (floors.empty()) return Unit{};
  const auto root = parts_.roots.get();
  InsertedFiles inserted(*root->layers, parts_.log);
  const bool is_shared = env::cache_of(parts_.writer.store().env.files) != nullptr;
  // What the new floor takes over from the old one or from a load is the only copy of its rows
  // already.
  std::vector<table::PinnedFragment> replacing;
  std::vector<table::PinnedFragment> taken_over;
  ExpectedFiles new_deletes;
  std::uint64_t waiting_bytes = 0;
  const auto check_waiting = [&]() -> Status {
    waiting_bytes = 0;
    Sweeper& sweeper = *parts_.sweeper;
    BRAID_TRY(sweeper.ensure_fragments(std::exchange(replacing, {}), env::Recheck::kAlways));
    BRAID_TRY(sweeper.ensure_files(std::exchange(new_deletes, {}), env::Recheck::kAlways));
    return sweeper.ensure_fragments(std::exchange(taken_over, {}), env::Recheck::kIfSuspect);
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
        const bool is_original = inserted.contains(fragment);
        if (is_original) parts_.sweeper->note_original(*fragment.pin);
        const bool is_old = is_original || old.contains(fragment.pin->object);
        (is_old ? taken_over : replacing).push_back(fragment);
        if (is_old && fragment.deletes != nullptr && !old.contains(fragment.deletes->object))
          new_deletes.push_back(deletes_file(parts_.sweeper->directory(), *fragment.deletes));
        if (!is_old) waiting_bytes += fragment.pin->size_bytes;
        if (!is_shared || waiting_bytes >= kSharedCheckBytes) BRAID_TRY(check_waiting());
      }
    }
  }
  return check_waiting();
}

}  // namespace braid::maintenance
