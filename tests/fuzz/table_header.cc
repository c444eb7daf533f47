// SPDX-License-Identifier: Apache-2.0
// Whatever the header and the rows: an inferred schema is valid, and the mapper gives only values
// of the right type, each property at most once.
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "base/value/value_codec.h"
#include "braid/infer.h"
#include "formats/input/tabular/amount_columns.h"
#include "formats/input/tabular/exported_tables.h"
#include "formats/input/tabular/row_mapper.h"
#include "storage/schema/catalog.h"

namespace braid::fuzz {
namespace {

constexpr std::string_view kSchema = R"(
node A { id: I64 @key  name: String?  labels: [String]? }
node B { day: Date  n: F64  @key(day, n) }
node C { data: Json? }
edge E: A -> A, A -> B, C -> A { n: I32? }
)";

braid::LoadSource source_named(const char* name, std::string_view text) {
  const bool is_json = text.starts_with('{') || text.starts_with('[');
  return braid::LoadSource{name, braid::load::source_of(text)}.with(
      {.format = is_json ? braid::InputFormat::kJson : braid::InputFormat::kCsv});
}

bool check_row(const braid::tabular::Row& /*source*/, braid::load::LoadRow& row) {
  std::set<std::size_t> seen;
  for (const auto& [index, value] : row.assigned) {
    if (!seen.insert(index).second ||
        !braid::columnar::check_value(row.type().properties.at(index).type, value))
      std::abort();
  }
  return true;
}

bool check_error(const braid::tabular::Row& /*source*/, const braid::Error& error) {
  if (error.detail("file") == nullptr || error.detail("line") == nullptr) std::abort();
  return true;
}

braid::Status map_rows(std::string_view schema, braid::LoadSource source) {
  const auto catalog = braid::schema::make_catalog(schema);
  if (!catalog) std::abort();
  braid::tabular::RowMapper mapper(catalog->schema());
  braid::tabular::InputOpener opener(braid::env::real_env());
  braid::load::Warnings warnings;
  BRAID_ASSIGN(auto input, braid::tabular::input_of(std::move(source)));
  BRAID_TRY(mapper.begin(input));
  BRAID_ASSIGN(auto opened, opener.open(input, warnings));
  opened.table = braid::tabular::with_amount_spelling(
      braid::tabular::ExportedTables().read(
          std::move(opened.table), input.name,
          {input.is_schemaless, input.memory_bytes, false, input.has_apostrophes}),
      input.options.values);
  for (bool is_first = true; opened.table != nullptr; is_first = false) {
    BRAID_ASSIGN(const auto chunk, opened.table->next());
    if (chunk == nullptr) break;
    if (is_first) BRAID_TRY(mapper.prepare(*chunk, warnings));
    BRAID_TRY(mapper.map(*chunk, {check_row, check_error}, warnings));
  }
  return braid::Unit{};
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  for (const char* name : {"A", "E", "-"}) (void)map_rows(kSchema, source_named(name, text));
  (void)map_rows("schemaless", source_named("A", text));
  if (const auto proposal = braid::infer_schema({source_named("A", text)}))
    (void)map_rows(proposal->schema, source_named("A", text));
  return 0;
}

}  // namespace braid::fuzz
