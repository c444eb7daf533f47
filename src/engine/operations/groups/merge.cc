// SPDX-License-Identifier: Apache-2.0
// Operations: branch merge, merge-base, conflicts, resolve, abort; revert, cherry-pick.
#include "engine/operations/groups/merge.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/value/fields.h"
#include "braid/review.h"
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
constexpr Field kReverted{
    .name = kRevision.name,
    .help = "The commit to undo; a merge stands for the commits that it brought in",
    .is_positional = true,
    .is_revision = true};
constexpr Field kUndoneActor{.name = "actor",
                             .placeholder = "NAME",
                             .help = "Undo the commits of this actor instead",
                             .needs = "since"};
constexpr Field kSince{
    .name = "since",
    .placeholder = "REVISION",
    .help = "With <actor> or <purpose>, undo only the commits after this version"_refs,
    .excludes = kReverted.name,
    .is_revision = true};
constexpr Field kTo{.name = "to",
                    .placeholder = "REVISION",
                    .help = "Return to the rows and schema of this version instead",
                    .excludes = kReverted.name,
                    .is_revision = true};
constexpr Field kAsRequest{.name = "request",
                           .type = FieldType::kFlag,
                           .help = "Revert on a new branch, and open a merge request for it",
                           .excludes = "dry_run"};
/// --branch is accepted as by every other operation, and the shell supplies it.
constexpr Field kTarget[] = {
    kInto,
    {.name = kBranch.name, .placeholder = "BRANCH", .help = "The target if <into> is absent"_refs}};
constexpr Field kStrategy{.name = "strategy",
                          .placeholder = "STRATEGY",
                          .help = "On conflicts: fail, ours (the target wins), theirs or manual",
                          .default_value = "fail",
                          .choices = std::span(kStrategyNames).first(4)};
constexpr Field kReplayStrategy =
    kStrategy.with_help("On conflicts: fail, ours (the branch wins), theirs or manual");
constexpr Field kDryRun = flag_field("dry_run", "Show the result without writing");
constexpr Field kIfSource{.name = "if_source",
                          .placeholder = "COMMIT",
                          .help = "Merge only if the source is at this commit",
                          .check = check_commit};
constexpr Field kConflict =
    argument_field("conflict", "The conflict id, from <@branch conflicts>"_refs);
constexpr Field kOurs = flag_field("ours", "Keep what the target has");
constexpr Field kTheirs = flag_field("theirs", "Take what the source has");
constexpr Field kBoth =
    flag_field("both", "Keep the work of both sides, if the conflict allows it");
constexpr Field kValue{.name = "value",
                       .type = FieldType::kJson,
                       .placeholder = "JSON",
                       .help = "Set the property to this value instead"};

MergeOptions merge_options(const Arguments& arguments) {
  MergeOptions how{write_options_of(arguments)};
  if (arguments.has(kInto)) how.branch = arguments.text(kInto);
  how.strategy = enum_named<MergeStrategy>(kStrategyNames, arguments.text(kStrategy));
  how.delete_source = arguments.has(kDeleteBranch);
  how.keep_both = arguments.has(kKeepBoth);
  if (const auto commit = Ulid::parse(arguments.text(kIfSource))) how.if_source = CommitId{*commit};
  return how;
}

std::uint64_t unresolved_count(const MergeResult& result) {
  return static_cast<std::uint64_t>(std::ranges::count_if(
      result.conflicts, [](const MergeConflict& conflict) { return !conflict.resolution; }));
}

Value::Object built_on_object(const BuiltOn& work) {
  Value::List commits;
  for (const CommitId& commit : work.commits) commits.emplace_back(commit.to_string());
  Value::List relied;
  for (const CommitId& commit : work.relied) relied.emplace_back(commit.to_string());
  return make_fields({{"actors", Value::List(work.actors.begin(), work.actors.end())},
                      {"commits", std::move(commits)},
                      {"commit_count", work.commit_count},
                      {"relied", std::move(relied)},
                      {"branches", Value::List(work.branches.begin(), work.branches.end())}});
}

