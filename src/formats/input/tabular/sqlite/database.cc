// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/sqlite/database.h"

#include <algorithm>
#include <climits>
#include <utility>

#include <fmt/format.h>

#include "base/util/references.h"
#include "formats/input/tabular/mapping/cells.h"

namespace braid::tabular::sqlite {
namespace {

constexpr std::uint64_t kSchemaBytesMax = std::uint64_t{4} << 20U;
/// About 7 for each table, index, view and trigger.
constexpr int kSchemaStepsMax = 200'000;

}  // namespace

struct Database::File : sqlite3_file {
  Database* database;

  static sqlite3_io_methods methods() {
    sqlite3_io_methods out = {};
    out.iVersion = 1;
    out.xClose = [](sqlite3_file*) { return SQLITE_OK; };
    out.xRead = [](sqlite3_file* file, void* bytes, int size, sqlite3_int64 offset) {
      return static_cast<File*>(file)->database->read(static_cast<char*>(bytes),
                                                      static_cast<std::size_t>(size),
                                                      static_cast<std::uint64_t>(offset));
    };
    out.xWrite = [](sqlite3_file*, const void*, int, sqlite3_int64) { return SQLITE_READONLY; };
    out.xTruncate = [](sqlite3_file*, sqlite3_int64) { return SQLITE_READONLY; };
    out.xSync = out.xLock = out.xUnlock = [](sqlite3_file*, int) { return SQLITE_OK; };
    out.xFileSize = [](sqlite3_file* file, sqlite3_int64* size) {
      *size = static_cast<sqlite3_int64>(static_cast<File*>(file)->database->size_bytes_);
      return SQLITE_OK;
    };
    out.xCheckReservedLock = [](sqlite3_file*, int* is_locked) {
      *is_locked = 0;
      return SQLITE_OK;
    };
    out.xFileControl = [](sqlite3_file*, int, void*) { return SQLITE_NOTFOUND; };
    out.xSectorSize = [](sqlite3_file*) { return 512; };
    out.xDeviceCharacteristics = [](sqlite3_file*) { return SQLITE_IOCAP_IMMUTABLE; };
    return out;
  }

