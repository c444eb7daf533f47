// SPDX-License-Identifier: Apache-2.0
#include "server/cluster/shared_graph.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "base/env/env.h"
#include "base/util/coding.h"
#include "base/util/hash.h"
#include "braid/schemaless.h"
#include "engine/core/leased_roots.h"
#include "server/http/served_connection.h"
#include "storage/remote/store/stores.h"

namespace braid::cluster {
namespace {

constexpr std::int64_t kPollGapMsMin = 50;
constexpr std::int64_t kReleaseWaitMs = 200;
constexpr std::int64_t kLeasesBetweenYields = 10;
constexpr std::int64_t kStaleMsMin = 10'000;
/// Failover takes a lease period and up to two of a reader's polls.
constexpr std::int64_t kReaderPollsPerLease = 8;
constexpr std::int64_t kWriterPollsPerLease = 2;
/// After this many periods without activity, a reader polls once in this percentage of a period.
/// That is longer than the time between two renewals, so each poll takes one request.
constexpr std::int64_t kLeasesUntilIdle = 2;
constexpr std::int64_t kIdlePollPercent = 75;
constexpr std::int64_t kLeasesBetweenIdleReads = 20;

/// The first server's conditional write decides the key, whether or not it is the writer.
Result<std::string> shared_cursor_secret(const store::Stores& stores) {
  constexpr std::string_view kKey = "CURSOR_KEY";
  std::string fresh(32, '\0');
  env::real_env().random.fill(fresh.data(), fresh.size());
  BRAID_TRY(stores.objects->put_if_absent(kKey, fresh));
  BRAID_ASSIGN(auto stored, stores.objects->get(kKey));
  if (stored && stored->size() == fresh.size()) return *std::move(stored);
  return Error(ErrorCode::corrupt, "the object CURSOR_KEY is damaged")
      .with("remedy", "delete it, and restart all servers of the graph");
}

}  // namespace

SharedGraph::SharedGraph(const ClusterOptions& options, Registry& registry, GraphStatus status,
                         std::string url, SharedGraph* anchor)
    : options_(options),
      registry_(registry),
      status_(std::move(status)),
      url_(std::move(url)),
      anchor_(anchor) {}

Result<Graph> SharedGraph::open_handle(bool as_writer) const {
  OpenOptions settings = options_.open;
  settings.read_only = !as_writer;
  if (as_writer) settings.lock_wait_ms = 0;
  return Graph::open(url_, settings);
}

Result<ServedGraph> SharedGraph::open() {
  Result<Graph> graph = open_handle(true);
  const bool is_writer = graph.ok();
  if (!graph &&
      (graph.error().code() == ErrorCode::locked || graph.error().code() == ErrorCode::fenced)) {
    graph = open_handle(false);
  }
  if (!graph) return graph.error();
  BRAID_ASSIGN(const auto stores, store::connect(env::real_env(), url_, store::Creation::kNone));
  BRAID_ASSIGN(std::string secret, shared_cursor_secret(stores));
  if (!options_.bolt_address.empty()) {
    bolt_servers_.emplace(stores.objects, BoltServer{own_address(), options_.bolt_address});
    BRAID_TRY(bolt_servers_->announce());
  }
  fingerprint_ = base::hex(
      base::as_view(base::sha256(fmt::format("{}/{}/{}", status_.tenant, status_.name, secret))));
  BRAID_ASSIGN(const WriterLease lease, read_lease(*graph));
  log_event("info", is_writer ? "promoted" : "following",
            fmt::format("placement epoch {}", lease.placement_epoch));
  return ServedGraph{.tenant = status_.tenant,
                     .name = status_.name,
                     .path = status_.path,
                     .graph = *std::move(graph),
                     .cursor_secret = std::move(secret),
                     .shared = this,
                     .is_writer = is_writer};
}

void SharedGraph::start(ServedGraph served) {
  job_ = env::real_env().workers.start("placement", [this] { return step(); });
  served_ = std::make_shared<const ServedGraph>(std::move(served));
  registry_.publish(status_, served_);
  job_->wake();
}

Result<std::shared_ptr<store::ObjectStore>> SharedGraph::connect() const {
  BRAID_ASSIGN(const auto stores, store::connect(env::real_env(), url_, store::Creation::kNone));
  return stores.objects;
}

Placement SharedGraph::placement() const {
  const env::Lock lock(mutex_);
  Placement now = placement_;
  now.is_stale =
      !now.is_promoting &&
      net::steady_ms() - answered_ms_ > std::max(kStaleMsMin, std::int64_t{3} * now.lease.lease_ms);
  now.is_reachable = now.is_reachable && !now.is_stale;
  return now;
}

void SharedGraph::close() {
  if (job_ == nullptr) return;
  job_->stop();
  if (bolt_servers_ && placement().is_reachable) std::ignore = bolt_servers_->withdraw();
  if (!served_->is_writer) return;
  publish(served_->graph, false);
  const Status closed = Graph(served_->graph).close();
  if (!closed) log_event("warning", "lease_not_released", to_string(closed.error()));
}

env::NextStep SharedGraph::step() {
  const std::int64_t early_ms = polled_ms_ + kPollGapMsMin - net::steady_ms();
  if (early_ms > 0) return env::NextStep::after_ms(early_ms);
  const Status polled = poll();
  if (polled && bolt_servers_) std::ignore = bolt_servers_->announce();  // each poll tries again
  polled_ms_ = net::steady_ms();
  for (const Warning& warning : store::take_warnings()) {
    if (options_.on_event) options_.on_event("warning", "storage_warning", warning);
  }
  // Other failures do not pass by themselves, such as that of a reader behind a truncated log.
  if (!polled && polled.error().kind() != ErrorKind::kUnavailable) needs_new_handle_ = true;
  const env::Lock lock(mutex_);
  placement_.is_reachable = polled.ok();
  const auto failure = polled ? std::nullopt : std::optional(polled.error().code());
  if (std::exchange(logged_failure_, failure) != failure) {
    if (polled) log_event("info", "storage_available", "the back end answers again");
    if (!polled) log_event("error", "storage_unavailable", to_string(polled.error()));
  }
  return env::NextStep::after_ms(served_->is_writer && polled
                                     ? placement_.lease.lease_ms / kWriterPollsPerLease
                                     : reader_pause_ms(placement_.lease, !polled));
}

std::int64_t SharedGraph::reader_pause_ms(const WriterLease& lease, bool has_failed) {
  const WriterLease before = std::exchange(seen_, lease);
  if (is_wanted_.exchange(false) || has_failed || lease.state != WriterLease::State::kHeld ||
      lease.is_late || lease.last != before.last || lease.placement_epoch != before.placement_epoch)
    active_ms_ = net::steady_ms();
  const std::int64_t period_ms = lease.lease_ms;
  const bool is_idle = net::steady_ms() - active_ms_ >= kLeasesUntilIdle * period_ms;
  return is_idle ? period_ms * kIdlePollPercent / 100 : period_ms / kReaderPollsPerLease;
}

Result<WriterLease> SharedGraph::read_lease(const Graph& graph) {
  BRAID_ASSIGN(const auto lease, writer_lease(graph));
  const env::Lock lock(mutex_);
  placement_.lease = lease.value_or(WriterLease());
  answered_ms_ = net::steady_ms();
  return placement_.lease;
}

bool SharedGraph::belongs_elsewhere() const {
  if (anchor_ == nullptr) return false;
  const Placement first = anchor_->placement();
  return first.is_reachable && !first.is_promoting &&
         first.lease.state != WriterLease::State::kOwn &&
         first.lease.holder.starts_with(options_.open.process_name);
}

bool SharedGraph::should_promote(const WriterLease& lease) {
  const bool is_free = lease.state != WriterLease::State::kHeld;
  if (!std::exchange(was_free_, is_free)) free_since_ms_ = net::steady_ms();
  if (!is_free || !may_promote_ || net::steady_ms() < next_promotion_ms_) return false;
  if (belongs_elsewhere() && net::steady_ms() - free_since_ms_ < lease.lease_ms) {
    anchor_->poll_soon();
    return false;
  }
  was_free_ = false;
  return true;
}

Status SharedGraph::poll() {
  using State = WriterLease::State;
  if (needs_new_handle_) BRAID_TRY(reopen_as_reader());
  BRAID_ASSIGN(const WriterLease lease, read_lease(served_->graph));
  if (served_->is_writer) {
    if (lease.state != State::kOwn) return reopen_as_reader();
    if (!belongs_elsewhere() || net::steady_ms() < next_yield_ms_) return Unit{};
    next_yield_ms_ = net::steady_ms() + (kLeasesBetweenYields * lease.lease_ms);
    return reopen_as_reader();
  }
  if (should_promote(lease)) {
    // Otherwise routing tables would send drivers to the silent writer for their reads.
    if (lease.state == State::kExpired && bolt_servers_)
      std::ignore = bolt_servers_->strike_off(lease.address);
    const Status promoted = promote();
    if (promoted) return Unit{};
    if (promoted.error().code() != ErrorCode::locked) {
      log_event("error", "promotion_failed", to_string(promoted.error()));
      next_promotion_ms_ = net::steady_ms() + lease.lease_ms;  // gives the other servers their turn
    }
    BRAID_TRY(reopen_as_reader());
    BRAID_TRY(read_lease(served_->graph));
  } else if (net::steady_ms() - caught_up_ms_ >=
             lease.lease_ms * (caught_up_ms_ > active_ms_ ? kLeasesBetweenIdleReads : 1)) {
    // Otherwise the first request after a quiet period would have to replay all of it.
    BRAID_TRY(engine::catch_up(served_->graph));
    caught_up_ms_ = net::steady_ms();
  }
  return Unit{};
}

Status SharedGraph::release_handle() {
  BRAID_ASSIGN(Graph closed, Graph::in_memory(kSchemaless));
  BRAID_TRY(closed.close());
  const std::shared_ptr<const ServedGraph> released = served_;
  publish(std::move(closed), false, true);
  // A longer request keeps the handle, and the next one gets another directory.
  const std::int64_t deadline_ms = net::steady_ms() + kReleaseWaitMs;
  env::CondVar timer;
  const env::Lock lock(mutex_);
  while (released.use_count() > 1 && net::steady_ms() < deadline_ms)
    timer.wait_for(mutex_, 5'000'000);
  return Unit{};
}

Status SharedGraph::promote() {
  const std::int64_t started_ms = net::steady_ms();
  BRAID_TRY(release_handle());
  {
    const env::Lock lock(mutex_);
    placement_.is_promoting = true;
  }
  const Result<Graph> writer = open_handle(true);
  if (writer) {
    std::ignore = read_lease(*writer);  // the next poll reports a failure
    publish(*writer, true);
  }
  const env::Lock lock(mutex_);
  placement_.is_promoting = false;
  if (!writer) return writer.error();
  ++placement_.promotions;
  log_event("info", "promoted",
            fmt::format("placement epoch {}, opened in {} ms", placement_.lease.placement_epoch,
                        net::steady_ms() - started_ms));
  return Unit{};
}

Status SharedGraph::reopen_as_reader() {
  needs_new_handle_ = true;
  if (served_->is_writer) {
    std::ignore = Graph(served_->graph).close();  // a deposed writer cannot close cleanly
    log_event("warning", "demoted", "this server is no longer the writer");
    const env::Lock lock(mutex_);
    ++placement_.demotions;
  }
  BRAID_TRY(release_handle());
  const Result<Graph> reader = open_handle(false);
  {
    const env::Lock lock(mutex_);
    // The poll that noticed the fault may have logged the same code with another remedy.
    if (!reader && !placement_.failure && reader.error().code() == logged_failure_)
      log_event("error", "storage_unavailable", to_string(reader.error()));
    placement_.failure.reset();
    if (!reader) placement_.failure = reader.error();
  }
  publish(reader ? *reader : served_->graph, false);
  if (!reader) return reader.error();
  needs_new_handle_ = false;
  return Unit{};
}

void SharedGraph::publish(Graph graph, bool is_writer, bool is_reopening) {
  ServedGraph next = *served_;
  next.graph = std::move(graph);
  next.is_writer = is_writer;
  next.is_reopening = is_reopening;
  // Destroying a handle takes time, so the registry must not drop the last reference.
  const auto previous =
      std::exchange(served_, std::make_shared<const ServedGraph>(std::move(next)));
  registry_.publish(status_, served_);
}

void SharedGraph::log_event(std::string_view level, std::string_view event,
                            std::string_view message) const {
  if (options_.on_event)
    options_.on_event(level, event, fmt::format("{}: {}", status_.name, message));
}

}  // namespace braid::cluster
