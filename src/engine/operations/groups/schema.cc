// SPDX-License-Identifier: Apache-2.0
// Operations: schema show, infer, plan, apply; lint.
#include <fmt/format.h>

#include "base/value/fields.h"
#include "engine/operations/call.h"
#include "engine/operations/changes.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/inference.h"
#include "engine/operations/input_options.h"
#include "engine/operations/query_input.h"
#include "engine/operations/reports.h"
#include "engine/operations/table.h"
#include "engine/operations/text/text.h"
#include "engine/operations/transactions.h"
#include "storage/schema/catalog.h"

namespace braid::ops::schema_group {
namespace {

constexpr Field kSchema{.name = "schema",
                        .type = FieldType::kFile,
                        .placeholder = "FILE",
                        .help = "The schema file (.pg); - for standard input",
                        .is_required = true};
constexpr Field kQueries =
    kQueryFile.with_help("Queries to check against the schema; - for standard input");

constexpr Field kGraphqlSchema =
    flag_field("graphql", "Print the generated GraphQL schema instead");

constexpr Field kConvert =
    flag_field("convert", "Convert a schemaless branch to this typed schema");

constexpr Field kDataFiles{
    .name = "file",
    .type = FieldType::kFile,
    .help =
        "The data files, a directory, a pattern, or - for standard input. Input options apply to "
        "the files before them, back to the previous option or <data>"_refs,
    .is_required = true,
    .is_file_list = true,
    .is_positional = true};

constexpr Field kPlanOnly =
    flag_field("schemaless", "Propose only the plan, for a schemaless graph");

base::MarkedText check_infer(const Arguments& arguments) {
  return check_input_fields(arguments, kDataFiles);
}

Status run_infer(Call& call) {
  BRAID_ASSIGN(const std::vector<InputFile> files, input_files(call, kDataFiles));
  LoadOptions load;
  BRAID_ASSIGN(const std::unique_ptr<Rejects> rejects, open_rejects(call, paths_of(files), load));
  BRAID_ASSIGN(
      const Inference inference,
      Inference::of_files(call, files, call.arguments().has(kPlanOnly), {.bad_row = load.bad_row}));
  const SchemaProposal& proposal = inference.proposal();
  inference.report(call);
  for (const LoadWarning& warning : proposal.input_warnings) warn_of_input(call, warning);
  if (rejects != nullptr) rejects->finish(call);
  const std::string text =
      proposal.schema + (call.arguments().has(kPlanOnly) ? '\n' + proposal.declarations : "");
  Value::Object result{{"schema"}, {text}};
  inference.add_plan(call, result);
  return call.reply(std::move(result), text);
}

Status run_show(Call& call) {
  BRAID_ASSIGN(const Snapshot snapshot, call.read_version());
  std::string text = snapshot.schema();
  if (call.arguments().has(kGraphqlSchema)) {
    const QueryOptions query{.name = {}, .language = Language::kGraphql};
    BRAID_ASSIGN(const QueryResult printed, snapshot.query("{ _sdl }", {}, query));
    text = *printed.rows[0][0].as<std::string>();
  }
  return call.reply({{"schema"}, {text}}, text);
}

Status run_propose(Call& call) {
  BRAID_ASSIGN(const Graph graph, call.open_for_reading());
  BRAID_ASSIGN(const std::string text, graph.propose_schema(call.arguments().text(kBranch)));
  return call.reply({{"schema"}, {text}}, text);
}

Value::Object plan_object(const SchemaPlan& plan) {
  Value::List violations;
  for (const SchemaViolation& violation : plan.violations) {
    violations.emplace_back(columnar::make_fields({{"constraint", violation.constraint},
                                                   {"type", violation.type},
                                                   {"id", violation.id},
                                                   {"property", text_or_null(violation.property)},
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
    out +=
        base::plain(fmt::format("drops data: {} (apply requires <yes>)\n"_refs, printable(name)));
  }
  for (const SchemaViolation& violation : plan.violations) {
    out += printable(fmt::format("violation: {} {}: {}", violation.type, violation.id,
                                 violation.message)) +
           '\n';
  }
  return out;
}

void reply_schema_warnings(Call& call, const std::string& text) {
  const LintReport lint = lint_schema(text);
  if (wants_json(call.arguments()) || lint.findings.empty()) return;
  call.notify({.text = lint_text(lint, *call.source())});
}

Status run_plan(Call& call) {
  const Arguments& arguments = call.arguments();
  BRAID_ASSIGN(const std::string text, call.read_source(arguments.text(kSchema), kSchemaBytesMax));
  BRAID_ASSIGN(const Graph graph, call.open_for_reading());
  BRAID_ASSIGN(const SchemaPlan plan, graph.plan_schema(text, arguments.text(kBranch)));
  reply_schema_warnings(call, text);
  BRAID_TRY(call.reply(plan_object(plan), plan_text(plan)));
  if (plan.violation_count == 0) return Unit{};
  BRAID_TRY(call.flush());
  return Error(ErrorCode::constraint_violation, "existing rows violate the new schema")
      .with("violations", std::to_string(plan.violation_count))
      .with("remedy",
            "correct these rows first; give a new required property a default, as in `n: I32 = 0`");
}

Error with_yes_hint(const Error& error) {
  Error out(error.code(), error.message());
  for (const auto& [name, value] : error.details()) {
    const char* const more = name == "remedy" ? "; to drop the data, add <yes>"_refs : "";
    out = out.with(name, base::marked_text(error, value) + more);
  }
  return out;
}

Status run_apply(Call& call) {
  const Arguments& arguments = call.arguments();
  BRAID_ASSIGN(const std::string text, call.read_source(arguments.text(kSchema), kSchemaBytesMax));
  SchemaOptions how{write_options_of(arguments)};
  how.allow_drop = arguments.has(kYes);
  how.convert = arguments.has(kConvert);
  return call.write_graph([&](Graph& graph) -> Status {
    Result<SchemaResult> result = graph.apply_schema(text, how);
    if (!result && result.error().code() == ErrorCode::confirmation_required) {
      if (!call.can_ask()) return with_yes_hint(result.error());
      BRAID_TRY(call.confirm(result.error().message()));
      how.allow_drop = true;
      result = graph.apply_schema(text, how);
    }
    if (!result) return result.error();
    reply_schema_warnings(call, text);
    Value::Object object = call.report_receipt(result->receipt);
    append_field(object, "schema", schema_changes_value(result->changes));
    add_mutation_warnings(call, result->warnings, object);
    if (!wants_json(arguments)) {
      BRAID_TRY(call.reply_receipt(result->receipt, "the branch already has this schema"));
      return call.reply_bytes(schema_changes_text(result->changes));
    }
    return result->receipt.commit ? call.reply_committed(object) : call.reply(object);
  });
}

Result<LintReport> lint_files(Call& call) {
  const Arguments& arguments = call.arguments();
  BRAID_ASSIGN(const std::string text, call.read_source(arguments.text(kSchema), kSchemaBytesMax));
  if (!arguments.has(kQueries)) return lint_schema(text);
  BRAID_ASSIGN(const schema::Catalog catalog, schema::make_catalog(text));
  BRAID_ASSIGN(const std::string queries,
               call.read_source(arguments.text(kQueries), query_bytes_max(arguments)));
  const Language usual = catalog.schema().is_schemaless() ? Language::kCypher : Language::kGq;
  if (stated_language(arguments).value_or(engine::detect_language(queries, usual)) ==
      Language::kCypher)
    return lint_cypher(queries, catalog.schema());
  return lint_queries(queries, catalog.schema());
}

Status run_lint(Call& call) {
  BRAID_ASSIGN(const LintReport report, lint_files(call));
  if (report.has_errors()) call.set_failure(ErrorCode::parse_error);
  return call.reply(lint_object(report), lint_text(report, *call.source()));
}

}  // namespace

void declare(Operations& table) {
  using enum Action;
  constexpr std::string_view kNoGraph = "it concerns no graph";
  table.push_back({.name = "schema",
                   .summary = "Show or change the schema of a graph",
                   .examples = {"braid schema show shop.braid"}});
  table.push_back({.name = "schema show",
                   .summary = "Print the schema in .pg format",
                   .examples = {"braid schema show shop.braid > shop.pg"},
                   .fields = fields(kGraph, kReadFields, kGraphqlSchema),
                   .access = reads_graph(),
                   .run = run_show});
  table.push_back(
      {.name = "schema infer",
       .summary = "Propose a schema for data files",
       .examples = {"braid schema infer people.csv knows.csv > social.pg"},
       .fields = fields(kDataFiles, kPlanOnly, input_fields(),
                        kRejects.with_help("Pass over malformed rows, and save them in FILE"),
                        kInferMemory),
       .check = check_infer,
       .run = run_infer,
       .not_in = {.http = kNoGraph, .mcp = kNoGraph}});
  table.push_back({.name = "schema propose",
                   .summary = "Propose a typed schema for a schemaless graph",
                   .examples = {"braid schema propose notes.braid > notes.pg"},
                   .fields = fields(kGraph, kBranch),
                   .access = reads_graph(),
                   .run = run_propose});
  table.push_back({.name = "schema plan",
                   .summary = "Show what a new schema would change, and the rows that prevent it",
                   .examples = {"braid schema plan shop.braid --schema shop.pg"},
                   .fields = fields(kGraph, kSchema, kBranch),
                   .access = reads_graph(),
                   .run = run_plan});
  table.push_back(
      {.name = "schema apply",
       .summary = "Change the schema of a branch",
       .examples = {"braid schema apply shop.braid --schema shop.pg --branch trial"},
       .fields = fields(kGraph, kSchema, kConvert,
                        kYes.with_help("Allow dropping types and properties that hold data"),
                        kBranchWriteFields, kWriteFields),
       .access = {{kSchemaApply, kRead}, {"apply_schema"}},
       .run = run_apply});
  table.push_back({.name = "lint",
                   .summary = "Check a schema, or queries against a schema, without a graph",
                   .examples = {"braid lint --schema shop.pg --file people.gq"},
                   .fields = fields(kSchema, kQueries, kLanguage),
                   .run = run_lint,
                   .not_in = {.http = kNoGraph, .mcp = kNoGraph}});
}

}  // namespace braid::ops::schema_group
