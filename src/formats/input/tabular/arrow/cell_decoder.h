// SPDX-License-Identifier: Apache-2.0
// Decodes the cells of one row from arrays, with every access checked against its buffer.
// Layer: input.
// Threads: one at a time.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "formats/input/tabular/arrow/array_view.h"
#include "formats/input/tabular/table_source.h"

namespace braid::tabular::arrow {

enum class Fault : std::uint8_t {
  kNone,
  kDamaged,
  kTooLarge,
  kNotUtf8,
  kOutOfRange,
  kDuplicateKey
};

class CellDecoder {
 public:
  /// The limit applies to all cells together. A nested value counts 8 bytes besides its text.
  explicit CellDecoder(std::uint64_t row_bytes_max) : remaining_bytes_(row_bytes_max) {}

  /// The cell's text may point into `scratch`. After a fault, the cell is null. A cell that is a
  /// list of F32 without nulls gets a Value::Vector, unless it is empty.
  Fault decode(const Field& field, const ArrayView& array, std::uint64_t index, Cell& cell,
               std::string& scratch);
  /// Spends about as much of the limit as decode() would. After a fault, none of it remains.
  void measure(const Field& field, const ArrayView& array, std::uint64_t index);
  std::uint64_t remaining_bytes() const { return fault_ == Fault::kNone ? remaining_bytes_ : 0; }

 private:
  struct Slot {
    const Field* field;
    const ArrayView* array;
    std::uint64_t index;
  };
  struct Range {
    std::uint64_t begin = 0;
    std::uint64_t size = 0;
  };

  static Slot child(const Slot& slot, std::size_t number, std::uint64_t index);
  /// Records the first fault, and returns false.
  bool fail(Fault fault);
  bool spend(std::uint64_t bytes);
  std::string_view slice(std::string_view buffer, Range range);
  bool bit(std::string_view buffer, std::uint64_t index);
  std::string_view item(const Slot& slot);
  /// Follows dictionaries and runs. Returns false for null and after a fault.
  bool resolve(Slot& slot);
  bool follow_dictionary(Slot& slot);
  void follow_run(Slot& slot);
  Range range_of(const Slot& slot);
  std::string_view bytes_of(const Slot& slot);
  std::string_view text_of(const Slot& slot);
  Value nested(Slot slot);
  /// The same, but a decimal is its exact text.
  Value exact(Slot slot);
  /// A list of decimals as a JSON array with all their digits.
  std::string decimals_of(const Slot& slot);
  Value value_of(const Slot& slot);
  Value fixed_width(const Slot& slot);
  /// A list of F32 without nulls becomes one Value::Vector if `may_pack`, unless it is empty.
  Value list_of(const Slot& slot, bool may_pack = false);
  /// The bytes of the elements, if they are F32 or F64 and none is null. Otherwise it is empty.
  std::string_view floats_of(const Slot& list, Range range);
  Value map_of(const Slot& slot);
  Value struct_of(const Slot& slot);
  Value with_distinct_keys(Value::Object object);

  std::uint64_t remaining_bytes_;
  Fault fault_ = Fault::kNone;
};

}  // namespace braid::tabular::arrow
