// SPDX-License-Identifier: Apache-2.0
// Maintenance::cleanup: raises floors, then removes the files and erases the entries below them.
#include <algorithm>
#include <string>
#include <utility>

#include "archive/archived_log.h"
#include "commit/intent_change.h"
#include "history/history.h"
#include "history/topologies.h"
#include "maintenance/horizon_folds.h"
#include "maintenance/maintenance.h"
#include "maintenance/sweeper.h"
#include "manifest/hidden_branch.h"
#include "recovery/image.h"
#include "state/keys.h"
#include "table/effects.h"
#include "write/intent_recovery.h"
#include "write/write_operation.h"

namespace braid::maintenance {

namespace {

constexpr std::size_t kEraseKeysMax = 4'096;

/// A step that needs disk space must not keep the other steps from freeing some.
Status unless_full(Status status, CleanupReport& report) {
  if (status || status.error().code() != ErrorCode::no_space) return status;
  report.lacked_space = true;
  return Unit{};
}

void lower(Horizons& horizons, BranchIncarnation branch, Position to) {
  Position& horizon = horizons.try_emplace(branch, to).first->second;
  horizon = std::min(horizon, to);
}

// The earliest positions at which branches are read: by themselves (`own`), and by what was forked
// from them, whose history may go back before its fork.
Horizons earliest_reads(const manifest::Root& root, const Horizons& own) {
  Horizons earliest = own;
  for (const manifest::Branch* const branch : root.branches.list()) {
    for (const manifest::Fork& fork : branch->forks) {
      lower(earliest, fork.branch, std::min(fork.position, own.at(branch->incarnation)));
    }
  }
  return earliest;
}

// The same for whoever holds a root: also by branches that were deleted since.
class HeldReads {
 public:
  explicit HeldReads(const std::vector<std::shared_ptr<const manifest::Root>>& held)
      : oldest_(held.back()->position) {
    for (const auto& root : held) {
      oldest_ = std::min(oldest_, root->position);
      for (const manifest::Branch* const branch : root->branches.list()) {
        for (const manifest::Fork& fork : branch->forks) lower(forks_, fork.branch, fork.position);
      }
    }
  }
  Position earliest(BranchIncarnation branch) const {
    const auto fork = forks_.find(branch);
    return fork == forks_.end() ? oldest_ : std::min(oldest_, fork->second);
  }

