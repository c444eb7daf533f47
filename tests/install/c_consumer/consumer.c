// SPDX-License-Identifier: Apache-2.0
// Creates a graph with the installed C library, and runs SQL, which starts braid-sql.
#include <braid/braid_c.h>
#include <stdio.h>

// NOLINTBEGIN(modernize-use-nullptr): this is C
int main(int argc, char** argv) {
  if (argc != 2) return 2;
  braid_graph* graph = NULL;
  braid_result* result = NULL;
  int64_t product = 0;
  braid_options* sql = braid_options_new();
  braid_error* error = braid_options_set(sql, "lang", "sql");
  if (!error) error = braid_init(argv[1], "node Item { size: I64 @key }", NULL, &graph);
  if (!error) error = braid_query(graph, "SELECT 6 * 7", NULL, sql, &result);
  if (!error) error = braid_result_int64(result, 0, 0, &product);
  if (error) puts(braid_error_message(error));
  braid_error_free(error);
  braid_result_free(result);
  braid_options_free(sql);
  braid_error_free(braid_close(graph));
  return product == 42 ? 0 : 1;
}
// NOLINTEND(modernize-use-nullptr)
