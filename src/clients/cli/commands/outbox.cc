// SPDX-License-Identifier: Apache-2.0
// braid outbox claim, ack, release, status, rewind, dead-letters
#include "braid/outbox.h"

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/value/fields.h"
#include "clients/cli/changes.h"
#include "clients/cli/context.h"
#include "clients/cli/groups.h"
#include "clients/cli/options.h"
#include "clients/cli/text.h"
#include "clients/cli/transactions.h"
#include "clients/cli/words.h"

namespace braid::cli::outbox_group {
namespace {

std::string check_target(std::string_view value) {
  if (value == "latest" || check_number(value).empty()) return {};
  return fmt::format(R"("{}" is not a sequence number or "latest")", value);
}

constexpr Option kConsumer{
    .name = "--consumer", .value = "NAME", .help = "The consumer", .is_required = true};
constexpr Option kOneConsumer{
    .name = "--consumer", .value = "NAME", .help = "Show only this consumer"};
constexpr Option kStreamBranch{
    .name = "--branch",
    .value = "BRANCH",
    .help = "Read only the commits to this branch (default: all branches)",
    .excludes = "--domain"};
constexpr Option kStreamDomain{
    .name = "--domain", .value = "NAME", .help = "Read the events of this domain, such as kv"};
constexpr Option kLimit{.name = "--limit",
                        .value = "N",
                        .help = "Claim at most N events",
                        .default_value = "100",
                        .check = check_positive_number};
constexpr Option kLease{.name = "--lease",
                        .value = "DURATION",
                        .help = "The time allowed for acknowledging the events",
                        .default_value = "30s",
                        .check = check_duration};
constexpr Option kAttempts{
    .name = "--max-attempts",
    .value = "N",
    .help = "Make an event a dead letter after N failed attempts; 0 never does",
    .default_value = "16",
    .check = check_number};
constexpr Option kChanges{.name = "--changes",
                          .help = "Include the changed rows, or the effect of a domain operation"};
constexpr Option kEpoch{.name = "--epoch",
                        .value = "N",
                        .help = "The epoch that the claim returned",
                        .check = check_positive_number,
                        .is_required = true};
constexpr Option kThrough{
    .name = "--through",
    .value = "SEQUENCE",
    .help = "Acknowledge the events up to this one (default: all that were claimed)",
    .check = check_positive_number,
    .excludes = "--sequence"};
constexpr Option kSequence{.name = "--sequence",
                           .value = "SEQUENCE",
                           .help = "Acknowledge one event, which must be the next in order",
                           .check = check_positive_number};
constexpr Option kDigest{.name = "--digest",
                         .value = "HASH",
                         .help = "Acknowledge only if the claim returned this digest"};
constexpr Option kReason{
    .name = "--reason", .value = "TEXT", .help = "Why processing failed", .check = nullptr};
constexpr Option kDeadLetter{.name = "--dead-letter",
                             .help = "Make the first unacknowledged event a dead letter now"};
constexpr Option kTo{
    .name = "--to",
    .value = "SEQUENCE",
    .help = "Resume after this sequence number, 0 for the beginning, or \"latest\"",
    .check = check_target,
    .is_required = true};
constexpr Option kSkip{.name = "--skip",
                       .help = "Allow moving the cursor forward, and creating the consumer"};
constexpr Option kAfter{.name = "--after",
                        .value = "SEQUENCE",
                        .help = "List only events after this one",
                        .check = check_number};
constexpr Option kListLimit{.name = "--limit",
                            .value = "N",
                            .help = "List at most N events; 0 lists all",
                            .default_value = "0",
                            .check = check_number};
constexpr Option kConsumerFence =
    kFence.with_help("Fencing token: later writers with a lower token or none are rejected");

std::optional<Sequence> sequence_of(const Arguments& arguments, const Option& option) {
  const auto number = arguments.number(option);
  return number ? std::optional(Sequence{*number}) : std::nullopt;
}

outbox::Stream stream_of(const Arguments& arguments) {
  return {arguments.text(kStreamBranch), arguments.text(kStreamDomain)};
}

/// For the commands in which --branch selects the stream.
WriteOptions without_branch(const Arguments& arguments) {
  WriteOptions write = write_options_of(arguments);
  write.branch = kBranch.default_value;
  return write;
}

Value or_null(const std::string& text) { return text.empty() ? Value() : Value(text); }
Value or_null(std::optional<Sequence> sequence) {
  return sequence ? Value(sequence->value) : Value();
}

Value::Object event_object(const outbox::Event& event) {
  Value::Object object =
      columnar::make_fields({{"sequence", event.sequence.value},
                             {"previous", event.previous.value},
                             {"kind", event.kind},
                             {"operation", event.operation},
                             {"commit", event.commit.to_string()},
                             {"position", event.position.value},
                             {"time", DateTime{event.committed_ms}},
                             {"branch", or_null(event.branch)},
                             {"version_scope", event.domain.empty() ? "graph" : "non_graph"},
                             {"version", event.version.value},
                             {"domain", or_null(event.domain)},
                             {"scope", or_null(event.scope)}});
  if (event.changes) {
    append_field(object, "schema", schema_changes_value(event.changes->schema));
    append_field(object, "rows", row_diffs_value(event.changes->rows));
  }
  if (event.effect) append_field(object, "effect", readable_fields(*event.effect));
  return object;
}

std::string event_text(const outbox::Event& event) {
  const std::string what =
      event.domain.empty()
          ? fmt::format("{} on {}, version {}", event.operation, event.branch, event.version.value)
          : fmt::format("{} in {}", event.kind, event.scope);
  std::string text =
      fmt::format("event {}: {} {} {}\n", event.sequence.value, event.commit.to_string(),
                  cell_text(DateTime{event.committed_ms}), printable(what));
  if (event.changes) {
    text += schema_changes_text(event.changes->schema);
    for (const RowDiff& row : event.changes->rows) text += row_diff_text(row);
  }
  if (event.effect) text += cell_text(readable_fields(*event.effect)) + '\n';
  return text;
}

Status print_batch(Context& context, const outbox::Batch& batch) {
  const auto if_leased = [&](const Value& value) { return batch.events.empty() ? Value() : value; };
  Value::Object object =
      columnar::make_fields({{"consumer", context.arguments().text(kConsumer)},
                             {"epoch", if_leased(batch.epoch)},
                             {"lease_until", if_leased(DateTime{batch.lease_until_ms})},
                             {"attempt", if_leased(batch.attempt)},
                             {"digest", if_leased(batch.digest)},
                             {"dead_letter", or_null(batch.dead_letter)},
                             {"replayed", batch.replayed}});
  if (prints_json(context.arguments())) {
    Value::List events;
    for (const outbox::Event& event : batch.events) events.emplace_back(event_object(event));
    append_field(object, "events", std::move(events));
    return context.print_object(object);
  }
  append_field(object, "events", std::uint64_t{batch.events.size()});
  BRAID_TRY(context.print_object(object));
  for (const outbox::Event& event : batch.events) BRAID_TRY(context.print_bytes(event_text(event)));
  return Unit{};
}

Result<int> run_claim(Context& context) {
  const Arguments& arguments = context.arguments();
  const outbox::ClaimOptions claim{
      .stream = stream_of(arguments),
      .limit = arguments.number(kLimit).value_or(0),
      .lease_ms = static_cast<std::uint64_t>(duration_of(arguments.text(kLease)).value_or(0)),
      .attempts_max = arguments.number(kAttempts).value_or(0),
      .with_changes = arguments.has(kChanges)};
  outbox::Batch batch;
  BRAID_TRY(context.write_graph([&](Graph& graph) -> Status {
    BRAID_ASSIGN(batch,
                 outbox::claim(graph, arguments.text(kConsumer), claim, without_branch(arguments)));
    return Unit{};
  }));
  // The graph is closed first, so that the reader of a pipe can acknowledge while this prints.
  BRAID_TRY(print_batch(context, batch));
  return 0;
}

Result<int> run_ack(Context& context) {
  const Arguments& arguments = context.arguments();
  const outbox::Ack ack{
      .epoch = arguments.number(kEpoch).value_or(0),
      .through = sequence_of(arguments, arguments.has(kSequence) ? kSequence : kThrough),
      .first = sequence_of(arguments, kSequence),
      .digest = arguments.text(kDigest)};
  const auto if_repeated =
      has_mutation(arguments) ? outbox::IfRepeated::kRefuse : outbox::IfRepeated::kSucceed;
  return commit_operation(context,
                          outbox::ack_request(arguments.text(kConsumer), ack, if_repeated));
}

Result<int> run_release(Context& context) {
  const Arguments& arguments = context.arguments();
  const outbox::Release release{arguments.number(kEpoch).value_or(0), arguments.text(kReason),
                                arguments.has(kDeadLetter)};
  return commit_operation(context, outbox::release_request(arguments.text(kConsumer), release));
}

Result<int> run_delete(Context& context) {
  const Arguments& arguments = context.arguments();
  return context.write_graph([&](Graph& graph) -> Status {
    BRAID_ASSIGN(const Receipt receipt, outbox::delete_consumer(graph, arguments.text(kConsumer),
                                                                without_branch(arguments)));
    return context.print_committed(transaction_receipt(receipt, false));
  });
}

Result<int> run_rewind(Context& context) {
  const Arguments& arguments = context.arguments();
  const outbox::Rewind target{sequence_of(arguments, kTo), arguments.has(kSkip),
                              stream_of(arguments)};
  return context.write_graph([&](Graph& graph) -> Status {
    BRAID_ASSIGN(const Receipt receipt, outbox::rewind(graph, arguments.text(kConsumer), target,
                                                       without_branch(arguments)));
    return context.print_committed(transaction_receipt(receipt, false));
  });
}

Result<int> run_status(Context& context) {
  const Arguments& arguments = context.arguments();
  BRAID_ASSIGN(const Graph graph, context.open_for_reading());
  std::vector<outbox::ConsumerStatus> all;
  if (arguments.has(kOneConsumer)) {
    BRAID_ASSIGN(all.emplace_back(), outbox::status(graph, arguments.text(kOneConsumer)));
  } else {
    BRAID_ASSIGN(all, outbox::status(graph));
  }
  QueryResult rows{{"consumer", "branch", "domain", "cursor", "latest", "epoch", "lease_until",
                    "attempts", "dead_letters", "reason"},
                   {}};
  for (const outbox::ConsumerStatus& one : all) {
    rows.rows.push_back({one.consumer, or_null(one.stream.branch), or_null(one.stream.domain),
                         one.cursor.value, or_null(one.latest), one.epoch,
                         one.lease_until_ms ? Value(DateTime{*one.lease_until_ms}) : Value(),
                         one.attempts, one.dead_letters, or_null(one.reason)});
  }
  BRAID_TRY(context.print_rows(rows));
  return 0;
}

Result<int> run_dead_letters(Context& context) {
  const Arguments& arguments = context.arguments();
  BRAID_ASSIGN(const Graph graph, context.open_for_reading());
  BRAID_ASSIGN(const auto letters, outbox::dead_letters(graph, arguments.text(kConsumer),
                                                        {arguments.number(kAfter).value_or(0)},
                                                        arguments.number(kListLimit).value_or(0)));
  QueryResult rows{{"sequence", "commit", "operation", "attempts", "failed_at", "reason"}, {}};
  for (const outbox::DeadLetter& letter : letters) {
    rows.rows.push_back({letter.event.sequence.value, letter.event.commit.to_string(),
                         letter.event.operation, letter.attempts, DateTime{letter.failed_ms},
                         or_null(letter.reason)});
  }
  BRAID_TRY(context.print_rows(rows));
  return 0;
}

}  // namespace

void declare(Commands& commands) {
  commands.push_back({.name = "outbox",
                      .summary = "Consume the events of commits",
                      .examples = {"braid outbox claim shop.braid --consumer mailer"}});
  commands.push_back(
      {.name = "outbox claim",
       .summary = "Lease a consumer's next events",
       .examples = {"braid outbox claim shop.braid --consumer mailer --limit 10 --lease 5m",
                    "braid outbox claim shop.braid --consumer cache --domain kv --changes"},
       .options = options(kGraph, kConsumer, kLimit, kLease, kStreamBranch, kStreamDomain, kChanges,
                          kAttempts, kWriteOptions, kConsumerFence),
       .run = run_claim});
  commands.push_back({.name = "outbox ack",
                      .summary = "Acknowledge claimed events and advance the cursor",
                      .examples = {"braid outbox ack shop.braid --consumer mailer --epoch 1"},
                      .options = options(kGraph, kConsumer, kEpoch, kThrough, kSequence, kDigest,
                                         kWriteOptions, kTransactionOptions),
                      .check = check_transaction_options,
                      .run = run_ack});
  commands.push_back(
      {.name = "outbox release",
       .summary = "End a lease without acknowledging its events",
       .examples = {"braid outbox release shop.braid --consumer mailer --epoch 1 --reason timeout"},
       .options =
           options(kGraph, kConsumer, kEpoch, kReason, kDeadLetter, kWriteOptions, kConsumerFence),
       .run = run_release});
  commands.push_back({.name = "outbox delete",
                      .summary = "Delete a consumer with its cursor and dead letters",
                      .examples = {"braid outbox delete shop.braid --consumer mailer"},
                      .options = options(kGraph, kConsumer, kWriteOptions, kConsumerFence),
                      .run = run_delete});
  commands.push_back({.name = "outbox status",
                      .summary = "List the consumers with their cursors and leases",
                      .examples = {"braid outbox status shop.braid"},
                      .options = options(kGraph, kOneConsumer, kRowOptions),
                      .run = run_status});
  commands.push_back(
      {.name = "outbox rewind",
       .summary = "Set a consumer's cursor",
       .examples = {"braid outbox rewind shop.braid --consumer mailer --to 0",
                    "braid outbox rewind shop.braid --consumer alerts --to latest --skip"},
       .options = options(kGraph, kConsumer, kTo, kSkip,
                          kStreamBranch.with_help("The branch that a new consumer reads"),
                          kStreamDomain.with_help("The domain that a new consumer reads"),
                          kWriteOptions, kConsumerFence),
       .run = run_rewind});
  commands.push_back({.name = "outbox dead-letters",
                      .summary = "List the events that a consumer failed to process",
                      .examples = {"braid outbox dead-letters shop.braid --consumer mailer"},
                      .options = options(kGraph, kConsumer, kAfter, kListLimit, kRowOptions),
                      .run = run_dead_letters});
}

}  // namespace braid::cli::outbox_group
