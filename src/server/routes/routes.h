// SPDX-License-Identifier: Apache-2.0
// The routes of the HTTP API, other than those derived from commands (cli/remote/).
// Layer: routes. Threads: any.
#pragma once

#include "server/pipeline/route.h"

namespace braid::api {

server::Routes all_routes();

}  // namespace braid::api
