// SPDX-License-Identifier: Apache-2.0
// The broker domain (docs/user/data/broker.md). include/braid/broker_requests.h builds its
// requests.
#include <algorithm>
#include <limits>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/value/fields.h"
#include "txn/commit/promise.h"
#include "txn/domain/arguments.h"
#include "txn/domain/broker/stored_queue.h"
#include "txn/domain/registry.h"

namespace braid::broker {
namespace {

using columnar::find_field_as;
using columnar::make_fields;
using domain::argument;
using domain::check_arguments;
using domain::EntryBuffer;
using domain::IndexedTimers;
using domain::Parameter;
using Type = Parameter::Type;

constexpr Parameter kQueue{"queue", Type::kText, kNameBytesMax};
constexpr Parameter kTopic{"topic", Type::kText, kNameBytesMax};
constexpr Parameter kId{"id", Type::kCount};
constexpr Parameter kEpoch{"epoch", Type::kCount};
constexpr Parameter kDelay{"delay_ms", Type::kCount};
constexpr Parameter kLease{"lease_ms", Type::kCount};
constexpr Parameter kLimit{"limit", Type::kCount};

/// A consume stops once it has this many bytes, because its effect and its receipt must fit
/// into one log record of 4 MiB.
constexpr std::size_t kConsumedBytes = std::size_t{2} << 20U;
/// What a message adds to that record at most, besides its body and its reason.
constexpr std::size_t kMessageOverheadBytes = 1'024;
/// The same for a message whose time is corrected.
constexpr std::size_t kCorrectionBytes = 768;

std::uint64_t count(const DomainRequest& request, std::string_view name) {
  return argument<std::uint64_t>(request, name);
}

Status check_signature(const DomainRequest& request) {
  const std::string& name = request.operation;
  if (name == "publish") {
    const bool has_topic = columnar::find_field(request.arguments, "topic") != nullptr;
    return check_arguments(
        request, {has_topic ? kTopic : kQueue, {"body", Type::kBytes, kBodyBytesMax}, kDelay});
  }
  if (name == "consume") return check_arguments(request, {kQueue, kLimit, kLease});
  if (name == "ack") return check_arguments(request, {kQueue, kId, kEpoch});
  if (name == "renew") return check_arguments(request, {kQueue, kId, kEpoch, kLease});
  if (name == "nack") {
    return check_arguments(request, {kQueue,
                                     kId,
                                     kEpoch,
                                     kDelay,
                                     {"reason", Type::kText, kReasonBytesMax},
                                     {"dead_letter", Type::kFlag}});
  }
  if (name == "subscribe" || name == "unsubscribe")
    return check_arguments(request, {kQueue, kTopic});
  if (name == "configure")
    return check_arguments(request, {kQueue, {"max_attempts", Type::kCount}});
  if (name == "requeue" || name == "discard")
    return check_arguments(request, {kQueue, {"id", Type::kCount, 0, true}});
  if (name == "purge") return check_arguments(request, {kQueue});
  return domain::unknown_operation(request);
}

Status check_name(const DomainRequest& request, const char* name) {
  const auto* const text = find_field_as<std::string>(request.arguments, name);
  const auto is_control = [](unsigned char c) { return c < 0x20 || c == 0x7F; };
  if (text == nullptr || (!text->empty() && std::ranges::none_of(*text, is_control))) return Unit{};
  return Error(ErrorCode::bad_request,
               fmt::format("the name of a {} must not be empty or have control characters", name))
      .with("argument", name);
}

Status check_bounds(const DomainRequest& request, const char* name, std::uint64_t min,
                    std::uint64_t max) {
  const auto* const number = find_field_as<std::uint64_t>(request.arguments, name);
  if (number == nullptr || (min <= *number && *number <= max)) return Unit{};
  return Error(ErrorCode::bad_request, fmt::format("{} must be from {} to {}", name, min, max))
      .with("argument", name);
}

Error no_such_queue(const DomainRequest& request) {
  return Error(ErrorCode::not_found, "the queue does not exist in this namespace")
      .with("namespace", request.scope)
      .with("queue", argument<std::string>(request, "queue"));
}

Result<Value::Object> decide_publish(const DomainRequest& request, EntryBuffer& entries,
                                     const commit::DecideContext& context) {
  Content content{context.time_ms, {}, argument<Blob>(request, "body").bytes};
  std::set<std::string> names;
  if (const auto* const topic = find_field_as<std::string>(request.arguments, "topic")) {
    content.topic = *topic;
    BRAID_ASSIGN(names, load_topic(entries, *topic));
  } else {
    names.insert(argument<std::string>(request, "queue"));
  }
  const std::uint64_t queues = names.size();
  if (queues == 0) return make_fields({{"id", Value()}, {"queues", queues}});
  Slot slot;
  BRAID_ASSIGN(slot.id, add_content(entries, content, queues, request.scope, context));
  for (const std::string& name : names) {
    BRAID_ASSIGN(StoredQueue queue, StoredQueue::open(entries, name));
    IndexedTimers timers = queue.timers(context, request.scope);
    BRAID_ASSIGN(const std::int64_t now_ms, timers.begin());
    slot.available_ms = now_ms + static_cast<std::int64_t>(count(request, "delay_ms"));
    BRAID_TRY(queue.put(slot));
    ++queue.header().published;
    queue.save();
    timers.save();
  }
  return make_fields({{"id", slot.id}, {"queues", queues}});
}

Result<Value::Object> decide_subscription(const DomainRequest& request, EntryBuffer& entries) {
  const auto& topic = argument<std::string>(request, "topic");
  const auto& queue = argument<std::string>(request, "queue");
  BRAID_ASSIGN(std::set<std::string> queues, load_topic(entries, topic));
  const bool is_changed =
      request.operation == "subscribe" ? queues.insert(queue).second : queues.erase(queue) > 0;
  if (queues.size() > kSubscriptionsMax) {
    return Error(ErrorCode::resource_limit, "the topic has too many subscriptions")
        .with("resource", "subscriptions")
        .with("limit", kSubscriptionsMax);
  }
  if (is_changed) save_topic(entries, topic, queues);
  return make_fields({{"subscriptions", std::uint64_t{queues.size()}}});
}

bool is_exhausted(StoredQueue& queue, const Slot& slot) {
  const std::uint64_t max_attempts = queue.header().max_attempts;
  return max_attempts != 0 && slot.attempts >= max_attempts;
}

Result<Value::Object> decide_consume(const DomainRequest& request, StoredQueue& queue,
                                     IndexedTimers& timers, std::int64_t now_ms,
                                     std::int64_t start_ms) {
  Value::List messages;
  Value lease_until;
  std::uint64_t dead = 0;
  std::size_t bytes = 0;
  // No fewer than one consume can take, so that corrected messages keep their place in the order.
  BRAID_ASSIGN(const auto suspects, queue.next_suspects(timers, kMessagesMax));
  for (const std::uint64_t id : suspects) {
    BRAID_ASSIGN(Slot slot, queue.get(id));
    BRAID_ASSIGN(const bool is_corrected, queue.correct_time(slot, timers));
    if (is_corrected) bytes += kCorrectionBytes + slot.reason.size();
  }
  while (messages.size() < count(request, "limit") && bytes < kConsumedBytes) {
    BRAID_ASSIGN(const auto ids, queue.due(now_ms, 1));
    if (ids.empty()) break;
    BRAID_ASSIGN(Slot slot, queue.get(ids.front()));
    BRAID_ASSIGN(const bool is_corrected, queue.correct_time(slot, timers));
    if (is_corrected) {
      bytes += kCorrectionBytes + slot.reason.size();
      continue;
    }
    BRAID_TRY(queue.take(slot));
    if (slot.lease.is_expired(now_ms)) slot.reason = "lease expired";
    slot.is_dead = is_exhausted(queue, slot);
    if (slot.is_dead) {
      slot.lease.release();
      ++dead;
    } else {
      slot.lease.grant(start_ms, count(request, "lease_ms"));
      ++slot.attempts;
      lease_until = DateTime{slot.lease.until_ms};
      BRAID_ASSIGN(Value::Object message, queue.describe(slot));
      bytes += find_field_as<Blob>(message, "body")->bytes.size();
      messages.emplace_back(std::move(message));
    }
    bytes += kMessageOverheadBytes + (2 * slot.reason.size());
    BRAID_TRY(queue.put(slot));
  }
  return make_fields(
      {{"lease_until", lease_until}, {"dead_lettered", dead}, {"messages", std::move(messages)}});
}

/// ack, nack and renew.
Result<Value::Object> decide_under_lease(const DomainRequest& request, StoredQueue& queue,
                                         IndexedTimers& timers, std::int64_t now_ms,
                                         std::int64_t start_ms) {
  const auto fenced = [&](std::string_view why) {
    return Error(ErrorCode::fenced, std::string(why))
        .with("queue", argument<std::string>(request, "queue"))
        .with("id", count(request, "id"))
        .with("remedy", "stop working on this delivery; this request changed nothing");
  };
  BRAID_ASSIGN(std::optional<Slot> found, queue.find(count(request, "id")));
  if (!found) return fenced("the message is not in the queue; it may have been acknowledged");
  Slot& slot = *found;
  BRAID_TRY(queue.correct_time(slot, timers));
  if (const auto why = slot.lease.refusal(count(request, "epoch"), now_ms)) return fenced(*why);
  BRAID_TRY(queue.take(slot));
  if (request.operation == "ack") {
    ++queue.header().acked;
    BRAID_TRY(queue.erase(slot));
    return make_fields({{"id", slot.id}});
  }
  if (request.operation == "renew") {
    slot.lease.renew(start_ms, count(request, "lease_ms"));
    BRAID_TRY(queue.put(slot));
    return make_fields({{"id", slot.id}, {"lease_until", DateTime{slot.lease.until_ms}}});
  }
  slot.lease.release();
  slot.available_ms = now_ms + static_cast<std::int64_t>(count(request, "delay_ms"));
  slot.reason = argument<std::string>(request, "reason");
  slot.is_dead = argument<bool>(request, "dead_letter") || is_exhausted(queue, slot);
  BRAID_TRY(queue.put(slot));
  return make_fields({{"id", slot.id}, {"dead_letter", slot.is_dead}});
}

/// The messages that requeue, discard or purge applies to, and one more if there are too many.
Result<std::vector<std::uint64_t>> select_messages(const DomainRequest& request,
                                                   StoredQueue& queue) {
  if (request.operation == "purge")
    return queue.due(std::numeric_limits<std::int64_t>::max(), kMessagesMax + 1);
  const auto* const id = find_field_as<std::uint64_t>(request.arguments, "id");
  if (id == nullptr) return queue.dead(0, kMessagesMax + 1);
  BRAID_ASSIGN(const auto slot, queue.find(*id));
  if (slot && slot->is_dead) return std::vector<std::uint64_t>{*id};
  return Error(ErrorCode::not_found, "the queue has no dead letter with this id").with("id", *id);
}

Result<Value::Object> decide_bulk(const DomainRequest& request, StoredQueue& queue,
                                  std::int64_t now_ms) {
  BRAID_ASSIGN(std::vector<std::uint64_t> ids, select_messages(request, queue));
  const bool has_more = ids.size() > kMessagesMax;
  if (has_more) ids.pop_back();
  for (const std::uint64_t id : ids) {
    BRAID_ASSIGN(const Slot slot, queue.get(id));
    BRAID_TRY(queue.take(slot));
    // The lease keeps its epoch, so earlier consumers stay fenced.
    BRAID_TRY(request.operation == "requeue" ? queue.put({id, slot.lease, now_ms})
                                             : queue.erase(slot));
  }
  return make_fields({{"messages", std::uint64_t{ids.size()}}, {"more", has_more}});
}

Result<Value::Object> decide_on_queue(const DomainRequest& request, EntryBuffer& entries,
                                      const commit::DecideContext& context) {
  const std::string& name = request.operation;
  BRAID_ASSIGN(StoredQueue queue,
               StoredQueue::open(entries, argument<std::string>(request, "queue")));
  IndexedTimers timers = queue.timers(context, request.scope);
  BRAID_ASSIGN(const std::int64_t now_ms, timers.begin());
  const std::int64_t start_ms = commit::start_ms(context, now_ms);
  if (!queue.exists() && name != "subscribe" && name != "configure") {
    // A consumer may start before the first publisher.
    if (name == "consume") return decide_consume(request, queue, timers, now_ms, start_ms);
    return no_such_queue(request);
  }
  Result<Value::Object> result = Value::Object{};
  if (name == "consume") {
    result = decide_consume(request, queue, timers, now_ms, start_ms);
  } else if (name == "ack" || name == "nack" || name == "renew") {
    result = decide_under_lease(request, queue, timers, now_ms, start_ms);
  } else if (name == "subscribe" || name == "unsubscribe") {
    result = decide_subscription(request, entries);
  } else if (name == "configure") {
    queue.header().max_attempts = count(request, "max_attempts");
    result = make_fields({{"max_attempts", queue.header().max_attempts}});
  } else {
    result = decide_bulk(request, queue, now_ms);
  }
  if (!result) return result;
  queue.save();
  timers.save();
  return result;
}

/// What `show` prints of an operation: its queue or topic, and its result without the bodies.
Value::Object summary_of(const DomainRequest& request, const Value::Object& result) {
  Value::Object summary;
  for (const char* const name : {"queue", "topic"}) {
    if (const Value* const value = columnar::find_field(request.arguments, name)) {
      columnar::append_field(summary, name, *value);
    }
  }
  for (std::size_t i = 0; i < result.names.size(); ++i) {
    const auto* const list = result.values[i].as<Value::List>();
    columnar::append_field(summary, result.names[i],
                           list == nullptr ? result.values[i] : std::uint64_t{list->size()});
  }
  return summary;
}

Result<std::vector<std::string>> names_with(std::string_view prefix, const DomainRequest& request,
                                            const commit::DomainView& view) {
  std::vector<std::string> names;
  BRAID_TRY(view.scan(request.scope, {prefix}, [&](std::string_view key, std::string_view) {
    names.emplace_back(key.substr(prefix.size()));
    return true;
  }));
  return names;
}

Result<QueryResult> read_stats(const DomainRequest& request, const commit::DomainView& view) {
  BRAID_TRY(check_arguments(request, {{"now", Type::kTime}}));
  BRAID_ASSIGN(const auto names, names_with(kQueuePrefix, request, view));
  EntryBuffer entries(view, request.scope);
  QueryResult result{
      {"queue", "ready", "delayed", "leased", "dead", "published", "acked", "max_attempts"}, {}};
  for (const std::string& name : names) {
    BRAID_ASSIGN(StoredQueue queue, StoredQueue::open(entries, name));
    BRAID_ASSIGN(const auto waiting, queue.waiting(argument<DateTime>(request, "now").ms));
    const StoredQueue::Header& header = queue.header();
    result.rows.push_back({name, header.live - waiting.delayed - waiting.leased, waiting.delayed,
                           waiting.leased, header.dead, header.published, header.acked,
                           header.max_attempts});
  }
  return result;
}

Result<QueryResult> read_subscriptions(const DomainRequest& request,
                                       const commit::DomainView& view) {
  BRAID_TRY(check_arguments(request, {}));
  BRAID_ASSIGN(const auto topics, names_with(kTopicPrefix, request, view));
  QueryResult result{{"topic", "queue"}, {}};
  for (const std::string& topic : topics) {
    BRAID_ASSIGN(const auto queues, load_topic(EntryBuffer(view, request.scope), topic));
    for (const std::string& queue : queues) result.rows.push_back({topic, queue});
  }
  return result;
}

Result<QueryResult> read_dead_letters(const DomainRequest& request,
                                      const commit::DomainView& view) {
  BRAID_TRY(check_arguments(request, {kQueue, {"after", Type::kCount}, kLimit}));
  EntryBuffer entries(view, request.scope);
  BRAID_ASSIGN(StoredQueue queue,
               StoredQueue::open(entries, argument<std::string>(request, "queue")));
  if (!queue.exists()) return no_such_queue(request);
  BRAID_ASSIGN(const auto ids, queue.dead(count(request, "after"), count(request, "limit")));
  QueryResult result{{"message"}, {}};
  for (const std::uint64_t id : ids) {
    BRAID_ASSIGN(const Slot slot, queue.get(id));
    BRAID_ASSIGN(Value::Object message, queue.describe(slot));
    result.rows.emplace_back().emplace_back(std::move(message));
  }
  return result;
}

class Handler final : public commit::DomainHandler {
 public:
  std::string_view name() const override { return kDomain; }
  commit::Domain durability_domain() const override { return commit::Domain::broker; }

