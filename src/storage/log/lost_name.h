// SPDX-License-Identifier: Apache-2.0
// Others may take the name of a file that a writer has open, as `rsync` does (L19, log_writer.h).
// Threads: any.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "base/env/env.h"

namespace braid::log {

/// `io_error` {file} unless the path leads to the open file; errors of stat().
Status check_name(env::FileSystem& files, const std::string& path, const env::File& file);

/// `take` renames another file to `path`. Before, what has that name, if anything, is kept as
/// `path`.replaced-…, for it may be somebody's only one. A file of up to `bytes_max` is copied, so
/// that a crash finds it in its place still; what is larger, or cannot be copied, is renamed. If
/// `take` fails and leaves it in its place, the copy goes again. Errors: those of rename().
Status take_name_back(env::Env& env, const std::string& path, std::uint64_t bytes_max,
                      const std::function<Status()>& take);

}  // namespace braid::log
