// SPDX-License-Identifier: Apache-2.0
#include "txn/write/branch_operation.h"

#include <algorithm>
#include <functional>
#include <iterator>

#include "base/util/coding.h"
#include "storage/manifest/hidden_branch.h"
#include "txn/commit/branch_change.h"
#include "txn/history/ancestry_index.h"
#include "txn/history/branches.h"
#include "txn/history/repeated_footprints.h"
#include "txn/write/write_operation.h"
#include "txn/write/writer.h"

namespace braid::write {
namespace {

template <class Options>
Result<manifest::Branch> fork_for(const Writer& writer, const manifest::Root& root,
                                  const Options& options) {
  return history::forked_from(history::with_budget(writer.store(), options.caller.get()), root,
                              options.from, options.resolved);
}

BranchReceipt receipt_of(const commit::BranchOutcome& outcome) {
  const commit::MutationBatch& batch = outcome.recorded.batch;
  return {history::info_of(outcome.recorded.change.branch), outcome.position, batch.idempotency_key,
          batch.created_at_ms + commit::kKeyValidMs, outcome.replayed};
}

WriteOptions who_of(std::string_view name, const BranchOptions& options) {
  WriteOptions who;
  who.branch = name;
  who.key = options.key;
  who.actor = options.actor;
  who.purpose = options.purpose;
  who.fence = options.fence;
  who.caller = options.caller;
  return who;
}

/// `request`: what the client sent, besides the name.
Result<commit::MutationBatch> branch_batch(const Gateway& gateway, Method method,
                                           std::string_view name, const BranchOptions& options,
                                           std::string_view request) {
  manifest::Branch named;  // it is meant by its name
  named.name = name;
  BRAID_ASSIGN(commit::MutationBatch batch,
               gateway.make_batch(method, named, who_of(name, options)));
  batch.request_digest = base::sha256({traits_of(method).surface, "\n", name, "\n", request});
  return batch;
}

/// Of a load whose branch may have been made, and nothing else: it is to be sent again with its own
/// key, and not with that of the branch.
Error unknown_to_load(const Error& error, const commit::MutationBatch& batch) {
  Error out(error.code(), error.message());
  if (const std::string* const cause = error.detail("cause")) out = out.with("cause", *cause);
  return commit::with_key(out, batch);
}

/// Main's writes note their assignments only while the graph has a branch. A fork from the past may
/// begin before that time, which a mark at main's head says.
void mark_unnoted_commits(const manifest::Root& root, const manifest::Branch& created,
                          std::vector<table::Mark>& marks) {
  const auto left_main_at = [](const manifest::Branch& branch) {
    return branch.forks.empty() ? Position{} : branch.forks.back().position;
  };
  const manifest::Branch* const main = root.branches.find(manifest::kMainIncarnation);
  const Position fork = left_main_at(created);
  if (!main->head || main->head->position <= fork) return;
  for (const manifest::Branch* const other : root.branches.unordered()) {
    if (other != main && !manifest::is_hidden(other->name) &&
        !manifest::is_of_refresh(other->name) && left_main_at(*other) <= fork)
      return;
  }
  marks.push_back({.kind = table::MarkKind::kConfirmed,
                   .place = {manifest::kMainIncarnation, main->head->position}});
}

/// What is to be done once the key is known to be unused.
using BranchPlan = std::function<Result<commit::BranchChange>(const manifest::Root&)>;

/// Asks for a branch to come or go.
Result<BranchReceipt> change_branch(const Gateway& gateway, std::string_view name,
                                    const BranchOptions& options, std::string_view request,
                                    const BranchPlan& plan) {
  // Before the key is looked for: a branch that is gone here was perhaps deleted with it.
  BRAID_ASSIGN(const auto present, gateway.writer().root());
  commit::BranchRequest change;
  BRAID_ASSIGN(change.batch, branch_batch(gateway, gateway.method(), name, options, request));
  if (!options.key.empty()) {
    BRAID_ASSIGN(const auto answered, gateway.find_answer(change.batch));
    if (answered) {
      BRAID_ASSIGN(
          const commit::BranchOutcome stored,
          commit::branch_outcome_at(gateway.writer().store().log, answered->receipt.position));
      return receipt_of(stored);
    }
  }
  BRAID_ASSIGN(change.change, plan(*present));
  change.if_unmoved = options.resolved.has_value();
  if (change.change.kind == commit::BranchChange::Kind::created && !manifest::is_hidden(name)) {
    const history::AncestryIndex index(gateway.writer().store(), *present);
    BRAID_ASSIGN(change.marks, index.first_marks());
    const manifest::Branch* const source = present->branch(options.from);
    if (source != nullptr && source->head == change.change.branch.head) {
      BRAID_ASSIGN(auto inherited, history::inherited_marks(index, *source));
      std::ranges::move(inherited, std::back_inserter(change.marks));
    }
    if (!manifest::is_of_refresh(name))
      mark_unnoted_commits(*present, change.change.branch, change.marks);
  }
  BRAID_ASSIGN(const auto loan, gateway.writer().claim_space(change.change.kind ==
                                                             commit::BranchChange::Kind::deleted));
  BRAID_TRY(gateway.writer().store().names.remember(change.batch.context.principal, options.actor));
  BRAID_ASSIGN(const commit::BranchOutcome outcome, gateway.change_branch(std::move(change)));
  gateway.writer().recorded_entries().forget_all();
  return receipt_of(outcome);
}

Result<BranchReceipt> make_branch(const Gateway& gateway, std::string_view name,
                                  const BranchOptions& options,
                                  manifest::Role role = manifest::Role::kPlain) {
  BRAID_ASSERT(gateway.method() == Method::create_branch);
  BRAID_TRY(manifest::check_branch_name(name));
  if (options.fence) {
    return Error(ErrorCode::bad_request, "a new branch gets its fence with its first change")
        .with("field", "fence");
  }
  const auto plan = [&](const manifest::Root& root) -> Result<commit::BranchChange> {
    // Not before the key is looked for: the stored branch of a retry may have such a name.
    BRAID_TRY(history::check_is_no_revision(name, "branch"));
    commit::BranchChange change;
    BRAID_ASSIGN(change.branch, fork_for(gateway.writer(), root, options));
    change.branch.name = name;
    change.branch.role = role;
    return change;
  };
  return change_branch(gateway, name, options, options.from, plan);
}

}  // namespace

Result<BranchReceipt> create_branch(const Writer& writer, std::string_view name,
                                    const BranchOptions& options, manifest::Role role) {
  BRAID_ASSIGN(const Gateway gateway, writer.enter(Method::create_branch, who_of(name, options)));
  return make_branch(gateway, name, options, role);
}

Result<BranchReceipt> create_tag(const Writer& writer, std::string_view name,
                                 const BranchOptions& options) {
  BRAID_ASSIGN(const Gateway gateway, writer.enter(Method::create_tag, who_of(name, options)));
  const Status is_valid = manifest::check_branch_name(name);
  if (!is_valid || options.fence) {
    return Error(ErrorCode::bad_request,
                 options.fence ? "a tag has no fence" : "a tag name must be a valid branch name")
        .with("field", options.fence ? "fence" : "tag");
  }
  const std::string stored = manifest::tag_branch_name(name);
  const auto plan = [&](const manifest::Root& root) -> Result<commit::BranchChange> {
    BRAID_TRY(history::check_is_no_revision(name, "tag"));
    commit::BranchChange change;
    BRAID_ASSIGN(change.branch, fork_for(writer, root, options));
    if (!change.branch.head)
      return Error(ErrorCode::not_found, "the branch has no commit to tag")
          .with("revision", options.from);
    change.branch.name = stored;
    return change;
  };
  return change_branch(gateway, stored, options, options.from, plan);
}

Status create_internal(const Writer& writer, std::string_view stored_name,
                       const std::optional<manifest::CommitRef>& commit,
                       const WriteOptions& options) {
  BRAID_ASSIGN(const Gateway gateway, writer.enter(Method::create_branch, options));
  const BranchOptions who{.actor = options.actor,
                          .purpose = options.purpose,
                          .caller = options.caller,
                          .resolved = commit ? commit->id : CommitId{}};
  const auto plan = [&](const manifest::Root& root) -> Result<commit::BranchChange> {
    commit::BranchChange change;
    BRAID_ASSIGN(change.branch, fork_for(writer, root, who));
    change.branch.name = stored_name;
    return change;
  };
  BRAID_TRY(change_branch(gateway, stored_name, who, {}, plan));
  return Unit{};
}

Result<BranchReceipt> delete_tag(const Writer& writer, std::string_view name,
                                 const BranchOptions& options) {
  BRAID_ASSIGN(const Gateway gateway, writer.enter(Method::delete_tag, who_of(name, options)));
  const std::string stored = manifest::tag_branch_name(name);
  const auto plan = [&](const manifest::Root& root) -> Result<commit::BranchChange> {
    const manifest::Branch* const tag = root.branch(stored);
    if (tag == nullptr)
      return Error(ErrorCode::not_found, "there is no such tag").with("tag", std::string(name));
    return commit::BranchChange{commit::BranchChange::Kind::deleted, *tag};
  };
  return change_branch(gateway, stored, options, {}, plan);
}

Status delete_if_unmoved(const Gateway& gateway, const manifest::Branch& branch,
                         const WriteOptions& options) {
  const BranchOptions who{.actor = options.actor,
                          .purpose = options.purpose,
                          .fence = options.fence,
                          .caller = options.caller};
  commit::BranchRequest request{{}, {commit::BranchChange::Kind::deleted, branch}, true};
  BRAID_ASSIGN(request.batch, branch_batch(gateway, Method::delete_branch, branch.name, who, {}));
  BRAID_TRY(gateway.change_branch(std::move(request)));
  return Unit{};
}

Result<manifest::Branch> target_of(const Writer& writer, const manifest::Root& root,
                                   const LoadOptions& options) {
  if (options.from.empty() || root.branch(options.branch) != nullptr) {
    BRAID_ASSIGN(const manifest::Branch* there, history::find_branch(root, options.branch));
    return *there;
  }
  BRAID_TRY(manifest::check_branch_name(options.branch));
  BRAID_TRY(history::check_is_no_revision(options.branch, "branch"));
  BRAID_ASSIGN(manifest::Branch branch, fork_for(writer, root, options));
  branch.name = options.branch;
  return branch;
}

Result<commit::Outcome> commit_on_new_branch(const Gateway& gateway, commit::MutationBatch& batch,
                                             const LoadOptions& options,
                                             const CommitOnRoot& commit) {
  BranchOptions who;
  who.from = options.from;
  who.resolved = options.resolved;
  who.actor = options.actor;
  who.purpose = options.purpose;
  who.caller = options.caller;
  const auto created = make_branch(gateway, options.branch, who);
  if (!created && created.error().code() == ErrorCode::outcome_unknown) {
    return unknown_to_load(created.error(), batch);
  }
  if (!created && created.error().code() != ErrorCode::already_exists) return created.error();
  BRAID_ASSIGN(const auto root, gateway.writer().root());
  BRAID_ASSIGN(const manifest::Branch* branch, history::find_branch(*root, options.branch));
  const auto answer = [&]() -> Result<commit::Outcome> {
    // Another load of this key may be done: before this branch came, or on it.
    BRAID_ASSIGN(auto known, gateway.stored_answer(batch));
    if (known) return *std::move(known);
    batch.scope.branch = branch->incarnation;
    return commit(root);
  };
  auto outcome = answer();
  const bool is_needed = outcome ? outcome->receipt.position.value >= branch->incarnation.value
                                 : outcome.error().code() == ErrorCode::outcome_unknown;
  if (!created || is_needed) return outcome;
  // Others may have been there before it was looked up.
  const bool is_as_made =
      branch->incarnation.value == created->position.value && branch->version == created->version;
  if (!is_as_made) return outcome;
  commit::BranchRequest undo;
  undo.change = {commit::BranchChange::Kind::deleted, *branch};
  auto undoing = branch_batch(gateway, Method::delete_branch, options.branch, who, {});
  if (!undoing) return outcome;
  undo.batch = *std::move(undoing);
  undo.if_unmoved = true;
  // If it cannot go, or somebody writes to it by now, it stays as what it was forked from.
  static_cast<void>(gateway.change_branch(std::move(undo)).ok());
  return outcome;
}

Status keep_closed_source(const Gateway& gateway, const manifest::Branch& source,
                          const std::string& actor) {
  commit::BranchRequest request{{},
                                {commit::BranchChange::Kind::created, manifest::fork_of(source)}};
  manifest::Branch& reference = request.change.branch;
  if (!source.head || reference.forks.front().branch == manifest::kMainIncarnation) return Unit{};
  reference.name = manifest::closed_reference_name(source.head->position);
  BRAID_ASSIGN(request.batch,
               branch_batch(gateway, Method::create_branch, reference.name, {.actor = actor}, {}));
  BRAID_ASSIGN(const auto loan, gateway.writer().claim_space(false));
  const auto made = gateway.change_branch(std::move(request));
  if (made || made.error().code() == ErrorCode::already_exists ||
      made.error().code() == ErrorCode::not_found)
    return Unit{};
  return made.error();
}

Result<BranchReceipt> delete_branch(const Writer& writer, std::string_view name,
                                    const BranchOptions& options, const DeletionSteps& steps) {
  BRAID_ASSIGN(const Gateway gateway, writer.enter(Method::delete_branch, who_of(name, options)));
  if (name == manifest::kMainBranch) {
    return Error(ErrorCode::bad_request, "the main branch cannot be deleted")
        .with("branch", std::string(name));
  }
  std::optional<manifest::Branch> deleted;
  const auto plan = [&](const manifest::Root& root) -> Result<commit::BranchChange> {
    BRAID_ASSIGN(const manifest::Branch* branch, history::find_branch(root, name));
    BRAID_TRY(history::check_unmoved(name, branch->head, options.resolved));
    BRAID_TRY(steps.before(gateway, deleted.emplace(*branch), who_of(name, options)));
    return commit::BranchChange{commit::BranchChange::Kind::deleted, *branch};
  };
  BRAID_ASSIGN(BranchReceipt receipt, change_branch(gateway, name, options, {}, plan));
  if (deleted) steps.after(gateway, *deleted, who_of(name, options));
  return receipt;
}

}  // namespace braid::write
