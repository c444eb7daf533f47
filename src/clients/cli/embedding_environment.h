// SPDX-License-Identifier: Apache-2.0
// Reads the BRAID_EMBED_* environment variables. There are no equivalent options, because a command
// line, and an API key in it, is visible to other users.
// Layer: cli.
// Threads: any.
#pragma once

#include <memory>

#include "braid/embedding.h"

namespace braid::cli {

/// Null unless BRAID_EMBED_URL is set. `bad_request` {variable} for an invalid value.
Result<std::shared_ptr<const EmbeddingOptions>> embedding_from_environment();

}  // namespace braid::cli
