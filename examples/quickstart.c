// SPDX-License-Identifier: Apache-2.0
// Writes on a branch in one transaction, merges it, and reads the result as Arrow.
//
//   cc quickstart.c $(pkg-config --cflags --libs braid-c) && ./a.out
#include <stdio.h>
#include <stdlib.h>

#include "braid/braid_c.h"

static void check(braid_error* error) {
  if (error == NULL) return;
  fprintf(stderr, "%s: %s\n", braid_error_code(error), braid_error_message(error));
  exit(1);
}

static void add_people(braid_graph* graph, const char* branch) {
  const char* names[] = {"Ada", "Bob"};
  const int ages[] = {36, 41};
  braid_options* options = braid_options_new();
  braid_params* params = braid_params_new();
  braid_transaction* transaction;
  check(braid_options_set(options, "branch", branch));
  check(braid_begin(graph, options, &transaction));
  for (int i = 0; i < 2; ++i) {
    check(braid_params_set_string(params, "name", names[i]));
    check(braid_params_set_int64(params, "age", ages[i]));
    check(braid_transaction_execute(transaction, "CREATE (:Person {name: $name, age: $age})",
                                    params, NULL));
  }
  check(braid_transaction_commit(transaction, NULL));
  braid_transaction_free(transaction);
  braid_params_free(params);
  braid_options_free(options);
}

static long long total_age(braid_graph* graph) {
  braid_result* result;
  struct ArrowArrayStream stream;
  check(braid_query(graph, "MATCH (p:Person) RETURN p.age", NULL, NULL, &result));
  check(braid_result_arrow(result, &stream));
  braid_result_free(result);
  long long total = 0;
  for (struct ArrowArray batch;; batch.release(&batch)) {
    if (stream.get_next(&stream, &batch) != 0) exit(1);
    if (batch.release == NULL) break;
    const struct ArrowArray* column = batch.children[0];
    const int64_t* ages = column->buffers[1];  // the schema allows no nulls
    for (int64_t row = 0; row < column->length; ++row) total += ages[column->offset + row];
  }
  stream.release(&stream);
  return total;
}

int main(void) {
  braid_graph* graph;
  check(braid_init(":memory:", "node Person { name: String @key, age: I64 }", NULL, &graph));
  check(braid_branch_create(graph, "draft", "main", NULL));
  add_people(graph, "draft");
  printf("total age before the merge: %lld\n", total_age(graph));
  check(braid_merge(graph, "draft", NULL, NULL, NULL));
  printf("total age after the merge: %lld\n", total_age(graph));
  check(braid_close(graph));
  return 0;
}