  Status validate(const DomainRequest& request) const override {
    BRAID_TRY(check_signature(request));
    BRAID_TRY(check_name(request, "queue"));
    BRAID_TRY(check_name(request, "topic"));
    BRAID_TRY(check_bounds(request, "limit", 1, kMessagesMax));
    BRAID_TRY(check_bounds(request, "lease_ms", 1, kDurationMsMax));
    return check_bounds(request, "delay_ms", 0, kDurationMsMax);
  }

  Result<commit::Decision> decide(const DomainRequest& request,
                                  const commit::DecideContext& context) const override {
    EntryBuffer entries(context.view, request.scope);
    BRAID_ASSIGN(Value::Object result, request.operation == "publish"
                                           ? decide_publish(request, entries, context)
                                           : decide_on_queue(request, entries, context));
    auto effect = entries.effect(summary_of(request, result));
    return commit::Decision{std::move(effect), std::move(result)};
  }

  Status apply(std::string_view scope, const Value::Object& effect,
               commit::DomainWrites& writes) const override {
    return EntryBuffer::apply(scope, effect, writes);
  }

  Result<QueryResult> read(const DomainRequest& request,
                           const commit::DomainView& view) const override {
    if (request.operation == "stats") return read_stats(request, view);
    if (request.operation == "subscriptions") return read_subscriptions(request, view);
    if (request.operation == "dead_letters") return read_dead_letters(request, view);
    return domain::unknown_operation(request);
  }
};

}  // namespace
}  // namespace braid::broker

namespace braid::domain {

const commit::DomainHandler* broker_handler() {
  static const broker::Handler handler;
  return &handler;
}

}  // namespace braid::domain
