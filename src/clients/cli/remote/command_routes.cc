// SPDX-License-Identifier: Apache-2.0
#include "clients/cli/remote/command_routes.h"

#include "engine/local/framed_call.h"
#include "engine/operations/table.h"
#include "server/pipeline/error_response.h"
#include "server/routes/routes.h"

namespace braid::cli {

server::Routes served_routes() {
  server::Routes routes = routes::all_routes();
  // The server logs its own faults and hides their details.
  const auto is_private = [](const Error& error) {
    return server::is_server_fault(error) || server::is_deposed(error);
  };
  for (const ops::Operation& command : ops::all_operations()) {
    if (command.is_served()) routes.push_back(local::framed_route(command, is_private));
    if (command.name == "load")
      routes.push_back(
          routes::as_transaction_step(routes.back(), "Load several files in a transaction"));
  }
  return routes;
}

}  // namespace braid::cli
