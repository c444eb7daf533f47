// SPDX-License-Identifier: Apache-2.0
#include "work.h"

#include <algorithm>
#include <chrono>
#include <future>
#include <vector>

#include <fmt/format.h>

#include "braid/work.h"
#include "statistics.h"

namespace braid::bench {
namespace {

constexpr std::uint64_t kQueueWorkers = 32;
constexpr std::uint64_t kShortBacklog = 1'000;
constexpr int kClaimSamples = 300;

double work_seconds() {
  return std::chrono::duration<double>(std::chrono::steady_clock::now().time_since_epoch()).count();
}

Status submit_work(Graph& graph, const std::string& queue, std::uint64_t count) {
  while (count > 0) {
    const std::vector items(std::min(count, work::kSubmitItemsMax),
                            work::NewItem{queue, "payload"});
    BRAID_TRY(graph.commit({{work::submit_request(items)}}));
    count -= items.size();
  }
  return Unit{};
}

/// Submits `count` items, and returns how many are claimed and finished in a second.
Result<double> drain_work(Graph& graph, std::uint64_t count, std::uint64_t in_flight) {
  const std::uint64_t each = count / kQueueWorkers;
  BRAID_TRY(submit_work(graph, "q", each * kQueueWorkers));
  const auto worker = [&]() -> Status {
    work::Queues queues(graph);
    for (std::uint64_t i = 0; i < each; ++i) {
      BRAID_ASSIGN(const work::Claim claim, queues.claim({"q", in_flight}));
      BRAID_TRY(queues.finish(claim.ticket));  // fails if nothing was claimed
    }
    return Unit{};
  };
  const double start = work_seconds();
  std::vector<std::future<Status>> workers(kQueueWorkers);
  for (auto& one : workers) one = std::async(std::launch::async, worker);
  for (auto& one : workers) BRAID_TRY(one.get());
  return static_cast<double>(each * kQueueWorkers) / (work_seconds() - start);
}

struct ClaimCost {
  double durable_us = 0;
  /// The same decision without a commit, whose sync would hide any growth.
  double decision_us = 0;
};

/// Medians for one thread. The backlog keeps its size.
Result<ClaimCost> claim_cost(Graph& graph) {
  work::Queues queues(graph);
  std::vector<double> durable;
  std::vector<double> decision;
  for (int i = 0; i < kClaimSamples; ++i) {
    const double start = work_seconds();
    BRAID_ASSIGN(const work::Claim claim, queues.claim({"q", 2}));
    const double claimed = work_seconds();
    BRAID_TRY(queues.poll({"q", 2}));
    decision.push_back(work_seconds() - claimed);
    durable.push_back(claimed - start);
    BRAID_TRY(queues.finish(claim.ticket));
    BRAID_TRY(submit_work(graph, "q", 1));
  }
  return ClaimCost{1e6 * spread_of(durable).median, 1e6 * spread_of(decision).median};
}

void print_claim_cost(const std::string& when, const ClaimCost& cost, const ClaimCost& first) {
  fmt::print("claim, {}: {:.0f} us ({:.2f}x); decision alone {:.1f} us ({:.2f}x)\n", when,
             cost.durable_us, cost.durable_us / first.durable_us, cost.decision_us,
             cost.decision_us / first.decision_us);
}

}  // namespace

Status bench_work(const WorkBenchOptions& options) {
  BRAID_ASSIGN(Graph graph, Graph::init(options.directory, "node Item { slug: String @key }"));
  BRAID_TRY(submit_work(graph, "q", kShortBacklog));
  BRAID_ASSIGN(const ClaimCost fresh, claim_cost(graph));
  for (const std::uint64_t in_flight : {work::kTenantInFlightMax, kQueueWorkers}) {
    std::vector<double> rates(options.repetitions);
    for (double& rate : rates) {
      BRAID_ASSIGN(rate, drain_work(graph, options.rows, in_flight));
    }
    const Spread spread = spread_of(rates);
    fmt::print("claim and finish, {} threads, tenant limit {}: {:.0f} items/s ({:.0f} to {:.0f})\n",
               kQueueWorkers, in_flight, spread.median, spread.min, spread.max);
    if (options.scale == 1) return graph.close();
  }
  print_claim_cost("1000 waiting", fresh, fresh);
  BRAID_ASSIGN(const ClaimCost used, claim_cost(graph));
  print_claim_cost(
      fmt::format("1000 waiting and {} finished", 2 * options.repetitions * options.rows), used,
      fresh);
  BRAID_TRY(submit_work(graph, "q", options.rows * options.scale - kShortBacklog));
  BRAID_ASSIGN(const ClaimCost full, claim_cost(graph));
  print_claim_cost(fmt::format("{} waiting (target: under 2x)", options.rows * options.scale), full,
                   fresh);
  return graph.close();
}

}  // namespace braid::bench
