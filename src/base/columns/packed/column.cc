// SPDX-License-Identifier: Apache-2.0
#include "base/columns/packed/column.h"

#include <array>
#include <cstring>

#include "base/columns/arrow/ipc_reader.h"
#include "base/columns/arrow/property_column.h"
#include "base/columns/packed/coded_lists.h"
#include "base/columns/packed/shredded_documents.h"
#include "base/columns/packed/text_page.h"
#include "base/env/cache_memory.h"
#include "base/util/hash.h"
#include "base/value/document.h"

namespace braid::columnar::packed {
namespace {

// More than LZ4 can make of a byte, and than a prefix and a number can make of a row.
constexpr std::uint64_t kExpansionMax = 300;
// A read in place costs about as much as decoding this many rows.
constexpr std::size_t kDecodedRowsPerRead = 32;
constexpr std::uint8_t kSingleTextsPerPageMax = 16;
// Passes over all rows decompress a page once each, and keep nothing.
constexpr std::uint8_t kDecompressionsPerPageMax = 6;

arrow::Buffer new_buffer(std::size_t size_bytes, bool is_kept) {
  if (is_kept) {
    const std::shared_ptr<char> memory = env::CacheMemory::of_process().allocate(size_bytes);
    return {{memory.get(), size_bytes}, memory};
  }
  arrow::BufferBuilder builder;
  builder.extend(size_bytes);
  return builder.finish();
}

// Only for the result of new_buffer().
template <class T>
T* writable(const arrow::Buffer& buffer) {
  return const_cast<T*>(buffer.as<T>());
}

Result<arrow::ArrayPointer> read_stream(const arrow::Buffer& header) {
  constexpr std::size_t kSkipped = arrow::kAlignment - 12;
  if (header.size() < kSkipped) return damaged_column();
  BRAID_ASSIGN(const auto stream,
               arrow::StreamReader::open(header.bytes().substr(kSkipped), header.owner()));
  BRAID_ASSIGN(const auto batch, stream->next());
  if (!batch || batch->columns().size() != 1) return damaged_column();
  return batch->columns().front();
}

std::uint64_t integer_bits(const arrow::Array& array, std::size_t row) {
  const arrow::TypeId type = array.type().id();
  if (arrow::holds<std::uint64_t>(type)) return array.values<std::uint64_t>()[row];
  if (arrow::holds<std::uint32_t>(type)) return array.values<std::uint32_t>()[row];
  return static_cast<std::uint64_t>(arrow::holds<std::int32_t>(type)
                                        ? array.values<std::int32_t>()[row]
                                        : array.values<std::int64_t>()[row]);
}

Value integer_value(ScalarKind kind, std::uint64_t bits) {
  switch (kind) {
    case ScalarKind::i32: return static_cast<std::int32_t>(bits);
    case ScalarKind::u32: return static_cast<std::uint32_t>(bits);
    case ScalarKind::i64: return static_cast<std::int64_t>(bits);
    case ScalarKind::date: return Date{static_cast<std::int32_t>(bits)};
    case ScalarKind::date_time: return DateTime{static_cast<std::int64_t>(bits)};
    default: return bits;
  }
}

}  // namespace

Column::Column(arrow::ArrayPointer array)
    : parts_(array->parts()), array_(std::move(array)), whole_(array_.get()) {}

Column::Column(arrow::ArrayParts parts) : parts_(std::move(parts)) {}

Column::~Column() = default;

std::uint64_t Column::header_size(std::string_view bytes) {
  return kSizeAndSumBytes + std::min<std::uint64_t>(base::ByteReader(bytes).u64(), bytes.size());
}

Result<std::unique_ptr<const Column>> Column::open(const arrow::Buffer& bytes,
                                                   const arrow::DataType& type, std::size_t rows,
                                                   LoadPage load) {
  base::ByteReader in(bytes.bytes());
  const std::uint64_t header_bytes = in.u64();
  const std::uint32_t sum = in.u32();
  const arrow::Buffer header(in.raw(header_bytes), bytes.owner());
  if (header.empty() || base::crc32c(header.bytes()) != sum || rows == 0 || rows > kColumnRowsMax)
    return damaged_column();
  if (static_cast<Encoding>(header.data()[0]) == Encoding::arrow) {
    BRAID_ASSIGN(arrow::ArrayPointer array, read_stream(header));
    if (array->type() != type || array->length() != rows) return damaged_column();
    return std::make_unique<const Column>(std::move(array));
  }
  auto column = std::make_unique<Column>(arrow::ArrayParts{.type = type, .length = rows});
  column->pages_ = {in.raw(in.remaining()), bytes.owner()};
  column->load_ = std::move(load);
  BRAID_TRY(column->read_header(header));
  return std::unique_ptr<const Column>(std::move(column));
}

Status Column::read_header(const arrow::Buffer& header) {
  base::ByteReader in(header.bytes());
  encoding_ = static_cast<Encoding>(in.u8());
  shift_ = in.u8();
  parts_.null_count = in.varint();
  if (shift_ > 10 || parts_.null_count > rows()) return damaged_column();
  if (parts_.null_count > 0)
    parts_.validity = {in.raw(arrow::bitmap_bytes(rows())), header.owner()};
  if (encoding_ == Encoding::lists || encoding_ == Encoding::documents) return read_nested(in);
  if (encoding_ == Encoding::dictionary && parts_.type.id() == arrow::TypeId::utf8) {
    BRAID_TRY(read_dictionary(header, in));
  } else if (encoding_ != encoding_of(parts_.type.id())) {
    return damaged_column();
  }
  const std::size_t pages = ((rows() - 1) >> shift_) + 1;
  entries_ = in.raw(pages * sizeof(PageEntry));
  BRAID_TRY(in.finish("the header of a column"));
  for (std::size_t page = 0; page < pages; ++page) {
    if (entry(page).end > entry(page + 1).end || entry(page).text_end > entry(page + 1).text_end)
      return damaged_column();
  }
  const PageEntry last = entry(pages);
  if (last.end > pages_.size() || last.text_end > INT32_MAX ||
      last.text_end > kExpansionMax * (last.end + rows()))
    return damaged_column();
  states_ = std::vector<std::atomic<std::uint8_t>>(pages);
  return Unit{};
}

Status Column::read_nested(base::ByteReader& in) {
  if (encoding_ == Encoding::lists) {
    BRAID_ASSIGN(auto lists, CodedLists::open(in, *this, pages_, load_));
    lists_ = lists.get();
    nested_ = std::move(lists);
  } else {
    BRAID_ASSIGN(auto documents, ShreddedDocuments::open(in, *this, pages_, load_));
    documents_ = documents.get();
    nested_ = std::move(documents);
  }
  return base::is_zero(in.raw(in.remaining())) && !in.failed() ? Status(Unit{}) : damaged_column();
}

Status Column::read_dictionary(const arrow::Buffer& header, base::ByteReader& in) {
  arrow::ArrayParts entries{.type = parts_.type, .length = in.varint()};
  if (entries.length > kColumnRowsMax) return damaged_column();
  in.raw((4 - in.offset() % 4) % 4);
  entries.offsets = {in.raw(4 * (entries.length + 1)), header.owner()};
  entries.values = {in.bytes(), header.owner()};
  BRAID_ASSIGN(parts_.child, arrow::Array::make(std::move(entries)));
  parts_.type = arrow::DataType::dictionary(arrow::TypeId::u16, parts_.type);
  return Unit{};
}

Column::PageEntry Column::entry(std::size_t index) const {
  if (index == 0) return {};
  std::array<std::uint32_t, 3> fields{};
  std::memcpy(fields.data(), entries_.data() + (index - 1) * sizeof(fields), sizeof(fields));
  return {fields[0], fields[1], fields[2]};
}

Result<std::string_view> Column::checked_page(std::size_t page) const {
  const std::uint32_t begin = entry(page).end;
  const std::string_view bytes = pages_.bytes().substr(begin, entry(page + 1).end - begin);
  if (has(page, kChecked)) return bytes;
  if (load_ != nullptr) {
    const bool is_scan =
        page >= 3 && has(page - 1, kChecked) && has(page - 2, kChecked) && has(page - 3, kChecked);
    BRAID_TRY(is_scan ? load_all() : load_(bytes));
  }
  if (base::crc32c(bytes) != entry(page + 1).sum) return damaged_column();
  if (encoding_ == Encoding::text) {
    if (!TextPage(bytes, rows_in(page)).is_valid()) return damaged_column();
  } else {
    base::ByteReader in(bytes);
    static_cast<void>(Integers(in, rows_in(page)));
    if (in.failed()) return damaged_column();
  }
  states_[page] |= kChecked;
  return bytes;
}

Status Column::check(std::size_t row) const {
  if (nested_ != nullptr) return nested_->check(row);
  if (!states_.empty()) BRAID_TRY(checked_page(row >> shift_));
  return Unit{};
}

Status Column::check() const {
  BRAID_TRY(load_all());
  if (nested_ != nullptr) return nested_->check();
  for (std::size_t page = 0; page < states_.size(); ++page) BRAID_TRY(checked_page(page));
  return Unit{};
}

Result<arrow::ArrayPointer> Column::allocate(bool is_kept) const {
  arrow::ArrayParts parts = parts_;
  if (encoding_ == Encoding::text) {
    parts.values = new_buffer(entry(states_.size()).text_end, is_kept);
    parts.offsets = new_buffer(4 * (rows() + 1), is_kept);
    writable<std::uint32_t>(parts.offsets)[rows()] = entry(states_.size()).text_end;
  } else {
    const std::size_t width = parts.child != nullptr ? 2 : arrow::width_of(parts.type.id());
    parts.values = new_buffer(width * rows(), is_kept);
  }
  return arrow::Array::make(std::move(parts));
}

void Column::set_boundary(std::size_t page, const arrow::Array& out) const {
  if (encoding_ == Encoding::text)
    writable<std::uint32_t>(out.parts().offsets)[page << shift_] = entry(page).text_end;
}

Status Column::decode(std::size_t page, const arrow::Array& out) const {
  BRAID_ASSIGN(const std::string_view bytes, checked_page(page));
  const arrow::Buffer& values = out.parts().values;
  const std::size_t first = page << shift_;
  const std::size_t count = rows_in(page);
  if (encoding_ == Encoding::text) {
    const std::uint32_t begin = entry(page).text_end;
    const std::span<char> texts(writable<char>(values) + begin, entry(page + 1).text_end - begin);
    std::array<std::uint32_t, kRunValuesMax> ends;
    if (!TextPage(bytes, count).unpack(texts, ends.data())) return damaged_column();
    std::uint32_t* const offsets = writable<std::uint32_t>(out.parts().offsets) + first;
    for (std::size_t i = 1; i < count; ++i) offsets[i] = begin + ends[i - 1];
    return Unit{};
  }
  base::ByteReader in(bytes);
  const Integers run(in, count);
  if (encoding_ == Encoding::dictionary) {
    std::uint16_t* const codes = writable<std::uint16_t>(values) + first;
    run.unpack(codes);
    std::uint16_t highest = 0;
    for (std::size_t i = 0; i < count; ++i) highest = std::max(highest, codes[i]);
    if (highest >= parts_.child->length()) return damaged_column();
  } else if (arrow::width_of(parts_.type.id()) == 4) {
    run.unpack(writable<std::uint32_t>(values) + first);
  } else {
    run.unpack(writable<std::uint64_t>(values) + first);
  }
  return Unit{};
}

Status Column::decode_kept(std::size_t begin, std::size_t end) const {
  const env::Lock lock(mutex_);
  if (array_ == nullptr) {
    BRAID_ASSIGN(array_, allocate(true));
    if (end - begin == states_.size()) {
      env::prefault(array_->parts().values.data(), array_->parts().values.size());
      env::prefault(array_->parts().offsets.data(), array_->parts().offsets.size());
    }
  }
  for (std::size_t page = begin; page < end; ++page) {
    if (has(page, kDecoded)) continue;
    BRAID_TRY(decode(page, *array_));
    // Other threads may be reading the offset that a decoded neighbour shares with this page.
    if (page == 0 || !has(page - 1, kDecoded)) set_boundary(page, *array_);
    if (page + 1 < states_.size() && !has(page + 1, kDecoded)) set_boundary(page + 1, *array_);
    states_[page] |= kDecoded;
  }
  return Unit{};
}

Result<const arrow::Array*> Column::all() const {
  if (const arrow::Array* const whole = whole_) return whole;
  BRAID_TRY(load_all());
  if (nested_ != nullptr) {
    BRAID_ASSIGN(arrow::ArrayPointer assembled, nested_->assemble(*this));
    const env::Lock lock(mutex_);
    if (array_ == nullptr) array_ = std::move(assembled);
  } else {
    BRAID_TRY(decode_kept(0, states_.size()));
  }
  whole_ = array_.get();
  return array_.get();
}

Result<const arrow::Array*> Column::all_if_due(std::size_t reads) const {
  if (whole_ != nullptr || (reads_.fetch_add(reads) + reads) * kDecodedRowsPerRead >= rows())
    return all();
  return static_cast<const arrow::Array*>(nullptr);
}

bool Column::is_page_due(std::size_t page) const {
  const env::Lock lock(mutex_);
  page_reads_.resize(states_.size());
  if (page_reads_[page] >=
      std::min<std::size_t>(kSingleTextsPerPageMax, rows_in(page) / kDecodedRowsPerRead))
    return true;
  ++page_reads_[page];
  return false;
}

Result<std::string_view> Column::kept_text(std::size_t row) const {
  BRAID_ASSERT(row < rows());
  if (nested_ != nullptr) BRAID_TRY(all());
  const std::size_t page = row >> shift_;
  if (states_.empty() || has(page, kDecoded)) return array_->bytes(row);
  BRAID_ASSIGN(const std::string_view bytes, checked_page(page));
  if (encoding_ == Encoding::text &&
      entry(page + 1).text_end - entry(page).text_end >= kLongTextBytes * rows_in(page)) {
    if (const auto found = TextPage(bytes, rows_in(page)).in_place(within_page(row))) return *found;
  }
  if ((encoding_ == Encoding::text && TextPage(bytes, rows_in(page)).is_compressed()) ||
      is_page_due(page)) {
    BRAID_TRY(decode_kept(page, page + 1));
    return array_->bytes(row);
  }
  std::string scratch;
  BRAID_ASSIGN(const std::string_view found, text(row, scratch));
  if (found.data() != scratch.data()) return found;
  const env::Lock lock(mutex_);
  return std::string_view(kept_texts_.emplace_front(std::move(scratch)));
}

Result<const arrow::Array*> Column::around(std::size_t row) const {
  if (whole_ != nullptr || nested_ != nullptr) return all();
  BRAID_ASSERT(row < rows());
  const std::size_t page = row >> shift_;
  if (!has(page, kDecoded)) BRAID_TRY(decode_kept(page, page + 1));
  return array_.get();
}

Result<arrow::ArrayPointer> Column::copy() const {
  if (whole_ != nullptr) return array_;
  BRAID_TRY(load_all());
  if (nested_ != nullptr) return nested_->assemble(*this);
  BRAID_ASSIGN(arrow::ArrayPointer array, allocate(false));
  for (std::size_t page = 0; page < states_.size(); ++page) {
    BRAID_TRY(decode(page, *array));
    set_boundary(page, *array);
  }
  return array;
}

Result<std::uint64_t> Column::number(std::size_t row) const {
  BRAID_ASSERT(row < rows());
  if (encoding_ != Encoding::dictionary && whole_ != nullptr) return integer_bits(*array_, row);
  BRAID_ASSIGN(const std::string_view bytes, checked_page(row >> shift_));
  base::ByteReader in(bytes);
  return Integers(in, rows_in(row >> shift_))[within_page(row)];
}

Result<std::string_view> Column::text(std::size_t row, std::string& scratch) const {
  BRAID_ASSERT(row < rows());
  if (documents_ != nullptr) {
    scratch.clear();
    if (is_null(row)) return std::string_view();
    base::ByteWriter out(std::move(scratch));
    const Status appended = documents_->append(row, out);
    scratch = std::move(out).take();
    BRAID_TRY(appended);
    return std::string_view(scratch);
  }
  const std::size_t page = row >> shift_;
  if (encoding_ == Encoding::arrow || has(page, kDecoded)) return array_->bytes(row);
  if (encoding_ == Encoding::dictionary) {
    BRAID_ASSIGN(const std::uint64_t code, number(row));
    if (code >= parts_.child->length()) return damaged_column();
    return parts_.child->bytes(code);
  }
  BRAID_ASSIGN(const std::string_view bytes, checked_page(page));
  const TextPage texts(bytes, rows_in(page));
  if (!texts.is_compressed()) return texts.text(within_page(row), scratch);
  BRAID_ASSIGN(const auto found, compressed_text(texts, row, scratch));
  if (found) return *found;
  BRAID_TRY(decode_kept(page, page + 1));
  return array_->bytes(row);
}

Result<std::optional<std::string_view>> Column::compressed_text(const TextPage& texts,
                                                                std::size_t row,
                                                                std::string& scratch) const {
  const std::size_t page = row >> shift_;
  const env::Lock lock(mutex_);
  if (std::exchange(last_page_, SIZE_MAX) != page) {
    page_reads_.resize(states_.size());
    if (page_reads_[page] >= kDecompressionsPerPageMax) return std::nullopt;
    ++page_reads_[page];
    last_texts_.resize(entry(page + 1).text_end - entry(page).text_end);
    std::array<std::uint32_t, kRunValuesMax> ends;
    if (!texts.unpack(last_texts_, ends.data())) return damaged_column();
  }
  scratch = texts.slice(within_page(row), last_texts_);
  if (within_page(row) + 1 < rows_in(page)) {
    last_page_ = page;
  } else {
    std::string().swap(last_texts_);
  }
  return std::optional<std::string_view>(scratch);
}

Result<std::size_t> Column::lower_bound(std::string_view target) const {
  if (whole_ == nullptr && reads_++ == rows() / kDecodedRowsPerRead) static_cast<void>(all().ok());
  const arrow::Array* const whole = whole_;
  std::string scratch;
  std::size_t low = 0;
  for (std::size_t high = rows(); low < high;) {
    const std::size_t middle = low + (high - low) / 2;
    BRAID_ASSIGN(const std::string_view found,
                 whole != nullptr ? whole->bytes(middle) : text(middle, scratch));
    if (found < target) {
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  return low;
}

Result<std::uint64_t> Column::key(std::size_t row) const {
  BRAID_ASSERT(row < rows());
  if (encoding_ == Encoding::text) {
    BRAID_ASSIGN(const std::string_view bytes, checked_page(row >> shift_));
    const TextPage texts(bytes, rows_in(row >> shift_));
    if (texts.keys() != nullptr) return (*texts.keys())[within_page(row)];
  }
  std::string scratch;
  BRAID_ASSIGN(const std::string_view found, text(row, scratch));
  return text_key(found);
}

Status Column::keys(std::uint64_t* out) const {
  BRAID_TRY(load_all());
  std::size_t row = 0;
  for (; encoding_ == Encoding::text && row < rows(); row += rows_in(row >> shift_)) {
    BRAID_ASSIGN(const std::string_view bytes, checked_page(row >> shift_));
    const TextPage texts(bytes, rows_in(row >> shift_));
    if (texts.keys() == nullptr) break;
    texts.keys()->unpack(out + row);
  }
  if (row == rows()) return Unit{};
  BRAID_ASSIGN(const arrow::ArrayPointer array, copy());
  for (; row < rows(); ++row) out[row] = text_key(array->bytes(row));
  return Unit{};
}

Result<Value> Column::value(const PropertyType& type, std::size_t row) const {
  BRAID_ASSERT(row < rows());
  if (is_null(row)) return Value();
  if (lists_ != nullptr) {
    BRAID_ASSIGN(const std::size_t entry, lists_->entry_of(row));
    return arrow::value_at(lists_->entries(), type, entry);
  }
  if (encoding_ == Encoding::arrow && type.kind != ScalarKind::json)
    return arrow::value_at(*array_, type, row);
  if (encoding_ == Encoding::integers) {
    BRAID_ASSIGN(const std::uint64_t bits, number(row));
    return integer_value(type.kind, bits);
  }
  std::string scratch;
  BRAID_ASSIGN(const std::string_view bytes, text(row, scratch));
  if (type.kind == ScalarKind::json) {
    Result<Value> document = decode_document(bytes);
    if (document && !document->is_null()) return document;
    return Error(ErrorCode::corrupt, "a Json value in a fragment is malformed");
  }
  if (bytes.data() != scratch.data()) scratch = bytes;
  if (type.kind == ScalarKind::blob) return Value(Blob{std::move(scratch)});
  return Value(std::move(scratch));
}

}  // namespace braid::columnar::packed
