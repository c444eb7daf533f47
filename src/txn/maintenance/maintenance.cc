// SPDX-License-Identifier: Apache-2.0
#include "txn/maintenance/maintenance.h"

#include <algorithm>
#include <set>
#include <span>
#include <string>
#include <utility>

#include "base/env/memory_limit.h"
#include "base/env/real.h"
#include "storage/archive/archived_log.h"
#include "storage/index/index_store.h"
#include "storage/index/shared_topology.h"
#include "storage/manifest/hidden_branch.h"
#include "storage/state/keys.h"
#include "storage/table/effects.h"
#include "txn/commit/record.h"
#include "txn/history/topologies.h"
#include "txn/maintenance/cleanup_cache.h"
#include "txn/maintenance/early_flush.h"
#include "txn/maintenance/horizon_folds.h"
#include "txn/write/operation_rows.h"

namespace braid::maintenance {
namespace {

// After a fold that failed: the disk may be full for a while.
constexpr std::int64_t kRetryDelayMs = 10'000;

// While the graph closes, only fragments with fewer live rows than this are compacted.
constexpr std::uint32_t kClosingLivePercent = 25;

Status check_not_cancelled(const std::atomic<bool>& is_cancelled) {
  if (!is_cancelled) return Unit{};
  return Error(ErrorCode::cancelled, "the graph is being closed");
}

// A flush marks rows as deleted, and only the next one rewrites their fragments.
bool has_sparse_fragment(const table::Layers::Table& files, const table::FoldOptions& options) {
  const auto is_sparse = [&](const table::PinnedFragment& pinned) {
    const std::uint64_t rows = pinned.pin->summary.rows;
    return pinned.deletes != nullptr &&
           (rows - pinned.deletes->rows) * 100 < rows * options.live_percent_min;
  };
  return !files.folds.empty() && std::ranges::any_of(files.folds.back()->fragments, is_sparse);
}

/// A large compaction takes nearly all memory that the budget has for work, so it gives way.
Status check_room_to_compact() {
  if (env::work_bytes() <= env::bytes_for(env::MemoryShare::kWork) / 2) return Unit{};
  return Error(ErrorCode::unavailable,
               "loads or queries are using the memory that a compaction needs; try again later");
}

/// Hands on, until it is told to stop.
class StoppableFolds final : public table::FoldSink {
 public:
  StoppableFolds(fragments::FragmentStore& store, const Ulid& operation,
                 const std::atomic<bool>& stopped)
      : files_(store, operation), stopped_(stopped) {}

  Result<std::unique_ptr<table::FragmentTarget>> begin_fragment(
      const std::shared_ptr<const schema::RecordType>& type, bool is_edge,
      const table::FragmentOptions& options) override {
    BRAID_TRY(go_on());
    table::FragmentOptions bounded = options;
    bounded.batch_bytes = std::min<std::uint64_t>(options.batch_bytes, env::memory_bytes() / 8);
    return files_.begin_fragment(type, is_edge, bounded);
  }
  Result<table::DeletesPin> put_deletes(const table::DeletionVector& deletes) override {
    BRAID_TRY(go_on());
    return files_.put_deletes(deletes);
  }
  Status go_on() override { return check_not_cancelled(stopped_); }
  Status go_on_compacting() override { return check_room_to_compact(); }

