// SPDX-License-Identifier: Apache-2.0
#include "txn/domain/outbox/consumer.h"

#include <algorithm>
#include <charconv>
#include <utility>

#include <fmt/format.h>

#include "base/value/fields.h"

namespace braid::domain {
namespace {

constexpr std::string_view kDeadLetterPrefix = "dead/";

Error unreadable_consumer() {
  return Error(ErrorCode::corrupt, "an entry of an outbox consumer cannot be read");
}

/// Reads named fields, and fails at the end if any was missing, mistyped or left over.
class FieldReader {
 public:
  explicit FieldReader(const Value::Object& fields) : fields_(fields) {}

  template <class T>
  void read(std::string_view name, T& out) {
    const T* const value = columnar::find_field_as<T>(fields_, name);
    if (value == nullptr) {
      failed_ = true;
      return;
    }
    out = *value;
    ++count_;
  }
  Status finish() const {
    if (failed_ || count_ != fields_.names.size()) return unreadable_consumer();
    return Unit{};
  }

 private:
  const Value::Object& fields_;
  std::size_t count_ = 0;
  bool failed_ = false;
};

Result<Value::Object> decode_entry(std::string_view bytes) {
  base::ByteReader reader(bytes);
  Value::Object fields = columnar::read_fields(reader);
  BRAID_TRY(reader.finish("an entry of an outbox consumer"));
  return fields;
}

Status read_dead_letter(std::string_view key, std::string_view value, outbox::DeadLetter& out) {
  std::from_chars(key.data() + kDeadLetterPrefix.size(), key.data() + key.size(),
                  out.event.sequence.value);
  if (dead_letter_entry(out.event.sequence) != key) return unreadable_consumer();
  BRAID_ASSIGN(const Value::Object fields, decode_entry(value));
  FieldReader reader(fields);
  reader.read("attempts", out.attempts);
  reader.read("failed_ms", out.failed_ms);
  reader.read("reason", out.reason);
  return reader.finish();
}

}  // namespace

void Consumer::move_cursor(Sequence to) {
  cursor = to;
  attempts = 0;
  reason.clear();
  acked_epoch = 0;
  acked_all = false;
}

void LeasedEvents::append(Sequence sequence) {
  if (!bounds.empty() && bounds.back().next() == sequence) {
    bounds.back() = sequence;
  } else {
    bounds.insert(bounds.end(), 2, sequence);
  }
}

std::optional<Sequence> LeasedEvents::lower_bound(Sequence from) const {
  const auto bound = std::ranges::lower_bound(bounds, from);
  if (bound == bounds.end()) return std::nullopt;
  const bool is_inside_run = (bound - bounds.begin()) % 2 == 1;
  return is_inside_run ? from : *bound;
}

Value::Object to_fields(const Consumer& consumer) {
  return columnar::make_fields({{"branch", consumer.stream.branch},
                                {"domain", consumer.stream.domain},
                                {"incarnation", consumer.incarnation.value},
                                {"cursor", consumer.cursor.value},
                                {"epoch", consumer.lease.epoch},
                                {"lease_until_ms", consumer.lease.until_ms},
                                {"attempts", consumer.attempts},
                                {"reason", consumer.reason},
                                {"acked_epoch", consumer.acked_epoch},
                                {"acked_all", consumer.acked_all},
                                {"dead_letters", consumer.dead_letters}});
}

Result<Consumer> consumer_of(const Value::Object& fields) {
  Consumer consumer;
  FieldReader reader(fields);
  reader.read("branch", consumer.stream.branch);
  reader.read("domain", consumer.stream.domain);
  reader.read("incarnation", consumer.incarnation.value);
  reader.read("cursor", consumer.cursor.value);
  reader.read("epoch", consumer.lease.epoch);
  reader.read("lease_until_ms", consumer.lease.until_ms);
  reader.read("attempts", consumer.attempts);
  reader.read("reason", consumer.reason);
  reader.read("acked_epoch", consumer.acked_epoch);
  reader.read("acked_all", consumer.acked_all);
  reader.read("dead_letters", consumer.dead_letters);
  BRAID_TRY(reader.finish());
  return consumer;
}

Value::Object to_fields(const LeasedEvents& lease) {
  Value::List bounds;
  for (const Sequence bound : lease.bounds) bounds.emplace_back(bound.value);
  return columnar::make_fields({{"bounds", std::move(bounds)}, {"digest", lease.digest}});
}

Value::Object dead_letter_fields(const Consumer& consumer, std::int64_t time_ms) {
  return columnar::make_fields(
      {{"attempts", consumer.attempts}, {"failed_ms", time_ms}, {"reason", consumer.reason}});
}

std::string dead_letter_entry(Sequence sequence) {
  return fmt::format("{}{:020}", kDeadLetterPrefix, sequence.value);
}

Result<std::optional<Consumer>> find_consumer(const commit::DomainView& view,
                                              std::string_view name) {
  BRAID_ASSIGN(const auto stored, view.get(name, kConsumerEntry));
  if (!stored) return std::optional<Consumer>();
  BRAID_ASSIGN(const Value::Object fields, decode_entry(*stored));
  BRAID_ASSIGN(Consumer consumer, consumer_of(fields));
  return std::optional(std::move(consumer));
}

Result<Consumer> get_consumer(const commit::DomainView& view, std::string_view name) {
  BRAID_ASSIGN(auto consumer, find_consumer(view, name));
  if (consumer) return *std::move(consumer);
  return Error(ErrorCode::not_found, "there is no outbox consumer with this name")
      .with("consumer", std::string(name))
      .with("remedy", "check the name; a consumer is created by its first claim that finds events");
}

Result<LeasedEvents> get_lease(const commit::DomainView& view, std::string_view name) {
  BRAID_ASSIGN(const auto stored, view.get(name, kLeaseEntry));
  BRAID_ASSIGN(const Value::Object fields, decode_entry(stored.value_or("")));
  LeasedEvents lease;
  Value::List bounds;
  FieldReader reader(fields);
  reader.read("bounds", bounds);
  reader.read("digest", lease.digest);
  BRAID_TRY(reader.finish());
  for (const Value& bound : bounds) {
    const auto* const sequence = bound.as<std::uint64_t>();
    if (sequence == nullptr) return unreadable_consumer();
    lease.bounds.push_back({*sequence});
  }
  if (bounds.empty() || bounds.size() % 2 != 0 || !std::ranges::is_sorted(lease.bounds)) {
    return unreadable_consumer();
  }
  return lease;
}

Result<std::vector<outbox::DeadLetter>> list_dead_letters(const commit::DomainView& view,
                                                          std::string_view name, Sequence after,
                                                          std::uint64_t limit) {
  std::vector<outbox::DeadLetter> letters;
  const std::string start = dead_letter_entry(after);
  const auto visit = [&](std::string_view key, std::string_view value) -> Result<bool> {
    BRAID_TRY(read_dead_letter(key, value, letters.emplace_back()));
    return letters.size() != limit;
  };
  BRAID_TRY(view.scan(name, {kDeadLetterPrefix, start}, visit));
  return letters;
}

}  // namespace braid::domain
