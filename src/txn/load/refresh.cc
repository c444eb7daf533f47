// SPDX-License-Identifier: Apache-2.0
#include "txn/load/refresh.h"

#include <algorithm>
#include <functional>
#include <utility>

#include <fmt/format.h>

#include "base/util/references.h"
#include "braid/caller.h"
#include "braid/input.h"
#include "storage/manifest/hidden_branch.h"
#include "txn/commit/batch.h"
#include "txn/commit/conditions.h"
#include "txn/commit/protection.h"
#include "txn/history/diff.h"
#include "txn/history/source_trace.h"
#include "txn/load/load_operation.h"
#include "txn/load/load_retry.h"
#include "txn/load/schema_of_load.h"
#include "txn/load/source_schema.h"
#include "txn/merge/merge_receipt.h"
#include "txn/write/write_operation.h"

namespace braid::merge {
namespace {

/// The caller's limits apply to the source branch, but its permissions only to the target.
WriteOptions source_options(const WriteOptions& options) {
  WriteOptions own;
  own.branch = manifest::kSourceBranch;
  own.actor = options.actor;
  own.purpose = options.purpose;
  if (options.caller == nullptr) return own;
  Caller caller = *options.caller;
  caller.authorise = nullptr;
  caller.check_schema = nullptr;
  caller.nonce.reset();
  own.caller = std::make_shared<const Caller>(std::move(caller));
  return own;
}

bool has_same_inputs(const write::Suppliers& one, const write::Suppliers& other) {
  const auto is_same = [](const auto& left, const auto& right) {
    const write::Source& was = left.second.source;
    const write::Source& is = right.second.source;
    return left.first == right.first && was.name == is.name && was.readings == is.readings &&
           was.is_incomplete == is.is_incomplete;
  };
  return one.defaults == other.defaults && std::ranges::equal(one.by_id, other.by_id, is_same);
}

}  // namespace

Refresh::Refresh(const write::Writer& writer, env::Mutex& revisions, const LoadOptions& options,
                 const ProgressFunction& stages)
    : writer_(writer),
      revisions_(revisions),
      options_(options),
      stages_(stages),
      settings_(options.refresh != nullptr ? *options.refresh : RefreshOptions()),
      store_(history::with_budget(writer.store(), options.caller.get())),
      own_(source_options(options)),
      began_ms_(store_.env.clock.now_ms()) {}

WriteOptions Refresh::options_on(std::string_view target) const {
  WriteOptions options = static_cast<const WriteOptions&>(options_);
  if (target == options.branch) return options;
  // The conditions are about the protected branch.
  options.branch = target;
  options.fence.reset();
  options.if_commit.reset();
  options.if_version.reset();
  return options;
}

Result<std::optional<MergeResult>> Refresh::answer(std::string_view target,
                                                   std::vector<LoadSource>& sources,
                                                   std::vector<LoadSource>& requested) const {
  const WriteOptions options = options_on(target);
  BRAID_ASSIGN(const write::Gateway gateway, writer_.enter(write::Method::load, options));
  BRAID_ASSIGN(const auto root, writer_.root());
  BRAID_ASSIGN(
      const commit::MutationBatch batch,
      gateway.make_batch(write::Method::load, history::branch_or_name(*root, target), options));
  const base::Budget budget(store_.env.clock,
                            base::request_limits(store_.env.clock, options.caller.get()));
  write::ProgressTeller progress(options_.progress, budget);
  BRAID_ASSIGN(auto receipt,
               write::answer_of_retry(gateway, batch, sources, requested, options_, progress));
  if (receipt) {
    BRAID_ASSIGN(MergeResult result, with_receipt(store_, {}, *std::move(receipt)));
    return std::optional(std::move(result));
  }
  BRAID_TRY(check_may_commit(gateway, *root, target));
  return std::optional<MergeResult>();
}

Result<std::optional<MergeResult>> Refresh::answer(const base::Digest& request) {
  BRAID_ASSIGN(const write::Gateway gateway, writer_.enter(write::Method::load, options_));
  BRAID_ASSIGN(const auto root, writer_.root());
  BRAID_ASSIGN(commit::MutationBatch batch,
               gateway.make_batch(write::Method::load,
                                  history::branch_or_name(*root, options_.branch), options_));
  batch.request_digest = request_ = request;
  BRAID_ASSIGN(const auto answered, gateway.find_answer(batch));
  std::optional<MergeResult> result;
  if (answered) result.emplace().receipt = write::to_receipt(*answered, batch.idempotency_key);
  if (!answered) BRAID_TRY(check_may_commit(gateway, *root, options_.branch));
  return result;
}

Status Refresh::check_may_commit(const write::Gateway& gateway, const manifest::Root& root,
                                 std::string_view target) const {
  BRAID_ASSIGN(const manifest::Branch* const branch, history::find_branch(root, options_.branch));
  WriteOptions conditions;
  conditions.if_version = options_.if_version;
  conditions.fence = options_.fence;
  BRAID_ASSIGN(const auto own, gateway.make_batch(write::Method::load, *branch, conditions));
  const Status holds = commit::check_conditions(own, options_.if_commit, *branch);
  // Someone who has no fence may propose a change, but an owner who is superseded may not.
  const bool needs_no_fence = target != options_.branch && !options_.fence;
  if (!holds && !(needs_no_fence && holds.error().code() == ErrorCode::stale_fence))
    return holds.error();
  if (target == options_.branch && !options_.dry_run)
    BRAID_TRY(commit::check_unprotected(root.view(), root.position, *branch));
  return Unit{};
}

Result<history::CommitView> Refresh::head_of(std::string_view branch) const {
  BRAID_ASSIGN(auto root, writer_.root());
  return head_view(store_, std::move(root), branch);
}

Status Refresh::load(const history::CommitView& target, std::vector<LoadSource> sources,
                     std::vector<LoadSource> requested,
                     const write::RefreshLoad::Settings& settings) {
  LoadOptions options = options_;
  static_cast<WriteOptions&>(options) = own_;
  options.dry_run = false;
  if (!options.schema.empty()) {
    BRAID_ASSIGN(options.schema, source_schema_text(options_.schema));
    options.base_schema.clear();
  }
  write::RefreshLoad rows(store_, target.image, state_, settings);
  // The bad rows of an earlier copy were reported when it was loaded.
  if (settings.is_previous && options.skip_bad_rows) options.bad_row = nullptr;
  const Result<Receipt> loaded = write::commit_load(writer_, std::move(sources), options, stages_,
                                                    std::move(requested), open_load_schema, &rows);
  if (loaded && !is_rehearsed_) take_results(rows);
  if (loaded) return Unit{};
  if (loaded.error().detail("accept") == nullptr) return loaded.error();
  for (const write::Doubt& doubt : rows.doubts()) {
    std::string& text = refused_doubts_[doubt.source];
    text += (text.empty() ? "" : "; ") + doubt.text;
  }
  return loaded.error();
}

void Refresh::take_results(const write::RefreshLoad& rows) {
  request_ = rows.request();
  leaving_ = rows.leaving();
  doubts_ = rows.proposal_warnings();
  counts_ = rows.counts();
  names_ = rows.source_names();
  for (const auto& [table, ids] : rows.borrowed())
    borrowed_[table].insert(borrowed_[table].end(), ids.begin(), ids.end());
}

Result<bool> Refresh::rehearse(const history::CommitView& target, const write::RefreshLoad& rows,
                               write::UnstoredLoad loaded) {
  constexpr std::uint64_t kLeavingRowBytes = 512;
  std::size_t leaving = 0;
  for (const auto& entry : rows.leaving()) leaving += entry.second.size();
  if (leaving > options_.memory_bytes / 2 / kLeavingRowBytes) return true;
  take_results(rows);
  is_rehearsed_ = true;
  if (loaded.rows.empty() && loaded.catalog == nullptr && leaving == 0) return !options_.dry_run;
  // The answers to pending conflicts need the stored version.
  BRAID_ASSIGN(const auto pending, find_session(target));
  if (is_own(pending) && !options_.dry_run) return true;
  BRAID_ASSIGN(history::CommitView base, head_of(manifest::kSourceBranch));
  unstored_ = std::make_unique<UnstoredVersion>(store_, std::move(base));
  BRAID_TRY(unstored_->write(store_, std::move(loaded), leaving_));
  if (options_.dry_run) return false;
  BRAID_ASSIGN(MergePlan tried, plan(target, std::nullopt, {.progress = stages_}));
  unstored_.reset();
  if (!tried.commit) refusal_ = std::move(tried.result);
  return !refusal_;
}

Status Refresh::load_previous(const history::CommitView& target,
                              const std::vector<LoadSource>& sources,
                              write::RefreshLoad::Settings settings) {
  settings.is_previous = true;
  settings.follows_previous = false;
  std::vector<LoadSource> copies;
  for (const LoadSource& source : sources) {
    std::optional<LoadSource> copy = settings_.previous(source.name);
    if (!copy) continue;
    copy->name = source.name;
    copy->options = source.options;
    copies.push_back(*std::move(copy));
  }
  if (const Status loaded = load(target, std::move(copies), {}, settings); !loaded)
    return loaded.error().with("while", "reading the previous files");
  state_.is_from_loads = false;
  adopts_ = true;
  return Unit{};
}

Status Refresh::prepare(std::string_view target_name, std::vector<LoadSource> sources,
                        std::vector<LoadSource> requested, bool is_proposal) {
  BRAID_TRY(release());
  BRAID_ASSIGN(const history::CommitView target, head_of(target_name));
  BRAID_TRY(restore_base(target));
  write::RefreshLoad::Settings settings{settings_.source, settings_.accept,
                                        commit::principal_of(store_.graph, options_.actor)};
  if (options_.dry_run) settings.use = write::RefreshLoad::Use::kPreview;
  if (is_proposal) settings.use = write::RefreshLoad::Use::kProposal;
  settings.follows_previous = settings_.previous != nullptr;
  if (settings.follows_previous) BRAID_TRY(load_previous(target, sources, settings));
  BRAID_ASSIGN(const bool is_rebased, close_base());
  settings.strategy = settings_.strategy;
  if (options_.dry_run || settings_.strategy == MergeStrategy::kFail)
    settings.rehearse = std::bind_front(&Refresh::rehearse, this, std::cref(target));
  BRAID_TRY(load(target, std::move(sources), std::move(requested), settings));
  if (refusal_ || (options_.dry_run && is_rehearsed_)) return Unit{};
  BRAID_ASSIGN(const history::CommitView loaded, head_of(manifest::kSourceBranch));
  if (loaded.branch.head == before_ && leaving_.empty() && !is_rebased &&
      has_same_inputs(state_.suppliers, base_state_.suppliers) &&
      claim_marks(base_state_.claims, state_.claims, {}).empty())
    return Unit{};
  for (auto& [id, outcome] : read_outcomes()) state_.suppliers.outcomes[id] = std::move(outcome);
  BRAID_TRY(close_version(leaving_));
  BRAID_ASSIGN(const history::CommitView closed, head_of(manifest::kSourceBranch));
  after_ = closed.branch.head;
  return Unit{};
}

Status Refresh::prepare(const std::string& name,
                        const std::function<Status(write::Suppliers&)>& change) {
  BRAID_TRY(release());
  BRAID_ASSIGN(const history::CommitView target, head_of(options_.branch));
  // A change that fails, or that changes nothing, must write nothing.
  BRAID_ASSIGN(const write::Suppliers stored, sources_of(store_, target));
  write::Suppliers changed = stored;
  BRAID_TRY(change(changed));
  if (changed == stored) return Unit{};
  BRAID_TRY(restore_base(target));
  BRAID_TRY(close_base());
  changed = state_.suppliers;
  BRAID_TRY(change(changed));
  for (const auto& [id, supplier] : changed.by_id) {
    if (!supplier.source.is_dropped || state_.suppliers.is_gone(id)) continue;
    dropped_.push_back(id);
    BRAID_TRY(free_rows(id));
  }
  state_.suppliers = std::move(changed);
  names_ = {name};
  BRAID_TRY(close_version({}));
  BRAID_ASSIGN(const history::CommitView closed, head_of(manifest::kSourceBranch));
  after_ = closed.branch.head;
  return Unit{};
}

Status Refresh::check_unchanged(const history::CommitView& target) const {
  BRAID_ASSIGN(const SourceVersions now, source_versions(store_, target));
  bool is_unchanged =
      now.to_supersede == versions_.to_supersede && now.current.size() == versions_.current.size();
  if (is_unchanged && now.last_undo != versions_.last_undo) {
    BRAID_ASSIGN(const BasePlan base, plan_base(store_, target, now));
    is_unchanged = base.lacks == base_plan_.lacks;
  }
  for (const auto& [table, ids] : borrowed_) {
    is_unchanged = is_unchanged && table::type_of(target.image.schema(), table) != nullptr;
    for (auto id = ids.begin(); is_unchanged && id != ids.end(); ++id) {
      BRAID_ASSIGN(const auto found, target.image.find(table, *id));
      is_unchanged = found.has_value();
    }
  }
  if (is_unchanged) return Unit{};
  return Error(ErrorCode::read_set_changed,
               "a concurrent commit has merged or reverted a refresh, or deleted an endpoint")
      .with("remedy", "repeat the refresh");
}

bool Refresh::is_own(const std::optional<MergeSession>& pending) const {
  return pending && pending->replay == refresh_session({}, names_).replay;
}

Result<MergePlan> Refresh::plan(const history::CommitView& target,
                                const std::optional<MergeSession>& own,
                                const PlanContext& context) const {
  if (refusal_) return MergePlan{*refusal_, std::nullopt};
  if (!after_ && unstored_ == nullptr) return MergePlan{{}, PlannedCommit{}};
  BRAID_TRY(check_unchanged(target));
  const Decisions decisions{settings_.strategy, own ? &own->resolutions : nullptr};
  const RefreshedVersions applied{dropped_.empty() ? before_ : after_, after_};
  BRAID_ASSIGN(MergePlan made, after_ ? plan_refresh(store_, target, applied, decisions, context)
                                      : plan_refresh(store_, target, unstored_->base(),
                                                     unstored_->view(), decisions, context));
  made.result.warnings.insert(made.result.warnings.end(), doubts_.begin(), doubts_.end());
  if (!made.commit || !after_) return made;
  const SourceVersion version{*after_,          before_, versions_.to_supersede,
                              base_plan_.lacks, loads_,  adopts_};
  made.commit->marks = {{.kind = table::MarkKind::kRefreshed, .detail = version.encode()}};
  made.commit->trace = history::source_trace({}, names_);
  return made;
}

Result<MergeResult> Refresh::preview(std::string_view target_name) const {
  BRAID_ASSIGN(const history::CommitView target, head_of(target_name));
  BRAID_ASSIGN(const auto pending, find_session(target));
  BRAID_ASSIGN(MergePlan made,
               plan(target, is_own(pending) ? pending : std::nullopt, {.progress = stages_}));
  if (made.commit && made.result.changes.empty() && made.commit->catalog == nullptr &&
      made.result.conflicts.empty())
    made.result.outcome = MergeResult::Outcome::kAlreadyUpToDate;
  Receipt& receipt = made.result.receipt.emplace();
  receipt.version = target.branch.version;
  receipt.key = options_.key;
  for (const TypeChange& change : made.result.changes) {
    (change.is_edge ? receipt.edges_inserted : receipt.nodes_inserted) += change.inserted;
    (change.is_edge ? receipt.edges_updated : receipt.nodes_updated) += change.updated;
    (change.is_edge ? receipt.edges_deleted : receipt.nodes_deleted) += change.deleted;
  }
  return std::move(made.result);
}

Result<MergeResult> Refresh::commit(std::string_view target_name, RevisionLock& lock) {
  if (after_) BRAID_TRY(keep_version(before_, base_state_.claims));
  BRAID_TRY(keep_version(after_, state_.claims));
  const WriteOptions options = options_on(target_name);
  BRAID_ASSIGN(const write::Gateway gateway, writer_.enter(write::Method::load, options));
  MergeResult result;
  const auto planner =
      [&](const history::CommitView& target) -> Result<std::optional<PlannedCommit>> {
    BRAID_ASSIGN(std::optional<MergeSession> own, find_session(target));
    const bool is_manual = settings_.strategy == MergeStrategy::kManual;
    if (own && !is_own(own)) {
      if (is_manual) return other_is_pending(*own, options);
      own.reset();
    }
    if (own || is_manual) lock.keep();  // only the lock protects the session
    BRAID_ASSIGN(MergePlan made,
                 plan(target, own, {writer_.options().inline_budget, &lock, stages_}));
    result = std::move(made.result);
    if (made.commit) made.commit->result = &result;
    if (made.commit && own) made.commit->operations.push_back(remove_session(target, *own));
    is_pending_ = !made.commit && (own || is_manual);
    if (is_pending_) {
      const MergeSession session = refresh_session({before_, after_}, names_);
      BRAID_TRY(write_session(gateway, target, store_session(target, session), options));
    }
    return std::move(made.commit);
  };
  BRAID_ASSIGN(std::optional<Receipt> receipt,
               commit_revision(gateway, request_, options, planner, &lock));
  if (!receipt) return result;
  return with_receipt(writer_.store(), std::move(result), *std::move(receipt));
}

Result<std::vector<RowDiff>> Refresh::changed_rows() const {
  std::vector<RowDiff> rows;
  if (!after_ && unstored_ == nullptr) return rows;
  std::set<std::string_view> borrowed;
  for (const auto& entry : borrowed_) borrowed.insert(entry.second.begin(), entry.second.end());
  BRAID_ASSIGN(const auto root, writer_.root());
  const auto read = [&](history::DiffCursor& cursor) -> Status {
    while (rows.size() < RefreshReport::kListedRows) {
      BRAID_ASSIGN(std::vector<RowDiff> page,
                   cursor.next(RefreshReport::kListedRows - rows.size()));
      if (page.empty()) break;
      for (RowDiff& row : page) {
        if (row.is_edge || row.before || !borrowed.contains(row.id)) rows.push_back(std::move(row));
      }
    }
    return Unit{};
  };
  const history::DiffSelection all;
  BRAID_ASSIGN(const auto cursor,
               after_ ? history::DiffCursor::open(store_, *root, before_, after_, all)
                      : history::DiffCursor::open(store_, *root, unstored_->base(),
                                                  unstored_->view(), all, /*is_merged=*/false));
  BRAID_TRY(read(*cursor));
  return rows;
}

}  // namespace braid::merge
