// SPDX-License-Identifier: Apache-2.0
#include "server/pipeline/transaction_recovery.h"

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "base/env/env.h"
#include "engine/statements/multi_graph/administration.h"

namespace braid::server {
namespace {

/// For how many rounds the recovery of a graph has been failing, by its path.
using RoundsInDoubt = std::map<std::string, std::uint64_t>;

RoundsInDoubt recover_transactions(const cluster::Cluster& graphs, EventLog& events,
                                   RoundsInDoubt earlier) {
  const auto served = graphs.graphs();
  std::vector<Graph> handles;
  handles.reserve(served.size());
  for (const auto& one : served) handles.push_back(one->graph);
  RoundsInDoubt failures;
  for (std::size_t i = 0; i < served.size(); ++i) {
    if (!engine::may_need_multi_graph_recovery(handles[i])) continue;
    // An attempt may append to the log, so a lasting failure is retried only once a minute.
    constexpr std::uint64_t kRoundsPerMinute = 60;
    const std::string& path = served[i]->path;
    const std::uint64_t rounds = earlier[path];
    const bool is_due = rounds % kRoundsPerMinute == 0;
    failures[path] = rounds + 1;
    if (!is_due && rounds > kRoundsPerMinute) continue;
    const auto ended = multi_graph::recover(handles[i], handles);
    const std::string prefix = served[i]->name + ": ";
    if (ended) failures.erase(path);
    if (ended && *ended) {
      events.add("info", "transaction_recovered",
                 prefix + (*ended)->transaction + " " + (*ended)->state);
    } else if (!ended && is_due && ended.error().detail("transaction") != nullptr) {
      events.add("warning", "transaction_in_doubt", prefix + to_string(ended.error()));
    }
  }
  return failures;
}

}  // namespace

std::unique_ptr<env::Job> start_transaction_recovery(const cluster::Cluster& graphs,
                                                     EventLog& events) {
  auto job =
      env::real_env().workers.start("multi-graph", [&, failures = RoundsInDoubt()]() mutable {
        failures = recover_transactions(graphs, events, std::move(failures));
        return env::NextStep::after_ms(1'000);
      });
  job->wake();
  return job;
}

}  // namespace braid::server
