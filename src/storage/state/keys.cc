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

/// The position that ends a versioned key.
struct Inverted {
  Position position;
};

void put_part(std::string& out, std::uint32_t number) { base::put_big_endian(out, number); }
void put_part(std::string& out, std::uint64_t number) { base::put_big_endian(out, number); }
void put_part(std::string& out, TableId table) { put_part(out, table.value); }
void put_part(std::string& out, BranchIncarnation branch) { put_part(out, branch.value); }
void put_part(std::string& out, Inverted last) { put_part(out, ~last.position.value); }
void put_part(std::string& out, std::string_view id) { put_id(out, id); }
void put_part(std::string& out, const std::array<std::uint8_t, 16>& bytes) {
  out.append(reinterpret_cast<const char*>(bytes.data()), bytes.size());
}

std::string with_parts(std::string key, const auto&... parts) {
  (put_part(key, parts), ...);
  return key;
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
  return with_parts(begin_key(KeyFamily::branch, 9), branch);
}

Result<BranchIncarnation> decode_branch_key(std::string_view key) {
  KeyReader reader(key, KeyFamily::branch);
  return reader.finish("a branch key", reader.branch());
}

std::string pin_prefix() { return begin_key(KeyFamily::pin, 1); }

std::string pin_key(const PinKey& pin) {
  return with_parts(begin_key(KeyFamily::pin, 29), pin.table, pin.branch, pin.position.value,
                    pin.ordinal);
}

Result<PinKey> decode_pin_key(std::string_view key) {
  KeyReader reader(key, KeyFamily::pin);
  return reader.finish(
      "a pin key", PinKey{reader.table(), reader.branch(), Position{reader.u64()}, reader.u32()});
}

std::string fold_prefix() { return begin_key(KeyFamily::fold, 1); }

std::string fold_key(const FoldKey& fold) {
  return with_parts(begin_key(KeyFamily::fold, 25), fold.table, fold.branch, fold.up_to.value);
}

Result<FoldKey> decode_fold_key(std::string_view key) {
  KeyReader reader(key, KeyFamily::fold);
  return reader.finish("a fold key",
                       FoldKey{reader.table(), reader.branch(), Position{reader.u64()}});
}

