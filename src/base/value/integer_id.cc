// SPDX-License-Identifier: Apache-2.0
#include "base/value/integer_id.h"

#include "base/util/hash.h"

namespace braid::columnar {

std::int64_t integer_id(std::string_view element_id) {
  return static_cast<std::int64_t>(base::xxh3_128(element_id).low >> 11U);
}

}  // namespace braid::columnar
