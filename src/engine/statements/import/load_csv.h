// SPDX-License-Identifier: Apache-2.0
// Runs LOAD CSV.
// Threads: any.
#pragma once

#include "braid/caller.h"
#include "query/runtime/context.h"

namespace braid::engine {

/// Lets the request read the files that import_file.h allows. The options and the caller, which
/// may be null, outlive it.
void serve_load_csv(runtime::Request& request, const OpenOptions& options, const Caller* caller);

}  // namespace braid::engine
