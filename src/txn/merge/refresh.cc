// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/refresh.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/util/references.h"
#include "braid/caller.h"
#include "braid/input.h"
#include "formats/input/warnings.h"
#include "storage/manifest/hidden_branch.h"
#include "storage/table/mutation_builder.h"
#include "txn/commit/batch.h"
#include "txn/commit/conditions.h"
#include "txn/commit/protection.h"
#include "txn/merge/adopted_loads.h"
#include "txn/merge/merge_operation.h"
#include "txn/merge/migration.h"
#include "txn/merge/schema_of_load.h"
#include "txn/merge/source_schema.h"
#include "txn/write/branch_operation.h"
#include "txn/write/callers_function.h"
#include "txn/write/load_operation.h"
#include "txn/write/load_retry.h"
#include "txn/write/marks_writer.h"
#include "txn/write/write_operation.h"

namespace braid::merge {
namespace {

/// Each costs a merge. Later loads than these count as other people's changes.
constexpr std::size_t kReplayedLoadsMax = 256;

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
    return left.first == right.first && left.second.name == right.second.name;
  };
  return one.defaults == other.defaults && std::ranges::equal(one.by_id, other.by_id, is_same);
}

std::uint64_t count_of(const write::RowIds& rows) {
  std::uint64_t count = 0;
  for (const auto& entry : rows) count += entry.second.size();
  return count;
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
  BRAID_ASSIGN(const manifest::Branch* const branch, history::find_branch(*root, options_.branch));
  WriteOptions conditions;
  conditions.if_version = options_.if_version;
  conditions.fence = options.fence;
  BRAID_ASSIGN(const auto own, gateway.make_batch(write::Method::load, *branch, conditions));
  const Status holds = commit::check_conditions(own, options_.if_commit, *branch);
  if (!holds && (target == options_.branch || holds.error().code() != ErrorCode::stale_fence))
    return holds.error();
  if (target == options_.branch && !options_.dry_run)
    BRAID_TRY(commit::check_unprotected(root->view(), root->position, *branch));
  return std::optional<MergeResult>();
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
  const Decisions decisions{change.prevails ? MergeStrategy::kTheirs : MergeStrategy::kOurs};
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
  const manifest::Branch* const source = target.root->branch(manifest::kSourceBranch);
  if (source == nullptr) return false;
  const history::AncestryIndex index(store_, *target.root);
  const manifest::CommitRef& oldest = versions_.current.front().commit;
  BRAID_TRY(move_source_to(oldest));
  BRAID_ASSIGN(state_, read_supply_state(index, source->incarnation, oldest));
  for (const VersionChange& change : base_plan_.changes) {
    BRAID_ASSIGN(const bool fits, replay_on_source(change));
    if (!fits) return false;
    BRAID_ASSIGN(const auto from, read_supply_state(index, source->incarnation, change.from));
    BRAID_ASSIGN(const auto to, read_supply_state(index, source->incarnation, change.to));
    state_.add_change(from, to, change.prevails);
  }
  return true;
}

Result<bool> Refresh::replay_load(const manifest::Root& root, const PastLoad& load) {
  const Result<history::CommitView> parent = history::view_of(store_, root, load.parent);
  Result<bool> fits = parent ? adopt_schema(parent->version().catalog) : parent.error();
  if (fits && *fits) fits = replay_on_source({load.parent, load.commit, true}, true);
  return !fits && is_expired(fits.error()) ? false : fits;
}

Result<bool> Refresh::adopt_loads(const history::CommitView& target,
                                  std::span<const LoadSource> sources) {
  const manifest::Root& root = *target.root;
  const Refresher refresher{commit::principal_of(store_.graph, options_.actor),
                            versions_.first_refresh, sources};
  auto [adopted, waiting] =
      choose_loads(store_, std::move(base_plan_.loads), state_.suppliers, refresher);
  loads_.waiting = std::move(waiting);
  // The first loads need no copy: the source branch begins at the last of them.
  history::Revision fork;
  for (const AdoptedLoad& each : adopted) {
    if (each.load.follows_only_loads && versions_.current.empty()) fork = each.load.commit;
  }
  if (const auto view = history::view_of(store_, root, fork); !view && is_expired(view.error()))
    fork.reset();
  if (versions_.current.empty()) BRAID_TRY(move_source_to(fork));
  bool is_whole = true;
  std::size_t replays = 0;
  for (const AdoptedLoad& each : adopted) {
    bool is_restored = fork && each.load.follows_only_loads;
    if (!is_restored && replays < kReplayedLoadsMax) {
      BRAID_ASSIGN(is_restored, replay_load(root, each.load));
      replays += is_restored ? 1 : 0;
    }
    is_whole = is_whole && (is_restored || !(each.is_named || each.load.follows_only_loads));
    if (!is_restored) continue;
    BRAID_ASSIGN(const history::CommitView source, head_of(manifest::kSourceBranch));
    BRAID_TRY(add_suppliers(store_, root, each, source.image, state_));
  }
  return is_whole;
}

