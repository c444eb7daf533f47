// SPDX-License-Identifier: Apache-2.0
#include "engine/core/shared_graph.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "base/util/error_reason.h"
#include "braid/storage.h"
#include "engine/core/access/permit.h"
#include "engine/core/cached_files.h"
#include "engine/core/graph_core.h"
#include "storage/archive/archived_log.h"
#include "storage/log/memory_log.h"
#include "storage/remote/new_shared_graph.h"
#include "storage/remote/shared_checkpoints.h"
#include "storage/remote/storage.h"
#include "storage/schema/required_format.h"
#include "storage/state/memory_state.h"
#include "txn/recovery/recovery.h"

namespace braid {
namespace engine {
namespace {

/// More frequent than in a directory, because every new machine starts from a checkpoint.
constexpr std::uint64_t kSharedCheckpointRecords = 20'000;
constexpr std::uint64_t kSharedCheckpointDivisor = 8;
/// A follower moves what it has followed from memory to its state store at this size.
constexpr std::uint64_t kFollowerOverlayBytes = std::uint64_t{1} << 20U;

/// Only the writer erases entries from its state store. Other stores are replaced after each
/// truncation, so that they neither grow for ever nor keep deleted values.
std::string private_state_path(const shared::Storage& storage, const log::CommitLog& log) {
  return fmt::format("{}/states/{}/state", storage.cache().path,
                     archive::image_position(log).value);
}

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
  const shared::NewGraphRequest request{std::string(location),
                                        init_options.objects,
                                        {schema::required_format(catalog.schema()), graph},
                                        log.tail()};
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

std::vector<std::string> take_storage_warnings() { return store::take_warnings(); }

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
    BRAID_TRY(core->log_->refresh());  // a cleanup may have missed the lease
  }
  maintenance::MaintenanceOptions& upkeep = core->options_.maintenance;
  upkeep.checkpoint_records = std::min(upkeep.checkpoint_records, kSharedCheckpointRecords);
  upkeep.checkpoint_divisor = kSharedCheckpointDivisor;
  core->checkpoints_ = std::make_unique<recovery::Checkpoints>(
      core->env_, directory.checkpoints_path(), *core->log_);
  BRAID_TRY(remove_other_states(env.files, private_state_path(*storage, *core->log_)));
  BRAID_ASSIGN(auto state, core->open_private_state());
  BRAID_TRY(core->start(std::move(state)));
  storage->files().set_users(
      make_file_users(*core->store_, *core->log_, core->path_, options.open.up_to != Position{}));
  return core;
}

Result<std::shared_ptr<state::State>> GraphCore::open_private_state() {
  env::FileSystem& files = shared_->local_files();
  const std::string path = private_state_path(*shared_, *log_);
  BRAID_TRY(remove_outdated_copies(*shared_, path));
  if (options_.open.up_to != Position{}) return std::make_shared<state::MemoryState>(graph_);
  BRAID_TRY(shared::create_directories(files, env::parent_of(path)));
  BRAID_ASSIGN(recovery::FoundState found, recovery::find_state(env_, path, graph_));
  const Position last = log_->tail().last;
  const bool renews = options_.open.renew_state;
  if (renews) found = {};
  if (renews && !options_.open.read_only) {
    BRAID_TRY(checkpoints_->remove_all());
    BRAID_TRY(shared::remove_checkpoints_before(shared_->objects(), last.next()));
  }
  BRAID_ASSIGN(const Position newest, shared::newest_checkpoint(shared_->objects(), last));
  options_.maintenance.shared_checkpoint = std::max(newest, shared_->log().first());
  const bool is_far_behind =
      found.state == nullptr || found.known.value + kSharedCheckpointRecords < newest.value;
  const bool restores = !renews && is_far_behind && newest >= shared_->log().first() &&
                        shared::download_checkpoint(shared_->objects(), newest, files, path_);
  if (restores) found = {};
  BRAID_ASSIGN(auto state, recovery::keep_or_replace(std::move(found.state), env_, path, *log_,
                                                     restores ? checkpoints_.get() : nullptr));
  BRAID_TRY(env::remove_tree(files, backend::GraphDirectory(env_, path_).checkpoints_path()));
  state_directory_ = path;
  // Snapshots may still read the store when the next one has replaced it.
  state::State* const raw = state.get();
  return std::shared_ptr<state::State>(
      raw, [owned = std::move(state), storage = std::weak_ptr(files_), &files,
            path](state::State*) mutable {
        std::ignore = owned->flush();
        owned.reset();
        const auto is_locked = storage.lock();
        if (is_locked && files.stat(path + ".replaced"))
          std::ignore = env::remove_tree(files, env::parent_of(path));
      });
}

Status GraphCore::follow_shared() {
  const env::Lock lock(follow_mutex_);
  const auto replay = [this](Position last) -> Status {
    const std::shared_ptr<const manifest::Root> present = roots_.get();
    if (present->state == state_) {
      if (last <= present->position) return Unit{};
      if (present->overlay->bytes() < kFollowerOverlayBytes &&
          last.value - present->position.value < kSharedCheckpointRecords) {
        BRAID_ASSIGN(auto followed, commit::follow(*log_, *present, *fragments_, options_.domains));
        roots_.publish(std::move(followed.root));
        return Unit{};
      }
    }
    BRAID_ASSIGN(auto root, recovery::recover_root(*log_, state_, recovery::ReplayInto::state,
                                                   *fragments_, {}, options_.domains));
    roots_.publish(std::move(root));
    return Unit{};
  };
  const auto is_outdated = [&] { return state_directory_ != private_state_path(*shared_, *log_); };
  BRAID_TRY(log_->refresh());
  // A truncation or an erasure may come to light only during the replay.
  for (;;) {
    if (const std::string before = state_directory_; is_outdated()) {
      BRAID_ASSIGN(state_, open_private_state());
      std::ignore = env_.files.create_directory(before + ".replaced");
      changes_->clear();
    }
    Status replayed = replay(log_->tail().last);
    if (!replayed) BRAID_TRY(adopt_erasure(*log_, replayed.error()));
    if (is_outdated()) continue;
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
