// SPDX-License-Identifier: Apache-2.0
// Reads the tables of an SQLite database (docs/inputs/sqlite.md).
#include <utility>

#include "base/util/ascii.h"
#include "base/util/utf8.h"
#include "formats/input/tabular/encoding.h"
#include "formats/input/tabular/input_file.h"
#include "formats/input/tabular/lookahead.h"
#include "formats/input/tabular/mapping/cells.h"
#include "formats/input/tabular/open_input.h"
#include "formats/input/tabular/sqlite/column_type.h"
#include "formats/input/tabular/sqlite/journals.h"

namespace braid::tabular {
namespace sqlite {
namespace {

constexpr std::size_t kHeaderBytes = 100;
constexpr std::size_t kReadVersionOffset = 19;

Result<std::string> text_in_utf8(std::string_view bytes, const std::string& encoding) {
  const std::size_t size_max = (4 * bytes.size()) + 1;
  BRAID_ASSIGN(load::ByteSource source, transcoded(load::source_of(bytes), encoding, {}));
  Lookahead text(std::move(source));
  BRAID_TRY(text.fill(size_max));
  return std::string(text.text());
}

Value stored_value(sqlite3_stmt* statement, int column) {
  const int type = sqlite3_column_type(statement, column);
  if (type == SQLITE_NULL) return {};
  if (type == SQLITE_INTEGER) return std::int64_t{sqlite3_column_int64(statement, column)};
  if (type == SQLITE_FLOAT) return sqlite3_column_double(statement, column);
  const void* const data = type == SQLITE_TEXT ? sqlite3_column_text(statement, column)
                                               : sqlite3_column_blob(statement, column);
  const auto size = static_cast<std::size_t>(sqlite3_column_bytes(statement, column));
  std::string bytes = data == nullptr ? "" : std::string(static_cast<const char*>(data), size);
  if (type == SQLITE_TEXT) return bytes;
  return Blob{std::move(bytes)};
}

/// One pass over the rows of a table.
class TableScan {
 public:
  TableScan(Database& database, Statement statement, const DeclaredTable& table, const Input& input)
      : database_(database), statement_(std::move(statement)), table_(table), input_(input) {}

  Result<bool> next(ValueRow& row) {
    row.line = ++line_;
    const Result<bool> has_row = read(row);
    return has_row ? has_row : located(has_row.error());
  }

 private:
  Error located(const Error& error) const {
    return error.with("file", table_.info.source_name).with("line", line_);
  }

  Result<bool> read(ValueRow& row) {
    if (line_ % 64 == 0) BRAID_TRY(input_.poll());
    // A row takes at least 5 bytes, unless a damaged tree leads to its page again and again.
    if (line_ > database_.size_bytes() / 5) return damaged_database("its pages repeat");
    BRAID_ASSIGN(const bool has_row, database_.step(statement_));
    if (!has_row) return false;
    row.values.resize(table_.columns.size());
    std::size_t bytes = 0;
    for (std::size_t i = 0; i < row.values.size(); ++i) {
      row.values[i] = stored_value(statement_.get(), static_cast<int>(i));
      if (const auto* const blob = row.values[i].as<Blob>()) bytes += blob->bytes.size();
      if (const auto* const text = row.values[i].as<std::string>()) {
        bytes += text->size();
        if (base::utf8_end(*text) < text->size()) BRAID_TRY(transcode(row, i));
      }
      if (bytes <= input_.record_bytes_max) continue;
      return Error(ErrorCode::resource_limit, "the row is too large")
          .with("limit", input_.record_bytes_max)
          .with("remedy", "raise <memory>, or leave a column out with <skip_column>"_refs);
    }
    return true;
  }

  /// SQLite stores whatever bytes a program calls text.
  Status transcode(ValueRow& row, std::size_t column) {
    const std::string& given = input_.options.csv.encoding;
    const std::string bytes = *row.values[column].as<std::string>();
    if (!given.empty()) {
      Result<std::string> text = text_in_utf8(bytes, given);
      if (!text && text.error().code() != ErrorCode::parse_error) return text.error();
      if (text && base::utf8_end(*text) == text->size()) {
        row.values[column] = *std::move(text);
        return Unit{};
      }
    }
    Error error = Error(ErrorCode::parse_error, "the text is not UTF-8")
                      .with("field", table_.columns[column].name)
                      .with("value", excerpt_of(bytes))
                      .with("remedy", "give its encoding, as in <encoding windows-1252>"_refs);
    if (!names_utf8(given)) return error;
    row.values[column] = Value();
    row.fault = located(error);
    return Unit{};
  }

  Database& database_;
  Statement statement_;
  const DeclaredTable& table_;
  const Input& input_;
  std::uint64_t line_ = 0;
};

class DatabaseTables final : public TableSet {
 public:
  DatabaseTables(std::unique_ptr<Database> database, std::vector<DeclaredTable> tables, Input input,
                 std::function<Status()> check_unchanged, load::Warnings& warnings)
      : database_(std::move(database)),
        tables_(std::move(tables)),
        input_(std::move(input)),
        check_unchanged_(std::move(check_unchanged)),
        warnings_(warnings) {
    for (const DeclaredTable& table : tables_) infos_.push_back(table.info);
  }

