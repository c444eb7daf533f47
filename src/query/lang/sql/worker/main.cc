// SPDX-License-Identifier: Apache-2.0
// The program braid-sql: answers the requests of its parent process, one statement at a time.
#include <duckdb/parser/parser.hpp>
#include <duckdb/parser/statement/explain_statement.hpp>

#include "base/env/confined_process.h"
#include "query/lang/sql/worker/change_plan.h"

namespace braid::sql {
namespace {

ErrorCode code_of(db::ExceptionType type) {
  using enum db::ExceptionType;
  switch (type) {
    case PARSER:
    case SYNTAX: return ErrorCode::parse_error;
    case CATALOG: return ErrorCode::not_found;
    case BINDER:
    case CONVERSION:
    case MISMATCH_TYPE:
    case OUT_OF_RANGE: return ErrorCode::type_error;
    case PERMISSION:
    case NOT_IMPLEMENTED: return ErrorCode::unsupported;
    case OUT_OF_MEMORY: return ErrorCode::resource_limit;
    case INTERNAL:
    case FATAL: return ErrorCode::internal;
    default: return ErrorCode::bad_request;
  }
}

Message describe_error(const db::ErrorData& error) {
  const std::string& text = error.RawMessage();
  const std::size_t end = std::min(text.find("\n\nLINE "), text.find("\n\nStack Trace"));
  Message reply = make_fields({{"error", Blob{text.substr(0, end)}},
                               {"code", static_cast<std::uint64_t>(code_of(error.Type()))}});
  if (const auto found = error.ExtraInfo().find("position"); found != error.ExtraInfo().end())
    set_field(reply, "position", std::uint64_t{std::stoull(found->second)});
  if (error.ExtraInfo().contains(kFarTime)) set_field(reply, kFarTime, true);
  return reply;
}

db::unique_ptr<db::SQLStatement> parse_statement(const std::string& text) {
  db::Parser parser;
  parser.ParseQuery(text);
  if (parser.statements.size() != 1)
    throw db::ParserException("expected exactly one SQL statement");
  return std::move(parser.statements[0]);
}

void check_query(const db::SQLStatement& statement) {
  const bool explains = statement.type == db::StatementType::EXPLAIN_STATEMENT;
  const auto type = explains ? statement.Cast<db::ExplainStatement>().stmt->type : statement.type;
  if (type == db::StatementType::SELECT_STATEMENT) return;
  if (explains) refuse_feature("EXPLAIN of anything but a query");
  if (type == db::StatementType::MULTI_STATEMENT) refuse_feature("PIVOT without an IN list");
  refuse_feature("a statement of the kind " + db::StatementTypeToString(type));
}

class Session {
 public:
  explicit Session(Database& database) : database_(database) {}

  std::string answer(const Message& request) {
    try {
      const Message reply = field(request, "do") == "next" ? next_rows() : start(request);
      if (!columnar::check_fields(reply))
        refuse_feature("so deeply nested a value (cast it to JSON)");
      return encode(reply);
    } catch (const std::exception& thrown) {
      result_.reset();
      return encode(describe_error(db::ErrorData(thrown)));
    }
  }

 private:
  Message start(const Message& request) {
    Message reply = attempt(request, false, false);
    const bool has_met_far_time = field<bool>(reply, kFarTime);
    if (has_met_far_time) reply = attempt(request, true, false);
    if (field<std::uint64_t>(reply, "code") != static_cast<std::uint64_t>(ErrorCode::type_error) ||
        !parameters_->has_time_with_text())
      return reply;
    // The statement may use a time as the text that a string column stores for it.
    Message second = attempt(request, has_met_far_time, true);
    return columnar::find_field(second, "error") == nullptr ? second : reply;
  }

  Message attempt(const Message& request, bool has_met_far_time, bool times_are_text) {
    result_.reset();
    first_chunk_.reset();
    const std::string& mode = field(request, "do");
    auto statement = parse_statement(field(request, "text"));
    const auto names = statement->named_param_map;
    Value::List parameters;
    for (const auto& each : names) parameters.emplace_back(each.first);
    if (mode == "parse")
      return make_fields({{"table", target_of(*statement)}, {"parameters", parameters}});
    StatementParameters& given =
        parameters_.emplace(field<Message>(request, "parameters"), times_are_text);
    database_.define_tables(field<Value::List>(request, "tables"),
                            has_met_far_time || given.has_far_time());
    database_.begin_statement(mode == "write");
    if (mode == "write" && target_of(*statement).empty()) {
      plan_ = plan_table_change(database_, *statement);
      plan_.is_for_user_table = true;
    } else if (mode == "write") {
      plan_ = plan_row_change(database_, *statement, given);
    } else {
      check_query(*statement);
      if ((mode == "explain" || mode == "profile") &&
          statement->type == db::StatementType::SELECT_STATEMENT) {
        statement = db::make_uniq<db::ExplainStatement>(
            std::move(statement), mode == "explain" ? db::ExplainType::EXPLAIN_STANDARD
                                                    : db::ExplainType::EXPLAIN_ANALYZE);
      }
      plan_ = {make_fields({{"is_plan", statement->type == db::StatementType::EXPLAIN_STATEMENT},
                            {"parameters", parameters}}),
               std::move(statement)};
    }
    if (!plan_.query) return plan_.header;
    plan_.query->named_param_map = names;
    plan_.query->query = field(request, "text");
    if (mode != "describe") return execute(given);
    const auto prepared = database_.connection().Prepare(std::move(plan_.query));
    if (prepared->HasError()) return describe_error(prepared->GetErrorObject());
    return header_with(prepared->GetNames(), prepared->GetTypes());
  }

