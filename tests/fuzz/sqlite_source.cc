// SPDX-License-Identifier: Apache-2.0
// Any bytes as an SQLite database.
#include <cstddef>
#include <cstdint>

#include "support/read_tables.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  braid::tabular::read_tables({reinterpret_cast<const char*>(data), size},
                              braid::InputFormat::kSqlite);
  return 0;
}
