// SPDX-License-Identifier: Apache-2.0
#include "query/lang/sql/worker_pool.h"

#include <list>
#include <utility>

#include "base/env/fork.h"
#include "base/env/library_path.h"
#include "base/env/mutex.h"
#include "query/lang/sql/protocol.h"

namespace braid::sql {
namespace {

constexpr std::size_t kIdleWorkersMax = 4;
constexpr std::uint64_t kIdleBytesMax = std::uint64_t{32} << 20U;

struct IdleWorkers {
  env::Mutex mutex;
  /// The most recently used first.
  std::list<Worker> workers BRAID_GUARDED_BY(mutex);
};

IdleWorkers& idle_workers() {
  struct EndAtExit {
    ~EndAtExit() {
      IdleWorkers& idle = env::per_process<IdleWorkers>();
      const env::Lock lock(idle.mutex);
      idle.workers.clear();
    }
  };
  static const EndAtExit kEnd;
  return env::per_process<IdleWorkers>();
}

}  // namespace

Result<Worker> take_worker(const std::string& owner, std::size_t threads) {
  {
    IdleWorkers& idle = idle_workers();
    const env::Lock lock(idle.mutex);
    // An idle worker's channel becomes readable only when the process dies.
    idle.workers.remove_if([](const Worker& each) { return each.process->control().wait(0); });
    for (auto at = idle.workers.begin(); at != idle.workers.end(); ++at) {
      if (at->owner != owner || at->threads != threads) continue;
      Worker found = std::move(*at);
      idle.workers.erase(at);
      return found;
    }
  }
#ifdef BRAID_SQL_PATHS
  auto process = env::ConfinedProcess::start(
      env::find_library("BRAID_SQL_WORKER", {BRAID_SQL_PATHS}), kFixedChannels + threads);
  if (!process)
    return process.error().with(
        "remedy", "install braid-sql beside braid, or set BRAID_SQL_WORKER to its path");
  return Worker{owner, threads, *std::move(process)};
#else
  return Error(ErrorCode::unsupported,
               "this build has no SQL; run tools/install_duckdb and build again");
#endif
}

void return_worker(Worker worker) {
  worker.process->set_handler(nullptr);
  if (worker.process->resident_bytes() > kIdleBytesMax) return;
  Worker evicted;  // ended after the lock is released
  IdleWorkers& idle = idle_workers();
  const env::Lock lock(idle.mutex);
  idle.workers.push_front(std::move(worker));
  if (idle.workers.size() <= kIdleWorkersMax) return;
  evicted = std::move(idle.workers.back());
  idle.workers.pop_back();
}

}  // namespace braid::sql
