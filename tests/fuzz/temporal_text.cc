// SPDX-License-Identifier: Apache-2.0
// The canonical text of an accepted temporal value is stable and denotes the same value.
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string_view>

#include "base/temporal/text.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using braid::temporal::canonical_text;
  using braid::temporal::sort_key;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  for (std::uint8_t kind = 0; kind <= 7; ++kind) {
    const auto canonical = canonical_text(kind, text);
    if (!canonical) continue;
    if (*canonical_text(kind, *canonical) != *canonical) std::abort();
    if (*sort_key(kind, *canonical) != *sort_key(kind, text)) std::abort();
  }
  return 0;
}
