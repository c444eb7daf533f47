// SPDX-License-Identifier: Apache-2.0
#include "txn/write/rehearsal.h"

#include <algorithm>
#include <utility>

#include "base/util/assert.h"
#include "base/value/fields.h"
#include "storage/manifest/hidden_branch.h"
#include "txn/commit/protection.h"
#include "txn/write/write_operation.h"
#include "txn/write/writer.h"

namespace braid::write {
namespace {

bool has_only_domains(const Gateway& gateway, const commit::PreparedChange& change) {
  return gateway.method() == Method::commit && change.batch.scope.kind == commit::ScopeKind::native;
}

}  // namespace

Rehearsal::Rehearsal(env::Env& env, std::shared_ptr<commit::IdCounters> counters)
    : env_(env),
      counters_(std::move(counters)),
      draws_{DateTime{env.clock.now_ms()}, env.random.u64(),
             env::make_ulid(env.clock, env.random)} {}

void Rehearsal::begin(bool is_rehearsing) {
  is_rehearsing_ = is_rehearsing;
  is_broken_ = has_written_ = false;
  is_all_staged_ = true;
  entries_.clear();
  used_.clear();
  unassigned_.clear();
}

void Rehearsal::begin_rehearsal(Stage stage) {
  begin(true);
  stage_ = std::move(stage);
  plan_.withdraw();
  for (const Operation& each : promised_) each.promise->result().withdraw();
}

void Rehearsal::begin_performance() { begin(false); }

void Rehearsal::accept(std::string_view statement) {
  plan_.accept(statement);
  promised_ = used_;
  for (const Operation& each : promised_) each.promise->result().accept(statement);
}

bool Rehearsal::has_only_operations() const {
  return std::ranges::all_of(entries_,
                             [](const Entry& each) { return each.method == Method::commit; });
}

bool Rehearsal::fits(const WriteOptions& transaction) const {
  const auto parts = [](const std::optional<Fence>& fence) {
    return std::pair(fence ? fence->epoch : 0, fence ? fence->token : 0);
  };
  return has_only_operations() && std::ranges::all_of(entries_, [&](const Entry& each) {
           return !each.has_version && parts(each.fence) == parts(transaction.fence) &&
                  each.purpose == transaction.purpose;
         });
}

void Rehearsal::blank_unassigned(Value& value) const {
  if (!has_written_) return;
  const auto is_unassigned = [this](const Value& each) {
    const auto* const text = each.as<std::string>();
    return text != nullptr ? std::ranges::count(unassigned_, *text) > 0
                           : each == Value(commit::kUnassigned);
  };
  if (is_unassigned(value)) value = Value();
  if (!value.is<Value::Object>()) return;
  Value::Object object = *value.as<Value::Object>();
  for (std::size_t i = 0; i < object.names.size(); ++i) {
    if (object.names[i] == "key_valid_until" || is_unassigned(object.values[i]))
      object.values[i] = Value();
  }
  value = std::move(object);
}

// Not `read_set_changed`, after which the write path would only try the same again.
Error Rehearsal::broken() {
  is_broken_ = true;
  return {ErrorCode::precondition_failed,
          "the result of the write has changed since its rehearsal"};
}

Status Rehearsal::foresee(const Value::Object& facts) {
  has_plan_ = true;
  if (is_rehearsing_) plan_.propose(facts);
  if (is_rehearsing_ || has_written_ || plan_.holds(facts)) return Unit{};
  return broken();
}

Receipt Rehearsal::stand_in_receipt(std::span<const TypeChange> totals) {
  const CommitId id{env::make_ulid(env_.clock, env_.random)};
  unassigned_.push_back(id.to_string());
  return to_receipt(
      {{id, Version{commit::kUnassigned}, Position{commit::kUnassigned},
        Sequence{commit::kUnassigned}, counts_of(totals), draws_.now.ms + commit::kKeyValidMs}},
      {});
}

commit::Promise& Rehearsal::stand_in_promise(const DomainRequest& request) {
  used_.push_back({request, promise_for(request, {})});
  return *used_.back().promise;
}

void Rehearsal::enter(Method method, const WriteOptions& options) {
  entries_.push_back({method, options.fence, options.if_version.has_value(), options.purpose});
}

const Rehearsal::Operation* Rehearsal::find_promised(const DomainRequest& request,
                                                     const Promises& taken) const {
  const auto found = std::ranges::find_if(promised_, [&](const Operation& each) {
    return each.request.domain == request.domain && each.request.operation == request.operation &&
           each.request.scope == request.scope && std::ranges::count(taken, each.promise) == 0 &&
           std::ranges::count(used_, each.promise, &Operation::promise) == 0;
  });
  return found == promised_.end() ? nullptr : &*found;
}

std::shared_ptr<commit::Promise> Rehearsal::promise_for(const DomainRequest& request,
                                                        const Promises& taken) {
  if (const Operation* const found = find_promised(request, taken)) return found->promise;
  return is_rehearsing_ ? std::make_shared<commit::Promise>(counters_, env_.random) : nullptr;
}

Result<commit::Outcome> Rehearsal::commit(const Gateway& gateway, commit::PreparedChange& change) {
  // Its arguments may have been read from the graph, as the events of an outbox claim are.
  if (!is_rehearsing_ && has_only_domains(gateway, change) && change.operations.size() == 1) {
    const Operation* const found = find_promised(change.operations.front(), {});
    if (found != nullptr &&
        found->request.arguments.names == change.operations.front().arguments.names)
      change.operations = {&found->request, 1};
  }
  const std::span<const DomainRequest> operations = change.operations;
  Promises promises;
  for (const DomainRequest& request : operations) {
    // The engine adds these to a merge, and returns none of their results.
    const bool is_internal =
        request.domain == commit::kReviewDomain && gateway.method() != Method::review;
    promises.push_back(is_internal ? nullptr : promise_for(request, promises));
  }
  change.promises = promises;
  auto outcome = is_rehearsing_ ? rehearse(gateway, change) : perform(gateway, change);
  change.promises = {};
  if (!outcome) return outcome;
  has_written_ = true;
  for (std::size_t i = 0; i < promises.size(); ++i) {
    if (promises[i] != nullptr) used_.push_back({operations[i], promises[i]});
  }
  return outcome;
}

Result<commit::Outcome> Rehearsal::rehearse(const Gateway& gateway,
                                            commit::PreparedChange& change) {
  // commit_resolved() may have added arguments that only its own commit accepts.
  const auto is_plain = [&](const DomainRequest& request) {
    return (*gateway.writer().store().domains.requested(request.domain))->validate(request).ok();
  };
  const bool is_staged =
      has_only_domains(gateway, change) && std::ranges::all_of(change.operations, is_plain);
  is_all_staged_ = is_all_staged_ && is_staged;
  BRAID_ASSIGN(commit::Outcome outcome, gateway->rehearse(change, !is_staged));
  for (std::size_t i = 0; is_staged && i < change.operations.size(); ++i) {
    const DomainRequest& request = change.operations[i];
    BRAID_ASSIGN(Value::Object result, stage_(request, *change.promises[i]));
    if (change.promises[i]->has_effect()) outcome.receipt.commit = change.commit_id;
    outcome.receipt.results.push_back(
        {request.domain, request.operation, request.scope, commit::kUnassigned, std::move(result)});
  }
  if (outcome.receipt.commit || change.key_is_callers)
    outcome.receipt.key_valid_until_ms = draws_.now.ms + commit::kKeyValidMs;
  unassigned_.push_back(change.commit_id.to_string());
  if (!change.key_is_callers) unassigned_.push_back(change.batch.idempotency_key);
  return outcome;
}

Result<commit::Outcome> Rehearsal::perform(const Gateway& gateway, commit::PreparedChange& change) {
  const commit::Promises promises = change.promises;
  const auto is_missing = [](const auto& each) { return each == nullptr; };
  if (!has_written_ && has_only_domains(gateway, change) &&
      std::ranges::any_of(promises, is_missing))
    return broken();
  for (const auto& each : promises) {
    // A refusal could no longer undo the earlier commits.
    if (has_written_ && each != nullptr) each->result() = {};
  }
  auto outcome = gateway->commit(std::move(change));
  const auto is_broken = [](const auto& each) { return each != nullptr && each->is_broken(); };
  if (!outcome && outcome.error().code() == ErrorCode::read_set_changed &&
      std::ranges::any_of(promises, is_broken))
    return broken();
  return outcome;
}

Result<commit::BranchOutcome> Rehearsal::change_branch(const Gateway& gateway,
                                                       commit::BranchRequest request) {
  // A hidden branch only keeps commits readable.
  const bool counts = is_rehearsing_ || !manifest::is_hidden(request.change.branch.name);
  auto outcome = is_rehearsing_ ? gateway->rehearse(std::move(request))
                                : gateway->change_branch(std::move(request));
  has_written_ = has_written_ || (outcome && counts);
  return outcome;
}

Result<commit::Outcome> rehearse_counted(const Gateway& gateway, commit::PreparedChange& change,
                                         const table::RowCounts& counts) {
  BRAID_ASSERT(gateway.is_rehearsing());
  change.built.counts = counts;
  return gateway.commit(std::move(change));
}

table::RowCounts counts_of(std::span<const TypeChange> totals) {
  table::RowCounts counts;
  for (const TypeChange& each : totals) {
    (each.is_edge ? counts.edges_inserted : counts.nodes_inserted) += each.inserted;
    (each.is_edge ? counts.edges_updated : counts.nodes_updated) += each.updated;
    (each.is_edge ? counts.edges_deleted : counts.nodes_deleted) += each.deleted;
  }
  return counts;
}

Value::Object facts_of(const table::RowCounts& counts) {
  return columnar::make_fields({{"nodes_inserted", counts.nodes_inserted},
                                {"nodes_updated", counts.nodes_updated},
                                {"nodes_deleted", counts.nodes_deleted},
                                {"edges_inserted", counts.edges_inserted},
                                {"edges_updated", counts.edges_updated},
                                {"edges_deleted", counts.edges_deleted}});
}

}  // namespace braid::write
