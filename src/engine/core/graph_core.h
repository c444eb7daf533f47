// SPDX-License-Identifier: Apache-2.0
// An open graph: owns lock, log, state, root and sequencer, and is the only place where the write
// stack and the query stack meet. The public handle (include/braid/graph.h) is a pointer to it;
// its methods are in the files named for their jobs (README.md).
//
// Invariants
//   G1  Every change goes through the sequencer: nothing else appends to the log of an open graph.
//   G2  A read-only core changes no file, and takes no lock but its lease, for which no writer and
//       no cleanup waits.
//   G15 Once awaits_recovery() has said no, a core shows all that was acknowledged before it was
//       asked, up to the position that it was opened for.
// Threads: any, for every public function.
#pragma once

#include <array>
#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/env/env.h"
#include "base/env/failpoints.h"
#include "braid/graph_types.h"
#include "braid/merge.h"
#include "braid/operations.h"
#include "query/runtime/options.h"
#include "query/runtime/views.h"
#include "storage/directory/graph_directory.h"
#include "storage/directory/reader_leases.h"
#include "storage/fragments/fragment_store.h"
#include "storage/log/log.h"
#include "storage/log/log_writer.h"
#include "storage/manifest/root.h"
#include "txn/commit/change_source.h"
#include "txn/commit/replay.h"
#include "txn/commit/sequencer.h"
#include "txn/commit/state_applier.h"
#include "txn/domain/registry.h"
#include "txn/history/names.h"
#include "txn/history/store.h"
#include "txn/maintenance/maintenance.h"
#include "txn/recovery/checkpoints.h"
#include "txn/write/write_operation.h"
#include "txn/write/writer.h"

namespace braid::search {
class SegmentCache;
}  // namespace braid::search
namespace braid::projection {
class Runner;
}  // namespace braid::projection

namespace braid::shared {
class Storage;
}  // namespace braid::shared

namespace braid::engine {

class LeasedRoots;
class SnapshotCore;

/// What a new clone takes over from its origin.
struct Descent {
  GraphId graph;
  /// The first schema, with the origin's ids.
  std::shared_ptr<const schema::Catalog> catalog;
  manifest::Role role = manifest::Role::kClone;
};

/// What tests and the simulator choose besides the public options.
struct CoreOptions {
  OpenOptions open;
  /// Keeps the state in memory, for file systems that RocksDB cannot be on.
  bool memory_state = false;
  /// Small segments let a short test cross many.
  log::LogOptions log = {};
  /// A small budget lets small loads be staged.
  commit::InlineBudget inline_budget = {};
  write::LoadSizes load = {};
  /// Staged writes with so many bytes of files are confirmed: after a crash others finish them.
  std::uint64_t confirm_bytes_min = std::uint64_t{64} << 20;
  /// Above 0. Short turns of the state's applier let a test stop it between two commits.
  std::uint64_t apply_turn_writes_min = commit::StateApplier::kTurnWritesMin;
  maintenance::MaintenanceOptions maintenance = {};
  commit::DomainSet domains = domain::registered();
  /// How queries are run; their limits come with each.
  runtime::Options query = {};
  /// A handle that only reads keeps what it followed in memory, up to so many bytes; then it looks
  /// whether the writer's state has them.
  std::uint64_t followed_bytes_max = std::uint64_t{64} << 20;
  /// If it is set, init() of a directory creates a clone.
  std::optional<Descent> descent = {};
};

class GraphCore : public std::enable_shared_from_this<GraphCore> {
  struct Token {
    explicit Token() = default;
  };

 public:
  /// As the functions of Graph, on any machine.
  static Result<std::shared_ptr<GraphCore>> init(env::Env& env, std::string_view path,
                                                 std::string_view schema,
                                                 const InitOptions& init_options,
                                                 const CoreOptions& options);
  static Result<std::shared_ptr<GraphCore>> open(env::Env& env, std::string_view path,
                                                 const CoreOptions& options);
  static Result<std::shared_ptr<GraphCore>> in_memory(env::Env& env, std::string_view schema,
                                                      const CoreOptions& options);

  /// `files`: those of `env` where there are others.
  GraphCore(Token, env::Env& env, std::shared_ptr<env::FileSystem> files,
            const CoreOptions& options, GraphId graph);
  ~GraphCore();

  Result<std::shared_ptr<const SnapshotCore>> snapshot(
      std::string_view branch, const std::shared_ptr<const Caller>& caller = nullptr);
  Result<std::shared_ptr<const SnapshotCore>> snapshot(
      const ReadAt& at, const std::shared_ptr<const Caller>& caller = nullptr);
  /// Commits what the request's plan builds; errors are those of Graph::mutate().
  Result<Receipt> write(const write::WriteRequest& request, const WriteOptions& options);
  Result<bool> awaits_recovery();
  Status close();

