// SPDX-License-Identifier: Apache-2.0
// Checks the options and the size of a load.
// Layer: load.
// Threads: any.
#pragma once

#include <cstdint>

#include "braid/graph_types.h"
#include "txn/load/load_rows.h"

namespace braid::write {

/// A load leaves a quarter of its caller's pool to the other requests.
std::uint64_t allowed_memory_bytes(const LoadOptions& options);
Status check_load_options(const LoadOptions& options);
Status check_fits_transaction(const LoadRows& rows, const LoadOptions& options,
                              std::uint64_t bytes_max);

}  // namespace braid::write
