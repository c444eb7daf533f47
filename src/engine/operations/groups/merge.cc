// SPDX-License-Identifier: Apache-2.0
// Operations: branch merge, merge-base, conflicts, resolve, abort; revert, cherry-pick.
#include "engine/operations/groups/merge.h"

#include <algorithm>

#include <fmt/format.h>

#include "base/value/fields.h"
#include "engine/operations/call.h"
#include "engine/operations/changes.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/groups/branch.h"
#include "engine/operations/progress_meter.h"
#include "engine/operations/reports.h"
#include "engine/operations/table.h"
#include "engine/operations/text/text.h"
#include "engine/operations/words.h"
#include "engine/statements/branch_statement.h"
#include "formats/json/json.h"

namespace braid::ops::merge_group {
namespace {

using columnar::make_fields;
using Outcome = MergeResult::Outcome;

constexpr Field kSource = argument_field("source", "The branch, tag or commit to merge");
constexpr Field kRevision = argument_field("commit", "The commit").revision();
/// --branch is accepted as by every other operation, and the shell supplies it.
constexpr Field kTarget[] = {
    kInto,
    {.name = kBranch.name, .placeholder = "BRANCH", .help = "The target if <into> is absent"_refs}};
constexpr Field kStrategy{.name = "strategy",
                          .placeholder = "STRATEGY",
                          .help = "On conflicts: fail, ours (the target wins), theirs or manual",
                          .default_value = "fail",
                          .choices = std::span(kStrategyNames).first(4)};
constexpr Field kDryRun = flag_field("dry_run", "Show the result without writing");
constexpr Field kIfSource{.name = "if_source",
                          .placeholder = "COMMIT",
                          .help = "Merge only if the source is at this commit",
                          .check = check_commit};
constexpr Field kConflict =
    argument_field("conflict", "The conflict id, from <@branch conflicts>"_refs);
constexpr Field kOurs = flag_field("ours", "Keep what the target has");
constexpr Field kTheirs = flag_field("theirs", "Take what the source has");
constexpr Field kValue{.name = "value",
                       .type = FieldType::kJson,
                       .placeholder = "JSON",
                       .help = "Set the property to this value instead"};

MergeOptions merge_options(const Arguments& arguments) {
  MergeOptions how{write_options_of(arguments)};
  if (arguments.has(kInto)) how.branch = arguments.text(kInto);
  how.strategy = enum_named<MergeStrategy>(kStrategyNames, arguments.text(kStrategy));
  how.delete_source = arguments.has(kDeleteBranch);
  if (const auto commit = Ulid::parse(arguments.text(kIfSource))) how.if_source = CommitId{*commit};
  return how;
}

std::uint64_t unresolved_count(const MergeResult& result) {
  return static_cast<std::uint64_t>(std::ranges::count_if(
      result.conflicts, [](const MergeConflict& conflict) { return !conflict.resolution; }));
}

/// Replies with `object` followed by the result.
Status reply_result(Call& call, Value::Object object, const MergeResult& result) {
  const bool is_json = wants_json(call.arguments());
  append_fields(object, make_fields({{"base", commit_value(result.base)},
                                     {"source", commit_value(result.source)}}));
  if (is_json) {
    append_fields(
        object,
        make_fields({{"source_deleted", result.source_deleted},
                     {"changes", changes_value(result.changes)},
                     {"schema", schema_changes_value(result.schema)},
                     {"conflicts", conflicts_value(result.conflicts, call.keeps_types())}}));
    append_combined(object, result, call.keeps_types());
  } else {
    if (result.source_deleted) append_field(object, "source_deleted", true);
    if (!result.changes.empty()) append_field(object, "changes", changes_text(result.changes));
  }
  if (result.receipt) append_fields(object, receipt_object(*result.receipt));
  BRAID_TRY(result.receipt && result.receipt->commit ? call.reply_committed(object)
                                                     : call.reply(object));
  if (is_json) return Unit{};
  return call.reply_bytes(schema_changes_text(result.schema) + combined_text(result) +
                          conflicts_text(result.conflicts));
}

Status run_merge(Call& call) {
  constexpr std::string_view kChoose =
      "merge with <strategy ours> or <= theirs>, or with <strategy manual> to decide one by "
      "one"_refs;
  constexpr std::string_view kResolve =
      "run \"<@branch resolve>\" for each conflict and then repeat the merge, or run \"<@branch "
      "abort>\""_refs;
  const Arguments& arguments = call.arguments();
  const std::string source = arguments.text(kSource);
  const MergeOptions how = merge_options(arguments);
  if (arguments.has(kDryRun)) {
    BRAID_ASSIGN(const Graph graph, call.open_for_reading());
    const auto work = [&](const MergeOptions& own) { return graph.plan_merge(source, own); };
    BRAID_ASSIGN(const MergeResult plan, ProgressMeter(call).run(how, work));
    return reply_outcome(call, plan, kChoose);
  }
  return call.write_graph([&](Graph& graph) -> Status {
    const auto work = [&](const MergeOptions& own) { return graph.merge(source, own); };
    BRAID_ASSIGN(const MergeResult result, ProgressMeter(call).run(how, work));
    const bool is_pending =
        result.outcome == Outcome::kConflicts &&
        (how.strategy == MergeStrategy::kManual || graph.pending_merge(how.branch).ok());
    return reply_outcome(call, result, is_pending ? kResolve : kChoose);
  });
}

Status run_merge_base(Call& call) {
  BRAID_ASSIGN(const Graph graph, call.open_for_reading());
  BRAID_ASSIGN(const branch_group::MergeBase found,
               branch_group::find_merge_base(graph, call.arguments().text(kSource),
                                             merge_options(call.arguments()).branch));
  return call.reply(make_fields({{"base", commit_value(found.base)},
                                 {"source", commit_value(found.source)},
                                 {"target", commit_value(found.target)}}));
}

Status run_conflicts(Call& call) {
  BRAID_ASSIGN(const Graph graph, call.open_for_reading());
  BRAID_ASSIGN(const PendingMerge pending,
               graph.pending_merge(merge_options(call.arguments()).branch));
  return reply_result(
      call,
      make_fields({{"merging", pending.source}, {"unresolved", unresolved_count(pending.plan)}}),
      pending.plan);
}

std::string check_resolve(const Arguments& arguments) {
  const bool given[] = {arguments.has(kOurs), arguments.has(kTheirs), arguments.has(kValue)};
  if (std::ranges::count(given, true) == 1) return {};
  return "specify one of <ours>, <theirs> and <value JSON>"_refs;
}

Result<ConflictResolution> resolution_of(const Arguments& arguments) {
  using Choice = ConflictResolution::Choice;
  const std::string conflict = arguments.text(kConflict);
  if (!arguments.has(kValue)) {
    return ConflictResolution{conflict, arguments.has(kOurs) ? Choice::kOurs : Choice::kTheirs};
  }
  if (const Value* const typed = arguments.value(kValue))
    return ConflictResolution{conflict, Choice::kValue, *typed};
  const auto parsed =
      json::parse_parameters(fmt::format(R"({{"value":{}}})", arguments.text(kValue)));
  if (parsed && parsed->size() == 1) {
    return ConflictResolution{conflict, Choice::kValue, parsed->begin()->second};
  }
  return Error(ErrorCode::bad_request, "<value> is not valid JSON"_refs)
      .with("remedy", "put a string in double quotes: <value '\"text\"'>"_refs);
}

Status run_resolve(Call& call) {
  BRAID_ASSIGN(const ConflictResolution resolution, resolution_of(call.arguments()));
  return call.write_graph([&](Graph& graph) -> Status {
    BRAID_ASSIGN(const PendingMerge pending,
                 graph.resolve_conflicts({resolution}, merge_options(call.arguments())));
    const std::uint64_t left = unresolved_count(pending.plan);
    BRAID_TRY(call.reply_committed(
        make_fields({{"resolved", resolution.conflict}, {"unresolved", left}})));
    if (left == 0) {
      call.note(fmt::format("all conflicts are resolved; merge {} again to commit",
                            printable(pending.source)));
    }
    return Unit{};
  });
}

Status run_abort(Call& call) {
  const MergeOptions how = merge_options(call.arguments());
  return call.write_graph([&](Graph& graph) -> Status {
    BRAID_TRY(graph.abort_merge(how));
    return call.reply_committed(make_fields({{"branch", how.branch}, {"aborted", true}}));
  });
}

using CommitMethod = Result<MergeResult> (Graph::*)(std::string_view, const MergeOptions&);

Status apply_commit(Call& call, CommitMethod method) {
  const Arguments& arguments = call.arguments();
  return call.write_graph([&](Graph& graph) -> Status {
    const auto work = [&](const MergeOptions& own) {
      return (graph.*method)(arguments.text(kRevision), own);
    };
    BRAID_ASSIGN(const MergeResult result, ProgressMeter(call).run(merge_options(arguments), work));
    return reply_outcome(call, result,
                         "repeat the <=|command> with <strategy ours> or <= theirs>"_refs);
  });
}

Status run_revert(Call& call) { return apply_commit(call, &Graph::revert); }
Status run_cherry_pick(Call& call) { return apply_commit(call, &Graph::cherry_pick); }

}  // namespace

Status reply_outcome(Call& call, const MergeResult& result, std::string_view remedy) {
  Value::Object head = make_fields({{"outcome", engine::merge_outcome_name(result.outcome)}});
  if (call.arguments().has(kDryRun)) append_field(head, "dry_run", true);
  BRAID_TRY(reply_result(call, std::move(head), result));
  if (result.outcome != Outcome::kConflicts) return Unit{};
  BRAID_TRY(call.flush());
  const auto needs_join = [](const MergeConflict& each) {
    return each.can_join && !each.resolution;
  };
  if (std::ranges::any_of(result.conflicts, needs_join))
    remedy = "run \"<@branch join>\" on the source first; a strategy deletes one side's rows"_refs;
  const std::uint64_t count = unresolved_count(result);
  return Error(ErrorCode::merge_conflicts,
               fmt::format("{} unresolved conflict{}; the branch is unchanged", count,
                           count == 1 ? "" : "s"))
      .with("remedy", std::string(remedy));
}

void declare(Operations& table) {
  using enum Action;
  table.push_back({.name = "branch merge",
                   .summary = "Merge a branch into another",
                   .examples = {"braid branch merge shop.braid trial --dry-run",
                                "braid branch merge shop.braid trial --into main --delete-branch"},
                   .fields = fields(kGraph, kSource, kTarget, kStrategy, kDryRun, kDeleteBranch,
                                    kIfSource, kIfCommit, kIfVersion, kFence, kWriteFields),
                   .access = {{kBranchMerge, kRead, kSchemaApply, kBranchDelete},
                              {"merge", "delete_branch", "apply_schema"}},
                   .run = run_merge,
                   .has_property_values = true});
  table.push_back({.name = "branch merge-base",
                   .summary = "Print the newest common ancestor of a revision and a branch",
                   .examples = {"braid branch merge-base shop.braid trial"},
                   .fields = fields(kGraph, kSource, kTarget),
                   .access = reads_graph(),
                   .run = run_merge_base});
  table.push_back({.name = "branch conflicts",
                   .summary = "List the conflicts of a pending manual merge",
                   .examples = {"braid branch conflicts shop.braid"},
                   .fields = fields(kGraph, kTarget),
                   .access = reads_graph(),
                   .run = run_conflicts,
                   .has_property_values = true});
  table.push_back({.name = "branch resolve",
                   .summary = "Resolve one conflict of a pending manual merge",
                   .examples = {"braid branch resolve shop.braid 3fa85f64d717 --theirs",
                                "braid branch resolve shop.braid 3fa85f64d717 --value 42"},
                   .fields = fields(kGraph, kConflict, kOurs, kTheirs, kValue, kTarget, kFence,
                                    kActor, kPurpose, kLockFields),
                   .access = {{kBranchMerge, kRead}, {"resolve_conflicts"}},
                   .check = check_resolve,
                   .run = run_resolve,
                   .has_property_values = true});
  table.push_back({.name = "branch abort",
                   .summary = "Discard a pending manual merge",
                   .examples = {"braid branch abort shop.braid"},
                   .fields = fields(kGraph, kTarget, kFence, kActor, kPurpose, kLockFields),
                   .access = {{kBranchMerge, kRead}, {"abort_merge"}},
                   .run = run_abort});
  table.push_back(
      {.name = "revert",
       .summary = "Undo a commit with a new commit",
       .examples = {"braid revert shop.braid HEAD"},
       .fields = fields(kGraph, kRevision, kAutomaticStrategy, kBranchWriteFields, kWriteFields),
       .access = {{kChange, kRead, kSchemaApply}, {"revert", "apply_schema"}},
       .run = run_revert,
       .has_property_values = true});
  table.push_back(
      {.name = "cherry-pick",
       .summary = "Apply the changes of one commit to a branch",
       .examples = {"braid cherry-pick shop.braid trial~1"},
       .fields = fields(kGraph, kRevision, kAutomaticStrategy, kBranchWriteFields, kWriteFields),
       .access = {{kChange, kRead, kSchemaApply}, {"cherry_pick", "apply_schema"}},
       .run = run_cherry_pick,
       .has_property_values = true});
}

}  // namespace braid::ops::merge_group
