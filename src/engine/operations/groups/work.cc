// SPDX-License-Identifier: Apache-2.0
// Operations: work submit, claim, renew, finish, defer, cancel, prune, list, show, stats.
#include "braid/work.h"

#include <span>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/value/fields.h"
#include "engine/data/work_branch.h"
#include "engine/operations/call.h"
#include "engine/operations/changes.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/reports.h"
#include "engine/operations/table.h"
#include "engine/operations/transactions.h"
#include "engine/operations/words.h"
#include "engine/operations/work/item_input.h"
#include "engine/operations/work/worker_steps.h"
#include "formats/input/tabular/encoding.h"

namespace braid::ops::work_group {
namespace {

constexpr std::size_t kItemFileBytesMax = std::size_t{1} << 30U;
// In the order of work::Finish::Outcome.
constexpr std::string_view kOutcomes[] = {"succeeded", "retry", "failed", "cancelled"};

std::string check_interval(std::string_view value) {
  if (duration_of(value)) return {};
  return fmt::format(R"("{}" is not a duration such as 500ms, 30s or 2h)", value);
}

constexpr Field interval(std::string_view name, base::MarkedView help,
                         std::string_view preset = {}) {
  return duration_field(name, help).with_default(preset).with_check(check_interval);
}

constexpr Field kTenant{.name = "tenant",
                        .placeholder = "NAME",
                        .help = "The tenant",
                        .default_value = work::kDefaultTenant};
constexpr Field kOneTenant{
    .name = "tenant", .placeholder = "NAME", .help = "Show only this tenant"};
constexpr Field kQueue{.name = "queue", .placeholder = "NAME", .help = "The queue"};
constexpr Field kOneQueue = kQueue.with_help("The queue (default: all)");
constexpr Field kItem = argument_field("id", "The id of the item");
constexpr Field kId{.name = "id", .placeholder = "ID", .help = "Claim only this item"};
constexpr Field kClass{.name = "resource_class",
                       .placeholder = "NAME",
                       .help = "Claim only items of this resource class"};
constexpr Field kGroup{.name = "fairness_group",
                       .placeholder = "NAME",
                       .help = "Claim only items of this fairness group"};
constexpr Field kPayload{.name = "payload",
                         .placeholder = "REF",
                         .help = "A reference to the work, such as a key or a path"};
constexpr Field kDelay = interval("delay", "The time before the item can be claimed", "0s");
constexpr Field kDependsOn{.name = "depends_on",
                           .placeholder = "ID",
                           .help = "Wait until this item has succeeded; can be repeated",
                           .repeats = true};
constexpr Field kRunAnyway =
    flag_field("run_anyway", "Run even if a dependency ends without success");
constexpr Field kPriority{.name = "priority",
                          .type = FieldType::kInteger,
                          .placeholder = "N",
                          .help = "Lower numbers are claimed first",
                          .default_value = "0"};
constexpr Field kDeadline{
    .name = "deadline",
    .placeholder = "DURATION|TIME",
    .help = "After this time, make the item a dead letter instead of starting it"};
constexpr Field kAttempts{.name = "max_attempts",
                          .type = FieldType::kInteger,
                          .placeholder = "N",
                          .help = "Make the item a dead letter after N failed attempts",
                          .default_value = "5"};
/// Each sets the field of the same name in set_item_field().
constexpr Field kItemFields[] = {
    kQueue,
    kPayload,
    kId.with_help("An id that is unique within the tenant (default: generated)"),
    kPriority,
    kDeadline,
    kDelay,
    kClass.with_help("The kind of worker that the item needs"),
    kGroup.with_help("A group that workers can be reserved for"),
    kAttempts,
    interval("backoff", "The longest delay before the first retry; it doubles each time", "1s"),
    interval("max_backoff", "The longest delay before any retry", "5m")};
constexpr Field kItems{
    .name = "items",
    .type = FieldType::kFile,
    .placeholder = "FILE",
    .help = "Submit one item for each line of a JSON Lines file; - for standard input",
    .excludes = "id"};
constexpr Field kInFlight =
    number_field("max_tenant_in_flight", "N",
                 "Claim only while the tenant has fewer valid leases than this; 1 to 4096")
        .with_default("64");
constexpr Field kLease = interval("lease", "The duration of the lease", "30s");
constexpr Field kEpoch =
    positive_field("epoch", "N", "The epoch (fencing token) that the claim returned").required();
constexpr Field kOutcome{.name = "outcome",
                         .placeholder = "OUTCOME",
                         .help = "succeeded, retry (a temporary failure), failed or cancelled",
                         .default_value = "succeeded",
                         .choices = kOutcomes};
constexpr Field kResult{
    .name = "result", .placeholder = "REF", .help = "A reference to the result"};
constexpr Field kReason{
    .name = "reason", .placeholder = "REF", .help = "A reference to the error or reason"};
constexpr Field kMerge{.name = "merge",
                       .placeholder = "SOURCE",
                       .help = "Merge this branch into <branch> in the same commit"_refs,
                       .is_revision = true};
constexpr Field kDeleteSource{.name = "delete_branch",
                              .type = FieldType::kFlag,
                              .help = "Delete the merged branch",
                              .needs = "merge"};
constexpr Field kState{.name = "state",
                       .placeholder = "STATE",
                       .help = "List only items in this state, such as dead_letter",
                       .choices = work::kStateNames};
constexpr Field kEndedBefore =
    interval("older_than", "Remove the items that ended at least this long ago").required();
constexpr Field kAfter{
    .name = "after", .placeholder = "ID", .help = "List only items submitted after this one"};
constexpr Field kDependantsOf{.name = "dependants_of",
                              .placeholder = "ID",
                              .help = "List only the items that would be cancelled with this one"};
constexpr Field kLimit = limit_field("List at most N items; 0 lists all");
constexpr Field kDrain = flag_field("drain", "Exit when every matching item has ended");
constexpr Field kOnBranch =
    flag_field("on_branch", "Give each attempt a new branch, and merge it when the item succeeds");
constexpr Field kTimeLimit =
    interval("timeout", "Stop the command and fail the attempt after this time");
constexpr Field kFatalStatus = positive_field(
    "fatal_status", "N", "Do not retry an item if the command exits with this status");

work::Ticket ticket_of(const Arguments& arguments) {
  return {arguments.text(kItem), arguments.number(kEpoch).value_or(0)};
}

work::ClaimOptions claim_options_of(const Arguments& arguments) {
  return {arguments.text(kQueue),         arguments.number(kInFlight).value_or(0),
          duration_ms(arguments, kLease), arguments.text(kId),
          arguments.text(kClass),         arguments.text(kGroup)};
}

Result<work::NewItem> new_item_of(const Arguments& arguments) {
  work::NewItem item{.depends_on = arguments.texts(kDependsOn),
                     .run_anyway = arguments.has(kRunAnyway)};
  for (const Field& field : kItemFields) {
    if (arguments.has(field)) BRAID_TRY(set_item_field(item, field.name, arguments.text(field)));
  }
  return item;
}

base::MarkedText check_submit(const Arguments& arguments) {
  if (!arguments.has(kItems) && !(arguments.has(kQueue) && arguments.has(kPayload))) {
    return "specify <queue> and <payload>, or <items FILE>"_refs;
  }
  const Result<work::NewItem> item = new_item_of(arguments);
  return item ? check_transaction_fields(arguments) : item.error().message();
}

/// Splits the items of a file into the largest submissions that fit one operation.
Status each_submission(const Call& call, std::string_view text, const work::NewItem& defaults,
                       const std::function<Status(std::span<const work::NewItem>)>& visit) {
  std::vector<work::NewItem> items;
  std::size_t dependencies = 0;
  BRAID_TRY(read_items(text, defaults, call.host().holder(), [&](work::NewItem& item) -> Status {
    dependencies += item.depends_on.size();
    if (items.size() == work::kSubmitItemsMax || dependencies > work::kSubmitDependenciesMax) {
      BRAID_TRY(visit(items));
      items.clear();
      dependencies = item.depends_on.size();
    }
    items.push_back(std::move(item));
    return Unit{};
  }));
  return visit(items);
}

Status submit_in_parts(Call& call, Graph& graph, std::string_view text,
                       const work::NewItem& defaults) {
  const Arguments& arguments = call.arguments();
  MutateOptions write{write_options_of(arguments)};
  std::uint64_t submitted = 0;
  std::uint64_t commits = 0;
  bool is_replayed = true;
  BRAID_TRY(
      each_submission(call, text, defaults, [&](std::span<const work::NewItem> items) -> Status {
        if (++commits > 1 && arguments.has(kKey))
          write.key = fmt::format("{}/{}", arguments.text(kKey), commits);
        const auto receipt =
            graph.commit({{work::submit_request(items, arguments.text(kTenant))}}, write);
        if (!receipt)
          return receipt.error().with("submitted", submitted).with("parts_committed", commits - 1);
        submitted += items.size();
        is_replayed = is_replayed && receipt->replayed;
        return Unit{};
      }));
  call.set_replayed(is_replayed);
  return call.reply_committed(columnar::make_fields(
      {{"submitted", submitted}, {"commits", commits}, {"replayed", is_replayed}}));
}

Status run_submit(Call& call) {
  const Arguments& arguments = call.arguments();
  BRAID_ASSIGN(const work::NewItem defaults, new_item_of(arguments));
  std::vector<work::NewItem> first = {defaults};
  std::string text;
  int parts = 0;
  if (arguments.has(kItems)) {
    BRAID_ASSIGN(text, call.read_input(arguments.text(kItems), kItemFileBytesMax));
    BRAID_ASSIGN(text, tabular::decoded_text(text, {arguments.text(kItems)}));
    // This pass finds any malformed line before the first commit.
    BRAID_TRY(
        each_submission(call, text, defaults, [&](std::span<const work::NewItem> items) -> Status {
          if (++parts == 1) first.assign(items.begin(), items.end());
          return Unit{};
        }));
  }
  if (parts <= 1)
    return commit_operation(call, work::submit_request(first, arguments.text(kTenant)));
  if (has_mutation(arguments) || arguments.has(kIfVersion)) {
    return Error(ErrorCode::resource_limit, "the items do not fit in one commit")
        .with("resource", "submission_items")
        .with("limit", work::kSubmitItemsMax)
        .with("remedy", "submit fewer items, or leave out the mutation and <if_version>"_refs);
  }
  return call.write_graph(
      [&](Graph& graph) { return submit_in_parts(call, graph, text, defaults); });
}

Status run_claim(Call& call) {
  const Arguments& arguments = call.arguments();
  const work::ClaimOptions how = claim_options_of(arguments);
  return call.write_graph([&](Graph& graph) -> Status {
    BRAID_ASSIGN(
        const work::Claim claim,
        work::Queues(graph, arguments.text(kTenant)).claim(how, write_options_of(arguments)));
    if (claim.outcome == work::Claim::Outcome::kTenantQuota) {
      return Error(ErrorCode::tenant_quota, "the tenant has reached its limit of valid leases")
          .with("tenant", arguments.text(kTenant))
          .with("limit", how.max_tenant_in_flight)
          .with("remedy", arguments.has(kKey) ? "claim with a new key when a lease has ended"
                                              : "claim again when a lease has ended");
    }
    const Value::Object receipt = transaction_receipt(call, claim.receipt, false);
    return claim.receipt.commit ? call.reply_committed(receipt) : call.reply(receipt);
  });
}

Status run_renew(Call& call) {
  const Arguments& arguments = call.arguments();
  return commit_operation(call,
                          work::renew_request(ticket_of(arguments), duration_ms(arguments, kLease),
                                              arguments.text(kTenant)));
}

base::MarkedText check_finish(const Arguments& arguments) {
  if (!arguments.has(kMerge)) return check_transaction_fields(arguments);
  return has_mutation(arguments) ? "<merge> cannot be combined with a mutation"_refs : "";
}

Status run_finish(Call& call) {
  const Arguments& arguments = call.arguments();
  const std::string tenant = arguments.text(kTenant);
  const work::Finish finish{
      enum_named<work::Finish::Outcome>(kOutcome.choices, arguments.text(kOutcome)),
      arguments.text(kResult), arguments.text(kReason)};
  if (!arguments.has(kMerge)) {
    return commit_transaction(call, [&](Graph& graph, Transaction& transaction) -> Status {
      transaction.operations.push_back(work::finish_request(ticket_of(arguments), finish, tenant));
      if (finish.outcome != work::Finish::Outcome::kSucceeded) return Unit{};
      return work::check_nothing_to_merge(graph, tenant, ticket_of(arguments));
    });
  }
  MergeOptions merge{write_options_of(arguments)};
  merge.delete_source = arguments.has(kDeleteSource);
  return call.write_graph([&](Graph& graph) -> Status {
    work::Queues queues(graph, tenant);
    BRAID_ASSIGN(
        const Receipt receipt,
        queues.finish_with_merge(ticket_of(arguments), arguments.text(kMerge), finish, merge));
    return call.reply_committed(transaction_receipt(call, receipt, true));
  });
}

Status run_defer(Call& call) {
  const Arguments& arguments = call.arguments();
  return commit_operation(call,
                          work::defer_request(ticket_of(arguments), duration_ms(arguments, kDelay),
                                              arguments.text(kReason), arguments.text(kTenant)));
}

Status run_cancel(Call& call) {
  const Arguments& arguments = call.arguments();
  return commit_operation(call, work::cancel_request(arguments.text(kItem), arguments.text(kReason),
                                                     arguments.text(kTenant)));
}

Status run_prune(Call& call) {
  const Arguments& arguments = call.arguments();
  work::PruneOptions filter{duration_ms(arguments, kEndedBefore),
                            arguments.text(kQueue),
                            {},
                            write_options_of(arguments).actor};
  if (arguments.has(kState))
    filter.state = enum_named<work::State>(kState.choices, arguments.text(kState));
  return call.write_graph([&](Graph& graph) -> Status {
    BRAID_ASSIGN(const auto pruned, work::Queues(graph, arguments.text(kTenant)).prune(filter));
    return call.reply_committed(columnar::make_fields({{"pruned", pruned}}));
  });
}

Value or_null(std::int64_t time_ms) { return time_ms == 0 ? Value() : Value(DateTime{time_ms}); }

Value::Object item_summary(const work::Item& item) {
  return columnar::make_fields({{"id", item.id},
                                {"queue", item.queue},
                                {"state", std::string(name_of(item.state))},
                                {"priority", item.priority},
                                {"attempt", item.attempt},
                                {"payload", item.payload},
                                {"reason", text_or_null(item.reason)},
                                {"expired", item.is_expired}});
}

Status run_list(Call& call) {
  const Arguments& arguments = call.arguments();
  work::ListOptions filter{arguments.text(kQueue),
                           {},
                           arguments.text(kAfter),
                           arguments.number(kLimit).value_or(0),
                           arguments.text(kDependantsOf)};
  if (arguments.has(kState))
    filter.state = enum_named<work::State>(kState.choices, arguments.text(kState));
  BRAID_ASSIGN(const Graph graph, call.open_for_reading());
  BRAID_ASSIGN(const auto items, work::Queues(graph, arguments.text(kTenant)).list(filter));
  QueryResult rows{item_summary({}).names, {}};
  for (const work::Item& item : items) rows.rows.push_back(item_summary(item).values);
  return call.reply_rows(rows);
}

Status run_show(Call& call) {
  const Arguments& arguments = call.arguments();
  BRAID_ASSIGN(const Graph graph, call.open_for_reading());
  BRAID_ASSIGN(const work::Item item,
               work::Queues(graph, arguments.text(kTenant)).show(arguments.text(kItem)));
  Value::Object object = item_summary(item);
  append_field(object, "result", text_or_null(item.result));
  append_field(object, "epoch", item.epoch);
  append_field(object, "lease_until", or_null(item.lease_until_ms));
  append_field(object, "not_before", or_null(item.not_before_ms));
  append_field(object, "deadline", or_null(item.deadline_ms));
  append_field(object, "depends_on", Value::List(item.depends_on.begin(), item.depends_on.end()));
  append_field(object, "pending_dependencies", item.pending_dependencies);
  append_field(object, "run_anyway", item.run_anyway);
  append_field(object, "resource_class", text_or_null(item.resource_class));
  append_field(object, "fairness_group", text_or_null(item.fairness_group));
  append_field(object, "max_attempts", item.max_attempts);
  append_field(object, "backoff_ms", item.backoff_ms);
  append_field(object, "max_backoff_ms", item.max_backoff_ms);
  append_field(object, "created", DateTime{item.created_ms});
  append_field(object, "updated", DateTime{item.updated_ms});
  return call.reply(object);
}

Status run_stats(Call& call) {
  const Arguments& arguments = call.arguments();
  BRAID_ASSIGN(const Graph graph, call.open_for_reading());
  BRAID_ASSIGN(const auto all, arguments.has(kOneTenant)
                                   ? work::Queues(graph, arguments.text(kOneTenant)).stats()
                                   : work::stats(graph));
  QueryResult rows{{"tenant", "queue"}, {}};
  for (const std::string_view state : work::kStateNames) rows.columns.emplace_back(state);
  rows.columns.emplace_back("expired");
  for (const work::QueueStats& one : all) {
    if (arguments.has(kQueue) && one.queue != arguments.text(kQueue)) continue;
    std::vector<Value> row = {one.tenant, one.queue};
    for (const std::uint64_t count : one.counts) row.emplace_back(count);
    row.emplace_back(one.expired);
    rows.rows.push_back(std::move(row));
  }
  return call.reply_rows(rows);
}

void declare_writes(Operations& table) {
  using enum Action;
  table.push_back(domain_write(
      {.name = "work submit",
       .summary = "Add items to a queue",
       .examples = {"braid work submit shop.braid --queue mail --payload order/17 --id mail-17",
                    "braid work submit shop.braid --queue mail --items items.jsonl"},
       .fields = fields(kItemFields, kDependsOn, kRunAnyway, kItems, kTenant),
       .check = check_submit,
       .run = run_submit}));
  table.push_back(
      {.name = "work claim",
       .summary = "Lease the next ready item",
       .examples = {"braid work claim shop.braid --queue mail --max-tenant-in-flight 8"},
       .fields = fields(kGraph, kOneQueue, kInFlight.required(), kLease, kId, kClass, kGroup,
                        kTenant, kWriteFields, kScopeFence),
       .access = changes_domain(),
       .run = run_claim,
       .takes_leases = true});
  table.push_back(
      domain_write({.name = "work renew",
                    .summary = "Extend a lease",
                    .examples = {"braid work renew shop.braid mail-17 --epoch 1 --lease 5m"},
                    .fields = fields(kItem, kEpoch, kLease, kTenant),
                    .run = run_renew}));
  table.push_back(
      {.name = "work finish",
       .summary = "End an attempt, optionally with a graph mutation or a merge",
       .examples = {"braid work finish shop.braid mail-17 --epoch 1",
                    "braid work finish shop.braid mail-17 --epoch 1 --outcome retry"},
       .fields = fields(kGraph, kItem, kEpoch, kOutcome, kResult, kReason, kMerge, kDeleteSource,
                        kTenant, kWriteFields, kTransactionFields),
       .access = {{kDomainChange, kDomainRead, kRead, kChange, kBranchCreate, kBranchDelete,
                   kBranchMerge, kSchemaApply},
                  {"commit", "mutate", "merge", "create_branch", "delete_branch", "apply_schema"}},
       .check = check_finish,
       .run = run_finish});
  table.push_back(
      domain_write({.name = "work defer",
                    .summary = "Release an item without using up an attempt",
                    .examples = {"braid work defer shop.braid mail-17 --epoch 1 --delay 10m"},
                    .fields = fields(kItem, kEpoch, kDelay, kReason, kTenant),
                    .run = run_defer}));
  table.push_back(domain_write({.name = "work cancel",
                                .summary = "Cancel an item that no worker holds",
                                .examples = {"braid work cancel shop.braid mail-17"},
                                .fields = fields(kItem, kReason, kTenant),
                                .run = run_cancel}));
  table.push_back({.name = "work prune",
                   .summary = "Remove items that have ended",
                   .examples = {"braid work prune shop.braid --older-than 7d --state succeeded"},
                   .fields = fields(kGraph, kEndedBefore, kOneQueue,
                                    kState.with_help("Remove only items in this final state"),
                                    kTenant, kActor, kLockFields),
                   .access = changes_domain(),
                   .run = run_prune,
                   .not_in = kIrreversible});
}

}  // namespace

std::vector<Field> worker_fields() {
  return fields(kQueue.required(), kDrain, kOnBranch,
                kBranch.with_help("The branch that attempts start from and merge into"), kLease,
                kTimeLimit, kFatalStatus, kInFlight, kClass, kGroup, kTenant, kActor, kPurpose,
                kScopeFence, kAcceptClock);
}

WorkerOptions worker_options(const Arguments& arguments) {
  return {.tenant = arguments.text(kTenant),
          .claim = claim_options_of(arguments),

          .write = write_options_of(arguments),
          .drains = arguments.has(kDrain),
          .uses_branches = arguments.has(kOnBranch),
          .timeout_ms = static_cast<std::int64_t>(duration_ms(arguments, kTimeLimit)),
          .fatal_status = arguments.number(kFatalStatus)};
}

void declare(Operations& table) {
  table.push_back({.name = "work",
                   .summary = "Use durable work queues",
                   .examples = {"braid work submit shop.braid --queue mail --payload order/17"}});
  declare_writes(table);
  table.push_back({.name = "work list",
                   .summary = "List items in order of submission",
                   .examples = {"braid work list shop.braid --state dead_letter"},
                   .fields = fields(kGraph, kOneQueue, kState, kAfter, kDependantsOf, kLimit,
                                    kTenant, kRowFields),
                   .access = reads_domain(),
                   .run = run_list});
  table.push_back({.name = "work show",
                   .summary = "Show one item",
                   .examples = {"braid work show shop.braid mail-17"},
                   .fields = fields(kGraph, kItem, kTenant),
                   .access = reads_domain(),
                   .run = run_show});
  table.push_back({.name = "work stats",
                   .summary = "Count the items of each queue by state",
                   .examples = {"braid work stats shop.braid"},
                   .fields = fields(kGraph, kOneQueue, kOneTenant, kRowFields),
                   .access = reads_domain(),
                   .run = run_stats});
}

}  // namespace braid::ops::work_group
