// SPDX-License-Identifier: Apache-2.0
#include "txn/domain/multi_graph/entry.h"

#include <cstddef>
#include <utility>

#include "base/util/coding.h"
#include "txn/commit/hold.h"

namespace braid::multi_graph {

std::string_view Entry::state_name() const {
  constexpr std::string_view kNames[] = {"preparing", "committing",  "compensating",
                                         "committed", "rolled_back", "settled"};
  if (self != 0 && state == State::kPreparing) return "prepared";
  return kNames[static_cast<std::size_t>(state)];
}

std::string encode(const Entry& entry) {
  base::ByteWriter writer;
  writer.u8(1);
  writer.bytes(entry.id);
  writer.array(entry.request_digest);
  writer.array(entry.key_digest);
  writer.bytes(entry.principal);
  writer.bytes(entry.purpose);
  writer.u8(static_cast<std::uint8_t>(entry.state));
  writer.u8(static_cast<std::uint8_t>(entry.phase));
  writer.u8(entry.self);
  for (const Entry::Member& member : entry.members) {
    writer.bytes(member.name);
    writer.bytes(member.graph_id);
    writer.bytes(member.receipt);
  }
  return std::move(writer).take();
}

Result<Entry> decode_entry(std::string_view bytes) {
  base::ByteReader reader(bytes);
  if (reader.u8() != 1) reader.fail();
  Entry entry;
  entry.id = reader.bytes();
  entry.request_digest = reader.array<base::Digest>();
  entry.key_digest = reader.array<base::Digest>();
  entry.principal = reader.bytes();
  entry.purpose = reader.bytes();
  entry.state = static_cast<State>(reader.u8());
  entry.phase = static_cast<Phase>(reader.u8());
  entry.self = reader.u8();
  while (reader.remaining() > 0) {
    Entry::Member& member = entry.members.emplace_back();
    member.name = reader.bytes();
    member.graph_id = reader.bytes();
    member.receipt = reader.bytes();
  }
  // The id becomes a file name.
  if (!Ulid::parse(entry.id) || entry.state > State::kSettled || entry.phase > Phase::kUndone ||
      entry.self >= entry.members.size())
    reader.fail();
  BRAID_TRY(reader.finish("the entry of a multi-graph transaction"));
  return entry;
}

std::string ended_key(std::string_view id) { return "ended/" + std::string(id); }
std::string request_key(const base::Digest& key_digest) {
  return "key/" + base::hex_of(key_digest);
}

Result<std::optional<Entry>> find_entry(const commit::DomainView& view, std::string_view key) {
  BRAID_ASSIGN(const auto stored, view.get(commit::kHoldScope, key));
  if (!stored) return std::optional<Entry>();
  BRAID_ASSIGN(Entry entry, decode_entry(*stored));
  return std::optional(std::move(entry));
}

}  // namespace braid::multi_graph
