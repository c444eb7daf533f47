// SPDX-License-Identifier: Apache-2.0
// Any bytes, with a correct checksum appended, as the second entry of a shared log: refused, or
// decoded and encoded again to the same bytes.
#include <cstddef>
#include <cstdint>
#include <cstdlib>

#include "base/util/coding.h"
#include "storage/remote/entry.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  braid::base::ByteWriter bytes;
  bytes.raw({reinterpret_cast<const char*>(data), size});
  bytes.u32(braid::base::crc32c(bytes.view()));
  auto entry = braid::shared::decode_entry({1, 1}, bytes.view());
  if (!entry) return 0;
  std::vector<braid::log::RecordDraft> drafts;
  std::vector<std::int64_t> times_ms;
  for (const braid::log::Record& record : entry->records) {
    drafts.push_back({record.type, record.sections});
    times_ms.push_back(record.time_ms);
  }
  if (braid::shared::encode_entry(entry->header, drafts, times_ms) != bytes.view()) std::abort();
  return 0;
}
