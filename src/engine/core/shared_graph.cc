// SPDX-License-Identifier: Apache-2.0
#include "engine/core/shared_graph.h"

#include <algorithm>
#include <iterator>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "base/util/error_reason.h"
#include "braid/storage.h"
#include "engine/core/access/permit.h"
#include "engine/core/cached_files.h"
#include "engine/core/graph_core.h"
#include "storage/archive/packing.h"
#include "storage/log/memory_log.h"
#include "storage/remote/new_shared_graph.h"
#include "storage/remote/shared_checkpoints.h"
#include "storage/remote/storage.h"
#include "storage/search/segment_cache.h"
#include "storage/state/memory_state.h"
#include "storage/state/registry.h"
#include "txn/recovery/lazy_state.h"
#include "txn/recovery/recovery.h"

namespace braid {
namespace engine {
namespace {

/// More frequent than in a directory, because every new machine starts from a checkpoint.
constexpr std::uint64_t kSharedCheckpointRecords = 20'000;
constexpr std::uint64_t kSharedCheckpointDivisor = 8;
/// A follower moves what it has followed from memory to its state store at this size.
constexpr std::uint64_t kFollowerOverlayBytes = std::uint64_t{1} << 20U;

constexpr std::uint64_t kSharedPackRecords = 1'024;
/// A cached state store that is this far behind the image starts again from the image.
constexpr std::uint64_t kReplayedRecordsMax = 8'192;
/// A server copies the rest of the image after this time, so that a failover finds it ready.
constexpr std::int64_t kImageCopyDelayMs = 60'000;
constexpr std::int64_t kImageCopyPauseMs = 100;

const archive::ArchivedLog& archived(const log::CommitLog& log) {
  return *archive::archive_of(log);
}

/// Only the writer erases entries from its state store. Other stores are replaced after each
/// truncation that is no packing, so that they neither grow for ever nor keep deleted values.
std::string state_path_prefix(const shared::Storage& storage, const log::CommitLog& log) {
  return fmt::format("{}/states/{}.", storage.cache().path,
                     archive::last_reduction(*archived(log).generation()).value);
}

/// That of the store which an earlier handle has left, or a new one. `replaced` is not reused.
std::string private_state_path(const shared::Storage& storage, const log::CommitLog& log,
                               const std::string& replaced) {
  const std::string prefix = state_path_prefix(storage, log);
  const std::string folder = env::parent_of(prefix);
  const auto names = storage.local_files().list(folder);
  for (const std::string& name : names&& replaced.empty() ? *names : std::vector<std::string>()) {
    std::string path = env::join(folder, name) + "/state";
    if (path.starts_with(prefix) && !storage.local_files().stat(path + ".replaced")) return path;
  }
  return fmt::format("{}{}/state", prefix, archived(log).generation()->record.value);
}

/// A root after a truncation record must not need the image that the record replaces.
Status adopt_truncations(const log::CommitLog& log, Position after, Position last) {
  bool has_truncation = false;
  after = std::max(after, archived(log).generation()->record);
  BRAID_TRY(log.read(after.next(), last, [&](const log::Record& record) -> Status {
    if (record.type == state::number_of(state::RecordType::truncation)) has_truncation = true;
    return Unit{};
  }));
  return has_truncation ? archived(log).adopt_newest() : Status(Unit{});
}

/// Whether the store cannot copy what it lacks from the newest image, or would replay much.
bool is_left_behind(state::State& store, const log::CommitLog& log) {
  if (store.applied().position.value + kReplayedRecordsMax < archive::image_position(log).value)
    return true;
  const auto resumed = recovery::LazyState::resume({&store, [](state::State*) {}}, archived(log));
  return !resumed || *resumed == nullptr;
}

/// Snapshots may still read the store when the next one has replaced it.
std::shared_ptr<state::State> removed_once_replaced(std::unique_ptr<state::State> store,
                                                    std::weak_ptr<env::FileSystem> storage,
                                                    env::FileSystem& files, std::string path) {
  state::State* const raw = store.get();
  return {raw, [owned = std::move(store), storage = std::move(storage), &files,
                path = std::move(path)](state::State*) mutable {
            const auto is_locked = storage.lock();
            if (is_locked) std::ignore = owned->flush();  // it may have to make room in the cache
            owned.reset();
            if (is_locked && files.stat(path + ".replaced"))
              std::ignore = env::remove_tree(files, env::parent_of(path));
          }};
}

env::NextStep copy_image_step(const manifest::RootHolder& roots) {
  const std::shared_ptr<const state::State> store = roots.get()->state;
  const recovery::LazyState* const lazy = recovery::lazy_of(*store);
  const Result<bool> has_more = lazy == nullptr ? Result<bool>(false) : lazy->copy_some();
  return env::NextStep::after_ms(has_more && *has_more ? kImageCopyPauseMs : kImageCopyDelayMs);
}

/// A slot of the core. While it exists, a full cache disk makes the core close its idle files.
class FileCloser {
 public:
  explicit FileCloser(GraphCore& core) : space_(core.shared_storage()->space()) {
    space_->set_closer([&core] {
      core.segments().clear();
      core.views().note_failure(Error(ErrorCode::corrupt, "the views keep evicted files open"));
      core.fragments().close_unnamed(*table::Layers::none());
    });
  }
  ~FileCloser() { space_->set_closer({}); }
  FileCloser(const FileCloser&) = delete;
  FileCloser& operator=(const FileCloser&) = delete;

