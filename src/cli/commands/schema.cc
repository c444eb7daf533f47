// SPDX-License-Identifier: Apache-2.0
// braid schema show, braid lint
#include "cli/context.h"
#include "cli/groups.h"
#include "cli/options.h"
#include "cli/reports.h"
#include "lang/gq/lexer.h"
#include "schema/catalog.h"

namespace braid::cli::schema_group {
namespace {

constexpr Option kSchema{.name = "--schema",
                         .value = "FILE",
                         .help = "The schema file (.pg); - for standard input",
                         .is_required = true,
                         .is_input = true};
constexpr Option kQueries{.name = "--file",
                          .value = "FILE",
                          .help = "Queries (.gq) to check against the schema; - for standard input",
                          .is_input = true};

Result<int> run_show(Context& context) {
  BRAID_ASSIGN(const Graph graph, context.open_for_reading());
  BRAID_ASSIGN(const Snapshot snapshot, graph.read(read_at_of(context.arguments())));
  const std::string text = snapshot.schema();
  BRAID_TRY(context.print_either({{"schema"}, {text}}, text));
  return 0;
}

Result<LintReport> lint_files(Context& context) {
  const Arguments& arguments = context.arguments();
  BRAID_ASSIGN(const std::string text,
               context.read_source(arguments.text(kSchema), kSchemaBytesMax));
  if (!arguments.has(kQueries)) return lint_schema(text);
  BRAID_ASSIGN(const schema::Catalog catalog, schema::make_catalog(text));
  BRAID_ASSIGN(const std::string queries,
               context.read_source(arguments.text(kQueries), gq::kTextBytesMax));
  return lint_queries(queries, catalog.schema());
}

Result<int> run_lint(Context& context) {
  BRAID_ASSIGN(const LintReport report, lint_files(context));
  BRAID_TRY(prints_json(context.arguments())
                ? context.print_object(lint_object(report))
                : context.print_bytes(lint_text(report, *context.source())));
  return report.has_errors() ? exit_status_of(ErrorCode::parse_error) : 0;
}

}  // namespace

void declare(Commands& commands) {
  commands.push_back({.name = "schema",
                      .summary = "Inspect the schema of a graph",
                      .examples = {"braid schema show shop.braid"}});
  commands.push_back({.name = "schema show",
                      .summary = "Print the schema in .pg format",
                      .examples = {"braid schema show shop.braid > shop.pg"},
                      .options = options(kGraph, kReadOptions),
                      .run = run_show});
  commands.push_back({.name = "lint",
                      .summary = "Check a schema, or queries against a schema, without a graph",
                      .examples = {"braid lint --schema shop.pg --file people.gq"},
                      .options = options(kSchema, kQueries),
                      .run = run_lint});
}

}  // namespace braid::cli::schema_group
