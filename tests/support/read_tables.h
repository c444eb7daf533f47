// SPDX-License-Identifier: Apache-2.0
// For fuzzers: any bytes give an error, or tables whose rows are UTF-8 and fill their columns.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "base/env/real.h"
#include "base/util/assert.h"
#include "base/util/utf8.h"
#include "formats/input/tabular/open_input.h"

namespace braid::tabular {

inline Status check_first_chunk(const InputTable& each) {
  BRAID_ASSIGN(const auto chunk, each.table->next());
  for (Row row;;) {
    BRAID_ASSIGN(const bool has_row, chunk->next(row));
    if (!has_row) return Unit{};
    BRAID_ASSERT(row.cells.size() == chunk->columns().size());
    const std::string text = chunk->text_of(row);
    BRAID_ASSERT(base::utf8_end(text) == text.size());
  }
}

inline void read_tables(std::string_view bytes, InputFormat format) {
  const auto read = [&bytes](char* out, std::size_t size) -> Result<std::size_t> {
    const std::size_t count = bytes.copy(out, size);
    bytes.remove_prefix(count);
    return count;
  };
  const Input input{.name = "fuzz",
                    .bytes = read,
                    .options = {.format = format},
                    .record_bytes_max = 1U << 14U,
                    .memory_bytes = 1U << 20U};
  load::Warnings warnings;
  const Status done =
      InputOpener(env::real_env()).for_each_table(input, warnings, check_first_chunk);
  BRAID_ASSERT(done || base::utf8_end(done.error().message()) == done.error().message().size());
}

}  // namespace braid::tabular
