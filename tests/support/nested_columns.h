// SPDX-License-Identifier: Apache-2.0
// Samples of coded lists and shredded documents, damage to packed columns under correct checksums,
// and a reader that calls every function of such a column. For tests and fuzzers.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <cstring>
#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/columns/arrow/property_column.h"
#include "base/columns/packed/coded_lists.h"
#include "base/columns/packed/shredded_documents.h"
#include "base/util/assert.h"
#include "base/util/hash.h"

namespace braid::test_support {

inline columnar::PropertyType labels_type() {
  return {.kind = columnar::ScalarKind::string,
          .shape = columnar::Shape::list,
          .enum_values = {},
          .nullable = true};
}
inline columnar::PropertyType documents_type() {
  return {.kind = columnar::ScalarKind::json, .enum_values = {}, .nullable = true};
}

inline Value document_of(const std::map<std::string, Value>& members) {
  Value::Object object;
  for (const auto& [name, value] : members) {
    object.names.push_back(name);
    object.values.push_back(value);
  }
  return object;
}

inline columnar::arrow::ArrayPointer column_of(const columnar::PropertyType& type,
                                               std::span<const Value> rows) {
  const auto builder = columnar::arrow::make_builder(columnar::arrow::data_type_of(type));
  for (const Value& row : rows) {
    const Status appended = columnar::arrow::append_value(*builder, type, row);
    BRAID_ASSERT(appended.ok());
  }
  return builder->finish();
}

/// One value in the column of a member.
inline columnar::DocumentView member_view(columnar::packed::MemberKind kind,
                                          const columnar::arrow::Array& values,
                                          std::size_t position) {
  using columnar::packed::MemberKind;
  if (kind < MemberKind::kString)
    return columnar::packed::view_of_bits(kind, values.values<std::int64_t>()[position]);
  if (kind > MemberKind::kString) return columnar::view_document(values.bytes(position));
  return {.kind = columnar::DocumentView::Kind::kString, .bytes = values.bytes(position)};
}

inline constexpr std::size_t kSampleRows = 20;
inline constexpr std::size_t kNullSampleRow = 7;
/// The names in sample_properties(), and one that it never has.
inline constexpr std::array<std::string_view, 10> kSampleNames = {"b", "c", "d", "f", "i",
                                                                  "l", "s", "t", "z", "none"};

/// kSampleRows of them make a column of each MemberKind. `i` has two kinds; `c` and `z` are rare.
inline Value sample_properties(std::size_t row) {
  if (row == kNullSampleRow) return {};
  const auto number = static_cast<std::int64_t>(row);
  std::map<std::string, Value> members = {
      {"b", row % 3 == 0},
      {"d", Date{static_cast<std::int32_t>(number - 5)}},
      {"f", static_cast<double>(number) / 2},
      {"i", row % 2 == 0 ? Value(number) : Value("text " + std::to_string(row))},
      {"l", Value::List{Value(number), Value("x")}},
      {"s", row % 3 == 0 ? "red" : "green"}};
  if (row >= 10) members["t"] = DateTime{number * 1000};
  if (row % 8 == 1) members["c"] = number;
  if (row % 16 == 1) members["z"] = "rare";
  return document_of(members);
}

inline Value sample_labels(std::size_t row) {
  if (row == kNullSampleRow) return {};
  Value::List labels;
  if (row < 12) labels.emplace_back("A");
  if (row % 5 < 2) labels.emplace_back("B");
  return labels;
}

inline std::vector<Value> sample_rows(Value (*value_of)(std::size_t)) {
  std::vector<Value> rows;
  for (std::size_t row = 0; row < kSampleRows; ++row) rows.push_back(value_of(row));
  return rows;
}
inline std::string sample_labels_column() {
  return *columnar::packed::encode_lists(column_of(labels_type(), sample_rows(sample_labels)));
}
inline std::string sample_documents_column() {
  return *columnar::packed::encode_documents(
      column_of(documents_type(), sample_rows(sample_properties)));
}

/// The offsets of all intact columns in a column or a fragment file, inner ones included.
inline std::vector<std::size_t> column_starts(std::string_view bytes) {
  std::vector<std::size_t> starts;
  for (std::size_t at = 0; at < bytes.size(); at += columnar::arrow::kAlignment) {
    base::ByteReader in(bytes.substr(at));
    const std::uint64_t size = in.u64();
    const std::uint32_t sum = in.u32();
    const std::string_view header = in.raw(size);
    if (!header.empty() && base::crc32c(header) == sum) starts.push_back(at);
  }
  return starts;
}

/// Corrects the checksums of the columns at `starts`. Requires: each has one page at most.
inline void correct_checksums(std::string& bytes, std::span<const std::size_t> starts) {
  using columnar::packed::Encoding;
  constexpr std::size_t kPageEntryBytes = 12;  // its end, its checksum and the end of its text
  const auto put_sum = [&bytes](std::size_t at, std::string_view covered) {
    const std::uint32_t sum = base::crc32c(covered);
    std::memcpy(&bytes[at], &sum, sizeof sum);
  };
  for (const std::size_t start : starts) {
    base::ByteReader in(std::string_view(bytes).substr(start));
    const std::uint64_t size = in.u64();
    in.u32();
    const std::string_view header = in.raw(size);
    if (header.empty()) continue;
    const auto encoding = static_cast<Encoding>(header.front());
    if (encoding > Encoding::arrow && encoding < Encoding::lists && size >= kPageEntryBytes) {
      const std::size_t end = base::ByteReader(header.substr(size - kPageEntryBytes)).u32();
      const std::size_t page_start = start + in.offset();
      put_sum(page_start - 8, in.raw(std::min(end, in.remaining())));
    }
    put_sum(start + 8, header);
  }
}

/// Applies changes and corrects the checksums. A change is the number of a column in one byte, an
/// offset behind its size and checksum as a varint, and the bits to flip in one byte.
inline std::string with_changes(std::string bytes, std::string_view changes) {
  constexpr int kChangesMax = 32;
  std::vector<std::size_t> starts = column_starts(bytes);
  if (starts.empty()) starts.push_back(0);
  base::ByteReader in(changes);
  for (int i = 0; i < kChangesMax && in.remaining() > 0; ++i) {
    const std::size_t header = starts[in.u8() % starts.size()] + columnar::packed::kSizeAndSumBytes;
    char& byte = bytes[(header + in.varint()) % bytes.size()];
    byte = static_cast<char>(static_cast<std::uint8_t>(byte) ^ in.u8());
  }
  correct_checksums(bytes, starts);
  return bytes;
}

/// Collects the errors of reads.
class ReadLog {
 public:
  /// Whether the read has succeeded.
  template <class T>
  bool note(const Result<T>& result) {
    if (!result) errors_.insert(result.error().code());
    return result.ok();
  }
  /// Reads the bytes, so that a sanitizer checks them.
  void touch(std::string_view bytes) { touched_.assign(bytes); }
  const std::set<ErrorCode>& errors() const { return errors_; }

