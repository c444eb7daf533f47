// SPDX-License-Identifier: Apache-2.0
// braid export
#include "cli/context.h"
#include "cli/groups.h"
#include "cli/options.h"

namespace braid::cli::export_group {
namespace {

constexpr Option kType{.name = "--type",
                       .value = "NAME",
                       .help = "Export only this node or edge type; repeatable (default: all)",
                       .repeats = true};
constexpr std::string_view kFileFormats[] = {"jsonl", "arrow"};
constexpr Option kFileFormat{.name = "--format",
                             .value = "FORMAT",
                             .help = "jsonl, or arrow for an Arrow IPC file of one --type",
                             .default_value = "jsonl",
                             .choices = kFileFormats};

bool is_arrow(const Arguments& arguments) { return arguments.text(kFileFormat) == "arrow"; }

std::string check_types(const Arguments& arguments) {
  if (!is_arrow(arguments) || arguments.texts(kType).size() == 1) return {};
  return "--format arrow requires exactly one --type";
}

Result<int> run_export(Context& context) {
  const Arguments& arguments = context.arguments();
  if (is_arrow(arguments)) BRAID_TRY(context.check_arrow_output());
  OpenOptions open;
  open.up_to = up_to_of(arguments);
  BRAID_ASSIGN(const Graph graph, context.open_for_reading(open));
  BRAID_ASSIGN(const Snapshot snapshot, read_snapshot(graph, arguments));
  BRAID_TRY(is_arrow(arguments)
                ? snapshot.export_arrow(arguments.text(kType), context.output_sink())
                : snapshot.export_jsonl({arguments.texts(kType)}, context.output_sink()));
  return 0;
}

}  // namespace

void declare(Commands& commands) {
  commands.push_back(
      {.name = "export",
       .summary = "Export rows as JSON Lines or Arrow",
       .examples = {"braid export shop.braid > shop.jsonl",
                    "braid export shop.braid --type Person --format arrow > person.arrow"},
       .options = options(kGraph, kType, kFileFormat, kReadOptions, kUpTo),
       .check = check_types,
       .run = run_export});
}

}  // namespace braid::cli::export_group
