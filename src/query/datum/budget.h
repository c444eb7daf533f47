// SPDX-License-Identifier: Apache-2.0
// The limits of one running statement and of its values.
// Layer: datum.
#pragma once

#include <cstdint>

#include "base/budget/budget.h"

namespace braid::datum {

using base::Budget;
using base::Reservation;

/// Limits of one string, list or map, with everything in it.
inline constexpr std::uint64_t kDatumBytesMax = base::kComputedValueBytesMax;
inline constexpr std::uint32_t kDatumDepthMax = 256;

}  // namespace braid::datum
