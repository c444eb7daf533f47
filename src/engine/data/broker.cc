// SPDX-License-Identifier: Apache-2.0
#include "braid/broker.h"

#include "base/value/fields.h"
#include "engine/core/access/permit.h"
#include "engine/core/graph_core.h"
#include "engine/core/snapshot_core.h"

namespace braid::broker {
namespace {

Message message_of(const Value& value) {
  const Value::Object& fields = *value.as<Value::Object>();
  using columnar::find_field_as;
  return {
      {*find_field_as<std::uint64_t>(fields, "id"), *find_field_as<std::uint64_t>(fields, "epoch")},
      *find_field_as<std::uint64_t>(fields, "attempts"),
      *find_field_as<DateTime>(fields, "published"),
      *find_field_as<std::string>(fields, "topic"),
      *find_field_as<std::string>(fields, "reason"),
      find_field_as<Blob>(fields, "body")->bytes};
}

}  // namespace

std::vector<Message> messages_of(const Receipt& receipt) {
  std::vector<Message> messages;
  for (const DomainResult& result : receipt.results) {
    if (result.domain != kDomain || result.operation != "consume") continue;
    for (const Value& message : *columnar::find_field_as<Value::List>(result.values, "messages"))
      messages.push_back(message_of(message));
  }
  return messages;
}

Result<std::vector<Message>> dead_letters(const Snapshot& snapshot, const Queue& queue,
                                          const Page& page) {
  const DomainRequest request{
      std::string(kDomain), "dead_letters", queue.name_space,
      columnar::make_fields({{"queue", queue.name}, {"after", page.after}, {"limit", page.limit}})};
  BRAID_ASSIGN(const QueryResult found, snapshot.read(request));
  std::vector<Message> messages;
  messages.reserve(found.rows.size());
  for (const std::vector<Value>& row : found.rows) messages.push_back(message_of(row.front()));
  return messages;
}

Result<std::vector<QueueStats>> stats(const Snapshot& snapshot, std::string_view name_space) {
  BRAID_ASSIGN(const auto* const core,
               engine::authorised_core(snapshot, engine::need::domain_read(kDomain, name_space)));
  const DateTime now{core->log().now_ms()};
  const DomainRequest request{std::string(kDomain), "stats", std::string(name_space),
                              columnar::make_fields({{"now", now}})};
  BRAID_ASSIGN(const QueryResult found, snapshot.read(request));
  std::vector<QueueStats> queues;
  for (const std::vector<Value>& row : found.rows) {
    const auto at = [&row](std::size_t column) { return *row[column].as<std::uint64_t>(); };
    queues.push_back({*row[0].as<std::string>(), at(1), at(2), at(3), at(4), at(5), at(6), at(7)});
  }
  return queues;
}

Result<std::vector<Subscription>> subscriptions(const Snapshot& snapshot,
                                                std::string_view name_space) {
  const DomainRequest request{std::string(kDomain), "subscriptions", std::string(name_space)};
  BRAID_ASSIGN(const QueryResult found, snapshot.read(request));
  std::vector<Subscription> all;
  all.reserve(found.rows.size());
  for (const std::vector<Value>& row : found.rows)
    all.push_back({*row[0].as<std::string>(), *row[1].as<std::string>()});
  return all;
}

}  // namespace braid::broker
