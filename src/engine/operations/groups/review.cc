// SPDX-License-Identifier: Apache-2.0
// Operations: request open, list, show, check, comment, delete-comment, approve, reject, withdraw,
// update, merge, close; branch discard, join.
#include "braid/review.h"

#include "base/value/fields.h"
#include "engine/operations/changes.h"
#include "engine/operations/groups/merge.h"
#include "engine/operations/progress_meter.h"
#include "engine/operations/reports.h"
#include "engine/operations/review_reports.h"
#include "engine/operations/table.h"
#include "engine/operations/words.h"

namespace braid::ops::review_group {
namespace {

using merge_group::kAutomaticStrategy;
using merge_group::kDeleteBranch;
using merge_group::kInto;
using review::Verdict;

constexpr Field number_argument(std::string_view name, base::MarkedView help) {
  Field field = number_field(name, {}, help).required();
  field.is_positional = true;
  return field;
}

constexpr std::string_view kStates[] = {"open", "merged", "closed", "all"};

constexpr Field kRequest = number_argument("request", "The number of the merge request");
constexpr Field kComment =
    number_argument("comment", "The number of the comment; 0 is the description");
constexpr Field kSource = argument_field("source", "The branch with the proposed changes");
constexpr Field kTitle{.name = "title",
                       .placeholder = "TEXT",
                       .help = "A summary of the changes",
                       .is_required = true};
constexpr Field kDescription{.name = "description",
                             .placeholder = "TEXT",
                             .help = "What reviewers should know",
                             .check = nullptr};
constexpr Field kState{.name = "state",
                       .placeholder = "STATE",
                       .help = "List requests that are open, merged or closed, or all",
                       .default_value = "open",
                       .choices = kStates};
constexpr Field kLimit = limit_field("List at most N requests; 0 lists all");
constexpr Field kBefore = positive_field("before", "N", "List only requests with a lower number");
constexpr Field kText = argument_field("text", "The text of the comment");
constexpr Field kReason{
    .name = "text", .placeholder = "TEXT", .help = "A comment", .check = nullptr};
constexpr Field kNode =
    kOneNode.with_help("The node that the comment is about").with_check(nullptr);
constexpr Field kEdge = kOneEdge.with_help("The edge that the comment is about");
constexpr Field kCommit{.name = "commit",
                        .placeholder = "COMMIT",
                        .help = "The whole id of the reviewed commit, from <@request show>"_refs,
                        .check = check_commit,
                        .is_required = true};

constexpr Field kBase{.name = "base",
                      .placeholder = "COMMIT",
                      .help = "Approve only if this is still the merge base",
                      .check = check_commit};

constexpr Field kHead{.name = kCommit.name,
                      .placeholder = "COMMIT",
                      .help = "Update only if the source is at this commit",
                      .check = check_commit};
constexpr Field kNodes =
    rows_field("node", "Discard the changes of a node; repeatable").with_check(nullptr);
constexpr Field kEdges = rows_field("edge", "Discard the changes of an edge; repeatable");
constexpr Field kProperty{.name = "property",
                          .placeholder = "NAME",
                          .help = "Discard only this property of the rows; repeatable",
                          .repeats = true};
constexpr Field kNodePairs{.name = "node",
                           .placeholder = "TYPE ID TARGET_ID",
                           .help = "Also join this node with one of the target; repeatable",
                           .check = nullptr,
                           .repeats = true,
                           .value_count = 3};
constexpr Field kEdgePairs{.name = "edge",
                           .placeholder = "TYPE ID TARGET_ID",
                           .help = "Also join this edge with one of the target; repeatable",
                           .repeats = true,
                           .value_count = 3};
constexpr Field kAllEdges =
    flag_field("edges", "Also join equal edges that CREATE, a load or an earlier release made");
constexpr Field kDryRun = flag_field("dry_run", "List the pairs without writing");

std::uint64_t number_of(const Call& call, const Field& field = kRequest) {
  return call.arguments().number(field).value_or(0);
}

CommitId commit_of(const Call& call, const Field& field = kCommit) {
  return {Ulid::parse(call.arguments().text(field)).value_or(Ulid{})};
}

/// Calls `work(graph, options)`, and replies with its receipt.
template <class Work>
Status write_request(Call& call, const Work& work) {
  return call.write_graph([&](Graph& graph) -> Status {
    BRAID_ASSIGN(const review::ReviewReceipt done, work(graph, write_options_of(call.arguments())));
    Value::Object object = columnar::make_fields({{"request", done.number}});
    if (done.comment != 0) append_field(object, "comment", done.comment);
    return call.reply_committed(review_receipt_object(call, std::move(object), done.receipt));
  });
}

Status run_open(Call& call) {
  const Arguments& given = call.arguments();
  return write_request(call, [&](Graph& graph, const WriteOptions& how) {
    return review::open(
        graph,
        {given.text(kSource), given.text(kInto), given.text(kTitle), given.text(kDescription)},
        how);
  });
}

Status run_list(Call& call) {
  review::ListOptions options{std::nullopt, number_of(call, kBefore), number_of(call, kLimit)};
  options.actor = call.arguments().text(kActor);
  if (const std::string state = call.arguments().text(kState); state != "all")
    options.state = enum_named<review::State>(kStates, state);
  BRAID_ASSIGN(const Graph graph, call.open_for_reading());
  BRAID_ASSIGN(const auto requests, review::assess(graph, options));
  return call.reply_rows(request_rows(requests));
}

Status run_show(Call& call) {
  BRAID_ASSIGN(const Graph graph, call.open_for_reading());
  RequestPage page;
  BRAID_ASSIGN(page.request, review::get(graph, number_of(call)));
  BRAID_ASSIGN(page.comments, review::comments(graph, number_of(call)));
  const bool is_open = page.request.state == review::State::kOpen;
  if (is_open || page.request.ended) {
    auto changes = review::changes(graph, page.request);
    // The commits of a deleted branch are gone, or belong to no branch that the caller may read.
    // An error that the queue has met too is shown as its reason.
    if (changes) {
      page.changes = *std::move(changes);
    } else if (changes.error().code() != ErrorCode::history_reclaimed &&
               name_of(changes.error().code()) != page.request.queue_reason &&
               (is_open || changes.error().code() != ErrorCode::denied)) {
      return changes.error();
    }
  }
  return call.reply(request_object(page), request_text(page));
}

Status run_check(Call& call) {
  BRAID_ASSIGN(const Graph graph, call.open_for_reading());
  BRAID_ASSIGN(review::Readiness found,
               review::check(graph, number_of(call), {write_options_of(call.arguments()).fence}));
  BRAID_ASSIGN(const std::string text, readiness_text(found, shown_vectors(call.arguments())));
  for (review::Blocker& each : found.blockers) each.remedy = call.host().for_caller(each.marked);
  return call.reply(readiness_object(found, call.keeps_types()), text);
}

Status run_comment(Call& call) {
  const Arguments& given = call.arguments();
  std::optional<RowName> row;
  if (const auto words = given.texts(given.has(kEdge) ? kEdge : kNode); words.size() == 2)
    row = RowName{words[0], words[1], given.has(kEdge)};
  return write_request(call, [&](Graph& graph, const WriteOptions& how) {
    return review::comment(graph, number_of(call), given.text(kText), row, how);
  });
}

Status run_delete_comment(Call& call) {
  return write_request(call, [&](Graph& graph, const WriteOptions& how) {
    return review::delete_comment(graph, number_of(call), number_of(call, kComment), how);
  });
}

template <Verdict kVerdict>
Status run_verdict(Call& call) {
  std::optional<CommitId> base;
  if (call.arguments().has(kBase)) base = commit_of(call, kBase);
  return write_request(call, [&](Graph& graph, const WriteOptions& how) {
    return review::give_verdict(graph, number_of(call), kVerdict, commit_of(call),
                                call.arguments().text(kReason), how, base);
  });
}

Status run_merge(Call& call) {
  MergeOptions how{write_options_of(call.arguments())};
  how.delete_source = call.arguments().has(kDeleteBranch);
  return call.write_graph([&](Graph& graph) -> Status {
    const auto work = [&](const MergeOptions& own) {
      return review::merge(graph, number_of(call), commit_of(call), own);
    };
    BRAID_ASSIGN(const MergeResult result, ProgressMeter(call).run(how, work));
    return merge_group::reply_outcome(
        call, result,
        "run \"<@request update>\" and review the result; its strategy ours keeps the source's "
        "values, which are listed here as theirs"_refs);
  });
}

Status run_update(Call& call) {
  const Arguments& given = call.arguments();
  MergeOptions how{write_options_of(given),
                   enum_named<MergeStrategy>(kStrategyNames, given.text(kAutomaticStrategy))};
  how.keep_both = given.has(merge_group::kKeepBoth);
  std::optional<CommitId> head;
  if (given.has(kHead)) head = commit_of(call, kHead);
  return call.write_graph([&](Graph& graph) -> Status {
    const auto work = [&](const MergeOptions& own) {
      return review::update(graph, number_of(call), head, own);
    };
    BRAID_ASSIGN(const MergeResult result, ProgressMeter(call).run(how, work));
    return merge_group::reply_outcome(
        call, result,
        "repeat it with <strategy ours> (the source wins) or theirs; to decide one by one, merge "
        "the target into the source with \"<@branch merge <strategy manual>>\""_refs);
  });
}

Status run_discard(Call& call) {
  const Arguments& given = call.arguments();
  review::Discard what{{}, given.texts(kProperty), given.text(kInto)};
  BRAID_TRY(append_named_rows(given, kNodes, kEdges, what.rows));
  WriteOptions how = write_options_of(given);
  how.branch = given.text(kSource);
  return call.write_graph([&](Graph& graph) -> Status {
    BRAID_ASSIGN(const MergeResult result, review::discard(graph, what, how));
    return call.reply_committed(call.report_receipt(result.receipt.value_or(Receipt{})));
  });
}

Status run_join(Call& call) {
  const Arguments& given = call.arguments();
  review::Join what{given.text(kInto), {}, given.has(kAllEdges), given.has(kDryRun)};
  for (const bool is_edge : {false, true}) {
    const std::vector<std::string> words = given.texts(is_edge ? kEdgePairs : kNodePairs);
    if (words.size() % 3 != 0)
      return Error(ErrorCode::bad_request, "<node> and <edge> each take a type and two ids"_refs);
    for (std::size_t i = 0; i < words.size(); i += 3)
      what.pairs.push_back({{words[i], words[i + 1], is_edge}, words[i + 2]});
  }
  WriteOptions how = write_options_of(given);
  how.branch = given.text(kSource);
  const auto work = [&](Graph& graph) -> Status {
    BRAID_ASSIGN(const MergeResult result, review::join(graph, what, how));
    Value::Object object = result.receipt ? call.report_receipt(*result.receipt)
                                          : columnar::make_fields({{"dry_run", true}});
    if (wants_json(given)) append_field(object, "joined", row_pairs_object(result.duplicates));
    BRAID_TRY(result.receipt ? call.reply_committed(object) : call.reply(object));
    return wants_json(given) ? Status(Unit{})
                             : call.reply_bytes(row_pairs_text("joined", result.duplicates));
  };
  if (!what.dry_run) return call.write_graph(work);
  BRAID_ASSIGN(Graph graph, call.open_for_reading());
  return work(graph);
}

Status run_close(Call& call) {
  return write_request(call, [&](Graph& graph, const WriteOptions& how) {
    return review::close(graph, number_of(call), how);
  });
}

constexpr std::string_view kForPeople = "agents rarely need it, and Cypher has it";

void declare_source_writes(Operations& table) {
  using enum Action;
  table.push_back(
      {.name = "request update",
       .summary = "Merge the target into the source; only a conflict ends the approvals",
       .examples = {"braid request update shop.braid 1"},
       .fields = fields(kGraph, kRequest, kHead, kAutomaticStrategy, merge_group::kKeepBoth, kFence,
                        kWriteFields),
       .access = {{kChange, kRead, kSchemaApply}, {"merge", "apply_schema"}},
       .run = run_update,
       .has_property_values = true});
  table.push_back(
      {.name = "branch discard",
       .summary = "Undo what a branch has changed in some rows",
       .examples = {"braid branch discard shop.braid trial --node Product lamp --property price"},
       .fields = fields(kGraph, kSource.revision(), kInto, kNodes, kEdges, kProperty, kIfCommit,
                        kFence, kWriteFields),
       .access = {{kChange, kRead}, {"revert"}},
       .run = run_discard});
  table.push_back(
      {.name = "branch join",
       .summary = "Give new rows of a branch the ids of the same entities in the target",
       .examples = {"braid branch join shop.braid trial --dry-run"},
       .fields = fields(kGraph, kSource.revision(), kInto, kNodePairs, kEdgePairs, kAllEdges,
                        kDryRun, kIfCommit, kFence, kWriteFields),
       .access = {{kChange, kRead}, {"join"}},
       .run = run_join});
}

void declare_decisions(Operations& table) {
  using enum Action;
  const auto verdict_fields = fields(kGraph, kRequest, kCommit, kReason, kWriteFields);
  const Access reviews{{kBranchReview, kRead}, {"review"}};
  table.push_back(
      {.name = "request approve",
       .summary = "Approve the present commit of a merge request",
       .examples = {"braid request approve shop.braid 1 --commit 01ARZ3NDEKTSV4RRFFQ69G5FAV"},
       .fields = fields(kGraph, kRequest, kCommit, kBase, kReason, kWriteFields),
       .access = reviews,
       .run = run_verdict<Verdict::kApprove>});
  table.push_back(
      {.name = "request reject",
       .summary = "Block the present commit of a merge request",
       .examples = {"braid request reject shop.braid 1 --commit 01ARZ3NDEKTSV4RRFFQ69G5FAV"},
       .fields = verdict_fields,
       .access = reviews,
       .run = run_verdict<Verdict::kReject>});
  table.push_back(
      {.name = "request withdraw",
       .summary = "Withdraw your approval or rejection",
       .examples = {"braid request withdraw shop.braid 1 --commit 01ARZ3NDEKTSV4RRFFQ69G5FAV"},
       .fields = verdict_fields,
       .access = reviews,
       .run = run_verdict<Verdict::kWithdraw>,
       .not_in = {.mcp = kForPeople}});
  table.push_back(
      {.name = "request merge",
       .summary = "Run the checks of an approved request and merge it",
       .examples = {"braid request merge shop.braid 1 --commit 01ARZ3NDEKTSV4RRFFQ69G5FAV"},
       .fields = fields(kGraph, kRequest, kCommit, kDeleteBranch, kFence, kWriteFields),
       .access = {{kBranchMerge, kRead, kSchemaApply, kBranchDelete, kDomainRead},
                  {"merge", "delete_branch", "apply_schema"}},
       .run = run_merge,
       .has_property_values = true});
  table.push_back({.name = "request close",
                   .summary = "Close a merge request without merging it",
                   .examples = {"braid request close shop.braid 1"},
                   .fields = fields(kGraph, kRequest, kWriteFields),
                   .access = {{kRead, kChange, kBranchReview}, {"review"}},
                   .run = run_close});
}

}  // namespace

void declare(Operations& table) {
  using enum Action;
  constexpr std::string_view kOpenExample =
      "braid request open shop.braid trial --title 'New prices'";
  table.push_back(
      {.name = "request", .summary = "Open and review merge requests", .examples = {kOpenExample}});
  table.push_back({.name = "request open",
                   .summary = "Propose to merge a branch into another",
                   .examples = {kOpenExample},
                   .fields = fields(kGraph, kSource, kInto, kTitle, kDescription, kWriteFields),
                   .access = {{kChange, kRead}, {"review"}},
                   .run = run_open});
  table.push_back({.name = "request list",
                   .summary = "List merge requests, newest first",
                   .examples = {"braid request list shop.braid --state all"},
                   .fields = fields(kGraph, kState, kLimit, kBefore, kRowFields),
                   .access = {{kRead, kDomainRead}},
                   .run = run_list});
  table.push_back({.name = "request show",
                   .summary = "Show a merge request with its totals, commits and comments",
                   .examples = {"braid request show shop.braid 1"},
                   .fields = fields(kGraph, kRequest),
                   .access = reads_graph(),
                   .run = run_show});
  table.push_back(
      {.name = "request check",
       .summary = "Run the checks of a merge request, and list what blocks it",
       .examples = {"braid request check shop.braid 1"},
       .fields = fields(kGraph, kRequest, kFence.with_help("The fence that the merge will pass")),
       .access = {{kRead, kDomainRead}},
       .run = run_check,
       .has_property_values = true});
  table.push_back({.name = "request comment",
                   .summary = "Comment on a merge request",
                   .examples = {"braid request comment shop.braid 1 'Why?' --node Product lamp"},
                   .fields = fields(kGraph, kRequest, kText, kNode, kEdge, kWriteFields),
                   .access = {{kRead}, {"review"}},
                   .run = run_comment});
  table.push_back({.name = "request delete-comment",
                   .summary = "Delete the text of a comment",
                   .examples = {"braid request delete-comment shop.braid 1 2"},
                   .fields = fields(kGraph, kRequest, kComment, kWriteFields),
                   .access = {{kRead, kAdmin}, {"review"}},
                   .run = run_delete_comment,
                   .not_in = {.mcp = kForPeople}});
  declare_source_writes(table);
  declare_decisions(table);
}

}  // namespace braid::ops::review_group
