// SPDX-License-Identifier: Apache-2.0
// Any text as a position in a diff: refused, or written again as the same text.
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string_view>

#include "txn/history/diff.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  const auto position = braid::history::DiffPosition::parse(text);
  if (position ? position->text() != text
               : position.error().code() != braid::ErrorCode::bad_request)
    std::abort();
  return 0;
}
