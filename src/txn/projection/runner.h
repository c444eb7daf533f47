// SPDX-License-Identifier: Apache-2.0
// Owns the projections of an open graph and advances them, on request or in the background. Each
// active projection has its own job, so a slow one does not delay the others.
// Threads: any. The mutex is never held during I/O.
#pragma once

#include <atomic>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include "base/env/mutex.h"
#include "braid/progress.h"
#include "txn/projection/projection.h"

namespace braid::projection {

class Runner {
 public:
  /// Called now and then during long work, by one thread at a time. An error ends that work.
  using Poll = std::function<Status(std::string_view projection)>;

  Runner(Host host, std::vector<std::unique_ptr<Projection>> projections);
  ~Runner();

  /// Requires: a projection of this type is registered under Kind::kName.
  template <class Kind>
  const Kind& get() const {
    return static_cast<const Kind&>(*find(Kind::kName));
  }
  /// Null if there is none.
  const Projection* find(std::string_view name) const;
  Result<std::vector<ProjectionInfo>> list(const manifest::Root& root) const;
  Result<std::vector<ProjectionStatus>> status(const RootPointer& root,
                                               std::string_view name) const;

  /// The work that is running, on request or in the background. Its stage is a projection's name.
  std::optional<Progress> running_work() const BRAID_EXCLUDES(mutex_);

  // The rest is for handles that write. An empty name selects all active projections.
  Status advance(std::string_view name, ProjectionEffort effort, const Poll& poll = {});
  Status rebuild(std::string_view name);
  Status disable(std::string_view name);

  void start_background();
  /// Reports that the root has changed. Does no I/O and never waits for a projection.
  void wake() BRAID_EXCLUDES(mutex_);
  /// Interrupts all work and waits for it. Later requests fail with `unavailable`.
  void stop() BRAID_EXCLUDES(mutex_);

  /// While it exists, no projection is advanced or holds a root. Interrupted work starts again
  /// afterwards.
  class Pause {
   public:
    explicit Pause(Runner& runner);
    ~Pause();
    Pause(const Pause&) = delete;
    Pause& operator=(const Pause&) = delete;

   private:
    Runner& runner_;
  };

 private:
  /// `mutex_` guards the members that are not atomic, except `projection`.
  struct Slot {
    std::unique_ptr<Projection> projection;
    std::unique_ptr<env::Job> job;
    /// It is enabled, a schema needs or needed it, or it has files that may be obsolete.
    std::atomic<bool> has_work{false};
    bool is_running = false;
    /// The root has changed since the last background run began.
    bool is_stale = false;
    std::int64_t not_before_ns = 0;
    std::optional<Error> error;
  };
  enum class Action : std::uint8_t { kAdvance, kRebuild, kDisable };

  Status check_name(std::string_view name) const;
  /// Sets `has_work` from the directory, once.
  Status read_directory();
  /// Sets `has_work` from the schemas, if there is a new one.
  void read_schemas() BRAID_REQUIRES(mutex_);
  Status run_all(std::string_view name, Action action, ProjectionEffort effort,
                 const Poll& poll = {});
  /// Waits for the slot, and repeats work that a Pause interrupts.
  Status run(Slot& slot, const std::function<Status()>& work) BRAID_EXCLUDES(mutex_);
  /// Requires: the caller has set `is_running`, which this clears.
  Status run_claimed(Slot& slot, const std::function<Status()>& work) BRAID_EXCLUDES(mutex_);
  Status advance_slot(Slot& slot, ProjectionEffort effort, const Poll& poll = {});
  env::NextStep step(Slot& slot) BRAID_EXCLUDES(mutex_);
  void wait_until_idle() BRAID_REQUIRES(mutex_);

  const Host host_;
  std::deque<Slot> slots_;
  mutable env::Mutex mutex_;
  env::CondVar changed_;
  Position newest_schema_ BRAID_GUARDED_BY(mutex_);
  std::atomic<bool> has_read_directory_{false};
  std::atomic<bool> in_background_{false};
  // These two change only under the mutex.
  std::atomic<bool> stopped_{false};
  std::atomic<int> pauses_{0};
};

}  // namespace braid::projection
