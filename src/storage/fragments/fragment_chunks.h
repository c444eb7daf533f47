// SPDX-License-Identifier: Apache-2.0
// Finds the Blob values that a fragment stores as chunks, without downloading its rows.
// Threads: any.
#pragma once

#include "base/env/caching_file_system.h"
#include "storage/table/blob_manifest.h"

namespace braid::fragments {

/// Reads the footer. `corrupt` {file} if the fragment is missing or damaged.
Result<table::ChunkedCells> read_chunked_cells(env::FileSystem& files,
                                               const env::ExpectedFile& fragment);

}  // namespace braid::fragments
