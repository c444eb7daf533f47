// SPDX-License-Identifier: Apache-2.0
// braid init
#include <algorithm>
#include <cstdint>
#include <variant>
#include <vector>

#include "base/env/file_system.h"
#include "braid/schemaless.h"
#include "braid/storage.h"
#include "clients/cli/context.h"
#include "clients/cli/groups.h"
#include "clients/cli/remote/endpoint.h"
#include "clients/cli/remote/remote_graph.h"
#include "engine/admin/transfer/last_commits.h"
#include "engine/operations/changes.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/inference.h"
#include "engine/operations/input_options.h"
#include "engine/operations/reports.h"
#include "engine/operations/words.h"
#include "formats/json/json.h"
#include "storage/schema/parser.h"

namespace braid::cli::init_group {
namespace {

constexpr Field kSchema{.name = "schema",
                        .type = FieldType::kFile,
                        .placeholder = "FILE",
                        .help = "The schema file (.pg); - for standard input"};
constexpr Field kWithoutSchema =
    ops::flag_field("schemaless", "Allow any labels, edge types and properties");
constexpr Field kInfer{
    .name = "infer",
    .type = FieldType::kFile,
    .placeholder = "FILE",
    .help =
        "Infer the schema from these data files and load them; - for standard input; repeatable",
    .repeats = true,
    .is_file_list = true};
constexpr Field kInitObjects{
    .name = "objects",
    .placeholder = "URL",
    .help = "For a graph in PostgreSQL: keep its data files at s3://BUCKET/PREFIX"};
constexpr Field kIfNotExists =
    ops::flag_field("if_not_exists", "Succeed if the graph already exists with this schema");

base::MarkedText check_init(const Arguments& arguments) {
  const bool infers = arguments.has(kInfer);
  if (arguments.has(kSchema) == (arguments.has(kWithoutSchema) || infers))
    return "specify one of --schema FILE, --schemaless and --infer FILE";
  if (infers && arguments.has(kIfNotExists)) return "--infer cannot be used with --if-not-exists";
  if (!infers && arguments.has(ops::kInferMemory)) return "--memory requires --infer";
  if (!infers && arguments.has(ops::kRejects)) return "--rejects requires --infer";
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
  BRAID_TRY(engine::transfer::show_last_commits(graph));
  BRAID_ASSIGN(const Snapshot snapshot, graph.read());
  const CommitId head = snapshot.commit();
  const Value commit = head.ulid.is_zero() ? Value() : Value(head.to_string());
  BRAID_TRY(
      context.reply({{"graph", "commit", "version"},
                     {ops::printable_graph_of(arguments), commit, snapshot.version().value}}));
  return context.close(graph);
}

/// Removes the entries of a directory other than `kept`. Does not follow links.
Status remove_new_entries(env::FileSystem& files, const std::string& directory,
                          const std::vector<std::string>& kept) {
  BRAID_ASSIGN(const std::vector<std::string> names, files.list(directory));
  for (const std::string& name : names) {
    if (std::find(kept.begin(), kept.end(), name) != kept.end()) continue;
    const std::string path = env::join(directory, name);
    BRAID_ASSIGN(const bool is_link, files.is_link(path));
    const auto info = files.stat(path);
    const bool is_directory = !is_link && info && info->is_directory;
    if (is_directory) BRAID_TRY(remove_new_entries(files, path, {}));
    BRAID_TRY(is_directory ? files.remove_directory(path) : files.remove(path));
  }
  return Unit{};
}

Result<Value::Object> create_and_load(Context& context, const ops::Inference& inference) {
  const Arguments& arguments = context.arguments();
  const std::string path = ops::graph_of(arguments);
  const std::string& schema = inference.proposal().schema;
  if (ops::is_server_url(path)) {
    BRAID_ASSIGN(Graph staging, Graph::in_memory(schema));
    BRAID_TRY(inference.load(context, staging, {}));
    return remote::create_loaded_graph(context, schema, staging);
  }
  env::FileSystem& files = context.console().files();
  const bool is_new = env::leads_nowhere(files, path);
  const Result<std::vector<std::string>> before = files.list(path);
  InitOptions init;
  LoadOptions load;
  init.actor = load.actor = arguments.text(ops::kActor);
  init.objects = arguments.text(kInitObjects);
  load.memory_bytes = ops::memory_of(arguments.text(ops::kInferMemory)).value_or(load.memory_bytes);
  BRAID_ASSIGN(Graph graph, Graph::init(path, schema, init, context.open_options()));
  Result<Receipt> receipt = inference.load(context, graph, load);
  const Status closed = context.close(graph);
  if (receipt && closed) return ops::receipt_object(*receipt);
  const Error error = receipt ? closed.error() : receipt.error();
  if (is_storage_url(path))
    return error.with("note",
                      "the graph was created without rows; fill it with \"braid load --infer\"");
  if (!is_new && !before) return error;
  Status removed = remove_new_entries(files, path, is_new ? std::vector<std::string>() : *before);
  if (removed && is_new) removed = files.remove_directory(path);
  return removed ? error : error.with("not_removed", path);
}

/// If the load fails, the graph is removed.
Status create_inferred_graph(Context& context) {
  const Arguments& arguments = context.arguments();
  BRAID_ASSIGN(const std::vector<ops::InputFile> inputs, ops::input_files(context, kInfer));
  BRAID_ASSIGN(const ops::Inference inference,
               ops::Inference::of_files(context, inputs, arguments.has(kWithoutSchema)));
  BRAID_ASSIGN(Value::Object object, create_and_load(context, inference));
  object.names.emplace(object.names.begin(), "graph");
  object.values.emplace(object.values.begin(), ops::printable_graph_of(arguments));
  if (ops::wants_json(arguments)) ops::append_field(object, "schema", inference.proposal().schema);
  inference.add_plan(context, object);
  return json::find(object, "commit") != nullptr ? context.reply_committed(object)
                                                 : context.reply(object);
}

Status run_init(Context& context) {
  const Arguments& arguments = context.arguments();
  if (arguments.has(kInfer)) return create_inferred_graph(context);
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
        "empty_schema",
        "the schema declares no node types, so the graph cannot hold nodes or edges; add types "
        "with \"braid schema apply\"");
  }
  // Schema warnings are easiest to act on before the graph has rows.
  const ops::LintReport lint = ops::lint_schema(schema);
  if (!ops::wants_json(arguments) && !lint.findings.empty()) {
    context.console().message(ops::lint_text(lint, *context.source()));
  }
  return Unit{};
}

}  // namespace

void declare(Commands& commands) {
  commands.push_back(
      {.name = "init",
       .summary = "Create a new graph",
       .examples = {"braid init shop.braid --schema shop.pg", "braid init notes.braid --schemaless",
                    "braid init social.braid --infer people.csv knows.csv"},
       .fields = ops::fields(ops::kGraph, kSchema, kWithoutSchema, kInfer, ops::input_fields(),
                             ops::kRejects, ops::kInferMemory, kIfNotExists, kInitObjects,
                             ops::kActor, ops::kLockFields),
       .check = check_init,
       .run = in_terminal<run_init>});
}

}  // namespace braid::cli::init_group
