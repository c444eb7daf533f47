// SPDX-License-Identifier: Apache-2.0
// The section of an erasure record has exactly one encoding.
#include "txn/commit/erasure.h"

#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string_view>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  const auto erasure = braid::commit::decode_erasure(bytes);
  if (erasure && braid::commit::encode(*erasure) != bytes) std::abort();
  return 0;
}
