// SPDX-License-Identifier: Apache-2.0
// The statements that change user tables: their definitions and their rows.
#include <algorithm>

#include "base/util/ascii.h"
#include "base/util/references.h"
#include "engine/statements/sql/changes.h"

namespace braid::engine::sql {
namespace {

constexpr std::size_t kUserTablesMax = 1'000;
constexpr std::size_t kUserColumnsMax = 1'000;

Error catalog_limit(const std::string& message, const char* resource, std::uint64_t limit) {
  return Error(ErrorCode::resource_limit, message).with("resource", resource).with("limit", limit);
}

class UserChange {
 public:
  explicit UserChange(StatementRun& run)
      : run_(run),
        sources_(run.sources()),
        header_(run.header()),
        action_(field(header_, "action")),
        on_conflict_(field(header_, "on_conflict")) {}

  Result<domain::SqlChange> compute() {
    BRAID_ASSIGN(change_.revision, domain::sql_revision(sources_.user_data, sources_.scope));
    const std::string& name = field(header_, "table");
    const Table* const existing = find_named(sources_.tables, name);
    if (field<bool>(header_, "is_optional") && (existing != nullptr) == (action_ == "create"))
      return change_;
    if (action_ == "create" && !field<bool>(header_, "replaces"))
      BRAID_TRY(check_free(sources_.tables, name));
    if (existing != nullptr && existing->type != nullptr)
      return Error(ErrorCode::unsupported,
                   name + " is a table of the graph; change it with <@schema apply>"_refs);
    if (existing == nullptr && action_ != "create")
      return Error(ErrorCode::not_found,
                   "there is no table " + name + "; SHOW TABLES lists the tables");
    if (existing != nullptr && (action_ == "drop" || action_ == "create")) {
      change_.entries[existing->definition_key()].reset();
      change_.removed_prefix = existing->row_prefix();
      if (action_ == "drop") return change_;
    }
    if (action_ == "create") {
      BRAID_TRY(create(name));
    } else {
      table_ = *existing;
      BRAID_TRY(field_value(header_, "assigned").is_null() ? alter() : change_rows());
    }
    if (existing == nullptr || table_.encode_definition() != existing->encode_definition())
      BRAID_TRY(put(table_.definition_key(), table_.encode_definition()));
    return std::move(change_);
  }

 private:
  template <class Named>
  static Status check_free(const std::vector<Named>& taken, const std::string& name) {
    if (find_named(taken, name) == nullptr && !base::same_name(name, "@row")) return Unit{};
    return Error(ErrorCode::already_exists, "the name " + name + " is in use; choose another");
  }

  Result<Column*> column_named(const std::string& name) {
    if (Column* const found = find_named(table_.columns, name)) return found;
    return Error(ErrorCode::not_found, "the table " + table_.name + " has no column " + name);
  }

  Error null_in(const Column& column) const {
    return Error(ErrorCode::constraint_violation,
                 "the column " + column.name + " of " + table_.name + " cannot be NULL")
        .with("constraint", "not_null");
  }

  Status put(const std::string& key, std::optional<std::string> value) {
    bytes_ += key.size() + (value ? value->size() : 0);
    if (bytes_ > kTransactionBytesMax)
      return catalog_limit("the statement changes too much of a user table; split it",
                           "transaction_bytes", kTransactionBytesMax);
    change_.entries[key] = std::move(value);
    return run_.poll();
  }

  Result<std::optional<std::string>> get(const std::string& key) const {
    const auto written = change_.entries.find(key);
    if (written != change_.entries.end()) return written->second;
    return sources_.user_data.get(sources_.scope, key);
  }

  Status add_column(const Message& column) {
    BRAID_TRY(check_free(table_.columns, field(column, "name")));
    if (table_.slots == kUserColumnsMax)
      return catalog_limit("the table has too many columns", "sql_columns", kUserColumnsMax);
    table_.columns.push_back({field(column, "name"), field(column, "type"), Column::Role::kValue,
                              table_.slots++, false, field(column, "default"),
                              field_value(column, "initial")});
    return Unit{};
  }

  Status create(const std::string& name) {
    if (std::cmp_greater_equal(std::ranges::count(sources_.tables, nullptr, &Table::type),
                               kUserTablesMax))
      return catalog_limit("there are too many user tables; drop one", "sql_tables",
                           kUserTablesMax);
    table_.name = name;
    table_.number = base::ByteReader(change_.revision).varint();
    for (const char* const list : {"definitions", "columns"}) {
      for (const Value& column : field<Row>(header_, list))
        BRAID_TRY(add_column(value_as<Message>(column)));
    }
    if (table_.columns.empty()) return Error(ErrorCode::bad_request, "a table needs a column");
    for (const std::string_view list : {"required", "key"}) {
      for (const Value& each : field<Row>(header_, list)) {
        BRAID_ASSIGN(Column* const column, column_named(value_as<std::string>(each)));
        column->is_required = true;
        if (list == "key") table_.key.push_back(column->slot);
      }
    }
    BRAID_ASSIGN(std::vector<Row> rows, run_.all_rows());
    for (Row& row : rows) BRAID_TRY(store(std::move(row), {}));
    return Unit{};
  }

