// SPDX-License-Identifier: Apache-2.0
// Describes an archive from its files, for salvage when the truncation record is lost.
// Threads: any.
#pragma once

#include "storage/archive/block_file.h"

namespace braid::archive {

/// `corrupt` unless the folder has exactly one image, and records from position 1 up to it. The
/// result names no key files: nothing proves that those in the folder are intact or complete.
Result<Manifest> manifest_from_files(const Folder& folder);

}  // namespace braid::archive
