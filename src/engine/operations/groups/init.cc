// SPDX-License-Identifier: Apache-2.0
// Operations: init.
#include "engine/operations/groups/init.h"

#include <algorithm>
#include <cstdint>
#include <variant>
#include <vector>

#include "base/env/real.h"
#include "braid/schemaless.h"
#include "braid/storage.h"
#include "engine/admin/transfer/last_commits.h"
#include "engine/core/handles.h"
#include "engine/operations/changes.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/input_options.h"
#include "engine/operations/reports.h"
#include "engine/operations/words.h"
#include "formats/json/json.h"
#include "storage/schema/parser.h"

namespace braid::ops::init_group {
namespace {

constexpr Field kSchema{.name = "schema",
                        .type = FieldType::kFile,
                        .placeholder = "FILE",
                        .help = "The schema file (.pg); - for standard input"};
constexpr Field kWithoutSchema =
    flag_field("schemaless", "Allow any labels, edge types and properties");
constexpr Field kInferred{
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
    flag_field("if_not_exists", "Succeed if the graph already exists with this schema");

base::MarkedText check_init(const Arguments& arguments) {
  const bool infers = arguments.has(kInferred);
  if (arguments.has(kSchema) == (arguments.has(kWithoutSchema) || infers))
    return "specify one of <schema FILE>, <schemaless> and <infer FILE>"_refs;
  if (infers && arguments.has(kIfNotExists))
    return "<infer> cannot be used with <if_not_exists>"_refs;
  if (!infers && arguments.has(kInferMemory)) return "<memory> requires <infer>"_refs;
  if (!infers && arguments.has(kRejects)) return "<rejects> requires <infer>"_refs;
  if (arguments.has(kInitObjects) && !graph_of(arguments).starts_with("postgres"))
    return "<objects> requires a postgresql:// graph"_refs;
  return check_input_fields(arguments, kInferred);
}

bool lacks_node_types(const std::string& text) {
  const auto document = schema::parse(text);
  return document && !document->is_schemaless &&
         std::ranges::none_of(document->declarations, [](const auto& declaration) {
           return std::holds_alternative<schema::NodeDeclaration>(declaration);
         });
}

Result<Value::Object> create_empty(Call& call, const std::string& schema, bool if_not_exists) {
  const Arguments& arguments = call.arguments();
  InitOptions init;
  init.if_not_exists = if_not_exists;
  init.actor = arguments.text(kActor);
  init.objects = arguments.text(kInitObjects);
  OpenOptions open = call.open_options();
  open.read_only = true;  // an existing graph may have a writer
  BRAID_ASSIGN(Graph graph, engine::init_graph(graph_of(arguments), schema, init, open));
  BRAID_TRY(engine::transfer::show_last_commits(graph));
  BRAID_ASSIGN(const Snapshot snapshot, graph.read());
  const CommitId head = snapshot.commit();
  const Value commit = head.ulid.is_zero() ? Value() : Value(head.to_string());
  BRAID_TRY(call.close(graph));
  return json::object({{"commit", commit}, {"version", snapshot.version().value}});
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

/// If the load fails, a graph in a directory is removed.
Result<Value::Object> create_and_load(Call& call, const Inference& inference) {
  const Arguments& arguments = call.arguments();
  const std::string path = graph_of(arguments);
  const std::string& schema = inference.proposal().schema;
  LoadOptions load;
  load.actor = arguments.text(kActor);
  load.memory_bytes = memory_of(arguments.text(kInferMemory)).value_or(load.memory_bytes);
  if (const auto& replace = call.host().replace_graph; replace && path == ":memory:") {
    BRAID_ASSIGN(Graph graph, replace(schema));
    BRAID_ASSIGN(const Receipt receipt, inference.load(call, graph, load));
    return receipt_object(receipt);
  }
  if (is_storage_url(path)) BRAID_TRY(inference.check_rows(call, load));  // it cannot be removed
  env::FileSystem& files = env::real_env().files;
  const bool is_new = env::leads_nowhere(files, path);
  const Result<std::vector<std::string>> before = files.list(path);
  const InitOptions init{.actor = load.actor, .objects = arguments.text(kInitObjects)};
  BRAID_ASSIGN(Graph graph, engine::init_graph(path, schema, init, call.open_options()));
  Result<Receipt> receipt = inference.load(call, graph, load);
  const Status closed = call.close(graph);
  if (receipt && closed) return receipt_object(*receipt);
  const Error error = receipt ? closed.error() : receipt.error();
  if (is_storage_url(path))
    return error.with("note",
                      "the graph was created without rows; fill it with \"<@load <infer>>\""_refs);
  if (!is_new && !before) return error;
  Status removed = remove_new_entries(files, path, is_new ? std::vector<std::string>() : *before);
  if (removed && is_new) removed = files.remove_directory(path);
  return removed ? error : error.with("not_removed", path);
}

Status run_init(Call& call) {
  return run_with(call, {std::bind_front(create_empty, std::ref(call)),
                         std::bind_front(create_and_load, std::ref(call))});
}

Value::Object with_location(const Arguments& arguments, const Value::Object& members) {
  Value::Object object = json::object({{"graph", printable_graph_of(arguments)}});
  append_fields(object, members);
  return object;
}

Status run_inferred(Call& call, const Creator& create) {
  const Arguments& arguments = call.arguments();
  BRAID_ASSIGN(const std::vector<InputFile> inputs, input_files(call, kInferred));
  BRAID_ASSIGN(
      const Inference inference,
      Inference::of_files(call, inputs, arguments.has(kWithoutSchema), {.is_for_load = true}));
  BRAID_ASSIGN(const Value::Object receipt, create.loaded(inference));
  Value::Object object = with_location(arguments, receipt);
  if (wants_json(arguments)) append_field(object, "schema", inference.proposal().schema);
  inference.add_plan(call, object);
  return json::find(object, "commit") != nullptr ? call.reply_committed(object)
                                                 : call.reply(object);
}

}  // namespace

Status run_with(Call& call, const Creator& create) {
  const Arguments& arguments = call.arguments();
  if (arguments.has(kInferred)) return run_inferred(call, create);
  std::string schema(kSchemaless);
  if (arguments.has(kSchema)) {
    BRAID_ASSIGN(schema, call.read_source(arguments.text(kSchema), kSchemaBytesMax));
  }
  BRAID_ASSIGN(const Value::Object head, create.empty(schema, arguments.has(kIfNotExists)));
  BRAID_TRY(call.reply(with_location(arguments, head)));
  if (lacks_node_types(schema)) {
    call.note(
        "empty_schema",
        "the schema declares no node types, so the graph cannot hold nodes or edges; add types "
        "with \"<@schema apply>\""_refs);
  }
  // Schema warnings are easiest to act on before the graph has rows.
  const LintReport lint = lint_schema(schema);
  if (!wants_json(arguments) && !lint.findings.empty())
    call.notify({.text = lint_text(lint, *call.source())});
  return Unit{};
}

void declare(Operations& table) {
  constexpr std::string_view kNoGraphYet = "each interface has its own way to create a graph";
  table.push_back(
      {.name = "init",
       .summary = "Create a new graph",
       .examples = {"braid init shop.braid --schema shop.pg", "braid init notes.braid --schemaless",
                    "braid init social.braid --infer people.csv knows.csv"},
       .fields = fields(kGraph, kSchema, kWithoutSchema, kInferred, input_fields(), kRejects,
                        kInferMemory, kIfNotExists, kInitObjects, kActor, kLockFields),
       .check = check_init,
       .run = run_init,
       .not_in = {.http = kNoGraphYet, .mcp = kNoGraphYet, .libraries = kNoGraphYet}});
}

}  // namespace braid::ops::init_group
