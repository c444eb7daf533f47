// SPDX-License-Identifier: Apache-2.0
// Finds the rows of a column that compare with a constant, without a column of booleans in between.
// Layer: datum. Threads: pure functions.
#pragma once

#include "query/datum/compare.h"

namespace braid::datum {

/// The rows for which the comparison is true, ascending. With `use_simd`, it uses AVX2 if the
/// processor has it.
Selection select(Comparison comparison, const Column& values, const Datum& constant,
                 std::size_t rows, bool use_simd);

}  // namespace braid::datum
