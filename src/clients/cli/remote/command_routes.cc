// SPDX-License-Identifier: Apache-2.0
#include "clients/cli/remote/command_routes.h"

#include <utility>

#include "clients/cli/remote/served_console.h"
#include "engine/operations/table.h"

namespace braid::cli {

server::Routes command_routes() {
  server::Routes routes;
  for (const Command& command : ops::all_operations()) {
    if (!command.is_served()) continue;
    server::Route& route = routes.emplace_back(api::command_route(command));
    route.request_types = {std::string(remote::kFramesType)};
    route.handle = [&command, with_json = route.handle](server::Call& call) -> Status {
      const std::string* const type = call.header("content-type");
      if (type == nullptr || *type != remote::kFramesType) return with_json(call);
      const auto read = [&](char* out, std::size_t size) { return call.read(out, size); };
      BRAID_ASSIGN(remote::CommandRequest request, remote::read_request(command, read));
      BRAID_TRY(api::apply_caller(call, request.arguments));
      return remote::ServedConsole(call, request).run();
    };
  }
  return routes;
}

}  // namespace braid::cli