  static int open(sqlite3_vfs* vfs, const char* /*name*/, sqlite3_file* file, int flags,
                  int* granted) {
    static const sqlite3_io_methods kMethods = methods();
    file->pMethods = nullptr;
    if ((flags & SQLITE_OPEN_MAIN_DB) == 0) return SQLITE_CANTOPEN;
    file->pMethods = &kMethods;
    static_cast<File*>(file)->database = static_cast<Database*>(vfs->pAppData);
    if (granted != nullptr) *granted = SQLITE_OPEN_READONLY;
    return SQLITE_OK;
  }
};

Database::Database(env::FileHandle file, std::uint64_t size_bytes)
    : file_(std::move(file)),
      size_bytes_(size_bytes),
      vfs_name_(fmt::format("braid-{}", file_.descriptor())) {
  vfs_.iVersion = 1;
  vfs_.szOsFile = sizeof(File);
  vfs_.mxPathname = 64;
  vfs_.zName = vfs_name_.c_str();
  vfs_.pAppData = this;
  vfs_.xOpen = File::open;
  vfs_.xDelete = [](sqlite3_vfs*, const char*, int) { return SQLITE_READONLY; };
  vfs_.xAccess = [](sqlite3_vfs*, const char*, int, int* exists) {
    *exists = 0;
    return SQLITE_OK;
  };
  vfs_.xFullPathname = [](sqlite3_vfs*, const char* name, int size, char* out) {
    sqlite3_snprintf(size, out, "%s", name);
    return SQLITE_OK;
  };
  vfs_.xRandomness = [](sqlite3_vfs*, int, char*) { return 0; };
  vfs_.xSleep = [](sqlite3_vfs*, int) { return 0; };
  vfs_.xCurrentTime = [](sqlite3_vfs*, double* days) {
    *days = 0;
    return SQLITE_ERROR;
  };
}

Database::~Database() {
  sqlite3_close(connection_);
  sqlite3_vfs_unregister(&vfs_);
}

Result<std::unique_ptr<Database>> Database::open(env::FileHandle file,
                                                 std::size_t value_bytes_max) {
  BRAID_ASSIGN(const std::uint64_t size, file.size());
  auto database = std::make_unique<Database>(std::move(file), size);
  BRAID_TRY(database->connect(value_bytes_max));
  return database;
}

Status Database::connect(std::size_t value_bytes_max) {
  constexpr int kFlags = SQLITE_OPEN_READONLY | SQLITE_OPEN_NOMUTEX | SQLITE_OPEN_PRIVATECACHE;
  if (sqlite3_vfs_register(&vfs_, 0) != SQLITE_OK ||
      sqlite3_open_v2("input", &connection_, kFlags, vfs_.zName) != SQLITE_OK)
    return last_error();
  sqlite3_db_config(connection_, SQLITE_DBCONFIG_DEFENSIVE, 1, nullptr);
  for (const int feature : {SQLITE_DBCONFIG_TRUSTED_SCHEMA, SQLITE_DBCONFIG_ENABLE_VIEW,
                            SQLITE_DBCONFIG_ENABLE_TRIGGER, SQLITE_DBCONFIG_DQS_DML})
    sqlite3_db_config(connection_, feature, 0, nullptr);
  sqlite3_drop_modules(connection_, nullptr);
  sqlite3_limit(connection_, SQLITE_LIMIT_LENGTH,
                static_cast<int>(std::min<std::size_t>(value_bytes_max, INT_MAX)));
  // A scan compares nothing, but SQLite wants the collations of a WITHOUT ROWID table to exist.
  sqlite3_collation_needed(connection_, nullptr, [](void*, sqlite3* db, int, const char* name) {
    sqlite3_create_collation(db, name, SQLITE_UTF8, nullptr,
                             [](void*, int, const void*, int, const void*) { return 0; });
  });
  schema_bytes_ = 0;
  // A damaged schema can refer to one cached page any number of times.
  sqlite3_progress_handler(connection_, kSchemaStepsMax, [](void*) { return 1; }, nullptr);
  if (sqlite3_exec(connection_, "PRAGMA cell_size_check = ON; SELECT 1 FROM sqlite_master LIMIT 0",
                   nullptr, nullptr, nullptr) != SQLITE_OK)
    return last_error();
  sqlite3_progress_handler(connection_, 0, nullptr, nullptr);
  schema_bytes_.reset();
  return Unit{};
}

int Database::read(char* out, std::size_t size, std::uint64_t offset) {
  if (schema_bytes_) *schema_bytes_ += size;
  if (schema_bytes_ > kSchemaBytesMax) {
    read_error_ = Error(ErrorCode::resource_limit, "the schema of the database is too large")
                      .with("limit", kSchemaBytesMax)
                      .with("remedy", "copy the tables that you need to another database");
    return SQLITE_IOERR_READ;
  }
  const Result<std::string> bytes = file_.read_at(offset, size);
  if (bytes && bytes->copy(out, size) == size) return SQLITE_OK;
  // SQLite would read the missing part of a page as zeros.
  read_error_ = bytes ? damaged_database("it is truncated") : bytes.error();
  return SQLITE_IOERR_READ;
}

Error Database::last_error() const {
  if (read_error_) return *read_error_;
  const int code = sqlite3_errcode(connection_);
  if (code == SQLITE_INTERRUPT) return damaged_database("its schema has too many entries");
  if (code != SQLITE_TOOBIG && code != SQLITE_NOMEM)
    return damaged_database(excerpt_of(sqlite3_errmsg(connection_)));
  return Error(ErrorCode::resource_limit, "a value of the database is too large")
      .with("remedy", "raise <memory>, or leave its column out with <skip_column>"_refs);
}

Result<Statement> Database::prepare(const std::string& sql) {
  sqlite3_stmt* statement = nullptr;
  if (sqlite3_prepare_v2(connection_, sql.c_str(), -1, &statement, nullptr) != SQLITE_OK)
    return last_error();
  return Statement(statement, sqlite3_finalize);
}

Result<bool> Database::step(const Statement& statement) {
  const int code = sqlite3_step(statement.get());
  if (code != SQLITE_ROW && code != SQLITE_DONE) return last_error();
  return code == SQLITE_ROW;
}

Error damaged_database(std::string_view cause) {
  return Error(ErrorCode::parse_error, fmt::format("cannot read the file as SQLite: {}", cause))
      .with("remedy", "copy it again, or check it with: sqlite3 FILE 'PRAGMA integrity_check'");
}

}  // namespace braid::tabular::sqlite
