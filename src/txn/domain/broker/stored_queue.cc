// SPDX-License-Identifier: Apache-2.0
#include "txn/domain/broker/stored_queue.h"

#include <array>
#include <initializer_list>
#include <utility>

#include "base/util/coding.h"
#include "base/value/fields.h"
#include "txn/commit/promise.h"

namespace braid::broker {
namespace {

constexpr const char* kLastIdKey = "i";
constexpr const char* kTimersPrefix = "k";
constexpr const char* kContentPrefix = "b";
/// The number of queues that have the message, minus one. Absent for 0.
constexpr const char* kSharesPrefix = "r";

Error missing_message(std::uint64_t id) {
  return Error(ErrorCode::corrupt, "a queue refers to a message that is not stored").with("id", id);
}

std::string with_number(std::string key, std::uint64_t number) {
  domain::put_ordered(key, number);
  return key;
}

std::string varints(std::initializer_list<std::uint64_t> numbers) {
  base::ByteWriter writer;
  for (const std::uint64_t number : numbers) writer.varint(number);
  return std::move(writer).take();
}

Result<std::uint64_t> load_count(const domain::EntryBuffer& entries, std::string_view key) {
  BRAID_ASSIGN(const auto stored, entries.get(key));
  if (!stored) return std::uint64_t{0};
  base::ByteReader reader(*stored);
  const std::uint64_t count = reader.varint();
  BRAID_TRY(reader.finish("a counter of the broker"));
  return count;
}

std::string index_key(const Slot& slot) {
  if (slot.is_dead) return with_number({}, slot.id);
  const bool is_leased = slot.lease.until_ms != 0;
  const std::int64_t due_ms = is_leased ? slot.lease.until_ms : slot.available_ms;
  return with_number(with_number({}, static_cast<std::uint64_t>(due_ms)), slot.id) +
         (is_leased ? 'l' : 'w');
}

}  // namespace

Result<std::set<std::string>> load_topic(const domain::EntryBuffer& entries,
                                         std::string_view topic) {
  BRAID_ASSIGN(const auto stored, entries.get(std::string(kTopicPrefix).append(topic)));
  std::set<std::string> queues;
  if (!stored) return queues;
  base::ByteReader reader(*stored);
  while (reader.remaining() > 0) queues.emplace(reader.bytes());
  BRAID_TRY(reader.finish("the subscriptions of a topic"));
  return queues;
}

void save_topic(domain::EntryBuffer& entries, std::string_view topic,
                const std::set<std::string>& queues) {
  const std::string key = std::string(kTopicPrefix).append(topic);
  base::ByteWriter writer;
  for (const std::string& queue : queues) writer.bytes(queue);
  if (queues.empty()) {
    entries.remove(key);
  } else {
    entries.put(key, std::move(writer).take());
  }
}

Result<std::uint64_t> add_content(domain::EntryBuffer& entries, const Content& content,
                                  std::uint64_t queues, const std::string& name_space,
                                  const commit::DecideContext& context) {
  BRAID_ASSIGN(const std::uint64_t last, load_count(entries, kLastIdKey));
  const std::uint64_t id = commit::next_id(context, "message " + name_space, last);
  entries.put(kLastIdKey, varints({std::max(last, id)}));
  base::ByteWriter writer;
  writer.varint(static_cast<std::uint64_t>(content.published_ms));
  writer.bytes(content.topic);
  writer.bytes(content.body);
  entries.put(with_number(kContentPrefix, id), std::move(writer).take());
  if (queues > 1) entries.put(with_number(kSharesPrefix, id), varints({queues - 1}));
  return id;
}

Result<StoredQueue> StoredQueue::open(domain::EntryBuffer& entries, const std::string& name) {
  StoredQueue queue(entries, name);
  BRAID_ASSIGN(const auto stored, entries.get(std::string(kQueuePrefix) + name));
  if (!stored) return queue;
  base::ByteReader in(*stored);
  queue.header_ = {in.varint(), in.varint(), in.varint(), in.varint(), in.varint()};
  BRAID_TRY(in.finish("the header of a queue"));
  queue.stored_header_ = *stored;
  return queue;
}

void StoredQueue::save() {
  due_.flush();
  dead_.flush();
  std::string encoded =
      varints({header_.max_attempts, header_.live, header_.dead, header_.published, header_.acked});
  if (encoded != stored_header_)
    entries_.put(std::string(kQueuePrefix) + name_, std::move(encoded));
}

std::string StoredQueue::slot_key(std::uint64_t id) const {
  return with_number('m' + name_ + '\0', id);
}

Result<std::optional<Slot>> StoredQueue::find(std::uint64_t id) const {
  BRAID_ASSIGN(const auto stored, entries_.get(slot_key(id)));
  if (!stored) return std::optional<Slot>();
  base::ByteReader in(*stored);
  Slot slot{.id = id,
            .lease = {in.varint(), static_cast<std::int64_t>(in.varint())},
            .available_ms = static_cast<std::int64_t>(in.varint()),
            .attempts = in.varint(),
            .is_dead = in.varint() != 0,
            .reason = std::string(in.bytes())};
  BRAID_TRY(in.finish("the state of a message"));
  return std::optional(std::move(slot));
}

Result<Slot> StoredQueue::get(std::uint64_t id) const {
  BRAID_ASSIGN(auto slot, find(id));
  if (!slot) return missing_message(id);
  return *std::move(slot);
}

Result<Value::Object> StoredQueue::describe(const Slot& slot) const {
  BRAID_ASSIGN(const auto stored, entries_.get(with_number(kContentPrefix, slot.id)));
  if (!stored) return missing_message(slot.id);
  base::ByteReader in(*stored);
  const Content content{static_cast<std::int64_t>(in.varint()), in.bytes(), in.bytes()};
  BRAID_TRY(in.finish("the content of a message"));
  return columnar::make_fields({{"id", slot.id},
                                {"epoch", slot.lease.epoch},
                                {"attempts", slot.attempts},
                                {"published", DateTime{content.published_ms}},
                                {"topic", std::string(content.topic)},
                                {"reason", slot.reason},
                                {"body", Blob{std::string(content.body)}}});
}

Status StoredQueue::put(const Slot& slot) {
  base::ByteWriter writer(varints(
      {slot.lease.epoch, static_cast<std::uint64_t>(slot.lease.until_ms),
       static_cast<std::uint64_t>(slot.available_ms), slot.attempts, slot.is_dead ? 1U : 0U}));
  writer.bytes(slot.reason);
  entries_.put(slot_key(slot.id), std::move(writer).take());
  ++(slot.is_dead ? header_.dead : header_.live);
  return (slot.is_dead ? dead_ : due_).insert(index_key(slot));
}

Status StoredQueue::take(const Slot& slot) {
  --(slot.is_dead ? header_.dead : header_.live);
  return (slot.is_dead ? dead_ : due_).erase(index_key(slot));
}

Status StoredQueue::erase(const Slot& slot) {
  entries_.remove(slot_key(slot.id));
  const std::string shares_key = with_number(kSharesPrefix, slot.id);
  BRAID_ASSIGN(const std::uint64_t shares, load_count(entries_, shares_key));
  if (shares > 1) {
    entries_.put(shares_key, varints({shares - 1}));
  } else {
    entries_.remove(shares == 1 ? shares_key : with_number(kContentPrefix, slot.id));
  }
  return Unit{};
}

domain::IndexedTimers StoredQueue::timers(const commit::DecideContext& context,
                                          std::string_view name_space) {
  return {context, name_space, entries_, kTimersPrefix + name_};
}

Result<bool> StoredQueue::correct_time(Slot& slot, domain::IndexedTimers& timers) {
  if (slot.is_dead) return false;
  std::int64_t& due_ms = slot.lease.until_ms != 0 ? slot.lease.until_ms : slot.available_ms;
  BRAID_ASSIGN(const auto corrected, timers.correct(slot_key(slot.id), {due_ms}));
  if (!corrected) return false;
  BRAID_TRY(take(slot));
  due_ms = corrected->due_ms;
  BRAID_TRY(put(slot));
  return true;
}

Result<std::vector<std::uint64_t>> StoredQueue::next_suspects(domain::IndexedTimers& timers,
                                                              std::size_t limit) {
  BRAID_ASSIGN(const auto keys, timers.next_suspects(std::array{&due_}, limit));
  std::vector<std::uint64_t> ids;
  for (std::string_view key : keys) {
    domain::take_ordered(key);
    ids.push_back(domain::take_ordered(key));
  }
  return ids;
}

Result<std::vector<std::uint64_t>> StoredQueue::due(std::int64_t now_ms, std::uint64_t limit) {
  std::vector<std::uint64_t> ids;
  BRAID_TRY(due_.scan({}, [&](std::string_view key) {
    if (std::cmp_greater(domain::take_ordered(key), now_ms)) return false;
    ids.push_back(domain::take_ordered(key));
    return ids.size() != limit;
  }));
  return ids;
}

Result<std::vector<std::uint64_t>> StoredQueue::dead(std::uint64_t after, std::uint64_t limit) {
  std::vector<std::uint64_t> ids;
  BRAID_TRY(dead_.scan(with_number({}, after) + '\0', [&](std::string_view key) {
    ids.push_back(domain::take_ordered(key));
    return ids.size() != limit;
  }));
  return ids;
}

Result<StoredQueue::Waiting> StoredQueue::waiting(std::int64_t now_ms) {
  Waiting counts;
  const std::string from = with_number({}, static_cast<std::uint64_t>(now_ms) + 1);
  BRAID_TRY(due_.scan(from, [&](std::string_view key) {
    ++(key.ends_with('l') ? counts.leased : counts.delayed);
    return true;
  }));
  return counts;
}

}  // namespace braid::broker
