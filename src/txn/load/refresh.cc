// SPDX-License-Identifier: Apache-2.0
#include "txn/load/refresh.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/util/references.h"
#include "braid/caller.h"
#include "braid/input.h"
#include "storage/manifest/hidden_branch.h"
#include "storage/table/mutation_builder.h"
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
#include "txn/migration/migration.h"
#include "txn/write/branch_operation.h"
#include "txn/write/marks_writer.h"
#include "txn/write/write_operation.h"

namespace braid::merge {
namespace {

std::string keeper_name(Position version) {
  return manifest::tag_branch_name(fmt::format("{}-{}", manifest::kSourceBranch, version.value));
}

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

bool is_expired(const Error& error) {
  return error.code() == ErrorCode::history_reclaimed || error.code() == ErrorCode::not_found;
}

/// Other resolutions would bring in whole rows, with what people have added to them.
bool has_only_conflicts_of_values(const MergeResult& result) {
  return result.unlisted_conflicts == 0 &&
         std::ranges::all_of(result.conflicts, [](const MergeConflict& conflict) {
           return !conflict.property.empty() &&
                  (conflict.kind == MergeConflict::Kind::kDivergentUpdate ||
                   conflict.kind == MergeConflict::Kind::kDivergentInsert);
         });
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
      own_(source_options(options)) {}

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

Status Refresh::commit_on_source(const Planner& plan) {
  BRAID_ASSIGN(const write::Gateway gateway, writer_.enter(write::Method::load, own_));
  RevisionLock lock(revisions_);
  const auto planner = [&](const history::CommitView& source) {
    return plan(source, {writer_.options().inline_budget, &lock, stages_});
  };
  BRAID_TRY(commit_revision(gateway, base::sha256({"refresh\n"}), own_, planner, &lock));
  return Unit{};
}

Result<bool> Refresh::replay_on_source(const VersionChange& change, bool is_of_target) {
  const Decisions decisions{
      .strategy = change.prevails ? MergeStrategy::kTheirs : MergeStrategy::kOurs,
      .is_refresh = true};
  bool fits = true;
  BRAID_TRY(
      commit_on_source([&](const history::CommitView& source,
                           const PlanContext& context) -> Result<std::optional<PlannedCommit>> {
        BRAID_ASSIGN(const auto earlier, history::view_of(store_, *source.root, change.from));
        BRAID_ASSIGN(const auto later, history::view_of(store_, *source.root, change.to));
        BRAID_ASSIGN(MergePlan plan,
                     plan_replay(store_, source, earlier, later, {}, decisions, context));
        fits = plan.commit && (!is_of_target || has_only_conflicts_of_values(plan.result));
        if (!fits) return std::optional<PlannedCommit>();
        plan.commit->marks.clear();
        return std::move(plan.commit);
      }));
  return fits;
}

Status Refresh::move_source_to(const history::Revision& commit) {
  BRAID_ASSIGN(const auto root, writer_.root());
  BRAID_TRY(history::view_of(store_, *root, commit));
  const manifest::Branch* const source = root->branch(manifest::kSourceBranch);
  if (source == nullptr)
    return write::create_internal(writer_, manifest::kSourceBranch, commit, own_);
  if (source->head == commit) return Unit{};
  BRAID_ASSIGN(const bool fits, replay_on_source({source->head, commit, true}));
  if (fits) return Unit{};
  return Error(ErrorCode::history_reclaimed, "an earlier version of the inputs cannot be restored");
}

Result<bool> Refresh::adopt_schema(const std::shared_ptr<const schema::Catalog>& catalog) {
  bool fits = true;
  BRAID_TRY(
      commit_on_source([&](const history::CommitView& source,
                           const PlanContext& /*context*/) -> Result<std::optional<PlannedCommit>> {
        BRAID_ASSIGN(const auto wanted, source_catalog(catalog, source.root->catalogs->next_id()));
        const schema::Catalog& present = *source.version().catalog;
        const schema::StableIds ids = present.ids();
        if (wanted->text() == present.text() && wanted->ids().nodes == ids.nodes &&
            wanted->ids().edges == ids.edges)
          return std::optional<PlannedCommit>();
        auto rows = std::make_shared<Migration>(store_, source.image, wanted);
        rows->clear_outdated_vectors(source.version());
        fits = !source.branch.head || source.branch.content_hash == base::Hash128() ||
               keeps_rows(present.schema(), wanted->schema());
        if (!fits) return std::optional<PlannedCommit>();
        SchemaPlan plan;
        BRAID_ASSIGN(const ViolationList violations, rows->check(plan, 1));
        fits = violations.count == 0 && plan.violation_count == 0;
        if (!fits) return std::optional<PlannedCommit>();
        return std::optional(PlannedCommit{.catalog = wanted, .migration = std::move(rows)});
      }));
  return fits;
}

Result<bool> Refresh::restore_versions(const history::CommitView& target) {
  if (target.root->branch(manifest::kSourceBranch) == nullptr) return false;
  BRAID_TRY(move_source_to(versions_.current.front().commit));
  for (const VersionChange& change : base_plan_.changes) {
    BRAID_ASSIGN(const bool fits, replay_on_source(change));
    if (!fits) return false;
  }
  return true;
}

Result<bool> Refresh::replay_load(const manifest::Root& root, const PastLoad& load) {
  const Result<history::CommitView> parent = history::view_of(store_, root, load.parent);
  Result<bool> fits = parent ? adopt_schema(parent->version().catalog) : parent.error();
  if (fits && *fits) fits = replay_on_source({load.parent, load.commit, true}, true);
  return !fits && is_expired(fits.error()) ? false : fits;
}

Status Refresh::adopt_loads(const manifest::Root& root, const std::vector<AdoptedLoad>& adopted) {
  // The first loads need no copy: the source branch begins at the last of them.
  history::Revision fork;
  for (const AdoptedLoad& each : adopted) {
    if (each.load.follows_only_loads && versions_.current.empty()) fork = each.load.commit;
  }
  if (const auto view = history::view_of(store_, root, fork); !view && is_expired(view.error()))
    fork.reset();
  if (versions_.current.empty()) BRAID_TRY(move_source_to(fork));
  for (const AdoptedLoad& each : adopted) {
    BRAID_ASSIGN(const bool is_restored,
                 fork&& each.load.follows_only_loads ? true : replay_load(root, each.load));
    if (is_restored) {
      BRAID_ASSIGN(const history::CommitView source, head_of(manifest::kSourceBranch));
      BRAID_TRY(add_suppliers(store_, root, each, source.image, state_));
      continue;
    }
    state_.has_lost_loads = state_.has_lost_loads || each.ids.empty();
    for (const std::uint64_t id : each.ids)
      state_.suppliers.by_id.at(id).source.is_incomplete = true;
  }
  return Unit{};
}

Status Refresh::restore_base(const history::CommitView& target) {
  BRAID_ASSIGN(versions_, source_versions(store_, target));
  BRAID_ASSIGN(base_plan_, plan_base(store_, target, versions_));
  BRAID_ASSIGN(state_, state_of_base(history::AncestryIndex(store_, *target.root), versions_,
                                     base_plan_, /*with_claims=*/true));
  const std::vector<AdoptedLoad> adopted =
      enter_loads(store_, std::move(base_plan_.loads), state_.suppliers);
  adopts_ = !adopted.empty();
  loads_.seen = target.branch.head.value_or(manifest::CommitRef()).position;
  const Result<bool> restored = versions_.current.empty() ? true : restore_versions(target);
  if (!restored && !is_expired(restored.error())) return restored.error();
  if (restored && *restored) {
    BRAID_TRY(adopt_loads(*target.root, adopted));
    BRAID_ASSIGN(const bool fits, adopt_schema(target.version().catalog));
    if (fits) return Unit{};
  }
  // The sources keep their names, but no rows.
  state_ = {.suppliers = {std::move(state_.suppliers.by_id)}, .has_lost_loads = true};
  for (auto& entry : state_.suppliers.by_id) {
    entry.second.columns.clear();
    entry.second.source.is_incomplete = true;
  }
  adopts_ = true;
  BRAID_TRY(move_source_to({}));
  BRAID_TRY(adopt_schema(target.version().catalog));
  return Unit{};
}

Result<bool> Refresh::close_base() {
  const bool is_rebased = adopts_ || !base_plan_.changes.empty() || versions_.current.empty();
  BRAID_ASSIGN(const history::CommitView restored, head_of(manifest::kSourceBranch));
  if (settings_.previous || !state_.suppliers.by_id.empty() || restored.branch.head) {
    if (is_rebased || restored.branch.head != versions_.current.front().commit)
      BRAID_TRY(close_version(std::exchange(leaving_, {})));
  }
  BRAID_ASSIGN(const history::CommitView base, head_of(manifest::kSourceBranch));
  before_ = base.branch.head;
  base_state_ = state_;
  return is_rebased;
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
  BRAID_TRY(write::commit_load(writer_, std::move(sources), options, stages_, std::move(requested),
                               open_load_schema, &rows));
  request_ = rows.request();
  leaving_ = rows.leaving();
  doubts_ = rows.doubts();
  names_ = rows.source_names();
  for (const auto& [table, ids] : rows.borrowed())
    borrowed_[table].insert(borrowed_[table].end(), ids.begin(), ids.end());
  return Unit{};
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

Status Refresh::close_version(const write::RowIds& leaving) {
  std::string suppliers = state_.suppliers.encode();
  if (suppliers.size() > table::MarkCollector::kBytesMax) {
    return Error(ErrorCode::resource_limit, "the graph has been refreshed from too many files")
        .with("limit", table::MarkCollector::kBytesMax)
        .with("remedy", "load files that never change with <mode append>"_refs);
  }
  write::WriteRequest request;
  request.method = write::Method::load;
  request.digest = base::sha256({"refresh\n"});
  request.plan = [&](const auto& /*catalog*/) -> Result<write::WriteRequest::Plan> {
    const auto build = [&](const table::Image& image) -> Result<table::BuiltChanges> {
      table::MutationBuilder builder(image, {writer_.hash_salt()});
      builder.watch([this] { return store_.poll(); });
      for (const auto& [table, ids] : leaving) BRAID_TRY(builder.remove_all(table, ids));
      BRAID_ASSIGN(table::BuiltChanges built, std::move(builder).finish());
      built.marks = {{.kind = table::MarkKind::kSupplied, .detail = suppliers}};
      return built;
    };
    return write::WriteRequest::Plan{build, write::WhenTouched::kPreparedOutside};
  };
  BRAID_TRY(write::commit_request(writer_, request, own_));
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
  BRAID_TRY(load(target, std::move(sources), std::move(requested), settings));
  BRAID_ASSIGN(const history::CommitView loaded, head_of(manifest::kSourceBranch));
  if (loaded.branch.head == before_ && leaving_.empty() && !is_rebased &&
      has_same_inputs(state_.suppliers, base_state_.suppliers) &&
      claim_marks(base_state_.claims, state_.claims, {}).empty())
    return Unit{};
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
  BRAID_TRY(change(state_.suppliers));
  names_ = {name};
  BRAID_TRY(close_version({}));
  BRAID_ASSIGN(const history::CommitView closed, head_of(manifest::kSourceBranch));
  after_ = closed.branch.head;
  return Unit{};
}

Status Refresh::keep_version(const history::Revision& version, const write::Claims& claims) {
  BRAID_ASSIGN(const history::CommitView source, head_of(manifest::kSourceBranch));
  if (!version || source.root->branch(keeper_name(version->position)) != nullptr) return Unit{};
  const table::CommitPlace place{source.branch.incarnation, version->position};
  write::Claims stored;
  BRAID_TRY(read_claims(history::AncestryIndex(store_, *source.root),
                        {place.branch, {}, place.position}, stored));
  BRAID_ASSIGN(const write::Gateway gateway, writer_.enter(write::Method::load, own_));
  write::MarkWriter marks(store_, *gateway.operator->());
  BRAID_TRY(marks.add(claim_marks(stored, claims, place)));
  BRAID_TRY(marks.flush());
  return write::create_internal(writer_, keeper_name(version->position), version, own_);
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
  if (!after_) return MergePlan{{}, PlannedCommit{}};
  BRAID_TRY(check_unchanged(target));
  BRAID_ASSIGN(MergePlan made,
               plan_refresh(store_, target, {before_, after_},
                            {settings_.strategy, own ? &own->resolutions : nullptr}, context));
  made.result.warnings.insert(made.result.warnings.end(), doubts_.begin(), doubts_.end());
  if (!made.commit) return made;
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
  if (!after_) return rows;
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
  BRAID_TRY(history::DiffCursor::read(store_, *root, before_, after_, {}, read));
  return rows;
}

Status Refresh::release() const {
  if (is_pending_) return Unit{};
  BRAID_ASSIGN(const auto root, writer_.root());
  BRAID_ASSIGN(const std::set<Position> needed,
               needed_source_versions(history::AncestryIndex(writer_.store(), *root)));
  BRAID_ASSIGN(const write::Gateway gateway, writer_.enter(write::Method::delete_branch, own_));
  bool keeps_any = false;
  for (const manifest::Branch* const branch : root->branches.list()) {
    if (!manifest::is_of_refresh(manifest::tag_name_of(branch->name).value_or(""))) continue;
    if (branch->head && needed.contains(branch->head->position)) {
      keeps_any = true;
    } else {
      BRAID_TRY(write::delete_if_unmoved(gateway, *branch, own_));
    }
  }
  const manifest::Branch* const source = root->branch(manifest::kSourceBranch);
  return source == nullptr || keeps_any ? Unit{} : write::delete_if_unmoved(gateway, *source, own_);
}

}  // namespace braid::merge
