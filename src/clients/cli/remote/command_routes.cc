// SPDX-License-Identifier: Apache-2.0
#include "clients/cli/remote/command_routes.h"

#include <algorithm>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "clients/cli/remote/json_fields.h"
#include "clients/cli/remote/served_console.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/table.h"
#include "engine/operations/words.h"

namespace braid::cli {
namespace remote {
namespace {

constexpr std::pair<std::string_view, Field> kOptionHeaders[] = {
    {"idempotency-key", ops::kKey},        {"braid-if-commit", ops::kIfCommit},
    {"braid-if-version", ops::kIfVersion}, {"omnigraph-if-graph-commit", ops::kIfCommit},
    {"braid-fence", ops::kFence},          {"braid-purpose", ops::kPurpose}};

/// A condition that the command cannot check is an error.
Status take_option_headers(server::Call& call, Arguments& arguments) {
  for (const auto& [name, option] : kOptionHeaders) {
    const std::string* const value = call.header(name);
    if (value == nullptr) continue;
    if (arguments.operation().find(option.name) == nullptr) {
      if (option.name == ops::kKey.name || option.name == ops::kPurpose.name) continue;
      return Error(ErrorCode::bad_request, fmt::format("this command takes no {} header", name));
    }
    if (arguments.has(option) && arguments.text(option) != *value)
      return Error(ErrorCode::bad_request, fmt::format("the header {} contradicts the body", name));
    arguments.set(option, {*value});
  }
  return arguments.check_values();
}

Status apply_caller(server::Call& call, Arguments& arguments) {
  const std::string& actor = call.identity().actor;
  if (!arguments.has(ops::kActor)) arguments.set(ops::kActor, {actor});
  if (!arguments.has(ops::kGraphArgument)) arguments.set(ops::kGraphArgument, {call.served().name});
  if (!call.exchange().head().socket_path.empty()) return Unit{};
  if (arguments.text(ops::kActor) != actor) {
    return Error(ErrorCode::precondition_failed, "the caller is not the expected actor")
        .with("expected", arguments.text(ops::kActor))
        .with("actual", actor);
  }
  // A client may lower a memory limit, but not raise it.
  if (const Field* const memory = arguments.operation().find("memory")) {
    const std::uint64_t bytes_max =
        ops::memory_of(memory->default_value).value_or(default_query_memory_bytes());
    if (ops::memory_of(arguments.text(*memory)) > bytes_max) arguments.erase(*memory);
  }
  return Unit{};
}

Status serve_command(const Command& command, server::Call& call) {
  const std::string* const type = call.header("content-type");
  const bool is_framed = type != nullptr && *type == kFramesType;
  const auto read = [&](char* out, std::size_t size) { return call.exchange().read(out, size); };
  BRAID_ASSIGN(CommandRequest request,
               is_framed ? read_request(command, read) : request_of(command, call.fields()));
  BRAID_TRY(take_option_headers(call, request.arguments));
  BRAID_TRY(apply_caller(call, request.arguments));
  if (is_framed) return respond_with_frames(call, request);
  BRAID_TRY(request.arguments.check_together());
  return respond_with_output(call, request);
}

void add_command_route(const Command& command, server::Routes& routes) {
  using Admission = server::Route::Admission;
  if (!command.is_served()) return;
  server::Route route{fmt::format("command_{}", command.name), "POST",
                      "/graphs/{graph}" + path_of(command), std::string(command.summary)};
  std::replace_if(
      route.name.begin(), route.name.end(), [](char c) { return c == ' ' || c == '-'; }, '_');
  route.needs_signature = command.name == "job stream";
  const bool streams = command.find(kFollowOption.name) != nullptr ||
                       command.find(kOutputOption.name) != nullptr || route.needs_signature;
  if (streams) route.admission = Admission::kStream;
  if (command.access.writes()) route.admission = Admission::kWrite;
  route.actions = command.access.actions;
  route.commit_owners = command.access.commit_owners;
  route.body =
      command.access.writes() ? server::Route::Body::kLargeJson : server::Route::Body::kJson;
  route.request = fields_of(command);
  route.request_types = {std::string(kFramesType)};
  if (streams || command.find(ops::kFormat.name) != nullptr) {
    route.response_types = {"application/x-ndjson", "application/octet-stream"};
    if (!streams)
      route.response = {{.name = "columns", .is_list = true},
                        {.name = "rows", .type = server::Field::Type::kObject, .is_list = true}};
  }
  route.handle = [&command](server::Call& call) { return serve_command(command, call); };
  routes.push_back(std::move(route));
}

}  // namespace
}  // namespace remote

server::Routes command_routes() {
  server::Routes routes;
  for (const Command& command : ops::all_operations()) remote::add_command_route(command, routes);
  return routes;
}

}  // namespace braid::cli
