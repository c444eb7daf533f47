// SPDX-License-Identifier: Apache-2.0
// The part of a refresh that restores, stores and releases the versions on the source branch.
#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/env/cap.h"
#include "base/util/references.h"
#include "storage/manifest/hidden_branch.h"
#include "txn/load/refresh.h"
#include "txn/load/source_schema.h"
#include "txn/migration/migration.h"
#include "txn/write/branch_operation.h"
#include "txn/write/marks_writer.h"
#include "txn/write/write_operation.h"

namespace braid::merge {
namespace {

std::string keeper_name(Position version) {
  return manifest::tag_branch_name(fmt::format("{}-{}", manifest::kSourceBranch, version.value));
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

/// Whether the load is of tables whose source can be refreshed.
bool is_of_tables(const PastLoad& load) {
  return load.trace && std::ranges::any_of(load.trace->inputs, [](const write::Supplier& input) {
           return input.source.header != 0 && !input.source.is_nameless();
         });
}

/// The content hash cannot tell, because erased rows stay in it.
Result<bool> has_any_row(const table::Image& image) {
  const auto stop = [](const table::StoredRow&) -> Result<base::Visit> {
    return base::Visit::kStop;
  };
  for (const schema::TypeRef type : schema::types_of(image.schema())) {
    BRAID_ASSIGN(const bool has_row, image.scan_until(type->id, stop));
    if (has_row) return true;
  }
  return false;
}

}  // namespace

Status Refresh::commit_on_source(const Planner& plan) {
  BRAID_ASSIGN(const write::Gateway gateway, writer_.enter(write::Method::load, own_));
  RevisionLock lock(revisions_);
  const auto planner = [&](const history::CommitView& source) {
    return plan(source, {writer_.options().inline_budget, &lock, stages_});
  };
  BRAID_TRY(commit_revision(gateway, base::sha256({"refresh\n"}), own_, planner, &lock));
  return Unit{};
}

Status Refresh::write_on_source(const commit::BuildFunction& build) {
  write::WriteRequest request;
  request.method = write::Method::load;
  request.digest = base::sha256({"refresh\n"});
  request.plan = [&](const auto& /*catalog*/) -> Result<write::WriteRequest::Plan> {
    return write::WriteRequest::Plan{build, write::WhenTouched::kPreparedOutside};
  };
  BRAID_TRY(write::commit_request(writer_, request, own_));
  return Unit{};
}

Status Refresh::edit_source(const write::SourceEdits& edits) {
  constexpr env::Cap kEditsPerCommit{65'536, 2, env::Beyond::kSpills};
  for (std::span<const table::RowWrite> rest = edits; !rest.empty();) {
    const auto part = rest.first(std::min<std::size_t>(rest.size(), kEditsPerCommit()));
    BRAID_TRY(
        write_on_source([&](const table::Image& image) { return edit_rows(store_, image, part); }));
    rest = rest.subspan(part.size());
  }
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

Status Refresh::free_rows(std::uint64_t dropped) {
  BRAID_ASSIGN(const history::CommitView source, head_of(manifest::kSourceBranch));
  BRAID_ASSIGN(const auto edits, write::rows_of_dropped(store_, source.image, dropped, state_));
  BRAID_TRY(edit_source(edits));
  if (edits.empty() || history::lineage_of(source.branch).size() < 2) return Unit{};
  // A fork keeps the rows of the commit at which it began, so the branch starts again with a copy.
  BRAID_TRY(keep_version(before_, base_state_.claims));
  BRAID_ASSIGN(const history::CommitView freed, head_of(manifest::kSourceBranch));
  BRAID_TRY(keep_version(freed.branch.head, base_state_.claims));
  BRAID_ASSIGN(const write::Gateway gateway, writer_.enter(write::Method::delete_branch, own_));
  BRAID_TRY(write::delete_if_unmoved(gateway, freed.branch, own_));
  BRAID_TRY(move_source_to({}));
  return move_source_to(freed.branch.head);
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
        if (!keeps_rows(present.schema(), wanted->schema())) {
          BRAID_ASSIGN(const bool has_rows, has_any_row(source.image));
          fits = !has_rows;
        }
        if (!fits) return std::optional<PlannedCommit>();
        SchemaPlan plan;
        BRAID_ASSIGN(const ViolationList violations, rows->check(plan, 1));
        fits = violations.count == 0 && plan.violation_count == 0;
        if (!fits) return std::optional<PlannedCommit>();
        return std::optional(PlannedCommit{.catalog = wanted, .migration = std::move(rows)});
      }));
  return fits;
}

Result<bool> Refresh::restore_versions() {
  BRAID_ASSIGN(const auto root, writer_.root());
  if (root->branch(manifest::kSourceBranch) == nullptr &&
      root->branch(keeper_name(versions_.current.front().commit.position)) == nullptr)
    return false;
  BRAID_TRY(move_source_to(versions_.current.front().commit));
  for (const VersionChange& change : base_plan_.changes) {
    BRAID_ASSIGN(const bool fits, replay_on_source(change));
    if (!fits) return false;
  }
  return true;
}

Result<bool> Refresh::replay_load(const manifest::Root& root, const PastLoad& load) {
  const Result<history::CommitView> parent = history::view_of(store_, root, load.parent);
  const auto replay = [&]() -> Result<bool> {
    BRAID_TRY(parent);
    BRAID_ASSIGN(const bool has_schema, adopt_schema(parent->version().catalog));
    if (!has_schema) return false;
    BRAID_ASSIGN(const bool is_replayed, replay_on_source({load.parent, load.commit, true}, true));
    if (is_replayed) return true;
    // Its edges may join nodes that no source has supplied.
    BRAID_ASSIGN(const auto source, head_of(manifest::kSourceBranch));
    BRAID_ASSIGN(const auto loaded, history::view_of(store_, root, load.commit));
    BRAID_ASSIGN(const auto nodes, write::endpoints_of_load(store_, source.image, parent->image,
                                                            loaded.image, state_));
    if (nodes.empty()) return false;
    BRAID_TRY(edit_source(nodes));
    return replay_on_source({load.parent, load.commit, true}, true);
  };
  const Result<bool> fits = replay();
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
  const Result<bool> restored = versions_.current.empty() ? true : restore_versions();
  if (!restored && !is_expired(restored.error())) return restored.error();
  if (restored && *restored) {
    BRAID_TRY(adopt_loads(*target.root, adopted));
    BRAID_ASSIGN(const bool fits, adopt_schema(target.version().catalog));
    if (fits) return Unit{};
  }
  // The sources keep their names, but no rows.
  state_ = {
      .suppliers = {std::move(state_.suppliers.by_id), {}, std::move(state_.suppliers.outcomes)},
      .has_lost_loads = true};
  for (auto& entry : state_.suppliers.by_id) {
    entry.second.columns.clear();
    entry.second.source.is_incomplete = true;
  }
  adopts_ = true;
  BRAID_TRY(move_source_to({}));
  BRAID_ASSIGN(const bool fits, adopt_schema(target.version().catalog));
  if (fits) return Unit{};
  return Error(ErrorCode::internal, "the empty version of the inputs does not fit the schema");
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

Status Refresh::close_version(const write::RowIds& leaving) {
  std::string suppliers = state_.suppliers.encode();
  if (suppliers.size() > table::MarkCollector::kBytesMax) {
    return Error(ErrorCode::resource_limit, "the graph has been refreshed from too many files")
        .with("limit", table::MarkCollector::kBytesMax)
        .with("remedy", "load files that never change with <mode append>"_refs);
  }
  return write_on_source([&](const table::Image& image) -> Result<table::BuiltChanges> {
    BRAID_ASSIGN(table::BuiltChanges built, remove_rows(store_, image, leaving));
    built.marks = {{.kind = table::MarkKind::kSupplied, .detail = suppliers}};
    return built;
  });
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

Status Refresh::keep_loads(std::string_view branch, Position horizon) {
  BRAID_ASSIGN(history::CommitView target, head_of(branch));
  BRAID_ASSIGN(const SourceVersions versions, source_versions(store_, target));
  BRAID_ASSIGN(BasePlan pending, plan_base(store_, target, versions));
  BRAID_ASSIGN(write::SupplyState known,
               state_of_base(history::AncestryIndex(store_, *target.root), versions, pending,
                             /*with_claims=*/false));
  // After a merge of refreshes, the last version would be rebuilt from commits that expire.
  const bool is_rebuilt = !pending.changes.empty();
  std::optional<PastLoad> last;
  for (AdoptedLoad& each : enter_loads(store_, std::move(pending.loads), known.suppliers)) {
    // The commit before a load is needed too, unless only loads have written it.
    const Position at = each.load.commit.position;
    const bool expires = at < horizon || (at == horizon && !each.load.follows_only_loads);
    if (expires && is_of_tables(each.load)) last = std::move(each.load);
  }
  if (!last && !is_rebuilt) return Unit{};
  Result<history::CommitView> loaded =
      is_rebuilt ? target : history::view_of(store_, *target.root, last->commit);
  if (!loaded) return is_expired(loaded.error()) ? Status(Unit{}) : loaded.error();
  // The mark belongs to the load's commit, so that the branches that began after it have it too.
  if (is_rebuilt || last->is_own) target = {target.root, loaded->branch, loaded->image};
  const history::Lineage lineage = history::lineage_of(target.branch);
  BRAID_TRY(restore_base(target));
  BRAID_TRY(close_base());
  if (!before_ || lineage.empty()) return Unit{};
  BRAID_TRY(keep_version(before_, state_.claims));
  const SourceVersion version{*before_,         before_, versions_.to_supersede,
                              base_plan_.lacks, loads_,  adopts_};
  BRAID_ASSIGN(const write::Gateway gateway, writer_.enter(write::Method::load, own_));
  write::MarkWriter marks(store_, *gateway.operator->());
  BRAID_TRY(marks.add({{.kind = table::MarkKind::kRefreshed,
                        .detail = version.encode(),
                        .place = lineage.front()}}));
  return marks.flush();
}

Status Refresh::release() {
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
  if (source == nullptr) return Unit{};
  if (!keeps_any) return write::delete_if_unmoved(gateway, *source, own_);
  // At the head of the source branch, a version that was not applied would outlive any cleanup.
  return after_ && !needed.contains(after_->position) ? move_source_to(before_) : Unit{};
}

}  // namespace braid::merge
