// SPDX-License-Identifier: Apache-2.0
#include "base/columns/packed/coded_lists.h"

#include <unordered_map>

#include "base/columns/arrow/builder.h"

namespace braid::columnar::packed {
namespace {

// A point lookup verifies and decodes all entries.
constexpr std::size_t kListEntriesBytesMax = 32'768;
// Bounds the memory that a small column takes when it is decoded.
constexpr std::size_t kListBytesMax = 512;

std::string encoded_list(const arrow::Array& lists, std::size_t row) {
  const arrow::ListRange range = lists.list(row);
  base::ByteWriter out;
  out.varint(range.size);
  for (std::size_t i = 0; i < range.size; ++i) out.bytes(lists.child().bytes(range.begin + i));
  return std::move(out).take();
}

}  // namespace

bool is_same_list(const arrow::Array& lists, std::size_t left, std::size_t right) {
  const arrow::ListRange one = lists.list(left);
  const arrow::ListRange other = lists.list(right);
  bool is_same = one.size == other.size;
  for (std::size_t i = 0; is_same && i < one.size; ++i)
    is_same = lists.child().bytes(one.begin + i) == lists.child().bytes(other.begin + i);
  return is_same;
}

Result<std::string> encode_lists(const arrow::ArrayPointer& array) {
  if (array->child().null_count() > 0) return encode_column(array, false);
  std::unordered_map<std::string, std::uint32_t> numbers;
  base::ByteWriter entries;
  arrow::FixedBuilder<std::uint32_t> codes(arrow::TypeId::u32);
  codes.reserve(array->length());
  std::uint32_t code = 0;
  for (std::size_t row = 0; row < array->length(); ++row) {
    if (row == 0 || !is_same_list(*array, row - 1, row)) {
      const auto [entry, is_new] = numbers.try_emplace(encoded_list(*array, row),
                                                       static_cast<std::uint32_t>(numbers.size()));
      if (is_new) entries.raw(entry->first);
      if (entries.size() > kListEntriesBytesMax || entry->first.size() > kListBytesMax)
        return encode_column(array, false);
      code = entry->second;
    }
    codes.append(code);
  }
  base::ByteWriter header = begin_header(Encoding::lists, 0, *array);
  header.bytes(entries.view());
  BRAID_ASSIGN(const std::string body, encode_column(codes.finish(), true));
  return join_nested(std::move(header), body);
}

Result<std::unique_ptr<const CodedLists>> CodedLists::open(base::ByteReader& header,
                                                           const Column& outer,
                                                           const arrow::Buffer& body,
                                                           Column::LoadPage load) {
  if (outer.type().id() != arrow::TypeId::list) return damaged_column();
  arrow::ListBuilder lists(outer.type());
  if (lists.element().type().id() != arrow::TypeId::utf8) return damaged_column();
  base::ByteReader in(header.bytes());
  if (in.remaining() > kListEntriesBytesMax) return damaged_column();
  while (in.remaining() > 0) {
    const std::size_t begin = in.offset();
    for (std::uint64_t left = in.varint(); left > 0 && !in.failed(); --left)
      BRAID_TRY(dynamic_cast<arrow::BytesBuilder&>(lists.element()).append(in.bytes()));
    if (in.offset() - begin > kListBytesMax) return damaged_column();
    BRAID_TRY(lists.close());
  }
  if (in.failed()) return damaged_column();
  return std::make_unique<const CodedLists>(lists.finish(), body, outer.rows(), std::move(load));
}

Result<std::size_t> CodedLists::entry_of(std::size_t row) const {
  if (entries_->length() == 1) return std::size_t{0};
  BRAID_ASSIGN(const Column* const column, codes_.get(load()));
  BRAID_ASSIGN(const std::uint64_t code, column->number(row));
  if (code >= entries_->length()) return damaged_column();
  return static_cast<std::size_t>(code);
}

Result<arrow::ArrayPointer> CodedLists::codes() const {
  BRAID_ASSIGN(const Column* const column, codes_.get(load()));
  return column->copy();
}

Result<arrow::ArrayPointer> CodedLists::assemble(const Column& outer) const {
  arrow::ListBuilder lists(outer.type());
  auto& names = dynamic_cast<arrow::BytesBuilder&>(lists.element());
  lists.reserve(outer.rows());
  for (std::size_t row = 0; row < outer.rows(); ++row) {
    if (outer.is_null(row)) {
      lists.append_null();
      continue;
    }
    BRAID_ASSIGN(const std::size_t entry, entry_of(row));
    const arrow::ListRange range = entries_->list(entry);
    for (std::size_t i = 0; i < range.size; ++i)
      BRAID_TRY(names.append(entries_->child().bytes(range.begin + i)));
    BRAID_TRY(lists.close());
  }
  return lists.finish();
}

Status CodedLists::check() const {
  BRAID_ASSIGN(const Column* const column, codes_.get(load()));
  return column->check();
}

Status CodedLists::check(std::size_t row) const {
  BRAID_TRY(entry_of(row));
  return Unit{};
}

}  // namespace braid::columnar::packed
