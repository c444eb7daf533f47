// SPDX-License-Identifier: Apache-2.0
// Any bytes are read as CSV or refused. The cells are UTF-8, and the rows and their positions do
// not depend on where the chunks are cut.
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/util/utf8.h"
#include "formats/input/tabular/csv/csv_source.h"
#include "formats/input/tabular/encoding.h"

namespace braid::fuzz {
namespace {

namespace tabular = braid::tabular;

braid::Result<std::string> rows_of(std::string_view bytes, std::size_t chunk_bytes) {
  braid::load::Warnings warnings;
  BRAID_ASSIGN(tabular::Input input, tabular::input_of({"a.csv", braid::load::source_of(bytes)}));
  // A few compressed bytes can expand to more than a fuzzer has time for.
  input.bytes = [read = input.bytes, left = std::size_t{1} << 16U](
                    char* out, std::size_t size) mutable -> braid::Result<std::size_t> {
    BRAID_ASSIGN(const std::size_t got, read(out, size));
    if (got >= left) return braid::Error(braid::ErrorCode::resource_limit, "too long");
    left -= got;
    return got;
  };
  BRAID_ASSIGN(const tabular::DecodedText text, tabular::decoded(input.bytes, {input.name}));
  // With a stated encoding, the reader gets the bytes that are not UTF-8.
  input.bytes =
      tabular::checked_utf8(text.bytes, {input.name, bytes.size() % 7 < 4 ? "utf-8" : ""});
  if (bytes.size() % 2 == 0)
    input.known_columns = [] { return std::vector<std::string>{"a", "b"}; };
  if (bytes.size() % 5 == 0) input.name = "a.edges";
  std::vector<tabular::csv::Series> series;
  if (bytes.size() % 3 == 0) series.push_back({"a.csv", "", ',', {"a", "b"}, "a,b"});
  BRAID_ASSIGN(const auto table,
               tabular::csv::open_csv(std::move(input), series, warnings, chunk_bytes));
  std::string rows;
  for (;;) {
    BRAID_ASSIGN(const auto chunk, table->next());
    if (chunk == nullptr) return rows;
    for (tabular::Row row; *chunk->next(row);) {
      if (!row.fault && row.cells.size() != chunk->columns().size()) std::abort();
      rows += std::to_string(row.line) + ':' + std::to_string(row.byte) + chunk->text_of(row);
      for (const tabular::Cell& cell : row.cells) rows.append("|").append(cell.text);
    }
  }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  const auto whole = rows_of(bytes, tabular::csv::kChunkBytes);
  if (!whole) return 0;
  const auto cut = rows_of(bytes, 1 + size % 7);
  if (!cut || *cut != *whole || braid::base::utf8_end(*whole) != whole->size()) std::abort();
  return 0;
}

}  // namespace braid::fuzz
