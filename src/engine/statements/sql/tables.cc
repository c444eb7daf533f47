// SPDX-License-Identifier: Apache-2.0
#include "engine/statements/sql/tables.h"

#include <algorithm>
#include <cmath>
#include <limits>
#include <set>
#include <utility>

#include "base/util/ascii.h"
#include "query/lang/sql/statement_text.h"

namespace braid::engine::sql {
namespace {

std::string sql_type_of(const columnar::PropertyType& type) {
  constexpr const char* kByKind[] = {"",         "VARCHAR",   "BLOB",    "BOOLEAN", "INTEGER",
                                     "UINTEGER", "BIGINT",    "UBIGINT", "FLOAT",   "DOUBLE",
                                     "DATE",     "TIMESTAMP", "JSON"};
  const bool is_list = type.shape == columnar::Shape::list || type.shape == columnar::Shape::vector;
  return kByKind[static_cast<std::size_t>(type.kind)] + std::string(is_list ? "[]" : "");
}

/// The type of the key, if the key is one string or integer and can therefore stand for the id.
std::optional<std::string> simple_key_type(const schema::RecordType& node) {
  if (node.key.size() != 1) return std::nullopt;
  const columnar::ScalarKind kind = node.properties[node.key.front().property].type.kind;
  if (kind == columnar::ScalarKind::string) return "VARCHAR";
  if (!columnar::is_integer(kind)) return std::nullopt;
  return kind == columnar::ScalarKind::u64 ? "UBIGINT" : "BIGINT";
}

template <class Named>
Named with_free_name(Named item, const std::vector<Named>& taken) {
  while (find_named(taken, item.name) != nullptr) item.name.insert(item.name.begin(), '_');
  return item;
}

Table graph_table(std::string name, const schema::RecordType& type, bool is_edge) {
  Table made{std::move(name), {}, &type, is_edge};
  const auto add = [&](Column column) {
    made.columns.push_back(with_free_name(std::move(column), made.columns));
  };
  for (const schema::Property& property : type.properties)
    add({property.name, sql_type_of(property.type), Column::Role::kValue, made.columns.size()});
  if (is_edge || !simple_key_type(type)) add({"id", "VARCHAR", Column::Role::kId});
  return made;
}

Table table_of_label(const LabelTable& rows) {
  Table made{.name = rows.name, .type = rows.type, .is_edge = rows.is_edge, .label = rows};
  std::vector<Column>& all = made.columns;
  for (const LabelTable::Column& each : rows.columns) {
    const Column column{each.name.empty() ? "_" : each.name,
                        each.has_instants ? "TIMESTAMP" : sql_type_of(each.type),
                        Column::Role::kMember, all.size()};
    all.push_back(with_free_name(column, all));
  }
  all.push_back(with_free_name(Column{"id", "VARCHAR", Column::Role::kId}, all));
  if (!rows.is_edge) return made;
  all.insert(all.begin(), {with_free_name(Column{"src", "VARCHAR", Column::Role::kSource}, all),
                           with_free_name(Column{"dst", "VARCHAR", Column::Role::kTarget}, all)});
  return made;
}

Value::List describe_columns(const Table& described) {
  Value::List columns;
  for (const Column& each : described.columns) {
    columns.emplace_back(
        make_fields({{"name", each.name},
                     {"type", each.type},
                     {"slot", each.slot},
                     {"required", each.is_required},
                     {"default", each.default_expression},
                     {"initial", Blob{braid::sql::encode(make_fields({{"v", each.initial}}))}}}));
  }
  return columns;
}

/// The first columns of a type's table are its properties.
Value::List words_of_columns(const Table& described) {
  Value::List all;
  if (described.type == nullptr || described.label) return all;
  for (const schema::Property& property : described.type->properties) {
    const auto& words = property.type.enum_values;
    all.emplace_back(Value::List(words.begin(), words.end()));
  }
  return all;
}

Result<Table> decode_definition(std::string_view bytes) {
  BRAID_ASSIGN(const Message stored, braid::sql::decode(bytes));
  Table made{field(stored, "name")};
  made.number = field<std::uint64_t>(stored, "number");
  made.slots = field<std::uint64_t>(stored, "slots");
  made.rows_inserted = field<std::uint64_t>(stored, "rows_inserted");
  for (const Value& slot : field<Value::List>(stored, "key"))
    made.key.push_back(value_as<std::uint64_t>(slot));
  for (const Value& each : field<Value::List>(stored, "columns")) {
    const auto& column = value_as<Message>(each);
    BRAID_ASSIGN(const Message initial, braid::sql::decode(field<Blob>(column, "initial").bytes));
    made.columns.push_back({field(column, "name"), field(column, "type"), Column::Role::kValue,
                            field<std::uint64_t>(column, "slot"), field<bool>(column, "required"),
                            field(column, "default"), field_value(initial, "v")});
    if (made.columns.back().slot >= made.slots)
      return Error(ErrorCode::corrupt, "the definition of a user table is damaged");
  }
  return made;
}

std::string numbered_key(std::string prefix, std::uint64_t number) {
  base::put_big_endian(prefix, number);
  return prefix;
}

/// Floats that SQL finds equal get the same bits.
template <class Float>
void normalise_float(Value& value) {
  const Float* const number = value.as<Float>();
  if (number != nullptr)
    value = std::isnan(*number) ? std::numeric_limits<Float>::quiet_NaN() : *number + Float{0};
}

}  // namespace

std::string Table::definition_key() const { return numbered_key("t", number); }

std::string Table::row_prefix() const { return numbered_key("r", number); }

std::string Table::row_key(Row key_values) const {
  for (Value& value : key_values) {
    normalise_float<float>(value);
    normalise_float<double>(value);
  }
  return row_prefix() + braid::sql::encode(make_fields({{"v", std::move(key_values)}}));
}

std::string Table::encode_definition() const {
  return braid::sql::encode(make_fields({{"name", name},
                                         {"number", number},
                                         {"slots", slots},
                                         {"rows_inserted", rows_inserted},
                                         {"key", Value::List(key.begin(), key.end())},
                                         {"columns", describe_columns(*this)}}));
}

Result<Row> Table::decode_row(std::string_view stored) const {
  BRAID_ASSIGN(const Message message, braid::sql::decode(stored));
  const Row& values = field<Row>(message, "v");
  Row row(slots);
  for (const Column& column : columns)
    row[column.slot] = column.slot < values.size() ? values[column.slot] : column.initial;
  return row;
}

std::vector<Table> graph_tables(const schema::Schema& schema) {
  std::vector<Table> tables;
  for (const schema::NodeType& node : schema.node_types())
    tables.push_back(
        with_free_name(graph_table(node.is_schemaless ? "nodes" : node.name, node, false), tables));
  for (const schema::EdgeType& edge : schema.edge_types()) {
    Table made = graph_table(edge.is_schemaless ? "edges" : edge.table_name, edge, true);
    const auto prepend = [&](const char* name, const schema::NodeType& node, Column::Role role) {
      made.columns.insert(
          made.columns.begin(),
          with_free_name(Column{name, simple_key_type(node).value_or("VARCHAR"), role},
                         made.columns));
    };
    prepend("dst", schema.to_type(edge), Column::Role::kTarget);
    prepend("src", schema.from_type(edge), Column::Role::kSource);
    tables.push_back(with_free_name(std::move(made), tables));
  }
  return tables;
}

Status add_user_tables(const commit::DomainView& view, std::string_view scope,
                       std::vector<Table>& tables) {
  std::vector<std::string> definitions;
  BRAID_TRY(view.scan(scope, {"t"}, [&](std::string_view, std::string_view bytes) {
    definitions.emplace_back(bytes);
    return true;
  }));
  for (const std::string& bytes : definitions) {
    BRAID_ASSIGN(Table decoded, decode_definition(bytes));
    tables.push_back(with_free_name(std::move(decoded), tables));
  }
  return Unit{};
}

Status add_label_tables(const runtime::Source& source, std::string_view query,
                        const table::MayGoOn& may_go_on, std::vector<Table>& tables) {
  // All labels that compete for a name are added, so that each gets the same one in every query.
  const auto stem = [](const std::string& name) {
    return base::lower_case(name.substr(std::min(name.find_first_not_of('_'), name.size())));
  };
  std::set<std::string> stems;
  for (const std::string& name : braid::sql::possible_tables(query)) {
    if (find_named(tables, name) == nullptr) stems.insert(stem(name));
  }
  if (stems.empty()) return Unit{};
  const auto is_named = [&](const std::string& name) { return stems.contains(stem(name)); };
  BRAID_ASSIGN(const auto found, label_tables(source, is_named, may_go_on));
  for (const LabelTable& rows : found)
    tables.push_back(with_free_name(table_of_label(rows), tables));
  return Unit{};
}

Value::List describe_tables(const std::vector<Table>& tables) {
  Value::List all;
  for (const Table& each : tables) {
    const std::uint64_t given =
        each.columns.size() - (each.columns.back().role == Column::Role::kId ? 1U : 0U);
    all.emplace_back(
        make_fields({{"name", each.name},
                     {"insert_columns", given},
                     // The times of a label are not cut to milliseconds.
                     {"is_of_graph", each.type != nullptr && !each.label},
                     {"is_schemaless", each.type != nullptr && each.type->is_schemaless},
                     {"columns", describe_columns(each)},
                     {"words", words_of_columns(each)}}));
  }
  return all;
}

}  // namespace braid::engine::sql
