// SPDX-License-Identifier: Apache-2.0
#include "engine/data/review/request_blockers.h"

#include <algorithm>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "base/value/fields.h"
#include "engine/data/review/checks.h"
#include "storage/schema/evolution.h"
#include "txn/domain/review/review_domain.h"
#include "txn/domain/work/item_store.h"
#include "txn/domain/work/work_requests.h"
#include "txn/merge/brought_writes.h"
#include "txn/merge/bulk_writer.h"
#include "txn/revise/request_holds.h"

namespace braid::review {
namespace {

/// Whether the target has renamed a type that the merge changes, or one of its properties.
Result<bool> changes_renamed_type(const engine::PresentRequest& present,
                                  const history::CommitView& target, const merge::MergePlan& plan) {
  if (!plan.commit || present.base_catalog == target.branch.catalog) return false;
  auto renames = schema::list_changes(target.root->catalogs->schema_at(present.base_catalog),
                                      target.image.schema());
  std::erase_if(renames, [](const auto& each) { return each.kind != SchemaChange::Kind::kRename; });
  if (renames.empty()) return false;
  std::vector<TypeChange> totals = plan.result.changes;
  if (totals.empty() && plan.commit->bulk != nullptr) {  // it would count them while it commits
    BRAID_ASSIGN(totals, merge::count_merge(*plan.commit->bulk));
  }
  return std::ranges::any_of(renames, [&](const SchemaChange& rename) {
    const auto alters_it = [&](const SchemaChange& each) {
      return each.type == rename.type || each.before == rename.type;
    };
    return std::ranges::count(totals, rename.type, &TypeChange::type) > 0 ||
           std::ranges::any_of(plan.result.schema, alters_it);
  });
}

Blocker failed_check(const CheckResult& result) {
  if (!result.was_run()) {
    return {"checks",
            fmt::format("the check \"{}\" was not run, because row rules apply", result.name),
            "have an actor that may see all rows check or merge the request"};
  }
  if (result.error) {
    return {"checks",
            fmt::format("the check \"{}\" could not run: {}", result.name, result.error->message()),
            "correct the source branch, or have an administrator correct the check"};
  }
  return {"checks", fmt::format("the check \"{}\" returned rows", result.name),
          "correct them on the source branch; \"<@request check>\" lists them"_refs};
}

/// The plan of a source that has only idle writes has no source commit, but it has their marks.
bool has_nothing_to_merge(const merge::PlannedCommit& planned, const Request& request) {
  return !planned.merge && (planned.marks.empty() || !request.commit);
}

/// A condition must have seen every objection. A person's decision lifts those to purposes.
Status add_objection_arguments(const history::Store& store, const manifest::Root& root,
                               const domain::StoredRequest& request, std::string_view allowed_by,
                               Value::Object& arguments) {
  if (!allowed_by.empty() && allowed_by != kApprovals) {
    BRAID_ASSIGN(const std::uint64_t count, domain::objection_count(engine::review_entries(root)));
    columnar::append_field(arguments, domain::kObjectionsArgument, count);
    return Unit{};
  }
  const bool has_approval = std::ranges::any_of(request.reviews, [](const Review& each) {
    return each.counts && each.verdict == Verdict::kApprove;
  });
  BRAID_ASSIGN(std::string keys, merge::lifted_purposes(store, root, request, has_approval));
  if (!keys.empty())
    columnar::append_field(arguments, domain::kLiftedArgument, Blob{std::move(keys)});
  return Unit{};
}

}  // namespace

Result<engine::CheckRun> run_on_request(engine::GraphCore& core,
                                        const engine::CallerPointer& caller,
                                        const history::CommitView& target,
                                        const domain::StoredRequest& request,
                                        merge::PlannedCommit& planned,
                                        std::span<const Check> checks, bool warns) {
  if (planned.merge) return engine::run_checks(core, caller, target, planned, checks, warns);
  // The queries see a merge of the source's head, which the target has already.
  const manifest::Branch& source = *target.root->branch(request.source_branch);
  planned.merge = commit::MergeSource{source, source.head, {}};
  Result<engine::CheckRun> run = engine::run_checks(core, caller, target, planned, checks, warns);
  planned.merge.reset();
  return run;
}

Result<std::vector<Blocker>> blockers_before_plan(const history::Store& store,
                                                  const manifest::Root& root,
                                                  const engine::PresentRequest& present) {
  std::vector<Blocker> blockers = domain::review_blockers(present.request);
  if (present.has_several_bases) {
    blockers.push_back({"merge_bases",
                        "the branches have several merge bases, so no diff shows all the changes",
                        kMergeTargetFirst});
  }
  if (!present.protection || present.protection->conditions.empty()) return blockers;
  BRAID_ASSIGN(const std::uint64_t holder, merge::holder_of_rows(store, root, present.request));
  if (holder != 0) blockers.push_back(merge::held_blocker(holder));
  return blockers;
}

Result<bool> assess_plan(const engine::Permit& permit, engine::GraphCore& core,
                         const history::CommitView& target, const engine::PresentRequest& present,
                         merge::MergePlan& plan, bool warns, Readiness& out) {
  BRAID_ASSIGN(const bool is_renamed, changes_renamed_type(present, target, plan));
  if (is_renamed) {
    out.blockers.push_back(
        {"renamed", "the target has renamed a type or property, so the diff shows old names",
         kMergeTargetFirst});
  }
  if (!plan.commit) {
    out.blockers.push_back(
        {"conflicts", "the source conflicts with the target",
         std::ranges::any_of(plan.result.conflicts, &MergeConflict::can_join)
             ? "run \"<@branch join>\" on the source to keep the rows of both sides"_refs
             : kMergeTargetFirst});
  } else if (has_nothing_to_merge(*plan.commit, present.request)) {
    out.blockers.push_back({"no_changes", "the target already has every commit of the source",
                            "commit to the source, or close the request"});
  } else if (present.protection && !present.protection->checks.empty()) {
    BRAID_ASSIGN(engine::CheckRun run,
                 run_on_request(core, permit.caller(), target, present.request, *plan.commit,
                                present.protection->checks, warns));
    out.checks = std::move(run.results);
    for (const CheckResult& result : out.checks) {
      if (!result.passed()) out.blockers.push_back(failed_check(result));
    }
    return run.is_repeatable;
  }
  return true;
}

Result<std::optional<std::uint64_t>> attempts_left(const manifest::Root& root,
                                                   const domain::StoredRequest& request) {
  if (!request.item) return std::optional<std::uint64_t>();
  const commit::DomainView entries(root.view(), work::kDomain, root.position);
  const Result<work::StoredItem> item =
      work::ItemStore(entries, request.item->tenant).find(request.item->id);
  if (!item && item.error().code() != ErrorCode::not_found) return item.error();
  if (!item || !work::awaits_merge(*item, request.item->epoch))
    return std::optional<std::uint64_t>();
  return std::optional(item->max_attempts - std::min(item->attempt, item->max_attempts));
}

Status add_merge_operations(const history::Store& store, const history::CommitView& target,
                            const engine::PresentRequest& present, std::string_view allowed_by,
                            merge::PlannedCommit& planned) {
  const domain::StoredRequest& request = present.request;
  std::string approvers;
  for (const Review& each : request.reviews) approvers += each.counts ? each.by.principal : "";
  Value::Object arguments = columnar::make_fields(
      {{"checked", domain::commit_argument(history::info_of(target.branch).commit)},
       {"protection", domain::protection_digest(present.protection)},
       {"approvers", approvers},
       {"allowed_by", std::string(allowed_by)}});
  if (!planned.merge) {
    columnar::append_field(arguments, "idle_head", domain::commit_argument(request.commit));
    columnar::append_field(arguments, "idle_base", domain::commit_argument(request.base));
  }
  BRAID_TRY(add_objection_arguments(store, *target.root, request, allowed_by, arguments));
  planned.operations.push_back(
      domain::request_operation("merge", request.number, std::move(arguments)));
  BRAID_ASSIGN(const auto attempts, attempts_left(*target.root, request));
  if (const auto& item = request.item; item && attempts)
    planned.operations.push_back(
        work::settle_request({item->id, item->epoch}, {.reason = "merged"}, item->tenant));
  return Unit{};
}

}  // namespace braid::review
