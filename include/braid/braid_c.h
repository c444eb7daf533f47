// SPDX-License-Identifier: Apache-2.0
// The C API, for C99 and later. Link with -lbraid_c. See docs/user/interfaces/c-api.md.
//
// A function that can fail returns NULL on success, and otherwise an error that the caller frees.
// Strings are UTF-8, and arguments are copied. A returned string lives as long as its handle.
// `params`, `options` and a `braid_result**` may be NULL. Handles may be freed in any order, and
// freeing NULL does nothing.
//
// Layer: capi.
// Threads: threads may share any handle while none of them frees it or calls a `_set` function on
// it.
#pragma once

// NOLINTBEGIN(modernize-*, readability-identifier-naming, performance-enum-size): this is C
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

// The Arrow specification fixes these structures and their guards.
#ifndef ARROW_C_DATA_INTERFACE
#define ARROW_C_DATA_INTERFACE
#define ARROW_FLAG_DICTIONARY_ORDERED 1
#define ARROW_FLAG_NULLABLE 2
#define ARROW_FLAG_MAP_KEYS_SORTED 4
struct ArrowSchema {
  const char* format;
  const char* name;
  const char* metadata;
  int64_t flags;
  int64_t n_children;
  struct ArrowSchema** children;
  struct ArrowSchema* dictionary;
  void (*release)(struct ArrowSchema*);
  void* private_data;
};
struct ArrowArray {
  int64_t length;
  int64_t null_count;
  int64_t offset;
  int64_t n_buffers;
  int64_t n_children;
  const void** buffers;
  struct ArrowArray** children;
  struct ArrowArray* dictionary;
  void (*release)(struct ArrowArray*);
  void* private_data;
};
#endif

#ifndef ARROW_C_STREAM_INTERFACE
#define ARROW_C_STREAM_INTERFACE
struct ArrowArrayStream {
  int (*get_schema)(struct ArrowArrayStream*, struct ArrowSchema* out);
  int (*get_next)(struct ArrowArrayStream*, struct ArrowArray* out);
  const char* (*get_last_error)(struct ArrowArrayStream*);
  void (*release)(struct ArrowArrayStream*);
  void* private_data;
};
#endif

typedef struct braid_error braid_error;
typedef struct braid_options braid_options;
typedef struct braid_params braid_params;
typedef struct braid_cancellation braid_cancellation;
typedef struct braid_graph braid_graph;
typedef struct braid_statement braid_statement;
typedef struct braid_transaction braid_transaction;
typedef struct braid_result braid_result;

const char* braid_version(void);

// Errors

/// What the caller should do about an error (docs/user/interfaces/errors.md).
typedef enum braid_kind {
  BRAID_OK = 0,  ///< the kind of NULL
  BRAID_INVALID = 1,
  BRAID_DENIED = 2,
  BRAID_NOT_FOUND = 3,
  BRAID_CONFLICT = 4,
  BRAID_FENCED = 5,
  BRAID_UNAVAILABLE = 6,
  BRAID_EXHAUSTED = 7,
  BRAID_GONE = 8,
  BRAID_CORRUPT = 9
} braid_kind;

braid_kind braid_error_kind(const braid_error* error);
/// A stable name, such as "parse_error".
const char* braid_error_code(const braid_error* error);
const char* braid_error_message(const braid_error* error);
/// NULL if the error has no such detail.
const char* braid_error_detail(const braid_error* error, const char* name);
/// The position in the statement or schema, from 1; 0 if there is none.
uint32_t braid_error_line(const braid_error* error);
uint32_t braid_error_column(const braid_error* error);
/// The whole error, including the conflicts of a merge and the bad rows of a load.
const char* braid_error_json(const braid_error* error);
void braid_error_free(braid_error* error);

// Options and cancellation. A `_new` function returns NULL if there is no memory.

braid_options* braid_options_new(void);
/// For example ("branch", "draft"), ("lang", "sql") or ("key", "import-1").
braid_error* braid_options_set(braid_options* options, const char* name, const char* value);
/// NULL removes the cancellation.
braid_error* braid_options_set_cancellation(braid_options* options,
                                            const braid_cancellation* cancellation);
void braid_options_free(braid_options* options);

braid_cancellation* braid_cancellation_new(void);
/// Running and later calls with it fail with `cancelled`. A signal handler may call this.
void braid_cancel(const braid_cancellation* cancellation);
void braid_cancellation_free(braid_cancellation* cancellation);

// Parameters. A name has no '$'. Setting it again replaces its value.

braid_params* braid_params_new(void);
braid_error* braid_params_set_null(braid_params* params, const char* name);
braid_error* braid_params_set_bool(braid_params* params, const char* name, bool value);
braid_error* braid_params_set_int64(braid_params* params, const char* name, int64_t value);
braid_error* braid_params_set_uint64(braid_params* params, const char* name, uint64_t value);
braid_error* braid_params_set_double(braid_params* params, const char* name, double value);
braid_error* braid_params_set_string(braid_params* params, const char* name, const char* value);
braid_error* braid_params_set_blob(braid_params* params, const char* name, const void* bytes,
                                   size_t size);
braid_error* braid_params_set_vector(braid_params* params, const char* name, const float* values,
                                     size_t count);
