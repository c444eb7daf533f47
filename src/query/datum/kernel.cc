// SPDX-License-Identifier: Apache-2.0
#include "query/datum/kernel.h"

namespace braid::datum {

Column with_nulls_of(Type type, std::vector<std::int64_t> bits, const Column& left,
                     const Column& right) {
  std::vector<std::uint8_t> nulls;
  const std::size_t rows = bits.size();
  for (const Column* operand : {&left, &right}) {
    if (operand->nulls().empty()) continue;
    nulls.resize(rows);
    std::uint8_t* out = nulls.data();
    const std::uint8_t* in = operand->nulls().data();
    const std::size_t stride = operand->stride();
    for (std::size_t i = 0; i < rows; ++i) out[i] |= in[i * stride];
  }
  for (std::size_t i = 0; i < nulls.size(); ++i) bits[i] &= std::int64_t{nulls[i]} - 1;
  return {type, std::move(bits), std::move(nulls)};
}

}  // namespace braid::datum
