// SPDX-License-Identifier: Apache-2.0
// Any bytes as the entry, the hold and the images of a multi-graph transaction.
#include <cstddef>
#include <cstdint>
#include <string>

#include "base/util/assert.h"
#include "txn/commit/hold.h"
#include "txn/domain/multi_graph/images.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  namespace multi = braid::multi_graph;
  const std::string bytes(reinterpret_cast<const char*>(data), size);
  if (const auto entry = multi::decode_entry(bytes)) BRAID_ASSERT(encode(*entry) == bytes);
  if (const auto hold = braid::commit::decode_hold(bytes)) BRAID_ASSERT(encode(*hold) == bytes);
  const std::string key(multi::kImageKeyBytes, 'k');
  multi::Entry parent;
  parent.members.resize(1);
  BRAID_ASSERT(!multi::decrypt_images(bytes, key, parent));
  const std::string encrypted = *multi::encrypt_images({{bytes, "", {}, {}}}, key, parent);
  const auto plain = multi::decrypt_images(encrypted, key, parent);
  BRAID_ASSERT(plain && plain->front().after == bytes);
  parent.id = "another";
  BRAID_ASSERT(!multi::decrypt_images(encrypted, key, parent));
  return 0;
}
