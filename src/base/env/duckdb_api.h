// SPDX-License-Identifier: Apache-2.0
// DuckDB's C API, loaded on first use. Without BRAID_DUCKDB this header declares nothing.
// Threads: any.
#pragma once
#ifdef BRAID_DUCKDB

#include <memory>
#include <type_traits>

#include <duckdb.h>

#include "braid/result.h"

namespace braid::env::duckdb {

// clang-format off
#define BRAID_DUCKDB_FUNCTIONS(X) \
  X(bind_add_result_column) X(bind_get_extra_info) X(close) X(column_count) \
  X(column_logical_type) X(connect) X(create_config) X(create_list_type) X(create_logical_type) \
  X(create_table_function) X(data_chunk_get_size) X(data_chunk_get_vector) X(data_chunk_set_size) \
  X(decimal_internal_type) X(decimal_scale) X(decimal_width) X(destroy_config) \
  X(destroy_data_chunk) X(destroy_logical_type) X(destroy_prepare) X(destroy_result) \
  X(destroy_table_function) X(disconnect) X(execute_prepared_streaming) X(fetch_chunk) \
  X(function_get_extra_info) X(function_set_error) X(get_type_id) X(list_type_child_type) \
  X(list_vector_get_child) X(list_vector_get_size) X(list_vector_reserve) X(list_vector_set_size) \
  X(logical_type_get_alias)  X(open_ext) X(prepare) X(prepare_error) \
  X(query) X(register_table_function) X(result_error) X(set_config) X(string_t_data) \
  X(string_t_length) X(struct_type_child_count) X(struct_type_child_name) \
  X(struct_type_child_type) X(struct_vector_get_child) X(table_function_set_bind) \
  X(table_function_set_extra_info) X(table_function_set_function) X(table_function_set_init) \
  X(table_function_set_name) X(validity_row_is_valid) X(validity_set_row_invalid) \
  X(vector_assign_string_element_len) X(vector_ensure_validity_writable) X(vector_get_data) \
  X(vector_get_validity) X(vector_size)
// clang-format on

/// The functions, without the prefix `duckdb_`.
struct Api {
// NOLINTNEXTLINE(bugprone-macro-parentheses): the argument is a member's name
#define BRAID_DUCKDB_MEMBER(name) decltype(&duckdb_##name) name = nullptr;
  BRAID_DUCKDB_FUNCTIONS(BRAID_DUCKDB_MEMBER)
#undef BRAID_DUCKDB_MEMBER
  /// duckdb_free.
  void (*release)(void*) = nullptr;
};

/// The library stays loaded. Errors: `unsupported`.
Status load();
/// Requires: load() succeeded.
const Api& api();

template <class Handle, auto Destroy>
struct Deleter {
  void operator()(Handle handle) const { (api().*Destroy)(&handle); }
};
template <class Handle, auto Destroy>
using Owned = std::unique_ptr<std::remove_pointer_t<Handle>, Deleter<Handle, Destroy>>;

using DataChunk = Owned<duckdb_data_chunk, &Api::destroy_data_chunk>;
using LogicalType = Owned<duckdb_logical_type, &Api::destroy_logical_type>;
using TableFunction = Owned<duckdb_table_function, &Api::destroy_table_function>;

}  // namespace braid::env::duckdb
#endif
