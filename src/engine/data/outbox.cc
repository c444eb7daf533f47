// SPDX-License-Identifier: Apache-2.0
// The functions of braid/outbox.h: they join the events in the log with the consumers in the
// outbox domain.
#include "braid/outbox.h"

#include <optional>
#include <string>
#include <utility>

#include "base/util/assert.h"
#include "engine/core/access/permit.h"
#include "engine/core/graph_core.h"
#include "engine/data/domain_present.h"
#include "engine/data/outbox_events.h"
#include "txn/commit/transaction.h"
#include "txn/domain/outbox/outbox_domain.h"
#include "txn/history/branches.h"

namespace braid::outbox {
namespace {

using domain::Consumer;
using engine::EventPage;
using engine::GraphCore;
namespace need = engine::need;
using Proposal = Result<std::optional<DomainRequest>>;

commit::DomainView consumers_at(const manifest::Root& root) {
  return {root.view(), kDomain, root.position};
}

state::EventStream stream_of(const Consumer& consumer) {
  return {consumer.stream.domain, consumer.incarnation};
}

std::string stream_text(const Stream& stream) {
  if (!stream.domain.empty()) return "domain " + stream.domain;
  return stream.branch.empty() ? "all branches" : "branch " + stream.branch;
}

engine::Need need_to_read(const Stream& stream) {
  if (!stream.domain.empty()) return need::domain_read(stream.domain, {});
  return stream.branch.empty() ? need::all_branches() : need::read(stream.branch);
}

Error branch_deleted(const Consumer& consumer) {
  return Error(ErrorCode::not_found, "the consumer's branch was deleted and has no further events")
      .with("branch", consumer.stream.branch)
      .with("remedy", "to read a new branch of the same name, use another consumer name");
}

/// The stored consumer, or a new one at the beginning of the stream.
Result<Consumer> consumer_for(const history::Store& store, const manifest::Root& root,
                              std::string_view name, const Stream& stream) {
  BRAID_ASSIGN(auto stored, domain::find_consumer(consumers_at(root), name));
  if (stored && stored->stream == stream) return *std::move(stored);
  if (stored) {
    return Error(ErrorCode::bad_request, "the consumer reads a different stream")
        .with("consumer", std::string(name))
        .with("expected", stream_text(stored->stream))
        .with("actual", stream_text(stream))
        .with("remedy", "give the consumer's branch or domain, or use another consumer name");
  }
  Consumer consumer;
  consumer.stream = stream;
  // The scope's version exceeds every epoch of a deleted consumer with this name.
  BRAID_ASSIGN(const auto head, commit::scope_head(root.view(), kDomain, name));
  consumer.lease.epoch = head.version;
  if (!stream.domain.empty()) BRAID_TRY(store.domains.requested(stream.domain));
  if (!stream.branch.empty()) {
    BRAID_ASSIGN(const manifest::Branch* const branch, history::find_branch(root, stream.branch));
    consumer.incarnation = branch->incarnation;
  }
  return consumer;
}

/// The right to read the name of a deleted branch does not cover its rows. The last event suffices,
/// because a history that has it also has the earlier ones.
Status check_changes_readable(const engine::Permit& permit, const manifest::Root& root,
                              const Consumer& consumer, const EventPage& page) {
  if (consumer.stream.branch.empty() || root.branch(consumer.incarnation) != nullptr ||
      page.events.empty())
    return Unit{};
  const Event& last = page.events.back();
  return permit.check_commit(Action::kRead, manifest::CommitRef{last.commit, last.position});
}

/// Reads the events to lease into `page`.
Proposal prepare_claim(GraphCore& core, const engine::Permit& permit, const DomainRequest& request,
                       const ClaimOptions& options, EventPage& page) {
  const commit::RecordTimes times(core.log());
  BRAID_ASSIGN(const auto root, core.root());
  const engine::DomainPresent present(times, *root, kDomain, core.env().random);
  BRAID_ASSIGN(const Consumer consumer,
               consumer_for(core.store(), *root, request.scope, options.stream));
  BRAID_TRY(domain::check_claimable(consumer, request.scope, present.context()));
  engine::EventRange range{.stream = stream_of(consumer), .after = consumer.cursor, .limit = 1};
  std::optional<Sequence> dead_letter;
  if (options.attempts_max != 0 && consumer.attempts >= options.attempts_max) {
    BRAID_ASSIGN(const EventPage failed, engine::read_events(core.store(), *root, range));
    if (!failed.events.empty()) dead_letter = range.after = failed.events.front().sequence;
  }
  // The last attempt delivers the event alone, in case a later one made the batch fail.
  const std::uint64_t attempt = dead_letter ? 1 : consumer.attempts + 1;
  range.limit = attempt == options.attempts_max ? 1 : options.limit;
  range.with_changes = options.with_changes;
  BRAID_ASSIGN(page, engine::read_events(core.store(), *root, range));
  if (options.with_changes) BRAID_TRY(check_changes_readable(permit, *root, consumer, page));
  if (page.events.empty() && !dead_letter) {
    if (!consumer.stream.branch.empty() && root->branch(consumer.incarnation) == nullptr) {
      return branch_deleted(consumer);
    }
    return std::optional<DomainRequest>();
  }
  domain::LeasedEvents lease{{}, page.digest};
  for (const Event& event : page.events) lease.append(event.sequence);
  return std::optional(domain::propose_claim(request, consumer, dead_letter, lease));
}

/// A claim that is refused writes nothing, so a lease that is dated in the future is restarted by a
/// commit of its own.
Status restart_lease(GraphCore& core, const write::Writer& writer, const DomainRequest& claim,
                     WriteOptions how) {
  const commit::RecordTimes times(core.log());
  if (!times.current().is_behind() || how.if_version) return Unit{};
  how.key.clear();
  BRAID_TRY(write::commit_resolved(writer, claim, how, [&]() -> Proposal {
    BRAID_ASSIGN(const auto root, core.root());
    const engine::DomainPresent present(times, *root, kDomain, core.env().random);
    BRAID_ASSIGN(const auto stored, domain::find_consumer(present.context().view, claim.scope));
    if (!stored) return std::optional<DomainRequest>();
    BRAID_ASSIGN(const auto lease, domain::current_lease(*stored, claim.scope, present.context()));
    if (lease.until_ms == stored->lease.until_ms) return std::optional<DomainRequest>();
    return std::optional(domain::propose_restart(claim));
  }));
  return Unit{};
}

Result<Batch> claim_events(GraphCore& core, std::string_view name, const ClaimOptions& options,
                           const WriteOptions& how) {
  BRAID_ASSIGN(const write::Writer* const writer, core.writer());
  const DomainRequest request = domain::claim_request(name, options);
  BRAID_TRY(restart_lease(core, *writer, request, how));
  const engine::Permit permit(core, how.caller);
  EventPage page;
  const auto prepare = [&] { return prepare_claim(core, permit, request, options, page); };
  BRAID_ASSIGN(const auto receipt, write::commit_resolved(*writer, request, how, prepare));
  if (!receipt) return Batch{};
  BRAID_ASSIGN(domain::ClaimResult result,
               domain::claim_result_of(receipt->results.front().values));
  if (receipt->replayed) {
    BRAID_ASSIGN(const auto root, core.root());
    BRAID_ASSIGN(const Consumer consumer, domain::get_consumer(consumers_at(*root), name));
    const engine::EventRange range{stream_of(consumer), result.cursor, result.through,
                                   options.limit, options.with_changes};
    BRAID_ASSIGN(page, engine::read_events(core.store(), *root, range));
    if (options.with_changes) BRAID_TRY(check_changes_readable(permit, *root, consumer, page));
  }
  result.batch.events = std::move(page.events);
  result.batch.digest = std::move(page.digest);
  result.batch.replayed = receipt->replayed;
  return std::move(result.batch);
}

/// The stream's last event at or before `to`; without `to`, its latest.
Result<Sequence> cursor_at(const history::Store& store, const manifest::Root& root,
                           const Consumer& consumer, std::optional<Sequence> to) {
  BRAID_ASSIGN(const auto latest, engine::latest_event(root, stream_of(consumer)));
  // Branches share the graph's sequence.
  const bool is_branch = !consumer.stream.branch.empty();
  const Sequence end = is_branch ? root.counters.sequence : latest.value_or(Sequence{});
  const Sequence target = to.value_or(end);
  if (target > end) {
    return Error(ErrorCode::outbox_order_gap, "no event has this sequence yet")
        .with("sequence", target.value)
        .with("latest", end.value);
  }
  if (!is_branch) return target;
  if (latest && target >= *latest) return *latest;
  const engine::EventRange range{
      .stream = stream_of(consumer), .after = target, .limit = 1, .is_after_cursor = false};
  BRAID_ASSIGN(const EventPage next, engine::read_events(store, root, range));
  if (next.events.empty()) return branch_deleted(consumer);
  return next.events.front().previous;
}

Proposal prepare_rewind(GraphCore& core, const engine::Permit& permit, const DomainRequest& request,
                        const Rewind& options) {
  BRAID_ASSIGN(const auto root, core.root());
  const Result<Consumer> stored = domain::get_consumer(consumers_at(*root), request.scope);
  if (!stored && !options.skip) return stored.error();
  const Stream& stream = stored && options.stream == Stream{} ? stored->stream : options.stream;
  BRAID_TRY(permit.check(need_to_read(stream)));
  BRAID_ASSIGN(const Consumer consumer, consumer_for(core.store(), *root, request.scope, stream));
  BRAID_ASSIGN(const Sequence cursor, cursor_at(core.store(), *root, consumer, options.to));
  return std::optional(domain::propose_rewind(request, consumer, cursor));
}

Result<ConsumerStatus> status_at(GraphCore& core, const manifest::Root& root,
                                 std::string_view name) {
  BRAID_ASSIGN(const Consumer consumer, domain::get_consumer(consumers_at(root), name));
  ConsumerStatus out;
  out.consumer = name;
  out.stream = consumer.stream;
  out.cursor = consumer.cursor;
  BRAID_ASSIGN(out.latest, engine::latest_event(root, stream_of(consumer)));
  out.epoch = consumer.lease.epoch;
  const engine::DomainPresent present(commit::RecordTimes(core.log()), root, kDomain,
                                      core.env().random);
  BRAID_ASSIGN(const auto lease, domain::current_lease(consumer, name, present.context()));
  if (lease.is_live(present.context().time_ms)) out.lease_until_ms = lease.until_ms;
  out.attempts = consumer.attempts;
  out.reason = consumer.reason;
  out.dead_letters = consumer.dead_letters;
  return out;
}

}  // namespace

Result<Batch> claim(Graph& graph, std::string_view consumer, const ClaimOptions& options,
                    const WriteOptions& write) {
  const engine::Permit permit(graph);
  return permit.run({need::domain_change(kDomain, consumer), need_to_read(options.stream)},
                    [&](GraphCore& core) {
                      return claim_events(core, consumer, options, *permit.options(write));
                    });
}

Result<Receipt> ack(Graph& graph, std::string_view consumer, const Ack& options,
                    const WriteOptions& write) {
  return graph.commit({.operations = {ack_request(consumer, options, IfRepeated::kSucceed)}},
                      MutateOptions{write});
}

Result<Receipt> release(Graph& graph, std::string_view consumer, const Release& options,
                        const WriteOptions& write) {
  return graph.commit({.operations = {release_request(consumer, options)}}, MutateOptions{write});
}

Result<Receipt> delete_consumer(Graph& graph, std::string_view consumer,
                                const WriteOptions& write) {
  const DomainRequest request{std::string(kDomain), "delete", std::string(consumer), {}};
  return graph.commit({.operations = {request}}, MutateOptions{write});
}

Result<Receipt> rewind(Graph& graph, std::string_view consumer, const Rewind& options,
                       const WriteOptions& write) {
  const engine::Permit permit(graph);
  return permit.run(
      {need::domain_change(kDomain, consumer)}, [&](GraphCore& core) -> Result<Receipt> {
        BRAID_ASSIGN(const auto* const writer, core.writer());
        const DomainRequest request = domain::rewind_request(consumer, options);
        const auto prepare = [&] { return prepare_rewind(core, permit, request, options); };
        BRAID_ASSIGN(auto receipt,
                     write::commit_resolved(*writer, request, *permit.options(write), prepare));
        BRAID_ASSERT(receipt.has_value());
        return *std::move(receipt);
      });
}

Result<std::vector<ConsumerStatus>> status(const Graph& graph) {
  const engine::Permit permit(graph);
  return permit.run({need::all_rows(), need::checked_by("Permit::filter")},
                    [&](GraphCore& core) -> Result<std::vector<ConsumerStatus>> {
                      BRAID_ASSIGN(const auto root, core.root());
                      BRAID_ASSIGN(auto names, consumers_at(*root).scopes());
                      BRAID_TRY(permit.filter(names, [](const std::string& name) {
                        return need::domain_read(kDomain, name);
                      }));
                      if (names.empty()) BRAID_TRY(permit.check(need::any_scope(kDomain)));
                      std::vector<ConsumerStatus> all;
                      for (const std::string& name : names) {
                        BRAID_ASSIGN(all.emplace_back(), status_at(core, *root, name));
                      }
                      BRAID_TRY(permit.filter(all, [](const ConsumerStatus& each) {
                        return need_to_read(each.stream);
                      }));
                      return all;
                    });
}

Result<ConsumerStatus> status(const Graph& graph, std::string_view consumer) {
  const engine::Permit permit(graph);
  return permit.run({need::domain_read(kDomain, consumer)},
                    [&](GraphCore& core) -> Result<ConsumerStatus> {
                      BRAID_ASSIGN(const auto root, core.root());
                      BRAID_ASSIGN(ConsumerStatus found, status_at(core, *root, consumer));
                      BRAID_TRY(permit.check(need_to_read(found.stream)));
                      return found;
                    });
}

Result<std::vector<DeadLetter>> dead_letters(const Graph& graph, std::string_view consumer,
                                             Sequence after, std::uint64_t limit) {
  const engine::Permit permit(graph);
  return permit.run(
      {need::domain_read(kDomain, consumer)},
      [&](GraphCore& core) -> Result<std::vector<DeadLetter>> {
        BRAID_ASSIGN(const auto root, core.root());
        const commit::DomainView view = consumers_at(*root);
        BRAID_ASSIGN(const Consumer stored, domain::get_consumer(view, consumer));
        BRAID_TRY(permit.check(need_to_read(stored.stream)));
        BRAID_ASSIGN(auto letters, domain::list_dead_letters(view, consumer, after, limit));
        for (DeadLetter& letter : letters) {
          const engine::EventRange range{.stream = stream_of(stored),
                                         .after = {letter.event.sequence.value - 1},
                                         .through = letter.event.sequence,
                                         .limit = 1,
                                         .is_after_cursor = false};
          BRAID_ASSIGN(EventPage page, engine::read_events(core.store(), *root, range));
          letter.event = std::move(page.events.front());
        }
        return letters;
      });
}

}  // namespace braid::outbox
