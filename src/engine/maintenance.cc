// SPDX-License-Identifier: Apache-2.0
#include "engine/maintenance.h"

#include <algorithm>
#include <span>
#include <string>
#include <utility>

#include "commit/record.h"
#include "engine/graph_core.h"
#include "engine/history.h"
#include "engine/snapshot_core.h"
#include "engine/write_operation.h"
#include "state/keys.h"
#include "table/effects.h"

namespace braid::engine {
namespace {

constexpr std::size_t kEraseKeysMax = 4'096;
// After a fold that failed: the disk may be full for a while.
constexpr std::int64_t kRetryDelayMs = 10'000;

/// Hands on, until it is told to stop.
class StoppableFolds final : public table::FoldSink {
 public:
  StoppableFolds(FragmentStore& store, const Ulid& operation, const std::atomic<bool>& stopped)
      : files_(store, operation), stopped_(stopped) {}

  Result<std::unique_ptr<table::FragmentTarget>> begin_fragment(
      const std::shared_ptr<const schema::RecordType>& type, bool is_edge,
      const table::FragmentOptions& options) override {
    BRAID_TRY(go_on());
    return files_.begin_fragment(type, is_edge, options);
  }
  Result<table::DeletesPin> put_deletes(const table::DeletionVector& deletes) override {
    BRAID_TRY(go_on());
    return files_.put_deletes(deletes);
  }
  Status go_on() override {
    if (!stopped_) return Unit{};
    return Error(ErrorCode::cancelled, "the graph is being closed");
  }

