// SPDX-License-Identifier: Apache-2.0
// Any bytes decode to nothing or to exactly what encodes to them, and any name survives encoding.
#include <cstddef>
#include <cstdint>
#include <string>

#include "base/util/assert.h"
#include "txn/maintenance/sweeper.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  namespace maintenance = braid::maintenance;
  const std::string bytes(data, data + size);
  maintenance::PendingDeletes pending = maintenance::decode_pending_deletes(bytes);
  BRAID_ASSERT(pending.empty() || maintenance::encode_pending_deletes(pending) == bytes);
  pending[bytes] = braid::Position{size};
  BRAID_ASSERT(maintenance::decode_pending_deletes(maintenance::encode_pending_deletes(pending)) ==
               pending);
  return 0;
}
