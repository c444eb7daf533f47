// SPDX-License-Identifier: Apache-2.0
#include "base/env/duckdb_database.h"
#ifdef BRAID_DUCKDB

#include <utility>

#include "base/util/ascii.h"

namespace braid::env::duckdb {
namespace {

Error query_error(const char* message) {
  std::string_view text = message != nullptr ? message : "DuckDB failed without a message";
  ErrorCode code = ErrorCode::bad_request;
  if (text.find("Out of Memory Error") != std::string_view::npos) code = ErrorCode::resource_limit;
  if (text.starts_with("IO Error")) code = ErrorCode::io_error;
  text = text.substr(0, text.find('\n'));
  return {code, std::string(text)};
}

}  // namespace

Result<DataChunk> Rows::fetch() {
  DataChunk chunk(api().fetch_chunk(result_));
  if (const char* const message = api().result_error(&result_)) return query_error(message);
  return chunk;
}

Result<Database> Database::open(const Options& options) {
  BRAID_TRY(load());
  duckdb_config config = nullptr;
  if (api().create_config(&config) != DuckDBSuccess) return query_error(nullptr);
  const Owned<duckdb_config, &Api::destroy_config> config_owner(config);
  const std::string memory = std::to_string(options.memory_bytes) + "B";
  const std::vector<std::pair<const char*, const char*>> settings = {
      {"autoinstall_known_extensions", "false"},
      {"autoload_known_extensions", "false"},
      {"allow_community_extensions", "false"},
      {"enable_external_file_cache", "false"},
      {"temp_directory", ""},
      {"threads", "1"},
      {"memory_limit", memory.c_str()}};
  for (const auto& [name, value] : settings) {
    if (api().set_config(config, name, value) != DuckDBSuccess)
      return Error(ErrorCode::unsupported, std::string("DuckDB rejects the setting ") + name);
  }

  Database result;
  duckdb_database database = nullptr;
  char* message = nullptr;
  if (api().open_ext(nullptr, &database, config, &message) != DuckDBSuccess)
    return query_error(take_string(message).c_str());
  result.database_.reset(database);
  duckdb_connection opened = nullptr;
  if (api().connect(database, &opened) != DuckDBSuccess) return query_error(nullptr);
  result.connection_.reset(opened);

  std::string paths;
  for (const std::string& path : options.allowed_paths) paths += literal(path) + ",";
  BRAID_TRY(result.execute("SET allow_persistent_secrets = false; SET allowed_paths = [" + paths +
                           "]; SET enable_external_access = false; SET lock_configuration = true"));
  return result;
}

Result<std::unique_ptr<Rows>> Database::query(const std::string& sql) const {
  duckdb_prepared_statement statement = nullptr;
  const duckdb_state state = api().prepare(connection(), sql.c_str(), &statement);
  const Owned<duckdb_prepared_statement, &Api::destroy_prepare> owner(statement);
  if (state != DuckDBSuccess) return query_error(api().prepare_error(statement));
  auto rows = std::make_unique<Rows>();
  if (api().execute_prepared_streaming(statement, rows->get()) != DuckDBSuccess)
    return query_error(api().result_error(rows->get()));
  return rows;
}

Result<Database::TextRows> Database::query_text(const std::string& sql) const {
  BRAID_ASSIGN(const auto rows, query(sql));
  TextRows result;
  while (true) {
    BRAID_ASSIGN(const DataChunk chunk, rows->fetch());
    if (!chunk) return result;
    for (idx_t row = 0; row < api().data_chunk_get_size(chunk.get()); ++row) {
      auto& texts = result.emplace_back(api().column_count(rows->get()));
      for (idx_t column = 0; column < texts.size(); ++column) {
        duckdb_vector vector = api().data_chunk_get_vector(chunk.get(), column);
        if (!api().validity_row_is_valid(api().vector_get_validity(vector), row)) continue;
        auto& text = static_cast<duckdb_string_t*>(api().vector_get_data(vector))[row];
        texts[column].assign(api().string_t_data(&text), api().string_t_length(text));
      }
    }
  }
}

Status Database::execute(const std::string& sql) const {
  Rows rows;
  if (api().query(connection(), sql.c_str(), rows.get()) != DuckDBSuccess)
    return query_error(api().result_error(rows.get()));
  return Unit{};
}

std::string literal(std::string_view text) { return base::in_quotes(text, '\''); }

std::string take_string(char* text) {
  const std::unique_ptr<char, void (*)(void*)> owner(text, api().release);
  return text != nullptr ? text : "";
}

}  // namespace braid::env::duckdb
#endif