 private:
  FoldFiles files_;
  const std::atomic<bool>& stopped_;
};

// T15: a fold of a fork copies what its parent has; not before the fork has something of its own.
Result<bool> has_own_changes(const manifest::Root& root, TableId table, BranchIncarnation branch) {
  BRAID_ASSIGN(const table::LayersAt layers, root.layers->at(table, branch, root.position));
  if (!layers.pinned.empty()) return true;
  if (layers.fold != nullptr) return true;  // the builder sees what is to be gained
  bool found = false;
  const std::string prefix = state::row_prefix(table, branch);
  BRAID_TRY(root.view().scan(prefix, prefix, [&](std::string_view, std::string_view) {
    found = true;
    return false;
  }));
  return found;
}

// Of a delta row and its entry.
std::uint64_t row_bytes(std::string_view key, std::string_view value) {
  const auto place = table::decode_row_value(value);
  return key.size() + (place && *place ? (*place)->size_bytes : 0);
}

}  // namespace

Maintenance::Maintenance(const Parts& parts, const MaintenanceOptions& options)
    : parts_(parts), options_(options) {
  if (parts_.checkpoints != nullptr) plan_checkpoint_after(parts_.checkpoints->newest());
  job_ = parts_.core.env().workers.start("maintenance", [this] { return step(); });
  if (options_.in_background) job_->wake();
}

Maintenance::~Maintenance() { stop(); }

void Maintenance::stop() {
  stopped_ = true;
  job_->stop();
}

void Maintenance::while_paused(const std::function<void()>& work) {
  const env::Lock lock(mutex_);
  work();
}

// ---- folds --------------------------------------------------------------------------------------

Status Maintenance::publish(const table::Fold& fold, const manifest::Root& root) {
  commit::LayersRequest request;
  request.based_on.push_back(
      commit::LayersRequest::basis_of(*root.layers, fold.table, fold.branch));  // G6
  request.change.folds.push_back(std::make_shared<const table::Fold>(fold));
  return parts_.sequencer.publish_layers(std::move(request));
}

Result<std::optional<Maintenance::Folded>> Maintenance::fold(const Table& table,
                                                             const table::FoldOptions& options) {
  const auto root = parts_.roots.get();
  const manifest::Branch* branch = root->branch(table.second);
  if (branch == nullptr || !branch->head) return std::optional<Folded>();
  BRAID_ASSIGN(const bool has_own, has_own_changes(*root, table.first, table.second));
  if (!has_own) return std::optional<Folded>();
  FragmentStore& fragments = parts_.core.fragments();
  env::Env& env = parts_.core.env();
  FragmentStore::Operation operation(fragments, env::make_ulid(env.clock, env.random));
  StoppableFolds sink(fragments, operation.id(), stopped_);
  // As of the head, which readers of the past name, and not of what came after it elsewhere.
  const table::Image image = image_of(parts_.core, root, *branch, branch->head->position);
  auto built = table::build_fold(image, table.first, options, sink);
  if (built && !*built) return std::optional<Folded>();
  Status published = built ? publish(**built, *root) : Status(built.error());
  if (!published) {
    const ErrorCode code = published.error().code();
    if (code == ErrorCode::outcome_unknown) {
      operation.keep();
    } else {
      fragments.discard(operation.id());
    }
    // Nobody else folds: an earlier fold, of unknown outcome, has turned out to be there.
    if (code == ErrorCode::read_set_changed) return std::optional<Folded>();
    if (parts_.roots.get()->branch(table.second) == nullptr) return std::optional<Folded>();
    return std::move(published).error();
  }
  BRAID_ASSIGN(const table::LayersAt before,
               root->layers->at(table.first, table.second, root->position));
  const std::size_t in_fold = before.fold == nullptr ? 0 : before.fold->fragments.size();
  return std::optional(Folded{before.pinned.size() + in_fold, (*built)->fragments.size()});
}

Result<OptimizeReport> Maintenance::optimize(const OptimizeOptions& options) {
  const env::Lock lock(mutex_);
  table::FoldOptions fold_options = options_.fold;
  fold_options.compact_all = options.compact_all;
  OptimizeReport report;
  std::map<Table, std::uint64_t> metered;
  {
    const env::Lock metering(meter_mutex_);
    metered = delta_bytes_;
  }
  const auto root = parts_.roots.get();
  const schema::Schema& schema = root->catalog->schema();
  std::vector<TableId> tables;
  for (const auto& type : schema.node_types()) tables.push_back(type.id);
  for (const auto& type : schema.edge_types()) tables.push_back(type.id);
  for (const manifest::Branch* const branch : root->branches.list()) {
    for (const TableId table : tables) {
      BRAID_ASSIGN(const auto folded, fold({table, branch->incarnation}, fold_options));
      if (!folded) continue;
      report.tables_folded += 1;
      report.fragments_before += folded->fragments_before;
      report.fragments_after += folded->fragments_after;
    }
  }
  forget_metered(metered);
  if (options.checkpoint) {
    BRAID_TRY(parts_.applier.drain());
    BRAID_ASSIGN(report.checkpoint, checkpoint());
  }
  return report;
}

Result<Position> Maintenance::checkpoint() {
  if (parts_.checkpoints == nullptr) {
    return Error(ErrorCode::unsupported, "a graph in memory has no checkpoints");
  }
  // Also if this one fails: a disk that has no room for it is not filled again and again.
  plan_checkpoint_after(parts_.roots.get()->position.next());
  return parts_.checkpoints->make(parts_.state, [this](const commit::Checkpoint& made) {
    return parts_.sequencer.record_checkpoint(made);
  });
}

void Maintenance::plan_checkpoint_after(Position last) {
  checkpoint_at_ = last.value + std::max(options_.checkpoint_records, last.value / 2);
}

bool Maintenance::is_checkpoint_due() const {
  return parts_.state.applied().position.value >= checkpoint_at_;
}

// ---- in the background --------------------------------------------------------------------------

void Maintenance::note_applied(const std::vector<state::StateWrite>& writes) {
  if (!options_.in_background) return;
  bool is_urgent = is_checkpoint_due();
  {
    const env::Lock lock(meter_mutex_);
    for (const state::StateWrite& write : writes) {
      const auto table = state::table_of_row_key(write.key);
      if (!table || !write.value) continue;
      std::uint64_t& bytes = delta_bytes_[*table];
      bytes += row_bytes(write.key, *write.value);
      is_urgent = is_urgent || bytes >= options_.fold_bytes;
    }
    for (const state::StateWrite& write : writes) {
      is_urgent = is_urgent || write.key.front() == static_cast<char>(state::KeyFamily::pin);
    }
  }
  if (is_urgent) job_->wake();
}

void Maintenance::survey() {
  // A copy: whoever holds the root itself keeps all files of that time from a cleanup.
  const manifest::Root root = *parts_.roots.get();
  const auto& tables = root.layers->tables();
  std::map<Table, std::uint64_t> bytes;
  const std::string rows(1, static_cast<char>(state::KeyFamily::row));
  // What cannot be read now is not metered: it is folded when more comes, or when asked.
  static_cast<void>(
      root.state
          ->scan(rows, rows,
                 [&](std::string_view key, std::string_view value) {
                   const auto table = state::table_of_row_key(key);
                   const auto versions = state::version_prefix_of(key);
                   if (!table || !versions) return false;
                   const auto layers = tables.find(*table);
                   const bool has_fold = layers != tables.end() && !layers->second->folds.empty();
                   const Position folded =
                       has_fold ? layers->second->folds.back()->up_to : Position{};
                   if (state::position_of_suffix(key.substr(versions->size())) > folded) {
                     bytes[*table] += row_bytes(key, value);
                   }
                   return !stopped_;
                 })
          .ok());
  const env::Lock lock(meter_mutex_);
  for (const auto& [table, size] : bytes) delta_bytes_[table] += size;
}

std::optional<Maintenance::Table> Maintenance::most_urgent() {
  const std::int64_t now_ns = parts_.core.env().clock.steady_ns();
  std::erase_if(not_before_ns_, [&](const auto& table) { return table.second <= now_ns; });
  const manifest::Root root = *parts_.roots.get();  // a copy, as in survey()
  for (const auto& [key, layers] : root.layers->tables()) {
    if (not_before_ns_.contains(key) || root.branch(key.second) == nullptr) continue;
    const Position folded = layers->folds.empty() ? Position{} : layers->folds.back()->up_to;
    const auto unfolded =
        std::find_if(layers->pinned.begin(), layers->pinned.end(),
                     [&](const auto& pinned) { return pinned.position > folded; });
    const std::span<const table::PinnedFragment> pinned(unfolded, layers->pinned.end());
    if (pinned.size() >= options_.fold_fragments_apart) return key;
    if (pinned.size() < options_.fold_fragments) continue;
    if (table::overlap_of(pinned) >= options_.fold_fragments) return key;
  }
  const env::Lock lock(meter_mutex_);
  std::erase_if(delta_bytes_,
                [&](const auto& metered) { return root.branch(metered.first.second) == nullptr; });
  std::optional<Table> most;
  std::uint64_t most_bytes = 0;
  for (const auto& [table, bytes] : delta_bytes_) {
    if (bytes < options_.fold_bytes || bytes <= most_bytes || not_before_ns_.contains(table)) {
      continue;
    }
    most = table;
    most_bytes = bytes;
  }
  return most;
}

env::NextStep Maintenance::step() {
  if (stopped_ || !options_.in_background) return env::NextStep::when_woken();
  if (is_checkpoint_due()) {
    const env::Lock lock(mutex_);
    static_cast<void>(checkpoint().ok());  // R4: nothing depends on it
  }
  if (!std::exchange(surveyed_, true)) survey();
  const auto table = most_urgent();
  if (!table) {
    return not_before_ns_.empty() ? env::NextStep::when_woken()
                                  : env::NextStep::after_ms(kRetryDelayMs);
  }
  // Where the log would refuse the fold, its files would be written in vain, time after time.
  if (!parts_.core.enter(Method::optimize)) return env::NextStep::after_ms(kRetryDelayMs);
  std::uint64_t counted = 0;
  {
    const env::Lock lock(meter_mutex_);
    counted = delta_bytes_[*table];
  }
  const env::Lock lock(mutex_);
  const auto folded = fold(*table, options_.fold);
  if (folded) forget_metered({{*table, counted}});
  // One that cannot be folded, or need not be, keeps no other one from it.
  if (!folded || !*folded) {
    not_before_ns_[*table] = parts_.core.env().clock.steady_ns() + kRetryDelayMs * 1'000'000;
  }
  return env::NextStep::now();
}

void Maintenance::forget_metered(const std::map<Table, std::uint64_t>& folded) {
  const env::Lock lock(meter_mutex_);
  for (const auto& [table, bytes] : folded) {
    std::uint64_t& metered = delta_bytes_[table];
    metered -= std::min(bytes, metered);
  }
}

// ---- cleanup ------------------------------------------------------------------------------------

Result<Position> Maintenance::horizon_of(const manifest::Branch& branch,
                                         const CleanupOptions& options) const {
  if (!options.keep_commits && !options.older_than_ms) return Position{};
  const std::int64_t now_ms = parts_.core.log().clock_ms();
  const auto is_kept = [&](std::uint64_t count, std::int64_t committed_ms) {
    return (options.keep_commits && count <= *options.keep_commits) ||
           (options.older_than_ms && committed_ms > now_ms - *options.older_than_ms);
  };
  // The last commit that must stay readable; what was before it may go.
  Position horizon;
  std::optional<manifest::CommitRef> at = branch.head;
  for (std::uint64_t count = 1; at; ++count) {
    BRAID_ASSIGN(const manifest::CommitMeta commit, meta_at(parts_.core.log(), at->position));
    horizon = at->position;
    // Older than everything that is kept, this one shows how the graph was then.
    if (!is_kept(count, commit.committed_ms)) break;
    // The last that is asked for: what was before it is needed for nothing.
    if (!options.older_than_ms && count == options.keep_commits) break;
    if (commit.parents.empty()) return Position{};
    at = commit.parents.front();
  }
  return horizon;
}

namespace {

using Horizons = std::map<BranchIncarnation, Position>;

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

}  // namespace

Result<std::vector<table::Floor>> Maintenance::floors_to_raise(const CleanupOptions& options) {
  const auto held = parts_.roots.held();
  const manifest::Root& root = *held.back();
  Horizons own;
  for (const manifest::Branch* const branch : root.branches.list()) {
    BRAID_ASSIGN(own[branch->incarnation], horizon_of(*branch, options));
  }
  const Horizons earliest = earliest_reads(root, own);
  const HeldReads held_reads(held);
  std::vector<table::Floor> floors;
  for (const auto& [key, layers] : root.layers->tables()) {
    if (!own.contains(key.second)) continue;  // its branch is gone
    const Position horizon = std::min(earliest.at(key.second), held_reads.earliest(key.second));
    table::Floor floor{key.first, key.second, {}};
    for (const auto& fold : layers->folds) {
      if (fold->up_to <= horizon) floor.position = fold->up_to;
    }
    const bool is_higher = floor.position > layers->floor;
    if (is_higher && std::all_of(held.begin(), held.end(), [&](const auto& other) {
          return other->layers->can_raise(floor);  // G7
        })) {
      floors.push_back(floor);
    }
  }
  return floors;
}

Status Maintenance::check_folds(const std::vector<table::Floor>& floors) {
  const auto root = parts_.roots.get();
  for (const table::Floor& floor : floors) {
    const auto layers = root->layers->tables().find({floor.table, floor.branch});
    if (layers == root->layers->tables().end()) continue;  // its branch was deleted meanwhile
    for (const auto& fold : layers->second->folds) {
      if (fold->up_to != floor.position) continue;
      for (const table::PinnedFragment& fragment : fold->fragments) {
        BRAID_TRY(parts_.core.fragments().check_whole(*fragment.pin));
        if (fragment.deletes == nullptr) continue;
        BRAID_TRY(parts_.core.fragments().verify_deletes(fragment));
      }
    }
  }
  return Unit{};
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
  const Status sealed = parts_.log.seal();
  if (sealed || sealed.error().code() != ErrorCode::outcome_unknown) return sealed;
  BRAID_TRY(parts_.sequencer.recover_log());
  return parts_.log.seal();
}

Result<std::uint64_t> Maintenance::raise_floors(const CleanupOptions& options) {
  for (int attempt = 1;; ++attempt) {
    BRAID_ASSIGN(std::vector<table::Floor> floors, floors_to_raise(options));
    BRAID_TRY(check_folds(floors));
    const std::uint64_t count = floors.size();
    const Status raised = raise(std::move(floors));
    if (raised) return count;
    // Branches came or went meanwhile.
    const bool is_touched = raised.error().code() == ErrorCode::read_set_changed;
    if (!is_touched || attempt == kAttemptsMax) return raised.error();
  }
}

Result<CleanupReport> Maintenance::cleanup(const CleanupOptions& options) {
  const env::Lock lock(mutex_);
  BRAID_ASSIGN(const auto alone,
               parts_.core.lock_readers_out(parts_.core.options().open.lock_wait_ms));
  CleanupReport report;
  // Before anything is written, too: on a full disk that makes the room for the rest. What stops it
  // is told by the second one.
  static_cast<void>(sweep(report).ok());
  BRAID_ASSIGN(report.tables_cleaned, raise_floors(options));
  BRAID_TRY(show_what_went());
  BRAID_TRY(sweep(report));
  // Before this, entries may still come that are to be erased.
  BRAID_TRY(parts_.applier.drain());
  BRAID_ASSIGN(const std::uint64_t below_floors, erase_below_floors());
  BRAID_ASSIGN(const std::uint64_t of_branches, erase_deleted_branches());
  report.entries_erased = below_floors + of_branches;
  return report;
}

Status Maintenance::sweep(CleanupReport& report) {
  BRAID_ASSIGN(const FragmentStore::Swept swept, parts_.core.fragments().sweep([this] {
    std::vector<std::shared_ptr<const table::Layers>> live;
    for (const auto& held : parts_.roots.held()) live.push_back(held->layers);
    return live;
  }));
  report.files_removed += swept.files;
  report.bytes_removed += swept.bytes;
  return Unit{};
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
  const auto root = parts_.roots.get();
  const schema::Schema& schema = root->catalog->schema();
  if (schema.edge_type(floor.table) != nullptr) {
    for (const Direction direction : {Direction::kOut, Direction::kIn}) {
      prefixes.push_back(state::adjacency_prefix(direction, floor.table, floor.branch));
    }
  }
  for (const std::string& prefix : prefixes) {
    BRAID_ASSIGN(const std::uint64_t count, erase_versions(prefix, floor, false));
    erased += count;
  }
  // Unique values have no other place: the last one that took a value stays.
  const schema::RecordType* type = table::type_of(schema, floor.table);
  for (std::uint32_t ordinal = 0; type != nullptr && ordinal < type->uniques.size(); ++ordinal) {
    BRAID_ASSIGN(
        const std::uint64_t count,
        erase_versions(state::unique_prefix(floor.table, floor.branch, ordinal), floor, true));
    erased += count;
  }
  return erased;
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
  for (const KeyFamily family :
       {KeyFamily::row, KeyFamily::unique, KeyFamily::out_adjacency, KeyFamily::in_adjacency}) {
    const std::string all(1, static_cast<char>(family));
    std::optional<std::string> from = all;
    while (from) {
      // From one table of one branch to the next.
      BRAID_ASSIGN(const auto next, parts_.state.seek(*from, all));
      const auto table = next ? state::table_of_versioned_key(next->first) : std::nullopt;
      if (!table) break;
      const std::string here = next->first.substr(0, state::kTablePrefixBytes);
      from = state::after_prefix(here);
      // A branch is named by the position that created it (C11): later ones are not known here.
      if (table->second.value > seen.value) continue;
      const auto reader = readers.find(table->second);
      const Position up_to = reader == readers.end() ? Position{} : reader->second;
      if (up_to == table::kNoLimit) continue;
      const auto is_unread = [&](std::string_view, Position position) { return position > up_to; };
      BRAID_ASSIGN(const std::uint64_t count, erase_if(here, is_unread));  // C12
      erased += count;
    }
  }
  return erased;
}

Result<std::uint64_t> Maintenance::erase_versions(const std::string& prefix,
                                                  const table::Floor& floor, bool keeps_newest) {
  std::string kept;  // version prefix of the newest entry at or below the floor
  return erase_if(prefix, [&](std::string_view versions, Position position) {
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
  for (bool more = true; more;) {
    more = false;
    std::vector<std::string> keys;
    BRAID_TRY(parts_.state.scan(from, prefix, [&](std::string_view key, std::string_view) {
      if (keys.size() == kEraseKeysMax) {
        from = key;
        more = true;
        return false;
      }
      const auto versions = state::version_prefix_of(key);
      if (!versions) return true;
      const Position position = state::position_of_suffix(key.substr(versions->size()));
      if (is_doomed(*versions, position)) keys.emplace_back(key);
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

}  // namespace braid::engine
