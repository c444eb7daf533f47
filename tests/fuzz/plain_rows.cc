// SPDX-License-Identifier: Apache-2.0
// LOAD CSV reads any bytes as rows of UTF-8 on ascending lines, or refuses them.
#include "formats/input/tabular/csv/plain_rows.h"

#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string>

#include "base/util/utf8.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string bytes(data, data + size);
  braid::tabular::csv::PlainRows rows("a.csv", braid::load::source_of(bytes), std::nullopt,
                                      [](std::uint64_t) -> braid::Status { return braid::Unit{}; });
  for (std::uint64_t line = 0;; line = rows.line()) {
    const braid::Result<bool> has_row = rows.next(size % 4);
    if (!has_row || !*has_row) return 0;
    if (rows.line() <= line || rows.cells().size() != rows.row().fields) std::abort();
    for (const braid::tabular::Cell& cell : rows.cells()) {
      if (braid::base::utf8_end(cell.text) != cell.text.size()) std::abort();
    }
  }
}