 private:
  Position oldest_;
  Horizons forks_;
};

// Whoever takes a confirmed write over looks at all that was written since it was prepared.
Result<Position> earliest_confirmed(const history::Store& store, const manifest::Root& root) {
  Position earliest = root.position;
  for (const manifest::Intent& intent : root.intents->all()) {
    if (intent.phase != manifest::IntentPhase::confirmed) continue;
    const auto change = commit::read_confirmed(
        store.log, intent, root.catalogs->schema_at(manifest::kFirstCatalog), store.env.random);
    if (change) earliest = std::min(earliest, change->token.based_on);
    // One whose record is damaged may never end.
    if (!change && change.error().code() != ErrorCode::corrupt) return change.error();
  }
  return earliest;
}

}  // namespace

Result<Horizons> Maintenance::horizons_of(const Roots& held, const CleanupOptions& options,
                                          Confirmed confirmed) {
  const manifest::Root& root = *held.back();
  Horizons own;
  for (const manifest::Branch* const branch : root.branches.list()) {
    BRAID_ASSIGN(own[branch->incarnation], horizon_of(*branch, options));
  }
  Horizons earliest = earliest_reads(root, own);
  for (const manifest::Fork& base : merge_bases_) lower(earliest, base.branch, base.position);
  const HeldReads held_reads(held);
  Position for_writes = root.position;
  if (confirmed == Confirmed::kKept) {
    BRAID_ASSIGN(for_writes, earliest_confirmed(parts_.writer.store(), root));
  }
  for (auto& [branch, horizon] : own) {
    const Position limit = std::min(held_reads.earliest(branch), for_writes);
    for (horizon = earliest.at(branch); horizon > limit;) {
      BRAID_ASSIGN(const manifest::CommitMeta commit, history::meta_at(parts_.log, horizon));
      horizon = commit.parents.empty() ? Position{} : commit.parents.front().position;
    }
  }
  return own;
}

Result<std::vector<table::Floor>> Maintenance::floors_to_raise(const CleanupOptions& options,
                                                               Confirmed confirmed) {
  const auto held = parts_.roots.held();
  BRAID_ASSIGN(const Horizons horizons, horizons_of(held, options, confirmed));
  std::vector<table::Floor> floors;
  for (const auto& [key, layers] : held.back()->layers->tables()) {
    if (!horizons.contains(key.second)) continue;  // its branch is gone
    for (auto fold = layers->folds.rbegin(); fold != layers->folds.rend(); ++fold) {
      const table::Floor floor{key.first, key.second, (*fold)->up_to};
      if (floor.position <= layers->floor) break;
      const auto knows = [&](const auto& other) { return other->layers->can_raise(floor); };  // G7
      if (floor.position > horizons.at(key.second) || !std::ranges::all_of(held, knows)) continue;
      floors.push_back(floor);
      break;
    }
  }
  return floors;
}

Status Maintenance::prepare_floors(const CleanupOptions& options) {
  if (!options.keep_commits && !options.older_than_ms) return Unit{};
  BRAID_ASSIGN(const Horizons horizons,
               horizons_of(parts_.roots.held(), options, Confirmed::kKept));
  BRAID_TRY(fold_at_horizons(horizons));
  let_readers_finish();
  return Unit{};
}

Status Maintenance::purge(const CleanupOptions& options, CleanupReport& report) {
  const bool expires = options.keep_commits || options.older_than_ms;
  const manifest::Root root = *parts_.roots.get();
  // The erasure that wrote the newest image may have been interrupted.
  const bool follows_erasure = root.layers->erased_at() > archive::image_position(parts_.log);
  if ((!expires && !follows_erasure) || yields()) return Unit{};
  BRAID_ASSIGN(const Position confirmed, earliest_confirmed(parts_.writer.store(), root));
  if (expires) BRAID_TRY(truncate_log(options, confirmed, report));
  // Without an image, verify expects these entries.
  if (archive::image_position(parts_.log) == Position{}) return Unit{};
  recovery::ObsoleteEntries obsolete(root, parts_.log, parts_.writer.fragments());
  Status looked = Unit{};
  const auto is_dead = [&](std::string_view versions, Position position, std::string_view value) {
    const auto found =
        obsolete.contains(std::string(versions) + state::version_suffix(position), value);
    if (!found) looked = found.error();
    return found && *found;
  };
  const HeldReads held_reads(parts_.roots.held());
  for (const auto& [key, layers] : root.layers->tables()) {
    const bool is_read = held_reads.earliest(key.second) < layers->floor;
    if (layers->floor == Position{} || is_read || root.branch(key.second) == nullptr) continue;
    const std::string uniques = state::unique_prefix(key.first, key.second, 0);
    BRAID_ASSIGN(const std::uint64_t count,
                 erase_if(uniques.substr(0, state::kTablePrefixBytes), is_dead));
    report.entries_erased += count;
  }
  BRAID_TRY(looked);
  // On a full disk the state store is in memory, and its files are still those of before.
  if (!parts_.checkpoints && parts_.checkpoints.error().code() == ErrorCode::no_space)
    return parts_.checkpoints.error();
  return parts_.state.purge();
}

Status Maintenance::raise(std::vector<table::Floor> floors) {
  if (floors.empty()) return Unit{};
  commit::LayersRequest request;
  const auto root = parts_.roots.get();
  for (const table::Floor& floor : floors) {
    request.based_on.push_back(
        commit::LayersRequest::basis_of(*root->layers, floor.table, floor.branch));
  }
  request.change.floors = std::move(floors);
  return parts_.sequencer.publish_layers(std::move(request));
}

Status Maintenance::show_what_went() {
  parts_.log.show(parts_.roots.get()->position);  // who published it may not have come to that
  const Status sealed = parts_.log.seal();
  if (sealed || sealed.error().code() != ErrorCode::outcome_unknown) return sealed;
  BRAID_TRY(parts_.sequencer.recover_log());
  return parts_.log.seal();
}

Result<std::uint64_t> Maintenance::raise_floors(const CleanupOptions& options,
                                                Confirmed confirmed) {
  for (int attempt = 1;; ++attempt) {
    BRAID_ASSIGN(std::vector<table::Floor> floors, floors_to_raise(options, confirmed));
    BRAID_TRY(check_folds(floors));
    const std::uint64_t count = floors.size();
    const Status raised = raise(std::move(floors));
    if (raised) return count;
    // Branches came or went meanwhile.
    const bool is_touched = raised.error().code() == ErrorCode::read_set_changed;
    if (!is_touched || attempt == write::kAttemptsMax) return raised.error();
  }
}

Status Maintenance::give_history_up(const CleanupOptions& options, Confirmed confirmed,
                                    CleanupReport& report) {
  BRAID_ASSIGN(const std::uint64_t tables, raise_floors(options, confirmed));
  report.tables_cleaned += tables;
  if (tables > 0) let_readers_finish();
  return sweep(report);
}

Result<CleanupReport> Maintenance::cleanup(const CleanupOptions& options,
                                           const std::vector<manifest::Fork>& merge_bases,
                                           const ShouldYield& should_yield) {
  const env::Lock lock(mutex_);
  merge_bases_ = merge_bases;
  BRAID_TRY(check_running());
  should_yield_ = should_yield;
  const auto forget = [](ShouldYield* callback) { *callback = nullptr; };
  const std::unique_ptr<ShouldYield, decltype(forget)> until_return(&should_yield_, forget);
  CleanupReport report;
  // Before any record is written, too: on a full disk that makes the room for the rest; a seal
  // needs none. What stops it, a log that cannot be recovered say, is told by the second one.
  static_cast<void>(sweep(report).ok());
  BRAID_TRY(unless_full(remove_truncated(report), report));
  BRAID_TRY(unless_full(prepare_floors(options), report));
  BRAID_TRY(give_history_up(options, Confirmed::kKept, report));
  if (std::exchange(report.lacked_space, false)) {
    BRAID_TRY(compact_file_by_file(options, report));
    BRAID_TRY(unless_full(prepare_floors(options), report));
    BRAID_TRY(give_history_up(options, Confirmed::kKept, report));
  }
  // A write that waits for room must not keep what alone would make it.
  const Status ended = parts_.writer.intents().end_all();
  if (!ended && ended.error().code() == ErrorCode::no_space) {
    BRAID_TRY(give_history_up(options, Confirmed::kGivenUp, report));
  }
  history::prune_topologies(parts_.writer.store());
  // Before this, entries may still come that are to be erased.
  BRAID_TRY(parts_.applier.drain());
  BRAID_ASSIGN(const std::uint64_t below_floors, erase_below_floors());
  BRAID_ASSIGN(const std::uint64_t of_branches, erase_deleted_branches());
  BRAID_ASSIGN(const std::uint64_t of_domains, erase_domain_history());
  report.entries_erased = below_floors + of_branches + of_domains;
  BRAID_TRY(unless_full(purge(options, report), report));
  return report;
}

Status Maintenance::sweep(CleanupReport& report) {
  const auto sealed = [this]() -> Result<Roots> {
    Roots held = parts_.roots.held();
    // After the look: whatever these do not name any more was given up before the seal.
    BRAID_TRY(show_what_went());
    return held;
  };
  const auto settled = [&]() -> Result<Roots> {
    // Waits for the commits that are already decided, and settles any whose outcome is unknown.
    BRAID_TRY(parts_.sequencer.recover_log());
    return sealed();
  };
  report.kept_for_reader.reset();
  BRAID_TRY(parts_.sweeper->sweep_fragments(sealed, report));
  return parts_.sweeper->sweep_chunks(settled, report);
}

Result<std::uint64_t> Maintenance::erase_below_floors() {
  std::uint64_t erased = 0;
  const auto root = parts_.roots.get();
  const HeldReads held_reads(parts_.roots.held());
  for (const auto& [key, layers] : root->layers->tables()) {
    // Whoever came to read the past just before the floor was raised sees all of it or is refused.
    const bool is_read = held_reads.earliest(key.second) < layers->floor;
    if (layers->floor == Position{} || is_read) continue;
    BRAID_ASSIGN(const std::uint64_t count, erase_below({key.first, key.second, layers->floor}));
    erased += count;
  }
  return erased;
}

Result<std::uint64_t> Maintenance::erase_below(const table::Floor& floor) {
  using state::Direction;
  std::uint64_t erased = 0;
  std::vector<std::string> prefixes = {state::row_prefix(floor.table, floor.branch)};
  for (const Direction direction : {Direction::kOut, Direction::kIn}) {
    prefixes.push_back(state::adjacency_prefix(direction, floor.table, floor.branch));
  }
  prefixes.push_back(state::index_prefix(floor.table, floor.branch, 0));
  prefixes.back().resize(state::kTablePrefixBytes);  // of all indexes that the table has had
  for (const std::string& prefix : prefixes) {
    BRAID_ASSIGN(const std::uint64_t count, erase_versions(prefix, floor, false));
    erased += count;
  }
  // Unique values have no other place: the last one that took a value stays.
  std::string uniques = state::unique_prefix(floor.table, floor.branch, 0);
  uniques.resize(state::kTablePrefixBytes);  // of all constraints that the table has had
  BRAID_ASSIGN(const std::uint64_t count, erase_versions(uniques, floor, true));
  return erased + count;
}

Result<std::uint64_t> Maintenance::erase_deleted_branches() {
  table::Readers readers;  // whoever holds a root reads all branches that it has
  const auto held = parts_.roots.held();
  for (const auto& root : held) {
    for (const auto& [branch, up_to] : manifest::readers_of(root->branches)) {
      readers[branch] = std::max(readers[branch], up_to);
    }
  }
  const Position seen = held.back()->position;
  using state::KeyFamily;
  std::uint64_t erased = 0;
  for (const KeyFamily family : {KeyFamily::row, KeyFamily::unique, KeyFamily::out_adjacency,
                                 KeyFamily::in_adjacency, KeyFamily::index}) {
    const std::string all(1, static_cast<char>(family));
    std::optional<std::string> from = all;
    while (from) {
      // From one table of one branch to the next. A seek would cache all that was just erased.
      std::optional<std::string> next;
      BRAID_TRY(parts_.state.scan_uncached(*from, all, [&](std::string_view key, auto) {
        next = key;
        return false;
      }));
      const auto table = next ? state::table_of_versioned_key(*next) : std::nullopt;
      if (!table) break;
      const std::string here = next->substr(0, state::kTablePrefixBytes);
      from = state::after_prefix(here);
      // A branch is named by the position that created it (C11): later ones are not known here.
      if (table->second.value > seen.value) continue;
      const auto reader = readers.find(table->second);
      const Position up_to = reader == readers.end() ? Position{} : reader->second;
      if (up_to == table::kNoLimit) continue;
      const auto is_unread = [&](std::string_view, Position position, auto) {
        return position > up_to;
      };
      BRAID_ASSIGN(const std::uint64_t count, erase_if(here, is_unread));  // C12
      erased += count;
    }
  }
  return erased;
}

Result<std::uint64_t> Maintenance::erase_domain_history() {  // G17
  // Not beyond the state: both passes must see the same versions up to the horizon.
  Position horizon = parts_.state.applied().position;
  for (const auto& root : parts_.roots.held()) horizon = std::min(horizon, root->position);
  // Other processes have their own view of the state, but the sweep finds their blobs in this one.
  BRAID_TRY(show_what_went());
  BRAID_ASSIGN(const auto oldest, parts_.oldest_reader());
  if (oldest) horizon = std::min(horizon, *oldest);
  const std::string all(1, static_cast<char>(state::KeyFamily::domain_entry));
  BRAID_ASSIGN(const std::uint64_t superseded, erase_versions(all, {{}, {}, horizon}, true));
  const auto is_tombstone = [&](std::string_view, Position position, std::string_view value) {
    return position <= horizon && commit::is_domain_tombstone(value);
  };
  BRAID_ASSIGN(const std::uint64_t tombstones, erase_if(all, is_tombstone));
  return superseded + tombstones;
}

Result<std::uint64_t> Maintenance::erase_versions(const std::string& prefix,
                                                  const table::Floor& floor, bool keeps_newest) {
  std::string kept;  // version prefix of the newest entry at or below the floor
  return erase_if(prefix, [&](std::string_view versions, Position position, auto) {
    if (position > floor.position) return false;
    if (keeps_newest && kept != versions) {
      kept = versions;
      return false;
    }
    return true;
  });
}

Result<std::uint64_t> Maintenance::erase_if(const std::string& prefix, const IsDoomed& is_doomed) {
  std::uint64_t erased = 0;
  std::string from = prefix;
  for (bool more = true; more && !yields();) {
    more = false;
    std::vector<std::string> keys;
    BRAID_TRY(
        parts_.state.scan_uncached(from, prefix, [&](std::string_view key, std::string_view value) {
          if (keys.size() == kEraseKeysMax) {
            from = key;
            more = true;
            return false;
          }
          const auto versions = state::version_prefix_of(key);
          if (!versions) return true;
          const Position position = state::position_of_suffix(key.substr(versions->size()));
          if (is_doomed(*versions, position, value)) keys.emplace_back(key);
          return true;
        }));
    if (keys.empty()) continue;
    erased += keys.size();
    Status status = Unit{};
    parts_.applier.while_paused([&] { status = parts_.state.erase(keys); });  // G8 C12
    BRAID_TRY(std::move(status));
  }
  return erased;
}

}  // namespace braid::maintenance
