// SPDX-License-Identifier: Apache-2.0
// Uses the C API from C99. It writes to the current directory, which must be empty.
#define _POSIX_C_SOURCE 200809L
#include <signal.h>
#include <sys/time.h>

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "braid/braid_c.h"

#define CHECK(condition) check(condition, #condition, __LINE__)
#define FAILS(code, call) check_code(call, code, __LINE__)
#define OK(call) FAILS("", call)
#define EQUAL(actual, expected) check(strcmp(actual, expected) == 0, actual, __LINE__)

static braid_graph* graph;
static braid_result* result;
static braid_options* options;
static braid_params* params;
static braid_cancellation* cancellation;
static const char* const kAges = "MATCH (p:Person) RETURN sum(p.age)";

static void check(bool holds, const char* text, int line) {
  if (holds) return;
  fprintf(stderr, "line %d: %s\n", line, text);
  abort();
}

static void check_code(braid_error* error, const char* code, int line) {
  check(strcmp(braid_error_code(error), code) == 0, braid_error_json(error), line);
  braid_error_free(error);
}

static braid_result** next_result(void) {
  braid_result_free(result);
  return &result;
}

static braid_options* with(const char* name, const char* value) {
  braid_options_free(options);
  options = braid_options_new();
  OK(braid_options_set(options, name, value));
  return options;
}

static const char* first_cell(void) {
  const char* text;
  OK(braid_result_text(result, 0, 0, &text, NULL));
  return text;
}

static const char* ask(const char* text, const braid_options* how) {
  OK(braid_query(graph, text, NULL, how, next_result()));
  return first_cell();
}

static void test_errors(void) {
  braid_graph* other = graph;
  FAILS("not_found", braid_open("absent", NULL, &other));
  CHECK(other == NULL);
  FAILS("locked", braid_open("g", with("wait_ms", "0"), &other));
  FAILS("bad_request", braid_open("g", NULL, NULL));
  FAILS("bad_request", braid_query(NULL, "RETURN 1", NULL, NULL, NULL));
  FAILS("bad_request", braid_query(graph, "CREATE (:Person {name: 'A'})", NULL, NULL, NULL));
  FAILS("parse_error", braid_query(graph, "RETURN '\xff'", NULL, NULL, NULL));
  FAILS("bad_request", braid_options_set(options, "timeout_ms", "-1"));
  FAILS("bad_request", braid_params_set_string(params, "s", "\xff"));
  FAILS("not_found", braid_call(graph, "absent", NULL, NULL, NULL));
  FAILS("bad_request", braid_call(graph, "search", "[]", NULL, NULL));
  braid_error* error = braid_query(graph, "RETURN\n 1 + )", NULL, NULL, NULL);
  CHECK(braid_error_kind(error) == BRAID_INVALID);
  CHECK(braid_error_line(error) == 2 && braid_error_column(error) == 6);
  FAILS("parse_error", error);
  error = braid_options_set(options, "colour", "red");
  EQUAL(braid_error_detail(error, "option"), "colour");
  FAILS("bad_request", error);
}

static void test_loads_and_languages(void) {
  FILE* file = fopen("people.csv", "w");
  CHECK(fputs("name,age\r\nAda,36\r\n", file) >= 0 && fclose(file) == 0);
  for (int run = 0; run < 2; ++run) {
    OK(braid_load_file(graph, "people.csv", "{\"type\":\"Person\"}", with("key", "load"),
                       next_result()));
    CHECK(braid_result_replayed(result) == (run == 1) && strlen(braid_result_commit(result)) == 26);
  }
  FAILS("not_found", braid_load_file(graph, "absent.csv", NULL, NULL, NULL));
  EQUAL(ask("query q() { match { $p: Person } return { $p.age } }", with("lang", "gq")), "36");
  EQUAL(ask("SELECT age FROM Person", with("lang", "sql")), "36");
  EQUAL(ask("{ personList { age } }", with("lang", "graphql")), "[{\"age\":36}]");
  EQUAL(ask("ASK { ?s ?p 'Ada' }", with("lang", "sparql")), "true");
}

