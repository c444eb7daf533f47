// SPDX-License-Identifier: Apache-2.0
// braid refresh: asks the graph for the files of its sources, and loads those with --mode refresh.
#include "engine/operations/refresh.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "clients/cli/commands.h"
#include "clients/cli/groups.h"
#include "clients/cli/remote/client.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/table.h"
#include "formats/json/json.h"

namespace braid::cli::refresh_group {
namespace {

/// The arguments of the operation, with the values of the fields that the command has too.
Arguments arguments_for(std::string_view operation, const Arguments& own) {
  Arguments arguments(*ops::row_named(operation));
  for (const Field& field : ops::fields(ops::kJson, arguments.operation().fields)) {
    if (own.has(field)) arguments.set(field, own.texts(field));
  }
  arguments.is_actor_stated = own.is_actor_stated;
  arguments.cancellation = own.cancellation;
  arguments.directory = own.directory;
  return arguments;
}

Result<Value::Object> stored_inputs(const Context& context) {
  Arguments arguments = arguments_for("source inputs", context.arguments());
  arguments.set(ops::kJson);
  BRAID_ASSIGN(const std::optional<std::string> answer,
               remote::capture(arguments, context.console()));
  if (!answer) {
    BRAID_ASSIGN(const Graph graph, context.open_for_reading());
    return ops::inputs_to_refresh(graph, arguments);
  }
  BRAID_ASSIGN(const Value parsed, json::parse(*answer));
  if (const auto* const object = parsed.as<Value::Object>()) return *object;
  return Error(ErrorCode::corrupt, "the server's list of inputs is not an object");
}

std::vector<Value::Object> objects_in(const Value::Object& object, std::string_view member) {
  std::vector<Value::Object> objects;
  const Value list = json::value_in(object, member);
  if (!list.is<Value::List>()) return objects;
  for (const Value& each : *list.as<Value::List>()) {
    if (each.is<Value::Object>()) objects.push_back(*each.as<Value::Object>());
  }
  return objects;
}

Status run_refresh(Context& context) {
  BRAID_ASSIGN(const Value::Object stored, stored_inputs(context));
  Arguments load = arguments_for("load", context.arguments());
  const Command& command = load.operation();
  load.set(command.named("mode"), {"refresh"});
  load.file_groups.emplace_back();
  std::vector<std::string> paths;
  for (const Value::Object& input : objects_in(stored, "inputs")) {
    paths.push_back(json::text_in(input, "path"));
    std::string& path = paths.back();
    // Messages then name the file as the user would.
    if (path.starts_with(load.directory + '/') && path[load.directory.size() + 1] != '-')
      path.erase(0, load.directory.size() + 1);
    ops::FileGroup& group = load.file_groups.emplace_back(ops::FileGroup{{path}, {}});
    for (const Value::Object& option : objects_in(input, "options")) {
      if (const Field* const field = command.find(json::text_in(option, "name")))
        group.settings.push_back({field->name, json::text_in(option, "value")});
    }
  }
  load.set(command.named("data"), std::move(paths));
  if (const std::string note = json::text_in(stored, "note"); !note.empty())
    context.note(Warning::received(note));
  context.set_exit_status(run(load, context.console()));
  return Unit{};
}

}  // namespace

void declare(Commands& commands) {
  const Command& load = *ops::row_named("load");
  commands.push_back(
      {.name = "refresh",
       .summary = "Apply what has changed in the files of sources, in one commit",
       .examples = {"braid refresh shop.braid", "braid refresh shop.braid people orders --dry-run"},
       .fields = ops::fields(ops::kGraph, ops::kRefreshedSources, load.named("infer"),
                             load.named("no_infer"), load.named("dry_run"), load.named("strategy"),
                             load.named("accept"), load.named("rejects"), load.named("memory"),
                             ops::kBranchWriteFields, ops::kWriteFields),
       .run = in_terminal<run_refresh>});
}

}  // namespace braid::cli::refresh_group
