// SPDX-License-Identifier: Apache-2.0
// Reader leases as objects `readers/ID`, each with a position and the time at which it expires.
#pragma once

#include <cstdint>
#include <memory>

#include "base/env/env.h"
#include "storage/directory/reader_leases.h"
#include "storage/remote/store/object_store.h"

namespace braid::shared {

/// A reader's lease lasts 20 periods. A reader that may not write to the store has none.
/// The lease is named after the locked cache directory, so it replaces that of a killed process.
std::unique_ptr<backend::ReaderLeases> make_reader_leases(
    const env::Env& env, std::shared_ptr<store::ObjectStore> objects, std::uint32_t period_ms,
    const Ulid& cache);

}  // namespace braid::shared
