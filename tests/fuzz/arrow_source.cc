// SPDX-License-Identifier: Apache-2.0
// Any bytes as an Arrow input give an error, or rows with one cell for each column.
#include "formats/input/tabular/arrow/arrow_source.h"

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "base/env/real.h"
#include "base/util/assert.h"

namespace braid::fuzz {
namespace {

void read_rows(std::string_view bytes, bool is_stream) {
  const braid::tabular::Input input = {.name = "fuzz",
                                       .bytes = braid::load::source_of(bytes),
                                       .options = {.skip = {"skipped"}},
                                       .record_bytes_max = 1U << 14U,
                                       .memory_bytes = 1U << 20U};
  const auto source = is_stream ? braid::tabular::open_arrow(braid::env::real_env(), input)
                                : braid::tabular::open_arrow_buffer({bytes, nullptr}, input);
  if (!source) return;
  braid::tabular::Row row;
  // A small file can declare billions of null rows.
  for (int chunks = 0; chunks < 16; ++chunks) {
    const auto chunk = (*source)->next();
    if (!chunk || !*chunk) break;
    for (int rows = 0; rows < 64; ++rows) {
      const auto has_row = (*chunk)->next(row);
      if (!has_row || !*has_row) break;
      BRAID_ASSERT(row.cells.size() == (*chunk)->columns().size());
      BRAID_ASSERT((*chunk)->text_of(row).find('\n') == std::string_view::npos);
    }
  }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  read_rows(bytes, false);
  if (bytes.starts_with('\xFF')) read_rows(bytes, true);
  return 0;
}

}  // namespace braid::fuzz
