// SPDX-License-Identifier: Apache-2.0
// braid branch merge, conflicts, resolve, abort; braid revert, braid cherry-pick
#include <algorithm>

#include <fmt/format.h>

#include "base/value/fields.h"
#include "clients/cli/changes.h"
#include "clients/cli/context.h"
#include "clients/cli/groups.h"
#include "clients/cli/json_parameters.h"
#include "clients/cli/options.h"
#include "clients/cli/reports.h"
#include "clients/cli/text.h"

namespace braid::cli::merge_group {
namespace {

using columnar::make_fields;
using Outcome = MergeResult::Outcome;

constexpr Option kSource{
    .name = "SOURCE", .help = "The branch, tag or commit to merge", .is_required = true};
constexpr Option kRevision{.name = "COMMIT", .help = "The commit", .is_required = true};
constexpr Option kInto{.name = "--into",
                       .value = "BRANCH",
                       .help = "The target branch of the merge",
                       .default_value = "main"};
/// --branch is accepted as by every other command, and the shell supplies it.
constexpr Option kTarget[] = {
    kInto, {.name = kBranch.name, .value = "BRANCH", .help = "The target if --into is absent"}};
/// In the order of MergeStrategy.
constexpr std::string_view kStrategies[] = {"fail", "ours", "theirs", "manual"};
constexpr Option kStrategy{.name = "--strategy",
                           .value = "STRATEGY",
                           .help = "On conflicts: fail, ours (the target wins), theirs or manual",
                           .default_value = "fail",
                           .choices = kStrategies};
constexpr Option kAutomaticStrategy{.name = "--strategy",
                                    .value = "STRATEGY",
                                    .help = "On conflicts: fail, ours (the branch wins) or theirs",
                                    .default_value = "fail",
                                    .choices = std::span(kStrategies).first(3)};
constexpr Option kDryRun{.name = "--dry-run", .help = "Show the result without writing"};
constexpr Option kDeleteBranch{.name = "--delete-branch",
                               .help = "Delete the source branch in the same commit"};
constexpr Option kConflict{.name = "CONFLICT",
                           .help = "The conflict id, from braid branch conflicts",
                           .is_required = true};
constexpr Option kOurs{.name = "--ours", .help = "Keep what the target has"};
constexpr Option kTheirs{.name = "--theirs", .help = "Take what the source has"};
constexpr Option kValue{
    .name = "--value", .value = "JSON", .help = "Set the property to this value instead"};

MergeOptions merge_options(const Arguments& arguments) {
  MergeOptions how{write_options_of(arguments)};
  if (arguments.has(kInto)) how.branch = arguments.text(kInto);
  how.strategy = static_cast<MergeStrategy>(
      std::ranges::find(kStrategies, arguments.text(kStrategy)) - std::begin(kStrategies));
  how.delete_source = arguments.has(kDeleteBranch);
  return how;
}

const char* outcome_name(Outcome outcome) {
  switch (outcome) {
    case Outcome::kAlreadyUpToDate: return "already_up_to_date";
    case Outcome::kFastForward: return "fast_forward";
    case Outcome::kMerged: return "merged";
    case Outcome::kConflicts: return "conflicts";
  }
  return "";
}

std::uint64_t unresolved_count(const MergeResult& result) {
  return static_cast<std::uint64_t>(std::ranges::count_if(
      result.conflicts, [](const MergeConflict& conflict) { return !conflict.resolution; }));
}

/// Prints `object` followed by the result.
Status print_result(Context& context, Value::Object object, const MergeResult& result) {
  const bool is_json = prints_json(context.arguments());
  append_fields(object, make_fields({{"base", commit_value(result.base)},
                                     {"source", commit_value(result.source)}}));
  if (is_json) {
    append_fields(object, make_fields({{"source_deleted", result.source_deleted},
                                       {"changes", changes_value(result.changes)},
                                       {"schema", schema_changes_value(result.schema)},
                                       {"conflicts", conflicts_value(result.conflicts)}}));
  } else {
    if (result.source_deleted) append_field(object, "source_deleted", true);
    if (!result.changes.empty()) append_field(object, "changes", changes_text(result.changes));
  }
  if (result.receipt) append_fields(object, receipt_object(*result.receipt));
  BRAID_TRY(result.receipt && result.receipt->commit ? context.print_committed(object)
                                                     : context.print_object(object));
  if (is_json) return Unit{};
  return context.print_bytes(schema_changes_text(result.schema) + conflicts_text(result.conflicts));
}

/// `merge_conflicts`, with `remedy`, if a conflict is unresolved.
Status print_outcome(Context& context, const MergeResult& result, std::string_view remedy) {
  Value::Object head = make_fields({{"outcome", outcome_name(result.outcome)}});
  if (context.arguments().has(kDryRun)) append_field(head, "dry_run", true);
  BRAID_TRY(print_result(context, std::move(head), result));
  if (result.outcome != Outcome::kConflicts) return Unit{};
  BRAID_TRY(context.console().flush());
  const std::uint64_t count = unresolved_count(result);
  return Error(ErrorCode::merge_conflicts,
               fmt::format("{} unresolved conflict{}; the branch is unchanged", count,
                           count == 1 ? "" : "s"))
      .with("remedy", std::string(remedy));
}

Result<int> run_merge(Context& context) {
  constexpr std::string_view kChoose =
      "merge with --strategy ours or theirs, or with --strategy manual to decide one by one";
  constexpr std::string_view kResolve =
      "run \"braid branch resolve\" for each conflict and then repeat the merge, or run "
      "\"braid branch abort\"";
  const Arguments& arguments = context.arguments();
  const std::string source = arguments.text(kSource);
  const MergeOptions how = merge_options(arguments);
  if (arguments.has(kDryRun)) {
    BRAID_ASSIGN(const Graph graph, context.open_for_reading());
    BRAID_ASSIGN(const MergeResult plan, graph.plan_merge(source, how));
    BRAID_TRY(print_outcome(context, plan, kChoose));
    return 0;
  }
  return context.write_graph([&](Graph& graph) -> Status {
    BRAID_ASSIGN(const MergeResult result, graph.merge(source, how));
    const bool is_pending =
        result.outcome == Outcome::kConflicts &&
        (how.strategy == MergeStrategy::kManual || graph.pending_merge(how.branch).ok());
    return print_outcome(context, result, is_pending ? kResolve : kChoose);
  });
}

Result<int> run_conflicts(Context& context) {
  BRAID_ASSIGN(const Graph graph, context.open_for_reading());
  BRAID_ASSIGN(const PendingMerge pending,
               graph.pending_merge(merge_options(context.arguments()).branch));
  BRAID_TRY(print_result(
      context,
      make_fields({{"merging", pending.source}, {"unresolved", unresolved_count(pending.plan)}}),
      pending.plan));
  return 0;
}

std::string check_resolve(const Arguments& arguments) {
  const bool given[] = {arguments.has(kOurs), arguments.has(kTheirs), arguments.has(kValue)};
  if (std::ranges::count(given, true) == 1) return {};
  return "specify one of --ours, --theirs and --value JSON";
}

Result<ConflictResolution> resolution_of(const Arguments& arguments) {
  using Choice = ConflictResolution::Choice;
  const std::string conflict = arguments.text(kConflict);
  if (!arguments.has(kValue)) {
    return ConflictResolution{conflict, arguments.has(kOurs) ? Choice::kOurs : Choice::kTheirs};
  }
  const auto parsed = parse_parameters(fmt::format(R"({{"value":{}}})", arguments.text(kValue)));
  if (parsed && parsed->size() == 1) {
    return ConflictResolution{conflict, Choice::kValue, parsed->begin()->second};
  }
  return Error(ErrorCode::bad_request, "--value is not valid JSON")
      .with("remedy", R"(put a string in double quotes: --value '"text"')");
}

Result<int> run_resolve(Context& context) {
  BRAID_ASSIGN(const ConflictResolution resolution, resolution_of(context.arguments()));
  return context.write_graph([&](Graph& graph) -> Status {
    BRAID_ASSIGN(const PendingMerge pending,
                 graph.resolve_conflicts({resolution}, merge_options(context.arguments())));
    const std::uint64_t left = unresolved_count(pending.plan);
    BRAID_TRY(context.print_committed(
        make_fields({{"resolved", resolution.conflict}, {"unresolved", left}})));
    if (left == 0) {
      context.note(fmt::format("all conflicts are resolved; merge {} again to commit",
                               printable(pending.source)));
    }
    return Unit{};
  });
}

Result<int> run_abort(Context& context) {
  const MergeOptions how = merge_options(context.arguments());
  return context.write_graph([&](Graph& graph) -> Status {
    BRAID_TRY(graph.abort_merge(how));
    return context.print_committed(make_fields({{"branch", how.branch}, {"aborted", true}}));
  });
}

using CommitMethod = Result<MergeResult> (Graph::*)(std::string_view, const MergeOptions&);

Result<int> apply_commit(Context& context, CommitMethod method) {
  const Arguments& arguments = context.arguments();
  return context.write_graph([&](Graph& graph) -> Status {
    BRAID_ASSIGN(const MergeResult result,
                 (graph.*method)(arguments.text(kRevision), merge_options(arguments)));
    return print_outcome(context, result, "repeat the command with --strategy ours or theirs");
  });
}

Result<int> run_revert(Context& context) { return apply_commit(context, &Graph::revert); }
Result<int> run_cherry_pick(Context& context) { return apply_commit(context, &Graph::cherry_pick); }

}  // namespace

void declare(Commands& commands) {
  commands.push_back(
      {.name = "branch merge",
       .summary = "Merge a branch into another",
       .examples = {"braid branch merge shop.braid trial --dry-run",
                    "braid branch merge shop.braid trial --into main --delete-branch"},
       .options = options(kGraph, kSource, kTarget, kStrategy, kDryRun, kDeleteBranch, kIfCommit,
                          kIfVersion, kFence, kWriteOptions),
       .run = run_merge});
  commands.push_back({.name = "branch conflicts",
                      .summary = "List the conflicts of a pending manual merge",
                      .examples = {"braid branch conflicts shop.braid"},
                      .options = options(kGraph, kTarget),
                      .run = run_conflicts});
  commands.push_back({.name = "branch resolve",
                      .summary = "Resolve one conflict of a pending manual merge",
                      .examples = {"braid branch resolve shop.braid 3fa85f64d717 --theirs",
                                   "braid branch resolve shop.braid 3fa85f64d717 --value 42"},
                      .options = options(kGraph, kConflict, kOurs, kTheirs, kValue, kTarget, kFence,
                                         kActor, kPurpose, kLockOptions),
                      .check = check_resolve,
                      .run = run_resolve});
  commands.push_back({.name = "branch abort",
                      .summary = "Discard a pending manual merge",
                      .examples = {"braid branch abort shop.braid"},
                      .options = options(kGraph, kTarget, kFence, kActor, kPurpose, kLockOptions),
                      .run = run_abort});
  commands.push_back({.name = "revert",
                      .summary = "Undo a commit with a new commit",
                      .examples = {"braid revert shop.braid HEAD"},
                      .options = options(kGraph, kRevision, kAutomaticStrategy, kBranchWriteOptions,
                                         kWriteOptions),
                      .run = run_revert});
  commands.push_back({.name = "cherry-pick",
                      .summary = "Apply the changes of one commit to a branch",
                      .examples = {"braid cherry-pick shop.braid trial~1"},
                      .options = options(kGraph, kRevision, kAutomaticStrategy, kBranchWriteOptions,
                                         kWriteOptions),
                      .run = run_cherry_pick});
}

}  // namespace braid::cli::merge_group
