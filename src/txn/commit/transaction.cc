// SPDX-License-Identifier: Apache-2.0
#include "txn/commit/transaction.h"

#include <algorithm>
#include <utility>

#include "base/util/coding.h"
#include "base/value/fields.h"
#include "storage/state/keys.h"
#include "txn/commit/event_index.h"
#include "txn/commit/fences.h"

namespace braid::commit {
namespace {

constexpr std::uint8_t kTransactionEncoding = 1;

bool read_presence(base::ByteReader& reader) {
  const std::uint8_t flag = reader.u8();
  if (flag > 1) reader.fail();
  return flag == 1;
}

std::string head_value(const DomainHead& head) {
  base::ByteWriter writer;
  writer.u64(head.position.value);
  writer.u64(head.sequence.value);
  return std::move(writer).take();
}

std::string head_value(const ScopeHead& head) {
  base::ByteWriter writer;
  writer.u64(head.version);
  writer.u64(head.fence.epoch);
  writer.bytes(head.fence.token);
  return std::move(writer).take();
}

}  // namespace

bool DomainSection::has_effect() const {
  return std::ranges::any_of(operations,
                             [](const DomainEffect& one) { return one.effect.has_value(); });
}

bool TransactionPart::has_effect() const {
  return std::ranges::any_of(sections, [](const DomainSection& one) { return one.has_effect(); });
}

std::string encode(const TransactionHeader& header) {
  base::ByteWriter writer;
  writer.u8(kTransactionEncoding);
  writer.u8(header.commit ? 1 : 0);
  if (header.commit) writer.array(header.commit->ulid.bytes);
  writer.u64(static_cast<std::uint64_t>(header.committed_ms));
  return std::move(writer).take();
}

Result<TransactionHeader> decode_transaction_header(std::string_view bytes) {
  base::ByteReader reader(bytes);
  TransactionHeader header;
  if (reader.u8() != kTransactionEncoding) reader.fail();
  if (read_presence(reader)) header.commit = CommitId{Ulid{reader.array<decltype(Ulid::bytes)>()}};
  header.committed_ms = static_cast<std::int64_t>(reader.u64());
  BRAID_TRY(reader.finish("transaction section"));
  return header;
}

std::string encode(const DomainSection& section) {
  base::ByteWriter writer;
  writer.u8(kTransactionEncoding);
  writer.bytes(section.domain);
  writer.u64(section.previous.value);
  writer.u64(section.sequence.value);
  writer.varint(section.operations.size());
  for (const DomainEffect& one : section.operations) {
    writer.bytes(one.operation);
    writer.bytes(one.scope);
    writer.varint(one.scope_version);
    writer.u8(one.effect ? 1 : 0);
    if (one.effect) columnar::put_fields(writer, *one.effect);
  }
  return std::move(writer).take();
}

Result<DomainSection> decode_domain_section(std::string_view bytes) {
  base::ByteReader reader(bytes);
  DomainSection section;
  if (reader.u8() != kTransactionEncoding) reader.fail();
  section.domain = reader.bytes();
  section.previous = Position{reader.u64()};
  section.sequence = Sequence{reader.u64()};
  for (std::uint64_t left = reader.varint(); left > 0 && !reader.failed(); --left) {
    DomainEffect& one = section.operations.emplace_back();
    one.operation = reader.bytes();
    one.scope = reader.bytes();
    one.scope_version = reader.varint();
    if (read_presence(reader)) one.effect = columnar::read_fields(reader);
  }
  if (section.operations.empty()) reader.fail();
  BRAID_TRY(reader.finish("domain section"));
  return section;
}

Result<DomainHead> domain_head(const state::StateView& view, std::string_view domain) {
  BRAID_ASSIGN(const auto value, view.get(state::domain_head_key(domain)));
  DomainHead head;
  if (!value) return head;
  base::ByteReader reader(*value);
  head.position = Position{reader.u64()};
  head.sequence = Sequence{reader.u64()};
  BRAID_TRY(reader.finish("a domain head"));
  return head;
}

Result<ScopeHead> scope_head(const state::StateView& view, std::string_view domain,
                             std::string_view scope) {
  BRAID_ASSIGN(const auto value, view.get(state::scope_head_key(domain, scope)));
  ScopeHead head;
  if (!value) return head;
  base::ByteReader reader(*value);
  head.version = reader.u64();
  head.fence.epoch = reader.u64();
  head.fence.token = reader.bytes();
  BRAID_TRY(reader.finish("a scope head"));
  return head;
}

Status append_domain_effects(const DomainSet& domains, const TransactionPart& part,
                             const MutationBatch& batch, Position position,
                             std::vector<state::StateWrite>& writes) {
  if (part.header.commit) {
    writes.push_back({state::commit_key(*part.header.commit), state::position_value(position)});
  }
  for (const DomainSection& section : part.sections) {
    BRAID_ASSIGN(const DomainHandler* const handler, domains.stored(section.domain));
    DomainWrites entries(section.domain, position, writes);
    const manifest::StoredFence fence = scope_fence_of(batch, section.domain);
    const std::string* last_scope = nullptr;
    for (const DomainEffect& one : section.operations) {
      if (one.effect) BRAID_TRY(handler->apply(one.scope, *one.effect, entries));
      if (last_scope != nullptr && *last_scope == one.scope) continue;
      last_scope = &one.scope;
      // The batch passed the scope's fence, so its own fence is the highest.
      writes.push_back({state::scope_head_key(section.domain, one.scope),
                        head_value(ScopeHead{one.scope_version, fence})});
    }
    const DomainHead head{section.has_effect() ? position : section.previous, section.sequence};
    writes.push_back({state::domain_head_key(section.domain), head_value(head)});
  }
  BRAID_ASSIGN(const FenceClear clear, fence_clear_of(part));
  for (const FenceClear::Scope& scope : clear.scopes) {
    writes.push_back(
        {state::scope_head_key(scope.domain, scope.name), head_value(ScopeHead{scope.version})});
  }
  index_domain_events(part, position, writes);
  return Unit{};
}

}  // namespace braid::commit
