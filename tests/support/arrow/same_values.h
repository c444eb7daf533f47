// SPDX-License-Identifier: Apache-2.0
// Compares arrays by what they hold.
// Threads: pure functions.
#pragma once

#include "base/columns/arrow/array.h"

namespace braid::columnar::arrow {

/// Types equal, same rows null, same values in the others (bit by bit: NaN equals itself). A
/// dictionary equals whatever has the same values after decoding.
bool same_values(const Array& left, const Array& right);

}  // namespace braid::columnar::arrow
