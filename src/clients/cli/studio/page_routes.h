// SPDX-License-Identifier: Apache-2.0
// The routes that serve the studio's files. They are public, because the files hold no data.
// Layer: cli. Threads: any.
#pragma once

#include "server/pipeline/call.h"

namespace braid::cli::studio {

void add_page_routes(server::Routes& routes);

}  // namespace braid::cli::studio
