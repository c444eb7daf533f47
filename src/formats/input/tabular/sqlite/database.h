// SPDX-License-Identifier: Apache-2.0
// An untrusted SQLite database. The library gets a VFS that reads one open file, so it can neither
// write nor open another. Views, triggers and virtual tables are switched off.
// Layer: input.
// Threads: one at a time, for a database and its statements together.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include <sqlite3.h>

#include "base/env/file_handle.h"

namespace braid::tabular::sqlite {

/// Must not outlive its database.
using Statement = std::unique_ptr<sqlite3_stmt, int (*)(sqlite3_stmt*)>;

class Database {
 public:
  static Result<std::unique_ptr<Database>> open(env::FileHandle file, std::size_t value_bytes_max);
  /// For open().
  Database(env::FileHandle file, std::uint64_t size_bytes);
  Database(const Database&) = delete;
  Database& operator=(const Database&) = delete;
  ~Database();

  Result<Statement> prepare(const std::string& sql);
  /// Returns false after the last row.
  Result<bool> step(const Statement& statement);
  std::uint64_t size_bytes() const { return size_bytes_; }

 private:
  struct File;

  Status connect(std::size_t value_bytes_max);
  int read(char* out, std::size_t size, std::uint64_t offset);
  Error last_error() const;

  env::FileHandle file_;
  std::uint64_t size_bytes_;
  /// Set while the schema is parsed, all of which SQLite keeps in memory.
  std::optional<std::uint64_t> schema_bytes_;
  std::optional<Error> read_error_;
  std::string vfs_name_;
  sqlite3_vfs vfs_ = {};
  sqlite3* connection_ = nullptr;
};

Error damaged_database(std::string_view cause);

}  // namespace braid::tabular::sqlite
