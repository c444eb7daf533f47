// SPDX-License-Identifier: Apache-2.0
// Every schemaless record that is accepted can be stored, and its export reads as the same row.
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <optional>
#include <string>
#include <string_view>

#include "base/value/value_codec.h"
#include "braid/schemaless.h"
#include "formats/input/jsonl_reader.h"
#include "formats/input/row_writer.h"
#include "storage/schema/catalog.h"
#include "storage/table/schemaless_row.h"

namespace braid::fuzz {
namespace {

void require(bool condition) {
  if (!condition) std::abort();
}

const braid::schema::Schema& schema() {
  static const braid::schema::Catalog kCatalog = *braid::schema::make_catalog(braid::kSchemaless);
  return kCatalog.schema();
}

std::optional<braid::table::RowImage> first_row(std::string_view text) {
  braid::load::JsonlReader reader(schema(), braid::load::source_of(text),
                                  {.file = "f", .buffer_bytes = 256});
  braid::load::LoadRow loaded;
  const auto has_row = reader.next(loaded);
  if (!has_row || !*has_row) return std::nullopt;
  braid::table::RowImage row{loaded.id.value_or("generated"), loaded.from, loaded.to, {}};
  for (const auto& [column, value] : loaded.assigned) row.values.push_back(value);
  braid::table::complete_schemaless_row(row, nullptr);
  for (std::size_t i = 0; i < row.values.size(); ++i) {
    require(braid::columnar::check_value(loaded.type().properties[i].type, row.values[i]).ok());
    require(braid::table::check_schemaless_column(i, row.values[i]).ok());
  }
  return row;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto row = first_row({reinterpret_cast<const char*>(data), size});
  if (!row) return 0;
  std::string text;
  if (row->src.empty()) {
    braid::load::append_node(text, schema().node_types().front(), row->id, row->values);
  } else {
    braid::load::append_edge(text, schema().edge_types().front(), row->id, row->src, row->dst,
                             row->values);
  }
  require(first_row(text) == row);
  return 0;
}

}  // namespace braid::fuzz
