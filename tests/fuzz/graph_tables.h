// SPDX-License-Identifier: Apache-2.0
// The checks of the fuzzers for graph files. Any bytes are read or refused, whatever the pieces in
// which they arrive. Rows are UTF-8, values are valid documents, and errors name the file.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>

#include "base/util/utf8.h"
#include "base/value/document.h"
#include "formats/input/tabular/graph/graph_file.h"
#include "formats/input/tabular/json/json_source.h"
#include "formats/input/warnings.h"

namespace braid::fuzz {

inline Status append_rows(tabular::TableSet& tables, std::size_t index, std::string& out) {
  BRAID_ASSIGN(const auto table, tables.open(index));
  for (;;) {
    BRAID_ASSIGN(const auto chunk, table->next());
    if (chunk == nullptr) return Unit{};
    for (tabular::Row row;;) {
      BRAID_ASSIGN(const bool has_row, chunk->next(row));
      if (!has_row) break;
      if (row.cells.size() != chunk->columns().size()) std::abort();
      for (const tabular::Cell& cell : row.cells) BRAID_TRY(columnar::check_document(cell.value));
      out += std::to_string(row.line) + chunk->text_of(row);
    }
  }
}

inline Result<std::string> graph_rows(std::string_view text, InputFormat format,
                                      std::size_t piece_bytes) {
  const auto pieces = [piece_bytes, all = load::source_of(text)](char* to, std::size_t size) {
    return all(to, std::min(size, piece_bytes));
  };
  const tabular::Input input{.name = "a", .bytes = pieces, .memory_bytes = 1U << 15U};
  load::Warnings warnings;
  tabular::OpenedInput opened;
  if (format == InputFormat::kJson) {
    BRAID_ASSIGN(opened, tabular::open_json(input, &warnings));
  } else {
    BRAID_ASSIGN(opened.tables, tabular::open_graph_file(input, format, warnings));
  }
  std::string rows;
  if (opened.tables == nullptr) return rows;
  for (std::size_t i = 0; i < opened.tables->tables().size(); ++i) {
    BRAID_TRY(append_rows(*opened.tables, i, rows));
  }
  for (const load::Warning& warning : warnings.all()) {
    BRAID_ASSIGN(const LoadWarning shown, load::published(warning));
    rows += shown.message + warning.column;
  }
  return rows;
}

inline int check_graph_file(const std::uint8_t* data, std::size_t size, InputFormat format) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  (void)tabular::graph_format_of(text);
  const Result<std::string> whole = graph_rows(text, format, SIZE_MAX);
  if (!whole) {
    if (whole.error().detail("file") == nullptr) std::abort();
    return 0;
  }
  const Result<std::string> cut = graph_rows(text, format, 3);
  if (base::utf8_end(*whole) != whole->size()) std::abort();
  if (!whole->empty() && (!cut || *cut != *whole)) std::abort();
  return 0;
}

}  // namespace braid::fuzz
