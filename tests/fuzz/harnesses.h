// SPDX-License-Identifier: Apache-2.0
// The harnesses that are linked into fuzz_replay. CMakeLists.txt generates the definition.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

using Harness = int(const std::uint8_t* data, std::size_t size);

/// Null if no harness has this name.
Harness* find_harness(std::string_view name);
