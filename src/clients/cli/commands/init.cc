// SPDX-License-Identifier: Apache-2.0
// braid init
#include <algorithm>
#include <array>
#include <variant>

#include "braid/schemaless.h"
#include "clients/cli/context.h"
#include "clients/cli/groups.h"
#include "clients/cli/inferred_graph.h"
#include "clients/cli/remote/endpoint.h"
#include "clients/cli/remote/remote_graph.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/input_options.h"
#include "engine/operations/reports.h"
#include "storage/schema/parser.h"

namespace braid::cli::init_group {
namespace {

constexpr Field kSchema{.name = "schema",
                        .type = FieldType::kFile,
                        .placeholder = "FILE",
                        .help = "The schema file (.pg); - for standard input"};
constexpr Field kWithoutSchema{.name = "schemaless",
                               .type = FieldType::kFlag,
                               .help = "Allow any labels, edge types and properties"};
constexpr Field kInfer{
    .name = "infer",
    .type = FieldType::kFile,
    .placeholder = "FILE",
    .help =
        "Infer the schema from these data files and load them; - for standard input; repeatable",
    .repeats = true,
    .is_file_list = true};
constexpr Field kIfNotExists{.name = "if_not_exists",
                             .type = FieldType::kFlag,
                             .help = "Succeed if the graph already exists with this schema"};

std::string check_init(const Arguments& arguments) {
  const bool infers = arguments.has(kInfer);
  const std::array given = {arguments.has(kSchema), arguments.has(kWithoutSchema), infers};
  if (std::ranges::count(given, true) != 1)
    return "specify one of --schema FILE, --schemaless and --infer FILE";
  if (infers && arguments.has(kIfNotExists)) return "--infer cannot be used with --if-not-exists";
  if (!infers && arguments.has(ops::kInferMemory)) return "--memory requires --infer";
  if (arguments.has(kInitObjects) && !ops::graph_of(arguments).starts_with("postgres"))
    return "--objects requires a postgresql:// graph";
  return ops::check_input_fields(arguments, kInfer);
}

bool lacks_node_types(const std::string& text) {
  const auto document = schema::parse(text);
  return document && !document->is_schemaless &&
         std::ranges::none_of(document->declarations, [](const auto& declaration) {
           return std::holds_alternative<schema::NodeDeclaration>(declaration);
         });
}

Status create_in_directory(Context& context, const std::string& schema) {
  const Arguments& arguments = context.arguments();
  InitOptions init;
  init.if_not_exists = arguments.has(kIfNotExists);
  init.actor = arguments.text(ops::kActor);
  init.objects = arguments.text(kInitObjects);
  OpenOptions open = context.open_options();
  open.read_only = true;  // an existing graph may have a writer
  BRAID_ASSIGN(Graph graph, Graph::init(ops::graph_of(arguments), schema, init, open));
  context.catch_up(graph);
  BRAID_ASSIGN(const Snapshot snapshot, graph.read());
  const CommitId head = snapshot.commit();
  const Value commit = head.ulid.is_zero() ? Value() : Value(head.to_string());
  BRAID_TRY(
      context.reply({{"graph", "commit", "version"},
                     {ops::printable_graph_of(arguments), commit, snapshot.version().value}}));
  return context.close(graph);
}

Result<int> run_init(Context& context) {
  const Arguments& arguments = context.arguments();
  if (arguments.has(kInfer)) return create_inferred_graph(context, kInfer);
  std::string schema(kSchemaless);
  if (arguments.has(kSchema)) {
    BRAID_ASSIGN(schema, context.read_source(arguments.text(kSchema), ops::kSchemaBytesMax));
  }
  if (ops::is_server_url(ops::graph_of(arguments))) {
    BRAID_ASSIGN(const Value::Object head,
                 remote::create_graph(context, schema, arguments.has(kIfNotExists)));
    BRAID_TRY(context.reply(head));
  } else {
    BRAID_TRY(create_in_directory(context, schema));
  }
  if (lacks_node_types(schema)) {
    context.note(
        "the schema declares no node types, so the graph cannot hold nodes or edges; add types "
        "with \"braid schema apply\"");
  }
  // Schema warnings are easiest to act on before the graph has rows.
  const ops::LintReport lint = ops::lint_schema(schema);
  if (!ops::wants_json(arguments) && !lint.findings.empty()) {
    context.console().message(ops::lint_text(lint, *context.source()));
  }
  return 0;
}

}  // namespace

void declare(Commands& commands) {
  commands.push_back(
      {.name = "init",
       .summary = "Create a new graph",
       .examples = {"braid init shop.braid --schema shop.pg", "braid init notes.braid --schemaless",
                    "braid init social.braid --infer people.csv knows.csv"},
       .fields = ops::fields(ops::kGraph, kSchema, kWithoutSchema, kInfer, ops::input_fields(),
                             ops::kInferMemory, kIfNotExists, kInitObjects, ops::kActor,
                             ops::kLockFields),
       .check = check_init,
       .run = in_terminal<run_init>});
}

}  // namespace braid::cli::init_group
