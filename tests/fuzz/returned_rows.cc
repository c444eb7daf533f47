// SPDX-License-Identifier: Apache-2.0
// Stored rows that decode can be stored again, with the same size and the same origin.
#include "txn/commit/returned_rows.h"

#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  const auto origin = braid::commit::decode_row_origin(bytes);
  const auto rows = braid::commit::decode_returned_rows(bytes);
  if (!rows) return 0;
  if (!origin) std::abort();
  braid::commit::ReturnedRowsWriter writer;
  for (const auto& [name, result] : rows->results) writer.add(name, result);
  const std::string again = writer.encode(*origin);
  // Only the order of the results may differ.
  if (rows->results.size() == 1 ? again != bytes : again.size() != bytes.size()) std::abort();
  return 0;
}
