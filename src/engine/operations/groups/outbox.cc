// SPDX-License-Identifier: Apache-2.0
// Operations: outbox claim, ack, release, status, rewind, dead-letters.
#include "braid/outbox.h"

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/value/fields.h"
#include "engine/operations/call.h"
#include "engine/operations/changes.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/reports.h"
#include "engine/operations/table.h"
#include "engine/operations/text/text.h"
#include "engine/operations/transactions.h"

namespace braid::ops::outbox_group {
namespace {

std::string check_target(std::string_view value) {
  if (value == "latest" || check_number(value).empty()) return {};
  return fmt::format(R"("{}" is not a sequence number or "latest")", value);
}

constexpr Field kConsumer{
    .name = "consumer", .placeholder = "NAME", .help = "The consumer", .is_required = true};
constexpr Field kOneConsumer{
    .name = "consumer", .placeholder = "NAME", .help = "Show only this consumer"};
constexpr Field kStreamBranch{
    .name = "branch",
    .placeholder = "BRANCH",
    .help = "Read only the commits to this branch (default: all branches)",
    .excludes = "domain"};
constexpr Field kStreamDomain{
    .name = "domain", .placeholder = "NAME", .help = "Read the events of this domain, such as kv"};
constexpr Field kLimit = positive_field("limit", "N", "Claim at most N events").with_default("100");
constexpr Field kLease =
    duration_field("lease", "The time allowed for acknowledging the events").with_default("30s");
constexpr Field kAttempts =
    number_field("max_attempts", "N",
                 "Make an event a dead letter after N failed attempts; 0 never does")
        .with_default("16");
constexpr Field kChanges =
    flag_field("changes", "Include the changed rows, or the effect of a domain operation");
constexpr Field kEpoch =
    positive_field("epoch", "N", "The epoch that the claim returned").required();
constexpr Field kThrough{
    .name = "through",
    .type = FieldType::kInteger,
    .placeholder = "SEQUENCE",
    .help = "Acknowledge the events up to this one (default: all that were claimed)",
    .check = check_positive_number,
    .excludes = "sequence"};
constexpr Field kSequence = positive_field(
    "sequence", "SEQUENCE", "Acknowledge one event, which must be the next in order");
constexpr Field kDigest{.name = "digest",
                        .placeholder = "HASH",
                        .help = "Acknowledge only if the claim returned this digest"};
constexpr Field kReason{
    .name = "reason", .placeholder = "TEXT", .help = "Why processing failed", .check = nullptr};
constexpr Field kDeadLetter =
    flag_field("dead_letter", "Make the first unacknowledged event a dead letter now");
constexpr Field kTo{.name = "to",
                    .placeholder = "SEQUENCE",
                    .help = "Resume after this sequence number, 0 for the beginning, or \"latest\"",
                    .check = check_target,
                    .is_required = true};
constexpr Field kSkip =
    flag_field("skip", "Allow moving the cursor forward, and creating the consumer");
constexpr Field kAfter = number_field("after", "SEQUENCE", "List only events after this one");
constexpr Field kListLimit = limit_field("List at most N events; 0 lists all");

std::optional<Sequence> sequence_of(const Arguments& arguments, const Field& field) {
  const auto number = arguments.number(field);
  return number ? std::optional(Sequence{*number}) : std::nullopt;
}

outbox::Stream stream_of(const Arguments& arguments) {
  return {arguments.text(kStreamBranch), arguments.text(kStreamDomain)};
}

/// For the operations in which --branch selects the stream.
WriteOptions without_branch(const Arguments& arguments) {
  WriteOptions write = write_options_of(arguments);
  write.branch = kBranch.default_value;
  return write;
}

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
                             {"branch", text_or_null(event.branch)},
                             {"version_scope", event.domain.empty() ? "graph" : "non_graph"},
                             {"version", event.version.value},
                             {"domain", text_or_null(event.domain)},
                             {"scope", text_or_null(event.scope)}});
  if (event.changes) {
    append_field(object, "schema", schema_changes_value(event.changes->schema));
    Value::List rows;
    for (const RowDiff& row : event.changes->rows) rows.emplace_back(row_diff_object(row));
    append_field(object, "rows", std::move(rows));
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

Status reply_batch(Call& call, const outbox::Batch& batch) {
  call.set_replayed(batch.replayed);
  const auto if_leased = [&](const Value& value) { return batch.events.empty() ? Value() : value; };
  Value::Object object =
      columnar::make_fields({{"consumer", call.arguments().text(kConsumer)},
                             {"epoch", if_leased(batch.epoch)},
                             {"lease_until", if_leased(DateTime{batch.lease_until_ms})},
                             {"attempt", if_leased(batch.attempt)},
                             {"digest", if_leased(batch.digest)},
                             {"dead_letter", or_null(batch.dead_letter)},
                             {"replayed", batch.replayed}});
  if (wants_json(call.arguments())) {
    Value::List events;
    for (const outbox::Event& event : batch.events) events.emplace_back(event_object(event));
    append_field(object, "events", std::move(events));
    return call.reply(object);
  }
  append_field(object, "events", std::uint64_t{batch.events.size()});
  BRAID_TRY(call.reply(object));
  for (const outbox::Event& event : batch.events) BRAID_TRY(call.reply_bytes(event_text(event)));
  return Unit{};
}

Status run_claim(Call& call) {
  const Arguments& arguments = call.arguments();
  const outbox::ClaimOptions claim{.stream = stream_of(arguments),
                                   .limit = arguments.number(kLimit).value_or(0),
                                   .lease_ms = duration_ms(arguments, kLease),
                                   .attempts_max = arguments.number(kAttempts).value_or(0),
                                   .with_changes = arguments.has(kChanges)};
  outbox::Batch batch;
  BRAID_TRY(call.write_graph([&](Graph& graph) -> Status {
    BRAID_ASSIGN(batch,
                 outbox::claim(graph, arguments.text(kConsumer), claim, without_branch(arguments)));
    return Unit{};
  }));
  // The graph is closed first, so that the reader of a pipe can acknowledge while this replies
  // with.
  return reply_batch(call, batch);
}

Status run_ack(Call& call) {
  const Arguments& arguments = call.arguments();
  const outbox::Ack ack{
      .epoch = arguments.number(kEpoch).value_or(0),
      .through = sequence_of(arguments, arguments.has(kSequence) ? kSequence : kThrough),
      .first = sequence_of(arguments, kSequence),
      .digest = arguments.text(kDigest)};
  const auto if_repeated =
      has_mutation(arguments) ? outbox::IfRepeated::kRefuse : outbox::IfRepeated::kSucceed;
  return commit_operation(call, outbox::ack_request(arguments.text(kConsumer), ack, if_repeated));
}

Status run_release(Call& call) {
  const Arguments& arguments = call.arguments();
  const outbox::Release release{arguments.number(kEpoch).value_or(0), arguments.text(kReason),
                                arguments.has(kDeadLetter)};
  return commit_operation(call, outbox::release_request(arguments.text(kConsumer), release));
}

Status run_delete(Call& call) {
  const Arguments& arguments = call.arguments();
  return call.write_graph([&](Graph& graph) -> Status {
    BRAID_ASSIGN(const Receipt receipt, outbox::delete_consumer(graph, arguments.text(kConsumer),
                                                                without_branch(arguments)));
    return call.reply_committed(transaction_receipt(call, receipt, false));
  });
}

Status run_rewind(Call& call) {
  const Arguments& arguments = call.arguments();
  const outbox::Rewind target{sequence_of(arguments, kTo), arguments.has(kSkip),
                              stream_of(arguments)};
  return call.write_graph([&](Graph& graph) -> Status {
    BRAID_ASSIGN(const Receipt receipt, outbox::rewind(graph, arguments.text(kConsumer), target,
                                                       without_branch(arguments)));
    return call.reply_committed(transaction_receipt(call, receipt, false));
  });
}

Status run_status(Call& call) {
  const Arguments& arguments = call.arguments();
  BRAID_ASSIGN(const Graph graph, call.open_for_reading());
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
    rows.rows.push_back({one.consumer, text_or_null(one.stream.branch),
                         text_or_null(one.stream.domain), one.cursor.value, or_null(one.latest),
                         one.epoch,
                         one.lease_until_ms ? Value(DateTime{*one.lease_until_ms}) : Value(),
                         one.attempts, one.dead_letters, text_or_null(one.reason)});
  }
  return call.reply_rows(rows);
}