std::string built_on_text(const MergeResult& result) {
  constexpr std::size_t kCommitsShown = 5;
  if (!result.undo) return {};
  const BuiltOn& work = result.undo->built_on;
  std::vector<std::string> lines;
  if (work.commit_count > 0) {
    lines.push_back(fmt::format("  {} commit{} by {}", work.commit_count,
                                work.commit_count == 1 ? "" : "s", fmt::join(work.actors, ", ")));
  }
  for (std::size_t i = 0; i < std::min(work.commits.size(), kCommitsShown); ++i)
    lines.push_back("    " + work.commits[i].to_string());
  if (work.commit_count > kCommitsShown) lines.emplace_back("    ...");
  if (!work.relied.empty())
    lines.emplace_back("  these have read something that the revert changes:");
  for (const CommitId& commit : work.relied) lines.push_back("    " + commit.to_string());
  if (!work.branches.empty())
    lines.push_back(fmt::format("  open branches: {}", fmt::join(work.branches, ", ")));
  std::string out = lines.empty() ? "" : "built on the undone work:\n";
  for (const std::string& line : lines) out += printable(line) + '\n';
  return out;
}

constexpr std::string_view kResolveMerge =
    "run \"<@branch resolve>\" for each conflict and then repeat the merge, or run "
    "\"<@branch abort>\""_refs;

