// SPDX-License-Identifier: Apache-2.0
#include "storage/state/keys.h"

#include <algorithm>

#include <fmt/format.h>

#include "base/util/assert.h"
#include "base/util/coding.h"
#include "storage/state/key_reader.h"

namespace braid::state {
namespace {

using base::ByteReader;
using base::ByteWriter;

std::string begin_key(KeyFamily family, std::size_t size_hint) {
  std::string key;
  key.reserve(size_hint);
  key.push_back(static_cast<char>(family));
  return key;
}

// The end is less than any byte that could follow, and occurs nowhere within (S6).
void put_id(std::string& out, std::string_view id) {
  for (auto zero = id.find(kEscape); zero != std::string_view::npos; zero = id.find(kEscape)) {
    out.append(id.substr(0, zero + 1));
    out.push_back(kEscapedZero);
    id.remove_prefix(zero + 1);
  }
  out.append(id);
  out.push_back(kEscape);
  out.push_back(kTerminator);
}

void put_table(std::string& out, TableId table, BranchIncarnation branch) {
  base::put_big_endian(out, table.value);
  base::put_big_endian(out, branch.value);
}

KeyFamily family_of(Direction direction) {
  return direction == Direction::kOut ? KeyFamily::out_adjacency : KeyFamily::in_adjacency;
}

}  // namespace

std::string stamp_value(const Stamp& stamp) {
  ByteWriter writer;
  writer.u32(stamp.format);
  writer.array(stamp.graph.ulid.bytes);
  return std::move(writer).take();
}

Result<Stamp> decode_stamp_value(std::string_view value) {
  ByteReader reader(value);
  Stamp stamp;
  stamp.format = reader.u32();
  if (!reader.failed() && stamp.format != kStateFormat) {  // another format may have another size
    return Error(ErrorCode::format_mismatch, "the state was written in another format")
        .with("found", std::uint64_t{stamp.format})
        .with("supported", std::uint64_t{kStateFormat});
  }
  stamp.graph.ulid.bytes = reader.array<decltype(Ulid::bytes)>();
  BRAID_TRY(reader.finish("the stamp of the state"));
  return stamp;
}

std::string applied_value(const Applied& applied) {
  ByteWriter writer;
  writer.u64(applied.position.value);
  writer.array(applied.hash);
  return std::move(writer).take();
}

Result<Applied> decode_applied_value(std::string_view value) {
  ByteReader reader(value);
  Applied applied;
  applied.position = Position{reader.u64()};
  applied.hash = reader.array<base::Digest>();
  BRAID_TRY(reader.finish("the applied position of the state"));
  return applied;
}

std::string branch_prefix() { return begin_key(KeyFamily::branch, 1); }

std::string branch_key(BranchIncarnation branch) {
  std::string key = begin_key(KeyFamily::branch, 9);
  base::put_big_endian(key, branch.value);
  return key;
}

Result<BranchIncarnation> decode_branch_key(std::string_view key) {
  KeyReader reader(key);
  reader.family(KeyFamily::branch);
  const BranchIncarnation branch{reader.u64()};
  BRAID_TRY(reader.finish("a branch key"));
  return branch;
}

std::string pin_prefix() { return begin_key(KeyFamily::pin, 1); }

std::string pin_key(const PinKey& pin) {
  std::string key = begin_key(KeyFamily::pin, 29);
  put_table(key, pin.table, pin.branch);
  base::put_big_endian(key, pin.position.value);
  base::put_big_endian(key, pin.ordinal);
  return key;
}

Result<PinKey> decode_pin_key(std::string_view key) {
  KeyReader reader(key);
  reader.family(KeyFamily::pin);
  PinKey pin;
  pin.table = TableId{reader.u64()};
  pin.branch = BranchIncarnation{reader.u64()};
  pin.position = Position{reader.u64()};
  pin.ordinal = reader.u32();
  BRAID_TRY(reader.finish("a pin key"));
  return pin;
}

std::string fold_prefix() { return begin_key(KeyFamily::fold, 1); }

std::string fold_key(const FoldKey& fold) {
  std::string key = begin_key(KeyFamily::fold, 25);
  put_table(key, fold.table, fold.branch);
  base::put_big_endian(key, fold.up_to.value);
  return key;
}

Result<FoldKey> decode_fold_key(std::string_view key) {
  KeyReader reader(key);
  reader.family(KeyFamily::fold);
  FoldKey fold;
  fold.table = TableId{reader.u64()};
  fold.branch = BranchIncarnation{reader.u64()};
  fold.up_to = Position{reader.u64()};
  BRAID_TRY(reader.finish("a fold key"));
  return fold;
}

namespace {

std::string operation_key(KeyFamily family, const Ulid& operation) {
  std::string key = begin_key(family, 17);
  key.append(reinterpret_cast<const char*>(operation.bytes.data()), operation.bytes.size());
  return key;
}

Result<Ulid> decode_operation_key(KeyFamily family, std::string_view key) {
  KeyReader reader(key);
  reader.family(family);
  Ulid operation;
  operation.bytes = reader.array<decltype(operation.bytes)>();
  BRAID_TRY(reader.finish("a key of a staged write"));
  return operation;
}

}  // namespace

std::string intent_prefix() { return begin_key(KeyFamily::intent, 1); }

std::string intent_key(const Ulid& operation) {
  return operation_key(KeyFamily::intent, operation);
}

Result<Ulid> decode_intent_key(std::string_view key) {
  return decode_operation_key(KeyFamily::intent, key);
}

std::string recovery_prefix() { return begin_key(KeyFamily::recovery, 1); }

std::string recovery_key(const Ulid& operation) {
  return operation_key(KeyFamily::recovery, operation);
}

Result<Ulid> decode_recovery_key(std::string_view key) {
  return decode_operation_key(KeyFamily::recovery, key);
}

std::string commit_prefix() { return begin_key(KeyFamily::commit, 1); }

std::string commit_key(const CommitId& commit) {
  std::string key = begin_key(KeyFamily::commit, 17);
  key.append(reinterpret_cast<const char*>(commit.ulid.bytes.data()), commit.ulid.bytes.size());
  return key;
}

Result<CommitId> decode_commit_key(std::string_view key) {
  KeyReader reader(key);
  reader.family(KeyFamily::commit);
  CommitId commit;
  commit.ulid.bytes = reader.array<decltype(Ulid::bytes)>();
  BRAID_TRY(reader.finish("a commit key"));
  return commit;
}

std::string idempotency_prefix() { return begin_key(KeyFamily::idempotency, 1); }

std::string idempotency_key(const BatchIdPrefix& batch) {
  std::string key = begin_key(KeyFamily::idempotency, 17);
  key.append(reinterpret_cast<const char*>(batch.data()), batch.size());
  return key;
}

Result<BatchIdPrefix> decode_idempotency_key(std::string_view key) {
  KeyReader reader(key);
  reader.family(KeyFamily::idempotency);
  const auto batch = reader.array<BatchIdPrefix>();
  BRAID_TRY(reader.finish("an idempotency key"));
  return batch;
}

std::string position_value(Position position) {
  ByteWriter writer;
  writer.u64(position.value);
  return std::move(writer).take();
}

Result<Position> decode_position_value(std::string_view value) {
  ByteReader reader(value);
  const Position position{reader.u64()};
  BRAID_TRY(reader.finish("a position in the state"));
  return position;
}

std::string row_prefix(TableId table, BranchIncarnation branch) {
  std::string key = begin_key(KeyFamily::row, 17);
  put_table(key, table, branch);
  return key;
}

std::string row_version_prefix(TableId table, BranchIncarnation branch, std::string_view id) {
  std::string key = begin_key(KeyFamily::row, 27 + id.size());
  put_table(key, table, branch);
  put_id(key, id);
  return key;
}

std::string row_key(TableId table, BranchIncarnation branch, std::string_view id,
                    Position position) {
  std::string key = row_version_prefix(table, branch, id);
  base::put_big_endian(key, ~position.value);
  return key;
}

std::optional<std::pair<TableId, BranchIncarnation>> table_of_row_key(std::string_view key) {
  const bool is_row = !key.empty() && key.front() == static_cast<char>(KeyFamily::row);
  return is_row ? table_of_versioned_key(key) : std::nullopt;
}

std::optional<std::pair<TableId, BranchIncarnation>> table_of_versioned_key(std::string_view key) {
  if (key.size() < kTablePrefixBytes) return std::nullopt;
  const auto family = key_family_of(key.front());
  const bool has_versions = family == KeyFamily::row || family == KeyFamily::unique ||
                            family == KeyFamily::out_adjacency ||
                            family == KeyFamily::in_adjacency || family == KeyFamily::index ||
                            family == KeyFamily::mark;
  if (!has_versions) return std::nullopt;
  return std::pair(TableId{base::big_endian_u64(key.substr(1, 8))},
                   BranchIncarnation{base::big_endian_u64(key.substr(9, 8))});
}

Result<RowKey> decode_row_key(std::string_view key) {
  KeyReader reader(key);
  RowKey out;
  reader.family(KeyFamily::row);
  out.table = TableId{reader.u64()};
  out.branch = BranchIncarnation{reader.u64()};
  out.id = reader.id();
  out.position = reader.position();
  BRAID_TRY(reader.finish("a row key"));
  return out;
}

std::string mark_prefix(TableId table, BranchIncarnation branch) {
  std::string key = begin_key(KeyFamily::mark, 34);
  put_table(key, table, branch);
  return key;
}

Result<MarkKey> decode_mark_key(std::string_view key) {
  KeyReader reader(key);
  MarkKey out;
  reader.family(KeyFamily::mark);
  out.table = TableId{reader.u64()};
  out.branch = BranchIncarnation{reader.u64()};
  out.kind = reader.array<std::array<std::uint8_t, 1>>().front();
  out.row = reader.u64();
  out.position = reader.position();
  BRAID_TRY(reader.finish("a mark key"));
  return out;
}

std::string unique_prefix(TableId table, BranchIncarnation branch, std::uint32_t constraint) {
  std::string key = begin_key(KeyFamily::unique, 21);
  put_table(key, table, branch);
  base::put_big_endian(key, constraint);
  return key;
}

std::string unique_version_prefix(TableId table, BranchIncarnation branch, std::uint32_t constraint,
                                  std::string_view tuple) {
  std::string key = unique_prefix(table, branch, constraint);
  put_id(key, tuple);
  return key;
}

std::string unique_key(TableId table, BranchIncarnation branch, std::uint32_t constraint,
                       std::string_view tuple, Position position) {
  std::string key = unique_version_prefix(table, branch, constraint, tuple);
  base::put_big_endian(key, ~position.value);
  return key;
}

Result<UniqueKey> decode_unique_key(std::string_view key) {
  KeyReader reader(key);
  UniqueKey out;
  reader.family(KeyFamily::unique);
  out.table = TableId{reader.u64()};
  out.branch = BranchIncarnation{reader.u64()};
  out.constraint = reader.u32();
  out.tuple = reader.id();
  out.position = reader.position();
  BRAID_TRY(reader.finish("a unique key"));
  return out;
}

std::string index_prefix(TableId table, BranchIncarnation branch, std::uint64_t index) {
  std::string key = begin_key(KeyFamily::index, 96);
  put_table(key, table, branch);
  base::put_big_endian(key, index);
  return key;
}

std::string index_key(const IndexKey& entry) {
  std::string key = index_prefix(entry.table, entry.branch, entry.index);
  put_id(key, entry.values);
  put_id(key, entry.id);
  base::put_big_endian(key, ~entry.position.value);
  return key;
}

Result<IndexKey> decode_index_key(std::string_view key) {
  KeyReader reader(key);
  IndexKey out;
  reader.family(KeyFamily::index);
  out.table = TableId{reader.u64()};
  out.branch = BranchIncarnation{reader.u64()};
  out.index = reader.u64();
  out.values = reader.id();
  out.id = reader.id();
  out.position = reader.position();
  BRAID_TRY(reader.finish("an index key"));
  return out;
}

std::string with_id(std::string prefix, std::string_view id) {
  put_id(prefix, id);
  return prefix;
}

std::string adjacency_prefix(Direction direction, TableId edge_table, BranchIncarnation branch) {
  std::string key = begin_key(family_of(direction), 17);
  put_table(key, edge_table, branch);
  return key;
}

std::string adjacency_endpoint_prefix(Direction direction, TableId edge_table,
                                      BranchIncarnation branch, std::string_view endpoint) {
  std::string key = adjacency_prefix(direction, edge_table, branch);
  put_id(key, endpoint);
  return key;
}

std::optional<std::string_view> endpoint_prefix_of(std::string_view key) {
  constexpr std::size_t kIdBegins = 1 + 8 + 8;
  const bool is_adjacency =
      key.size() > kIdBegins && (key.front() == static_cast<char>(KeyFamily::out_adjacency) ||
                                 key.front() == static_cast<char>(KeyFamily::in_adjacency));
  if (!is_adjacency) return std::nullopt;
  constexpr std::array kEnd = {kEscape, kTerminator};
  const std::size_t end = key.find(std::string_view(kEnd.data(), kEnd.size()), kIdBegins);
  if (end == std::string_view::npos) return std::nullopt;
  return key.substr(0, end + kEnd.size());
}

std::string adjacency_version_prefix(Direction direction, TableId edge_table,
                                     BranchIncarnation branch, EdgeEndsView ends) {
  std::string key = adjacency_endpoint_prefix(direction, edge_table, branch, ends.endpoint);
  put_id(key, ends.edge);
  return key;
}

std::string adjacency_key(Direction direction, TableId edge_table, BranchIncarnation branch,
                          EdgeEndsView ends, Position position) {
  std::string key = adjacency_version_prefix(direction, edge_table, branch, ends);
  base::put_big_endian(key, ~position.value);
  return key;
}

Result<AdjacencyKey> decode_adjacency_key(std::string_view key) {
  KeyReader reader(key);
  AdjacencyKey out;
  const bool in = !key.empty() && key.front() == static_cast<char>(KeyFamily::in_adjacency);
  out.direction = in ? Direction::kIn : Direction::kOut;
  reader.family(family_of(out.direction));
  out.edge_table = TableId{reader.u64()};
  out.branch = BranchIncarnation{reader.u64()};
  out.endpoint = reader.id();
  out.edge = reader.id();
  out.position = reader.position();
  BRAID_TRY(reader.finish("an adjacency key"));
  return out;
}

std::string catalog_prefix() { return begin_key(KeyFamily::catalog, 9); }

std::string catalog_key(Position position) {
  std::string key = catalog_prefix();
  base::put_big_endian(key, position.value);
  return key;
}

Result<Position> decode_catalog_key(std::string_view key) {
  KeyReader reader(key);
  reader.family(KeyFamily::catalog);
  const Position position{reader.u64()};
  BRAID_TRY(reader.finish("a catalog key"));
  return position;
}

std::string domain_prefix(std::string_view domain) {
  std::string key = begin_key(KeyFamily::domain_entry, 64);
  put_id(key, domain);
  return key;
}

std::string domain_version_prefix(std::string_view domain, std::string_view scope,
                                  std::string_view key) {
  std::string out = domain_prefix(domain);
  put_id(out, scope);
  put_id(out, key);
  return out;
}

std::string domain_entry_prefix(std::string_view domain, std::string_view scope,
                                std::string_view key_prefix) {
  std::string out = domain_version_prefix(domain, scope, key_prefix);
  out.resize(out.size() - sizeof kEscape - sizeof kTerminator);
  return out;
}

Result<DomainEntryKey> decode_domain_entry_key(std::string_view key) {
  KeyReader reader(key);
  DomainEntryKey out;
  reader.family(KeyFamily::domain_entry);
  out.domain = reader.id();
  out.scope = reader.id();
  out.key = reader.id();
  out.position = reader.position();
  BRAID_TRY(reader.finish("a domain entry key"));
  return out;
}

std::string domain_head_prefix() { return begin_key(KeyFamily::domain_head, 16); }

std::string domain_head_key(std::string_view domain) {
  std::string key = domain_head_prefix();
  put_id(key, domain);
  return key;
}

Result<std::string> decode_domain_head_key(std::string_view key) {
  KeyReader reader(key);
  reader.family(KeyFamily::domain_head);
  std::string domain = reader.id();
  BRAID_TRY(reader.finish("a domain head key"));
  return domain;
}

std::string scope_head_key(std::string_view domain, std::string_view scope) {
  std::string key = begin_key(KeyFamily::scope_head, 32);
  put_id(key, domain);
  put_id(key, scope);
  return key;
}

std::string event_prefix(const EventStream& stream) {
  std::string key = begin_key(KeyFamily::event, 32);
  put_id(key, stream.domain);
  base::put_big_endian(key, stream.branch.value);
  return key;
}

std::string event_key(const EventStream& stream, Sequence sequence) {
  std::string key = event_prefix(stream);
  base::put_big_endian(key, sequence.value);
  return key;
}

Result<Sequence> decode_event_key(std::string_view key) {
  KeyReader reader(key);
  reader.family(KeyFamily::event);
  reader.skip_id();
  reader.u64();  // the branch
  const Sequence sequence{reader.u64()};
  BRAID_TRY(reader.finish("an event key"));
  return sequence;
}

std::string version_suffix(Position at) {
  std::string suffix;
  base::put_big_endian(suffix, ~at.value);
  return suffix;
}

Position position_of_suffix(std::string_view suffix) {
  BRAID_ASSERT(suffix.size() == kVersionSuffixBytes);
  return Position{~base::big_endian_u64(suffix)};
}

bool is_version_prefix(std::string_view prefix) {
  KeyReader reader(prefix);
  reader.version_prefix();
  return reader.at_end();
}

std::optional<std::string_view> version_prefix_of(std::string_view key) {
  if (key.size() < kVersionSuffixBytes) return std::nullopt;
  const std::string_view prefix = key.substr(0, key.size() - kVersionSuffixBytes);
  if (!is_version_prefix(prefix)) return std::nullopt;
  return prefix;
}

}  // namespace braid::state
