// SPDX-License-Identifier: Apache-2.0
// Operations: clone, pull and push.
#include "engine/operations/groups/clone.h"

#include <algorithm>

#include <fmt/format.h>

#include "base/env/mutex.h"
#include "base/env/real.h"
#include "base/util/error_reason.h"
#include "base/value/fields.h"
#include "braid/storage.h"
#include "engine/operations/groups/merge.h"
#include "engine/operations/progress_meter.h"
#include "engine/operations/reports.h"
#include "engine/operations/table.h"
#include "engine/operations/text/text.h"
#include "engine/operations/words.h"
#include "engine/statements/branch_statement.h"
#include "formats/json/json.h"

namespace braid::ops::clone_group {
namespace {

using columnar::make_fields;

constexpr std::uint32_t kFollowPauseMs = 40;
constexpr std::uint32_t kRetryPauseMs = 1'000;

constexpr std::string_view kPullRemedy =
    "pull with <strategy ours> (the clone wins) or <= theirs>, or decide single conflicts with "
    "<resolve>"_refs;
constexpr std::string_view kPushRemedy =
    "run \"<@pull>\" and decide the conflicts there, or push with <strategy ours> (the origin "
    "wins) or <= theirs>"_refs;
constexpr std::string_view kJoinRemedy =
    "run \"<@push <request TITLE>>\", and then \"<@branch join>\" on that request's "
    "source in the origin; a strategy deletes one side's rows"_refs;
constexpr std::string_view kStaleRemedy =
    "no strategy decides a stale conflict; decide it with \"<@pull <resolve>>\", or keep both "
    "sides with <keep_both>"_refs;

constexpr Field kSource = argument_field(
    "origin", "The graph to clone: a server's URL, a directory, or an s3:// or postgresql:// URL");
constexpr Field kDirectory = argument_field("destination", "The directory of the new clone");
constexpr Field kTarget = kBranch.with_help("The branch of the origin to copy");
constexpr Field kReadOnly = flag_field("read_only", "Make a replica, which only a pull changes");
constexpr Field kPin{.name = "at",
                     .placeholder = "REVISION",
                     .help = "Make a replica that stays at this commit or tag"};
constexpr Field kName{.name = "name",
                      .placeholder = "PREFIX",
                      .help = "The start of the names of the clone's branches in the origin",
                      .default_value = "clones",
                      .excludes = "read_only"};
constexpr Field kOrigin{.name = "origin",
                        .placeholder = "LOCATION",
                        .help = "The place to which the origin has moved; the clone remembers it"};
constexpr Field kResolve{
    .name = "resolve",
    .placeholder = "ID=CHOICE",
    .help =
        "Decide one conflict of an earlier pull: ours, theirs, both or a JSON value. In a "
        "rebase, the id of a commit with theirs discards that commit",
    .repeats = true};
constexpr Field kRebase = flag_field(
    "rebase",
    "If the origin has expired the clone's base, apply the unmerged commits to its present rows");
constexpr Field kFollow{.name = "follow",
                        .type = FieldType::kFlag,
                        .help = "Keep a replica fresh until the command is interrupted",
                        .excludes = "at"};
constexpr Field kRequest{
    .name = "request",
    .placeholder = "TITLE",
    .help = "Open a merge request instead of merging, or add to the clone's open one",
    .excludes = "fence"};

/// Sets the options that all transfers have, and connects to the location.
Result<Origin> connect(Call& call, const std::string& location, TransferOptions& options) {
  options.actor = call.arguments().text(kActor);
  options.cancellation = call.arguments().cancellation;
  options.location = printable_location(location);
  if (!has_url_scheme(location)) {
    const Result<std::string> whole = env::real_env().files.canonical(location);
    if (whole) options.location = *whole;
  }
  return call.host().connect_origin(has_url_scheme(location) ? location : options.location,
                                    options.actor, call.open_options());
}

/// Calls `body(graph, origin, status)`.
template <class Body>
Status with_origin(Call& call, TransferOptions& options, const Body& body) {
  return call.write_graph([&](Graph& graph) -> Status {
    BRAID_ASSIGN(const std::optional<CloneStatus> status, clone_status(graph));
    if (!status) {
      return Error(ErrorCode::bad_request, "the graph is not a clone, so it has no origin")
          .with("remedy", "create a clone with \"<@clone>\""_refs);
    }
    const Arguments& arguments = call.arguments();
    BRAID_ASSIGN(
        const Origin origin,
        connect(call, arguments.has(kOrigin) ? arguments.text(kOrigin) : status->origin, options));
    return body(graph, origin, *status);
  });
}

Status reply_transfer(Call& call, const TransferReport& report, std::string_view remedy) {
  Value::Object head = make_fields({{"outcome", engine::merge_outcome_name(report.merge.outcome)}});
  if (report.request != 0) {
    head.values.front() = report.merge.outcome == MergeResult::Outcome::kConflicts
                              ? head.values.front()
                              : Value("proposed");
    append_field(head, "request", report.request);
  }
  append_fields(head, make_fields({{"sent", report.sent}, {"unmerged", report.status.unmerged}}));
  BRAID_TRY(
      merge_group::reply_result(call, std::move(head), report.merge, wants_json(call.arguments())));
  if (report.merge.outcome != MergeResult::Outcome::kConflicts) return Unit{};
  BRAID_TRY(call.flush());
  const auto can_join = [](const MergeConflict& each) { return each.can_join && !each.resolution; };
  if (std::ranges::any_of(report.merge.conflicts, can_join)) remedy = kJoinRemedy;
  const auto is_stale = [](const MergeConflict& each) {
    return each.kind == MergeConflict::Kind::kStale && !each.resolution;
  };
  if (std::ranges::any_of(report.merge.conflicts, is_stale)) remedy = kStaleRemedy;
  const auto count = std::ranges::count_if(report.merge.conflicts,
                                           [](const auto& each) { return !each.resolution; });
  return Error(
             ErrorCode::merge_conflicts,
             fmt::format(
                 "{} unresolved conflict{}; the rows of the clone and of its target are unchanged",
                 count, count == 1 ? "" : "s"))
      .with("remedy", std::string(remedy));
}

MergeStrategy strategy_of(const Arguments& arguments) {
  return enum_named<MergeStrategy>(kStrategyNames, arguments.text(merge_group::kAutomaticStrategy));
}

Status run_clone(Call& call) {
  const Arguments& arguments = call.arguments();
  CloneOptions how;
  how.branch = arguments.text(kTarget);
  how.read_only = arguments.has(kReadOnly);
  how.at = arguments.text(kPin);
  how.name = arguments.text(kName);
  how.open = call.open_options();
  BRAID_ASSIGN(const Origin origin, connect(call, arguments.text(kSource), how));
  const auto work = [&](const CloneOptions& own) {
    return clone_graph(origin, arguments.text(kDirectory), own);
  };
  BRAID_ASSIGN(const TransferReport report, ProgressMeter(call).run(how, work));
  Value::Object object = status_object(report.status);
  append_field(object, "changes",
               wants_json(arguments) ? changes_value(report.merge.changes)
                                     : Value(changes_text(report.merge.changes)));
  BRAID_TRY(call.reply(std::move(object)));
  for (const Warning& note : report.merge.warnings) call.note(note);
  return Unit{};
}

Result<ConflictResolution> resolution_of(const std::string& word) {
  using Choice = ConflictResolution::Choice;
  const std::size_t sign = std::min(word.find('='), word.size());
  const std::string conflict = word.substr(0, sign);
  const std::string choice = word.substr(std::min(sign + 1, word.size()));
  if (choice == "ours" || choice == "theirs")
    return ConflictResolution{conflict, choice == "ours" ? Choice::kOurs : Choice::kTheirs};
  if (choice == "both") return ConflictResolution{conflict, Choice::kBoth};
  const auto parsed = json::parse_parameters(fmt::format(R"({{"value":{}}})", choice));
  if (parsed && parsed->size() == 1)
    return ConflictResolution{conflict, Choice::kValue, parsed->begin()->second};
  return Error(
             ErrorCode::bad_request,
             "<resolve> takes a conflict's id, \"=\", and ours, theirs, both or a JSON value"_refs)
      .with("value", printable(word))
      .with("remedy", "put a string in double quotes: <resolve '3fa85f64d717=\"text\"'>"_refs);
}

/// A library has no console that could end the command, so its cancellation does.
bool pause(const Call& call, std::uint32_t milliseconds) {
  if (!call.holds_graph()) return call.pause(milliseconds);
  env::Mutex mutex;
  env::CondVar never;
  const env::Lock lock(mutex);
  never.wait_for(mutex, std::int64_t{milliseconds} * 1'000'000);
  const std::optional<Cancellation>& cancellation = call.arguments().cancellation;
  return !cancellation || !cancellation->is_cancelled();
}

Status follow(Call& call, Graph& graph, const Origin& origin, const PullOptions& how) {
  const std::shared_ptr<void> shared = call.host().share(graph);
  for (bool was_reached = true;;) {
    const Result<TransferReport> report = pull(graph, origin, how);
    if (!report && (report.error().kind() != ErrorKind::kUnavailable || !clone_status(graph)))
      return report.error();
    if (!report && was_reached)
      call.note("postponed",
                "the replica waits for its origin: " + printable(report.error().message()));
    was_reached = report.ok();
    if (report && report->merge.receipt && !call.holds_graph()) {
      BRAID_TRY(
          call.reply_record(make_fields({{"source", commit_value(report->merge.source)},
                                         {"changes", changes_value(report->merge.changes)}})));
      BRAID_TRY(call.flush());
    }
    if (pause(call, was_reached ? kFollowPauseMs : kRetryPauseMs)) continue;
    return call.holds_graph() ? Error(ErrorCode::cancelled, "the replica no longer follows")
                              : Status(Unit{});
  }
}

Status run_pull(Call& call) {
  const Arguments& arguments = call.arguments();
  PullOptions how;
  how.strategy = strategy_of(arguments);
  how.keep_both = arguments.has(merge_group::kKeepBoth);
  how.rebase = arguments.has(kRebase);
  how.at = arguments.text(kPin);
  for (const std::string& word : arguments.texts(kResolve)) {
    BRAID_ASSIGN(how.resolutions.emplace_back(), resolution_of(word));
  }
  return with_origin(
      call, how, [&](Graph& graph, const Origin& origin, const CloneStatus& status) -> Status {
        if (arguments.has(kFollow) && !status.is_replica)
          return Error(ErrorCode::bad_request, "only a replica can follow its origin")
              .with("remedy", "make one with \"<@clone <read_only>>\""_refs);
        if (arguments.has(kFollow)) return follow(call, graph, origin, how);
        const auto work = [&](const PullOptions& own) { return pull(graph, origin, own); };
        BRAID_ASSIGN(const TransferReport report, ProgressMeter(call).run(how, work));
        return reply_transfer(call, report, kPullRemedy);
      });
}

Status run_push(Call& call) {
  PushOptions how;
  how.strategy = strategy_of(call.arguments());
  how.keep_both = call.arguments().has(merge_group::kKeepBoth);
  how.fence = fence_of(call.arguments().text(kFence));
  how.request = call.arguments().text(kRequest);
  return with_origin(
      call, how, [&](Graph& graph, const Origin& origin, const CloneStatus&) -> Status {
        const auto work = [&](const PushOptions& own) { return push(graph, origin, own); };
        const Result<TransferReport> report = ProgressMeter(call).run(how, work);
        if (report) return reply_transfer(call, *report, kPushRemedy);
        const std::string* const reason = report.error().detail("reason");
        const std::string* const action = report.error().detail("action");
        const bool may_propose = (reason != nullptr && *reason == "protected") ||
                                 (action != nullptr && *action == "branch_merge");
        if (!may_propose || !how.request.empty()) return report.error();
        return base::without_detail(report.error(), "remedy")
            .with("remedy", "push with <request TITLE> to open a merge request"_refs);
      });
}

}  // namespace

Value::Object status_object(const CloneStatus& status) {
  return make_fields({{"origin", status.origin},
                      {"branch", status.branch},
                      {"name", text_or_null(status.name)},
                      {"replica", status.is_replica},
                      {"pinned", status.is_pinned},
                      {"base", commit_value(status.base)},
                      {"pulled", DateTime{status.pulled_ms}},
                      {"unmerged", status.unmerged}});
}

void declare(Operations& table) {
  constexpr std::string_view kOwnCredentials =
      "it uses the files and credentials of the machine that runs it";
  constexpr Omissions kOnlyHere{.http = kOwnCredentials, .mcp = kOwnCredentials};
  constexpr Field kStrategy = merge_group::kAutomaticStrategy;
  table.push_back(
      {.name = "clone",
       .summary = "Make an offline copy of one branch, which can pull and push",
       .examples = {"braid clone https://db.example.com/graphs/team laptop",
                    "braid clone shop.braid mirror --read-only"},
       .fields = fields(kSource, kDirectory, kTarget, kReadOnly, kPin, kName, kActor, kWait),
       .run = run_clone,
       .not_in = kOnlyHere});
  table.push_back(
      {.name = "pull",
       .summary = "Merge the changes of the origin into a clone",
       .examples = {"braid pull laptop", "braid pull laptop --resolve 3fa85f64d717=theirs",
                    "braid pull mirror --follow"},
       .fields = fields(
           kGraph, kStrategy.with_help("On conflicts: fail, ours (the clone wins) or theirs"),
           merge_group::kKeepBoth, kResolve, kRebase, kFollow,
           kPin.with_help(
               "Pin a replica to this commit or tag; the name of its branch ends the pin"),
           kOrigin, kActor, kLockFields),
       .run = run_pull,
       .not_in = kOnlyHere,
       .has_property_values = true});
  table.push_back(
      {.name = "push",
       .summary = "Merge the commits of a clone into its origin, or propose them",
       .examples = {"braid push laptop", "braid push laptop --request 'Cities'"},
       .fields = fields(kGraph, kRequest,
                        kStrategy.with_help("On conflicts: fail, ours (the origin wins) or theirs"),
                        merge_group::kKeepBoth, kFence, kOrigin, kActor, kLockFields),
       .run = run_push,
       .not_in = kOnlyHere,
       .has_property_values = true});
}

}  // namespace braid::ops::clone_group
