// SPDX-License-Identifier: Apache-2.0
#include "braid/broker_requests.h"

#include <initializer_list>
#include <utility>

#include "base/value/fields.h"

namespace braid::broker {
namespace {

DomainRequest on_queue(const Queue& queue, const char* operation,
                       std::initializer_list<std::pair<std::string_view, Value>> more) {
  Value::Object arguments = columnar::make_fields({{"queue", queue.name}});
  for (const auto& [name, value] : more) columnar::append_field(arguments, name, value);
  return {std::string(kDomain), operation, queue.name_space, std::move(arguments)};
}

}  // namespace

DomainRequest publish(const Queue& queue, std::string_view body, std::uint64_t delay_ms) {
  return on_queue(queue, "publish", {{"body", Blob{std::string(body)}}, {"delay_ms", delay_ms}});
}

DomainRequest publish(const Topic& topic, std::string_view body, std::uint64_t delay_ms) {
  DomainRequest request = publish(Queue{topic.name, topic.name_space}, body, delay_ms);
  request.arguments.names.front() = "topic";
  return request;
}

DomainRequest subscribe(const Queue& queue, std::string_view topic) {
  return on_queue(queue, "subscribe", {{"topic", std::string(topic)}});
}

DomainRequest unsubscribe(const Queue& queue, std::string_view topic) {
  return on_queue(queue, "unsubscribe", {{"topic", std::string(topic)}});
}

DomainRequest configure(const Queue& queue, std::uint64_t max_attempts) {
  return on_queue(queue, "configure", {{"max_attempts", max_attempts}});
}

DomainRequest consume(const Queue& queue, const ConsumeOptions& options) {
  return on_queue(queue, "consume", {{"limit", options.limit}, {"lease_ms", options.lease_ms}});
}

DomainRequest ack(const Queue& queue, const Delivery& delivery) {
  return on_queue(queue, "ack", {{"id", delivery.id}, {"epoch", delivery.epoch}});
}

DomainRequest nack(const Queue& queue, const Delivery& delivery, const NackOptions& options) {
  return on_queue(queue, "nack",
                  {{"id", delivery.id},
                   {"epoch", delivery.epoch},
                   {"delay_ms", options.delay_ms},
                   {"reason", options.reason},
                   {"dead_letter", options.dead_letter}});
}

DomainRequest renew(const Queue& queue, const Delivery& delivery, std::uint64_t lease_ms) {
  return on_queue(queue, "renew",
                  {{"id", delivery.id}, {"epoch", delivery.epoch}, {"lease_ms", lease_ms}});
}

DomainRequest requeue(const Queue& queue, std::optional<std::uint64_t> id) {
  return on_queue(queue, "requeue", {{"id", id ? Value(*id) : Value()}});
}

DomainRequest discard(const Queue& queue, std::optional<std::uint64_t> id) {
  return on_queue(queue, "discard", {{"id", id ? Value(*id) : Value()}});
}

DomainRequest purge(const Queue& queue) { return on_queue(queue, "purge", {}); }

}  // namespace braid::broker
