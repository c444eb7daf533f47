// SPDX-License-Identifier: Apache-2.0
// The body of an index segment, which is read in place.
// Layer: search. Threads: values.
#pragma once

#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/util/coding.h"

namespace braid::search {

struct SegmentBytes {
  /// Aligned to 8 bytes.
  std::string_view bytes;
  std::shared_ptr<const void> owner;

  static SegmentBytes of(std::string body) {
    auto kept = std::make_shared<const std::string>(std::move(body));
    return {*kept, kept};
  }
};

template <class Number>
void write_numbers(base::ByteWriter& out, const std::vector<Number>& numbers) {
  out.raw({reinterpret_cast<const char*>(numbers.data()), numbers.size() * sizeof(Number)});
}

/// Empty if the reader fails. Requires: the reader's position is aligned, and `count` < 2^60.
template <class Number>
std::span<const Number> read_numbers(base::ByteReader& in, std::uint64_t count) {
  const std::string_view bytes = in.raw(count * sizeof(Number));
  return {reinterpret_cast<const Number*>(bytes.data()), bytes.size() / sizeof(Number)};
}

}  // namespace braid::search
