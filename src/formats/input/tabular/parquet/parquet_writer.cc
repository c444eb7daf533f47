// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/parquet/parquet_writer.h"
#ifdef BRAID_DUCKDB

#include <algorithm>
#include <map>
#include <utility>

#include <fmt/format.h>

#include "base/env/duckdb_database.h"
#include "base/env/env.h"
#include "base/util/ascii.h"
#include "formats/input/tabular/parquet/parquet_schema.h"
#include "formats/input/tabular/parquet/row_spool.h"

namespace braid::tabular {
namespace parquet {
namespace {

using env::duckdb::api;
using env::duckdb::Database;

constexpr std::uint64_t kRowGroupRowsMax = 122'880;
/// Small enough to load the file again with little memory.
constexpr std::uint64_t kRowGroupBytes = 8U << 20U;
constexpr std::uint64_t kWriterMemoryBytes = std::uint64_t{2} << 30U;

/// DuckDB would rename these columns without a message.
Status check_column_names(const std::vector<ParquetColumn>& columns) {
  if (columns.empty())
    return Error(ErrorCode::unsupported, "a Parquet file needs at least one column");
  std::map<std::string, std::string_view> seen;
  for (const ParquetColumn& column : columns) {
    std::string folded = column.name;
    if (folded.empty() || folded.find('\0') != std::string::npos)
      return Error(
          ErrorCode::unsupported,
          "the name of a Parquet column cannot be empty or contain a zero byte; rename it");
    for (char& c : folded) c = base::to_lower(c);
    const auto [other, is_first] = seen.emplace(std::move(folded), column.name);
    if (is_first) continue;
    return Error(
        ErrorCode::unsupported,
        fmt::format("cannot write both `{}` and `{}` to Parquet, because column names must differ "
                    "in more than letter case; rename one in a query, or use Arrow or CSV",
                    other->second, column.name));
  }
  return Unit{};
}

void bind_spool(duckdb_bind_info info) {
  for (const ParquetColumn& column :
       static_cast<RowSpool*>(api().bind_get_extra_info(info))->columns())
    api().bind_add_result_column(info, column.name.c_str(), logical_type_of(column.type).get());
}

void scan_spool(duckdb_function_info info, duckdb_data_chunk chunk) {
  const Status read = static_cast<RowSpool*>(api().function_get_extra_info(info))->read(chunk);
  if (!read) api().function_set_error(info, read.error().message().c_str());
}

std::string copy_options(const RowSpool& spool) {
  std::string options =
      fmt::format("FORMAT parquet, COMPRESSION snappy, USE_TMP_FILE false, ROW_GROUP_SIZE {}",
                  std::min(kRowGroupRowsMax, 1 + (kRowGroupBytes / spool.row_bytes())));
  // DuckDB's dictionaries treat 0.0 and -0.0 as one value.
  if (spool.has_negative_zero()) options += ", DICTIONARY_SIZE_LIMIT 0";
  std::string metadata;
  for (const ParquetColumn& column : spool.columns()) {
    if (column.type.kind == columnar::ScalarKind::json)
      metadata += env::duckdb::literal(std::string(kJsonKeyPrefix) + column.name) + ": 'true',";
  }
  if (!metadata.empty()) options += ", KV_METADATA {" + metadata + "}";
  return options;
}

Status copy_spool(RowSpool& spool, const env::FileHandle& output) {
  const Database::Options options = {.memory_bytes = kWriterMemoryBytes,
                                     .allowed_paths = {output.path()}};
  BRAID_ASSIGN(const Database database, Database::open(options));
  const env::duckdb::TableFunction function(api().create_table_function());
  api().table_function_set_name(function.get(), "spooled_rows");
  api().table_function_set_extra_info(function.get(), &spool, nullptr);
  api().table_function_set_bind(function.get(), bind_spool);
  api().table_function_set_init(function.get(), [](duckdb_init_info) {});
  api().table_function_set_function(function.get(), scan_spool);
  if (api().register_table_function(database.connection(), function.get()) != DuckDBSuccess)
    return Error(ErrorCode::internal, "DuckDB rejected a table function");
  const Status copied =
      database.execute(fmt::format("COPY (FROM spooled_rows()) TO {} ({})",
                                   env::duckdb::literal(output.path()), copy_options(spool)));
  if (!copied) return copied.error().prefixed("cannot write the temporary Parquet file in TMPDIR");
  return Unit{};
}

class SpoolingWriter final : public ParquetWriter {
 public:
  SpoolingWriter(RowSpool spool, Sink sink) : spool_(std::move(spool)), sink_(std::move(sink)) {}

  Status add(std::span<const Value> row) override { return spool_.add(row); }

  Status finish() override {
    BRAID_TRY(spool_.flush());
    BRAID_ASSIGN(const env::FileHandle output, env::FileHandle::temporary());
    BRAID_TRY(copy_spool(spool_, output));
    return env::read_pieces(env::real_env().files, output.path(),
                            [&](std::uint64_t, std::string_view piece) { return sink_(piece); });
  }

 private:
  RowSpool spool_;
  Sink sink_;
};

}  // namespace
}  // namespace parquet

Result<std::unique_ptr<ParquetWriter>> ParquetWriter::open(std::vector<ParquetColumn> columns,
                                                           Sink sink) {
  if (const Status loaded = env::duckdb::load(); !loaded)
    return loaded.error().prefixed("Parquet is unavailable");
  BRAID_TRY(parquet::check_column_names(columns));
  env::Spool file;
  BRAID_TRY(file.flush());
  return std::make_unique<parquet::SpoolingWriter>(
      parquet::RowSpool(std::move(columns), std::move(file)), std::move(sink));
}

}  // namespace braid::tabular
#endif
