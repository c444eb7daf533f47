// SPDX-License-Identifier: Apache-2.0
// Columns that another program wrote, as they lie in memory: Arrow arrays, and DuckDB's vectors,
// which differ only in a few layouts. Unlike columnar/arrow, this covers types that Braid does not
// store. The buffers are not validated in advance; CellDecoder checks every access.
// Layer: input.
// Threads: values.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace braid::tabular::arrow {

enum class Kind : std::uint8_t {
  kUnsupported,
  kNull,
  kBool,  ///< bits if the width is 0
  kSigned,
  kUnsigned,
  kFloat,
  kDecimal,
  kDate,
  kTime,
  kUtcTime,  ///< DuckDB's TIMETZ, with the offset 0
  kTimestamp,
  kDuration,
  kInterval,
  kString,
  kJson,
  kBinary,
  kUuid,
  kIntegerUuid,  ///< DuckDB's: a 128-bit integer with the top bit inverted
  kList,
  kMap,  ///< a list of structs of a key and a value
  kStruct,
  kDictionary,  ///< its children describe the indexes and the values
  kRunEnds,     ///< its children are the ends of the runs and their values
};

/// How the bytes of a string or the elements of a list are found.
enum class Layout : std::uint8_t {
  kFixed,
  kOffsets,
  kViews,
  kDuckDb,
};

inline constexpr std::int64_t kMicrosecondNs = 1000;
inline constexpr std::int64_t kMillisecondNs = 1000 * kMicrosecondNs;
inline constexpr std::int64_t kSecondNs = 1000 * kMillisecondNs;
inline constexpr std::int64_t kDayNs = 86'400 * kSecondNs;

struct Field {
  Kind kind = Kind::kUnsupported;
  /// The bytes of each item in ArrayView::items.
  std::uint32_t width = 0;
  Layout layout = Layout::kFixed;
  /// Of temporal kinds.
  std::int64_t unit_ns = 1;
  /// Of a decimal.
  int precision = 0;
  int scale = 0;
  /// Of a list whose type fixes its size.
  std::uint32_t list_size = 0;
  std::int64_t dictionary_id = 0;
  /// Of an unsupported type: how many buffers to pass over, and a description.
  std::uint32_t buffer_count = 0;
  std::string type_name = {};
  /// Of a timestamp: an offset or a name. Empty for a local time.
  std::string zone = {};
  /// Set if the text of a kJson field is extended JSON: the name of the type that suits its values.
  std::string extended_type = {};
  std::string name = {};
  std::vector<Field> children = {};
};

struct Batch;

/// The initial values of a dictionary or a later addition to them, as a batch of one column.
struct DictionaryPart {
  std::uint64_t first_index = 0;
  std::shared_ptr<const Batch> values = {};
};
using Dictionary = std::vector<DictionaryPart>;

struct ArrayView {
  std::uint64_t length = 0;
  /// Empty if no value is null.
  std::string_view validity = {};
  /// Values, offsets, views or indexes.
  std::string_view items = {};
  /// The bytes of strings, or the sizes of list views.
  std::vector<std::string_view> data = {};
  std::vector<ArrayView> children = {};
  std::shared_ptr<const Dictionary> dictionary = {};
};

struct Batch {
  std::uint64_t row_count = 0;
  std::vector<ArrayView> arrays = {};
  /// Of all buffers, and of those that were decompressed.
  std::uint64_t size_bytes = 0;
  std::uint64_t allocated_bytes = 0;
  std::vector<std::shared_ptr<const void>> owners = {};
};

}  // namespace braid::tabular::arrow
