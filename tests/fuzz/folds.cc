// SPDX-License-Identifier: Apache-2.0
// Any bytes as folds, as floors and as a fold of the state: refused, or decoded and encoded again
// to the same bytes.
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string_view>

#include "storage/table/layers.h"

namespace braid {
namespace {

void require(bool condition) {
  if (!condition) std::abort();
}

void check_fold(const table::Fold& fold) {
  for (const table::PinnedFragment& fragment : fold.fragments) {
    require(fragment.pin->table == fold.table && fragment.position <= fold.up_to);
    if (fragment.deletes == nullptr) continue;
    require(fragment.deletes->rows > 0 && fragment.deletes->rows < fragment.pin->summary.rows);
  }
}

void check(std::string_view bytes) {
  if (const auto folds = table::decode_folds(bytes)) {
    require(table::encode_folds(*folds) == bytes);
    for (const auto& fold : *folds) check_fold(*fold);
  } else {
    require(folds.error().code() == ErrorCode::corrupt);
  }
  if (const auto stored = table::decode_stored_fold(bytes)) {
    require(stored->encode() == bytes);
    check_fold(*stored->fold);
  } else {
    require(stored.error().code() == ErrorCode::corrupt);
  }
  if (const auto floors = table::decode_floors(bytes)) {
    require(table::encode_floors(*floors) == bytes);
  } else {
    require(floors.error().code() == ErrorCode::corrupt);
  }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  check({reinterpret_cast<const char*>(data), size});
  return 0;
}

}  // namespace braid