Status Refresh::restore_base(const history::CommitView& target,
                             std::span<const LoadSource> sources) {
  BRAID_ASSIGN(versions_, source_versions(store_, target));
  BRAID_ASSIGN(base_plan_, plan_base(store_, target, versions_));
  const Result<bool> restored = versions_.current.empty() ? true : restore_versions(target);
  if (!restored && !is_expired(restored.error())) return restored.error();
  bool fits = restored && *restored;
  bool is_whole = false;
  loads_.seen = target.branch.head.value_or(manifest::CommitRef()).position;
  if (fits) {
    BRAID_ASSIGN(is_whole, adopt_loads(target, sources));
    BRAID_ASSIGN(fits, adopt_schema(target.version().catalog));
  }
  if (fits && is_whole) return Unit{};
  if (!fits) {
    state_ = {};
    BRAID_TRY(move_source_to({}));
    BRAID_TRY(adopt_schema(target.version().catalog));
  }
  if (!options_.warn || settings_.previous) return Unit{};
  const load::Warning unknown{
      "unknown_source",
      "Braid no longer knows what some earlier loads supplied, so it deletes none of their "
      "rows, and values that differ conflict; <previous> names the earlier files"_refs};
  BRAID_ASSIGN(const LoadWarning warning, load::published(unknown));
  return write::call_out("warn", [&]() -> Status {
    options_.warn(warning);
    return Unit{};
  });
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
  return close_version(leaving_);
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
                        std::vector<LoadSource> requested) {
  BRAID_TRY(release());
  BRAID_ASSIGN(const history::CommitView target, head_of(target_name));
  BRAID_TRY(restore_base(target, sources));
  write::RefreshLoad::Settings settings{settings_.source, options_.allow_empty,
                                        options_.skip_bad_rows};
  settings.follows_previous = settings_.previous != nullptr;
  adopts_ = state_.is_from_loads || settings.follows_previous;
  const bool is_rebased = adopts_ || !base_plan_.changes.empty() || versions_.current.empty();
  BRAID_ASSIGN(const history::CommitView restored, head_of(manifest::kSourceBranch));
  if (settings.follows_previous) {
    BRAID_TRY(load_previous(target, sources, settings));
  } else if (restored.branch.head &&
             (is_rebased || restored.branch.head != versions_.current.front().commit)) {
    BRAID_TRY(close_version({}));
  }
  BRAID_ASSIGN(const history::CommitView base, head_of(manifest::kSourceBranch));
  before_ = base.branch.head;
  base_state_ = state_;
  BRAID_TRY(load(target, std::move(sources), std::move(requested), settings));
  BRAID_ASSIGN(const history::CommitView loaded, head_of(manifest::kSourceBranch));
  if (loaded.branch.head == before_ && leaving_.empty() && !is_rebased &&
      has_same_inputs(state_.suppliers, base_state_.suppliers) &&
      claim_marks(base_state_.claims, state_.claims, {}).empty())
    return Unit{};
  if (!leaving_.empty() && !options_.dry_run && settings_.confirm)
    BRAID_TRY(write::call_out("confirm", [&] { return settings_.confirm(count_of(leaving_)); }));
  BRAID_TRY(close_version(leaving_));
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

Result<MergePlan> Refresh::plan(const history::CommitView& target,
                                const PlanContext& context) const {
  if (!after_) return MergePlan{{}, PlannedCommit{}};
  BRAID_TRY(check_unchanged(target));
  BRAID_ASSIGN(const auto from, history::view_of(store_, *target.root, before_));
  BRAID_ASSIGN(const auto to, history::view_of(store_, *target.root, after_));
  Decisions decisions{.strategy = settings_.strategy};
  if (settings_.strategy == MergeStrategy::kTheirs) decisions.restores_edges = kTheirs;
  if (settings_.strategy == MergeStrategy::kOurs) decisions.restores_edges = kOurs;
  BRAID_ASSIGN(MergePlan made, plan_replay(store_, target, from, to, {}, decisions, context));
  made.result.base.reset();
  made.result.source.reset();
  // The source branch lacks the target's constraints, so `theirs` would remove a broken one.
  for (MergeConflict& conflict : made.result.conflicts) {
    if (conflict.kind != MergeConflict::Kind::kSchemaConflict ||
        settings_.strategy != MergeStrategy::kTheirs)
      continue;
    conflict.resolution.reset();
    made.result.outcome = MergeResult::Outcome::kConflicts;
    made.commit.reset();
  }
  if (!made.commit) {
    made.result.changes.clear();
    made.result.schema.clear();
    return made;
  }
  const SourceVersion version{*after_,          before_, versions_.to_supersede,
                              base_plan_.lacks, loads_,  adopts_};
  made.commit->marks = {{.kind = table::MarkKind::kRefreshed, .detail = version.encode()}};
  return made;
}

Result<MergeResult> Refresh::preview(std::string_view target_name) const {
  BRAID_ASSIGN(const history::CommitView target, head_of(target_name));
  BRAID_ASSIGN(MergePlan made, plan(target, {.progress = stages_}));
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
    BRAID_ASSIGN(MergePlan made, plan(target, {writer_.options().inline_budget, &lock, stages_}));
    result = std::move(made.result);
    if (made.commit) made.commit->totals = &result.changes;
    return std::move(made.commit);
  };
  BRAID_ASSIGN(std::optional<Receipt> receipt,
               commit_revision(gateway, request_, options, planner, &lock));
  if (!receipt) return result;
  return with_receipt(writer_.store(), std::move(result), *std::move(receipt));
}

Status Refresh::release() const {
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