  Status alter() {
    const std::string& new_name = field(header_, "to");
    if (action_ == "rename") {
      if (!base::same_name(table_.name, new_name)) BRAID_TRY(check_free(sources_.tables, new_name));
      table_.name = new_name;
      return Unit{};
    }
    const Result<Column*> found = column_named(field(header_, "column"));
    if (field<bool>(header_, "is_column_optional") && found.ok() == (action_ == "add_column"))
      return Unit{};
    if (action_ == "add_column") {
      BRAID_TRY(add_column(field<Message>(header_, "definition")));
      return fill_last_column();
    }
    if (!found) return found.error();
    Column& column = **found;
    if (action_ == "set_not_null") return require(column);
    if (action_ == "rename_column") {
      if (!base::same_name(column.name, new_name)) BRAID_TRY(check_free(table_.columns, new_name));
      column.name = new_name;
    } else if (std::ranges::count(table_.key, column.slot) != 0) {
      return Error(ErrorCode::constraint_violation,
                   "the column " + column.name + " is part of the primary key");
    } else if (action_ == "drop_not_null") {
      column.is_required = false;
    } else if (table_.columns.size() == 1) {
      return Error(ErrorCode::bad_request, "the last column cannot be dropped; drop the table");
    } else {
      table_.columns.erase(table_.columns.begin() + (&column - table_.columns.data()));
    }
    return Unit{};
  }

  /// There are rows only if the column's default differs from row to row.
  Status fill_last_column() {
    BRAID_ASSIGN(std::vector<Row> computed, run_.all_rows());
    for (Row& values : computed) {
      const std::string key = id_text(values.at(0));
      BRAID_ASSIGN(const auto stored, get(key));
      if (!stored) continue;
      BRAID_ASSIGN(Row row, table_.decode_row(*stored));
      row.back() = std::move(values.at(1));
      BRAID_TRY(put_row(key, std::move(row)));
    }
    return Unit{};
  }

  Status require(Column& column) {
    column.is_required = true;
    const auto check = [&](std::string_view stored) -> Status {
      BRAID_ASSIGN(const Row row, table_.decode_row(stored));
      if (row[column.slot].is_null()) return null_in(column);
      return run_.poll();
    };
    Status checked = Unit{};
    const std::string prefix = table_.row_prefix();
    BRAID_TRY(sources_.user_data.scan(sources_.scope, {prefix},
                                      [&](std::string_view, std::string_view stored) {
                                        checked = check(stored);
                                        return checked.ok();
                                      }));
    return checked;
  }

  Status put_row(const std::string& key, Row row) {
    for (const Column& column : table_.columns) {
      if (column.is_required && row.at(column.slot).is_null()) return null_in(column);
    }
    return put(key, braid::sql::encode(make_fields({{"v", std::move(row)}})));
  }

  Row key_values(const Row& row) const {
    Row values;
    for (const std::uint64_t slot : table_.key) values.push_back(row.at(slot));
    return values;
  }

  /// `key` is where an updated row was stored, and empty for a new row.
  Status store(Row row, std::string key) {
    const bool is_new = key.empty();
    if (!table_.key.empty()) {
      const Row values = key_values(row);
      key = table_.row_key(values);
      BRAID_ASSIGN(const auto other, get(key));
      if (other)
        return Error(ErrorCode::key_conflict,
                     "the table " + table_.name + " already has a row with this primary key")
            .with("id", id_text(values));
    } else if (is_new) {
      key = table_.row_prefix();
      base::put_big_endian(key, table_.rows_inserted);
    }
    if (is_new) ++table_.rows_inserted;
    ++change_.rows;
    return put_row(key, std::move(row));
  }

  /// The first `given` of the columns are those that the statement names; the others have defaults.
  Status insert(Row row, const std::vector<Column>& columns) {
    if (on_conflict_.empty() || table_.key.empty()) return store(std::move(row), {});
    const std::string key = table_.row_key(key_values(row));
    BRAID_ASSIGN(const auto stored, get(key));
    if (!stored) return store(std::move(row), {});
    // Of two rows with one key in a statement, the first counts.
    if (on_conflict_ == "ignore" || change_.entries.contains(key)) return Unit{};
    BRAID_ASSIGN(Row replaced, table_.decode_row(*stored));
    for (std::size_t i = 0; i < field<std::uint64_t>(header_, "given"); ++i)
      replaced[columns.at(i).slot] = std::move(row[columns.at(i).slot]);
    ++change_.rows;
    return put_row(key, std::move(replaced));
  }

  // All old rows go before the first new one is stored, so that `SET id = id + 1` succeeds.
  Status change_rows() {
    const std::vector<Column> columns = assigned_columns(table_, header_);
    BRAID_ASSIGN(std::vector<Row> computed, run_.all_rows());
    std::vector<std::pair<std::string, Row>> updated;
    for (Row& values : computed) {
      Row row(table_.slots);
      const std::string key = action_ == "insert" ? "" : id_text(values[0]);
      if (!key.empty()) {
        BRAID_ASSIGN(const auto stored, get(key));
        if (!stored) continue;  // a join found the row again
        BRAID_ASSIGN(row, table_.decode_row(*stored));
        BRAID_TRY(put(key, std::nullopt));
      }
      std::size_t i = values.size() - columns.size();
      for (const Column& column : columns) row[column.slot] = std::move(values.at(i++));
      if (action_ == "insert") {
        BRAID_TRY(insert(std::move(row), columns));
      } else if (action_ == "update") {
        for (const Value& value : row) BRAID_TRY(run_.hold(bytes_of(value)));
        updated.emplace_back(key, std::move(row));
      } else {
        ++change_.rows;
      }
    }
    for (auto& [key, row] : updated) BRAID_TRY(store(std::move(row), key));
    return Unit{};
  }

  StatementRun& run_;
  const Sources& sources_;
  const Message& header_;
  const std::string& action_;
  const std::string& on_conflict_;
  Table table_;
  domain::SqlChange change_;
  std::size_t bytes_ = 0;
};

}  // namespace

Result<domain::SqlChange> change_user_tables(StatementRun& run) {
  return UserChange(run).compute();
}

}  // namespace braid::engine::sql
