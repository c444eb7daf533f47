// SPDX-License-Identifier: Apache-2.0
// Any filter of apoc.path.* is parsed or refused.
#include "query/apoc/path_filters.h"

#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string_view>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  if (const auto edges = braid::apoc::parse_edge_filters(text); edges && edges->empty())
    std::abort();
  static_cast<void>(braid::apoc::parse_label_filters(text).ok());
  return 0;
}
