// SPDX-License-Identifier: Apache-2.0
#include "braid/work.h"

#include <algorithm>
#include <map>
#include <numeric>
#include <set>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "base/util/coding.h"
#include "base/util/hash.h"
#include "base/util/references.h"
#include "base/value/fields.h"
#include "braid/review.h"
#include "engine/core/access/permit.h"
#include "engine/core/graph_core.h"
#include "engine/core/handles.h"
#include "engine/core/merges.h"
#include "engine/data/domain_present.h"
#include "engine/data/review/request_access.h"
#include "engine/data/work_branch.h"
#include "txn/commit/transaction.h"
#include "txn/domain/review/review_domain.h"
#include "txn/domain/review/review_records.h"
#include "txn/domain/work/item_store.h"
#include "txn/domain/work/work_domain.h"
#include "txn/domain/work/work_requests.h"
#include "txn/history/branches.h"
#include "txn/merge/brought_writes.h"
#include "txn/write/write_operation.h"

namespace braid::work {
namespace {

namespace need = engine::need;

/// Calls `read` with the latest entries and the present time.
template <class T, class Read>
Result<T> read_work(const Graph& graph, const engine::Need& needed, const Read& read) {
  return engine::Permit(graph).run({needed}, [&](engine::GraphCore& core) -> Result<T> {
    const commit::RecordTimes times(core.log());
    BRAID_ASSIGN(const auto root, core.root());
    return read(engine::DomainPresent(times, *root, kDomain, core.env().random).context());
  });
}

/// A default value if the field is null.
template <class T>
T result_field(const Receipt& receipt, std::string_view name) {
  const T* const value = columnar::find_field_as<T>(receipt.results.front().values, name);
  return value == nullptr ? T{} : *value;
}

Claim claim_of(Receipt receipt) {
  const auto& outcomes = domain::kWorkClaimOutcomes;
  Claim claim;
  claim.outcome = static_cast<Claim::Outcome>(
      std::ranges::find(outcomes, result_field<std::string>(receipt, "outcome")) -
      outcomes.begin());
  claim.ticket = {result_field<std::string>(receipt, "id"),
                  result_field<std::uint64_t>(receipt, "epoch")};
  claim.queue = result_field<std::string>(receipt, "queue");
  claim.payload = result_field<std::string>(receipt, "payload");
  claim.attempt = result_field<std::uint64_t>(receipt, "attempt");
  claim.lease_until_ms = result_field<DateTime>(receipt, "lease_until").ms;
  claim.receipt = std::move(receipt);
  return claim;
}

/// Tries the claim on the latest entries first, so that one without an effect leaves its key
/// unused.
Result<Receipt> commit_keyed_claim(engine::GraphCore& core, const DomainRequest& request,
                                   const WriteOptions& options) {
  Receipt unchanged;
  const auto resolve = [&]() -> Result<std::optional<DomainRequest>> {
    const commit::RecordTimes times(core.log());
    BRAID_ASSIGN(const auto root, core.root());
    const engine::DomainPresent present(times, *root, kDomain, core.env().random);
    BRAID_ASSIGN(commit::Decision trial,
                 domain::work_handler()->decide(request, present.context()));
    if (trial.effect || options.fence || options.if_version) return std::optional(request);
    BRAID_ASSIGN(const auto head, commit::scope_head(root->view(), kDomain, request.scope));
    unchanged.position = root->position;
    unchanged.key = options.key;
    unchanged.results.push_back(
        {request.domain, request.operation, request.scope, head.version, std::move(trial.result)});
    return std::optional<DomainRequest>();
  };
  BRAID_ASSIGN(const write::Writer* const writer, core.writer());
  BRAID_ASSIGN(const auto receipt, write::commit_resolved(*writer, request, options, resolve));
  return receipt.value_or(unchanged);
}

std::string attempt_branch(std::string_view tenant, std::uint64_t number, std::uint64_t epoch) {
  // A tenant's name may have characters that a branch name cannot.
  const bool is_plain = base::is_alphanumeric_or("-_", tenant);
  const std::string label = is_plain ? std::string(tenant) : base::hex_of(base::sha256({tenant}));
  return fmt::format("work-attempt/{}/{}-{}", label, number, epoch);
}

// The caller may not read that branch, and learns only whether its own attempt has committed.
Result<bool> attempt_has_commits(const Graph& graph, const std::string& tenant,
                                 const std::string& branch) {
  BRAID_ASSIGN(auto* const core, engine::Permit(graph).core({need::domain_read(kDomain, tenant)}));
  const auto head = engine::Handles::graph(core->shared_from_this()).log(branch, 1);
  if (!head && head.error().code() != ErrorCode::not_found) return head.error();
  return head && !head->empty() && head->front().branch == branch;
}

/// Whether the target has a queue, and the attempt has idle writes for it to merge.
Result<bool> has_idle_writes_for_queue(const Graph& graph, const std::string& tenant,
                                       const std::string& source, const std::string& target) {
  BRAID_ASSIGN(auto* const core, engine::Permit(graph).core({need::domain_read(kDomain, tenant)}));
  BRAID_ASSIGN(const auto root, core->root());
  const manifest::Branch* const from = root->branch(source);
  const manifest::Branch* const into = root->branch(target);
  if (from == nullptr || into == nullptr || !from->head) return false;
  const commit::DomainView entries(root->view(), review::kDomain, root->position);
  BRAID_ASSIGN(const auto protection, domain::read_protection(entries, into->incarnation));
  if (!protection || protection->conditions.empty()) return false;
  return merge::brings_idle_writes(core->store(), *root, *from, *into);
}

/// The sources of the open merge requests, including those that the caller may not read.
Result<std::set<std::string>> proposed_branches(const Graph& graph, const std::string& tenant) {
  BRAID_ASSIGN(auto* const core, engine::Permit(graph).core({need::domain_read(kDomain, tenant)}));
  BRAID_ASSIGN(const auto root, core->root());
  const commit::DomainView entries(root->view(), review::kDomain, root->position);
  BRAID_ASSIGN(const auto numbers, domain::unfinished_requests(entries));
  std::set<std::string> names;
  for (const std::uint64_t number : numbers) {
    BRAID_ASSIGN(const domain::StoredRequest request, domain::read_request(entries, number));
    if (root->branch(request.source_branch) != nullptr &&
        root->branch(request.target_branch) != nullptr)
      names.insert(request.source);
  }
  return names;
}

Result<bool> is_dead_attempt(std::string_view branch, bool is_proposed, std::string_view tenant,
                             const commit::DecideContext& at) {
  const auto number_after = [&](char separator) {
    return base::leading_number<std::uint64_t>(branch.substr(branch.rfind(separator) + 1));
  };
  const std::uint64_t number = number_after('/');
  const std::uint64_t epoch = number_after('-');
  if (branch != attempt_branch(tenant, number, epoch)) return false;
  ItemStore store(at.view, tenant);
  const Result<StoredItem> item = store.get(number);
  if (is_proposed && item && item->epoch == epoch && item->state == State::kSucceeded) return false;
  if (item && awaits_merge(*item, epoch)) return false;
  // The time alone does not decide: if the clock is wrong, the lease may become valid again.
  if (item) return item->epoch != epoch || item->lease_until_ms == 0;
  if (item.error().code() != ErrorCode::not_found) return item.error();
  BRAID_ASSIGN(const std::uint64_t submitted, store.submitted());
  return !is_proposed && number > 0 && number <= submitted;  // it was pruned
}

bool has_expired_lease(const Item& item, const commit::DecideContext& at) {
  return item.lease_until_ms != 0 && item.lease_until_ms <= at.time_ms;
}

Status add_queue_stats(const commit::DecideContext& at, const std::string& tenant,
                       std::vector<QueueStats>& all) {
  ItemStore store(at.view, tenant);
  std::map<std::string, std::uint64_t> expired;
  BRAID_ASSIGN(const auto numbers, store.due(Schedule::kLeases, at.time_ms, UINT64_MAX));
  for (const std::uint64_t number : numbers) {
    BRAID_ASSIGN(const StoredItem item, store.get(number));
    ++expired[item.queue];
  }
  BRAID_ASSIGN(const auto queues, store.queues());
  for (const std::string& queue : queues) {
    BRAID_ASSIGN(const Counts counts, store.counts({queue}));
    all.push_back({tenant, queue, counts, expired[queue]});
  }
  return Unit{};
}

Result<std::vector<QueueStats>> all_queue_stats(const commit::DecideContext& at) {
  std::vector<QueueStats> all;
  BRAID_ASSIGN(const auto tenants, at.view.scopes());
  for (const std::string& tenant : tenants) BRAID_TRY(add_queue_stats(at, tenant, all));
  return all;
}

}  // namespace

Result<std::vector<QueueStats>> stats(const Graph& graph) {
  const engine::Permit permit(graph);
  BRAID_ASSIGN(auto all, read_work<std::vector<QueueStats>>(
                             graph, need::checked_by("Permit::filter"), all_queue_stats));
  BRAID_TRY(permit.filter(
      all, [](const QueueStats& each) { return need::domain_read(kDomain, each.tenant); }));
  if (all.empty()) BRAID_TRY(permit.check(need::any_scope(kDomain)));
  return all;
}

Result<std::vector<QueueStats>> Queues::stats() const {
  std::vector<QueueStats> own;
  BRAID_TRY(read_work<Unit>(
      graph_, need::domain_read(kDomain, tenant_),
      [&](const commit::DecideContext& at) { return add_queue_stats(at, tenant_, own); }));
  return own;
}

Result<Receipt> Queues::commit(DomainRequest request, const WriteOptions& write) {
  Transaction transaction;
  transaction.operations.push_back(std::move(request));
  return graph_.commit(transaction, MutateOptions{write});
}

Result<std::string> Queues::submit(const NewItem& item, const WriteOptions& write) {
  BRAID_ASSIGN(const Receipt receipt, commit(submit_request({&item, 1}, tenant_), write));
  return result_field<std::string>(receipt, "id");
}

Result<Claim> Queues::claim(const ClaimOptions& options, const WriteOptions& write) {
  if (!write.key.empty()) {
    const engine::Permit permit(graph_);
    return permit.run(
        {need::domain_change(kDomain, tenant_)}, [&](engine::GraphCore& core) -> Result<Claim> {
          const DomainRequest request = claim_request(options, tenant_);
          BRAID_ASSIGN(Receipt receipt, commit_keyed_claim(core, request, *permit.options(write)));
          return claim_of(std::move(receipt));
        });
  }
  for (;;) {
    BRAID_ASSIGN(Receipt receipt, commit(claim_request(options, tenant_), write));
    Claim answer = claim_of(std::move(receipt));
    if (answer.outcome != Claim::Outcome::kCatchingUp || write.if_version) return answer;
  }
}

Result<std::uint64_t> Queues::prune(const PruneOptions& options) {
  if (options.state && !is_final(*options.state)) {
    return Error(ErrorCode::bad_request, "only items that have ended can be pruned")
        .with("state", std::string(name_of(*options.state)))
        .with("remedy", "name succeeded, failed, cancelled or dead_letter");
  }
  const engine::Permit permit(graph_);
  BRAID_TRY(permit.check(need::domain_change(kDomain, tenant_)));
  const auto age_ms =
      static_cast<std::int64_t>(std::min<std::uint64_t>(options.older_than_ms, INT64_MAX));
  std::vector<std::uint64_t> numbers;
  // The scan runs outside of the commit, which is safe because a final item does not change.
  const auto find_next = [&](engine::GraphCore& core) -> Status {
    BRAID_ASSIGN(const write::Writer* const writer, core.writer());
    BRAID_ASSIGN(const Position last_old, writer->last_older_than(age_ms));
    BRAID_ASSIGN(const auto root, core.root());
    const commit::DomainView view(root->view(), kDomain, root->position);
    const ItemStore store(view, tenant_);
    const std::uint64_t after = numbers.empty() ? 0 : numbers.back();
    numbers.clear();
    Result<Position> written = Position{};
    BRAID_TRY(store.scan(after, [&](const Item& item) {
      if (!is_final(item.state) || item.state != options.state.value_or(item.state) ||
          (!options.queue.empty() && item.queue != options.queue))
        return true;
      written = store.written_at(item.number);
      if (written && *written <= last_old) numbers.push_back(item.number);
      return written && numbers.size() < kPruneItemsMax;
    }));
    BRAID_TRY(std::move(written));
    return Unit{};
  };
  WriteOptions write;
  write.actor = options.actor;
  for (std::uint64_t pruned = 0, parts = 0;; ++parts) {
    const Status found = permit.run({need::domain_read(kDomain, tenant_)}, find_next);
    if (found && numbers.empty()) return pruned;
    const auto receipt = found ? commit(prune_request(numbers, tenant_), write) : found.error();
    if (!receipt)
      return parts == 0 ? receipt.error() : receipt.error().with("parts_committed", parts);
    pruned += result_field<std::uint64_t>(*receipt, "pruned");
    if (numbers.size() < kPruneItemsMax) return pruned;
  }
}

Result<std::string> Queues::create_branch(const Ticket& ticket, const BranchOptions& options) {
  BRAID_ASSIGN(const Item item, show(ticket.id));
  std::string name = attempt_branch(tenant_, item.number, ticket.epoch);
  BRAID_TRY(graph_.create_branch(name, options));
  return name;
}

Result<Receipt> Queues::finish_with_merge(const Ticket& ticket, std::string_view source,
                                          const Finish& how, const MergeOptions& options) {
  if (options.strategy == MergeStrategy::kManual) {
    return Error(ErrorCode::unsupported, "a manual merge cannot finish a work item");
  }
  const DomainRequest request = finish_request(ticket, how, tenant_);
  const Graph bulk = engine::Handles::for_bulk_work(graph_);
  const engine::Permit permit(bulk);
  const auto merge = [&](engine::GraphCore& core) {
    return engine::run_merge(core, source, *permit.options(options), {&request, 1});
  };
  BRAID_ASSIGN(MergeResult merged,
               permit.run({need::domain_change(kDomain, tenant_, "merge"),
                           need::on_target(Action::kBranchMerge, source, options.branch, "merge"),
                           need::revision(source, options.branch), need::read(options.branch)},
                          merge));
  if (merged.receipt) return *std::move(merged.receipt);
  return Error(ErrorCode::merge_conflicts, "the merge has conflicts, so the item is not finished")
      .with("source", std::string(source))
      .with("conflicts", merged.conflicts.size());
}

Status check_nothing_to_merge(Graph& graph, const std::string& tenant, const Ticket& ticket) {
  const Result<Item> item = Queues(graph, tenant).show(ticket.id);
  // The finish itself reports an unknown item or a stale lease, and answers a retry.
  if (!item || item->epoch != ticket.epoch || item->lease_until_ms == 0) return Unit{};
  const std::string branch = attempt_branch(tenant, item->number, ticket.epoch);
  BRAID_ASSIGN(const bool has_commits, attempt_has_commits(graph, tenant, branch));
  if (!has_commits) return Unit{};
  BRAID_ASSIGN(const auto proposed, proposed_branches(graph, tenant));
  if (proposed.contains(branch)) return Unit{};
  return Error(ErrorCode::precondition_failed, "the commits on the attempt's branch would be lost")
      .with("branch", branch)
      .with("remedy",
            "add <merge "_refs + branch + ">, or exit with 0 and let the worker merge"_refs);
}

Result<Receipt> finish_with_request(Graph& graph, const std::string& tenant, const Ticket& ticket,
                                    const WriteOptions& options) {
  Queues queues(graph, tenant);
  BRAID_ASSIGN(const Item item, queues.show(ticket.id));
  const std::string source = attempt_branch(tenant, item.number, ticket.epoch);
  const Finish how{.result = source, .reason = "merge_requested"};
  const engine::Permit permit(graph);
  WriteOptions own = options;
  own.branch = manifest::kMainBranch;
  BRAID_TRY(graph.read(source));
  BRAID_ASSIGN(const bool has_commits, attempt_has_commits(graph, tenant, source));
  BRAID_ASSIGN(const bool has_work,
               has_commits ? Result<bool>(true)
                           : has_idle_writes_for_queue(graph, tenant, source, options.branch));
  if (!has_work) return queues.finish(ticket, {}, own);
  const auto propose = [&](engine::GraphCore& core) -> Result<Receipt> {
    BRAID_ASSIGN(const auto root, core.root());
    BRAID_ASSIGN(const auto* const from, history::find_branch(*root, source));
    BRAID_ASSIGN(const auto* const target, history::find_branch(*root, options.branch));
    const commit::DomainView entries(root->view(), review::kDomain, root->position);
    BRAID_ASSIGN(const auto protection, domain::read_protection(entries, target->incarnation));
    BRAID_ASSIGN(const std::uint64_t number,
                 domain::read_request_number(
                     entries, domain::open_request_key(from->incarnation, target->incarnation)));
    const bool has_queue = protection && !protection->conditions.empty();
    if (number != 0 && !has_queue) return queues.finish(ticket, how, own);
    std::vector operations{
        number != 0
            ? domain::request_operation("submit", number, columnar::make_fields({{"commit", ""}}))
            : DomainRequest{review::kDomain, "open", std::string(domain::kRequestScope),
                            columnar::make_fields(
                                {{"source", source},
                                 {"target", options.branch},
                                 {"title",
                                  fmt::format("Work item {} of the queue {}", item.id, item.queue)},
                                 {"description", options.purpose}})},
        has_queue ? await_request(ticket, source, tenant) : finish_request(ticket, how, tenant)};
    if (has_queue) {
      columnar::append_field(operations.front().arguments, "tenant", tenant);
      columnar::append_field(operations.front().arguments, "id", ticket.id);
      columnar::append_field(operations.front().arguments, "epoch", ticket.epoch);
    }
    const WriteOptions as_caller = *permit.options(own);
    BRAID_ASSIGN(const write::Writer* const writer, core.writer());
    BRAID_ASSIGN(const auto gateway, writer->enter(write::Method::review, as_caller, operations));
    return write::commit_operations(gateway, operations, as_caller);
  };
  return engine::then_advance(
      graph,
      permit.run({need::all_rows(), need::domain_change(kDomain, tenant, "review"),
                  need::change(source, "review"), need::read(source), need::read(options.branch)},
                 propose));
}

Status Queues::remove_dead_branches(std::string_view actor) {
  BRAID_ASSIGN(const std::vector<BranchInfo> branches, graph_.branches());
  return read_work<Unit>(
      graph_, need::domain_read(kDomain, tenant_), [&](const commit::DecideContext& at) -> Status {
        // Read after the items, so that it has the request of every item that has succeeded.
        BRAID_ASSIGN(const auto proposed, proposed_branches(graph_, tenant_));
        Status status = Unit{};
        for (const BranchInfo& branch : branches) {
          BRAID_ASSIGN(const bool is_dead,
                       is_dead_attempt(branch.name, proposed.contains(branch.name), tenant_, at));
          if (!is_dead) continue;
          const auto deleted = graph_.delete_branch(branch.name, {.actor = std::string(actor)});
          if (!deleted && deleted.error().code() != ErrorCode::not_found) status = deleted.error();
        }
        return status;
      });
}

Result<Item> Queues::show(std::string_view id) const {
  return read_work<Item>(graph_, need::domain_read(kDomain, tenant_),
                         [&](const commit::DecideContext& at) -> Result<Item> {
                           ItemStore store(at.view, tenant_);
                           BRAID_ASSIGN(StoredItem item, store.find(id));
                           BRAID_ASSIGN(item.depends_on, store.dependencies(item.number));
                           item.is_expired = has_expired_lease(item, at);
                           return static_cast<Item&&>(item);
                         });
}

Result<std::vector<Item>> Queues::list(const ListOptions& options) const {
  Item last;
  if (!options.after.empty()) {
    BRAID_ASSIGN(last, show(options.after));
  }
  const auto read = [&](const commit::DecideContext& at) -> Result<std::vector<Item>> {
    ItemStore store(at.view, tenant_);
    std::vector<Item> items;
    // An item is submitted after its dependencies, so one pass finds the indirect ones too.
    std::set<std::string> cancelled{options.dependants_of};
    Status outcome = Unit{};
    const auto visit = [&](Item& item) {
      if (!options.dependants_of.empty()) {
        if (item.state != State::kSubmitted || item.run_anyway) return true;
        const auto needed = store.dependencies(item.number);
        if (!needed) outcome = needed.error();
        const auto is_cancelled = [&](const std::string& id) { return cancelled.contains(id); };
        if (!needed || std::ranges::none_of(*needed, is_cancelled)) return needed.ok();
        cancelled.insert(item.id);
      }
      if (item.number <= last.number) return true;
      if (!options.queue.empty() && item.queue != options.queue) return true;
      if (options.state && item.state != *options.state) return true;
      item.is_expired = has_expired_lease(item, at);
      items.push_back(std::move(item));
      return items.size() != options.limit;
    };
    if (!options.dependants_of.empty()) {
      BRAID_ASSIGN(const StoredItem first, store.find(options.dependants_of));
      if (first.state == State::kSucceeded) return items;
    }
    BRAID_TRY(store.scan(options.dependants_of.empty() ? last.number : 0, visit));
    BRAID_TRY(outcome);
    return items;
  };
  return read_work<std::vector<Item>>(graph_, need::domain_read(kDomain, tenant_), read);
}

Result<Backlog> Queues::poll(const ClaimOptions& options) const {
  if (options.queue.empty()) return Error(ErrorCode::bad_request, "queue is required");
  return read_work<Backlog>(
      graph_, need::domain_read(kDomain, tenant_),
      [&](const commit::DecideContext& at) -> Result<Backlog> {
        const DomainRequest request = claim_request(options, tenant_);
        BRAID_TRY(domain::work_handler()->validate(request));
        BRAID_ASSIGN(const commit::Decision trial, domain::work_handler()->decide(request, at));
        BRAID_ASSIGN(const Counts counts, ItemStore(at.view, tenant_).counts(options));
        // If the tenant has nothing to run, its submitted items wait for a person to merge.
        BRAID_ASSIGN(const Counts all, ItemStore(at.view, tenant_).totals());
        const auto sum = [](const Counts& of, State first) {
          return std::accumulate(of.begin() + static_cast<int>(first),
                                 of.begin() + static_cast<int>(State::kSucceeded),
                                 std::uint64_t{0});
        };
        const bool can_progress = trial.effect.has_value() || sum(all, State::kReady) > 0;
        return Backlog{trial.effect.has_value(), can_progress ? sum(counts, State::kSubmitted) : 0};
      });
}

}  // namespace braid::work