  const std::vector<TableInfo>& tables() const override { return infos_; }

  Result<std::unique_ptr<TableSource>> open(std::size_t index) override {
    const DeclaredTable& table = tables_[index];
    for (const load::Warning& omission : table.omissions) warnings_.add(omission);
    std::vector<ColumnType> types;
    for (const DeclaredColumn& column : table.columns)
      types.emplace_back(column, input_.options.values);
    BRAID_ASSIGN(const auto survey, scan(table));
    for (ValueRow row;;) {
      BRAID_ASSIGN(const bool has_row, next_row(*survey, row));
      if (!has_row) break;
      for (std::size_t i = 0; i < types.size(); ++i) types[i].add(row.values[i], row.line);
    }
    Columns columns;
    for (ColumnType& type : types) columns.push_back(type.settle(warnings_));
    BRAID_ASSIGN(const auto rows, scan(table));
    return source_of_rows(input_, std::move(columns),
                          [this, rows, types](ValueRow& row) mutable -> Result<bool> {
                            BRAID_ASSIGN(const bool has_row, next_row(*rows, row));
                            for (std::size_t i = 0; i < row.values.size(); ++i)
                              types[i].decode(row.values[i]);
                            return has_row;
                          });
  }

 private:
  Result<std::shared_ptr<TableScan>> scan(const DeclaredTable& table) {
    const UnusedColumns unused(input_.options);
    std::string sql;
    for (const DeclaredColumn& column : table.columns) {
      sql += sql.empty() ? "SELECT " : ", ";
      sql += unused.contains(column.name) ? "NULL" : base::in_quotes(column.name, '"');
    }
    sql += " FROM " + base::in_quotes(table.info.name, '"') + " NOT INDEXED";
    BRAID_ASSIGN(Statement statement, database_->prepare(sql));
    return std::make_shared<TableScan>(*database_, std::move(statement), table, input_);
  }

  Result<bool> next_row(TableScan& rows, ValueRow& row) const {
    Result<bool> has_row = rows.next(row);
    if (!has_row || !*has_row) BRAID_TRY(check_unchanged_());
    return has_row;
  }

  std::unique_ptr<Database> database_;
  std::vector<DeclaredTable> tables_;
  std::vector<TableInfo> infos_;
  Input input_;
  std::function<Status()> check_unchanged_;
  load::Warnings& warnings_;
};

/// The header has a change counter, which a checkpoint of a write-ahead log may leave as it is.
Result<std::string> file_version(const std::string& path) {
  BRAID_ASSIGN(const env::FileHandle file, env::FileHandle::open(path));
  BRAID_ASSIGN(const std::uint64_t modified, file.modified_ns());
  BRAID_ASSIGN(const std::string header, file.read_at(0, kHeaderBytes));
  return header + std::to_string(modified);
}

/// The reader takes no lock, so it must notice a writer afterwards.
Result<std::function<Status()>> change_detector(env::FileSystem& files, const std::string& path) {
  BRAID_ASSIGN(const std::string first, file_version(files.system_path(path)));
  return [&files, path, first]() -> Status {
    BRAID_ASSIGN(const std::string now, file_version(files.system_path(path)));
    if (now == first) return check_journals(files, path);
    return Error(ErrorCode::bad_request, "the SQLite database changed while it was read")
        .with("remedy", "load a copy made with: sqlite3 FILE \"VACUUM INTO 'copy.db'\"");
  };
}

}  // namespace
}  // namespace sqlite

Result<std::unique_ptr<TableSet>> open_sqlite(env::Env& env, Input input,
                                              load::Warnings& warnings) {
  // An upload has no path, or that of a temporary file without a name.
  const bool is_in_place = !input.path.empty() && env.files.canonical(input.path);
  std::function<Status()> check_unchanged = []() -> Status { return Unit{}; };
  if (is_in_place) {
    BRAID_ASSIGN(check_unchanged, sqlite::change_detector(env.files, input.path));
  }
  BRAID_ASSIGN(env::FileHandle file, seekable_file(env, input));
  BRAID_ASSIGN(const std::string header, file.read_at(0, sqlite::kHeaderBytes));
  if (header.size() < sqlite::kHeaderBytes || !header.starts_with(sqlite::kMagic))
    return sqlite::damaged_database("it is truncated, encrypted or of another format");
  const bool may_lack_wal = !is_in_place && header[sqlite::kReadVersionOffset] == 2;
  const std::string wal_note =
      "the database is in WAL mode, and only its main file was sent; changes that were still in a "
      "-wal file are missing, unless you send a copy made with VACUUM INTO";
  if (may_lack_wal) warnings.add({"sqlite_wal", wal_note, input.name});
  BRAID_ASSIGN(auto database, sqlite::Database::open(std::move(file), input.record_bytes_max));
  BRAID_ASSIGN(auto tables, sqlite::read_catalog(*database, input, warnings));
  if (tables.empty() && may_lack_wal)
    return Error(ErrorCode::parse_error, "the file has no tables: " + wal_note);
  return std::make_unique<sqlite::DatabaseTables>(std::move(database), std::move(tables),
                                                  std::move(input), std::move(check_unchanged),
                                                  warnings);
}

}  // namespace braid::tabular
