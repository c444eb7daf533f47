// SPDX-License-Identifier: Apache-2.0
// Errors with OmniGraph's statuses, codes and members.
// Layer: omnigraph. Threads: pure; any thread.
#pragma once

#include "server/pipeline/error_response.h"

namespace braid::omnigraph {

server::ErrorResponse error_response(const Error& error);

}  // namespace braid::omnigraph