static void test_values(void) {
  const float vector[] = {0.5F, 2};
  OK(braid_params_set_null(params, "a"));
  OK(braid_params_set_int64(params, "b", INT64_MIN));
  OK(braid_params_set_uint64(params, "c", UINT64_MAX));
  OK(braid_params_set_double(params, "d", 0.25));
  OK(braid_params_set_blob(params, "e", "a\0b", 3));
  OK(braid_params_set_bool(params, "f", true));
  OK(braid_params_set_vector(params, "g", vector, 2));
  OK(braid_params_set_date(params, "h", 1));
  OK(braid_params_set_datetime(params, "i", -1));
  OK(braid_params_set_json(params, "j", "{\"$duration\": \"P1M\"}"));
  OK(braid_query(graph, "RETURN [$c, $f, $g, $h + $j, $i] AS list, $a, $b, $c, $d, $e", params,
                 NULL, next_result()));
  EQUAL(first_cell(),
        "[18446744073709551615,true,[0.5,2.0],\"1970-02-02\",\"1969-12-31T23:59:59.999Z\"]");
  EQUAL(braid_result_column_name(result, 0), "list");
  CHECK(braid_result_row_count(result) == 1 && braid_result_column_count(result) == 6);
  CHECK(braid_result_is_null(result, 0, 1) && !braid_result_is_null(result, 0, 2));
  int64_t integer;
  double real;
  const char* bytes;
  size_t size;
  OK(braid_result_int64(result, 0, 2, &integer));
  OK(braid_result_double(result, 0, 4, &real));
  OK(braid_result_text(result, 0, 5, &bytes, &size));
  CHECK(integer == INT64_MIN && real == 0.25 && size == 3 && bytes[2] == 'b');
  FAILS("type_error", braid_result_int64(result, 0, 3, &integer));
  FAILS("bad_request", braid_result_int64(result, 1, 2, &integer));
}

static void test_keys_branches_and_merges(void) {
  braid_statement* add;
  OK(braid_prepare(graph, "MATCH (p:Person) SET p.age = p.age + $n", NULL, &add));
  OK(braid_branch_create(graph, "draft", NULL, NULL));
  OK(braid_params_set_int64(params, "n", 1));
  for (int run = 0; run < 2; ++run) {
    OK(braid_statement_mutate(add, params, with("key", "once"), next_result()));
    CHECK(braid_result_replayed(result) == (run == 1));
  }
  OK(braid_params_set_int64(params, "n", 10));
  FAILS("idempotency_conflict", braid_statement_mutate(add, params, options, NULL));
  FAILS("bad_request", braid_statement_mutate(add, params, with("snapshot", "HEAD"), NULL));
  OK(braid_statement_mutate(add, params, with("branch", "draft"), NULL));
  braid_statement_free(add);
  for (int run = 0; run < 2; ++run) {
    const char* const text = "MERGE (p:Person {name: 'Ada'}) RETURN p.name";
    OK(braid_mutate(graph, text, NULL, with("key", "rows"), next_result()));
    EQUAL(first_cell(), "Ada");
    CHECK(!braid_result_rows_unavailable(result));
    OK(braid_mutate(graph, text, NULL, with("key", "braid-auto-1"), next_result()));
    CHECK(braid_result_rows_unavailable(result) == (run == 1));
  }
  braid_error* error = braid_merge(graph, "draft", NULL, NULL, NULL);
  CHECK(braid_error_kind(error) == BRAID_CONFLICT);
  CHECK(strstr(braid_error_json(error), "\"ours\":37,\"theirs\":46") != NULL);
  FAILS("merge_conflicts", error);
  OK(braid_merge(graph, "draft", "theirs", NULL, NULL));
  EQUAL(ask(kAges, NULL), "46");
  EQUAL(ask(kAges, with("snapshot", "HEAD~1")), "37");
  OK(braid_branch_delete(graph, "draft", NULL));
  FAILS("not_found", braid_call(graph, "commands/log", NULL, with("branch", "draft"), NULL));
}

static void test_transactions(void) {
  for (int commits = 0; commits < 2; ++commits) {
    braid_transaction* transaction;
    OK(braid_begin(graph, NULL, &transaction));
    OK(braid_transaction_execute(transaction, "CREATE (:Person {name: 'Bob', age: 4})", NULL,
                                 NULL));
    OK(braid_transaction_stage(transaction, "{\"op\":\"kv.put\",\"key\":\"k\",\"value\":\"v\"}"));
    OK(braid_transaction_execute(transaction, kAges, NULL, next_result()));
    EQUAL(first_cell(), "50");
    if (commits) OK(braid_transaction_commit(transaction, NULL));
    braid_transaction_free(transaction);
    EQUAL(ask(kAges, NULL), commits ? "50" : "46");
    FAILS(commits ? "" : "not_found",
          braid_call(graph, "commands/kv/get", "{\"key\":\"k\"}", NULL, next_result()));
  }
  CHECK(strstr(braid_result_json(result, NULL), "\"value\":\"v\"") != NULL);
}

