// SPDX-License-Identifier: Apache-2.0
// braid broker publish, consume, ack, nack and the commands that manage queues and topics
#include "braid/broker.h"

#include <string>
#include <utility>
#include <vector>

#include "braid/domain_snapshot.h"
#include "clients/cli/context.h"
#include "clients/cli/groups.h"
#include "clients/cli/options.h"
#include "clients/cli/transactions.h"
#include "clients/cli/words.h"

namespace braid::cli::broker_group {
namespace {

constexpr Option kQueue{
    .name = "--queue", .value = "NAME", .help = "The queue", .is_required = true};
constexpr Option kTopic{
    .name = "--topic", .value = "NAME", .help = "The topic", .is_required = true};
constexpr Option kToQueue{.name = "--queue", .value = "NAME", .help = "Publish to this queue"};
constexpr Option kToTopic{.name = "--topic",
                          .value = "NAME",
                          .help = "Publish to every queue that subscribes to this topic"};
constexpr Option kNamespace{.name = "--namespace",
                            .value = "NAME",
                            .help = "The namespace",
                            .default_value = broker::kDefaultNamespace};
constexpr Option kBody{
    .name = "BODY", .help = "The message", .check = nullptr, .is_required = true};
constexpr Option kFromFile{
    .name = "--from-file",
    .help = "Treat BODY as a file name, or - for standard input, and publish its contents"};
constexpr Option kDelay{.name = "--delay",
                        .value = "DURATION",
                        .help = "Deliver the message only after this time",
                        .default_value = "0s",
                        .check = check_duration};
constexpr Option kLease{.name = "--lease",
                        .value = "DURATION",
                        .help = "The time allowed for acknowledging, from now",
                        .default_value = "30s",
                        .check = check_duration};
constexpr Option kBatch{.name = "--limit",
                        .value = "N",
                        .help = "Lease at most N messages",
                        .default_value = "1",
                        .check = check_positive_number};
constexpr Option kLimit{.name = "--limit",
                        .value = "N",
                        .help = "List at most N messages; 0 lists all",
                        .default_value = "0",
                        .check = check_number};
constexpr Option kAfter{.name = "--after",
                        .value = "ID",
                        .help = "List only ids greater than ID",
                        .check = check_number};
constexpr Option kId{.name = "--id",
                     .value = "ID",
                     .help = "The message",
                     .check = check_positive_number,
                     .is_required = true};
constexpr Option kDeadId{.name = "--id",
                         .value = "ID",
                         .help = "Only this dead letter (default: all)",
                         .check = check_positive_number};
constexpr Option kEpoch{.name = "--epoch",
                        .value = "N",
                        .help = "The epoch that consume returned with the message",
                        .check = check_positive_number,
                        .is_required = true};
constexpr Option kReason{.name = "--reason", .value = "TEXT", .help = "Why the delivery failed"};
constexpr Option kDeadLetter{
    .name = "--dead-letter", .help = "Make the message a dead letter now", .excludes = "--delay"};
constexpr Option kAttempts{
    .name = "--max-attempts",
    .value = "N",
    .help = "Make a message a dead letter after N failed deliveries; 0 never does",
    .check = check_number,
    .is_required = true};

broker::Queue queue_of(const Arguments& arguments) {
  return {arguments.text(kQueue), arguments.text(kNamespace)};
}

broker::Delivery delivery_of(const Arguments& arguments) {
  return {arguments.number(kId).value_or(0), arguments.number(kEpoch).value_or(0)};
}

std::uint64_t duration_ms(const Arguments& arguments, const Option& option) {
  return static_cast<std::uint64_t>(duration_of(arguments.text(option)).value_or(0));
}

QueryResult message_rows(const std::vector<broker::Message>& messages) {
  const auto or_null = [](const std::string& text) { return text.empty() ? Value() : Value(text); };
  QueryResult rows{{"id", "epoch", "attempts", "published", "topic", "reason", "body"}, {}};
  for (const broker::Message& one : messages) {
    rows.rows.push_back({one.delivery.id, one.delivery.epoch, one.attempts, one.published,
                         or_null(one.topic), or_null(one.reason), text_or_base64(one.body)});
  }
  return rows;
}

std::string check_publish(const Arguments& arguments) {
  if (arguments.has(kToQueue) == arguments.has(kToTopic))
    return "specify either --queue NAME or --topic NAME";
  if (arguments.has(kFromFile) && arguments.text(kBody) == kStandardInput &&
      (arguments.text(kQueryFile) == kStandardInput ||
       arguments.text(kParametersFile) == kStandardInput))
    return "standard input (-) can be read only once";
  return check_transaction_options(arguments);
}

Result<int> run_publish(Context& context) {
  const Arguments& arguments = context.arguments();
  std::string body = arguments.text(kBody);
  if (arguments.has(kFromFile)) {
    BRAID_ASSIGN(body, context.read_input(body, broker::kBodyBytesMax));
  }
  const std::uint64_t delay_ms = duration_ms(arguments, kDelay);
  const broker::Topic topic{arguments.text(kToTopic), arguments.text(kNamespace)};
  return commit_operation(context, arguments.has(kToTopic)
                                       ? broker::publish(topic, body, delay_ms)
                                       : broker::publish(queue_of(arguments), body, delay_ms));
}

Result<int> run_consume(Context& context) {
  const Arguments& arguments = context.arguments();
  const Transaction transaction{
      {broker::consume(queue_of(arguments),
                       {arguments.number(kBatch).value_or(1), duration_ms(arguments, kLease)})}};
  return context.write_graph([&](Graph& graph) -> Status {
    BRAID_ASSIGN(const Receipt receipt, graph.commit(transaction, {write_options_of(arguments)}));
    QueryResult rows = message_rows(broker::messages_of(receipt));
    if (format_of(arguments) != Format::json) return context.print_rows(rows);
    Value::List messages;
    for (std::vector<Value>& row : rows.rows)
      messages.emplace_back(Value::Object{rows.columns, std::move(row)});
    Value::Object printed = transaction_receipt(receipt, false);
    printed.values.back() = std::move(messages);  // the result's last field
    return receipt.commit ? context.print_committed(printed) : context.print_object(printed);
  });
}

Result<int> run_ack(Context& context) {
  const Arguments& arguments = context.arguments();
  return commit_operation(context, broker::ack(queue_of(arguments), delivery_of(arguments)));
}

Result<int> run_nack(Context& context) {
  const Arguments& arguments = context.arguments();
  const broker::NackOptions nack{duration_ms(arguments, kDelay), arguments.text(kReason),
                                 arguments.has(kDeadLetter)};
  return commit_operation(context, broker::nack(queue_of(arguments), delivery_of(arguments), nack));
}

Result<int> run_renew(Context& context) {
  const Arguments& arguments = context.arguments();
  return commit_operation(context, broker::renew(queue_of(arguments), delivery_of(arguments),
                                                 duration_ms(arguments, kLease)));
}

Result<int> run_subscribe(Context& context) {
  const Arguments& arguments = context.arguments();
  return commit_operation(context, broker::subscribe(queue_of(arguments), arguments.text(kTopic)));
}

Result<int> run_unsubscribe(Context& context) {
  const Arguments& arguments = context.arguments();
  return commit_operation(context,
                          broker::unsubscribe(queue_of(arguments), arguments.text(kTopic)));
}

Result<int> run_configure(Context& context) {
  const Arguments& arguments = context.arguments();
  return commit_operation(
      context, broker::configure(queue_of(arguments), arguments.number(kAttempts).value_or(0)));
}

Result<int> run_requeue(Context& context) {
  const Arguments& arguments = context.arguments();
  return commit_operation(context, broker::requeue(queue_of(arguments), arguments.number(kDeadId)));
}

Result<int> run_discard(Context& context) {
  const Arguments& arguments = context.arguments();
  if (!arguments.has(kDeadId))
    BRAID_TRY(context.confirm("this deletes all dead letters of the queue"));
  return commit_operation(context, broker::discard(queue_of(arguments), arguments.number(kDeadId)));
}

Result<int> run_purge(Context& context) {
  BRAID_TRY(context.confirm("this deletes all messages of the queue"));
  return commit_operation(context, broker::purge(queue_of(context.arguments())));
}

Result<int> run_stats(Context& context) {
  const Arguments& arguments = context.arguments();
  BRAID_ASSIGN(const Graph graph, context.open_for_reading());
  BRAID_ASSIGN(const Snapshot snapshot, domain_snapshot(graph));
  BRAID_ASSIGN(const auto queues, broker::stats(snapshot, arguments.text(kNamespace)));
  QueryResult rows{
      {"queue", "ready", "delayed", "leased", "dead", "published", "acked", "max_attempts"}, {}};
  for (const broker::QueueStats& one : queues) {
    if (arguments.has(kQueue) && arguments.text(kQueue) != one.queue) continue;
    rows.rows.push_back({one.queue, one.ready, one.delayed, one.leased, one.dead, one.published,
                         one.acked, one.max_attempts});
  }
  BRAID_TRY(context.print_rows(rows));
  return 0;
}

Result<int> run_subscriptions(Context& context) {
  BRAID_ASSIGN(const Graph graph, context.open_for_reading());
  BRAID_ASSIGN(const Snapshot snapshot, domain_snapshot(graph));
  BRAID_ASSIGN(const auto all,
               broker::subscriptions(snapshot, context.arguments().text(kNamespace)));
  QueryResult rows{{"topic", "queue"}, {}};
  for (const broker::Subscription& one : all) rows.rows.push_back({one.topic, one.queue});
  BRAID_TRY(context.print_rows(rows));
  return 0;
}

Result<int> run_dead_letters(Context& context) {
  const Arguments& arguments = context.arguments();
  BRAID_ASSIGN(const Graph graph, context.open_for_reading());
  BRAID_ASSIGN(const Snapshot snapshot, domain_snapshot(graph));
  const broker::Page page{arguments.number(kAfter).value_or(0),
                          arguments.number(kLimit).value_or(0)};
  BRAID_ASSIGN(const auto messages, broker::dead_letters(snapshot, queue_of(arguments), page));
  BRAID_TRY(context.print_rows(message_rows(messages)));
  return 0;
}

/// Adds the options that every write to one queue has.
Command queue_write(Command command) {
  command.options =
      options(kGraph, kQueue, command.options, kNamespace, kWriteOptions, kTransactionOptions);
  command.check = check_transaction_options;
  return command;
}

void declare_management(Commands& commands) {
  commands.push_back(
      queue_write({.name = "broker subscribe",
                   .summary = "Deliver the future messages of a topic to a queue",
                   .examples = {"braid broker subscribe shop.braid --topic sales --queue billing"},
                   .options = {kTopic},
                   .run = run_subscribe}));
  commands.push_back(queue_write(
      {.name = "broker unsubscribe",
       .summary = "End a subscription",
       .examples = {"braid broker unsubscribe shop.braid --topic sales --queue billing"},
       .options = {kTopic},
       .run = run_unsubscribe}));
  commands.push_back({.name = "broker subscriptions",
                      .summary = "List the topics and their queues",
                      .examples = {"braid broker subscriptions shop.braid"},
                      .options = options(kGraph, kNamespace, kRowOptions),
                      .run = run_subscriptions});
  commands.push_back(queue_write(
      {.name = "broker configure",
       .summary = "Set the number of deliveries that a queue attempts",
       .examples = {"braid broker configure shop.braid --queue orders --max-attempts 3"},
       .options = {kAttempts},
       .run = run_configure}));
  commands.push_back({.name = "broker stats",
                      .summary = "Count the messages of each queue",
                      .examples = {"braid broker stats shop.braid"},
                      .options = options(kGraph, kToQueue.with_help("Show only this queue"),
                                         kNamespace, kRowOptions),
                      .run = run_stats});
  commands.push_back({.name = "broker dead-letters",
                      .summary = "List the dead letters of a queue",
                      .examples = {"braid broker dead-letters shop.braid --queue orders"},
                      .options = options(kGraph, kQueue, kAfter, kLimit, kNamespace, kRowOptions),
                      .run = run_dead_letters});
  commands.push_back(queue_write({.name = "broker requeue",
                                  .summary = "Return dead letters to their queue",
                                  .examples = {"braid broker requeue shop.braid --queue orders"},
                                  .options = {kDeadId},
                                  .run = run_requeue}));
  commands.push_back(
      queue_write({.name = "broker discard",
                   .summary = "Delete a dead letter, or with --yes all of them",
                   .examples = {"braid broker discard shop.braid --queue orders --id 1"},
                   .options = {kDeadId},
                   .run = run_discard}));
  commands.push_back(
      queue_write({.name = "broker purge",
                   .summary = "Delete the messages of a queue; confirm with --yes",
                   .examples = {"braid broker purge shop.braid --queue orders --yes"},
                   .run = run_purge}));
}

}  // namespace

void declare(Commands& commands) {
  commands.push_back({.name = "broker",
                      .summary = "Use message queues and topics",
                      .examples = {"braid broker publish shop.braid o-17 --queue orders"}});
  commands.push_back(
      {.name = "broker publish",
       .summary = "Add a message to a queue or a topic",
       .examples = {"braid broker publish shop.braid o-17 --queue orders",
                    "braid broker publish shop.braid sale.json --from-file --topic sales"},
       .options = options(kGraph, kBody, kToQueue, kToTopic, kFromFile, kDelay, kNamespace,
                          kWriteOptions, kTransactionOptions),
       .check = check_publish,
       .run = run_publish});
  commands.push_back(
      {.name = "broker consume",
       .summary = "Lease the next messages of a queue",
       .examples = {"braid broker consume shop.braid --queue orders --limit 10 --json"},
       .options = options(kGraph, kQueue, kBatch, kLease, kNamespace, kFormat, kWriteOptions,
                          kFence.with_help("Fencing token of the namespace")),
       .run = run_consume});
  commands.push_back(
      queue_write({.name = "broker ack",
                   .summary = "Remove a message that has been processed",
                   .examples = {"braid broker ack shop.braid --queue orders --id 1 --epoch 1"},
                   .options = {kId, kEpoch},
                   .run = run_ack}));
  commands.push_back(queue_write(
      {.name = "broker nack",
       .summary = "Return a message that could not be processed",
       .examples = {"braid broker nack shop.braid --queue orders --id 1 --epoch 1 --delay 5m"},
       .options = {kId, kEpoch, kDelay, kReason, kDeadLetter},
       .run = run_nack}));
  commands.push_back(queue_write(
      {.name = "broker renew",
       .summary = "Extend the lease on a message",
       .examples = {"braid broker renew shop.braid --queue orders --id 1 --epoch 1 --lease 5m"},
       .options = {kId, kEpoch, kLease},
       .run = run_renew}));
  declare_management(commands);
}

}  // namespace braid::cli::broker_group
