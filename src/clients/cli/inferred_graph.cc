// SPDX-License-Identifier: Apache-2.0
#include "clients/cli/inferred_graph.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "base/env/file_system.h"
#include "braid/storage.h"
#include "clients/cli/remote/endpoint.h"
#include "clients/cli/remote/remote_graph.h"
#include "engine/operations/changes.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/input_options.h"
#include "engine/operations/load_report.h"
#include "engine/operations/reports.h"
#include "formats/json/json.h"

namespace braid::cli {
namespace {

Result<ops::PipedInputs> read_piped_inputs(Context& context,
                                           const std::vector<ops::InputFile>& files,
                                           std::uint64_t bytes_max) {
  ops::PipedInputs piped;
  std::string buffer(std::size_t{64} << 10U, '\0');
  std::uint64_t total = 0;
  for (std::size_t i = 0; i < files.size(); ++i) {
    const auto info = context.console().files().stat(files[i].path);
    if (files[i].path != ops::kStandardInput && (!info || !info->is_special)) continue;
    const LoadSource source = context.stream_input(files[i].path);
    for (std::size_t count = 1; count > 0;) {
      BRAID_ASSIGN(count, source.read(buffer.data(), buffer.size()));
      piped[i].append(buffer, 0, count);
      total += count;
      if (total <= bytes_max) continue;
      return Error(ErrorCode::resource_limit,
                   "--infer reads its input twice, and this stream is too large to keep in memory")
          .with("file", source.name)
          .with("limit", bytes_max)
          .with("remedy", "save it to a file first, or raise --memory");
    }
  }
  return piped;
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

Result<Value::Object> create_and_load(Context& context, const std::string& schema,
                                      std::vector<LoadSource> sources) {
  const Arguments& arguments = context.arguments();
  const std::string path = ops::graph_of(arguments);
  if (ops::is_server_url(path))
    return remote::create_loaded_graph(context, schema, std::move(sources));
  env::FileSystem& files = context.console().files();
  const bool is_new = env::leads_nowhere(files, path);
  const Result<std::vector<std::string>> before = files.list(path);
  InitOptions init;
  LoadOptions load;
  init.actor = load.actor = arguments.text(ops::kActor);
  init.objects = arguments.text(kInitObjects);
  load.memory_bytes = ops::infer_options_of(arguments).memory_bytes;
  BRAID_ASSIGN(Graph graph, Graph::init(path, schema, init, context.open_options()));
  Result<Receipt> receipt = ops::load_and_report(context, graph, std::move(sources), load);
  const Status closed = context.close(graph);
  if (receipt && closed) return ops::receipt_object(*receipt);
  const Error error = receipt ? closed.error() : receipt.error();
  if (is_storage_url(path))
    return error.with("note", "the graph was created without rows; fill it with \"braid load\"");
  if (!is_new && !before) return error;
  Status removed = remove_new_entries(files, path, is_new ? std::vector<std::string>() : *before);
  if (removed && is_new) removed = files.remove_directory(path);
  return removed ? error : error.with("not_removed", path);
}

}  // namespace

Result<int> create_inferred_graph(Context& context, const Field& files) {
  const Arguments& arguments = context.arguments();
  const InferOptions infer = ops::infer_options_of(arguments);
  BRAID_ASSIGN(std::vector<ops::InputFile> inputs, ops::input_files(context, files));
  BRAID_ASSIGN(const ops::PipedInputs piped,
               read_piped_inputs(context, inputs, infer.memory_bytes / 4));
  BRAID_ASSIGN(const SchemaProposal proposal, ops::infer_from_files(context, inputs, piped));
  const auto print_warnings = [&] {
    for (const LoadWarning& warning : proposal.warnings) ops::warn_of_input(context, warning);
  };
  // With --json, the standard error of a failed command is one object.
  if (!ops::wants_json(arguments)) print_warnings();
  BRAID_ASSIGN(
      Value::Object object,
      create_and_load(context, proposal.schema, ops::replayed_sources(context, inputs, piped)));
  object.names.emplace(object.names.begin(), "graph");
  object.values.emplace(object.values.begin(), ops::printable_graph_of(arguments));
  if (ops::wants_json(arguments)) {
    print_warnings();
    ops::append_field(object, "schema", proposal.schema);
  }
  BRAID_TRY(json::find(object, "commit") != nullptr ? context.reply_committed(object)
                                                    : context.reply(object));
  return 0;
}

}  // namespace braid::cli
