// SPDX-License-Identifier: Apache-2.0
#include "query/lang/sql/worker/database.h"

#include <algorithm>

#include <duckdb/catalog/catalog_entry/scalar_function_catalog_entry.hpp>
#include <duckdb/catalog/catalog_entry/table_function_catalog_entry.hpp>
#include <duckdb/parser/parsed_data/create_table_function_info.hpp>
#include <duckdb/planner/binder.hpp>
#include <duckdb/planner/expression_binder/constant_binder.hpp>

#include "base/util/ascii.h"
#include "query/lang/sql/worker/enum_words.h"
#include "query/lang/sql/worker/stored_time.h"

namespace braid::sql {
namespace {

// The duckdb_ and pragma_ functions serve information_schema, SHOW and DESCRIBE.
constexpr std::string_view kAllowedTableFunctions[] = {"duckdb_columns",
                                                       "duckdb_constraints",
                                                       "duckdb_databases",
                                                       "duckdb_indexes",
                                                       "duckdb_schemas",
                                                       "duckdb_tables",
                                                       "duckdb_types",
                                                       "duckdb_views",
                                                       "generate_series",
                                                       "json_each",
                                                       "json_tree",
                                                       "pg_timezone_names",
                                                       "pragma_show",
                                                       "pragma_table_info",
                                                       "range",
                                                       "repeat",
                                                       "unnest"};
constexpr const char* kDeniedScalarFunctions[] = {"current_setting", "getvariable",
                                                  "json_serialize_plan", "write_log"};

db::DuckDB open_instance(std::size_t threads) {
  db::DBConfig config;
  for (const char* const name :
       {"autoinstall_known_extensions", "autoload_known_extensions", "allow_community_extensions",
        "allow_persistent_secrets", "enable_external_access"})
    config.SetOptionByName(name, db::Value::BOOLEAN(false));
  config.options.use_temporary_directory = false;
  config.options.maximum_threads = threads;
  return db::DuckDB(nullptr, &config);
}

[[noreturn]] void deny_function(const std::string& name) {
  throw db::PermissionException(
      "the function " + name + " is not available: SQL cannot reach files, extensions or settings");
}

void restrict_functions(db::ClientContext& context) {
  db::Catalog& catalog = db::Catalog::GetSystemCatalog(context);
  catalog.GetSchema(context, DEFAULT_SCHEMA)
      .Scan(db::CatalogType::TABLE_FUNCTION_ENTRY, [](db::CatalogEntry& entry) {
        if (entry.type != db::CatalogType::TABLE_FUNCTION_ENTRY ||
            std::ranges::count(kAllowedTableFunctions, entry.name) != 0)
          return;
        for (auto& function : entry.Cast<db::TableFunctionCatalogEntry>().functions.functions) {
          function.name = entry.name;
          function.init_global = [](auto&, auto&) -> db::unique_ptr<db::GlobalTableFunctionState> {
            throw db::PermissionException("DuckDB's internal tables are not available");
          };
          // Listing the tables binds every built-in view, so these fail only when they are read.
          if (entry.name.starts_with("duckdb_") || entry.name.starts_with("pragma_")) continue;
          function.bind_replace = nullptr;
          function.bind_operator = nullptr;
          function.bind = [](auto&, auto& input, auto&, auto&) -> db::unique_ptr<db::FunctionData> {
            deny_function(input.table_function.name);
          };
        }
      });
  for (const char* const name : kDeniedScalarFunctions) {
    auto& entry = catalog.GetEntry<db::ScalarFunctionCatalogEntry>(context, DEFAULT_SCHEMA, name);
    for (auto& function : entry.functions.functions) {
      function.bind = [](auto&, auto& called, auto&) -> db::unique_ptr<db::FunctionData> {
        deny_function(called.name);
      };
    }
  }
}

}  // namespace

Database::Database(db::shared_ptr<ScanSource> source, std::size_t threads)
    : source_(std::move(source)), instance_(open_instance(threads)), connection_(instance_) {
  db::ClientContext& context = *connection_.context;
  context.RunFunctionInTransaction([&] {
    restrict_functions(context);
    register_timestamp_casts(context);
    register_stored_time_rule(context);
    register_enum_rule(context);
    db::CreateTableFunctionInfo scan(scan_function(source_));
    db::Catalog::GetSystemCatalog(context).CreateTableFunction(context, scan);
  });
  db::DBConfig::GetConfig(context).replacement_scans.clear();
  run("SET disabled_filesystems = 'LocalFileSystem'");
  run("SET lock_configuration = true");
}

db::unique_ptr<db::MaterializedQueryResult> Database::run(const std::string& text) {
  auto result = connection_.Query(text);
  if (result->HasError()) result->ThrowError();
  return result;
}

db::Value Database::evaluate(const std::string& expression, const std::string& type) {
  // Unlike Query(), Prepare() takes only one statement.
  const auto prepared = connection_.Prepare("SELECT CAST((" + expression + ") AS " + type + ")");
  if (prepared->HasError()) throw db::BinderException(prepared->GetErrorObject().RawMessage());
  db::vector<db::Value> no_parameters;
  const auto result = prepared->Execute(no_parameters, false);
  if (result->HasError()) throw db::BinderException(result->GetErrorObject().RawMessage());
  return result->Cast<db::MaterializedQueryResult>().GetValue(0, 0);
}

bool Database::is_volatile_default(const db::ParsedExpression& expression) {
  db::ClientContext& context = *connection_.context;
  bool is_volatile = false;
  context.RunFunctionInTransaction([&] {
    const auto scope = db::Binder::CreateBinder(context);
    auto copy = expression.Copy();
    is_volatile = db::ConstantBinder(*scope, context, "DEFAULT").Bind(copy)->IsVolatile();
  });
  return is_volatile;
}

std::optional<std::size_t> Database::find_table(std::string_view name) const {
  for (std::size_t i = 0; i < tables().size(); ++i) {
    if (base::same_name(tables()[i].name, name)) return i;
  }
  return std::nullopt;
}

void Database::define_tables(const Value::List& definitions, bool for_far_times) {
  if (definitions == definitions_ && for_far_times == for_far_times_) return;
  for_far_times_ = for_far_times;
  const auto name_of = [](const TableShape& table) {
    return db::KeywordHelper::WriteQuoted(table.name, '"');
  };
  definitions_ = {Value()};  // matches nothing if this function fails
  for (const TableShape& table : tables()) run("DROP VIEW IF EXISTS " + name_of(table));
  source_->tables.clear();
  db::ClientContext& context = *connection_.context;
  for (const Value& each : definitions) {
    const auto& definition = value_as<Message>(each);
    TableShape& table = source_->tables.emplace_back();
    table.name = field(definition, "name");
    table.insert_columns = field<std::uint64_t>(definition, "insert_columns");
    table.is_of_graph = field<bool>(definition, "is_of_graph");
    table.is_schemaless = field<bool>(definition, "is_schemaless");
    for (const Value& of_column : field<Value::List>(definition, "words")) {
      db::vector<std::string>& words = table.words.emplace_back();
      for (const Value& word : value_as<Value::List>(of_column))
        words.push_back(value_as<std::string>(word));
    }
    context.RunFunctionInTransaction([&] {
      for (const Value& value : field<Value::List>(definition, "columns")) {
        const auto& column = value_as<Message>(value);
        table.columns.push_back(field(column, "name"));
        table.defaults.push_back(field(column, "default"));
        std::string type = field(column, "type");
        if (for_far_times && table.is_of_graph)
          type = db::StringUtil::Replace(type, "TIMESTAMP", "TIMESTAMP_MS");
        table.types.push_back(db::TransformStringToLogicalType(type, context));
      }
    });
    run("CREATE VIEW " + name_of(table) + " AS FROM braid_scan(" +
        std::to_string(tables().size() - 1) + ", false)");
  }
  definitions_ = definitions;
}

}  // namespace braid::sql
