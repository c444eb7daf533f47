// SPDX-License-Identifier: Apache-2.0
// Reads Parquet files with DuckDB (docs/inputs/parquet.md).
#include "formats/input/tabular/open_input.h"
#ifdef BRAID_DUCKDB

#include <utility>

#include <fmt/format.h>

#include "base/util/utf8.h"
#include "formats/input/tabular/arrow/batch_source.h"
#include "formats/input/tabular/input_file.h"
#include "formats/input/tabular/mapping/cells.h"
#include "formats/input/tabular/parquet/duckdb_vectors.h"
#include "formats/input/tabular/parquet/parquet_schema.h"

namespace braid::tabular {
namespace parquet {
namespace {

using env::duckdb::api;
using env::duckdb::Database;

/// Rephrases an error of DuckDB, which knows the file only by its descriptor.
Error read_error(const Error& error, const env::FileHandle& file) {
  if (error.code() == ErrorCode::resource_limit)
    return {error.code(),
            "the Parquet file needs more memory than is available for reading; raise <memory>, or "
            "write the file with smaller row groups"_refs};
  std::string cause = error.message().substr(0, 300);
  cause.resize(base::utf8_end(cause));
  const std::string path = file.path();
  if (const std::size_t at = cause.find(path); at != std::string::npos)
    cause.replace(at, path.size(), "input");
  return arrow::invalid_file("Parquet",
                             "it is damaged or uses an unsupported feature (" + cause + ")");
}

class ScanReader final : public arrow::BatchReader {
 public:
  ScanReader(env::FileHandle file, Database database, FileSchema schema)
      : file_(std::move(file)), database_(std::move(database)), schema_(std::move(schema)) {}

  static Result<std::unique_ptr<ScanReader>> open(env::FileHandle file,
                                                  std::uint64_t memory_bytes) {
    BRAID_TRY(check_magic(file));
    const Database::Options options = {.memory_bytes = memory_bytes,
                                       .allowed_paths = {file.path()}};
    BRAID_ASSIGN(Database database, Database::open(options));
    auto schema = read_file_schema(database, file);
    if (!schema) return read_error(schema.error(), file);
    return std::make_unique<ScanReader>(std::move(file), std::move(database), *std::move(schema));
  }

  static Result<std::unique_ptr<ScanReader>> open_exact(env::FileHandle file,
                                                        std::uint64_t memory_bytes) {
    BRAID_ASSIGN(auto reader, open(std::move(file), memory_bytes));
    const std::size_t count = reader->schema_.truncated_count;
    if (count == 0) return reader;
    BRAID_ASSIGN(env::FileHandle copy, copy_with_exact_types(reader->file_, count));
    BRAID_ASSIGN(auto exact, open(std::move(copy), memory_bytes));
    restore_times(reader->fields(), exact->schema_.fields);
    return exact;
  }

  const std::vector<arrow::Field>& fields() const override { return schema_.fields; }
  const std::string& pandas_metadata() const override { return schema_.pandas_metadata; }

  Status start(const std::vector<bool>& is_needed) override {
    std::string columns;
    for (std::size_t i = 0; i < is_needed.size(); ++i) {
      if (!is_needed[i]) continue;
      selected_.push_back(i);
      columns += fmt::format("#{},", i + 1);
    }
    auto rows = database_.query(fmt::format("SELECT {} FROM read_parquet({})",
                                            columns.empty() ? "1" : columns,
                                            env::duckdb::literal(file_.path())));
    if (!rows) return read_error(rows.error(), file_);
    rows_ = *std::move(rows);
    return Unit{};
  }

  Result<std::shared_ptr<const arrow::Batch>> next() override {
    auto chunk = rows_->fetch();
    if (!chunk) return read_error(chunk.error(), file_);
    if (!*chunk) return std::shared_ptr<const arrow::Batch>();
    auto batch = std::make_shared<arrow::Batch>();
    batch->row_count = api().data_chunk_get_size(chunk->get());
    batch->arrays.resize(fields().size());
    for (std::size_t i = 0; i < selected_.size(); ++i) {
      batch->arrays[selected_[i]] =
          view_of(fields()[selected_[i]], api().data_chunk_get_vector(chunk->get(), i),
                  batch->row_count, batch->size_bytes);
    }
    batch->owners.emplace_back(*std::move(chunk));
    return batch;
  }

 private:
  env::FileHandle file_;
  Database database_;
  FileSchema schema_;
  /// The field of each column of the result.
  std::vector<std::size_t> selected_;
  std::unique_ptr<env::duckdb::Rows> rows_;
};

}  // namespace
}  // namespace parquet

Result<std::unique_ptr<TableSource>> open_parquet(env::Env& env, const Input& input) {
  if (const Status loaded = env::duckdb::load(); !loaded)
    return naming_file(loaded.error().prefixed("Parquet is unavailable"), input.name);
  BRAID_ASSIGN(env::FileHandle file, seekable_file(env, input));
  auto reader = parquet::ScanReader::open_exact(std::move(file), input.memory_bytes);
  if (!reader) return naming_file(reader.error(), input.name);
  return arrow::source_of(*std::move(reader), input);
}

}  // namespace braid::tabular
#endif