 private:
  std::set<ErrorCode> errors_;
  std::string touched_;
};

inline void read_shredded_row(const columnar::packed::ShreddedDocuments& documents, std::size_t row,
                              ReadLog& log) {
  base::ByteWriter encoded;
  log.note(documents.append(row, encoded));
  for (const std::string_view name : kSampleNames) {
    if (const auto found = documents.find(row, name); log.note(found)) log.touch(found->bytes);
  }
  std::vector<columnar::NamedView> members;
  log.note(documents.list(row, members));
  for (const auto& [name, value] : members) {
    log.touch(name);
    log.touch(value.bytes);
  }
}

inline void read_member_column(const columnar::packed::ShreddedDocuments& documents,
                               const columnar::packed::ShreddedDocuments::Member& member,
                               std::size_t rows, ReadLog& log) {
  std::size_t count = 0;
  member.rows->for_each([&](std::size_t row, std::size_t position) {
    BRAID_ASSERT(row < rows && position == count && member.rows->position_of(row) == position);
    ++count;
  });
  BRAID_ASSERT(count == member.rows->count());
  const auto column = documents.values(member);
  if (!log.note(column)) return;
  const auto values = (*column)->all();
  if (!log.note(values)) return;
  BRAID_ASSERT((*values)->length() == count);
  for (std::size_t i = 0; i < count; ++i) log.touch(member_view(member.kind, **values, i).bytes);
}

/// Single rows come first, because they are read differently once an array is decoded.
/// Requires: `type` is labels_type() or documents_type().
inline void read_nested_column(std::string_view bytes, const columnar::PropertyType& type,
                               std::size_t rows, ReadLog& log) {
  const auto opened = columnar::packed::Column::open(columnar::arrow::Buffer::copy_of(bytes),
                                                     columnar::arrow::data_type_of(type), rows);
  if (!log.note(opened)) return;
  const columnar::packed::Column& column = **opened;
  const auto* const documents = column.documents();
  for (std::size_t row = 0; row < rows; ++row) {
    log.note(column.check(row));
    log.note(column.value(type, row));
    if (documents != nullptr) read_shredded_row(*documents, row, log);
    if (column.lists() == nullptr || column.is_null(row)) continue;
    const auto entry = column.lists()->entry_of(row);
    if (log.note(entry)) BRAID_ASSERT(*entry < column.lists()->entries().length());
  }
  log.note(column.check());
  if (column.lists() != nullptr) log.note(column.lists()->codes());
  if (documents != nullptr) {
    for (const auto& member : documents->members())
      read_member_column(*documents, member, rows, log);
    if (documents->rest() != nullptr) read_member_column(*documents, *documents->rest(), rows, log);
    if (const auto text = column.kept_text(rows - 1); log.note(text)) log.touch(*text);
  }
  log.note(column.copy());
  log.note(column.around(0));
  if (const auto all = column.all(); log.note(all)) BRAID_ASSERT((*all)->length() == rows);
}

}  // namespace braid::test_support
