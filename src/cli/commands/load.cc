// SPDX-License-Identifier: Apache-2.0
// braid load
#include <utility>

#include <fmt/format.h>

#include "cli/context.h"
#include "cli/groups.h"
#include "cli/load_meter.h"
#include "cli/options.h"
#include "cli/words.h"

namespace braid::cli::load_group {
namespace {

std::string check_load_memory(std::string_view value) {
  return check_memory_size_from(kLoadMemoryBytesMin, value);
}

constexpr Option kData{
    .name = "--data",
    .value = "FILE",
    .help = "A JSON Lines file, optionally .gz or .zst; - for standard input; repeatable",
    .is_required = true,
    .repeats = true,
    .is_input = true};
constexpr std::string_view kModes[] = {"append", "merge", "overwrite"};
constexpr Option kMode{.name = "--mode",
                       .value = "MODE",
                       .help =
                           "append: reject existing ids; merge: update existing ids; "
                           "overwrite: replace all rows of the types in the files",
                       .default_value = "append",
                       .choices = kModes};
constexpr Option kFrom{.name = "--from",
                       .value = "BRANCH|COMMIT",
                       .help = "If the branch does not exist, create it from this branch or commit",
                       .needs = "--branch"};
constexpr Option kMemory{.name = "--memory",
                         .value = "SIZE",
                         .help = "Approximate memory limit; further rows spill to files",
                         .default_value = "1G",
                         .check = check_load_memory};

std::string check_file_formats(const Arguments& arguments) {
  for (const std::string& path : arguments.texts(kData)) {
    if (is_other_format(path)) return fmt::format("{}: only JSON Lines can be loaded", path);
  }
  return {};
}

/// The total size of the input, if it is known before reading.
std::optional<std::uint64_t> input_bytes(const std::vector<std::string>& paths,
                                         env::FileSystem& files) {
  std::uint64_t bytes = 0;
  for (const std::string& path : paths) {
    if (path == kStandardInput || path.ends_with(".gz") || path.ends_with(".zst")) return {};
    const auto info = files.stat(path);
    if (!info) return {};
    bytes += info->size_bytes;
  }
  return bytes;
}

Result<int> run_load(Context& context) {
  const Arguments& arguments = context.arguments();
  Console& console = context.console();
  LoadOptions load{write_options_of(arguments)};
  if (arguments.text(kMode) == "merge") load.mode = LoadMode::kMerge;
  if (arguments.text(kMode) == "overwrite") {
    load.mode = LoadMode::kOverwrite;
    BRAID_TRY(
        context.confirm("rows of the loaded types that are not in the files will be deleted"));
  }
  load.from = arguments.text(kFrom);
  load.memory_bytes = memory_of(arguments.text(kMemory)).value_or(load.memory_bytes);
  const std::vector<std::string> paths = arguments.texts(kData);
  return context.write_graph([&](Graph& graph) -> Status {
    std::vector<LoadSource> sources;
    sources.reserve(paths.size());
    for (const std::string& path : paths) sources.push_back(context.stream_input(path));
    const LoadMeter meter(input_bytes(paths, console.files()), console.steady_ns());
    load.progress = [&console, &meter](const LoadProgress& progress) {
      console.show_progress(meter.line(progress, console.steady_ns()));
    };
    const Result<Receipt> receipt = graph.load(std::move(sources), load);
    console.show_progress("");
    if (!receipt) return receipt.error();
    return context.print_receipt(*receipt,
                                 "the input has no rows, or all already had these values");
  });
}

}  // namespace

void declare(Commands& commands) {
  commands.push_back(
      {.name = "load",
       .summary = "Load nodes and edges in one commit",
       .examples = {"braid load shop.braid --data people.jsonl --data orders.jsonl --key import-7"},
       .options = options(kGraph, kData, kMode, kFrom, kMemory,
                          kYes.with_help("Allow --mode overwrite to delete rows"),
                          kBranchWriteOptions, kWriteOptions),
       .check = check_file_formats,
       .run = run_load});
}

}  // namespace braid::cli::load_group
