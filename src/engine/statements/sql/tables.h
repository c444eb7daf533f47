// SPDX-License-Identifier: Apache-2.0
// The tables that a SQL statement sees: the graph's types, and the user tables of one actor.
// Threads: values.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/util/ascii.h"
#include "engine/statements/label_table.h"
#include "query/lang/sql/protocol.h"
#include "storage/schema/schema.h"
#include "txn/commit/domain.h"

namespace braid::engine::sql {

using braid::sql::field;
using braid::sql::field_value;
using braid::sql::make_fields;
using braid::sql::Message;
using braid::sql::value_as;
using Row = std::vector<Value>;

struct Column {
  enum class Role : std::uint8_t { kValue, kId, kSource, kTarget, kMember };
  std::string name;
  /// As SQL writes it.
  std::string type;
  Role role = Role::kValue;
  /// The position of the property, or of the value in a stored row of a user table. That of a
  /// kMember is in LabelTable::columns.
  std::uint64_t slot = 0;
  // Of a user table.
  bool is_required = false;
  std::string default_expression = {};
  /// The value in rows that were stored before the column was added.
  Value initial = {};
};

struct Table {
  std::string name;
  std::vector<Column> columns = {};
  /// Null for a user table.
  const schema::RecordType* type = nullptr;
  bool is_edge = false;
  // Of a user table (docs/formats/sql.md).
  std::uint64_t number = 0;
  /// The slots of the primary key.
  std::vector<std::uint64_t> key = {};
  std::uint64_t slots = 0;
  std::uint64_t rows_inserted = 0;
  /// Set if it has only the rows with one label or edge type.
  std::optional<LabelTable> label = {};

  std::string definition_key() const;
  std::string encode_definition() const;
  std::string row_prefix() const;
  std::string row_key(Row key_values) const;
  /// By slot.
  Result<Row> decode_row(std::string_view stored) const;
};

/// A table or column, or null.
template <class All>
auto find_named(All& all, std::string_view name) -> decltype(all.data()) {
  for (auto& each : all) {
    if (base::same_name(each.name, name)) return &each;
  }
  return nullptr;
}

std::vector<Table> graph_tables(const schema::Schema& schema);
Status add_user_tables(const commit::DomainView& view, std::string_view scope,
                       std::vector<Table>& tables);
/// Adds the labels and edge types of a schemaless graph that a query may name as tables.
Status add_label_tables(const runtime::Source& source, std::string_view query,
                        const table::MayGoOn& may_go_on, std::vector<Table>& tables);
/// For the worker.
Value::List describe_tables(const std::vector<Table>& tables);

}  // namespace braid::engine::sql