  env::Env& env() { return env_; }
  /// The directory of the graph's files in env(); empty for a graph in memory.
  const std::string& path() const { return path_; }
  /// The directory that holds the graph. It is empty unless the graph is a directory.
  std::string folder() const { return path_.substr(0, path_.rfind('/') + 1); }
  /// Null unless the graph is in S3 or PostgreSQL.
  shared::Storage* shared_storage() const { return shared_; }
  GraphId graph() const { return graph_; }
  const CoreOptions& options() const { return options_; }
  env::Failpoints& failpoints() { return failpoints_; }
  const log::CommitLog& log() const { return *log_; }
  const history::Store& store() const { return *store_; }
  fragments::FragmentStore& fragments() const { return *fragments_; }
  projection::Runner& projections() const { return *projections_; }
  search::SegmentCache& segments() const { return *segments_; }
  exec::Views& views() { return views_; }
  /// Null if no embedding endpoint is configured.
  embedding::Client* embedder() const { return embedder_.get(); }
  /// The one T that a higher layer keeps with this graph. The first call constructs it.
  template <class T, class... Arguments>
  T& slot(Arguments&... arguments) {
    static const std::size_t kIndex = next_slot();
    Slot& place = slots_.at(kIndex);
    if (!place.is_filled.load(std::memory_order_acquire)) {
      const env::Lock lock(slots_mutex_);
      if (place.object == nullptr) place.object = std::make_shared<T>(arguments...);
      place.is_filled.store(true, std::memory_order_release);
    }
    return *static_cast<T*>(place.object.get());
  }
  /// Held while a refresh makes a branch and its request. It is taken before pin_mutex().
  env::Mutex& proposal_mutex() { return proposal_mutex_; }
  /// Held by cleanup, and while a job pins a commit. It is taken before revision_mutex().
  env::Mutex& pin_mutex() { return pin_mutex_; }
  /// One merge or schema change at a time.
  env::Mutex& revision_mutex() { return revision_mutex_; }
  /// Both are null for a read-only core.
  maintenance::Maintenance* maintenance() const { return maintenance_.get(); }
  commit::StateApplier* applier() const { return applier_.get(); }
  /// Null unless the state is in files.
  const recovery::Checkpoints* checkpoints() const { return checkpoints_.get(); }
  /// A log in memory cannot be rewritten. Its returned rows before this position count as erased.
  Position returned_erased_at() const { return returned_erased_at_; }
  /// SequencerParts::stamp_format.
  Status stamp_format();
  /// Adds what one query did to queried().
  void count(const runtime::Counters& counters) BRAID_EXCLUDES(counters_mutex_);
  /// What all queries did since the graph was opened.
  runtime::Counters queried() const BRAID_EXCLUDES(counters_mutex_);
  const history::Names& names() const { return *names_; }
  /// The root that readers get: of a read-only core, after looking for what the writer has done.
  Result<std::shared_ptr<const manifest::Root>> root();
  /// As engine::catch_up().
  Status catch_up();
  /// `unavailable` once close() has begun.
  Status check_open() const;
  /// `read_only` for a graph that was opened for reading.
  Result<const write::Writer*> writer() const;
  /// The first steps of every change (gateway.h). Errors: those of writer() and Writer::enter().
  Result<write::Gateway> enter(write::Method method, const WriteOptions& options);
  /// Where everything committed so far has been applied to the state.
  Status drain_state();
  /// Requires: not read-only.
  write::IntentRecovery& intents() { return *intents_; }
  /// The oldest root that another handle holds. Seal the log first: a reader that this misses then
  /// sees every record up to the seal.
  Result<std::optional<Position>> oldest_reader();

  // For Session (statements/session/session.h), which must be the core's only user.
  /// Whether the path still leads to the directory that was opened.
  bool is_at(std::string_view path);
  bool has_waiting_writer();
  /// Whether a read-only core that was idle may still be used.
  Result<bool> resume_reading();

 private:
  friend class Eraser;

  struct Slot {
    std::atomic<bool> is_filled{false};
    std::shared_ptr<void> object;
  };
  static std::size_t next_slot();

  // For a graph in S3 or PostgreSQL (shared_graph.cc).
  static Result<std::shared_ptr<GraphCore>> open_shared(env::Env& env, std::string_view location,
                                                        const CoreOptions& options);
  Result<std::shared_ptr<state::State>> open_private_state();
  Status follow_shared();
  /// Publishes the root at the log's tail, unless the state store proves to be outdated.
  Status replay_shared() BRAID_REQUIRES(follow_mutex_);
  bool is_state_outdated() const;
  /// Returns once the root has all that a handle of another process may have shown.
  Status await_shared_appends();
  void open_files(const backend::GraphDirectory& directory);

