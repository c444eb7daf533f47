// SPDX-License-Identifier: Apache-2.0
// Decides which file a URL of LOAD CSV names, and whether the caller may read it.
// Threads: any.
#pragma once

#include <string>
#include <string_view>

#include "braid/caller.h"

namespace braid::engine {

/// `directory` is OpenOptions::import_directory, and `caller` may be null. The name of the source
/// is its path from that directory. Errors: `denied`, `unsupported`, `bad_request`, `not_found`.
Result<LoadSource> open_import_file(const std::string& directory, const Caller* caller,
                                    std::string_view url);

}  // namespace braid::engine
