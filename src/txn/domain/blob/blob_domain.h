// SPDX-License-Identifier: Apache-2.0
// The blob domain: manifests and reference counts (docs/formats/blobs.md). The bytes are in the
// chunk store.
// Threads: any.
#pragma once

#include <functional>
#include <string_view>

#include "storage/manifest/root.h"
#include "storage/table/blob_manifest.h"
#include "txn/commit/domain.h"

namespace braid::domain {

const commit::DomainHandler* blob_handler();

/// `not_found` {namespace, digest}.
Error no_such_blob(std::string_view name_space, std::string_view digest);

/// Visits the blobs of all namespaces as of the root.
Status for_each_blob(const manifest::Root& root,
                     const std::function<void(const table::BlobManifest&)>& visit);
/// The same for every blob that existed at any position from `since` on.
Status for_each_blob_since(const manifest::Root& root, Position since,
                           const std::function<void(const table::BlobManifest&)>& visit);

}  // namespace braid::domain
