// SPDX-License-Identifier: Apache-2.0
// Operations: broker publish, consume, ack, nack and the operations that manage queues and topics.
#include "braid/broker.h"

#include <string>
#include <utility>
#include <vector>

#include "engine/operations/call.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/reports.h"
#include "engine/operations/table.h"
#include "engine/operations/transactions.h"

namespace braid::ops::broker_group {
namespace {

constexpr Field kQueue{
    .name = "queue", .placeholder = "NAME", .help = "The queue", .is_required = true};
constexpr Field kTopic{
    .name = "topic", .placeholder = "NAME", .help = "The topic", .is_required = true};
constexpr Field kToQueue{.name = "queue", .placeholder = "NAME", .help = "Publish to this queue"};
constexpr Field kToTopic{.name = "topic",
                         .placeholder = "NAME",
                         .help = "Publish to every queue that subscribes to this topic"};
constexpr Field kNamespace = kAnyNamespace.with_default(broker::kDefaultNamespace);
constexpr Field kBody = argument_field("body", "The message").with_check(nullptr);
constexpr Field kFromFile = kValueFromFile.with_help(
    "Treat BODY as a file name, or - for standard input, and publish its contents");
constexpr Field kDelay =
    duration_field("delay", "Deliver the message only after this time").with_default("0s");
constexpr Field kLease =
    duration_field("lease", "The time allowed for acknowledging, from now").with_default("30s");
constexpr Field kBatch = positive_field("limit", "N", "Lease at most N messages").with_default("1");
constexpr Field kLimit = limit_field("List at most N messages; 0 lists all");
constexpr Field kAfter = number_field("after", "ID", "List only ids greater than ID");
constexpr Field kId = positive_field("id", "ID", "The message").required();
constexpr Field kDeadId = positive_field("id", "ID", "Only this dead letter (default: all)");
constexpr Field kEpoch =
    positive_field("epoch", "N", "The epoch that consume returned with the message").required();
constexpr Field kReason{.name = "reason", .placeholder = "TEXT", .help = "Why the delivery failed"};
constexpr Field kDeadLetter{.name = "dead_letter",
                            .type = FieldType::kFlag,
                            .help = "Make the message a dead letter now",
                            .excludes = "delay"};
constexpr Field kAttempts =
    number_field("max_attempts", "N",
                 "Make a message a dead letter after this many failed deliveries; 0 never does")
        .required();

broker::Queue queue_of(const Arguments& arguments) {
  return {arguments.text(kQueue), arguments.text(kNamespace)};
}

broker::Delivery delivery_of(const Arguments& arguments) {
  return {arguments.number(kId).value_or(0), arguments.number(kEpoch).value_or(0)};
}

QueryResult message_rows(const std::vector<broker::Message>& messages) {
  QueryResult rows{{"id", "epoch", "attempts", "published", "topic", "reason", "body"}, {}};
  for (const broker::Message& one : messages) {
    rows.rows.push_back({one.delivery.id, one.delivery.epoch, one.attempts, one.published,
                         text_or_null(one.topic), text_or_null(one.reason),
                         text_or_base64(one.body)});
  }
  return rows;
}

base::MarkedText check_publish(const Arguments& arguments) {
  if (arguments.has(kToQueue) == arguments.has(kToTopic))
    return "specify either <queue NAME> or <topic NAME>"_refs;
  if (arguments.has(kFromFile) && arguments.text(kBody) == kStandardInput &&
      (arguments.text(kQueryFile) == kStandardInput ||
       arguments.text(kParametersFile) == kStandardInput))
    return "standard input (-) can be read only once";
  return check_transaction_fields(arguments);
}

Status run_publish(Call& call) {
  const Arguments& arguments = call.arguments();
  std::string body = arguments.text(kBody);
  if (arguments.has(kFromFile)) {
    BRAID_ASSIGN(body, call.read_input(body, broker::kBodyBytesMax));
  }
  const std::uint64_t delay_ms = duration_ms(arguments, kDelay);
  const broker::Topic topic{arguments.text(kToTopic), arguments.text(kNamespace)};
  return commit_operation(call, arguments.has(kToTopic)
                                    ? broker::publish(topic, body, delay_ms)
                                    : broker::publish(queue_of(arguments), body, delay_ms));
}

Status run_consume(Call& call) {
  const Arguments& arguments = call.arguments();
  const Transaction transaction{
      {broker::consume(queue_of(arguments),
                       {arguments.number(kBatch).value_or(1), duration_ms(arguments, kLease)})}};
  return call.write_graph([&](Graph& graph) -> Status {
    BRAID_ASSIGN(const Receipt receipt, graph.commit(transaction, {write_options_of(arguments)}));
    QueryResult rows = message_rows(broker::messages_of(receipt));
    if (format_of(arguments) != Format::json) return call.reply_rows(rows);
    Value::List messages;
    for (std::vector<Value>& row : rows.rows)
      messages.emplace_back(Value::Object{rows.columns, std::move(row)});
    Value::Object printed = transaction_receipt(call, receipt, false);
    printed.values.back() = std::move(messages);  // the result's last field
    return receipt.commit ? call.reply_committed(printed) : call.reply(printed);
  });
}

Status run_ack(Call& call) {
  const Arguments& arguments = call.arguments();
  return commit_operation(call, broker::ack(queue_of(arguments), delivery_of(arguments)));
}

Status run_nack(Call& call) {
  const Arguments& arguments = call.arguments();
  const broker::NackOptions nack{duration_ms(arguments, kDelay), arguments.text(kReason),
                                 arguments.has(kDeadLetter)};
  return commit_operation(call, broker::nack(queue_of(arguments), delivery_of(arguments), nack));
}

Status run_renew(Call& call) {
  const Arguments& arguments = call.arguments();
  return commit_operation(call, broker::renew(queue_of(arguments), delivery_of(arguments),
                                              duration_ms(arguments, kLease)));
}

Status run_subscribe(Call& call) {
  const Arguments& arguments = call.arguments();
  return commit_operation(call, broker::subscribe(queue_of(arguments), arguments.text(kTopic)));
}

Status run_unsubscribe(Call& call) {
  const Arguments& arguments = call.arguments();
  return commit_operation(call, broker::unsubscribe(queue_of(arguments), arguments.text(kTopic)));
}

Status run_configure(Call& call) {
  const Arguments& arguments = call.arguments();
  return commit_operation(
      call, broker::configure(queue_of(arguments), arguments.number(kAttempts).value_or(0)));
}

Status run_requeue(Call& call) {
  const Arguments& arguments = call.arguments();
  return commit_operation(call, broker::requeue(queue_of(arguments), arguments.number(kDeadId)));
}

Status run_discard(Call& call) {
  const Arguments& arguments = call.arguments();
  if (!arguments.has(kDeadId))
    BRAID_TRY(call.confirm("this deletes all dead letters of the queue"));
  return commit_operation(call, broker::discard(queue_of(arguments), arguments.number(kDeadId)));
}

Status run_purge(Call& call) {
  BRAID_TRY(call.confirm("this deletes all messages of the queue"));
  return commit_operation(call, broker::purge(queue_of(call.arguments())));
}

Status run_stats(Call& call) {
  const Arguments& arguments = call.arguments();
  BRAID_ASSIGN(const Snapshot snapshot, call.read_domains());
  BRAID_ASSIGN(const auto queues, broker::stats(snapshot, arguments.text(kNamespace)));
  QueryResult rows{
      {"queue", "ready", "delayed", "leased", "dead", "published", "acked", "max_attempts"}, {}};
  for (const broker::QueueStats& one : queues) {
    if (arguments.has(kQueue) && arguments.text(kQueue) != one.queue) continue;
    rows.rows.push_back({one.queue, one.ready, one.delayed, one.leased, one.dead, one.published,
                         one.acked, one.max_attempts});
  }
  return call.reply_rows(rows);
}

Status run_subscriptions(Call& call) {
  BRAID_ASSIGN(const Snapshot snapshot, call.read_domains());
  BRAID_ASSIGN(const auto all, broker::subscriptions(snapshot, call.arguments().text(kNamespace)));
  QueryResult rows{{"topic", "queue"}, {}};
  for (const broker::Subscription& one : all) rows.rows.push_back({one.topic, one.queue});
  return call.reply_rows(rows);
}

Status run_dead_letters(Call& call) {
  const Arguments& arguments = call.arguments();
  BRAID_ASSIGN(const Snapshot snapshot, call.read_domains());
  const broker::Page page{arguments.number(kAfter).value_or(0),
                          arguments.number(kLimit).value_or(0)};
  BRAID_ASSIGN(const auto messages, broker::dead_letters(snapshot, queue_of(arguments), page));
  return call.reply_rows(message_rows(messages));
}

/// Adds the fields that every write to one queue has.
Operation queue_write(Operation row) {
  row.fields = fields(kQueue, row.fields, kNamespace);
  return domain_write(std::move(row));
}

void declare_management(Operations& table) {
  table.push_back(
      queue_write({.name = "broker subscribe",
                   .summary = "Deliver the future messages of a topic to a queue",
                   .examples = {"braid broker subscribe shop.braid --topic sales --queue billing"},
                   .fields = {kTopic},
                   .run = run_subscribe}));
  table.push_back(queue_write(
      {.name = "broker unsubscribe",
       .summary = "End a subscription",
       .examples = {"braid broker unsubscribe shop.braid --topic sales --queue billing"},
       .fields = {kTopic},
       .run = run_unsubscribe}));
  table.push_back({.name = "broker subscriptions",
                   .summary = "List the topics and their queues",
                   .examples = {"braid broker subscriptions shop.braid"},
                   .fields = fields(kGraph, kNamespace, kRowFields),
                   .access = reads_domain(),
                   .run = run_subscriptions});
  table.push_back(queue_write(
      {.name = "broker configure",
       .summary = "Set the number of deliveries that a queue attempts",
       .examples = {"braid broker configure shop.braid --queue orders --max-attempts 3"},
       .fields = {kAttempts},
       .run = run_configure}));
  table.push_back(
      {.name = "broker stats",
       .summary = "Count the messages of each queue",
       .examples = {"braid broker stats shop.braid"},
       .fields = fields(kGraph, kToQueue.with_help("Show only this queue"), kNamespace, kRowFields),
       .access = reads_domain(),
       .run = run_stats});
  table.push_back({.name = "broker dead-letters",
                   .summary = "List the dead letters of a queue",
                   .examples = {"braid broker dead-letters shop.braid --queue orders"},
                   .fields = fields(kGraph, kQueue, kAfter, kLimit, kNamespace, kRowFields),
                   .access = reads_domain(),
                   .run = run_dead_letters});
  table.push_back(queue_write({.name = "broker requeue",
                               .summary = "Return dead letters to their queue",
                               .examples = {"braid broker requeue shop.braid --queue orders"},
                               .fields = {kDeadId},
                               .run = run_requeue}));
  table.push_back(
      queue_write({.name = "broker discard",
                   .summary = "Delete a dead letter, or with <yes> all of them"_refs,
                   .examples = {"braid broker discard shop.braid --queue orders --id 1"},
                   .fields = {kDeadId},
                   .run = run_discard}));
  table.push_back(queue_write({.name = "broker purge",
                               .summary = "Delete the messages of a queue; confirm with <yes>"_refs,
                               .examples = {"braid broker purge shop.braid --queue orders --yes"},
                               .run = run_purge}));
}

}  // namespace

void declare(Operations& table) {
  table.push_back({.name = "broker",
                   .summary = "Use message queues and topics",
                   .examples = {"braid broker publish shop.braid o-17 --queue orders"},
                   .not_in = {.mcp = "it is for services; agents have the work tools"}});
  table.push_back(domain_write(
      {.name = "broker publish",
       .summary = "Add a message to a queue or a topic",
       .examples = {"braid broker publish shop.braid o-17 --queue orders",
                    "braid broker publish shop.braid sale.json --from-file --topic sales"},
       .fields = fields(kBody, kToQueue, kToTopic, kFromFile, kDelay, kNamespace),
       .check = check_publish,
       .run = run_publish}));
  table.push_back(
      {.name = "broker consume",
       .summary = "Lease the next messages of a queue",
       .examples = {"braid broker consume shop.braid --queue orders --limit 10 --json"},
       .fields = fields(kGraph, kQueue, kBatch, kLease, kNamespace, kFormat, kWriteFields,
                        kFence.with_help("Fencing token of the namespace")),
       .access = changes_domain(),
       .run = run_consume,
       .takes_leases = true});
  table.push_back(
      queue_write({.name = "broker ack",
                   .summary = "Remove a message that has been processed",
                   .examples = {"braid broker ack shop.braid --queue orders --id 1 --epoch 1"},
                   .fields = {kId, kEpoch},
                   .run = run_ack}));
  table.push_back(queue_write(
      {.name = "broker nack",
       .summary = "Return a message that could not be processed",
       .examples = {"braid broker nack shop.braid --queue orders --id 1 --epoch 1 --delay 5m"},
       .fields = {kId, kEpoch, kDelay, kReason, kDeadLetter},
       .run = run_nack}));
  table.push_back(queue_write(
      {.name = "broker renew",
       .summary = "Extend the lease on a message",
       .examples = {"braid broker renew shop.braid --queue orders --id 1 --epoch 1 --lease 5m"},
       .fields = {kId, kEpoch, kLease},
       .run = run_renew}));
  declare_management(table);
}

}  // namespace braid::ops::broker_group
