// SPDX-License-Identifier: Apache-2.0
// The floats in an encoded list (docs/formats/documents.md). Each takes the same number of bytes,
// so an embedding is read and written without a step for each marker and length.
// Layer: value. Threads: pure functions.
#pragma once

#include <cmath>
#include <cstring>
#include <string_view>

namespace braid::columnar {

/// The length and the marker.
inline constexpr std::string_view kFloatElementHead = "\x09\x05";
inline constexpr std::size_t kFloatElementBytes = kFloatElementHead.size() + sizeof(double);

/// Visits the leading floats of DocumentView::bytes, up to any NaN. Returns the other elements.
template <class Visit>
std::string_view take_floats(std::string_view elements, const Visit& visit) {
  while (elements.size() >= kFloatElementBytes && elements.starts_with(kFloatElementHead)) {
    double number = 0;
    std::memcpy(&number, &elements[kFloatElementHead.size()], sizeof number);
    if (std::isnan(number)) break;
    visit(number);
    elements.remove_prefix(kFloatElementBytes);
  }
  return elements;
}

}  // namespace braid::columnar
