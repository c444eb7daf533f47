// SPDX-License-Identifier: Apache-2.0
// braid init
#include <algorithm>
#include <array>
#include <variant>

#include "braid/schemaless.h"
#include "clients/cli/context.h"
#include "clients/cli/groups.h"
#include "clients/cli/inferred_graph.h"
#include "clients/cli/input_options.h"
#include "clients/cli/options.h"
#include "clients/cli/remote/endpoint.h"
#include "clients/cli/remote/remote_graph.h"
#include "clients/cli/reports.h"
#include "storage/schema/parser.h"

namespace braid::cli::init_group {
namespace {

constexpr Option kSchema{.name = "--schema",
                         .value = "FILE",
                         .help = "The schema file (.pg); - for standard input",
                         .is_input = true};
constexpr Option kWithoutSchema{.name = "--schemaless",
                                .help = "Allow any labels, edge types and properties"};
constexpr Option kInfer{
    .name = "--infer",
    .value = "FILE",
    .help =
        "Infer the schema from these data files and load them; - for standard input; repeatable",
    .repeats = true,
    .is_input = true,
    .is_file_list = true};
constexpr Option kIfNotExists{.name = "--if-not-exists",
                              .help = "Succeed if the graph already exists with this schema"};

std::string check_init(const Arguments& arguments) {
  const bool infers = arguments.has(kInfer);
  const std::array given = {arguments.has(kSchema), arguments.has(kWithoutSchema), infers};
  if (std::ranges::count(given, true) != 1)
    return "specify one of --schema FILE, --schemaless and --infer FILE";
  if (infers && arguments.has(kIfNotExists)) return "--infer cannot be used with --if-not-exists";
  if (!infers && arguments.has(kInferMemory)) return "--memory requires --infer";
  if (arguments.has(kInitObjects) && !graph_of(arguments).starts_with("postgres"))
    return "--objects requires a postgresql:// graph";
  return check_input_options(arguments, kInfer);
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
  init.actor = arguments.text(kActor);
  init.objects = arguments.text(kInitObjects);
  OpenOptions open = context.open_options();
  open.read_only = true;  // an existing graph may have a writer
  BRAID_ASSIGN(Graph graph, Graph::init(graph_of(arguments), schema, init, open));
  context.catch_up(graph);
  BRAID_ASSIGN(const Snapshot snapshot, graph.read());
  const CommitId head = snapshot.commit();
  const Value commit = head.ulid.is_zero() ? Value() : Value(head.to_string());
  BRAID_TRY(
      context.print_object({{"graph", "commit", "version"},
                            {printable_graph_of(arguments), commit, snapshot.version().value}}));
  return context.close(graph);
}

Result<int> run_init(Context& context) {
  const Arguments& arguments = context.arguments();
  if (arguments.has(kInfer)) return create_inferred_graph(context, kInfer);
  std::string schema(kSchemaless);
  if (arguments.has(kSchema)) {
    BRAID_ASSIGN(schema, context.read_source(arguments.text(kSchema), kSchemaBytesMax));
  }
  if (remote::is_url(graph_of(arguments))) {
    BRAID_ASSIGN(const Value::Object head,
                 remote::create_graph(context, schema, arguments.has(kIfNotExists)));
    BRAID_TRY(context.print_object(head));
  } else {
    BRAID_TRY(create_in_directory(context, schema));
  }
  if (lacks_node_types(schema)) {
    context.note(
        "the schema declares no node types, so the graph cannot hold nodes or edges; add types "
        "with \"braid schema apply\"");
  }
  // Schema warnings are easiest to act on before the graph has rows.
  const LintReport lint = lint_schema(schema);
  if (!prints_json(arguments) && !lint.findings.empty()) {
    context.console().message(lint_text(lint, *context.source()));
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
       .options = options(kGraph, kSchema, kWithoutSchema, kInfer, input_options(), kInferMemory,
                          kIfNotExists, kInitObjects, kActor, kLockOptions),
       .check = check_init,
       .run = run_init});
}

}  // namespace braid::cli::init_group