Status run_dead_letters(Call& call) {
  const Arguments& arguments = call.arguments();
  BRAID_ASSIGN(const Graph graph, call.open_for_reading());
  BRAID_ASSIGN(const auto letters, outbox::dead_letters(graph, arguments.text(kConsumer),
                                                        {arguments.number(kAfter).value_or(0)},
                                                        arguments.number(kListLimit).value_or(0)));
  QueryResult rows{{"sequence", "commit", "operation", "attempts", "failed_at", "reason"}, {}};
  for (const outbox::DeadLetter& letter : letters) {
    rows.rows.push_back({letter.event.sequence.value, letter.event.commit.to_string(),
                         letter.event.operation, letter.attempts, DateTime{letter.failed_ms},
                         text_or_null(letter.reason)});
  }
  return call.reply_rows(rows);
}

}  // namespace

void declare(Operations& table) {
  table.push_back({.name = "outbox",
                   .summary = "Consume the events of commits",
                   .examples = {"braid outbox claim shop.braid --consumer mailer"},
                   .not_in = {.mcp = "it is for services; agents have changes_poll"}});
  table.push_back(
      {.name = "outbox claim",
       .summary = "Lease a consumer's next events",
       .examples = {"braid outbox claim shop.braid --consumer mailer --limit 10 --lease 5m",
                    "braid outbox claim shop.braid --consumer cache --domain kv --changes"},
       .fields = fields(kGraph, kConsumer, kLimit, kLease, kStreamBranch, kStreamDomain, kChanges,
                        kAttempts, kWriteFields, kScopeFence),
       .access = changes_domain(),
       .run = run_claim,
       .takes_leases = true});
  table.push_back(
      domain_write({.name = "outbox ack",
                    .summary = "Acknowledge claimed events and advance the cursor",
                    .examples = {"braid outbox ack shop.braid --consumer mailer --epoch 1"},
                    .fields = fields(kConsumer, kEpoch, kThrough, kSequence, kDigest),
                    .run = run_ack}));
  table.push_back(
      {.name = "outbox release",
       .summary = "End a lease without acknowledging its events",
       .examples = {"braid outbox release shop.braid --consumer mailer --epoch 1 --reason timeout"},
       .fields = fields(kGraph, kConsumer, kEpoch, kReason, kDeadLetter, kWriteFields, kScopeFence),
       .access = changes_domain(),
       .run = run_release});
  table.push_back({.name = "outbox delete",
                   .summary = "Delete a consumer with its cursor and dead letters",
                   .examples = {"braid outbox delete shop.braid --consumer mailer"},
                   .fields = fields(kGraph, kConsumer, kWriteFields, kScopeFence),
                   .access = changes_domain(),
                   .run = run_delete});
  table.push_back({.name = "outbox status",
                   .summary = "List the consumers with their cursors and leases",
                   .examples = {"braid outbox status shop.braid"},
                   .fields = fields(kGraph, kOneConsumer, kRowFields),
                   .access = reads_domain(),
                   .run = run_status});
  table.push_back(
      {.name = "outbox rewind",
       .summary = "Set a consumer's cursor",
       .examples = {"braid outbox rewind shop.braid --consumer mailer --to 0",
                    "braid outbox rewind shop.braid --consumer alerts --to latest --skip"},
       .fields = fields(kGraph, kConsumer, kTo, kSkip,
                        kStreamBranch.with_help("The branch that a new consumer reads"),
                        kStreamDomain.with_help("The domain that a new consumer reads"),
                        kWriteFields, kScopeFence),
       .access = changes_domain(),
       .run = run_rewind});
  table.push_back({.name = "outbox dead-letters",
                   .summary = "List the events that a consumer failed to process",
                   .examples = {"braid outbox dead-letters shop.braid --consumer mailer"},
                   .fields = fields(kGraph, kConsumer, kAfter, kListLimit, kRowFields),
                   .access = reads_domain(),
                   .run = run_dead_letters});
}

}  // namespace braid::ops::outbox_group
