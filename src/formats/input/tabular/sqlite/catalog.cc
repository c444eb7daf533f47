// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/sqlite/catalog.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "base/util/ascii.h"
#include "base/util/utf8.h"
#include "formats/input/tabular/value_rows.h"

namespace braid::tabular::sqlite {
namespace {

using base::same_name;
using TextRow = std::vector<std::string>;

constexpr const char* kCopyRemedy = "copy the rows into a table with CREATE TABLE ... AS SELECT";

/// As in SQLite's own reading of the schema, a text ends at its first zero byte.
Result<std::vector<TextRow>> text_rows(Database& database, const std::string& sql) {
  BRAID_ASSIGN(const Statement statement, database.prepare(sql));
  std::vector<TextRow> rows;
  for (std::uint64_t bytes = 0; bytes < (std::uint64_t{16} << 20U);) {
    BRAID_ASSIGN(const bool has_row, database.step(statement));
    if (!has_row) return rows;
    TextRow& row = rows.emplace_back();
    for (int i = 0; i < sqlite3_column_count(statement.get()); ++i) {
      const unsigned char* const text = sqlite3_column_text(statement.get(), i);
      row.emplace_back(text == nullptr ? "" : reinterpret_cast<const char*>(text));
      bytes += sizeof(std::string) + row.back().size();
    }
  }
  return damaged_database("its schema has too many entries");
}

Status check_name(const std::string& name) {
  if (base::utf8_end(name) == name.size()) return Unit{};
  return Error(ErrorCode::parse_error, "the name " + quoted_names({name}) + " is not UTF-8")
      .with("remedy", "rename it with ALTER TABLE");
}

Result<DeclaredTable> read_table(Database& database, const std::string& name, const Input& input) {
  constexpr std::size_t kName = 1, kType = 2, kKeyPosition = 5, kHidden = 6;
  BRAID_TRY(check_name(name));
  DeclaredTable table{.info = {name, table_source_name(input.name, name)}};
  BRAID_ASSIGN(const auto rows,
               text_rows(database, "PRAGMA table_xinfo(" + base::in_quotes(name, '"') + ")"));
  std::map<int, std::string> key;
  for (const TextRow& row : rows) {
    BRAID_TRY(check_name(row[kName]));
    if (row[kHidden] == "2") {
      table.omissions.push_back(
          {.kind = "skipped_column",
           .message =
               std::string("the virtual generated column was left out; to load it, ") + kCopyRemedy,
           .column = row[kName]});
      continue;
    }
    table.columns.push_back({row[kName], base::lower_case(row[kType])});
    if (row[kKeyPosition] != "0") key[std::stoi(row[kKeyPosition])] = row[kName];
  }
  if (table.columns.empty()) return damaged_database("a table has no columns");
  for (const auto& [position, column] : key) table.info.primary_key.push_back(column);
  return table;
}

/// Spells the names as the table does. Returns false if it lacks one.
bool resolve_columns(const DeclaredTable& table, std::vector<std::string>& names) {
  for (std::string& name : names) {
    const auto found = std::ranges::find_if(
        table.columns, [&](const DeclaredColumn& each) { return same_name(each.name, name); });
    if (found == table.columns.end()) return false;
    name = found->name;
  }
  return true;
}

bool resolve_key(const std::vector<DeclaredTable>& tables, ForeignKey& key) {
  const auto parent = std::ranges::find_if(
      tables, [&](const DeclaredTable& each) { return same_name(each.info.name, key.table); });
  if (parent == tables.end()) return false;
  key.table = parent->info.name;
  if (key.referenced.front().empty()) key.referenced = parent->info.primary_key;
  return key.referenced.size() == key.columns.size() && resolve_columns(*parent, key.referenced);
}

Status read_foreign_keys(Database& database, const std::vector<DeclaredTable>& tables,
                         DeclaredTable& table) {
  constexpr std::size_t kPosition = 1, kParent = 2, kFrom = 3, kTo = 4;
  const std::string sql = "PRAGMA foreign_key_list(" + base::in_quotes(table.info.name, '"') + ")";
  BRAID_ASSIGN(const auto rows, text_rows(database, sql));
  std::vector<ForeignKey> keys;
  for (const TextRow& row : rows) {
    if (row[kPosition] == "0") keys.push_back({{}, row[kParent], {}});
    keys.back().columns.push_back(row[kFrom]);
    keys.back().referenced.push_back(row[kTo]);
  }
  std::ranges::reverse(keys);  // into the order of their declaration
  std::set<std::vector<TextRow>> seen;
  for (ForeignKey& key : keys) {
    if (!resolve_columns(table, key.columns) || !resolve_key(tables, key)) {
      table.omissions.push_back({.kind = "skipped_foreign_key",
                                 .message = "the foreign key to " + quoted_names({key.table}) +
                                            " was ignored, because its table or one of its columns "
                                            "is not stored in the database",
                                 .column = key.columns.front()});
    } else if (seen.insert({key.columns, TextRow{key.table}, key.referenced}).second) {
      table.info.foreign_keys.push_back(std::move(key));
    }
  }
  return Unit{};
}

/// Whether the table holds the data of a full-text or R-tree index. SQLite can tell only by
/// running the module.
bool is_shadow_table(const std::string& name, const std::set<std::string>& virtual_tables) {
  const std::size_t end = name.rfind('_');
  return end != std::string::npos &&
         virtual_tables.contains(base::lower_case(name.substr(0, end))) &&
         base::is_one_of(name.substr(end + 1),
                         {"config", "content", "data", "docsize", "idx", "segdir", "segments",
                          "stat", "node", "parent", "rowid"});
}

Result<std::vector<std::string>> stored_tables(Database& database, const Input& input,
                                               load::Warnings& warnings) {
  constexpr std::size_t kType = 0, kName = 1, kRootPage = 2;
  BRAID_ASSIGN(const auto rows,
               text_rows(database, "SELECT type, name, rootpage FROM sqlite_master"));
  const std::string& wanted = input.options.table;
  std::set<std::string> seen;
  std::set<std::string> virtual_tables;
  std::vector<std::string> stored;
  std::vector<std::string> computed;
  for (const TextRow& row : rows) {
    const bool is_view = same_name(row[kType], "view");
    const std::string key = base::lower_case(row[kName]);
    if ((!is_view && !same_name(row[kType], "table")) || key.starts_with("sqlite_")) continue;
    if (!seen.insert(key).second) return damaged_database("two tables have the same name");
    const bool is_stored = !is_view && !row[kRootPage].empty() && row[kRootPage] != "0";
    (is_stored ? stored : computed).push_back(row[kName]);
    if (!is_stored && !is_view) virtual_tables.insert(key);
    if (is_stored || wanted.empty() || key != base::lower_case(wanted)) continue;
    return Error(ErrorCode::unsupported,
                 quoted_names({row[kName]}) + " is a view or a virtual table, which is never run")
        .with("remedy", kCopyRemedy);
  }
  std::vector<std::string> ordinary;
  std::vector<std::string> shadows;
  for (std::string& name : stored) {
    const bool is_left_out = is_shadow_table(name, virtual_tables) && !same_name(name, wanted);
    (is_left_out ? shadows : ordinary).push_back(std::move(name));
  }
  if (computed.empty() || !wanted.empty()) return ordinary;
  std::string message = "views and virtual tables were left out: " + quoted_names(computed) +
                        "; to load one, " + kCopyRemedy;
  if (!shadows.empty())
    message += "; only <table> reads the shadow tables "_refs + quoted_names(shadows);
  if (ordinary.empty()) return Error(ErrorCode::unsupported, "no table is left: " + message);
  warnings.add({"skipped_table", std::move(message), input.name});
  return ordinary;
}

}  // namespace

Result<std::vector<DeclaredTable>> read_catalog(Database& database, const Input& input,
                                                load::Warnings& warnings) {
  BRAID_ASSIGN(const auto names, stored_tables(database, input, warnings));
  std::vector<DeclaredTable> tables;
  for (const std::string& name : names) {
    BRAID_ASSIGN(DeclaredTable table, read_table(database, name, input));
    tables.push_back(std::move(table));
  }
  for (DeclaredTable& table : tables) {
    BRAID_TRY(input.poll());
    BRAID_TRY(read_foreign_keys(database, tables, table));
  }
  return tables;
}

}  // namespace braid::tabular::sqlite
