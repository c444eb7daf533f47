// SPDX-License-Identifier: Apache-2.0
#include "clients/cli/remote/endpoint.h"

#include "base/env/terminal.h"
#include "engine/operations/common_fields.h"
#include "server/identity/authenticator.h"

namespace braid::cli::remote {

local::Credentials credentials_of(const Arguments& arguments) {
  const auto headers = [](const env::HttpRequest& request,
                          std::string_view body_digest) -> Result<env::HttpHeaders> {
    const net::RequestHead head{
        request.method, request.url, {request.headers.begin(), request.headers.end()}};
    BRAID_ASSIGN(const net::Headers proof,
                 identity::client_credentials(env::real_env(), head, body_digest));
    return env::HttpHeaders(proof.begin(), proof.end());
  };
  return {headers, identity::signs_requests(),
          env::environment_variable("BRAID_CA_FILE").value_or(""),
          arguments.is_actor_stated ? arguments.text(ops::kActor) : ""};
}

Result<Endpoint> endpoint_of_url(const Arguments& arguments) {
  return Endpoint::of_url(ops::graph_of(arguments), credentials_of(arguments));
}

std::optional<Endpoint> endpoint_of_holder(const Arguments& arguments) {
  const Command& command = arguments.operation();
  const bool needs_lock = command.access.writes() || command.find(ops::kWait.name) != nullptr;
  // Only the process that opens the graph can accept the clock.
  if (!command.is_served() || !needs_lock || arguments.has(ops::kAcceptClock)) return std::nullopt;
  return Endpoint::of_holder(ops::graph_of(arguments));
}

}  // namespace braid::cli::remote
