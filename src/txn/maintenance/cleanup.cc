// SPDX-License-Identifier: Apache-2.0
// Maintenance::cleanup: raises floors, then removes the files and erases the entries below them.
#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "base/env/cap.h"
#include "storage/archive/archived_log.h"
#include "storage/archive/packing.h"
#include "storage/state/keys.h"
#include "storage/state/range.h"
#include "storage/table/effects.h"
#include "txn/history/history.h"
#include "txn/history/topologies.h"
#include "txn/maintenance/cleanup_cache.h"
#include "txn/maintenance/maintenance.h"
#include "txn/maintenance/mark_keeper.h"
#include "txn/maintenance/sweeper.h"
#include "txn/recovery/image.h"
#include "txn/write/intent_recovery.h"
#include "txn/write/write_operation.h"

namespace braid::maintenance {

namespace {

constexpr env::Cap kEraseKeysMax{4'096, 2, env::Beyond::kSpills};

/// A step that needs disk space must not keep the other steps from freeing some.
Status unless_full(Status status, CleanupReport& report) {
  if (status || status.error().code() != ErrorCode::no_space) return status;
  report.lacked_space = true;
  return Unit{};
}

// The floor and gaps of a table whose entries no held root can read. A reader that began just
// before they were published sees all of its version, or is refused.
class UnreadGaps {
 public:
  explicit UnreadGaps(const Roots& held) {
    for (const auto& root : held) {
      Reader& reader = readers_.emplace_back(Reader{root->layers, root->position, {}});
      if (root->layers == held.back()->layers) continue;  // it knows every gap
      for (const manifest::Branch* const branch : root->branches.unordered()) {
        for (const manifest::Fork& fork : branch->forks)
          reader.forks[fork.branch].insert(fork.position);
      }
    }
  }
  std::vector<table::Gap> of(const table::Layers::Key& key,
                             const table::Layers::Table& layers) const {
    std::vector<table::Gap> gaps = layers.expired();
    std::erase_if(gaps, [&](const table::Gap& gap) {
      return std::ranges::any_of(readers_, [&](const Reader& one) { return one.reads(key, gap); });
    });
    return gaps;
  }

 private:
  struct Reader {
    std::shared_ptr<const table::Layers> layers;
    Position position;
    std::map<BranchIncarnation, std::set<Position>> forks;

    bool reads(const table::Layers::Key& key, const table::Gap& gap) const {
      if (layers->of(key.first, key.second).expiry_of(gap.until) == gap) return false;
      if (position < gap.until) return true;
      const auto points = forks.find(key.second);
      if (points == forks.end()) return false;
      const auto point = points->second.upper_bound(gap.after);
      return point != points->second.end() && *point < gap.until;
    }
  };
  std::vector<Reader> readers_;
};

Result<Position> earliest_confirmed(const history::Store& store, const manifest::Root& root) {
  BRAID_ASSIGN(const std::vector<Hold> writes, confirmed_writes(store, root));
  Position earliest = root.position;
  for (const Hold& write : writes) earliest = std::min(earliest, write.span.first);
  return earliest;
}

}  // namespace

std::shared_ptr<CleanupCache> Maintenance::load_cleanup_cache(const CleanupOptions& options) const {
  if (!options.keep_commits && !options.older_than_ms) return nullptr;
  return std::make_shared<CleanupCache>(parts_.log, parts_.writer.env().files,
                                        parts_.sweeper->directory());
}

Result<RetentionPlan> Maintenance::plan_cleanup(const CleanupOptions& options,
                                                std::shared_ptr<CleanupCache> cache) const {
  if (cache == nullptr) return RetentionPlan{};
  const auto root = parts_.roots.get();
  std::optional<Position> last_old;
  if (options.older_than_ms) {
    BRAID_ASSIGN(last_old, parts_.writer.last_older_than(*options.older_than_ms));
  }
  if (const Position traced = cache->traced_up_to();
      cache->waits_for_tracing() && traced < root->position)
    last_old = std::min(last_old.value_or(traced), traced);
  return plan_retention(std::move(cache), *root, options.keep_commits, last_old);
}

Result<KeptVersions> Maintenance::kept_now(const Roots& held, Confirmed confirmed) {
  Position since = held.back()->position;
  if (confirmed == Confirmed::kKept && plan_->expires()) {
    BRAID_ASSIGN(since, earliest_confirmed(parts_.writer.store(), *held.back()));
  }
  return kept_versions(*plan_, held, since);
}

Result<std::vector<table::Floor>> Maintenance::floors_to_raise(Confirmed confirmed) {
  const auto held = parts_.roots.held();
  BRAID_ASSIGN(const KeptVersions kept, kept_now(held, confirmed));
  std::vector<table::Floor> floors;
  for (const auto& [key, layers] : held.back()->layers->tables()) {
    const auto spans = kept.find(key.second);
    if (spans == kept.end()) continue;
    Position after;
    for (const Span& span : spans->second) {
      for (auto fold = layers->fold_at(span.first); fold != nullptr && fold->up_to > after;
           fold = layers->fold_at(Position{fold->up_to.value - 1})) {
        const table::Floor floor{key.first, key.second, fold->up_to, after};
        if (const auto gap = layers->expiry_of(fold->up_to); gap && gap->after <= after) break;
        const auto knows = [&](const auto& other) { return other->layers->can_raise(floor); };
        if (!std::ranges::all_of(held, knows)) continue;  // G7
        floors.push_back(floor);
        break;
      }
      after = span.last;
    }
  }
  return floors;
}

Status Maintenance::prepare_floors(std::size_t value_files_max) {
  if (!plan_->expires()) return Unit{};
  BRAID_ASSIGN(const KeptVersions kept, kept_now(parts_.roots.held(), Confirmed::kKept));
  BRAID_TRY(fold_at_horizons(kept, value_files_max));
  let_readers_finish();
  return Unit{};
}

Status Maintenance::purge(const CleanupOptions& options, CleanupReport& report) {
  const bool expires = options.keep_commits || options.older_than_ms;
  const manifest::Root root = *parts_.roots.get();
  // The erasure that wrote the newest image may have been interrupted.
  bool follows_erasure = false;
  if (const auto* const log = archive::archive_of(parts_.log);
      log != nullptr && root.layers->erased_at() != Position{}) {
    BRAID_ASSIGN(const auto base, archive::replay_base(*log));
    follows_erasure = root.layers->erased_at() > base->manifest.up_to.last;
  }
  if ((!expires && !follows_erasure) || yields()) return Unit{};
  BRAID_ASSIGN(const Position confirmed, earliest_confirmed(parts_.writer.store(), root));
  if (expires) {
    BRAID_TRY(parts_.sweeper->ensure_flushed(root, parts_.log));
    BRAID_TRY(truncate_log(options, confirmed, report));
  }
  // Without an image, verify expects these entries.
  if (archive::image_position(parts_.log) == Position{}) return Unit{};
  recovery::ObsoleteEntries obsolete(root, parts_.log, parts_.writer.fragments());
  Status looked = Unit{};
  std::vector<table::Gap> gaps;
  const auto is_dead = [&](std::string_view versions, Position position, std::string_view value) {
    if (table::find_gap(gaps, position) == nullptr) return false;
    const auto found =
        obsolete.contains(std::string(versions) + state::version_suffix(position), value);
    if (!found) looked = found.error();
    return found && *found;
  };
  const UnreadGaps unread(parts_.roots.held());
  Position shared;
  for (const auto& [key, layers] : root.layers->tables()) {
    gaps = unread.of(key, *layers);
    if (gaps.empty()) continue;
    const std::string uniques = state::unique_prefix(key.first, key.second, 0);
    BRAID_ASSIGN(const std::uint64_t count,
                 erase_if(uniques.substr(0, state::kTablePrefixBytes), is_dead));
    BRAID_ASSIGN(const std::uint64_t marks,
                 erase_if(state::mark_prefix(key.first, key.second), is_dead));
    report.entries_erased += count + marks;
    if (key.second == manifest::kMainIncarnation && gaps.front().after == Position{})
      shared = std::max(shared, gaps.front().until);
  }
  gaps = {{{}, shared}};
  for (const table::MarkKind kind : {table::MarkKind::kFootprint, table::MarkKind::kIdle}) {
    BRAID_ASSIGN(const std::uint64_t marks,
                 erase_if(table::mark_kind_prefix({}, manifest::kMainIncarnation, kind), is_dead));
    report.entries_erased += marks;
  }
  BRAID_TRY(looked);
  // On a full disk the state store is in memory, and its files are still those of before.
  if (!parts_.checkpoints && parts_.checkpoints.error().code() == ErrorCode::no_space)
    return parts_.checkpoints.error();
  return parts_.state.purge();
}

Status Maintenance::raise(std::vector<table::Floor> floors) {
  constexpr env::Cap kFloorsPerRecord{
      8'192, 2, env::Beyond::kSpills};  // a record must fit into a commit group
  for (std::size_t next = 0; next < floors.size();) {
    commit::LayersRequest request;
    request.includes_ancestors = true;
    const auto layers = parts_.roots.get()->layers;
    for (; next < floors.size() && request.based_on.size() < kFloorsPerRecord(); ++next) {
      const table::Floor& floor = request.change.floors.emplace_back(floors[next]);
      request.based_on.push_back(
          commit::LayersRequest::basis_of(*layers, floor.table, floor.branch));
    }
    BRAID_TRY(parts_.sequencer.publish_layers(std::move(request)));
  }
  return Unit{};
}

Status Maintenance::show_what_went() {
  parts_.log.show(parts_.roots.get()->position);  // who published it may not have come to that
  const Status sealed = parts_.log.seal();
  if (sealed || sealed.error().code() != ErrorCode::outcome_unknown) return sealed;
  BRAID_TRY(parts_.sequencer.recover_log());
  return parts_.log.seal();
}

Result<std::uint64_t> Maintenance::raise_floors(Confirmed confirmed) {
  for (int attempt = 1;; ++attempt) {
    BRAID_ASSIGN(std::vector<table::Floor> floors, floors_to_raise(confirmed));
    BRAID_TRY(check_folds(floors));
    BRAID_TRY(keep_removals(parts_.writer.store(), parts_.sequencer, floors));
    std::set<Table> tables;
    for (const table::Floor& floor : floors) tables.emplace(floor.table, floor.branch);
    const std::uint64_t count = tables.size();
    const Status raised = raise(std::move(floors));
    if (raised) return count;
    // Branches came or went meanwhile.
    const bool is_touched = raised.error().code() == ErrorCode::read_set_changed;
    if (!is_touched || attempt == write::kAttemptsMax) return raised.error();
  }
}

Status Maintenance::give_history_up(Confirmed confirmed, CleanupReport& report) {
  BRAID_ASSIGN(const std::uint64_t tables, raise_floors(confirmed));
  report.tables_cleaned += tables;
  if (tables > 0) let_readers_finish();
  return sweep(report);
}

Result<CleanupReport> Maintenance::cleanup(const CleanupOptions& options, const RetentionPlan& plan,
                                           const ShouldYield& should_yield) {
  CleanupReport report;
  {
    const env::Lock archiving(archive_mutex_);
    const env::Lock lock(mutex_);
    BRAID_TRY(check_running());
    plan_ = &plan;
    should_yield_ = should_yield;
    const auto forget = [](ShouldYield* callback) { *callback = nullptr; };
    const std::unique_ptr<ShouldYield, decltype(forget)> until_return(&should_yield_, forget);
    const Sweeper::Cleanup checks(*parts_.sweeper, plan.before_erasure != nullptr
                                                       ? plan.before_erasure
                                                       : parts_.roots.get()->layers);
    BRAID_ASSIGN(report, remove_unneeded(options));
    // Without the file, the next cleanup reads more of the log.
    if (plan.expires()) static_cast<void>(plan.cache->save().ok());
    if (plan.expires() || yields()) return report;
  }
  BRAID_TRY(pack_log(options_.pack_records));
  return report;
}

Result<CleanupReport> Maintenance::remove_unneeded(const CleanupOptions& options) {
  CleanupReport report;
  // Before any record is written, too: on a full disk that makes the room for the rest; a seal
  // needs none. What stops it, a log that cannot be recovered say, is told by the second one.
  static_cast<void>(sweep(report).ok());
  BRAID_TRY(unless_full(remove_truncated(report), report));
  BRAID_TRY(unless_full(prepare_floors(), report));
  BRAID_TRY(give_history_up(Confirmed::kKept, report));
  if (std::exchange(report.lacked_space, false)) {
    BRAID_TRY(compact_file_by_file(report));
    BRAID_TRY(replace_value_files_in_turns(report));
    BRAID_TRY(unless_full(prepare_floors(), report));
    BRAID_TRY(give_history_up(Confirmed::kKept, report));
  }
  // A write that waits for room must not keep what alone would make it.
  const Status ended = parts_.writer.intents().end_all();
  if (!ended && ended.error().code() == ErrorCode::no_space) {
    BRAID_TRY(give_history_up(Confirmed::kGivenUp, report));
  }
  history::prune_topologies(parts_.writer.store());
  BRAID_TRY(erase_and_purge(options, report));
  return report;
}

Status Maintenance::erase_and_purge(const CleanupOptions& options, CleanupReport& report) {
  BRAID_ASSIGN(const bool is_due, is_purge_due(options));
  if (!is_due) return Unit{};
  Position oldest = table::kNoLimit;
  for (const auto& root : parts_.roots.held()) oldest = std::min(oldest, root->position);
  // If this is interrupted, the archive no longer shows that the state store has expired data.
  if (plan_->expires()) BRAID_TRY(plan_->cache->begin_purge());
  // Before this, entries may still come that are to be erased.
  BRAID_TRY(parts_.applier.drain());
  BRAID_ASSIGN(const std::uint64_t below_floors, erase_below_floors());
  BRAID_ASSIGN(const std::uint64_t of_branches, erase_deleted_branches());
  BRAID_ASSIGN(const std::uint64_t of_domains, erase_domain_history(oldest));
  report.entries_erased = below_floors + of_branches + of_domains;
  BRAID_TRY(unless_full(purge(options, report), report));
  if (plan_->expires() && !yields() && !report.lacked_space && !report.kept_for_reader)
    plan_->cache->end_purge(oldest);
  return Unit{};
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
  const UnreadGaps unread(parts_.roots.held());
  for (const auto& [key, layers] : root->layers->tables()) {
    const std::vector<table::Gap> gaps = unread.of(key, *layers);
    if (gaps.empty()) continue;
    BRAID_ASSIGN(const std::uint64_t count, erase_below(key, gaps));
    erased += count;
  }
  return erased;
}

Result<std::uint64_t> Maintenance::erase_below(const Table& table,
                                               const std::vector<table::Gap>& gaps) {
  using state::Direction;
  std::uint64_t erased = 0;
  std::vector<std::string> prefixes = {state::row_prefix(table.first, table.second)};
  for (const Direction direction : {Direction::kOut, Direction::kIn}) {
    prefixes.push_back(state::adjacency_prefix(direction, table.first, table.second));
  }
  prefixes.push_back(state::index_prefix(table.first, table.second, 0));
  prefixes.back().resize(state::kTablePrefixBytes);  // of all indexes that the table has had
  for (const std::string& prefix : prefixes) {
    BRAID_ASSIGN(const std::uint64_t count, erase_versions(prefix, gaps, false));
    erased += count;
  }
  // Unique values have no other place: the last one that took a value stays.
  std::string uniques = state::unique_prefix(table.first, table.second, 0);
  uniques.resize(state::kTablePrefixBytes);  // of all constraints that the table has had
  BRAID_ASSIGN(const std::uint64_t count, erase_versions(uniques, gaps, true));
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
                                 KeyFamily::in_adjacency, KeyFamily::index, KeyFamily::mark}) {
    const std::string all(1, static_cast<char>(family));
    std::optional<std::string> from = all;
    while (from) {
      // To the next unread entry, or into the next long table. A seek would cache all
      // that was just erased.
      constexpr int kEntriesPerSeek = 32;
      std::string here;
      Position up_to;
      int entries = 0;
      bool has_stopped = false;
      BRAID_TRY(parts_.state.scan_uncached(*from, all, [&](std::string_view key, auto) {
        const auto table = state::table_of_versioned_key(key);
        const auto versions = state::version_prefix_of(key);
        if (!table || !versions) return true;
        if (here.empty() || !key.starts_with(here)) {
          here = key.substr(0, state::kTablePrefixBytes);
          entries = 0;
          // A branch is named by the position that created it (C11): later ones are not known here.
          up_to = table->second.value > seen.value ? table::kNoLimit : readers[table->second];
        }
        has_stopped = ++entries == kEntriesPerSeek ||
                      state::position_of_suffix(key.substr(versions->size())) > up_to;
        return !has_stopped;
      }));
      if (!has_stopped) break;
      from = state::range_end(here);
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

Result<std::uint64_t> Maintenance::erase_domain_history(Position& up_to) {  // G17
  // Not beyond the state: both passes must see the same versions up to the horizon.
  Position horizon = parts_.state.applied().position;
  for (const auto& root : parts_.roots.held()) horizon = std::min(horizon, root->position);
  // Other processes have their own view of the state, but the sweep finds their blobs in this one.
  BRAID_TRY(show_what_went());
  BRAID_ASSIGN(const auto oldest, parts_.oldest_reader());
  if (oldest) horizon = std::min(horizon, *oldest);
  up_to = std::min(up_to, horizon);
  const std::string all(1, static_cast<char>(state::KeyFamily::domain_entry));
  BRAID_ASSIGN(const std::uint64_t superseded,
               erase_versions(all, {table::Gap{{}, horizon}}, true));
  const auto is_tombstone = [&](std::string_view, Position position, std::string_view value) {
    return position <= horizon && commit::is_domain_tombstone(value);
  };
  BRAID_ASSIGN(const std::uint64_t tombstones, erase_if(all, is_tombstone));
  return superseded + tombstones;
}

Result<std::uint64_t> Maintenance::erase_versions(const std::string& prefix,
                                                  const std::vector<table::Gap>& gaps,
                                                  bool keeps_newest) {
  // The version prefix and the gap of the last entry that was kept as the newest.
  std::string kept;
  const table::Gap* kept_in = nullptr;
  return erase_if(prefix, [&](std::string_view versions, Position position, auto) {
    const table::Gap* const gap = table::find_gap(gaps, position);
    if (gap == nullptr) return false;
    if (keeps_newest && (kept != versions || kept_in != gap)) {
      kept = versions;
      kept_in = gap;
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
          if (keys.size() == kEraseKeysMax()) {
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
