// SPDX-License-Identifier: Apache-2.0
// Repeated text, stored once: arrays of numbers into a shared array of entries. Tests make
// dictionary columns with it.
//
// Invariants
//   A7  Entries are in the order of their first appearance and never move: the dictionary of an
//       earlier batch is a prefix of that of a later one.
// Threads: an encoder belongs to one thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include "base/columns/arrow/array.h"
#include "base/columns/arrow/builder.h"
#include "braid/result.h"

namespace braid::columnar::arrow {

class DictionaryEncoder {
 public:
  /// Requires: utf8 or binary.
  explicit DictionaryEncoder(const DataType& value);

  /// What encode() returns: dictionary<i32, value>.
  DataType type() const { return DataType::dictionary(TypeId::i32, value_); }
  /// The same rows as numbers, over all entries so far (A7). `resource_limit` if the entries are
  /// more than a batch can hold; then the encoder is of no use any more. Requires: of the type
  /// given to the constructor.
  Result<ArrayPointer> encode(const Array& strings);
  std::size_t entry_count() const { return count_; }
  std::size_t memory_bytes() const;

 private:
  std::string_view text_of(std::uint32_t number) const;
  Result<std::uint32_t> number_of(std::string_view text);
  void widen();
  ArrayPointer entries() const;

  DataType value_;
  BufferBuilder bytes_;
  std::vector<std::int32_t> offsets_ = {0};
  std::size_t count_ = 0;
  std::vector<std::uint32_t> slots_;   ///< number + 1, or 0: free; a power of two, half full
  std::vector<std::uint64_t> hashes_;  ///< of each entry
  ArrayPointer last_entries_;          ///< shared while nothing was added
};

}  // namespace braid::columnar::arrow
