// SPDX-License-Identifier: Apache-2.0
// One column of one batch, stored as pages that are verified and decoded on demand
// (docs/formats/packed.md).
//
// There are two ways to read it. all() and around() decode pages into an Arrow array that lives as
// long as the column. The other functions read the stored pages and cache at most one of them.
// Errors: `corrupt`. Layer: columns. Threads: any; reading decoded pages takes no lock.
#pragma once

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <forward_list>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/columns/arrow/array.h"
#include "base/env/mutex.h"
#include "base/util/coding.h"
#include "base/value/type.h"
#include "braid/value.h"

namespace braid::columnar::packed {

inline constexpr std::size_t kColumnRowsMax = 65'536;

/// What precedes the header of a column.
inline constexpr std::size_t kSizeAndSumBytes = 12;

enum class Encoding : std::uint8_t {
  arrow = 0,
  integers = 1,
  text = 2,
  dictionary = 3,
  lists = 4,      ///< coded_lists.h
  documents = 5,  ///< shredded_documents.h
};

class CodedLists;
class NestedColumn;
class ShreddedDocuments;
class TextPage;

/// The encoding of a type, unless a dictionary is better.
Encoding encoding_of(arrow::TypeId type);

/// The size of the result is a multiple of 64. A column that `is_searched` is not compressed, so
/// that single rows are cheap to read. Requires: a builder's array of 1 to kColumnRowsMax rows.
Result<std::string> encode_column(const arrow::ArrayPointer& array, bool is_searched);
// The parts of encode_column() that the writers of nested columns share.
base::ByteWriter begin_header(Encoding encoding, unsigned page_shift, const arrow::Array& array);
std::string join_column(std::string_view header, std::string_view pages);

class Column {
 public:
  /// For a file that is read in ranges: loads one page, or all of them if the argument is empty.
  using LoadPage = std::function<Status(std::string_view page)>;
  /// How many bytes open() reads. It takes that from the first eight.
  static std::uint64_t header_size(std::string_view bytes);

  /// Verifies only the header of a paged column. `bytes` are aligned to 8.
  static Result<std::unique_ptr<const Column>> open(const arrow::Buffer& bytes,
                                                    const arrow::DataType& type, std::size_t rows,
                                                    LoadPage load = nullptr);
  /// Wraps an array that needs no decoding.
  explicit Column(arrow::ArrayPointer array);
  /// For open().
  explicit Column(arrow::ArrayParts parts);
  ~Column();
  Column(const Column&) = delete;
  Column& operator=(const Column&) = delete;

  std::size_t rows() const { return parts_.length; }
  const arrow::DataType& type() const { return parts_.type; }
  /// Null unless it has that encoding. All other functions work on such a column too, but those
  /// that return an array or keep a text first put all of its rows together.
  const CodedLists* lists() const { return lists_; }
  const ShreddedDocuments* documents() const { return documents_; }
  /// A text column may be a dictionary with u16 codes.
  Result<const arrow::Array*> all() const BRAID_EXCLUDES(mutex_);
  /// Counts reads of single rows. Null until they have cost about as much as all().
  Result<const arrow::Array*> all_if_due(std::size_t reads) const BRAID_EXCLUDES(mutex_);
  /// The same array, in which only `row` is certain to be decoded.
  Result<const arrow::Array*> around(std::size_t row) const BRAID_EXCLUDES(mutex_);
  /// The whole array, in memory that the column does not keep.
  Result<arrow::ArrayPointer> copy() const;
  /// Verifies the checksums of all pages.
  Status check() const;
  /// Loads and verifies the page of one row.
  Status check(std::size_t row) const;

