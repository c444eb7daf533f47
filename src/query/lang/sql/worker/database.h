// SPDX-License-Identifier: Apache-2.0
// The worker's DuckDB instance. It holds only views of Braid's tables, and has no function that
// reaches files, extensions or settings.
// Threads: one.
#pragma once

#include <optional>

#include "query/lang/sql/worker/scan.h"

namespace braid::sql {

class Database {
 public:
  Database(db::shared_ptr<ScanSource> source, std::size_t threads);

  db::Connection& connection() { return connection_; }
  const std::vector<TableShape>& tables() const { return source_->tables; }
  std::optional<std::size_t> find_table(std::string_view name) const;
  /// For far times, a DateTime is a TIMESTAMP_MS, which holds them all but does not mix with
  /// TIMESTAMPTZ.
  void define_tables(const Value::List& definitions, bool for_far_times);
  void begin_statement(bool writes) { source_->is_for_write = writes; }
  /// The value of a constant expression as a type, which is given by its name.
  db::Value evaluate(const std::string& expression, const std::string& type);
  /// Whether each row gets its own value. Throws if the expression cannot be a column's default.
  bool is_volatile_default(const db::ParsedExpression& expression);

 private:
  db::unique_ptr<db::MaterializedQueryResult> run(const std::string& text);

  db::shared_ptr<ScanSource> source_;
  db::DuckDB instance_;
  db::Connection connection_;
  Value::List definitions_;
  bool for_far_times_ = false;
};

}  // namespace braid::sql
