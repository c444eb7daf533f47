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
#include "clients/cli/changes.h"
#include "clients/cli/input_options.h"
#include "clients/cli/load_report.h"
#include "clients/cli/options.h"
#include "clients/cli/remote/endpoint.h"
#include "clients/cli/remote/remote_graph.h"
#include "clients/cli/reports.h"
#include "clients/cli/words.h"
#include "formats/input/jsonl_reader.h"
#include "formats/json/json.h"

namespace braid::cli {
namespace {

Result<PipedInputs> read_piped_inputs(Context& context, const std::vector<InputFile>& files,
                                      std::uint64_t bytes_max) {
  PipedInputs piped;
  std::string buffer(std::size_t{64} << 10U, '\0');
  std::uint64_t total = 0;
  for (std::size_t i = 0; i < files.size(); ++i) {
    const auto info = context.console().files().stat(files[i].path);
    if (files[i].path != kStandardInput && (!info || !info->is_special)) continue;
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

std::vector<LoadSource> replayed_sources(Context& context, const std::vector<InputFile>& files,
                                         const PipedInputs& piped) {
  std::vector<LoadSource> sources = sources_of(context, files);
  for (const auto& [index, bytes] : piped) {
    sources[index].read = load::source_of(bytes);
    sources[index].path.clear();
  }
  return sources;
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
  const std::string path = graph_of(arguments);
  if (remote::is_url(path)) return remote::create_loaded_graph(context, schema, std::move(sources));
  env::FileSystem& files = context.console().files();
  const bool is_new = env::leads_nowhere(files, path);
  const Result<std::vector<std::string>> before = files.list(path);
  InitOptions init;
  LoadOptions load;
  init.actor = load.actor = arguments.text(kActor);
  init.objects = arguments.text(kInitObjects);
  load.memory_bytes = infer_options_of(arguments).memory_bytes;
  BRAID_ASSIGN(Graph graph, Graph::init(path, schema, init, context.open_options()));
  Result<Receipt> receipt = load_and_report(context, graph, std::move(sources), load);
  const Status closed = context.close(graph);
  if (receipt && closed) return receipt_object(*receipt);
  const Error error = receipt ? closed.error() : receipt.error();
  if (is_storage_url(path))
    return error.with("note", "the graph was created without rows; fill it with \"braid load\"");
  if (!is_new && !before) return error;
  Status removed = remove_new_entries(files, path, is_new ? std::vector<std::string>() : *before);
  if (removed && is_new) removed = files.remove_directory(path);
  return removed ? error : error.with("not_removed", path);
}

}  // namespace

std::string check_infer_memory(std::string_view value) {
  return check_memory_size_from(kLoadMemoryBytesMin, value);
}

InferOptions infer_options_of(const Arguments& arguments) {
  return {memory_of(arguments.text(kInferMemory)).value_or(InferOptions().memory_bytes)};
}

Result<SchemaProposal> infer_from_files(Context& context, std::vector<InputFile>& files,
                                        const PipedInputs& piped) {
  std::vector<LoadWarning> corrections;
  for (;;) {  // each further pass has settled the header of at least one more file
    std::vector<LoadSource> sources = replayed_sources(context, files, piped);
    const auto streams =
        std::count_if(sources.begin(), sources.end(),
                      [](const LoadSource& source) { return source.path.empty(); });
    BRAID_ASSIGN(SchemaProposal proposal,
                 infer_schema(std::move(sources), infer_options_of(context.arguments())));
    for (std::size_t i = 0; i < files.size(); ++i) files[i].options = proposal.options[i];
    if (!proposal.is_provisional || streams > std::ssize(piped)) {
      proposal.warnings.insert(proposal.warnings.begin(), corrections.begin(), corrections.end());
      return proposal;
    }
    for (const LoadWarning& warning : proposal.warnings) {
      if (warning.kind == "no_header") corrections.push_back(warning);
    }
  }
}

Result<int> create_inferred_graph(Context& context, const Option& files) {
  const Arguments& arguments = context.arguments();
  const InferOptions infer = infer_options_of(arguments);
  BRAID_ASSIGN(std::vector<InputFile> inputs, input_files(context, files));
  BRAID_ASSIGN(const PipedInputs piped, read_piped_inputs(context, inputs, infer.memory_bytes / 4));
  BRAID_ASSIGN(const SchemaProposal proposal, infer_from_files(context, inputs, piped));
  const auto print_warnings = [&] {
    for (const LoadWarning& warning : proposal.warnings) print_warning(context, warning);
  };
  // With --json, the standard error of a failed command is one object.
  if (!prints_json(arguments)) print_warnings();
  BRAID_ASSIGN(Value::Object object,
               create_and_load(context, proposal.schema, replayed_sources(context, inputs, piped)));
  object.names.emplace(object.names.begin(), "graph");
  object.values.emplace(object.values.begin(), printable_graph_of(arguments));
  if (prints_json(arguments)) {
    print_warnings();
    append_field(object, "schema", proposal.schema);
  }
  BRAID_TRY(json::find(object, "commit") != nullptr ? context.print_committed(object)
                                                    : context.print_object(object));
  return 0;
}

}  // namespace braid::cli
