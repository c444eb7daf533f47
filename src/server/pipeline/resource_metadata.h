// SPDX-License-Identifier: Apache-2.0
// Tells a client where to sign in: OAuth 2.0 Protected Resource Metadata (RFC 9728).
// The URLs here are only announced. The identity file alone decides which audiences are accepted.
// Layer: pipeline. Threads: any.
#pragma once

#include "server/identity/authenticator.h"
#include "server/pipeline/call.h"

namespace braid::server {

class Pipeline;

/// The documents of the server and of its MCP endpoint. Only the handlers use `pipeline`.
void add_resource_metadata_routes(Pipeline* pipeline, Routes& routes);

/// Makes the response to a refused credential name the document, if there is one.
Error with_resource_metadata(const Error& error, identity::Authenticator& authenticator,
                             const net::RequestHead& request);

}  // namespace braid::server