 private:
  fragments::FoldFiles files_;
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

// A background flush does not rebuild larger topologies, so that it keeps up with the commits.
constexpr std::uint64_t kFlushTopologyEdgesMax = std::uint64_t{8} << 20;

fragments::FragmentStore::TopologyOptions topology_options(const write::Writer& writer) {
  return {[&writer] { return writer.check_open(); }, env::memory_bytes() / 4};
}

/// With `repairs`, each file is verified for the first branch that uses it.
void store_all_topologies(const write::Writer& writer, bool repairs) {
  const history::Store& store = writer.store();
  const auto root = store.roots.get();
  auto options = topology_options(writer);
  options.repairs = repairs;
  std::vector<const manifest::Branch*> branches = root->branches.branches_and_tags();
  std::ranges::sort(branches, {}, &manifest::Branch::incarnation);
  std::set<std::uint64_t> seen;
  for (const manifest::Branch* const branch : branches) {
    if (manifest::is_hidden(branch->name)) continue;
    const table::Image head = history::image_of(store, root, *branch);
    bool has_new = false;
    for (const schema::EdgeType& edge : head.schema().edge_types()) {
      const auto key = index::stored_topology_key(head, edge);
      if (key && seen.insert(key->identity.low).second) has_new = true;
    }
    if (has_new) store.fragments.store_topologies(head, options);
  }
}

/// Including dropped ones.
std::set<TableId> tables_ever(const manifest::Root& root, const manifest::Branch& branch) {
  std::set<TableId> tables;
  for (const auto* version = root.catalogs->at(branch.catalog).get(); version != nullptr;
       version = version->previous.get()) {
    for (const auto& type : version->catalog->schema().node_types()) tables.insert(type.id);
    for (const auto& type : version->catalog->schema().edge_types()) tables.insert(type.id);
  }
  return tables;
}

/// The branches with a fold or with expired versions, ancestors first. Each has a branch that reads
/// all of its kept versions, which is null if that was deleted meanwhile.
std::map<BranchIncarnation, const manifest::Branch*> branches_to_fold(const manifest::Root& root,
                                                                      const KeptVersions& kept) {
  std::set<BranchIncarnation> folded;
  for (const auto& [key, files] : root.layers->tables()) {
    if (!files->folds.empty()) folded.insert(key.second);
  }
  std::map<BranchIncarnation, const manifest::Branch*> found;
  for (const auto& [branch, spans] : kept) {
    if (!spans.empty() && (spans.back().first != Position{} || folded.contains(branch)))
      found[branch] = root.branch(branch);
  }
  for (const manifest::Branch* const reader : root.branches.unordered()) {
    for (const manifest::Fork& fork : reader->forks) {
      const auto at = found.find(fork.branch);
      if (at != found.end() && at->second == nullptr &&
          fork.position >= kept.at(fork.branch).back().last)
        at->second = reader;
    }
  }
  return found;
}

void backfill_indexes(const history::Store& store) {
  const auto root = store.roots.get();
  std::vector<table::Image> heads;
  for (const manifest::Branch* const branch : root->branches.branches_and_tags())
    heads.push_back(history::image_of(store, root, *branch));
  store.fragments.indexes().backfill(heads);
}

}  // namespace

Maintenance::Maintenance(const Parts& parts, const MaintenanceOptions& options)
    : parts_(parts),
      options_(options),
      schedule_(
          std::make_unique<FlushSchedule>(options.early_flush_rows, parts.roots.get()->position)) {
  if (parts_.checkpoints) {
    plan_checkpoint_after(
        std::max((*parts_.checkpoints)->last_attempt(), options_.shared_checkpoint));
  }
  if (options_.packs_log && archive::archive_of(parts_.log) != nullptr) {
    const std::uint64_t records = options_.shared ? 0 : options_.background_pack_records;
    pack_job_at_ = archive::image_position(parts_.log).value + records;
  }
  job_ = parts_.writer.env().workers.start("maintenance", [this] { return step(); });
  if (options_.in_background) job_->wake();
}

Maintenance::~Maintenance() { stop(); }

void Maintenance::stop() {
  stopped_ = true;
  is_cancelled_ = true;
  job_->stop();
  if (pack_job_ != nullptr) pack_job_->stop();
  const env::Lock archiving(archive_mutex_);
  const env::Lock lock(mutex_);  // a caller's work ends before the graph has another owner
}

Status Maintenance::check_running() const {
  return stopped_ ? Status(Error(ErrorCode::unavailable, "the graph is closed")) : Unit{};
}

void Maintenance::while_paused(const std::function<void()>& work) {
  const env::Lock archiving(archive_mutex_);
  const env::Lock lock(mutex_);
  work();
}

manifest::Root Maintenance::copy_of_root() {
  const env::Lock lock(mutex_);
  return *parts_.roots.get();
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
  if (branch == nullptr || !branch->head ||
      table::type_of(root->catalogs->schema_at(branch->catalog), table.first) == nullptr)
    return std::optional<Folded>();
  BRAID_ASSIGN(const bool has_own, has_own_changes(*root, table.first, table.second));
  if (!has_own) return std::optional<Folded>();
  fragments::FragmentStore& fragments = parts_.writer.fragments();
  env::Env& env = parts_.writer.env();
  fragments::FragmentStore::Operation operation(fragments, env::make_ulid(env.clock, env.random));
  StoppableFolds sink(fragments, operation.id(), is_cancelled_);
  // As of the head, which readers of the past name, and not of what came after it elsewhere.
  const table::Image image =
      history::image_of(parts_.writer.store(), root, *branch, branch->head->position);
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

Result<bool> Maintenance::fold_at_horizon(const Table& table, BranchIncarnation reader,
                                          const KeptVersions& kept, std::size_t value_files_max) {
  const auto root = parts_.roots.get();
  if (root->branch(reader) == nullptr) return false;  // it was deleted meanwhile
  manifest::BranchMap lineage;
  lineage.put(*root->branch(reader));
  const auto branch = manifest::branch_or_ancestor(lineage, table.second);
  if (!branch) return false;
  fragments::FragmentStore& fragments = parts_.writer.fragments();
  const env::Env& env = parts_.writer.env();
  fragments::FragmentStore::Operation operation(fragments, env::make_ulid(env.clock, env.random));
  StoppableFolds sink(fragments, operation.id(), is_cancelled_);
  const auto records = HorizonFolds(parts_.writer.store(), *root, *branch, table.first, kept, sink)
                           .build(options_.fold, value_files_max);
  if (records && records->empty()) return false;
  Status published = records ? Status(Unit{}) : Status(records.error());
  std::size_t count = 0;
  for (auto layers = root->layers; published && count < records->size();) {
    const auto basis = commit::LayersRequest::basis_of(*layers, table.first, table.second);
    published = parts_.sequencer.publish_layers({{(*records)[count], {}}, {basis}, true});
    if (published) ++count;
    layers = parts_.roots.get()->layers;
  }
  if (published) return true;
  if (published.error().code() == ErrorCode::outcome_unknown) {
    operation.keep();
  } else if (count == 0) {  // otherwise a sweep deletes the files that no record names
    fragments.discard(operation.id());
  }
  if (published.error().code() == ErrorCode::read_set_changed) return count > 0;
  return published.error();
}

Status Maintenance::fold_at_horizons(const KeptVersions& kept, std::size_t value_files_max) {
  const manifest::Root root = *parts_.roots.get();
  SmallForks small(root);
  bool has_folded = false;
  for (const auto& [branch, reader] : branches_to_fold(root, kept)) {
    if (reader == nullptr) continue;
    CleanupCache::Commit start;
    if (const Position first = kept.at(branch).back().first; first != Position{}) {
      BRAID_ASSIGN(start, plan_->cache->commit(first));
    }
    const bool keeps_all =
        reader->incarnation == branch && start.first_parent.value < branch.value;  // C11
    for (const TableId table : tables_ever(root, *reader)) {
      if (yields()) break;
      BRAID_ASSIGN(const bool is_spared,
                   keeps_all ? small.contains(table, *reader) : Result<bool>(false));
      if (is_spared) continue;
      BRAID_ASSIGN(const bool is_folded,
                   fold_at_horizon({table, branch}, reader->incarnation, kept, value_files_max));
      has_folded = has_folded || is_folded;
    }
  }
  // A flush at a fork point also changes the files that the fork reads.
  if (has_folded) store_all_topologies(parts_.writer, false);
  return Unit{};
}

Result<OptimizeReport> Maintenance::optimize(const OptimizeOptions& options) {
  BRAID_ASSIGN(OptimizeReport report, fold_all(options));
  BRAID_TRY(pack_log(options_.pack_records));  // it deletes the checkpoints
  if (!options.checkpoint) return report;
  const env::Lock lock(mutex_);
  BRAID_TRY(check_running());
  BRAID_TRY(parts_.applier.drain());
  BRAID_ASSIGN(report.checkpoint, checkpoint());
  return report;
}

Result<OptimizeReport> Maintenance::fold_all(const OptimizeOptions& options) {
  const env::Lock lock(mutex_);
  BRAID_TRY(check_running());
  if (options.checkpoint && !parts_.checkpoints) return parts_.checkpoints.error();
  table::FoldOptions fold_options = options_.fold;
  fold_options.compact_all = options.compact_all;
  OptimizeReport report;
  auto loan = parts_.writer.borrow_space();
  const bool is_low = loan != nullptr;
  std::map<Table, std::uint64_t> metered;
  {
    const env::Lock metering(meter_mutex_);
    metered = delta_bytes_;
  }
  const auto root = parts_.roots.get();
  SmallForks small(*root);
  for (const manifest::Branch* const branch : root->branches.branches_and_tags()) {
    if (manifest::is_hidden(branch->name)) continue;
    const schema::Schema& schema = root->catalogs->schema_at(branch->catalog);
    std::vector<TableId> tables;
    for (const auto& type : schema.node_types()) tables.push_back(type.id);
    for (const auto& type : schema.edge_types()) tables.push_back(type.id);
    for (const TableId table : tables) {
      BRAID_ASSIGN(const bool is_spared, small.contains(table, *branch));
      if (is_spared) continue;
      BRAID_ASSIGN(const auto folded,
                   fold_within_space({table, branch->incarnation}, fold_options, is_low));
      if (!folded) continue;
      report.tables_folded += 1;
      report.fragments_before += folded->fragments_before;
      report.fragments_after += folded->fragments_after;
    }
  }
  if (!is_low) store_all_topologies(parts_.writer, true);
  history::prune_topologies(parts_.writer.store());
  forget_metered(metered);
  loan.reset();  // indexes and checkpoints free nothing
  backfill_indexes(parts_.writer.store());
  return report;
}

Result<Position> Maintenance::checkpoint() {
  BRAID_ASSIGN(const recovery::Checkpoints* const checkpoints, parts_.checkpoints);
  // Also if this one fails: a disk that has no room for it is not filled again and again.
  plan_checkpoint_after(parts_.roots.get()->position.next());
  return checkpoints->make(parts_.state, [this](const commit::Checkpoint& made) {
    return parts_.sequencer.record_checkpoint(made);
  });
}

void Maintenance::plan_checkpoint_after(Position last) {
  checkpoint_at_ =
      last.value + std::max(options_.checkpoint_records, last.value / options_.checkpoint_divisor);
}

bool Maintenance::is_checkpoint_due() const {
  return parts_.state.applied().position.value >= checkpoint_at_;
}

// ---- in the background --------------------------------------------------------------------------

void Maintenance::note_applied(const std::vector<state::StateWrite>& writes) {
  if (!options_.in_background) return;
  bool is_urgent = is_checkpoint_due() || parts_.state.applied().position.value >= pack_job_at_;
  {
    const env::Lock lock(meter_mutex_);
    const bool had_work = schedule_->has_work();
    for (const state::StateWrite& write : writes) {
      const auto table = state::table_of_row_key(write.key);
      if (!table || !write.value) continue;
      std::uint64_t& bytes = delta_bytes_[*table];
      bytes += row_bytes(write.key, *write.value);
      is_urgent = is_urgent || bytes >= options_.fold_bytes;
      schedule_->note_row(table->second);
    }
    is_urgent = is_urgent || had_work != schedule_->has_work();
    for (const state::StateWrite& write : writes) {
      is_urgent = is_urgent || write.key.front() == static_cast<char>(state::KeyFamily::pin);
    }
  }
  if (is_urgent) job_->wake();
}

void Maintenance::survey() {
  const manifest::Root root = copy_of_root();
  const auto& tables = root.layers->tables();
  std::map<Table, std::uint64_t> bytes;
  std::map<BranchIncarnation, std::uint64_t> counts;
  const std::string rows(1, static_cast<char>(state::KeyFamily::row));
  const auto meter = [&](std::string_view key, std::string_view value) {
    const auto table = state::table_of_row_key(key);
    const auto versions = state::version_prefix_of(key);
    if (!table || !versions) return false;
    const auto layers = tables.find(*table);
    const bool has_fold = layers != tables.end() && !layers->second->folds.empty();
    const Position folded = has_fold ? layers->second->folds.back()->up_to : Position{};
    if (state::position_of_suffix(key.substr(versions->size())) > folded) {
      bytes[*table] += row_bytes(key, value);
      ++counts[table->second];
    }
    return !stopped_;
  };
  // What cannot be read now is not metered: it is folded when more comes, or when asked.
  static_cast<void>(root.state->scan_uncached(rows, rows, meter).ok());
  const env::Lock lock(meter_mutex_);
  for (const auto& [table, size] : bytes) delta_bytes_[table] += size;
  for (const auto& [branch, count] : counts) schedule_->note_older_rows(branch, count);
}

std::optional<Maintenance::Table> Maintenance::most_urgent() {
  const std::int64_t now_ns = parts_.writer.env().clock.steady_ns();
  std::erase_if(not_before_ns_, [&](const auto& table) { return table.second <= now_ns; });
  const manifest::Root root = copy_of_root();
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
  schedule_->note_fragments(*root.layers, root.position);
  schedule_->forget([&](BranchIncarnation branch) { return root.branch(branch) == nullptr; });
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
  if (is_checkpoint_due() && parts_.writer.check_writable()) {
    const env::Lock lock(mutex_);
    if (is_checkpoint_due())
      failures_.note(Task::kCheckpoint, checkpoint());  // R4: nothing depends on it
  }
  if (parts_.state.applied().position.value >= pack_job_at_) {
    pack_job_at_ = UINT64_MAX;
    pack_job_ = parts_.writer.env().workers.start("packing", [this] { return pack_step(); });
    pack_job_->wake();
  }
  if (!std::exchange(surveyed_, true)) survey();
  const auto table = most_urgent();
  if (!table) {
    if (run_early_flushes()) return env::NextStep::after_ms(FlushSchedule::kPauseMs);
    return not_before_ns_.empty() ? env::NextStep::when_woken()
                                  : env::NextStep::after_ms(kRetryDelayMs);
  }
  // Where the log would refuse the fold, its files would be written in vain, time after time.
  if (!parts_.writer.check_writable()) return env::NextStep::after_ms(kRetryDelayMs);
  std::uint64_t counted = 0;
  {
    const env::Lock lock(meter_mutex_);
    counted = delta_bytes_[*table];
  }
  const env::Lock lock(mutex_);
  const Status room = counted < options_.fold_bytes ? check_room_to_compact() : Unit{};
  const auto folded = room ? fold(*table, options_.fold) : room.error();
  if (room) failures_.note(Task::kFlush, folded);
  if (folded) forget_metered({{*table, counted}});
  // One that cannot be folded, or need not be, keeps no other one from it.
  if (!folded || !*folded) {
    not_before_ns_[*table] = parts_.writer.env().clock.steady_ns() + kRetryDelayMs * 1'000'000;
  } else {
    restore_topologies(table->second, kFlushTopologyEdgesMax);
    if (stopped_) interrupted_ = table->second;
  }
  return env::NextStep::now();
}

void Maintenance::restore_topologies(BranchIncarnation branch, std::uint64_t edges_max) {
  const auto root = parts_.roots.get();
  if (root->branch(branch) == nullptr) return;
  auto topologies = topology_options(parts_.writer);
  topologies.edges_max = edges_max;
  topologies.gives_way = true;
  topologies.may_go_on = [this] { return check_not_cancelled(is_cancelled_); };
  history::store_topologies(parts_.writer.store(), root->branch(branch)->name, topologies);
}

bool Maintenance::flush_early(BranchIncarnation branch) {
  const auto root = parts_.roots.get();
  const manifest::Branch* const head = root->branch(branch);
  if (head == nullptr || manifest::is_hidden(head->name)) return false;
  const table::Image image = history::image_of(parts_.writer.store(), root, *head);
  bool has_flushed = false;
  for (const schema::RecordType* const type : write::all_tables(image.schema())) {
    if (is_cancelled_) break;
    const Table table(type->id, branch);
    const auto is_due = is_worth_flushing(image, type->id, options_.early_flush_rows,
                                          root->layers->of(type->id, branch).folds.size());
    if (!is_due || !*is_due || parts_.writer.borrow_space() != nullptr) continue;
    std::uint64_t counted = 0;
    {
      const env::Lock lock(meter_mutex_);
      counted = delta_bytes_[table];
    }
    table::FoldOptions options = options_.fold;
    // A closing process would not rebuild the search indexes of a large file that it rewrites.
    if (stopped_)
      options.live_percent_min = std::min(options.live_percent_min, kClosingLivePercent);
    const auto folded = fold(table, options);
    failures_.note(Task::kFlush, folded);
    if (!folded || !*folded) continue;
    forget_metered({{table, counted}});
    has_flushed = true;
    if (has_sparse_fragment(parts_.roots.get()->layers->of(type->id, branch), options))
      static_cast<void>(fold(table, options).ok());
  }
  return has_flushed;
}

bool Maintenance::run_early_flushes() {
  const env::Clock& clock = parts_.writer.env().clock;
  std::vector<BranchIncarnation> branches;
  {
    const env::Lock lock(meter_mutex_);
    branches = schedule_->due(clock.steady_ns());
    if (branches.empty()) return schedule_->has_work();
  }
  for (const BranchIncarnation branch : branches) {
    const env::Lock lock(mutex_);
    if (!parts_.writer.check_writable() || parts_.writer.borrow_space() != nullptr) break;
    const bool has_flushed = flush_early(branch);
    restore_topologies(branch, kEarlyFlushEdgesMax);  // also those that a bulk write has left out
    if (has_flushed && stopped_) interrupted_ = branch;
  }
  const env::Lock lock(meter_mutex_);
  schedule_->finish(clock.steady_ns());
  return schedule_->has_work();
}

void Maintenance::forget_metered(const std::map<Table, std::uint64_t>& folded) {
  const env::Lock lock(meter_mutex_);
  for (const auto& [table, bytes] : folded) {
    std::uint64_t& metered = delta_bytes_[table];
    metered -= std::min(bytes, metered);
  }
}

}  // namespace braid::maintenance