namespace {

std::string operation_key(KeyFamily family, const Ulid& operation) {
  return with_parts(begin_key(family, 17), operation.bytes);
}

Result<Ulid> decode_operation_key(KeyFamily family, std::string_view key) {
  KeyReader reader(key, family);
  return reader.finish("a key of a staged write", Ulid{reader.array<decltype(Ulid::bytes)>()});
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
  return with_parts(begin_key(KeyFamily::commit, 17), commit.ulid.bytes);
}

Result<CommitId> decode_commit_key(std::string_view key) {
  KeyReader reader(key, KeyFamily::commit);
  return reader.finish("a commit key", CommitId{Ulid{reader.array<decltype(Ulid::bytes)>()}});
}

std::string idempotency_prefix() { return begin_key(KeyFamily::idempotency, 1); }

std::string idempotency_key(const BatchIdPrefix& batch) {
  return with_parts(begin_key(KeyFamily::idempotency, 17), batch);
}

Result<BatchIdPrefix> decode_idempotency_key(std::string_view key) {
  KeyReader reader(key, KeyFamily::idempotency);
  return reader.finish("an idempotency key", reader.array<BatchIdPrefix>());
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
  return with_parts(begin_key(KeyFamily::row, 17), table, branch);
}

std::string row_version_prefix(TableId table, BranchIncarnation branch, std::string_view id) {
  return with_parts(begin_key(KeyFamily::row, 27 + id.size()), table, branch, id);
}

std::string row_key(TableId table, BranchIncarnation branch, std::string_view id,
                    Position position) {
  return with_parts(row_version_prefix(table, branch, id), Inverted{position});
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
  KeyReader reader(key, KeyFamily::row);
  return reader.finish("a row key",
                       RowKey{reader.table(), reader.branch(), reader.id(), reader.position()});
}

std::string mark_prefix(TableId table, BranchIncarnation branch) {
  return with_parts(begin_key(KeyFamily::mark, 34), table, branch);
}

Result<MarkKey> decode_mark_key(std::string_view key) {
  KeyReader reader(key, KeyFamily::mark);
  return reader.finish("a mark key", MarkKey{reader.table(), reader.branch(),
                                             reader.array<std::array<std::uint8_t, 1>>().front(),
                                             reader.u64(), reader.position()});
}

std::string unique_prefix(TableId table, BranchIncarnation branch, std::uint32_t constraint) {
  return with_parts(begin_key(KeyFamily::unique, 21), table, branch, constraint);
}

std::string unique_version_prefix(TableId table, BranchIncarnation branch, std::uint32_t constraint,
                                  std::string_view tuple) {
  return with_parts(unique_prefix(table, branch, constraint), tuple);
}

std::string unique_key(TableId table, BranchIncarnation branch, std::uint32_t constraint,
                       std::string_view tuple, Position position) {
  return with_parts(unique_version_prefix(table, branch, constraint, tuple), Inverted{position});
}

Result<UniqueKey> decode_unique_key(std::string_view key) {
  KeyReader reader(key, KeyFamily::unique);
  return reader.finish("a unique key", UniqueKey{reader.table(), reader.branch(), reader.u32(),
                                                 reader.id(), reader.position()});
}

std::string index_prefix(TableId table, BranchIncarnation branch, std::uint64_t index) {
  return with_parts(begin_key(KeyFamily::index, 96), table, branch, index);
}

std::string index_key(const IndexKey& entry) {
  return with_parts(index_prefix(entry.table, entry.branch, entry.index), entry.values, entry.id,
                    Inverted{entry.position});
}

Result<IndexKey> decode_index_key(std::string_view key) {
  KeyReader reader(key, KeyFamily::index);
  return reader.finish("an index key", IndexKey{reader.table(), reader.branch(), reader.u64(),
                                                reader.id(), reader.id(), reader.position()});
}

std::string with_id(std::string prefix, std::string_view id) {
  put_id(prefix, id);
  return prefix;
}

std::string adjacency_prefix(Direction direction, TableId edge_table, BranchIncarnation branch) {
  return with_parts(begin_key(family_of(direction), 17), edge_table, branch);
}

std::string adjacency_endpoint_prefix(Direction direction, TableId edge_table,
                                      BranchIncarnation branch, std::string_view endpoint) {
  return with_parts(adjacency_prefix(direction, edge_table, branch), endpoint);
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
  return with_parts(adjacency_endpoint_prefix(direction, edge_table, branch, ends.endpoint),
                    ends.edge);
}

std::string adjacency_key(Direction direction, TableId edge_table, BranchIncarnation branch,
                          EdgeEndsView ends, Position position) {
  return with_parts(adjacency_version_prefix(direction, edge_table, branch, ends),
                    Inverted{position});
}

Result<AdjacencyKey> decode_adjacency_key(std::string_view key) {
  const bool in = !key.empty() && key.front() == static_cast<char>(KeyFamily::in_adjacency);
  const Direction direction = in ? Direction::kIn : Direction::kOut;
  KeyReader reader(key, family_of(direction));
  return reader.finish("an adjacency key",
                       AdjacencyKey{direction, reader.table(), reader.branch(), reader.id(),
                                    reader.id(), reader.position()});
}

std::string catalog_prefix() { return begin_key(KeyFamily::catalog, 9); }

std::string catalog_key(Position position) { return with_parts(catalog_prefix(), position.value); }

Result<Position> decode_catalog_key(std::string_view key) {
  KeyReader reader(key, KeyFamily::catalog);
  return reader.finish("a catalog key", Position{reader.u64()});
}

std::string domain_prefix(std::string_view domain) {
  return with_parts(begin_key(KeyFamily::domain_entry, 64), domain);
}

std::string domain_version_prefix(std::string_view domain, std::string_view scope,
                                  std::string_view key) {
  return with_parts(domain_prefix(domain), scope, key);
}

std::string domain_entry_prefix(std::string_view domain, std::string_view scope,
                                std::string_view key_prefix) {
  std::string out = domain_version_prefix(domain, scope, key_prefix);
  out.resize(out.size() - sizeof kEscape - sizeof kTerminator);
  return out;
}

Result<DomainEntryKey> decode_domain_entry_key(std::string_view key) {
  KeyReader reader(key, KeyFamily::domain_entry);
  return reader.finish("a domain entry key",
                       DomainEntryKey{reader.id(), reader.id(), reader.id(), reader.position()});
}

std::string domain_head_prefix() { return begin_key(KeyFamily::domain_head, 16); }

std::string domain_head_key(std::string_view domain) {
  return with_parts(domain_head_prefix(), domain);
}

Result<std::string> decode_domain_head_key(std::string_view key) {
  KeyReader reader(key, KeyFamily::domain_head);
  return reader.finish("a domain head key", reader.id());
}

std::string scope_head_key(std::string_view domain, std::string_view scope) {
  return with_parts(begin_key(KeyFamily::scope_head, 32), domain, scope);
}

std::string event_prefix(const EventStream& stream) {
  return with_parts(begin_key(KeyFamily::event, 32), stream.domain, stream.branch);
}

std::string event_key(const EventStream& stream, Sequence sequence) {
  return with_parts(event_prefix(stream), sequence.value);
}

Result<Sequence> decode_event_key(std::string_view key) {
  KeyReader reader(key, KeyFamily::event);
  reader.skip_id();
  reader.branch();
  return reader.finish("an event key", Sequence{reader.u64()});
}

std::string version_suffix(Position at) { return with_parts({}, Inverted{at}); }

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