  /// Of a handle that only reads: the root up to the log's tail.
  Result<std::shared_ptr<const manifest::Root>> follow();
  /// The same, protected from cleanup for as long as the returned pointer is held.
  Result<std::shared_ptr<const manifest::Root>> follow_with_lease();
  /// Ends the lease that a read-only core holds while it opens.
  Status start_leasing();
  /// Takes the lock, then opens log and state.
  Result<std::shared_ptr<state::State>> open_to_write(const backend::GraphDirectory& directory);
  Result<std::shared_ptr<state::State>> open_to_read(const backend::GraphDirectory& directory);
  /// The writer's state as it was flushed, or an empty one. `corrupt` if the log has lost what that
  /// state has.
  Result<std::unique_ptr<state::State>> read_state();
  /// Starts again from the state that the writer has flushed, if that has more than ours: what was
  /// followed in memory leaves it.
  Status reopen_state() BRAID_REQUIRES(follow_mutex_);
  /// What close() does once.
  Status finish();
  /// Lets go of the state, so that whoever opens the graph next finds it free; snapshots that are
  /// still alive keep theirs.
  void release_state();
  void open_projections();
  /// Makes root, applier and sequencer over log_ and state.
  Status start(std::shared_ptr<state::State> state);

  /// Through the graph's directory itself, should others move it; outlives all that uses it.
  const std::shared_ptr<env::FileSystem> files_;
  shared::Storage* shared_ = nullptr;  // owned through files_
  env::Env env_;
  CoreOptions options_;
  const GraphId graph_;
  env::Failpoints failpoints_;
  std::string state_directory_;
  std::unique_ptr<env::FileLock> lock_;
  std::unique_ptr<backend::ReaderLeases> readers_;  // null for a graph in memory
  std::shared_ptr<LeasedRoots> leased_roots_;       // of a read-only core that follows the log
  std::shared_ptr<env::SpaceReserve> reserve_;      // of a writer in a directory
  std::string path_;                                // of a graph with a directory
  std::unique_ptr<log::CommitLog> log_;
  std::shared_ptr<state::State> state_;
  std::unique_ptr<const recovery::Checkpoints> checkpoints_;  // of a state in files
  std::unique_ptr<history::Names> names_;
  std::unique_ptr<commit::LogChangeSource> changes_;
  std::unique_ptr<history::OutlineCache> outlines_;
  std::unique_ptr<env::FileSystem> memory_files_;  // of a graph without a directory
  std::unique_ptr<fragments::FragmentStore> fragments_;
  std::shared_ptr<search::SegmentCache> segments_;
  exec::Views views_;
  env::Mutex slots_mutex_;
  std::array<Slot, 16> slots_;
  std::shared_ptr<embedding::Client> embedder_;
  mutable env::Mutex counters_mutex_;
  runtime::Counters counters_ BRAID_GUARDED_BY(counters_mutex_);
  manifest::RootHolder roots_;
  std::optional<history::Store> store_;
  std::unique_ptr<projection::Runner> projections_;
  std::unique_ptr<commit::StateApplier> applier_;
  std::unique_ptr<commit::Sequencer> sequencer_;
  std::unique_ptr<write::IntentRecovery> intents_;
  std::unique_ptr<write::Writer> writer_;
  std::unique_ptr<maintenance::Maintenance> maintenance_;
  env::Mutex proposal_mutex_;
  env::Mutex pin_mutex_;
  env::Mutex revision_mutex_;
  env::Mutex follow_mutex_;  // one follower at a time, read-only cores only
  /// Bytes in memory at which to look at the writer's state.
  std::uint64_t reopen_at_bytes_ BRAID_GUARDED_BY(follow_mutex_) = 0;
  /// What a follower of a shared log has in its overlay.
  commit::Followed unapplied_ BRAID_GUARDED_BY(follow_mutex_);
  env::Mutex closing_mutex_;  // held while closing
  std::optional<Status> close_status_ BRAID_GUARDED_BY(closing_mutex_);
  env::Mutex format_mutex_;  // held while FORMAT is rewritten
  std::atomic<bool> is_stamped_{false};
  std::atomic<Position> returned_erased_at_;
  std::atomic<bool> closed_{false};
  std::unique_ptr<env::Job> image_copier_;  // of a server of a shared graph
};

/// What an unopened graph's first record holds: the catalog and who made it.
Status append_creation(env::Env& env, log::CommitLog& log, std::string_view schema,
                       std::string_view actor, const std::optional<Descent>& descent = {});

/// For a follower whose replay has failed: an erasure comes with a new archive.
Status adopt_erasure(const log::CommitLog& log, const Error& failure);

}  // namespace braid::engine
