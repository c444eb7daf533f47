// SPDX-License-Identifier: Apache-2.0
// Any bytes as a blob manifest and as the blob list of a fragment: refused, or decoded and encoded
// again to the same bytes.
#include "storage/table/blob_manifest.h"

#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string_view>

#include "base/util/coding.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  const auto manifest = braid::table::decode_blob_manifest(bytes);
  if (manifest && braid::table::encode_blob_manifest(*manifest) != bytes) std::abort();

  braid::base::ByteWriter summed;
  summed.raw(bytes);
  summed.u32(braid::base::crc32c(bytes));
  const auto cells = braid::table::decode_chunked_cells(summed.view());
  if (cells && braid::table::encode_chunked_cells(*cells) != summed.view()) std::abort();
  return 0;
}
