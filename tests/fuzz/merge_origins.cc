// SPDX-License-Identifier: Apache-2.0
// Any text as the stored origins of a merge: refused, or a trie in which every key finds a commit.
#include "txn/history/merge_origins.h"

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "base/util/assert.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using braid::history::MergeOrigins;
  const auto origins = MergeOrigins::parse({reinterpret_cast<const char*>(data), size});
  if (!origins || origins->empty()) return 0;
  const auto again = MergeOrigins::parse(origins->text());
  BRAID_ASSERT(again.ok());
  for (const std::uint64_t hash :
       {std::uint64_t{0}, ~std::uint64_t{0}, 0x9E3779B97F4A7C15U * size}) {
    BRAID_ASSERT(origins->find({hash, hash}).commit.value > 0);
    BRAID_ASSERT(origins->find({hash, ~hash}) == again->find({hash, ~hash}));
  }
  return 0;
}
