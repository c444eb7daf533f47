// SPDX-License-Identifier: Apache-2.0
// Reader leases of a graph in a directory: shared locks on bytes of FORMAT (docs/decisions/0020).
// Threads: any.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "base/env/env.h"
#include "storage/directory/reader_leases.h"

namespace braid::backend {

/// Releases that cannot read this format know no leases. Below it, readers also lock all of FORMAT
/// as those releases do, which counts as a lease of position 0.
inline constexpr std::uint32_t kLeasesFormat = 6;

/// `wait_ms`: how long hold() waits for a cleanup of an earlier release.
Result<std::unique_ptr<ReaderLeases>> open_directory_leases(env::Env& env, const std::string& path,
                                                            std::uint32_t wait_ms);
/// Whether a reader of this release has a lease on the graph.
bool has_leased_reader(env::Env& env, const std::string& path);

}  // namespace braid::backend
