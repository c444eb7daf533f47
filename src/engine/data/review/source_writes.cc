// SPDX-License-Identifier: Apache-2.0
// review::update(), discard() and join(), which commit to the source of a proposal.
#include <array>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "base/util/coding.h"
#include "base/value/fields.h"
#include "engine/core/handles.h"
#include "engine/core/merges.h"
#include "engine/core/row_resolver.h"
#include "engine/data/review/request_access.h"
#include "storage/schema/evolution.h"
#include "txn/domain/review/review_domain.h"
#include "txn/merge/discard.h"
#include "txn/merge/join.h"

namespace braid::review {
namespace {

DomainRequest carry_verdicts(std::uint64_t number, const history::CommitView& source) {
  return {kDomain, "update", std::string(domain::kRequestScope),
          columnar::make_fields(
              {{"request", number},
               {"head", domain::commit_argument(history::info_of(source.branch).commit)}})};
}

/// A merge::RequestPlanner.
struct RequestUpdate {
  std::uint64_t number;
  std::optional<CommitId> expected;
  MergeStrategy strategy;

  Result<merge::MergePlan> operator()(const history::Store& store,
                                      const history::CommitView& source,
                                      const merge::PlanContext& context) const {
    const manifest::Root& root = *source.root;
    BRAID_ASSIGN(auto stored, domain::read_request(engine::review_entries(root), number));
    BRAID_ASSIGN(const auto present, engine::present_request(store, root, std::move(stored)));
    const Request& request = present.request;
    if (const auto blocker = domain::state_blocker(request, expected))
      return domain::refusal_of(request, *blocker);
    BRAID_ASSIGN(merge::MergePlan plan, merge::plan_requested_merge(store, source, request.target,
                                                                    false, context, strategy));
    if (!plan.commit || !plan.commit->merge) return plan;
    plan.commit->inherits_schema =
        request.target == manifest::kMainBranch && plan.commit->catalog != nullptr &&
        schema::list_changes(root.catalogs->schema_at(present.base_catalog), source.image.schema())
            .empty() &&
        schema::list_changes(root.catalogs->schema_at(plan.commit->merge->fork.catalog),
                             plan.commit->catalog->schema())
            .empty();
    // With several bases, no diff has shown a reviewer all the changes.
    if (!plan.result.conflicts.empty() || present.has_several_bases) return plan;
    plan.commit->operations.push_back(carry_verdicts(number, source));
    return plan;
  }
};

std::string identity_of_discard(const Discard& what) {
  base::ByteWriter out;
  out.raw("discard");
  out.bytes(what.target);
  out.varint(what.rows.size());
  for (const RowName& row : what.rows) {
    out.u8(row.is_edge ? 1 : 0);
    out.bytes(row.type);
    out.bytes(row.id);
  }
  for (const std::string& property : what.properties) out.bytes(property);
  return std::move(out).take();
}

std::string identity_of_join(const Join& what) {
  Discard named{.rows = {}, .target = what.target};
  for (const RowPair& pair : what.pairs) {
    named.rows.push_back(pair.row);
    named.properties.push_back(pair.target_id);
  }
  return (what.all_edges ? "join edges" : "join") + identity_of_discard(named);
}

// The merge base has the rows that the branch has deleted.
Result<merge::MergePlan> plan_named_discard(const history::Store& store,
                                            const history::CommitView& source, Discard what) {
  std::vector<std::string> warnings;
  if (source.image.schema().is_schemaless() && !what.rows.empty()) {
    BRAID_ASSIGN(const auto* const target, history::find_branch(*source.root, what.target));
    BRAID_ASSIGN(const history::Revision commit,
                 history::merge_base(store, target->head, source.branch.head));
    BRAID_ASSIGN(const history::CommitView base, history::view_of(store, *source.root, commit));
    for (RowName& row : what.rows) {
      BRAID_ASSIGN(const engine::FoundRow found,
                   engine::resolve_row(store, std::array{&source.image, &base.image}, row));
      engine::warn_of_label(row, found, warnings);
      row.id = found.id;
    }
  }
  BRAID_ASSIGN(merge::MergePlan plan, merge::plan_discard(store, source, what));
  plan.result.warnings = std::move(warnings);
  return plan;
}

Result<merge::MergePlan> plan_named_join(const history::Store& store,
                                         const history::CommitView& source, Join what) {
  std::vector<std::string> warnings;
  const auto resolve = [&](const table::Image& image, const RowName& row) -> Result<std::string> {
    BRAID_ASSIGN(const engine::FoundRow found, engine::resolve_row(store, std::array{&image}, row));
    engine::warn_of_label(row, found, warnings);
    return found.id;
  };
  if (source.image.schema().is_schemaless() && !what.pairs.empty()) {
    BRAID_ASSIGN(const auto* const target, history::find_branch(*source.root, what.target));
    const table::Image theirs = history::image_of(store, source.root, *target);
    for (auto& [row, target_id, subject] : what.pairs) {
      BRAID_ASSIGN(row.id, resolve(source.image, row));
      BRAID_ASSIGN(target_id, resolve(theirs, {row.type, target_id, row.is_edge}));
    }
  }
  BRAID_ASSIGN(merge::MergePlan plan, merge::plan_join(store, source, what));
  plan.result.warnings = std::move(warnings);
  return plan;
}

// With a key, the reviewed rows would have merged in the same way.
Result<merge::MergePlan> plan_join_with_verdicts(const history::Store& store,
                                                 const history::CommitView& source,
                                                 const Join& what) {
  BRAID_ASSIGN(merge::MergePlan plan, plan_named_join(store, source, what));
  if (!plan.commit || plan.commit->joined.empty() || what.all_edges || !what.pairs.empty())
    return plan;
  const std::string key = domain::open_request_key(source.branch.incarnation,
                                                   source.root->branch(what.target)->incarnation);
  BRAID_ASSIGN(const auto number,
               domain::read_request_number(engine::review_entries(*source.root), key));
  if (number != 0) plan.commit->operations.push_back(carry_verdicts(number, source));
  return plan;
}

}  // namespace

Result<MergeResult> update(Graph& graph, std::uint64_t number,
                           const std::optional<CommitId>& commit, const MergeOptions& options) {
  const Graph bulk = engine::Handles::for_bulk_work(graph);
  const engine::Permit permit(bulk);
  const auto work = [&](engine::GraphCore& core) -> Result<MergeResult> {
    BRAID_ASSIGN(const auto root, core.root());
    BRAID_ASSIGN(const auto request, engine::readable_request(permit, *root, number));
    BRAID_TRY(permit.check(need::change(request.source, "merge")));
    if (options.strategy > MergeStrategy::kTheirs || options.delete_source || options.if_source) {
      return Error(ErrorCode::bad_request,
                   "an update takes only the strategies fail, ours and theirs, and no options "
                   "about its source");
    }
    MergeOptions own = *permit.options(options);
    own.branch = request.source;
    if (own.purpose.empty())
      own.purpose = fmt::format("Update request {} from {}", number, request.target);
    const std::string identity =
        fmt::format("update {} {}", number, commit ? commit->to_string() : "");
    const auto land = [&](const write::Writer& writer, merge::RevisionLock& lock) {
      return merge::commit_planned(writer, lock, identity, own,
                                   RequestUpdate{number, commit, own.strategy});
    };
    return engine::run_merge(core, request.source, engine::MergeWork(land));
  };
  return permit.run({need::all_rows(), need::any_branch()}, work);
}

Result<MergeResult> discard(Graph& graph, const Discard& what, const WriteOptions& options) {
  const Graph bulk = engine::Handles::for_bulk_work(graph);
  const engine::Permit permit(bulk);
  const auto plan = [&](const history::Store& store, const history::CommitView& source,
                        const merge::PlanContext&) {
    return plan_named_discard(store, source, what);
  };
  const auto land = [&](const write::Writer& writer, merge::RevisionLock& lock) {
    return merge::commit_planned(writer, lock, identity_of_discard(what),
                                 MergeOptions{*permit.options(options)}, plan,
                                 write::Method::revert);
  };
  return permit.run({need::all_rows(), need::change(options.branch, "revert"),
                     need::read(options.branch), need::read(what.target)},
                    [&](engine::GraphCore& core) {
                      return engine::run_merge(core, options.branch, engine::MergeWork(land));
                    });
}

Result<MergeResult> join(Graph& graph, const Join& what, const WriteOptions& options) {
  const Graph bulk = engine::Handles::for_bulk_work(graph);
  const engine::Permit permit(bulk);
  const auto plan = [&](const history::Store& store, const history::CommitView& source,
                        const merge::PlanContext&) {
    return plan_join_with_verdicts(store, source, what);
  };
  const auto land = [&](const write::Writer& writer, merge::RevisionLock& lock) {
    return merge::commit_planned(writer, lock, identity_of_join(what),
                                 MergeOptions{*permit.options(options)}, plan, write::Method::join);
  };
  const auto work = [&](engine::GraphCore& core) -> Result<MergeResult> {
    if (!what.dry_run) return engine::run_merge(core, options.branch, engine::MergeWork(land));
    BRAID_ASSIGN(auto root, core.root());
    const history::Store store = history::with_budget(core.store(), permit.caller().get());
    BRAID_ASSIGN(const auto source, merge::head_view(store, std::move(root), options.branch));
    BRAID_ASSIGN(merge::MergePlan made, plan_named_join(store, source, what));
    return std::move(made.result);
  };
  return permit.run({need::all_rows(), need::change(options.branch, "join").only_if(!what.dry_run),
                     need::read(options.branch), need::read(what.target)},
                    work);
}

}  // namespace braid::review
