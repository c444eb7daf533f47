// SPDX-License-Identifier: Apache-2.0
#include "txn/commit/receipt.h"

#include "base/util/coding.h"
#include "base/value/fields.h"

namespace braid::commit {

namespace {
constexpr std::uint8_t kWithoutDeletes = 1;
constexpr std::uint8_t kWithDeletes = 2;
constexpr std::uint8_t kWithResults = 3;

bool has_deletes(const table::RowCounts& counts) {
  return counts.nodes_deleted != 0 || counts.edges_deleted != 0;
}

std::uint8_t encoding_of(const StoredReceipt& receipt) {
  if (!receipt.results.empty()) return kWithResults;
  return has_deletes(receipt.counts) ? kWithDeletes : kWithoutDeletes;
}

void put_results(base::ByteWriter& writer, const std::vector<DomainResult>& results) {
  writer.varint(results.size());
  for (const DomainResult& result : results) {
    writer.bytes(result.domain);
    writer.bytes(result.operation);
    writer.bytes(result.scope);
    writer.varint(result.scope_version);
    columnar::put_fields(writer, result.values);
  }
}

std::vector<DomainResult> read_results(base::ByteReader& reader) {
  std::vector<DomainResult> results;
  for (std::uint64_t left = reader.varint(); left > 0 && !reader.failed(); --left) {
    DomainResult& result = results.emplace_back();
    result.domain = reader.bytes();
    result.operation = reader.bytes();
    result.scope = reader.bytes();
    result.scope_version = reader.varint();
    result.values = columnar::read_fields(reader);
  }
  return results;
}

}  // namespace

std::string encode(const StoredReceipt& receipt) {
  base::ByteWriter writer;
  writer.reserve(96);  // as most are
  const std::uint8_t version = encoding_of(receipt);
  writer.u8(version);
  writer.u8(receipt.commit ? 1 : 0);
  if (receipt.commit) writer.array(receipt.commit->ulid.bytes);
  writer.u64(receipt.version.value);
  writer.u64(receipt.position.value);
  writer.u64(receipt.sequence.value);
  writer.varint(receipt.counts.nodes_inserted);
  writer.varint(receipt.counts.nodes_updated);
  writer.varint(receipt.counts.edges_inserted);
  writer.varint(receipt.counts.edges_updated);
  if (version != kWithoutDeletes) {
    writer.varint(receipt.counts.nodes_deleted);
    writer.varint(receipt.counts.edges_deleted);
  }
  writer.u64(static_cast<std::uint64_t>(receipt.key_valid_until_ms));
  if (version == kWithResults) put_results(writer, receipt.results);
  return std::move(writer).take();
}

Result<StoredReceipt> decode_receipt(std::string_view bytes) {
  base::ByteReader reader(bytes);
  StoredReceipt receipt;
  const std::uint8_t version = reader.u8();
  const std::uint8_t has_commit = reader.u8();
  if (has_commit > 1) reader.fail();
  if (has_commit == 1) {
    receipt.commit = CommitId{Ulid{reader.array<std::array<std::uint8_t, 16>>()}};
  }
  receipt.version.value = reader.u64();
  receipt.position.value = reader.u64();
  receipt.sequence.value = reader.u64();
  receipt.counts.nodes_inserted = reader.varint();
  receipt.counts.nodes_updated = reader.varint();
  receipt.counts.edges_inserted = reader.varint();
  receipt.counts.edges_updated = reader.varint();
  if (version != kWithoutDeletes) {
    receipt.counts.nodes_deleted = reader.varint();
    receipt.counts.edges_deleted = reader.varint();
  }
  receipt.key_valid_until_ms = static_cast<std::int64_t>(reader.u64());
  if (version == kWithResults) receipt.results = read_results(reader);
  if (version != encoding_of(receipt)) reader.fail();
  BRAID_TRY(reader.finish("receipt"));
  return receipt;
}

}  // namespace braid::commit
