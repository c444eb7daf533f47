// SPDX-License-Identifier: Apache-2.0
// The entries of the domain `review`: what is accepted encodes to the same bytes.
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "base/util/assert.h"
#include "txn/domain/review/review_records.h"
#include "txn/domain/review/ruled_names.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  namespace domain = braid::domain;
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  const auto request = domain::decode_request(bytes);
  BRAID_ASSERT(!request || domain::encode_request(*request) == bytes);
  const auto comment = domain::decode_comment(bytes);
  BRAID_ASSERT(!comment || domain::encode_comment(*comment) == bytes);
  const auto protection = domain::decode_protection(bytes);
  BRAID_ASSERT(!protection || domain::encode_protection(*protection) == bytes);
  const auto ruled = domain::decode_ruled_types(bytes);
  BRAID_ASSERT(!ruled || domain::encode_ruled_types(*ruled) == bytes);
  return 0;
}
