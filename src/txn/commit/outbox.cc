// SPDX-License-Identifier: Apache-2.0
#include "txn/commit/outbox.h"

#include <algorithm>

#include "base/util/coding.h"

namespace braid::commit {

namespace {
constexpr std::uint8_t kGraphEventsOnly = 1;
constexpr std::uint8_t kWithDomainEvents = 2;

bool has_domain_events(const std::vector<OutboxEvent>& events) {
  return std::ranges::any_of(events,
                             [](const OutboxEvent& event) { return !event.domain.empty(); });
}
}  // namespace

std::string encode(const std::vector<OutboxEvent>& events) {
  base::ByteWriter writer;
  writer.reserve(96);  // as most are
  const bool has_domains = has_domain_events(events);
  writer.u8(has_domains ? kWithDomainEvents : kGraphEventsOnly);
  writer.varint(events.size());
  for (const OutboxEvent& event : events) {
    writer.u64(event.sequence.value);
    writer.u64(event.previous.value);
    writer.u64(event.branch.value);
    writer.u8(static_cast<std::uint8_t>(event.scope));
    writer.u64(event.source_version.value);
    writer.bytes(event.kind);
    if (has_domains) writer.bytes(event.domain);
  }
  return std::move(writer).take();
}

Result<std::vector<OutboxEvent>> decode_outbox(std::string_view bytes) {
  base::ByteReader reader(bytes);
  std::vector<OutboxEvent> events;
  const std::uint8_t encoding = reader.u8();
  const std::uint64_t count = reader.varint();
  for (std::uint64_t i = 0; i < count && !reader.failed(); ++i) {
    OutboxEvent event;
    event.sequence.value = reader.u64();
    event.previous.value = reader.u64();
    event.branch.value = reader.u64();
    const std::uint8_t scope = reader.u8();
    event.source_version.value = reader.u64();
    event.kind = reader.bytes();
    if (encoding == kWithDomainEvents) event.domain = reader.bytes();
    const bool graph = scope == static_cast<std::uint8_t>(VersionScope::graph);
    const bool non_graph = scope == static_cast<std::uint8_t>(VersionScope::non_graph);
    if (!graph && !non_graph) reader.fail();
    if (graph != (event.source_version.value > 0)) reader.fail();
    event.scope = static_cast<VersionScope>(scope);
    events.push_back(std::move(event));
  }
  if (encoding != (has_domain_events(events) ? kWithDomainEvents : kGraphEventsOnly)) reader.fail();
  BRAID_TRY(reader.finish("outbox section"));
  return events;
}

}  // namespace braid::commit