/// These two count from 1970-01-01 UTC.
braid_error* braid_params_set_date(braid_params* params, const char* name, int32_t days);
braid_error* braid_params_set_datetime(braid_params* params, const char* name, int64_t ms);
/// Any value as extended JSON, such as [1, {"$duration": "P1M"}].
braid_error* braid_params_set_json(braid_params* params, const char* name, const char* json);
void braid_params_free(braid_params* params);

// Graphs. A location is a directory, or an s3:// or postgresql:// URL.

/// Also accepts ":memory:". `schema` is .pg text, or NULL for a schemaless graph.
braid_error* braid_init(const char* location, const char* schema, const braid_options* options,
                        braid_graph** out);
braid_error* braid_open(const char* location, const braid_options* options, braid_graph** out);
/// Rolls open transactions back, and frees the handle even if it returns an error.
braid_error* braid_close(braid_graph* graph);

/// Refuses a statement that writes.
braid_error* braid_query(braid_graph* graph, const char* text, const braid_params* params,
                         const braid_options* options, braid_result** out);
/// Runs any statement, and commits its changes.
braid_error* braid_mutate(braid_graph* graph, const char* text, const braid_params* params,
                          const braid_options* options, braid_result** out);

/// The statement keeps the options `lang` and `name`. Each run takes the others.
braid_error* braid_prepare(braid_graph* graph, const char* text, const braid_options* options,
                           braid_statement** out);
braid_error* braid_statement_query(const braid_statement* statement, const braid_params* params,
                                   const braid_options* options, braid_result** out);
braid_error* braid_statement_mutate(const braid_statement* statement, const braid_params* params,
                                    const braid_options* options, braid_result** out);
void braid_statement_free(braid_statement* statement);

/// Appends a CSV, JSON, Parquet or Arrow file. `fields` is NULL, or a JSON object with fields of
/// the route /load/file, such as {"type": "Person", "mode": "merge"}.
braid_error* braid_load_file(braid_graph* graph, const char* path, const char* fields,
                             const braid_options* options, braid_result** out);

/// `from` is a revision, or NULL for the option `branch`.
braid_error* braid_branch_create(braid_graph* graph, const char* name, const char* from,
                                 const braid_options* options);
braid_error* braid_branch_delete(braid_graph* graph, const char* name,
                                 const braid_options* options);
/// Merges into the option `branch`. `strategy` is NULL, "ours", "theirs" or "manual". Unresolved
/// conflicts are the error `merge_conflicts`.
braid_error* braid_merge(braid_graph* graph, const char* source, const char* strategy,
                         const braid_options* options, braid_result** out);

/// Runs a route of one graph in this process, such as "search" or "commands/log". `fields` is
/// NULL or a JSON object. braid_result_json() returns the response.
braid_error* braid_call(braid_graph* graph, const char* route, const char* fields,
                        const braid_options* options, braid_result** out);

// Transactions. The options apply to every statement and to the commit.

braid_error* braid_begin(braid_graph* graph, const braid_options* options, braid_transaction** out);
braid_error* braid_transaction_execute(braid_transaction* transaction, const char* text,
                                       const braid_params* params, braid_result** out);
/// Stages a domain operation, such as {"op": "kv.put", "key": "a", "value": "b"}.
braid_error* braid_transaction_stage(braid_transaction* transaction, const char* operation);
/// After `outcome_unknown`, `busy` or `unavailable`, it may be called again.
braid_error* braid_transaction_commit(braid_transaction* transaction, braid_result** out);
/// Rolls back unless the transaction has been committed.
void braid_transaction_free(braid_transaction* transaction);

// Results. Rows and columns count from 0.

size_t braid_result_row_count(const braid_result* result);
size_t braid_result_column_count(const braid_result* result);
/// NULL if there is no such column.
const char* braid_result_column_name(const braid_result* result, size_t column);
/// Starts a new stream of all rows. The stream and its arrays may outlive the result.
braid_error* braid_result_arrow(const braid_result* result, struct ArrowArrayStream* out);

/// Also true if there is no such cell.
bool braid_result_is_null(const braid_result* result, size_t row, size_t column);
/// These two fail with `type_error` unless the cell is a number that the type can hold.
braid_error* braid_result_int64(const braid_result* result, size_t row, size_t column,
                                int64_t* out);
braid_error* braid_result_double(const braid_result* result, size_t row, size_t column,
                                 double* out);
/// A string or blob as it is, a temporal value as ISO 8601, null as NULL, and anything else as
/// JSON. The text ends with a NUL. `size` may be NULL.
braid_error* braid_result_text(const braid_result* result, size_t row, size_t column,
                               const char** out, size_t* size);

/// The id of the commit that the call made, or NULL.
const char* braid_result_commit(const braid_result* result);
/// Whether an earlier call with the same key made the change.
bool braid_result_replayed(const braid_result* result);
/// Whether the write returned rows that this replay lacks. The result then has no columns.
bool braid_result_rows_unavailable(const braid_result* result);
/// The receipt of a write, or the response of a route; "" for a query. `size` may be NULL.
/// If a statement has warnings, the text is an object with the member "warnings".
const char* braid_result_json(const braid_result* result, size_t* size);
void braid_result_free(braid_result* result);

#ifdef __cplusplus
}
#endif
// NOLINTEND(modernize-*, readability-identifier-naming, performance-enum-size)
