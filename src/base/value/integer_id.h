// SPDX-License-Identifier: Apache-2.0
// The integer that stands for a node or an edge in Bolt. Clients keep these numbers, so the
// function must not change. Layer: value. Threads: any.
#pragma once

#include <cstdint>
#include <string_view>

namespace braid::columnar {

/// From 0 to 2^53 - 1, which JavaScript holds exactly.
std::int64_t integer_id(std::string_view element_id);

}  // namespace braid::columnar
