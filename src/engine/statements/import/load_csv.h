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

/// `directory` is OpenOptions::import_directory, and `caller` may be null. The name of the source
/// is its path from that directory. Errors: `denied`, `unsupported`, `bad_request`, `not_found`.
Result<LoadSource> open_import_file(const std::string& directory, const Caller* caller,
                                    std::string_view url);

}  // namespace braid::engine
