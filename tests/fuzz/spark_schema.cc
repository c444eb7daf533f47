// SPDX-License-Identifier: Apache-2.0
// Any text as Spark's schema changes at most the zones of timestamps that have none.
#include "formats/input/tabular/parquet/spark_schema.h"

#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string_view>
#include <vector>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using braid::tabular::arrow::Field;
  using braid::tabular::arrow::Kind;
  const Field time{.kind = Kind::kTimestamp, .name = "at"};
  const Field pair{.kind = Kind::kStruct, .name = "pair", .children = {Field(), time}};
  std::vector<Field> fields = {{.kind = Kind::kTimestamp, .zone = "+01:00", .name = "zoned"},
                               time,
                               pair,
                               {.kind = Kind::kList, .name = "list", .children = {pair}},
                               {.kind = Kind::kMap, .name = "map", .children = {pair}}};
  braid::tabular::parquet::apply_spark_schema({reinterpret_cast<const char*>(data), size}, fields);
  if (fields[0].zone != "+01:00" || (!fields[1].zone.empty() && fields[1].zone != "UTC"))
    std::abort();
  return 0;
}
