// SPDX-License-Identifier: Apache-2.0
#include "txn/commit/returned_rows.h"

#include <utility>
#include <vector>

#include "base/budget/budget.h"
#include "base/util/coding.h"
#include "base/value/fields.h"

namespace braid::commit {
namespace {

constexpr std::uint8_t kReturnedEncoding = 1;
/// By their bits in the stored byte, lowest first.
constexpr bool RowOrigin::* kOriginFlags[] = {&RowOrigin::has_other_versions,
                                              &RowOrigin::has_other_data, &RowOrigin::has_file,
                                              &RowOrigin::has_bolt_ids};

RowOrigin read_row_origin(base::ByteReader& reader) {
  RowOrigin origin;
  if (reader.u8() != kReturnedEncoding) reader.fail();
  unsigned bits = reader.u8();
  for (const auto flag : kOriginFlags) {
    origin.*flag = (bits & 1U) != 0;
    bits >>= 1U;
  }
  if (bits != 0) reader.fail();
  origin.rules = reader.bytes();
  return origin;
}

}  // namespace

void ReturnedRowsWriter::add(std::string_view name, const QueryResult& result) {
  if (result.columns.empty()) return;
  // No value takes more than this for each byte of its encoding, so a large one is never copied.
  constexpr std::uint64_t kMemoryPerByte = 256;
  base::ByteWriter writer;
  const auto fits = [&] { return results_.size() + writer.size() <= kReturnedBytesMax; };
  writer.bytes(name);
  writer.varint(result.columns.size());
  for (const std::string& column : result.columns) writer.bytes(column);
  writer.varint(result.rows.size());
  for (const std::vector<Value>& row : result.rows) {
    if (row.size() != result.columns.size()) return;
    for (const Value& cell : row) {
      if (!fits() || base::memory_of(cell) > kMemoryPerByte * kReturnedBytesMax ||
          !columnar::put_cell(writer, cell))
        return;
    }
  }
  if (fits()) results_ += writer.view();
}

std::string ReturnedRowsWriter::encode(const RowOrigin& origin) const {
  if (empty()) return {};
  unsigned bits = 0;
  for (std::size_t i = 0; i < std::size(kOriginFlags); ++i)
    bits |= origin.*kOriginFlags[i] ? 1U << i : 0U;
  base::ByteWriter writer;
  writer.u8(kReturnedEncoding);
  writer.u8(static_cast<std::uint8_t>(bits));
  writer.bytes(origin.rules);
  writer.raw(results_);
  return std::move(writer).take();
}

Result<ReturnedRows> decode_returned_rows(std::string_view bytes) {
  base::ByteReader reader(bytes);
  ReturnedRows out{read_row_origin(reader), {}};
  if (reader.remaining() == 0 || reader.remaining() > kReturnedBytesMax) reader.fail();
  while (!reader.failed() && reader.remaining() > 0) {
    const auto [entry, is_new] = out.results.try_emplace(std::string(reader.bytes()));
    QueryResult& result = entry->second;
    for (std::uint64_t left = reader.varint(); left > 0 && !reader.failed(); --left)
      result.columns.emplace_back(reader.bytes());
    if (!is_new || result.columns.empty()) reader.fail();
    for (std::uint64_t left = reader.varint(); left > 0 && !reader.failed(); --left) {
      std::vector<Value>& row = result.rows.emplace_back();
      while (row.size() < result.columns.size()) row.push_back(columnar::read_cell(reader));
    }
  }
  BRAID_TRY(reader.finish("returned rows"));
  return out;
}

Result<RowOrigin> decode_row_origin(std::string_view bytes) {
  base::ByteReader reader(bytes);
  RowOrigin origin = read_row_origin(reader);
  if (reader.failed()) BRAID_TRY(reader.finish("returned rows"));
  return origin;
}

}  // namespace braid::commit
