// SPDX-License-Identifier: Apache-2.0
// The rows and errors of a JSON table do not depend on how its bytes arrive, and Braid's own
// records pass through unchanged.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>

#include "formats/input/tabular/json/json_source.h"

namespace braid::fuzz {
namespace {

braid::Status describe(std::string_view text, std::size_t piece_bytes, const char* rows,
                       std::string& out) {
  const auto pieces = [piece_bytes, all = braid::load::source_of(text)](char* to,
                                                                        std::size_t size) {
    return all(to, std::min(size, piece_bytes));
  };
  BRAID_ASSIGN(auto opened,
               braid::tabular::open_json(
                   {.name = "a.json", .bytes = pieces, .options = {.json_rows = rows}}));
  if (opened.table == nullptr) {
    for (char byte = 0; *opened.records(&byte, 1) == 1;) out += byte;
    if (out != text) std::abort();
    opened.table = braid::tabular::records_as_table({.name = "a.json", .bytes = pieces});
  }
  for (;;) {
    BRAID_ASSIGN(const auto chunk, opened.table->next());
    if (chunk == nullptr) return braid::Unit{};
    for (braid::tabular::Row row;;) {
      BRAID_ASSIGN(const bool has_row, chunk->next(row));
      if (!has_row) break;
      if (row.cells.size() != chunk->columns().size()) std::abort();
      out += std::to_string(row.line) + (row.fault ? to_string(*row.fault) : chunk->text_of(row));
    }
  }
}

std::string outcome(std::string_view text, std::size_t piece_bytes, const char* rows) {
  std::string out;
  const braid::Status read = describe(text, piece_bytes, rows, out);
  return read ? out : out + to_string(read.error());
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  for (const char* rows : {"", "a.b"}) {
    if (outcome(text, 3, rows) != outcome(text, SIZE_MAX, rows)) std::abort();
  }
  return 0;
}

}  // namespace braid::fuzz