static const char* call(const char* route, const char* fields) {
  OK(braid_call(graph, route, fields, NULL, next_result()));
  return braid_result_json(result, NULL);
}

static void test_routes(void) {
  char fields[256];
  CHECK(strstr(call("schema", NULL), "node Person") != NULL);
  OK(braid_branch_create(graph, "a/b", NULL, NULL));
  EQUAL(call("GET branches", NULL), "{\"branches\":[\"a/b\",\"main\"]}\n");
  call("DELETE branches/a%2Fb", NULL);
  EQUAL(call("GET branches", NULL), "{\"branches\":[\"main\"]}\n");
  CHECK(strstr(call("commits/HEAD/changes", NULL), "\"id\":\"Bob\"") != NULL);
  const char* token = strstr(call("commits", "{\"limit\":1}"), "\"next_page_token\":");
  CHECK(token != NULL);
  token += strlen("\"next_");
  CHECK(snprintf(fields, sizeof fields, "{\"%.*s}", (int)strcspn(token, ","), token) > 0);
  CHECK(strstr(call("commits", fields), "\"next_page_token\"") == NULL);
  FAILS("bad_request", braid_call(graph, "changes", fields, NULL, NULL));
  CHECK(strstr(call("sparql", "{\"query\":\"ASK {}\"}"), "true") != NULL);
  CHECK(strstr(call("graphql", "{\"query\":\"{ __typename }\"}"), "Query") != NULL);
  CHECK(strstr(call("graphql", "{\"query\":\"{\"}"), "parse_error") != NULL);
  FAILS("unsupported", braid_call(graph, "graphql", "{\"query\":\"mutation { a }\"}", NULL, NULL));
  FAILS("unsupported", braid_call(graph, "PUT rdf", NULL, NULL, NULL));
  FAILS("not_found", braid_call(graph, "mcp-session", NULL, NULL, NULL));

  FILE* file = fopen("wrong.jsonl", "w");
  CHECK(file != NULL && fputs("{\"type\":\"Pet\",\"data\":{}}\n", file) >= 0 && fclose(file) == 0);
  braid_error* error = braid_load_file(graph, "wrong.jsonl", NULL, NULL, NULL);
  EQUAL(braid_error_detail(error, "file"), "wrong.jsonl");
  CHECK(strstr(braid_error_json(error), "<body>") == NULL);
  braid_error_free(error);
}

static void on_alarm(int number) {
  (void)number;
  braid_cancel(cancellation);  // NOLINT(bugprone-signal-handler): it only sets an atomic flag
}

static void test_cancellation(void) {
  const struct itimerval soon = {{0, 0}, {0, 50000}};
  cancellation = braid_cancellation_new();
  OK(braid_options_set_cancellation(with("lang", "cypher"), cancellation));
  CHECK(signal(SIGALRM, on_alarm) != SIG_ERR && setitimer(ITIMER_REAL, &soon, NULL) == 0);
  FAILS("cancelled",
        braid_query(graph,
                    "UNWIND range(1, 999999) AS a UNWIND range(1, 999999) AS b RETURN max(a + b)",
                    NULL, options, NULL));
  braid_cancellation_free(cancellation);
  FAILS("cancelled", braid_mutate(graph, "MATCH (p) DELETE p", NULL, options, NULL));
}

static void test_handles_outlive_their_graph(void) {
  braid_statement* statement;
  braid_transaction* transaction;
  OK(braid_prepare(graph, kAges, NULL, &statement));
  OK(braid_statement_query(statement, NULL, NULL, next_result()));
  OK(braid_begin(graph, NULL, &transaction));
  OK(braid_close(graph));
  EQUAL(first_cell(), "50");
  OK(braid_open("g", with("wait_ms", "0"), &graph));
  FAILS("bad_request", braid_statement_query(statement, NULL, NULL, NULL));
  FAILS("bad_request", braid_transaction_commit(transaction, NULL));
  braid_statement_free(statement);
  braid_transaction_free(transaction);
}

int main(void) {
  params = braid_params_new();
  OK(braid_init("g", "node Person { name: String @key, age: I32? }", NULL, &graph));
  test_errors();
  test_loads_and_languages();
  test_values();
  test_keys_branches_and_merges();
  test_transactions();
  test_routes();
  test_cancellation();
  test_handles_outlive_their_graph();
  OK(braid_close(graph));
  braid_params_free(params);
  braid_options_free(options);
  braid_result_free(result);
  return 0;
}
