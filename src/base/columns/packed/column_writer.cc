// SPDX-License-Identifier: Apache-2.0
// Chooses the encoding of a column and writes its pages.
#include <array>
#include <optional>
#include <type_traits>

#include "base/columns/arrow/ipc_writer.h"
#include "base/columns/packed/column.h"
#include "base/columns/packed/text_page.h"
#include "base/util/hash.h"

namespace braid::columnar::packed {
namespace {

constexpr unsigned kPageShiftMax = 10;
constexpr std::size_t kTextPageBytes = 16'384;
// A point lookup verifies the whole dictionary.
constexpr std::size_t kDictionaryEntriesMax = 16'384;
constexpr std::size_t kDictionaryBytesMax = 262'144;

struct TextCodes {
  std::vector<std::string_view> entries;
  std::vector<std::uint16_t> codes;
};

// Nothing unless the average value occurs at least four times.
std::optional<TextCodes> text_codes_of(const arrow::Array& array) {
  TextCodes out;
  out.codes.reserve(array.length());
  std::vector<std::uint16_t> slots(2 * kDictionaryEntriesMax, UINT16_MAX);
  std::size_t bytes = 0;
  for (std::size_t row = 0; row < array.length(); ++row) {
    const std::string_view text = array.bytes(row);
    if (row > 0 && text == out.entries[out.codes.back()]) {
      out.codes.push_back(out.codes.back());
      continue;
    }
    std::size_t at = base::xxh3_128(text).low % (2 * kDictionaryEntriesMax);
    while (slots[at] != UINT16_MAX && out.entries[slots[at]] != text)
      at = (at + 1) % (2 * kDictionaryEntriesMax);
    if (slots[at] == UINT16_MAX) {
      bytes += text.size();
      if (4 * out.entries.size() >= array.length() - array.null_count() ||
          bytes > kDictionaryBytesMax)
        return std::nullopt;
      slots[at] = static_cast<std::uint16_t>(out.entries.size());
      out.entries.push_back(text);
    }
    out.codes.push_back(slots[at]);
  }
  return out;
}

class PageWriter {
 public:
  PageWriter(const arrow::Array& array, Encoding encoding) : array_(array) {
    const std::size_t text_bytes = encoding == Encoding::text ? array.parts().values.size() : 0;
    while (shift_ > 0 && (text_bytes << shift_) / array.length() > kTextPageBytes) --shift_;
    header_ = begin_header(encoding, shift_, array);
  }

  template <class T>
  std::string integers(std::span<const T> values) {
    using Wide = std::conditional_t<std::is_signed_v<T>, std::int64_t, std::uint64_t>;
    std::array<std::uint64_t, kRunValuesMax> run;
    return write_pages([&](std::size_t first, std::size_t count) {
      std::size_t source = first;  // a null repeats a value, so that it does not widen the run
      while (source + 1 < first + count && array_.is_null(source)) ++source;
      for (std::size_t i = 0; i < count; ++i) {
        if (!array_.is_null(first + i)) source = first + i;
        run[i] = static_cast<std::uint64_t>(Wide{values[source]});
      }
      write_integers({run.data(), count}, pages_);
      return 0;
    });
  }

  std::string dictionary(const TextCodes& coded) {
    header_.varint(coded.entries.size());
    while (header_.size() % 4 != 0) header_.u8(0);
    std::size_t end = 0;
    header_.u32(0);
    for (const std::string_view entry : coded.entries)
      header_.u32(static_cast<std::uint32_t>(end += entry.size()));
    header_.varint(end);
    for (const std::string_view entry : coded.entries) header_.raw(entry);
    return integers(std::span(coded.codes));
  }

  std::string texts(bool may_compress) {
    std::array<std::string_view, kRunValuesMax> run;
    const char* const bytes = array_.parts().values.bytes().data();
    const std::span<const std::int32_t> offsets = array_.offsets();
    return write_pages([&](std::size_t first, std::size_t count) {
      for (std::size_t i = 0; i < count; ++i)
        run[i] = {bytes + offsets[first + i], bytes + offsets[first + i + 1]};
      write_text_page({run.data(), count}, may_compress, pages_);
      return offsets[first + count];
    });
  }

