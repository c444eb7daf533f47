// SPDX-License-Identifier: Apache-2.0
#include "engine/core/graph_core.h"

#include "base/env/cap.h"
#include "base/env/memory_file_system.h"
#include "base/env/real.h"
#include "base/util/error_reason.h"
#include "engine/core/projected_graphs.h"
#include "engine/core/row_security/row_filters.h"
#include "engine/core/shared_graph.h"
#include "storage/archive/archived_log.h"
#include "storage/directory/directory_leases.h"
#include "storage/directory/lock_wait.h"
#include "storage/index/index_store.h"
#include "storage/log/file_log.h"
#include "storage/log/memory_log.h"
#include "storage/remote/storage.h"
#include "storage/schema/difference.h"
#include "storage/search/embedding/client.h"
#include "storage/state/memory_state.h"
#include "txn/commit/clone_state.h"
#include "txn/commit/record.h"
#include "txn/history/outlines.h"
#include "txn/maintenance/low_space.h"
#include "txn/maintenance/sweeper.h"
#include "txn/projection/runner.h"
#include "txn/recovery/recovery.h"

namespace braid::engine {
namespace {

/// The caps (base/env/cap.h) that are options. All of them spill.
CoreOptions with_tiny_caps(CoreOptions options) {
  options.inline_budget = {.rows_max = 4, .bytes_max = 1'000};
  options.load = {.rows_bytes = 250, .piece_rows = 2, .keys_max = 2};
  options.maintenance.fold_fragments = 4;
  options.maintenance.fold.small_fragments_max = 2;
  options.maintenance.pack_records = 4;
  options.query.batch_rows = 3;
  return options;
}

// A living writer proves its last group within about 100 ms (docs/decisions/0029).
constexpr std::int64_t kProofWaitMs = 250;

// D1: whatever FORMAT says, a log with commits in it is not what an interrupted init left; nor may
// one go that cannot be looked into. What only an open graph makes tells that also of a damaged
// log.
Status refuse_commits(env::Env& env, const backend::GraphDirectory& directory) {
  const auto log = log::FileLog::open_read_only(env, directory.log_path(), std::nullopt);
  const ErrorCode code = log ? ErrorCode::not_found : log.error().code();
  if (code != ErrorCode::not_found && code != ErrorCode::corrupt) return log.error();
  if (log && (*log)->tail().last > Position{1}) {
    return Error(ErrorCode::already_exists,
                 "FORMAT says that init was interrupted, but the log holds commits: mend FORMAT")
        .with("path", directory.path())
        .with("records", (*log)->tail().last.value);
  }
  for (const std::string& made : {directory.state_path(), directory.objects_path()}) {
    const auto found = env.files.stat(made);
    if (!found && found.error().code() == ErrorCode::not_found) continue;
    if (!found) return found.error();
    return Error(ErrorCode::already_exists,
                 "FORMAT says that init was interrupted, but the graph was open after it: mend "
                 "FORMAT")
        .with("path", directory.path())
        .with("found", made);
  }
  return Unit{};
}

Status check_options(const OpenOptions& options) {
  const auto out_of_bounds = [](std::string name, std::uint64_t low, std::uint64_t high) {
    return Error(ErrorCode::bad_request, "an option is out of its bounds")
        .with("option", std::move(name))
        .with("min", low)
        .with("max", high);
  };
  if (options.up_to != Position{} && !options.read_only) {
    return Error(ErrorCode::bad_request, "a part of the log can only be read")
        .with("option", "up_to");
  }
  if (options.queue_batches_max < 1 || options.queue_batches_max > 65'536) {
    return out_of_bounds("queue_batches_max", 1, 65'536);
  }
  if (options.state_lag_records_max < 1'024 || options.state_lag_records_max > 1'048'576) {
    return out_of_bounds("state_lag_records_max", 1'024, 1'048'576);
  }
  if (options.embedding != nullptr) BRAID_TRY(embedding::validate(*options.embedding));
  return Unit{};
}

/// `checkpoints`: null if the state was meant to be in memory.
Result<const recovery::Checkpoints*> checkpoints_for(const state::State& state,
                                                     const recovery::Checkpoints* checkpoints) {
  if (checkpoints == nullptr) {
    return Error(ErrorCode::unsupported, "a state in memory has no checkpoints");
  }
  if (dynamic_cast<const state::MemoryState*>(&state) == nullptr) return checkpoints;
  return Error(ErrorCode::no_space, "the state found no room when the graph was opened")
      .with("remedy", "make room, and open the graph again for a checkpoint");
}

/// What init() found, if it has this schema.
Result<std::shared_ptr<GraphCore>> with_schema(Result<std::shared_ptr<GraphCore>> found,
                                               const schema::Catalog& given) {
  if (!found) return found;
  BRAID_ASSIGN(const auto root, (*found)->root());
  // The schema that the graph was created with still matches after a migration, so that a start-up
  // script keeps working.
  if (root->catalogs->at(manifest::kFirstCatalog)->catalog->text() == given.text()) return found;
  const Position current = root->branch(manifest::kMainBranch)->catalog;
  BRAID_TRY(schema::check_same(root->catalogs->at(current)->catalog->text(), given.text()));
  return found;
}

}  // namespace

Status append_creation(env::Env& env, log::CommitLog& log, std::string_view schema,
                       std::string_view actor, const std::optional<Descent>& descent) {
  BRAID_ASSIGN(const schema::Catalog catalog,
               descent ? Result<schema::Catalog>(*descent->catalog) : schema::make_catalog(schema));
  commit::MutationBatch batch;
  batch.context.request_id = env::make_ulid(env.clock, env.random).to_string();
  batch.context.principal = commit::principal_of(log.graph(), actor);
  batch.scope.name = manifest::kMainBranch;
  batch.scope.incarnation = log.graph().to_string();
  batch.idempotency_key = env::make_ulid(env.clock, env.random).to_string();
  batch.batch_id = commit::batch_id_of(log.graph(), batch.context.principal, batch.idempotency_key);
  batch.request_digest = base::sha256({"init\n", catalog.text()});
  batch.operations.push_back(
      {0, std::string(commit::creation_surface(descent ? descent->role : manifest::Role::kPlain)),
       commit::Domain::lifecycle});
  batch.created_at_ms = env.clock.now_ms();
  const std::vector<log::RecordDraft> group = {
      commit::make_graph_created(batch, catalog, env.random)};
  const log::AppendResult appended = log.append(Position{1}, group, log.clock_ms());
  if (appended.outcome == log::AppendOutcome::kDone) return Unit{};
  return appended.error ? *appended.error : Error(ErrorCode::io_error, "the log took no record");
}

Status adopt_erasure(const log::CommitLog& log, const Error& failure) {
  const archive::ArchivedLog* const archived = archive::archive_of(log);
  if (archived == nullptr || failure.code() != ErrorCode::history_reclaimed) return Unit{};
  return archived->adopt_newest();
}

std::size_t GraphCore::next_slot() {
  static std::atomic<std::size_t> count{0};
  return count++;
}

GraphCore::GraphCore(Token, env::Env& env, std::shared_ptr<env::FileSystem> files,
                     const CoreOptions& options, GraphId graph)
    : files_(std::move(files)),
      env_{files_ == nullptr ? env.files : *files_, env.clock, env.random, env.workers},
      options_(env::kHasTinyCaps ? with_tiny_caps(options) : options),
      graph_(graph),
      views_(&env_.workers) {
  options_.log.failpoints = &failpoints_;
  if (options_.open.embedding != nullptr)
    embedder_ = std::make_shared<embedding::Client>(env_, *options_.open.embedding);
}

GraphCore::~GraphCore() {
  // A close that fails leaves an unclean stop, which the next open recovers from.
  [[maybe_unused]] const Status closed = close();
}

Status GraphCore::start(std::shared_ptr<state::State> state) {
  const bool read_only = options_.open.read_only;
  state_ = std::move(state);
  changes_ = std::make_unique<commit::LogChangeSource>(*log_);
  store_.emplace(history::Store{graph_, env_, *log_, *changes_, *fragments_, *names_, roots_,
                                options_.domains});
  outlines_ = std::make_unique<history::OutlineCache>();
  store_->outlines = outlines_.get();
  store_->row_filter = make_row_filter_source(views_);
  const recovery::ReplayInto into =
      read_only && shared_ == nullptr ? recovery::ReplayInto::overlay : recovery::ReplayInto::state;
  const recovery::ReplayLimits limits{.up_to = options_.open.up_to};
  auto recovered =
      recovery::recover_root(*log_, state_, into, *fragments_, limits, options_.domains);
  if (!recovered && recovered.error().code() == ErrorCode::no_space) {
    // What the state lacks does not fit on its disk: it stays behind, and a cleanup can make room.
    state_ = std::make_shared<state::MemoryState>(graph_);
    recovered = recovery::recover_root(*log_, state_, into, *fragments_, limits, options_.domains);
  }
  BRAID_ASSIGN(auto root, std::move(recovered));
  roots_.publish(std::move(root));
  open_projections();
  if (read_only) return start_leasing();  // no applier and no sequencer (G1, G2)
  intents_ = std::make_unique<write::IntentRecovery>(*store_, failpoints_);
  // Files that cannot be removed now cost space and nothing else; the next open tries again.
  const auto sweeper = std::make_shared<maintenance::Sweeper>(*fragments_, env_.files, path_,
                                                              [this] { return oldest_reader(); });
  // Shared storage is swept only by cleanup: listing it is slow, and needs a check of the lease.
  if (CleanupReport swept; shared_ == nullptr) {
    static_cast<void>(sweeper->sweep_fragments([&] { return roots_.held(); }, swept).ok());
    static_cast<void>(sweeper->sweep_chunks([&] { return roots_.held(); }, swept).ok());
  }
  applier_ = std::make_unique<commit::StateApplier>(
      *state_, roots_, env_.workers, failpoints_,
      [this](const std::vector<state::StateWrite>& writes) {
        maintenance_->note_applied(writes);
        projections_->wake();
      },
      options_.apply_turn_writes_min);
  commit::SequencerOptions options;
  options.queue_batches_max = options_.open.queue_batches_max;
  options.state_lag_records_max = options_.open.state_lag_records_max;
  options.state_lag_bytes_max = std::min(options.state_lag_bytes_max, env::memory_bytes() / 8);
  sequencer_ = std::make_unique<commit::Sequencer>(
      commit::SequencerParts{env_, *log_, roots_, *changes_, *fragments_, *applier_, failpoints_,
                             options_.domains, [this] { return stamp_format(); }},
      options);
  write::Writer::Parts parts{*store_, *sequencer_, *intents_, failpoints_, closed_, reserve_.get()};
  if (shared_ != nullptr) parts.check_log_kept = [this] { return shared_->log().check_head(); };
  writer_ = std::make_unique<write::Writer>(
      parts, write::WriterOptions{options_.open, options_.log.accept_clock, options_.inline_budget,
                                  options_.load, options_.confirm_bytes_min, embedder_, folder()});
  maintenance_ = std::make_unique<maintenance::Maintenance>(
      maintenance::Maintenance::Parts{*writer_, roots_, *sequencer_, *applier_, *state_, *log_,
                                      checkpoints_for(*state_, checkpoints_.get()),
                                      [this] { return oldest_reader(); }, sweeper},
      options_.maintenance);
  fragments_->indexes().set_writable(true);
  intents_->start(*sequencer_);
  if (options_.open.background_projections && options_.maintenance.in_background)
    projections_->start_background();
  return Unit{};
}

namespace {

// Whoever closed the graph has it still, as long as a snapshot or a call of theirs lasts.
Result<recovery::FoundState> wait_for_state(env::Env& env, const backend::GraphDirectory& directory,
                                            const GraphId& graph, std::int64_t wait_ms) {
  auto found = backend::try_for(
      env.clock, wait_ms, [&] { return recovery::find_state(env, directory.state_path(), graph); });
  if (found || found.error().code() != ErrorCode::locked) return found;
  const std::string holder = "a snapshot or a call that outlives close()";
  return Error(ErrorCode::locked,
               "the graph at " + directory.path() + " is held by " + holder + "; let it go")
      .with("path", directory.path())
      .with("holder", holder);
}

Error may_be_there(const Error& cause) {
  return Error(ErrorCode::outcome_unknown, "the graph may have been made all the same")
      .with("cause", to_string(cause))
      .with("remedy", "open it; if it is not there, make it again");
}

}  // namespace

Result<std::shared_ptr<GraphCore>> GraphCore::init(env::Env& env, std::string_view path,
                                                   std::string_view schema,
                                                   const InitOptions& init_options,
                                                   const CoreOptions& options) {
  BRAID_TRY(check_options(options.open));
  BRAID_ASSIGN(const auto checked_schema, schema::make_catalog(schema));
  if (is_storage_url(path) || !init_options.objects.empty()) {
    BRAID_TRY(create_shared_graph(env, path, checked_schema, init_options, options.open));
    return with_schema(open(env, path, options), checked_schema);
  }
  const backend::GraphDirectory directory(env, std::string(path));
  Status prepared = directory.prepare_for_init();
  if (!prepared) {
    const bool is_graph = prepared.error().reason() == ErrorReason::kGraphExists;
    if (init_options.if_not_exists && is_graph) {
      return with_schema(open(env, path, options), checked_schema);
    }
    return std::move(prepared).error();
  }
  {
    BRAID_ASSIGN(const auto lock,
                 directory.lock({options.open.lock_wait_ms, options.open.process_name}));
    // Another init may have finished while this one waited.
    prepared = directory.prepare_for_init();
    if (prepared) {
      BRAID_TRY(refuse_commits(env, directory));
      BRAID_TRY(directory.discard_unfinished_init());
      backend::FormatStamp stamp;
      stamp.graph =
          options.descent ? options.descent->graph : GraphId{env::make_ulid(env.clock, env.random)};
      BRAID_TRY(directory.write_format(stamp));
      BRAID_TRY(env::ensure_directory(env.files, directory.log_path()));
      BRAID_TRY(env::ensure_directory(env.files, directory.names_path()));
      BRAID_TRY(env.files.sync_directory(directory.path()));
      BRAID_ASSIGN(auto log,
                   log::FileLog::create(env, directory.log_path(), stamp.graph, options.log));
      history::Names names(env.files, directory.names_path());
      BRAID_TRY(names.remember(commit::principal_of(stamp.graph, init_options.actor),
                               init_options.actor));
      BRAID_TRY(
          append_creation(env, *log, checked_schema.text(), init_options.actor, options.descent));
      BRAID_TRY(log->close());
      stamp.ready = true;
      // A file system that fails here may have taken the stamp all the same.
      const Status stamped = directory.write_format(stamp);
      if (!stamped && !directory.prepare_for_init()) return may_be_there(stamped.error());
      BRAID_TRY(stamped);
    } else if (!init_options.if_not_exists ||
               prepared.error().reason() != ErrorReason::kGraphExists) {
      return std::move(prepared).error();
    }
  }
  auto opened = open(env, path, options);
  if (!prepared) return with_schema(std::move(opened), checked_schema);
  return opened ? std::move(opened) : may_be_there(opened.error());
}

Result<std::shared_ptr<GraphCore>> GraphCore::open(env::Env& env, std::string_view path,
                                                   const CoreOptions& options) {
  BRAID_TRY(check_options(options.open));
  if (is_storage_url(path)) return open_shared(env, path, options);
  // Resolved once: a link that is turned elsewhere later must not split the graph. Nor must whoever
  // moves the directory: it is held.
  const auto resolved = env.files.canonical(path);
  const std::string place = resolved ? *resolved : std::string(path);
  auto files = env.files.hold(place);
  if (!files) {
    BRAID_TRY(backend::GraphDirectory(env, place).read_format());  // says it better
    return std::move(files).error();
  }
  env::Env held{**files, env.clock, env.random, env.workers};
  BRAID_ASSIGN(const backend::FormatStamp stamp,
               backend::GraphDirectory(held, place).read_format());
  auto core = std::make_shared<GraphCore>(Token{}, env, *std::move(files), options, stamp.graph);
  const backend::GraphDirectory directory(core->env_, place);
  core->open_files(directory);
  BRAID_ASSIGN(core->readers_, backend::open_directory_leases(core->env_, place));
  BRAID_ASSIGN(auto state, options.open.read_only ? core->open_to_read(directory)
                                                  : core->open_to_write(directory));
  BRAID_TRY(core->start(std::move(state)));
  return core;
}

void GraphCore::open_files(const backend::GraphDirectory& directory) {
  names_ = std::make_unique<history::Names>(env_.files, directory.names_path());
  fragments_ = std::make_unique<fragments::FragmentStore>(env_.files, directory.objects_path());
  state_directory_ = directory.state_path();
  path_ = directory.path();
}

Result<std::shared_ptr<state::State>> GraphCore::open_to_read(
    const backend::GraphDirectory& directory) {
  BRAID_TRY(readers_->hold(Position{}));
  // The mark is read first, because a writer may advance both.
  const Position marked = log::marked_end(env_.files, env::join(path_, log::kEndMarkName), graph_);
  BRAID_ASSIGN(log_, log::FileLog::open_read_only(env_, directory.log_path(), graph_));
  if (options_.open.up_to == Position{} && marked > log_->withheld().value_or(log_->tail().last))
    return log::lost_records(marked, log_->tail());
  // At once, or short commands that overlap would hold position 0 all the time.
  if (options_.open.up_to == Position{}) BRAID_TRY(readers_->hold(log_->tail().last));
  BRAID_ASSIGN(log_, archive::ArchivedLog::open(env_, path_, std::move(log_)));
  if (options_.memory_state || options_.open.up_to != Position{}) {
    return std::make_shared<state::MemoryState>(graph_);
  }
  checkpoints_ = std::make_unique<recovery::Checkpoints>(env_, directory.checkpoints_path(), *log_);
  BRAID_ASSIGN(std::shared_ptr<state::State> state, read_state());
  if (options_.open.renew_state) state = std::make_shared<state::MemoryState>(graph_);
  return state;
}

Result<std::shared_ptr<state::State>> GraphCore::open_to_write(
    const backend::GraphDirectory& directory) {
  const std::int64_t start_ns = env_.clock.steady_ns();
  BRAID_ASSIGN(lock_, directory.lock({options_.open.lock_wait_ms, options_.open.process_name}));
  const std::int64_t left_ms =
      options_.open.lock_wait_ms - (env_.clock.steady_ns() - start_ns) / 1'000'000;
  BRAID_TRY(directory.refuse_linked_folders());
  // The stamp may be in the cache only, of an init that died in its last step: were it lost after
  // this session's commits, the next init would delete them (D1).
  BRAID_TRY(env_.files.sync_directory(directory.path()));
  reserve_ = maintenance::open_space_reserve(env_, directory.path(), roots_);
  const auto loan = reserve_ == nullptr ? nullptr : reserve_->borrow();
  recovery::FoundState found;
  if (!options_.memory_state) {
    BRAID_ASSIGN(found, wait_for_state(env_, directory, graph_, left_ms));
    const auto later =
        recovery::checkpointed_beyond(found.known, env_, directory.checkpoints_path(), graph_);
    if (later) found.known = later->position;
    options_.log.end_mark = env::join(path_, log::kEndMarkName);
  }
  // Before the log is written to: a loss is found while it can still be looked into (R3).
  BRAID_ASSIGN(log_,
               log::FileLog::open(env_, directory.log_path(), graph_, options_.log, found.known));
  BRAID_ASSIGN(log_, archive::ArchivedLog::open(env_, path_, std::move(log_)));
  if (options_.memory_state) return std::make_shared<state::MemoryState>(graph_);
  checkpoints_ = std::make_unique<recovery::Checkpoints>(env_, directory.checkpoints_path(), *log_);
  static_cast<void>(checkpoints_->remove_unfinished().ok());  // it costs space and nothing else
  if (options_.open.renew_state) {
    found.state.reset();
    static_cast<void>(checkpoints_->remove_all().ok());  // those that stay are not used now
  }
  BRAID_ASSIGN(auto state, recovery::keep_or_replace(
                               std::move(found.state), env_, directory.state_path(), *log_,
                               options_.open.renew_state ? nullptr : checkpoints_.get()));
  return std::shared_ptr<state::State>(std::move(state));
}

Result<std::shared_ptr<GraphCore>> GraphCore::in_memory(env::Env& env, std::string_view schema,
                                                        const CoreOptions& options) {
  BRAID_TRY(check_options(options.open));
  const GraphId graph{env::make_ulid(env.clock, env.random)};
  auto core = std::make_shared<GraphCore>(Token{}, env, nullptr, options, graph);
  core->names_ = std::make_unique<history::Names>(env.files, std::nullopt);
  core->memory_files_ = std::make_unique<env::MemoryFileSystem>();
  core->fragments_ = std::make_unique<fragments::FragmentStore>(*core->memory_files_, "objects");
  core->log_ = std::make_unique<log::MemoryLog>(graph, env.clock);
  BRAID_TRY(append_creation(env, *core->log_, schema, "unknown"));
  BRAID_TRY(core->start(std::make_shared<state::MemoryState>(graph)));
  return core;
}

void GraphCore::count(const runtime::Counters& counters) {
  const env::Lock lock(counters_mutex_);
  counters_ += counters;
}

runtime::Counters GraphCore::queried() const {
  const env::Lock lock(counters_mutex_);
  return counters_;
}

Status GraphCore::stamp_format() {
  if (is_stamped_ || path_.empty()) return Unit{};
  const env::Lock lock(format_mutex_);
  if (is_stamped_) return Unit{};
  if (shared_ != nullptr) {
    shared_->log().raise_format(backend::kFormat);
  } else {
    BRAID_TRY(backend::GraphDirectory(env_, path_).upgrade_format(backend::kFormat));
  }
  is_stamped_ = true;
  return Unit{};
}

Result<const write::Writer*> GraphCore::writer() const {
  if (writer_ != nullptr) return writer_.get();
  return Error(ErrorCode::read_only, "the graph was opened for reading only");
}

Result<write::Gateway> GraphCore::enter(write::Method method, const WriteOptions& options) {
  BRAID_ASSIGN(const write::Writer* const side, writer());
  return side->enter(method, options);
}

Result<Receipt> GraphCore::write(const write::WriteRequest& request, const WriteOptions& options) {
  BRAID_ASSIGN(const write::Writer* const side, writer());
  return write::commit_request(*side, request, options);
}

Status GraphCore::check_open() const {
  if (closed_.load()) return Error(ErrorCode::unavailable, "the graph is closed");
  return Unit{};
}

Result<std::shared_ptr<const manifest::Root>> GraphCore::root() {
  if (!options_.open.read_only || options_.open.up_to != Position{}) {
    std::shared_ptr<const manifest::Root> present = roots_.get();
    BRAID_TRY(check_open());  // after the look: the root of a closed graph is empty
    if (shared_ != nullptr) BRAID_TRY(env_.files.check_place());
    return present;
  }
  BRAID_TRY(check_open());
  BRAID_ASSIGN(auto followed, follow_with_lease());
  slot<ProjectedGraphs>().catalog->note_erasure(followed->layers->erased_at());
  return followed;
}

Result<std::shared_ptr<const manifest::Root>> GraphCore::follow() {
  if (shared_ != nullptr) {
    BRAID_TRY(follow_shared());
    return roots_.get();
  }
  const env::Lock lock(follow_mutex_);
  BRAID_TRY(log_->refresh());
  const std::shared_ptr<const manifest::Root> present = roots_.get();
  if (log_->tail().last <= present->position) return present;
  const auto is_overtaken = [&] { return recovery::is_behind_image(*present->state, *log_); };
  Result<commit::Followed> replayed = commit::Followed{};
  if (!is_overtaken()) replayed = commit::follow(*log_, *present, *fragments_, options_.domains);
  if (!replayed) BRAID_TRY(adopt_erasure(*log_, replayed.error()));
  if (is_overtaken()) {
    changes_->clear();
    BRAID_TRY(reopen_state());
    return roots_.get();
  }
  BRAID_ASSIGN(commit::Followed followed, std::move(replayed));
  const std::uint64_t bytes = followed.root->overlay->bytes();
  roots_.publish(std::move(followed.root));
  if (bytes > std::max(reopen_at_bytes_, options_.followed_bytes_max)) {
    BRAID_TRY(reopen_state());
    // If the writer has flushed little, not again before as much has come.
    reopen_at_bytes_ = 2 * roots_.get()->overlay->bytes();
  }
  return roots_.get();
}

Result<bool> GraphCore::awaits_recovery() {  // G15
  BRAID_TRY(root());
  const std::optional<Position> withheld = log_->withheld();
  if (!withheld || options_.open.up_to != Position{}) return false;
  const auto is_still_withheld = [&]() -> Result<bool> {
    BRAID_TRY(root());
    return log_->withheld() == withheld;
  };
  return backend::poll_for(
      env_.clock, kProofWaitMs, is_still_withheld,
      [](const Result<bool>& is_withheld) { return is_withheld && *is_withheld; });
}

Result<std::unique_ptr<state::State>> GraphCore::read_state() {
  auto found = recovery::open_state_read_only(env_, state_directory_, *log_);
  const auto later = recovery::checkpointed_beyond(
      found.claimed.position, env_, backend::GraphDirectory(env_, path_).checkpoints_path(),
      graph_);
  if (!later && found.state->applied().position != Position{}) return std::move(found.state);
  if (later) found.claimed = *later;
  // What a state has is durable. It may go beyond the log as it was when this handle looked, or
  // have the last group, of which the log itself has no proof.
  log_->confirm(found.claimed.position, found.claimed.hash);
  if (!log_->refresh()) return std::move(found.state);
  BRAID_TRY(recovery::check_for_loss(found.claimed, *log_));
  return std::move(recovery::open_state_read_only(env_, state_directory_, *log_).state);
}

Status GraphCore::reopen_state() {
  std::shared_ptr<state::State> newer = std::make_shared<state::MemoryState>(graph_);
  if (!options_.memory_state && !options_.open.renew_state) {
    BRAID_ASSIGN(newer, read_state());
  }
  const Position start = std::max(newer->applied().position, archive::image_position(*log_));
  const auto present = roots_.get()->state;
  if (start <= present->applied().position && !recovery::is_behind_image(*present, *log_))
    return Unit{};
  BRAID_ASSIGN(auto root, recovery::recover_root(*log_, newer, recovery::ReplayInto::overlay,
                                                 *fragments_, {}, options_.domains));
  roots_.publish(std::move(root));
  state_ = std::move(newer);
  return Unit{};
}

Status GraphCore::drain_state() {
  if (applier_ == nullptr) return Unit{};
  return applier_->drain();
}

void GraphCore::release_state() {
  auto parting = std::make_shared<manifest::Root>(*roots_.get());
  parting->overlay = state::Overlay::empty();
  parting->state = std::make_shared<state::MemoryState>(graph_);
  roots_.publish(std::move(parting));
  state_.reset();
}

Status GraphCore::close() {
  const env::Lock closing(closing_mutex_);  // a second caller waits, and hears the same
  if (close_status_) return *close_status_;
  closed_.store(true);
  close_status_ = finish();
  if (reserve_ != nullptr) reserve_->close();
  lock_.reset();  // whatever became of the rest
  return *close_status_;
}

Status GraphCore::finish() {
  if (image_copier_ != nullptr) image_copier_->stop();
  views_.stop();  // it reads the state, which whoever opens the graph next wants free
  if (options_.open.read_only) return Unit{};
  // It was not opened to the end: the system had no more threads, say.
  if (maintenance_ == nullptr) return log_ == nullptr ? Status(Unit{}) : log_->close();
  fragments_->indexes().set_writable(false);
  projections_->stop();
  maintenance_->stop();
  if (!path_.empty()) maintenance_->flush_before_close();  // a graph in memory has no later reader
  intents_->stop();
  sequencer_->close();
  applier_->stop();
  writer_->adjust_reserve();
  // The log is the authority. A state that cannot be brought up to date, on a full disk say, costs
  // the next open some replay and nobody a commit: no reason to fail.
  if (applier_->drain()) static_cast<void>(state_->flush().ok());
  release_state();
  return log_->close();
}

}  // namespace braid::engine
