// SPDX-License-Identifier: Apache-2.0
// The rows and errors of a JSON table do not depend on how its bytes arrive, and Braid's own
// records pass through unchanged. Skipping a nested member leaves its object well formed.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>

#include "base/value/json_text.h"
#include "formats/input/tabular/json/json_source.h"

namespace braid::fuzz {
namespace {

bool is_whole_object(std::string_view text) {
  braid::columnar::JsonFrame frame;
  return frame.scan(text) == braid::columnar::JsonFrame::Outcome::complete &&
         frame.position() == text.size();
}

braid::Status describe(std::string_view text, std::size_t piece_bytes,
                       const braid::InputOptions& options, std::string& out) {
  const auto pieces = [piece_bytes, all = braid::load::source_of(text)](char* to,
                                                                        std::size_t size) {
    return all(to, std::min(size, piece_bytes));
  };
  braid::load::Warnings warnings;
  BRAID_ASSIGN(auto opened,
               braid::tabular::open_json({.name = "a.json", .bytes = pieces, .options = options},
                                         &warnings));
  if (opened.tables != nullptr) return braid::Unit{};  // node_link.cc reads these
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
      for (const braid::tabular::Cell& cell : row.cells) {
        if (row.fault || cell.kind <= braid::tabular::Cell::Kind::kNull) continue;
        if (cell.kind == braid::tabular::Cell::Kind::kJson && cell.text.starts_with('{') &&
            !is_whole_object(cell.text))
          std::abort();
        out += cell.text;
      }
    }
  }
}

std::string outcome(std::string_view text, std::size_t piece_bytes,
                    const braid::InputOptions& options) {
  std::string out;
  const braid::Status read = describe(text, piece_bytes, options, out);
  return read ? out : out + to_string(read.error());
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  const braid::InputOptions nested{
      .id_column = "a.b", .rename = {{"a.b.c", "c"}}, .skip = {"a.c", "a.b.a", "data.a"}};
  braid::InputOptions extended = nested;
  extended.values.is_extended_json = true;
  for (const braid::InputOptions& options : {{}, {.json_rows = "a.b"}, nested, extended}) {
    if (outcome(text, 3, options) != outcome(text, SIZE_MAX, options)) std::abort();
  }
  return 0;
}

}  // namespace braid::fuzz