  bool is_null(std::size_t row) const {
    return parts_.null_count > 0 && !arrow::BitmapView(parts_.validity.data(), 0, rows())[row];
  }
  /// Lives as long as the column. Requires: text or binary.
  Result<std::string_view> kept_text(std::size_t row) const BRAID_EXCLUDES(mutex_);
  /// Points into the column or into `scratch`. Requires: text or binary.
  Result<std::string_view> text(std::size_t row, std::string& scratch) const BRAID_EXCLUDES(mutex_);
  /// The first row that is not below `target`. After many searches it calls all(). Requires:
  /// ascending texts.
  Result<std::size_t> lower_bound(std::string_view target) const;
  /// The text_key() of one row, and of all rows. Requires: text.
  Result<std::uint64_t> key(std::size_t row) const;
  Status keys(std::uint64_t* out) const;
  /// Requires: integers of 4 or 8 bytes. A signed value is sign-extended.
  Result<std::uint64_t> number(std::size_t row) const;
  /// Requires: a column of this type.
  Result<Value> value(const PropertyType& type, std::size_t row) const;

 private:
  struct PageEntry {
    std::uint32_t end = 0;
    std::uint32_t sum = 0;
    std::uint32_t text_end = 0;
  };
  static constexpr std::uint8_t kChecked = 1;
  static constexpr std::uint8_t kDecoded = 2;

  Status read_header(const arrow::Buffer& header);
  Status read_nested(base::ByteReader& in);
  Status read_dictionary(const arrow::Buffer& header, base::ByteReader& in);
  /// Entry `page` has the start of that page, and the next entry its end and checksum.
  PageEntry entry(std::size_t index) const;
  std::size_t rows_in(std::size_t page) const {
    return std::min(std::size_t{1} << shift_, rows() - (page << shift_));
  }
  std::size_t within_page(std::size_t row) const { return row & ((std::size_t{1} << shift_) - 1); }
  bool has(std::size_t page, std::uint8_t state) const {
    return (states_[page].load(std::memory_order_acquire) & state) != 0;
  }
  Result<std::string_view> checked_page(std::size_t page) const;
  Status load_all() const { return load_ == nullptr ? Status(Unit{}) : load_({}); }
  /// Counts a read. Whether the page should be decoded for it.
  bool is_page_due(std::size_t page) const BRAID_EXCLUDES(mutex_);
  /// Nothing if the page has been decompressed so often that it should be kept.
  Result<std::optional<std::string_view>> compressed_text(const TextPage& texts, std::size_t row,
                                                          std::string& scratch) const
      BRAID_EXCLUDES(mutex_);
  Result<arrow::ArrayPointer> allocate(bool is_kept) const;
  /// Leaves the offsets that the page shares with its neighbours to the caller.
  Status decode(std::size_t page, const arrow::Array& out) const;
  void set_boundary(std::size_t page, const arrow::Array& out) const;
  Status decode_kept(std::size_t begin, std::size_t end) const BRAID_EXCLUDES(mutex_);

  /// Of a paged column, without values and offsets.
  arrow::ArrayParts parts_;
  Encoding encoding_ = Encoding::arrow;
  unsigned shift_ = 0;
  std::string_view entries_;
  arrow::Buffer pages_;
  LoadPage load_;
  /// If it is set, so is one of the two pointers, and there are no pages.
  std::unique_ptr<const NestedColumn> nested_;
  const CodedLists* lists_ = nullptr;
  const ShreddedDocuments* documents_ = nullptr;
  mutable env::Mutex mutex_;
  /// Set once under the mutex, before any page is marked as decoded.
  mutable arrow::ArrayPointer array_;
  mutable std::atomic<const arrow::Array*> whole_{nullptr};
  mutable std::vector<std::atomic<std::uint8_t>> states_;
  mutable std::atomic<std::size_t> reads_{0};
  /// The copies that kept_text() has made, and the costly reads of each page that is not decoded.
  mutable std::forward_list<std::string> kept_texts_ BRAID_GUARDED_BY(mutex_);
  mutable std::vector<std::uint8_t> page_reads_ BRAID_GUARDED_BY(mutex_);
  /// The compressed page that text() read last.
  mutable std::size_t last_page_ BRAID_GUARDED_BY(mutex_) = SIZE_MAX;
  mutable std::string last_texts_ BRAID_GUARDED_BY(mutex_);
};

}  // namespace braid::columnar::packed
