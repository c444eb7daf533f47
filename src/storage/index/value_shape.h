// SPDX-License-Identifier: Apache-2.0
// What a value says about the type of its column, in Cypher, in SQL and in an export. Shape files
// depend on these distinctions, so a new one needs a new identity for them (shape_file.h).
// Layer: index. Threads: values.
#pragma once

#include <compare>
#include <cstdint>
#include <vector>

#include "base/value/document.h"

namespace braid::table {
class Fragment;
}  // namespace braid::table

namespace braid::index {

/// A *wide* integer is beyond 2^53 either way, so not all of its kind are floats too. A *fine*
/// datetime is no whole number of milliseconds in 64 bits. A *far* date is no Date.
enum class ValueKind : std::uint8_t {
  kNull,
  kBool,
  kInteger,
  kNegativeInteger,
  kWideInteger,
  kWideNegativeInteger,
  kUnsigned,
  kFloat,
  kString,
  kBlob,
  kDate,
  kFarDate,
  kDateTime,
  kZonedDateTime,
  kFineZonedDateTime,
  kLocalDateTime,
  kFineLocalDateTime,
  kLocalTime,
  kTime,
  kDuration,
  kPoint,
  kList,
  kObject,
};

struct ValueShape {
  ValueKind kind = ValueKind::kNull;
  /// Of a list: a bit for each kind that an element has.
  std::uint32_t elements = 0;

  std::vector<ValueKind> element_kinds() const;
  friend auto operator<=>(const ValueShape&, const ValueShape&) = default;
};

ValueKind kind_of_integer(std::int64_t number);
/// Errors: `corrupt`.
Result<ValueShape> shape_of(const columnar::DocumentView& value);
/// That of the value's canonical document.
/// The same for a view that may be a reference of this fragment.
Result<ValueShape> shape_of(const columnar::DocumentView& value, const table::Fragment& fragment);
Result<ValueShape> shape_of(const Value& value);

}  // namespace braid::index
