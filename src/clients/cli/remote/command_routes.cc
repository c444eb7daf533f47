// SPDX-License-Identifier: Apache-2.0
#include "clients/cli/remote/command_routes.h"

#include <algorithm>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "clients/cli/groups.h"
#include "clients/cli/options.h"
#include "clients/cli/remote/command_table.h"
#include "clients/cli/remote/json_fields.h"
#include "clients/cli/remote/served_console.h"
#include "clients/cli/words.h"
#include "clients/cli/work/worker.h"

namespace braid::cli {
namespace remote {
namespace {

constexpr std::pair<std::string_view, Option> kOptionHeaders[] = {
    {"idempotency-key", kKey},        {"braid-if-commit", kIfCommit},
    {"braid-if-version", kIfVersion}, {"omnigraph-if-graph-commit", kIfCommit},
    {"braid-fence", kFence},          {"braid-purpose", kPurpose}};

/// A condition that the command cannot check is an error.
Status take_option_headers(server::Call& call, Arguments& arguments) {
  for (const auto& [name, option] : kOptionHeaders) {
    const std::string* const value = call.header(name);
    if (value == nullptr) continue;
    if (arguments.command().find(option.name) == nullptr) {
      if (option.name == kKey.name || option.name == kPurpose.name) continue;
      return Error(ErrorCode::bad_request, fmt::format("this command takes no {} header", name));
    }
    if (arguments.has(option) && arguments.text(option) != *value)
      return Error(ErrorCode::bad_request, fmt::format("the header {} contradicts the body", name));
    arguments.set(option, {*value});
  }
  return check_values(arguments);
}

Status apply_caller(server::Call& call, Arguments& arguments) {
  const std::string& actor = call.identity().actor;
  if (!arguments.has(kActor)) arguments.set(kActor, {actor});
  if (!arguments.has(kGraphArgument)) arguments.set(kGraphArgument, {call.served().name});
  if (!call.exchange().head().socket_path.empty()) return Unit{};
  if (arguments.text(kActor) != actor) {
    return Error(ErrorCode::precondition_failed, "the caller is not the expected actor")
        .with("expected", arguments.text(kActor))
        .with("actual", actor);
  }
  // A client may lower a memory limit, but not raise it.
  if (const Option* const memory = arguments.command().find("--memory")) {
    const std::uint64_t bytes_max =
        memory_of(memory->default_value).value_or(default_query_memory_bytes());
    if (memory_of(arguments.text(*memory)) > bytes_max) arguments.erase(*memory);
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
  BRAID_TRY(check_together(request.arguments));
  return respond_with_output(call, request);
}

void add_command_route(const Command& command, server::Routes& routes) {
  using Admission = server::Route::Admission;
  const CommandRule* const rule = rule_of(command);
  if (rule == nullptr || !rule->is_served()) return;
  server::Route route{fmt::format("command_{}", command.name), "POST",
                      "/graphs/{graph}" + path_of(command), std::string(command.summary)};
  std::replace_if(
      route.name.begin(), route.name.end(), [](char c) { return c == ' ' || c == '-'; }, '_');
  route.needs_signature = command.name == "job stream";
  const bool streams = command.find(kFollowOption.name) != nullptr ||
                       command.find(kOutputOption.name) != nullptr || route.needs_signature;
  if (streams) route.admission = Admission::kStream;
  if (rule->writes()) route.admission = Admission::kWrite;
  route.actions = rule->actions;
  route.commit_owners = rule->commit_owners;
  route.body = rule->writes() ? server::Route::Body::kLargeJson : server::Route::Body::kJson;
  route.request = fields_of(command);
  route.request_types = {std::string(kFramesType)};
  if (streams || command.find(kFormat.name) != nullptr) {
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
  for (const Command& command : all_commands()) remote::add_command_route(command, routes);
  remote::add_command_route(work_group::step_command(), routes);
  return routes;
}

}  // namespace braid::cli
