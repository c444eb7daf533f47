// SPDX-License-Identifier: Apache-2.0
#include "outbox.h"

#include <chrono>
#include <future>
#include <vector>

#include <fmt/format.h>

#include "braid/outbox.h"
#include "engine/core/graph_core.h"
#include "engine/core/handles.h"
#include "statistics.h"

namespace braid::bench {
namespace {

constexpr std::uint64_t kOutboxWriters = 16;

/// Makes one commit for each number from `first` to before `end`.
Status commit_events(Graph& graph, std::uint64_t first, std::uint64_t end) {
  const auto write = [&](std::uint64_t offset) -> Status {
    for (std::uint64_t i = first + offset; i < end; i += kOutboxWriters) {
      BRAID_TRY(graph.mutate("query q($s: String) { insert Item { slug: $s } }",
                             {{"s", fmt::format("item-{:09}", i)}}));
    }
    return Unit{};
  };
  std::vector<std::future<Status>> writers;
  writers.reserve(kOutboxWriters);
  for (std::uint64_t i = 0; i < kOutboxWriters; ++i)
    writers.push_back(std::async(std::launch::async, write, i));
  for (auto& writer : writers) BRAID_TRY(writer.get());
  return Unit{};
}

double rate_since(std::chrono::steady_clock::time_point start, std::uint64_t count) {
  const std::chrono::duration<double> elapsed = std::chrono::steady_clock::now() - start;
  return static_cast<double>(count) / elapsed.count();
}

/// Consumes the events after `after`, which must end at `last`. Returns events per second.
Result<double> consume_events(Graph& graph, const outbox::ClaimOptions& claim, Sequence after,
                              Sequence last) {
  BRAID_TRY(outbox::rewind(graph, "bench", {after, true}));
  const auto start = std::chrono::steady_clock::now();
  for (Sequence cursor = after; cursor < last;) {
    BRAID_ASSIGN(const outbox::Batch batch, outbox::claim(graph, "bench", claim));
    for (const outbox::Event& event : batch.events) {
      cursor = cursor.next();
      if (event.sequence != cursor) return Error(ErrorCode::internal, "an event is out of order");
    }
    BRAID_TRY(outbox::ack(graph, "bench", {batch.epoch}));
  }
  return rate_since(start, last.value - after.value);
}

Status measure_consumer(Graph& graph, const OutboxBenchOptions& options, std::uint64_t events) {
  const log::CommitLog& log = engine::Handles::core(graph)->log();
  const Position tail = log.tail().last;
  std::vector<double> rates;
  for (std::uint64_t i = 0; i < options.repetitions; ++i) {
    const auto start = std::chrono::steady_clock::now();
    BRAID_TRY(log.read({tail.value - options.rows + 1}, tail,
                       [](const log::Record&) { return Status(Unit{}); }));
    rates.push_back(rate_since(start, options.rows));
  }
  const Spread bare = spread_of(rates);
  fmt::print("the last {} of {} events\n  bare log read: {}\n", options.rows, events,
             per_second(bare));
  const std::vector<outbox::ClaimOptions> claims = {
      {.limit = 100}, {.limit = 1000}, {.limit = 1000, .with_changes = true}};
  for (const outbox::ClaimOptions& claim : claims) {
    for (double& rate : rates) {
      BRAID_ASSIGN(rate, consume_events(graph, claim, {events - options.rows}, {events}));
    }
    const Spread spread = spread_of(rates);
    fmt::print("  claim and ack {}{}: {}, {:.2f} of the bare read\n", claim.limit,
               claim.with_changes ? " with changes" : "", per_second(spread),
               spread.median / bare.median);
  }
  return Unit{};
}

}  // namespace

Status bench_outbox(const OutboxBenchOptions& options) {
  BRAID_ASSIGN(Graph graph, Graph::init(options.directory, "node Item { slug: String @key }"));
  fmt::print("target: 100 k/s in batches of 1000 without changes\n");
  BRAID_TRY(commit_events(graph, 0, options.rows));
  BRAID_TRY(measure_consumer(graph, options, options.rows));
  if (options.scale > 1) {
    BRAID_TRY(commit_events(graph, options.rows, options.rows * options.scale));
    BRAID_TRY(measure_consumer(graph, options, options.rows * options.scale));
  }
  return graph.close();
}

}  // namespace braid::bench