  Message execute(StatementParameters& parameters) {
    parameters.adapt_to_uses(*plan_.query);
    db::case_insensitive_map_t<db::BoundParameterData> values;
    for (const auto& [name, index] : plan_.query->named_param_map) {
      if (!parameters.has(name)) return make_fields({{"missing_parameter", name}});
      values.emplace(
          name, db::BoundParameterData(parameters.value_of(name, plan_.query->query, plan_.types)));
    }
    const auto pending = database_.connection().PendingQuery(std::move(plan_.query), values, true);
    if (pending->HasError()) return describe_error(pending->GetErrorObject());
    if (!plan_.types.empty() && plan_.types.size() != pending->types.size())
      throw db::BinderException("the number of values differs from the number of columns");
    result_ = pending->Execute();
    // A failure in the first rows must come while start() can still make another attempt.
    if (parameters.has_time_with_text() && !result_->HasError()) first_chunk_ = result_->Fetch();
    if (result_->HasError()) return describe_error(result_->GetErrorObject());
    return header_with(result_->names, result_->types);
  }

  Message header_with(db::vector<std::string> names, const db::vector<db::LogicalType>& types) {
    db::QueryResult::DeduplicateColumns(names);
    Value::List columns;
    for (std::size_t i = 0; i < names.size(); ++i) {
      const std::string type = types[i].ToString();
      if (plan_.is_for_user_table && plan_.types.empty()) {
        check_column_type(types[i]);
        // A stored type that cannot be parsed again would make the whole catalog unreadable.
        db::TransformStringToLogicalType(type);
      }
      Message column = describe_result(types[i]);
      set_field(column, "name", names[i]);
      set_field(column, "type", type);
      columns.emplace_back(std::move(column));
    }
    set_field(plan_.header, "columns", std::move(columns));
    return plan_.header;
  }

  db::Value cast(const db::Value& value, const db::LogicalType& type) {
    parameters_->check_assigned(value, type);
    db::Value converted;
    std::string cause;
    if (value.TryCastAs(*database_.connection().context, type, converted, &cause)) return converted;
    throw db::BinderException(cause);
  }

  /// The values of some rows, one row after another; none at the end.
  Message next_rows() {
    if (!result_) return {};
    const auto chunk = first_chunk_ ? *std::move(first_chunk_) : result_->Fetch();
    first_chunk_.reset();
    if (result_->HasError()) return describe_error(result_->GetErrorObject());
    Value::List values;
    for (db::idx_t row = 0; chunk && row < chunk->size(); ++row) {
      for (db::idx_t column = 0; column < chunk->ColumnCount(); ++column) {
        db::Value value = chunk->GetValue(column, row);
        if (!plan_.types.empty()) value = cast(value, plan_.types[column]);
        values.push_back(plan_.is_for_user_table ? to_stored(value) : to_result(value));
      }
    }
    if (values.empty()) result_.reset();
    Message reply;
    set_field(reply, "values", std::move(values));
    if (plan_.is_for_user_table || columnar::check_fields(reply)) return reply;
    auto parts = flatten(reply.values.front());
    if (!parts) refuse_feature("so deeply nested a value");
    return make_fields({{"flat_values", *std::move(parts)}});
  }

  Database& database_;
  std::optional<StatementParameters> parameters_;
  ChangePlan plan_;
  db::unique_ptr<db::QueryResult> result_;
  /// Fetched but not sent; null if the result has no rows.
  std::optional<db::unique_ptr<db::DataChunk>> first_chunk_;
};

int serve_parent() {
  const auto channels = env::inherited_channels();
  if (channels.size() <= kFixedChannels) return 2;
  const auto shared = db::make_shared_ptr<ScanSource>();
  {
    ScanSource& source = *shared;
    const env::Lock lock(source.mutex);
    source.shared_channel = channels[1].get();
    for (std::size_t i = kFixedChannels; i < channels.size(); ++i)
      source.free_channels.push_back(channels[i].get());
  }
  Database database(shared, channels.size() - kFixedChannels);
  Session session(database);
  env::Channel& control = *channels.front();
  if (!env::confine_this_process(control)) return 1;
  while (const auto bytes = control.receive()) {
    const auto request = decode(*bytes);
    if (!request) return 1;
    control.write(session.answer(*request));
    if (!control.send()) break;
  }
  return 0;
}

}  // namespace
}  // namespace braid::sql

int main() { return braid::sql::serve_parent(); }
