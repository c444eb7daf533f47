// SPDX-License-Identifier: Apache-2.0
// An in-memory DuckDB database with one connection. It runs on the calling thread, loads no
// extensions, and can open only the files that it was given. Needs BRAID_DUCKDB.
//
// Errors have DuckDB's message and are `resource_limit`, `io_error` or `bad_request`.
// Threads: one at a time. A fetched chunk may be read and destroyed on any thread.
#pragma once
#ifdef BRAID_DUCKDB

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/env/duckdb_api.h"

namespace braid::env::duckdb {

/// A streaming result. It is valid until the database's next query.
class Rows {
 public:
  Rows() = default;
  Rows(const Rows&) = delete;
  Rows& operator=(const Rows&) = delete;
  ~Rows() { api().destroy_result(&result_); }

  /// Returns null at the end. A chunk must not outlive the database.
  Result<DataChunk> fetch();
  duckdb_result* get() { return &result_; }

 private:
  duckdb_result result_ = {};
};

class Database {
 public:
  struct Options {
    std::uint64_t memory_bytes = 0;
    std::vector<std::string> allowed_paths = {};
  };
  using TextRows = std::vector<std::vector<std::string>>;

  /// Loads the library if necessary.
  static Result<Database> open(const Options& options);

  Result<std::unique_ptr<Rows>> query(const std::string& sql) const;
  /// A whole result, with null as the empty string. Requires: all columns are VARCHAR or BLOB.
  Result<TextRows> query_text(const std::string& sql) const;
  /// Runs statements to their end.
  Status execute(const std::string& sql) const;
  duckdb_connection connection() const { return connection_.get(); }

 private:
  Database() = default;

  Owned<duckdb_database, &Api::close> database_;
  Owned<duckdb_connection, &Api::disconnect> connection_;
};

/// `text` as an SQL string literal.
std::string literal(std::string_view text);
/// Copies and releases a string that DuckDB allocated. Null gives the empty string.
std::string take_string(char* text);

}  // namespace braid::env::duckdb
#endif
