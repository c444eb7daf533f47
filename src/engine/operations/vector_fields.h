// SPDX-License-Identifier: Apache-2.0
// The fields that settle doubts about computed vectors.
// Layer: operations. Threads: constants.
#pragma once

#include "engine/operations/common_fields.h"

namespace braid::ops {

inline constexpr const char* kGivenVectorsHelp =
    "Store the given values of computed vectors as they are";
inline constexpr const char* kPartialHelp =
    "Let a vector search omit the nodes whose texts have no vector yet";

inline constexpr Field kGivenVectors = flag_field("given_vectors", kGivenVectorsHelp);
inline constexpr Field kPartial = flag_field("partial", kPartialHelp);

}  // namespace braid::ops
