// SPDX-License-Identifier: Apache-2.0
// Reads the BRAID_EMBED_* environment variables. There are no equivalent fields, because an
// operation line, and an API key in it, is visible to other users. Layer: operations. Threads: any.
#pragma once

#include <memory>

#include "braid/embedding.h"

namespace braid::ops {

/// Null unless BRAID_EMBED_URL is set. `bad_request` {variable} for an invalid value.
Result<std::shared_ptr<const EmbeddingOptions>> embedding_from_environment();

}  // namespace braid::ops
