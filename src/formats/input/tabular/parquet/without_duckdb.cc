// SPDX-License-Identifier: Apache-2.0
#ifndef BRAID_DUCKDB
#include "formats/input/tabular/open_input.h"
#include "formats/input/tabular/parquet/parquet_writer.h"

namespace braid::tabular {
namespace {

Error parquet_is_unavailable() {
  return {ErrorCode::unsupported,
          "Parquet needs DuckDB, and Braid was built without it; run tools/setup --run and build "
          "again with -DBRAID_DUCKDB=ON, or use Arrow or CSV"};
}

}  // namespace

Result<std::unique_ptr<TableSource>> open_parquet(env::Env& /*env*/, const Input& input) {
  return parquet_is_unavailable().with("file", input.name);
}

Result<std::unique_ptr<ParquetWriter>> ParquetWriter::open(std::vector<ParquetColumn> /*columns*/,
                                                           Sink /*sink*/) {
  return parquet_is_unavailable();
}

}  // namespace braid::tabular
#endif
