// SPDX-License-Identifier: Apache-2.0
// Any bytes as the body of a backup manifest and as an object of log records: refused, or decoded
// and encoded again to the same bytes.
#include "engine/admin/transfer/backup_format.h"

#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string_view>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  namespace transfer = braid::engine::transfer;
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  braid::base::ByteWriter summed;
  summed.raw(bytes);
  summed.array(braid::base::sha256(bytes));
  for (const std::string_view input : {bytes, std::string_view(summed.view())}) {
    const auto backup = transfer::decode_backup_manifest(input);
    if (!backup) continue;
    if (transfer::encode_backup_manifest(*backup) != input) std::abort();
    for (const auto& [key, object] : backup->objects()) {
      if (transfer::backup_of_key(key) != object.backup) std::abort();
    }
  }
  if (const auto records = transfer::decode_stored_records(bytes, {})) {
    braid::base::ByteWriter again;
    for (const auto& record : *records) transfer::encode_stored_record(again, record);
    if (again.view() != bytes) std::abort();
  }
  return 0;
}
