// SPDX-License-Identifier: Apache-2.0
// braid schema show, infer, plan, apply; braid lint
#include <fmt/format.h>

#include "base/value/fields.h"
#include "clients/cli/changes.h"
#include "clients/cli/context.h"
#include "clients/cli/groups.h"
#include "clients/cli/inferred_graph.h"
#include "clients/cli/input_options.h"
#include "clients/cli/options.h"
#include "clients/cli/query_input.h"
#include "clients/cli/reports.h"
#include "clients/cli/text.h"
#include "storage/schema/catalog.h"

namespace braid::cli::schema_group {
namespace {

constexpr Option kSchema{.name = "--schema",
                         .value = "FILE",
                         .help = "The schema file (.pg); - for standard input",
                         .is_required = true,
                         .is_input = true};
constexpr Option kQueries{.name = "--file",
                          .value = "FILE",
                          .help = "Queries to check against the schema; - for standard input",
                          .is_input = true};

constexpr Option kGraphqlSchema{.name = "--graphql",
                                .help = "Print the generated GraphQL schema instead"};

constexpr Option kDataFiles{
    .name = "FILE",
    .help =
        "The data files, a directory, a pattern, or - for standard input. Input options apply to "
        "the files before them, back to the previous option or --data",
    .is_required = true,
    .is_input = true,
    .is_file_list = true};

std::string check_infer(const Arguments& arguments) {
  return check_input_options(arguments, kDataFiles);
}

Result<int> run_infer(Context& context) {
  BRAID_ASSIGN(std::vector<InputFile> files, input_files(context, kDataFiles));
  BRAID_ASSIGN(const SchemaProposal proposal, infer_from_files(context, files));
  for (const LoadWarning& warning : proposal.input_warnings) print_warning(context, warning);
  for (const LoadWarning& warning : proposal.warnings) print_warning(context, warning);
  BRAID_TRY(context.print_either({{"schema"}, {proposal.schema}}, proposal.schema));
  return 0;
}

Result<int> run_show(Context& context) {
  BRAID_ASSIGN(const Graph graph, context.open_for_reading());
  BRAID_ASSIGN(const Snapshot snapshot, read_snapshot(graph, context.arguments()));
  std::string text = snapshot.schema();
  if (context.arguments().has(kGraphqlSchema)) {
    const QueryOptions query{.name = {}, .language = Language::kGraphql};
    BRAID_ASSIGN(const QueryResult printed, snapshot.query("{ _sdl }", {}, query));
    text = *printed.rows[0][0].as<std::string>();
  }
  BRAID_TRY(context.print_either({{"schema"}, {text}}, text));
  return 0;
}

Value::Object plan_object(const SchemaPlan& plan) {
  Value::List violations;
  for (const SchemaViolation& violation : plan.violations) {
    violations.emplace_back(columnar::make_fields(
        {{"constraint", violation.constraint},
         {"type", violation.type},
         {"id", violation.id},
         {"property", violation.property.empty() ? Value() : Value(violation.property)},
         {"message", violation.message}}));
  }
  return columnar::make_fields(
      {{"schema", schema_changes_value(plan.changes)},
       {"dropped_data", Value::List(plan.dropped_data.begin(), plan.dropped_data.end())},
       {"violation_count", plan.violation_count},
       {"violations", std::move(violations)}});
}

std::string plan_text(const SchemaPlan& plan) {
  std::string out = plan.changes.empty() ? "no changes\n" : schema_changes_text(plan.changes);
  for (const std::string& name : plan.dropped_data) {
    out += fmt::format("drops data: {} (apply requires --yes)\n", printable(name));
  }
  for (const SchemaViolation& violation : plan.violations) {
    out += printable(fmt::format("violation: {} {}: {}", violation.type, violation.id,
                                 violation.message)) +
           '\n';
  }
  return out;
}

void print_schema_warnings(Context& context, const std::string& text) {
  const LintReport lint = lint_schema(text);
  if (prints_json(context.arguments()) || lint.findings.empty()) return;
  context.console().message(lint_text(lint, *context.source()));
}

Result<int> run_plan(Context& context) {
  const Arguments& arguments = context.arguments();
  BRAID_ASSIGN(const std::string text,
               context.read_source(arguments.text(kSchema), kSchemaBytesMax));
  BRAID_ASSIGN(const Graph graph, context.open_for_reading());
  BRAID_ASSIGN(const SchemaPlan plan, graph.plan_schema(text, arguments.text(kBranch)));
  print_schema_warnings(context, text);
  BRAID_TRY(context.print_either(plan_object(plan), plan_text(plan)));
  if (plan.violation_count == 0) return 0;
  BRAID_TRY(context.console().flush());
  return Error(ErrorCode::constraint_violation, "existing rows violate the new schema")
      .with("violations", std::to_string(plan.violation_count))
      .with("remedy",
            "correct these rows first; add a required property as nullable and set its values");
}

Error with_yes_hint(const Error& error) {
  Error out(error.code(), error.message());
  for (const auto& [name, value] : error.details()) {
    out = out.with(name, name == "remedy" ? value + "; to drop the data, add --yes" : value);
  }
  return out;
}

Result<int> run_apply(Context& context) {
  const Arguments& arguments = context.arguments();
  BRAID_ASSIGN(const std::string text,
               context.read_source(arguments.text(kSchema), kSchemaBytesMax));
  SchemaOptions how{write_options_of(arguments)};
  how.allow_drop = arguments.has(kYes);
  return context.write_graph([&](Graph& graph) -> Status {
    Result<SchemaResult> result = graph.apply_schema(text, how);
    if (!result && result.error().code() == ErrorCode::confirmation_required) {
      if (!context.console().can_ask()) return with_yes_hint(result.error());
      BRAID_TRY(context.confirm(result.error().message()));
      how.allow_drop = true;
      result = graph.apply_schema(text, how);
    }
    if (!result) return result.error();
    print_schema_warnings(context, text);
    if (!prints_json(arguments)) {
      BRAID_TRY(context.print_receipt(result->receipt, "the branch already has this schema"));
      return context.print_bytes(schema_changes_text(result->changes));
    }
    Value::Object object = receipt_object(result->receipt);
    append_field(object, "schema", schema_changes_value(result->changes));
    return result->receipt.commit ? context.print_committed(object) : context.print_object(object);
  });
}

Result<LintReport> lint_files(Context& context) {
  const Arguments& arguments = context.arguments();
  BRAID_ASSIGN(const std::string text,
               context.read_source(arguments.text(kSchema), kSchemaBytesMax));
  if (!arguments.has(kQueries)) return lint_schema(text);
  BRAID_ASSIGN(const schema::Catalog catalog, schema::make_catalog(text));
  BRAID_ASSIGN(const std::string queries,
               context.read_source(arguments.text(kQueries), query_bytes_max(arguments)));
  const Language usual = catalog.schema().is_schemaless() ? Language::kCypher : Language::kGq;
  if (stated_language(arguments).value_or(usual) == Language::kCypher)
    return lint_cypher(queries, catalog.schema());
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
                      .summary = "Show or change the schema of a graph",
                      .examples = {"braid schema show shop.braid"}});
  commands.push_back({.name = "schema show",
                      .summary = "Print the schema in .pg format",
                      .examples = {"braid schema show shop.braid > shop.pg"},
                      .options = options(kGraph, kReadOptions, kGraphqlSchema),
                      .run = run_show});
  commands.push_back({.name = "schema infer",
                      .summary = "Propose a schema for data files",
                      .examples = {"braid schema infer people.csv knows.csv > social.pg"},
                      .options = options(kDataFiles, input_options(), kInferMemory),
                      .check = check_infer,
                      .run = run_infer});
  commands.push_back(
      {.name = "schema plan",
       .summary = "Show what a new schema would change, and the rows that prevent it",
       .examples = {"braid schema plan shop.braid --schema shop.pg"},
       .options = options(kGraph, kSchema, kBranch),
       .run = run_plan});
  commands.push_back(
      {.name = "schema apply",
       .summary = "Change the schema of a branch",
       .examples = {"braid schema apply shop.braid --schema shop.pg --branch trial"},
       .options = options(kGraph, kSchema,
                          kYes.with_help("Allow dropping types and properties that hold data"),
                          kBranchWriteOptions, kWriteOptions),
       .run = run_apply});
  commands.push_back({.name = "lint",
                      .summary = "Check a schema, or queries against a schema, without a graph",
                      .examples = {"braid lint --schema shop.pg --file people.gq"},
                      .options = options(kSchema, kQueries, kLanguage),
                      .run = run_lint});
}

}  // namespace braid::cli::schema_group
