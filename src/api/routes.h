// SPDX-License-Identifier: Apache-2.0
// The routes of the HTTP API, other than those derived from commands (cli/remote/).
// Layer: api. Threads: any.
#pragma once

#include "server/route.h"

namespace braid::api {

server::Routes all_routes();

}  // namespace braid::api
