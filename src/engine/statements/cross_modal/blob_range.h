// SPDX-License-Identifier: Apache-2.0
// Range reads, shared by blobs and Blob properties.
// Threads: any.
#pragma once

#include <cstdint>

#include "braid/blob.h"
#include "storage/table/blob_manifest.h"

namespace braid::engine {

/// `bad_request` if the range begins after the end.
Status check_blob_range(const blob::Range& range, std::uint64_t size_bytes);
/// `sink` is the caller's and may throw. Errors: those of blob::read().
Status read_blob_range(const GraphCore& core, const table::BlobManifest& manifest,
                       const blob::Range& range, const ExportSink& sink);

}  // namespace braid::engine
