// SPDX-License-Identifier: Apache-2.0
#include "txn/write/gateway.h"

#include <algorithm>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "base/util/assert.h"
#include "base/util/utf8.h"
#include "base/value/fields.h"
#include "braid/caller.h"
#include "storage/manifest/hidden_branch.h"
#include "storage/state/keys.h"
#include "txn/commit/clone_state.h"
#include "txn/commit/fences.h"
#include "txn/commit/protection.h"
#include "txn/history/branches.h"
#include "txn/write/callers_function.h"
#include "txn/write/first_fence.h"
#include "txn/write/key_limit.h"
#include "txn/write/rehearsal.h"
#include "txn/write/restricted_write.h"
#include "txn/write/writer.h"

namespace braid::write {
namespace {

// They go into JSON and onto terminals one day.
Status check_utf8(std::string_view name, std::string_view text) {
  const std::size_t end = base::utf8_end(text);
  if (end == text.size()) return Unit{};
  return Error(ErrorCode::bad_request, fmt::format("the {} is not UTF-8", name))
      .with("field", std::string(name))
      .with("byte", end);
}

/// `bad_request` or `resource_limit` for what no batch can hold.
Status check_options(const WriteOptions& options) {
  BRAID_TRY(check_utf8("branch", options.branch));
  BRAID_TRY(check_utf8("key", options.key));
  BRAID_TRY(check_utf8("actor", options.actor));
  BRAID_TRY(check_utf8("purpose", options.purpose));
  if (options.fence && options.fence->epoch == 0) {
    return Error(ErrorCode::bad_request, "the epoch of a fence counts from 1")
        .with("field", "fence");
  }
  return check_key_length(options.key);
}

Status authorise_method(const OpenOptions& opened, Method method, const WriteOptions& options) {
  const MethodTraits traits = traits_of(method);
  if (!opened.authorise || traits.writes == Writes::domains) return Unit{};  // its scopes are asked
  return call_out("authorise", [&]() -> Status {
    if (opened.authorise({options.actor, traits.permission, options.branch})) return Unit{};
    const Error error = Error(ErrorCode::denied, "this actor may not make this change")
                            .with("actor", options.actor)
                            .with("method", std::string(traits.surface));
    return options.branch.empty() ? error : error.with("branch", options.branch);
  });
}

Status authorise_scopes(const OpenOptions& opened, const WriteOptions& options,
                        std::span<const DomainRequest> operations) {
  if (!opened.authorise) return Unit{};
  std::set<std::pair<std::string_view, std::string_view>> asked;
  for (const DomainRequest& request : operations) {
    if (!asked.emplace(request.domain, request.scope).second) continue;
    BRAID_TRY(call_out("authorise", [&]() -> Status {
      if (opened.authorise(
              {options.actor, Permission::kChangeDomain, {}, request.domain, request.scope}))
        return Unit{};
      return Error(ErrorCode::denied, "this actor may not make this change")
          .with("actor", options.actor)
          .with("domain", request.domain)
          .with("scope", request.scope);
    }));
  }
  return Unit{};
}

/// A clone takes only the writes that its origin can replay, and a replica takes none. erase()
/// refuses its own callers.
Status check_role(const manifest::Root& root, Method method, const WriteOptions& options,
                  std::span<const DomainRequest> operations) {
  const manifest::Role role = root.branches.role();
  if (role == manifest::Role::kPlain || method == Method::receive || method == Method::erase ||
      traits_of(method).writes == Writes::layers)
    return Unit{};
  const bool has_domain_data = std::ranges::any_of(
      operations, [](const DomainRequest& request) { return request.domain != "cross_modal"; });
  if (has_domain_data || method == Method::commit)
    return commit::refusal_of_clone(root, "change data that belongs to no branch");
  if (manifest::is_of_refresh(options.branch))
    return commit::refusal_of_clone(root, "refresh a source");
  const bool is_replayed = method == Method::load || method == Method::mutate ||
                           method == Method::apply || method == Method::replace ||
                           method == Method::apply_schema;
  if (role == manifest::Role::kClone && (is_replayed || options.branch == manifest::kRebaseBranch))
    return Unit{};
  return commit::refusal_of_clone(
      root, fmt::format("run `{}`, because it has one branch and no history of its origin",
                        traits_of(method).surface));
}

Result<std::optional<commit::Outcome>> find_kept_outcome(const Writer& writer,
                                                         const manifest::Root& root,
                                                         const commit::MutationBatch& batch) {
  auto outcome = commit::find_outcome(root, writer.store().log, batch);
  if (outcome && *outcome) BRAID_TRY(writer.check_log_kept());
  return outcome;
}

Error transaction_too_large(std::string resource, std::size_t limit, std::size_t actual) {
  return Error(ErrorCode::resource_limit, "the transaction is too large")
      .with("resource", std::move(resource))
      .with("limit", limit)
      .with("actual", actual)
      .with("remedy", "split it into several transactions");
}

}  // namespace

Status Writer::authorise(Method method, const WriteOptions& options) const {
  if (options.caller != nullptr && options.caller->authorise) {
    BRAID_ASSERT(method == Method::apply_schema || method == Method::delete_branch);
    const bool deletes = method == Method::delete_branch;
    const ActionRequest request{.action = deletes ? Action::kBranchDelete : Action::kSchemaApply,
                                .target_branch = options.branch,
                                .method = deletes ? "delete_branch" : "apply_schema"};
    BRAID_TRY(call_out("authorise", [&] { return options.caller->authorise(request); }));
  }
  return authorise_method(options_.open, method, options);
}

Result<Gateway> Writer::enter(Method method, const WriteOptions& options,
                              std::span<const DomainRequest> operations) const {  // G13
  BRAID_TRY(check_writable());
  // A refresh itself uses these three methods. The engine refuses the name for a user's call of
  // them.
  if (manifest::is_of_refresh(options.branch) && method != Method::load &&
      method != Method::create_branch && method != Method::delete_branch)
    return Error(ErrorCode::not_found, "there is no such branch").with("branch", options.branch);
  // Only content: what deletes and cleans up may be what lets the state go on.
  const Writes writes = traits_of(method).writes;
  if (writes == Writes::rows || writes == Writes::domains) BRAID_TRY(parts_.sequencer.admit());
  BRAID_TRY(check_options(options));
  BRAID_TRY(authorise_method(options_.open, method, options));  // G14
  BRAID_TRY(authorise_scopes(options_.open, options, operations));
  BRAID_TRY(check_role(*store().roots.get(), method, options, operations));
  BRAID_TRY(check_restricted_write(store(), options.caller.get(), method, operations));
  Rehearsal* const rehearsal = rehearsal_of(options);
  if (rehearsal != nullptr) rehearsal->enter(method, options);
  return Gateway(method, *this, parts_.sequencer, rehearsal);
}

bool Gateway::is_rehearsing() const { return rehearsal_ != nullptr && rehearsal_->is_rehearsing(); }

Result<commit::Outcome> Gateway::commit(commit::PreparedChange&& change) const {
  if (rehearsal_ != nullptr) return rehearsal_->commit(*this, change);
  return sequencer_->commit(std::move(change));
}

Result<commit::BranchOutcome> Gateway::change_branch(commit::BranchRequest request) const {
  if (rehearsal_ != nullptr) return rehearsal_->change_branch(*this, std::move(request));
  return sequencer_->change_branch(std::move(request));
}

// The record must name a branch, so it names main and repeats its fence, which changes neither.
Status Gateway::append_marker(std::string_view surface, const WriteOptions& options,
                              std::string returned, Position read_at) const {
  BRAID_ASSIGN(const auto root, writer_->root());
  BRAID_ASSIGN(const auto* const branch, history::find_branch(*root, manifest::kMainBranch));
  commit::PreparedChange change;
  BRAID_ASSIGN(change.batch, make_batch(method_, *branch, options));
  change.batch.operations.front().surface = surface;
  change.batch.placement_epoch = branch->fence.epoch;
  if (branch->fence.epoch > 0) change.batch.fencing_token = branch->fence.token;
  change.batch.fence_limits =
      std::make_shared<const commit::FenceLimits>(commit::FenceLimits{.valid_at = root->position});
  change.token = {root->position, branch->incarnation, std::nullopt, branch->catalog};
  change.key_is_callers = true;
  change.key_unused_at = root->position;
  if (!returned.empty()) {
    change.returned = commit::make_section(state::SectionTag::returned, std::move(returned),
                                           writer_->env().random);
    change.token.based_on = read_at;
    change.key_unused_at = {};
  }
  BRAID_TRY(commit(std::move(change)));
  return Unit{};
}

Result<commit::MutationBatch> Gateway::make_batch(Method method, const manifest::Branch& branch,
                                                  const WriteOptions& options) const {
  env::Env& env = writer_->env();
  commit::MutationBatch batch;
  batch.context.request_id = env::make_ulid(env.clock, env.random).to_string();
  batch.context.principal =
      writer_->store().names.principal_of(writer_->store().graph, options.actor);
  if (!options.purpose.empty()) batch.context.purpose = options.purpose;
  batch.scope.name = branch.name;
  batch.scope.incarnation = writer_->graph_text();
  batch.scope.branch = branch.incarnation;
  batch.idempotency_key =
      options.key.empty() ? env::make_ulid(env.clock, env.random).to_string() : options.key;
  batch.batch_id =
      commit::batch_id_of(writer_->store().graph, batch.context.principal, batch.idempotency_key);
  if (options.caller != nullptr && options.caller->nonce) {
    BRAID_TRY(writer_->nonces().check(*options.caller->nonce));
    writer_->nonces().attach(*options.caller->nonce, batch);
  }
  if (options.fence) {
    batch.placement_epoch = options.fence->epoch;
    batch.fencing_token = std::to_string(options.fence->token);
    limit_first_fence(batch, method, options);
  }
  if (options.if_version) {
    batch.expected_version = {commit::ExpectedVersion::Kind::graph, options.if_version->value};
  }
  batch.created_at_ms = env.clock.now_ms();
  if (traits_of(method).writes == Writes::domains) {  // add_operations() completes it
    batch.scope.kind = commit::ScopeKind::native;
    if (options.if_version) batch.expected_version.kind = commit::ExpectedVersion::Kind::native;
    return batch;
  }
  const bool has_rows = traits_of(method).writes == Writes::rows;
  batch.operations.push_back({0, std::string(traits_of(method).surface),
                              has_rows ? commit::Domain::graph_rows : commit::Domain::lifecycle});
  if (has_rows) batch.outbox.emplace_back(commit::kProjectionRebuild);
  BRAID_TRY(commit::validate_fields(batch));
  return batch;
}

Status Gateway::add_operations(commit::MutationBatch& batch,
                               std::span<const DomainRequest> operations) const {
  if (operations.size() > kTransactionOperationsMax) {
    return transaction_too_large("transaction_operations", kTransactionOperationsMax,
                                 operations.size());
  }
  const auto check = [&](const DomainRequest& request) -> Result<commit::Domain> {
    BRAID_ASSIGN(const auto* const handler, writer_->store().domains.requested(request.domain));
    // None of these methods takes operations from a caller.
    if ((request.domain == commit::kReviewDomain && method_ != Method::review &&
         method_ != Method::merge && method_ != Method::join && method_ != Method::delete_branch) ||
        (request.domain == commit::kFenceDomain && method_ != Method::clear_fence) ||
        (request.domain == commit::kCloneDomain && method_ != Method::receive) ||
        (request.domain == commit::kSourceDomain && method_ != Method::load)) {
      return Error(ErrorCode::denied, "only the engine changes this domain")
          .with("domain", request.domain);
    }
    BRAID_TRY(commit::check_request(request));
    BRAID_TRY(handler->validate(request));
    return handler->durability_domain();
  };
  base::ByteWriter sent;
  for (std::size_t i = 0; i < operations.size(); ++i) {
    const DomainRequest& request = operations[i];
    const Result<commit::Domain> domain = check(request);
    if (!domain)
      return operations.size() == 1 ? domain.error() : domain.error().with("operation", i);
    batch.operations.push_back({static_cast<std::uint32_t>(batch.operations.size()),
                                request.domain + " " + request.operation, *domain});
    sent.bytes(request.domain);
    sent.bytes(request.operation);
    sent.bytes(request.scope);
    columnar::put_fields(sent, request.arguments);
    if (sent.size() > kTransactionBytesMax) {
      return transaction_too_large("transaction_bytes", kTransactionBytesMax, sent.size());
    }
  }
  limit_first_fence(batch, *this, operations);
  batch.request_digest =
      base::sha256({"transaction\n", base::as_view(batch.request_digest), sent.view()});
  return commit::validate_fields(batch);
}

Result<std::shared_ptr<const manifest::Root>> Gateway::root_for_key(
    const commit::MutationBatch& batch) const {
  BRAID_TRY(writer_->intents().free_key(batch.batch_id));
  if (!sequencer_->is_in_doubt()) return writer_->root();
  // Earlier receipts are given again although the log cannot be recovered.
  BRAID_ASSIGN(auto root, writer_->root());
  BRAID_ASSIGN(const auto used, root->view().get(commit::idempotency_state_key(batch.batch_id)));
  if (used) return root;
  BRAID_TRY(sequencer_->recover_log());  // G16
  return writer_->root();
}

Result<std::optional<commit::Outcome>> Gateway::find_answer(
    const commit::MutationBatch& batch) const {
  BRAID_ASSIGN(const auto root, root_for_key(batch));
  return find_kept_outcome(*writer_, *root, batch);
}

Result<std::optional<commit::Outcome>> Gateway::stored_answer(
    const commit::MutationBatch& batch) const {
  BRAID_ASSIGN(const auto root, writer_->root());
  return find_kept_outcome(*writer_, *root, batch);
}

}  // namespace braid::write
