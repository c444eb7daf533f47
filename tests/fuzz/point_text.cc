// SPDX-License-Identifier: Apache-2.0
// A point that parses has a canonical text, which gives the same point.
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string_view>

#include "base/value/point.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  const auto point = braid::columnar::parse_point(text);
  if (point && braid::as_point(*braid::make_point(*point)) != *point) std::abort();
  return 0;
}