 private:
  const std::shared_ptr<shared::CacheSpace> space_;
};

/// Removes the checkpoints from before the last truncation.
Status remove_outdated_copies(shared::Storage& storage, const std::string& state_path) {
  env::FileSystem& files = storage.local_files();
  const std::string current = env::parent_of(state_path);
  if (files.stat(current)) return Unit{};
  return env::remove_tree(files, env::join(storage.cache().path, "checkpoints"));
}

Status remove_other_states(env::FileSystem& files, const std::string& state_path) {
  const std::string kept = env::parent_of(state_path);
  const auto names = files.list(env::parent_of(kept));
  for (const std::string& name : names ? *names : std::vector<std::string>()) {
    const std::string path = env::join(env::parent_of(kept), name);
    if (path != kept) BRAID_TRY(env::remove_tree(files, path));
  }
  return Unit{};
}

}  // namespace

Status create_shared_graph(env::Env& env, std::string_view location, const schema::Catalog& catalog,
                           const InitOptions& init_options, const OpenOptions& options) {
  const GraphId graph{env::make_ulid(env.clock, env.random)};
  log::MemoryLog log(graph, env.clock);
  const shared::NewGraphRequest request{
      std::string(location), init_options.objects, {backend::kFormat, graph}, log.tail()};
  BRAID_TRY(append_creation(env, log, catalog.text(), init_options.actor));
  BRAID_ASSIGN(const log::Record first, log::read_one(log, Position{1}));
  const auto created = shared::create_graph(env, request, options);
  if (!created) {
    const bool is_graph = created.error().reason() == ErrorReason::kGraphExists;
    return is_graph && init_options.if_not_exists ? Status(Unit{}) : created.error();
  }
  backend::NewGraph& target = **created;
  history::Names names(target.files(), backend::GraphDirectory(env, target.path()).names_path());
  BRAID_TRY(names.remember(commit::principal_of(graph, init_options.actor), init_options.actor));
  BRAID_TRY(target.append({&first, 1}));
  return target.finish();
}

std::vector<Warning> take_storage_warnings() { return store::take_warnings(); }

Result<std::optional<std::uint64_t>> shared_folder_bytes(GraphCore& core,
                                                         const std::string& folder) {
  BRAID_ASSIGN(const auto objects, core.shared_storage()->objects().list({.prefix = folder + '/'}));
  if (objects.empty() && (folder == "log" || folder == "state"))
    return std::optional<std::uint64_t>();
  std::uint64_t bytes = 0;
  for (const store::ObjectInfo& object : objects) bytes += object.size_bytes;
  return std::optional(bytes);
}

Result<std::shared_ptr<GraphCore>> GraphCore::open_shared(env::Env& env, std::string_view location,
                                                          const CoreOptions& options) {
  BRAID_ASSIGN(const auto storage, shared::Storage::open(env, location, options.open));
  auto core = std::make_shared<GraphCore>(
      Token{}, env, std::shared_ptr<env::FileSystem>(storage, &storage->files()), options,
      storage->log().graph());
  core->shared_ = storage.get();
  BRAID_ASSIGN(core->log_,
               archive::ArchivedLog::open(core->env_, storage->cache().path, storage->take_log()));
  core->readers_ = storage->reader_leases();
  const backend::GraphDirectory directory(core->env_, storage->cache().path);
  core->open_files(directory);
  if (options.open.read_only) {
    const bool is_past = options.open.up_to != Position{};
    BRAID_TRY(core->readers_->hold(is_past ? options.open.up_to : core->log_->tail().last));
    const Position before = core->log_->tail().last;
    BRAID_ASSIGN(const log::LogTail tail, core->log_->refresh());  // a cleanup may have missed it
    BRAID_TRY(adopt_truncations(*core->log_, before, tail.last));
  }
  const bool is_server = !options.open.storage.advertised_address.empty();
  maintenance::MaintenanceOptions& upkeep = core->options_.maintenance;
  upkeep.checkpoint_records = std::min(upkeep.checkpoint_records, kSharedCheckpointRecords);
  upkeep.checkpoint_divisor = kSharedCheckpointDivisor;
  upkeep.background_pack_records = std::min(upkeep.background_pack_records, kSharedPackRecords);
  upkeep.shared = {[&log = storage->log()] { return log.cached_bytes(); }, !is_server};
  core->checkpoints_ = std::make_unique<recovery::Checkpoints>(
      core->env_, directory.checkpoints_path(), *core->log_);
  core->state_directory_.clear();
  BRAID_ASSIGN(auto state, core->open_private_state());
  BRAID_TRY(core->start(std::move(state)));
  core->slot<FileCloser>(*core);
  storage->files().set_users(
      make_file_users(*core->store_, *core->log_, core->path_, options.open.up_to != Position{}));
  if (is_server) {
    core->image_copier_ =
        env.workers.start("image copy", [&roots = core->roots_, is_first = true]() mutable {
          if (!std::exchange(is_first, false)) return copy_image_step(roots);
          return env::NextStep::after_ms(kImageCopyDelayMs);
        });
    core->image_copier_->wake();
  } else if (core->maintenance_ != nullptr && storage->log().head().lease.epoch.value % 2 == 0) {
    // Every other writer only: programs that are killed sooner than a packing ends still commit.
    core->maintenance_->pack_if_overdue();
  }
  return core;
}

Result<std::shared_ptr<state::State>> GraphCore::open_private_state() {
  env::FileSystem& files = shared_->local_files();
  const std::string path = private_state_path(*shared_, *log_, state_directory_);
  if (state_directory_.empty()) BRAID_TRY(remove_other_states(files, path));
  BRAID_TRY(remove_outdated_copies(*shared_, path));
  if (options_.open.up_to != Position{}) return std::make_shared<state::MemoryState>(graph_);
  BRAID_TRY(shared_->files().with_room(
      [&] { return shared::create_directories(files, env::parent_of(path)); }));
  BRAID_ASSIGN(recovery::FoundState found, recovery::find_state(env_, path, graph_));
  const Position last = log_->tail().last;
  const bool renews = options_.open.renew_state;
  if (renews || (found.state != nullptr && is_left_behind(*found.state, *log_))) found = {};
  if (renews && !options_.open.read_only) {
    BRAID_TRY(checkpoints_->remove_all());
    BRAID_TRY(shared::remove_checkpoints_before(shared_->objects(), last.next()));
  }
  BRAID_ASSIGN(const auto stored, shared::list_checkpoints(shared_->objects()));
  shared_->log().note_bundles(stored);
  const Position newest = shared::newest_checkpoint(stored, last);
  options_.maintenance.shared_checkpoint = std::max(newest, shared_->log().first());
  const bool is_lazy =
      !renews && recovery::LazyState::is_worthwhile(archived(*log_).generation()->manifest);
  const Position start = found.state == nullptr ? archive::image_position(*log_) : found.known;
  const bool is_far_behind =
      (found.state == nullptr && !is_lazy) || start.value + kSharedCheckpointRecords < newest.value;
  const auto download = [&] {
    return shared::download_checkpoint(shared_->objects(), newest, files, path_);
  };
  const bool restores = !renews && is_far_behind && newest >= shared_->log().first() &&
                        shared_->files().with_room(download);
  if (restores) found = {};
  BRAID_ASSIGN(auto state, recovery::keep_or_replace(std::move(found.state), env_, path, *log_,
                                                     restores ? checkpoints_.get() : nullptr));
  BRAID_TRY(env::remove_tree(files, backend::GraphDirectory(env_, path_).checkpoints_path()));
  // On a full disk the store is in memory, and the callers must see that.
  if (is_lazy && state->applied().position == Position{} &&
      dynamic_cast<state::MemoryState*>(state.get()) == nullptr) {
    // The whole load reports damage, or finds a way round it.
    const Status started = recovery::LazyState::start(*state, archived(*log_));
    if (!started && started.error().kind() == ErrorKind::kUnavailable) return started.error();
  }
  BRAID_ASSIGN(auto resumed,
               recovery::LazyState::resume(
                   removed_once_replaced(std::move(state), files_, files, path), archived(*log_)));
  if (resumed == nullptr) return open_private_state();  // the log was truncated meanwhile
  state_directory_ = path;
  return resumed;
}

bool GraphCore::is_state_outdated() const {
  const recovery::LazyState* const lazy = recovery::lazy_of(*state_);
  return !state_directory_.starts_with(state_path_prefix(*shared_, *log_)) ||
         (lazy != nullptr && !lazy->follow_archive());
}

Status GraphCore::replay_shared() {
  const std::shared_ptr<const manifest::Root> present = roots_.get();
  const Position last = log_->tail().last;
  const bool has_same_store = present->state == state_;
  if (has_same_store && last <= present->position) return Unit{};
  commit::Followed followed;
  // After a failure, the store may be ahead of the root, and `unapplied_` is of no root.
  if (has_same_store && last.value - present->position.value < kSharedCheckpointRecords &&
      state_->applied().position.value + unapplied_.records == present->position.value) {
    BRAID_ASSIGN(followed, commit::follow(*log_, *present, *fragments_, options_.domains));
  } else {
    unapplied_ = {};
    BRAID_ASSIGN(followed.root, recovery::recover_root(*log_, state_, recovery::ReplayInto::state,
                                                       *fragments_, {}, options_.domains));
  }
  if (recovery::lazy_of(*state_) != nullptr)
    BRAID_TRY(adopt_truncations(*log_, present->position, followed.root->position));
  if (is_state_outdated()) return Unit{};
  unapplied_.records += followed.records;
  std::ranges::move(followed.writes, std::back_inserter(unapplied_.writes));
  std::ranges::move(followed.bulk, std::back_inserter(unapplied_.bulk));
  // The next handle of this cache, such as a promoted server's, replays what the store lacks.
  if (unapplied_.records > 0 && (followed.root->overlay->bytes() >= kFollowerOverlayBytes ||
                                 state_->applied().position < archive::image_position(*log_))) {
    BRAID_TRY(recovery::apply_followed(std::exchange(unapplied_, {}), *followed.root, *state_));
  }
  roots_.publish(std::move(followed.root));
  return Unit{};
}

Status GraphCore::follow_shared() {
  BRAID_TRY(shared_->refreshes().run([this]() -> Status {
    BRAID_TRY(log_->refresh());
    return Unit{};
  }));
  const env::Lock lock(follow_mutex_);
  // A truncation or an erasure may come to light only during the replay.
  for (;;) {
    if (const std::string before = state_directory_; is_state_outdated()) {
      BRAID_ASSIGN(state_, open_private_state());
      std::ignore = env_.files.create_directory(before + ".replaced");
      changes_->clear();
    }
    Status replayed = replay_shared();
    if (!replayed) BRAID_TRY(adopt_erasure(*log_, replayed.error()));
    if (is_state_outdated()) continue;
    if (replayed) shared_->files().prune_if_due();
    return replayed;
  }
}

Status GraphCore::await_shared_appends() {
  if (sequencer_ == nullptr || shared_->log().await_shown()) return Unit{};
  return sequencer_->recover_log();
}

}  // namespace engine

bool is_storage_url(std::string_view location) {
  return store::kind_of(location) != store::LocationKind::kDirectory;
}

std::string printable_location(std::string_view location) { return store::printable(location); }

std::map<std::string, std::uint64_t> storage_requests() { return store::request_counts(); }

Result<std::optional<WriterLease>> writer_lease(const Graph& graph) {
  const auto describe = [](engine::GraphCore& core) -> Result<std::optional<WriterLease>> {
    BRAID_TRY(core.check_open());
    if (core.shared_storage() == nullptr) return std::optional<WriterLease>();
    BRAID_ASSIGN(WriterLease lease, core.shared_storage()->log().describe_lease());
    return std::optional(std::move(lease));
  };
  return engine::Permit(graph).run({engine::need::any_branch()}, describe);
}

}  // namespace braid
