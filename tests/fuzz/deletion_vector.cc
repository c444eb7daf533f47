// SPDX-License-Identifier: Apache-2.0
// Any bytes as a deletion vector, as they are and under a checksum that is right: refused, or
// decoded and encoded again to the same bytes. The first four say how many rows there are.
#include "storage/table/deletion_vector.h"

#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>

#include "base/util/coding.h"
#include "base/util/hash.h"

namespace braid {
namespace {

void require(bool condition) {
  if (!condition) std::abort();
}

void check(std::string_view bytes, std::uint64_t rows) {
  const auto vector = table::DeletionVector::decode(bytes, rows);
  if (!vector) return require(vector.error().code() == ErrorCode::corrupt);
  require((*vector)->encode() == bytes);
  const auto ordinals = (*vector)->ordinals();
  require(!ordinals.empty() && ordinals.size() == (*vector)->count() && ordinals.back() < rows);
  for (const std::uint32_t ordinal : ordinals) require((*vector)->contains(ordinal));
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  if (size < 4) return 0;
  base::ByteReader reader(bytes.substr(0, 4));
  // As many as fit in a second or so: each row that is there is looked at.
  const std::uint64_t rows = reader.u32() % (std::uint64_t{1} << 22);
  const std::string_view body = bytes.substr(4);
  check(body, rows);
  base::ByteWriter sealed;
  sealed.raw("BRAIDDV1");
  sealed.u32(base::crc32c(body));
  sealed.raw(body);
  check(sealed.view(), rows);
  return 0;
}

}  // namespace braid
