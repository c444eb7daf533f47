// SPDX-License-Identifier: Apache-2.0
// The version of Neo4j's Graph Data Science library whose interface `gds.*` has.
// Layer: datum. Threads: values.
#pragma once

#include <string_view>

namespace braid::functions {

inline constexpr std::string_view kGdsVersion = "2.13.0";

}  // namespace braid::functions