Status run_merge(Call& call) {
  constexpr std::string_view kChoose =
      "merge with <strategy ours> or <= theirs>, or with <strategy manual> to decide one by "
      "one"_refs;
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
    return reply_outcome(call, result, is_pending ? kResolveMerge : kChoose);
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

std::string operation_of(const PendingMerge& pending) {
  if (pending.undo) return "revert";
  if (pending.is_refresh) return "refresh";
  return pending.is_cherry_pick ? "cherry-pick" : "merge";
}

Status run_conflicts(Call& call) {
  BRAID_ASSIGN(const Graph graph, call.open_for_reading());
  BRAID_ASSIGN(const PendingMerge pending,
               graph.pending_merge(merge_options(call.arguments()).branch));
  Value::Object head =
      make_fields({{"merging", pending.source}, {"unresolved", unresolved_count(pending.plan)}});
  if (operation_of(pending) != "merge") append_field(head, "operation", operation_of(pending));
  if (pending.undo && !pending.undo->actor.empty())
    append_field(head, "actor", pending.undo->actor);
  return reply_result(call, std::move(head), pending.plan);
}

base::MarkedText check_resolve(const Arguments& arguments) {
  const bool given[] = {arguments.has(kOurs), arguments.has(kTheirs), arguments.has(kBoth),
                        arguments.has(kValue)};
  if (std::ranges::count(given, true) == 1) return {};
  return "specify one of <ours>, <theirs>, <both> and <value JSON>"_refs;
}

Result<ConflictResolution> resolution_of(const Arguments& arguments) {
  using Choice = ConflictResolution::Choice;
  const std::string conflict = arguments.text(kConflict);
  if (arguments.has(kBoth)) return ConflictResolution{conflict, Choice::kBoth};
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
    if (left == 0 && operation_of(pending) != "merge") {
      call.note("next_step", fmt::format("all conflicts are resolved; repeat the {} to commit",
                                         operation_of(pending)));
    } else if (left == 0) {
      call.note("next_step", fmt::format("all conflicts are resolved; merge {} again to commit",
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

/// Replies with `head` followed by the result, or fails as reply_outcome() does.
Status reply_with_head(Call& call, Value::Object head, const MergeResult& result,
                       std::string_view remedy) {
  BRAID_TRY(reply_result(call, std::move(head), result));
  if (result.outcome != Outcome::kConflicts) return Unit{};
  BRAID_TRY(call.flush());
  const auto needs_join = [](const MergeConflict& each) {
    return each.can_join && !each.resolution;
  };
  if (std::ranges::any_of(result.conflicts, needs_join))
    remedy = "run \"<@branch join>\" on the source first; a strategy deletes one side's rows"_refs;
  const auto is_stale = [](const MergeConflict& each) {
    return each.kind == MergeConflict::Kind::kStale && !each.resolution;
  };
  if (std::ranges::any_of(result.conflicts, is_stale) && remedy != kResolveMerge) {
    remedy =
        "no strategy decides a stale conflict; do the work again on a new branch, or decide with "
        "\"<@branch merge <strategy manual>>\", or keep both sides with "
        "\"<@branch merge <keep_both>>\""_refs;
  }
  const std::uint64_t count = unresolved_count(result);
  return Error(ErrorCode::merge_conflicts,
               fmt::format("{} unresolved conflict{}; the branch is unchanged", count,
                           count == 1 ? "" : "s"))
      .with("remedy", std::string(remedy));
}

constexpr std::string_view kChooseStrategy =
    "repeat the <=|command> with <strategy ours> or <= theirs>, or with <strategy manual> to "
    "decide one by one"_refs;

/// A revert or cherry-pick. `preview` and `commit` take the graph and the options.
template <class Preview, class Commit>
Status run_replay(Call& call, const Preview& preview, const Commit& commit) {
  constexpr std::string_view kResolve =
      "run \"<@branch resolve>\" for each conflict and then repeat the <=|command>, or run "
      "\"<@branch abort>\""_refs;
  const MergeOptions how = merge_options(call.arguments());
  if (call.arguments().has(kDryRun)) {
    BRAID_ASSIGN(const Graph graph, call.open_for_reading());
    const auto work = [&](const MergeOptions& own) { return preview(graph, own); };
    BRAID_ASSIGN(const MergeResult plan, ProgressMeter(call).run(how, work));
    return reply_outcome(call, plan, kChooseStrategy);
  }
  return call.write_graph([&](Graph& graph) -> Status {
    const auto work = [&](const MergeOptions& own) { return commit(graph, own); };
    BRAID_ASSIGN(const MergeResult result, ProgressMeter(call).run(how, work));
    return reply_outcome(call, result,
                         how.strategy == MergeStrategy::kManual ? kResolve : kChooseStrategy);
  });
}

Status run_cherry_pick(Call& call) {
  const std::string commit = call.arguments().text(kRevision);
  return run_replay(
      call,
      [&](const Graph& graph, const MergeOptions& how) {
        return graph.plan_cherry_pick(commit, how);
      },
      [&](Graph& graph, const MergeOptions& how) { return graph.cherry_pick(commit, how); });
}

base::MarkedText check_revert(const Arguments& arguments) {
  const bool is_by_purpose = !arguments.text(kPurpose).empty() && !arguments.has(kUndoneActor);
  const bool given[] = {arguments.has(kReverted), arguments.has(kSince), arguments.has(kTo)};
  const auto count = std::ranges::count(given, true);
  if (count == 0
          ? is_by_purpose
          : count == 1 && (!arguments.has(kSince) || arguments.has(kUndoneActor) || is_by_purpose))
    return {};
  return "specify one of a commit, <actor NAME> with <since REVISION>, <purpose TEXT>, and "
         "<to REVISION>"_refs;
}

Undo undo_of(const Arguments& arguments) {
  if (arguments.has(kTo)) return {arguments.text(kTo), Undo::Kind::kVersion};
  if (arguments.has(kReverted)) return {arguments.text(kReverted)};
  if (!arguments.has(kUndoneActor))
    return {arguments.text(kSince), Undo::Kind::kPurpose, {}, arguments.text(kPurpose)};
  return {arguments.text(kSince), Undo::Kind::kActor, arguments.text(kUndoneActor)};
}

Status request_revert(Call& call, const Undo& what) {
  return call.write_graph([&](Graph& graph) -> Status {
    review::UndoRequest opened;
    const auto work = [&](const MergeOptions& own) -> Result<MergeResult> {
      BRAID_ASSIGN(opened, review::open_undo(graph, what, own));
      return std::move(opened.result);
    };
    BRAID_ASSIGN(const MergeResult result,
                 ProgressMeter(call).run(merge_options(call.arguments()), work));
    Value::Object head = make_fields({{"outcome", engine::merge_outcome_name(result.outcome)}});
    if (opened.number != 0)
      append_fields(head, make_fields({{"request", opened.number}, {"branch", opened.branch}}));
    return reply_with_head(call, std::move(head), result,
                           "repeat the <=|command> with <strategy ours> or <= theirs>"_refs);
  });
}

Status run_revert(Call& call) {
  const Undo what = undo_of(call.arguments());
  if (call.arguments().has(kAsRequest)) return request_revert(call, what);
  return run_replay(
      call, [&](const Graph& graph, const MergeOptions& how) { return graph.plan_undo(what, how); },
      [&](Graph& graph, const MergeOptions& how) { return graph.undo(what, how); });
}

}  // namespace

Status reply_result(Call& call, Value::Object object, const MergeResult& result, bool has_commits) {
  const bool is_json = wants_json(call.arguments());
  if (has_commits) {
    append_fields(object, make_fields({{"base", commit_value(result.base)},
                                       {"source", commit_value(result.source)}}));
  }
  if (is_json) {
    append_fields(
        object,
        make_fields({{"source_deleted", result.source_deleted},
                     {"changes", changes_value(result.changes)},
                     {"schema", schema_changes_value(result.schema)},
                     {"conflicts", conflicts_value(result.conflicts, call.keeps_types())}}));
    append_combined(object, result, call.keeps_types());
    if (result.undo) {
      append_fields(object, make_fields({{"complete", true},
                                         {"built_on", built_on_object(result.undo->built_on)}}));
      Value::List rows;
      for (const RowDiff& row : result.undo->rows)
        rows.emplace_back(row_diff_object(row, call.keeps_types()));
      // An empty list would say that no row changes.
      if (call.arguments().has(kDryRun) && (!rows.empty() || result.changes.empty()))
        append_field(object, "changed_rows", std::move(rows));
    }
  } else {
    if (result.source_deleted) append_field(object, "source_deleted", true);
    if (!result.changes.empty()) append_field(object, "changes", changes_text(result.changes));
  }
  if (result.receipt) append_fields(object, call.report_receipt(*result.receipt));
  BRAID_TRY(result.receipt && result.receipt->commit ? call.reply_committed(object)
                                                     : call.reply(object));
  if (is_json) return Unit{};
  return call.reply_bytes(schema_changes_text(result.schema) + combined_text(result) +
                          built_on_text(result) +
                          conflicts_text(result.conflicts, shown_vectors(call.arguments())));
}

Status reply_outcome(Call& call, const MergeResult& result, std::string_view remedy) {
  Value::Object head = make_fields({{"outcome", engine::merge_outcome_name(result.outcome)}});
  const Arguments& arguments = call.arguments();
  if (arguments.has(kDryRun)) append_field(head, "dry_run", true);
  if (wants_json(arguments) && arguments.operation().find(kInto.name) != nullptr)
    append_field(head, "branch", merge_options(arguments).branch);
  return reply_with_head(call, std::move(head), result, remedy);
}

void declare(Operations& table) {
  using enum Action;
  table.push_back(
      {.name = "branch merge",
       .summary = "Merge a branch into another",
       .examples = {"braid branch merge shop.braid trial --dry-run",
                    "braid branch merge shop.braid trial --into main --delete-branch"},
       .fields = fields(kGraph, kSource, kTarget, kStrategy, kKeepBoth, kDryRun, kDeleteBranch,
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
                   .fields = fields(kGraph, kConflict, kOurs, kTheirs, kBoth, kValue, kTarget,
                                    kFence, kActor, kPurpose, kLockFields),
                   .access = {{kBranchMerge, kRead, kChange}, {"resolve_conflicts"}},
                   .check = check_resolve,
                   .run = run_resolve,
                   .has_property_values = true});
  table.push_back({.name = "branch abort",
                   .summary = "Discard a pending manual merge",
                   .examples = {"braid branch abort shop.braid"},
                   .fields = fields(kGraph, kTarget, kFence, kActor, kPurpose, kLockFields),
                   .access = {{kBranchMerge, kRead, kChange}, {"abort_merge"}},
                   .run = run_abort});
  table.push_back(
      {.name = "revert",
       .summary = "Undo a commit, a merge or selected work, or return to a version",
       .examples = {"braid revert shop.braid HEAD",
                    "braid revert shop.braid --actor ann --since main~5 --dry-run",
                    "braid revert shop.braid --purpose prices.pdf",
                    "braid revert shop.braid --to v1 --request"},
       .fields = fields(kGraph, kReverted, kUndoneActor, kSince, kTo, kReplayStrategy, kDryRun,
                        kAsRequest, kBranchWriteFields, kWriteFields),
       .access = {{kChange, kRead, kSchemaApply, kBranchCreate, kBranchDelete},
                  {"revert", "apply_schema", "create_branch", "delete_branch", "review"}},
       .check = check_revert,
       .run = run_revert,
       .has_property_values = true});
  table.push_back({.name = "cherry-pick",
                   .summary = "Apply the changes of one commit to a branch",
                   .examples = {"braid cherry-pick shop.braid trial~1"},
                   .fields = fields(kGraph, kRevision, kReplayStrategy, kDryRun, kBranchWriteFields,
                                    kWriteFields),
                   .access = {{kChange, kRead, kSchemaApply}, {"cherry_pick", "apply_schema"}},
                   .run = run_cherry_pick,
                   .has_property_values = true});
}

}  // namespace braid::ops::merge_group
