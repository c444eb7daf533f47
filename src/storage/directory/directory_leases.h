// SPDX-License-Identifier: Apache-2.0
// Reader leases of a graph in a directory: shared locks on bytes of FORMAT (docs/decisions/0020).
// Threads: any.
#pragma once

#include <memory>
#include <string>

#include "base/env/env.h"
#include "storage/directory/reader_leases.h"

namespace braid::backend {

Result<std::unique_ptr<ReaderLeases>> open_directory_leases(env::Env& env, const std::string& path);

}  // namespace braid::backend