 private:
  // `write` returns the offset at which the decoded text of the page ends.
  template <class Write>
  std::string write_pages(const Write& write) {
    const std::size_t page_rows = std::size_t{1} << shift_;
    for (std::size_t first = 0; first < array_.length(); first += page_rows) {
      const std::size_t begin = pages_.size();
      const std::int32_t text_end = write(first, std::min(page_rows, array_.length() - first));
      header_.u32(static_cast<std::uint32_t>(pages_.size()));
      header_.u32(base::crc32c(std::string_view(pages_.view()).substr(begin)));
      header_.u32(static_cast<std::uint32_t>(text_end));
    }
    return join_column(header_.view(), pages_.view());
  }

  const arrow::Array& array_;
  unsigned shift_ = kPageShiftMax;
  base::ByteWriter header_;
  base::ByteWriter pages_;
};

Result<std::string> encode_as_stream(const arrow::ArrayPointer& array) {
  arrow::StringSink sink;
  BRAID_TRY(sink.append(std::string(arrow::kAlignment - 12, '\0')));  // the encoding and padding
  const auto schema = std::make_shared<arrow::Schema>();
  schema->fields.push_back({"values", array->type()});
  BRAID_ASSIGN(const auto writer, arrow::IpcWriter::begin(sink, schema, arrow::Container::stream));
  BRAID_ASSIGN(const auto batch, arrow::RecordBatch::make(schema, array->length(), {array}));
  BRAID_TRY(writer->append(batch));
  BRAID_TRY(writer->finish());
  return join_column(sink.bytes(), {});
}

}  // namespace

base::ByteWriter begin_header(Encoding encoding, unsigned page_shift, const arrow::Array& array) {
  base::ByteWriter header;
  header.u8(static_cast<std::uint8_t>(encoding));
  header.u8(static_cast<std::uint8_t>(page_shift));
  header.varint(array.null_count());
  if (array.null_count() > 0)
    header.raw(array.parts().validity.bytes().substr(0, arrow::bitmap_bytes(array.length())));
  return header;
}

std::string join_column(std::string_view header, std::string_view pages) {
  base::ByteWriter out;
  out.reserve(arrow::padded(12 + header.size() + pages.size()));
  out.u64(header.size());
  out.u32(base::crc32c(header));
  out.raw(header);
  out.raw(pages);
  std::string bytes = std::move(out).take();
  bytes.resize(arrow::padded(bytes.size()));
  return bytes;
}

Encoding encoding_of(arrow::TypeId type) {
  using enum arrow::TypeId;
  if (type == utf8 || type == binary) return Encoding::text;
  return arrow::width_of(type) >= 4 && type != f32 && type != f64 ? Encoding::integers
                                                                  : Encoding::arrow;
}

Result<std::string> encode_column(const arrow::ArrayPointer& array, bool is_searched) {
  BRAID_ASSERT(array->length() > 0 && array->length() <= kColumnRowsMax);
  const arrow::TypeId type = array->type().id();
  const Encoding encoding = encoding_of(type);
  if (encoding == Encoding::arrow) return encode_as_stream(array);
  if (type == arrow::TypeId::utf8 && !(is_searched && text_key(array->bytes(0)) < kHashedKey)) {
    if (const auto coded = text_codes_of(*array))
      return PageWriter(*array, Encoding::dictionary).dictionary(*coded);
  }
  PageWriter writer(*array, encoding);
  if (encoding == Encoding::text) return writer.texts(!is_searched);
  if (arrow::holds<std::int32_t>(type)) return writer.integers(array->values<std::int32_t>());
  if (arrow::holds<std::uint32_t>(type)) return writer.integers(array->values<std::uint32_t>());
  if (arrow::holds<std::int64_t>(type)) return writer.integers(array->values<std::int64_t>());
  return writer.integers(array->values<std::uint64_t>());
}

}  // namespace braid::columnar::packed
