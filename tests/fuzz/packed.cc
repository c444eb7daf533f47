// SPDX-License-Identifier: Apache-2.0
// The decoders of packed columns, statistics, label counts, adjacency and topology files. The input
// is used in three ways: as values that must survive encoding, as stored bytes with matching
// checksums, and as changes to a sample column whose checksums are then corrected.
#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <cstring>
#include <string>
#include <vector>

#include "base/columns/packed/column.h"
#include "base/columns/packed/text_page.h"
#include "storage/index/edges_by_type.h"
#include "storage/index/packed_adjacency.h"
#include "storage/index/topology_file.h"
#include "storage/schema/catalog.h"
#include "storage/table/label_counts.h"
#include "storage/table/statistics.h"
#include "support/nested_columns.h"

namespace braid {
namespace {

namespace arrow = columnar::arrow;
namespace packed = columnar::packed;

void require(bool condition) {
  if (!condition) std::abort();
}

std::shared_ptr<const schema::RecordType> edge_type() {
  static const schema::Catalog catalog =
      *schema::make_catalog("node N { k: String @key }\nedge E: N -> N { text: String  n: I64 }");
  return {std::shared_ptr<const void>(), catalog.schema().edge_type("E")};
}

void read_adjacency(const std::shared_ptr<const table::Fragment>& fragment, std::string_view page) {
  base::ByteWriter file;
  file.raw("BRAIDAD2");
  file.array(base::Digest{});
  for (int side = 0; side < 2; ++side) {
    file.u64(UINT64_MAX);
    file.u64(92);
    file.u32(static_cast<std::uint32_t>(page.size()));
    file.u32(base::crc32c(page));
  }
  file.u32(base::crc32c(file.view()));
  file.raw(page);
  std::vector<std::uint32_t> scratch;
  const index::PackedAdjacency adjacency(fragment, {}, arrow::Buffer::copy_of(file.view()));
  require(adjacency.edges_of("1", state::Direction::kOut, scratch).ok());
}

// Each line becomes an edge.
void round_trip(std::string_view input) {
  std::vector<table::FragmentRow> rows;
  for (std::size_t at = 0; at < input.size() && rows.size() < 256;) {
    const std::string line(input.substr(at, input.find('\n', at) - at));
    at += line.size() + 1;
    std::int64_t number = 0;
    std::memcpy(&number, line.data(), std::min(line.size(), sizeof(number)));
    rows.push_back({{std::to_string(1000 + rows.size()), line, "x", {line, number}}, {}, {}});
  }
  arrow::StringSink sink;
  const auto writer =
      table::FragmentWriter::begin(sink, *edge_type(), true, {.packed_rows_min = 1});
  for (const table::FragmentRow& row : rows) require((*writer)->append(row).ok());
  require((*writer)->finish().ok());
  const arrow::Buffer file = arrow::Buffer::copy_of(sink.bytes());
  const auto fragment = *table::Fragment::open(file.bytes(), file.owner(), edge_type(), true);
  const index::PackedAdjacency adjacency(fragment, {}, {});
  std::vector<std::uint32_t> found;
  for (std::uint32_t i = 0; i < rows.size(); ++i) {
    require(*fragment->read({0, i}) == rows[i]);
    require(adjacency.edges_of(rows[i].row.src, state::Direction::kOut, found).ok());
    require(std::ranges::binary_search(found, i));
  }
  for (std::size_t i = 0; i < rows.size(); ++i)
    require((*fragment->values(0, 0))->bytes(i) == rows[i].row.src);
  read_adjacency(fragment, input);
}

void read_column(std::string_view input, arrow::TypeId type) {
  base::ByteReader in(input);
  const std::size_t rows = in.u8();
  const std::uint32_t text_bytes = in.u8();
  base::ByteWriter header{std::string(in.bytes())};
  const std::string_view page = in.raw(in.remaining());
  header.u32(static_cast<std::uint32_t>(page.size()));
  header.u32(base::crc32c(page));
  header.u32(text_bytes);
  base::ByteWriter file;
  file.u64(header.size());
  file.u32(base::crc32c(header.view()));
  file.raw(header.view());
  file.raw(page);
  const auto column = packed::Column::open(arrow::Buffer::copy_of(file.view()), type, rows);
  if (!column) return;
  for (std::size_t row = 0; row < rows; ++row) {
    const auto read = type == arrow::TypeId::utf8 ? (*column)->key(row) : (*column)->number(row);
    require(read || read.error().code() == ErrorCode::corrupt);
  }
  if (const auto array = (*column)->all()) static_cast<void>(arrow::validate(**array).ok());
}

void read_nested(std::string_view bytes, const columnar::PropertyType& type, std::size_t rows) {
  test_support::ReadLog log;
  test_support::read_nested_column(bytes, type, rows, log);
  // A changed encoding makes a column an Arrow stream, whose reader has more kinds of refusal.
  for (const ErrorCode code : log.errors()) {
    require(code == ErrorCode::corrupt || code == ErrorCode::unsupported ||
            code == ErrorCode::resource_limit);
  }
}

// Four columns of four rows, in 128 bytes each: numbers, numbers, texts and documents.
std::string inner_columns() {
  arrow::FixedBuilder<std::uint32_t> codes(arrow::TypeId::u32);
  arrow::FixedBuilder<std::int64_t> numbers(arrow::TypeId::i64);
  arrow::BytesBuilder texts(arrow::TypeId::utf8);
  arrow::BytesBuilder objects(arrow::TypeId::binary);
  for (std::uint32_t row = 0; row < 4; ++row) {
    codes.append(row % 3);
    numbers.append(std::int64_t{row} - 1);
    require(texts.append(std::string(row, 't')).ok());
    require(objects.append(columnar::encode_document(Value::Object{{"m"}, {row == 0}})).ok());
  }
  std::string body;
  for (const auto& array : {codes.finish(), numbers.finish(), texts.finish(), objects.finish()}) {
    const std::string column = *packed::encode_column(array, false);
    require(column.size() <= 128);
    body += column + std::string(128 - column.size(), '\0');
  }
  return body;
}

// The input is a number of rows, and the header of a column whose body is inner_columns().
void read_nested_header(std::string_view input) {
  static const std::string body = inner_columns();
  const std::string bytes =
      packed::join_nested(base::ByteWriter(std::string(input.substr(1))), body);
  for (const auto& type : {test_support::labels_type(), test_support::documents_type()})
    read_nested(bytes, type, static_cast<std::uint8_t>(input[0]));
}

void read_changed_samples(std::string_view input) {
  static const std::string labels = test_support::sample_labels_column();
  static const std::string documents = test_support::sample_documents_column();
  read_nested(test_support::with_changes(labels, input), test_support::labels_type(),
              test_support::kSampleRows);
  read_nested(test_support::with_changes(documents, input), test_support::documents_type(),
              test_support::kSampleRows);
}

// The input is a sequence of documents, each with the number of rows that have it.
void shred(std::string_view input) {
  arrow::BytesBuilder any(arrow::TypeId::binary);
  arrow::BytesBuilder canonical(arrow::TypeId::binary);
  for (base::ByteReader in(input); in.remaining() > 0 && any.length() < 200;) {
    const int rows = 1 + (in.u8() % 8);
    const std::string_view document = in.bytes();
    const bool is_canonical = columnar::decode_document(document).ok();
    for (int i = 0; i < rows; ++i) {
      require(any.append(document).ok());
      if (is_canonical) {
        require(canonical.append(document).ok());
      } else {
        canonical.append_null();
      }
    }
  }
  const arrow::ArrayPointer documents = canonical.finish();
  const std::size_t rows = documents->length();
  const auto one = packed::encode_one_member(*any.finish(), "a");
  require(one || one.error().code() == ErrorCode::corrupt);
  if (one) read_nested(*one, test_support::documents_type(), rows);
  const auto column = packed::Column::open(
      arrow::Buffer::copy_of(*packed::encode_documents(documents)), arrow::TypeId::binary, rows);
  const arrow::ArrayPointer copy = *(*column)->copy();
  for (std::size_t row = 0; row < rows; ++row) {
    require(copy->is_null(row) == documents->is_null(row));
    require(copy->bytes(row) == documents->bytes(row));
  }
}

void read_label_counts(std::string_view input) {
  constexpr std::uint64_t kRows = 300;
  const auto counts = table::LabelCounts::decode(input, kRows);
  if (!counts) return;
  const table::LabelCount count = counts->of(base::ByteReader(input).bytes());
  require(count.first < count.end && count.end <= kRows && count.rows <= count.end - count.first);
  if (const auto bytes = counts->encode())
    require(table::LabelCounts::decode(*bytes, kRows) == counts);
}

void read_topology(std::string_view input) {
  base::ByteWriter bytes("BRAIDCSR" + std::string(16, '\0') + std::string(input));
  // The checksum of the shortest header makes the end of the input a directory.
  if (input.size() % 2 == 1) bytes.u32(base::crc32c(std::string_view(bytes.view()).substr(0, 28)));
  bytes.u32(base::crc32c(bytes.view()));
  const auto file =
      index::TopologyFile::open(arrow::Buffer::copy_of(bytes.view()), {nullptr, {}, 300, 3, 300});
  for (std::size_t i = 0; file && i < index::kTopologyArrays; ++i) {
    std::vector<std::uint32_t> values(file->size(i));
    if (file->has_directory()) file->read(i, 0, values);
    file->unpack(i, values.data());
    if (i % index::kArraysPerSide == index::kOffsets) {
      require(std::ranges::is_sorted(values) && values.back() <= file->size(index::kNodes));
    } else {
      require(values.empty() || std::ranges::max(values) < 300);
    }
  }
}

// The input replaces the start of a list with one type, of two edges.
void read_edges_by_type(std::string_view input) {
  const index::TopologyKey key{nullptr, {}, 300, 300, 300};
  const std::string file =
      index::TopologyFile::encode({{}, {{{0, 2}, {7, 8}, {0, 1}, {0, 1, 2}, {5, 5}, {0, 1}}}}, key);
  base::ByteWriter entry(std::string("\1R\2"));
  for (const std::uint32_t nodes : {1U, 2U}) {
    for (const std::uint32_t number : {3 + (2 * nodes), nodes, nodes}) entry.u32(number);
    entry.varint(0);
  }
  entry.varint(file.size());
  const std::string list = std::move(entry).take().replace(0, input.size(), input);
  base::ByteWriter bytes;
  bytes.bytes(list);
  bytes.u64(base::xxh3_128(list).low);
  const auto types = index::EdgesByType::open(arrow::Buffer::copy_of(bytes.view() + file), key);
  const auto* const type = types ? types->find(std::vector<std::string>{"R"}) : nullptr;
  const auto lists = type != nullptr ? types->lists_of(*type) : nullptr;
  std::vector<std::uint32_t> buffer;
  for (std::uint32_t node = 0; lists != nullptr && node < 300; ++node) {
    for (const auto direction : {state::Direction::kOut, state::Direction::kIn})
      require(lists->read(direction, node, table::kNoRow, buffer)->nodes.size() <= 2);
  }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size == 0) return 0;
  const std::string_view input(reinterpret_cast<const char*>(data), size);
  round_trip(input);
  read_column(input, arrow::TypeId::utf8);
  read_column(input, arrow::TypeId::u64);
  read_nested_header(input);
  read_changed_samples(input);
  shred(input);
  read_label_counts(input);
  read_topology(input);
  read_edges_by_type(input);
  static_cast<void>(table::decode_statistics(input, *edge_type(), 1).ok());
  return 0;
}

}  // namespace braid
